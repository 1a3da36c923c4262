#!/usr/bin/env python3
"""CPU time of a node for awkward bodies of an incoming webhook, at one size and at a tenth of it.

bodies.py PROGRAM [BYTES [BODY …]]      by default 250000 bytes, and all bodies

It fails if ten times the body costs more than 20 times as much. Needs Linux.
"""

import json
import sys
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2] / "Tests/Support"))

from local_cluster import LocalCluster, free_ports, local_nodes, write_cluster_json

Json = dict[str, Any]
MAX_RATIO = 20
MARKS = "\u0301\u0316"


def repeated(unit: str, size: int) -> str:
    return unit * (size // (len(json.dumps(unit, ensure_ascii=False).encode()) - 2))


def text(unit: str) -> Callable[[int], Json]:
    return lambda size: {"text": repeated(unit, size)}


def nested(kind: str, size: int) -> Json:
    block: Json = {"type": "text", "text": repeated("a\n", size)}
    for _ in range(28):
        block = {"type": kind, "elements": [block]}
    return {"blocks": [block]}


BODIES: dict[str, Callable[[int], Json]] = {
    "words": text("word "),
    "lines": text("a\n"),
    "stars": text("*a "),
    "brackets": text("<a"),
    "backticks": text("`"),
    "urls": text("http://"),
    "colons": text(":"),
    "mentions": text("<@a>"),
    "flags": text("🇩🇪"),
    "named-flags": text(":flag-de:"),
    "flags-in-a-label": lambda size: {"text": f"<http://a|[{repeated('🇩🇪', size)}>"},
    "flags-in-a-title": lambda size: {"attachments": [{"title": repeated("🇩🇪", size), "title_link": "http://a"}]},
    "marks": text(MARKS),
    "marks-in-a-key": lambda size: {"text": "a", "a" + repeated(MARKS, size): 1},
    "attachments": lambda size: {"attachments": [{"text": "a"}] * (size // 13)},
    "empty-attachments": lambda size: {"text": "a", "attachments": [{}] * (size // 3)},
    "empty-blocks": lambda size: {"text": "a", "blocks": [{}] * (size // 3)},
    "nested-quotes": lambda size: nested("rich_text_quote", size),
    "nested-headers": lambda size: nested("header", size),
}


def post(url: str, body: Json, token: str = "") -> tuple[int, bytes]:
    data = json.dumps(body, ensure_ascii=False, separators=(",", ":")).encode()
    request = urllib.request.Request(url, data, {"Authorization": f"Bearer {token}"})
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=600) as response:
            return response.status, response.read()
    except urllib.error.HTTPError as error:
        return error.code, error.read()


def create_hook(api: str) -> str:
    account = {"username": "ann", "password": "correct horse battery"}
    post(f"{api}/register", account)
    token = json.loads(post(f"{api}/login", account)[1])["access_token"]
    group = json.loads(post(f"{api}/conversations", {"type": "group"}, token)[1])["id"]
    return str(json.loads(post(f"{api}/conversations/{group}/incoming-hooks", {"name": "a"}, token)[1])["url"])


def cpu_milliseconds(pid: int) -> float:
    # This is the id of the process's CPU clock, as clock_getcpuclockid computes it.
    return time.clock_gettime(~pid << 3 | 2) * 1_000


def main(program: str, size: int, names: list[str]) -> int:
    worst = 0.0
    with tempfile.TemporaryDirectory() as folder, LocalCluster(Path(folder), program) as cluster:
        (node,) = local_nodes(["one"], free_ports(cluster))
        settings: Json = {"limits": {"calls_per_second_user": 0}, "timing": {"http_timeout_ms": 60_000}}
        write_cluster_json(Path(folder), [node], partitions=2, **settings)
        cluster.start_nodes("--exit-with-parent")
        cluster.wait_until_ready()
        url = create_hook(f"http://127.0.0.1:{node['client_port']}/api")
        # The first emoji loads the table of names.
        post(url, {"text": ":tada:"})
        for name in names:
            costs = []
            for body in BODIES[name](size // 10), BODIES[name](size):
                before = cpu_milliseconds(cluster.processes[0].pid)
                status, _ = post(url, body)
                costs.append(cpu_milliseconds(cluster.processes[0].pid) - before)
            worst = max(worst, costs[1] / costs[0])
            print(
                f"{name:20}{costs[0]:8.0f} ms{costs[1]:8.0f} ms{costs[1] / costs[0]:6.1f} times  {status}", flush=True
            )
    return int(worst > MAX_RATIO)


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    sys.exit(main(sys.argv[1], int(sys.argv[2]) if sys.argv[2:] else 250_000, sys.argv[3:] or list(BODIES)))
