"""A team on one node, at the usual size or at ten times that. It has had leavers, guests and dismissed admins."""

import json
import random
import sys
import time
from collections.abc import Iterable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from driver import Driver, Session, new_id
from meter import Meter

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("", "company")]

import harness
from records import NAMES, Record, id_of, text

PASSWORD = "correct horse battery"
ISSUER_SECRET = "s" * 32
ONLINE = 30
SEQS = {"thread": 1, "poll": 2, "popular": 3}
"""The first messages of "everybody". All people have voted in the poll, and reacted to the popular message."""


@dataclass
class Person:
    id: str
    username: str
    token: str = ""

    def __str__(self) -> str:
        return self.id


class Scene(Driver):
    """Ann is an admin, and a member of every group. Bob has the same few conversations at either size.

    `outside` is the address of a server that takes webhooks, and has a page for previews.
    """

    def __init__(self, directory: Path, program: Path, timeout_seconds: float, scale: int, outside: str) -> None:
        super().__init__(directory, program, timeout_seconds)
        self.scale = scale
        self.outside = outside
        self.people = ["ann", "bob", *(f"person{number}" for number in range(200 * scale - 2))]
        self.guests = [f"guest{number}" for number in range(200 * scale)]
        self.leavers = [f"leaver{number}" for number in range(20 * scale)]
        self.ids: dict[str, str] = {}
        self.sessions: dict[str, Session] = {}
        self._connections = self.enter_context(ExitStack())
        self._chance = random.Random(1)

    def fill(self) -> None:
        self.restart()
        self.run(["import", "--rate", "1000", self.write(self._records())], timeout_seconds=600)
        after = ""
        while page := self.call("GET", f"/admin/users?limit=1000{after}"):
            self.ids |= {each["username"]: each["user_id"] for each in page}
            after = f"&after={page[-1]['user_id']}"
        self.key = self.call("POST", "/admin/apikeys", {"name": "growth", "scope": "admin"})["key"]
        for name in "ann", "bob":
            self.call("POST", f"/admin/users/{self.ids[name]}/password", {"password": PASSWORD})
        self.ann = self.log_in("ann")
        self.bob = self.log_in("bob")
        for name in self.people[-10 * self.scale :]:
            self.call("PUT", f"/admin/users/{self.ids[name]}/role", {"role": "admin"})
            self.call("POST", "/api/team/invites", {}, self.token_of(name))
            self.call("PUT", f"/admin/users/{self.ids[name]}/role", {"role": "user"})
        for name in self.leavers:
            self.call("POST", f"/admin/users/{self.ids[name]}/removal", {})
        self.connect()
        # The search index and the tables follow the log within five seconds.
        time.sleep(5)
        self.meter.settle(300)
        self.meter.calibrate()
        self.calibrate_commands()

    def restart(self, *, has_default_limits: bool = False) -> None:
        """The rate limits are off by default, because waiting for them would only slow the benchmark down."""
        self._connections.close()
        hook = {"name": "sink", "url": f"http://{self.outside}/", "secret": "whsec_" + "A" * 32, "allow_private": True}
        settings: dict[str, Any] = {
            "security": {"scrypt_log_n": 10},
            "auth": {"issuers": [{"name": "app", "issuer": "app", "audience": "roost", "secret": ISSUER_SECRET}]},
            "previews": {"enabled": True, "allow_hosts": [self.outside]},
            "hooks": [hook],
        }
        if not has_default_limits:
            settings["limits"] = harness.no_limits("messages", "bytes", "deliveries", "calls", "cold_rows")
            settings["timing"] = {"http_timeout_ms": 300_000, "proposal_timeout_ms": 300_000, "heartbeat_seconds": 3600}
        self.start(**settings)

    def connect(self) -> None:
        """Brings the first people online, and sets up the meter."""
        for name in self.people[:ONLINE]:
            self.sessions[self.ids[name]] = self._connections.enter_context(self.session(self.token_of(name)))
        probe = harness.Session(self.node["client_port"], self.token_of("hermit"), "device_id=probe")
        self._connections.enter_context(probe.socket)
        self.meter = Meter(self.pid(0), probe)

    def log_in(self, username: str) -> Person:
        login = self.call("POST", "/api/login", {"username": username, "password": PASSWORD})
        return Person(login["user_id"], username, login["access_token"])

    def token_of(self, username: str) -> str:
        return harness.mint_token(self.key, username, self.node["client_port"])

    def write(self, records: Iterable[Record]) -> str:
        """Returns the path of a new file for `roost import`."""
        path = self.directory / f"{new_id()}.jsonl"
        path.write_text("".join(json.dumps(record) + "\n" for record in records))
        return str(path)

    def conversation(
        self, row: Record, members: list[str], messages: Iterable[Record], **each_member: Any
    ) -> Iterator[Record]:
        """Yields the records of a conversation, which its first member owns unless it is a direct one."""
        place = {"conversation_id": row["id"]}
        yield {"record": "conversation", "type": "group", **row}
        for member in members:
            yield {"record": "member", "user_id": member, **place, **each_member}
        began = time.time() - self._chance.uniform(86_400, 30 * 86_400)
        for seq, message in enumerate(messages, 1):
            usual = {"sender_id": members[seq % min(5, len(members))], "content": text(self._chance)}
            yield {"record": "message", "id": new_id(), "seq": seq, "sent_at": began + seq, **place, **usual, **message}

    def _records(self) -> Iterator[Record]:
        chance = self._chance
        others = self.people[ONLINE:] + self.leavers
        for name in [*self.people, *self.leavers, *self.guests, "hermit"]:
            standing = {"guest": name.startswith("guest"), "role": "admin" if name == "ann" else "user"}
            yield {"record": "user", "username": name, "name": f"{chance.choice(NAMES)} {name.title()}", **standing}
        votes = [{"user_id": name, "options": [0]} for name in self.people]
        reactions = [{"user_id": name, "emoji": ["👍"]} for name in self.people]
        messages: list[Record] = [
            {},
            {"poll": {"options": ["yes", "no"]}, "votes_by_user": votes},
            {"reactions_by_user": reactions, "sender_id": "ann"},
            *[{}, {"content": "lunch", "mentions": ["bob"]}, {}] * 100 * self.scale,
            *[{"thread": SEQS["thread"]}] * 500 * self.scale,
        ]
        # Those who are online have read the main line, but not the long thread that they follow.
        marks = {
            "read_seq": 3 + 300 * self.scale,
            "threads": [{"seq": SEQS["thread"], "following": True, "read_seq": 1}],
        }
        row = {"id": id_of("everybody"), "name": "everybody", "visibility": "open", "history": "all"}
        for record in self.conversation(row, self.people + self.leavers, messages, read_seq=1):
            yield record | marks if record.get("user_id") in self.people[:ONLINE] else record
        yield from self.conversation({"id": id_of("guests"), "name": "guests"}, ["ann", *self.guests], [{}])
        yield from self.conversation({"id": id_of("few"), "name": "few"}, self.people[:5], [{}] * 100)
        for number in range(300 * self.scale):
            row = {"id": id_of(f"group{number}"), "name": f"group {number}"}
            row["visibility"] = "private" if number % 3 else "open"
            members = [*chance.sample(others, 3), "ann"]
            yield from self.conversation(row, members, [{}, {"thread": 1}, {}], read_seq=1 if number % 10 == 0 else 3)
        for name in others[: 30 * self.scale]:
            yield from self.conversation({"id": new_id(), "type": "direct"}, ["ann", name], [{}, {}])
        # The admin who has made "news" a default group is among those who are dismissed.
        news = ["ann", self.people[-1]]
        yield from self.conversation({"id": id_of("news"), "name": "news", "members_add": False}, news, [{}])
        sponsors = {"everybody": "ann", "news": self.people[-1]}
        defaults = [{"conversation_id": id_of(group), "added_by": admin} for group, admin in sponsors.items()]
        yield {"record": "team", "name": "Growth", "default_groups": defaults}
