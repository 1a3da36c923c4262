"""Runs each proxy configuration that we ship in front of one node, on loopback and without TLS."""

import contextlib
import os
import re
import subprocess

from team import REPOSITORY, ROOST

NAMES = ["roost setup", "Caddyfile", "nginx.conf"]


@contextlib.contextmanager
def proxy(name, directory, port, node_port):
    """All that the proxy logs goes to files `*.log` in the directory. nginx redirects from the next port."""
    start = nginx if name == "nginx.conf" else caddy
    command = start(text_of(name, f"127.0.0.1:{node_port}"), directory, port)
    with (directory / "proxy.log").open("w") as log:
        environment = {"PATH": os.environ["PATH"], "HOME": str(directory)}
        with subprocess.Popen(command, cwd=directory, env=environment, stdout=log, stderr=log) as process:
            try:
                yield
            finally:
                process.kill()


def text_of(name, node):
    if name == "roost setup":
        command = [ROOST, "setup", "--domain", "localhost.test", "--dry-run"]
        site = subprocess.check_output(command, text=True).split("# BEGIN roost setup")[1].split("# END")[0]
        return re.sub(r"reverse_proxy \S+", f"reverse_proxy {node}", site)
    # The machine may be so busy with other tests that the node would pass for frozen.
    text = (REPOSITORY / "deploy/proxy" / name).read_text().replace("1500ms", "60s")
    return re.sub(r"10\.0\.0\.\d:8001", node, re.sub(r"(?m)^\s*(ssl_|tls ).*$", "", text))


def caddy(text, directory, port):
    text, sites = re.subn(r"(?m)^\w.* \{$", f"http://127.0.0.1:{port} {{\nbind 127.0.0.1", text)
    assert sites == 1
    # Otherwise each request waits for the node while that is down.
    text = text.replace("lb_try_duration 10s", "lb_try_duration 1ms\nlb_try_interval 1ms")
    if not re.search(r"(?m)^\{$", text):
        text = "{\n}\n" + text
    (directory / "Caddyfile").write_text(re.sub(r"(?m)^\{$", "{\nadmin off\nauto_https off", text))
    return ["caddy", "run", "--config", "Caddyfile"]


def nginx(text, directory, port):
    text = re.sub("listen 443[^;]*", f"listen 127.0.0.1:{port}", text)
    text = text.replace("listen 80", f"listen 127.0.0.1:{port + 1}").replace("/var/log/nginx", str(directory))
    paths = "".join(f"{kind}_temp_path {kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    # Like Debian's main file, this one turns both logs on for all servers.
    (directory / "nginx.conf").write_text(
        "daemon off; master_process off; pid nginx.pid; error_log error.log info; events {} "
        f"http {{ access_log access.log; {paths}\n{text} }}"
    )
    return ["nginx", "-e", "stderr", "-p", directory, "-c", "nginx.conf"]
