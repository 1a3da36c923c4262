"""The shared cases for streamed answers, and what else needs no cluster."""

import asyncio
import copy
import pickle
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack
from dataclasses import asdict
from pathlib import Path
from typing import Any

import pytest

from roost_client import Conversation, Message, Roost, RoostError, connect
from roost_client.frames import MAX_FRAME, encode
from roost_client.growing import GrowingTexts
from roost_client.writer import MAX_CONTENT, Writer

from .fake_node import fake_node
from .test_fake_node import token
from .vectors import vectors


def cases(role: str) -> Any:
    return pytest.mark.parametrize(
        "steps", [pytest.param(case["steps"], id=case["name"]) for case in vectors("streams") if case["role"] == role]
    )


@cases("writer")
def test_writing(steps: list[dict[str, Any]]) -> None:
    now = 0.0
    writer = Writer("c", 1, MAX_FRAME, now)
    for step in steps:
        writer.add(step.get("piece", ""))
        writer.received(step.get("receive", {"op": "pong"}), now)
        did: list[dict[str, Any]] = []
        if writer.error or writer.is_stopped or "finish" in step or "fail" in step:
            did.append({"end": {"content": writer.text, "interrupted": bool(writer.error) or "fail" in step}})
        else:
            until = now + step.get("wait", 0) / 1_000
            while writer.due_at <= until and (piece := writer.take(now := max(now, writer.due_at))):
                did.append({"write": {"offset": piece["offset"], "text": piece["text"]}})
            now = until
        assert did == step.get("then", []), step


@cases("reader")
def test_reading(steps: list[dict[str, Any]]) -> None:
    texts, so_far, message = GrowingTexts(), "", None
    for step in steps:
        frame = step["receive"]
        if growing := texts.received(frame):
            assert message is None or message.streaming
            so_far = growing.text
        if frame["op"] == "message":
            message = Message.of(frame)
        if frame["op"] == "updated":
            message = Message.of(frame["message"])
        if "text" in step:
            assert message and (so_far if message.streaming else message.text) == step["text"], step


def with_copies(steps: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Joins each `updated` frame to the change before it, which holds up the loop until the copy is there."""
    joined: list[dict[str, Any]] = []
    for step in steps:
        if step.get("receive", {}).get("op") == "updated":
            joined[-1] = joined[-1] | {"copy": step["receive"]["message"], "then": step.get("then", [])}
        else:
            joined.append(step)
    return joined


@cases("listener")
def test_listening(steps: list[dict[str, Any]], tmp_path: Path) -> None:
    async def listen(roost: Roost, handed: asyncio.Queue[Message]) -> None:
        async for message in roost.messages():
            handed.put_nowait(message)

    async def test() -> None:
        store, handed = tmp_path / "db", asyncio.Queue[Message]()
        async with fake_node() as node, AsyncExitStack() as run:
            for n, step in enumerate([{"restart": "blank"}, *with_copies(steps)]):
                if "restart" in step:
                    await run.aclose()
                    store = store if step["restart"] == "store" else tmp_path / f"db{n}"
                    roost = await run.enter_async_context(connect(node.url, get_token=token, store=store))
                    run.callback(asyncio.create_task(listen(roost, handed)).cancel)
                    session = await node.session(time=1000)
                if "receive" in step:
                    await session.say(**step["receive"], n=3 * n)
                if "copy" in step:
                    await session.say("updated", n=3 * n + 1, message=step["copy"])
                # The one loop gets this after all that came before.
                await session.say(
                    "message", n=3 * n + 2, seq=n + 1, id="", conversation_id="d", sender_id="bob", sent_at=1
                )
                did = []
                while (message := await handed.get()).conversation_id == "c":
                    did.append({"hand": {key: getattr(message, key) for key in ("seq", "content", "interrupted")}})
                assert did == step.get("then", []), step

    asyncio.run(test())


def test_halves_of_a_character_are_joined() -> None:
    writer = Writer("c", 1, MAX_FRAME, 0)
    writer.add("a\ud83d")
    assert writer.text == "a"
    writer.add("\udc4d\udc4d")
    assert writer.text == "a👍\ufffd"


def test_a_text_is_cut_where_its_json_is_full() -> None:
    writer = Writer("c", 1, MAX_FRAME, 0)
    writer.add("a")
    writer.add("\n" * MAX_CONTENT)
    assert len(encode(writer.text)) == MAX_CONTENT - 1
    assert isinstance(writer.error, RoostError) and writer.error.code == "too_large"


def test_a_conversation_that_can_stream_is_still_a_plain_value() -> None:
    plain = Conversation(id="c", type="group")
    bound = Conversation(id="c", type="group").of_client(lambda: asyncio.Future())
    assert bound == plain == copy.deepcopy(bound) == pickle.loads(pickle.dumps(bound))
    assert (vars(bound), asdict(bound)) == (vars(plain), asdict(plain))


async def stuck(closed: asyncio.Event) -> AsyncIterator[str]:
    try:
        yield "so far"
        await asyncio.Future()
    finally:
        closed.set()


def test_a_cancelled_stream_ends_as_interrupted_and_closes_its_source() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session, closed = await node.session(), asyncio.Event()
            streaming = asyncio.create_task(roost.stream("c", stuck(closed)))
            await session.accept()
            await session.hear("append")
            streaming.cancel()
            assert {"content": "so far", "interrupted": True}.items() <= (await session.accept()).items()
            await session.update(1, 99, content="so far", revision=99)
            await closed.wait()
            with pytest.raises(asyncio.CancelledError):
                await streaming

    asyncio.run(test())


def test_after_a_restore_no_other_message_is_ended() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session(cluster_id="first")
            streaming = asyncio.create_task(roost.stream("c", stuck(asyncio.Event())))
            await session.accept()
            await session.hear("append")
            await session.socket.close()
            await node.session(cluster_id="second")
            with pytest.raises(RoostError, match="restored"):
                await streaming

    asyncio.run(test())
