"""Counts what running nodes do."""

import re
import shutil
import struct
import subprocess
from contextlib import suppress
from pathlib import Path
from typing import Protocol

from harness import BenchmarkError

Counts = dict[str, float]
PRELOADED = ("allocations", "packets", "frames", "statements", "syncs")
SYSTEM_CALLS = ["perf", "stat", "--field-separator=,", "--event=raw_syscalls:sys_enter"]


class Meter(Protocol):
    def prefix(self) -> list[str]:
        """The command that runs the program, so that it can be measured."""

    def attach(self, pids: list[int]) -> None:
        """Called once, when the nodes are ready."""

    def begin(self) -> None: ...

    def end(self, name: str) -> Counts:
        """The sums over all nodes since `begin`."""


def need(tool: str, advice: str) -> None:
    if not shutil.which(tool):
        raise BenchmarkError(f"{tool} is not installed: {advice}")


def preloaded(name: str, directory: Path) -> str:
    """Compiles a library from this folder, and returns the variable that loads it."""
    library = directory / f"{name}.so"
    subprocess.run(["cc", "-O2", "-shared", "-fPIC", "-o", library, Path(__file__).with_name(f"{name}.c")], check=True)
    return f"LD_PRELOAD={library}"


class NativeMeter:
    """Counts all but instructions, while the nodes run at full speed."""

    def __init__(self, directory: Path, counts_system_calls: bool) -> None:
        self.preload, self.file = preloaded("preload", directory), directory / "counts"
        self.counts_system_calls = counts_system_calls
        self.sleeps: dict[Path, int] = {}
        self.perf: subprocess.Popen[str] | None = None
        self.file.write_bytes(bytes(8 * len(PRELOADED)))

    @staticmethod
    def check_tools(counts_system_calls: bool) -> None:
        need("cc", "install Debian's package gcc")
        if counts_system_calls:
            need("perf", "install Debian's package linux-perf, or pass --no-system-calls")
            if subprocess.run([*SYSTEM_CALLS, "true"], capture_output=True).returncode != 0:
                raise BenchmarkError("perf may not count system calls: run this as root, or pass --no-system-calls")

    def prefix(self) -> list[str]:
        return ["env", self.preload, f"ROOST_COUNTS={self.file}"]

    def attach(self, pids: list[int]) -> None:
        self.pids = pids
        # A node has done all of this by now, unless it has a library built in or calls other functions of it.
        if unseen := [name for name, count in self.totals().items() if count == 0]:
            raise BenchmarkError(f"preload.c sees no {' and no '.join(unseen)} of this program")

    def totals(self) -> Counts:
        # A thread wakes up once for each time that it has gone to sleep. One that has ended keeps its last count.
        for pid in self.pids:
            for status in Path(f"/proc/{pid}/task").glob("*/status"):
                with suppress(OSError):
                    self.sleeps[status] = int(status.read_text().split("\nvoluntary_ctxt_switches:")[1].split()[0])
        preloaded = struct.unpack(f"{len(PRELOADED)}Q", self.file.read_bytes())
        return dict(zip(PRELOADED, preloaded, strict=True)) | {"wake-ups": sum(self.sleeps.values())}

    def begin(self) -> None:
        if self.counts_system_calls:
            # perf counts for as long as its command runs, and cat runs until its input is closed.
            command = [*SYSTEM_CALLS, f"--pid={','.join(map(str, self.pids))}", "sh", "-c", "echo; exec cat"]
            pipe = subprocess.PIPE
            self.perf = subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=pipe, text=True)
            next(self.perf.stdout or iter(()), None)
        self.before = self.totals()

    def end(self, name: str) -> Counts:
        counts = {key: total - self.before[key] for key, total in self.totals().items()}
        if self.perf:
            report = self.perf.communicate()[1]
            if not (found := re.search(r"^(\d+),", report, re.MULTILINE)):
                raise BenchmarkError(f"perf has not counted: {report.strip()}")
            counts["system calls"] = int(found[1])
        return counts


class InstructionMeter:
    """Runs the nodes in callgrind, which counts the instructions outside the kernel."""

    def __init__(self, directory: Path, profiles: Path | None) -> None:
        self.directory, self.profiles, self.preload = directory, profiles, preloaded("signals", directory)

    @staticmethod
    def check_tools() -> None:
        for tool in ("valgrind", "vgdb"):
            need(tool, "install Debian's package valgrind, or leave out --instructions")

    def prefix(self) -> list[str]:
        return [
            *("env", self.preload),
            *("valgrind", "--quiet", "--tool=callgrind", "--fair-sched=yes", "--instr-atstart=no"),
            f"--callgrind-out-file={self.directory}/callgrind.%p",
        ]

    def attach(self, pids: list[int]) -> None:
        self.pids = pids
        self.tell("instrumentation", "on")

    def tell(self, *words: str) -> None:
        calls = [
            subprocess.Popen(["vgdb", f"--pid={pid}", *words], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            for pid in self.pids
        ]
        if any([call.wait() for call in calls]):  # noqa: C419 (it waits for all)
            raise BenchmarkError(f"vgdb could not tell callgrind: {' '.join(words)}")

    def begin(self) -> None:
        self.tell("zero")

    def end(self, name: str) -> Counts:
        self.tell("dump")
        total = 0
        for node, pid in enumerate(self.pids):
            (dump,) = self.directory.glob(f"callgrind.{pid}.*")
            total += int(dump.read_bytes().rpartition(b"\ntotals:")[2].split()[0])
            if self.profiles:
                self.profiles.mkdir(parents=True, exist_ok=True)
                shutil.copy(dump, self.profiles / f"{name}.node-{node}")
            dump.unlink()
        return {"instructions": total}
