"""ROOST=.build/release/roost python3 -m pytest Tests/System/Push"""

import asyncio
import json
import ssl
import time
import uuid
from urllib.error import HTTPError
from urllib.parse import parse_qs

import aioapns
import aioapns.connection
import firebase_admin
import jwt
import pytest
from firebase_admin import messaging
from nodes import Nodes, until
from stand_ins import FCM, KEY_ID, TEAM_ID, TOPIC, APNs, fcm_error, pem


def timeless(token):
    claims = jwt.decode(token, options={"verify_signature": False})
    issued = claims.pop("iat")
    assert abs(issued - time.time()) < 3_000
    header = {"typ": "JWT"} | jwt.get_unverified_header(token)
    return header, claims | {"exp": claims.get("exp", issued) - issued}


def test_apns_gets_what_aioapns_sends(nodes, apns, certificate, monkeypatch):
    user, token = nodes.subscribe("apns")
    chat = nodes.send(user, "Привет 👋")["conversation_id"]
    ours = apns.next(token)
    alert = {"title": "Анна", "body": "Привет 👋"}
    assert ours.json["aps"] == {"alert": alert, "badge": 1, "sound": "default", "thread-id": chat, "mutable-content": 1}
    assert (ours.json["type"], ours.json["message"]["seq"]) == ("push.message", 1)

    monkeypatch.setattr(aioapns.connection.APNsProductionClientProtocol, "APNS_SERVER", "localhost")
    monkeypatch.setattr(aioapns.connection.APNsProductionClientProtocol, "APNS_PORT", apns.port)

    async def send():
        tls = ssl.create_default_context(cafile=certificate)
        client = aioapns.APNs(key=pem(apns.key), key_id=KEY_ID, team_id=TEAM_ID, topic=TOPIC, ssl_context=tls)
        options = {"time_to_live": 86_400, "priority": 10, "collapse_key": chat, "push_type": aioapns.PushType.ALERT}
        result = await client.send_notification(aioapns.NotificationRequest(token, ours.json, **options))
        client.pool.close()
        return result

    assert asyncio.run(send()).is_successful
    theirs = apns.next(token)
    # Apple makes an id where there is none.
    del theirs.headers["apns-id"]
    assert ours.headers.pop(":authority") == f"{theirs.headers.pop('host')}:{apns.port}"
    assert abs(int(ours.headers.pop("apns-expiration")) - int(theirs.headers.pop("apns-expiration"))) < 60
    (word, mine), (same_word, other) = (request.headers.pop("authorization").split() for request in (ours, theirs))
    assert (word, timeless(mine), ours.headers) == (same_word, timeless(other), theirs.headers)


@pytest.mark.filterwarnings("ignore:Message.token is deprecated")
@pytest.mark.parametrize(("field", "token"), [("token", "d1:APA91b" + "x" * 140), ("fid", "cK3" + "y" * 19)])
def test_fcm_gets_what_firebase_admin_sends(nodes, fcm, monkeypatch, field, token):
    user, _ = nodes.subscribe("fcm", token)
    nodes.send(user, "你好")
    ours = fcm.next(token)
    data = ours.json["message"]["data"]
    assert json.loads(data["roost"])["message"]["content"] == "你好"

    monkeypatch.setattr(messaging._MessagingService, "FCM_URL", fcm.url + "/v1/projects/{0}/messages:send")
    credential = firebase_admin.credentials.Certificate(fcm.account)
    # It would ask for the scopes of all of Firebase.
    scope = "https://www.googleapis.com/auth/firebase.messaging"
    credential._g_credential = credential.get_credential().with_scopes([scope])
    # Newer versions of google-auth would ask Google itself where the account may be used.
    monkeypatch.setattr(type(credential._g_credential), "before_request", authorize)
    app = firebase_admin.initialize_app(credential, name=field)
    android = messaging.AndroidConfig(priority="high", ttl=86_400)
    messaging.send(messaging.Message(data=data, android=android, **{field: token}), app=app)
    theirs = fcm.next(token)
    assert (ours.path, ours.json) == (theirs.path, theirs.json)
    assert all(ours.headers[name] == theirs.headers[name] for name in ("authorization", "content-type"))

    grants = list(fcm.requests("oauth").queue)
    mine, other = (parse_qs(grant.body.decode()) for grant in (grants[0], grants[-1]))
    assert grants[0].headers["user-agent"] == "Roost" != grants[-1].headers["user-agent"]
    assert (timeless(mine.pop("assertion")[0]), mine) == (timeless(other.pop("assertion")[0]), other)


def authorize(credentials, request, _method, _url, headers):
    credentials.refresh(request)
    credentials.apply(headers)


