"""The application gets the copies that nodes give, from a cluster with `state` and from one without."""

import asyncio
import json
from contextlib import aclosing, closing
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

from roost_client import Change, ConversationChanged, Event, Message, Roost, connect
from roost_client.cluster_time import Clock
from roost_client.copies import Copies
from roost_client.deliveries import Deliveries
from roost_client.history import History
from roost_client.store import Store

from .fake_node import FakeSession, copy_of, fake_node
from .test_fake_node import round_trip, token
from .vectors import vectors

HISTORY = "/api/conversations/c/messages"
CHANGE: dict[str, Any] = {"op": "changed", "conversation_id": "c", "target": 1, "sent_at": 1000}
GROUP = {"id": "c", "type": "group", "members": [{"user_id": "ann", "username": "ann"}]}


# This client keeps no counts, no pages and no unanswered operations. It shows what it would hand to the application.
CASES = [
    case
    for case in vectors("conversations")
    if all(set(step) <= {"receive", "told", "clock", "expect"} for step in case["steps"])
    and any({"shown", "texts"} & set(step.get("expect", {})) for step in case["steps"])
]


@pytest.mark.parametrize("case", CASES, ids=lambda it: it["name"])
def test_vector(case: dict[str, Any]) -> None:
    async def test() -> None:
        now, clock, history = 1000, Clock(), Mock(History)
        arrived: dict[int, Message] = {}
        history.get.side_effect = lambda _, seqs: [arrived[seq] for seq in seqs]
        copies = Copies(history, Deliveries(lambda _: None), lambda: clock.at(now))
        copies.received({"op": "welcome"})
        for step in case["steps"]:
            now = step.get("clock", now)
            frame = step.get("receive", {"op": "conversation", "conversation": GROUP | step.get("told", {})})
            clock.received(frame, now)
            copies.received(frame)
            if frame["op"] == "message":
                arrived[frame["seq"]] = Message.of(frame)
                copies.add(arrived[frame["seq"]])
            shown = [each for seq in sorted(arrived) if (each := await copies.latest("c", seq)) and each.content]
            seen = {"shown": [each.seq for each in shown], "texts": [each.content for each in shown]}
            for key in seen.keys() & step.get("expect", {}).keys():
                assert seen[key] == step["expect"][key], step

    asyncio.run(test())


async def handed_out(roost: Roost, session: FakeSession) -> list[Event]:
    """What has waited for the application until now."""
    await session.message(1_000, conversation_id="last")
    await round_trip(roost, session)
    found: list[Event] = []
    async with aclosing(roost.events()) as events:
        while getattr(event := await anext(events), "conversation_id", None) != "last":
            found += [event] if isinstance(event, Message | Change | ConversationChanged) else []
    return found


@pytest.mark.parametrize(
    ("end", "copy"),
    [
        ({"op": "message", "n": 3, **copy_of(1, conversation_id="d", sent_at=1060)}, None),
        (CHANGE | {"n": 3, "kind": "edit", "seq": 3, "sent_at": 1001}, copy_of(1, edited_at=1001)),
        (CHANGE | {"n": 3, "kind": "delete", "seq": 3}, copy_of(1, deleted=True)),
        (CHANGE | {"n": 3, "kind": "delete", "seq": 3, "for": "me"}, {**copy_of(1), "hidden": True}),
        ({"op": "conversation", "conversation": GROUP | {"cleared_to": 1}}, None),
        ({"op": "skipped", "conversation_id": "c", "from": 1, "to": 1}, None),
        ({"op": "pong"}, None),
    ],
    ids=["expired", "edited", "deleted", "hidden", "cleared", "skipped", "still there"],
)
def test_no_event_keeps_a_text_that_is_gone(end: dict[str, Any], copy: Any) -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session(time=1000)
            message = copy_of(1, content="secret", expires_at=1060)
            edited = message | {"content": "secret too", "edited_at": 1000}
            node.answers[HISTORY] = [] if copy and copy.get("hidden") else [copy or edited]
            await session.say("conversation", conversation=GROUP | {"last_message": message})
            await session.say("message", n=1, **message)
            await session.say(**CHANGE, n=2, seq=2, kind="edit", content="secret too")
            await session.say("updated", n=3, message=edited | {"revision": 2})
            await session.say(**end)
            if copy:
                await session.say("updated", n=4, message=copy | {"revision": 3})
            secrets = [each for each in await handed_out(roost, session) if "secret" in repr(each)]
            assert len(secrets) == (3 if end["op"] == "pong" else 0)
            assert HISTORY not in node.asked

    asyncio.run(test())


