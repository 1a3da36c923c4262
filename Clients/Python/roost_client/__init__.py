"""A client for Roost. Begin with `connect`."""

from .errors import Closed, Disconnected, Replaced, RoostError, SignedOut, Unreachable
from .events import (
    Change,
    ConversationChanged,
    ConversationLeft,
    Event,
    Presence,
    Receipts,
    Skipped,
    StatusChanged,
    Typing,
)
from .message_changes import changed
from .records import Attachment, Conversation, Device, LastOnline, Me, Member, Message, Reaction, Receipt, Settings, User
from .roost import Roost, connect

__all__ = [
    "Attachment",
    "Change",
    "Closed",
    "Conversation",
    "ConversationChanged",
    "ConversationLeft",
    "Device",
    "Disconnected",
    "Event",
    "LastOnline",
    "Me",
    "Member",
    "Message",
    "Presence",
    "Reaction",
    "Receipt",
    "Receipts",
    "Replaced",
    "Roost",
    "RoostError",
    "Settings",
    "SignedOut",
    "Skipped",
    "StatusChanged",
    "Typing",
    "Unreachable",
    "User",
    "changed",
    "connect",
]
