"""Linking a device by a code: the routes, the tokens that may link, the list of devices and `roost login --link`."""

import base64
import json
import os
import re
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from company import Company, code_of, exchange, frame, outcome
from provider import SignedOn, new_subject, sign_on_company
from team import PASSWORD, PATIENCE, ROOST, User, request, until
from test_mcp import Agent


class Device(User):
    """One device of a user, with a token of its own."""

    def __init__(self, user, login):
        self.team = user.team
        self.username = user.username
        self.id = login["user_id"]
        self.token = login["access_token"]


class Link:
    """A code that a signed-in device has made, and the requests of both devices."""

    def __init__(self, owner):
        self.owner = owner
        self.made = owner.call("POST", "/me/link-codes", {})
        self.path = f"/me/link-codes/{self.made['id']}"

    def claim(self, device_id="phone", node=-1, **fields):
        body = {"code": self.made["code"], "device_id": device_id, "device_name": "Телефон 📱"} | fields
        response = request("POST", self.owner.team.urls[node] + "/api/link", body)
        if response[0] == 200:
            self.claimed = response[1]
        return response

    def approve(self, **fields):
        return outcome(self.owner.attempt("PUT", self.path, fields))

    def collect(self, node=-1):
        return request("POST", self.owner.team.urls[node] + "/api/link/token", {"ticket": self.claimed["ticket"]})


def link(owner, device_id="phone", **approval):
    made = Link(owner)
    assert outcome(made.claim(device_id)) == made.approve(**approval) == "ok"
    status, login = made.collect()
    assert status == 200, login
    return Device(owner, login)


def sign_in(user, device_id, **fields):
    return Device(user, user.team.login(user, device_id=device_id, **fields)[1])


def linkers(user):
    return {each["device_id"]: each.get("linked_by", each["came_by"]) for each in user.call("GET", "/devices")}


def add_factor(user):
    uri = user.call("POST", "/me/totp", {"password": PASSWORD})["uri"]
    return user.call("PUT", "/me/totp", {"code": code_of(uri)})["recovery_codes"]


@pytest.fixture(scope="module")
def acme(tmp_path_factory):
    limits = {"failed_logins_per_minute": 0, "max_devices_per_user": 4}
    with Company(tmp_path_factory.mktemp("nodes"), 3, limits=limits) as company:
        company.set_up()
        yield company


@pytest.fixture
def ann(acme):
    return acme.hire()


def test_a_device_is_linked_step_by_step(acme, ann):
    before = time.time()
    made = Link(ann)
    assert re.fullmatch(r"[0-9A-Z]{5}-[0-9A-Z]{5}", made.made["code"])
    assert before + 119 < made.made["expires_at"] < time.time() + 121
    assert ann.call("GET", made.path) == {"state": "waiting"}
    assert made.approve() == "conflict"

    status, claimed = made.claim()
    assert (status, claimed["username"]) == (200, ann.username) and re.fullmatch(r"\d\d", claimed["digits"])
    shown = {"device_name": "Телефон 📱", "digits": claimed["digits"]}
    assert ann.call("GET", made.path) == {"state": "claimed", **shown}
    assert made.collect() == (202, {"state": "claimed"})
    assert made.approve(device_id="laptop") == made.approve() == "ok"
    assert ann.call("GET", made.path) == {"state": "approved", **shown}

    status, login = made.collect()
    assert status == 200 and login.keys() == acme.login(ann)[1].keys()
    assert outcome(made.collect()) == outcome(made.claim()) == made.approve() == "unknown_link"
    [row] = Device(ann, login).call("GET", "/devices")
    assert row.items() >= {"device_id": "phone", "came_by": "link", "linked_by": "laptop"}.items()
    assert row["device_name"] == "Телефон 📱"

    until(lambda: re.search(f"event=device_linked .*user={ann.id}", (acme.directory / "log").read_text()))
    log = (acme.directory / "log").read_text()
    assert re.search(f"event=link_approved .*user={ann.id}", log)
    assert made.made["code"] not in log and claimed["ticket"] not in log


def test_a_code_and_a_ticket_work_once_at_all_nodes_together(acme, ann):
    for _ in range(5):
        made = Link(ann)
        once = ["ok", "unknown_link", "unknown_link"]
        assert acme.at_all_nodes(lambda node, made=made: outcome(made.claim(node=node))) == once
        assert ann.call("GET", made.path)["digits"] == made.claimed["digits"]
        assert made.approve() == "ok"
        assert acme.at_all_nodes(lambda node, made=made: outcome(made.collect(node))) == once


