"""Everything that grants access or holds data. Each function makes one grant, and returns a check of whether it works.

Grants are made at the first node, and checked at the last.
"""

import contextlib
import uuid
from urllib.parse import urlsplit

from provider import SignedOn, new_subject
from team import PATIENCE, User, request, succeed, until
from test_device_links import Device, Link, link, sign_in
from websockets.exceptions import ConnectionClosed
from websockets.sync.client import connect

PING = {"jsonrpc": "2.0", "id": 1, "method": "ping"}


class Holder(User):
    """Somebody who has come by a sign-up link, is an admin of a private group, and holds one grant.

    `source` is the credential from which the grant was made, and `device` is where that credential was used.
    """

    def __init__(self, company, key, stack):
        self.sign_up_code = company.boss.call("POST", "/team/invites", {"max_uses": 5})["code"]
        super().__init__(company, company.register(self.sign_up_code, node=0)[1])
        self.key = key
        self.stack = stack
        self.subject = None
        self.group_id = company.boss.group("private")
        self.group_code = company.boss.call("POST", f"/conversations/{self.group_id}/invites", {})["code"]
        self.call("POST", f"/invites/{self.group_code}/join")
        self.change_membership("promote")
        self.device = "phone"
        self.use(sign_in(self, self.device).token)

    def change_membership(self, action):
        change = {"action": action, "user_ids": [self.id]}
        self.team.boss.call("POST", f"/conversations/{self.group_id}/members", change)

    def use(self, token):
        """Makes the token the source of the grant, and lets the device use it."""
        self.source = Device(self, {"user_id": self.id, "access_token": token})
        self.source.call("PUT", f"/devices/{self.device}/push", {"provider": "webhook", "token": self.id})
        return self

    def with_minted_token(self):
        minted = succeed("POST", self.team.urls[0] + "/api/server/tokens", {"user": self.id}, self.key["key"])
        self.device = "app"
        return self.use(minted["access_token"])

    def with_issuers_token(self):
        subject = new_subject()
        succeed("PUT", f"{self.team.admin}/users/{self.id}/link", {"to": f"app:{subject}"})
        self.device = "app"
        return self.use(self.team.sign_app_token(subject))

    def with_sign_on(self):
        self.subject = new_subject()
        succeed("PUT", f"{self.team.admin}/users/{self.id}/link", {"to": f"acme:{self.subject}"})
        self.device = "browser"
        return self.use(SignedOn(self.team, self.team.sign_on(self.subject)[1]).token)

    def check(self, method, path, body=None, token=None, **headers):
        """Returns the response of the last node. A request that gets 503 is repeated."""
        url = self.team.urls[-1] + path
        return until(lambda: (found := request(method, url, body, token, **headers))[0] != 503 and found)

    def as_back_end(self, method, path):
        return self.check(method, "/api" + path, None, self.team.key, Roost_As=self.id)


def reads(holder, token, **headers):
    return lambda: holder.check("GET", "/api/conversations", None, token, **headers)[0] == 200


def token(holder):
    return reads(holder, holder.source.token)


def renewed_token(holder):
    return reads(holder, holder.source.call("POST", "/token")["access_token"])


def session(holder, credential=None, **headers):
    url = f"{holder.team.urls[-1].replace('http', 'ws')}/api/ws/me?device_id={holder.device}"
    headers["Authorization"] = f"Bearer {credential or holder.source.token}"
    options = {"subprotocols": ["roost.v1"], "additional_headers": headers, "proxy": None, "max_queue": None}
    socket = holder.stack.enter_context(connect(url, open_timeout=PATIENCE, ping_interval=None, **options))

    def is_open():
        with contextlib.suppress(ConnectionClosed):
            return socket.ping(ack_on_close=True).wait(PATIENCE) and socket.protocol.close_rcvd is None
        return False

    return is_open


def push_subscription(holder):
    company = holder.team

    def is_subscribed():
        status, trace = request("GET", f"{company.admin}/users/{holder.id}/push")
        return status == 200 and holder.device in [each["device_id"] for each in trace["devices"] if each["provider"]]

    def is_pushed():
        if not is_subscribed():
            return False
        text = uuid.uuid4().hex
        company.colleague.send(company.colleague.group("news", holder), text)

        def has_arrived():
            return any(text in each and f'"{holder.device}"' in each for each in company.pushes)

        until(lambda: has_arrived() or not is_subscribed())
        return has_arrived()

    return is_pushed


