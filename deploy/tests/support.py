"""Runs the files of deploy/ against real nodes: ROOST=.build/release/roost python3 -m unittest discover deploy/tests"""

import http.client
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from contextlib import ExitStack
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "Tests/System/Support"))

from local_cluster import ROOST, LocalCluster, authorization, free_ports, local_nodes, write_cluster_json

DEPLOY = Path(__file__).resolve().parent.parent
PATIENCE = 120
TOKEN = "a-token-for-the-tests"


def skip_unless(is_there, reason):
    """Like unittest.skipUnless, but in CI nothing may be skipped."""
    if not is_there and os.environ.get("CI") == "true":
        raise RuntimeError(f"no test may be skipped in CI: {reason}")
    return unittest.skipUnless(is_there, reason)


def needs(*programs):
    missing = [program for program in programs if not shutil.which(program)]
    return skip_unless(not missing, f"not installed: {', '.join(missing)}")


def needs_namespaces():
    probe = subprocess.run(["unshare", "--net", "--mount", "true"], capture_output=True)
    return skip_unless(probe.returncode == 0, "namespaces need root")


def get(port, path):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)
    try:
        connection.request("GET", path, headers=authorization(port))
        response = connection.getresponse()
        return response.read().decode() if response.status == 200 else None
    finally:
        connection.close()


class DeployTest(unittest.TestCase):
    """Has a directory of its own, and ends the processes it starts."""

    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="roost-deploy-")))

    def free_port(self):
        return next(free_ports(self.enterContext(ExitStack())))

    def execute(self, *command, status=0, input=None):
        result = subprocess.run(
            command, cwd=self.directory, input=input, text=True, timeout=PATIENCE,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(result.returncode, status, result.stdout)
        return result.stdout

    def start(self, name, *command):
        with open(self.directory / f"{name}.log", "w") as log:
            process = subprocess.Popen(command, cwd=self.directory, stdout=subprocess.DEVNULL, stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def until(self, what, condition):
        deadline = time.monotonic() + PATIENCE
        while time.monotonic() < deadline:
            try:
                if condition():
                    return
            except OSError:
                pass
            time.sleep(0.25)
        logs = "".join(f"\n{log.name}:\n{log.read_text()[-1500:]}" for log in sorted(self.directory.glob("*.log")))
        self.fail(f"timed out waiting until {what}{logs}")

    def adapt(self, example, replacements):
        """Copies a file of deploy/ here, with the changes that an operator would make."""
        text = (DEPLOY / example).read_text()
        for old, new in replacements.items():
            self.assertIn(old, text)
            text = text.replace(old, new)
        (self.directory / Path(example).name).write_text(text)

    def check_idle_timeouts(self, caddyfile):
        """Each of the file's proxies must close an idle connection before the 75 s of `http_idle_seconds` are over."""
        config = self.execute("caddy", "adapt", "--config", caddyfile)
        nanoseconds = re.findall(r'"idle_timeout":(\d+)', config)
        self.assertEqual(len(nanoseconds), config.count('"handler":"reverse_proxy"'), config)
        self.assertLess(max(map(int, nanoseconds)), 75e9)

    def write_config(self, count, node=None, **settings):
        nodes = local_nodes((f"node-{n}" for n in range(1, count + 1)), free_ports(self.enterContext(ExitStack())))
        self.nodes = [each | {"data_dir": f"data/{each['id']}", **(node or {})} for each in nodes]
        write_cluster_json(self.directory, self.nodes, **{"partitions": 4, **settings})

    def start_nodes(self, log_format="json"):
        cluster = self.enterContext(LocalCluster(self.directory, ROOST))
        cluster.start_nodes("--log-format", log_format)
        cluster.wait_until_ready(PATIENCE)
        return list(cluster.processes.values())
