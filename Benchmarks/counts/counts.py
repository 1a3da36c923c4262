#!/usr/bin/env python3
"""Counts what three nodes do for each message, beyond what they do when idle.

Counts show a gain that is too small for a clock. Benchmarks/README.md explains the operations and the columns.
"""

import argparse
import math
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from harness import ADMIN_PORT, NO_PINGS, BenchmarkError, call, no_limits, pids_of, running_nodes
from loads import Chatters, MessageLoad
from local_cluster import StartError
from meters import Counts, InstructionMeter, Meter, NativeMeter

MESSAGES = {
    "people": MessageLoad(total=16_384, window=16, rate=1000, among="people"),
    "window-16": MessageLoad(total=32_768, window=16),
    "window-1": MessageLoad(total=16_384, window=1),
    "rate-1000": MessageLoad(total=8192, window=16, rate=1000),
    "groups": MessageLoad(total=4096, window=4, among="groups"),
}
COLUMNS = ("instructions", "allocations", "system calls", "wake-ups", "packets", "frames", "statements", "syncs")

# A write causes work for this long: acknowledgements are stored, the search index follows, logs are compacted and
# partitions hibernate.
AFTERMATH_SECONDS = 8
# This is the period of the indexer, and so of all that an idle node does often.
IDLE_SECONDS = 4
# With the defaults, compaction and the scrub would fall into the counts of some later operation.
DURABILITY = {"compaction_ms": 1000, "scrub_days": 0}
# Nodes are much slower in callgrind. They get less to do, and must not mistake each other for dead.
SLOW_SHARE = 2
SLOW_TIMING = {
    "election_ms": 10_000,
    "raft_heartbeat_ms": 1500,
    "suspicion_periods": 100,
    "proposal_retry_ms": 30_000,
    "proposal_timeout_ms": 120_000,
    "http_timeout_ms": 60_000,
    "http_idle_seconds": 3600,
}

# An operation's load returns how often it has performed the operation.
Loads = dict[str, Callable[[], int]]


@contextmanager
def metered_nodes(program: Path, directory: Path, meter: Meter, timing: dict[str, int]) -> Iterator[None]:
    limits = no_limits("messages", "bytes", "deliveries") | {"max_session_opens_per_second": 1000}
    with running_nodes(
        program, directory, prefix=meter.prefix(), limits=limits, durability=DURABILITY, timing=timing | NO_PINGS
    ) as cluster:
        meter.attach(pids_of(cluster))
        yield


