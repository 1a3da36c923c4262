"""The rules of connecting, sending and receiving."""

from random import Random
from typing import Any

import pytest

from roost_client.actions import (
    Action,
    Authorize,
    Deliver,
    Dial,
    DialSpare,
    DropSpare,
    HangUp,
    Renew,
    Report,
    UseSpare,
    Write,
)
from roost_client.nodes import Nodes
from roost_client.session import Session

from .fake_node import FEATURES
from .vectors import vectors

WELCOME = {"op": "welcome", "heartbeat": 30, "window": 256, "features": FEATURES}
NOTHING_MORE = 1e-9


class Harness:
    """A session with its clock. Does what happens, and tells what came of it in the words of the vectors."""

    def __init__(self, seed: int = 1) -> None:
        random = Random(seed).random
        self.now = 1.0
        self.dialled: list[str] = []
        self._is_renewing = False
        self.session = Session(Nodes(["http://a", "http://b", "http://c"], random), random)

    def happens(self, step: dict[str, Any]) -> list[dict[str, Any]]:
        session, now = self.session, self.now
        match step:
            case {"start": _}:
                session.start()
            case {"receive": {"op": "welcome"} as frame}:
                session.received({"features": FEATURES} | frame, now)
            case {"receive": frame}:
                session.received(frame, now)
            case {"closed": code}:
                session.closed(code, now)
            case {"token": token} if self._is_renewing:
                # `SignIn` gives no token twice.
                session.renewed(None if token == "first" else token, now)
            case {"token": None | "first"}:
                session.signed_out()
            case {"token": _}:
                session.authorized(now)
            case {"spare": "failed"}:
                session.spare_failed(now)
            case {"spare": _}:
                session.spare_welcomed(WELCOME, now)
            case {"perform": operation}:
                session.perform(operation)
            case {"stored": {"conversation_id": conversation, "seq": seq}}:
                session.stored(conversation, seq)
            case {"wait": milliseconds}:
                return self.wait(milliseconds / 1_000)
            case _:
                raise AssertionError(f"unknown step: {step}")
        return self._did()

    def wait(self, seconds: float) -> list[dict[str, Any]]:
        until = self.now + seconds
        did = []
        while self.session.wake_at <= until + NOTHING_MORE:
            self.now = max(self.now, self.session.wake_at)
            self.session.wake(self.now)
            did += self._did()
        self.now = until
        return did

    def _did(self) -> list[dict[str, Any]]:
        return [word for action in self.session.act(self.now) for word in self._words(action)]

    def _words(self, action: Action) -> list[dict[str, Any]]:
        match action:
            case Authorize(refused=False):
                self.session.authorized(self.now)
                return self._did()
            case Authorize() | Renew():
                self._is_renewing = isinstance(action, Renew)
                return [{"authorize": True}]
            case Dial(node):
                self.dialled.append(node)
                return [{"dial": True}]
            case DialSpare():
                return [{"dialSpare": True}]
            case DropSpare():
                return [{"dropSpare": True}]
            case UseSpare():
                return [{"useSpare": True}]
            case HangUp():
                return [{"hangUp": True}]
            case Write(frame):
                return [{"write": frame}]
            case Deliver(frame, again):
                return [] if frame["op"] == "welcome" else [{"update" if again else "deliver": frame}]
            case Report("offline", retry_at):
                assert retry_at is not None
                return [{"retry": (retry_at - self.now) * 1_000}]
            case Report("replaced"):
                return [{"end": "replaced"}]
            case Report("signed_out"):
                return [{"end": "signedOut"}]
        return []


def expected_of(done: dict[str, Any], expected: dict[str, Any]) -> dict[str, Any]:
    """Only what the vector names: a delay by its bounds, a frame by some of its fields."""
    for word, fields in expected.items():
        if word == "retry" and "retry" in done and fields[0] - 0.1 <= done["retry"] <= fields[1] + 0.1:
            return expected
        if word in ("write", "deliver", "update") and word in done:
            return {word: {key: done[word].get(key) for key in fields}}
    return done


