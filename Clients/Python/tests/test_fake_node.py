"""What the whole client does in situations that real nodes take days to reach."""

import asyncio
import sqlite3
from collections.abc import AsyncIterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from roost_client import Message, Roost, Typing, connect
from roost_client.store import Store

from .fake_node import FakeSession, fake_node


async def token() -> str:
    return "first"


async def round_trip(roost: Roost, session: FakeSession) -> None:
    """After this the client has received all that the node has said."""
    await asyncio.gather(roost.send("elsewhere", "hello"), session.accept())


def test_a_device_that_never_got_a_message_starts_at_its_first_session(tmp_path: Path) -> None:
    async def test() -> None:
        async with fake_node() as node:
            for expected, time in ("now", 1000), ("990", 5000):
                async with connect(node.url, get_token=token, store=tmp_path / "db") as roost:
                    session = await node.session(time=time)
                    await round_trip(roost, session)
                    assert session.start.removesuffix(".0") == expected

    asyncio.run(test())


def test_a_provider_that_returns_its_cached_token_costs_no_connection() -> None:
    tokens = iter(["first", "first", "first", "second"])

    async def cached() -> str:
        return next(tokens)

    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=cached):
            session = await node.session()
            await session.say("token_expiring", expires_in_ms=2_000)
            offer = await session.hear("token")
            assert offer["token"] == "second"
            await session.say("error", id=offer["id"], code="unavailable", retryable=True)
            assert (await session.hear("token"))["token"] == "second"

    asyncio.run(test())


def test_a_loop_gets_nothing_that_went_while_it_was_busy() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session(time=1000)
            await session.message(1)
            await session.message(2, sent_at=900, expires_at=960)
            await session.message(3)
            await session.message(4)
            # By this machine's clock it has expired decades ago.
            await session.message(5, expires_at=4600)
            await session.say("conversation", conversation={"id": "c", "type": "group", "cleared_to": 1})
            await session.say("changed", n=6, conversation_id="c", seq=6, sent_at=1000, kind="delete", target=3)
            await session.update(7, 3, content=None, deleted=True, revision=6)
            own = Message(id="m4", conversation_id="c", seq=4, sender_id="bob", sent_at=1000)
            deleting = asyncio.create_task(roost.delete(own))
            await session.accept()
            await session.update(8, 4, content=None, deleted=True, revision=99)
            assert (await deleting).deleted
            assert (await anext(roost.messages())).text == "text 5"
            assert (await session.hear("ack"))["n"] == 4
            assert 1000 <= roost.now() < 1030

    asyncio.run(test())


def test_what_was_cleared_during_a_lost_connection_is_asked_for() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session()
            await session.message(1)
            await session.message(2)
            left = {"id": "m2", "conversation_id": "c", "seq": 2, "sender_id": "bob", "sent_at": 1000}
            node.answers["/api/conversations/c/messages"] = [left]
            await session.socket.close(code=1012)
            await round_trip(roost, await node.session())
            assert (await anext(roost.messages())).seq == 2

    asyncio.run(test())


def test_setting_the_machines_clock_changes_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            await round_trip(roost, await node.session(time=1000))
            monkeypatch.setattr("time.time", lambda: 0)
            assert 1000 <= roost.now() < 1030

    asyncio.run(test())


def test_a_signal_that_no_node_takes_does_not_end_the_session(caplog: pytest.LogCaptureFixture) -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            roost.watch(*(f"user {number}" for number in range(10_000)))
            roost.focus("\ud83d")
            session = await node.session()
            assert await session.frames.get() == {"op": "focus", "conversation_id": "\ufffd"}
            assert "too_large" in caplog.text

    asyncio.run(test())


def test_what_an_earlier_version_left_in_the_store_fails_once(tmp_path: Path) -> None:
    deep: Any = []
    for _ in range(100):
        deep = [deep]
    with closing(Store(tmp_path / "db")) as store:
        for id, content in ("1", deep), ("2", 10**300), ("3", "x" * 2_000):
            store.add({"op": "send", "id": id, "conversation_id": "c", "content": content})

    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token, store=tmp_path / "db") as roost:
            session = await node.session(max_frame=1_024)
            assert (await session.accept())["content"] == 1e300
            await round_trip(roost, session)

    asyncio.run(test())
    with closing(Store(tmp_path / "db")) as store:
        assert store.outbox == []


def test_a_failing_store_is_reported_and_loses_no_answer(tmp_path: Path, caplog: pytest.LogCaptureFixture) -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token, store=tmp_path / "db") as roost:
            session = await node.session()
            sending = asyncio.create_task(roost.send("c", "one"))
            frame = await session.hear("send")
            roost._store._database.execute("PRAGMA query_only = ON")
            await session.say("accepted", id=frame["id"], conversation_id="c", seq=1, sent_at=1000)
            assert (await sending).seq == 1
            assert "cannot write to the store" in caplog.text
            with pytest.raises(sqlite3.Error):
                await roost.send("c", "two")
            roost._store._database.execute("PRAGMA query_only = OFF")
            await round_trip(roost, session)
            assert roost._store.outbox == []

    asyncio.run(test())


def test_events_leave_out_what_was_cleared() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session()
            await session.message(1)
            await session.message(2)
            await session.say("conversation", conversation={"id": "c", "cleared_to": 1}, left=True)
            await session.say("typing", conversation_id="c", user_ids=[], count=0)
            events = roost.events()
            while not isinstance(await anext(events), Typing):
                pass
            message = await anext(events)
            assert isinstance(message, Message)
            assert message.seq == 2

    asyncio.run(test())


@pytest.mark.parametrize("ends", [True, False])
def test_the_read_mark_waits_before_an_answer_but_not_for_ever(ends: bool) -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session, messages = await node.session(time=1000), roost.messages()
            await session.message(1)
            await session.message(2, content="", streaming=True)
            await session.message(3)
            await anext(messages)
            roost.mark_read(await anext(messages))
            assert (await session.hear("read"))["seq"] == 1
            if ends:
                end = {"kind": "edit", "target": 2, "content": "whole", "done": True, "sent_at": 1000}
                await session.say("changed", n=4, seq=4, conversation_id="c", sender_id="bob", **end)
                await session.update(5, 2, content="whole", done=True, edited_at=1000, revision=4)
            else:
                await session.message(4, sent_at=1601)
            roost.mark_read(await anext(messages))
            assert (await session.hear("read"))["seq"] == (3 if ends else 4)

    asyncio.run(test())


def test_a_source_whose_own_work_is_cancelled_interrupts_its_answer() -> None:
    async def pieces() -> AsyncIterator[str]:
        yield "Half"
        work = asyncio.Future[str]()
        work.cancel()
        yield await work

    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session, streaming = await node.session(), asyncio.create_task(roost.stream("c", pieces()))
            await session.accept()
            end = await session.accept()
            await session.update(1, 99, content="Half", revision=99)
            assert (end["content"], end.get("interrupted")) == ("Half", True)
            with pytest.raises(asyncio.CancelledError):
                await streaming

    asyncio.run(test())
