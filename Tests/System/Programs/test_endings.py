"""Checks every cell of the table "What ends together" in security.md, at another node than the one that ended it."""

import contextlib
import json

import pytest
from company import assert_becomes, code_of, outcome
from grants import GRANTS, Holder
from provider import sign_on_company
from receiver import webhook_receiver
from team import PASSWORD, REPOSITORY, User, request, succeed, until
from test_device_links import add_factor


def documented_table():
    """Returns the cells by column and row."""
    section = (REPOSITORY / "docs/operating/security.md").read_text().split("## What ends together")[1].split("\n#")[0]
    lines = [line for line in section.splitlines() if line.startswith("|")]
    head, _, *rows = [[cell.strip() for cell in line.split("|")[1:-1]] for line in lines]
    return {column: {row[0]: row[index] for row in rows} for index, column in enumerate(head) if index}


def by_operator(method, path, body=None):
    return lambda holder: succeed(method, f"{holder.team.admin}/users/{holder.id}{path}", body)


def use_reset_link(holder):
    code = by_operator("POST", "/reset-link", {})(holder)["code"]
    succeed("POST", holder.team.urls[0] + "/api/password-reset", {"code": code, "password": PASSWORD})


def revoke_key(company, key):
    succeed("DELETE", f"{company.admin}/apikeys/{key['id']}")


def rotate_key(company, key):
    succeed("POST", f"{company.admin}/apikeys/{key['id']}/rotate?grace_seconds=0", {})


def remove_signing_key(company, _key):
    [old] = succeed("GET", company.admin + "/keys")
    succeed("POST", company.admin + "/keys/rotate", {})
    until(lambda: request("DELETE", f"{company.admin}/keys/{old['id']}")[0] == 200)
    until(lambda: company.boss.attempt("GET", "/me")[0] == 401)
    company.boss = User(company, company.boss.username)
    company.colleague = User(company, company.colleague.username)


# These ways end something of one user. `holder.call` speaks from another sign-in than the grant's source.
FOR_A_USER = {
    "sign-out": {"logout": lambda holder: holder.source.call("POST", "/logout", {})},
    "device removed": {"removal": lambda holder: holder.call("DELETE", f"/devices/{holder.device}")},
    "sign-out everywhere": {
        "logout": lambda holder: holder.call("POST", "/logout", {"everywhere": True}),
        "operator's logout": by_operator("POST", "/logout", {}),
        "password": lambda holder: holder.call("PUT", "/me/password", {"old": PASSWORD, "new": PASSWORD}),
        "operator's password": by_operator("POST", "/password", {"password": PASSWORD}),
        "reset link": use_reset_link,
        "factor": add_factor,
    },
    "removed from the group": {"removal": lambda holder: holder.change_membership("remove")},
    "disabled": {"admin": lambda holder: holder.team.set(holder, disabled=True)},
    "removed from the team": {"admin": lambda holder: holder.team.remove(holder)},
    "deleted": {"operator": by_operator("DELETE", "")},
}
FOR_THE_CLUSTER = {
    "API key revoked": revoke_key,
    "API key rotated": rotate_key,
    "signing key removed": remove_signing_key,
}
WAYS = [(column, way) for column, ways in FOR_A_USER.items() for way in ways]
WAYS += [(column, "operator") for column in FOR_THE_CLUSTER]

SECRET_FIELDS = {"access_token", "token", "key", "code", "ticket", "url", "upload", "recovery_codes", "ice_servers"}
# Each route that hands out a secret has the row of that secret.
ROW_OF_ROUTE = {
    "POST /api/login": "a login's token",
    "PUT /api/me/password": "a login's token",
    "PUT /api/me/totp": "a login's token",
    "POST /api/token": "its renewal",
    "POST /api/me/link-codes": "its link code",
    "POST /api/link": "its link code",
    "POST /api/link/token": "a device that it has linked",
    "POST /api/me/tokens": "an agent's token that it has made",
    "POST /api/login/finish": "a single sign-on",
    "POST /admin/apikeys": "an API key, for this user",
    "POST /admin/apikeys/{key}/rotate": "an API key, for this user",
    "POST /api/server/tokens": "a minted token",
    "POST /api/team/people/{user}/reset-link": "a reset link",
    "POST /admin/users/{user}/reset-link": "a reset link",
    "POST /api/team/invites": "the sign-up link that the user came by",
    "POST /admin/invites": "the sign-up link that the user came by",
    "POST /admin/team": "the sign-up link that the user came by",
    "POST /api/conversations/{conversation_id}/invites": "an invite that the user has made",
    "POST /api/conversations/{conversation_id}/incoming-hooks": "an incoming webhook that the user has made",
    "POST /api/files": "a file's signed URL",
    "GET /api/files/{file_id}": "a file's signed URL",
}
WITHOUT_ROW = {
    "POST /api/login/begin": "the ticket grants nothing without the provider's consent",
    "POST /admin/login/begin": "the ticket grants nothing without the provider's consent",
    "POST /admin/login/finish": "an operator is no user",
    "GET /api/calls/ice": "the TURN server checks the password, and knows only its expiry",
    "POST /api/previews": "the URL is that of the previewed page",
}


