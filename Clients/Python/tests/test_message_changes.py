"""What changes do to a message."""

from functools import reduce
from itertools import permutations
from typing import Any

import pytest

from roost_client import Call, Change, Message, changed

from .vectors import vectors


@pytest.mark.parametrize("case", vectors("changes"), ids=lambda it: it["name"])
def test_vector(case: dict[str, Any]) -> None:
    message = Message.of(case["message"])
    changes = [Change.of(change) for change in case["changes"]]
    for order in permutations(changes) if case.get("shuffle") else [changes]:
        result = reduce(lambda old, change: changed(old, change, case["me"]), order, message)
        seen = {**vars(result), "counts": result.reactions, "mine": result.my_reactions}
        assert {key: seen[key] for key in case["expect"]} == case["expect"], [change.seq for change in order]


def test_a_call_is_known_by_its_field_and_not_by_its_type() -> None:
    frame = {"id": "m", "conversation_id": "c", "seq": 1, "sender_id": "ann", "sent_at": 1, "type": "call"}
    assert Message.of(frame).call is None
    told = Message.of(frame | {"call": {"outcome": "answered", "video": True, "duration": 65}})
    assert told.call == Call(outcome="answered", video=True, duration=65)
