"""How events get to the loops of the application."""

import asyncio
from collections.abc import Coroutine
from typing import Any

import pytest

from roost_client import Change, Closed, Message, Reload, SignalsDropped
from roost_client.deliveries import MAX_SIGNALS, Deliveries, Delivery


def message(conversation: str, seq: int, text: str = "") -> Message:
    return Message(id="", conversation_id=conversation, seq=seq, sender_id="", sent_at=0, content=text)


class Harness:
    def __init__(self) -> None:
        self.handled: list[tuple[str, int]] = []
        self.deliveries = Deliveries(self._note)

    def _note(self, event: Message | Change) -> None:
        self.handled.append((event.conversation_id, event.seq))

    async def take(self) -> Delivery:
        async with asyncio.timeout(1):
            return await self.deliveries.take()


def run(test: Coroutine[Any, Any, None]) -> None:
    asyncio.run(test)


def test_a_conversation_waits_for_its_event_and_others_do_not() -> None:
    async def test() -> None:
        harness = Harness()
        for event in (message("a", 1), message("a", 2), message("b", 1)):
            harness.deliveries.add(event, again=False)
        first, other = await harness.take(), await harness.take()
        assert [first.place, other.place] == [("a", 1), ("b", 1)]
        following = asyncio.create_task(harness.take())
        with harness.deliveries.handling(first):
            pass
        assert (await following).place == ("a", 2)
        assert harness.handled == [("a", 1)]

    run(test())


def test_what_was_not_handled_comes_first_again() -> None:
    async def test() -> None:
        harness = Harness()
        for seq in (1, 2):
            harness.deliveries.add(message("a", seq), again=False)
        with pytest.raises(ZeroDivisionError), harness.deliveries.handling(await harness.take()):
            raise ZeroDivisionError
        assert harness.handled == []
        assert (await harness.take()).place == ("a", 1)

    run(test())


def test_a_message_that_comes_again_while_it_waits_is_replaced() -> None:
    async def test() -> None:
        harness = Harness()
        harness.deliveries.add(message("a", 1, "one"), again=False)
        harness.deliveries.add(message("a", 1, "two"), again=True)
        delivery = await harness.take()
        assert isinstance(delivery.event, Message)
        assert (delivery.event.text, delivery.again) == ("two", False)
        assert harness.deliveries.unhandled == [delivery.event]

    run(test())


def test_a_message_that_comes_again_while_it_is_handled_is_not_done_before_both_are() -> None:
    async def test() -> None:
        harness = Harness()
        harness.deliveries.add(message("a", 1), again=False)
        harness.deliveries.add(message("a", 2), again=False)
        with harness.deliveries.handling(await harness.take()):
            harness.deliveries.add(message("a", 1), again=True)
        assert harness.handled == []
        with harness.deliveries.handling(await harness.take()):
            pass
        assert harness.handled == [("a", 1)]
        assert (await harness.take()).place == ("a", 2)

    run(test())


def test_loops_end_with_the_reason() -> None:
    async def test() -> None:
        harness = Harness()
        loop = asyncio.create_task(harness.take())
        await asyncio.sleep(0)
        harness.deliveries.end(Closed())
        with pytest.raises(Closed):
            await loop

    run(test())


@pytest.mark.parametrize("extra", [0, 1, 500])
def test_a_loop_that_has_missed_signals_is_told_once_before_the_rest(extra: int) -> None:
    async def test() -> None:
        deliveries = Harness().deliveries
        signals = [Reload(str(number)) for number in range(MAX_SIGNALS + extra)]
        for signal in signals:
            deliveries.add_signal(signal)
        expected = [*([SignalsDropped()] if extra else []), *signals[extra:]]
        assert [await deliveries.take_any() for _ in expected] == expected

    run(test())
