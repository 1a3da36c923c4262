"""Each change gives one event, although nodes repeat frames."""

import asyncio
from collections.abc import AsyncGenerator
from contextlib import aclosing
from typing import Any

import pytest

from roost_client import Conversation, Event, StatusChanged, Typing, connect
from roost_client.conversation_news import ConversationNews

from .fake_node import FakeSession, fake_node
from .test_fake_node import token

BOB = {"user_id": "bob", "username": "bob", "revision": 1}
GROUP = {"id": "c", "type": "group", "name": "Tea", "revision": 5, "members": [BOB]}
LEFT = {"id": "c", "cleared_to": 0, "revision": 6}


def conversation(told: dict[str, Any], **more: bool) -> dict[str, Any]:
    return {"op": "conversation", "conversation": told, **more}


def receipts(read: int) -> dict[str, Any]:
    return {"op": "receipts", "conversation_id": "c", "marks": [{"user_id": "bob", "delivered": 9, "read": read}]}


async def count_events(events: AsyncGenerator[Event, None], session: FakeSession, frame: dict[str, Any]) -> int:
    await session.say(**frame)
    await session.say("typing", conversation_id="c", user_ids=[], count=0)
    count = 0
    while not isinstance(event := await anext(events), Typing):
        count += not isinstance(event, StatusChanged)
    return count


@pytest.mark.parametrize(
    "steps",
    [
        [
            (conversation(GROUP), 1),
            (conversation(GROUP | {"revision": 6, "unread": 1}), 0),
            (conversation(GROUP | {"revision": 7, "name": "Coffee"}), 1),
            (conversation(GROUP), 0),
            (conversation(GROUP | {"revision": 8, "name": "Coffee", "members": [BOB | {"role": "admin"}]}), 1),
        ],
        [
            (conversation(LEFT, left=True), 1),
            (conversation(LEFT | {"revision": 7}, left=True), 0),
            (conversation(GROUP), 0),
            (conversation(LEFT | {"revision": 8, "archived": True}, left=True), 1),
            (conversation(GROUP | {"revision": 9}), 1),
            (conversation(LEFT | {"revision": 10, "archived": True}, left=True), 1),
        ],
        [
            ({"op": "user", "user": BOB}, 1),
            ({"op": "user", "user": BOB | {"revision": 2, "name": "Robert"}}, 1),
            ({"op": "user", "user": BOB}, 0),
        ],
        [(receipts(1), 1), (receipts(2), 1), ({"op": "receipts", "conversation_id": "c", "seq": 9, "read": 3}, 1)],
    ],
    ids=["conversation", "left", "user", "receipts"],
)
def test_a_repeated_or_outdated_frame_gives_no_event(steps: list[tuple[dict[str, Any], int]]) -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost, aclosing(roost.events()) as events:
            session = await node.session()
            for frame, count in steps:
                assert [await count_events(events, session, frame) for _ in range(2)] == [count, 0], frame

    asyncio.run(test())


def test_a_fetched_copy_stands_for_the_frames_that_it_has_overtaken() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost, aclosing(roost.events()) as events:
            session = await node.session()
            node.answers["/api/conversations/c"] = latest = GROUP | {"revision": 6, "name": "Coffee"}
            await session.say(**conversation(GROUP | {"members": []}))
            assert await count_events(events, session, conversation(latest)) == 1
            # A frame that has waited through a restore has a higher revision than any copy.
            lost = GROUP | {"revision": 9, "name": "Lost", "members": []}
            assert await count_events(events, session, conversation(lost)) == 0

    asyncio.run(test())


def test_a_change_of_members_is_told_although_new_counts_have_overtaken_it() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost, aclosing(roost.events()) as events:
            session = await node.session()
            promoted = GROUP | {"revision": 6, "members": [BOB | {"role": "admin"}]}
            node.answers["/api/conversations/c"] = latest = promoted | {"revision": 7, "unread": 1}
            copies = [GROUP, latest | {"members": []}, promoted, promoted]
            assert [await count_events(events, session, conversation(copy)) for copy in copies] == [1, 0, 1, 0]

    asyncio.run(test())


def test_a_copy_that_was_fetched_from_a_restored_cluster_comes_once() -> None:
    news, copy = ConversationNews(), Conversation.of(GROUP)
    assert news.hands_over(copy)
    news.restored()
    assert not news.hands_over(copy)
    assert news.hands_over(Conversation.of(GROUP | {"revision": 1}))


def test_the_own_profile_gives_an_event_for_each_change_that_it_does_not_show() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost, aclosing(roost.events()) as events:
            session = await node.session()
            frame = {"op": "user", "user": {"user_id": "ann", "username": "ann"}}
            for blocks in [], [BOB]:
                node.answers |= {"/api/settings": {}, "/api/blocks": blocks}
                assert [await count_events(events, session, frame) for _ in range(2)] == [1, 0]

    asyncio.run(test())
