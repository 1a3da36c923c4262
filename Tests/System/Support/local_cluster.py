"""Runs real nodes on this machine. All tests and benchmarks in Python start their nodes with this module."""

import http.client
import json
import os
import signal
import socket
import subprocess
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from typing import IO, Any, Literal
from urllib.parse import urlsplit

REPOSITORY = Path(__file__).resolve().parents[3]
ROOST = Path(os.environ.get("ROOST", REPOSITORY / ".build/release/roost")).resolve()

Node = dict[str, Any]
"""An entry of `nodes` in cluster.json."""

_token_files: dict[int, Path] = {}
"""The file with each node's own admin token, by the node's admin port."""


class StartError(Exception):
    """A node has ended before it was ready, or was not ready in time."""


def free_ports(stack: ExitStack) -> Iterator[int]:
    """Yields ports that stay bound until the stack is closed, so that the system gives them to nobody else.

    A server can still listen on them.
    """
    while True:
        holder = stack.enter_context(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        yield holder.getsockname()[1]


def local_nodes(ids: Iterable[str], ports: int | Iterable[int]) -> list[Node]:
    """Gives each node a client, a peer and an admin port, in that order. A number stands for the ports from it on."""
    unused = iter(range(ports, 65_536) if isinstance(ports, int) else ports)
    return [
        {"id": name, "host": "127.0.0.1", "data_dir": name}
        | {f"{kind}_port": next(unused) for kind in ("client", "peer", "admin")}
        for name in ids
    ]


def write_cluster_json(directory: Path, nodes: Sequence[Node], *, admits_anybody: bool = True, **settings: Any) -> None:
    """Replaces the file in one step, because a running node may read it at any time.

    With `admits_anybody`, anybody may sign up with any password, unless the settings have those keys themselves.
    """
    config: dict[str, Any] = {"cluster": "test", "replication": min(len(nodes), 3), "nodes": nodes} | settings
    if admits_anybody:
        config["auth"] = {"registration": "open"} | config.get("auth", {})
        config["limits"] = {"password_min": 1} | config.get("limits", {})
    draft = directory / "cluster.new"
    draft.write_text(json.dumps(config))
    draft.replace(directory / "cluster.json")
    for node in nodes:
        _token_files[node["admin_port"]] = directory.absolute() / node["data_dir"] / "admin-token"


def authorization(place: int | str, token: str | None = None) -> dict[str, str]:
    """Returns the headers that authorise a request to a port or a URL.

    Without a `token`, a request to the admin port of a node of `write_cluster_json` gets that node's own token. An
    empty `token` sends none.
    """
    file = _token_files.get(place if isinstance(place, int) else urlsplit(place).port or 0)
    if token is None and file and file.exists():
        token = file.read_text().strip()
    return {"Authorization": f"Bearer {token}"} if token else {}


class LocalCluster(ExitStack):
    """The processes of the cluster.json in a directory. Closing it ends them, and leaves their data.

    Either `up` starts all nodes and restarts those that are killed, or `start_node` starts one that stays down.
    `prefix` is a command that runs the program, such as `valgrind`. `log` says where standard error goes: the file is
    `log` for `up`, and `<id>.log` for a single node.
    """

    def __init__(
        self,
        directory: Path,
        program: Path | str = ROOST,
        *,
        prefix: Sequence[str] = (),
        environment: Mapping[str, str] | None = None,
        log: Literal["file", "terminal", "nowhere"] = "file",
    ) -> None:
        super().__init__()
        self.directory = directory
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        """The processes of `start_node` by the node's index, until `kill` or `stop_nodes` ends them."""
        # The processes run in another directory, where a relative path would lead nowhere.
        self._command = [*prefix, str(Path(program).absolute() if os.sep in str(program) else program)]
        self._environment = None if environment is None else {**os.environ, **environment}
        self._log = log

    @property
    def nodes(self) -> list[Node]:
        return list(json.loads((self.directory / "cluster.json").read_text())["nodes"])

    def up(self, *options: str) -> None:
        """Runs `roost up`, and waits until it reports that the cluster is ready."""
        process = self._spawn(["up", *options], "log", "w", stdout=subprocess.PIPE)
        self.callback(process.communicate)
        self.callback(process.terminate)
        if not any(line.startswith(b"cluster ") and b" ready" in line for line in process.stdout or ()):
            raise StartError(f"roost up has ended with status {process.wait()}{self._end_of('log')}")

    def start_node(self, index: int, *options: str) -> None:
        """Runs `roost node`, and does not wait for it."""
        name = self.nodes[index]["id"]
        # With --exit-with-parent, the end of its input tells a node that this process is gone.
        process = self._spawn(
            ["node", "--id", name, *options], f"{name}.log", "a", stdin=subprocess.PIPE, stdout=subprocess.DEVNULL
        )
        self.enter_context(process)
        self.callback(process.kill)
        self.processes[index] = process

    def start_nodes(self, *options: str) -> None:
        """Starts all nodes that have no process, and does not wait for them."""
        for index in range(len(self.nodes)):
            if index not in self.processes:
                self.start_node(index, *options)

    def wait_until_ready(self, timeout_seconds: float = 120, pause_seconds: float = 0.1) -> None:
        """Waits until all nodes of `start_node` are ready at the same time."""
        deadline = time.monotonic() + timeout_seconds
        nodes = self.nodes
        while not all(_is_ready(nodes[index]) for index in self.processes):
            self.check_running()
            if time.monotonic() > deadline:
                logs = "".join(self._end_of(f"{node['id']}.log") for node in nodes)
                raise StartError(f"the nodes are not ready after {timeout_seconds} seconds{logs}")
            time.sleep(pause_seconds)

    def check_running(self) -> None:
        """Raises an error with the node's log if a process of `start_node` has ended by itself."""
        for index, process in self.processes.items():
            if process.poll() is not None:
                name = self.nodes[index]["id"]
                raise StartError(f"{name} has ended with status {process.returncode}{self._end_of(f'{name}.log')}")

    def pid(self, index: int) -> int:
        if index in self.processes:
            return self.processes[index].pid
        return int((self.directory / self.nodes[index]["data_dir"] / "roost.lock").read_text())

    def kill(self, index: int) -> None:
        """Ends a node as a power cut would."""
        if process := self.processes.pop(index, None):
            process.kill()
            process.wait()
        else:
            os.kill(self.pid(index), signal.SIGKILL)

    def stop_nodes(self) -> None:
        """Shuts the nodes of `start_node` down cleanly, the last one first."""
        while self.processes:
            _, process = self.processes.popitem()
            process.terminate()
            process.wait()

    def _spawn(
        self, arguments: list[str], log_name: str, mode: str, *, stdout: int, stdin: int | None = None
    ) -> subprocess.Popen[bytes]:
        # Without --config, ROOST_CONFIG in the environment would name another cluster.
        command = [*self._command, *arguments, "--config", "cluster.json"]
        with self._open_log(log_name, mode) as log:
            return subprocess.Popen(
                command, cwd=self.directory, env=self._environment, stdin=stdin, stdout=stdout, stderr=log
            )

    @contextmanager
    def _open_log(self, name: str, mode: str) -> Iterator[IO[Any] | int | None]:
        if self._log == "file":
            with (self.directory / name).open(mode) as file:
                yield file
        else:
            yield subprocess.DEVNULL if self._log == "nowhere" else None

    def _end_of(self, log_name: str) -> str:
        log = self.directory / log_name
        return f"\n{log_name}:\n{log.read_text(errors='replace')[-2_000:]}" if log.exists() else ""


def _is_ready(node: Node) -> bool:
    try:
        with closing(http.client.HTTPConnection("127.0.0.1", node["admin_port"], timeout=10)) as connection:
            connection.request("GET", "/readyz")
            return connection.getresponse().status == 200
    except OSError:
        return False
