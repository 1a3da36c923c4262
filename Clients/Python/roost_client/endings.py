"""What the application gets for a delivery, and when it gets the streamed messages of others."""

from collections.abc import Iterator
from dataclasses import asdict, replace

from .copies import Copies
from .deliveries import Delivery
from .events import Change
from .records import Message
from .store import Store


class Endings:
    """Holds back a streamed message until it has ended. It is acknowledged meanwhile, so the store remembers it."""

    def __init__(self, store: Store, copies: Copies) -> None:
        self._store = store
        self._copies = copies

    async def event_of(self, delivery: Delivery) -> tuple[Message | Change | None, bool]:
        """What the application gets in its place, and whether that is the end of an awaited message."""
        event = delivery.event
        conversation = event.conversation_id
        self._store.begin(conversation, event.seq)
        if isinstance(event, Message):
            message = await self._copies.latest(conversation, event.seq)
            if message and message.streaming:
                if not delivery.again:
                    self._store.await_end(asdict(message))
                return None, False
            return message, self._store.awaited(conversation, event.seq) is not None
        if event.target and event.kind in ("edit", "delete") and not delivery.again:
            is_from_before = event.done and not self._store.has_seen(conversation, event.target)
            if is_from_before or self._store.awaited(conversation, event.target):
                return await self._copies.latest(conversation, event.target), True
        return event, False

    async def is_outdated(self, event: Message | Change) -> bool:
        """Whether it is an edit whose text has been replaced or deleted since."""
        if not isinstance(event, Change) or event.kind != "edit" or not event.target:
            return False
        message = await self._copies.latest(event.conversation_id, event.target)
        return message is None or message.deleted or (message.edited_at or 0) > event.sent_at

    def cut_off(self, delivery: Delivery, me: str) -> Iterator[Message]:
        """Ends the awaited messages of a conversation that the user leaves, because their ends will not come."""
        event = delivery.event
        if not isinstance(event, Change) or me not in event.removed:
            return
        for awaited in list(self._store.awaited_up_to(event.conversation_id, event.seq)):
            message = replace(Message.of(awaited), streaming=False, done=True, interrupted=True)
            if left := self._copies.shown(message):
                yield left
            self._store.ended(message.conversation_id, message.seq)

    def handled(self, delivery: Delivery) -> None:
        """Of an end."""
        event = delivery.event
        self._store.ended(event.conversation_id, event.seq if isinstance(event, Message) else event.target or 0)
