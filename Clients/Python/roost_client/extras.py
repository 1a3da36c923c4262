"""The optional parts of a message that is sent or scheduled."""

from dataclasses import asdict
from typing import Any, TypedDict

from .buttons import Buttons
from .frames import Frame
from .records import Attachment, Poll, Preview


class Extras(TypedDict, total=False):
    """What a message may have besides its content."""

    type: str
    reply_to: int
    """The `seq` of the message that this one quotes."""
    thread: int | None
    """The `seq` of the message in whose thread this one is a reply."""
    also_in_main: bool
    poll: Poll
    """The content is its question."""
    preview: Preview | None
    """From `Roost.preview`."""
    buttons: Buttons
    mentions: list[str]
    attachments: list[Attachment]
    """From `files.upload`, or from another message to forward them."""
    silent: bool
    forwarded: bool
    traceparent: str
    """W3C Trace Context. If it is sampled, the nodes log what they do with the message."""
    ttl: int
    meta: dict[str, Any]


def with_extras(message: Frame, extras: Extras) -> Frame:
    """Returns the fields of a `send` frame. The extras replace those that the message has."""
    fields: Frame = {**message, **extras}
    if "attachments" in extras:
        fields["attachments"] = [asdict(each) for each in extras["attachments"]]
    if poll := extras.get("poll"):
        fields["poll"] = {"options": poll.options, "multiple": poll.multiple}
    if preview := extras.get("preview"):
        fields["preview"] = asdict(preview)
    if "buttons" in extras:
        fields["buttons"] = extras["buttons"].frame()
    for name in "poll", "preview":
        if not fields.get(name):
            fields.pop(name, None)
    if fields.get("thread") is None:
        fields.pop("thread", None)
        fields.pop("also_in_main", None)
    return fields
