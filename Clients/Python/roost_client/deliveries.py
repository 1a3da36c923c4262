"""What has arrived and was not handled yet."""

import asyncio
import logging
from collections import deque
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import TypeVar

from .errors import Disconnected, RoostError
from .events import Change, Growing, Signal, SignalsDropped
from .records import Message

log = logging.getLogger("roost_client")

MAX_SIGNALS = 1_024

Answer = TypeVar("Answer")


@dataclass(eq=False, slots=True)
class Delivery:
    """A message or change. The server delivers it again until it was handled."""

    event: Message | Change
    again: bool
    """It came before, and may be different now."""
    is_forgotten: bool = False

    @property
    def place(self) -> tuple[str, int]:
        return self.event.conversation_id, self.event.seq


class Deliveries:
    """Hands events to the loops of the application. Each conversation keeps its order, with one event at a time.

    There are never many: a node sends at most `window` messages before the first of them is acknowledged.
    """

    def __init__(self, on_handled: Callable[[Message | Change], None]) -> None:
        self._on_handled = on_handled
        self._waiting: list[Delivery] = []
        self._taken: dict[str, Delivery] = {}
        """What the application is handling, by conversation."""
        self._signals: deque[Signal] = deque(maxlen=MAX_SIGNALS)
        self._growing: dict[tuple[str, int | None], Growing] = {}
        """Those among the signals."""
        self._has_dropped = False
        """Signals were dropped, and the application has not been told yet."""
        self._news = asyncio.Event()
        self._end: Disconnected | None = None

    @property
    def unhandled(self) -> list[Message | Change]:
        return [delivery.event for delivery in (*self._taken.values(), *self._waiting)]

    # From the connection

    def add(self, event: Message | Change, again: bool) -> None:
        if isinstance(event, Message) and not event.streaming:
            self._drop_growing(event.conversation_id, event.seq)
        elif isinstance(event, Change) and event.kind in ("edit", "delete"):
            self._drop_growing(event.conversation_id, event.target)
        delivery = Delivery(event, again)
        if again and (waiting := self._find(delivery)):
            waiting.event = event
        else:
            self._insert(delivery)

    def add_signal(self, signal: Signal) -> None:
        """The oldest are dropped if nobody takes them. `SignalsDropped` then comes in their place."""
        if isinstance(signal, Growing):
            self._drop_growing(signal.conversation_id, signal.seq)
        if len(self._signals) == MAX_SIGNALS:
            self._next_signal()
            self._has_dropped = True
        if isinstance(signal, Growing):
            self._growing[signal.conversation_id, signal.seq] = signal
        self._signals.append(signal)
        self._news.set()

    def _drop_growing(self, conversation: str, seq: int | None) -> None:
        """Only the latest text of a message waits, and none after its end."""
        if waiting := self._growing.pop((conversation, seq), None):
            self._signals.remove(waiting)

    def forget(self) -> None:
        """The cluster was restored. It delivers again what it still has."""
        self._waiting.clear()
        for delivery in self._taken.values():
            delivery.is_forgotten = True

    def end(self, reason: Disconnected) -> None:
        """Nothing more will come. If the account has ended, nothing that waits is handed out either."""
        if reason.reason:
            self.forget()
            self._signals.clear()
            self._growing.clear()
        self._end = reason
        self._news.set()

    # To the application

    async def take(self) -> Delivery:
        """The next message or change. Handle it within `handling`."""
        while (delivery := self._take()) is None:
            await self._wait()
        return delivery

    async def take_any(self) -> Delivery | Signal:
        while not self._signals:
            if delivery := self._take():
                return delivery
            await self._wait()
        if self._has_dropped:
            self._has_dropped = False
            return SignalsDropped()
        return self._next_signal()

    async def patiently(self, call: Callable[[], Awaitable[Answer]]) -> Answer | None:
        """Asks about a conversation until a node answers, or the client ends. None if the user cannot read it."""
        while True:
            try:
                return await call()
            except Disconnected:
                raise
            except RoostError as error:
                if error.code in ("not_member", "unknown_conversation"):
                    return None
                log.info("asking again: %s", error)
                await asyncio.sleep(error.retry_after or 0.5)
            self.check()

    def check(self) -> None:
        """Raises if nothing more will come."""
        if self._end:
            raise self._end

    def _next_signal(self) -> Signal:
        signal = self._signals.popleft()
        if isinstance(signal, Growing):
            del self._growing[signal.conversation_id, signal.seq]
        return signal

    @contextmanager
    def handling(self, delivery: Delivery) -> Iterator[None]:
        """Unless this ends with an exception, the event was handled. Otherwise the next loop gets it."""
        is_handled = False
        try:
            yield
            is_handled = True
        finally:
            del self._taken[delivery.event.conversation_id]
            self._news.set()
            if delivery.is_forgotten:
                pass
            elif not is_handled:
                self._insert(delivery)
            elif not self._end and not self._find(delivery):
                self._on_handled(delivery.event)

    async def _wait(self) -> None:
        self.check()
        self._news.clear()
        await self._news.wait()

    def _take(self) -> Delivery | None:
        self.check()
        for index, delivery in enumerate(self._waiting):
            if delivery.event.conversation_id not in self._taken:
                self._taken[delivery.event.conversation_id] = delivery
                return self._waiting.pop(index)
        return None

    def _find(self, wanted: Delivery) -> Delivery | None:
        return next((delivery for delivery in self._waiting if delivery.place == wanted.place), None)

    def _insert(self, delivery: Delivery) -> None:
        """Before what is later in its conversation: something that comes again may have been overtaken."""
        conversation, seq = delivery.place
        later = (
            index
            for index, other in enumerate(self._waiting)
            if other.event.conversation_id == conversation and other.event.seq > seq
        )
        self._waiting.insert(next(later, len(self._waiting)), delivery)
        self._news.set()
