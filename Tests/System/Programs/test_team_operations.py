"""A team as its operator sees it: commands, restores, exports and imports."""

import contextlib
import json
import os
import pty
import re
import select
import shutil
import subprocess
import uuid

import pytest
from team import PASSWORD, PATIENCE, ROOST, Team, User, request, succeed, until


@pytest.fixture
def team(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "home"))
    with Team(tmp_path, 1) as team:
        yield team


def run(directory, *words, status=0, given=""):
    done = subprocess.run(
        [ROOST, *words], cwd=directory, input=given, capture_output=True, text=True, timeout=PATIENCE, check=False
    )
    assert done.returncode == status, done
    return done.stdout + done.stderr


@contextlib.contextmanager
def terminal(team, *words, status=0):
    """Yields a function that types a text, and returns what is printed up to another."""
    ours, theirs = pty.openpty()
    # Without a session of its own, the command would ask for a password on the terminal that runs the tests.
    process = subprocess.Popen(
        [ROOST, *words], cwd=team.directory, stdin=theirs, stdout=theirs, stderr=theirs, start_new_session=True
    )
    os.close(theirs)

    def talk(typed, awaited):
        os.write(ours, typed.encode())
        shown = b""
        while awaited.encode() not in shown:
            assert select.select([ours], [], [], PATIENCE)[0], shown
            shown += os.read(ours, 4096)
        return shown.decode()

    try:
        yield talk
        assert process.wait(PATIENCE) == status
    finally:
        process.kill()
        process.wait()
        os.close(ours)


def code_of(key, when="now"):
    return subprocess.check_output(["oathtool", "--totp", "-b", "-N", when, key], text=True)


def enrol(user):
    key = re.search(r"secret=(\w+)", user.call("POST", "/me/totp", {"password": PASSWORD})["uri"])[1]
    return key, user.call("PUT", "/me/totp", {"code": code_of(key)})["recovery_codes"]


def post(team, path, **fields):
    return request("POST", f"{team.urls[0]}/api/{path}", {"password": PASSWORD, **fields})[0]


def set_up(team, admin):
    return team.run("team", "setup", "--name", "Ромашка", "--username", admin.username)


def link(team, kind, *words):
    return re.search(rf"{team.urls[0]}/#{kind}=(\S+)", team.run(*words))[1]


def test_the_doctor_warns_until_there_is_a_team(team, ann):
    def warns():
        return "WARN  Anybody who can reach this cluster can sign up" in team.run("doctor")

    assert not warns()
    team.close()
    file = team.directory / "cluster.json"
    file.write_text(file.read_text().replace('"data_dir"', '"client_url": "https://chat.example", "data_dir"'))
    team.up()
    # The warning can appear while the node is still starting, which the doctor rightly reports as a failure.
    until(lambda: "roost team setup" in (now := str(request("GET", team.admin + "/health"))) and "critical" not in now)
    assert warns()
    assert "--name" in run(team.directory, "team", "setup", status=64)
    said = set_up(team, ann)
    assert "registration is closed" in said and ann.username in said and "#invite" not in said
    until(lambda: not warns())


def test_login_enrols_and_asks_only_at_a_terminal(team, ann, bob):
    set_up(team, ann)
    ann.call("PUT", "/team", {"require_totp": True})
    login = ["login", "--username", bob.username, "--password", PASSWORD]
    assert "requires a second factor" in run(team.directory, *login, status=77)
    assert not (team.directory / "home").exists()
    with terminal(team, *login) as talk:
        shown = talk("", "Code from the app: ")
        assert "█▀▀▀▀▀█" in shown
        assert "wrong" in talk("1\n", "Code from the app: ")
        codes = re.findall(r"  ([\w-]{19})\r", talk(code_of(re.search(r"Key: (\w+)", shown)[1]), "logged in"))
    assert len(codes) == 10
    run(team.directory, "call", "--user", bob.username, "--endpoint", "/conversations")
    assert "--code" in run(team.directory, *login, status=77)
    team.run(*login, "--code", codes[0])
    assert "wrong_code" in run(team.directory, *login, "--code", codes[0], status=77)
    with terminal(team, *login) as talk:
        talk("", "recovery code: ")
        talk(codes[1] + "\n", "logged in")
    team.run("users", "reset-totp", "--username", bob.username)
    assert "requires a second factor" in run(team.directory, *login, status=77)


def test_guests_are_marked(team, ann, bob, group):
    set_up(team, ann)
    ann.call("PUT", f"/team/people/{bob.id}", {"guest": True})
    assert re.search(rf"{bob.username} +user, guest +active", team.run("users", "list"))
    bob.send(group, "hello")
    team.run("login", "--username", ann.username, "--password", PASSWORD)
    with terminal(team, "ws", "--user", ann.username, "--conversation", group, "--start", "all") as talk:
        assert f"{bob.username} (guest)" in talk("", "hello")
        talk("\x04", "")


def test_deleting_a_group_takes_its_name(team, group):
    assert "--yes" in run(team.directory, "groups", "delete", group, status=64)
    for typed, said, status in ("yes", "nothing was deleted", 1), ("運用", "deleted 運用", 0):
        assert group in team.run("groups", "運用")
        with terminal(team, "groups", "delete", "運用", status=status) as talk:
            talk("", "confirm: ")
            talk(typed + "\n", said)
    assert "運用" not in team.run("groups")
    run(team.directory, "groups", "delete", group, "--yes", status=1)


