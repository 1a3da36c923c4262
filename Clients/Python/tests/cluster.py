"""A cluster of real nodes on this machine."""

import json
import os
import signal
import subprocess
from pathlib import Path
from typing import Self

BINARY = Path(os.environ.get("ROOST", Path(__file__).parents[3] / ".build/release/roost"))
PORT = 19_100


class Cluster:
    """`roost up` starts the nodes, and starts them again when they are killed."""

    def __init__(self, directory: Path, port: int = PORT, count: int = 3, **auth: str | bool) -> None:
        self._directory = directory
        nodes = [
            {
                "id": f"node-{index + 1}",
                "host": "127.0.0.1",
                "client_port": port + 3 * index,
                "peer_port": port + 3 * index + 1,
                "admin_port": port + 3 * index + 2,
                "data_dir": str(directory / f"node-{index + 1}"),
            }
            for index in range(count)
        ]
        self.urls = [f"http://127.0.0.1:{node['client_port']}" for node in nodes]
        self.admin_url = f"http://127.0.0.1:{nodes[0]['admin_port']}"
        file = directory / "cluster.json"
        # Passwords cost little here: the tests are not about them.
        settings = {"cluster": "test", "replication": count, "nodes": nodes, "security": {"scrypt_log_n": 10}}
        file.write_text(json.dumps({**settings, "auth": auth}))
        self._log = directory / "log"
        self._process = subprocess.Popen(
            [BINARY.resolve(), "up", "--config", file], stdout=subprocess.PIPE, stderr=self._log.open("w"), text=True
        )

    def __enter__(self) -> Self:
        assert self._process.stdout
        for line in self._process.stdout:
            if line.startswith("cluster ") and " ready" in line:
                return self
        raise AssertionError(f"roost up has ended: {self._log.read_text()[-2_000:]}")

    def __exit__(self, *_: object) -> None:
        self._process.terminate()
        self._process.communicate()

    def kill(self, index: int) -> None:
        """As a power cut would. It comes back by itself."""
        lock = self._directory / f"node-{index + 1}" / "roost.lock"
        os.kill(int(lock.read_text()), signal.SIGKILL)
