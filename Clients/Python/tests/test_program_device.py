"""A program that has neither a store nor a named device."""

import asyncio
import os
import sys
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass
from pathlib import Path

from roost_client import Roost, connect

from .cluster import Cluster
from .fake_node import fake_node
from .test_cluster import run, sign_in, somebody
from .test_fake_node import round_trip, token

PROGRAM = Path(__file__).with_name("program.py")


@dataclass
class Run:
    process: asyncio.subprocess.Process

    async def prints(self, wanted: str) -> None:
        assert self.process.stdout
        async for line in self.process.stdout:
            if wanted in line.decode():
                return
        raise AssertionError(f"the program has ended without printing {wanted!r}")

    async def send(self, text: str) -> None:
        assert self.process.stdin
        self.process.stdin.write(f"{text}\n".encode())
        await self.prints(f"sent {text}")


@asynccontextmanager
async def started(cluster: Cluster, name: str, mode: str, first_line: str = "connected") -> AsyncIterator[Run]:
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join([str(PROGRAM.parents[1]), *sys.path])}
    pipe = asyncio.subprocess.PIPE
    # With -P, the modules of the tests do not hide those of the standard library.
    command = [sys.executable, "-P", str(PROGRAM), mode, cluster.urls[0], name]
    process = await asyncio.create_subprocess_exec(*command, stdin=pipe, stdout=pipe, env=environment)
    try:
        await Run(process).prints(first_line)
        yield Run(process)
        await process.communicate(b"\n")
    finally:
        if process.returncode is None:
            process.kill()
        await process.wait()


@asynccontextmanager
async def ann_and_bot(cluster: Cluster) -> AsyncIterator[tuple[Roost, Roost, str, str]]:
    """Gives Ann, the phone of the bot's account, the bot's name, and their conversation."""
    name = somebody("bot")
    async with sign_in(cluster, somebody("ann")) as ann, sign_in(cluster, name, device="phone") as phone:
        await phone.account.me()
        chat = await ann.conversations.direct(name)
        await phone.send(chat.id, "the phone has had a session")
        yield ann, phone, name, chat.id


def test_it_gets_what_was_sent_between_its_runs_as_one_device(cluster: Cluster) -> None:
    async def test() -> None:
        async with ann_and_bot(cluster) as (ann, phone, name, chat):
            async with started(cluster, name, "listen"):
                pass
            await ann.send(chat, "meanwhile")
            async with started(cluster, name, "send"):
                pass
            async with started(cluster, name, "listen", "heard meanwhile"):
                assert len(await phone.account.devices()) == 2

    run(test())


def test_it_can_send_in_several_runs_at_once(cluster: Cluster) -> None:
    async def test() -> None:
        async with ann_and_bot(cluster) as (_, phone, name, _):
            for _ in range(2):
                async with AsyncExitStack() as stack:
                    runs = [await stack.enter_async_context(started(cluster, name, "send")) for _ in range(2)]
                    for each in runs:
                        await each.send("hello")
            assert len(await phone.account.devices()) == 3

    run(test())


def test_its_newest_run_listens_and_the_older_one_is_told_what_to_pass(cluster: Cluster) -> None:
    async def test() -> None:
        async with (
            ann_and_bot(cluster) as (ann, _, name, chat),
            started(cluster, name, "listen") as older,
            started(cluster, name, "listen") as newer,
        ):
            await older.prints("its own store or device")
            await ann.send(chat, "hello")
            await newer.prints("heard hello")

    run(test())


def test_two_clients_of_one_user_in_a_process_are_two_devices() -> None:
    async def test() -> None:
        async with fake_node() as node:
            rounds = []
            for _ in range(2):
                async with connect(node.url, get_token=token), connect(node.url, get_token=token):
                    rounds.append({(await node.session()).query["device_id"] for _ in range(2)})
            assert len(rounds[0]) == 2 and rounds[0] == rounds[1]

    run(test())


def test_a_program_that_only_sends_holds_back_retention_no_longer_than_a_device_that_is_away() -> None:
    async def test() -> None:
        day = 86_400
        async with fake_node() as node:
            async with connect(node.url, get_token=token) as roost:
                session = await node.session(time=100 * day)
                await session.message(1, sent_at=69 * day)
                await session.message(2, sent_at=71 * day)
                await round_trip(roost, session)
            assert (await session.hear("ack"))["n"] == 1

    run(test())
