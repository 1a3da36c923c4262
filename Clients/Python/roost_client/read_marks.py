"""How far a read mark may go."""

from .inbox import MAX_CONVERSATIONS
from .records import Message
from .store import Store

PATIENCE = 600.0
"""How long an awaited answer holds a mark back. Its end may never come, for example while its sender is blocked."""


class ReadMarks:
    """Keeps a mark before an answer that is still being written, because nodes push nothing that it has passed."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self.seen: dict[tuple[str, int | None], int] = {}
        """How far the user has read, where the mark had to stay behind, by conversation and thread."""

    def after(self, message: Message, me: str, now: float, thread: int | None = None, *, threads: bool = False) -> int:
        """The mark of a thread, or else of the main line, once the user has read this message.

        With `threads`, it is the mark of all threads as well.
        """
        id = message.conversation_id
        seq = max(message.seq, self.seen.pop((id, thread), 0))
        # An answer is still awaited while the application handles its end.
        others = [Message.of(each) for each in self._store.awaited_up_to(id, seq) if each["seq"] != message.seq]
        known = [message, *(each for each in others if each.sent_at > now - PATIENCE)]
        in_line = [each for each in known if (each.thread == thread if thread else threads or each.in_main)]
        answers = [each.seq for each in in_line if each.streaming and each.sender_id != me]
        if not answers:
            return seq
        if len(self.seen) < MAX_CONVERSATIONS:
            self.seen[id, thread] = seq
        return min(answers) - 1
