"""Measures everyday operations in a company with three years of history. Each program runs on a copy of the same data.

The first program imports that data, so name the oldest first. It needs aiohttp, and `ulimit -n 4096`.
"""

import argparse
import asyncio
import json
import random
import shutil
import statistics
import subprocess
import tempfile
import time
from collections.abc import Awaitable, Callable, Sequence
from pathlib import Path
from typing import TypeVar

from office import Office, Session, running, write_config
from records import Company, Record, id_of, text

Result = TypeVar("Result")
LIST = "/api/conversations?lean=true"


async def for_each(names: Sequence[str], work: Callable[[str], Awaitable[Result]]) -> list[Result]:
    results: list[Result] = []
    for start in range(0, len(names), 20):
        results += await asyncio.gather(*map(work, names[start : start + 20]))
    return results


async def fill(company: Company, program: Path, data: Path, nodes: int, records: Path) -> None:
    async with running(program, data, nodes) as office:
        importer = await asyncio.create_subprocess_exec(program, "import", records, cwd=data, stderr=subprocess.PIPE)
        _, notes = await importer.communicate()
        if importer.returncode:
            raise RuntimeError(notes.decode())
        path = "/api/devices/phone/push"
        await for_each(
            company.away, lambda user: office.call("PUT", path, user, {"provider": "webhook", "token": user})
        )
        await office.settle(10)


def prepare(company: Company, program: Path, directory: Path, nodes: int) -> None:
    """The data gets its name only when it is whole."""
    with tempfile.TemporaryDirectory(dir=directory.parent) as scratch:
        data, records = Path(scratch, "data"), Path(scratch, "all.jsonl")
        data.mkdir()
        write_config(data, nodes)
        with records.open("w") as file:
            file.writelines(json.dumps(record) + "\n" for record in company.records())
        asyncio.run(fill(company, program, data, nodes, records))
        data.rename(directory)


def report(what: str, *values: float) -> None:
    print(f"{statistics.median(values):12,.1f}  {what}", flush=True)