def test_a_read_message_is_taken_back(nodes, apns, fcm):
    user, token = nodes.subscribe("apns", sandbox=True)
    nodes.api("PUT", "/devices/tablet/push", {"provider": "fcm", "token": token[1:]}, user)
    message = nodes.send(user, "ж" * 5_000)
    assert apns.next(token).json["aps"]["alert"]["body"] == "ж" * 300 + "…"
    assert json.loads(fcm.next(token[1:]).json["message"]["data"]["roost"])["truncated"]
    # Writing marks the conversation as read.
    nodes.api("POST", "/server/messages", {"as": user, "conversation_id": message["conversation_id"], "content": "ok"})
    read = apns.next(token)
    assert (read.json["type"], read.json["aps"]) == ("push.read", {"badge": 0, "content-available": 1})
    assert (read.headers["apns-priority"], read.headers["apns-expiration"]) == ("5", "0")
    assert fcm.next(token[1:]).json["message"]["android"]["priority"] == "normal"
    assert nodes.phone(user)["sandbox"]


def test_a_deleted_message_is_taken_back_and_leaves_the_badge(nodes, apns, fcm, distributor):
    user, token = nodes.subscribe("apns")
    path = f"/up{uuid.uuid4().hex}"
    nodes.api("PUT", "/devices/tablet/push", {"provider": "fcm", "token": token[1:]}, user)
    subscription = {"provider": "webpush", "token": distributor.subscription(distributor.url + path)}
    nodes.api("PUT", "/devices/free/push", subscription, user)

    def everywhere():
        requests = apns.next(token), fcm.next(token[1:]), distributor.next(path)
        push = dict(requests[0].json)
        aps = push.pop("aps")
        assert push == json.loads(requests[1].json["message"]["data"]["roost"]) == distributor.decrypt(requests[2].body)
        assert push.pop("user_id") == user
        return push, aps, requests[2].headers["topic"]

    chat = nodes.send(user, "one")["conversation_id"]
    everywhere()
    nodes.send(user, "two")
    _, _, topic = everywhere()

    nodes.delete(chat, 1)
    push, aps, other_topic = everywhere()
    nowhere = str(uuid.UUID(int=0))
    assert push == {"type": "push.read", "reason": "badge", "badge": 1, "conversation_id": nowhere, "read": 0}
    assert (aps, other_topic == topic) == ({"badge": 1}, False)

    nodes.delete(chat, 2)
    taken_back = {"type": "push.read", "reason": "withdrawn", "badge": 0, "conversation_id": chat, "read": 2}
    assert everywhere() == (taken_back, {"badge": 0, "content-available": 1}, topic)


def test_no_service_can_read_a_disappearing_message(tmp_path, distributor):
    apns, fcm = APNs(), FCM()
    browser, server = (f"/{uuid.uuid4().hex}" for _ in range(2))
    with Nodes(tmp_path, 1, apns, fcm, allow_hosts=[f"127.0.0.1:{distributor.port}"]) as nodes:
        hook = {"url": distributor.url + server, "secret": "whsec_" + "A" * 32, "allow_private": True}
        nodes.hooks.append(hook | {"events": ["push.*"]})
        nodes.start()
        user, token = nodes.subscribe("apns")
        others = {"fcm": "android", "webhook": "hms", "webpush": distributor.subscription(distributor.url + browser)}
        for provider, address in others.items():
            nodes.api("PUT", f"/devices/{provider}/push", {"provider": provider, "token": address}, user)

        def pushed():
            return [apns.next(token).body, fcm.next("android").body, distributor.next(server).body]

        chat = nodes.send(user, "stays")["conversation_id"]
        assert all(b"stays" in body for body in pushed())
        distributor.next(browser)

        def expect_no_text(content, **more):
            nodes.send(user, content, **more)
            for body in pushed():
                assert b"secret" not in body and b"expires_at" in body and "Анна".encode() in body
            # Only the browser can decrypt a Web Push.
            assert "secret" in str(distributor.decrypt(distributor.next(browser).body))

        expect_no_text("secret", ttl=600, meta={"note": "secret"})
        expect_no_text("**secret**", ttl=600, type="markdown")
        expect_no_text("secret " * 1_000, ttl=600)
        expect_no_text("secret?", ttl=600, poll={"options": ["secret 1", "secret 2"]})
        nodes.api("PUT", f"/conversations/{chat}", {"ttl": 600}, "ann")
        expect_no_text("secret")


