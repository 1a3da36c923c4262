"""No log has a secret: neither the node's at its most verbose level, nor that of any proxy which we ship."""

import base64
import contextlib
import http.client
import json
import os
import re
import socket
import uuid
from unittest import mock
from urllib.parse import parse_qs, urlencode, urlsplit

import oidc_provider_mock
import pytest
from company import code_of, exchange, frame
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from outsiders import UPGRADE
from provider import SECRET, SignOnCompany, new_subject
from proxies import NAMES, proxy
from team import PASSWORD, PATIENCE, REPOSITORY, node_in, request, succeed, until

PROXY_PORT = 19_883
# Nothing listens here, so pushes and webhooks fail, and the node logs that.
CLOSED = "127.0.0.1:19885"
URL = f"http://127.0.0.1:{PROXY_PORT}"
# This is more than the sockets between the node and a client can hold.
FILE_BYTES = 20_000_000
# A successful response has secrets in these fields.
SECRET_FIELDS = {"access_token", "token", "key", "code", "ticket", "recovery_codes"}
API = json.loads((REPOSITORY / "Web/reference/openapi.json").read_text())


class Site(SignOnCompany):
    """A team on one node behind a proxy. It remembers each secret that it makes up or is given."""

    def __init__(self, directory, provider_url):
        self.secrets = {PASSWORD: "password", SECRET: "issuer's secret"}
        self.dashboard_log = ""
        super().__init__(directory, provider_url, admits_everybody=False)
        self.keep("API key", self.key)
        self.key = self.call("POST /admin/apikeys", {"name": "shop", "scope": "admin"})["key"]

    def up(self):
        """Completes cluster.json, and starts the node so that it can be killed."""
        file = self.directory / "cluster.json"
        config = json.loads(file.read_text())
        config["nodes"][0]["client_url"] = URL
        self.admin_token = self.invent("configured admin token")
        config["security"] |= {"trusted_proxies": ["127.0.0.1"], "admin_token": self.admin_token}
        config["push"] = {"allow_hosts": [CLOSED]}
        secret = "whsec_" + self.invent("webhook's signing secret")
        url = f"http://{CLOSED}/{self.invent('URL of an outgoing webhook')}"
        config["hooks"] = [{"name": "shop", "url": url, "secret": secret, "events": ["*"], "allow_private": True}]
        file.write_text(json.dumps(config))
        self.urls = [URL]
        self.start()

    def start(self):
        self.start_nodes("--log-level", "trace")
        self.wait_until_ready()
        until(lambda: request("GET", URL + "/api/auth")[0] == 200)
        for file in self.directory.glob("*/admin-token"):
            self.keep("node's admin token", file.read_text().strip())

    def keep(self, kind, secret):
        self.secrets.setdefault(secret, kind)
        return secret

    def invent(self, kind):
        return self.keep(kind, uuid.uuid4().hex)

    def collect(self, route, body):
        """Remembers the secrets in a response, and returns it."""
        for name in SECRET_FIELDS & body.keys() if isinstance(body, dict) else ():
            for secret in body[name] if isinstance(body[name], list) else [body[name]]:
                self.keep(f"{name} of {route}", secret)
        return body

    def call(self, route, body=None, token=None):
        method, path = route.split()
        url = self.admin.removesuffix("/admin") if path.startswith("/admin") else URL
        return self.collect(route, succeed(method, url + path, body, token))

    def signed(self, url):
        """Remembers the signature of a URL, and returns the URL's path and query."""
        self.keep("signature of a URL", parse_qs(urlsplit(url).query)["sig"][0])
        return url.removeprefix(URL)

    def read_dashboard_log(self):
        self.dashboard_log += str(self.call("GET /admin/log"))

    def leaks(self):
        """Returns the kinds of secrets that each log has. It looks for their ends, because many begin alike."""
        logs = {file.name: file.read_text() for file in self.directory.glob("*.log")}
        logs["/admin/log"] = self.dashboard_log
        found = {
            name: sorted({kind for secret, kind in self.secrets.items() if secret[-16:] in text})
            for name, text in logs.items()
        }
        return {name: kinds for name, kinds in found.items() if kinds}


