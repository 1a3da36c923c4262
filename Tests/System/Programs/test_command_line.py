"""The manners of the command line: questions, progress, JSON, help and the generated references."""

import json
import subprocess
import sys
from pathlib import Path

import pytest
from team import PASSWORD, ROOST, Team, request
from test_team_operations import run, terminal

WRITE_REFERENCES = Path(__file__).resolve().parents[3] / "tools/write-references"
# These print nothing that a program would read, or run until they are stopped. An export is JSON already, and so is
# what `call` prints. `roost-lab` has the last three.
WITHOUT_JSON = """setup, up, node, certs init, certs issue, certs renew, recover, logout, help, export, call, bench,
    simulate, torture"""
# These end only what can be made again at once.
WITHOUT_QUESTION = {"users invite revoke", "users revoke-token"}


@pytest.fixture
def team(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "home"))
    with Team(tmp_path, 1) as team:
        yield team


def options_by_command(command=None, path=""):
    command = command or json.loads(subprocess.check_output([ROOST, "--experimental-dump-help"]))["command"]
    if "subcommands" not in command:
        return {path: {name["name"] for each in command.get("arguments", []) for name in each.get("names", [])}}
    return {
        name: options
        for each in command["subcommands"]
        for name, options in options_by_command(each, f"{path} {each['commandName']}".strip()).items()
    }


def test_every_command_that_reports_has_json():
    lacking = {name for name, options in options_by_command().items() if "json" not in options}
    assert lacking == {name.strip() for name in WITHOUT_JSON.split(",")}


def test_every_command_that_erases_can_ask():
    erasing = {
        name: options
        for name, options in options_by_command().items()
        if name.split()[-1].startswith(("delete", "remove", "revoke"))
    }
    assert {name for name, options in erasing.items() if "yes" not in options} == WITHOUT_QUESTION


def test_deleting_asks_only_on_a_terminal(team):
    ann, bob = team.user("Ann"), team.user("Bob")

    def is_deleted(user):
        return request("GET", f"{team.admin}/users/{user.id}")[1].get("deleted", False)

    for answer, status, awaited in ("\n", 1, "nothing was changed"), ("y\n", 0, "deleted"):
        assert not is_deleted(ann)
        with terminal(team, "users", "delete", "--username", ann.username, "--remove-messages", status=status) as talk:
            assert "and all of their messages for good" in talk("", "[y/N]")
            talk(answer, awaited)
    run(team.directory, "users", "delete", "--username", bob.username)
    assert is_deleted(ann) and is_deleted(bob)


def test_a_new_password_is_typed_twice(team):
    for words in "register --user cyd", "users create --username dan", "users reset-password --username dan":
        for repeated, status, awaited in ("a typo", 64, "passwords differ"), (PASSWORD, 0, words.split()[-1]):
            with terminal(team, *words.split(), status=status) as talk:
                talk("", "Password: ")
                talk(PASSWORD + "\n", "again: ")
                talk(repeated + "\n", awaited)
    team.run("login", "--user", "dan", "--password", PASSWORD)


def test_long_work_shows_progress_only_on_a_terminal(team):
    team.user("Ann")
    (team.directory / "all.jsonl").write_text(team.run("export"))
    for words in "backup --to backups", "restore --from backups --check", "import all.jsonl":
        with terminal(team, *words.split()) as talk:
            talk("", "MB so far")
        assert "so far" not in run(team.directory, *words.split())


def test_reports_are_json(team):
    team.user("Ann")
    (team.directory / "all.jsonl").write_text(team.run("export"))

    def report(words):
        done = subprocess.run([ROOST, *words.split(), "--json"], cwd=team.directory, capture_output=True, check=False)
        return json.loads(done.stdout)

    assert report("backup --to backups --keep 1")["full"]
    assert [each["number"] for each in report("restore --from backups --list")] == [1]
    assert report("restore --from backups --check")["number"] == 1
    assert report("import all.jsonl")["users"] == 1
    assert report("plan --users 20")["machines"] == 1
    assert report("dashboard")["url"].startswith("http://")
    assert "this machine" in {each["section"] for each in report("doctor")}
    assert isinstance(report("replication 1"), dict)


def test_logout_ends_the_token(team):
    ann = team.user("Ann")
    token = json.loads(team.run("login", "--username", ann.username, "--password", PASSWORD, "--json"))["access_token"]
    team.run("logout", "--username", ann.username)
    assert request("GET", team.urls[0] + "/api/me", token=token)[0] == 401
    assert "not logged in" in run(team.directory, "call", "--username", ann.username, "--endpoint", "me", status=77)


@pytest.mark.parametrize(
    ("words", "advice"),
    [
        ("statsu", "roost status"),
        ("start", "roost up"),
        ("version", "roost --version"),
        ("users lst", "roost users list"),
        ("help banana", "roost --help"),
    ],
)
def test_a_mistyped_command_gets_advice(tmp_path, words, advice):
    assert f'"{advice}"' in run(tmp_path, *words.split(), status=64)


def test_the_references_are_current():
    subprocess.run([sys.executable, WRITE_REFERENCES, "--program", ROOST, "--check"], check=True)


def test_the_man_page_has_every_command():
    page = subprocess.check_output([sys.executable, WRITE_REFERENCES, "--program", ROOST, "--man"], text=True)
    titles = {line.removeprefix(".SS \\&roost ").replace("\\-", "-") for line in page.splitlines()}
    assert options_by_command().keys() - titles == {"help"}
