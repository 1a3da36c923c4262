#!/usr/bin/env python3
"""Compares what three nodes do for a deletion and for a message, in a group whose members are all connected.

The members ask for what the SDKs ask for, and have not read the deleted message, so each of them gets new counts too.
"""

import argparse
import json
import resource
import selectors
import sys
import tempfile
import time
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "latency"))

from counts import AFTERMATH_SECONDS, DURABILITY, LIMITS
from harness import Session, call, write_config
from loads import CONTENT, Device
from meters import Counts, NativeMeter, nodes

ROUNDS, EACH, PAUSE_SECONDS = 2, 10, 1


class Group:
    def __init__(self, size: int) -> None:
        with ThreadPoolExecutor(8) as pool:
            self.owner, *others = pool.map(Device, range(size))
        wanted = {"type": "group", "name": "Counted", "user_ids": [other.name for other in others]}
        self.id: str = call(self.owner.port, "/api/conversations", wanted, self.owner.token)["id"]
        self.seqs: list[int] = []
        self.frames = 0
        self.selector = selectors.DefaultSelector()
        for member in self.owner, *others:
            self.selector.register(member.socket, selectors.EVENT_READ, member)

    def listen(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0:
            for key, _ in self.selector.select(left):
                member: Session = key.data
                frames = [json.loads(frame) for frame in member.read()]
                self.frames += len(frames)
                self.seqs += [frame["seq"] for frame in frames if frame["op"] == "accepted"]
                if numbers := [frame["n"] for frame in frames if "n" in frame]:
                    member.write({"op": "ack", "n": numbers[-1]})

    def send(self) -> None:
        self.owner.send(self.id, CONTENT)

    def delete(self) -> None:
        self.owner.write({"op": "delete", "id": str(uuid.uuid4()), "conversation_id": self.id, "seq": self.seqs.pop(0)})


def cpu_milliseconds(pids: list[int]) -> float:
    stats = [stat for pid in pids for stat in Path(f"/proc/{pid}/task").glob("*/schedstat")]
    return sum(int(stat.read_text().split()[0]) for stat in stats) / 1e6


def measure(group: Group, meter: NativeMeter, action: Callable[[], None]) -> Counts:
    cpu, frames = cpu_milliseconds(meter.pids), group.frames
    meter.begin()
    for _ in range(EACH):
        action()
        group.listen(PAUSE_SECONDS)
    group.listen(AFTERMATH_SECONDS)
    counts = meter.end("") | {"CPU ms": cpu_milliseconds(meter.pids) - cpu, "frames to clients": group.frames - frames}
    return {key: count / EACH for key, count in counts.items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, metavar="ROOST")
    parser.add_argument("--members", type=int, default=1000)
    options = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with tempfile.TemporaryDirectory(prefix="roost-deletions-") as name:
        meter = NativeMeter(Path(name), counts_system_calls=False)
        write_config(name, limits=LIMITS, durability=DURABILITY)
        with nodes(options.program.resolve(), Path(name), meter):
            group = Group(options.members)
            group.listen(3 * AFTERMATH_SECONDS)
            idle = measure(group, meter, lambda: None)
            for _ in range(ROUNDS):
                group.seqs = []
                message, deletion = (measure(group, meter, action) for action in (group.send, group.delete))
                for key in "CPU ms", "allocations", "statements", "frames to clients":
                    first, second = message[key] - idle[key], deletion[key] - idle[key]
                    print(f"{key}: {first:,.0f} for a message, {second:,.0f} for a deletion ({second / first:.2f})")


if __name__ == "__main__":
    main()