class Visit:
    """Uses each feature that has a secret, and then sends those secrets to every route."""

    def __init__(self, site):
        self.site = site
        self.words = site.invent("search word")
        self.text = site.invent("message's text")
        self.sign_up()
        self.group = self.ann.group("Project", self.bob)
        self.make_tokens()
        self.make_codes()
        self.share_a_file()
        self.push()

    def sign_up(self):
        site = self.site
        self.ann = site.join(site.call("POST /admin/team", {"name": "Acme"})["code"])
        self.invite = site.call("POST /api/team/invites", {}, self.ann.token)
        self.bob = site.join(self.invite["code"])
        guarded = site.join(site.call("POST /admin/invites", {})["code"])
        for user in self.ann, self.bob, guarded:
            site.keep("login's token", user.token)
        uri = guarded.call("POST", "/me/totp", {"password": PASSWORD})["uri"]
        site.keep("second factor's secret", parse_qs(urlsplit(uri).query)["secret"][0])
        [recovery, *_] = site.call("PUT /api/me/totp", {"code": code_of(uri)}, guarded.token)["recovery_codes"]
        site.call("POST /api/login", {"username": guarded.username, "password": PASSWORD, "code": recovery})
        # People mistype passwords, and type them into the field for the name.
        for name in self.bob.username, site.invent("password given as a name"):
            wrong = {"username": name, "password": site.invent("wrong password")}
            assert request("POST", URL + "/api/login", wrong)[0] == 401

    def make_tokens(self):
        site = self.site
        status, signed_on = site.sign_on(new_subject(), invite=self.invite["code"])
        assert status == 200, signed_on
        link = site.call("POST /api/me/link-codes", {}, self.ann.token)
        claim = site.call("POST /api/link", {"code": link["code"], "device_id": "phone", "device_name": "Phone"})
        self.ann.call("PUT", f"/me/link-codes/{link['id']}", {})
        agent = site.call("POST /api/me/tokens", {"name": "agent"}, self.ann.token)["token"]
        search = {"name": "search_messages", "arguments": {"query": self.words}}
        found = site.call("POST /mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": search}, agent)
        assert not found["result"].get("isError")
        self.tokens = [
            site.call("POST /api/token", {}, self.ann.token)["access_token"],
            site.call("POST /api/link/token", {"ticket": claim["ticket"]})["access_token"],
            site.call("POST /api/server/tokens", {"user": self.ann.id}, site.key)["access_token"],
            site.collect("a sign-on", signed_on)["access_token"],
            site.keep("issuer's token", site.sign_app_token(new_subject())),
            agent,
            site.key,
            site.admin_token,
        ]

    def make_codes(self):
        site = self.site
        group = f"/api/conversations/{self.group}"
        hook = site.call(f"POST {group}/incoming-hooks", {"name": "Alerts"}, self.ann.token)
        hook_code = site.keep("incoming webhook's code", hook["url"].rpartition("/")[2])
        site.call(f"POST /hooks/{hook_code}", {"text": self.text})
        carol = site.join(self.invite["code"])
        reset = site.call(f"POST /api/team/people/{carol.id}/reset-link", {}, self.ann.token)["code"]
        site.call("POST /api/password-reset", {"code": reset, "password": site.invent("new password")})
        link = site.call("POST /api/me/link-codes", {}, self.ann.token)
        self.codes = [
            hook_code,
            self.invite["code"],
            site.call(f"POST {group}/invites", {}, self.ann.token)["code"],
            site.call(f"POST /admin/users/{carol.id}/reset-link", {})["code"],
            link["code"],
        ]
        self.ticket = site.call("POST /api/login/begin", {"issuer": "acme", "redirect_uri": URL + "/"})["ticket"]
        self.ids = {"link_id": link["id"], "invite": self.invite["id"], "hook_id": hook["id"]}

    def share_a_file(self):
        file = self.ann.call("POST", "/files", {"name": "a.bin", "type": "text/plain", "size": FILE_BYTES})
        self.upload = self.site.signed(file["upload"]["url"])
        succeed("PUT", URL + self.upload, bytes(FILE_BYTES))
        self.ann.send(self.group, self.text, attachments=[{"file_id": file["file_id"]}])
        self.download = self.site.signed(self.ann.call("GET", f"/files/{file['file_id']}?redirect=false")["url"])
        self.ids["file_id"] = file["file_id"]

    def push(self):
        point = ec.generate_private_key(ec.SECP256R1()).public_key()
        keys = {"p256dh": point.public_bytes(Encoding.X962, PublicFormat.UncompressedPoint), "auth": os.urandom(16)}
        keys = {name: self.site.keep("push key", base64.urlsafe_b64encode(key).decode()) for name, key in keys.items()}
        self.endpoint = f"http://{CLOSED}/{self.site.invent('push endpoint')}"
        subscription = {"provider": "webpush", "token": {"endpoint": self.endpoint, "keys": keys}}
        self.bob.call("PUT", "/devices/phone/push", subscription)
        frames = [frame("token", token=self.ann.token), frame("send", conversation_id=self.group, content=self.text)]
        assert exchange(self.ann, frames)[-1] == "accepted"
        log = self.site.directory / "n0.log"
        until(lambda: "push: " in log.read_text() and "hook shop" in log.read_text())

    @contextlib.contextmanager
    def unfinished(self, target, token=None, **headers):
        """Sends a request, and reads at most the beginning of its response."""
        with contextlib.closing(http.client.HTTPConnection(f"127.0.0.1:{PROXY_PORT}", timeout=PATIENCE)) as connection:
            connection.connect()
            connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65_536)
            headers = {name.replace("_", "-"): value for name, value in headers.items()}
            connection.request("GET", target, headers=headers | ({"Authorization": f"Bearer {token}"} if token else {}))
            yield connection

    def kill_the_node(self):
        """Cuts a download short at the client, and then a download, a session and a waiting request at the node."""
        with self.unfinished(self.download) as download, download.getresponse() as response:
            assert response.status == 200
        protocol = {"Sec_WebSocket_Protocol": f"roost.v1, {self.ann.token}"}
        with (
            self.unfinished("/api/events?after=now&wait=25", self.site.key) as waiting,
            self.unfinished("/api/ws/me?device_id=desk", **UPGRADE, **protocol) as session,
            self.unfinished(self.download) as download,
            download.getresponse() as response,
        ):
            assert (session.getresponse().status, response.status) == (101, 200)
            self.site.read_dashboard_log()
            self.site.kill(0)
            with contextlib.suppress(http.client.IncompleteRead, ConnectionError):
                response.read()
            waiting.getresponse().read()

    def targets(self, path, operation):
        """Returns a route's paths and queries. A new parameter in a path is an error until it is listed here."""
        if path.startswith("/files/"):
            return [self.upload, self.download]
        other = str(uuid.uuid4())
        ids = self.ids | {"conversation_id": self.group, "user": self.bob.id, "device_id": "tablet", "seq": 1}
        ids |= {"message_id": other, "token_id": other}
        paths = {path.format(code=code, **ids) for code in self.codes}
        parameters = map(resolved, API["paths"][path].get("parameters", []) + operation.get("parameters", []))
        names = [each["name"] for each in parameters if each["in"] == "query"]
        queries = {urlencode(dict.fromkeys(some, self.words)) for some in ([], {"q"} & set(names), names)}
        return sorted(f"{each}?{query}".rstrip("?") for each in paths for query in queries)

    def body(self, operation):
        """Fills those fields of a route's body that may hold a secret, and those that it needs to get that far."""
        if "requestBody" not in operation:
            return None
        [content, *_] = resolved(operation["requestBody"])["content"].values()
        values = dict.fromkeys(("password", "old", "new"), PASSWORD) | {"username": self.bob.username}
        values |= {"code": self.codes[-1], "invite": self.invite["code"], "ticket": self.ticket, "text": self.text}
        values |= {"url": self.endpoint, "token": self.endpoint, "provider": "webhook", "user": self.bob.id}
        fields = resolved(content.get("schema", {})).get("properties", {})
        return {name: value for name, value in values.items() if name in fields}

    def walk(self, url, tokens):
        """Sends every route with each token. Returns the statuses by route."""
        routes = [(method.upper(), path) for path, item in API["paths"].items() for method in item]
        statuses = {}
        # Routes that end something come last, so that the others get secrets which still work.
        for method, path in sorted(routes, key=lambda route: bool(re.search("DELETE|logout|me/password", str(route)))):
            operation = API["paths"][path][method.lower()]
            for token in tokens:
                headers = {"Roost_As": self.ann.id} if token == self.site.key and "/server/" not in path else {}
                if path.startswith("/api/ws/"):
                    headers |= UPGRADE | {"Sec_WebSocket_Protocol": f"roost.v1, {token}"}
                if path.startswith("/files/"):
                    headers["Range"] = "bytes=0-9"
                for target in self.targets(path, operation):
                    status, response = request(method, url + target, self.body(operation), token, **headers)
                    statuses.setdefault(f"{method} {path}", set()).add(status)
                    if status == 200:
                        self.site.collect(f"{method} {path}", response)
        return statuses


