"""Memory, start time and latency of one node as its accounts grow.

accounts.py PROGRAM [ACCOUNTS ...]      by default 10000 100000 1000000

Needs `pip install websockets`, Linux, and 3 GB in the temporary directory for a million accounts.
"""

import json
import math
import os
import random
import subprocess
import sys
import tempfile
import time
import uuid
from collections import defaultdict
from contextlib import contextmanager
from pathlib import Path
from urllib.request import Request, urlopen

from websockets.sync.client import connect

sys.path.append(str(Path(__file__).resolve().parents[2] / "Tests/Support"))

from local_cluster import LocalCluster, local_nodes, write_cluster_json

PORT = 19_400
# Enough to fill the cache.
VISITS = 3_000


def call(path, body=None, token=None):
    headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
    with urlopen(Request(f"http://127.0.0.1:{PORT}/api/{path}", body and json.dumps(body).encode(), headers)) as answer:
        return json.load(answer)


def credentials(number):
    return {"username": f"user-{number}", "password": "only a benchmark"}


@contextmanager
def running(program, directory):
    with LocalCluster(directory, program, log="nowhere") as cluster:
        cluster.start_nodes()
        cluster.wait_until_ready(math.inf, pause_seconds=0.01)
        yield cluster.pid(0)
        cluster.stop_nodes()


def peak_megabytes(pid):
    return int(Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0]) // 1024


def expect(socket, op):
    while (frame := json.loads(socket.recv(30)))["op"] != op:
        assert frame["op"] != "error", frame


def visit(number, accounts, times):
    """A user connects, writes twice to a neighbour, and lists their conversations."""
    token = call("login", credentials(number))["access_token"]
    peer = call("login", credentials((number + 1) % accounts))["user_id"]
    began = time.perf_counter()

    def lap(name):
        nonlocal began
        times[name].append((time.perf_counter() - began) * 1e3)
        began = time.perf_counter()

    with connect(f"ws://127.0.0.1:{PORT}/api/ws/me?device_id=phone", subprotocols=["roost.v1", token]) as socket:
        expect(socket, "caught_up")
        lap("open")
        for name in ("first send", "second send"):
            send = {"op": "send", "id": str(uuid.uuid4()), "to_user": peer, "type": "text", "content": "hello"}
            socket.send(json.dumps(send))
            expect(socket, "accepted")
            lap(name)
        assert len(call("conversations", token=token)["conversations"]) == 10
        lap("list")


def measure(program, accounts, directory):
    config = directory / "cluster.json"
    nodes = [node | {"data_dir": str(directory / "data")} for node in local_nodes(["one"], PORT)]
    write_cluster_json(directory, nodes, cluster="b", security={"scrypt_log_n": 10})
    with running(program, directory):
        call("register", credentials(0))
        # Until the account's row is written.
        time.sleep(2)
    subprocess.run([program, "populate", "--config", config, "--accounts", str(accounts)], check=True)
    # Take the file out of the kernel's cache: a small machine has no room for it.
    with open(directory / "data/roost.db", "rb") as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        row = [f"{accounts:,}", os.fstat(file.fileno()).st_size >> 20]
    began = time.perf_counter()
    with running(program, directory) as pid:
        row += [f"{time.perf_counter() - began:.2f}", peak_megabytes(pid)]
        times = defaultdict(list)
        for number in random.Random(1).sample(range(accounts), min(VISITS, accounts)):
            visit(number, accounts, times)
        row.append(peak_megabytes(pid))
    for values in map(sorted, times.values()):
        row.append(f"{values[len(values) // 2]:.1f} / {values[len(values) * 99 // 100]:.1f}")
    return row


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    print("| accounts | database, MB | start, s | MB at the start | MB at most | open | first send | second send | list |")
    print("| --- " * 9 + "|")
    for count in map(int, sys.argv[2:] or [10_000, 100_000, 1_000_000]):
        with tempfile.TemporaryDirectory() as name:
            print("| " + " | ".join(map(str, measure(sys.argv[1], count, Path(name)))) + " |", flush=True)
