#!/usr/bin/env python3
"""Measures what the nodes do for the visits and messages of real clients. Each checkout's build gets its own SDK.

Benchmarks/README.md explains the steps and the figures.
"""

import argparse
import json
import os
import ssl
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("", "company", "counts")]

import people
from counts import AFTERMATH_SECONDS, DURABILITY, idle_second, measure_one
from figures import Figures, Report
from harness import (
    PASSWORD,
    PORT,
    BenchmarkError,
    Session,
    call,
    client_port,
    client_tls,
    cpu_ms,
    create_api_key,
    log_in,
    loop_of,
    pids_of,
    running_nodes,
    samples,
)
from local_cluster import StartError
from meters import Counts, NativeMeter

PROGRAM = ".build/release/roost"
NEW_MESSAGES = 3
READ_MESSAGES = 1_200
VISITORS = range(0, people.COUNT, 2)
"""These people visit. Those with odd numbers write to them."""
SHOWN = ("ms", "ms on the event loops", "packets", "syncs", "statements", "allocations")


class TimeMeter(NativeMeter):
    """Counts CPU time too."""

    def totals(self) -> Counts:
        loops = sum(int((loop_of(pid) / "schedstat").read_text().split()[0]) for pid in self.pids)
        return super().totals() | {"ms": cpu_ms(*self.pids), "ms on the event loops": loops / 1e6}


class Phones:
    """Sends steps to phones.mjs."""

    def __init__(self, process: "subprocess.Popen[str]") -> None:
        self._process = process
        self.counts: Counts = {}
        """What the phones have done in the last step."""

    def run(self, step: str, argument: Any = None) -> int:
        """Returns the number of the step's operations."""
        print(json.dumps([step, argument]), file=self._process.stdin, flush=True)
        if not (answer := next(self._process.stdout or iter(()), "")):
            raise BenchmarkError(f"the phones have failed in the step {step}")
        self.counts = json.loads(answer)
        return int(self.counts.pop("operations"))


@contextmanager
def running_phones(checkout: Path, nodes: int, certificate: str) -> Iterator[Phones]:
    urls = [f"https://localhost:{client_port(number, nodes)}" for number in range(nodes)]
    script = str(Path(__file__).with_name("phones.mjs"))
    command = ["node", "--dns-result-order=ipv4first", script, str(checkout), PASSWORD, *urls]
    environment = os.environ | {"NODE_EXTRA_CA_CERTS": certificate}
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=environment) as child:
        try:
            yield Phones(child)
        finally:
            child.kill()


def fill(checkout: Path, directory: Path, tls: ssl.SSLContext) -> None:
    (directory / "all.jsonl").write_text("".join(json.dumps(record) + "\n" for record in people.records()))
    command = [str(checkout / PROGRAM), "import", "all.jsonl"]
    if (importing := subprocess.run(command, cwd=directory, capture_output=True, text=True)).returncode:
        raise BenchmarkError(importing.stderr)
    key = create_api_key()
    for person in people.USERNAMES:
        call(PORT, "PUT", f"/api/server/users/{person}", {"password": PASSWORD}, key, tls)


def opens_group(number: int) -> bool:
    """Half of the visitors get their messages in a group, and the others in a direct chat."""
    return number < people.COUNT // 2


def visit_of(number: int, **more: Any) -> dict[str, Any]:
    user, partner = people.pair(number, 1)
    return {"user": user, "open": people.first_group(number) if opens_group(number) else partner} | more


def write_to_visitors(tls: ssl.SSLContext) -> None:
    for number in VISITORS:
        user, partner = people.pair(number, 1)
        if opens_group(number) and number % people.GROUP_SIZE > 0:
            continue
        place = {"conversation_id": people.first_group(number)} if opens_group(number) else {"to_user": user}
        session = Session(PORT, log_in(PORT, partner, tls)["access_token"], "device_id=desk&start=now", tls)
        for _ in range(NEW_MESSAGES):
            session.send(content="Lunch is at noon", **place)
            session.expect("accepted")
        session.socket.close()


def play(phones: Phones, meter: TimeMeter, nodes: int, tls: ssl.SSLContext, report: Report) -> None:
    def measure(what: str, step: str, argument: Any, count: int) -> None:
        time.sleep(AFTERMATH_SECONDS)
        counts = measure_one(meter, what, lambda: phones.run(step, argument), idle)
        for name in SHOWN:
            report(f"{name} for {what}", counts[name])
        for name, total in phones.counts.items():
            report(f"{name} for {what}", total / count)

    # The first visits are not measured. They sign in, and fill the stores and the nodes' caches.
    phones.run("visit", [visit_of(number) for number in VISITORS])
    time.sleep(AFTERMATH_SECONDS)
    idle = idle_second(meter)
    glances = [visit_of(number, open=None, expected=0) for number in VISITORS]
    measure("a glance", "visit", glances, len(VISITORS))
    write_to_visitors(tls)
    measure("a visit", "visit", [visit_of(number, expected=NEW_MESSAGES) for number in VISITORS], len(VISITORS))
    first_visits = [visit_of(number, device="tablet") for number in VISITORS]
    measure("a new device's visit", "visit", first_visits, len(VISITORS))
    nearest = (-2, -1, 1, 2)
    partners = {
        user: [people.pair(number, distance)[1] for distance in nearest]
        for number, user in enumerate(people.USERNAMES)
    }
    phones.run("connect", partners)
    time.sleep(AFTERMATH_SECONDS)
    idle = idle_second(meter)
    measure("a message that is read", "send", READ_MESSAGES, READ_MESSAGES)
    cache_bytes = sum(samples("roost_cache_bytes", *range(nodes)))
    report("kB of cache for a person, at all nodes", cache_bytes / people.COUNT / 1e3)


def run(checkout: Path, nodes: int, partitions: int, report: Report) -> None:
    with tempfile.TemporaryDirectory(prefix="roost-visits-") as name:
        directory = Path(name)
        meter = TimeMeter(directory, counts_system_calls=False)
        security, tls = client_tls(directory)
        settings: dict[str, Any] = {"security": security, "partitions": partitions, "durability": DURABILITY}
        with running_nodes(checkout / PROGRAM, directory, nodes, prefix=meter.prefix(), **settings) as cluster:
            fill(checkout, directory, tls)
            meter.attach(pids_of(cluster))
            with running_phones(checkout, nodes, security["client_certificate"]) as phones:
                play(phones, meter, nodes, tls, report)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkouts", nargs="+", type=lambda path: Path(path).resolve(), metavar="CHECKOUT")
    parser.add_argument("--nodes", type=int, default=3)
    parser.add_argument("--partitions", type=int, default=32)
    parser.add_argument("--rounds", type=int, default=1, help="how often the checkouts take turns")
    options = parser.parse_args()
    if options.rounds < 1 or options.nodes < 2:
        parser.error("--rounds must be at least 1, and --nodes at least 2")
    for checkout in options.checkouts:
        if not (checkout / PROGRAM).is_file():
            parser.error(f"there is no {checkout / PROGRAM}: build that checkout first")
    figures = Figures(options.checkouts)
    try:
        NativeMeter.check_tools(counts_system_calls=False)
        for index, checkout in list(enumerate(options.checkouts)) * options.rounds:
            print(checkout, file=sys.stderr, flush=True)
            run(checkout, options.nodes, options.partitions, figures.reporter(index))
    except (BenchmarkError, StartError, OSError) as error:
        sys.exit(f"visits.py: {error}")
    print(figures.table())


if __name__ == "__main__":
    main()
