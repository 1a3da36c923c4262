"""Compares the CPU time of a search in a user's own 30 groups with that of one in 1,500 open groups."""

import argparse
import json
import random
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from records import YEARS, Record, id_of, text

sys.path.append(str(Path(__file__).resolve().parents[1]))

from harness import PASSWORD, PORT, cpu_ms, no_limits, pids_of, running_nodes

OWN_GROUPS = 30
SEARCHES = 200
# A word's rank says how rare it is. `text` makes no word of a rank above 20,000.
RANKS = {
    "common": range(1, 20),
    "moderate": range(200, 400),
    "rare": range(10_000, 20_000),
    "absent": range(10**5, 10**6),
}


def records(groups: int, messages: int) -> Iterator[Record]:
    chance = random.Random(1)
    yield {"record": "user", "username": "writer"}
    for number in range(groups):
        place = {"conversation_id": id_of(str(number))}
        rules = {"visibility": "open", "history": "all"}
        yield {
            "record": "conversation",
            "id": id_of(str(number)),
            "type": "group",
            "name": f"g{number}",
            **rules,
        }
        for member in ["writer", "reader"][: 2 if number < OWN_GROUPS else 1]:
            role = "owner" if member == "writer" else "member"
            yield {"record": "member", "user_id": member, "role": role, **place}
        end = time.time() - chance.uniform(3_600, 30 * 86_400)
        for seq in range(messages):
            said = {
                "seq": seq + 1,
                "sender_id": "writer",
                "content": text(chance),
                "sent_at": end - YEARS * (1 - seq / messages),
            }
            yield {"record": "message", "id": id_of(f"{number} {seq}"), **place, **said}


def call(path: str, body: Record | None = None, token: str = "") -> Any:
    headers = {"Content-Type": "application/json", "Authorization": f"Bearer {token}"}
    request = urllib.request.Request(
        f"http://127.0.0.1:{PORT}/api{path}",
        json.dumps(body).encode() if body else None,
        headers,
    )
    with urllib.request.urlopen(request) as response:
        return json.load(response)


def milliseconds(pids: list[int], token: str, scope: str, ranks: range) -> float:
    """Returns the CPU time of all nodes for the first page of a search."""
    chance = random.Random(2)
    before = cpu_ms(*pids)
    for _ in range(SEARCHES):
        call(
            f"/search?scope={scope}&q={chance.choice(ranks) * 2_654_435_761 % 16**6:x}",
            token=token,
        )
    return (cpu_ms(*pids) - before) / SEARCHES


def wait_until_idle(pids: list[int]) -> None:
    """Waits until the nodes have indexed what was imported."""
    while True:
        before = cpu_ms(*pids)
        time.sleep(2)
        if cpu_ms(*pids) - before < 100 * len(pids):
            return


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=lambda path: Path(path).resolve())
    parser.add_argument("--groups", type=int, default=1_500)
    parser.add_argument("--messages", type=int, default=60, help="in each group")
    parser.add_argument("--nodes", type=int, default=1)
    options = parser.parse_args()
    with (
        tempfile.TemporaryDirectory() as scratch,
        running_nodes(
            options.program, Path(scratch), options.nodes, limits=no_limits("calls")
        ) as cluster,
    ):
        account = {"username": "reader", "password": PASSWORD}
        call("/register", account)
        lines = (
            json.dumps(record) + "\n"
            for record in records(options.groups, options.messages)
        )
        Path(scratch, "all.jsonl").write_text("".join(lines))
        subprocess.run(
            [
                options.program,
                "import",
                "all.jsonl",
                "--rate=1000",
                "--user=reader=reader",
            ],
            cwd=scratch,
            check=True,
        )
        pids = pids_of(cluster)
        token = call("/login", account)["access_token"]
        call("/search?scope=open&q=a", token=token)
        wait_until_idle(pids)
        milliseconds(pids, token, "open", RANKS["rare"])
        print("word       own ms  open ms  ratio")
        for name, ranks in RANKS.items():
            own = milliseconds(pids, token, "own", ranks)
            everywhere = milliseconds(pids, token, "open", ranks)
            print(f"{name:<10}{own:7.2f}{everywhere:9.2f}{everywhere / own:7.1f}")


if __name__ == "__main__":
    main()
