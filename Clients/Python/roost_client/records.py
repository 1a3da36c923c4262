"""What the cluster tells, as immutable values.

Fields have the names of docs/reference/client-protocol.md. Times are UNIX seconds, as of `time.time()`.
"""

from collections.abc import AsyncIterable, Awaitable, Callable
from dataclasses import dataclass, field, fields
from typing import Any, Literal, Self, TypeAlias, TypedDict

from .buttons import Buttons
from .emoji import distinct, merged
from .errors import RoostError
from .frames import Frame, Json

UPLOAD = "upload:"

Role: TypeAlias = Literal["owner", "admin", "member"]
Visibility: TypeAlias = Literal["private", "open"]
"""An open conversation is in the directory, and anybody may join it."""
Readable: TypeAlias = Literal["joined", "all"]
"""With `all`, members may read what was sent before they joined."""
NotifyLevel: TypeAlias = Literal["all", "mentions"]
"""With `mentions`, only direct messages, mentions, replies in followed threads and reminders notify the user."""


@dataclass(frozen=True)
class Record:
    """A value that is made of a JSON object."""

    @classmethod
    def of(cls, frame: Frame) -> Self:
        """Ignores fields that this version does not know: a newer server may have more."""
        known = {each.name for each in fields(cls)}
        return cls(**{name: value for name, value in frame.items() if name in known})

    @classmethod
    def maybe(cls, frame: Frame | None) -> Self | None:
        """Like `of`, for a field that may be missing."""
        return cls.of(frame) if frame else None


class UserStatus(TypedDict, total=False):
    """A few words beside a user's name. Nodes leave it out from `until` on."""

    emoji: str | None
    text: str | None
    until: float | None


QuietRange = TypedDict("QuietRange", {"days": list[str], "from": str, "to": str})
"""Days are `mon` to `sun`, and times are like `18:00`. It belongs to the day on which it begins."""


class QuietHours(TypedDict):
    zone: str
    """Such as `Europe/Berlin`."""
    ranges: list[QuietRange]


@dataclass(frozen=True, kw_only=True)
class User(Record):
    user_id: str
    username: str
    name: str | None = None
    avatar: str | None = None
    about: str | None = None
    bot: bool = False
    """An operator or an API key has marked the account as that of a program."""
    guest: bool = False
    """They have only the conversations that they were put into."""
    disabled: bool = False
    status: UserStatus | None = field(default=None, hash=False)
    deleted: bool = False
    revision: int = field(default=0, compare=False)

    @property
    def display_name(self) -> str:
        return "Deleted account" if self.deleted else self.name or self.username


@dataclass(frozen=True, kw_only=True)
class Me(User):
    meta: Json = None
    role: str = "user"
    has_password: bool = True
    totp: bool = False
    """The account has a second factor."""
    recovery_codes_left: int = 0
    hide_receipts: bool = False
    quiet: bool = False
    """Nothing is pushed and no call rings now, because of one of the following."""
    quiet_until: float | None = None
    quiet_hours: QuietHours | None = field(default=None, hash=False)
    notify: NotifyLevel = "all"


@dataclass(frozen=True, kw_only=True)
class Member(User):
    role: Role = "member"
    delivered_seq: int = 0
    read_seq: int = 0
    missed: list[dict[str, int]] = field(default_factory=list, hash=False)
    """The runs of seqs, `from` one `to` another, that were not sent to them. The marks say nothing about these."""


@dataclass(frozen=True, kw_only=True)
class Attachment(Record):
    """A file of a message. `files.download` gives its bytes."""

    file_id: str
    name: str
    """As the sender gave it: do not use it as a path."""
    type: str
    size: int
    width: int | None = None
    height: int | None = None
    preview: str | None = field(default=None, repr=False)
    duration: float | None = None
    """Of audio or video, in seconds."""
    waveform: list[int] | None = field(default=None, repr=False, hash=False)
    """How loud it is over time. Scale the numbers to the largest."""

    @property
    def avatar(self) -> str:
        """The `avatar` that makes this image the photo of the user or of a conversation."""
        return UPLOAD + self.file_id


