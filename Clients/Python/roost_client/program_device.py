"""The device of a program that has neither named one nor has a store to keep one in."""

import hashlib
import sys
from pathlib import Path

MAX_NUMBER = 32
"""The highest number of a device. By default, a user has no more devices than this."""

_claimed: set[tuple[str, str]] = set()
"""The users and devices of the open clients in this process."""


def _program_name() -> str:
    """The module that was started, or else its file. The folder is left out, because it may change with a release."""
    spec = getattr(sys.modules.get("__main__"), "__spec__", None)
    return str(spec.name) if spec else Path(sys.argv[0] if sys.argv else "").name


class ProgramDevice:
    """Its id comes from the program's name, so each run is the same device and gets what was sent since the last one.

    A run that has not asked for messages steps aside to the next number for a newer run, so such runs can overlap.
    """

    def __init__(self) -> None:
        # Other users see the id, so the name is hashed.
        self._prefix = "py-" + hashlib.sha256(_program_name().encode(errors="replace")).hexdigest()[:8]
        self._number = 0
        self._claim = ("", "")
        self.is_listening = False
        """Whether the program has asked for messages or events."""

    def claim(self, user_id: str) -> str:
        """Returns a device that no other client of this user has in this process, and holds it until `release`."""
        self.release()
        while (claim := (user_id, f"{self._prefix}-{self._number}")) in _claimed:
            self._number += 1
        self._claim = claim
        _claimed.add(claim)
        return claim[1]

    def release(self) -> None:
        _claimed.discard(self._claim)
        self._claim = ("", "")

    def step_aside(self) -> bool:
        """Another run has taken the device. Returns whether this run goes on as another one.

        A run that listens does not, because both would handle every message, and its next run would handle them again.
        """
        if self.is_listening or self._number >= MAX_NUMBER:
            return False
        self._number += 1
        return True
