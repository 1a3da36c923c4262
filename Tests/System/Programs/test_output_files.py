"""A file that gets a command's secrets, or people's messages, is readable only by its owner."""

import json
import os
import subprocess

import pytest
from team import PASSWORD, PATIENCE, ROOST, Team

# The commands run in this order. `setup` also prints a secret, but needs a machine of its own.
PRIVATE = {
    "export": "--passwords",
    "apikeys create": "--name shop",
    "apikeys rotate": "shop",
    "dashboard": "",
    "login": "--username ann --password {password} --json",
    "call": "--user ann --endpoint token --method post",
    "ws": "--user ann --json",
    "users invite create": "",
    "users reset-link": "--username ann",
    "users placeholder-links": "",
    "team setup": "--name Acme",
}
OTHERS = """
    setup, up, node, certs init, certs issue, certs renew, certs show, status, doctor, plan, leave, remove, replication,
    users create, users list, users search, users promote, users demote, users disable, users enable, users remove,
    users mark-bot, users mark-public, users reset-password, users reset-totp, users delete, users invite list,
    users invite revoke, users link, users unlink, users readmit, users tokens, users revoke-token, groups list,
    groups delete, keys list, keys rotate, keys remove, apikeys list, apikeys revoke, backup, restore, take-over,
    import, register, logout, bench, recover, simulate, torture, help"""


@pytest.fixture(scope="module")
def mode_after(tmp_path_factory):
    """Returns a function that runs a command with its output in a file that everybody can read."""
    directory = tmp_path_factory.mktemp("node")

    def run(command):
        arguments = [word.format(password=PASSWORD) for word in command.split()]
        environment = os.environ | {"HOME": str(directory), "XDG_CONFIG_HOME": str(directory)}
        file = directory / "output"
        with file.open("w") as output:
            file.chmod(0o644)
            streams = {"stdin": subprocess.DEVNULL, "stdout": output}
            subprocess.run([ROOST, *arguments], cwd=directory, env=environment, timeout=PATIENCE, check=True, **streams)
        assert file.read_text()
        return file.stat().st_mode & 0o777

    with Team(directory, 1) as team:
        team.user("Ann", "ann")
        yield run


def names_of(command):
    subcommands = command.get("subcommands", [])
    return [f"{each['commandName']} {name}".strip() for each in subcommands for name in names_of(each)] or [""]


def test_every_command_is_listed():
    command = json.loads(subprocess.check_output([ROOST, "--experimental-dump-help"]))["command"]
    assert set(names_of(command)) == PRIVATE.keys() | {name.strip() for name in OTHERS.split(",")}


def test_a_file_with_secrets_becomes_private(mode_after):
    modes = {name: mode_after(f"{name} {options}") for name, options in PRIVATE.items()}
    assert modes == dict.fromkeys(PRIVATE, 0o600)


def test_another_file_keeps_its_mode(mode_after):
    assert mode_after("status") == 0o644
