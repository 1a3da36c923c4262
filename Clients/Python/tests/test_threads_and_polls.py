"""Threads, polls and link previews: the shared vectors, a node that a test plays, and real nodes."""

import asyncio
from collections.abc import AsyncIterator
from pathlib import Path
from typing import Any

import pytest

from roost_client import Change, Message, Poll, Preview, RoostError, changed, connect, with_reply
from roost_client.previews import kept_preview

from .cluster import Cluster
from .fake_node import fake_node
from .test_agreement import token
from .test_cluster import first, run, sign_in, somebody
from .test_joining import every
from .vectors import vectors

EXPECTED = {"replies", "quotes", "polls", "previews"}
FOR_A_STORE = {"ask", "found", "pending", "clock"}
"""This client returns a change only once it is accepted, and leaves keeping messages to the program."""

CASES = [
    case
    for case in vectors("threads") + vectors("polls")
    if any(EXPECTED & set(step.get("expect", {})) for step in case["steps"])
    and not any(FOR_A_STORE & set(step) for step in case["steps"])
]


def frames_of(step: dict[str, Any]) -> list[dict[str, Any]]:
    if operation := step.get("accepted"):
        op = operation["op"]
        own = {"sender_id": "ann"} if op == "send" else {"kind": op, "target": operation["seq"]}
        return [operation | own | {"seq": step["seq"], "sent_at": 1000}]
    return [step["receive"]] if "receive" in step else step.get("page", [])


@pytest.mark.parametrize("case", CASES, ids=lambda it: it["name"])
def test_vector(case: dict[str, Any]) -> None:
    kept: dict[int | None, Message] = {}
    for step in case["steps"]:
        for frame in frames_of(step):
            if "kind" not in frame:
                message = kept[frame["seq"]] = Message.of(frame)
                if message.thread in kept:
                    kept[message.thread] = with_reply(kept[message.thread], message)
            elif frame["target"] in kept:
                kept[frame["target"]] = changed(kept[frame["target"]], Change.of(frame), "ann")
        seen = {
            "quotes": {str(seq): each.reply_to for seq, each in kept.items() if each.reply_to},
            "replies": {
                str(seq): {name: getattr(each.replies, name) for name in ("count", "last_seq", "user_ids")}
                for seq, each in kept.items()
                if each.replies
            },
            "polls": {
                str(seq): {"counts": each.poll.counts, "mine": each.my_votes, "closed": each.poll.closed}
                for seq, each in kept.items()
                if each.poll
            },
            "previews": [seq for seq, each in kept.items() if each.preview],
        }
        for key in EXPECTED & set(step.get("expect", {})):
            assert seen[key] == step["expect"][key], step


@pytest.mark.parametrize(
    ("text", "stays"),
    [
        ("see example.org/a.", True),
        ("これはhttp://example.org/a/です", True),
        ("https://example.org/a/b", False),
        ("https://not-example.org/a", False),
    ],
)
def test_an_edit_keeps_the_preview_of_its_own_link(text: str, stays: bool) -> None:
    assert bool(kept_preview(Preview(url="https://example.org/a"), text)) == stays


def test_a_node_of_1_1_gets_no_reply_and_no_poll() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session()
            for call in (
                roost.send("c", "reply", thread=1),
                roost.send("c", "Where?", poll=Poll(["Lake", "Hills"])),
                every(roost.threads.all()),
            ):
                with pytest.raises(RoostError, match=r"unsupported: .* version 1\.2"):
                    await call
            _, frame = await asyncio.gather(roost.send("c", "plain", thread=None, preview=None), session.accept())
            assert frame["content"] == "plain" and not {"thread", "preview"} & set(frame)

    asyncio.run(test())


def test_a_reply_and_a_vote_outlast_a_restart(tmp_path: Path) -> None:
    async def test() -> None:
        async with fake_node() as node:
            node.answers["/api/threads"] = {"threads": [], "next_cursor": None}
            poll = Message(id="m", conversation_id="c", seq=1, sender_id="bob", sent_at=1000)
            async with connect(node.url, get_token=token, store=tmp_path / "store") as roost:
                session, written = await node.session(), []
                for call in roost.send("c", "reply", thread=1), roost.vote(poll, 1):
                    waiting = asyncio.create_task(call)
                    written.append(await session.hear("send", "vote"))
                    waiting.cancel()
            async with connect(node.url, get_token=token, store=tmp_path / "store"):
                session = await node.session()
                assert [await session.accept(), await session.accept()] == written
            assert (written[0]["thread"], written[1]["options"]) == (1, [1])

    asyncio.run(test())


