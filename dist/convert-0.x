#!/usr/bin/env python3
"""Turns the data of a stopped Roost 0.x cluster into a file for `roost import`. It does not change that data.

1. Stop all nodes, and copy their whole data directories to one machine.
2. Convert them all. The result contains password hashes, so keep it private:

       (umask 077; convert-0.x data/node-1 data/node-2 data/node-3 > all.jsonl)

3. Remove messages_per_second_device from cluster.json. messages_per_second_user and calls_per_second_user default
   to 100 instead of 2,000 and 500, and tokens last 30 days instead of one.
4. Move the old directories away, and start the new version on all machines.
5. Run `roost import all.jsonl` before you let clients in.

Accounts, passwords, conversations, memberships and messages are kept, with their ids and times. Devices, tokens, the
names of direct conversations and origin_device_id are left out. Usernames that Roost refuses are replaced, which
changes the user's id. The converter lists them, and warns if a lost node may have had the last messages.

What a client of 0.x must change, besides the steps for later releases in docs/operating/upgrading.md:

- Log in again, and drop stored messages and sync cursors. With start=all, all history comes again.
- GET /api/conversations returns {conversations,next_cursor}, in pages of at most 100.
- A conversation lists at most 100 members. Page through GET /api/conversations/{id}/members for the rest.
- POST /api/conversations refuses unknown keys, and ignores the name of a direct conversation.
- Changes take a seq too, so expect gaps. `number` counts messages.
- A deleted message has null as its content. Ask for features=changes to learn of edits and deletions.
- /api/sync ends when `more` is false.
- GET /api/presence/{user_id} has one entry for another user, without device_id and node_id, once they have written.
- With roost.v1, a refused WebSocket is opened, gets an error and is closed with a code.
"""

import argparse
import fcntl
import json
import os
import re
import shutil
import sqlite3
import stat
import struct
import sys
import tempfile
import unicodedata
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, BinaryIO, NamedTuple
from uuid import UUID

FORMAT = "4-tokens"
# A log row's position is its partition, followed by this many bits of its index.
INDEX_BITS = 47
# The kind of log entry that has a command.
COMMAND = 1
# `through` of a membership that has not ended.
OPEN = 2**64 - 1
MEMBER, ADMIN, OWNER = range(3)
DIRECT, GROUP, CHANNEL, SELF = range(1, 5)
DISABLED, HIDES_LAST_SEEN = 1, 2


class ConversionError(Exception):
    """Says what is wrong and what to do."""


class DamageError(ConversionError):
    """The log or another replica may make up for it."""


DAMAGE = (DamageError, sqlite3.DatabaseError)


def warn(text: str) -> None:
    print(f"convert-0.x: {text}", file=sys.stderr)


# The files of 0.x


def crc_of_byte(value: int) -> int:
    for _ in range(8):
        value = value >> 1 ^ (0x82F63B78 if value & 1 else 0)
    return value


CRC_TABLE = [crc_of_byte(byte) for byte in range(256)]


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc = crc >> 8 ^ CRC_TABLE[(crc ^ byte) & 0xFF]
    return crc ^ 0xFFFFFFFF


def words(*values: int) -> bytes:
    return b"".join((value % 2**64).to_bytes(8, "little") for value in values)


# A row's checksum begins with the place of its table here, counted from 1.
TABLES = (
    "facts", "hard_state", "applied", "accounts", "devices", "signing_keys", "conversation_keys", "conversations",
    "members", "cursors", "send_orders", "messages", "message_ids", "calls",
)  # fmt: skip


def row_checksum(table: str, values: list[Any]) -> int:
    data = words(TABLES.index(table) + 1)
    for value in values:
        if isinstance(value, str | bytes):
            tag, raw = (1, value.encode()) if isinstance(value, str) else (2, value)
            data += words(len(raw) | tag << 60) + raw
        else:
            data += words(1 << 63 if value is None else int(value))
    return crc32c(data)


