"""Measures the memory, the start time and the latency of one node with many accounts.

A million accounts need 3 GB in the temporary directory.
"""

import argparse
import os
import random
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from harness import PORT, BenchmarkError, Session, call, log_in, memory_bytes, running_nodes, sign_up

VISITS = 3_000
"""So many visits fill the cache."""


def visit(number: int, accounts: int) -> float:
    """A user connects, writes twice to a neighbour, and lists their conversations. Returns the seconds to connect."""
    token = log_in(PORT, f"user-{number}")["access_token"]
    neighbour = log_in(PORT, f"user-{(number + 1) % accounts}")["user_id"]
    began = time.perf_counter()
    session = Session(PORT, token, "device_id=phone")
    seconds = time.perf_counter() - began
    with session.socket:
        for _ in range(2):
            session.send(to_user=neighbour, content="hello")
            session.expect("accepted")
        if len(call(PORT, "GET", "/api/conversations", token=token)["conversations"]) != 10:
            raise BenchmarkError(f"user-{number} does not have ten conversations")
    return seconds


def measure(program: Path, populate: Path, accounts: int, directory: Path) -> None:
    with running_nodes(program, directory, 1) as cluster:
        sign_up(PORT, "user-0")
        time.sleep(2)  # The account's row is written.
        cluster.stop_nodes()
    subprocess.run([populate, "--config=cluster.json", f"--accounts={accounts}"], cwd=directory, check=True)
    # Take the file out of the kernel's cache: a small machine has no room for it.
    with (directory / cluster.nodes[0]["data_dir"] / "roost.db").open("rb") as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        print(f"disk for an account: {os.fstat(file.fileno()).st_size / accounts / 1000:.1f} kB")
    began = time.perf_counter()
    with running_nodes(program, directory, 1) as cluster:
        print(f"ready after {time.perf_counter() - began:.2f} s", flush=True)
        visitors = random.Random(1).sample(range(accounts), min(VISITS, accounts))
        percentiles = statistics.quantiles([visit(number, accounts) for number in visitors], n=100)
        print(f"a session opens: median {percentiles[49] * 1e3:.1f} ms, p99 {percentiles[98] * 1e3:.1f} ms")
        print(f"memory at most: {memory_bytes(cluster.pid(0), 'VmHWM') >> 20} MB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=lambda path: Path(path).absolute())
    parser.add_argument("accounts", type=int, nargs="?", default=1_000_000)
    options = parser.parse_args()
    populate = options.program.with_name("RoostPopulate")
    if not populate.exists():
        parser.error(f"there is no {populate}: build it with `tools/compile tests`")
    with tempfile.TemporaryDirectory() as directory:
        measure(options.program, populate, options.accounts, Path(directory))


if __name__ == "__main__":
    main()
