"""What an operation has cost at both sizes, and which rules that breaks."""

from dataclasses import asdict, dataclass, field
from typing import Any

from meter import Cost

MAX_TURN_MS = 50
MAX_RATIO = 2
MAX_GROWING_RATIO = 14
MAX_TIMES_ALIKE = 5
"""How many times as much an operation may cost as another that reads the same data."""
HEADING = " ratio  small ms  large ms      of turn ms"


@dataclass
class Growth:
    """The least CPU time of one process in all runs, since other work only adds to it."""

    process: str
    noise_ms: float
    """The ratio is taken to at least this time, because shorter ones vary too much."""
    small_ms: float = 0
    large_ms: float = 0

    @property
    def ratio(self) -> float:
        return self.large_ms / max(self.small_ms, self.noise_ms)


@dataclass
class Result:
    label: str
    grows: str
    node: Growth = field(default_factory=lambda: Growth("node", noise_ms=3))
    command: Growth = field(default_factory=lambda: Growth("command", noise_ms=40))
    turn_ms: float = 0
    error: str = ""

    def record(self, runs: list[list[Cost]]) -> None:
        """Each run has the cost in the small team, and that in the large one."""
        self.node.small_ms = min(small.cpu_ms for small, _ in runs)
        self.node.large_ms = min(large.cpu_ms for _, large in runs)
        self.command.small_ms = min(small.command_cpu_ms for small, _ in runs)
        self.command.large_ms = min(large.command_cpu_ms for _, large in runs)
        self.turn_ms = max(cost.turn_ms for run in runs for cost in run)
        if any(cost.is_cut_off for run in runs for cost in run):
            self.error = "TIMED OUT, so it costs more"

    def compare(self, alike: "Result") -> None:
        if not self.error and not alike.error and self.total_ms > MAX_TIMES_ALIKE * alike.total_ms:
            self.error = f"COSTS {self.total_ms / alike.total_ms:.0f} times as much as {alike.label}"

    @property
    def total_ms(self) -> float:
        return self.node.large_ms + self.command.large_ms

    @property
    def worst(self) -> Growth:
        """A process with under a tenth of the work is not judged, because an idle node uses that much meanwhile."""
        judged = [each for each in (self.node, self.command) if each.large_ms >= self.total_ms / 10]
        return max(judged, key=lambda growth: growth.ratio)

    @property
    def max_ratio(self) -> float:
        return MAX_GROWING_RATIO if self.grows else MAX_RATIO

    @property
    def excess(self) -> float:
        """The ratio as a multiple of the highest that is allowed."""
        return self.worst.ratio / self.max_ratio

    @property
    def is_negligible(self) -> bool:
        """Whether the ratio would be allowed however little the small team had cost."""
        return all(each.large_ms < self.max_ratio * each.noise_ms for each in (self.node, self.command))

    @property
    def breaches(self) -> list[str]:
        found = {"GROWS": self.excess > 1, "LONG TURN": self.turn_ms > MAX_TURN_MS, self.error: bool(self.error)}
        return [name for name, applies in found.items() if applies]

    def as_json(self) -> dict[str, Any]:
        return asdict(self) | {"ratio": self.worst.ratio, "breaches": self.breaches}

    def __str__(self) -> str:
        worst = self.worst
        figures = f"{worst.ratio:6.1f} {worst.small_ms:9.1f} {worst.large_ms:9.1f} {worst.process:>7}"
        remarks = [f"may grow with {self.grows}"] if self.grows else []
        return f"{figures} {self.turn_ms:7.0f}  " + "; ".join([self.label, *remarks, *self.breaches])
