"""Threads: the replies to a message, and the user's place in them."""

import asyncio
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import Self

from .api import Api
from .errors import RoostError
from .frames import Frame
from .records import Message, Record, Replies
from .store import Store

MAX_ADDED = 32
MAX_USERS = 5


@dataclass(frozen=True, kw_only=True)
class Thread(Record):
    conversation_id: str
    seq: int
    """The `seq` of its root."""
    root: Message | None
    """None if the user cannot read the root, although they can read replies to it."""
    replies: Replies | None
    following: bool
    read_seq: int
    unread: int
    """Like `mentions`, it is 0 unless the user follows the thread."""
    mentions: int

    @classmethod
    def of(cls, frame: Frame) -> Self:
        root = frame["root"]
        return super().of(
            frame
            | {
                "seq": root["seq"],
                "root": None if root.get("unavailable") else Message.of(root),
                "replies": Replies.maybe(root.get("replies")),
            }
        )


class Threads:
    """A thread is named by its root, by any of its replies, or by a `Thread`.

    Nodes before version 1.2 have no threads, so the calls raise `unsupported`.
    """

    def __init__(self, api: Api, store: Store, mark_read: Callable[[Message], None]) -> None:
        self._api = api
        self._store = store
        self._mark_read = mark_read
        self.are_known = False
        """A node has shown that it knows threads and polls."""
        self._send_order = asyncio.Lock()
        self._checks = 0

    @property
    def are_used(self) -> bool:
        """The program has asked for a thread or marked one, in this run or an earlier one with the same store."""
        return self._store.get("threads") is not None

    @contextmanager
    def _used(self) -> Iterator[None]:
        self._store.set("threads", "used")
        with _explained():
            yield

    async def all(self, *, unread: bool = False) -> AsyncIterator[Thread]:
        """The threads that the user follows, latest reply first. With `unread`, only those with unread replies."""
        with self._used():
            async for thread in self._api.pages("/threads", "threads", limit=50, unread=str(unread).lower()):
                yield Thread.of(thread)

    async def get(self, thread: Message | Thread) -> Thread:
        """It works for a message without replies too."""
        with self._used():
            return Thread.of(await self._api.get(_path(thread)))

    async def follow(self, thread: Message | Thread, following: bool = True) -> Thread:
        """Followers are pushed its replies, and have them counted. Who begins to follow has nothing unread."""
        with self._used():
            return Thread.of(await self._api.put(f"{_path(thread)}/me", following=following))

    def mark_read(self, reply: Message) -> None:
        """The user has read its thread up to this reply. It is a signal like `Roost.mark_read`."""
        if reply.thread is None:
            raise RoostError("invalid_field", "this message is not in a thread: call roost.mark_read")
        with self._used():
            self._mark_read(reply)

    async def mark_all_read(self) -> None:
        """Marks all threads of all conversations as read."""
        with self._used():
            await self._api.post("/threads/read")

    async def wait_for_turn(self, needs_threads: bool) -> None:
        """Keeps sends in order while one waits for `require`. Those that wait together share one request."""
        checks = self._checks
        async with self._send_order:
            if needs_threads and checks == self._checks:
                await self.require()
                self._checks += 1

    async def require(self) -> None:
        """Raises `unsupported` if a node is so old that it would take a reply or a poll for a plain message."""
        if self.are_known:
            return
        try:
            with _explained():
                await self._api.get("/threads", limit=1)
            self.are_known = True
        except Exception as error:
            # A message has to be stored and to wait, also while no node or token can be had.
            if isinstance(error, RoostError) and error.code == "unsupported":
                raise


def with_reply(root: Message, reply: Message) -> Message:
    """The root with this reply in its `replies`, unless they have it already. Replies may arrive in any order.

    When a reply is deleted, only a node knows the numbers: load the root again.
    """
    known = root.replies or Replies()
    counted_to = known.last_seq if known.counted_to is None else known.counted_to
    is_counted = reply.seq <= counted_to or any(seq == reply.seq for seq, _ in known.added)
    if is_counted or reply.deleted or (reply.conversation_id, reply.thread) != (root.conversation_id, root.seq):
        return root
    added = sorted([(reply.seq, reply.sender_id), *((seq, user) for seq, user in known.added)], reverse=True)
    last_seq, last_at = max((known.last_seq, known.last_at), (reply.seq, reply.sent_at))
    replies = Replies(
        count=known.count + 1,
        last_seq=last_seq,
        last_at=last_at,
        user_ids=list(dict.fromkeys([*(user for _, user in added), *known.user_ids]))[:MAX_USERS],
        counted_to=added[MAX_ADDED][0] if len(added) > MAX_ADDED else counted_to,
        added=added[:MAX_ADDED],
    )
    return replace(root, replies=replies)


def _path(thread: Message | Thread) -> str:
    return f"/conversations/{thread.conversation_id}/threads/{thread.seq}"


@contextmanager
def _explained() -> Iterator[None]:
    try:
        yield
    except RoostError as error:
        if error.status != 404 or error.code in ("unknown_message", "unknown_conversation"):
            raise
        detail = "threads and polls need nodes of version 1.2: upgrade the cluster"
        raise RoostError("unsupported", detail, status=404) from error
