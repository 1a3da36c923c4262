"""The newest message that a device has had, by which it notices that the cluster has gone back in time."""


class NewestSeen:
    """The message or change with the greatest `sent_at` that nodes have reported.

    The device names it when it dials. A cluster that lacks it says so in its `welcome`.
    """

    def __init__(self, text: str = "") -> None:
        self.text = text
        """The value of `seen` in a session's URL, which is also what is stored. It is empty without a message."""
        self._sent_at = float(text.rpartition(",")[2] or 0)

    def note(self, told: object) -> None:
        """Takes a frame or an HTTP response. It never looks into `content` or `meta`, which users write."""
        match told:
            case {"conversation_id": str(id), "seq": int(seq), "sent_at": int() | float() as sent_at}:
                if sent_at > self._sent_at:
                    self.text = f"{id},{seq},{sent_at}"
                    self._sent_at = sent_at
            case {"message": part} | {"conversation": part} | {"last_message": part} | {"conversations": part}:
                self.note(part)
            case list(items):
                for item in items:
                    self.note(item)
