"""What clients rightly send is not refused as an unknown key. `RouteKeyTests.swift` checks the refusals."""

import json
import time
import uuid
from typing import Any

from team import PASSWORD, REPOSITORY, Team, User, request, succeed

Json = dict[str, Any]


def routes_that_read_and_replace() -> set[str]:
    paths = json.loads((REPOSITORY / "Web/reference/openapi.json").read_text())["paths"]
    return {path for path, methods in paths.items() if "get" in methods and "requestBody" in methods.get("put", {})}


def test_what_was_read_can_be_put_back(team: Team, ann: User, bob: User, group: str) -> None:
    hours = {"zone": "Asia/Tokyo", "ranges": [{"days": ["mon"], "from": "22:00", "to": "07:00"}]}
    ann.call("PUT", "/me", {"status": {"text": "away"}, "quiet_hours": hours, "meta": {"any": {"key": 1}}})
    root = bob.send(group, "root")
    bob.send(group, "reply", thread=root, mentions=[ann.id])
    paths = {
        "/api/me",
        "/api/settings",
        "/api/conversations/{conversation_id}",
        "/api/conversations/{conversation_id}/me",
    }
    # `test_teams.py` puts the team's settings back. The other routes read something else than they take.
    others = {"/api/team", "/api/me/link-codes/{link_id}", "/api/team/ownerless/{conversation_id}", "/files/{file_id}"}
    assert paths == routes_that_read_and_replace() - others
    for path in paths:
        url = team.urls[0] + path.format(conversation_id=group)
        succeed("PUT", url, succeed("GET", url, token=ann.token), ann.token)
    url = f"{team.urls[0]}/api/server/users/{ann.id}"
    succeed("PUT", url, succeed("PUT", url, {}, team.key), team.key)


def test_a_scheduled_message_can_be_put_back(ann: User, group: str) -> None:
    file: Json = {"name": "a.png", "type": "image/png", "size": 1, "width": 1, "height": 1, "preview": "data:,"}
    ticket = ann.call("POST", "/files", file)
    succeed("PUT", ticket["upload"]["url"], b"x")
    message = {
        "content": "see https://example.org",
        "attachments": [file | {"file_id": ticket["file_id"]}],
        "preview": {"url": "https://example.org", "title": "Example"},
        "meta": {"any": "key"},
        "mentions": [ann.id],
        "silent": True,
    }
    path = f"/conversations/{group}/scheduled/{uuid.uuid4()}"
    ann.call("PUT", path, ann.call("PUT", path, {"at": time.time() + 3_600, "message": message}))


def test_a_browser_defines_the_keys_of_its_subscription(ann: User) -> None:
    subscription = {"endpoint": "x", "expirationTime": None, "keys": {"p256dh": "x", "auth": "x", "later": "x"}}
    _, problem = ann.attempt("PUT", "/devices/phone/push", {"provider": "webpush", "token": subscription})
    assert "there is no field" not in problem["detail"]


def test_a_whole_send_frame_can_be_posted(ann: User, group: str) -> None:
    assert ann.send(group, {"any": "key"}, op="send", id=str(uuid.uuid4()))


def test_what_clients_of_demo_whatsapp_send(team: Team, bob: User) -> None:
    account = {"username": f"u{uuid.uuid4().hex[:8]}", "password": PASSWORD, "role": "user"}
    succeed("POST", team.urls[0] + "/api/register", account)
    login = succeed("POST", team.urls[0] + "/api/login", account)
    chat = {"type": "direct", "name": "Alice-Bob-Chat", "user_ids": [login["user_id"], bob.id]}
    succeed("POST", team.urls[0] + "/api/conversations", chat, login["access_token"])


def test_a_misspelt_option_changes_nothing(team: Team, ann: User) -> None:
    assert ann.attempt("PUT", "/me", {"name": "Eve", "reachable_by": "nobody"})[0] == 400
    assert ann.attempt("POST", "/logout", {"everywere": True})[0] == 400
    assert request("DELETE", f"{team.admin}/users/{ann.id}?message=remove")[0] == 400
    assert ann.call("GET", "/me")["name"] == "Анна"
