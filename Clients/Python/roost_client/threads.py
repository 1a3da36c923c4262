"""Threads: the replies to a message, and the user's place in them."""

from collections.abc import AsyncIterator, Callable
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
    """A thread is named by its root, by any of its replies, or by a `Thread`."""

    def __init__(self, api: Api, store: Store, mark_read: Callable[[Message], None]) -> None:
        self._api = api
        self._store = store
        self._mark_read = mark_read

    @property
    def are_used(self) -> bool:
        """The program has asked for a thread or marked one, in this run or an earlier one with the same store."""
        return self._store.get("threads") is not None

    def _note_use(self) -> None:
        self._store.set("threads", "used")

    async def all(self, *, unread: bool = False) -> AsyncIterator[Thread]:
        """The threads that the user follows, latest reply first. With `unread`, only those with unread replies."""
        self._note_use()
        async for thread in self._api.pages("/threads", "threads", limit=50, unread=str(unread).lower()):
            yield Thread.of(thread)

    async def get(self, thread: Message | Thread) -> Thread:
        """It works for a message without replies too."""
        self._note_use()
        return Thread.of(await self._api.get(_path(thread)))

    async def follow(self, thread: Message | Thread, following: bool = True) -> Thread:
        """Followers are pushed its replies, and have them counted. Who begins to follow has nothing unread."""
        self._note_use()
        return Thread.of(await self._api.put(f"{_path(thread)}/me", following=following))

    def mark_read(self, reply: Message) -> None:
        """The user has read its thread up to this reply. It is a signal like `Roost.mark_read`."""
        if reply.thread is None:
            raise RoostError("invalid_field", "this message is not in a thread: call roost.mark_read")
        self._note_use()
        self._mark_read(reply)

    async def mark_all_read(self) -> None:
        """Marks all threads of all conversations as read."""
        self._note_use()
        await self._api.post("/threads/read")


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