def test_an_open_answer_holds_back_only_the_mark_of_its_thread() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session(time=1000)
            await session.message(2, thread=1)
            await session.message(3, thread=1, content="", streaming=True)
            await session.message(4, thread=1)
            async for message in roost.messages():
                if message.seq == 4:
                    break
            roost.threads.mark_read(message)
            roost.mark_read(message)
            marks = [await session.hear("read"), await session.hear("read")]
            assert [(mark["seq"], mark.get("thread")) for mark in marks] == [(2, 1), (4, None)]

    asyncio.run(test())


def test_a_bot_answers_in_the_thread_that_it_was_asked_in(cluster: Cluster) -> None:
    async def pieces() -> AsyncIterator[str]:
        yield "七時"

    async def test() -> None:
        async with sign_in(cluster, somebody("ann")) as ann, sign_in(cluster, somebody("bot")) as bot:
            group = await ann.conversations.create("Tea", [(await bot.account.me()).username])
            root = await ann.send(group.id, "Tea today")
            await ann.send(group.id, "Something else")
            await ann.send(group.id, "When?", thread=root.seq)
            async for question in bot.messages():
                if question.thread:
                    break
            assert await bot.dialogue(question) == [{"role": "user", "content": "Tea today\nWhen?"}]
            await bot.answer(question, pieces())

            assert [each.text for each in await every(ann.history.replies(root))] == ["七時", "When?"]
            assert [each.text async for each in ann.history.main_line(group.id)] == ["Something else", "Tea today"]
            chat, [thread] = await ann.conversations.get(group.id), await every(ann.threads.all(unread=True))
            assert (chat.unread, chat.thread_unread, thread.seq, thread.unread) == (0, 1, root.seq, 1)
            assert thread.replies and thread.replies.user_ids == [bot.user_id, ann.user_id]
            await ann.threads.mark_all_read()
            assert (await ann.threads.get(root)).unread == 0
            assert not (await ann.threads.follow(thread, False)).following

    run(test())


def test_a_vote_for_an_earlier_question_is_refused(cluster: Cluster) -> None:
    async def test() -> None:
        async with sign_in(cluster, somebody("ann")) as ann, sign_in(cluster, somebody("bob")) as bob:
            group = await ann.conversations.create("Trip", [(await bob.account.me()).username])
            asked = await ann.send(group.id, "Куда?", poll=Poll(["Lake", "Hills"]))
            seen = await first(bob.events(), Message)
            edited = await ann.edit(asked, "Куда нет?")
            with pytest.raises(RoostError, match="question"):
                await bob.vote(seen, 1)
            assert (await ann.vote(edited, 0)).my_votes == [0]

    run(test())


def test_a_poll_is_counted_and_closed(cluster: Cluster) -> None:
    async def test() -> None:
        async with sign_in(cluster, somebody("ann")) as ann, sign_in(cluster, somebody("bob")) as bob:
            name = (await bob.account.me()).username
            group = await ann.conversations.create("Trip", [name])
            asked = await ann.send(group.id, "Where to?", poll=Poll(["Lake", "Hills"]))
            voted = await bob.vote(await first(bob.events(), Message), 1)
            assert voted.poll and (voted.poll.counts, voted.my_votes) == ([0, 1], [1])
            async for event in ann.events():
                if isinstance(event, Change) and event.kind == "poll":
                    asked = changed(asked, event, ann.user_id)
                    break
            assert asked.poll == Poll(["Lake", "Hills"], counts=[0, 1])
            assert [(each.username, each.options) for each in await every(ann.history.votes(asked))] == [(name, [1])]
            await ann.close_poll(asked)
            with pytest.raises(RoostError, match="not_allowed"):
                await bob.vote(voted, 0)

    run(test())


def test_a_preview_is_sent_and_forwarded(cluster: Cluster) -> None:
    async def test() -> None:
        async with sign_in(cluster, somebody("ann")) as ann:
            group = await ann.conversations.create("Links", [])
            # This cluster makes no previews, so no page is fetched.
            assert await ann.preview(cluster.urls[0]) is None
            preview = Preview(url="https://example.org/a", site="example.org", title="お茶")
            await ann.forward(await ann.send(group.id, preview.url, preview=preview), group.id)
            assert [each.preview for each in await every(ann.history.newest(group.id))] == [preview, preview]

    run(test())
