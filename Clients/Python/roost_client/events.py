"""What else happens besides messages. `Roost.events` tells it."""

from dataclasses import dataclass, field
from typing import Any, Literal, Self, TypeAlias

from .actions import Status
from .frames import Frame, Json
from .records import Conversation, Message, Record


@dataclass(frozen=True, kw_only=True)
class Change(Record):
    """A change of the message whose `seq` is `target`, or of the conversation itself."""

    kind: str
    """`edit`, `delete`, `pin`, `reactions`, `members` or `conversation`. Ignore those that you don't know."""
    seq: int
    target: int | None = None
    conversation_id: str = ""
    sender_id: str = ""
    sent_at: float = 0
    type: str = "text"
    content: Json = None
    pinned: bool = False
    counts: dict[str, int] = field(default_factory=dict)
    users: list[dict[str, Any]] = field(default_factory=list)
    emoji: list[str] = field(default_factory=list)
    """Of `react`, which is what the user chose themselves on this device."""
    for_me: bool = False
    """Of `delete`: the user has deleted the message only for themselves."""
    added: list[str] = field(default_factory=list)
    removed: list[str] = field(default_factory=list)
    roles: dict[str, str] = field(default_factory=dict)
    """Of `members`, like `added` and `removed`: the new roles by user id."""
    name: str | None = None
    avatar: str | None = None

    @classmethod
    def of(cls, frame: Frame) -> Self:
        # `for` is a keyword in Python.
        return super().of({**frame, "for_me": frame.get("for") == "me"})


@dataclass(frozen=True)
class Skipped:
    """Retention removed the messages from `first` to `last` before this device had them."""

    conversation_id: str
    first: int
    last: int


@dataclass(frozen=True)
class ConversationChanged:
    """A conversation is new, or its name, members or settings have changed."""

    conversation: Conversation


@dataclass(frozen=True)
class ConversationLeft:
    """The user does not belong to it any more."""

    conversation_id: str


@dataclass(frozen=True, kw_only=True)
class Typing(Record):
    """All others who are typing. Forget the list after 8 s without news."""

    conversation_id: str
    user_ids: list[str]
    count: int


@dataclass(frozen=True, kw_only=True)
class Receipts(Record):
    """How far members have come: `marks` with `user_id`, `delivered` and `read`. In large groups instead how many have
    received and read the message `seq`.
    """

    conversation_id: str
    marks: list[dict[str, Any]] = field(default_factory=list)
    seq: int | None = None
    delivered: int | None = None
    read: int | None = None


@dataclass(frozen=True, kw_only=True)
class Presence(Record):
    """Somebody whom `Roost.watch` named has come or gone."""

    user_id: str
    status: Literal["online", "offline"]
    last_seen: float | None = None


@dataclass(frozen=True)
class StatusChanged:
    status: Status


Signal: TypeAlias = Skipped | ConversationChanged | ConversationLeft | Typing | Receipts | Presence | StatusChanged
"""Told once, and only while connected."""

Event: TypeAlias = Message | Change | Signal


def signal_of(frame: Frame) -> Signal | None:
    """None for frames that this version does not know."""
    match frame:
        case {"op": "skipped", "conversation_id": id, "from": first, "to": last}:
            return Skipped(id, first, last)
        case {"op": "conversation", "conversation": {"id": id}, "left": True}:
            return ConversationLeft(id)
        case {"op": "conversation", "conversation": conversation}:
            return ConversationChanged(Conversation.of(conversation))
        case {"op": "typing"}:
            return Typing.of(frame)
        case {"op": "receipts"}:
            return Receipts.of(frame)
        case {"op": "presence"}:
            return Presence.of(frame)
    return None
