"""What waits in the outbox, and a backlog that fills the window."""

import asyncio
from pathlib import Path

import pytest

from roost_client import Message, Reload, RoostError, connect, copies
from roost_client.ids import answer_id

from .fake_node import copy_of, fake_node

CHAT = "0d380000-0000-4000-8000-000000000001"


async def token() -> str:
    return "token"


def test_a_message_tells_what_the_device_had() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            node.answers["/api/conversations/c/messages"] = [copy_of(41)]
            session = await node.session()
            await roost.history.get("c", [41])
            sending = asyncio.create_task(roost.send("c", "Привет"))
            await session.hear("send")
            await session.message(42)
            await session.socket.close()
            assert (await (await node.session()).accept())["read_seq"] == 41
            await sending

    asyncio.run(test())


def test_a_backlog_that_is_left_out_is_told_and_acknowledged() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token, backlog=5) as roost:
            session = await node.session()
            await session.say("reload", n=1, conversation_id="c")
            assert await anext(each async for each in roost.events() if isinstance(each, Reload)) == Reload("c")
            assert (await session.hear("ack"))["n"] == 1

    asyncio.run(test())


def test_nothing_from_before_a_restore_names_a_seq(tmp_path: Path) -> None:
    async def test() -> None:
        lunch = Message.of(copy_of(7, conversation_id=CHAT))
        async with fake_node() as node:
            node.answers[f"/api/conversations/{CHAT}/messages"] = [copy_of(7, conversation_id=CHAT, id="another")]
            async with connect(node.url, get_token=token, store=tmp_path / "store") as roost:
                session = await node.session(cluster_id="old")
                answering = asyncio.create_task(roost.answer(lunch, "Yes", reply_to=7))
                await session.hear("send")
                await session.socket.close()
                written = await (await node.session(cluster_id="new", time=2_000)).hear("send")
                assert ("reply_to" in written, written["read_seq"]) == (False, 0)
                assert written["id"] != answer_id(CHAT, 7, 0)
                with pytest.raises(RoostError, match="restored"):
                    await roost.react(lunch, "👍")
                answering.cancel()
            async with connect(node.url, get_token=token, store=tmp_path / "store"):
                assert await (await node.session(cluster_id="new")).accept() == written

    asyncio.run(test())


def test_a_reaction_waits_for_no_frame_that_a_full_window_holds_back(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(copies, "UPDATE_WITHIN", 3_600)

    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            node.answers["/api/conversations/c/messages"] = [copy_of(1, revision=99, reactions={"👍": 1})]
            session = await node.session(window=4)
            for seq in range(1, 5):
                await session.message(seq)
            reacted, _ = await asyncio.gather(roost.react(Message.of(copy_of(1)), "👍"), session.accept())
            assert reacted.reactions == {"👍": 1}

    asyncio.run(test())
