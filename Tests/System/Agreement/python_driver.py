"""Does what compare.mjs asks for on devices that run the Python SDK. It keeps no conversations, so it loads them."""

import asyncio
import json
import sys
import tempfile
from contextlib import AsyncExitStack
from pathlib import Path
from typing import Any

from python_program import Program

from roost_client import (
    Conversation,
    Message,
    Poll,
    Replies,
    Roost,
    RoostError,
    connect,
)

Request = dict[str, Any]


class Device:
    def __init__(self, start: Request, store: Path) -> None:
        self._options = {
            "username": start["username"],
            "password": start["password"],
            "store": store,
        }
        self._is_lean = start["lean"]
        self._url = start["url"]
        self._has_threads = start["threads"]
        self._run = AsyncExitStack()
        self._roost: Roost | None = None
        self._program: Program | None = None

    async def perform(self, request: Request) -> Any:
        match request["op"]:
            case "start" | "online":
                self._roost = self._roost or await self._connect()
            case "stop" | "offline":
                await self._run.aclose()
                self._roost = None
            case "open" | "close" | "pending" | "catchUp":
                pass
            case _ if self._roost is None or self._program is None:
                raise RoostError("offline", "the program is not running")
            case "signInAgain":
                # The SDK has the password, and signs in by itself.
                while self._roost.status != "online":  # noqa: ASYNC110
                    await asyncio.sleep(0.1)
            case "watch":
                await self._program.watch(
                    request["skipped"], request["people"], focus=request["chats"][-1]
                )
            case "snapshot":
                return self._program.snapshot()
            case "show":
                return await show(
                    self._roost, request["chats"], request["roots"], self._has_threads
                )
            case _:
                await act(self._roost, request)
        return None

    async def _connect(self) -> Roost:
        roost = await self._run.enter_async_context(
            connect(self._url, lean=self._is_lean, **self._options)
        )
        self._program = Program(roost, self._is_lean)
        self._run.callback(asyncio.create_task(self._program.follow()).cancel)
        return roost


async def act(roost: Roost, step: Request) -> None:
    chat = step.get("chat", "")
    found = await roost.history.get(chat, [step["seq"]]) if "seq" in step else []
    ttl = {"ttl": step["ttl"]} if step.get("ttl") else {}
    match step["op"], found:
        case "send", _:
            await roost.send(chat, step["text"], mentions=step["mentions"], **ttl)
        case "reply", _:
            place = {"thread": step["thread"], "also_in_main": step["alsoInMain"]}
            await roost.send(
                chat, step["text"], mentions=step["mentions"], **place, **ttl
            )
        case "poll", _:
            await roost.send(chat, step["text"], poll=Poll(**step["poll"]))
        case "vote", [message]:
            await roost.vote(message, *step["options"])
        case "closePoll", [message]:
            await roost.close_poll(message)
        case "readThread", [message]:
            roost.threads.mark_read(message)
        case "readAll", _:
            if last := (await roost.conversations.get(chat)).last_message:
                roost.mark_read(last, threads=True)
        case "follow", [message]:
            await roost.threads.follow(message, step["on"])
        case "edit", [message]:
            await roost.edit(message, step["text"], mentions=step["mentions"])
        case "delete", [message]:
            await roost.delete(message)
        case "hide", [message]:
            await roost.delete_for_me(message)
        case "react", [message]:
            await roost.react(message, "👍")
        case "read", [message]:
            roost.mark_read(message)
        case "clear", _:
            await roost.conversations.update_own(
                chat, cleared_to=(await roost.conversations.get(chat)).last_seq
            )
        case "settings", _ if step["setting"] == "muted":
            await roost.conversations.update_own(
                chat, muted_until=roost.now() + 86_400 if step["on"] else None
            )
        case "settings", _:
            await roost.conversations.update_own(chat, **{step["setting"]: step["on"]})
        case "block", _:
            await (roost.people.block if step["on"] else roost.people.unblock)(
                step["other"]
            )
        case _:
            raise RoostError("unknown_message", "the message is gone")


