"""When to connect again."""

from collections.abc import Callable

LEAST = 0.2
MOST = 10.0


class Backoff:
    """Draws delays at random, so that clients which lost the same node do not all return at once."""

    def __init__(self, random: Callable[[], float]) -> None:
        self._random = random
        self.failures = 0

    def next(self, told_to_wait: float = 0) -> float:
        """The delay after one more failure. If the server said how long to wait, at least that long."""
        ceiling = min(MOST, LEAST * 2 ** min(self.failures, 16))
        self.failures += 1
        if told_to_wait > 0:
            return self.between(told_to_wait, told_to_wait * 1.5)
        return self.between(LEAST / 4, ceiling)

    def succeeded(self) -> None:
        self.failures = 0

    def between(self, low: float, high: float) -> float:
        return low + self._random() * (high - low)
