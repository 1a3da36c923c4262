"""What changes do to a message."""

from functools import reduce
from itertools import permutations
from typing import Any

import pytest

from roost_client import Call, Change, Message, Poll, changed, with_reply

from .fake_node import copy_of

MESSAGE = Message.of(copy_of(1, poll={"options": ["Lake", "Hills"]}, mentions=["ann"]))


def change(seq: int, kind: str, **fields: Any) -> Change:
    return Change.of({"seq": seq, "kind": kind, "target": 1, "sent_at": 1000 + seq, **fields})


def outcomes(*changes: Change) -> list[Message]:
    """The message after these changes in each order, with the first one repeated at the end."""
    orders = ([*order, order[0]] for order in permutations(changes))
    return [reduce(lambda message, each: changed(message, each, "ann"), order, MESSAGE) for order in orders]


def test_the_newest_change_of_each_kind_counts() -> None:
    for message in outcomes(
        change(2, "edit", content="old"),
        change(3, "pin", pinned=True),
        change(4, "reactions", counts={"👍": 2}, users=[{"user_id": "ann", "emoji": ["👍"]}]),
        change(5, "edit", content="new"),
        change(6, "poll", counts=[0, 1], closed=True, users=[{"user_id": "ann", "options": [1]}]),
        change(7, "unheard of"),
    ):
        assert (message.text, message.mentions, message.pinned) == ("new", ["ann"], True)
        assert (message.reactions, message.my_reactions, message.my_votes) == ({"👍": 2}, ["👍"], [1])
        assert message.poll == Poll(["Lake", "Hills"], closed=True, counts=[0, 1])


@pytest.mark.parametrize(("fields", "hidden"), [({}, False), ({"for": "me"}, True), ({"expired": True}, True)])
def test_a_deleted_message_stays_deleted(fields: dict[str, Any], hidden: bool) -> None:
    for message in outcomes(change(2, "edit", content="new"), change(3, "delete", **fields)):
        assert (message.deleted, message.hidden, message.content, message.poll) == (True, hidden, None, None)


def test_a_copy_is_not_set_back_by_a_change_that_it_includes() -> None:
    copy = Message.of(copy_of(1, revision=3))
    assert not changed(copy, change(2, "pin", pinned=True), "ann").pinned
    assert changed(copy, change(4, "pin", pinned=True), "ann").pinned


def test_a_root_counts_each_reply_once() -> None:
    root = Message.of(copy_of(1, replies={"count": 1, "last_seq": 2, "last_at": 1000, "user_ids": ["bob"]}))
    replies = [Message.of(copy_of(seq, thread=1, sender_id=user)) for seq, user in ((2, "bob"), (3, "ann"), (4, "cy"))]
    for order in permutations(replies):
        found = reduce(with_reply, order * 2, root).replies
        assert found and (found.count, found.last_seq, found.user_ids) == (3, 4, ["cy", "ann", "bob"])


def test_a_call_is_known_by_its_field_and_not_by_its_type() -> None:
    frame = {"id": "m", "conversation_id": "c", "seq": 1, "sender_id": "ann", "sent_at": 1, "type": "call"}
    assert Message.of(frame).call is None
    told = Message.of(frame | {"call": {"outcome": "answered", "video": True, "duration": 65}})
    assert told.call == Call(outcome="answered", video=True, duration=65)
