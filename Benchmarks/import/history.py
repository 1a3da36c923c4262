#!/usr/bin/env python3
"""Time and memory of `roost import --from telegram`, for one chat that goes into a new cluster of three nodes.

One message in 20 is a reply, one in 50 has a reaction, and one in 100 was edited, where the format has those.
`Benchmarks/growth` uses the exports of all three products.
"""

import argparse
import json
import os
import random
import subprocess
import sys
import tempfile
import time
import zipfile
from collections.abc import Iterator
from itertools import groupby
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1]))

from harness import running_nodes

TEXT = "shall we meet at the lake on Saturday or is Sunday better für alle 明天见 привет 🙂"
WORDS = TEXT.split()


def messages(count: int, people: int) -> Iterator[tuple[int, int, int, str]]:
    """Number, time, sender and text."""
    chance = random.Random(1)
    for number in range(1, count + 1):
        text = " ".join(chance.choices(WORDS, k=chance.randint(2, 20)))
        yield number, 1_500_000_000 + 120 * number, chance.randrange(people), text


def whatsapp(folder: Path, count: int, people: int) -> Path:
    path = folder / "chat.zip"
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as archive, archive.open("_chat.txt", "w") as file:
        for _, sent, sender, text in messages(count, people):
            stamp = time.strftime("%d.%m.%y, %H:%M:%S", time.gmtime(sent))
            file.write(f"[{stamp}] Person {sender}: {text}\r\n".encode())
    return path


def telegram(folder: Path, count: int, people: int) -> Path:
    with (folder / "result.json").open("w") as file:
        file.write('{"name":"Lake","type":"private_supergroup","id":1,"messages":[')
        for number, sent, sender, text in messages(count, people):
            entry: dict[str, Any] = {"id": number, "type": "message", "date_unixtime": str(sent), "text": text}
            entry |= {"from": f"Person {sender}", "from_id": f"user{sender}"}
            entry["text_entities"] = [{"type": "plain", "text": text}]
            if number % 20 == 0:
                entry["reply_to_message_id"] = number - 3
            if number % 50 == 0:
                entry["reactions"] = [{"emoji": "👍", "count": 1, "recent": [{"from": "Person 1", "from_id": "user1"}]}]
            if number % 100 == 0:
                entry["edited_unixtime"] = str(sent + 300)
            file.write(("," if number > 1 else "") + json.dumps(entry, indent=1, ensure_ascii=False))
        file.write("]}")
    return folder / "result.json"


def slack(folder: Path, count: int, people: int) -> Path:
    users = [{"id": f"U{number}", "real_name": f"Person {number}"} for number in range(people)]
    with zipfile.ZipFile(folder / "slack.zip", "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("users.json", json.dumps(users))
        archive.writestr("channels.json", json.dumps([{"id": "C1", "name": "lake", "members": ["U0", "U1"]}]))
        days = groupby(messages(count, people), lambda message: time.strftime("%F", time.gmtime(message[1])))
        for day, some in days:
            entries = []
            for number, sent, sender, text in some:
                entry: dict[str, Any] = {"type": "message", "ts": f"{sent}.000100", "user": f"U{sender}", "text": text}
                if number % 20 == 0:
                    entry["thread_ts"] = f"{sent - 360}.000100"
                if number % 50 == 0:
                    entry["reactions"] = [{"name": "+1", "users": ["U1"], "count": 1}]
                if number % 100 == 0:
                    entry["edited"] = {"ts": f"{sent + 300}.000000"}
                entries.append(entry)
            archive.writestr(f"lake/{day}.json", json.dumps(entries, indent=4))
    return folder / "slack.zip"


FORMATS = {"whatsapp": whatsapp, "telegram": telegram, "slack": slack}


def measure(program: str, count: int, folder: Path) -> None:
    export = telegram(folder, count, people=20)
    with running_nodes(program, folder):
        start = time.monotonic()
        command = [program, "import", "--config=cluster.json", "--from=telegram", str(export), "--timezone=UTC"]
        with (folder / "output").open("w") as output:
            job = subprocess.Popen(command, cwd=folder, stdout=output, stderr=output)
            _, status, usage = os.wait4(job.pid, 0)
        seconds = time.monotonic() - start
        if status != 0 or f"messages: {count}," not in (folder / "output").read_text():
            sys.exit((folder / "output").read_text())
        cpu = usage.ru_utime + usage.ru_stime
        print(f"{count} messages in {seconds:.0f} s, {cpu:.0f} s of CPU, {usage.ru_maxrss >> 10} MB")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("messages", type=int, nargs="?", default=100_000)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        measure(options.program, options.messages, Path(scratch))
