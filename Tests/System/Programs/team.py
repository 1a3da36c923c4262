"""Real nodes and their users, by plain HTTP: ROOST=.build/release/roost python3 -m pytest Tests/System/Programs"""

import contextlib
import functools
import http.client
import json
import subprocess
import sys
import time
import uuid
from pathlib import Path
from urllib.parse import urlsplit

sys.path.append(str(Path(__file__).resolve().parents[1] / "Support"))

from local_cluster import ROOST, LocalCluster, authorization, free_ports, local_nodes, write_cluster_json

REPOSITORY = Path(__file__).parents[3]
PATIENCE = 120
PASSWORD = "correct horse battery"
# These ports stay reserved until the process ends, so that all files can run side by side.
PORTS = free_ports(contextlib.ExitStack())


def until(condition):
    deadline = time.monotonic() + PATIENCE
    while time.monotonic() < deadline:
        with contextlib.suppress(ConnectionError):
            if result := condition():
                return result
        time.sleep(0.1)
    raise TimeoutError(condition)


def request(method, url, body=None, token=None, **headers):
    """Returns the status, and the JSON or else the bytes of the answer.

    A request to an admin port has the node's own token, unless `token` is another one, or is empty.
    """
    place = urlsplit(url)
    headers = {"Content-Type": "application/json"} | {name.replace("_", "-"): text for name, text in headers.items()}
    data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    with contextlib.closing(http.client.HTTPConnection(place.netloc, timeout=PATIENCE)) as connection:
        target = url.partition(place.netloc)[2]
        connection.request(method, target, data, headers | authorization(url, token))
        answer = connection.getresponse()
        content = answer.read()
        return answer.status, json.loads(content) if content.startswith((b"{", b"[")) else content


def succeed(*arguments, **options):
    status, answer = request(*arguments, **options)
    assert status == 200, answer
    return answer


@functools.cache
def node_in(directory, name):
    """Returns a node's entry for cluster.json. A node that is started again in the same directory keeps its ports."""
    return local_nodes([name], PORTS)[0]


class Team(LocalCluster):
    def __init__(self, directory, count, **settings):
        super().__init__(directory)
        nodes = [node_in(directory, f"n{n}") for n in range(count)]
        self.urls = [f"http://127.0.0.1:{node['client_port']}" for node in nodes]
        self.admin = f"http://127.0.0.1:{nodes[0]['admin_port']}/admin"
        usual = {"partitions": 4, "security": {"scrypt_log_n": 10}}
        # The machine may be busy with other tests.
        usual["timing"] = {"http_timeout_ms": 30_000}
        write_cluster_json(directory, nodes, **(usual | settings))
        self.up()
        self.key = succeed("POST", self.admin + "/apikeys", {"name": "tests", "scope": "write"})["key"]

    def user(self, name, username=None):
        username = username or f"u{uuid.uuid4().hex[:8]}"
        succeed("POST", self.urls[0] + "/api/register", {"username": username, "password": PASSWORD})
        user = User(self, username)
        user.call("PUT", "/me", {"name": name})
        return user

    def is_online(self, user):
        return any(device["node_id"] for device in succeed("GET", f"{self.admin}/users/{user}")["devices"])

    def run(self, *arguments):
        return subprocess.check_output([ROOST, *arguments], cwd=self.directory, text=True, timeout=PATIENCE)


class User:
    def __init__(self, team, username):
        self.team, self.username = team, username
        login = succeed("POST", team.urls[0] + "/api/login", {"username": username, "password": PASSWORD})
        self.id, self.token = login["user_id"], login["access_token"]

    def attempt(self, method, path, body=None):
        return request(method, f"{self.team.urls[0]}/api{path}", body, self.token)

    def call(self, method, path, body=None):
        return succeed(method, f"{self.team.urls[0]}/api{path}", body, self.token)

    def group(self, name, *others):
        wanted = {"type": "group", "name": name, "user_ids": [other.id for other in others]}
        return self.call("POST", "/conversations", wanted)["id"]

    def send(self, conversation, content, **more):
        message = {"as": self.id, "conversation_id": conversation, "content": content, **more}
        return succeed("POST", self.team.urls[0] + "/api/server/messages", message, self.team.key)["seq"]

    def messages(self, conversation):
        return self.call("GET", f"/conversations/{conversation}/messages?after=0")
