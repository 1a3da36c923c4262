"""Installs and runs the packages of dist/out where there is no Swift. As root: python3 -m unittest discover dist/tests

Needs debootstrap, procps, systemd-container, umoci and skopeo. ROOST_PACKAGES names another directory of packages, and
ROOST_DEBIAN a root that make-root has made before, which is left unchanged.
"""

import json
import os
import subprocess
import sys
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
sys.path.append(str(REPOSITORY / "deploy/tests"))
from support import PATIENCE, DeployTest, needs, needs_namespaces

PACKAGES = Path(os.environ.get("ROOST_PACKAGES", REPOSITORY / "dist/out")).resolve()
DEBIAN = Path(os.environ.get("ROOST_DEBIAN", REPOSITORY / ".build/debian")).resolve()


@needs("debootstrap", "pgrep", "skopeo", "systemd-nspawn", "umoci")
@needs_namespaces()
class PackageTest(DeployTest):
    @classmethod
    def setUpClass(cls):
        subprocess.run([REPOSITORY / "dist/tests/make-root", DEBIAN], check=True)

    def contain(self, root, program, *arguments):
        """Starts a container with a network of its own, and waits until `program` is its first process."""
        self.container = self.start(
            "container", "systemd-nspawn", "--quiet", "--register=no", "--keep-unit", "--private-network",
            "--link-journal=no", "--console=pipe", "--directory", root, *arguments)
        self.addCleanup(self.stop)

        def has_started():
            children = subprocess.run(["pgrep", "-P", str(self.container.pid), "-x", program], capture_output=True)
            self.enter = ["nsenter", "--all", "--target", children.stdout.strip(), "env", "-i", "HOME=/tmp",
                          "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/bin"]
            return children.returncode == 0

        self.until("the container runs", has_started)

    def stop(self):
        self.container.terminate()
        return self.container.wait(PATIENCE)

    def shell(self, script, status=0):
        return self.execute(*self.enter, "sh", "-ec", script, status=status, input="")

    def wait_for(self, script):
        self.until(script, lambda: subprocess.run([*self.enter, "sh", "-c", script], capture_output=True).returncode == 0)

    def boot_debian(self):
        self.execute("cp", "-a", DEBIAN, "root")
        self.contain("root", "systemd", f"--bind-ro={PACKAGES}:/packages", "--boot")
        self.wait_for("systemctl is-active multi-user.target")
        self.assertEqual(self.shell("find /usr /opt -name 'libswift*'"), "")

    def send_a_message(self, directory="/"):
        self.shell(f"""
            cd {directory}
            for name in alice Straße; do roost users create --username $name --password long-enough-1; done
            roost login --username alice --password long-enough-1
            echo 'See you at the Café' | roost ws --user alice --to ＳＴＲＡＳＳＥ""")

    def expect_the_message(self):
        self.shell("roost login --username strasse --password long-enough-1")
        self.assertIn("See you at the Café", self.shell("roost ws --user strasse"))
        self.wait_for("roost call --user strasse --endpoint '/api/search?q=CAFE' | grep 'See you'")

    def use_the_lab(self):
        self.assertIn("0 failed", self.shell("roost simulate --seeds 1-2 --virtual-seconds 10"))
        # A fault from each module that has any. The status is 1 if one has no effect.
        self.shell("roost simulate --planted --rule dead-shown,id-forgotten,accept-before-commit")
        self.assertIn("USAGE: roost bench", self.shell("roost help bench"))
        self.assertIn("USAGE: roost torture", self.shell("roost help torture"))

    def test_tarball(self):
        self.boot_debian()
        self.shell("""
            cd /packages; sha256sum -c SHA256SUMS
            tar -tf roost-*.tar.gz | grep share/man/man1/roost.1.gz
            dpkg-deb --contents roost_*.deb | grep usr/share/bash-completion/completions/roost
            tar -xf roost-*.tar.gz -C /srv --strip-components 1
            test -x /srv/convert-0.x
            ln -s /srv/roost /usr/local/bin
            systemd-run --working-directory /srv roost up""")
        self.assertLess(int(self.shell("stat -c %s /srv/roost")), 80_000_000)
        self.shell("""cd /srv/licenses; for file in $(grep '^|' README.md | cut -sd'`' -f2); do test -s $file; done""")
        for port in 9001, 9002, 9003:
            self.wait_for(f"curl -f localhost:{port}/readyz")
        self.assertIn("<title>", self.shell("curl -sf --compressed localhost:8001"))
        self.send_a_message("/srv")
        self.expect_the_message()
        self.shell("roost certs init --ca ca; roost certs issue --ca ca --id node-1 --out tls")
        self.use_the_lab()
        symbols = self.shell("zcat /packages/*.debug.gz | grep -aoE 'RoostNode|RoostSimulation|RoostLab' | sort -u")
        self.assertEqual(symbols, "RoostNode\n")

    def test_debian_package(self):
        self.boot_debian()
        self.shell("apt-get install -y --no-install-recommends /packages/roost_*.deb; systemctl enable --now roost")
        self.wait_for("curl -f localhost:9001/readyz")
        process = self.shell("systemctl show -P MainPID roost").strip()
        self.assertEqual(self.shell(f"stat -c %U /proc/{process}"), "roost\n")
        self.shell("dpkg-query -W -f '${Depends}' roost | grep 'libssl3 (>= 3'; ldd /usr/bin/roost | grep libssl.so.3")
        self.send_a_message()
        self.use_the_lab()

        self.shell("""
            roost status
            test -x /usr/lib/roost/convert-0.x
            systemctl enable --now roost-backup.timer; systemctl start roost-backup
            roost backup --to /var/backups/roost/*; systemctl start roost-backup

            echo '# mine' >>/etc/roost/roost.env
            dpkg-deb -R /packages/roost_*.deb next; sed -i '/^Version/s/$/+1/' next/DEBIAN/control; dpkg-deb -Znone -b next
            apt-get install -y --no-install-recommends ./next.deb
            grep mine /etc/roost/roost.env""")
        self.wait_for("curl -f localhost:9001/readyz")
        self.assertNotEqual(self.shell("systemctl show -P MainPID roost").strip(), process)
        self.assertRegex(self.shell(f"journalctl --sync; journalctl _PID={process}"), "(?s)draining.*stopped")
        self.expect_the_message()

        # With a secret that only the service's environment has. One backup is the service's, and one is root's.
        self.shell("""
            echo 'ADMIN=a-token-with-$ome-length' >>/etc/roost/roost.env
            sed -i 's/"nodes"/"security": {"admin_token": "${ADMIN}"}, &/' /etc/roost/cluster.json
            cd /root; roost backup --to mine""")
        for place in "/var/backups/roost/*", "mine":
            self.shell(f"""
                systemctl stop roost; mv /var/lib/roost/data "$(mktemp -u /var/lib/roost/data.XXXXXX)"
                cd /root; roost restore --from {place}
                systemctl start roost""")
            self.wait_for("curl -f localhost:9001/readyz")
            self.shell("roost status")
            self.expect_the_message()

        self.shell("dpkg --purge roost; test -d /var/lib/roost/data; ! curl localhost:9001")

    def test_image_has_what_docker_load_reads(self):
        (archive,) = PACKAGES.glob("*.oci.tar")
        version = archive.name.split("-")[1]
        self.execute("skopeo", "copy", f"docker-archive:{archive}:roost:{version}", "dir:image")
        self.assertIn("Healthcheck", self.execute("skopeo", "inspect", "--config", "--raw", "dir:image"))

    def test_image(self):
        (archive,) = PACKAGES.glob("*.oci.tar")
        config = json.loads(self.execute("skopeo", "inspect", "--config", "--raw", f"oci-archive:{archive}"))["config"]
        self.execute("skopeo", "copy", f"oci-archive:{archive}", "oci:image:roost")
        self.execute("umoci", "raw", "unpack", "--image", "image:roost", "root")
        self.execute("cp", "-a", "root/var/lib/roost", "volume")
        user, group = map(int, config["User"].split(":"))
        (self.directory / "config.json").write_text(json.dumps({
            "ociVersion": "1.0.0", "root": {"path": "root"},
            "process": {
                "user": {"uid": user, "gid": group}, "cwd": config["WorkingDir"], "env": config["Env"],
                "args": config["Entrypoint"] + config["Cmd"]}}))
        for step in self.send_a_message, self.expect_the_message:
            self.contain(
                "root", "roost", f"--oci-bundle={self.directory}", "--read-only", "--kill-signal=TERM",
                f"--bind={self.directory}/volume:/var/lib/roost", "--tmpfs=/tmp:mode=700")
            self.wait_for(" ".join(config["Healthcheck"]["Test"][1:]))
            self.assertRegex(self.shell("cat /proc/1/status"), r"Uid:\s10001")
            self.assertIn("Read-only", self.shell("touch /etc/x", status=1))
            step()
            self.shell("roost simulate --seeds 1-2 --virtual-seconds 3")
            self.assertEqual(self.stop(), 0)
