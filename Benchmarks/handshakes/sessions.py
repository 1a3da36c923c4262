"""What TLS costs a node: sessions.py ROOST [SESSIONS]

Starts the program ROOST as a node of its own, without TLS and then with it, and prints for each the memory of an idle
session, the same after it has carried 100 kB each way, and the processor time of a connection and of a frame.
"""

import http.client
import json
import socket
import ssl
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "Tests/Support"))

from local_cluster import LocalCluster, free_ports, local_nodes, write_cluster_json

DEVICES = 25
# Pings, because the node keeps nothing of them: what remains belongs to the connection.
PING = b"\x89\xfd" + bytes(4) + b"p" * 125
PONG = b"\x8a\x7d" + b"p" * 125


class Node:
    def __init__(self, cluster: LocalCluster, *, has_tls: bool) -> None:
        directory = cluster.directory
        nodes = local_nodes(["node-1"], free_ports(cluster))
        self.port = nodes[0]["client_port"]
        self.tls = None
        security: dict[str, object] = {"scrypt_log_n": 10}
        if has_tls:
            certificate, key = directory / "certificate.pem", directory / "key.pem"
            request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost"
            subprocess.run([*request.split(), "-keyout", key, "-out", certificate], check=True, capture_output=True)
            security |= {"client_certificate": str(certificate), "client_key": str(key)}
            self.tls = ssl.create_default_context(cafile=certificate)
            self.tls.set_ecdh_curve("X25519")
        timing = {"heartbeat_seconds": 3600}
        limits = {"bytes_per_second_user": 0, "messages_per_second_user": 0}
        write_cluster_json(directory, nodes, cluster="sessions", security=security, timing=timing, limits=limits)
        cluster.start_nodes()
        cluster.wait_until_ready()
        self.pid = cluster.pid(0)

    def memory_bytes(self) -> int:
        time.sleep(3)
        return 1024 * int(Path(f"/proc/{self.pid}/status").read_text().split("RssAnon:")[1].split()[0])

    def microseconds(self) -> float:
        threads = Path(f"/proc/{self.pid}/task").glob("*/schedstat")
        return sum(int(thread.read_text().split()[0]) for thread in threads) / 1000

    def connect(self) -> socket.socket:
        connection = socket.create_connection(("127.0.0.1", self.port), timeout=60)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return self.tls.wrap_socket(connection, server_hostname="localhost") if self.tls else connection

    def post(self, path: str, body: object) -> dict[str, str]:
        client = http.client.HTTPConnection("localhost")
        with self.connect() as client.sock:
            client.request("POST", path, json.dumps(body))
            return dict(json.load(client.getresponse()))

    def sessions(self, user: str) -> list[socket.socket]:
        account = {"username": user, "password": "correct horse battery"}
        self.post("/api/register", account)
        token = self.post("/api/login", account)["access_token"]
        connections = [self.connect() for _ in range(DEVICES)]
        for device, connection in enumerate(connections):
            connection.sendall(
                f"GET /api/ws/me?device_id={device} HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\n"
                f"Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {'A' * 22}==\r\n"
                f"Sec-WebSocket-Protocol: roost.v1, {token}\r\n\r\n".encode()
            )
            expect(connection, b"caught_up", 1)
        return connections


def expect(connection: socket.socket, text: bytes, times: int) -> None:
    received = b""
    while received.count(text) < times:
        part = connection.recv(65_536)
        if not part:
            sys.exit(f"the node closed a connection after {received[:300]!r}")
        received += part


def ping(connections: list[socket.socket], times: int) -> None:
    for connection in connections:
        connection.sendall(PING * times)
    for connection in connections:
        expect(connection, PONG, times)


def measure(node: Node, count: int) -> str:
    # The first sessions also pay for what all of them share.
    first = [session for user in range(8) for session in node.sessions(f"first{user}")]
    before = node.memory_bytes()
    sessions = [session for user in range(count // DEVICES) for session in node.sessions(f"user{user}")]
    idle = (node.memory_bytes() - before) / len(sessions) / 1000
    for _ in range(4):
        ping(sessions, 200)
    used = (node.memory_bytes() - before) / len(sessions) / 1000
    began = node.microseconds()
    for _ in range(25):
        ping(first, 1)
    frame = (node.microseconds() - began) / 25 / len(first)
    began = node.microseconds()
    for _ in range(300):
        node.post("/api/nothing", {})
    call = (node.microseconds() - began) / 300
    return f"{idle:.1f} kB idle, {used:.1f} kB after use, {call:.0f} µs a connection, {frame:.1f} µs a frame and answer"


def main(program: str, count: str = "2000") -> None:
    for has_tls in (False, True):
        with (
            tempfile.TemporaryDirectory() as directory,
            LocalCluster(Path(directory), Path(program).resolve(), log="nowhere") as cluster,
        ):
            node = Node(cluster, has_tls=has_tls)
            print("TLS:  " if has_tls else "plain:", measure(node, int(count)), flush=True)


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    main(*sys.argv[1:])
