#!/usr/bin/env python3
"""Runs every route, frame, tool and command in a team of the usual size, and in one of ten times that size.

It exits with 1 if a cost grows by more than what the operation reads or returns, if a turn of the event loop is too
long, if one caller can stall the others, or if an operation fails or is missing. It needs Linux and websockets.
"""

import argparse
import json
import re
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from catalogue import gaps
from driver import mcp_call
from fairness import floods
from fixtures import Fixtures
from meter import Cost
from operation import Operation
from result import HEADING, Result
from scene import Scene
from table import OPERATIONS

LINGER_SECONDS = 1.2
MAX_RUNS = 5
LONG_RUN_MS = 1_000
"""An operation that has cost this much is not repeated."""


class Outside(BaseHTTPRequestHandler):
    """Takes webhooks. The path of a page is the number of its paragraphs."""

    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self._respond(b"")

    def do_GET(self) -> None:
        self._respond(b"<p class='a'>text</p>" * int(self.path[1:]) + b"<title>Page</title>")

    def log_message(self, format: str, *arguments: object) -> None:
        pass

    def _respond(self, body: bytes) -> None:
        head = f"HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: {len(body)}\r\n\r\n"
        self.wfile.write(head.encode() + body)


def run_once(operation: Operation, scene: Scene, lingers: bool) -> Cost:
    linger_seconds = LINGER_SECONDS if lingers else 0
    with Fixtures(scene) as fixtures:
        action = operation.prepare(fixtures)
        time.sleep(linger_seconds)
        scene.meter.settle(scene.timeout_seconds)
        scene.command_cpu_ms = 0
        with scene.meter.measuring() as cost:
            cost.is_cut_off = True
            with suppress(TimeoutError):
                action()
                time.sleep(linger_seconds)
                cost.is_cut_off = not scene.meter.settle(scene.timeout_seconds)
        cost.command_cpu_ms = scene.command_cpu_ms
        if cost.is_cut_off:
            scene.restart()
            scene.connect()
    return cost


def measure(operation: Operation, scenes: list[Scene], pool: ThreadPoolExecutor, lingers: bool) -> Result:
    """Runs an operation in both teams at once. It is repeated unless it is very cheap or very costly."""
    result = Result(operation.label, operation.grows)
    runs: list[list[Cost]] = []
    while len(runs) < MAX_RUNS:
        pending = [pool.submit(run_once, operation, scene, lingers) for scene in scenes]
        for error in filter(None, [each.exception() for each in pending]):
            result.error = f"FAILED: {error!r}"
        if result.error:
            break
        runs.append([each.result() for each in pending])
        result.record(runs)
        is_confirmed = result.excess <= 1 and (len(runs) > 1 or lingers)
        if result.error or result.is_negligible or is_confirmed or result.total_ms > LONG_RUN_MS:
            break
    return result


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--only", default="", help="a regular expression for labels; `flood` selects the floods")
    parser.add_argument("--json", type=Path, help="a file for the results")
    parser.add_argument("--timeout", type=float, default=60, help="the seconds after which an operation is cut off")
    parser.add_argument("--linger", action="store_true", help="wait for work that a timer starts after every operation")
    return parser.parse_args()


def main() -> int:
    options = parse_arguments()
    program = options.program.resolve()
    results: list[Result] = []
    with ExitStack() as stack:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        server = stack.enter_context(ThreadingHTTPServer(("127.0.0.1", 0), Outside))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        outside = f"127.0.0.1:{server.server_port}"
        pool = stack.enter_context(ThreadPoolExecutor())
        scenes = [Scene(directory / str(scale), program, options.timeout, scale, outside) for scale in (1, 10)]
        list(pool.map(Scene.fill, map(stack.enter_context, scenes)))
        with Fixtures(scenes[0]) as fixtures:
            tools = scenes[0].call("POST", "/mcp", mcp_call("tools/list"), fixtures.agent.token)["result"]["tools"]
        problems = gaps(program, [tool["name"] for tool in tools])
        for operation in OPERATIONS:
            if re.search(options.only, operation.label):
                result = measure(operation, scenes, pool, operation.lingers or options.linger)
                for earlier in results:
                    if earlier.label == operation.like:
                        result.compare(earlier)
                results.append(result)
                print(time.strftime("%T"), result, file=sys.stderr)
        if re.search(options.only, "flood"):
            problems += [f"a flood of {label} stalls others: {found}" for label, found in floods(scenes[1]) if found]

    results.sort(key=lambda result: (not result.breaches, -result.excess))
    print(HEADING, *results, *problems, sep="\n")
    breaches = sum(bool(result.breaches) for result in results) + len(problems)
    print(f"{len(results)} rows, {breaches} breaches")
    if options.json:
        rows = [result.as_json() for result in results]
        options.json.write_text(json.dumps({"operations": rows, "problems": problems}, indent=1))
    return 1 if breaches else 0


if __name__ == "__main__":
    sys.exit(main())
