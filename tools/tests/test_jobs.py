"""However a job fails, the summary has a failure, and it names the test if there is one."""

import re
import runpy
import sys
from pathlib import Path

import pytest

CI = Path(__file__).resolve().parents[1]
sys.path.append(str(CI))
from jobs import REPORT, Job, Runner  # noqa: E402
from results import results_in  # noqa: E402

RUN_TESTS = runpy.run_path(str(CI / "run-tests"))


def run(job, folder):
    runner = Runner(folder, cores=1)
    runner.start("a step", [job])
    runner.finish()
    return results_in(folder)


def test_a_javascript_failure_is_that_of_its_test(tmp_path, capsys):
    file = tmp_path / "sums.test.mjs"
    file.write_text("""
        import test from 'node:test'
        test('fine', () => {})
        test('сумма <1>', () => { console.log('what it printed'); throw new Error('it is off by one') })""")
    fine, wrong = run(RUN_TESTS["node"](file), tmp_path)
    assert (fine.outcome, wrong.outcome, wrong.reason) == ("passed", "failed", "it is off by one")
    assert wrong.test.endswith("sums.test.mjs: сумма <1>")
    assert "what it printed" in capsys.readouterr().out


def test_every_javascript_result_is_reported(tmp_path):
    file = tmp_path / "many.test.mjs"
    file.write_text("""
        import { suite, test } from 'node:test'
        suite('many', () => {
          for (let number = 0; number < 1000; number++) test(`case ${number}`, () => {})
          test('the last', { skip: 'it lacks a program' }, () => {})
        })""")
    results = run(RUN_TESTS["node"](file), tmp_path)
    assert [result.outcome for result in results] == 1000 * ["passed"] + ["skipped"]


def test_a_javascript_file_that_stays_alive_after_its_tests_fails(tmp_path, monkeypatch, capsys):
    monkeypatch.setenv("ROOST_END_WITHIN_MS", "1")
    file = tmp_path / "open.test.mjs"
    file.write_text("""
        import test from 'node:test'
        test('leaves a timer', () => { setInterval(() => {}, 1000) })""")
    assert "failed" in [result.outcome for result in run(RUN_TESTS["node"](file), tmp_path)]
    assert re.search("Still open: .*Timeout", capsys.readouterr().out)


def test_a_javascript_test_that_hangs_fails_at_the_time_limit(tmp_path, monkeypatch):
    monkeypatch.setattr("jobs.TIME_LIMIT_SECONDS", 1)
    file = tmp_path / "hangs.test.mjs"
    file.write_text("""
        import test from 'node:test'
        test('hangs', () => new Promise(() => setInterval(() => {}, 1000)))""")
    results = run(RUN_TESTS["node"](file), tmp_path)
    assert {result.outcome for result in results} == {"failed"}
    assert "it did not end within" in results[0].reason


@pytest.mark.parametrize(
    ("body", "outcomes"),
    [
        ("throw new Error('at the top')", {"failed"}),
        ("test('crashes', () => process.kill(process.pid, 'SIGKILL'))", {"failed"}),
        ("test('exits', () => process.exit(3))", {"failed"}),
        ("suite('s', () => { before(() => { throw 1 }); test('t', () => {}) })", {"failed"}),
        ("suite('s', () => { after(() => { throw 1 }); test('t', () => {}) })", {"failed", "passed"}),
        ("test('outer', async context => { await context.test('t', () => {}); throw 1 })", {"failed", "passed"}),
        ("suite('s', { skip: 'it lacks a browser' }, () => test('t', () => {}))", {"skipped"}),
        ("test('skips itself', context => context.skip())", {"skipped"}),
        ("test.todo('later')", {"skipped"}),
        (r"test('\0 \x1b[31m \uffff \ud800 <&>', () => {})", {"passed"}),
    ],
)
def test_a_javascript_file_counts_as_it_has_ended(tmp_path, body, outcomes):
    file = tmp_path / "ends.test.mjs"
    file.write_text(f"import {{ after, before, suite, test }} from 'node:test'\n{body}")
    assert {result.outcome for result in run(RUN_TESTS["node"](file), tmp_path)} == outcomes


def test_a_python_failure_is_that_of_its_test(tmp_path, capsys):
    file = tmp_path / "test_sums.py"
    file.write_text("def test_sum():\n    print('what it', 'printed')\n    assert 1 + 1 == 3\n")
    (wrong,) = run(RUN_TESTS["pytest"](str(file)), tmp_path)
    assert (wrong.outcome, wrong.reason) == ("failed", "assert (1 + 1) == 3")
    assert wrong.test.endswith("test_sums.test_sum")
    assert "what it printed" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("script", "report", "outcomes"),
    [
        ("true", None, ["passed"]),
        ("printf '\\033[31mred'; exit 3", None, ["failed"]),
        ("true", ".xml", ["failed"]),
        ("""echo '<testcase name="fine"/>' >"$0"; kill -SEGV $$""", ".xml", ["failed", "passed"]),
    ],
)
def test_a_command_that_fails_outside_a_test_fails(tmp_path, script, report, outcomes):
    results = run(Job("a job", ["sh", "-c", script, REPORT], report), tmp_path)
    assert [result.outcome for result in results] == outcomes


def test_a_job_that_cannot_run_here_is_skipped(tmp_path):
    (result,) = run(Job("a job", ["true"], probe="command -v no-such-program"), tmp_path)
    assert result.outcome == "skipped"
    assert "no-such-program" in result.reason
