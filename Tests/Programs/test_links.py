"""An operator ties the users of an identity provider to existing accounts."""

import subprocess

import pytest
from team import ROOST, Team, request, succeed

ISSUER = {"name": "acme", "issuer": "https://id.acme.example/", "audience": "roost", "secret": "s" * 32}


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    with Team(tmp_path_factory.mktemp("links"), 19_419, 1, auth={"issuers": [ISSUER]}) as team:
        yield team


def account_of(team, name):
    return succeed("GET", team.urls[0] + "/api/me", token=team.key, Roost_As=name)["username"]


def test_a_replaced_account_takes_no_new_chat_until_the_link_is_taken_back(team):
    ann, bob = team.user("Ann"), team.user("Bob")
    succeed("PUT", team.urls[0] + "/api/server/users/acme:una", {}, team.key)
    link, direct = f"{team.admin}/users/{ann.id}/link", {"type": "direct", "user_ids": ["acme:una"]}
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
    succeed("PUT", team.urls[0] + "/api/server/users/acme:ida", {}, team.key)
    chat = bob.call("POST", "/conversations", {"type": "direct", "user_ids": ["acme:ida"]})["id"]
    bob.send(chat, "до")
    link = f"{team.admin}/users/{ann.id}/link"
    succeed("PUT", link, {"to": "acme:ida"})
    for target in {"conversation_id": chat}, {"to_user": "acme:ida"}:
        message = {"as": bob.id, "content": "unseen", **target}
        assert request("POST", team.urls[0] + "/api/server/messages", message, team.key)[0] == 404
    succeed("DELETE", link)
    bob.send(chat, "после")
    assert [message["content"] for message in bob.messages(chat)] == ["до", "после"]


def test_commands_say_which_of_two_linked_accounts_they_have_changed(team):
    ann = team.user("Ann").username
    succeed("PUT", team.urls[0] + "/api/server/users/acme:oda", {}, team.key)

    def run(*words):
        return subprocess.check_output([ROOST, *words], cwd=team.directory, stderr=subprocess.STDOUT, text=True)

    assert "groups do not move" in run("users", "link", "--username", ann, "--to", "acme:oda")
    assert run("users", "disable", "--username", "acme:oda").startswith(f"disabled {ann}, ")
    assert f"repeat it with --user {ann}" in run("export", "--user", "acme:oda")
    assert run("users", "delete", "--username", "acme:oda").startswith(f"deleted acme:oda, but not {ann}, ")


def test_an_import_creates_a_user_only_for_a_known_issuer(team, tmp_path):
    chat = tmp_path / "WhatsApp Chat with Eve.txt"
    chat.write_text("25/03/2024, 10:00 - Eve: hello\n25/03/2024, 10:01 - Tom: hi\n")
    command = ["import", "--from", "whatsapp", chat, "--timezone", "UTC", "--user"]
    typo = subprocess.run([ROOST, *command, "Eve=acmee:eve"], cwd=team.directory, capture_output=True, check=False)
    assert typo.returncode == 65
    assert b"correct its issuer" in typo.stderr
    team.run(*command, "Eve=acme:eve")
    assert account_of(team, "acme:eve") == "acme:eve"