@dataclass(frozen=True)
class Poll(Record):
    """The options of a message that asks a question. To send one, give 2 to 12 `options`."""

    options: list[str]
    multiple: bool = False
    """Whether one may choose several options."""
    closed: bool = False
    counts: list[int] = field(default_factory=list)
    """How many users have chosen each option."""

    @classmethod
    def of(cls, frame: Frame) -> Self:
        return super().of({"counts": [0] * len(frame["options"])} | frame)


@dataclass(frozen=True, kw_only=True)
class Replies(Record):
    """What the root of a thread shows of its replies. `with_reply` adds one that arrives."""

    count: int = 0
    last_seq: int = 0
    last_at: float = 0
    user_ids: list[str] = field(default_factory=list)
    """The latest five senders, latest first."""
    counted_to: int | None = field(default=None, repr=False, compare=False)
    """Up to this `seq` all replies are in the numbers, and above it those in `added`. None stands for `last_seq`."""
    added: list[tuple[int, str]] = field(default_factory=list, repr=False, compare=False)


@dataclass(frozen=True, kw_only=True)
class Preview(Record):
    """The card that a message shows for a link."""

    url: str
    site: str = ""
    """The host of `url`. It is the only part that a sender cannot choose, so always show it."""
    title: str | None = None
    description: str | None = None
    file_id: str | None = None
    """A picture. `files.download` gives its bytes."""


@dataclass(frozen=True, kw_only=True)
class Call(Record):
    """What the message of a voice or video call says about it. Only the server can write one."""

    outcome: Literal["answered", "missed", "declined", "busy"]
    video: bool = False
    duration: int = 0
    """Whole seconds. It is 0 unless the call was answered."""
    failed: bool = False
    """It was answered, but never connected. Its outcome is `missed`."""


@dataclass(frozen=True, kw_only=True)
class Message(Record):
    """A message as it was when it was sent or read. `changed` applies what happened to it since."""

    id: str
    conversation_id: str
    seq: int
    """Its place in the conversation."""
    sender_id: str
    sent_at: float
    type: str = "text"
    content: Json = None
    number: int | None = None
    reply_to: int | None = None
    mentions: list[str] = field(default_factory=list)
    attachments: list[Attachment] = field(default_factory=list)
    silent: bool = False
    forwarded: bool = False
    streaming: bool = False
    """It is still being written, and its content is ''. Only history and lists give such a message."""
    done: bool = False
    """It was streamed, and `edited_at` is when it ended. With `interrupted`, the rest of its text is missing."""
    interrupted: bool = False
    meta: dict[str, Any] | None = None
    edited_at: float | None = None
    expires_at: float | None = None
    deleted: bool = False
    hidden: bool = False
    """Show no placeholder: the user has deleted it for themselves, or it has expired."""
    pinned: bool = False
    reactions: dict[str, int] = field(default_factory=dict)
    """How often each emoji was chosen, by all users together."""
    my_reactions: list[str] = field(default_factory=list)
    counted: list[str] | None = field(default=None, repr=False)
    """Like `counted_votes`, it is always None: a node's counts include the user's own choice."""
    thread: int | None = None
    """The `seq` of its thread's root, if it is a reply."""
    also_in_main: bool = False
    replies: Replies | None = None
    """None unless it is the root of a thread."""
    poll: Poll | None = None
    my_votes: list[int] = field(default_factory=list)
    """The indexes of the options that the user has chosen."""
    counted_votes: list[int] | None = field(default=None, repr=False)
    preview: Preview | None = None
    buttons: Buttons | None = None
    agent: str | None = None
    """The name of the agent that has sent it for its sender."""
    scheduled: bool = False
    """Its sender has scheduled it. In the conversation with oneself, it is a reminder."""
    call: Call | None = None
    """None unless it is the message of a call. Its `text` says the same in English."""
    changed_at: dict[str, int] = field(default_factory=dict, repr=False)
    """The `seq` of the newest change of each kind that is in here."""
    excerpt: list[str] = field(default_factory=list, compare=False)
    """From `history.search`: the passage around the first match, in pieces. Those at odd indexes are the matches."""
    revision: int = field(default=0, compare=False)
    """Of two copies, the one with the higher revision is right. It is 0 unless a node has given this one."""

    @classmethod
    def of(cls, frame: Frame) -> Self:
        return super().of(
            frame
            | {
                "hidden": frame.get("hidden") or bool(frame.get("deleted") and frame.get("expires_at")),
                "attachments": [Attachment.of(each) for each in frame.get("attachments", [])],
                "reactions": merged(frame.get("reactions", {})),
                "my_reactions": distinct(frame.get("my_reactions", [])),
                "reply_to": frame.get("reply_to") or frame.get("thread"),
                "replies": Replies.maybe(frame.get("replies")),
                "poll": Poll.maybe(frame.get("poll")),
                "preview": Preview.maybe(frame.get("preview")),
                "buttons": Buttons.maybe(frame.get("buttons")),
                "call": Call.maybe(frame.get("call")),
            }
        )

    @property
    def in_main(self) -> bool:
        """Whether the main line shows it."""
        return self.thread is None or self.also_in_main

    @property
    def text(self) -> str:
        """The content if it is a text, otherwise ''."""
        return self.content if isinstance(self.content, str) else ""


