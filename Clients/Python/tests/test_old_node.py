"""Nodes before version 1.5. See rule 2.13 of docs/internals/sdk-behaviour.md."""

import asyncio
import math
from pathlib import Path

import pytest

from roost_client import Disconnected, RoostError, connect

from .fake_node import FEATURES, fake_node
from .test_agreement import token

TOO_OLD = r"node_too_old: .* needs Roost 1\.5 .* upgrade the nodes"
FEATURES_OF_1_3 = [feature for feature in FEATURES if feature not in ("lean", "notices")]


@pytest.mark.parametrize("welcome", [{}, {"features": FEATURES_OF_1_3}], ids=["1.2", "1.3"])
def test_an_old_welcome_stops_the_client_and_keeps_its_messages(welcome: dict[str, list[str]], tmp_path: Path) -> None:
    async def test() -> None:
        async with fake_node() as node:
            async with connect(node.url, get_token=token, store=tmp_path / "store") as roost:
                sending = asyncio.create_task(roost.send("c", "waits"))
                old = await node.dialled()
                await old.say("welcome", **welcome)
                for call in sending, anext(roost.messages()):
                    with pytest.raises(Disconnected, match=TOO_OLD):
                        await call
                assert roost.status == "idle" and roost.error and roost.error.code == "node_too_old"
                assert roost._connection.session.wake_at == math.inf
            assert old.frames.empty()
            async with connect(node.url, get_token=token, store=tmp_path / "store"):
                assert (await (await node.session()).accept())["content"] == "waits"

    asyncio.run(test())


def test_only_an_old_node_is_named_when_it_lacks_a_route() -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            with pytest.raises(RoostError, match="not_found"):
                await roost.api.get("/team/ownerless")
            node.headers = {}
            with pytest.raises(RoostError, match=TOO_OLD):
                await roost.api.get("/team/ownerless")

    asyncio.run(test())
