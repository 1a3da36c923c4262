"""Repeating a request after a lost response does no harm."""

import json
import uuid
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from team import REPOSITORY, User, request, succeed, until

Json = dict[str, Any]

# PUT and DELETE name what they change, so only a POST can create something twice.
HOW_A_REPEAT_IS_HARMLESS = {
    "With the same request_id, it returns the same secret and creates nothing.": """
        /api/conversations/{conversation_id}/incoming-hooks /api/me/tokens""",
    "The request names what it creates, by an id that the sender can choose or by a name, so there is only one.": """
        /api/conversations /api/server/messages /hooks/{code} /mcp /api/reports /api/register /admin/users
        /admin/data/import""",
    "The new link or secret takes the place of the one that was lost.": """
        /api/team/people/{user}/reset-link /admin/users/{user}/reset-link /admin/team /api/me/totp""",
    "What the lost response has named is used by nobody, and expires by itself.": """
        /api/login /api/login/begin /api/token /api/server/tokens /api/me/link-codes /api/files /api/previews
        /admin/login/begin /admin/keys/rotate""",
    "The repeat gives a working secret. Nobody knows the lost one, whose record is listed and can be revoked.": """
        /api/conversations/{conversation_id}/invites /api/team/invites /admin/invites /admin/apikeys
        /admin/apikeys/{key}/rotate""",
    "It uses up a code, so a second one is refused.": """
        /api/login/finish /admin/login/finish /api/link /api/link/token /api/password-reset
        /api/invites/{code}/admin""",
    "It creates nothing: it reads, or sets a state.": """
        /api/logout /api/settings /api/qr-code /api/threads/read /api/invites/{code}/join
        /api/conversations/{conversation_id}/join /api/conversations/{conversation_id}/members
        /api/team/people/{user}/removal /admin/users/{user}/password /admin/drain /admin/replication /admin/leave
        /admin/take-over
        /admin/remove /admin/users/{user_id}/disable /admin/users/{user_id}/enable /admin/users/{user_id}/removal
        /admin/users/{user_id}/logout /admin/conversations/{conversation_id}/members /admin/data/begin
        /admin/data/read /admin/data/losses /admin/data/piece /admin/data/backed-up /admin/hooks/{name}/pause
        /admin/hooks/{name}/resume /admin/readmissions /api/password-reset/preview""",
}


def test_every_post_says_how_a_repeat_is_harmless() -> None:
    posts = set()
    for name in "openapi.json", "admin/openapi.json":
        paths = json.loads((REPOSITORY / "Web/reference" / name).read_text())["paths"]
        posts |= {path for path, methods in paths.items() if "post" in methods}
    assert sorted(" ".join(HOW_A_REPEAT_IS_HARMLESS.values()).split()) == sorted(posts)


class Credentials:
    """A user's incoming webhooks in a group, or their agents' tokens."""

    def __init__(self, user: User, group: str, kind: str) -> None:
        self.user = user
        self.kind = kind
        self.path = (
            f"/conversations/{group}/incoming-hooks"
            if kind == "hooks"
            else "/me/tokens"
        )
        self.wanted = {"name": "Alerts", "request_id": str(uuid.uuid4())}

    def create(self, node: int = 0, **change: str) -> Json:
        url = f"{self.user.team.urls[node]}/api{self.path}"
        made: Json = succeed("POST", url, self.wanted | change, self.user.token)
        return made

    def ids(self) -> list[str]:
        return [each["id"] for each in self.user.call("GET", self.path)[self.kind]]

    def works(self, made: Json) -> bool:
        if self.kind == "hooks":
            return bool(request("POST", made["url"], {"text": "a"})[0] == 200)
        ping = {"jsonrpc": "2.0", "id": 1, "method": "ping"}
        return bool(
            request("POST", self.user.team.urls[0] + "/mcp", ping, made["token"])[0]
            == 200
        )


@pytest.fixture(params=["hooks", "tokens"])
def credentials(request: pytest.FixtureRequest, ann: User, group: str) -> Credentials:
    return Credentials(ann, group, request.param)


def test_a_repeat_at_any_node_gives_a_working_secret_and_one_record(
    credentials: Credentials,
) -> None:
    made = [credentials.create(node) for node in range(3)]
    assert all(map(credentials.works, made))
    assert credentials.ids() == list({each["id"] for each in made})


def test_attempts_at_the_same_time_leave_one_record(credentials: Credentials) -> None:
    with ThreadPoolExecutor() as pool:
        made = list(pool.map(credentials.create, range(3)))
    assert all(map(credentials.works, made))
    assert len(credentials.ids()) == 1


def test_another_request_creates_another(credentials: Credentials) -> None:
    made = [
        credentials.create(),
        credentials.create(name="Other"),
        credentials.create(request_id=str(uuid.uuid4())),
    ]
    assert sorted(credentials.ids()) == sorted(each["id"] for each in made)
    assert (
        credentials.user.attempt(
            "POST", credentials.path, {"name": "a", "request_id": "1"}
        )[0]
        == 400
    )


def test_a_repeat_succeeds_when_the_limit_is_reached(credentials: Credentials) -> None:
    first = credentials.create()
    until(
        lambda: (
            credentials.user.attempt("POST", credentials.path, {"name": "a"})[0] == 400
        )
    )
    assert credentials.create() == first


def test_another_user_learns_no_secret_by_the_same_id(
    bob: User, group: str, credentials: Credentials
) -> None:
    credentials.user.call(
        "POST",
        f"/conversations/{group}/members",
        {"action": "promote", "user_ids": [bob.id]},
    )
    theirs = Credentials(bob, group, credentials.kind)
    theirs.wanted = credentials.wanted
    assert theirs.create()["id"] != credentials.create()["id"]


def test_a_repeat_does_not_revive_what_was_revoked(credentials: Credentials) -> None:
    revoked = credentials.create()
    # A token's secret depends on the second in which it was made, so this waits for the node's next second.
    other = Credentials(credentials.user, "", "tokens")
    until(
        lambda: (
            other.create(request_id=str(uuid.uuid4()))["created_at"]
            > revoked["created_at"]
        )
    )
    credentials.user.call("DELETE", f"{credentials.path}/{revoked['id']}")
    status, _ = credentials.user.attempt("POST", credentials.path, credentials.wanted)
    assert status == (409 if credentials.kind == "hooks" else 200)
    assert not credentials.works(revoked)
