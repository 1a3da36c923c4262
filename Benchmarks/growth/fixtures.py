"""What the table of operations names with `$`. Each is made when a run first needs it, before the measuring begins."""

import base64
import hmac
import json
import re
import sys
import time
from contextlib import ExitStack
from functools import cached_property, reduce
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

from driver import Session, new_id
from scene import ISSUER_SECRET, ONLINE, PASSWORD, SEQS, Person, Scene

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("company", "import")]

from history import FORMATS
from local_cluster import free_ports, local_nodes
from records import id_of

PLACEHOLDER = re.compile(r"\$([a-z_]+(?:\.[a-z_]+)*)")


class Repeated:
    """A text or a list that is repeated `count` times in the large team, and a tenth as often in the small one."""

    def __init__(self, unit: str | list[Any], count: int) -> None:
        self.unit = unit
        self.count = count


class Fixtures(ExitStack):
    def __init__(self, scene: Scene) -> None:
        super().__init__()
        self.scene = scene
        self.ann = scene.ann
        self.bob = scene.bob
        self.key = Person("", "", scene.key)
        self.everybody = id_of("everybody")
        self.guests = id_of("guests")
        self.few = id_of("few")
        self.seqs = SEQS
        self.last_reply = 3 + 800 * scene.scale
        self.password = PASSWORD
        self.outside = scene.outside
        self.id = new_id()
        self.name = f"new{self.id[:8]}"
        self.tomorrow = int(time.time()) + 86_400
        self.recently = int(time.time()) - 1
        self.people = [scene.ids[name] for name in scene.people]
        self.hundred = self.people[: 10 * scene.scale]
        self.five_hundred = self.people[: 50 * scene.scale]
        self.guest_ids = [scene.ids[name] for name in scene.guests]
        self.offline = self.people[ONLINE:]
        self.mentions = " ".join(f"@{name} <@{name}>" for name in scene.people[: 4 * scene.scale] * 5)
        self.page_paragraphs = 4_500 * scene.scale
        self.webhook = "sink"

    def fill(self, value: Any) -> Any:
        """Replaces placeholders. One that is a whole string keeps its type, and in a text a list has commas."""
        if isinstance(value, Repeated):
            return self.fill(value.unit) * (value.count * self.scene.scale // 10)
        if isinstance(value, dict):
            return {key: self.fill(each) for key, each in value.items()}
        if isinstance(value, list):
            return [self.fill(each) for each in value]
        if not isinstance(value, str):
            return value
        if PLACEHOLDER.fullmatch(value):
            found = self.find(value[1:])
            return found.id if isinstance(found, Person) else found
        return PLACEHOLDER.sub(lambda match: _as_text(self.find(match[1])), value)

    def find(self, path: str) -> Any:
        return reduce(_part, path.split("."), self)

    def session_of(self, person: Person) -> Session:
        return self.scene.sessions.get(person.id) or self.enter_context(self.scene.session(person.token))

    def _call(self, route: str, body: Any = None, by: Person | None = None) -> Any:
        method, path = route.replace("~", "/api/conversations").split()
        return self.scene.call(method, self.fill(path), self.fill(body), by.token if by else None)

    def _send(self, **message: Any) -> Any:
        frame = {"op": "send", "id": new_id(), "conversation_id": self.everybody, "content": "new"} | message
        return self.session_of(self.ann).exchange(frame)

    def _person(self, **more: Any) -> Person:
        username = f"new{new_id()[:8]}"
        self._call("POST /admin/users", {"username": username, "password": PASSWORD, **more})
        return self.scene.log_in(username)

    def _group(self, owner: Person, members: list[str]) -> Any:
        return self._call("POST ~", {"type": "group", "name": self.name, "user_ids": members}, owner)["id"]

    def _rotate_keys(self) -> Any:
        """Returns the new key's id, once that key signs."""
        made = self._call("POST /admin/keys/rotate")["id"]
        for _ in range(600):
            if any(key["id"] == made and key["signs"] for key in self._call("GET /admin/keys")):
                return made
            time.sleep(0.1)
        raise TimeoutError("the new key does not sign")

    # People

    @cached_property
    def open_name(self) -> str:
        """A username that anybody may register."""
        self._call("PUT /api/team", {"registration": "open"}, self.ann)
        return self.name

    @cached_property
    def stranger(self) -> Person:
        """A new person who is in none of the team's groups."""
        person = self._person()
        self.scene.meter.settle(self.scene.timeout_seconds)
        leave = {"user_ids": [person.id], "action": "remove"}
        self.scene.request("POST", f"/admin/conversations/{self.everybody}/members", leave)
        return person

    @cached_property
    def colleague(self) -> Person:
        """A new member of "everybody"."""
        person = self._person()
        self._call("POST ~/$everybody/join", None, person)
        return person

    @cached_property
    def admin(self) -> Person:
        """A new admin, who has invited somebody."""
        person = self._person(role="admin")
        self._call("POST /api/team/invites", {}, person)
        return person

    @cached_property
    def veteran(self) -> Person:
        """A new person who owns 10 or 100 groups, and has written in them."""
        person = self._person()
        for other in self.people[-10 * self.scene.scale :]:
            message = {"as": person.id, "conversation_id": self._group(person, [other]), "content": "hello"}
            self._call("POST /api/server/messages", message, self.key)
        return person

    @cached_property
    def guests_owner(self) -> Person:
        self.find("guest_group")
        return self.admin

    @cached_property
    def protected(self) -> Person:
        """`colleague`, with a second factor."""
        self.find("recovery_code")
        return self.colleague

    @cached_property
    def disabled(self) -> Person:
        self._call("POST /admin/users/$colleague/disable")
        return self.colleague

    @cached_property
    def blocked(self) -> Person:
        self._call("PUT /api/blocks/$colleague", None, self.ann)
        return self.colleague

    @cached_property
    def linked(self) -> Person:
        self._call("PUT /admin/users/$colleague/link", {"to": "app:$name"})
        return self.colleague

    @cached_property
    def deleted_subject(self) -> str:
        """The name of a provider's user whose account was deleted."""
        claims = {"iss": "app", "aud": "roost", "sub": self.name, "iat": self.recently, "exp": self.tomorrow}
        signed = b".".join(_base64(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
        token = signed + b"." + _base64(hmac.digest(ISSUER_SECRET.encode(), signed, "sha256"))
        account = self.scene.call("GET", "/api/me", token=token.decode())
        self._call(f"DELETE /admin/users/{account['user_id']}")
        return f"app:{self.name}"

    # Credentials

    @cached_property
    def totp_code(self) -> str:
        """The current code of a second factor that `colleague` has begun to set up."""
        uri = self._call("POST /api/me/totp", {"password": PASSWORD}, self.colleague)["uri"]
        secret = base64.b32decode(parse_qs(urlsplit(uri).query)["secret"][0])
        digest = hmac.digest(secret, (int(time.time()) // 30).to_bytes(8), "sha1")
        return f"{(int.from_bytes(digest[digest[-1] & 15 :][:4]) & 0x7FFF_FFFF) % 10**6:06}"

    @cached_property
    def recovery_code(self) -> Any:
        made = self._call("PUT /api/me/totp", {"code": self.totp_code}, self.colleague)
        return made["recovery_codes"][0]

    @cached_property
    def link(self) -> Any:
        return self._call("POST /api/me/link-codes", {}, self.colleague)

    @cached_property
    def claim(self) -> Any:
        return self._call("POST /api/link", {"code": "$link.code", "device_id": "phone", "device_name": "Phone"})

    @cached_property
    def claimed_link(self) -> Any:
        self.find("claim")
        return self.link

    @cached_property
    def approved_claim(self) -> Any:
        self._call("PUT /api/me/link-codes/$claimed_link.id", {}, self.colleague)
        return self.claim

    @cached_property
    def device(self) -> str:
        """A new device of Ann's, with a push subscription."""
        self.scene.session(self.ann.token, self.name).close()
        self._call("PUT /api/devices/$name/push", {"provider": "webhook", "token": "$name"}, self.ann)
        return self.name

    @cached_property
    def agent(self) -> Person:
        """A token of an agent of Ann's."""
        made = self._call("POST /api/me/tokens", {"name": self.name, "scope": "write"}, self.ann)
        self.callback(self.scene.request, "DELETE", f"/api/me/tokens/{made['id']}", None, self.ann.token)
        return Person(made["id"], "", made["token"])

    @cached_property
    def api_key(self) -> Any:
        return self._call("POST /admin/apikeys", {"name": self.name})["id"]

    @cached_property
    def signing_key(self) -> Any:
        """A key that another has replaced before it signed anything."""
        replaced = self._rotate_keys()
        self._rotate_keys()
        return replaced

    @cached_property
    def reset_code(self) -> Any:
        return self._call("POST /admin/users/$colleague/reset-link")["code"]

    @cached_property
    def setup_code(self) -> Any:
        return self._call("POST /admin/team", {})["code"]

    @cached_property
    def team_invite(self) -> Any:
        return self._call("POST /api/team/invites", {}, self.ann)

    @cached_property
    def invite(self) -> Any:
        return self._call("POST ~/$everybody/invites", {}, self.ann)

    @cached_property
    def hook(self) -> Any:
        made = self._call("POST ~/$everybody/incoming-hooks", {"name": self.name}, self.ann)
        self.callback(
            self.scene.request, "DELETE", f"/admin/conversations/{self.everybody}/incoming-hooks/{made['id']}"
        )
        return made | {"code": made["url"].rpartition("/")[2]}

    @cached_property
    def logged_in(self) -> str:
        self.scene.run(["login", "--username", "bob", "--password", PASSWORD])
        return "bob"

    # Groups

    @cached_property
    def large_group(self) -> Any:
        """A new group of everybody who is offline, which `colleague` owns."""
        return self._group(self.colleague, self.offline)

    @cached_property
    def guest_group(self) -> Any:
        """A new group of all guests, which `admin` owns."""
        return self._group(self.admin, self.guest_ids)

    @cached_property
    def ownerless(self) -> Any:
        """A new group of all guests and Bob, without an owner."""
        row = {"id": new_id(), "name": self.name, "ownerless": True}
        self.scene.run(["import", self.scene.write(self.scene.conversation(row, [*self.guest_ids, self.bob.id], []))])
        return row["id"]

    # Messages, which are Ann's in "everybody"

    @cached_property
    def message(self) -> Any:
        return self._send()

    @cached_property
    def reply(self) -> Any:
        return self._send(thread=SEQS["thread"])["seq"]

    @cached_property
    def new_poll(self) -> Any:
        return self._send(poll={"options": ["yes", "no"]})["seq"]

    @cached_property
    def buttons(self) -> Any:
        return self._send(buttons={"items": [{"id": "yes", "label": "Yes"}]})["seq"]

    @cached_property
    def stream(self) -> Any:
        seq = self._send(content="", streaming=True)["seq"]
        end = {"op": "delete", "id": new_id(), "conversation_id": self.everybody, "seq": seq}
        self.callback(self.session_of(self.ann).exchange, end)
        return seq

    @cached_property
    def reported(self) -> Any:
        self._call("POST /api/reports", {"conversation_id": self.everybody, "seq": "$message.seq"}, self.colleague)
        return self.message["seq"]

    @cached_property
    def scheduled(self) -> str:
        self._call("PUT ~/$everybody/scheduled/$id", {"at": self.tomorrow, "message": {"content": "x"}}, self.ann)
        return self.id

    @cached_property
    def ringing(self) -> Any:
        """A call from `stranger` to `colleague`."""
        self.caller = self.session_of(self.stranger)
        self.callee = self.session_of(self.colleague)
        return self.caller.exchange({"op": "call.start", "id": new_id(), "to_user": self.colleague.id})

    @cached_property
    def answered(self) -> Any:
        answer = {"op": "call.answer", "id": "$ringing.id", "conversation_id": "$ringing.conversation_id"}
        filled = self.fill(answer)
        return self.callee.exchange(filled)

    # Files

    @cached_property
    def content(self) -> bytes:
        return b"some text\n" * 40_000 * self.scene.scale

    @cached_property
    def upload(self) -> Any:
        made = self._call(
            "POST /api/files", {"name": "a.txt", "type": "text/plain", "size": len(self.content)}, self.ann
        )
        return {"id": made["file_id"], "query": urlsplit(made["upload"]["url"]).query}

    @cached_property
    def file(self) -> Any:
        self._call("PUT /files/$upload.id?$upload.query", self.content)
        seq = self._send(attachments=[{"file_id": self.upload["id"]}])["seq"]
        url = self._call("GET /api/files/$upload.id?redirect=false", None, self.ann)["url"]
        return {"id": self.upload["id"], "query": urlsplit(url).query, "seq": seq}

    @cached_property
    def folder(self) -> str:
        (self.scene.directory / self.name).mkdir()
        return str(self.scene.directory / self.name)

    @cached_property
    def backup(self) -> str:
        """The directory of a backup, which all runs share."""
        if not (self.scene.directory / "backup").exists():
            self.scene.run(["backup", "--to", "backup", "--rate", "1000"])
        return "backup"

    @cached_property
    def empty_cluster(self) -> str:
        """The cluster.json of a node that has no data, and is never started."""
        path = Path(self.folder, "cluster.json")
        nodes = local_nodes([self.name], free_ports(self))
        path.write_text(json.dumps({"cluster": "test", "replication": 1, "nodes": nodes}))
        return str(path)

    @cached_property
    def records(self) -> str:
        """A file with 30 or 300 groups, of 10 messages each."""
        scene = self.scene
        groups = (
            scene.conversation({"id": new_id(), "name": self.name}, [person, self.offline[-1]], [{}] * 10)
            for person in self.offline[: 30 * scene.scale]
        )
        return scene.write(record for group in groups for record in group)

    @cached_property
    def telegram(self) -> str:
        """A chat with 2,500 messages by 400 people, or ten times as many of both. The webhook does not get them."""
        self._call("POST /admin/hooks/$webhook/pause")
        return self._export("telegram", 2_500)

    @cached_property
    def whatsapp(self) -> str:
        return self._export("whatsapp", 1_000)

    @cached_property
    def slack(self) -> str:
        return self._export("slack", 500)

    def _export(self, product: str, messages: int) -> str:
        return str(FORMATS[product](Path(self.folder), messages * self.scene.scale, 400 * self.scene.scale))


def _part(whole: Any, name: str) -> Any:
    return whole[name] if isinstance(whole, dict) else getattr(whole, name)


def _as_text(value: Any) -> str:
    return ",".join(value) if isinstance(value, list) else str(value)


def _base64(data: bytes) -> bytes:
    return base64.urlsafe_b64encode(data).rstrip(b"=")
