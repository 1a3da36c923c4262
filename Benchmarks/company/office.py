"""Runs a company's nodes, its sessions and a stand-in for its push service, and counts what they cost."""

import asyncio
import gzip
import json
import sys
import uuid
from collections import Counter
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from typing import Any, TypeVar

import aiohttp
from aiohttp import web
from records import Record

sys.path.append(str(Path(__file__).resolve().parents[1]))

from harness import (
    NO_PINGS,
    PORT,
    client_port,
    cpu_ms,
    create_api_key,
    memory_bytes,
    mint_token,
    no_limits,
    pids_of,
    running_nodes,
    samples,
)

PUSH_PORT = PORT + 99
Result = TypeVar("Result")


async def for_each(names: Sequence[str], work: Callable[[str], Awaitable[Result]]) -> list[Result]:
    results: list[Result] = []
    for start in range(0, len(names), 20):
        results += await asyncio.gather(*map(work, names[start : start + 20]))
    return results


class Session:
    """Acknowledges everything, and counts its frames and their bytes."""

    def __init__(self, socket: aiohttp.ClientWebSocketResponse) -> None:
        self.socket, self.bytes, self.last_seq = socket, 0, 0
        self.frames: Counter[str] = Counter()
        self._reading = asyncio.create_task(self._read())

    async def _read(self) -> None:
        async for packet in self.socket:
            frame = json.loads(packet.data)
            if frame["op"] == "error":
                raise RuntimeError(frame)
            self.bytes += len(packet.data.encode())
            self.frames[frame["op"]] += 1
            if frame["op"] == "accepted":
                self.last_seq = frame["seq"]
            if "n" in frame:
                # A step may close the socket while frames are still unread.
                with suppress(ConnectionResetError):
                    await self.socket.send_json({"op": "ack", "n": frame["n"]})

    async def until(self, op: str, count: int = 1) -> None:
        while self.frames[op] < count:
            if self._reading.done():
                raise ConnectionError("a session has ended") from self._reading.exception()
            await asyncio.sleep(0.005)

    async def send(self, conversation: str, *texts: str, **more: Any) -> int:
        """Returns the seq of the last message."""
        count = self.frames["accepted"] + len(texts)
        for text in texts:
            await self.socket.send_json(
                {"id": str(uuid.uuid4()), "conversation_id": conversation, "content": text} | more
            )
        await self.until("accepted", count)
        return self.last_seq


class Office:
    def __init__(self, client: aiohttp.ClientSession, pids: list[int]) -> None:
        self._client = client
        self._pids = pids
        self._tokens: dict[str, str] = {}
        self._key = create_api_key()
        self.pushes: asyncio.Queue[Record] = asyncio.Queue()
        self.response_bytes = 0
        """How long the last response was on the wire."""

    async def call(self, method: str, path: str, user: str, body: Record | None = None) -> Any:
        """Makes a request as the user, at the user's node. Connections are kept, as a client keeps them."""
        url = f"http://127.0.0.1:{self._port_of(user)}{path}"
        headers = {"Authorization": f"Bearer {await self._token_of(user)}", "Accept-Encoding": "gzip"}
        async with self._client.request(method, url, json=body, headers=headers) as response:
            data = await response.read()
            if not response.ok:
                raise RuntimeError(f"{path}: {data!r}")
            self.response_bytes = len(data)
            return json.loads(gzip.decompress(data) if "content-encoding" in response.headers else data)

    def _port_of(self, user: str) -> int:
        return client_port(sum(user.encode()), len(self._pids))

    async def _token_of(self, user: str) -> str:
        """People use their own tokens, because a session that is opened with an API key writes a log entry."""
        if user not in self._tokens:
            self._tokens[user] = await asyncio.to_thread(mint_token, self._key, user)
        return self._tokens[user]

    async def connect(self, user: str, device: str = "desk") -> Session:
        """It asks for what the web chat does. Nodes ignore the options that they do not know."""
        query = f"device_id={device}&start=now&features=changes,signals,polls,state,lean,notices&backlog=1000"
        url = f"http://127.0.0.1:{self._port_of(user)}/api/ws/me?{query}"
        session = Session(await self._client.ws_connect(url, protocols=["roost.v1", await self._token_of(user)]))
        await session.until("caught_up")
        return session

    async def take_push(self, request: web.BaseRequest) -> web.Response:
        for push in (await request.json())["data"]["to"]:
            self.pushes.put_nowait(push)
        return web.json_response({})

    def cpu(self) -> float:
        """The milliseconds that all nodes have used."""
        return cpu_ms(*self._pids)

    def worst_lag(self) -> float:
        """In milliseconds, at the first node. It includes the time for which other processes had the cores."""
        return 1e3 * max(samples("roost_core_loop_lag_worst", 0))

    def megabytes(self) -> float:
        return max(memory_bytes(pid, "VmRSS") for pid in self._pids) / 1e6

    async def settle(self, least: float = 2) -> None:
        """Waits until the nodes are nearly idle, for a minute at most."""
        await asyncio.sleep(least)
        for _ in range(120):
            before = self.cpu()
            await asyncio.sleep(0.5)
            if self.cpu() - before < 25 * len(self._pids):
                return


@asynccontextmanager
async def running(program: Path, directory: Path, nodes: int, *, keeps_data: bool = False) -> AsyncIterator[Office]:
    """Unless the data is kept, the nodes are killed at the end, which is quicker than a shutdown."""
    hook = {"url": f"http://127.0.0.1:{PUSH_PORT}/", "secret": "whsec_" + "A" * 32, "events": ["push.*"]}
    with running_nodes(
        program,
        directory,
        nodes,
        cluster="company",
        limits={"max_members": 4_096} | no_limits("messages", "bytes", "deliveries", "calls", "cold_rows"),
        timing=NO_PINGS,
        durability={"scrub_days": 0},
        hooks=[hook | {"allow_private": True}],
    ) as cluster:
        if keeps_data:
            cluster.callback(cluster.stop_nodes)
        async with aiohttp.ClientSession(connector=aiohttp.TCPConnector(limit=0), auto_decompress=False) as client:
            office = Office(client, pids_of(cluster))
            server = web.Server(office.take_push)
            cluster.callback((await asyncio.get_running_loop().create_server(server, "127.0.0.1", PUSH_PORT)).close)
            await office.settle(5)
            yield office
