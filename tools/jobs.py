"""Runs test commands side by side, and leaves the report and the output of each in a folder."""

import os
import re
import signal
import subprocess
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from results import Result, results_of, write_report

# This is a guard against hangs. No job comes near it.
TIME_LIMIT_SECONDS = (60 if os.environ.get("ROOST_LONG_RUNS") == "1" else 20) * 60
# In a command, this stands for the path of the job's report.
REPORT = "{report}"
LOW_PRIORITY = ["nice", "-n", "10"]


@dataclass(frozen=True)
class Job:
    name: str
    command: list[str]
    # The suffix of the report that the command writes. Without one, the command itself counts as a test.
    report: str | None = None
    # A shell command that fails if the machine lacks something for this job, which is then skipped.
    probe: str = "true"
    # The job computes and waits for nothing, so it gives way to the others.
    computes: bool = False


class Runner:
    """Has one pool for jobs that compute, and a wider one for those that mostly wait."""

    def __init__(self, reports: Path, cores: int) -> None:
        self._reports = reports
        self._computing = ThreadPoolExecutor(cores)
        self._waiting = ThreadPoolExecutor(2 * cores)
        self._lock = threading.Lock()
        self._running: set[int] = set()
        self._is_stopping = False
        self._steps: list[Callable[[], None]] = []

    def start(self, step: str, jobs: list[Job]) -> None:
        """Queues the jobs in their order. Together they make one line of the summary."""
        began = time.monotonic()
        futures = [(self._computing if job.computes else self._waiting).submit(self._run, job) for job in jobs]
        if futures:
            self._steps.append(lambda: self._record(step, began, futures))

    def finish(self) -> None:
        while self._steps:
            self._steps.pop(0)()

    def stop(self) -> None:
        """Ends all jobs, with whatever they have started."""
        with self._lock:
            self._is_stopping = True
            for group in self._running:
                kill_group(group)
        for pool in self._computing, self._waiting:
            pool.shutdown(cancel_futures=True)

    def _record(self, step: str, began: float, futures: list[Future[float]]) -> None:
        seconds = max(future.result() for future in futures) - began
        with (self._reports / "steps.tsv").open("a") as steps:
            print(step, 0, round(seconds), sep="\t", file=steps)

    def _run(self, job: Job) -> float:
        """Returns the time at which the job ended."""
        stem = self._reports / re.sub(r"[^\w.-]+", "-", job.name).strip(".-")
        log, report, own_report = (Path(f"{stem}{end}") for end in (".log", job.report or ".xml", ".command.results"))
        if subprocess.run(job.probe, shell=True, capture_output=True).returncode != 0:
            write_report(own_report, Result(f"{job.name}: all of it", "skipped", f"this fails here: {job.probe}"))
            return time.monotonic()
        began = time.monotonic()
        command = [word.replace(REPORT, str(report)) for word in job.command]
        # A job that gives way may get almost no CPU time until a whole round of the others has ended.
        limit_seconds = TIME_LIMIT_SECONDS * (2 if job.computes else 1)
        problem = self._execute([*LOW_PRIORITY, *command] if job.computes else command, log, limit_seconds)
        seconds = time.monotonic() - began
        output = log.read_text(errors="replace")

        failures = [result.test for result in results_of(report) if result.outcome == "failed"] if job.report else []
        # A report that is cut off fails under its own name, which does not say what has gone wrong.
        has_failed_test = any(test != report.name for test in failures)
        # A runner may crash outside a test, or before it has written its report.
        if (problem and not has_failed_test) or (job.report and not report.exists()):
            reason = f"{problem or 'it wrote no report'}: {output[-300:]}"
            write_report(own_report, Result(f"{job.name}: the command", "failed", reason, seconds))
        elif not job.report:
            write_report(own_report, Result(f"{job.name}: the command", "passed", "", seconds))
        with self._lock:
            if not self._is_stopping:
                has_failed = problem or failures
                print(f"{'FAILED' if has_failed else 'ok':<6}{seconds:7.1f} s  {job.name}", flush=True)
                print(output if has_failed else "", end="", flush=True)
        return time.monotonic()

    def _execute(self, command: list[str], log: Path, limit_seconds: int) -> str | None:
        """Returns what went wrong, if anything did."""
        with log.open("wb") as output, self._lock:
            if self._is_stopping:
                return "it was interrupted"
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, process_group=0)
            self._running.add(process.pid)
        try:
            status = process.wait(limit_seconds)
        except subprocess.TimeoutExpired:
            return f"it did not end within {limit_seconds // 60} minutes"
        finally:
            with self._lock:
                self._running.remove(process.pid)
                kill_group(process.pid)
            process.wait()
        return f"it ended with status {status}" if status != 0 else None


def kill_group(group: int) -> None:
    with suppress(ProcessLookupError):
        os.killpg(group, signal.SIGKILL)
