"""What the sender of a streamed answer decides."""

import math
from bisect import bisect_right

from .errors import RoostError
from .frames import Frame, encode, well_formed

GATHER = 0.025
STILL_HERE = 20.0
MAX_CONTENT = 61_440
"""Bytes of the text as a JSON string: the default of the cluster's `max_content`."""
ENVELOPE = 512
"""What a frame needs beside its text."""


class Writer:
    """Decides which pieces to write and when, and when to give up. It has no socket and no clock.

    Call a method for each thing that happens, then write what `take` returns. Call that again at `due_at`.
    """

    def __init__(self, conversation: str, seq: int, max_frame: int, now: float) -> None:
        self.place = {"conversation_id": conversation, "seq": seq}
        self.is_stopped = False
        """A reader has asked for the end."""
        self.error: BaseException | None = None
        """Why the answer is interrupted."""
        self._room = min(MAX_CONTENT, max_frame - ENVELOPE) - len('""')
        self._bytes = bytearray()
        self._half = ""
        self._sent = 0
        self._written_at = now
        self._not_before = now
        self._is_asked = False
        self._is_wanted = True

    @property
    def text(self) -> str:
        return self._bytes.decode()

    @property
    def due_at(self) -> float:
        if not self._is_wanted or self.error:
            return math.inf
        has_news = self._is_asked or self._sent < len(self._bytes)
        return self._not_before if has_news else max(self._not_before, self._written_at + STILL_HERE)

    def add(self, piece: str) -> None:
        if self.error:
            return
        text = self._half + piece
        self._half = text[-1] if "\ud800" <= text[-1:] <= "\udbff" else ""
        text = well_formed(text.removesuffix(self._half))
        if _size(text) > self._room:
            text = text[: bisect_right(range(len(text)), self._room, key=lambda last: _size(text[: last + 1]))]
            self.error = too_long()
        self._room -= _size(text)
        self._bytes += text.encode()

    def received(self, frame: Frame, now: float) -> None:
        if frame["op"] == "welcome":
            self._again(0)
        if not self.place.items() <= frame.items():
            return
        match frame:
            case {"op": "resend", "offset": offset}:
                self._again(offset)
            case {"op": "stop"}:
                self.is_stopped = True
            case {"op": "error", "code": "too_large"}:
                self.error = self.error or too_long()
            case {"op": "error", "retryable": True}:
                self._not_before = now + frame.get("retry_after_ms", 250) / 1_000
                self._is_asked = True
            case {"op": "error"}:
                self._is_wanted = False

    def is_deleted_by(self, change: Frame) -> bool:
        place = {"conversation_id": change["conversation_id"], "seq": change.get("target")}
        return change.get("kind") == "delete" and place == self.place

    def take(self, now: float) -> Frame | None:
        """The piece to write now. It counts as written."""
        if now < self.due_at:
            return None
        offset, self._sent = self._sent, len(self._bytes)
        self._written_at, self._not_before, self._is_asked = now, now + GATHER, False
        return {"op": "append", **self.place, "offset": offset, "text": self._bytes[offset:].decode()}

    def _again(self, offset: int) -> None:
        self._sent = min(self._sent, offset)
        # A leader that has the beginning of another run's text may ask from the middle of a character.
        while self._sent < len(self._bytes) and self._bytes[self._sent] & 0xC0 == 0x80:
            self._sent -= 1
        self._is_asked = self._is_wanted = True


def too_long() -> RoostError:
    return RoostError("too_large", "the answer is longer than a message may be, and was cut off: ask for a shorter one")


def _size(text: str) -> int:
    return len(encode(text).encode()) - len('""')
