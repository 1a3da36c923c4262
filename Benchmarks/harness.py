"""What the Python benchmarks share: nodes on fixed ports, requests, sessions, and the CPU time and memory of a node."""

import http.client
import json
import socket
import ssl
import subprocess
import sys
import time
import uuid
from collections import deque
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from websockets.client import ClientProtocol
from websockets.frames import Frame as WebSocketFrame
from websockets.frames import Opcode
from websockets.protocol import State
from websockets.typing import Subprotocol
from websockets.uri import parse_uri

sys.path.append(str(Path(__file__).resolve().parents[1] / "Tests/System/Support"))

from local_cluster import LocalCluster, authorization, local_nodes, write_cluster_json

PORT = 24_700
"""The first node's client port. Each node has three ports, for clients, peers and operators."""
ADMIN_PORT = PORT + 2
PASSWORD = "correct horse battery"
TIMEOUT_SECONDS = 60
LOOP_THREAD = "NIO-ELT-1-#1"
NO_PINGS = {"heartbeat_seconds": 3600}
"""The `timing` for sessions that are not read all the time, and so would not answer a node's pings."""

Frame = dict[str, Any]


class BenchmarkError(Exception):
    """The run cannot go on. The text says why."""


def client_port(number: int, nodes: int = 3) -> int:
    """Consecutive numbers take the nodes in turn."""
    return PORT + 3 * (number % nodes)


def no_limits(*rates: str) -> dict[str, int]:
    """Returns the `limits` that turn these rates of a user off."""
    return {f"{rate}_per_second_user": 0 for rate in rates}


@contextmanager
def running_nodes(
    program: Path | str, directory: Path, count: int = 3, *, prefix: Sequence[str] = (), **settings: Any
) -> Iterator[LocalCluster]:
    """Runs nodes on the data in the directory, and kills them at the end. `settings` are keys of cluster.json."""
    for port in range(PORT, PORT + 3 * count):
        try:
            socket.create_server(("127.0.0.1", port)).close()
        except OSError as error:
            raise BenchmarkError(f"port {port} is in use: the nodes need {PORT} to {PORT + 3 * count - 1}") from error
    settings["security"] = {"scrypt_log_n": 10} | settings.get("security", {})
    write_cluster_json(directory, local_nodes((f"n{number}" for number in range(count)), PORT), **settings)
    with LocalCluster(directory, program, prefix=prefix, log="terminal") as cluster:
        cluster.start_nodes("--log-level=error", "--exit-with-parent")
        cluster.wait_until_ready(300, pause_seconds=0.01 if count == 1 else 0.1)
        yield cluster


def client_tls(directory: Path) -> tuple[dict[str, str], ssl.SSLContext]:
    """Makes a certificate for localhost. Returns the nodes' `security` settings, and the TLS settings for clients."""
    certificate = str(directory / "certificate.pem")
    key = str(directory / "key.pem")
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost"
    subprocess.run([*command.split(), "-keyout", key, "-out", certificate], check=True, capture_output=True)
    tls = ssl.create_default_context(cafile=certificate)
    tls.set_ecdh_curve("X25519")
    return {"client_certificate": certificate, "client_key": key}, tls


def pids_of(cluster: LocalCluster) -> list[int]:
    return [process.pid for process in cluster.processes.values()]


def cpu_ms(*pids: int) -> float:
    """Returns the CPU time of these processes together, including that of threads which have ended."""
    # This number of a process's clock is the result of clock_getcpuclockid(3), which Python lacks.
    return 1e3 * sum(time.clock_gettime(~pid << 3 | 2) for pid in pids)


def loop_of(pid: int) -> Path:
    """Returns the folder in /proc of the thread that runs a node's event loop."""
    threads = Path(f"/proc/{pid}/task").iterdir()
    [loop] = [each for each in threads if read_of_thread(each / "comm").strip() == LOOP_THREAD]
    return loop


def read_of_thread(file: Path) -> str:
    """Returns nothing for a file of a thread that has just ended."""
    try:
        return file.read_text()
    except OSError:
        return ""


def memory_bytes(pid: int, field: str) -> int:
    """Returns a size from /proc/PID/status, such as `RssAnon`."""
    return 1024 * int(Path(f"/proc/{pid}/status").read_text().split(f"{field}:")[1].split()[0])


def dial(port: int, tls: ssl.SSLContext | None = None, timeout_seconds: float = TIMEOUT_SECONDS) -> socket.socket:
    connection = socket.create_connection(("127.0.0.1", port), timeout_seconds)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return tls.wrap_socket(connection, server_hostname="localhost") if tls else connection


def request(
    connection: socket.socket, method: str, path: str, body: Any = None, token: str | None = None
) -> tuple[int, Any]:
    """Makes one request, and closes the connection. Without a token, the admin port gets the node's own."""
    host, port = connection.getpeername()
    data = body if body is None or isinstance(body, bytes) else json.dumps(body, ensure_ascii=False).encode()
    with closing(http.client.HTTPConnection(host, port)) as client:
        client.sock = connection
        client.request(method, path, data, {"Content-Type": "application/json"} | authorization(port, token))
        response = client.getresponse()
        content = response.read()
    return response.status, json.loads(content) if content.startswith((b"{", b"[")) else content


