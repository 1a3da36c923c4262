"""A program without a store: `python program.py MODE NODE USERNAME`. It prints what happens, and ends with its input.

The mode `listen` prints messages. Each line of input is sent to the user.
"""

import asyncio
import sys

from roost_client import Replaced, Roost, connect


def say(line: str) -> None:
    sys.stdout.write(f"{line}\n")
    sys.stdout.flush()


async def listen(roost: Roost) -> None:
    try:
        async for message in roost.messages():
            say(f"heard {message.text}")
    except Replaced as error:
        say(str(error))


async def main(mode: str, node: str, username: str) -> None:
    async with connect(node, username=username, password="correct horse battery") as roost:
        listening = [asyncio.create_task(listen(roost))] if mode == "listen" else []
        notes = await roost.api.post("/conversations", type="self", user_ids=[])
        await roost.send(notes["id"], "started")
        say("connected")
        while text := (await asyncio.to_thread(sys.stdin.readline)).strip():
            await roost.send(notes["id"], text)
            say(f"sent {text}")
        for task in listening:
            task.cancel()


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
