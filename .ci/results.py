"""Reads the reports of test runners: events of Swift Testing (*.jsonl), and JUnit files of Node and pytest (*.xml)."""

import json
from dataclasses import dataclass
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
        # Node gives every test the class "test", so its file is known only from the name of the report.
        place = case.get("classname", "test")
        name = f"{report.stem if place == 'test' else place}: {case.get('name')}"
        seconds = float(case.get("time", 0))
        for problem in case.findall("failure") + case.findall("error"):
            return Result(name, "failed", problem.get("message") or problem.text or "", seconds)
        skip = case.find("skipped")
        return Result(name, "passed", "", seconds) if skip is None else Result(name, "skipped", skip.get("message", ""))

    return [result(case) for case in ElementTree.parse(report).iter("testcase")]


def results_of(report: Path) -> list[Result]:
    try:
        results = swift_results(report) if report.suffix == ".jsonl" else junit_results(report)
    except (OSError, ValueError, ElementTree.ParseError) as error:
        return [Result(report.name, "failed", f"the report cannot be read: {error}")]
    return results or [Result(report.name, "failed", "no test has run")]


def write_report(report: Path, result: Result) -> None:
    """Writes a JUnit file with one result, for a command that makes no report of its own."""
    place, _, name = result.test.partition(": ")
    case = ElementTree.Element("testcase", classname=place, name=name, time=f"{result.seconds:.3f}")
    if result.outcome != "passed":
        message = "".join(letter if letter.isprintable() else " " for letter in result.reason)
        ElementTree.SubElement(case, "failure" if result.outcome == "failed" else "skipped", message=message)
    ElementTree.ElementTree(case).write(report, encoding="utf-8")