def call(
    port: int, method: str, path: str, body: Any = None, token: str | None = None, tls: ssl.SSLContext | None = None
) -> Any:
    """Returns the body of a successful response. The request is repeated while the node is busy."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while True:
        status, content = request(dial(port, tls), method, path, body, token)
        if status < 300:
            return content
        if status not in (429, 503) or time.monotonic() > deadline:
            raise BenchmarkError(f"{method} {path}: {status} {content}")
        time.sleep(0.5)


def samples(metric: str, *nodes: int) -> list[float]:
    """Returns the values of a metric at the nodes with these numbers."""
    pages = [call(ADMIN_PORT + 3 * node, "GET", "/metrics").decode() for node in nodes]
    return [float(line.split()[-1]) for page in pages for line in page.splitlines() if line.startswith(metric)]


def log_in(port: int, username: str, tls: ssl.SSLContext | None = None) -> Frame:
    login: Frame = call(port, "POST", "/api/login", {"username": username, "password": PASSWORD}, tls=tls)
    return login


def sign_up(port: int, username: str, tls: ssl.SSLContext | None = None) -> str:
    """Registers a user, and returns their token."""
    try:
        call(port, "POST", "/api/register", {"username": username, "password": PASSWORD}, tls=tls)
    except BenchmarkError as error:
        # A busy node may have registered the user in an earlier attempt.
        if ": 409 " not in str(error):
            raise
    return str(log_in(port, username, tls)["access_token"])


def create_api_key() -> str:
    return str(call(ADMIN_PORT, "POST", "/admin/apikeys", {"name": uuid.uuid4().hex, "scope": "write"})["key"])


def mint_token(key: str, username: str, port: int = PORT) -> str:
    return str(call(port, "POST", "/api/server/tokens", {"user": username}, key)["access_token"])


class Session:
    """A WebSocket that has caught up. It has no thread of its own, so one loop can wait for thousands of `socket`s."""

    def __init__(self, port: int, token: str, query: str, tls: ssl.SSLContext | None = None) -> None:
        uri = parse_uri(f"ws://localhost/api/ws/me?{query}")
        self._protocol = ClientProtocol(uri, subprotocols=[Subprotocol("roost.v1"), Subprotocol(token)])
        self._unread: deque[Frame] = deque()
        self.unanswered_pings = 0
        self.socket = dial(port, tls)
        self._protocol.send_request(self._protocol.connect())
        self._flush()
        self.expect("caught_up")

    def write(self, *frames: Frame | str) -> None:
        """Writes the frames in one packet."""
        for frame in frames:
            self._protocol.send_text((frame if isinstance(frame, str) else json.dumps(frame)).encode())
        self._flush()

    def send(self, **fields: Any) -> None:
        """Writes a frame with a new id. It is a message unless `op` says otherwise."""
        self.write({"op": "send", "id": str(uuid.uuid4())} | fields)

    def ping(self, payload: bytes = b"", times: int = 1) -> None:
        """Writes pings of the WebSocket protocol, which a node's event loop answers by itself."""
        for _ in range(times):
            self._protocol.send_ping(payload)
        self.unanswered_pings += times
        self._flush()

    def read(self) -> list[bytes]:
        """Waits for bytes, and returns the text frames that they complete."""
        if not (received := self.socket.recv(1 << 18)):
            raise ConnectionError("a node has closed a session")
        self._protocol.receive_data(received)
        if self._protocol.handshake_exc:
            raise BenchmarkError(f"a node has refused a session: {self._protocol.handshake_exc}")
        if self._protocol.state > State.OPEN:
            raise ConnectionError(f"a node has closed a session: {self._protocol.close_rcvd}")
        self._flush()
        frames = [event for event in self._protocol.events_received() if isinstance(event, WebSocketFrame)]
        if self.unanswered_pings:
            self.unanswered_pings -= sum(frame.opcode is Opcode.PONG for frame in frames)
        return [bytes(frame.data) for frame in frames if frame.opcode is Opcode.TEXT]

    def expect(self, op: str) -> Frame:
        """Skips other frames until one with this `op` comes, and acknowledges the messages that it reads."""
        while True:
            while not self._unread:
                self._unread += map(json.loads, self.read())
                if numbers := [frame["n"] for frame in self._unread if "n" in frame]:
                    self.write({"op": "ack", "n": numbers[-1]})
            frame = self._unread.popleft()
            if frame["op"] == op:
                return frame
            if frame["op"] == "error":
                raise BenchmarkError(f"a node has answered {frame}")

    def _flush(self) -> None:
        if packet := b"".join(self._protocol.data_to_send()):
            self.socket.sendall(packet)


class User:
    """A new account with one session, at one of three nodes."""

    def __init__(self, node: int, features: str) -> None:
        self.name = f"u{uuid.uuid4().hex[:12]}"
        self._port = client_port(node)
        self._token = sign_up(self._port, self.name)
        self._query = f"device_id=one&features={features}"
        self.session = Session(self._port, self._token, self._query)

    def reconnect(self) -> None:
        self.session.socket.close()
        self.session = Session(self._port, self._token, self._query)

    def create_conversation(self, kind: str, others: Sequence["User"], **more: str) -> str:
        wanted = {"type": kind, "user_ids": [other.name for other in others], **more}
        return str(call(self._port, "POST", "/api/conversations", wanted, self._token)["id"])
