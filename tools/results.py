"""Reads reports: Swift Testing's events (*.jsonl), JUnit files (*.xml) and the result of a command (*.results)."""

import json
import re
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Literal
from xml.etree import ElementTree

Outcome = Literal["passed", "failed", "skipped"]


@dataclass
class Result:
    test: str
    outcome: Outcome
    reason: str = ""
    seconds: float = 0


def text_of(messages: list[dict[str, str]]) -> str:
    return " ".join(message["text"] for message in messages)


def swift_results(report: Path) -> list[Result]:
    """Swift Testing's own JUnit report will not do: it has a test that cancels itself as passed."""
    records = [json.loads(line) for line in report.read_bytes().splitlines()]
    tests = [record["payload"] for record in records if record["kind"] == "test"]
    events = [record["payload"] for record in records if record["kind"] == "event"]

    def instants(kind: str) -> dict[str, float]:
        return {event["testID"]: event["instant"]["absolute"] for event in events if event["kind"] == kind}

    started, ended = instants("testStarted"), instants("testEnded")
    skips = [event for event in events if event["kind"] in ("testSkipped", "testCancelled", "testCaseCancelled")]
    skipped = {event.get("testID"): text_of(event["messages"]) for event in skips}
    failures = [event for event in events if event.get("issue", {}).get("isFailure")]
    failed = {event.get("testID"): text_of(event["messages"]) for event in reversed(failures)}

    def result(test: str) -> Result:
        name = "/".join(part for part in test.split("/") if ".swift:" not in part)
        seconds = ended[test] - started[test] if test in ended and test in started else 0
        if test in failed:
            return Result(name, "failed", failed[test], seconds)
        if test in skipped:
            return Result(name, "skipped", skipped[test].partition("skipped: ")[2].strip('"'), seconds)
        return Result(name, "passed", "", seconds) if test in ended else Result(name, "failed", "it did not end")

    return [result(test["id"]) for test in tests if test["kind"] == "function" or test["id"] in failed]


def junit_results(report: Path) -> list[Result]:
    def result(case: ElementTree.Element) -> Result:
        # Node gives all tests the same class. The report is named after their file.
        prefix = f"{report.stem}: " if case.get("classname") == "test" else f"{case.get('classname')}."
        name = prefix + case.get("name", "")
        seconds = float(case.get("time", 0))
        for problem in case.findall("failure") + case.findall("error"):
            return Result(name, "failed", problem.get("message") or problem.text or "", seconds)
        skip = case.find("skipped")
        return Result(name, "passed", "", seconds) if skip is None else Result(name, "skipped", skip.get("message", ""))

    # Node copies control characters from names and errors, although XML forbids them.
    text = re.sub("[\0-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]", "", report.read_text())
    return [result(case) for case in ElementTree.fromstring(text).iter("testcase")]


def own_results(report: Path) -> list[Result]:
    return [Result(**json.loads(report.read_bytes()))]


READERS = {".jsonl": swift_results, ".xml": junit_results, ".results": own_results}


def results_of(report: Path) -> list[Result]:
    try:
        results = READERS[report.suffix](report)
    except (OSError, ValueError, ElementTree.ParseError) as error:
        return [Result(report.name, "failed", f"the report cannot be read: {error}")]
    return results or [Result(report.name, "failed", "no test has run")]


def results_in(folder: Path) -> list[Result]:
    return [result for report in sorted(folder.iterdir()) if report.suffix in READERS for result in results_of(report)]


def write_report(report: Path, result: Result) -> None:
    report.write_text(json.dumps(asdict(result)) + "\n")
