"""The buttons below a message."""

from dataclasses import asdict, dataclass, field
from typing import Literal, Self

from .frames import Frame


@dataclass(frozen=True)
class Button:
    """It has either an `id`, with which it is pressed, or a `url`, which it opens."""

    label: str
    id: str | None = None
    url: str | None = None
    style: Literal["primary", "danger"] | None = None


@dataclass(frozen=True)
class Buttons:
    items: list[Button]
    once: bool = False
    """Only the first press counts."""
    users: list[str] = field(default_factory=list)
    """Who may press, by id or username. If it is empty, every member may."""
    pressed: dict[str, str] | None = None
    """The `button` and the `user_id` of the press that has won."""

    @classmethod
    def maybe(cls, frame: Frame | None) -> Self | None:
        if not frame:
            return None
        items = [Button(each["label"], each.get("id"), each.get("url"), each.get("style")) for each in frame["items"]]
        return cls(items, frame["once"], frame["for"], frame.get("pressed"))

    def frame(self) -> Frame:
        return {"items": [asdict(item) for item in self.items], "once": self.once, "for": self.users}
