"""A program that loads what its user sees once, and from then on follows only the events, as the SDK's README says."""

import asyncio
from dataclasses import fields, is_dataclass, replace
from typing import Any

from roost_client import (
    Change,
    Conversation,
    ConversationChanged,
    ConversationLeft,
    Event,
    Growing,
    Message,
    Presence,
    Receipts,
    Reload,
    Restored,
    Roost,
    RoostError,
    SignalsDropped,
    Skipped,
    StatusChanged,
    Typing,
    User,
    UserChanged,
    changed,
    with_reply,
)

# The guarantee excepts typing and what retention has removed. A growing text ends as a `Message`.
NOT_KEPT = Typing, Skipped, Growing


class Program:
    def __init__(self, roost: Roost, is_lean: bool) -> None:
        self._roost = roost
        self._is_lean = is_lean
        self._lock = asyncio.Lock()
        self._skipped: list[str] | None = None
        """The conversations whose messages are not kept. It is None until the program has begun to watch."""
        self._is_loaded = False
        self._account: dict[str, Any] = {}
        self._list: dict[str, Conversation] = {}
        self._chats: dict[str, dict[int, Message]] = {}
        self._profiles: dict[str, User] = {}
        self._watched: list[str] = []
        self._presence: dict[str, Presence] = {}
        self._last_events: dict[str, object] = {}
        self._wrong_events: list[str] = []

    async def follow(self) -> None:
        async for event in self._roost.events():
            async with self._lock:
                if self._skipped is None:
                    continue
                self._check_once(event)
                try:
                    await self._insist(event)
                except Exception as error:
                    self._wrong_events.append(f"{type(event).__name__} has led to {error!r}")

    async def watch(self, skipped: list[str], people: list[str], focus: str) -> None:
        async with self._lock:
            self._skipped = skipped
            self._watched = people
            self._last_events.clear()
            self._roost.watch(*people)
            self._roost.focus(focus)
            if not self._is_loaded:
                await self._load()

    def snapshot(self) -> Any:
        """Has the layout that properties.mjs describes."""
        public = {name: getattr(self._roost, name) for name in dir(self._roost) if not name.startswith("_")}
        # The other attributes are methods, or collections of methods that ask a node each time.
        values = {name: value for name, value in public.items() if is_dataclass(value) or is_json(value)}
        listed = {id: each for id, each in self._list.items() if self._is_listed(each)}
        chats = {
            id: [each for seq, each in sorted(messages.items()) if seq > self._list[id].cleared_to and not each.hidden]
            for id, messages in self._chats.items()
            if id in listed
        }
        return copy_of(
            {
                "client": values | self._account,
                "list": {id: self._as_asked_for(self._with_profiles(each)) for id, each in listed.items()},
                "chats": chats,
                "people": {id: self._presence_of(id) for id in self._watched},
                "wrongEvents": self._wrong_events,
            }
        )

    def _is_listed(self, chat: Conversation) -> bool:
        """A direct chat with a blocked user is in the list only while it has a message."""
        is_blocked = chat.type == "direct" and any(each.user_id in self._account["blocked"] for each in chat.members)
        return not is_blocked or chat.last_message is not None

    def _presence_of(self, id: str) -> Any:
        """No event tells a program whom it may not watch, so it shows them as offline."""
        told = copy_of(self._presence.get(id, Presence(user_id=id, status="offline")))
        return {"presence": told.pop("status"), **told}

    def _with_profiles(self, chat: Conversation) -> Conversation:
        """Of a member's entry and the last `UserChanged`, the copy with the higher revision counts."""
        members = []
        for member in chat.members:
            told = self._profiles.get(member.user_id, member)
            newest = told if told.revision >= member.revision else member
            members.append(replace(member, **{each.name: getattr(newest, each.name) for each in fields(User)}))
        return replace(chat, members=members)

    def _as_asked_for(self, chat: Conversation) -> Conversation:
        """A lean session has asked neither for the other members of a named group, nor for any group's receipts."""
        if not self._is_lean or chat.type in ("direct", "self"):
            return chat
        members = [each for each in chat.members if not chat.name or each.user_id == self._roost.user_id]
        return replace(chat, members=[replace(each, delivered_seq=0, read_seq=0, missed=[]) for each in members])

    async def _load(self) -> None:
        await self._load_account()
        self._list = {each.id: each async for each in self._roost.conversations.all()}
        self._chats = {}
        self._profiles = {}
        for id in self._list:
            await self._load_messages(id)
        self._is_loaded = True

    async def _load_account(self) -> None:
        self._account = {
            "me": await self._roost.account.me(),
            "settings": await self._roost.account.settings(),
            "blocked": sorted(each.user_id for each in await self._roost.people.blocked()),
        }

    async def _load_messages(self, id: str) -> None:
        if id in self._list and id not in (self._skipped or []):
            try:
                self._chats[id] = {each.seq: each async for each in self._roost.history.newest(id)}
            except RoostError as error:
                # A restore may have undone the conversation since its event.
                if error.code not in ("unknown_conversation", "not_member"):
                    raise

    async def _insist(self, event: Event) -> None:
        """What the event makes the program load may be unavailable during a fault."""
        while True:
            try:
                return await self._apply(event)
            except RoostError as error:
                if not error.retryable:
                    raise
            await asyncio.sleep(0.5)

    async def _apply(self, event: Event) -> None:
        match event:
            case StatusChanged("online"):
                self._presence.clear()
                await self._load()
            case SignalsDropped():
                await self._load()
            case Restored():
                # The status "online" follows, at which everything is loaded again.
                pass
            case Message() | Change() if event.conversation_id in self._chats:
                await self._change_messages(self._chats[event.conversation_id], event)
            case Reload(id):
                await self._load_messages(id)
            case ConversationChanged(chat):
                old = self._list.get(chat.id)
                self._list[chat.id] = chat
                if not old or old.history != chat.history or chat.id not in self._chats:
                    await self._load_messages(chat.id)
            case ConversationLeft(id):
                self._list.pop(id, None)
                self._chats.pop(id, None)
            case UserChanged(user):
                self._profiles[user.user_id] = user
                if user.user_id == self._roost.user_id:
                    await self._load_account()
            case Receipts() if event.conversation_id in self._list:
                for mark in event.marks:
                    marks = {"delivered_seq": mark["delivered"], "read_seq": mark["read"]}
                    missed = {"missed": mark["missed"]} if "missed" in mark else {}
                    self._change_member(event.conversation_id, mark["user_id"], marks | missed)
            case Presence():
                self._presence[event.user_id] = event
            case _ if not isinstance(event, (Message, Change, Receipts, StatusChanged, *NOT_KEPT)):
                self._wrong_events.append(f"{type(event).__name__} is neither applied nor listed in python_program.py")

    async def _change_messages(self, messages: dict[int, Message], event: Message | Change) -> None:
        if isinstance(event, Message):
            if event.seq not in messages or event.revision >= messages[event.seq].revision:
                messages[event.seq] = event
            if event.thread in messages:
                messages[event.thread] = with_reply(messages[event.thread], event)
        elif event.target in messages:
            target = messages[event.target]
            messages[target.seq] = changed(target, event, self._roost.user_id)
            if event.kind == "delete" and target.thread in messages:
                for root in await self._roost.history.get(event.conversation_id, [target.thread]):
                    messages[root.seq] = root

    def _change_member(self, id: str, user_id: str, changes: dict[str, Any]) -> None:
        members = [replace(each, **changes) if each.user_id == user_id else each for each in self._list[id].members]
        self._list[id] = replace(self._list[id], members=members)

    def _check_once(self, event: Event) -> None:
        """Notes an event that says the same as the last one about its subject."""
        value: object = event
        match event:
            case Message() | Change():
                subject = f"{event.conversation_id} {event.seq} {getattr(event, 'target', '')}"
            case ConversationChanged(chat):
                subject = chat.id
                value = chat, chat.revision
            case ConversationLeft(id):
                subject = id
                value = event.deleted
            case Receipts():
                subject = f"the marks in {event.conversation_id}"
            case Presence():
                subject = f"the presence of {event.user_id}"
            # The user's own profile also comes unchanged, to tell of new settings and blocks.
            case UserChanged(user) if user.user_id != self._roost.user_id:
                subject = user.user_id
            case StatusChanged() | Restored() | SignalsDropped():
                self._last_events.clear()
                return
            case _:
                return
        if self._last_events.get(subject) == value:
            self._wrong_events.append(f"the event {type(event).__name__} of {subject} has come again")
        self._last_events[subject] = value


def is_json(value: object) -> bool:
    return value is None or isinstance(value, str | int | float | list | dict)


def copy_of(value: Any) -> Any:
    """Takes all fields of a record, so a new one is compared without being named here."""
    if is_dataclass(value):
        return {each.name: copy_of(getattr(value, each.name)) for each in fields(value)}
    if isinstance(value, dict):
        return {key: copy_of(each) for key, each in value.items()}
    return [copy_of(each) for each in value] if isinstance(value, list | tuple) else value
