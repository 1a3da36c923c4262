"""Which frames about conversations and people the application is told of. Nodes may send each more than once."""

from dataclasses import replace

from .events import Change, ConversationChanged, ConversationLeft, Receipts, Signal, UserChanged
from .inbox import MAX_CONVERSATIONS
from .records import Conversation, ConversationSettings

MAX_REMEMBERED = 8 * MAX_CONVERSATIONS
DESCRIPTION = (
    *("name", "avatar", "description", "ttl", "visibility", "history", "slow_seconds", "members_add", "member_count"),
    *("silenced_until", "muted_until", "archived", "pinned", "cleared_to", "notify", "thread_unread", "scheduled"),
    "closed",
)
"""A change of one of these fields is news. The other counts change with every message."""


class ConversationNews:
    """Passes over a frame that says nothing new, so that each change gives one event."""

    def __init__(self) -> None:
        self._known: dict[tuple[str, ...], int] = {}
        """A number or a hash for each thing that was told. The one without a frame for longest is forgotten first."""

    def is_news(self, signal: Signal, me: str) -> bool:
        """Each current copy of the user's own profile passes, and `is_account_news` decides about it."""
        match signal:
            case ConversationChanged(told):
                if self._is_current("conversation", told.id, told.revision):
                    return self._has_changed(told)
                return self._brings_members_late(told)
            case ConversationLeft(id, settings):
                settings = settings or ConversationSettings(id=id, left=True)
                is_current = not settings.revision or self._is_current("conversation", id, settings.revision)
                return is_current and self._differs(("left", id), replace(settings, revision=0))
            case UserChanged(user):
                profile = replace(user, revision=0)
                is_current = self._is_current("user", user.user_id, user.revision)
                return is_current and (user.user_id == me or self._differs(("profile", user.user_id), profile))
            case Receipts(conversation_id=id, marks=[]):
                return self._differs(("counts", id), (signal.seq, signal.delivered, signal.read))
            case Receipts(conversation_id=id, marks=marks):
                moved = [mark for mark in marks if self._differs(("mark", id, mark["user_id"]), mark)]
                return bool(moved)
        return True

    def is_account_news(self, account: object) -> bool:
        """Whether the user's own account differs from what it was when this was last asked."""
        return self._differs(("account",), account)

    def fetched(self, copy: Conversation) -> bool:
        """Whether this copy is newer than the last that was fetched. It may stand for frames that still wait."""
        self.is_news(ConversationChanged(copy), "")
        return self._rises(("fetched", copy.id), copy.revision)

    def hands_over(self, copy: Conversation) -> bool:
        """Whether this copy differs from the last that the application was given. Several frames may lead to one."""
        return self._differs(("given", copy.id), (copy, copy.revision))

    def restored(self) -> None:
        """Revisions begin anew. A copy that was fetched from the restored cluster may have been given already."""
        self._known = {key: value for key, value in self._known.items() if key[0] == "given"}

    def came_late(self, told: Conversation) -> bool:
        """Whether only the members of this copy are current."""
        return told.revision == self._known.get(("late", told.id))

    def is_overtaken(self, told: Conversation) -> bool:
        return 0 < told.revision <= self._known.get(("fetched", told.id), 0)

    def read(self, id: str, seq: int) -> None:
        """This device has moved the read mark."""
        self._rises(("read", id), seq)

    def changed(self, change: Change, me: str) -> None:
        """After a return, leaving is news again, even if this device has missed the frame about the return."""
        id = change.conversation_id
        if me in change.removed:
            self._keep(("removed", id), change.seq)
        elif me in change.added and change.seq > self._known.pop(("removed", id), change.seq):
            self._known.pop(("left", id), None)

    def focused(self, id: str) -> None:
        """The application has put the conversation on screen, and needs its counts even if they are the same."""
        self._known.pop(("counts", id), None)

    def _has_changed(self, told: Conversation) -> bool:
        is_read = self._rises(("read", told.id), told.read_seq)
        is_described = self._differs(("description", told.id), [getattr(told, name) for name in DESCRIPTION])
        has_other_members = self._has_other_members(told)
        has_returned = self._known.pop(("left", told.id), None) is not None
        return has_returned or is_read or is_described or has_other_members

    def _has_other_members(self, told: Conversation) -> bool:
        roles = sorted((member.user_id, member.role) for member in told.members)
        is_current = bool(roles) and self._is_current("listed", told.id, told.revision)
        return is_current and self._differs(("members", told.id), roles)

    def _brings_members_late(self, told: Conversation) -> bool:
        """A copy without members may overtake the one that tells of a change of them."""
        if ("left", told.id) in self._known or not self._has_other_members(told):
            return False
        self._keep(("late", told.id), told.revision)
        return True

    def _is_current(self, kind: str, id: str, revision: int) -> bool:
        """Whether no later copy has come. A copy without a revision has revision 0."""
        self._rises((kind, id), revision)
        return revision == self._known[kind, id]

    def _rises(self, key: tuple[str, ...], number: int) -> bool:
        known = self._known.get(key, 0)
        self._keep(key, max(known, number))
        return number > known

    def _differs(self, key: tuple[str, ...], value: object) -> bool:
        known = self._known.get(key)
        self._keep(key, hash(repr(value)))
        return self._known[key] != known

    def _keep(self, key: tuple[str, ...], number: int) -> None:
        self._known.pop(key, None)
        self._known[key] = number
        if len(self._known) > MAX_REMEMBERED:
            del self._known[next(iter(self._known))]
