"""Three servers of NATS JetStream with their default settings, which do not sync a message before they confirm it."""

import asyncio
import json
import subprocess
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path

import nats
from nats.aio.msg import Msg
from nats.js import JetStreamContext
from workloads import Send

PORTS = (24_900, 24_902, 24_904)
ELECTION_SECONDS = 8


class Nats:
    """Each chat is a stream with three copies on disk, and each of its receivers has a durable consumer."""

    def __init__(self, pids: Sequence[int], stack: AsyncExitStack) -> None:
        self.pids = pids
        self._stack = stack
        self._clients: dict[int, JetStreamContext] = {}
        self._callbacks: dict[int, Callable[[Msg], Awaitable[None]]] = {}

    async def connect(self, user: int, on_delivery: Callable[[str], None]) -> None:
        async def receive(message: Msg) -> None:
            """The library acknowledges the message when this returns."""
            on_delivery(message.data.decode())

        client = await nats.connect(f"127.0.0.1:{PORTS[user % 3]}")
        self._stack.push_async_callback(client.close)
        self._clients[user] = client.jetstream(timeout=60)
        self._callbacks[user] = receive

    async def open_chat(self, sender: int, receivers: Sequence[int]) -> Send:
        name = f"chat{sender}"

        async def subscribe(user: int) -> None:
            await self._clients[user].subscribe(name, stream=name, durable=f"user{user}", cb=self._callbacks[user])

        client = self._clients[sender]
        await client.add_stream(name=name, num_replicas=3)
        await asyncio.gather(*map(subscribe, receivers))
        return lambda text: client.publish(name, text.encode())


def start(program: str, port: int, directory: Path) -> subprocess.Popen[bytes]:
    routes = [f"nats://127.0.0.1:{other + 1}" for other in PORTS]
    config = {
        "server_name": f"server-{port}",
        "listen": f"127.0.0.1:{port}",
        "jetstream": {"store_dir": f"{directory}/{port}"},
        "cluster": {"name": "baseline", "listen": f"127.0.0.1:{port + 1}", "routes": routes},
    }
    path = directory / f"{port}.json"
    path.write_text(json.dumps(config, indent=2))
    return subprocess.Popen([program, "--config", path], stderr=subprocess.DEVNULL)


@asynccontextmanager
async def running_nats(program: str, directory: Path) -> AsyncIterator[Nats]:
    async with AsyncExitStack() as stack:
        servers = []
        for port in PORTS:
            servers.append(stack.enter_context(start(program, port, directory)))
            stack.callback(servers[-1].kill)
        await asyncio.sleep(ELECTION_SECONDS)
        if any(server.poll() is not None for server in servers):
            raise RuntimeError(f"{program} has ended: check that the ports {PORTS[0]} to {PORTS[-1] + 1} are free")
        yield Nats([server.pid for server in servers], stack)