class Reader:
    """Reads the binary encoding of commands and records."""

    def __init__(self, data: bytes) -> None:
        self.data, self.position = data, 0

    def take(self, count: int) -> bytes:
        self.position += count
        if self.position > len(self.data):
            raise DamageError("a record is cut off")
        return self.data[self.position - count : self.position]

    def integer(self, size: int = 1) -> int:
        return int.from_bytes(self.take(size), "big", signed=size == 8)

    def varint(self) -> int:
        value = shift = 0
        while (byte := self.integer()) >= 0x80:
            value, shift = value | (byte & 0x7F) << shift, shift + 7
        return value | byte << shift

    def blob(self) -> bytes:
        return self.take(self.varint())

    def text(self) -> str:
        return self.blob().decode()

    def id(self) -> bytes:
        return self.take(16)

    def ids(self) -> set[bytes]:
        return {self.id() for _ in range(self.varint())}


class Replica:
    """One node's data directory, locked against a start of that node."""

    def __init__(self, directory: Path, cleanup: ExitStack) -> None:
        self.directory = directory
        if not (directory / "roost.db").is_file():
            raise ConversionError(f"{directory} has no roost.db: name each node's data_dir, such as data/node-1")
        self.lock(cleanup)
        try:
            self.db = self.connect(cleanup)
            formats = [name for (name,) in self.db.execute("SELECT identifier FROM grdb_migrations")]
            if "1.0" in formats:
                raise ConversionError(f"{directory} is from 1.0 or later, and needs no conversion")
            if max(formats, default="none") != FORMAT:
                raise ConversionError(f"{directory} has format {max(formats, default='none')}, not {FORMAT}")
            facts = next(self.rows("facts", "id = ?", 1), None)
            self.is_whole = self.has_last_commit()
        except DAMAGE as error:
            raise ConversionError(f"{directory}: {error}. Leave it out if other nodes have copies") from error
        # Empty if the node has never been part of a cluster.
        self.founding: bytes = (facts and facts["founded"]) or b""

    def lock(self, cleanup: ExitStack) -> None:
        try:
            fcntl.flock(cleanup.enter_context((self.directory / "roost.lock").open()), fcntl.LOCK_SH | fcntl.LOCK_NB)
        except FileNotFoundError:
            pass
        except BlockingIOError:
            raise ConversionError(f"{self.directory} is in use by a running node: stop all nodes first") from None

    def connect(self, cleanup: ExitStack) -> sqlite3.Connection:
        """A killed node leaves its last commits in a WAL file, which SQLite cannot read without writing beside it."""
        path, wal = self.directory / "roost.db", self.directory / "roost.db-wal"
        if wal.exists() and wal.stat().st_size > 0:
            copy = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="roost-convert-")))
            for file in path, wal:
                shutil.copyfile(file, copy / file.name)
            db = sqlite3.connect(copy / path.name)
        else:
            db = sqlite3.connect(path.resolve().as_uri() + "?immutable=1", uri=True)
        cleanup.callback(db.close)
        db.row_factory = sqlite3.Row
        return db

    def has_last_commit(self) -> bool:
        """roost.mark has the number of the last commit that the node confirmed."""
        mark = self.directory / "roost.mark"
        confirmed = int.from_bytes(mark.read_bytes()[16:24], "little") if mark.exists() else 0
        (present,) = self.db.execute("SELECT coalesce(max(number), 0) FROM commits").fetchone()
        if present < confirmed:
            warn(f"{self.directory} lacks its last changes: roost.db-wal was lost, or not copied with it")
        return bool(present >= confirmed)

    def rows(self, table: str, condition: str, value: int) -> Iterator[sqlite3.Row]:
        cursor = self.db.execute(f"SELECT * FROM {table} WHERE {condition}", [value])
        columns = [column[0] for column in cursor.description if column[0] != "crc"]
        for row in cursor:
            if row_checksum(table, [row[column] for column in columns]) != row["crc"]:
                raise DamageError(f"a row of {table} does not match its checksum")
            yield row

    def last_entry(self, partition: int) -> tuple[int, int]:
        """Term and index; zeros if there is none."""
        first = partition << INDEX_BITS
        row = self.db.execute(
            "SELECT term, position FROM log WHERE position > ? AND position < ? ORDER BY position DESC LIMIT 1",
            [first, first + (1 << INDEX_BITS)],
        ).fetchone()
        return (row["term"], row["position"] - first) if row else (0, 0)

    def applied(self, partition: int) -> int:
        """The index up to which the tables go. All entries up to it are committed."""
        return next((row["idx"] for row in self.rows("applied", "partition = ?", partition)), 0)

    def entry(self, partition: int, index: int) -> tuple[int, Reader]:
        """Kind and body."""
        position = partition << INDEX_BITS | index
        row = self.db.execute("SELECT term, kind, crc, body FROM log WHERE position = ?", [position]).fetchone()
        body = (row and row["body"]) or b""
        if not row or crc32c(words(position, row["term"], row["kind"]) + body) != row["crc"]:
            raise DamageError(f"entry {index} of the log is missing or does not match its checksum")
        return row["kind"], Reader(body)


