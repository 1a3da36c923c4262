"""Who may use each route and frame. The tables must list all that the API's descriptions do, and other tests keep those
descriptions equal to the code."""

import json
import re
import uuid

import pytest
from company import Company, exchange, frame, outcome
from outsiders import Scene, seen_in
from shipped import NAMES
from team import PASSWORD, REPOSITORY, User, request, succeed

ROUTES = {
    "anybody": """
        GET /api/auth, GET /api/emoji, POST /api/register, POST /api/login, POST /api/login/begin,
        POST /api/login/finish, POST /api/link, POST /api/link/token,
        GET /api/invites/*, POST /api/password-reset, POST /api/password-reset/preview, GET /openapi.json,
        GET /asyncapi.json""",
    "secret": "GET /files/*, PUT /files/*, POST /hooks/*, POST /mcp",
    "key": """
        PUT /api/server/users/*, POST /api/server/tokens, POST /api/server/messages, GET /api/events,
        POST /admin/users/*/password""",
    "guest": """
        GET /api/ws/*, POST /api/token, POST /api/logout, GET /api/me, PUT /api/me, DELETE /api/me,
        PUT /api/me/password, POST /api/me/totp, PUT /api/me/totp, DELETE /api/me/totp, GET /api/me/tokens,
        POST /api/me/tokens, DELETE /api/me/tokens/*, GET /api/settings, PUT /api/settings, POST /api/settings,
        POST /api/me/link-codes, GET /api/me/link-codes/*, PUT /api/me/link-codes/*, DELETE /api/me/link-codes/*,
        GET /api/devices,
        DELETE /api/devices/*, GET /api/push, PUT /api/devices/*/push, DELETE /api/devices/*/push, GET /api/users,
        GET /api/presence/*, GET /api/blocks, PUT /api/blocks/*, DELETE /api/blocks/*, GET /api/conversations,
        GET ~, GET ~/me, PUT ~/me, GET ~/members, POST ~/members, GET ~/guests, GET ~/messages, DELETE ~/messages/*,
        GET ~/messages/*/receipts, GET ~/messages/*/reactions, GET ~/messages/*/votes, GET ~/threads/*,
        PUT ~/threads/*/me, GET /api/threads, POST /api/threads/read, GET /api/sync, GET /api/search, POST /api/reports,
        POST /api/files, GET /api/files/*, POST /api/previews, POST /api/qr-code, GET /api/calls/ice,
        GET /api/scheduled, PUT ~/scheduled/*, DELETE ~/scheduled/*""",
    "member": """
        POST /api/conversations, PUT ~, DELETE ~, POST ~/join, GET ~/invites, POST ~/invites, DELETE ~/invites/*,
        GET ~/restrictions, GET ~/incoming-hooks, POST ~/incoming-hooks, DELETE ~/incoming-hooks/*, GET /api/directory,
        GET /api/directory/*, POST /api/invites/*/join, POST /api/invites/*/admin, GET /api/people""",
    "admin": "GET /api/presence/nodes",
    "team": """
        GET /api/team, PUT /api/team, GET /api/team/invites, POST /api/team/invites, DELETE /api/team/invites/*,
        GET /api/team/people, PUT /api/team/people/*, POST /api/team/people/*/reset-link,
        GET /api/team/people/*/removal, POST /api/team/people/*/removal, GET /api/team/ownerless,
        GET /api/team/ownerless/*, PUT /api/team/ownerless/*, GET /api/team/reports, DELETE /api/team/reports/*/*,
        DELETE /api/team/conversations/*/messages/*""",
}
AUDIENCES = {
    route.strip().replace("~", "/api/conversations/*"): audience
    for audience, text in ROUTES.items()
    for route in text.split(",")
}
ADMITTED = {
    "guest": {"guest", "member", "admin"},
    "member": {"member", "admin"},
    "admin": {"admin"},
    "team": {"admin"},
}

# These are refused outside of one's own conversations, and an unknown call is said to have ended.
ANSWERED = {
    "send": {"content": "x"},
    "edit": {"seq": 1, "content": "x"},
    "delete": {"seq": 1},
    "react": {"seq": 1, "emoji": ["👍"]},
    "pin": {"seq": 1, "pinned": True},
    "vote": {"seq": 1, "options": [0]},
    "close_poll": {"seq": 1},
    "press": {"seq": 1, "button": "yes"},
    "call.answer": {},
    "call.decline": {},
    "call.end": {},
}
# These are dropped there, or concern only the session itself.
UNANSWERED = {
    "read": {"seq": 1},
    "typing": {"on": True},
    "focus": {},
    "describe": {},
    "append": {"seq": 1, "offset": 0, "text": "x"},
    "stop": {"seq": 1},
    "resend": {"seq": 1, "offset": 0},
    "call.alive": {},
    "call.signal": {"data": {}},
    "ack": {"n": 0},
    "ping": {},
}


