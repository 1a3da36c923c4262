"""What operators and a group's admins see of agents' tokens and incoming hooks."""

import pytest
from team import request, succeed, until

PING = {"jsonrpc": "2.0", "id": 1, "method": "ping"}


def test_an_operator_lists_tokens_and_ends_one(team, ann, bob, group):
    ended = ann.call("POST", "/me/tokens", {"name": "助手", "scope": "write", "conversation_ids": [group]})
    kept = ann.call("POST", "/me/tokens", {"name": "Scout"})
    secrets = [each.pop("token") for each in (ended, kept)]
    assert succeed("GET", f"{team.admin}/users/{ann.username}/tokens") == {"tokens": [ended, kept]}
    rows = [line.split() for line in team.run("users", "tokens", "--username", ann.username).splitlines()[1:]]
    assert [row[:3] + row[5:] for row in rows] == [
        [ended["id"], "write", "1", "助手"],
        [kept["id"], "read", "all", "Scout"],
    ]
    assert request("DELETE", f"{team.admin}/users/{bob.id}/tokens/{ended['id']}")[1]["code"] == "unknown_token"
    assert request("GET", f"{team.admin}/users/nobody-at-all/tokens")[1]["code"] == "unknown_user"
    assert request("GET", f"{team.urls[0]}/admin/users/{ann.id}/tokens", None, bob.token)[0] == 404

    team.run("users", "revoke-token", "--username", ann.username, ended["id"])
    for url in team.urls:
        assert [request("POST", url + "/mcp", PING, secret)[0] for secret in secrets] == [401, 200]
    assert ann.call("GET", "/me/tokens") == {"tokens": [kept]}
    until(lambda: f"path=/admin/users/{ann.id}/tokens/{ended['id']} status=200" in (team.directory / "log").read_text())


@pytest.mark.parametrize("ending", ["owner", "operator", "group"])
def test_a_revoked_hooks_account_is_not_active(team, ann, bob, group, ending):
    path = f"/conversations/{group}/incoming-hooks"
    hook = ann.call("POST", path, {"name": "CI"})
    assert [each["creator_name"] for each in (hook, *ann.call("GET", path)["hooks"])] == ["Анна", "Анна"]
    account = f"{team.admin}/users/{hook['user_id']}"
    target = f"/conversations/{group}" if ending == "group" else f"{path}/{hook['id']}"
    assert bob.attempt("DELETE", target)[0] == 403
    live = succeed("GET", account)
    assert not live["disabled"] and "revoked" not in live

    if ending == "operator":
        succeed("DELETE", team.admin + target)
    else:
        ann.call("DELETE", target)
    assert succeed("GET", account)["disabled"]
    # Release 1.3 left such accounts enabled.
    succeed("POST", account + "/enable", {})
    assert succeed("GET", account)["revoked"]
    [row] = [line for line in team.run("users", "list").splitlines() if hook["user_id"] in line]
    assert "revoked" in row.split()
