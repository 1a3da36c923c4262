"""The loads that both systems get, and how they are measured."""

import asyncio
import statistics
import sys
import time
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from itertools import count, starmap
from pathlib import Path
from typing import NamedTuple, Protocol

sys.path.append(str(Path(__file__).resolve().parents[1]))

from harness import cpu_ms

CONTENT_BYTES = 256
SETTLE_SECONDS = 8
"""Within this time, servers do the work that they have put off, such as storing acknowledgements."""

Send = Callable[[str], Awaitable[object]]
"""Sends a text, and returns when the servers have accepted it."""


class System(Protocol):
    """Three servers, which keep three copies of each message. Each user has one connection."""

    pids: Sequence[int]

    async def connect(self, user: int, on_delivery: Callable[[str], None]) -> None:
        """User n connects to server n % 3, and acknowledges each message."""

    async def open_chat(self, sender: int, receivers: Sequence[int]) -> Send:
        """All these users are connected already."""


class Load(NamedTuple):
    name: str
    chats: int
    receivers: int
    """In each chat. All groups have the same receivers."""
    rate: int = 0
    """Messages a second from all senders together. With 0, the window sets the pace."""
    window: int = 0
    """The messages of each sender that may be on their way to the receivers."""


LOADS = (
    Load("32 pairs, 200 messages a second", chats=32, receivers=1, rate=200),
    Load("32 pairs, 1,000 messages a second", chats=32, receivers=1, rate=1_000),
    Load("32 pairs, as fast as possible", chats=32, receivers=1, window=16),
    Load("8 groups of 50, as fast as possible", chats=8, receivers=49, window=4),
)


class Result(NamedTuple):
    deliveries_a_second: float
    median_delay_ms: float
    p99_delay_ms: float
    server_cpu_us: float
    """For each delivery, like `client_cpu_us`."""
    client_cpu_us: float


@dataclass
class Underway:
    sent_at: float
    receivers_left: int
    delivered: asyncio.Event


class Driver:
    """Sends numbered messages, and times their deliveries."""

    def __init__(self, system: System) -> None:
        self._system = system
        self._numbers = count()
        self._users = count()
        self._underway: dict[int, Underway] = {}
        self._delays: list[float] = []
        self._repeated = 0
        self._chats: dict[tuple[int, int], list[Send]] = {}
        """Loads with the same numbers of chats and receivers share their chats."""

    async def measure(self, load: Load, seconds: float) -> Result:
        chats = await self._chats_for(load)
        self._delays.clear()
        server_cpu = self._server_cpu()
        client_cpu = time.process_time()
        began = time.monotonic()
        # A message that is lost ends the run here.
        async with asyncio.timeout(seconds + 60):
            await (self._send_at_rate if load.rate else self._send_by_window)(load, chats, seconds)
        elapsed = time.monotonic() - began
        client_cpu = time.process_time() - client_cpu
        await asyncio.sleep(SETTLE_SECONDS)
        server_cpu = self._server_cpu() - server_cpu
        server_cpu -= SETTLE_SECONDS * min([await self._server_cpu_in_a_second() for _ in range(2)])
        if self._repeated:
            raise RuntimeError(f"{self._repeated} deliveries were repeated, so the figures would be wrong")
        deliveries = len(self._delays)
        percentiles = statistics.quantiles(self._delays, n=100)
        return Result(
            deliveries_a_second=deliveries / elapsed,
            median_delay_ms=1e3 * percentiles[49],
            p99_delay_ms=1e3 * percentiles[98],
            server_cpu_us=1e6 * server_cpu / deliveries,
            client_cpu_us=1e6 * client_cpu / deliveries,
        )

    async def _chats_for(self, load: Load) -> list[Send]:
        shape = (load.chats, load.receivers)
        if shape not in self._chats:
            members: dict[int, list[int]] = {}
            receivers: list[int] = []
            for _ in range(load.chats):
                if len(receivers) <= 1:
                    receivers = [await self._new_user() for _ in range(load.receivers)]
                members[await self._new_user()] = receivers
            chats = self._chats[shape] = await asyncio.gather(*starmap(self._system.open_chat, members.items()))
            async with asyncio.timeout(60):
                await asyncio.gather(*(self._send(chat, load) for chat in chats))
            await asyncio.sleep(3)
        return self._chats[shape]

    async def _new_user(self) -> int:
        user = next(self._users)
        await self._system.connect(user, self._on_delivery)
        return user

    async def _send_at_rate(self, load: Load, chats: list[Send], seconds: float) -> None:
        began = time.monotonic()
        async with asyncio.TaskGroup() as sends:
            for number in range(int(seconds * load.rate)):
                # Overdue messages go out together, so that a busy client does not lower the rate.
                if (early := began + number / load.rate - time.monotonic()) > 0:
                    await asyncio.sleep(early)
                sends.create_task(self._send(chats[number % len(chats)], load))

    async def _send_by_window(self, load: Load, chats: list[Send], seconds: float) -> None:
        end = time.monotonic() + seconds

        async def keep_sending(chat: Send) -> None:
            while time.monotonic() < end:
                await self._send(chat, load)

        await asyncio.gather(*map(keep_sending, chats * load.window))

    async def _send(self, chat: Send, load: Load) -> None:
        """Returns when the message is accepted, and has reached all receivers."""
        number = next(self._numbers)
        message = self._underway[number] = Underway(time.monotonic(), load.receivers, asyncio.Event())
        await chat(f"{number} ".ljust(CONTENT_BYTES, "x"))
        await message.delivered.wait()

    def _on_delivery(self, text: str) -> None:
        number = int(text.partition(" ")[0])
        if not (message := self._underway.get(number)):
            self._repeated += 1
            return
        self._delays.append(time.monotonic() - message.sent_at)
        message.receivers_left -= 1
        if not message.receivers_left:
            self._underway.pop(number).delivered.set()

    async def _server_cpu_in_a_second(self) -> float:
        before = self._server_cpu()
        await asyncio.sleep(1)
        return self._server_cpu() - before

    def _server_cpu(self) -> float:
        """In seconds."""
        return cpu_ms(*self._system.pids) / 1e3
