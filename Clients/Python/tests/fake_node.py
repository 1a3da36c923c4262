"""A node that a test plays: it says what the test tells it to, and nothing by itself."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from typing import Any

from aiohttp import web
from aiohttp.test_utils import TestServer

FEATURES = ["buttons", "calls", "changes", "lean", "notices", "polls", "signals", "state", "streams"]
"""What a node names in each `welcome`."""


def copy_of(seq: int, **fields: Any) -> dict[str, Any]:
    """A message of the conversation `c`."""
    usual = {"id": f"m{seq}", "conversation_id": "c", "sender_id": "bob", "content": f"text {seq}", "sent_at": 1000}
    return usual | {"seq": seq} | fields


@dataclass
class FakeSession:
    start: str
    socket: web.WebSocketResponse
    frames: asyncio.Queue[dict[str, Any]]
    query: dict[str, str]

    async def say(self, op: str, **fields: Any) -> None:
        await self.socket.send_json({"op": op, **fields})

    async def message(self, seq: int, **fields: Any) -> None:
        await self.say("message", n=seq, **copy_of(seq, **fields))

    async def update(self, n: int, seq: int, **fields: Any) -> None:
        await self.say("updated", n=n, message=copy_of(seq, **fields))

    async def accept(self) -> dict[str, Any]:
        """The next operation."""
        frame = await self.hear("send", "edit", "delete", "react", "vote")
        await self.say("accepted", id=frame["id"], conversation_id=frame["conversation_id"], seq=99, sent_at=1000)
        return frame

    async def hear(self, *ops: str) -> dict[str, Any]:
        while (frame := await self.frames.get())["op"] not in ops:
            pass
        return frame


class FakeNode:
    def __init__(self) -> None:
        self.url = ""
        self.answers: dict[str, Any] = {"/api/me": {"user_id": "ann"}}
        """What `GET` gives, by path."""
        self.refusal: dict[str, Any] | None = None
        """If it is set, these paths get it instead, with the status 401, or 403 if it is `retryable`."""
        self.headers = {"Cache-Control": "no-store"}
        """The headers of its response to an unknown path."""
        self.asked: list[str] = []
        """The paths that it has answered."""
        self._sessions: asyncio.Queue[FakeSession] = asyncio.Queue()

    async def dialled(self) -> FakeSession:
        """The next client, which is not welcomed yet."""
        return await self._sessions.get()

    async def session(self, **welcome: Any) -> FakeSession:
        """Welcomes the next client."""
        session = await self.dialled()
        await session.say("welcome", **({"features": FEATURES} | welcome))
        return session

    async def serve(self, request: web.Request) -> web.StreamResponse:
        if request.path in self.answers:
            if self.refusal:
                return web.json_response(self.refusal, status=403 if self.refusal.get("retryable") else 401)
            self.asked.append(request.path)
            return web.json_response(self.answers[request.path])
        if not request.path.startswith("/api/ws/"):
            return web.json_response({"code": "not_found"}, status=404, headers=self.headers)
        socket = web.WebSocketResponse(protocols=["roost.v1"])
        session = FakeSession(request.query["start"], socket, asyncio.Queue(), dict(request.query))
        await session.socket.prepare(request)
        self._sessions.put_nowait(session)
        async for message in session.socket:
            session.frames.put_nowait(message.json())
        return session.socket


@asynccontextmanager
async def fake_node() -> AsyncIterator[FakeNode]:
    node = FakeNode()
    application = web.Application()
    application.router.add_get("/{path:.*}", node.serve)
    async with TestServer(application) as server, asyncio.timeout(30):
        node.url = str(server.make_url(""))
        yield node