def tombstone(message: Message) -> Message:
    """What is left of a deleted message."""
    names = "id", "conversation_id", "seq", "sender_id", "sent_at", "number", "thread", "also_in_main", "replies"
    kept = {name: getattr(message, name) for name in (*names, "revision")}
    return Message(**kept, type="deleted", deleted=True, reply_to=message.reply_to if message.thread else None)


Stream: TypeAlias = Callable[..., Awaitable[Message]]


class Streamable:
    """Lets a record reach the client that has loaded it. That is not a field, so it is neither compared nor copied."""

    __slots__ = ("_stream",)
    id: str

    def of_client(self, stream: Stream) -> Self:
        object.__setattr__(self, "_stream", stream)
        return self

    def __getstate__(self) -> dict[str, Any]:
        return vars(self)

    async def stream(self, pieces: AsyncIterable[str], **options: Any) -> Message:
        """`Roost.stream` to this conversation."""
        stream: Stream | None = getattr(self, "_stream", None)
        if stream is None:
            raise RoostError("closed", "this copy of a conversation has no client: call roost.stream(chat.id, pieces)")
        return await stream(self.id, pieces, **options)


@dataclass(frozen=True, kw_only=True)
class ScheduledSummary(Record):
    """How many scheduled messages the user has in a conversation. Load them again when this value changes."""

    waiting: int = 0
    failed: int = 0
    changed_at: float = 0


