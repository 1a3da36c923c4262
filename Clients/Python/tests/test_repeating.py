"""A request is repeated only if that is harmless."""

import asyncio
import json
import socket
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import aiohttp
import pytest
from aiohttp import web
from aiohttp.test_utils import RawTestServer

from roost_client import RoostError
from roost_client.http_calls import Http
from roost_client.nodes import Nodes
from roost_client.repeating import is_harmless

from .vectors import vectors

REFERENCE = Path(__file__).parents[3] / "Web/reference/openapi.json"


@asynccontextmanager
async def two_nodes(asked: list[str], first: str | None = None) -> AsyncIterator[Http]:
    """The first node responds with 503, unless its URL is given. The second one succeeds."""

    async def respond(request: web.BaseRequest) -> web.Response:
        asked.append(request.path.split("/")[1])
        return web.json_response({}, status=503 if asked[-1] == "a" else 200)

    async with RawTestServer(respond) as server, aiohttp.ClientSession() as client:
        nodes = Nodes([first or str(server.make_url("/a"))], lambda: 0)
        nodes.learn([str(server.make_url("/b"))])
        yield Http(nodes, client)


def test_every_request_is_repeated_only_if_that_is_harmless() -> None:
    async def test() -> None:
        decided = {route: case["repeatable"] for case in vectors("requests") for route in case["routes"]}
        routes = [
            (method, path)
            for path, operations in json.loads(REFERENCE.read_text())["paths"].items()
            for method in ("GET", "POST", "PUT", "PATCH", "DELETE")
            if path.startswith("/api/") and method.lower() in operations
        ]
        for method, path in routes:
            route = f"{method} {path}"
            assert method == "GET" or route in decided, f"decide in requests.json whether {route} may be repeated"
            asked: list[str] = []
            async with two_nodes(asked) as http:
                body = {"id": "chosen"} if route == "POST /api/conversations" else None
                request = http.call(method, path.removeprefix("/api"), body)
                if decided.get(route, True):
                    await request
                    assert asked == ["a", "b"], route
                else:
                    with pytest.raises(RoostError):
                        await request
                    assert asked == ["a"], route

    asyncio.run(test())


def test_an_id_makes_a_request_harmless_and_a_code_does_not() -> None:
    assert not is_harmless("POST", "/conversations", {"type": "group"})
    assert is_harmless("POST", "/conversations", {"type": "direct"})
    assert is_harmless("POST", "/server/messages", {"id": "chosen"})
    assert not is_harmless("POST", "/login", {"code": "607149"})
    assert not is_harmless("POST", "/something-new", None)


def test_a_request_that_is_sent_once_passes_a_node_that_refuses_the_connection() -> None:
    async def test() -> None:
        asked: list[str] = []
        with socket.socket() as unused:
            unused.bind(("127.0.0.1", 0))
            async with two_nodes(asked, f"http://127.0.0.1:{unused.getsockname()[1]}") as http:
                await http.call("POST", "/files", {})
        assert asked == ["b"]

    asyncio.run(test())