def test_a_quiet_user_gets_nothing_and_no_flood_afterwards(nodes, apns):
    user, token = nodes.subscribe("apns")
    witness, other_token = nodes.subscribe("apns")
    group = nodes.api("POST", "/conversations", {"type": "group", "user_ids": [user, witness]}, "ann")["id"]
    nodes.api("PUT", "/me", {"quiet_until": time.time() + 3_600}, user)
    night = nodes.api("POST", "/server/messages", {"as": "ann", "conversation_id": group, "content": "night"})
    apns.next(other_token)
    assert "paused notifications" in str(nodes.admin(f"/admin/messages/{night['id']}/push"))
    nodes.api("PUT", "/me", {"quiet_until": None}, user)
    nodes.send(user, "morning")
    aps = apns.next(token).json["aps"]
    assert (aps["alert"]["body"], aps["badge"]) == ("morning", 2)


def test_after_a_5xx_apns_gets_the_next_message_at_once(nodes, apns):
    user, token = nodes.subscribe("apns")
    apns.answers[token] = [(503, {"reason": "ServiceUnavailable"})]
    nodes.send(user, "refused")
    apns.next(token)
    nodes.send(user, "next")
    assert apns.next(token).json["aps"]["alert"]["body"] == "next"


def test_many_pushes_share_a_connection(nodes, apns):
    phones = dict(nodes.subscribe("apns") for _ in range(40))
    group = nodes.api("POST", "/conversations", {"type": "group", "name": "Team", "user_ids": list(phones)}, "ann")
    nodes.api("POST", "/server/messages", {"as": "ann", "conversation_id": group["id"], "content": "x" * 1_500})
    requests = [apns.next(token) for token in phones.values()]
    assert len({(request.connection, request.headers["authorization"]) for request in requests}) == 1
    assert requests[0].json["aps"]["alert"] == {"title": "Team", "subtitle": "Анна", "body": "x" * 1_500}


def test_only_a_dead_token_ends_its_subscription(nodes, apns, fcm):
    now = int(time.time() * 1_000)
    cases = [
        (apns, (410, {"reason": "Unregistered", "timestamp": now + 600_000}), "rejected", "410 Unregistered"),
        (apns, (410, {"reason": "Unregistered", "timestamp": now - 600_000}), "dropped", "410 Unregistered"),
        (apns, (400, {"reason": "BadDeviceToken"}), "dropped", "given up: APNs answered 400 BadDeviceToken"),
        (apns, (503, {"reason": "ServiceUnavailable"}), "failed", "tried again later: APNs answered 503"),
        (fcm, fcm_error(404, "UNREGISTERED"), "rejected", "the subscription has ended: FCM answered 404 UNREGISTERED"),
        (fcm, fcm_error(400, "INVALID_ARGUMENT"), "dropped", "INVALID_ARGUMENT"),
        (fcm, fcm_error(429, "QUOTA_EXCEEDED"), "failed", "QUOTA_EXCEEDED"),
    ]
    sent = []
    for service, answer, *_ in cases:
        user, token = nodes.subscribe("apns" if service is apns else "fcm")
        service.answers[token] = [answer] * 9
        sent.append((user, nodes.send(user)))
    for (user, message), (_, _, outcome, words) in zip(sent, cases, strict=True):
        until(lambda user=user, outcome=outcome: nodes.phone(user)["outcome"] == outcome)
        until(lambda user=user, outcome=outcome: (nodes.phone(user)["provider"] is None) == (outcome == "rejected"))
        assert words in nodes.why(message)


@pytest.mark.parametrize(
    ("answer", "changes"),
    [
        ((403, {"reason": "ExpiredProviderToken"}), lambda request: request.headers["authorization"]),
        ((403, {"reason": "UnrelatedKeyIdInToken"}), lambda request: request.connection),
        ("goaway", lambda request: request.connection),
    ],
)
def test_apns_gets_a_new_token_or_connection(nodes, apns, answer, changes):
    user, token = nodes.subscribe("apns")
    apns.answers[token] = [answer]
    message = nodes.send(user)
    assert changes(apns.next(token)) != changes(apns.next(token))
    until(lambda: nodes.why(message) == "taken by the push service")


def test_fcm_gets_a_new_access_token(nodes, fcm):
    fcm.access_token = "second"
    user, token = nodes.subscribe("fcm")
    nodes.send(user)
    assert fcm.next(token).headers["authorization"] == "Bearer second"


def test_the_operator_learns_which_rule_held_a_push_back(nodes):
    user, _ = nodes.subscribe("apns")
    message = nodes.send(user, silent=True)
    assert nodes.why(message) == "not owed: it was sent as silent"
    nodes.api("PUT", f"/conversations/{message['conversation_id']}/me", {"muted_until": time.time() + 600}, user)
    assert nodes.why(nodes.send(user)) == "not owed: the user has muted the conversation"