async def show(
    roost: Roost, ids: list[str], roots: dict[str, list[int]], has_threads: bool
) -> Any:
    listed = {each.id: each async for each in roost.conversations.all()}
    pinned = [each.id async for each in roost.conversations.all(pinned=True)]
    chats = {}
    for id in ids:
        line = roost.history.main_line(id) if has_threads else roost.history.newest(id)
        newest = [
            each
            async for each in line
            if not each.hidden or (has_threads and each.replies)
        ]
        replies = {
            each.thread: each
            async for each in roost.history.newest(id)
            if not each.deleted
        }
        chats[id] = {
            "summary": summary_of(listed[id], roost.now()) if id in listed else None,
            "messages": [message_of(each) for each in reversed(newest)],
            "isMainLine": has_threads,
            "threads": {
                root: await thread_of(roost, replies[root])
                for root in roots[id]
                if root in replies
            },
        }
    followed = [
        {
            "chat": each.conversation_id,
            "seq": each.seq,
            "unread": each.unread,
            "mentions": each.mentions,
        }
        async for each in roost.threads.all()
    ]
    order = pinned + [id for id in listed if id not in pinned]
    return {
        "list": order,
        "chats": chats,
        "followed": followed,
        "showsCountsAsTold": True,
    }


async def thread_of(roost: Roost, reply: Message) -> Any:
    thread = await roost.threads.get(reply)
    return {
        "following": thread.following,
        "unread": thread.unread,
        "rootText": thread.root and thread.root.text,
        "replies": replies_of(thread.replies),
        "messages": [
            message_of(each)
            async for each in roost.history.replies(thread)
            if not each.hidden
        ][::-1],
    }


def replies_of(replies: Replies | None) -> Any:
    return replies and {
        "count": replies.count,
        "lastSeq": replies.last_seq,
        "userIds": replies.user_ids,
    }


def summary_of(chat: Conversation, now: float) -> Any:
    last = chat.last_message
    names = (
        "name",
        "ttl",
        "history",
        "unread",
        "mentions",
        "archived",
        "pinned",
        "visibility",
        "closed",
    )
    return {
        **{name: getattr(chat, name) for name in names},
        "threadUnread": chat.thread_unread,
        "threadMentions": chat.thread_mentions,
        "totalUnread": chat.total_unread,
        "membersAdd": chat.members_add,
        "clearedTo": chat.cleared_to,
        "last": last and last.seq,
        "lastText": last and last.text,
        "muted": (chat.muted_until or 0) > now,
        "members": {member.user_id: member.role for member in chat.members},
    }


def message_of(message: Message) -> Any:
    names = (
        "seq",
        "text",
        "deleted",
        "streaming",
        "interrupted",
        "reactions",
        "thread",
        "pinned",
    )
    poll = message.poll
    return {
        **{name: getattr(message, name) for name in names},
        "sender": message.sender_id,
        "myReactions": message.my_reactions,
        "alsoInMain": message.also_in_main,
        "replies": replies_of(message.replies),
        "poll": poll
        and {"counts": poll.counts, "closed": poll.closed, "myVotes": message.my_votes},
    }


async def main(folder: Path) -> None:
    devices: dict[str, Device] = {}

    async def reply(request: Request) -> None:
        name = request["device"]
        if request["op"] == "start":
            devices[name] = Device(request, folder / name)
        try:
            outcome = {"result": await devices[name].perform(request)}
        except Exception as error:
            outcome = {
                "code": getattr(error, "code", "exception"),
                "detail": repr(error),
            }
        if request["op"] == "stop":
            del devices[name]
        print(json.dumps({"id": request["id"], **outcome}), flush=True)

    async with asyncio.TaskGroup() as replies:
        while line := await asyncio.to_thread(sys.stdin.readline):
            replies.create_task(reply(json.loads(line)))


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as stores:
        asyncio.run(main(Path(stores)))