# What 0.x made of its log


@dataclass
class Account:
    username: str
    password_hash: str
    role: int
    flags: int
    created_at: int


@dataclass
class Member:
    role: int = MEMBER
    # (after, through), the oldest first.
    ranges: list[tuple[int, int]] = field(default_factory=list)

    @property
    def is_current(self) -> bool:
        return bool(self.ranges) and self.ranges[-1][1] == OPEN


@dataclass
class Conversation:
    type: int
    name: str | None
    created_at: int
    # Of its rows in the tables.
    key: int | None = None
    # Retention has removed the messages up to `floor`, and forgotten the ids up to `id_floor`.
    floor: int = 0
    id_floor: int = 0
    last_seq: int = 0
    last_time: int = 0
    members: dict[bytes, Member] = field(default_factory=dict)
    # The highest seq that a device of the user has acknowledged.
    delivered: Counter[bytes] = field(default_factory=Counter)
    # Seq, log index and time of the messages that are not in the tables.
    tail: list[tuple[int, int, int]] = field(default_factory=list)
    # Seqs by sender and id, read when they are first needed.
    seqs: dict[bytes, int] | None = None

    def role(self, user: bytes) -> int | None:
        member = self.members.get(user)
        return member.role if member and member.is_current else None

    def current(self) -> set[bytes]:
        return {user for user, member in self.members.items() if member.is_current}


class Send(NamedTuple):
    conversation: bytes
    peer: bytes | None
    sender: bytes
    id: bytes
    type: str
    # Session, run, counter and base.
    order: tuple[int, int, int, int]
    # None once it has been removed.
    content: bytes | None


class Command:
    """An entry of the log, read up to the fields of its own kind."""

    SEND, CREATE_ACCOUNT, SET_DISABLED, CREATE_CONVERSATION, CHANGE_MEMBERS, ADVANCE_CURSORS = 1, 2, 3, 5, 6, 7
    LIMITED, REMOVED_SEND, RAISE_FLOORS, RAISE_ID_FLOORS, CALLED, HIDE_LAST_SEEN = 9, 13, 14, 15, 16, 17

    def __init__(self, body: Reader) -> None:
        self.body, self.stamp = body, body.integer(8)
        self.max_members, self.max_conversations = 1024, 100_000
        # Caller, number, and the oldest call that the caller still waits for.
        self.call: tuple[tuple[str, int], int, int] | None = None
        while (tag := body.integer()) in (self.LIMITED, self.CALLED):
            if tag == self.LIMITED:
                self.max_members, self.max_conversations = body.varint(), body.varint()
                _max_devices, _device_expiry = body.varint(), body.take(8)
            else:
                caller, number = (body.text(), body.integer(8)), body.integer(8) % 2**64
                self.call = caller, number, number - body.varint()
        self.tag = tag

    def send(self) -> Send:
        body, is_whole = self.body, self.tag == self.SEND
        conversation, peer = body.id(), body.id() if body.integer() else None
        sender, _device, id_, type_ = body.id(), body.text(), body.id(), body.text() if is_whole else ""
        order = body.integer(8), body.varint(), body.varint(), body.varint()
        return Send(conversation, peer, sender, id_, type_, order, body.blob() if is_whole else None)


