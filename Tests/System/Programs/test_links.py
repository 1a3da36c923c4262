"""An operator ties the users of an identity provider to existing accounts."""

import subprocess

import pytest
from team import ROOST, Team, request, succeed

ISSUER = {"name": "acme", "issuer": "https://id.acme.example/", "audience": "roost", "secret": "s" * 32}


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    with Team(tmp_path_factory.mktemp("links"), 1, auth={"issuers": [ISSUER]}) as team:
        yield team


def account_of(team, name):
    return succeed("GET", team.urls[0] + "/api/me", token=team.key, Roost_As=name)["username"]


def test_a_replaced_account_takes_no_new_chat_until_the_link_is_taken_back(team):
    ann, bob = team.user("Ann"), team.user("Bob")
    una = succeed("PUT", team.urls[0] + "/api/server/users/acme:una", {}, team.key)["user_id"]
    link, direct = f"{team.admin}/users/{ann.id}/link", {"type": "direct", "user_ids": [una]}
    succeed("PUT", link, {"to": "acme:una"})
    assert account_of(team, "acme:una") == ann.username
    assert bob.attempt("POST", "/conversations", direct)[0] == 403
    assert request("PUT", link, {"to": "acme:other"})[0] == 409
    succeed("DELETE", link)
    assert account_of(team, "acme:una") == "acme:una"
    assert bob.attempt("POST", "/conversations", direct)[0] == 200
    assert request("DELETE", link)[0] == 409


def test_an_old_chat_with_a_replaced_account_is_closed_until_the_link_is_taken_back(team):
    ann, bob = team.user("Ann"), team.user("Bob")
    ida = succeed("PUT", team.urls[0] + "/api/server/users/acme:ida", {}, team.key)["user_id"]
    chat = bob.call("POST", "/conversations", {"type": "direct", "user_ids": ["acme:ida"]})["id"]
    bob.send(chat, "до")
    link = f"{team.admin}/users/{ann.id}/link"
    succeed("PUT", link, {"to": "acme:ida"})
    for target in {"conversation_id": chat}, {"to_user": ida}:
        message = {"as": bob.id, "content": "unseen", **target}
        assert request("POST", team.urls[0] + "/api/server/messages", message, team.key)[0] == 404
    succeed("DELETE", link)
    bob.send(chat, "после")
    assert [message["content"] for message in bob.messages(chat)] == ["до", "после"]


def test_commands_say_which_of_two_linked_accounts_they_have_changed(team):
    ann = team.user("Ann").username
    oda = succeed("PUT", team.urls[0] + "/api/server/users/acme:oda", {}, team.key)["user_id"]

    def run(*words):
        return subprocess.check_output([ROOST, *words], cwd=team.directory, stderr=subprocess.STDOUT, text=True)

    assert "groups moved to the linked account: 0" in run("users", "link", "--username", ann, "--to", "acme:oda")
    assert run("users", "disable", "--username", "acme:oda").startswith(f"disabled {ann}, ")
    assert f"repeat it with --user {ann}" in run("export", "--user", "acme:oda")
    assert run("users", "delete", "--user-id", oda).startswith(f"deleted {oda}, but not {ann}, ")


def signed_on(team, name):
    """Makes a provider's user, and returns a function that calls the API as them."""
    succeed("PUT", f"{team.urls[0]}/api/server/users/{name}", {}, team.key)
    return lambda method, path, body=None: succeed(method, f"{team.urls[0]}/api{path}", body, team.key, Roost_As=name)


def change(team, group, action, user):
    succeed("POST", f"{team.admin}/conversations/{group}/members", {"action": action, "user_ids": [user]})


def roles(team, group):
    members = succeed("GET", f"{team.admin}/conversations/{group}")["members"]
    return {member["user_id"]: member["role"] for member in members if member["current"]}


