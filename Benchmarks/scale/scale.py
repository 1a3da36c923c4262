#!/usr/bin/env python3
"""Measures what idle sessions, many partitions and a huge channel cost three nodes."""

import argparse
import json
import resource
import selectors
import subprocess
import sys
import tempfile
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from harness import (
    PORT,
    BenchmarkError,
    Session,
    call,
    client_port,
    cpu_ms,
    create_api_key,
    memory_bytes,
    mint_token,
    no_limits,
    pids_of,
    running_nodes,
)
from local_cluster import LocalCluster

CHANNEL = str(uuid.UUID(int=1, version=4))
HEARTBEAT_SECONDS = 30
POSTS = 3
SECONDS_A_POST = 2


def running(options: argparse.Namespace, directory: Path) -> AbstractContextManager[LocalCluster]:
    limits = {"max_members": 100_000} | no_limits("calls", "deliveries", "messages", "bytes")
    auth = {"find_strangers": True}
    return running_nodes(options.roost, directory, partitions=options.partitions, limits=limits, auth=auth)


def open_idle_sessions(cluster: LocalCluster, program: Path, count: int) -> None:
    """Lets `roost bench` hold that many more sessions, until the cluster is closed."""

    def open_files() -> int:
        return sum(len(list(Path(f"/proc/{pid}/fd").iterdir())) for pid in pids_of(cluster))

    wanted = open_files() + count - 10
    command = [str(program), "bench", "--config=cluster.json", f"--idle={count}", "--duration=3600"]
    load = cluster.enter_context(subprocess.Popen(command, cwd=cluster.directory, stdout=subprocess.DEVNULL))
    cluster.callback(load.terminate)
    while open_files() < wanted:
        if load.poll() is not None:
            raise BenchmarkError("the sessions did not open")
        time.sleep(0.5)


def measure_idle(options: argparse.Namespace, directory: Path) -> None:
    with running(options, directory) as cluster:
        pids = pids_of(cluster)
        sessions = 0
        for more in [0, *options.sessions]:
            if more:
                open_idle_sessions(cluster, options.roost, more)
                sessions += more
            time.sleep(15)
            before = cpu_ms(*pids)
            time.sleep(HEARTBEAT_SECONDS)
            cpu = (cpu_ms(*pids) - before) / HEARTBEAT_SECONDS
            megabytes = sum(memory_bytes(pid, "RssAnon") for pid in pids) / 1e6
            print(f"{sessions} sessions: {megabytes:.0f} MB, {cpu:.1f} ms of CPU a second", flush=True)


def fill_channel(key: str, members: int) -> None:
    names = [f"user{number}" for number in range(members)]

    def create(number: int) -> None:
        call(client_port(number), "PUT", f"/api/server/users/{names[number]}", {}, key)

    with ThreadPoolExecutor(96) as pool:
        list(pool.map(create, range(members)))
    owner = mint_token(key, names[0])
    call(PORT, "POST", "/api/conversations", {"id": CHANNEL, "type": "channel", "name": "news"}, owner)
    for first in range(0, members, 1000):
        change = {"action": "add", "user_ids": names[first : first + 1000]}
        call(PORT, "POST", f"/api/conversations/{CHANNEL}/members", change, owner)


class Audience:
    """The connected members of the channel, who acknowledge each post."""

    def __init__(self, key: str) -> None:
        self._key = key
        self._selector = selectors.DefaultSelector()
        self.size = 0

    def grow(self, size: int) -> None:
        def connect(number: int) -> Session:
            port = client_port(number)
            return Session(port, mint_token(self._key, f"user{number}", port), "device_id=d&features=changes,signals")

        with ThreadPoolExecutor(8) as pool:
            for session in pool.map(connect, range(self.size + 1, size + 1)):
                self._selector.register(session.socket, selectors.EVENT_READ, session)
                self.listen(0)
        self.size = size

    def listen(self, seconds: float) -> list[float]:
        """Returns the times at which posts have arrived."""
        arrivals = []
        end = time.monotonic() + seconds
        while True:
            for ready, _ in self._selector.select(end - time.monotonic()):
                for frame in map(json.loads, ready.data.read()):
                    if frame["op"] == "message":
                        arrivals.append(time.monotonic())
                        ready.data.write({"op": "ack", "n": frame["n"]})
            if time.monotonic() >= end:
                return arrivals

    def receive_post(self) -> float:
        """Posts in the channel, and returns the seconds until the last connected member had the post."""
        post = {"as": "user0", "conversation_id": CHANNEL, "content": "x" * 256}
        with ThreadPoolExecutor(1) as pool:
            sent = time.monotonic()
            response = pool.submit(call, PORT, "POST", "/api/server/messages", post, self._key)
            arrivals = self.listen(SECONDS_A_POST)
            response.result()
        if len(arrivals) != self.size:
            raise BenchmarkError(f"{len(arrivals)} of {self.size} members have got a post in time")
        return max(arrivals, default=sent) - sent


def measure_channel(options: argparse.Namespace, directory: Path) -> None:
    """The nodes start again after filling, so that the members' accounts are not in their caches."""
    with running(options, directory) as cluster:
        key = create_api_key()
        time.sleep(1)  # All nodes learn the key.
        fill_channel(key, options.members)
        cluster.stop_nodes()
    with running(options, directory) as cluster:
        pids = pids_of(cluster)
        audience = Audience(key)
        time.sleep(5)  # The leaders spread over the nodes.
        audience.receive_post()  # The first post loads the channel.
        for online in 1, min(options.online, options.members - 1):
            audience.grow(online)
            while audience.listen(4):
                pass  # New sessions get the earlier posts first.
            before = [cpu_ms(pid) for pid in pids]
            audience.listen(POSTS * SECONDS_A_POST)
            between = [cpu_ms(pid) for pid in pids]
            slowest = max(audience.receive_post() for _ in range(POSTS))
            cpu = [
                round((cpu_ms(pid) - middle - (middle - start)) / POSTS)
                for pid, start, middle in zip(pids, before, between, strict=True)
            ]
            print(f"{online} online: {cpu} ms of CPU a post beyond idling, last delivery after {slowest:.3f} s")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("roost", type=lambda path: Path(path).absolute())
    parser.add_argument("what", choices=["idle", "channel"])
    parser.add_argument("--partitions", type=int, default=32)
    parser.add_argument("--sessions", type=int, nargs="*", default=[2000], help="idle: opened batch by batch")
    parser.add_argument("--members", type=int, default=100_000, help="of the channel")
    parser.add_argument("--online", type=int, default=3000, help="members of the channel who connect")
    options = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with tempfile.TemporaryDirectory() as directory:
        (measure_idle if options.what == "idle" else measure_channel)(options, Path(directory))


if __name__ == "__main__":
    main()