def routes_with_secrets():
    found = set()
    for name in ("openapi.json", "admin/openapi.json"):
        document = json.loads((REPOSITORY / "Web/reference" / name).read_text())

        def fields(schema, schemas=document["components"]["schemas"]):
            if "$ref" in schema:
                return fields(schemas[schema["$ref"].rpartition("/")[2]])
            parts = [part for word in ("allOf", "oneOf", "anyOf") for part in schema.get(word, [])]
            return set(schema.get("properties", {})).union(*map(fields, parts))

        for path, methods in document["paths"].items():
            for method, operation in methods.items():
                content = operation["responses"].get("200", {}).get("content", {})
                if SECRET_FIELDS & fields(content.get("application/json", {}).get("schema", {})):
                    found.add(f"{method.upper()} {path}")
    return found


@pytest.fixture(scope="module")
def acme(tmp_path_factory):
    with webhook_receiver() as (url, bodies):
        hook = {"url": url, "secret": "whsec_" + "A" * 32, "allow_private": True, "events": ["push.*"]}
        options = {"nodes": 3, "hooks": [hook], "admits_everybody": False}
        with sign_on_company(tmp_path_factory.mktemp("nodes"), **options) as company:
            company.pushes = bodies
            company.colleague = company.hire()
            yield company


def test_the_table_has_every_kind_and_every_way():
    table = documented_table()
    assert list(table) == [*FOR_A_USER, *FOR_THE_CLUSTER]
    assert all(list(cells) == list(GRANTS) for cells in table.values())
    assert {cell for cells in table.values() for cell in cells.values()} == {"ends", "pauses", ""}
    assert routes_with_secrets() == ROW_OF_ROUTE.keys() | WITHOUT_ROW.keys()
    assert set(ROW_OF_ROUTE.values()) <= GRANTS.keys()


@pytest.mark.parametrize(("column", "way"), WAYS)
def test_a_way_of_ending_with_each_grant(acme, column, way):
    cells = documented_table()[column]
    key = succeed("POST", acme.admin + "/apikeys", {"name": "shop"})
    with contextlib.ExitStack() as stack:
        holders = {row: Holder(acme, key, stack) for row in GRANTS}
        checks = {row: make(holders[row]) for row, make in GRANTS.items()}

        def stopped():
            return {row for row, works in checks.items() if not works()}

        assert stopped() == set()
        if column in FOR_THE_CLUSTER:
            FOR_THE_CLUSTER[column](acme, key)
        else:
            for holder in holders.values():
                FOR_A_USER[column][way](holder)
        assert_becomes(stopped, {row for row, cell in cells.items() if cell})

        # What has only paused works again once the account is enabled and its user has signed on.
        for holder in holders.values() if column != "deleted" else []:
            acme.enable(holder)
            if holder.subject:
                assert outcome(acme.sign_on(holder.subject)) == "ok"
        assert_becomes(stopped, {row for row, cell in cells.items() if cell == "ends"})


def test_a_token_alone_does_not_delete_an_account_that_has_a_password(acme):
    ann = acme.hire()
    assert outcome(ann.attempt("DELETE", "/me")) == "password_required"
    assert outcome(ann.attempt("DELETE", "/me", {"password": PASSWORD})) == "ok"


def test_a_required_factor_cannot_be_removed(acme):
    ann = acme.hire()
    uri = ann.call("POST", "/me/totp", {"password": PASSWORD})["uri"]
    ann.call("PUT", "/me/totp", {"code": code_of(uri)})
    proof = {"password": PASSWORD, "code": code_of(uri, 1)}
    add_factor(acme.boss)
    acme.boss.call("PUT", "/team", {"require_totp": True})
    assert outcome(ann.attempt("DELETE", "/me/totp", proof)) == "factor_required"
    acme.boss.call("PUT", "/team", {"require_totp": False})
    assert outcome(ann.attempt("DELETE", "/me/totp", proof)) == "ok"
