#!/usr/bin/env python3
"""Puts the same loads on three nodes of Roost and on three servers of NATS JetStream, and prints a table in Markdown.

It needs nats-server, aiohttp and nats-py.
"""

import argparse
import asyncio
import shutil
import statistics
import subprocess
import sys
import tempfile
from collections import defaultdict
from collections.abc import Callable
from contextlib import AbstractAsyncContextManager
from pathlib import Path

from nats_system import running_nats
from roost_system import running_roost
from workloads import LOADS, Driver, Load, Result, System

Start = Callable[[str, Path], AbstractAsyncContextManager[System]]
HEAD = """\
| load | system | deliveries a second | median delay | 99 % within | servers' CPU for a delivery | clients' CPU |
| --- | --- | --- | --- | --- | --- | --- |"""


async def measure(running: AbstractAsyncContextManager[System], seconds: float) -> dict[Load, Result]:
    async with running as system:
        driver = Driver(system)
        return {load: await driver.measure(load, seconds) for load in LOADS}


def row(load: str, system: str, rounds: list[Result]) -> str:
    median = Result(*map(statistics.median, zip(*rounds, strict=True)))
    return (
        f"| {load} | {system} | {median.deliveries_a_second:,.0f} | {median.median_delay_ms:.1f} ms "
        f"| {median.p99_delay_ms:.1f} ms | {median.server_cpu_us:.0f} µs | {median.client_cpu_us:.0f} µs |"
    )


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("roost", help="the program")
    parser.add_argument("--nats-server", default="nats-server", help="the program (default: from the PATH)")
    parser.add_argument("--seconds", type=int, default=5, help="of each load")
    parser.add_argument("--rounds", type=int, default=3, help="how often the systems take turns")
    options = parser.parse_args()
    if min(options.seconds, options.rounds) < 1:
        parser.error("--seconds and --rounds must be at least 1")
    if not shutil.which(options.roost):
        parser.error(f"there is no program {options.roost}")
    if not shutil.which(options.nats_server):
        parser.error(f"there is no program {options.nats_server}: install Debian's package nats-server")
    return options


def main() -> None:
    options = parse_options()
    systems: dict[str, tuple[Start, str]] = {
        "Roost": (running_roost, options.roost),
        "NATS": (running_nats, options.nats_server),
    }
    results: dict[tuple[Load, str], list[Result]] = defaultdict(list)
    for number in range(1, options.rounds + 1):
        for name, (running, program) in systems.items():
            print(f"{name}: round {number} of {options.rounds}", file=sys.stderr, flush=True)
            with tempfile.TemporaryDirectory(prefix="roost-nats-") as directory:
                for load, result in asyncio.run(measure(running(program, Path(directory)), options.seconds)).items():
                    results[load, name].append(result)
    for _, program in systems.values():
        print(subprocess.check_output([program, "--version"], text=True).strip())
    print(f"\n{HEAD}")
    for load in LOADS:
        for name in systems:
            print(row(load.name, name, results[load, name]))


if __name__ == "__main__":
    main()
