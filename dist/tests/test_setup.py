"""Follows the manual from a clean Debian to a chat over HTTPS on a phone. As root, like test_packages.py.

Also needs pebble, certutil, nft, Node and Chromium. ROOST_DEBS names another directory with the packages to install.
"""

import re
import subprocess

from machines import DEBIAN, REPOSITORY, Home, Internet, Machine
from support import PATIENCE, DeployTest, needs, needs_namespaces

SETUP = "roost setup --domain chat1.test --team 'Акме 株式会社'"
OPEN_REGISTRATION = """sed -i 's/"nodes"/"auth": {"registration": "open"}, &/' /etc/roost/cluster.json"""


@needs("certutil", "chromedriver", "debootstrap", "ip", "nft", "node", "pebble", "pgrep", "systemd-nspawn")
@needs_namespaces()
class SetupTest(DeployTest):
    @classmethod
    def setUpClass(cls):
        subprocess.run([REPOSITORY / "dist/tests/make-root", DEBIAN], check=True)

    def setUp(self):
        super().setUp()
        self.internet = Internet(self)

    def machine(self, number=1):
        machine = Machine(self.internet, number)
        machine.install_roost()
        machine.install_caddy()
        # A container has its host's clock and limit of open files, which doctor might warn about.
        settings = '"limits": {"max_connections": 400}, "silence_warnings": ["clock_sync"]'
        machine.shell(f"""sed -i 's/"nodes"/{settings}, &/' /etc/roost/cluster.json""")
        return machine

    def expect_refusal(self, machine, command, status, message, input=""):
        before = machine.state()
        output = machine.shell(command, status=status, input=input)
        self.assertRegex(output, rf"\Aroost: .*{message}.*\. Nothing was changed\n\Z")
        self.assertEqual(machine.state(), before)

    def expect_no_change(self, machine, command, input=""):
        before = machine.state()
        output = machine.shell(command, input=input)
        self.assertEqual(machine.state(), before)
        return output

    def expect_health(self, machine):
        output = machine.shell("runuser -u roost roost doctor")
        findings = re.findall(r"(?m)^(?:WARN|FAIL|note)  (.*)", output)
        self.assertEqual([each for each in findings if "this build is not optimised" not in each], [], output)

    def link_in(self, output):
        (link,) = re.findall(r"https://chat\d\.test/#invite=\S+", output)
        return link

    def open_on_phones(self, link):
        """Starts the browsers, and returns once two people have chatted. They go on when `finish` is called."""
        phones = self.start_phones(self.internet, "first-day.mjs", link)
        self.assertEqual(phones.stdout.readline(), "chatting\n")
        return phones

    def start_phones(self, network, script, *arguments):
        return self.enterContext(subprocess.Popen(
            [*network.enter, "env", f"HOME={self.directory}/home", "ROOST_SCREEN=phone", "no_proxy=*", "node",
             REPOSITORY / "Web/chat/tests" / script, *arguments],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))

    def finish(self, phones):
        phones.stdin.close()
        self.assertEqual(phones.wait(3 * PATIENCE), 0)

    def test_one_machine(self):
        machine = self.machine()
        caddyfile = machine.shell("cat /etc/caddy/Caddyfile")
        self.link_in(machine.shell(SETUP))
        self.assertEqual(machine.shell("cat /etc/caddy/Caddyfile.before-setup"), caddyfile)
        self.assertEqual(machine.shell("roost users list --json"), "[]\n")
        machine.shell("test -s /var/backups/roost/nightly/latest; systemctl is-enabled roost caddy roost-backup.timer")
        self.assertIn("Caddy", self.internet.shell("curl -sf --noproxy '*' http://192.0.2.1"))
        self.assertIn("Location: https://chat1.test/", self.internet.shell("curl -si --noproxy '*' http://chat1.test"))

        # Somebody who has lost the link gets another.
        self.finish(self.open_on_phones(self.link_in(self.expect_no_change(machine, SETUP))))
        self.expect_health(machine)
        self.assertIn("from=192.0.2.100", machine.shell("journalctl --sync; journalctl -u roost"))

        for command in SETUP, "roost setup --domain chat1.test --team Other", "roost setup --domain chat1.test":
            self.assertNotIn("#invite", self.expect_no_change(machine, command))
        team = 'curl -sf --oauth2-bearer "$(cat /var/lib/roost/data/admin-token)" localhost:9001/admin/team'
        self.assertIn("Акме 株式会社", machine.shell(team))

    def test_two_colleagues_at_home_call_each_other(self):
        machine = self.machine()
        self.assertIn("Calls work only within one network, because coturn is not installed", machine.shell(SETUP))
        machine.install_coturn()
        self.assertIn("Calls use this machine's relay", machine.shell(SETUP))
        self.expect_no_change(machine, SETUP)
        self.expect_health(machine)
        machine.shell("runuser -u nobody -- cat /etc/turnserver.conf /etc/roost/turn-secret", status=1)

        phones = []
        for number, name in enumerate(["bob", "ann"], 1):
            machine.shell(f"roost users create --username {name} --password 'correct horse battery'")
            home = Home(self.internet, number)
            phones.append(self.start_phones(home, "call-from-home.mjs", "https://chat1.test", name))
            self.assertEqual(phones[-1].stdout.readline(), "ready\n")
        for phone in phones:
            print("call", file=phone.stdin, flush=True)
        self.assertEqual([phone.stdout.readline() for phone in phones], ["relayed\n"] * 2)
        for phone in phones:
            self.finish(phone)

    def test_refusals(self):
        machine = Machine(self.internet, 1)
        machine.install_roost()
        self.expect_refusal(machine, SETUP, 69, "Caddy is not installed: run apt install caddy")
        machine.install_caddy()
        self.expect_refusal(machine, SETUP.replace("chat1", "typo"), 69, "typo.test does not resolve")
        machine.shell(OPEN_REGISTRATION)
        self.expect_refusal(machine, "roost setup --domain chat1.test", 64, "anybody could sign up")
        for port in 443, 8001:
            machine.shell(f"systemd-run --unit other --socket-property ListenStream={port} cat")
            self.expect_refusal(machine, SETUP, 69, f"port {port} is taken by systemd")
            machine.shell("systemctl stop other.socket")
        for user in "root", "nobody":
            output = self.expect_no_change(machine, f"runuser -u {user} -- {SETUP} --dry-run")
            self.assertIn("Nothing would stop it", output)
        machine.shell("echo 'other.test { nonsense' >>/etc/caddy/Caddyfile")
        self.expect_refusal(machine, SETUP, 78, "Caddy refuses /etc/caddy/Caddyfile")

    def test_a_reload_that_caddy_refuses(self):
        machine = self.machine()
        machine.shell(r"printf 'chat2.test {\n\ttls /missing.pem /missing.key\n}\n' >>/etc/caddy/Caddyfile")
        caddyfile = machine.shell("cat /etc/caddy/Caddyfile")
        self.assertIn("/etc/caddy/Caddyfile is as it was", machine.shell(SETUP, status=69))
        self.assertEqual(machine.shell("cat /etc/caddy/Caddyfile"), caddyfile)
        self.assertIn("Caddy", machine.shell("curl -sf localhost"))
        self.expect_refusal(machine, SETUP, 69, "Caddy has not finished its last reload")
        machine.shell("sed -i '/^chat2.test/,$d' /etc/caddy/Caddyfile; systemctl restart caddy")
        self.link_in(machine.shell(SETUP))

    def test_a_node_that_is_in_use(self):
        machine = self.machine()
        machine.shell(OPEN_REGISTRATION)
        machine.shell("""
            systemctl enable --now roost
            curl -sf --retry 60 --retry-delay 1 --retry-all-errors localhost:9001/readyz
            roost users create --username root --password long-enough-1 --role admin
            roost setup --team Acme --out /root/bundles --machine chat1.test=10.0.0.1 --machine chat2.test=10.0.0.2 \
                --machine chat3.test=10.0.0.3""")
        self.expect_refusal(machine, "roost setup --bundle /root/bundles/chat1.test.bundle", 73, "has data")
        self.expect_refusal(machine, "roost setup --bundle /root/bundles/chat2.test.bundle", 78, "is for chat2.test")
        self.expect_refusal(machine, "roost setup --domain chat1.test", 64, "anybody could sign up")
        machine.shell("systemctl disable --now caddy")
        self.assertIn("registration is open", machine.shell("roost setup --domain chat1.test --open-registration"))
        output = machine.shell(SETUP)
        self.assertIn("registration is closed", output)
        self.assertNotIn("#invite", output)
        machine.shell("roost login --server https://chat1.test --username root --password long-enough-1")
        machine.shell("systemctl is-enabled caddy")

    def test_three_machines(self):
        machines = [self.machine(number) for number in (1, 2, 3)]
        options = " ".join(f"--machine {each.domain}={each.address}" for each in machines)
        write_bundles = f"cd /root; roost setup --team Acme {options}"
        machines[0].shell(write_bundles)
        bundles = {each: machines[0].shell(f"cat /root/roost-bundles/{each.domain}.bundle") for each in machines}
        outputs = [each.shell("roost setup --bundle -", input=bundle) for each, bundle in bundles.items()]
        self.assertIn("waits for: chat2.test, chat3.test\n", outputs[0])
        self.assertIn("waits for: chat3.test\n", outputs[1])
        phones = self.open_on_phones(self.link_in(outputs[2]))

        machines[0].shell(write_bundles)
        for machine, bundle in bundles.items():
            self.expect_health(machine)
            self.assertEqual(machines[0].shell(f"cat /root/roost-bundles/{machine.domain}.bundle"), bundle)
            self.assertNotIn("#invite", self.expect_no_change(machine, "roost setup --bundle -", input=bundle))

        # All timers fire in the same minute.
        backups = [self.start("backup", *each.enter, "systemctl", "start", "roost-backup") for each in machines]
        self.assertEqual([backup.wait(PATIENCE) for backup in backups], [0, 0, 0])

        # The phones have loaded the chat from this machine.
        machines[2].switch_off()
        self.finish(phones)
