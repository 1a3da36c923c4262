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
PINNED = (REPOSITORY / ".swift-version").read_text().strip()
TOOLS = {
    # Like SwiftPM, it compiles the modules whose objects are missing. From 6.4 on, it does so only if it is told to
    # use the native build system, and otherwise puts its products elsewhere.
    "swift": """
        if [ "$1" = --version ]; then exec echo "Swift version $VERSION (swift-$VERSION-RELEASE)"; fi
        case "$VERSION $*" in
        *"--build-system native"* | 6.3*) ;;
        *) exec install -D /bin/echo .build/out/Products/Release-linux/roost ;;
        esac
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
    shutil.copytree(REPOSITORY / "tools/toolchain", root / "tools/toolchain")
    for file in ".swift-version", "start", "test", "dist/build", "tools/compile", "tools/fuzz", "tools/environment":
        (root / file).parent.mkdir(exist_ok=True)
        shutil.copy(REPOSITORY / file, root / file)
    (root / "usr/bin").mkdir(parents=True)
    for name, commands in TOOLS.items():
        (root / "usr/bin" / name).write_text(f"#!/bin/sh -e\n{commands}\n")
        (root / "usr/bin" / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(root / "usr/bin"), prepend=os.pathsep)
    monkeypatch.setenv("VERSION", PINNED)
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


def test_the_pinned_swift_gets_no_warning(checkout):
    assert subprocess.run([checkout / "start"], capture_output=True, check=True).stderr == b""


def test_a_swift_with_another_default_build_system_builds_the_same_files(checkout, monkeypatch):
    monkeypatch.setenv("VERSION", "6.4")
    lines = start(checkout)
    assert compiled(lines).keys() == {"RoostChat", "GRDB", "RoostCLI"}
    assert lines[-1] == "up"


@pytest.mark.parametrize("script", ["start", "test", "dist/build", "tools/fuzz"])
def test_an_untested_swift_gets_one_warning_before_the_build(checkout, script):
    (checkout / "usr/bin/swift").write_text(
        '#!/bin/sh\n[ "$1" != --version ] || exec echo "Swift version 6.4"\necho building\nexit 1\n')
    command = [checkout / script, *(["--quick"] if script == "test" else [])]
    output = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout
    warning = f"Warning: this is Swift 6.4, and Roost is tested only with {PINNED}"
    assert output.count(warning) == 1
    assert output.index(warning) < output.index("building\n")


def test_swiftly_without_the_pinned_swift_is_reported_before_the_build(checkout):
    (checkout / "usr/bin/swift").write_text("#!/bin/sh\necho that toolchain is not installed\nexit 1\n")
    result = subprocess.run([checkout / "start"], capture_output=True, text=True)
    assert result.returncode == 69
    assert "that toolchain is not installed" in result.stderr and "swiftly install" in result.stderr
    assert not (checkout / ".build").exists()


def test_with_swiftly_the_tests_use_the_pinned_swift_in_any_directory(checkout, tmp_path, monkeypatch):
    proxies = tmp_path / "proxies"
    proxies.mkdir()
    for name in "swiftly", "swiftc":
        (proxies / name).write_text('#!/bin/sh\n[ -e .swift-version ] && exec usr/bin/swiftc "$@"\n')
        (proxies / name).chmod(0o755)
    monkeypatch.setenv("PATH", f"{proxies}:{os.defpath}")
    command = ["bash", "-c", 'source "$0"; command -v swiftc', checkout / "tools/environment"]
    assert subprocess.check_output(command, cwd=tmp_path, text=True) == f"{checkout}/usr/bin/swiftc\n"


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
    ("kill", "number"),
    [
        (os.kill, signal.SIGTERM),
        (os.kill, signal.SIGKILL),
        (os.killpg, signal.SIGINT),
        (os.killpg, signal.SIGHUP),
        (os.killpg, signal.SIGTERM),
    ],
)
def test_no_compiler_outlives_start(checkout, kill, number):
    # Like SwiftPM, it gives the compiler a process group of its own, and passes on only SIGINT.
    (checkout / "usr/bin/swift").write_text("""#!/bin/bash
        [ "$1" != --version ] || exec echo "Swift version $VERSION"
        trap 'kill -INT -- -$!; exit 1' INT
        set -m
        "$SWIFT_EXEC" -module-name GRDB &
        wait""")
    swiftc = checkout / "usr/bin/swiftc"
    swiftc.write_text(swiftc.read_text() + "echo compiling >&2\nexec sleep 300\n")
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
        second = subprocess.Popen([checkout / "tools/compile"], stdout=subprocess.PIPE, text=True)
        assert second.stdout.readline().startswith("Waiting for another build")
        assert (checkout / ".build/release/RoostChat.build/a.o").exists()
    with second:
        assert compiled(second.stdout) == {"RoostChat": "optimised"}
