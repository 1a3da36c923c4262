"""A linked `issuer:subject` means the linked account wherever a name is written, and an id means its own."""

import json
import re
import subprocess
import time
import uuid
from types import SimpleNamespace
from urllib.parse import quote, urlsplit

import pytest
from team import PASSWORD, REPOSITORY, ROOST, Team, request, succeed, until
from test_links import ISSUER
from test_mcp import Agent

# The routes with a user in their path, and a body for each.
BY_NAME = {
    "PUT /api/blocks/*": None,
    "DELETE /api/blocks/*": None,
    "GET /api/presence/*": None,
    "PUT /api/server/users/*": {"name": "Una"},
    "PUT /api/team/people/*": {"disabled": True},
    "POST /api/team/people/*/reset-link": {},
    "GET /api/team/people/*/removal": None,
    "POST /api/team/people/*/removal": {},
    "PUT /admin/users/*/role": {"role": "admin"},
    "PUT /admin/users/*/bot": {"bot": True},
    "PUT /admin/users/*/public": {"public": True},
    "POST /admin/users/*/password": {"password": PASSWORD + "!"},
    "PUT /admin/users/*/link": {"to": "acme:other"},
    "DELETE /admin/users/*/link": None,
    "POST /admin/users/*/reset-link": {},
    "GET /admin/users/*/tokens": None,
    "DELETE /admin/users/*/tokens/*": None,
    "DELETE /admin/users/*/totp": None,
}
ONLY_BY_ID = {"GET /api/ws/*"}
# These differ between two people, or two calls.
INCIDENTAL = {"code", "url", "expires_at", "created_at", "last_online", "revision", "id"}


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    settings = {"auth": {"issuers": [ISSUER]}, "limits": {"calls_per_second_user": 0}}
    with Team(tmp_path_factory.mktemp("names"), 1, **settings) as team:
        boss = team.user("Boss")
        succeed("POST", team.admin + "/team", {"name": "Acme", "username": boss.username})
        team.boss = type(boss)(team, boss.username)
        team.boss.call("PUT", "/team", {"registration": "open"})
        yield team


def linked_pair(team):
    """Returns a user, the name that is linked to them, and the id of the account that the link has replaced."""
    user, name = team.user("Ann"), f"acme:{uuid.uuid4().hex[:8]}"
    replaced = succeed("PUT", f"{team.urls[0]}/api/server/users/{name}", {}, team.key)["user_id"]
    succeed("PUT", f"{team.admin}/users/{user.id}/link", {"to": name})
    return SimpleNamespace(user=user, id=user.id, name=name, replaced=replaced)


@pytest.fixture
def una(team):
    return linked_pair(team)


def account(team, user_id):
    return succeed("GET", f"{team.admin}/users/{user_id}")


def described_routes(parameter):
    files = [REPOSITORY / "Web/reference" / name for name in ("openapi.json", "admin/openapi.json")]
    return {
        f"{method.upper()} {re.sub('{.*?}', '*', path)}"
        for file in files
        for path, methods in json.loads(file.read_text())["paths"].items()
        for method in methods
        if parameter in path
    }


def attempt(team, route, written, body=None):
    method, path = route.split()
    path = path.replace("*", quote(written), 1).replace("*", str(uuid.UUID(int=1)))
    if path.startswith("/admin"):
        return request(method, team.admin + path.removeprefix("/admin"), body)
    return request(method, team.urls[0] + path, body, team.key if "/server/" in path else team.boss.token)


def anonymous(value, pair):
    """Returns JSON text without what tells one pair of accounts from another."""
    kept = json.loads(json.dumps(value), object_hook=lambda fields: {k: fields[k] for k in fields.keys() - INCIDENTAL})
    text = json.dumps(kept, sort_keys=True)
    for index, word in enumerate([pair.id, pair.user.username, pair.name, pair.replaced]):
        text = text.replace(word, f"<{index}>")
    return text


def test_every_route_with_a_user_in_its_path_is_listed():
    assert described_routes("{user}") - ONLY_BY_ID <= BY_NAME.keys()