def resolved(part):
    """Follows a reference within the API's description."""
    if "$ref" not in part:
        return part
    _, components, kind, name = part["$ref"].split("/")
    return resolved(API[components][kind][name])


@pytest.mark.parametrize("name", NAMES)
def test_no_log_has_a_secret(name, tmp_path):
    with (
        mock.patch.dict(os.environ, AUTHLIB_INSECURE_TRANSPORT="1"),
        oidc_provider_mock.run_server_in_thread() as provider,
        proxy(name, tmp_path, PROXY_PORT, node_in(tmp_path, "n0")["client_port"]),
        Site(tmp_path, f"http://127.0.0.1:{provider.server_port}") as site,
    ):
        visit = Visit(site)
        visit.kill_the_node()
        assert set().union(*visit.walk(URL, visit.tokens).values()) <= {500, 502, 503}
        site.start()
        statuses = visit.walk(URL, visit.tokens)
        assert not [route for route, found in statuses.items() if min(found) >= 500]
        assert 200 in statuses["GET /api/search"] & statuses["POST /hooks/{code}"]
        assert 206 in statuses["GET /files/{file_id}"]
        if name == "nginx.conf":
            assert set().union(*visit.walk(f"http://127.0.0.1:{PROXY_PORT + 1}", visit.tokens[:1]).values()) == {308}
        site.read_dashboard_log()
        site.stop_nodes()
    assert "audit event=login_failed" in (tmp_path / "n0.log").read_text()
    leaks = site.leaks()
    assert not leaks, json.dumps(leaks)
