"""Which deliveries are new, and which may be acknowledged."""

import math
from dataclasses import dataclass

from .frames import Frame

DELAY = 0.05
BATCH = 64
MAX_CONVERSATIONS = 16_384


@dataclass(slots=True)
class _Progress:
    received: int = 0
    stored: int = 0
    known: int = 0


class Inbox:
    """Follows how far each conversation has come. Whatever was not acknowledged comes again in the next session, as it
    is by then. It is known by its `seq`, but has to be stored again.
    """

    def __init__(self) -> None:
        self._progress: dict[str, _Progress] = {}
        self._open: list[tuple[int, str, int]] = []
        """Deliveries of this session that cannot be acknowledged yet: `n`, conversation, `seq`."""
        self._ready = 0
        self._acknowledged = 0
        self.window = 256
        self.due_at = math.inf
        """When to acknowledge what is ready."""

    def disconnected(self) -> None:
        """The next session counts from 1 again."""
        self._open.clear()
        self._ready = self._acknowledged = 0
        self.due_at = math.inf

    def receive(self, delivery: Frame) -> bool:
        """Returns whether it is new."""
        conversation, seq = delivery["conversation_id"], delivery["seq"]
        progress = self._touch(conversation)
        is_new = bool(seq > progress.received)
        if is_new:
            progress.received = seq
        else:
            progress.stored = min(progress.stored, seq - 1)
        self._open.append((delivery["n"], conversation, seq))
        return is_new

    def note(self, conversation: str, seq: int) -> None:
        """The device has this seq from elsewhere: its own operation got it, or an HTTP response had it."""
        progress = self._touch(conversation)
        progress.known = max(progress.known, seq)

    def last_seq(self, conversation: str) -> int:
        progress = self._progress.get(conversation, _Progress())
        return max(progress.received, progress.known)

    @property
    def is_crowded(self) -> bool:
        """Whether so much is unacknowledged that a node may be holding `updated` frames back."""
        return 2 * (len(self._open) + self._ready - self._acknowledged) >= self.window

    def receive_copy(self, n: int, conversation: str) -> None:
        """An `updated` frame is only kept in memory, so it waits for nothing but the deliveries before it."""
        self._open.append((n, conversation, 0))

    def stored(self, conversation: str, seq: int) -> None:
        """Everything up to `seq` is safe."""
        progress = self._touch(conversation)
        progress.stored = max(progress.stored, seq)
        progress.received = max(progress.received, seq)

    def acknowledge(self, now: float) -> int | None:
        """The number to acknowledge now, if any. Otherwise `due_at` says when."""
        done = 0
        for n, conversation, seq in self._open:
            if seq > self._touch(conversation).stored:
                break
            self._ready = n
            done += 1
        del self._open[:done]
        waiting = self._ready - self._acknowledged
        if waiting == 0:
            return None
        if waiting < BATCH and now < self.due_at:
            self.due_at = min(self.due_at, now + DELAY)
            return None
        self.due_at = math.inf
        self._acknowledged = self._ready
        return self._ready

    def _touch(self, conversation: str) -> _Progress:
        """Forgets the conversation without news for longest if there are too many, unless it has something to store."""
        progress = self._progress.pop(conversation, None) or _Progress()
        self._progress[conversation] = progress
        if len(self._progress) > MAX_CONVERSATIONS:
            oldest, its = next(iter(self._progress.items()))
            if its.received == its.stored:
                del self._progress[oldest]
        return progress