def warm_up(names: list[str], chatters: Chatters, is_slow: bool) -> Loads:
    """Fills the nodes' caches. Returns the loads that these nodes can carry."""
    loads: Loads = {}
    for name, load in MESSAGES.items():
        if name in names and not (is_slow and load.rate):
            chatters.send(replace(load, total=32))
            loads[name] = partial(chatters.send, replace(load, total=load.total // SLOW_SHARE) if is_slow else load)
    return loads


def idle_second(meter: Meter) -> Counts:
    """Earlier work fades out in waves, so this counts until two periods in a row are alike."""
    former: Counts = {}
    for _ in range(15):
        meter.begin()
        time.sleep(IDLE_SECONDS)
        latest = {key: count / IDLE_SECONDS for key, count in meter.end("idle").items()}
        if former and all(math.isclose(former[key], latest[key], rel_tol=0.25, abs_tol=5) for key in latest):
            return {key: (former[key] + latest[key]) / 2 for key in latest}
        former = latest
    raise BenchmarkError("the nodes do not come to rest: try again when the machine is less busy")


def terms() -> list[int]:
    return [partition["term"] for partition in call(ADMIN_PORT, "GET", "/admin/partitions")]


def measure_one(meter: Meter, name: str, load: Callable[[], int], idle: Counts) -> Counts:
    """A new leader brings all sessions up to date, which adds up to a tenth. So such a run is repeated."""
    for _ in range(3):
        print(f"  {name}", file=sys.stderr)
        former = terms()
        meter.begin()
        began = time.monotonic()
        operations = load()
        time.sleep(AFTERMATH_SECONDS)
        seconds = time.monotonic() - began
        is_calm = terms() == former
        counts = meter.end(name)
        if is_calm:
            return {key: (count - idle[key] * seconds) / operations for key, count in counts.items()}
    raise BenchmarkError("leaders keep changing: try again when the machine is less busy")


def measure(meter: Meter, loads: Loads) -> dict[str, Counts]:
    """The counts for one of each operation, and under "idle" for one second."""
    time.sleep(AFTERMATH_SECONDS)
    idle = idle_second(meter)
    return {"idle": idle} | {name: measure_one(meter, name, load, idle) for name, load in loads.items()}


def count(program: Path, options: argparse.Namespace, profiles: Path | None) -> dict[str, Counts]:
    names: list[str] = options.operations
    with tempfile.TemporaryDirectory(prefix="roost-counts-") as name:
        directory = Path(name)
        meter: Meter = NativeMeter(directory, options.system_calls)
        print(program, file=sys.stderr)
        with metered_nodes(program, directory, meter, timing={}):
            chatters = Chatters()
            if "people" in names:
                chatters.add_people()
            rows = measure(meter, warm_up(names, chatters, is_slow=False))
        if options.instructions:
            meter = InstructionMeter(directory, profiles)
            print(f"{program} in callgrind", file=sys.stderr)
            with metered_nodes(program, directory, meter, SLOW_TIMING):
                chatters.connect()
                for operation, counts in measure(meter, warm_up(names, chatters, is_slow=True)).items():
                    rows[operation] |= counts
        return rows


def print_table(names: list[str], results: list[dict[str, Counts]]) -> None:
    columns = [column for column in COLUMNS if column in results[0]["idle"]]

    def cell(counts: Counts, first: Counts, column: str) -> str:
        if column not in counts:
            return "-"
        text = f"{counts[column]:z,.{0 if abs(counts[column]) >= 100 else 2}f}"
        # A smaller base is the noise of the subtraction.
        has_ratio = counts is not first and first.get(column, 0) >= 0.05
        return f"{text} ({counts[column] / first[column]:z.2f})" if has_ratio else text

    table = [["for each", "program", *columns]]
    for name in [*names, "idle"]:
        rows = [result.get(name, {}) for result in results]
        for number, counts in enumerate(rows, 1):
            title = "idle second" if name == "idle" else name
            table.append([title, str(number), *(cell(counts, rows[0], column) for column in columns)])
    widths = [max(map(len, column)) for column in zip(*table, strict=True)]
    for title, *cells in table:
        print(title.ljust(widths[0]), *map(str.rjust, cells, widths[1:]), sep="  ")


def operations(text: str) -> list[str]:
    names = text.split(",")
    if unknown := [name for name in names if name not in MESSAGES]:
        raise argparse.ArgumentTypeError(f'"{unknown[0]}" is none of {", ".join(MESSAGES)}')
    return [name for name in MESSAGES if name in names]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs="+", type=Path, metavar="ROOST", help="ratios are relative to the first")
    parser.add_argument(
        "--operations",
        type=operations,
        default=list(MESSAGES),
        help=f"separated by commas (default: {', '.join(MESSAGES)})",
    )
    parser.add_argument("--instructions", action="store_true", help="count them too, in a second run under callgrind")
    parser.add_argument("--profiles", type=Path, metavar="DIR", help="keep the profiles, for callgrind_annotate")
    parser.add_argument("--no-system-calls", dest="system_calls", action="store_false", help="run without perf")
    options = parser.parse_args()
    if options.profiles and not options.instructions:
        parser.error("--profiles needs --instructions")
    for program in options.programs:
        if not (program.is_file() and program.stat().st_mode & 0o111):
            parser.error(f"{program} is not a program")
    try:
        NativeMeter.check_tools(options.system_calls)
        if options.instructions:
            InstructionMeter.check_tools()
        results = [
            count(program.resolve(), options, options.profiles and options.profiles / str(number))
            for number, program in enumerate(options.programs, 1)
        ]
    except (BenchmarkError, StartError, OSError) as error:
        sys.exit(f"counts.py: {error}")
    for number, program in enumerate(options.programs, 1):
        print(f"program {number}: {program}")
    print_table(options.operations, results)


if __name__ == "__main__":
    main()
