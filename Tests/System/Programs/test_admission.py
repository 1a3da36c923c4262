"""Who gets an account, or somebody else's, when cluster.json says nothing about it."""

import pytest
from company import Company, outcome
from provider import SignedOn, new_subject, sign_on_cluster, sign_on_company
from team import PASSWORD, User, request, succeed

BOTH = "https://both.test"


def ways(cluster):
    return succeed("GET", cluster.urls[0] + "/api/auth")


def first_visits(cluster):
    """Returns what becomes of a new user's sign-on, and of the tokens of an issuer with and without a login."""
    tokens = [cluster.sign_app_token(new_subject(), issuer) for issuer in (BOTH, "app")]
    responses = [request("GET", cluster.urls[0] + "/api/me", token=token) for token in tokens]
    return [outcome(each) for each in [cluster.sign_on(new_subject()), *responses]]


@pytest.mark.parametrize("admits_everybody", [False, True])
def test_a_first_sign_on_needs_a_link_while_registration_is_closed(tmp_path, admits_everybody):
    with sign_on_cluster(tmp_path, admits_everybody=admits_everybody) as cluster:
        closed = ["ok"] * 3 if admits_everybody else ["invite_required", "invite_required", "ok"]
        assert first_visits(cluster) == closed
        cluster.set_up()
        assert first_visits(cluster) == closed
        assert ways(cluster).get("sign_on_open", False) == admits_everybody

        subject = new_subject()
        code = cluster.boss.call("POST", "/team/invites", {"max_uses": 1})["code"]
        assert outcome(cluster.sign_on(subject, invite=code)) == "ok"
        assert outcome(cluster.sign_on(subject)) == "ok"
        assert outcome(cluster.sign_on(new_subject(), invite=code)) == closed[0]

        cluster.boss.call("PUT", "/team", {"registration": "open"})
        assert first_visits(cluster) == ["ok"] * 3
        cluster.boss.call("PUT", "/team", {"sign_on_needs_invite": True})
        assert first_visits(cluster) == ["invite_required"] * 3
        assert "sign_on_open" not in ways(cluster)


def test_the_setup_link_makes_an_admin_of_somebody_who_has_an_account(tmp_path):
    with sign_on_cluster(tmp_path) as cluster:

        def new_link():
            return succeed("POST", cluster.admin + "/team", {"name": "Acme"})["code"]

        def sign_on(subject, **fields):
            status, login = cluster.sign_on(subject, **fields)
            assert status == 200 and "invite_refused" not in login
            return SignedOn(cluster, login)

        ann, bob, eve = (sign_on(name) for name in ("ann", "bob", "eve"))
        code = new_link()
        assert sign_on("ann", invite=code).call("GET", "/me")["role"] == "admin"
        assert outcome(eve.attempt("POST", f"/invites/{code}/admin", {})) == "unknown_invite"
        ordinary = ann.call("POST", "/team/invites", {})["code"]
        assert outcome(eve.attempt("POST", f"/invites/{ordinary}/admin", {})) == "unknown_invite"

        code = new_link()
        for _ in range(2):
            bob.call("POST", f"/invites/{code}/admin", {})
        assert cluster.account(bob)["role"] == "admin"
        ann.call("PUT", f"/team/people/{bob.id}", {"role": "user"})
        assert outcome(sign_on("bob").attempt("POST", f"/invites/{code}/admin", {})) == "unknown_invite"
        cluster.sign_on("bob", invite=code)
        assert [cluster.account(user)["role"] for user in (ann, bob, eve)] == ["admin", "user", "user"]


@pytest.mark.parametrize("was_disabled", [False, True])
def test_a_linked_identity_keeps_one_account(tmp_path, was_disabled):
    with sign_on_company(tmp_path) as company:
        una = company.hire()
        second = SignedOn(company, company.sign_on("una")[1])
        company.set(second, disabled=was_disabled)
        succeed("PUT", f"{company.admin}/users/{una.id}/link", {"to": "acme:una"})
        status, refusal = company.boss.attempt("PUT", f"/team/people/{second.id}", {"disabled": False})
        assert status == 409 and una.username in refusal["detail"]
        assert company.sign_on("una")[1]["user_id"] == una.id
        company.set(una, disabled=True)
        assert outcome(company.sign_on("una")) == "account_disabled"
        company.set(una, disabled=False)
        succeed("DELETE", f"{company.admin}/users/{una.id}/link")
        company.set(second, disabled=False)
        assert company.sign_on("una")[1]["user_id"] == second.id


def test_a_cluster_without_accounts_says_so(tmp_path):
    with Company(tmp_path, 1, admits_anybody=False) as company:
        assert (ways(company)["registration"], ways(company)["needs_setup"]) == ("closed", True)
        company.set_up()
        assert "needs_setup" not in ways(company)


def test_the_back_end_does_not_get_a_name_that_somebody_has_registered(team):
    def upsert(name):
        return request("PUT", f"{team.urls[0]}/api/server/users/{name}", {"name": "Kim Lee"}, team.key)

    stranger = team.user("A stranger")
    for name in stranger.username, stranger.username.upper():
        status, refusal = upsert(name)
        assert (status, refusal["code"]) == (409, "username_taken") and stranger.id in refusal["detail"]
    assert stranger.call("GET", "/me")["name"] == "A stranger"
    assert upsert(stranger.id)[1]["name"] == "Kim Lee"

    succeed("POST", team.admin + "/users", {"username": "by-an-operator", "password": PASSWORD})
    assert [upsert(name)[0] for name in ("by-an-operator", "by-the-back-end", "by-the-back-end")] == [200] * 3


@pytest.mark.parametrize(
    ("allowed", "statuses"), [(None, [403, 403]), (["https://shop.test"], [200, 403]), (["*"], [200, 200])]
)
def test_which_pages_may_register(tmp_path, allowed, statuses):
    security = {"scrypt_log_n": 10} | ({"allowed_origins": allowed} if allowed else {})
    with Company(tmp_path, 1, security=security) as company:
        url = company.urls[0]

        def register(name, origin, **headers):
            wanted = {"username": name, "password": PASSWORD}
            return request("POST", url + "/api/register", wanted, Origin=origin, **headers)[0]

        assert [register("shop", "https://shop.test"), register("file", "null")] == statuses
        assert register("own", url) == register("proxied", "https://chat.test", Sec_Fetch_Site="same-origin") == 200
        login = {"username": "own", "password": PASSWORD}
        succeed("POST", url + "/api/login", login, Origin="https://shop.test")
        succeed("GET", url + "/api/me", token=User(company, "own").token, Origin="https://shop.test")
