"""Real nodes, and the calls that the tests make to them."""

import contextlib
import json
import os
import subprocess
import sys
import time
import uuid
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import ProxyHandler, Request, build_opener

from stand_ins import KEY_ID, PATIENCE, TEAM_ID, TOPIC, pem

sys.path.append(str(Path(__file__).resolve().parents[1] / "Support"))

from local_cluster import ROOST, LocalCluster, authorization, free_ports, local_nodes, write_cluster_json


def until(condition):
    deadline = time.monotonic() + PATIENCE
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
        except OSError as error:
            if getattr(error, "code", 503) != 503:
                raise
        time.sleep(0.1)
    raise TimeoutError(condition)


def call(method, url, body=None, headers=None):
    headers = {"Content-Type": "application/json"} | (headers or authorization(url))
    request = Request(url, None if body is None else json.dumps(body).encode(), headers, method=method)
    try:
        with build_opener(ProxyHandler({})).open(request, timeout=PATIENCE) as answer:
            text = answer.read().decode()
    except HTTPError as error:
        error.msg = error.read().decode()
        raise
    return text if url.endswith("/metrics") else json.loads(text)


class Nodes(contextlib.ExitStack):
    def __init__(self, directory, count, apns, fcm, environment=None, **push):
        super().__init__()
        self.directory = directory
        self._environment = os.environ | (environment or {})
        self.nodes = local_nodes((f"n{n}" for n in range(count)), free_ports(self))
        self._cluster = self.enter_context(LocalCluster(directory, environment=environment))
        (directory / "AuthKey.p8").write_text(pem(apns.key))
        (directory / "account.json").write_text(json.dumps(fcm.account))
        self.hooks = []
        self.push = push | {
            "apns": {"key_file": "AuthKey.p8", "key_id": KEY_ID, "team_id": TEAM_ID, "topic": TOPIC, "url": apns.url},
            "fcm": {"service_account_file": "account.json", "url": fcm.url},
        }

    def _write_config(self):
        """Runs before each command, because tests change `push` in between."""
        write_cluster_json(self.directory, self.nodes, cluster="push", partitions=4, push=self.push, hooks=self.hooks)

    def run(self, *arguments):
        self._write_config()
        place = {"cwd": self.directory, "env": self._environment}
        return subprocess.run([ROOST, *arguments], **place, capture_output=True, text=True, timeout=PATIENCE)

    def start(self):
        self._write_config()
        self._cluster.start_nodes()
        self._cluster.wait_until_ready(PATIENCE)
        body = {"name": uuid.uuid4().hex, "scope": "write"}
        self._key = until(lambda: call("POST", self._url("admin", "/admin/apikeys"), body))["key"]
        until(lambda: self.api("PUT", "/server/users/ann", {"name": "Анна"}))

    def kill(self, index):
        self._cluster.kill(index)

    def _url(self, kind, path, index=None):
        node = self.nodes[min(self._cluster.processes) if index is None else index]
        return f"http://127.0.0.1:{node[f'{kind}_port']}{path}"

    def admin(self, path, index=None):
        return call("GET", self._url("admin", path, index))

    def api(self, method, path, body=None, user=None):
        headers = {"Authorization": f"Bearer {self._key}"} | ({"Roost-As": user} if user else {})
        return call(method, self._url("client", "/api" + path), body, headers)

    def subscribe(self, provider, token=None, **more):
        """A new user's id, and the token of their phone."""
        token = token or uuid.uuid4().hex * 2
        user = self.api("PUT", f"/server/users/u{uuid.uuid4().hex}", {})["user_id"]
        self.api("PUT", "/devices/phone/push", {"provider": provider, "token": token, **more}, user)
        return user, token

    def send(self, user, content="hi", **more):
        return self.api("POST", "/server/messages", {"as": "ann", "to_user": user, "content": content, **more})

    def delete(self, chat, seq):
        return call("DELETE", self._url("admin", f"/admin/conversations/{chat}/messages/{seq}"))

    def phone(self, user):
        return self.admin(f"/admin/users/{user}/push")["devices"][0]

    def why(self, message):
        return self.admin(f"/admin/messages/{message['id']}/push")["devices"][0]["explanation"]

    def alerts(self):
        findings = self.admin("/admin/health")["findings"]
        return {finding["what"]: finding for finding in findings if finding["what"].startswith("Pushes")}
