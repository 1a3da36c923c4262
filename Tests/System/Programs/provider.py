"""A team whose people sign on at an identity provider that is not ours."""

import contextlib
import http.client
import os
import time
import uuid
from unittest import mock
from urllib.parse import urlencode, urlsplit

import oidc_provider_mock
from company import Company
from joserfc import jwk, jwt
from team import PATIENCE, User, request, succeed

SECRET = "s" * 32


class SignOnCompany(Company):
    """The issuer `acme` offers single sign-on, the issuer `app` signs its own tokens, and `both` does both."""

    def __init__(self, directory, provider_url, *, admits_everybody=True, nodes=1, hooks=(), **auth):
        login = {"label": "Acme", "client_id": "roost", "client_secret": "secret"}
        login |= {"admit_everybody": True} if admits_everybody else {}
        issuers = [
            {"name": "acme", "issuer": provider_url, "login": login},
            {"name": "both", "issuer": "https://both.test", "audience": "roost", "secret": SECRET, "login": login},
            {"name": "app", "issuer": "app", "audience": "roost", "secret": SECRET},
        ]
        # The tests try many codes that are wrong or have ended.
        limits = {"failed_logins_per_minute": 0}
        auth = {"issuers": issuers, "registration": "team"} | auth
        super().__init__(directory, nodes, auth=auth, limits=limits, hooks=list(hooks))

    def sign_on(self, subject, **fields):
        """Does what a browser would do, and returns the response to the last request."""
        api = self.urls[0] + "/api/login"
        begun = succeed("POST", api + "/begin", {"issuer": "acme", "redirect_uri": self.urls[0] + "/"})
        place = urlsplit(begun["url"])
        form = {"Content-Type": "application/x-www-form-urlencoded"}
        with contextlib.closing(http.client.HTTPConnection(place.netloc, timeout=PATIENCE)) as connection:
            connection.request("POST", f"{place.path}?{place.query}", urlencode({"sub": subject}), form)
            back = connection.getresponse().headers["Location"]
        return request("POST", api + "/finish", {"ticket": begun["ticket"], "url": back, **fields})

    def sign_app_token(self, subject, issuer="app"):
        now = int(time.time())
        claims = {"iss": issuer, "aud": "roost", "sub": subject, "iat": now, "exp": now + 3600}
        return jwt.encode({"alg": "HS256"}, claims, jwk.OctKey.import_key(SECRET))


class SignedOn(User):
    def __init__(self, team, login):
        self.team = team
        self.username = login["username"]
        self.id = login["user_id"]
        self.token = login["access_token"]


def new_subject():
    return f"s{uuid.uuid4().hex[:8]}"


@contextlib.contextmanager
def sign_on_cluster(directory, **options):
    with (
        mock.patch.dict(os.environ, AUTHLIB_INSECURE_TRANSPORT="1", no_proxy="*"),
        oidc_provider_mock.run_server_in_thread() as server,
        SignOnCompany(directory, f"http://127.0.0.1:{server.server_port}", **options) as company,
    ):
        yield company


@contextlib.contextmanager
def sign_on_company(directory, **options):
    with sign_on_cluster(directory, **options) as company:
        company.set_up()
        yield company