class Partition:
    """The tables lag behind the log, even after a clean stop. So the rest of the log is applied here as 0.x would."""

    def __init__(self, copies: list[Replica], number: int, count: int, uses_tables: bool) -> None:
        """`copies` begins with the newest. `count` is the cluster's number of partitions."""
        self.replica, self.spares, self.number, self.count = copies[0], copies[1:], number, count
        self.last_term, last_index = self.replica.last_entry(number)
        self.accounts: dict[bytes, Account] = {}
        self.conversations: dict[bytes, Conversation] = {}
        self.conversation_counts: Counter[bytes] = Counter()
        # Run, counter and log index of each session's last send to a conversation.
        self.turns: dict[tuple[int, bytes], tuple[int, int, int]] = {}
        self.calls: set[tuple[tuple[str, int], int]] = set()
        self.oldest_calls: Counter[tuple[str, int]] = Counter()
        if uses_tables:
            self.load()
        for index in range(self.replica.applied(number) + 1 if uses_tables else 1, last_index + 1):
            kind, body = self.entry(index)
            if kind == COMMAND:
                self.apply(Command(body), index)

    def entry(self, index: int) -> tuple[int, Reader]:
        try:
            return self.replica.entry(self.number, index)
        except DAMAGE as error:
            for spare in self.spares:
                with suppress(*DAMAGE):
                    # Otherwise it may have another entry there, which was never committed.
                    if spare.last_entry(self.number)[0] == self.last_term or index <= spare.applied(self.number):
                        return spare.entry(self.number, index)
            place = f"{self.replica.directory}, partition {self.number}"
            raise ConversionError(f"{place}: {error}, and no other directory has it") from error

    def load(self) -> None:
        rows, here = self.replica.rows, ("partition = ?", self.number)
        for row in rows("accounts", *here):
            self.accounts[row["user"]] = Account(*row[2:7])
        for row in rows("calls", *here):
            self.is_new_call((row["node"], row["store"]), row["id"] % 2**64, row["oldest"] % 2**64)
        for key, _, id_, _ in rows("conversation_keys", *here):
            for row in rows("conversations", "conversation = ?", key):
                self.conversations[id_] = Conversation(
                    row["type"], row["name"], row["created_at"], key, row["floor"], row["id_floor"]
                )
                self.load_conversation(id_, key)

    def load_conversation(self, id_: bytes, key: int) -> None:
        conversation, rows = self.conversations[id_], self.replica.rows
        for row in rows("members", "conversation = ?", key):
            conversation.members[row["user"]] = Member(row["role"], list(struct.iter_unpack(">QQ", row["ranges"])))
            self.conversation_counts[row["user"]] += 1
        for row in rows("cursors", "conversation = ?", key):
            conversation.delivered[row["user"]] = max(conversation.delivered[row["user"]], row["seq"])
        for row in rows("send_orders", "conversation = ?", key):
            self.turns[row["session"], id_] = row["run"], row["counter"], row["idx"]
        for row in rows("messages", "conversation = ? ORDER BY seq", key):
            conversation.last_seq, conversation.last_time = row["seq"], row["sent_at"]

    def messages(self, conversation: Conversation) -> Iterator[tuple[int, int, Send]]:
        """Seq, time and message."""
        stored = self.replica.rows("messages", "conversation = ? ORDER BY seq", conversation.key or -1)
        for places in ((row["seq"], row["idx"], row["sent_at"]) for row in stored), conversation.tail:
            for seq, index, time in places:
                yield seq, time, Command(self.entry(index)[1]).send()

    def is_new_call(self, caller: tuple[str, int], number: int, oldest: int) -> bool:
        """A node repeats an unanswered call, which may then be in the log twice."""
        is_new = number >= self.oldest_calls[caller] and (caller, number) not in self.calls
        self.calls.add((caller, number))
        self.oldest_calls[caller] = max(self.oldest_calls[caller], oldest)
        return is_new

    def apply(self, command: Command, index: int) -> None:
        if command.call and not self.is_new_call(*command.call):
            return
        body = command.body
        match command.tag:
            case Command.SEND | Command.REMOVED_SEND:
                self.send(command, index)
            case Command.CREATE_ACCOUNT:
                user = body.id()
                account = Account(body.text(), body.text(), body.integer(), body.integer(), body.integer(8))
                self.accounts.setdefault(user, account)
            case Command.SET_DISABLED | Command.HIDE_LAST_SEEN:
                flag = DISABLED if command.tag == Command.SET_DISABLED else HIDES_LAST_SEEN
                if changed := self.accounts.get(body.id()):
                    changed.flags = changed.flags | flag if body.integer() else changed.flags & ~flag
            case Command.CREATE_CONVERSATION:
                self.create(command)
            case Command.CHANGE_MEMBERS:
                self.change_members(command)
            case Command.ADVANCE_CURSORS:
                for _ in range(body.varint()):
                    user, _device, found, seq = body.id(), body.text(), self.conversations.get(body.id()), body.varint()
                    if found and seq <= found.last_seq:
                        found.delivered[user] = max(found.delivered[user], seq)
            case Command.RAISE_FLOORS | Command.RAISE_ID_FLOORS:
                for _ in range(body.varint()):
                    found, seq = self.conversations.get(body.id()), body.varint()
                    if found and command.tag == Command.RAISE_FLOORS:
                        found.floor = max(found.floor, min(seq, found.last_seq))
                    elif found:
                        found.id_floor = max(found.id_floor, min(seq, found.floor, found.last_seq - 1))

    def send(self, command: Command, index: int) -> None:
        send = command.send()
        if not self.takes_turn(send, index):
            return
        if send.conversation not in self.conversations:
            if not send.peer or self.has_too_many(send.sender, command):
                return
            direct = Conversation(SELF if send.peer == send.sender else DIRECT, None, command.stamp)
            self.open(send.conversation, direct, send.sender, {send.peer})
        conversation = self.conversations[send.conversation]
        if conversation.seqs is None:
            conversation.seqs = {old.sender + old.id: seq for seq, _, old in self.messages(conversation)}
        is_retry = conversation.seqs.get(send.sender + send.id, 0) > conversation.id_floor
        role = conversation.role(send.sender)
        if is_retry or role is None or (conversation.type, role) == (CHANNEL, MEMBER):
            return
        if send.peer and conversation.type not in (DIRECT, SELF):
            return
        conversation.last_seq += 1
        conversation.last_time = max(command.stamp, conversation.last_time + 1)
        conversation.seqs[send.sender + send.id] = conversation.last_seq
        conversation.tail.append((conversation.last_seq, index, conversation.last_time))

    def takes_turn(self, send: Send, index: int) -> bool:
        """A session's sends count only in their order."""
        session, run, counter, expected = send.order
        last = self.turns.get((session, send.conversation))
        if last and last[2] >= index - 100_000 and run <= last[0]:
            if run < last[0]:
                return False
            expected = max(expected, last[1] + 1)
        if counter == expected:
            self.turns[session, send.conversation] = run, counter, index
        return counter == expected

    def has_too_many(self, user: bytes, command: Command) -> bool:
        return self.conversation_counts[user] * self.count >= command.max_conversations

    def create(self, command: Command) -> None:
        body = command.body
        id_, type_, name = body.id(), body.integer(), body.text() if body.integer() else None
        creator, users = body.id(), body.ids()
        size = len(users | {creator})
        # Only direct conversations have UUIDs of version 5.
        is_valid = {DIRECT: size == 2, SELF: size == 1}.get(type_, id_[6] >> 4 != 5)
        fits = size <= command.max_members and len((name or "").encode()) <= 256
        if is_valid and fits and id_ not in self.conversations and not self.has_too_many(creator, command):
            self.open(id_, Conversation(type_, name, command.stamp), creator, users)

    def open(self, id_: bytes, conversation: Conversation, owner: bytes, users: set[bytes]) -> None:
        self.conversations[id_] = conversation
        for user in users | {owner}:
            self.join(conversation, user, OWNER if user == owner else MEMBER)

    def join(self, conversation: Conversation, user: bytes, role: int) -> None:
        self.conversation_counts[user] += user not in conversation.members
        member = conversation.members.setdefault(user, Member())
        member.role = role
        goes_on = member.ranges and member.ranges[-1][1] == conversation.last_seq
        member.ranges.append((member.ranges.pop()[0] if goes_on else conversation.last_seq, OPEN))

    def change_members(self, command: Command) -> None:
        body = command.body
        conversation, actor, users = self.conversations.get(body.id()), body.id(), body.ids()
        action = ("add", "remove", "promote", "demote")[body.integer() - 1]
        if not conversation or conversation.type in (DIRECT, SELF) or (role := conversation.role(actor)) is None:
            return
        members, current = conversation.members, conversation.current()
        if action == "add":
            fits = len(current | users) <= command.max_members and len(members.keys() | users) <= 16_384
            if role != MEMBER and fits:
                for user in users - current:
                    self.join(conversation, user, MEMBER)
        elif action == "remove":
            outranks = all(members[user].role < role for user in (users & current) - {actor})
            if users == {actor} or (role != MEMBER and outranks):
                self.remove(conversation, users & current)
        elif role == OWNER and users <= current and (action == "promote" or actor not in users):
            for user in users - {actor}:
                members[user].role = ADMIN if action == "promote" else MEMBER

    def remove(self, conversation: Conversation, users: set[bytes]) -> None:
        members, staying = conversation.members, conversation.current() - users
        if staying and any(members[user].role == OWNER for user in users):
            heir = min(staying, key=lambda user: (-members[user].role, members[user].ranges[-1][0], user))
            members[heir].role = OWNER
        for user in users:
            members[user].role = MEMBER
            members[user].ranges[-1] = members[user].ranges[-1][0], conversation.last_seq


