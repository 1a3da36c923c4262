"""Three nodes of Roost with their default settings, but without rate limits and the scrub."""

import asyncio
import json
import sys
import uuid
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import asynccontextmanager
from pathlib import Path

import aiohttp
from workloads import Send

sys.path.append(str(Path(__file__).resolve().parents[1]))

from harness import PORT, call, client_port, create_api_key, mint_token, no_limits, pids_of, running_nodes


class Session:
    def __init__(self, socket: aiohttp.ClientWebSocketResponse, token: str) -> None:
        self.token = token
        self._socket = socket
        self._acceptances: dict[str, asyncio.Future[None]] = {}

    async def send(self, conversation: str, text: str) -> None:
        identity = str(uuid.uuid4())
        accepted = self._acceptances[identity] = asyncio.get_running_loop().create_future()
        await self._socket.send_json({"id": identity, "conversation_id": conversation, "content": text})
        await accepted

    async def read(self, on_delivery: Callable[[str], None]) -> None:
        async for packet in self._socket:
            frame = json.loads(packet.data)
            if frame["op"] == "error":
                raise RuntimeError(frame)
            if frame["op"] == "accepted":
                self._acceptances.pop(frame["id"]).set_result(None)
            if frame["op"] == "message" and frame["type"] == "text":
                on_delivery(frame["content"])
            if "n" in frame:
                await self._socket.send_json({"op": "ack", "n": frame["n"]})


class Roost:
    """Each chat is a group, and each user has one device."""

    def __init__(self, pids: Sequence[int], client: aiohttp.ClientSession, readers: asyncio.TaskGroup) -> None:
        self.pids = pids
        self._client = client
        self._readers = readers
        self._key = create_api_key()
        self._sessions: dict[int, Session] = {}

    async def open_chat(self, sender: int, receivers: Sequence[int]) -> Send:
        session = self._sessions[sender]
        wanted = {"type": "group", "name": "chat", "user_ids": [f"user{user}" for user in receivers]}
        conversation = call(PORT, "POST", "/api/conversations", wanted, session.token)["id"]
        return lambda text: session.send(conversation, text)

    async def connect(self, user: int, on_delivery: Callable[[str], None]) -> None:
        call(PORT, "PUT", f"/api/server/users/user{user}", {}, self._key)
        token = mint_token(self._key, f"user{user}")
        url = f"http://127.0.0.1:{client_port(user)}/api/ws/me?device_id=phone"
        self._sessions[user] = Session(await self._client.ws_connect(url, protocols=["roost.v1", token]), token)
        self._readers.create_task(self._sessions[user].read(on_delivery))


@asynccontextmanager
async def running_roost(program: str, directory: Path) -> AsyncIterator[Roost]:
    limits = no_limits("messages", "bytes", "deliveries", "calls")
    auth = {"find_strangers": True}
    with running_nodes(program, directory, limits=limits, auth=auth, durability={"scrub_days": 0}) as cluster:
        await asyncio.sleep(5)  # The leaders spread over the nodes.
        # The readers end when the client has closed their sockets.
        async with (
            asyncio.TaskGroup() as readers,
            aiohttp.ClientSession(connector=aiohttp.TCPConnector(limit=0)) as client,
        ):
            yield Roost(pids_of(cluster), client, readers)
