"""Compares the table of operations with the product's own lists: catalogue.py PROGRAM TOOL…"""

import json
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from table import NOT_RUN, OPERATIONS

REFERENCE = Path(__file__).resolve().parents[2] / "Web/reference"


def gaps(program: Path, tools: list[str]) -> list[str]:
    """Returns a line for each operation that the table lacks, or has in vain. `tools` is what MCP lists."""
    offered = {*_routes("openapi.json", ""), *_routes("admin/openapi.json", "admin:"), *_frames()}
    offered |= {f"tool {name}" for name in tools}
    description = json.loads(subprocess.check_output([program, "--experimental-dump-help"]))
    offered |= set(_commands(description["command"]))
    run = {operation.name for operation in OPERATIONS}
    listed = {name.strip() for names in NOT_RUN.values() for name in names.split(",")}
    return [
        *(f"{name} is neither run nor listed in table.py" for name in sorted(offered - run - listed)),
        *(f"{name} is in table.py, but not in the product" for name in sorted((run | listed) - offered)),
        *(f"{name} is run, but listed as not run" for name in sorted(run & listed)),
    ]


def _routes(document: str, port: str) -> Iterator[str]:
    for path, methods in json.loads((REFERENCE / document).read_text())["paths"].items():
        yield from (f"{method.upper()} {port}{re.sub('{.*?}', '*', path)}" for method in methods)


def _frames() -> Iterator[str]:
    for message in json.loads((REFERENCE / "asyncapi.json").read_text())["operations"]["fromClient"]["messages"]:
        yield "frame " + message["$ref"].split("client.")[1]


def _commands(command: dict[str, Any]) -> Iterator[str]:
    if not command.get("subcommands"):
        yield " ".join([*command["superCommands"], command["commandName"]])
    for each in command.get("subcommands", []):
        yield from _commands(each)


if __name__ == "__main__":
    sys.stdout.writelines(f"{gap}\n" for gap in gaps(Path(sys.argv[1]), sys.argv[2:]))