def read_partitions(replicas: list[Replica], is_partial: bool) -> list[Partition]:
    replicas = [replica for replica in replicas if replica.founding]
    if not replicas:
        raise ConversionError("these nodes have never been part of a running cluster, and have no data")
    for other in replicas:
        if other.founding[:16] != replicas[0].founding[:16]:
            raise ConversionError(f"{replicas[0].directory} and {other.directory} belong to different clusters")
    founding = Reader(replicas[0].founding)
    _id, _name, _hash = founding.id(), founding.text(), founding.take(8)
    count, replication = founding.varint(), founding.varint()

    copies = {number: newest_first(replicas, number) for number in range(count)}
    whole = [sum(replica.is_whole for replica in found) for found in copies.values()]
    if lost := whole.count(0):
        problem = f"{lost} of {count} partitions have no complete copy in these directories"
        if not is_partial:
            raise ConversionError(f"{problem}: give those of all nodes, or add --partial to convert what there is")
        warn(f"{problem}, so accounts and messages are missing")
    if few := sum(0 < found <= replication // 2 for found in whole):
        warn(
            f"{few} of {count} partitions have no majority of their {replication} copies here, so their newest "
            "messages may be missing: give the directories of all nodes"
        )
    return [read_partition(found, number, count) for number, found in copies.items() if found]


def newest_first(replicas: list[Replica], number: int) -> list[Replica]:
    """Raft would elect the first. If these are a majority, it has everything that was ever accepted."""
    ends = {replica: replica.last_entry(number) for replica in replicas}
    return sorted((replica for replica in ends if ends[replica] > (0, 0)), key=ends.__getitem__, reverse=True)


def read_partition(copies: list[Replica], number: int, count: int) -> Partition:
    """Tables that are damaged, or that the node has marked so, are derived from the log again."""
    if not (copies[0].directory / f"rebuild-{number}").exists():
        with suppress(*DAMAGE):
            return Partition(copies, number, count, uses_tables=True)
    return Partition(copies, number, count, uses_tables=False)


# Usernames, for which 1.0 has stricter rules. `roost import` has the last word.

INVISIBLE = re.compile("[\u034f\u115f\u1160\u17b4\u17b5\u180b-\u180f\ufe00-\ufe0f\U000e0100-\U000e01ef]")
GOES_WITH_LATIN = {"LATIN", "CJK", "IDEOGRAPHIC", "HIRAGANA", "KATAKANA", "KATAKANA-HIRAGANA", "HANGUL", "BOPOMOFO"}


def folded(name: str) -> str:
    lower = unicodedata.normalize("NFKC", name).casefold()
    return unicodedata.normalize("NFKC", re.sub("(?<=[ij])\u0307", "", lower))


def is_allowed_character(character: str) -> bool:
    if character.isascii():
        return character.isprintable() and character != ":"
    category = unicodedata.category(character)
    return (category[0] == "L" or category in ("Mn", "Mc", "Nd")) and not INVISIBLE.match(character)


def is_allowed(name: str) -> bool:
    key = folded(name)
    if len(name.encode()) > 256 or re.fullmatch("[0-9a-f]{32}", key) or not all(map(is_allowed_character, key)):
        return False
    if any(not word or unicodedata.category(word[0])[0] == "M" for word in key.split(" ")):
        return False
    scripts = {unicodedata.name(letter, "CJK").split()[0] for letter in key if letter.isalpha()} - {"MODIFIER"}
    if scripts & {"LATIN", "GREEK", "CYRILLIC"} and len(scripts) > 1 and not scripts <= GOES_WITH_LATIN:
        return False
    directions = [direction for direction in map(unicodedata.bidirectional, key) if direction != "NSM"]
    is_right_to_left = bool({"R", "AL", "AN"} & set(directions))
    return not is_right_to_left or (directions[0] in ("R", "AL") and directions[-1] in ("R", "AL", "EN", "AN"))


def choose_names(accounts: dict[bytes, Account], renames: dict[str, str]) -> dict[bytes, str]:
    """No two people may end up with one name: the import would make them one user."""
    for unknown in renames.keys() - {account.username for account in accounts.values()}:
        raise ConversionError(f"--rename: no user is spelled {unknown!r}")
    names: dict[bytes, str] = {}
    taken: set[str] = set()

    def claim(user: bytes, name: str) -> bool:
        if not is_allowed(name) or folded(name) in taken:
            return False
        names[user] = name
        taken.add(folded(name))
        return True

    in_order = sorted(accounts.items(), key=lambda item: (not item[1].username.isascii(), item[1].created_at))
    for user, account in in_order:
        if account.username not in renames:
            claim(user, account.username)
    for user, account in in_order:
        if account.username in renames and not claim(user, renames[account.username]):
            raise ConversionError(f"--rename: {renames[account.username]!r} is taken or not allowed")
    for user, account in in_order:
        if user not in names:
            plain = "".join(c if is_allowed_character(c) else "_" for c in folded(account.username))
            _ = claim(user, plain) or claim(user, f"user-{user.hex()[:8]}") or claim(user, f"user-{user.hex()}")
            warn(f"1.0 does not allow {account.username!r}, who now logs in as {names[user]!r} (see --rename)")
    return names


# The output


class Writer:
    def __init__(self, output: BinaryIO) -> None:
        self.output = output
        self.counts: Counter[str] = Counter()
        # What stands for each user in the file.
        self.references: dict[bytes, str] = {}

    def line(self, record: str, fields: dict[str, Any], content: bytes | None = None) -> None:
        self.counts[record] += 1
        given = {name: value for name, value in fields.items() if value is not None}
        text = json.dumps({"record": record, **given}, ensure_ascii=False, separators=(",", ":")).encode()
        if content is not None:
            # Byte for byte, except for line breaks between its values.
            text = text[:-1] + b',"content":' + re.sub(rb"[\r\n]", b" ", content) + b"}"
        self.output.write(text + b"\n")

    def account(self, user: bytes, account: Account, name: str) -> None:
        # An id follows from the name, and only for these names certainly as it did in 0.x.
        keeps_id = name == account.username and name.isascii()
        self.references[user] = str(UUID(bytes=user)) if keeps_id else name
        fields = {
            "username": name,
            "user_id": self.references[user] if keeps_id else None,
            "name": account.username if name != account.username else None,
            "password_hash": account.password_hash,
            "role": ("user", "admin")[account.role],
            "created_at": account.created_at / 1e6,
            "disabled": bool(account.flags & DISABLED),
            "hides_last_seen": bool(account.flags & HIDES_LAST_SEEN),
        }
        self.line("user", fields)

    def user(self, user: bytes) -> str:
        if user not in self.references:
            self.references[user] = f"lost-{user.hex()}"
            self.line("user", {"username": self.references[user], "disabled": True})
            warn(f"the account {UUID(bytes=user)} is missing: the disabled user {self.references[user]} stands for it")
        return self.references[user]

    def conversation(self, id_: str, conversation: Conversation, partition: Partition) -> None:
        is_direct = conversation.type in (DIRECT, SELF)
        head = {"id": id_, "type": ("direct", "group", "channel", "self")[conversation.type - 1]}
        name = None if is_direct else conversation.name
        if name != conversation.name:
            warn(f"the name {conversation.name!r} of {id_} is left out: direct conversations have none in 1.0")
        self.line("conversation", {**head, "name": name, "created_at": conversation.created_at / 1e6})
        last_sent: Counter[bytes] = Counter()
        for seq, time, send in partition.messages(conversation):
            last_sent[send.sender] = seq
            if seq > conversation.floor and send.content is not None:
                place = {"id": str(UUID(bytes=send.id)), "conversation_id": id_, "seq": seq}
                fields = {"sender_id": self.user(send.sender), "sent_at": time / 1e6, "type": send.type}
                self.line("message", {**place, **fields}, send.content)
        for user, member in sorted(conversation.members.items()):
            ranges = [{"after": after} | ({} if end == OPEN else {"through": end}) for after, end in member.ranges]
            standing = {"role": ("member", "admin", "owner")[member.role], "memberships": ranges}
            # 0.x has no read marks. What no device has received is unread.
            read = max(conversation.delivered[user], last_sent[user])
            marks = {"read_seq": read, "has_written": last_sent[user] > member.ranges[-1][0]}
            self.line("member", {"conversation_id": id_, "user_id": self.user(user), **standing, **marks})


def make_output_private() -> None:
    """If standard output is a file, lets only its owner read it, because it gets all messages and password hashes."""
    mode = os.fstat(sys.stdout.fileno()).st_mode
    if stat.S_ISREG(mode) and mode & 0o077:
        try:
            os.fchmod(sys.stdout.fileno(), mode & 0o700)
        except OSError:
            warn("other users may be able to read the output file, which has secrets: run chmod 600 on it")


def convert(directories: list[Path], renames: dict[str, str], is_partial: bool) -> None:
    """Writes nothing unless everything can be read."""
    with ExitStack() as cleanup:
        distinct = {directory.resolve(): directory for directory in directories}.values()
        partitions = read_partitions([Replica(directory, cleanup) for directory in distinct], is_partial)
        accounts = {user: account for partition in partitions for user, account in partition.accounts.items()}
        writer = Writer(cleanup.enter_context(tempfile.TemporaryFile()))
        for user, name in sorted(choose_names(accounts, renames).items()):
            writer.account(user, accounts[user], name)
        for partition in partitions:
            for id_, conversation in sorted(partition.conversations.items()):
                writer.conversation(str(UUID(bytes=id_)), conversation, partition)
        writer.output.seek(0)
        make_output_private()
        shutil.copyfileobj(writer.output, sys.stdout.buffer)
        sys.stdout.buffer.flush()
    counts = ", ".join(f"{record}s: {writer.counts[record]}" for record in ("user", "conversation", "message"))
    warn(f"converted {counts}. Devices and tokens are left out, so everybody logs in again")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("directories", nargs="+", type=Path, metavar="DATA_DIR")
    parser.add_argument(
        "--rename", nargs=2, action="append", default=[], metavar=("OLD", "NEW"), help="give a user another name"
    )
    parser.add_argument("--partial", action="store_true", help="go on although some partitions have no complete copy")
    options = parser.parse_args()
    try:
        convert(options.directories, dict(options.rename), options.partial)
    except (ConversionError, OSError, sqlite3.Error) as error:
        warn(str(error))
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
