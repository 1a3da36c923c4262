"""The likely mistakes of a first installation, as `roost doctor` and the dashboard's Overview report them."""

import http.client
import json
import os
import time
from contextlib import closing

from support import PATIENCE, ROOST, DeployTest, get

FORWARDED = {"X-Forwarded-For": "192.0.2.1"}
HANDSHAKE = {"Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ=="}
UPGRADE = {"Upgrade": "websocket", "Connection": "Upgrade"}


class DoctorTest(DeployTest):
    def request(self, path, headers, body=None):
        with closing(http.client.HTTPConnection("127.0.0.1", self.nodes[0]["client_port"], timeout=PATIENCE)) as proxy:
            proxy.request("POST" if body else "GET", path, body and json.dumps(body), headers)
            return proxy.getresponse().status

    def expect(self, *names):
        """Waits until every node's Overview has just these named warnings, and compares them with the doctor's."""
        found = []

        def is_settled(node):
            found[:] = json.loads(get(node["admin_port"], "/admin/health"))["findings"]
            is_serving = all(finding["level"] in ("warning", "note") for finding in found)
            return is_serving and {finding["name"] for finding in found if "name" in finding} == set(names)

        # A node reuses its Overview for a moment, and the doctor may ask any node.
        self.until(f"the warnings are {names}", lambda: all(map(is_settled, self.nodes)))
        doctor = self.execute(ROOST, "doctor")
        of_cluster = doctor.partition("\ncluster ")[2]
        self.assertEqual(of_cluster.count("silence_warnings"), len(names), doctor)
        for finding in found:
            if "name" in finding:
                self.assertIn(f"WARN  {finding['what']}\n      {finding['means']}\n      {finding['first']}", doctor)
        return doctor

    def restart(self, processes, **settings):
        for process in processes:
            process.kill()
            process.wait()
        file = self.directory / "cluster.json"
        file.write_text(json.dumps(json.loads(file.read_text()) | settings))
        return self.start_nodes()

    def logged(self, text):
        return (self.directory / "node-1.log").read_text().count(text)

    def test_a_local_proxy_that_is_not_trusted_and_drops_the_upgrade(self):
        self.write_config(2, security={"scrypt_log_n": 10}, limits={"registrations_per_minute_address": 1})
        processes = self.start_nodes()
        self.expect()

        users = ({"username": name, "password": "x"} for name in ("ann", "bob"))
        self.assertEqual([self.request("/api/register", FORWARDED, user) for user in users], [200, 429])
        self.assertIn('Add "127.0.0.1" to', self.expect("untrusted_proxy", "open_registration", "no_backup"))
        self.until("the proxy is logged once", lambda: self.logged("not in security.trusted_proxies") == 1)
        self.assertEqual(self.logged("192.0.2.1"), 0)

        silenced = ["open_registration", "no_backup"]
        self.restart(processes, security={"trusted_proxies": ["127.0.0.1"]}, silence_warnings=silenced)
        for _ in range(3):
            self.assertEqual(self.request("/api/ws/me", FORWARDED | HANDSHAKE), 426)
        self.expect("dropped_upgrade")
        self.until("the handshake is logged once", lambda: self.logged("has lost its upgrade") == 1)
        self.assertEqual(self.request("/api/ws/me", FORWARDED | HANDSHAKE | UPGRADE), 401)
        self.expect()

    def test_a_public_name_needs_a_trusted_proxy_and_a_recent_backup(self):
        self.write_config(2, node={"client_url": "https://chat.example"}, auth={"registration": "closed"})
        processes = self.start_nodes()
        self.expect("untrusted_proxy", "no_backup")
        self.execute(ROOST, "backup", "--to", "backups")
        self.restart(processes, security={"trusted_proxies": ["127.0.0.1"]})
        self.expect()

        (mark,) = self.directory.glob("data/*/last-backup")
        os.utime(mark, (time.time() - 30 * 86_400,) * 2)
        self.assertIn("The last backup is 30 days old", self.expect("old_backup"))
        self.execute(ROOST, "backup", "--to", "backups")
        self.expect()

    def test_only_known_warnings_can_be_silenced(self):
        self.write_config(1, silence_warnings=["open-registration"])
        self.assertIn("must be one of open_registration, ", self.execute(ROOST, "doctor", status=78))

    def test_the_second_machine_still_names_the_first_node(self):
        self.write_config(2, security={"certificates": "tls"})
        self.execute(ROOST, "certs", "init", "--ca", "ca")
        self.execute(ROOST, "certs", "issue", "--ca", "ca", "--id", "node-2", "--out", "tls")
        environment = self.directory / "roost.env"
        environment.write_text("ROOST_NODE=node-1\n")

        node = self.execute(ROOST, "node", "--id", "node-1", status=78)
        for said in node, self.execute(ROOST, "doctor", "--id", "node-2", status=1):
            self.assertIn("the certificate here is node-2's", said)
            self.assertIn("ROOST_NODE=node-2", said)
            self.assertNotRegex(said, "certs issue|peer_tls")

        environment.write_text("ROOST_NODE=node-2 # systemd takes this for a part of the value\n")
        self.assertIn("has no such node", self.execute(ROOST, "doctor", "--id", "node-2", status=1))
        environment.write_text("ROOST_NODE=node-2\n")
        self.assertNotIn("ROOST_NODE", self.execute(ROOST, "doctor", "--id", "node-2"))
