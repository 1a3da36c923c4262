"""Checks that one caller's heaviest requests, sent many at once, leave another user's login and search answered."""

import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from driver import UnexpectedError
from fixtures import Fixtures
from operation import Action
from scene import Scene
from table import OPERATIONS

AT_ONCE = 32
FLOOD_SECONDS = 1.5
HEAVIEST = [
    "GET /api/conversations (with members, in every group)",
    "GET /api/search (in every group)",
    "GET /api/threads",
    "tool catch_up",
    "tool send_message (long)",
    "POST /hooks/* (flags)",
    "POST /hooks/* (attachments)",
]


def floods(scene: Scene) -> Iterator[tuple[str, str]]:
    """Yields each flood's label, and what went wrong for the other user. The node has the default limits."""
    operations = {operation.label: operation for operation in OPERATIONS}
    scene.restart(has_default_limits=True)
    scene.connect()
    for label in HEAVIEST:
        with Fixtures(scene) as fixtures, ThreadPoolExecutor(AT_ONCE) as pool:
            heavy = operations[label].prepare(fixtures)
            deadline = time.monotonic() + FLOOD_SECONDS
            for _ in range(AT_ONCE):
                pool.submit(_repeat, heavy, deadline)
            problem = ""
            try:
                while time.monotonic() < deadline:
                    time.sleep(0.2)
                    scene.call("GET", "/api/search?q=lunch", token=scene.log_in("bob").token)
            except (UnexpectedError, TimeoutError) as error:
                problem = str(error)
        yield label, problem
        if not scene.meter.settle(5):
            scene.restart(has_default_limits=True)
            scene.connect()


def _repeat(action: Action, deadline: float) -> None:
    """The flood's own requests may be refused."""
    while time.monotonic() < deadline:
        with suppress(UnexpectedError, OSError):
            action()
        time.sleep(0.05)