def stored_copy(holder):
    """A device keeps its messages until a response gives a `reason`."""
    return lambda: "reason" not in holder.check("GET", "/api/me", None, holder.source.token)[1]


def entry_in_devices(holder):
    def is_shown_as_signed_in():
        status, devices = holder.as_back_end("GET", "/devices")
        return status == 200 and holder.device in [each["device_id"] for each in devices if each.get("signed_in", True)]

    return is_shown_as_signed_in


def link_code(holder):
    made = Link(holder.source)
    assert made.claim("tablet", node=0)[0] == 200
    return lambda: made.collect()[0] == 202


def linked_device(holder):
    return reads(holder, link(holder.source, "tablet").token)


def agents_token(holder):
    secret = holder.source.call("POST", "/me/tokens", {"name": "助手"})["token"]
    return lambda: holder.check("POST", "/mcp", PING, secret)[0] == 200


def api_key(holder):
    return reads(holder, holder.key["key"], Roost_As=holder.id)


def api_keys_session(holder):
    holder.device = "bot"
    return session(holder, holder.key["key"], **{"Roost-As": holder.id})


def reset_link(holder):
    code = succeed("POST", f"{holder.team.admin}/users/{holder.id}/reset-link", {})["code"]
    # The node looks at the link before it refuses the empty password, so the check does not use the link up.
    return lambda: holder.check("POST", "/api/password-reset", {"code": code, "password": ""})[0] == 400


def sign_up_link_used(holder):
    return lambda: holder.check("GET", f"/api/invites/{holder.sign_up_code}")[0] == 200


def invite_used(holder):
    return lambda: holder.as_back_end("POST", f"/invites/{holder.group_code}/join")[0] == 200


def invite_made(holder):
    code = holder.source.call("POST", f"/conversations/{holder.group_id}/invites", {})["code"]
    return lambda: holder.check("GET", f"/api/invites/{code}")[0] == 200


def incoming_hook(holder):
    url = holder.source.call("POST", f"/conversations/{holder.group_id}/incoming-hooks", {"name": "CI"})["url"]
    return lambda: holder.check("POST", urlsplit(url).path, {"text": "built"})[0] == 200


def signed_url(holder):
    file = holder.call("POST", "/files", {"name": "a.txt", "type": "text/plain", "size": 2})
    assert request("PUT", file["upload"]["url"], b"hi", Content_Type="text/plain")[0] < 300
    holder.send(holder.group_id, "", attachments=[{"file_id": file["file_id"]}])
    url = holder.source.call("GET", f"/files/{file['file_id']}?redirect=false")["url"]
    return lambda: holder.check("GET", url.partition(urlsplit(url).netloc)[2]) == (200, b"hi")


def minted(grant):
    return lambda holder: grant(holder.with_minted_token())


def signed_on(grant):
    return lambda holder: grant(holder.with_sign_on())


# The names are those of the table in security.md.
GRANTS = {
    "a login's token": token,
    "its renewal": renewed_token,
    "its session": session,
    "its push subscription": push_subscription,
    "what its device has stored": stored_copy,
    "its mark in **Devices**": entry_in_devices,
    "its link code": link_code,
    "a device that it has linked": linked_device,
    "an agent's token that it has made": agents_token,
    "a single sign-on": signed_on(token),
    "a device that the sign-on has linked": signed_on(linked_device),
    "an agent's token from the sign-on": signed_on(agents_token),
    "an issuer's own token": lambda holder: token(holder.with_issuers_token()),
    "an API key, for this user": api_key,
    "the key's session": api_keys_session,
    "a minted token": minted(token),
    "the minted token's renewal": minted(renewed_token),
    "the minted token's session": minted(session),
    "the minted token's push subscription": minted(push_subscription),
    "a device that the minted token has linked": minted(linked_device),
    "an agent's token from the minted token": minted(agents_token),
    "a reset link": reset_link,
    "the sign-up link that the user came by": sign_up_link_used,
    "the user's way back by a group's invite": invite_used,
    "an invite that the user has made": invite_made,
    "an incoming webhook that the user has made": incoming_hook,
    "a file's signed URL": signed_url,
}
