"""Messages that were sent before."""

from collections.abc import AsyncIterator, Iterable

from .api import Api
from .events import Change
from .frames import Frame
from .records import Message, Reaction, Receipt, Vote
from .threads import Thread

PAGE = 100


class History:
    def __init__(self, api: Api) -> None:
        self._api = api

    async def newest(self, conversation_id: str, *, before: int | None = None) -> AsyncIterator[Message]:
        """Newest first, as far back as you read on."""
        async for message in self._backwards(conversation_id, before):
            yield Message.of(message)

    async def main_line(self, conversation_id: str, *, before: int | None = None) -> AsyncIterator[Message]:
        """Like `newest`, without the replies that are only in their threads."""
        async for message in self._backwards(conversation_id, before, "main"):
            yield Message.of(message)

    async def replies(self, thread: Message | Thread, *, before: int | None = None) -> AsyncIterator[Message]:
        """Like `newest`, only the replies of the thread that this message begins or is in."""
        root = (thread.thread or thread.seq) if isinstance(thread, Message) else thread.seq
        path = f"/conversations/{thread.conversation_id}/messages"
        while page := await self._api.get(path, size=PAGE, before=before, thread=root):
            for message in page:
                yield Message.of(message)
            before = page[-1]["seq"]

    async def pinned(self, conversation_id: str, *, before: int | None = None) -> AsyncIterator[Message]:
        """Like `newest`, only the pinned ones."""
        async for message in self._backwards(conversation_id, before, "pinned"):
            yield Message.of(message)

    async def with_files(self, conversation_id: str, *, before: int | None = None) -> AsyncIterator[Message]:
        """Like `newest`, only those with attachments."""
        async for message in self._backwards(conversation_id, before, "files"):
            yield Message.of(message)

    async def mentions(self, conversation_id: str, *, before: int | None = None) -> AsyncIterator[Message]:
        """Like `newest`, only those in which others mention the user or everybody, also in threads."""
        async for message in self._backwards(conversation_id, before, "mentions"):
            yield Message.of(message)

    async def pin_changes(self, conversation_id: str, *, before: int | None = None) -> AsyncIterator[Change]:
        """Who has last pinned or unpinned each message, newest first."""
        async for entry in self._backwards(conversation_id, before, "pin_changes"):
            yield Change.of(entry)

    async def timeline(self, conversation_id: str, *, before: int | None = None) -> AsyncIterator[Message | Change]:
        """Like `newest`, with the changes of the kinds `members` and `conversation` between the messages."""
        async for entry in self._backwards(conversation_id, before, "events"):
            yield Change.of(entry) if "kind" in entry else Message.of(entry)

    async def _backwards(self, conversation_id: str, before: int | None, flag: str = "") -> AsyncIterator[Frame]:
        path = f"/conversations/{conversation_id}/messages"
        while page := await self._api.get(path, size=PAGE, before=before, **({flag: "true"} if flag else {})):
            for entry in page:
                yield entry
            before = page[-1]["seq"]

    async def after(self, conversation_id: str, seq: int) -> AsyncIterator[Message]:
        """Oldest first."""
        path = f"/conversations/{conversation_id}/messages"
        while page := await self._api.get(path, size=PAGE, after=seq):
            for message in page:
                yield Message.of(message)
            seq = page[-1]["seq"]

    async def get(self, conversation_id: str, seqs: Iterable[int]) -> list[Message]:
        """Up to 50 messages by their `seq`."""
        path = f"/conversations/{conversation_id}/messages"
        return [Message.of(message) for message in await self._api.get(path, seqs=",".join(map(str, seqs)))]

    async def search(
        self, words: str, *, conversation_id: str | None = None, partial: bool = False, open_groups: bool = False
    ) -> AsyncIterator[Message]:
        """The user's messages with words that begin with these, newest first, as far back as you read on.

        The `excerpt` of each shows where it matches. `partial` is as for `Conversations.all`. With `open_groups`, it
        also searches the groups that the user could read by joining.
        """
        scope = "open" if open_groups else None
        found = self._api.pages(
            "/search", "messages", q=words, conversation_id=conversation_id, partial=str(partial).lower(), scope=scope
        )
        async for message in found:
            yield Message.of(message)

    async def receipts(self, message: Message) -> AsyncIterator[Receipt]:
        """Who has received the message, and who has read it."""
        path = f"/conversations/{message.conversation_id}/messages/{message.seq}/receipts"
        async for receipt in self._api.pages(path, "receipts", cursor="after"):
            yield Receipt.of(receipt)

    async def reactions(self, message: Message) -> list[Reaction]:
        answer = await self._api.get(f"/conversations/{message.conversation_id}/messages/{message.seq}/reactions")
        return [Reaction.of(reaction) for reaction in answer["reactions"]]

    async def votes(self, message: Message) -> AsyncIterator[Vote]:
        """Who has voted in a poll, and for what."""
        path = f"/conversations/{message.conversation_id}/messages/{message.seq}/votes"
        async for vote in self._api.pages(path, "votes"):
            yield Vote.of(vote)