def described(name):
    return json.loads((REPOSITORY / "Web/reference" / name).read_text())


def routes_in(name):
    """Returns the paths that an API's description has, by route."""
    paths = described(name)["paths"]
    return {
        f"{method.upper()} {re.sub('{.*?}', '*', path)}": path
        for path in paths
        for method in paths[path]
    }


def operations():
    messages = described("asyncapi.json")["operations"]["fromClient"]["messages"]
    return {each["$ref"].split("client.")[1] for each in messages}


@pytest.fixture(scope="module", params=["without a team", "with a team"])
def cast(request, tmp_path_factory):
    """Everybody is outside of the owner's private group."""
    with Company(tmp_path_factory.mktemp("node"), 1) as company:
        owner, people = (
            company.user("owner"),
            {role: company.user(role) for role in ("member", "admin")},
        )
        succeed(
            "PUT", f"{company.admin}/users/{people['admin'].id}/role", {"role": "admin"}
        )
        people["admin"] = User(company, people["admin"].username)
        if request.param == "with a team":
            company.set_up()
            people["guest"] = company.hire(guest=True)
        group = owner.group("secret name")
        owner.send(group, "secret text")
        yield owner, group, people


def expected(audience, role, has_team):
    if audience == "key" or (role == "stranger" and audience != "anybody"):
        return "unauthorized"
    if audience == "team" and not has_team:
        return "no_team"
    return None if audience == "anybody" or role in ADMITTED[audience] else "forbidden"


def attempt(url, method, path, user, group):
    """Names the private group, and otherwise things that do not exist, so that nothing changes."""
    path = re.sub(
        "(conversations|directory|ownerless|reports)/{conversation_id}",
        rf"\1/{group}",
        path,
    ).replace("{seq}", "1")
    path = re.sub("presence/{.*}", f"presence/{user.id if user else group}", path)
    path = re.sub("{.*?}", str(uuid.uuid4()), path)
    token = (
        user
        and (User(user.team, user.username) if path == "/api/logout" else user).token
    )
    headers = {}
    if path.startswith("/api/ws/"):
        path = "/api/ws/me"
        headers = {
            "Connection": "Upgrade",
            "Upgrade": "websocket",
            "Sec_WebSocket_Version": "13",
            "Sec_WebSocket_Key": "A" * 22 + "==",
        }
    # An account would be deleted by an empty body.
    body = {"messages": "neither"} if (method, path) == ("DELETE", "/api/me") else {}
    return request(
        method, url + path, None if method == "GET" else body, token, **headers
    )


def test_every_route(cast):
    owner, group, people = cast
    routes = routes_in("openapi.json")
    assert routes.keys() == AUDIENCES.keys()
    for route, path in routes.items():
        for role, user in (people | {"stranger": None}).items():
            status, body = response = attempt(
                owner.team.urls[0], route.split()[0], path, user, group
            )
            assert status < 500 and not re.search("secret (name|text)", str(body)), (
                route,
                role,
                body,
            )
            if AUDIENCES[route] == "secret" or "/conversations/*" in route:
                assert status >= 400, (route, role, body)
            if AUDIENCES[route] != "secret":
                refusal = (
                    outcome(response)
                    if outcome(response) in ("unauthorized", "forbidden", "no_team")
                    else None
                )
                assert refusal == expected(AUDIENCES[route], role, "guest" in people), (
                    route,
                    role,
                    body,
                )


def test_every_frame(cast):
    owner, group, people = cast
    before = owner.call("GET", f"/conversations/{group}")
    for role, user in people.items():
        table = [
            ({"op": op, "conversation_id": group, **fields}, {None})
            for op, fields in UNANSWERED.items()
        ]
        refusals = {"not_member", "ended"}
        table += [
            (frame(op, conversation_id=group, **fields), refusals)
            for op, fields in ANSWERED.items()
        ]
        table += [
            (frame("subscribe", presence=[owner.id]), {"subscribed"}),
            (frame("overview"), {"overview"}),
            (frame("token", token=owner.token), {"invalid_field"}),
            (
                frame("send", to_user=owner.id, content="x"),
                {"not_allowed" if role == "guest" else "accepted"},
            ),
            (
                frame("call.start", to_user=owner.id),
                {"not_allowed"} if role == "guest" else {"ringing", "ended"},
            ),
        ]
        assert {sent["op"] for sent, _ in table} == operations()
        for (sent, wanted), found in zip(
            table, exchange(user, [sent for sent, _ in table]), strict=True
        ):
            assert found in wanted, (sent, role)
    assert owner.call("GET", f"/conversations/{group}") == before


# Outsiders, under each cluster.json that people begin with


