"""The README's first command. `./test` has built the program before this runs."""

import re
import sys
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
sys.path.append(str(REPOSITORY / "deploy/tests"))
from support import PATIENCE, ROOST, DeployTest, get  # noqa: E402


class StartTest(DeployTest):
    def test_it_knows_the_options_of_roost_up(self):
        usage = self.execute(ROOST, "up", "--help").partition("USAGE:")[2].partition("\n\n")[0]
        refusal = self.execute(REPOSITORY / "start", "-x", status=64).splitlines()[0]
        self.assertCountEqual(re.findall(r"--[\w-]+", refusal), re.findall(r"--[\w-]+", usage))

    def test_a_second_start_builds_nothing_and_serves(self):
        program = REPOSITORY / ".build/release/roost"
        linked = program.stat().st_mtime_ns
        self.write_config(3)
        start = self.start("start", REPOSITORY / "start", "--config", self.directory / "cluster.json")
        self.addCleanup(start.wait, PATIENCE)
        self.addCleanup(start.terminate)

        self.until("all nodes are ready", lambda: all(get(node["admin_port"], "/readyz") for node in self.nodes))
        self.assertEqual(Path(f"/proc/{start.pid}/exe").resolve(), program.resolve())
        self.assertEqual(program.stat().st_mtime_ns, linked)
