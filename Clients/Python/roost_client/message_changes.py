"""What a message is after a change."""

from collections import Counter
from dataclasses import replace

from . import polls
from .events import Change
from .previews import kept_preview
from .records import Message


def changed(message: Message, change: Change, me: str) -> Message:
    """The message after a change. `me` is the user's own id, by which their reactions and votes are recognised.

    Changes may arrive in any order and more than once: of each kind the newest counts, and a deleted message stays
    deleted. One that is deleted because it has expired is `hidden`.
    """
    if change.kind in polls.KINDS:
        return polls.with_poll_change(message, change, me)
    has_expired = message.expires_at is not None and change.sent_at >= message.expires_at
    if change.for_me or (change.kind == "delete" and (change.expired or has_expired)):
        return replace(tombstone(message), hidden=True)
    if message.deleted or change.seq <= message.changed_at.get(change.kind, 0):
        return message
    later = replace(message, changed_at={**message.changed_at, change.kind: change.seq})
    match change.kind:
        case "edit" if change.sent_at >= (message.edited_at or 0):
            return _edited(later, change)
        case "delete":
            return tombstone(message)
        case "pin":
            return replace(later, pinned=change.pinned)
        case "react":
            return _with_choice(later, change)
        case "reactions":
            return _with_counts(later, change, me)
    return message


def _edited(message: Message, edit: Change) -> Message:
    mentions = message.mentions if edit.mentions is None else edit.mentions
    # Only the frames of a node have a sender.
    preview = edit.preview if edit.sender_id else kept_preview(message.preview, edit.content)
    message = replace(message, streaming=False, done=edit.done, interrupted=edit.interrupted, preview=preview)
    return replace(message, type=edit.type, content=edit.content, mentions=mentions, edited_at=edit.sent_at, excerpt=[])


def tombstone(message: Message) -> Message:
    """What is left of a deleted message."""
    return Message(
        id=message.id,
        conversation_id=message.conversation_id,
        seq=message.seq,
        sender_id=message.sender_id,
        sent_at=message.sent_at,
        number=message.number,
        type="deleted",
        deleted=True,
        thread=message.thread,
        also_in_main=message.also_in_main,
        reply_to=message.reply_to if message.thread else None,
        replies=message.replies,
    )


def _with_choice(message: Message, change: Change) -> Message:
    """The user's own choice. Counts of the server that are newer include it already."""
    counted = _counted(message)
    counts = _adjusted(message.reactions, without=message.my_reactions, plus=counted)
    if change.seq <= message.changed_at.get("reactions", 0):
        counted = change.emoji
    return _with_reactions(message, counts, counted, change.emoji)


def _with_counts(message: Message, change: Change, me: str) -> Message:
    """New counts, which include what everybody had chosen by then. The user's own choice may be newer."""
    told = next((user["emoji"] for user in change.users if user["user_id"] == me), None)
    is_overtaken = change.seq < message.changed_at.get("react", 0)
    mine = message.my_reactions
    if told is not None and not is_overtaken:
        # Choices that a node has stored together share this seq, and their answers may come later.
        mine, message = told, replace(message, changed_at={**message.changed_at, "react": change.seq})
    known = _counted(message) if is_overtaken else mine
    counted = known if told is None else told
    return _with_reactions(message, change.counts, counted, mine)


def _counted(message: Message) -> list[str]:
    return message.my_reactions if message.counted is None else message.counted


def _with_reactions(message: Message, counts: dict[str, int], counted: list[str], mine: list[str]) -> Message:
    shown = _adjusted(counts, without=counted, plus=mine)
    return replace(message, reactions=shown, my_reactions=mine, counted=counted)


def _adjusted(counts: dict[str, int], *, without: list[str], plus: list[str]) -> dict[str, int]:
    adjusted = Counter(counts)
    adjusted.subtract(without)
    adjusted.update(plus)
    return dict(+adjusted)
