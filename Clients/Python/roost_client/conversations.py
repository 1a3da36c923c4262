"""The user's conversations: who belongs to them, and how they are set."""

from collections.abc import AsyncIterator, Callable, Iterable
from dataclasses import dataclass
from typing import Literal, TypedDict, Unpack

from .api import Api, with_profiles
from .errors import RoostError
from .frames import Frame
from .ids import new_id
from .records import (
    Conversation,
    ConversationSettings,
    Listing,
    Member,
    NotifyLevel,
    Readable,
    Restriction,
    Stream,
    User,
    Visibility,
)


class Changes(TypedDict, total=False):
    """What is left out keeps its value. None removes a value."""

    name: str | None
    avatar: str | None
    description: str | None
    ttl: int | None
    visibility: Visibility
    history: Readable
    slow_seconds: int
    members_add: bool
    closed: bool


class Setup(TypedDict, total=False):
    """How a new group begins."""

    description: str
    visibility: Visibility
    history: Readable
    slow_seconds: int
    members_add: bool


class OwnSettings(TypedDict, total=False):
    """What is left out keeps its value."""

    muted_until: float | None
    archived: bool
    pinned: bool
    cleared_to: int
    notify: NotifyLevel | None
    """None makes the conversation follow the account's level."""


@dataclass(frozen=True, kw_only=True)
class ListChanges:
    """What has changed in the list of conversations."""

    conversations: list[Conversation]
    removed: list[str]
    """The ids of the conversations that have left the list."""
    reset: bool
    """`conversations` is the whole list, and replaces the one that you have."""
    state: str
    """Store it with your list, and pass it as `since` next time."""


class Conversations:
    """Wherever a user is named, an id or a username will do."""

    def __init__(self, api: Api, on_cleared: Callable[[str, int], None], stream: Stream, lean: bool = False) -> None:
        self._form: Frame = {"lean": "true"} if lean else {}
        self._api = api
        self._on_cleared = on_cleared
        self._stream = stream

    def _of(self, frame: Frame) -> Conversation:
        return Conversation.of(frame).of_client(self._stream)

    async def all(self, *, partial: bool = False, pinned: bool = False) -> AsyncIterator[Conversation]:
        """Latest activity first. With `pinned`, only those that the user has pinned.

        With `partial`, a cluster that is partly down gives what it can, and then the error `incomplete`.
        """
        flags = {"partial": str(partial).lower(), "pinned": "true" if pinned else None, **self._form}
        async for conversation in self._api.pages("/conversations", "conversations", limit=100, **flags):
            yield self._of(conversation)

    async def changes(self, since: str | None = None) -> ListChanges:
        """What has changed since the `state` of an earlier call, or the whole list if the nodes cannot tell that.

        While a part of the cluster is down, this raises an error that is `retryable`.
        """
        try:
            return await self._changes(since)
        except RoostError as error:
            if since is None or error.status != 400:
                raise
        return await self._changes(None)

    async def _changes(self, since: str | None) -> ListChanges:
        pages: list[Frame] = []
        cursor: str | None = None
        while cursor or not pages:
            query: Frame = {"limit": 100, "partial": "false", "since": since, "cursor": cursor, **self._form}
            pages.append(with_profiles(await self._api.get("/conversations", **query)))
            cursor = pages[-1]["next_cursor"]
        found = {each["id"]: self._of(each) for page in pages for each in page["conversations"]}
        # A conversation that has left the list while it was read may be on an earlier page.
        removed = {id: None for page in pages for id in page.get("removed", [])}
        return ListChanges(
            conversations=[each for id, each in found.items() if id not in removed],
            removed=list(removed),
            reset=since is None or pages[0].get("reset", False),
            state=pages[0]["state"],
        )

    async def get(self, conversation_id: str) -> Conversation:
        return self._of(await self._api.get(f"/conversations/{conversation_id}"))

    async def direct(self, user: str) -> Conversation:
        """The conversation with another user. It is created if there is none."""
        return self._of(await self._api.post("/conversations", type="direct", user_ids=[user]))

    async def create(
        self, name: str, users: Iterable[str], *, type: Literal["group", "channel"] = "group", **setup: Unpack[Setup]
    ) -> Conversation:
        """In a channel, only the owner and admins may write."""
        group: Frame = {"id": new_id(), "type": type, "name": name, "user_ids": list(users), **setup}
        return self._of(await self._api.post("/conversations", **group))

    async def directory(self, words: str | None = None) -> AsyncIterator[Listing]:
        """Open groups and channels, the largest first. Each of the `words` has to begin a word of the name."""
        async for listing in self._api.pages("/directory", "conversations", q=words, limit=100):
            yield Listing.of(listing)

    async def join(self, conversation_id: str) -> Conversation:
        """Joins one of the directory, unless the user is a member. Raises `not_allowed` if they are banned."""
        return self._of(await self._api.post(f"/conversations/{conversation_id}/join"))

    async def update(self, conversation_id: str, **changes: Unpack[Changes]) -> Conversation:
        """`ttl`: messages sent from now on disappear after so many seconds."""
        return self._of(await self._api.call("PUT", f"/conversations/{conversation_id}", {**changes}))

    async def delete(self, conversation_id: str) -> None:
        """Deletes a group or channel with its messages and files, for everybody and for good. Only its owner may."""
        await self._api.delete(f"/conversations/{conversation_id}")

    async def update_own(self, conversation_id: str, **settings: Unpack[OwnSettings]) -> Conversation:
        """The user's own settings. `cleared_to` hides all messages up to this `seq` from them, for good.

        It works for a group or channel that the user has left, too. Then the answer has `left`.
        """
        answer = await self._api.call("PUT", f"/conversations/{conversation_id}/me", {**settings})
        # Former members are not told the type.
        conversation = self._of({"type": "group", **answer})
        self._on_cleared(conversation.id, conversation.cleared_to)
        return conversation

    async def own(self, conversation_id: str) -> ConversationSettings:
        """The user's own settings, also for a conversation that they have left."""
        settings = ConversationSettings.of(await self._api.get(f"/conversations/{conversation_id}/me"))
        self._on_cleared(settings.id, settings.cleared_to)
        return settings

    async def members(self, conversation_id: str) -> AsyncIterator[Member]:
        async for member in self._api.pages(f"/conversations/{conversation_id}/members", "members", cursor="after"):
            yield Member.of(member)

    async def guests(self, conversation_id: str) -> list[User]:
        """Returns up to 20 of the members who are guests."""
        return [User.of(user) for user in (await self._api.get(f"/conversations/{conversation_id}/guests"))["users"]]

    async def change_members(
        self,
        conversation_id: str,
        action: Literal["add", "remove", "promote", "demote", "ban", "unban", "silence"],
        *users: str,
        until: float | None = None,
    ) -> None:
        """Everybody may remove themselves. `silence` lasts `until` a time, or until `unban`, which lifts both."""
        body = {"action": action, "user_ids": list(users), **({} if until is None else {"until": until})}
        await self._api.call("POST", f"/conversations/{conversation_id}/members", body)

    async def restrictions(self, conversation_id: str) -> AsyncIterator[Restriction]:
        """Who is banned or silenced. For the owner and admins."""
        path = f"/conversations/{conversation_id}/restrictions"
        async for restriction in self._api.pages(path, "restrictions", cursor="after"):
            yield Restriction.of(restriction)
