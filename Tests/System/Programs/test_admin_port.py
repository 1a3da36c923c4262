"""Who may use the admin port, and where commands send a node's own token."""

import json
import os
import pty
import re
import shutil
import subprocess
import threading
import uuid
from contextlib import ExitStack, contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
from team import PATIENCE, ROOST, request, succeed

# isort: split
from local_cluster import LocalCluster, free_ports, local_nodes, write_cluster_json

CONFIGURED = "a-token-for-other-machines"
WITHOUT_TOKEN = {"/livez", "/healthz", "/readyz", "/metrics", "/admin/cluster", "/admin/health", "/openapi.json"}
SIGN_ON = {"/admin/auth", "/admin/login/begin", "/admin/login/finish"}
# Root may read every file, unless it gives up that right.
RIGHTS = "-dac_override,-dac_read_search"
AS_PLAIN_USER = ["setpriv", f"--bounding-set={RIGHTS}", f"--inh-caps={RIGHTS}"] if os.geteuid() == 0 else []


class Nodes(LocalCluster):
    def __init__(self, directory, count=1, **settings):
        super().__init__(directory)
        nodes = local_nodes((f"n{n}" for n in range(count)), free_ports(self))
        self.admins = [f"http://127.0.0.1:{node['admin_port']}" for node in nodes]
        write_cluster_json(directory, nodes, partitions=2, **settings)

    def start(self):
        self.start_nodes()
        self.wait_until_ready()

    def token_file(self, index=0):
        return self.directory / f"n{index}/admin-token"

    def token(self, index=0):
        return self.token_file(index).read_text().strip()

    def run(self, *words, status=0, prefix=()):
        """Returns the command's output, or its errors if it is meant to fail."""
        done = subprocess.run(
            [*prefix, ROOST, *words], cwd=self.directory, capture_output=True, text=True, timeout=PATIENCE
        )
        assert done.returncode == status, done.stderr
        return done.stderr if status else done.stdout


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Nodes(tmp_path_factory.mktemp("admin"), 3) as nodes:
        nodes.start()
        yield nodes


@contextmanager
def other_server(port=0, status=401):
    """Yields the URL of a server that is no node, and the Authorization headers that it has received."""
    seen = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            seen.append(self.headers["Authorization"])
            self.send_response(status)
            self.send_header("Location", "/elsewhere")
            self.send_header("Content-Length", "0")
            self.end_headers()

        def do_POST(self):
            self.rfile.read(int(self.headers["Content-Length"] or 0))
            self.do_GET()

    with HTTPServer(("127.0.0.1", port), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}", seen
        server.shutdown()


def test_without_a_token_only_the_state_of_the_cluster_is_served(cluster):
    admin = cluster.admins[0]
    served = set()
    for path, operations in succeed("GET", admin + "/openapi.json", token="")["paths"].items():
        for method in {"get", "post", "put", "delete"} & set(operations):
            status, _ = request(method.upper(), admin + re.sub(r"\{\w+\}", "1", path), token="")
            if status != 401 and path not in SIGN_ON:
                served.add((method, path, status))
    assert served == {("get", path, 200) for path in WITHOUT_TOKEN}


def test_a_token_is_private_and_valid_only_straight_at_its_own_node(cluster):
    users = cluster.admins[0] + "/admin/users"
    assert cluster.token_file().stat().st_mode & 0o777 == 0o600
    assert request("GET", users, token=cluster.token(0))[0] == 200
    assert request("GET", users, token=cluster.token(1))[0] == 401
    assert request("GET", users, token=cluster.token(0), X_Forwarded_For="192.0.2.1")[0] == 401
    assert cluster.token() not in (cluster.directory / "n0.log").read_text()


def test_commands_send_each_node_its_own_token(cluster, tmp_path):
    for admin in cluster.admins:
        cluster.run("users", "list", "--admin", admin.replace("127.0.0.1", "localhost"))
    cluster.run("backup", "--to", tmp_path)


@pytest.mark.parametrize("command", [["users", "list"], ["backup", "--to", "backup"], ["dashboard"]])
def test_commands_send_no_token_to_another_server(cluster, command):
    with other_server() as (url, seen):
        assert "--admin-token-file" in cluster.run(*command, "--admin", url, status=77)
    assert set(seen) == {None}


