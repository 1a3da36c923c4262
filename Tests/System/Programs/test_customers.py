"""Whom a customer finds, and what lifts that. test_permissions.py tries every route and frame as a customer."""

import copy
import uuid

import pytest
from company import Company, exchange, frame, outcome
from outsiders import Minted
from provider import sign_on_cluster
from team import PASSWORD, REPOSITORY, User, request, succeed
from test_device_links import Link
from test_mcp import Agent


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    with sign_on_cluster(tmp_path_factory.mktemp("shop")) as shop:
        yield shop


def new_user(shop, **profile):
    return Minted(shop, f"c{uuid.uuid4().hex[:12]}", name="Ким", **profile)


def holding(user, token):
    other = copy.copy(user)
    other.token = token
    return other


def reaches(user, other):
    """Returns whether `user` can find, look up, add and write to `other`. All of these must agree."""
    group = user.group("mine")
    results = {
        "search": other.id in str(user.call("GET", f"/users?q={other.username}")),
        "ids": bool(user.call("GET", f"/users?ids={other.id}")),
        "username": user.attempt("GET", f"/users?username={other.username}")[0] == 200,
        "ban": outcome(change(user, user.group("mine"), "ban", other.id)) == "ok",
        "add": outcome(change(user, group, "add", other.id)) == "ok",
        "send": exchange(user, [frame("send", to_user=other.id, content="x")]) == ["accepted"],
    }
    [result] = set(results.values()) if len(set(results.values())) == 1 else [results]
    return result


def change(user, group, action, name):
    return user.attempt("POST", f"/conversations/{group}/members", {"action": action, "user_ids": [name]})


def test_whom_a_customer_reaches(shop):
    ann, ben, fellow = new_user(shop), new_user(shop), new_user(shop)
    new_user(shop, bot=True).group("order", ann, fellow)
    others = [ben, fellow, new_user(shop, bot=True), new_user(shop, public=True)]
    assert [reaches(ann, other) for other in others] == [False, True, True, True]
    assert reaches(new_user(shop, bot=True), ben) is True


def test_an_operator_marks_an_account(shop):
    support = new_user(shop)
    shop.run("users", "mark-public", "--username", support.username)
    assert shop.account(support)["public"] and reaches(new_user(shop), support) is True
    shop.run("users", "mark-public", "--username", support.username, "--remove")
    assert reaches(new_user(shop), support) is False


def test_a_hidden_user_looks_like_one_who_does_not_exist(shop):
    ann, ben = new_user(shop), new_user(shop)
    group = ann.group("mine")

    def responses(name):
        found = [change(ann, group, action, name) for action in ("add", "remove", "promote", "ban", "unban", "silence")]
        for kind in ("direct", "group"):
            found.append(ann.attempt("POST", "/conversations", {"type": kind, "user_ids": [name]}))
        found += [ann.attempt(method, f"/{path}/{name}") for method, path in (("PUT", "blocks"), ("GET", "presence"))]
        found += exchange(ann, [frame("send", to_user=name, content="x"), frame("call.start", to_user=name)])
        return str(found).replace(name, "NAME")

    assert responses(ben.username) == responses("nobody")


def test_lists_keep_only_the_username_of_somebody_who_has_become_a_stranger(shop):
    ann, ben = new_user(shop), new_user(shop, public=True)
    group = ann.group("mine")
    assert outcome(change(ann, group, "ban", ben.id)) == "ok"
    ann.call("PUT", f"/blocks/{ben.id}")
    succeed("PUT", f"{shop.urls[0]}/api/server/users/{ben.id}", {"public": False, "about": "new"}, shop.key)
    entries = ann.call("GET", "/blocks") + ann.call("GET", f"/conversations/{group}/restrictions")["restrictions"]
    assert [(each["username"], each["name"], "about" in each) for each in entries] == [(ben.username, None, False)] * 2
    assert outcome(change(ann, group, "unban", ben.id)) == "ok"
    ann.call("DELETE", f"/blocks/{ben.id}")
    assert ann.call("GET", "/blocks") == ann.call("GET", f"/conversations/{group}/restrictions")["restrictions"] == []


def linked_device(user):
    link = Link(user)
    link.claim("test")
    assert link.approve() == "ok"
    return link.collect()[1]["access_token"]


def by_api_key(user):
    return succeed("POST", user.team.urls[0] + "/api/token", {}, user.team.key, Roost_As=user.id)["access_token"]


def new_password(user):
    return user.call("PUT", "/me/password", {"old": PASSWORD, "new": PASSWORD})["access_token"]


# By the file that issues a token, the ways in which a customer gets one there.
DERIVED = {
    "ServerUserRoutes": [lambda user: user.token],
    "PasswordRoutes": [lambda user: user.call("POST", "/token")["access_token"], by_api_key, new_password],
    "DeviceLinkClaimRoutes": [linked_device],
    # A sign-on needs no earlier token, and only a team demands a second factor.
    "LoginRoutes": [],
    "SecondFactorRoutes": [],
}


def test_whatever_is_made_from_a_customers_token_is_a_customers(shop):
    issuing = {path.stem for path in (REPOSITORY / "Sources").rglob("*.swift") if "tokens.issue(" in path.read_text()}
    assert issuing == DERIVED.keys()
    for derive in (each for ways in DERIVED.values() for each in ways):
        ann = new_user(shop, password=PASSWORD)
        assert reaches(holding(ann, derive(ann)), new_user(shop)) is False, derive


def test_an_issuers_token_and_an_agent(shop):
    ben = new_user(shop)
    by_issuer = holding(ben, shop.sign_app_token("42"))
    assert reaches(by_issuer, ben) is False
    for user in by_issuer, new_user(shop):
        agent = Agent(user, scope="write")
        assert agent.use("find_people", query=ben.username)["people"] == []
        assert "a customer can contact only" in agent.use("send_message", to_user=ben.id, text="x")


def test_a_login_and_an_api_key_are_not_restricted(shop):
    ann = new_user(shop, password=PASSWORD)
    assert reaches(User(shop, ann.username), new_user(shop)) is True
    ben = new_user(shop)
    assert succeed("GET", f"{shop.urls[0]}/api/users?ids={ben.id}", None, shop.key, Roost_As=ann.id)
    message = {"as": ann.id, "to_user": ben.id, "content": "x"}
    assert request("POST", shop.urls[0] + "/api/server/messages", message, shop.key)[0] == 200


def test_a_session_follows_its_newest_token(shop):
    ann = new_user(shop, password=PASSWORD)
    frames = [frame("token", token=ann.token), frame("send", to_user=new_user(shop).id, content="x")]
    assert exchange(User(shop, ann.username), frames)[1] == "not_allowed"


@pytest.mark.parametrize("auth", [{"find_strangers": True}, {"list_people": True}, {}])
def test_two_settings_and_a_team_lift_the_rule(tmp_path, auth):
    with Company(tmp_path, 1, auth=auth) as company:
        if not auth:
            company.set_up()
        assert reaches(new_user(company), new_user(company)) is True
