"""tools/tally never takes a skipped test for one that passed."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

TALLY = Path(__file__).resolve().parents[1] / "tally"


def tally(folder, ci="", status=0):
    (folder / "steps.tsv").write_text(f"a step\t{status}\t61\n")
    result = subprocess.run([TALLY, folder], env=os.environ | {"CI": ci}, capture_output=True, text=True)
    return result.returncode, result.stdout.splitlines()[-1]


def swift_ran(folder, *kinds, said=()):
    """One test, as Swift Testing tells of it."""
    test = "Module.Suite/test()/File.swift:1:2"
    records = [{"kind": "test", "payload": {"kind": "function", "id": test}}]
    for kind in kinds:
        issue = {"issue": {"isFailure": True}} if kind == "issueRecorded" else {}
        messages = [{"text": text} for text in said]
        event = {"kind": kind, "testID": test, "messages": messages, "instant": {"absolute": 10 * len(records)}}
        records.append({"kind": "event", "payload": event | issue})
    (folder / "swift.jsonl").write_text("\n".join(map(json.dumps, records)))


def pytest_ran(folder, body):
    (folder / "test_it.py").write_text(f"import pytest\n{body}\n")
    subprocess.run([sys.executable, "-m", "pytest", "--junit-xml=python.xml"], cwd=folder, capture_output=True)


def assert_one_is_skipped(folder, **step):
    for ci, code in ("", 0), ("true", 1):
        status, closing = tally(folder, ci, **step)
        assert status == code
        assert closing.endswith(" passed, 0 failed, 1 skipped")


def test_what_has_passed_passes_in_ci(tmp_path):
    swift_ran(tmp_path, "testStarted", "testEnded")
    pytest_ran(tmp_path, "def test(): pass")
    assert tally(tmp_path, "true") == (0, "3 passed, 0 failed, 0 skipped")


@pytest.mark.parametrize("kinds", [["testSkipped"], ["testCancelled", "testEnded"], ["testCaseCancelled", "testEnded"]])
def test_a_skipped_swift_test_fails_only_in_ci(tmp_path, kinds):
    swift_ran(tmp_path, *kinds)
    assert_one_is_skipped(tmp_path)


@pytest.mark.parametrize("body", ["def test(): pytest.skip()", "def test(): pytest.xfail()"])
def test_a_skipped_python_test_fails_only_in_ci(tmp_path, body):
    pytest_ran(tmp_path, body)
    assert_one_is_skipped(tmp_path)


def test_a_failed_install_fails_only_in_ci(tmp_path):
    assert_one_is_skipped(tmp_path, status=77)


def test_a_failed_step_fails(tmp_path):
    assert tally(tmp_path, status=2) == (1, "0 passed, 1 failed, 0 skipped")


@pytest.mark.parametrize("kinds", [["testStarted", "issueRecorded", "testEnded"], ["testStarted"]])
def test_a_swift_test_that_fails_or_never_ends_fails(tmp_path, kinds):
    swift_ran(tmp_path, *kinds)
    assert tally(tmp_path) == (1, "1 passed, 1 failed, 0 skipped")


@pytest.mark.parametrize("body", ["def test(): assert False", "import _", "# no test"])
def test_python_tests_that_fail_or_are_not_found_fail(tmp_path, body):
    pytest_ran(tmp_path, body)
    assert tally(tmp_path) == (1, "1 passed, 1 failed, 0 skipped")


@pytest.mark.parametrize(
    ("said", "cause"),
    [
        (["Expectation failed: a == b"], "Expectation failed: a == b"),
        (["Caught error:", "first line\n  second line"], "Caught error: first line second line"),
        (["x" * 1000], "x" * 400),
    ],
)
def test_the_summary_says_why_a_swift_test_failed(tmp_path, said, cause):
    swift_ran(tmp_path, "testStarted", "issueRecorded", "testEnded", said=said)
    (tmp_path / "steps.tsv").touch()
    summary = subprocess.run([TALLY, tmp_path], capture_output=True, text=True).stdout
    assert f"failed: Module.Suite/test() ({cause})\n" in summary


def test_all_times_are_kept_and_the_ten_slowest_are_shown(tmp_path):
    swift_ran(tmp_path, "testStarted", "testEnded")
    cases = "".join(f'<testcase classname="some" name="number {n}" time="{n}.5"/>' for n in range(12))
    (tmp_path / "some.xml").write_text(f"<testsuites>{cases}</testsuites>")
    (tmp_path / "steps.tsv").touch()
    summary = subprocess.run([TALLY, tmp_path], capture_output=True, text=True).stdout
    shown = [line.strip() for line in summary.splitlines() if " s  " in line]
    assert shown[:3] == ["11.5 s  some.number 11", "10.5 s  some.number 10", "10.0 s  Module.Suite/test()"]
    assert len(shown) == 10
    assert len((tmp_path / "times.tsv").read_text().splitlines()) == 13