@pytest.mark.parametrize(("provider", "token"), [("apns", "<7f3a 9b>"), ("apns", "../../x0"), ("fcm", "a b")])
def test_a_malformed_token_is_refused(nodes, provider, token):
    with pytest.raises(HTTPError, match=r"400.*token must be"):
        nodes.subscribe(provider, token)


def test_unifiedpush_reaches_the_allowed_distributor_alone(nodes, distributor, fcm):
    path = f"/up{uuid.uuid4().hex}?up=1"
    user, _ = nodes.subscribe("webpush", distributor.subscription(distributor.url + path))
    nodes.send(user, "مرحبا")
    request = distributor.next(path)
    assert distributor.decrypt(request.body)["message"]["content"] == "مرحبا"
    assert (request.headers["urgency"], request.headers["content-encoding"]) == ("high", "aes128gcm")
    assert request.headers["authorization"].endswith("k=" + nodes.api("GET", "/push", user=user)["vapid_public_key"])
    with pytest.raises(HTTPError, match=r"400.*push.allow_hosts"):
        nodes.subscribe("webpush", distributor.subscription(fcm.url + path))


def test_pushes_survive_the_death_of_the_node_that_sends_them(nodes, apns, fcm):
    user, token = nodes.subscribe("apns")
    nodes.api("PUT", "/devices/tablet/push", {"provider": "fcm", "token": token[1:]}, user)
    apns.answers[token] = ["silence"]
    fcm.answers[token[1:]] = [fcm_error(429, "QUOTA_EXCEEDED")]
    message = nodes.send(user, "still there?")
    first = apns.next(token)
    fcm.next(token[1:])
    nodes.kill(int(nodes.admin(f"/admin/messages/{message['id']}")["leader"][1:]))
    second = apns.next(token)
    assert second.json["message"] == first.json["message"]
    assert second.headers["authorization"] != first.headers["authorization"]
    assert "still there?" in fcm.next(token[1:]).json["message"]["data"]["roost"]
    nodes.start()


def test_wrong_keys_raise_alerts_and_lose_nothing(tmp_path):
    apns, fcm = APNs(), FCM()
    with Nodes(tmp_path, 1, apns, fcm, content="names") as nodes:
        nodes.push["apns"]["team_id"] = "OTHER12345"
        (tmp_path / "account.json").write_text(json.dumps(fcm.account | {"private_key": pem(FCM().key)}))
        doctor = nodes.run("doctor")
        assert doctor.returncode == 1
        assert "FAIL  APNs answered 403 InvalidProviderToken" in doctor.stdout
        assert "FAIL  FCM: the account's token_uri answered 400 invalid_grant" in doctor.stdout

        nodes.start()
        phones = dict(nodes.subscribe(provider) for provider in ("apns", "fcm"))
        messages = [nodes.send(user, "a secret") for user in phones]
        until(lambda: len(nodes.alerts()) == 2)
        assert "team_id" in nodes.alerts()["Pushes through APNs fail on n0"]["first"]
        assert "\nroost_push_alerts 2\n" in nodes.admin("/metrics")

        nodes.kill(0)
        nodes.push["apns"]["team_id"] = TEAM_ID
        (tmp_path / "account.json").write_text(json.dumps(fcm.account))
        doctor = nodes.run("doctor").stdout
        assert "ok    APNs does not refuse the key" in doctor
        assert "ok    FCM lets roost@shop-1.example send in the project shop-1" in doctor
        nodes.start()
        until(lambda: all(nodes.why(message) == "taken by the push service" for message in messages))
        assert not nodes.alerts()
        iphone, android = (service.next(token) for service, token in zip((apns, fcm), phones.values(), strict=True))
        assert iphone.json["aps"]["alert"] == {"title": "Анна", "loc-key": "New message"}
        assert b"secret" not in iphone.body + android.body


@pytest.mark.parametrize("reason", ["BadEnvironmentKeyInToken", "BadEnvironmentKeyIdInToken"])
def test_doctor_tries_a_key_in_the_sandbox(tmp_path, fcm, reason):
    apns = APNs()
    apns.answers["0" * 64] = [(403, {"reason": reason})]
    with Nodes(tmp_path, 1, apns, fcm) as nodes:
        assert f"APNs does not refuse the key {KEY_ID} in the sandbox" in nodes.run("doctor").stdout


def test_a_node_does_not_start_with_the_wrong_file(tmp_path, apns, fcm):
    with Nodes(tmp_path, 1, apns, fcm) as nodes:
        (tmp_path / "account.json").write_text('{"project_info": {}}')
        result = nodes.run("node", "--id", "n0")
        assert result.returncode == 78
        assert "is the app's google-services.json" in result.stderr