@dataclass(frozen=True, kw_only=True)
class Conversation(Record, Streamable):
    id: str
    type: Literal["direct", "group", "channel", "self"]
    name: str | None = None
    avatar: str | None = None
    description: str | None = None
    """What a group or channel is about."""
    ttl: int | None = None
    visibility: Visibility = "private"
    history: Readable = "joined"
    slow_seconds: int = 0
    """How long plain members wait between two messages."""
    members_add: bool = False
    closed: bool = False
    """It can be read, but takes no message, change or new member."""
    group_chat: bool = False
    """A private group of at most nine people without a name. It notifies as a direct chat does."""
    silenced_until: float | None = None
    """Until when the user may not send, edit, react or pin. It may be past."""
    created_at: str = ""
    last_seq: int = 0
    member_count: int = 0
    members: list[Member] = field(default_factory=list)
    """At most 100 of them: `conversations.members` has all."""
    muted_until: float | None = None
    archived: bool = False
    pinned: bool = False
    cleared_to: int = 0
    """The user has cleared the messages up to this `seq`. Remove those that you have kept."""
    read_seq: int = 0
    unread: int = 0
    """Like `mentions`, without deleted and expired messages. No event tells that it has fallen: ask again."""
    mentions: int = 0
    thread_unread: int = 0
    """Unread replies in the threads that the user follows. `unread` and `mentions` count only the main line."""
    thread_mentions: int = 0
    total_unread: int = 0
    """The main line and the followed threads together, with each message counted once."""
    priority_unread: int = 0
    """In a group or channel, the part of `total_unread` that counts under the level `mentions`."""
    notify: NotifyLevel | None = None
    """None if it follows the account's level."""
    scheduled: ScheduledSummary | None = None
    last_message: Message | None = None
    active_at: float | None = None
    """Its place in the list: when the last message was sent, even if that has expired or was cleared since."""
    delivered_to_all: int | None = None
    """In a lean list: the `seq` of the user's own last message once all members have it, until all have read it."""
    read_by_all: int | None = None
    """In a lean list: that `seq` once all members have read it."""
    left: bool = False
    """From `conversations.update_own`: the user is no longer a member, so only `id` and their settings are known."""
    revision: int = field(default=0, compare=False)

    @classmethod
    def of(cls, frame: Frame) -> Self:
        last = frame.get("last_message")
        return super().of(
            frame
            | {
                "members": [Member.of(member) for member in frame.get("members", [])],
                "last_message": Message.of(last) if last else None,
                "scheduled": ScheduledSummary.maybe(frame.get("scheduled")),
            }
        )

    def badge(self, account_level: NotifyLevel) -> int:
        """What it adds to a badge unless it is muted or archived. Pass the `notify` of `account.me`."""
        usual = "all" if self.group_chat else account_level
        counts_all = self.type in ("direct", "self") or (self.notify or usual) != "mentions"
        return self.total_unread if counts_all else self.priority_unread


@dataclass(frozen=True, kw_only=True)
class ConversationSettings(Record):
    """The user's own settings for a conversation. They remain when the user leaves it."""

    id: str
    left: bool = False
    deleted: bool = False
    """The group was deleted for everybody."""
    notify: NotifyLevel | None = None
    muted_until: float | None = None
    archived: bool = False
    pinned: bool = False
    cleared_to: int = 0
    revision: int = field(default=0, compare=False)


@dataclass(frozen=True, kw_only=True)
class Listing(Record):
    """A group or channel as those see it who are not in it."""

    id: str
    type: Literal["group", "channel"]
    name: str | None = None
    avatar: str | None = None
    description: str | None = None
    member_count: int


@dataclass(frozen=True, kw_only=True)
class Invite(Record):
    id: str
    created_at: float
    expires_at: float | None = None
    max_uses: int | None = None
    uses: int = 0
    code: str = field(default="", repr=False, compare=False)
    """Like `link`, empty except from `invites.create`."""
    link: str = field(default="", repr=False, compare=False)


@dataclass(frozen=True, kw_only=True)
class Restriction(User):
    """Somebody who is banned from a conversation, or silenced in it."""

    banned: bool = False
    silenced_until: float | None = None


@dataclass(frozen=True, kw_only=True)
class Device(Record):
    device_id: str
    created_at: str
    status: Literal["online", "offline"]
    signed_in: bool = True
    """False once it has signed out, or its token has ended."""
    node_id: str | None = None
    last_online: str | None = None


@dataclass(frozen=True, kw_only=True)
class Settings(Record):
    hide_last_seen: bool = False
    """Others are not told when the user was last online."""
    reachable_by: Literal["everyone", "contacts", "nobody"] = "everyone"
    """Who may start a direct conversation with the user, or add them to a group."""


@dataclass(frozen=True, kw_only=True)
class Receipt(User):
    """Somebody who has received a message."""

    read: bool


@dataclass(frozen=True, kw_only=True)
class Reaction(User):
    emoji: list[str]

    @classmethod
    def of(cls, frame: Frame) -> Self:
        return super().of(frame | {"emoji": distinct(frame["emoji"])})


@dataclass(frozen=True, kw_only=True)
class Vote(User):
    options: list[int]
    """The indexes of the options that they have chosen."""


@dataclass(frozen=True, kw_only=True)
class LastOnline(Record):
    status: Literal["online", "offline"]
    last_online: str | None = None
    """None if it is unknown or hidden."""
