#!/usr/bin/env python3
"""What a cluster keeps of removed messages, acknowledgements and connections, and how long a blank node takes to fill.

Starts two clusters of three nodes, on free ports. The first gets steady traffic that retention removes, and then the
messages that stay. The second has no retention, and gets only those. Sizes are of one node, which has all partitions.
"""

import argparse
import contextlib
import json
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "Tests/Support"))

from local_cluster import LocalCluster, free_ports, local_nodes, write_cluster_json

RETENTION, ID_RETENTION = 10, 60
BYTES_A_MESSAGE = 10
NODES = ("node-0", "node-1", "node-2")


def wait(what: str, is_done: Callable[[], bool], pause: float = 0.2) -> float:
    """Returns the time at which it was done."""
    end = time.monotonic() + 600
    while time.monotonic() < end:
        with contextlib.suppress(OSError):
            if is_done():
                return time.monotonic()
        time.sleep(pause)
    raise SystemExit(f"waited ten minutes until {what}")


class Cluster(LocalCluster):
    def __init__(self, options: argparse.Namespace, directory: Path) -> None:
        super().__init__(directory, options.roost)
        self.options = options
        self.data = directory / NODES[0]
        self.entries = local_nodes(NODES, free_ports(self))
        directory.mkdir()

    def start(self, retention: int) -> None:
        write_cluster_json(
            self.directory,
            self.entries,
            cluster="forget",
            partitions=self.options.partitions,
            limits={f"{what}_per_second_user": 0 for what in ("calls", "deliveries", "messages", "bytes")},
            durability={"retention_seconds": retention, "id_retention_seconds": ID_RETENTION},
            security={"scrypt_log_n": 10},
        )
        self.start_nodes()
        self.wait_until_ready(600, pause_seconds=0.2)

    def get(self, index: int, path: str) -> str:
        self.check_running()
        with urllib.request.urlopen(f"http://127.0.0.1:{self.entries[index]['admin_port']}{path}") as answer:
            return str(answer.read().decode())

    def metric(self, name: str) -> int:
        samples = (line.split() for line in self.get(0, "/metrics").splitlines())
        return round(next(float(words[1]) for words in samples if words[:1] == [f"roost_{name}"]))

    def bench(self, arguments: str) -> str:
        command = [self.options.roost, "bench", "--warmup", "0", *arguments.split()]
        result = subprocess.run(command, cwd=self.directory, capture_output=True, text=True)
        if result.returncode != 0:
            raise SystemExit(result.stdout + result.stderr)
        return result.stdout

    def send(self, messages: int, seconds: int) -> int:
        """Returns how many were sent: all senders get an equal share."""
        rate = f"--rate {max(1, messages // seconds)}" if seconds else ""
        report = self.bench(f"{self.options.load} --messages {messages} {rate} --users-file senders.json --json")
        return int(json.loads(report)["accepted"])

    def size(self) -> int:
        return sum(path.stat().st_size for path in self.data.rglob("*") if path.is_file())

    def query(self, sql: str) -> int:
        with contextlib.closing(sqlite3.connect(f"file:{self.data}/roost.db?mode=ro", uri=True)) as db:
            return int(db.execute(sql).fetchone()[0])

    def rows(self, table: str) -> int:
        return self.query(f"SELECT count(*) FROM {table}")

    def settle(self) -> None:
        """Until the last acknowledgements are committed, and the logs are compacted and swept."""
        time.sleep(2)
        wait("the logs are compacted", lambda: self.metric("log_entries") == 0 and self.rows("unswept") == 0)

    def fill_blank_node(self) -> float:
        """Seconds from its start until all its replicas have their state and their vote."""
        blank = len(NODES) - 1
        self.kill(blank)
        shutil.rmtree(self.directory / NODES[blank])
        start = time.monotonic()
        self.start_node(blank)

        def is_filled() -> bool:
            return (
                bool(self.get(blank, "/readyz"))
                and not json.loads(self.get(blank, "/admin/cluster"))["unfilled_replicas"]
            )

        return wait("the blank node is filled", is_filled, pause=0.05) - start


