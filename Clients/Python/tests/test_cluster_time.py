"""Where a forgotten device starts."""

import math
from typing import Any

import pytest

from roost_client.cluster_time import Bookmark

from .vectors import vectors


@pytest.mark.parametrize("case", vectors("start"), ids=lambda it: it["name"])
def test_start_vector(case: dict[str, Any]) -> None:
    newest = max(case.get("known", []), default=None)
    bookmark = Bookmark(case["start"], is_known="known" in case, since=None, newest=newest)
    for frame in case["frames"]:
        bookmark.received(frame)
        bookmark.advance(math.inf)
    assert (bookmark.start if bookmark.start.isalpha() else float(bookmark.start)) == case["expect"]


def test_the_start_stays_before_what_is_not_handled() -> None:
    bookmark = Bookmark("now", is_known=True, since=100, newest=None)
    bookmark.received({"op": "welcome", "time": 5000})
    bookmark.received({"op": "caught_up"})
    bookmark.advance(oldest_unhandled=2000)
    assert bookmark.since == 1940
