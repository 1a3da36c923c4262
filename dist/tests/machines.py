"""Debian machines in containers, on a network of their own that has a certificate authority and no route out."""

import json
import os
import signal
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "deploy/tests"))
from support import DEPLOY, PATIENCE

REPOSITORY = DEPLOY.parent
PACKAGES = Path(os.environ.get("ROOST_PACKAGES", REPOSITORY / "dist/out")).resolve()
DEBIAN = Path(os.environ.get("ROOST_DEBIAN", REPOSITORY / ".build/debian")).resolve()
# `tools/install packaging` has downloaded Caddy, coturn and their dependencies there.
DEBS = Path(os.environ.get("ROOST_DEBS", REPOSITORY / ".build/tools/debs")).resolve()

# Chromium looks up the name of a relay with a final dot.
HOSTS = "127.0.0.1 localhost\n192.0.2.100 ca.test\n" + "".join(
    f"192.0.2.{n} chat{n}.test chat{n}.test.\n" for n in (1, 2, 3))
CADDY_OPTIONS = "{\n\tacme_ca https://ca.test:14000/dir\n\tacme_ca_root /etc/ssl/acme.pem\n}\n"


def start_namespaces(test, name):
    """Returns the id of a process that keeps a new network and a new table of mounts alive."""
    holder = test.start(name, "unshare", "--net", "--mount", "sleep", "infinity")
    test.until(f"{name} has its namespaces", lambda: Path(f"/proc/{holder.pid}/comm").read_text() == "sleep\n")
    return holder.pid


class Internet:
    """A bridge between the machines. Pebble, the test server of Let's Encrypt, and the browsers run here."""

    def __init__(self, test):
        self.test = test
        holder = start_namespaces(test, "internet")
        self.enter = ["nsenter", "--net", "--mount", f"--wd={test.directory}", f"--target={holder}"]
        (test.directory / "hosts").write_text(HOSTS)
        self.shell("""
            mount --bind hosts /etc/hosts
            ip link set lo up
            ip link add bridge0 up type bridge
            ip address add 192.0.2.100/24 dev bridge0""")
        self.start_pebble()

    def shell(self, script):
        return self.test.execute(*self.enter, "sh", "-ec", script)

    def start_pebble(self):
        self.shell("""
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ca.test \
                -addext subjectAltName=DNS:ca.test -keyout acme.key -out acme.pem""")
        (self.test.directory / "pebble.json").write_text(json.dumps({"pebble": {
            "listenAddress": "192.0.2.100:14000", "managementListenAddress": "192.0.2.100:15000",
            "certificate": "acme.pem", "privateKey": "acme.key", "httpPort": 80, "tlsPort": 443}}))
        self.test.start(
            "pebble", *self.enter, "env", "PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0",
            "pebble", "-config", "pebble.json")
        # Chromium finds the CAs that a user trusts under their home directory.
        self.shell("""
            curl -sf --noproxy '*' --retry 60 --retry-delay 1 --retry-connrefused --cacert acme.pem -o root.pem \
                https://ca.test:15000/roots/0
            mkdir -p home/.pki/nssdb
            certutil -d sql:home/.pki/nssdb -N --empty-password
            certutil -d sql:home/.pki/nssdb -A -n pebble -t C,, -i root.pem""")


class Home:
    """A private network behind a router with the address 192.0.2.20N. The router gives each destination another port,
    and lets in only replies, so two homes cannot reach each other without a relay."""

    def __init__(self, internet, number):
        test = internet.test
        router = start_namespaces(test, f"router{number}")
        home = start_namespaces(test, f"home{number}")
        self.enter = ["nsenter", "--net", "--mount", f"--wd={test.directory}", f"--target={home}"]
        internet.shell(f"""
            ip link add home{number} up master bridge0 type veth peer name wan netns {router}
            nsenter --net --target {router} sh -ec '
                ip link add lan up type veth peer name eth0 netns {home}
                ip link set wan up
                ip address add 192.0.2.20{number}/24 dev wan
                ip address add 192.168.{number}.1/24 dev lan
                echo 1 >/proc/sys/net/ipv4/ip_forward
                nft add table nat
                nft add chain nat out "{{ type nat hook postrouting priority srcnat; }}"
                nft add rule nat out oifname wan masquerade fully-random'""")
        test.execute(*self.enter, "sh", "-ec", f"""
            mount --bind hosts /etc/hosts
            ip link set lo up
            ip link set eth0 up
            ip address add 192.168.{number}.2/24 dev eth0
            ip route add default via 192.168.{number}.1""")


