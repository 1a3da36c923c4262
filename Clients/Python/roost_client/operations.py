"""What the application does to conversations, and the answers of the cluster."""

import asyncio
import logging
from typing import Any

from .connection import Connection
from .errors import Disconnected, RoostError
from .frames import Frame, check_size, repaired
from .outbox import without_seqs
from .store import Store

log = logging.getLogger("roost_client")

MAX_PENDING = 1_024
CHOICES = ("edit", "react", "vote", "pin")
"""These operations are sent with their age, so that one made offline cannot undo a later one from another device."""
ERASE_AFTER = 1.0
"""How long the text of an answered operation may stay on disk: less than the shortest `ttl`."""


class Operations:
    """Keeps each operation until it is answered, in the store too: after a crash it is sent again with the same id."""

    def __init__(self, store: Store, connection: Connection) -> None:
        self._store = store
        self._connection = connection
        self._answers: dict[str, asyncio.Future[Frame]] = {}
        self._room = asyncio.Semaphore(MAX_PENDING)
        self._end: Disconnected | None = None
        self._erasing: asyncio.TimerHandle | None = None

    def resume(self) -> None:
        """Sends again what was left over when the process ended."""
        for operation in self._store.outbox:
            self._perform(operation).add_done_callback(_log_refusal)

    async def perform(self, op: str, id: str, conversation: str, fields: dict[str, Any]) -> Frame:
        """Returns the answer, or raises the refusal. If it is cancelled, the operation is sent all the same."""
        async with self._room:
            return await asyncio.shield(self._add(op, id, conversation, fields))

    def _add(self, op: str, id: str, conversation: str, fields: dict[str, Any]) -> asyncio.Future[Frame]:
        if self._end:
            raise self._end
        answer = self._answers.get(id)
        if answer is None:
            operation = repaired({"op": op, "id": id, "conversation_id": conversation, **fields})
            if op == "send":
                operation["read_seq"] = self._connection.session.inbox.last_seq(conversation)
            elif op in CHOICES:
                operation["chosen_at"] = round(self._connection.now(), 3)
            check_size(operation)
            self._store.add(operation)
            answer = self._perform(operation)
            self._connection.act()
        return answer

    def answered(self, frame: Frame) -> None:
        """`accepted`, or an `error` that is final."""
        answer = self._answers.pop(frame.get("id", ""), None)
        if answer is None:
            if frame["op"] == "error":
                log.warning("a signal was refused: %s: %s", frame["code"], frame.get("detail", ""))
            return
        self._store.remove(frame["id"])
        self._erasing = self._erasing or asyncio.get_running_loop().call_later(ERASE_AFTER, self._erase)
        if frame["op"] == "accepted":
            answer.set_result(frame)
        else:
            answer.set_exception(RoostError(frame["code"], frame.get("detail", "")))

    def restored(self) -> None:
        """Stores the messages as the session has rewritten them."""
        for send in [each for each in self._store.outbox if each["op"] == "send" and each["id"] in self._answers]:
            plain = without_seqs(send)
            self._answers[plain["id"]] = self._answers.pop(send["id"])
            self._store.replace(send["id"], plain)

    def end(self, reason: Disconnected) -> None:
        """There will be no answers. What is in the store is sent the next time."""
        self._end = reason
        if self._erasing:
            self._erasing.cancel()
            self._erase()
        for answer in self._answers.values():
            answer.set_exception(reason)
        self._answers.clear()

    def _erase(self) -> None:
        self._erasing = None
        self._store.erase()

    def _perform(self, operation: Frame) -> asyncio.Future[Frame]:
        answer: asyncio.Future[Frame] = asyncio.get_running_loop().create_future()
        # Perhaps nobody waits for it any more.
        answer.add_done_callback(lambda done: done.exception())
        self._answers[operation["id"]] = answer
        self._connection.session.perform(operation)
        return answer


def _log_refusal(answer: asyncio.Future[Frame]) -> None:
    """Nobody may be waiting for an operation of an earlier run."""
    if (error := answer.exception()) and not isinstance(error, Disconnected):
        log.warning("something that was sent before the last restart was refused: %s", error)
