"""Threads, polls and link previews: with a node that a test plays, and with real nodes."""

import asyncio
from collections.abc import AsyncIterator
from pathlib import Path

import pytest

from roost_client import Change, Message, Poll, Preview, RoostError, changed, connect

from .cluster import Cluster
from .fake_node import copy_of, fake_node
from .test_agreement import token
from .test_cluster import first, run, sign_in, somebody
from .test_fake_node import round_trip
from .test_joining import every


def test_a_message_has_no_field_that_is_none() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session()
            _, frame = await asyncio.gather(roost.send("c", "plain", thread=None, preview=None), session.accept())
            assert frame["content"] == "plain" and not {"thread", "preview"} & set(frame)

    asyncio.run(test())


def test_nothing_overtakes_a_reply_or_a_poll() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            node.answers["/api/threads"] = {"threads": [], "next_cursor": None}
            session = await node.session()
            extras = [{}, {"thread": 1}, {}, {"poll": Poll(["Lake", "Hills"])}, {}]
            sends = [asyncio.create_task(roost.send("c", str(n), **each)) for n, each in enumerate(extras)]
            assert [(await session.hear("send"))["content"] for _ in sends] == ["0", "1", "2", "3", "4"]
            assert "/api/threads" not in node.asked
            for send in sends:
                send.cancel()

    asyncio.run(test())


def test_a_message_that_is_cancelled_behind_a_reply_is_still_sent() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session()
            reply = asyncio.create_task(roost.send("c", "reply", thread=1))
            plain = asyncio.create_task(roost.send("c", "plain"))
            asyncio.get_running_loop().call_soon(plain.cancel)
            last = asyncio.create_task(roost.send("c", "last"))
            assert {(await session.hear("send"))["content"] for _ in range(2)} == {"reply", "plain"}
            for send in reply, last:
                send.cancel()

    asyncio.run(test())


def test_a_reply_and_a_vote_outlast_a_restart(tmp_path: Path) -> None:
    async def test() -> None:
        async with fake_node() as node:
            poll = Message(id="m", conversation_id="c", seq=1, sender_id="bob", sent_at=1000)
            async with connect(node.url, get_token=token, store=tmp_path / "store") as roost:
                session, written = await node.session(), []
                for call in roost.send("c", "reply", thread=1), roost.vote(poll, 1):
                    waiting = asyncio.create_task(call)
                    written.append(await session.hear("send", "vote"))
                    waiting.cancel()
            async with connect(node.url, get_token=token, store=tmp_path / "store"):
                session = await node.session()
                again = [await session.accept(), await session.accept()]
                assert again[1].pop("age_ms") >= written[1].pop("age_ms") >= 0
                assert again == written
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


def test_a_reply_reads_all_threads_only_in_a_program_that_uses_none(tmp_path: Path) -> None:
    reply = Message.of(copy_of(2, thread=1))

    async def test() -> None:
        async with fake_node() as node:
            async with connect(node.url, get_token=token, store=tmp_path / "store") as roost:
                session = await node.session()
                await round_trip(roost, session)
                roost.mark_read(reply)
                roost.mark_read(reply, threads=False)
                roost.mark_read(Message.of(copy_of(3)))
                assert [(await session.hear("read")).get("threads") for _ in range(3)] == [True, None, None]
                roost.threads.mark_read(reply)
            async with connect(node.url, get_token=token, store=tmp_path / "store") as roost:
                session = await node.session()
                await round_trip(roost, session)
                roost.mark_read(reply)
                assert "threads" not in await session.hear("read")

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
            assert chat.total_unread == 1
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
