#!/usr/bin/env python3
"""The CPU time that three servers of NATS JetStream take for a message, at 1,000 a second among 32 pairs.

Each pair has a stream with three copies on disk, and a durable consumer that acknowledges every message. JetStream does
not sync a message before it confirms it.
"""

import asyncio
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

import nats
from nats.aio.msg import Msg

PORTS = (24_800, 24_802, 24_804)
PAIRS, RATE, MESSAGES = 32, 1000, 8000


def start(port: int, directory: str) -> subprocess.Popen[bytes]:
    routes = [f"nats://127.0.0.1:{other + 1}" for other in PORTS]
    config = {
        "server_name": f"server-{port}",
        "listen": f"127.0.0.1:{port}",
        "jetstream": {"store_dir": f"{directory}/{port}"},
        "cluster": {"name": "baseline", "listen": f"127.0.0.1:{port + 1}", "routes": routes},
    }
    path = Path(directory, f"{port}.json")
    path.write_text(json.dumps(config, indent=2))
    return subprocess.Popen(["nats-server", "--config", path], stderr=subprocess.DEVNULL)


def cpu_seconds(pids: list[int]) -> float:
    fields = [Path(f"/proc/{pid}/stat").read_text().split() for pid in pids]
    return sum(int(each[13]) + int(each[14]) for each in fields) / os.sysconf("SC_CLK_TCK")


async def measure(pids: list[int]) -> None:
    clients = [await nats.connect(f"127.0.0.1:{port}") for port in PORTS]
    streams = [client.jetstream(timeout=30) for client in clients]
    arrived: asyncio.Queue[Msg] = asyncio.Queue()
    for pair in range(PAIRS):
        await streams[0].add_stream(name=f"chat{pair}", num_replicas=3)
        await streams[(pair + 1) % 3].subscribe(f"chat{pair}", durable="phone", cb=arrived.put)
    before, began = cpu_seconds(pids), time.monotonic()
    async with asyncio.timeout(60), asyncio.TaskGroup() as sends:
        for number in range(MESSAGES):
            await asyncio.sleep(began + number / RATE - time.monotonic())
            pair = number % PAIRS
            sends.create_task(streams[pair % 3].publish(f"chat{pair}", bytes(256)))
        for _ in range(MESSAGES):
            await arrived.get()
    rate, cost = MESSAGES / (time.monotonic() - began), (cpu_seconds(pids) - before) / MESSAGES
    print(f"{rate:.0f} delivered a second, {cost * 1e6:.0f} µs of CPU time for each")
    for client in clients:
        await client.close()


def main() -> None:
    if not shutil.which("nats-server"):
        sys.exit("jetstream.py: nats-server is not installed: install Debian's package of that name")
    with tempfile.TemporaryDirectory(prefix="roost-nats-") as directory, ExitStack() as running:
        servers = [running.enter_context(start(port, directory)) for port in PORTS]
        for server in servers:
            running.callback(server.terminate)
        time.sleep(8)  # The servers elect a leader.
        asyncio.run(measure([server.pid for server in servers]))


if __name__ == "__main__":
    main()