class Machine:
    """Has the public name chatN.test and the private address 10.0.0.N, and trusts Pebble's certificates."""

    def __init__(self, internet, number):
        self.internet = internet
        self.test = internet.test
        self.name = f"chat{number}"
        self.domain = f"{self.name}.test"
        self.address = f"10.0.0.{number}"
        self.root = self.test.directory / self.name
        self.test.execute("cp", "-a", DEBIAN, self.root)
        (self.root / "etc/hosts").write_text(HOSTS)
        (self.root / "etc/resolv.conf").write_text("")
        (self.root / "etc/machine-id").write_text(f"{number:032x}\n")
        self.test.execute("install", "-Dm644", "acme.pem", self.root / "etc/ssl/acme.pem")
        self.test.execute("install", "-Dm644", "root.pem", self.root / "usr/local/share/ca-certificates/pebble.crt")
        self.boot(self.connect(number))
        self.install("/debs/ca-certificates_*.deb /debs/openssl_*.deb")

    def connect(self, number):
        holder = start_namespaces(self.test, f"{self.name}-net")
        self.internet.shell(f"""
            ip link add {self.name} up master bridge0 type veth peer name eth0 netns {holder}
            nsenter --net --target {holder} sh -ec '
                ip link set lo up
                ip link set eth0 up
                ip address add 192.0.2.{number}/24 dev eth0
                ip address add {self.address}/24 dev eth0'""")
        return f"/proc/{holder}/ns/net"

    def boot(self, network):
        self.container = self.test.start(
            self.name, "systemd-nspawn", "--quiet", "--register=no", "--keep-unit", "--link-journal=no",
            "--console=pipe", "--resolv-conf=off", f"--network-namespace-path={network}", "--directory", self.root,
            f"--bind-ro={PACKAGES}:/packages", f"--bind-ro={DEBS}:/debs", "--boot")
        self.init = None
        self.test.addCleanup(self.cut_power)

        def has_booted():
            children = subprocess.run(["pgrep", "-P", str(self.container.pid), "-x", "systemd"], capture_output=True)
            if children.returncode != 0:
                return False
            self.init = int(children.stdout)
            self.enter = ["nsenter", "--all", f"--target={self.init}", "env", "-i", "HOME=/root",
                          "PATH=/usr/sbin:/usr/bin:/sbin:/bin"]
            probe = [*self.enter, "systemctl", "is-active", "multi-user.target"]
            return subprocess.run(probe, capture_output=True).returncode == 0

        self.test.until(f"{self.name} has booted", has_booted)

    def shell(self, script, status=0, input=""):
        return self.test.execute(*self.enter, "sh", "-ec", script, status=status, input=input)

    def install(self, packages):
        self.shell(f"apt-get install -y --no-install-recommends {packages}")

    def install_roost(self):
        self.install("/packages/roost_*.deb")

    def install_caddy(self):
        """Installs Debian's Caddy, and points it at Pebble before it has a site that needs a certificate."""
        self.install("/debs/caddy_*.deb /debs/lib*.deb /debs/media-types_*.deb")
        caddyfile = self.root / "etc/caddy/Caddyfile"
        caddyfile.write_text(CADDY_OPTIONS + caddyfile.read_text())

    def install_coturn(self):
        self.install("/debs/coturn/*.deb")

    def state(self):
        """Describes all that setup may change: files with their times, the services' processes, and Caddy's reloads."""
        return self.shell("""
            find /etc /var/backups -printf '%p %u %m %s %T@\\n' | sort
            ls /var/lib/roost
            systemctl show --property=Id,MainPID,ActiveState,ExecReload roost caddy coturn roost-backup.timer""")

    def switch_off(self):
        """The cable goes first, so that nobody is told that a connection has ended."""
        self.internet.shell(f"ip link set {self.name} down")
        self.cut_power()

    def cut_power(self):
        if self.init and self.container.poll() is None:
            os.kill(self.init, signal.SIGKILL)
            self.container.wait(PATIENCE)
