"""What a poll is after a vote."""

from dataclasses import replace

from .events import Change
from .records import Message

KINDS = "poll", "vote", "close_poll"
"""The first comes from a node. The others are what the user has done on this device."""


def with_poll_change(message: Message, change: Change, me: str) -> Message:
    """A node's counts include everybody's choice at their `seq`. The user's own choice may be newer than that."""
    poll = message.poll
    if poll is None:
        return message
    if change.kind == "close_poll":
        return replace(message, poll=replace(poll, closed=True))
    mine = message.my_votes
    counted = mine if message.counted_votes is None else message.counted_votes
    counts = _adjusted(poll.counts, without=mine, plus=counted)
    voted_at, counted_at = message.changed_at.get("vote", 0), message.changed_at.get("poll", 0)
    told = next((user["options"] for user in change.users if user["user_id"] == me), None)
    if change.kind == "vote":
        told = change.options
    # Votes that a node has stored together share a seq. The last one stands, and the node's frame names that one.
    stands_among_equals = change.kind == "poll" or change.seq > counted_at
    if told is not None and (change.seq > voted_at or (change.seq == voted_at and stands_among_equals)):
        mine, voted_at = told, change.seq
    if change.kind == "poll" and change.seq > counted_at:
        counts, counted_at = change.option_counts, change.seq
        counted = counted if told is None else told
    if 0 < voted_at <= counted_at:
        counted = mine
    return replace(
        message,
        poll=replace(poll, counts=_adjusted(counts, without=counted, plus=mine), closed=poll.closed or change.closed),
        my_votes=mine,
        counted_votes=counted,
        changed_at={**message.changed_at, "vote": voted_at, "poll": counted_at},
    )


def _adjusted(counts: list[int], *, without: list[int], plus: list[int]) -> list[int]:
    return [max(0, count - (index in without)) + (index in plus) for index, count in enumerate(counts)]