@pytest.mark.parametrize(
    "case",
    vectors("connecting") + vectors("sending") + vectors("receiving") + vectors("leaving"),
    ids=lambda it: it["name"],
)
def test_vector(case: dict[str, Any]) -> None:
    for seed in range(20):
        harness = Harness(seed)
        if case.get("online"):
            harness.happens({"start": True})
            harness.happens({"receive": WELCOME})
        for step in case["steps"]:
            expected = step.get("then", [])
            done = harness.happens(step)
            seen = [
                expected_of(each, expected[index] if index < len(expected) else {}) for index, each in enumerate(done)
            ]
            assert seen == expected, f"after {step}"


def test_a_silent_node_is_asked_and_then_left() -> None:
    harness = Harness()
    harness.happens({"start": True})
    harness.happens({"receive": WELCOME})
    assert harness.wait(29.9) == []
    assert harness.wait(0.2) == [{"write": {"op": "ping"}}]
    harness.happens({"receive": {"op": "pong"}})
    assert harness.wait(30.1) == [{"write": {"op": "ping"}}]
    assert [next(iter(did)) for did in harness.wait(5)][:6] == [
        "dialSpare",
        "dropSpare",
        "dialSpare",
        "hangUp",
        "dropSpare",
        "retry",
    ]


def test_each_attempt_goes_to_another_node() -> None:
    harness = Harness()
    harness.happens({"start": True})
    for _ in range(3):
        harness.happens({"closed": None})
        harness.wait(1)
    assert sorted(harness.dialled[:3]) == ["http://a", "http://b", "http://c"]
    assert harness.dialled[3] == harness.dialled[0]
    assert len({tuple(started_with(seed)) for seed in range(20)}) > 1, "in another order for each client"


def test_the_connected_node_is_tried_last_under_its_other_url() -> None:
    harness = Harness()
    harness.happens({"start": True})
    current, same, other = harness.session.nodes.all
    harness.happens({"receive": {**WELCOME, "node_url": same}})
    assert harness.session.nodes.all == [current, other, same]


def test_only_the_first_dial_goes_to_the_node_that_has_answered_a_request() -> None:
    harness = Harness()
    _, answered, other = harness.session.nodes.all
    harness.session.nodes.prefer(answered)
    harness.happens({"start": True})
    harness.happens({"closed": 1006})
    harness.session.nodes.prefer(answered)
    harness.happens({"wait": 1000})
    assert harness.dialled == [answered, other]


def started_with(seed: int) -> list[str]:
    return Harness(seed).session.nodes.all


def test_an_unanswered_operation_means_that_the_connection_is_dead() -> None:
    harness = Harness()
    harness.happens({"start": True})
    harness.happens({"receive": WELCOME})
    harness.happens({"perform": {"op": "send", "id": "1", "conversation_id": "c"}})
    for _ in range(29):
        assert harness.wait(1) == []
        harness.happens({"receive": {"op": "pong"}})
    assert [next(iter(did)) for did in harness.wait(1.1)][:2] == ["hangUp", "retry"]


def test_what_a_node_has_to_know_is_told_in_each_session() -> None:
    harness = Harness()
    focus = {"op": "focus", "conversation_id": "c"}
    harness.session.keep_telling("focus", focus)
    for _ in range(2):
        harness.happens({"start": True})
        assert harness.happens({"receive": WELCOME}) == [{"write": focus}]
        harness.happens({"closed": None})
        harness.wait(1)


def test_a_restored_cluster_uses_seqs_again() -> None:
    session = Harness().session
    session.cluster = "old"
    session.stored("c1", 7)
    session.perform({"op": "delete", "id": "d", "conversation_id": "c1", "seq": 7})
    session.start()
    session.authorized(1.0)
    session.received({**WELCOME, "cluster_id": "new"}, 1.0)
    message = {"op": "message", "n": 1, "conversation_id": "c1", "seq": 7}
    session.received(message, 1.0)
    actions = session.act(1.0)
    assert Deliver(message) in actions
    assert not any(isinstance(action, Write) for action in actions)