def test_groups_move_with_their_roles_and_a_second_run_moves_the_rest(team):
    ann, bob, pia = team.user("Ann"), team.user("Bob"), signed_on(team, "acme:pia")
    owned = pia("POST", "/conversations", {"type": "channel", "name": "Hers", "user_ids": [bob.id]})["id"]
    managed, barred = bob.group("Managed", ann), bob.group("Закрыто")
    change(team, owned, "promote", bob.id)
    for group, action in (managed, "promote"), (barred, "silence"):
        change(team, group, "add", "acme:pia")
        change(team, group, action, "acme:pia")
    change(team, barred, "ban", ann.id)
    link = ["users", "link", "--username", ann.username, "--to", "acme:pia"]
    first = subprocess.run([ROOST, *link], cwd=team.directory, capture_output=True, text=True, check=False)
    assert first.returncode == 1 and "account: 2" in first.stdout and f"not moved: {barred} Закрыто" in first.stderr
    assert roles(team, owned) == {ann.id: "owner", bob.id: "admin"}
    assert roles(team, managed) == {ann.id: "admin", bob.id: "owner"}
    change(team, barred, "unban", ann.id)
    assert "account: 1" in team.run(*link)
    assert roles(team, barred) == {ann.id: "member", bob.id: "owner"}
    assert ann.call("GET", f"/conversations/{barred}")["silenced_until"]


def test_the_groups_of_an_account_that_was_disabled_before_stay(team):
    signed_on(team, "acme:old")("POST", "/conversations", {"type": "group", "name": "Private", "user_ids": []})
    team.run("users", "disable", "--username", "acme:old")
    assert succeed("PUT", f"{team.admin}/users/{team.user('New').id}/link", {"to": "acme:old"})["groups_moved"] == 0


def test_a_linked_guest_gets_no_role(tmp_path):
    with Team(tmp_path, 1, auth={"issuers": [ISSUER]}) as team:
        ann, gus, own = team.user("Ann"), team.user("Gus"), signed_on(team, "acme:gus")
        groups = [own("POST", "/conversations", {"type": "group", "user_ids": ids})["id"] for ids in ([ann.id], [])]
        team.run("team", "setup", "--name", "Acme", "--username", ann.username)
        ann.call("PUT", f"/team/people/{gus.id}", {"guest": True})
        team.run("users", "link", "--username", gus.username, "--to", "acme:gus")
        assert [roles(team, group) for group in groups] == [{ann.id: "owner", gus.id: "member"}, {gus.id: "member"}]


def test_namesakes_are_found_and_shown_by_their_handles(team):
    for name, handle in ("acme:101", "li.wei@sales.example"), ("acme:102", "Лвэй"):
        signed_on(team, name)("PUT", "/me", {"name": "Li Wei", "about": handle})
    local = team.user("Li Wei").username
    team.run("users", "link", "--username", local, "--to", "acme:lw3")
    for text, name, shown in ("li.wei@s", "acme:101", "@sales"), ("лв", "acme:102", "Лвэй"), ("lw3", local, "acme:lw3"):
        _, row = team.run("users", "search", text).splitlines()
        assert row.startswith(name) and shown in row
        assert shown in team.run("users", "list")
    assert len(succeed("GET", team.admin + "/users?q=wei")) == 3


def test_an_import_creates_a_user_only_for_a_known_issuer(team, tmp_path):
    chat = tmp_path / "WhatsApp Chat with Eve.txt"
    chat.write_text("25/03/2024, 10:00 - Eve: hello\n25/03/2024, 10:01 - Tom: hi\n")
    command = ["import", "--from", "whatsapp", chat, "--timezone", "UTC", "--user"]
    typo = subprocess.run([ROOST, *command, "Eve=acmee:eve"], cwd=team.directory, capture_output=True, check=False)
    assert typo.returncode == 65
    assert b"correct its issuer" in typo.stderr
    team.run(*command, "Eve=acme:eve")
    assert account_of(team, "acme:eve") == "acme:eve"
