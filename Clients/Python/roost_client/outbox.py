"""What the application did and the cluster has not answered yet."""

import math
import uuid
from dataclasses import dataclass
from itertools import islice

from .errors import RoostError
from .frames import MAX_FRAME, Frame, check_size, repaired, too_large
from .suspects import Suspects

MAX_UNDER_WAY = 64
ANSWER_WITHIN = 30.0
CLOSED_FOR = {
    1007: RoostError("invalid_json", "a node or proxy has closed the connection because it could not read this"),
    1009: RoostError("too_large", "a node or proxy has closed the connection because this is too long: send less"),
}


def is_slow_mode(error: Frame) -> bool:
    return error.get("code") == "rate_limited" and str(error.get("detail")).startswith("slow mode")


def without_seqs(send: Frame) -> Frame:
    """Removes the seqs, which may belong to other messages after a restore. A reply becomes a plain message."""
    plain = {key: value for key, value in send.items() if key not in ("reply_to", "thread", "also_in_main")}
    # The id of an answer is a UUIDv5 of a seq, so the answer to another message may need it now.
    if send["id"][14:15] == "5":
        plain["id"] = str(uuid.uuid5(uuid.UUID(send["id"]), "restored"))
    return plain | {"read_seq": 0}


@dataclass(slots=True)
class _Entry:
    operation: Frame
    size: int
    written_at: float | None = None


