"""What the application did and the cluster has not answered yet."""

import math
from dataclasses import dataclass

from .frames import Frame

MAX_UNDER_WAY = 64
ANSWER_WITHIN = 30.0


@dataclass(slots=True)
class _Entry:
    operation: Frame
    written_at: float | None = None


class Outbox:
    """Unanswered operations, in order. They are written again with the same ids after a lost connection, or after a
    refusal that will pass.

    Each conversation keeps its order. So after such a refusal, nothing more is written there until everything under way
    is answered and the node's delay is over. Then all that is left is written again, oldest first.
    """

    def __init__(self) -> None:
        self._entries: dict[str, _Entry] = {}
        self._holds: dict[str, float] = {}
        """Conversations that wait after a refusal, and until when."""
        self._under_way = 0

    def add(self, operation: Frame) -> None:
        self._entries.setdefault(operation["id"], _Entry(operation))

    def remove(self, id: str) -> None:
        entry = self._entries.pop(id, None)
        if entry and entry.written_at is not None:
            self._under_way -= 1

    @property
    def changes(self) -> list[str]:
        """The ids of the operations that change a message, which they name by its `seq`."""
        return [id for id, entry in self._entries.items() if entry.operation["op"] != "send"]

    def disconnected(self) -> None:
        for entry in self._entries.values():
            entry.written_at = None
        self._under_way = 0
        self._holds.clear()

    def postpone(self, id: str, until: float) -> bool:
        """The node cannot take it now. Returns whether it was one of ours."""
        entry = self._entries.get(id)
        if entry is None:
            return False
        if entry.written_at is not None:
            self._under_way -= 1
        entry.written_at = None
        conversation = entry.operation["conversation_id"]
        self._holds[conversation] = max(until, self._holds.get(conversation, 0))
        return True

    def take(self, now: float) -> list[Frame]:
        """What may be written now. It counts as written."""
        for conversation, until in list(self._holds.items()):
            if now >= until and not self._is_under_way(conversation):
                del self._holds[conversation]
        taken: list[Frame] = []
        if self._under_way == len(self._entries):
            return taken
        for entry in self._entries.values():
            if self._under_way >= MAX_UNDER_WAY:
                break
            if entry.written_at is None and entry.operation["conversation_id"] not in self._holds:
                entry.written_at = now
                self._under_way += 1
                taken.append(entry.operation)
        return taken

    @property
    def release_at(self) -> float:
        """When the next conversation may continue that waits only for its delay."""
        return min((until for each, until in self._holds.items() if not self._is_under_way(each)), default=math.inf)

    @property
    def answer_due_at(self) -> float:
        """When the connection counts as dead, because something was not answered."""
        written = (entry.written_at for entry in self._entries.values() if entry.written_at is not None)
        return next(written, math.inf) + ANSWER_WITHIN

    def _is_under_way(self, conversation: str) -> bool:
        return any(
            entry.written_at is not None and entry.operation["conversation_id"] == conversation
            for entry in self._entries.values()
        )
