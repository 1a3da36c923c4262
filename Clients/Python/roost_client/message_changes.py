"""What a message is after a change, for programs that keep messages. The library itself takes the nodes' copies."""

from dataclasses import replace
from typing import Any

from .events import Change
from .records import Message, tombstone


def changed(message: Message, change: Change, me: str) -> Message:
    """The message after a change. `me` is the user's own id, by which their reactions and votes are recognised.

    Changes may arrive in any order and more than once: of each kind the newest counts, and a deleted message stays
    deleted. One that is deleted because it has expired is `hidden`.
    """
    has_expired = message.expires_at is not None and change.sent_at >= message.expires_at
    if change.for_me or (change.kind == "delete" and (change.expired or has_expired)):
        return replace(tombstone(message), hidden=True)
    if message.deleted or change.seq <= max(message.revision, message.changed_at.get(change.kind, 0)):
        return message
    later = replace(message, changed_at={**message.changed_at, change.kind: change.seq})
    own: dict[str, Any] = next((user for user in change.users if user["user_id"] == me), {})
    match change.kind:
        case "edit" if change.sent_at >= (message.edited_at or 0):
            told = {name: getattr(change, name) for name in ("type", "content", "done", "interrupted", "preview")}
            told["buttons"] = change.buttons
            mentions = message.mentions if change.mentions is None else change.mentions
            edited_at = message.edited_at if change.same_text else change.sent_at
            return replace(later, **told, mentions=mentions, streaming=False, edited_at=edited_at, excerpt=[])
        case "delete":
            return tombstone(message)
        case "pin":
            return replace(later, pinned=change.pinned)
        case "reactions":
            return replace(later, reactions=change.counts, my_reactions=own.get("emoji", message.my_reactions))
        case "pressed" if message.buttons and message.buttons.once:
            pressed = {"button": change.button or "", "user_id": change.sender_id}
            return replace(later, buttons=replace(message.buttons, pressed=pressed))
        case "poll" if message.poll:
            poll = replace(message.poll, counts=change.option_counts, closed=message.poll.closed or change.closed)
            return replace(later, poll=poll, my_votes=own.get("options", message.my_votes))
    return message
