"""The client names its newest message when it dials, and follows a cluster that has gone back in time."""

import asyncio
from contextlib import aclosing
from pathlib import Path
from typing import Any

import pytest

from roost_client import connect
from roost_client.newest_seen import NewestSeen

from .fake_node import copy_of, fake_node
from .test_fake_node import round_trip, token

NEWEST = copy_of(2, sent_at=1767607200.000001)


@pytest.mark.parametrize(
    "told",
    [
        {"op": "message", **NEWEST},
        {"op": "changed", **NEWEST},
        {"op": "accepted", **NEWEST},
        {"op": "updated", "message": NEWEST},
        {"op": "conversation", "conversation": {"last_message": NEWEST}},
        {"conversations": [{"last_message": None}, {"last_message": NEWEST}]},
        [copy_of(1), NEWEST],
    ],
)
def test_the_newest_message_may_come_in_any_frame_or_response(told: Any) -> None:
    forged = copy_of(9, sent_at=2e9)
    newest = NewestSeen()
    for each in told, copy_of(3, content=forged, meta=forged), {"op": "stop", "conversation_id": "c", "seq": 9}:
        newest.note(each)
    assert newest.text == "c,2,1767607200.000001"


def test_it_is_stored_without_writes_of_its_own_and_named_after_a_restart(tmp_path: Path) -> None:
    async def test() -> None:
        async with fake_node() as node:
            async with connect(node.url, get_token=token, store=tmp_path / "db") as roost:
                session = await node.session(cluster_id="same", time=2000)
                assert "seen" not in session.query
                await session.say("caught_up")
                await round_trip(roost, session)
                statements: list[str] = []
                roost._store._database.set_trace_callback(statements.append)
                async with aclosing(roost.messages()) as messages:
                    for seq in 1, 2, 3:
                        await session.message(seq, sent_at=2000.5 + seq)
                        await anext(messages)
                    assert sum("INTO facts" in each for each in statements) == 2
            async with connect(node.url, get_token=token, store=tmp_path / "db"):
                assert (await node.dialled()).query["seen"] == "c,3,2003.5"

    asyncio.run(test())


def test_a_response_counts_only_after_the_welcome_because_it_could_hide_a_rewind() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            node.answers["/api/conversations/c/messages"] = [NEWEST]
            session = await node.dialled()
            await roost.history.get("c", [2])
            await session.socket.close()
            session = await node.session()
            assert "seen" not in session.query
            await round_trip(roost, session)
            await roost.history.get("c", [2])
            await session.socket.close()
            assert (await node.dialled()).query["seen"] == "c,2,1767607200.000001"

    asyncio.run(test())


@pytest.mark.parametrize("rewound", [True, False])
def test_a_reused_seq_is_a_new_message_after_a_rewind(tmp_path: Path, rewound: bool) -> None:
    async def test() -> None:
        async with fake_node() as node:
            async with connect(node.url, get_token=token, store=tmp_path / "db") as roost:
                session = await node.session(cluster_id="same")
                for seq in 1, 2:
                    await session.message(seq, sent_at=3000)
                async with aclosing(roost.messages()) as messages:
                    assert [(await anext(messages)).seq for _ in range(2)] == [1, 2]
            async with connect(node.url, get_token=token, store=tmp_path / "db") as roost:
                session = await node.session(cluster_id="same", **({"rewound": True} if rewound else {}))
                for seq in 1, 2:
                    await session.message(seq, sent_at=2000)
                async with aclosing(roost.messages()) as messages:
                    assert (await anext(messages)).seq == (1 if rewound else 2)
            async with connect(node.url, get_token=token, store=tmp_path / "db"):
                assert (await node.dialled()).query["seen"] == ("c,1,2000" if rewound else "c,1,3000")

    asyncio.run(test())
