"""The steps of a company's day, and what each of them costs."""

import asyncio
import random
import time
from collections.abc import Awaitable, Collection

from figures import Report
from office import Office, Session
from records import Company, Record, id_of, text

LIST = "/api/conversations?lean=true"


class Day:
    """Each of `STEPS` is a method, which reports its figures."""

    STEPS = ("pushes", "lists", "members", "reading", "threads", "absence")

    def __init__(self, company: Company, office: Office, sessions: list[Session], report: Report) -> None:
        self.company = company
        self.office = office
        self.sessions = sessions
        self.report = report
        self.writer = sessions[0]
        self.idle = 0.0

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

    async def run(self, steps: Collection[str]) -> None:
        await self.office.settle(3)
        self.idle = min([await self.cost(asyncio.sleep(1), 0) for _ in range(3)])
        self.report("ms a second while idle", self.idle)
        for step in filter(steps.__contains__, self.STEPS):
            await getattr(self, step)()
            self.report(f"ms by which the event loop was late at worst, in {step}", self.office.worst_lag())
            self.report(f"MB of memory for a node, after {step}", self.office.megabytes())

    async def pushes(self) -> None:
        pushes: list[Record] = []

        async def push() -> None:
            await self.writer.send(id_of("away"), "The office is closed on Monday")
            async with asyncio.timeout(120):
                pushes[:] = [await self.office.pushes.get() for _ in self.company.away]

        for which, rounds in ("the first message", 1), ("a later message", 3):
            costs = [await self.cost(push()) for _ in range(rounds)]
            self.report(f"ms for {which} pushed to {len(self.company.away)} phones", *costs)
            self.report(f"pushes of {which} have a badge", sum(each.get("badge") is not None for each in pushes))

    async def lists(self) -> None:
        office, (busiest, colleague) = self.office, self.company.people[:2]
        for whose, user in ("a usual", colleague), ("the longest", busiest):
            costs = [await self.cost(office.call("GET", LIST, user), 0) for _ in range(15)]
            self.report(f"ms for the first page of {whose} list", *costs)
            self.report(f"kB for the first page of {whose} list", office.response_bytes / 1e3)
        costs = [await self.cost(office.call("GET", f"{LIST}&q=hundred", busiest), 0) for _ in range(7)]
        self.report("ms to find a chat by name", *costs)
        state = (await office.call("GET", LIST, busiest))["state"]
        await self.cost(office.call("PUT", "/api/me", colleague, {"status": {"text": "At lunch"}}))
        await office.call("GET", f"{LIST}&since={state}", busiest)
        self.report("kB for the list's changes after a colleague's status", office.response_bytes / 1e3)

    async def members(self) -> None:
        path = f"/api/conversations/{id_of('online')}/members"
        bodies = [{"action": "add", "user_ids": [user]} for user in self.company.away[:3]]
        costs = [await self.cost(self.office.call("POST", path, self.company.busiest, body)) for body in bodies]
        self.report(f"ms for a new member among {len(self.sessions)} sessions", *costs)
        self.report("kB for each session about that member", *(session.bytes / 1e3 for session in self.sessions))

    async def reading(self) -> None:
        async def read() -> None:
            group = id_of("hundred")
            seq = await self.writer.send(group, "Who is coming tonight?")
            await asyncio.sleep(6)
            for session in self.sessions[1:100]:
                await session.socket.send_json({"op": "read", "conversation_id": group, "seq": seq})

        self.report("ms for a message that a group of 100 reads", await self.cost(read()))
        self.report(
            "kB for each session that does not stay in the chat", *(each.bytes / 1e3 for each in self.sessions[:100])
        )

    async def threads(self) -> None:
        group = id_of("online")
        new = await self.writer.send(group, "A new topic")
        await self.office.settle(6)
        for which, root in ("a new", new), ("the long", 1):
            costs = [await self.cost(self.writer.send(group, "I agree", thread=root)) for _ in range(3)]
            self.report(f"ms for a reply in {which} thread", *costs)

    async def absence(self) -> None:
        """A second device of the writer is away meanwhile. It gets their messages like those of anybody else."""
        company = self.company
        office = self.office
        await asyncio.gather(*(session.socket.close() for session in self.sessions[1:]))
        await (await office.connect(company.busiest, "tablet")).socket.close()
        groups = [name for name, members in company.groups.items() if company.busiest in members and len(members) < 50][
            :25
        ]
        chance, count = random.Random(1), len(company.people) // 100
        for name in groups * count:
            await self.writer.send(id_of(name), *(text(chance) for _ in range(100)), silent=True)
        session = await office.connect(company.busiest, "tablet")
        await office.call("GET", LIST, company.busiest)
        self.report(
            f"kB after {100 * count * len(groups)} missed messages", (session.bytes + office.response_bytes) / 1e3
        )