def test_a_node_that_is_asked_after_another_server_still_gets_its_token(cluster):
    with other_server(status=503) as (url, seen):
        cluster.run("users", "list", "--admin", url, "--admin", cluster.admins[2])
    assert set(seen) == {None}


def test_a_token_file_can_be_named(cluster, tmp_path):
    command = [ROOST, "status", "--admin", cluster.admins[1], "--admin-token-file", cluster.token_file(1)]
    assert "as n1 sees it" in subprocess.check_output(command, cwd=tmp_path, text=True)


def test_the_link_leads_to_the_second_node(cluster):
    assert cluster.run("dashboard") == f"{cluster.admins[1]}/#token={cluster.token(1)}\n"


def test_a_program_that_takes_the_port_of_a_stopped_node_gets_no_token(tmp_path):
    with Nodes(tmp_path, security={"admin_token": CONFIGURED}) as nodes:
        nodes.start()
        nodes.stop_nodes()
        with other_server(nodes.nodes[0]["admin_port"]) as (_, seen):
            assert "another program than n0" in nodes.run("users", "list", status=77)
        assert set(seen) == {None}


def test_a_token_that_cannot_be_read_is_named(tmp_path):
    with Nodes(tmp_path) as nodes:
        nodes.start()
        nodes.token_file().chmod(0)
        for command in ["status"], ["backup", "--to", "backup"], ["dashboard"], ["doctor"]:
            (line,) = nodes.run(*command, status=77, prefix=AS_PLAIN_USER).splitlines()
            assert "n0/admin-token cannot be read" in line
            assert "sudo" in line


def test_a_token_lasts_until_others_could_read_it(tmp_path):
    with Nodes(tmp_path) as nodes:

        def token_after_restart():
            nodes.stop_nodes()
            nodes.start()
            return nodes.token()

        first = token_after_restart()
        assert token_after_restart() == first
        nodes.token_file().chmod(0o644)
        assert token_after_restart() != first
        assert nodes.token_file().stat().st_mode & 0o777 == 0o600


def test_a_configured_token_does_not_replace_the_own_one(tmp_path):
    with Nodes(tmp_path, security={"admin_tokens": {"eve": CONFIGURED}}) as nodes:
        nodes.start()
        users = nodes.admins[0] + "/admin/users"
        assert [request("GET", users, token=token)[0] for token in ("", CONFIGURED, nodes.token())] == [401, 200, 200]
        nodes.run("users", "list")


def test_restore_tolerates_the_token(tmp_path):
    with Nodes(tmp_path) as nodes:
        nodes.start()
        nodes.run("users", "create", "--username", "ann", "--password", "long enough")
        nodes.run("backup", "--to", "backup")
        nodes.stop_nodes()
        (tmp_path / "n0").rename(tmp_path / "old")
        (tmp_path / "n0").mkdir()
        shutil.copy(tmp_path / "old/admin-token", nodes.token_file())
        nodes.run("restore", "--from", "backup")
        nodes.start()
        assert "ann" in nodes.run("users", "list")


def test_a_report_of_damage_names_an_account_only_to_an_operator(tmp_path):
    account = str(uuid.uuid4())
    with Nodes(tmp_path) as nodes:
        (tmp_path / "n0").mkdir()
        (tmp_path / "n0/losses").write_text(f"partition 0: the account {account}, which now counts as deleted\n")
        nodes.start()
        for path in "/admin/cluster", "/admin/health":
            assert account in json.dumps(succeed("GET", nodes.admins[0] + path))
            shown = json.dumps(succeed("GET", nodes.admins[0] + path, token=""))
            assert account not in shown
            assert "the account (hidden)" in shown


@pytest.mark.parametrize("is_terminal", [True, False])
def test_up_prints_the_link_only_on_a_terminal(tmp_path, is_terminal):
    with Nodes(tmp_path) as nodes, ExitStack() as stack:
        reading, writing = pty.openpty() if is_terminal else os.pipe()
        output = stack.enter_context(os.fdopen(reading))
        up = stack.enter_context(subprocess.Popen([ROOST, "up"], cwd=tmp_path, stdout=writing, stderr=writing))
        stack.callback(up.terminate)
        os.close(writing)
        printed = ""
        for line in output:
            printed += line
            if "dashboard" in line:
                break
        assert (f"{nodes.admins[0]}/#token={nodes.token()}" if is_terminal else f"{ROOST} dashboard") in printed
        assert printed.count(nodes.token()) == is_terminal
