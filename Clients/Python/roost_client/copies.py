"""The latest copies of messages that nodes have given."""

import asyncio
import math
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from .deliveries import Deliveries
from .frames import Frame
from .history import History
from .records import Message, tombstone

MAX_COPIES = 2_048
UPDATE_WITHIN = 1.0
"""How long an `updated` frame may take. A node sends none while its window is full, so then it is asked at once."""


class _Copy(NamedTuple):
    revision: float
    message: Message | None = None
    """None if the user has hidden it, or if it has not come yet."""
    due_at: float | None = None
    """Only if it has not come yet: when to ask for it."""


class Copies:
    """Keeps the copy with the higher revision, and asks a node for one that is missing. `now` is the cluster's time."""

    def __init__(
        self,
        history: History,
        deliveries: Deliveries,
        now: Callable[[], float],
        is_crowded: Callable[[], bool] = lambda: False,
    ) -> None:
        self._is_crowded = is_crowded
        self._history = history
        self._deliveries = deliveries
        self._now = now
        self._copies: dict[tuple[str, int], _Copy] = {}
        self._cleared: dict[str, int] = {}
        self._news = asyncio.Event()
        self._restored_at = -math.inf
        """When this client has learned of a restore. Older messages may be lost, and others have their seqs."""

    def forget_all(self) -> None:
        self._copies.clear()
        self._cleared.clear()

    def received(self, frame: Frame) -> None:
        match frame:
            case {"op": "welcome"}:
                self._copies.clear()
                self._restored_at = min(self._restored_at, frame.get("time", math.inf))
            case {"op": "restored"}:
                self._cleared.clear()
                self._restored_at = math.inf
            case {"op": "updated", "message": {"hidden": True, "conversation_id": id, "seq": seq}}:
                self.hide(id, seq)
            case {"op": "updated", "message": message}:
                self.add(Message.of(message))
            case {"op": "changed", "conversation_id": id, "target": int(target), "seq": seq}:
                self.expect(id, target, seq)
            case {"op": "reload", "conversation_id": id}:
                self._forget(id)
            case {"op": "skipped", "conversation_id": id, "to": to}:
                self.clear(id, to)
            case {"op": "conversation", "conversation": {"id": id} as conversation}:
                self.clear(id, conversation.get("cleared_to", 0))
                if last := conversation.get("last_message"):
                    self.add(Message.of(last))

    def add(self, message: Message) -> None:
        self._keep(message.conversation_id, message.seq, _Copy(message.revision, message))

    def expect(self, conversation: str, seq: int, revision: int) -> None:
        """The event with this `revision` as its `seq` has changed the message, so earlier copies are out of date."""
        if self._copies.get((conversation, seq), _Copy(0)).revision < revision:
            due_at = time.monotonic() + UPDATE_WITHIN
            self._keep(conversation, seq, _Copy(revision, due_at=due_at))

    def hide(self, conversation: str, seq: int) -> None:
        self._keep(conversation, seq, _Copy(math.inf))

    def clear(self, conversation: str, to: int) -> None:
        if to > self._cleared.get(conversation, 0):
            self._cleared[conversation] = to
            if len(self._cleared) > MAX_COPIES:
                del self._cleared[next(iter(self._cleared))]

    def may_be_lost(self, message: Message) -> bool:
        return message.sent_at < self._restored_at

    async def is_lost(self, message: Message) -> bool:
        """Whether the cluster was restored without this message."""
        if self.may_be_lost(message):
            copy = await self.latest(message.conversation_id, message.seq)
            return copy is None or copy.id != message.id
        return False

    async def latest(self, conversation: str, seq: int) -> Message | None:
        """None if the user has hidden or cleared it."""
        return await self._deliveries.patiently(lambda: self._latest(conversation, seq))

    async def _latest(self, conversation: str, seq: int) -> Message | None:
        while seq > self._cleared.get(conversation, 0):
            match copy := self._copies.get((conversation, seq)):
                case _Copy(message=message, due_at=None):
                    return message and self.shown(message)
                case _Copy(due_at=float(due_at)) if time.monotonic() < due_at and not self._is_crowded():
                    self._news.clear()
                    with suppress(TimeoutError):
                        await asyncio.wait_for(self._news.wait(), due_at - time.monotonic())
                case _:
                    self._deliveries.check()
                    found = await self._history.get(conversation, [seq])
                    # Otherwise a frame has come meanwhile, which may be newer than the answer.
                    if self._copies.get((conversation, seq)) is copy:
                        return next((self.shown(each) for each in found if each.seq == seq), None)
        return None

    def shown(self, message: Message) -> Message | None:
        """Applies the two things that give a message no new copy in time: clearing and expiry."""
        if message.seq <= self._cleared.get(message.conversation_id, 0):
            return None
        has_expired = message.expires_at is not None and self._now() >= message.expires_at
        return replace(tombstone(message), hidden=True) if has_expired else message

    def _keep(self, conversation: str, seq: int, copy: _Copy) -> None:
        known = self._copies.pop((conversation, seq), copy)
        self._copies[conversation, seq] = copy if copy.revision >= known.revision else known
        if len(self._copies) > MAX_COPIES:
            del self._copies[next(iter(self._copies))]
        self._news.set()

    def _forget(self, conversation: str) -> None:
        self._copies = {place: copy for place, copy in self._copies.items() if place[0] != conversation}
