import asyncio
import http.client
import json
import re
import socket
import ssl
import uuid
from urllib.parse import urljoin

from support import PATIENCE, ROOST, DeployTest, needs
from websockets.asyncio.client import connect

HOST = "chat.example.com"


class ProxyTests(DeployTest):
    """Two of the proxy's three nodes are down. Clients come from different loopback addresses."""

    def start_cluster(self, path=""):
        self.path = path
        self.port = self.free_port()
        self.url = f"https://{HOST}:{self.port}{path}"
        self.write_config(
            1, node={"client_url": self.url + "/"}, limits={"limit_loopback": 1, "registrations_per_minute_address": 1},
            security={"trusted_proxies": ["127.0.0.1"], "scrypt_log_n": 10})
        self.start_nodes()
        self.execute(ROOST, "certs", "init", "--ca", "ca")
        self.execute(ROOST, "certs", "issue", "--ca", "ca", "--id", HOST, "--out", "tls")
        self.tls = ssl.create_default_context(cafile=self.directory / "ca/ca.pem")
        self.replacements = {
            "10.0.0.1:8001": f"127.0.0.1:{self.free_port()}",
            "10.0.0.2:8001": f"127.0.0.1:{self.free_port()}",
            "10.0.0.3:8001": f"127.0.0.1:{self.nodes[0]['client_port']}",
            "/etc/ssl/roost": f"{self.directory}/tls",
        }

    @needs("nginx")
    def test_nginx(self):
        self.check_nginx("", {})

    @needs("nginx")
    def test_nginx_under_a_path(self):
        self.check_nginx("/chat", {"location / ": "location /chat/ "})

    @needs("nginx")
    def test_nginx_that_takes_the_path_off(self):
        rewrite = "proxy_buffering off; rewrite ^/chat(/.*) $1 break;"
        self.check_nginx("/chat", {"location / ": "location /chat/ ", "proxy_buffering off;": rewrite})

    def check_nginx(self, path, changes):
        self.start_cluster(path)
        plain_port = self.free_port()
        ports = {"listen 80": f"listen 127.0.0.1:{plain_port}", "listen 443": f"listen 127.0.0.1:{self.port}"}
        self.adapt("proxy/nginx.conf", ports | changes | self.replacements | {"/var/log/nginx": str(self.directory)})
        paths = "".join(f"{kind}_temp_path {kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        (self.directory / "main.conf").write_text(
            "daemon off; master_process off; pid nginx.pid; events {} "
            f"http {{ access_log off; {paths} include nginx.conf; }}")
        self.start("nginx", "nginx", "-e", "stderr", "-p", self.directory, "-c", "main.conf")
        self.check_proxy()
        plain = http.client.HTTPConnection("127.0.0.1", plain_port, timeout=PATIENCE)
        self.addCleanup(plain.close)
        plain.request("GET", f"{path}/?a=b", headers={"Host": HOST})
        self.assertEqual(plain.getresponse().getheader("Location"), f"https://{HOST}{path}/?a=b")

    @needs("caddy")
    def test_caddy(self):
        self.start_cluster()
        options = {"\n{\n": "\n{\nadmin off\nauto_https disable_redirects\n"}
        self.adapt("proxy/Caddyfile", {":443 {": f":{self.port} {{\nbind 127.0.0.1"} | options | self.replacements)
        self.start("caddy", "env", f"HOME={self.directory}", "caddy", "run", "--config", "Caddyfile")
        for node in "10.0.0.1:8001", "10.0.0.2:8001":
            address = self.replacements[node]
            self.until(f"Caddy finds {address} down", lambda: address in (self.directory / "caddy.log").read_text())
        self.check_proxy()

    @needs("caddy")
    def test_caddy_closes_idle_connections_before_the_node(self):
        self.adapt("proxy/Caddyfile", {})
        self.check_idle_timeouts("Caddyfile")

    def check_proxy(self):
        self.until("the proxy listens", self.connect)
        alice, bob = ({"username": name, "password": "a long password"} for name in ("alice", "bob"))
        self.call("POST", "/api/register", alice)
        # The limit counts the client's address: neither the proxy's, nor one that the client claims.
        self.call("POST", "/api/register", bob, {"X-Forwarded-For": "192.0.2.1"}, status=429)
        bob_id = self.call("POST", "/api/register", bob, source="127.0.0.3")["user_id"]

        token = self.call("POST", "/api/login", alice)["access_token"]
        bearer = {"Authorization": f"Bearer {token}"}
        chat = self.call("POST", "/api/conversations", {"type": "group", "user_ids": [bob_id]}, bearer)
        asyncio.run(self.check_session(token, chat["id"]))

        upload = self.call("POST", "/api/files", {"name": "a.json", "type": "text/plain", "size": 2}, bearer)["upload"]
        self.assertTrue(upload["url"].startswith(self.url + "/files/"), upload)
        self.call("PUT", upload["url"].removeprefix(self.url), {})
        self.call("GET", "/api/me", None, {"Authorization": "Bearer " + "a" * 12000}, status=401)

        # All that the page names is below its address.
        links = re.findall(r'(?:src|href)="([^"#]+)"', self.fetch("GET", "/").decode())
        self.assertGreater(len(links), 2)
        for link in links:
            address = urljoin(self.url + "/", link)
            self.assertTrue(address.startswith(self.url + "/"), address)
            self.fetch("GET", address.removeprefix(self.url))

    async def check_session(self, token, chat):
        """The threaded client of websockets reads and writes one TLS socket at once, which now and then breaks it."""
        url = f"wss://{HOST}{self.path}/api/ws/me?device_id=phone"
        opening = connect(url, sock=self.dial(), ssl=self.tls, subprotocols=["roost.v1", token], open_timeout=PATIENCE)
        send = {"op": "send", "id": str(uuid.uuid4()), "conversation_id": chat, "type": "text", "content": "a" * 50000}
        async with opening as session, asyncio.timeout(PATIENCE):
            self.assertEqual(session.subprotocol, "roost.v1")
            self.assertEqual(json.loads(await session.recv())["nodes"], [self.url])
            self.assertEqual(json.loads(await session.recv())["op"], "caught_up")
            await session.send(json.dumps(send))
            self.assertEqual(json.loads(await session.recv())["op"], "accepted")

    def dial(self, source="127.0.0.2"):
        return socket.create_connection(("127.0.0.1", self.port), PATIENCE, (source, 0))

    def connect(self, source="127.0.0.2"):
        return self.enterContext(self.tls.wrap_socket(self.dial(source), server_hostname=HOST))

    def call(self, method, path, body, headers=None, **options):
        return json.loads(self.fetch(method, path, None if body is None else json.dumps(body), headers, **options))

    def fetch(self, method, path, body=None, headers=None, source="127.0.0.2", status=200):
        connection = http.client.HTTPConnection(HOST, self.port)
        connection.sock = self.connect(source)
        connection.request(method, self.path + path, body, headers or {})
        response = connection.getresponse()
        answer = response.read()
        self.assertEqual(response.status, status, answer)
        return answer
