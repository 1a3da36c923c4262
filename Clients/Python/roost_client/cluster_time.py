"""The cluster's time, and up to which time a device has everything. Neither depends on the device's clock."""

import math
from typing import Literal, TypeAlias

from .frames import Frame

Start: TypeAlias = Literal["now", "all"]

NOW_BEGINS = 10.0
"""How long before its `welcome` a device begins that asks for `now`."""
LATE = 60.0
"""How much later than a newer message another one may arrive."""


class Clock:
    """Counts on from the last time that a node has told. `now` is in seconds of a clock that nobody sets."""

    def __init__(self) -> None:
        self._offset = -math.inf

    def received(self, frame: Frame, now: float) -> None:
        if frame["op"] == "welcome" and "time" in frame:
            self._offset = frame["time"] - now
        elif "sent_at" in frame:
            # It is that late at least.
            self._offset = max(self._offset, frame["sent_at"] - now)

    def at(self, now: float) -> float:
        """UNIX seconds; minus infinity before a node has told anything."""
        return now + self._offset


class Bookmark:
    """Where a device continues if the cluster has forgotten it. Store `since` when it changes."""

    def __init__(self, wanted: Start, *, is_known: bool, since: float | None, newest: float | None) -> None:
        self._wanted = wanted
        self._is_known = is_known
        """The device has had a session."""
        self.since = since
        """Everything that was sent before is handled."""
        self._newest = newest
        """The latest `sent_at` in a store that has no `since`, because it was used with nodes of version 1.0."""
        self._welcomed_at = -math.inf
        self._is_caught_up = False
        self._arrived_to = -math.inf

    @property
    def start(self) -> str:
        """For the address of a session."""
        if self.since is not None:
            return str(self.since)
        if self._wanted == "all" or not self._is_known:
            return self._wanted
        return str(max(0, (self._newest or 0) - LATE))

    def received(self, frame: Frame) -> None:
        match frame["op"]:
            case "welcome":
                if self.start == "now" and "time" in frame:
                    self.since = frame["time"] - NOW_BEGINS
                self._is_known = True
                self._is_caught_up = False
                self._welcomed_at = frame.get("time", -math.inf)
            case "caught_up" if not frame.get("incomplete"):
                self._is_caught_up = True
                self._arrived_to = max(self._arrived_to, self._welcomed_at)
            case "message" | "changed" if self._is_caught_up:
                self._arrived_to = max(self._arrived_to, frame["sent_at"])

    def advance(self, oldest_unhandled: float) -> None:
        """Call it after `caught_up`, and whenever something was handled."""
        since = min(self._arrived_to, oldest_unhandled) - LATE
        if since > (self.since or 0):
            self.since = since
