"""What else happens besides messages. `Roost.events` tells it."""

from dataclasses import dataclass, field
from typing import Any, Literal, Self, TypeAlias

from .actions import Status
from .buttons import Buttons
from .emoji import distinct, merged
from .frames import Frame, Json
from .records import Conversation, ConversationSettings, Message, Preview, Readable, Record, User, Visibility


@dataclass(frozen=True, kw_only=True)
class Change(Record):
    """A change of the message whose `seq` is `target`, or of the conversation itself."""

    kind: str
    """`edit`, `delete`, `pin`, `reactions`, `poll`, `pressed`, `members` or `conversation`. Ignore any other."""
    seq: int
    target: int | None = None
    conversation_id: str = ""
    sender_id: str = ""
    sent_at: float = 0
    type: str = "text"
    content: Json = None
    mentions: list[str] | None = None
    """Of `edit`: whom the message mentions from now on. None if that stays as it was."""
    done: bool = False
    """Of `edit`: it is the end of a streamed message."""
    interrupted: bool = False
    pinned: bool = False
    counts: dict[str, int] = field(default_factory=dict)
    users: list[dict[str, Any]] = field(default_factory=list)
    emoji: list[str] = field(default_factory=list)
    """Like `options`, it is empty in a node's changes: `users` tells who has chosen what."""
    option_counts: list[int] = field(default_factory=list)
    """Of `poll`: how many users have chosen each option. `users` has the `options` of those who have just voted."""
    closed: bool = False
    options: list[int] = field(default_factory=list)
    preview: Preview | None = None
    """Of `edit`: the preview, if the message keeps it."""
    buttons: Buttons | None = None
    same_text: bool = False
    """Of `edit`: only the preview or the buttons have changed."""
    button: str | None = None
    """Of `pressed`: the id of the button that `sender_id` has pressed."""
    thread: int | None = None
    """Of `edit` and `delete`: the root, if the target is a reply."""
    also_in_main: bool = False
    for_me: bool = False
    """Of `delete`: the user has deleted the message only for themselves."""
    expired: bool = False
    """Of `delete`: the message's time was up, so it leaves no placeholder."""
    added: list[str] = field(default_factory=list)
    removed: list[str] = field(default_factory=list)
    roles: dict[str, str] = field(default_factory=dict)
    """Of `members`, like `added` and `removed`: the new roles by user id."""
    changed: list[str] = field(default_factory=list)
    """Of `conversation`: which of the following fields it has changed. Empty if version 1.0 stored it."""
    name: str | None = None
    avatar: str | None = None
    ttl: int | None = None
    visibility: Visibility | None = None
    history: Readable | None = None
    slow_seconds: int | None = None
    closed: bool | None = None
    replaced: bool = False
    """From `history.timeline`: `name` and `avatar` were replaced since, and are unknown."""

    @classmethod
    def of(cls, frame: Frame) -> Self:
        counts = frame.get("counts", {})
        return super().of(
            frame
            | {
                # `for` is a keyword in Python.
                "for_me": frame.get("for") == "me",
                "counts": merged(counts) if isinstance(counts, dict) else {},
                "option_counts": counts if isinstance(counts, list) else [],
                "preview": Preview.maybe(frame.get("preview")),
                "buttons": Buttons.maybe(frame.get("buttons")),
                "users": [
                    user | {"emoji": distinct(user["emoji"])} if "emoji" in user else user
                    for user in frame.get("users", [])
                ],
                "emoji": distinct(frame.get("emoji", [])),
            }
        )


@dataclass(frozen=True)
class Reload:
    """More has happened in a conversation than `backlog` allows. Drop the messages that you keep of it."""

    conversation_id: str


@dataclass(frozen=True)
class Skipped:
    """Retention removed the messages from `first` to `last` before this device had them."""

    conversation_id: str
    first: int
    last: int


@dataclass(frozen=True)
class ConversationChanged:
    """A conversation is new, was read elsewhere, or has other members, settings, `thread_unread` or `scheduled`."""

    conversation: Conversation


@dataclass(frozen=True)
class ConversationLeft:
    """The user does not belong to it any more. It comes again, with `settings`, when they archive or clear it."""

    conversation_id: str
    settings: ConversationSettings | None = field(default=None, compare=False)

    @property
    def deleted(self) -> bool:
        """Whether the group was deleted for everybody. If so, drop it with all of its messages."""
        return self.settings is not None and self.settings.deleted


@dataclass(frozen=True)
class UserChanged:
    """The user, or somebody who shares a conversation with them, has another profile.

    The user's own also comes when their role, settings or blocks have changed.
    """

    user: User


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
    quiet: bool = False
    """They have paused notifications, or have quiet hours now."""


@dataclass(frozen=True)
class Growing:
    """All that a streamed message says so far. The `Message` follows when it has ended."""

    conversation_id: str
    seq: int
    text: str


@dataclass(frozen=True)
class StatusChanged:
    status: Status


@dataclass(frozen=True)
class Restored:
    """The cluster has gone back to a backup or a snapshot, so the seqs that you keep may belong to other messages."""


@dataclass(frozen=True)
class SignalsDropped:
    """More than 1,024 signals were waiting, so the oldest were dropped. Load again what you derive from them."""


Signal: TypeAlias = (
    Skipped
    | Reload
    | ConversationChanged
    | ConversationLeft
    | UserChanged
    | Typing
    | Receipts
    | Presence
    | Growing
    | StatusChanged
    | Restored
    | SignalsDropped
)
"""Told once, and only while connected."""

Event: TypeAlias = Message | Change | Signal


def signal_of(frame: Frame) -> Signal | None:
    """None for frames that this version does not know."""
    match frame:
        case {"op": "skipped", "conversation_id": id, "from": first, "to": last}:
            return Skipped(id, first, last)
        case {"op": "reload", "conversation_id": id, "n": _}:
            return Reload(id)
        case {"op": "conversation", "conversation": {"id": id, "cleared_to": _} as settings, "left": True}:
            return ConversationLeft(id, ConversationSettings.of({**settings, "left": True}))
        case {"op": "conversation", "conversation": {"id": id}, "left": True}:
            return ConversationLeft(id)
        case {"op": "conversation", "conversation": conversation}:
            return ConversationChanged(Conversation.of(conversation))
        case {"op": "user", "user": user}:
            return UserChanged(User.of(user))
        case {"op": "typing"}:
            return Typing.of(frame)
        case {"op": "receipts"}:
            return Receipts.of(frame)
        case {"op": "presence"}:
            return Presence.of(frame)
    return None