def listed(text):
    return {
        route.strip().replace("~", "/api/conversations/*") for route in text.split(",")
    }


# Only these files let anybody sign up. The first two are reachable only from their own machine, and list their people.
DEMOS = {"cluster.json", "dist/docker/cluster.json"}
OPEN = DEMOS | {"roost setup --open-registration"}

FOR_STRANGERS = listed(
    "GET /api/auth, GET /api/emoji, GET /openapi.json, GET /asyncapi.json"
)
FOR_LOCAL_USERS = listed("""
    GET /livez, GET /healthz, GET /readyz, GET /metrics, GET /admin/cluster, GET /admin/health, GET /admin/auth,
    GET /openapi.json""")
FOR_ALL_USERS = FOR_STRANGERS | listed("""
    POST /api/token, GET /api/me, PUT /api/me, GET /api/me/tokens, POST /api/me/link-codes, GET /api/settings,
    GET /api/devices, GET /api/push, DELETE /api/devices/*/push, GET /api/users, GET /api/blocks, DELETE /api/blocks/*,
    GET /api/conversations, GET /api/threads, POST /api/threads/read, GET /api/sync, GET /api/search,
    GET /api/scheduled, GET /api/calls/ice""")
FOR_FORMER_GUESTS = FOR_ALL_USERS | listed(
    "GET ~/me, PUT ~/me, GET ~/messages, POST /api/reports"
)
FOR_CUSTOMERS = FOR_ALL_USERS | listed("GET /api/directory")
FOR_COLLEAGUES = FOR_CUSTOMERS | listed(
    "GET /api/people, POST /api/conversations, PUT /api/blocks/*"
)
PEOPLE = {"owner", "hermit", "latecomer", "support", "bot"}


@pytest.fixture(scope="module", params=NAMES)
def scene(request, tmp_path_factory):
    with Scene(tmp_path_factory.mktemp("node"), request.param) as scene:
        yield scene


def walk_client_port(scene, token):
    """Returns what `Scene.walk` does, after checking that only an open cluster lets anybody register."""
    succeeded, shown = scene.walk(scene.urls[0], routes_in("openapi.json"), token)
    assert ("POST /api/register" in succeeded) == (scene.name in OPEN)
    return succeeded - {"POST /api/register"}, shown


def in_conversation(group):
    unanswered = [
        {"op": op, "conversation_id": group, **fields}
        for op, fields in UNANSWERED.items()
    ]
    return unanswered + [
        frame(op, conversation_id=group, **fields) for op, fields in ANSWERED.items()
    ]


def assert_frames_reach_nobody(scene, user):
    frames = scene.frames(in_conversation)
    assert {each["op"] for each in frames} == operations()
    outcomes, received = scene.listen(user, frames)
    harmless = {
        "invalid_field",
        "overview",
        "subscribed",
        "not_allowed",
        "not_member",
        "ended",
    }
    assert set().union(*outcomes.values()) == harmless
    assert outcomes["call.start"] == {"not_allowed"}
    assert not seen_in(received)
    assert not [each for each in received if each["op"] in ("presence", "typing")]


def test_a_stranger(scene):
    assert walk_client_port(scene, "") == (FOR_STRANGERS, {})


def test_another_user_of_the_machine(scene):
    url = scene.admin.removesuffix("/admin")
    for token in "", scene.owner.token, scene.key:
        succeeded, shown = scene.walk(url, routes_in("admin/openapi.json"), token)
        assert succeeded <= FOR_LOCAL_USERS and not shown
        assert token or succeeded == FOR_LOCAL_USERS
    for route in FOR_LOCAL_USERS - {"GET /openapi.json"}:
        response = str(request("GET", url + route.split()[1], token=""))
        assert not [
            name
            for name in (scene.hermit.id, scene.hermit.username)
            if name in response
        ], route


def test_a_former_guest(scene):
    assert walk_client_port(scene, scene.guest.token) == (FOR_FORMER_GUESTS, {})
    assert_frames_reach_nobody(scene, scene.guest)


def test_a_customer(scene):
    succeeded, shown = walk_client_port(scene, scene.customer.token)
    if scene.has_team or scene.name in DEMOS:
        assert (succeeded, shown.keys()) == (FOR_COLLEAGUES, PEOPLE)
    else:
        assert (succeeded, shown) == (
            FOR_CUSTOMERS,
            {"support": {"GET /api/users"}, "bot": {"GET /api/users"}},
        )
        assert_frames_reach_nobody(scene, scene.customer)


def test_a_short_password(scene):
    made = request(
        "POST", scene.admin + "/users", {"username": "short", "password": "a"}
    )
    changed = scene.hermit.attempt(
        "PUT", "/me/password", {"old": PASSWORD, "new": "1234567"}
    )
    assert (made[0], changed[0]) == (400, 200 if scene.name in DEMOS else 400)
