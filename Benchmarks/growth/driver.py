"""Starts one node, and uses it by HTTP, WebSocket, MCP and the command line. Any other than the usual result raises."""

import json
import os
import resource
import signal
import subprocess
import sys
import time
import uuid
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from websockets.sync.client import connect
from websockets.typing import Subprotocol

sys.path.append(str(Path(__file__).resolve().parents[1]))

from harness import dial, request
from local_cluster import LocalCluster, free_ports, local_nodes, write_cluster_json

FEATURES = "buttons,calls,changes,lean,notices,polls,signals,state,streams"
ADMIN_PATHS = ("/admin/", "/livez", "/healthz", "/readyz", "/metrics")


class UnexpectedError(Exception):
    """An operation did not have its expected result."""


class Session(ExitStack):
    def __init__(self, url: str, token: str, timeout_seconds: float) -> None:
        super().__init__()
        self._timeout_seconds = timeout_seconds
        protocols = [Subprotocol("roost.v1"), Subprotocol(token)]
        unbounded: dict[str, Any] = {"max_size": None, "max_queue": None, "ping_interval": None, "proxy": None}
        self._socket = self.enter_context(connect(url, subprotocols=protocols, open_timeout=60, **unbounded))
        self._until(lambda frame: frame["op"] == "caught_up")

    def exchange(self, frame: dict[str, Any]) -> Any:
        """Returns the response to a frame with an id. A frame that gets none is followed by a ping."""
        self._socket.send(json.dumps(frame, ensure_ascii=False))
        if "id" in frame and frame["op"] != "call.signal":
            return self._until(lambda found: found.get("id") == frame["id"])
        if frame["op"] != "ping":
            self._socket.send('{"op":"ping"}')
        return self._until(lambda found: found["op"] == "pong")

    def drain(self) -> None:
        """Drops what has arrived, and raises if that includes a late refusal."""
        self.exchange({"op": "ping"})

    def _until(self, is_wanted: Callable[[Any], bool]) -> Any:
        while True:
            frame = json.loads(self._socket.recv(self._timeout_seconds))
            if frame["op"] == "error":
                raise UnexpectedError(frame)
            if is_wanted(frame):
                return frame


class Driver(LocalCluster):
    def __init__(self, directory: Path, program: Path, timeout_seconds: float) -> None:
        directory.mkdir()
        super().__init__(directory, program)
        self.program = program
        self.timeout_seconds = timeout_seconds
        self.command_cpu_ms = 0.0
        """The CPU time of all commands so far, without what it takes to start them."""
        self._start_cpu_ms = 0.0
        [self.node] = local_nodes(["n"], free_ports(self))

    def start(self, **settings: Any) -> None:
        """Starts the node, after killing it if it runs."""
        if self.processes:
            self.kill(0)
        write_cluster_json(self.directory, [self.node], **settings)
        self.start_node(0, "--exit-with-parent")
        self.wait_until_ready()

    def request(self, method: str, path: str, body: Any = None, token: str | None = None) -> tuple[int, Any]:
        """Without a token, a path of the admin port goes there with the node's own. `admin:` forces that port."""
        is_admin = path.startswith("admin:") or (token is None and path.startswith(ADMIN_PATHS))
        port = self.node["admin_port" if is_admin else "client_port"]
        connection = dial(port, timeout_seconds=self.timeout_seconds)
        return request(connection, method, path.removeprefix("admin:"), body, token)

    def call(self, method: str, path: str, body: Any = None, token: str | None = None) -> Any:
        status, content = self.request(method, path, body, token)
        # A removal that goes on in the background has 202.
        if status != 200 and not (status == 202 and path.endswith("/removal")):
            raise UnexpectedError(f"{method} {path[:80]}: {status} {content!s:.200}")
        if path == "/mcp" and ("error" in content or content["result"].get("isError")):
            raise UnexpectedError(f"{content!s:.200}")
        return content

    def session(self, token: str, device: str = "desk", start: str = "now") -> Session:
        query = f"device_id={device}&start={start}&ack=auto&features={FEATURES}"
        return Session(f"ws://127.0.0.1:{self.node['client_port']}/api/ws/me?{query}", token, self.timeout_seconds)

    def calibrate_commands(self) -> None:
        """Finds what a command with one small request costs. Counting that would hide growth."""
        samples = []
        for _ in range(3):
            self.command_cpu_ms = 0
            self.run(["keys", "list"])
            samples.append(self.command_cpu_ms)
        self._start_cpu_ms = min(samples)

    def run(self, arguments: Sequence[str], timeout_seconds: float | None = None) -> None:
        """Runs `roost` in the cluster's directory, which also keeps the tokens of `roost login`."""
        environment = {name: text for name, text in os.environ.items() if not name.startswith("ROOST_")}
        environment |= {"XDG_CONFIG_HOME": str(self.directory), "no_proxy": "*"}
        output = self.directory / "output"
        with output.open("w") as file:
            streams: dict[str, Any] = {"stdin": subprocess.DEVNULL, "stdout": file, "stderr": file}
            process = subprocess.Popen([self.program, *arguments], cwd=self.directory, env=environment, **streams)
        usage, is_late = _wait(process, timeout_seconds or self.timeout_seconds)
        self.command_cpu_ms += max(0, (usage.ru_utime + usage.ru_stime) * 1e3 - self._start_cpu_ms)
        if is_late:
            raise TimeoutError(arguments)
        if process.returncode:
            raise UnexpectedError(f"roost {arguments[0]}: {process.returncode} {output.read_text()[-300:]}")


def _wait(process: subprocess.Popen[bytes], timeout_seconds: float) -> tuple[resource.struct_rusage, bool]:
    """Returns what the process has used, and whether it had to be killed."""
    deadline = time.monotonic() + timeout_seconds
    while True:
        is_late = time.monotonic() > deadline
        if is_late:
            os.kill(process.pid, signal.SIGKILL)
        pid, status, usage = os.wait4(process.pid, 0 if is_late else os.WNOHANG)
        if pid:
            process.returncode = os.waitstatus_to_exitcode(status)
            return usage, is_late
        time.sleep(0.005)


def new_id() -> str:
    return str(uuid.uuid4())


def mcp_call(method: str, **parameters: Any) -> dict[str, Any]:
    return {"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters}