class Day:
    def __init__(self, company: Company, office: Office, sessions: list[Session]) -> None:
        self.company, self.office, self.sessions = company, office, sessions
        self.writer, self.idle = sessions[0], 0.0

    async def cost(self, work: Awaitable[object], lasting: float = 2) -> float:
        """Returns the milliseconds of CPU time for the work and all that follows from it, beyond idling."""
        for session in self.sessions:
            session.bytes = 0
        before, began = self.office.cpu(), time.monotonic()
        await work
        if not lasting:
            return self.office.cpu() - before
        await self.office.settle(lasting)
        return self.office.cpu() - before - self.idle * (time.monotonic() - began)

    async def run(self) -> None:
        await self.office.settle(5)
        self.idle = min([await self.cost(asyncio.sleep(1), 0) for _ in range(5)])
        report("ms a second while idle", self.idle)
        for part in self.pushes, self.lists, self.visits, self.members, self.reading, self.threads, self.deletion:
            await part()
            report("ms by which the event loop was late at worst meanwhile", await self.office.worst_lag())
        report("MB of memory for a node", self.office.megabytes())

    async def pushes(self) -> None:
        pushes: list[Record] = []

        async def push() -> None:
            await self.writer.send(id_of("away"), "The office is closed on Monday")
            async with asyncio.timeout(120):
                pushes[:] = [await self.office.pushes.get() for _ in self.company.away]

        for which, rounds in ("the first message", 1), ("a later message", 3):
            costs = [await self.cost(push()) for _ in range(rounds)]
            report(f"ms for {which} pushed to {len(self.company.away)} phones", *costs)
            report("of these pushes have a badge", sum(each.get("badge") is not None for each in pushes))

    async def lists(self) -> None:
        office, (busiest, colleague) = self.office, self.company.people[:2]
        for whose, user in ("a usual", colleague), ("the longest", busiest):
            costs = [await self.cost(office.call("GET", LIST, user), 0) for _ in range(15)]
            report(f"ms for the first page of {whose} list", *costs)
            report("kB for it", office.response_bytes / 1e3)
        costs = [await self.cost(office.call("GET", f"{LIST}&q=hundred", busiest), 0) for _ in range(7)]
        report("ms to find a chat by name", *costs)
        state = (await office.call("GET", LIST, busiest))["state"]
        await self.cost(office.call("PUT", "/api/me", colleague, {"status": {"text": "At lunch"}}))
        await office.call("GET", f"{LIST}&since={state}", busiest)
        report("kB for the list's changes after a colleague's status", office.response_bytes / 1e3)
        report("frames about that status", self.writer.frames["user"])

    async def visits(self) -> None:
        """A phone connects, brings its list up to date and opens a chat."""
        office, users = self.office, self.company.away[-40:]
        since: dict[str, str] = {}

        async def visit_all() -> None:
            for user in users:
                session = await office.connect(user, "tablet")
                since[user] = "&since=" + (await office.call("GET", LIST + since.get(user, ""), user))["state"]
                for path in "", "/messages":
                    await office.call("GET", f"/api/conversations/{id_of('away')}{path}", user)
                await session.socket.close()

        for which in "the whole list", "the list's changes":
            report(f"ms for a visit with {which}", await self.cost(visit_all()) / len(users))

    async def members(self) -> None:
        path = f"/api/conversations/{id_of('online')}/members"
        bodies = [{"action": "add", "user_ids": [user]} for user in self.company.away[:3]]
        costs = [await self.cost(self.office.call("POST", path, self.company.busiest, body)) for body in bodies]
        report(f"ms for a new member among {len(self.sessions)} sessions", *costs)
        report("kB for each session", *(session.bytes / 1e3 for session in self.sessions))

    async def reading(self) -> None:
        async def read() -> None:
            group = id_of("hundred")
            seq = await self.writer.send(group, "Who is coming tonight?")
            await asyncio.sleep(6)
            for session in self.sessions[1:100]:
                await session.socket.send_json({"op": "read", "conversation_id": group, "seq": seq})

        report("ms for a message that a group of 100 reads", await self.cost(read()))
        report(
            "kB for each session that does not stay in the chat", *(each.bytes / 1e3 for each in self.sessions[:100])
        )

    async def threads(self) -> None:
        group = id_of("online")
        new = await self.writer.send(group, "A new topic")
        await self.office.settle(6)
        for which, root in ("a new", new), ("the long", 1):
            costs = [await self.cost(self.writer.send(group, "I agree", thread=root)) for _ in range(3)]
            report(f"ms for a reply in {which} thread", *costs)

    async def deletion(self) -> None:
        group = id_of("online")
        report(f"ms for a message to {len(self.sessions)} sessions", await self.cost(self.writer.send(group, "Oops")))
        frame = {"op": "delete", "id": id_of("deletion"), "conversation_id": group, "seq": self.writer.last_seq}
        report("ms to delete it while it is unread", await self.cost(self.writer.socket.send_json(frame)))


async def come_back(company: Company, office: Office, writer: Session) -> None:
    """A second device of the writer is away meanwhile. It gets their messages like those of anybody else."""
    await (await office.connect(company.busiest, "tablet")).socket.close()
    groups = [name for name, members in company.groups.items() if company.busiest in members and len(members) < 50][:25]
    chance, count = random.Random(1), len(company.people) // 100
    for name in groups * count:
        await writer.send(id_of(name), *(text(chance) for _ in range(100)), silent=True)
    session = await office.connect(company.busiest, "tablet")
    await office.call("GET", LIST, company.busiest)
    report(f"kB after {100 * count * len(groups)} missed messages", (session.bytes + office.response_bytes) / 1e3)


async def measure(company: Company, program: Path, data: Path, nodes: int) -> None:
    async with running(program, data, nodes) as office:
        sessions = await for_each(company.online, office.connect)
        await Day(company, office, sessions).run()
        await asyncio.gather(*(session.socket.close() for session in sessions[1:]))
        await come_back(company, office, sessions[0])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs="+", type=lambda path: Path(path).resolve())
    parser.add_argument("--people", type=int, choices=(200, 2_000), default=2_000)
    parser.add_argument("--nodes", type=int, default=1)
    parser.add_argument("--keep", type=Path, default=Path(".build/company"), help="where the data stays between runs")
    options = parser.parse_args()
    company, kept = Company(options.people), options.keep.resolve() / f"{options.people}-on-{options.nodes}"
    kept.parent.mkdir(parents=True, exist_ok=True)
    if not kept.exists():
        prepare(company, options.programs[0], kept, options.nodes)
    for program in options.programs:
        print(program, flush=True)
        with tempfile.TemporaryDirectory(dir=kept.parent) as scratch:
            asyncio.run(measure(company, program, shutil.copytree(kept, Path(scratch, "data")), options.nodes))


if __name__ == "__main__":
    main()
