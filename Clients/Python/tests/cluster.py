"""A cluster of real nodes on this machine."""

import sys
from contextlib import AbstractAsyncContextManager
from pathlib import Path

import aiohttp

sys.path.append(str(Path(__file__).resolve().parents[3] / "Tests/System/Support"))

from local_cluster import ROOST, LocalCluster, authorization, local_nodes, write_cluster_json

__all__ = ["BINARY", "Cluster", "LocalCluster", "local_nodes", "write_cluster_json"]

BINARY = ROOST
PORT = 19_100


class Cluster(LocalCluster):
    """`roost up` starts the nodes, and starts them again when they are killed."""

    def __init__(self, directory: Path, port: int = PORT, count: int = 3, **auth: str | bool) -> None:
        super().__init__(directory)
        nodes = local_nodes((f"node-{index + 1}" for index in range(count)), port)
        self.urls = [f"http://127.0.0.1:{node['client_port']}" for node in nodes]
        self._admin_url = f"http://127.0.0.1:{nodes[0]['admin_port']}"
        # Passwords cost little here: the tests are not about them.
        write_cluster_json(directory, nodes, security={"scrypt_log_n": 10}, auth=auth)
        self.up()

    def admin(self, method: str, path: str, body: object = None) -> AbstractAsyncContextManager[aiohttp.ClientResponse]:
        """Sends a request to the first node's admin port, with that node's token."""
        return aiohttp.request(method, self._admin_url + path, json=body, headers=authorization(self._admin_url))