@pytest.mark.parametrize(
    "retype",
    [
        str.lower,
        lambda code: code.replace("-", ""),
        lambda code: f" {code.replace('-', ' – ')}\n",
        lambda code: code.translate(str.maketrans("01", "Ol")),
        lambda code: code.translate(str.maketrans("0123456789", "۰۱۲۳۴۵۶۷۸۹")),
    ],
)
def test_a_code_is_accepted_as_people_type_it(ann, retype):
    made = Link(ann)
    assert outcome(made.claim(code=retype(made.made["code"]))) == "ok"


def test_a_refused_claim_uses_nothing_up(ann):
    made = Link(ann)
    for code in ("", "00000-00000", made.made["code"] + "0", made.made["id"], "ß" * 5, "x" * 5_000):
        assert outcome(made.claim(code=code)) == "unknown_link"
    for fields in ({"device_id": "_server"}, {"device_id": "a b"}, {"device_name": " \u202e"}, {"role": "admin"}):
        assert outcome(made.claim(**fields)) == "invalid_field"
    assert outcome(made.claim(device_name="a\nb\u202e" + "c" * 100)) == "ok"
    assert ann.call("GET", made.path)["device_name"] == "a b" + "c" * 61


def test_only_the_owner_decides_and_only_the_ticket_collects(acme, ann):
    made = Link(ann)
    made.claim()
    for method in ("GET", "PUT", "DELETE"):
        assert outcome(acme.boss.attempt(method, made.path)) == "unknown_link"
    assert made.approve() == "ok"
    ticket = made.claimed["ticket"]
    for wrong in (made.made["id"], made.made["code"], ticket[:30] + ticket[30:].swapcase()):
        assert outcome(request("POST", acme.urls[0] + "/api/link/token", {"ticket": wrong})) == "unknown_link"
    assert made.collect()[0] == 200


ENDINGS = {
    "refusal": lambda user, links: [user.call("DELETE", each.path) for each in links],
    "logout": lambda user, _: user.call("POST", "/logout"),
    "logout everywhere": lambda user, _: sign_in(user, "other").call("POST", "/logout", {"everywhere": True}),
    "new password": lambda user, _: user.call("PUT", "/me/password", {"old": PASSWORD, "new": PASSWORD}),
    "second factor": lambda user, _: add_factor(user),
    "removed device": lambda user, _: sign_in(user, "other").call("DELETE", "/devices/test"),
}


@pytest.mark.parametrize("ending", ENDINGS)
def test_what_ends_codes_and_tickets(ann, ending):
    laptop = sign_in(ann, "test")
    exchange(laptop, [frame("subscribe", presence=[])])
    waiting, claimed, approved = links = [Link(laptop) for _ in range(3)]
    assert outcome(claimed.claim()) == outcome(approved.claim()) == approved.approve() == "ok"
    ENDINGS[ending](laptop, links)
    assert outcome(waiting.claim()) == outcome(claimed.collect()) == outcome(approved.collect()) == "unknown_link"


def test_the_approval_needs_the_second_factor_and_wrong_codes_delay_no_login(acme, ann):
    codes = add_factor(ann)
    made = Link(ann)
    assert made.approve(code=codes[0]) == "conflict"
    made.claim()
    assert made.approve() == "code_required"
    assert made.approve(code="wrong") == "wrong_code"
    assert made.collect()[0] == 202
    assert made.approve(code=codes[0]) == "ok"
    assert made.collect()[0] == 200

    made = Link(ann)
    made.claim()
    assert made.approve(code=codes[0]) == "wrong_code"
    until(lambda: made.approve(code="wrong") == "rate_limited")
    assert outcome(acme.login(ann, code=codes[1])) == "ok"


def test_the_new_token_has_the_rights_of_the_approving_one(acme):
    assert outcome(link(acme.boss).attempt("GET", "/presence/nodes")) == "ok"
    modest = sign_in(acme.boss, "laptop", role="user")
    assert outcome(link(modest).attempt("GET", "/presence/nodes")) == "forbidden"
    assert outcome(link(acme.hire(guest=True)).attempt("GET", "/people")) == "forbidden"


def test_api_keys_and_agents_cannot_link(acme, ann):
    api = acme.urls[0] + "/api/me/link-codes"
    made = Link(ann)
    made.claim()
    assert outcome(request("POST", api, {}, acme.key, Roost_As=ann.id)) == "forbidden"
    assert outcome(request("PUT", f"{api}/{made.made['id']}", {}, acme.key, Roost_As=ann.id)) == "forbidden"
    assert outcome(request("POST", api, {}, Agent(ann).token)) == "unauthorized"


