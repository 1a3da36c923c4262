"""The benchmark of growth must run every route, frame, tool and command, or say why it does not."""

import subprocess
import sys

from team import PATIENCE, REPOSITORY, ROOST, succeed


def test_every_operation_is_run_or_listed(team, ann):
    agent = ann.call("POST", "/me/tokens", {"name": "Agent", "scope": "write"})
    listed = succeed("POST", team.urls[0] + "/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/list"}, agent["token"])
    tools = [tool["name"] for tool in listed["result"]["tools"]]
    # The benchmark's modules have their own process, because their names are not unique among the tests.
    command = [sys.executable, "-B", REPOSITORY / "Benchmarks/growth/catalogue.py", ROOST, *tools]
    assert subprocess.check_output(command, text=True, timeout=PATIENCE).splitlines() == []