class Outbox:
    """Unanswered operations, in order. They are written again with the same ids after a lost connection, or after a
    refusal that will pass.

    Each conversation keeps its order. So after such a refusal, nothing more is written there until everything under way
    is answered and the node's delay is over. Then all that is left is written again, oldest first.

    Nothing stays here for ever: what a node cannot read fails once, even if the node does not say which one it was.
    """

    def __init__(self) -> None:
        self._entries: dict[str, _Entry] = {}
        self._holds: dict[str, float] = {}
        """Conversations that wait after a refusal, and until when."""
        self.slowed: dict[str, float] = {}
        """Until when slow mode takes no messages in a conversation. Changes go on."""
        self._under_way = 0
        self.max_frame = MAX_FRAME
        self._suspects = Suspects()
        self._doubtful: set[str] = set()
        """One of these has made a node close the socket, so only one operation is under way at a time."""
        self._failed: list[Frame] = []
        self.delivered_at = 0.0
        """When the last message arrived. On a slow line, answers wait behind those."""

    def add(self, operation: Frame) -> None:
        try:
            sendable = repaired(operation)
            self._entries.setdefault(operation["id"], _Entry(sendable, check_size(sendable, self.max_frame)))
        except RoostError as error:
            self._fail(operation["id"], error.code, error.detail)

    def remove(self, id: str) -> None:
        entry = self._entries.pop(id, None)
        if entry and entry.written_at is not None:
            self._under_way -= 1
        self._suspects.answered(id)
        self._doubtful.discard(id)

    @property
    def changes(self) -> list[str]:
        """The ids of the operations that change a message, which they name by its `seq`."""
        return [id for id, entry in self._entries.items() if entry.operation["op"] != "send"]

    def drop_seqs(self) -> None:
        """The cluster was restored."""
        for entry in self._entries.values():
            entry.operation = without_seqs(entry.operation)
        self._entries = {entry.operation["id"]: entry for entry in self._entries.values()}
        self._doubtful.clear()

    def connected(self, max_frame: int) -> None:
        self.max_frame = min(max_frame, MAX_FRAME)
        error = too_large(self.max_frame)
        for id in [id for id, entry in self._entries.items() if entry.size > self.max_frame]:
            self._fail(id, error.code, error.detail)

    def suspect(self, error: Frame, now: float) -> bool:
        """An error without an `id`. Returns whether it may be for one of ours."""
        if self._under_way:
            self._suspects.add(error, self._written, now)
        return self._under_way > 0

    def suspect_of_closing(self, code: int | None) -> bool:
        """The socket is closed. Returns whether one of ours may have caused that."""
        error, written = CLOSED_FOR.get(code or 0), self._written
        if error is None or not written:
            return False
        if len(written) == 1:
            self._fail(written[0], error.code, error.detail)
        else:
            self._doubtful = set(written)
        return True

    def take_failed(self, now: float) -> list[Frame]:
        """An error for each operation that was given up since the last call."""
        for id, error in self._suspects.blamed(now):
            self._fail(id, error["code"], error.get("detail", ""))
        failed, self._failed = self._failed, []
        return failed

    def _fail(self, id: str, code: str, detail: str) -> None:
        self.remove(id)
        self._failed.append({"op": "error", "id": id, "code": code, "detail": detail})

    @property
    def _written(self) -> list[str]:
        return [id for id, entry in self._entries.items() if entry.written_at is not None]

    def disconnected(self) -> None:
        self._suspects = Suspects()
        for entry in self._entries.values():
            entry.written_at = None
        self._under_way = 0
        self._holds.clear()
        self.slowed.clear()

    def postpone(self, id: str, until: float) -> bool:
        """The node cannot take it now. Returns whether it was one of ours."""
        entry = self._entries.get(id)
        if entry is None:
            return False
        if entry.written_at is not None:
            self._under_way -= 1
        entry.written_at = None
        self._suspects.answered(id)
        conversation = entry.operation["conversation_id"]
        self._holds[conversation] = max(until, self._holds.get(conversation, 0))
        return True

    def slow_down(self, id: str, until: float) -> None:
        """Slow mode has refused this message."""
        if self.postpone(id, 0):
            self.slowed[self._entries[id].operation["conversation_id"]] = until

    def follow(self, frame: Frame) -> None:
        """After a change of slow mode or of roles, a message that waits is worth another try."""
        if "slow_seconds" in frame.get("changed", []) or frame.get("roles"):
            self.slowed.pop(frame["conversation_id"], None)

    def take(self, now: float) -> list[Frame]:
        """What may be written now. It counts as written."""
        for conversation, until in list(self._holds.items()):
            if now >= until and not self._is_under_way(conversation):
                del self._holds[conversation]
        self.slowed = {conversation: until for conversation, until in self.slowed.items() if now < until}
        taken: list[Frame] = []
        if self._under_way == len(self._entries):
            return taken
        for entry in self._entries.values():
            if self._under_way >= (1 if self._doubtful else MAX_UNDER_WAY):
                break
            conversation = entry.operation["conversation_id"]
            is_slowed = entry.operation["op"] == "send" and conversation in self.slowed
            if entry.written_at is None and conversation not in self._holds and not is_slowed:
                entry.written_at = now
                self._under_way += 1
                taken.append(entry.operation)
        return taken

    @property
    def release_at(self) -> float:
        """When the next conversation may continue that waits only for its delay, or an operation is given up."""
        delays = (until for each, until in self._holds.items() if not self._is_under_way(each))
        return min([self._suspects.due_at, *delays, *self.slowed.values()])

    @property
    def answer_due_at(self) -> float:
        """When the connection counts as dead, because something was not answered."""
        written = (entry.written_at for entry in self._entries.values() if entry.written_at is not None)
        return max(next(written, math.inf), self.delivered_at) + ANSWER_WITHIN

    @property
    def waiting_since(self) -> float:
        """When the operations under way have reached the node, even at 64 kbit/s."""
        entries = ((each.written_at, each.size) for each in self._entries.values() if each.written_at is not None)
        written = list(islice(entries, self._under_way))
        return min((at for at, _ in written), default=math.inf) + sum(size for _, size in written) // 8_192

    def _is_under_way(self, conversation: str) -> bool:
        return any(
            entry.written_at is not None and entry.operation["conversation_id"] == conversation
            for entry in self._entries.values()
        )
