"""What a session asks its connection to do. See session.py."""

from dataclasses import dataclass
from typing import Literal, TypeAlias

from .frames import Frame

Status: TypeAlias = Literal["idle", "connecting", "online", "offline", "signed_out", "replaced"]


@dataclass(frozen=True, slots=True)
class Authorize:
    """Find a token; another one if the last was `refused`."""

    refused: bool


@dataclass(frozen=True, slots=True)
class Renew:
    """Find another token while the session continues."""


@dataclass(frozen=True, slots=True)
class Dial:
    node: str


@dataclass(frozen=True, slots=True)
class DialSpare:
    """Dial a second connection beside one that has fallen silent."""

    node: str


@dataclass(frozen=True, slots=True)
class DropSpare:
    pass


@dataclass(frozen=True, slots=True)
class UseSpare:
    """Close the connection, and put the spare in its place."""


@dataclass(frozen=True, slots=True)
class HangUp:
    pass


@dataclass(frozen=True, slots=True)
class Write:
    frame: Frame


@dataclass(frozen=True, slots=True)
class Deliver:
    """Pass a frame on. `again`: a message or change that came before. It may be different now."""

    frame: Frame
    again: bool = False


@dataclass(frozen=True, slots=True)
class Report:
    """The status has changed. `retry_at` is when an `offline` client tries again."""

    status: Status
    retry_at: float | None = None


Action: TypeAlias = Authorize | Renew | Dial | DialSpare | DropSpare | UseSpare | HangUp | Write | Deliver | Report
