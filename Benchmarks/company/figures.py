"""Collects the figures of several programs over several rounds, and compares them."""

import statistics
import sys
from collections.abc import Sequence
from typing import Protocol


class Report(Protocol):
    def __call__(self, what: str, *values: float) -> None: ...


class Figures:
    def __init__(self, programs: Sequence[object]) -> None:
        self._programs = programs
        self._rows: dict[str, list[list[float]]] = {}
        """For each figure and program, the value of each round."""

    def reporter(self, program: int) -> Report:
        """The function records the median of its values, and shows it on standard error as progress."""

        def report(what: str, *values: float) -> None:
            value = statistics.median(values)
            self._rows.setdefault(what, [[] for _ in self._programs])[program].append(value)
            print(f"{value:12,.2f}  {what}", file=sys.stderr, flush=True)

        return report

    def table(self) -> str:
        """Has the median of the rounds for each program, and for each later program its ratio to the first."""
        letters = [chr(ord("A") + index) for index in range(len(self._programs))]
        lines = [f"{letter}: {program}" for letter, program in zip(letters, self._programs, strict=True)]
        ratio_heads = "".join(f"{f'{letter} / A (range)':>22}" for letter in letters[1:])
        lines.append("".join(f"{letter:>12}" for letter in letters) + ratio_heads)
        for what, columns in self._rows.items():
            medians = "".join(f"{statistics.median(rounds):12,.2f}" for rounds in columns)
            ratios = "".join(f"{_ratio(rounds, columns[0]):>22}" for rounds in columns[1:])
            lines.append(f"{medians}{ratios}  {what}")
        return "\n".join(lines)


def _ratio(rounds: list[float], baseline: list[float]) -> str:
    """The ratio of the medians, with the lowest and the highest ratio of a single round."""
    if min(baseline) <= 0:
        return "-"
    ratios = [value / base for value, base in zip(rounds, baseline, strict=True)]
    return f"{statistics.median(rounds) / statistics.median(baseline):.2f} ({min(ratios):.2f}-{max(ratios):.2f})"