@pytest.mark.parametrize("route", sorted(described_routes("{user}") - ONLY_BY_ID))
def test_a_linked_name_in_a_path_does_what_the_linked_id_does(team, route):
    def outcome(field):
        pair = linked_pair(team)
        pair.user.call("POST", "/me/tokens", {"name": "Helper"})
        if route == "DELETE /api/blocks/*":
            team.boss.call("PUT", f"/blocks/{pair.id}")
        status, body = attempt(team, route, getattr(pair, field), BY_NAME[route])
        accounts = [account(team, each) for each in (pair.id, pair.replaced)]
        states = [{key: each.get(key) for key in ("name", "role", "bot", "disabled", "linked_to")} for each in accounts]
        blocked = [each["user_id"] for each in team.boss.call("GET", "/blocks")]
        is_signed_in = pair.user.attempt("GET", "/me/tokens")[0] == 200
        return anonymous([status, body, states, pair.id in blocked, is_signed_in], pair)

    assert outcome("name") == outcome("id")


def test_the_routes_for_ids_never_take_a_name_for_the_replaced_account(team, una):
    before = account(team, una.replaced)
    for route in sorted(described_routes("{user_id}")):
        attempt(team, route, una.name)
        assert account(team, una.replaced) == before, route


def test_a_linked_name_in_a_query(team, una, bob):
    group = bob.group("hers", una.user)
    una.user.send(group, "budget")
    assert bob.call("GET", f"/users?username={una.name}")["user_id"] == una.id
    found = bob.call("GET", f"/users?ids={una.name},{una.replaced}")
    assert {each["user_id"] for each in found} == {una.id, una.replaced}
    until(lambda: bob.call("GET", f"/search?q=budget&from={una.name}")["messages"])
    una.user.call("GET", f"/sync?user_id={una.name}")
    assert succeed("GET", f"{team.admin}/users?q={una.name}")[0]["user_id"] == una.id


def test_a_linked_name_in_a_list_of_members(team, una, bob):
    def members():
        listed = bob.call("GET", f"/conversations/{group}/members")["members"]
        return {each["user_id"]: each["role"] for each in listed if each["user_id"] != bob.id}

    group = bob.call("POST", "/conversations", {"type": "group", "name": "a", "user_ids": [una.name, una.id]})["id"]
    assert members() == {una.id: "member"}
    succeed("POST", f"{team.admin}/conversations/{group}/members", {"action": "promote", "user_ids": [una.name]})
    assert members() == {una.id: "admin"}
    bob.call("POST", f"/conversations/{group}/members", {"action": "demote", "user_ids": [una.name]})
    assert members() == {una.id: "member"}


def test_a_linked_name_in_a_message(team, una, bob):
    direct = bob.call("POST", "/conversations", {"type": "direct", "user_ids": [una.name]})["id"]
    message = {"to_user": una.name, "content": "hi", "mentions": [una.name]}
    sent = succeed("POST", team.urls[0] + "/api/server/messages", message | {"as": bob.id}, team.key)
    assert sent["conversation_id"] == direct
    assert una.user.messages(direct)[0]["mentions"] == [una.id]
    later = {"at": int(time.time()) + 3_600, "message": message}
    assert una.id in json.dumps(bob.call("PUT", f"/conversations/{direct}/scheduled/{uuid.uuid4()}", later))


def test_a_linked_name_from_an_agent_or_a_hook(team, una, bob):
    group, agent = bob.group("hers", una.user), Agent(bob, scope="write")
    sent = agent.use("send_message", to_user=una.name, text=f"Hello, @{una.name}!")
    assert [each["user_id"] for each in sent["mentioned"]] == [una.id]
    assert len(una.user.messages(sent["conversation"])) == 1
    assert agent.use("search_messages", **{"from": una.name})["from"]["user_id"] == una.id
    hook = bob.call("POST", f"/conversations/{group}/incoming-hooks", {"name": "Alerts"})
    succeed("POST", team.urls[0] + urlsplit(hook["url"]).path, {"text": f"<@{una.name}> down"})
    assert bob.messages(group)[-1]["mentions"] == [una.id]


def test_commands_follow_the_link_but_deleting_refuses_it(team, una):
    assert team.run("users", "mark-bot", "--username", una.name).startswith(f"marked {una.user.username}, ")
    assert [account(team, each)["bot"] for each in (una.id, una.replaced)] == [True, False]
    command = [ROOST, "users", "delete", "--username", una.name]
    refused = subprocess.run(command, cwd=team.directory, capture_output=True, text=True, check=False)
    assert refused.returncode != 0
    assert f"--username {una.user.username}" in refused.stderr and f"--user-id {una.replaced}" in refused.stderr
    assert [account(team, each)["deleted"] for each in (una.id, una.replaced)] == [False, False]
