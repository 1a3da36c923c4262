"""The settings of the smallest cluster.json, and of each one that we ship or that `roost setup` writes."""

import json
import os
import re
import subprocess
import tempfile
from pathlib import Path

from team import REPOSITORY, ROOST

SETUPS = {
    "roost setup": [],
    "roost setup --team": ["--team", "Acme"],
    "roost setup --open-registration": ["--open-registration"],
}
FILES = sorted(
    str(path.relative_to(REPOSITORY))
    for pattern in ("cluster.json", "deploy/**/cluster.json", "dist/**/cluster.json", "docs/**/cluster.json")
    for path in REPOSITORY.glob(pattern)
)
NAMES = ["the smallest file", "Kubernetes", *FILES, *SETUPS]


def settings_of(name):
    """Returns all that decides who gets in. It leaves out the addresses and paths of particular machines."""
    settings = json.loads(text_of(name))
    for key in ("nodes", "replication", "hooks"):
        settings.pop(key, None)
    security = settings.setdefault("security", {})
    for key in ("certificates", "admin_host"):
        security.pop(key, None)
    if "admin_token" in security:
        security["admin_token"] = "a-configured-admin-token"
    return settings


def text_of(name):
    if name in FILES:
        return (REPOSITORY / name).read_text()
    if name in SETUPS:
        command = [ROOST, "setup", "--domain", "localhost.test", "--dry-run", *SETUPS[name]]
        return subprocess.check_output(command, text=True).split("cluster.json <==")[1].split("==>")[0]
    if name == "Kubernetes":
        return written_by_a_pod()
    return re.search(r"smallest file.*?```json(.*?)```", read("docs/reference/configuration.md"), re.DOTALL)[1]


def written_by_a_pod():
    script = read("deploy/kubernetes/start.sh").partition("exec roost")[0]
    environment = os.environ | {"POD_NAME": "roost-0", "PEER_DOMAIN": "test", "CLIENT_URL": "https://chat.test"}
    with tempfile.TemporaryDirectory() as directory:
        subprocess.run(["sh", "-c", script], cwd=directory, env=environment, check=True)
        return Path(directory, "cluster.json").read_text()


def read(path):
    return (REPOSITORY / path).read_text()