def send_steadily(cluster: Cluster, messages: int, seconds: int) -> int:
    print(f"retention_seconds {RETENTION}, id_retention_seconds {ID_RETENTION}")
    print("second  removed  forgotten  files")
    with ThreadPoolExecutor() as pool:
        start, load = time.monotonic(), pool.submit(cluster.send, messages, seconds)
        while True:
            with contextlib.suppress(TimeoutError):
                return load.result(timeout=10)
            removed, forgotten = (
                cluster.metric(f"retention_{what}_total") for what in ("messages_removed", "ids_forgotten")
            )
            print(
                f"{time.monotonic() - start:6.0f} {removed:8} {forgotten:10} {cluster.size() / 1e6:6.1f} MB", flush=True
            )


def watch_removal(cluster: Cluster, messages: int, blank_size: int) -> None:
    """What stays includes the accounts and conversations, and the last two messages of each without their content."""
    old = time.monotonic() + RETENTION
    removed = wait("all messages are removed", lambda: cluster.metric("retention_messages_removed_total") >= messages)
    print(f"the last message was removed {removed - old:.0f} s after retention_seconds", flush=True)
    due = removed + ID_RETENTION
    time.sleep(ID_RETENTION)

    def bytes_each() -> float:
        return (cluster.size() - blank_size) / messages

    late = wait("the files shrink", lambda: bytes_each() <= BYTES_A_MESSAGE or time.monotonic() > due + 60) - due
    verdict = f"{late:.0f} s after" if bytes_each() <= BYTES_A_MESSAGE else "NOT within a minute of"
    print(f"at most {BYTES_A_MESSAGE} bytes of each stay {verdict} id_retention_seconds", flush=True)


def use_without_retention(cluster: Cluster, messages: int) -> str:
    """Compares two equal rounds, since the first makes the accounts, devices and conversations."""
    counts = []
    for _ in range(2):
        cluster.send(messages // 2, 5)
        for _ in range(3):
            cluster.bench("--idle 60 --duration 1 --users-file senders.json")
        cluster.settle()
        events = [cluster.metric(f"{what}_total") for what in ("messages_acknowledged", "sessions_opened")]
        counts.append(
            [*events, cluster.rows("log") - cluster.rows("messages"), cluster.rows("devices") + cluster.rows("cursors")]
        )
    acknowledged, sessions, entries, rows = (after - before for before, after in zip(*counts, strict=True))
    return (
        f"without retention, {acknowledged} acknowledged messages and {sessions} connections at one node "
        f"left {entries} entries beside the messages, and {rows} rows of devices and cursors"
    )


def measure(aged: Cluster, fresh: Cluster, options: argparse.Namespace) -> None:
    aged.start(RETENTION)
    # Its tables may still be in the write-ahead log.
    unwritten = aged.query("PRAGMA page_count") * 4096 - (aged.data / "roost.db").stat().st_size
    blank_size = aged.size() + unwritten
    print(f"a new node has {blank_size >> 10} KiB")
    messages = send_steadily(aged, options.messages, options.seconds)
    fresh.start(retention=0)
    with ThreadPoolExecutor() as pool:
        leftovers = pool.submit(use_without_retention, fresh, options.kept)
        watch_removal(aged, messages, blank_size)
        aged.settle()
        print(f"in the end, {(aged.size() - blank_size) / messages:.1f} bytes stay of each of the {messages} messages")
        print(", ".join(f"{path.name} {path.stat().st_size >> 10} KiB" for path in sorted(aged.data.glob("*.db*"))))
        print(leftovers.result(), flush=True)
    for index in range(len(NODES)):
        aged.kill(index)
    aged.start(retention=0)
    kept = aged.send(options.kept, 0)
    aged.settle()
    print(f"a blank node is filled with {kept} messages in {aged.fill_blank_node():.1f} s,")
    print(f"and in {fresh.fill_blank_node():.1f} s where there never were more")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("roost", type=lambda path: Path(path).absolute())
    parser.add_argument("--messages", type=int, default=1_000_000, help="that retention removes")
    parser.add_argument("--seconds", type=int, default=130, help="over which they are sent; 0 sends them at once")
    parser.add_argument("--kept", type=int, default=10_000, help="messages that stay")
    parser.add_argument("--load", default="--pairs 32", help="the conversations, as options of `roost bench`")
    parser.add_argument("--partitions", type=int, default=32)
    options = parser.parse_args()
    with (
        tempfile.TemporaryDirectory() as directory,
        Cluster(options, Path(directory, "aged")) as aged,
        Cluster(options, Path(directory, "fresh")) as fresh,
    ):
        measure(aged, fresh, options)


if __name__ == "__main__":
    main()
