"""What a client remembers on this machine."""

import json
import os
import sqlite3
from pathlib import Path

from .frames import Frame, encode
from .inbox import MAX_CONVERSATIONS

_TABLES = """
CREATE TABLE IF NOT EXISTS facts (name TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS outbox (place INTEGER PRIMARY KEY, id TEXT UNIQUE NOT NULL, operation TEXT NOT NULL);
CREATE TABLE IF NOT EXISTS handled (place INTEGER PRIMARY KEY, conversation TEXT UNIQUE NOT NULL, seq INTEGER NOT NULL);
"""


class Store:
    """An SQLite database with what the user has not been answered yet, and how far each conversation was handled.

    A crash of the process loses nothing. A power cut may take back the last moments: then messages are handled again,
    and their answers are sent again with the same ids, which the server recognises. So there is no need to wait for the
    disk, and a write takes microseconds.
    """

    def __init__(self, path: str | Path | None) -> None:
        """Without a path, everything is forgotten when the process ends."""
        if path is not None:
            # It contains a token, which is nobody else's business.
            os.close(os.open(path, os.O_CREAT | os.O_RDWR, 0o600))
        self._database = sqlite3.connect(path or ":memory:", isolation_level=None)
        self._database.execute("PRAGMA journal_mode = WAL")
        self._database.execute("PRAGMA synchronous = NORMAL")
        self._database.executescript(_TABLES)

    def close(self) -> None:
        self._database.close()

    # Facts about the account

    def get(self, name: str) -> str | None:
        row = self._database.execute("SELECT value FROM facts WHERE name = ?", (name,)).fetchone()
        return row[0] if row else None

    def set(self, name: str, value: str) -> None:
        self._database.execute("REPLACE INTO facts VALUES (?, ?)", (name, value))

    # What is to be sent

    @property
    def outbox(self) -> list[Frame]:
        """Unanswered operations, oldest first."""
        rows = self._database.execute("SELECT operation FROM outbox ORDER BY place")
        return [json.loads(operation) for (operation,) in rows]

    def add(self, operation: Frame) -> None:
        row = (operation["id"], encode(operation))
        self._database.execute("INSERT OR IGNORE INTO outbox (id, operation) VALUES (?, ?)", row)

    def remove(self, id: str) -> None:
        self._database.execute("DELETE FROM outbox WHERE id = ?", (id,))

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
        known = "SELECT seq FROM handled WHERE conversation = :conversation"
        self._database.execute(
            f"REPLACE INTO handled (conversation, seq) VALUES (:conversation, max(:seq, ifnull(({known}), 0)))",
            {"conversation": conversation, "seq": seq},
        )

    def forget_handled(self) -> None:
        self._database.execute("DELETE FROM handled")