def test_what_a_single_sign_on_links_works_only_until_it_ends(tmp_path):
    with sign_on_company(tmp_path) as acme:
        login = acme.sign_on(new_subject())[1]
        user = SignedOn(acme, login)
        tablet = link(link(user), "tablet")
        assert claims_of(user)["exp"] - claims_of(user)["iat"] == 86_400
        renewed = Device(tablet, tablet.call("POST", "/token"))
        user.call("POST", "/logout", {})
        assert {outcome(each.attempt("POST", "/token")) for each in (tablet, renewed)} == {"sign_on_required"}
        assert request("POST", acme.urls[0] + "/api/me/link-codes", {}, acme.sign_app_token("bob"))[0] == 403

        without_factor = acme.hire()
        add_factor(acme.boss)
        acme.boss.call("PUT", "/team", {"require_totp": True})
        for each in (without_factor, User(acme, without_factor.username)):
            assert outcome(each.attempt("POST", "/me/link-codes", {})) == "totp_required"


def claims_of(user):
    return json.loads(base64.urlsafe_b64decode(user.token.split(".")[1] + "=="))


def test_removing_a_device_with_those_that_it_has_linked(ann):
    laptop = sign_in(ann, "test")
    exchange(laptop, [frame("subscribe", presence=[])])
    phone = link(laptop)
    tablet = link(phone, "tablet")
    renewed = Device(tablet, tablet.call("POST", "/token"))
    other = link(ann, "other")
    assert linkers(ann) == {"test": "sign_in", "phone": "test", "tablet": "phone", "other": None}

    assert outcome(ann.attempt("DELETE", "/devices/phone?linked=maybe")) == "invalid_field"
    ann.call("DELETE", "/devices/phone")
    assert linkers(tablet) == {"test": "sign_in", "tablet": "test", "other": None}
    ann.call("DELETE", "/devices/test?linked=true")
    assert linkers(other) == {"other": None}
    assert {each.attempt("GET", "/me")[0] for each in (laptop, phone, tablet, renewed)} == {401}
    assert outcome(ann.attempt("DELETE", "/devices/test?linked=true")) == "unknown_device"


def test_at_the_limit_the_device_that_was_away_longest_makes_room(ann):
    first = link(ann, "d0")
    for number in range(1, 5):
        link(first, f"d{number}")
    assert linkers(ann).keys() == {"d0", "d2", "d3", "d4"}


def test_wrong_codes_are_limited_and_origins_outlast_a_restore(tmp_path):
    limits = {"failed_logins_per_minute": 2}
    with Company(tmp_path, 1, limits=limits, timing={"http_timeout_ms": 10_000}) as acme:
        ann = acme.user("Ann")
        link(sign_in(ann, "laptop"))
        approved = Link(ann)
        assert outcome(approved.claim("tablet")) == approved.approve() == "ok"
        waiting = Link(ann)
        acme.run("backup", "--to", "backup")
        acme.close()
        shutil.rmtree(acme.directory / "n0")
        acme.run("restore", "--from", "backup")
        acme.up()
        assert linkers(User(acme, ann.username)) == {"phone": "laptop"}
        assert outcome(approved.collect()) == outcome(waiting.claim()) == "unknown_link"
        assert [outcome(waiting.claim(code="wrong")) for _ in range(2)] == ["unknown_link", "rate_limited"]
        assert outcome(acme.login(ann)) == "ok"


@pytest.mark.parametrize("decision", ["PUT", "DELETE"])
def test_roost_login_with_a_link(acme, ann, tmp_path, decision):
    def roost(*arguments):
        return subprocess.run(
            [ROOST, *arguments, "--server", acme.urls[1]],
            cwd=tmp_path,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=PATIENCE,
            env=os.environ | {"XDG_CONFIG_HOME": str(tmp_path)},
            check=False,
        )

    made = Link(ann)
    assert roost("login").returncode == roost("login", "--link", made.made["code"], "--username", "x").returncode == 64
    with ThreadPoolExecutor() as pool:
        login = pool.submit(roost, "login", "--link", made.made["code"].lower())
        digits = until(lambda: ann.call("GET", made.path).get("digits"))
        ann.call(decision, made.path)
    assert f"log in as {ann.username}" in login.result().stderr and f"digits {digits}" in login.result().stderr
    session = roost("ws", "--user", ann.username)
    if decision == "PUT":
        assert (login.result().returncode, session.returncode) == (0, 0), session.stderr
        assert linkers(ann) == {"cli": None}
    else:
        assert (login.result().returncode, session.returncode) == (1, 77)
        assert "refused" in login.result().stderr
