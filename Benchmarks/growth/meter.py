"""Measures a node's CPU time and the longest turn of its event loop, in ways that other load does not distort."""

import select
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from harness import Session, cpu_ms, loop_of, read_of_thread

POLL_SECONDS = 0.004
QUIET_SECONDS = 0.025
QUIET_CPU_MS = 1.0
"""A node is quiet if it has used less than this in `QUIET_SECONDS`, and none of its threads waits for a core."""


@dataclass
class Cost:
    cpu_ms: float = 0
    command_cpu_ms: float = 0
    turn_ms: float = 0
    is_cut_off: bool = False
    """The time ran out, so the real cost is higher."""


class Meter:
    """`probe` is an open WebSocket to the node, on which nothing else arrives."""

    def __init__(self, pid: int, probe: Session) -> None:
        self._probe = probe
        self._threads = Path(f"/proc/{pid}/task")
        self._pid = pid
        self._loop_statistics = loop_of(pid) / "schedstat"
        self._idle_ms_a_second = 0.0

    def calibrate(self) -> None:
        """Finds what the node uses while nobody asks for anything, which is not counted from then on."""
        samples = []
        for _ in range(5):
            before = cpu_ms(self._pid)
            time.sleep(0.5)
            samples.append(2 * (cpu_ms(self._pid) - before))
        self._idle_ms_a_second = sorted(samples)[1]

    def settle(self, timeout_seconds: float) -> bool:
        """Waits until the node is quiet, and returns whether that happened in time."""
        deadline = time.monotonic() + timeout_seconds
        while time.monotonic() < deadline:
            before = cpu_ms(self._pid)
            time.sleep(QUIET_SECONDS)
            if cpu_ms(self._pid) - before < QUIET_CPU_MS and not self._is_busy():
                return True
        return False

    @contextmanager
    def measuring(self) -> Iterator[Cost]:
        cost = Cost()
        done = threading.Event()
        watcher = threading.Thread(target=self._watch_loop, args=(cost, done))
        began = time.monotonic()
        before = cpu_ms(self._pid)
        watcher.start()
        try:
            yield cost
        finally:
            idle_ms = self._idle_ms_a_second * (time.monotonic() - began)
            cost.cpu_ms += max(0, cpu_ms(self._pid) - before - idle_ms)
            done.set()
            watcher.join()

    def _watch_loop(self, cost: Cost, done: threading.Event) -> None:
        """Pings the loop whenever it has worked, and records the most CPU time that it used with a ping unanswered.

        Only readings from after the ping and before the pong count, so a delay of this thread never lengthens a turn.
        """
        latest = self._loop_ms()
        while not done.wait(POLL_SECONDS):
            if self._loop_ms() - latest < 1:
                continue
            self._probe.ping()
            first = latest = self._loop_ms()
            while not select.select([self._probe.socket], [], [], 0)[0] and not done.is_set():
                cost.turn_ms = max(cost.turn_ms, latest - first)
                select.select([self._probe.socket], [], [], POLL_SECONDS)
                latest = self._loop_ms()
            if select.select([self._probe.socket], [], [], 0)[0]:
                self._probe.read()

    def _loop_ms(self) -> float:
        return int(self._loop_statistics.read_text().split()[0]) / 1e6

    def _is_busy(self) -> bool:
        """Whether a thread runs, or waits for a core or the disk."""
        states = (read_of_thread(each / "stat").rpartition(") ")[2] for each in self._threads.iterdir())
        return any(state.startswith(("R", "D")) for state in states)
