"""What a client remembers on this machine."""

import json
import logging
import os
import sqlite3
from pathlib import Path

from .frames import Frame, encode
from .inbox import MAX_CONVERSATIONS

log = logging.getLogger("roost_client")

_TABLES = """
CREATE TABLE IF NOT EXISTS facts (name TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS outbox (place INTEGER PRIMARY KEY, id TEXT UNIQUE NOT NULL, operation TEXT NOT NULL);
CREATE TABLE IF NOT EXISTS handled (place INTEGER PRIMARY KEY, conversation TEXT UNIQUE NOT NULL, seq INTEGER NOT NULL);
CREATE TABLE IF NOT EXISTS awaited (conversation TEXT, seq INTEGER, message TEXT, PRIMARY KEY (conversation, seq));
"""
MAX_AWAITED = 256
"""In each conversation."""


class Store:
    """An SQLite database with what the user has not been answered yet, and how far each conversation was handled.

    A crash of the process loses nothing. A power cut may take back the last moments: then messages are handled again,
    and their answers are sent again with the same ids, which the server recognises. So there is no need to wait for the
    disk, and a write takes microseconds.

    `add` and `handle` raise if they fail, because the application must know. Other writes have nobody to tell: a
    failure is logged, and they are tried again, in order, before the next write.
    """

    def __init__(self, path: str | Path | None) -> None:
        """Without a path, everything is forgotten when the process ends."""
        self.is_file = path is not None
        if path is not None:
            # It contains a token, which is nobody else's business.
            os.close(os.open(path, os.O_CREAT | os.O_RDWR, 0o600))
        self._open(path)

    def _open(self, path: str | Path | None) -> None:
        self._database = sqlite3.connect(path or ":memory:", isolation_level=None)
        self._database.execute("PRAGMA journal_mode = WAL")
        self._database.execute("PRAGMA synchronous = NORMAL")
        self._database.execute("PRAGMA secure_delete = ON")
        self._database.executescript(_TABLES)
        if self._database.execute("PRAGMA user_version").fetchone()[0] == 0:
            # A file that was written without `secure_delete` has the texts of sent messages in its free space.
            self._database.executescript("VACUUM; PRAGMA user_version = 1")
        self._facts: dict[str, str] = dict(self._database.execute("SELECT name, value FROM facts"))
        self._owed: dict[str, tuple[str, tuple[str, ...]]] = {}
        """Writes that have not succeeded yet, by what they write: one for each fact and operation at most."""
        self._unsaved: dict[str, str] = {}
        """Facts that are written together with the next one."""
        self._first: dict[str, int] = {}
        """From which `seq` on this store has seen each conversation: 0 if an earlier run has begun it."""
        self.erase()

    def close(self) -> None:
        self.erase()
        self._database.close()

    def forget_all(self) -> None:
        """Empties the file and lets go of it. Whatever is still written afterwards stays in memory."""
        self._owed.clear()
        self._unsaved.clear()
        for table in ("facts", "outbox", "handled", "awaited"):
            self._write(table, f"DELETE FROM {table}")
        self.close()
        self._open(None)

    def forget_texts(self) -> None:
        """Erases what others have written. What is to be sent, and how far everything was handled, stays."""
        self._write("texts", "UPDATE awaited SET message = json_set(message, '$.content', '')")
        self.erase()

    def erase(self) -> None:
        """Empties SQLite's log, which still has the texts of removed operations. This waits for the disk."""
        self.save()
        self._write("log", "PRAGMA wal_checkpoint(TRUNCATE)")

    def _write(self, what: str, statement: str, *values: str) -> None:
        self._owed.pop(what, None)
        self._owed[what] = statement, values
        try:
            self._catch_up()
        except sqlite3.Error as error:
            log.error("cannot write to the store, and will try again; check its disk and who else uses it: %s", error)

    def _catch_up(self) -> None:
        for what, (statement, values) in list(self._owed.items()):
            self._database.execute(statement, values).close()
            del self._owed[what]

    # Facts about the account

    def get(self, name: str) -> str | None:
        return self._facts.get(name)

    def set(self, name: str, value: str) -> None:
        if self._facts.get(name) != value:
            self.set_later(name, value)
            self.save()

    def set_later(self, name: str, value: str) -> None:
        """The fact is written with the next `set`, `save` or `erase`, so it may change often."""
        if self._facts.get(name) != value:
            self._facts[name] = value
            self._unsaved[name] = value

    def save(self) -> None:
        """Writes the facts of `set_later` in one statement."""
        if self._unsaved:
            statement = "REPLACE INTO facts VALUES " + ", ".join(["(?, ?)"] * len(self._unsaved))
            values = [part for fact in self._unsaved.items() for part in fact]
            self._write(f"facts {sorted(self._unsaved)}", statement, *values)
            self._unsaved.clear()

    # What is to be sent

    @property
    def outbox(self) -> list[Frame]:
        """Unanswered operations, oldest first."""
        rows = self._database.execute("SELECT operation FROM outbox ORDER BY place")
        return [json.loads(operation) for (operation,) in rows]

    def add(self, operation: Frame) -> None:
        self._catch_up()
        row = (operation["id"], encode(operation))
        self._database.execute("INSERT OR IGNORE INTO outbox (id, operation) VALUES (?, ?)", row)

    def replace(self, id: str, operation: Frame) -> None:
        statement = "UPDATE outbox SET id = ?, operation = ? WHERE id = ?"
        self._write(f"rewritten {id}", statement, operation["id"], encode(operation), id)

    def remove(self, id: str) -> None:
        self._write(f"operation {id}", "DELETE FROM outbox WHERE id = ?", id)

    # What was handled

    @property
    def handled(self) -> list[tuple[str, int]]:
        """How far the conversations with the latest activity were handled, the latest last."""
        rows = self._database.execute(
            "SELECT conversation, seq FROM handled ORDER BY place DESC LIMIT ?", (MAX_CONVERSATIONS,)
        )
        return rows.fetchall()[::-1]

    def handle(self, conversation: str, seq: int) -> None:
        """Everything up to `seq` was handled."""
        self._catch_up()
        known = "SELECT seq FROM handled WHERE conversation = :conversation"
        self._database.execute(
            f"REPLACE INTO handled (conversation, seq) VALUES (:conversation, max(:seq, ifnull(({known}), 0)))",
            {"conversation": conversation, "seq": seq},
        )

    def forget_handled(self) -> None:
        self._write("handled", "DELETE FROM handled")
        self._write("awaited", "DELETE FROM awaited")
        self._first.clear()

    def begin(self, conversation: str, seq: int) -> None:
        """This `seq` is about to be handled."""
        if conversation not in self._first:
            known = self._database.execute("SELECT 1 FROM handled WHERE conversation = ?", (conversation,)).fetchall()
            self._first[conversation] = 0 if known else seq
            if len(self._first) > MAX_CONVERSATIONS:
                del self._first[next(iter(self._first))]

    def has_seen(self, conversation: str, seq: int) -> bool:
        return seq >= self._first.get(conversation, 0)

    # Streamed messages that have not ended

    def awaited(self, conversation: str, seq: int) -> Frame | None:
        query = "SELECT message FROM awaited WHERE conversation = ? AND seq = ?"
        rows = self._database.execute(query, (conversation, seq)).fetchall()
        return json.loads(rows[0][0]) if rows else None

    def awaited_up_to(self, conversation: str, seq: int) -> list[Frame]:
        query = "SELECT message FROM awaited WHERE conversation = ? AND seq <= ?"
        return [json.loads(message) for (message,) in self._database.execute(query, (conversation, seq))]

    def await_end(self, message: Frame) -> None:
        self._catch_up()
        conversation = message["conversation_id"]
        self._database.execute("REPLACE INTO awaited VALUES (?, ?, ?)", (conversation, message["seq"], encode(message)))
        newest = f"SELECT seq FROM awaited WHERE conversation = :id ORDER BY seq DESC LIMIT {MAX_AWAITED}"
        query = f"DELETE FROM awaited WHERE conversation = :id AND seq NOT IN ({newest})"
        self._database.execute(query, {"id": conversation})

    def ended(self, conversation: str, seq: int) -> None:
        self._catch_up()
        self._database.execute("DELETE FROM awaited WHERE conversation = ? AND seq = ?", (conversation, seq))
