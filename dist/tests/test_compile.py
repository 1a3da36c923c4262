"""What ./start has compiled, and how, with stand-ins for SwiftPM and the compilers."""

import fcntl
import os
import select
import shutil
import signal
import subprocess
from pathlib import Path

import pytest

REPOSITORY = Path(__file__).resolve().parents[2]
TOOLS = {
    # Like SwiftPM, it compiles the modules whose objects are missing.
    "swift": """
        for module in RoostChat GRDB RoostCLI; do
            [ $module = RoostCLI ] && flag=-Onone || flag=-O
            [ -e .build/release/$module.build/a.o ] || "$SWIFT_EXEC" -module-name $module $flag
        done
        echo '[3/3] Linking roost'
        ln -sf /bin/echo .build/release/roost""",
    "swiftc": """
        if [ "$1" = -print-target-info ]; then exec echo "\\"runtimeResourcePath\\": \\"$PWD/usr/lib/swift\\""; fi
        if [ -e broken ]; then echo "error: $2 is broken"; exit 1; fi
        case "$*" in *QUICK_BUILD*) how=quick ;; *-Onone*) how=unoptimised ;; *) how=optimised ;; esac
        echo "compiled $2 $how"
        install -D /dev/null .build/release/$2.build/a.o""",
    "clang": "",
    "dpkg-query": "echo install ok installed",
}


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    root = tmp_path / "my clone"
    shutil.copytree(REPOSITORY / "dist/toolchain", root / "dist/toolchain")
    for script in "start", "dist/compile":
        shutil.copy(REPOSITORY / script, root / script)
    (root / "usr/bin").mkdir(parents=True)
    for name, commands in TOOLS.items():
        (root / "usr/bin" / name).write_text(f"#!/bin/sh -e\n{commands}\n")
        (root / "usr/bin" / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(root / "usr/bin"), prepend=os.pathsep)
    return root


def start(checkout, *arguments, status=0):
    result = subprocess.run([checkout / "start", *arguments], capture_output=True, text=True)
    assert result.returncode == status, result.stdout + result.stderr
    return result.stdout.splitlines()


def compiled(lines):
    return dict(line.split()[1:] for line in lines if line.startswith("compiled "))


def test_a_later_start_compiles_only_what_the_quick_one_left_unoptimised(checkout):
    first = compiled(start(checkout, "--quick"))
    assert first == {"RoostChat": "quick", "GRDB": "unoptimised", "RoostCLI": "unoptimised"}
    assert compiled(start(checkout, "--quick")) == {}
    lab = checkout / ".build/release/roost-lab"
    lab.touch()
    assert compiled(start(checkout)) == {"RoostChat": "optimised"}
    assert not lab.exists()
    assert compiled(start(checkout, "--quick")) == {}
    assert compiled(start(checkout)) == {}


def test_the_other_arguments_reach_the_cluster(checkout):
    assert start(checkout, "--config", "my  file", "--quick")[-1] == "up --config my  file"


def test_a_failed_build_shows_its_error_and_is_resumed_later(checkout):
    start(checkout, "--quick")
    (checkout / "broken").touch()
    assert start(checkout, status=1)[-1] == "error: RoostChat is broken"
    (checkout / "broken").unlink()
    assert compiled(start(checkout)) == {"RoostChat": "optimised"}


def test_help_builds_nothing(checkout):
    assert start(checkout, "--help")[0].startswith("usage:")
    assert not (checkout / ".build").exists()


@pytest.mark.parametrize(
    ("arguments", "reason"),
    [
        (["--quik"], "unknown option --quik"),
        (["--config", "a", "b"], "unknown option b"),
        (["--quick", "--packages"], "unknown option --packages"),
        (["--config"], "--config needs a value"),
        (["--web-dir", "--log-level=info"], "--web-dir needs a value"),
        (["--log-level=loud"], "--log-level must be"),
    ],
)
def test_a_wrong_option_is_refused_before_the_build(checkout, arguments, reason):
    result = subprocess.run([checkout / "start", *arguments], capture_output=True, text=True)
    assert result.returncode == 64 and result.stderr.startswith(f"./start: {reason}")
    assert not (checkout / ".build").exists()


@pytest.mark.parametrize(
    ("kill", "number", "ignored"),
    [
        (os.kill, signal.SIGTERM, ""),
        (os.kill, signal.SIGKILL, ""),
        (os.killpg, signal.SIGINT, ""),
        (os.killpg, signal.SIGHUP, ""),
        (os.killpg, signal.SIGKILL, "trap '' INT"),
    ],
)
def test_no_compiler_outlives_start(checkout, kill, number, ignored):
    # Like SwiftPM, it gives the compiler a process group of its own.
    (checkout / "usr/bin/swift").write_text('#!/bin/bash\nset -m\n"$SWIFT_EXEC" -module-name GRDB &\nwait\n')
    swiftc = checkout / "usr/bin/swiftc"
    swiftc.write_text(swiftc.read_text() + f"{ignored}\necho compiling >&2\nexec sleep 300\n")
    # A test that runs in the background ignores SIGINT, and its children would inherit that.
    command = ["env", "--default-signal", checkout / "start", "--quick"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, process_group=0) as process:
        assert process.stderr.readline() == b"compiling\n"
        kill(process.pid, number)
        # Every process of the build holds this pipe, so it hangs up when the last one has ended.
        pipe = select.poll()
        pipe.register(process.stderr, select.POLLHUP)
        assert pipe.poll(120_000)


def test_a_second_build_leaves_the_files_of_a_running_one_alone(checkout):
    start(checkout, "--quick")
    with (checkout / ".build/compile.lock").open() as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        second = subprocess.Popen([checkout / "dist/compile"], stdout=subprocess.PIPE, text=True)
        assert second.stdout.readline().startswith("Waiting for another build")
        assert (checkout / ".build/release/RoostChat.build/a.o").exists()
    with second:
        assert compiled(second.stdout) == {"RoostChat": "optimised"}