def test_of_two_copies_the_higher_one_is_handed_out_and_acknowledged_in_its_turn() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session()
            await session.message(1, revision=1)
            await session.update(2, 1, content="new", revision=5)
            await session.update(3, 1, content="old", revision=4)
            await round_trip(roost, session)
            assert roost._connection.session.inbox.acknowledge(float("inf")) is None
            (message,) = await handed_out(roost, session)
            assert isinstance(message, Message) and (message.text, message.revision) == ("new", 5)
            assert (await session.hear("ack"))["n"] == 3

    asyncio.run(test())


def test_after_reload_what_waits_is_loaded_again() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session()
            node.answers[HISTORY] = [copy_of(2, content="loaded")]
            await session.message(1)
            await session.message(2, revision=7)
            await session.say("reload", conversation_id="c")
            await session.message(3)
            found = await handed_out(roost, session)
            assert [each.text for each in found if isinstance(each, Message)] == ["loaded", "text 3"]

    asyncio.run(test())


@pytest.mark.parametrize("how", ["updated", "full window"])
def test_a_change_returns_the_copy_of_the_node(how: str) -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session()
            copy = copy_of(1, reactions={"👍": 7}, my_reactions=["👍"], revision=99)
            node.answers[HISTORY] = [copy]
            reacting = asyncio.create_task(roost.react(Message.of(copy_of(1)), "👍"))
            await session.accept()
            await session.update(1, 1, revision=98)
            if how == "updated":
                await session.say("updated", n=2, message=copy)
            assert await reacting == Message.of(copy)
            assert (HISTORY in node.asked) == (how != "updated")

    asyncio.run(test())


def test_news_of_counts_is_told_with_members_and_only_if_it_is_from_elsewhere() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session()
            node.answers["/api/conversations/c"] = GROUP | {"revision": 9, "thread_mentions": 1, "total_unread": 2}
            await session.say("conversation", conversation=GROUP)
            assert len(await handed_out(roost, session)) == 1
            roost.mark_read(Message.of(copy_of(3)))
            for counts, is_told in (
                ({"read_seq": 3}, False),
                ({"read_seq": 3, "unread": 2}, False),
                ({"read_seq": 4}, True),
                ({"read_seq": 4, "thread_unread": 1}, True),
            ):
                await session.say("conversation", conversation={"id": "c", "type": "group", **counts})
                told = [each.conversation for each in await handed_out(roost, session) if hasattr(each, "conversation")]
                seen = [(len(each.members), each.revision, each.thread_mentions, each.total_unread) for each in told]
                assert seen == ([(1, 9, 1, 2)] if is_told else [])

    asyncio.run(test())


def test_an_answer_that_version_1_2_has_awaited_is_handed_out(tmp_path: Path) -> None:
    awaited = copy_of(1, content="", streaming=True, counted=None, counted_votes=None, changed_at={}, replies=None)
    with closing(Store(tmp_path / "db")) as store:
        store.handle("c", 1)
        store._database.execute("INSERT INTO awaited VALUES ('c', 1, ?)", (json.dumps(awaited),))

    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token, store=tmp_path / "db") as roost:
            session = await node.session()
            await session.say(**CHANGE, n=1, seq=2, kind="edit", content="whole", done=True)
            await session.update(2, 1, content="whole", done=True, edited_at=1000, revision=2)
            assert (await anext(roost.messages())).text == "whole"

    asyncio.run(test())
