"""A person with the Python SDK. Like `roost ws`, it sends the lines of its input and prints what arrives."""

import asyncio
import sys

from roost_client import Message, Roost, StatusChanged, connect


async def listen(roost: Roost) -> None:
    async for event in roost.events():
        if isinstance(event, Message):
            print(event.text, flush=True)
        elif event == StatusChanged("online"):
            print("connected to a node", flush=True)


async def search(roost: Roost) -> None:
    await roost.api.get("/search", q="needle")
    print("needle", flush=True)


async def main(username: str, password: str, conversation: str, *nodes: str) -> None:
    async with connect(*nodes, username=username, password=password) as roost, asyncio.TaskGroup() as tasks:
        tasks.create_task(listen(roost))
        print("has loaded", len([each async for each in roost.conversations.all()]), flush=True)
        while line := (await asyncio.to_thread(sys.stdin.readline)).strip():
            tasks.create_task(search(roost) if line.startswith("/search") else roost.send(conversation, line))


asyncio.run(main(*sys.argv[1:]))