def test_a_restore_ends_reset_links_and_all_that_create_an_account(team, ann, bob, group):
    set_up(team, ann)
    setup = link(team, "invite", "team", "setup")
    resets = [link(team, "reset", "users", "reset-link", "--username", ann.username)]
    resets.append(ann.call("POST", f"/team/people/{bob.id}/reset-link", {})["code"])
    invites = [
        ann.call("POST", "/team/invites", {"guest": each, "conversation_ids": [group]}) for each in (True, False)
    ]
    team.run("backup", "--to", "backups")
    assert post(team, "register", username="boss", invite=setup) == 200
    assert [post(team, "password-reset", code=code) for code in reversed(resets)] == [200, 200]
    said = restore(team)
    assert "links that have ended: 5" in said and "recovery codes" not in said
    assert "these API keys work" in said and '"tests"' in said and "invite links of groups" in said
    with Team(team.directory, 1) as restored:
        assert post(restored, "register", username="boss", invite=setup) == 404
        assert [post(restored, "password-reset", code=code) for code in resets] == [404, 404]
        for invite in invites:
            assert post(restored, "register", username="gus", invite=invite["code"]) == 404
        enrol(User(restored, bob.username))
        restored.run("backup", "--to", "later")
        assert "recovery codes that were used after the backup work again" in restore(restored, "later")


def restore(team, place="backups"):
    team.close()
    shutil.rmtree(team.directory / "n0")
    return team.run("restore", "--take-over", "--from", place)


def test_a_team_moves_to_another_cluster(team, ann, bob, group):
    gus, gone, lobby = team.user("Gus"), ann.group("Gone"), ann.group("Lobby")
    set_up(team, ann)
    setup = link(team, "invite", "team", "setup")
    wanted = {"logo": "data:image/png;base64,AAAA", "members_invite": True, "default_groups": [lobby, gone]}
    ann.call("PUT", "/team", wanted)
    ended = [setup, bob.call("POST", "/team/invites", {})["code"]]
    ended.append(ann.call("POST", "/team/invites", {"guest": True, "conversation_ids": [gone]})["code"])
    invite = ann.call("POST", "/team/invites", {"guest": True, "conversation_ids": [group, gone]})
    for change in {"guest": True}, {"guest": False, "role": "admin"}, {"role": "user"}:
        ann.call("PUT", f"/team/people/{bob.id}", change)
    # A former guest joins the default groups. Once he is removed, an import must not add him again.
    until(lambda: ann.call("GET", f"/conversations/{lobby}")["member_count"] == 2)
    ann.call("POST", f"/conversations/{lobby}/members", {"action": "remove", "user_ids": [bob.id]})
    ann.call("PUT", f"/team/people/{gus.id}", {"guest": True})
    key, codes = enrol(gus)
    assert post(team, "login", username=gus.username, code=codes[0]) == 200
    team.run("groups", "delete", "Gone", "--yes")
    settings, people = ann.call("GET", "/team"), ann.call("GET", "/team/people")["users"]
    exported = team.run("export", "--passwords")
    assert gone not in exported and '"totp"' not in team.run("export")
    (directory := team.directory / "new").mkdir()
    with Team(directory, 1) as new:
        run(directory, "import", "-", given=exported)
        ann = User(new, ann.username)
        assert ann.call("GET", "/team") == settings
        for before, after in zip(people, ann.call("GET", "/team/people")["users"], strict=True):
            assert before | {"revision": 0} == after | {"revision": 0}
        assert ann.call("GET", f"/conversations/{lobby}")["member_count"] == 1
        tries = ["", codes[0], codes[1], code_of(key, "30 seconds")]
        assert [post(new, "login", username=gus.username, code=code) for code in tries] == [403, 403, 200, 200]
        assert [post(new, "register", username="eve", invite=code) for code in ended] == [404] * 3
        assert post(new, "register", username="eve", invite=invite["code"]) == 200
        assert User(new, "eve").call("GET", "/me")["guest"]
        ann.call("PUT", "/team", {"members_invite": False})
        assert "whose settings stay" in run(directory, "import", "-", given=exported)
        assert not ann.call("GET", "/team")["members_invite"]


def test_no_guest_is_imported_as_an_owner(team, ann):
    # The first file makes the guest, and the others do not say that he is one.
    for users, others in ([{"guest": True}], [ann.id]), ([{}], [ann.id]), ([], []):
        group = str(uuid.uuid4())
        lines = [{"record": "user", "username": "gus", **user} for user in users]
        lines.append({"record": "conversation", "id": group, "type": "group"})
        lines += [
            {"record": "member", "conversation_id": group, "user_id": each, "role": "owner"}
            for each in ("gus", *others)
        ]
        assert "a guest cannot be" in run(team.directory, "import", "-", given="\n".join(map(json.dumps, lines)))
        members = succeed("GET", f"{team.admin}/conversations/{group}")["members"]
        assert [(each["user_id"], each["role"]) for each in members if each["role"] != "member"] == [
            (each, "owner") for each in others
        ]


@pytest.mark.parametrize(
    ("record", "fields", "named"),
    [
        ("user", {"guest": True, "role": "admin"}, "role"),
        ("user", {"guest": "yes"}, "guest"),
        ("user", {"totp": "SECRET"}, "totp"),
        ("user", {"totp": {"secret": "SECRETAA" * 4}}, "totp.secret"),
        ("user", {"totp": {"secret": "A" * 27 + "=", "last_step": 2**60}}, "totp.last_step"),
        ("team", {"name": " "}, "name"),
        ("team", {"logo": "logo.png"}, "logo"),
        ("team", {"registration": "maybe"}, "registration"),
    ],
)
def test_a_bad_field_is_named(tmp_path, record, fields, named):
    line = json.dumps({"record": record, "username": "gus", "name": "Acme"} | fields)
    said = run(tmp_path, "import", "--check", "-", given=line, status=65)
    assert f"line 1: {named} " in said and "SECRET" not in said
