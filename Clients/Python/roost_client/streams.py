"""Sends answers that grow while they are written."""

import asyncio
import math
from collections.abc import AsyncIterable, Awaitable, Callable
from contextlib import suppress
from typing import Any

from .connection import Connection
from .errors import RoostError
from .frames import Frame
from .records import Message
from .writer import Writer, too_long

FAREWELL = 1.0
"""How long a cancelled stream waits for its end to be accepted."""


class Streams:
    """Carries out what each `Writer` decides. `edit` changes a message, with these fields."""

    def __init__(self, connection: Connection, edit: Callable[[Message, dict[str, Any]], Awaitable[Message]]) -> None:
        self._connection = connection
        self._edit = edit
        self._loop = asyncio.get_running_loop()
        self._open: dict[Writer, asyncio.Event] = {}
        self._lost: dict[Writer, RoostError] = {}
        """Those that cannot be ended, and why."""

    def received(self, frame: Frame) -> None:
        if frame["op"] == "restored":
            self.end(RoostError("unknown_message", "the cluster was restored from a backup: send the answer again"))
        for writer, news in self._open.items():
            if frame["op"] == "changed":
                if writer.is_deleted_by(frame):
                    self._give_up(writer, RoostError("unknown_message", "the answer was deleted while it was written"))
            elif frame["op"] == "welcome" or frame.get("seq") == writer.place["seq"]:
                writer.received(frame, self._loop.time())
                news.set()

    def end(self, reason: RoostError) -> None:
        for writer in self._open:
            self._give_up(writer, reason)

    def _give_up(self, writer: Writer, reason: RoostError) -> None:
        self._lost[writer] = writer.error = reason
        self._open[writer].set()

    async def write(self, message: Message, pieces: AsyncIterable[str], stoppable: bool, is_shown: bool) -> Message:
        """Fills a message. Without `is_shown`, readers get only the end."""
        max_frame = self._connection.session.outbox.max_frame
        writer = Writer(message.conversation_id, message.seq, max_frame, self._loop.time())
        news = self._open[writer] = asyncio.Event()
        reading = asyncio.create_task(_read(pieces, writer, news))
        try:
            while not (reading.done() or writer.error or (stoppable and writer.is_stopped)):
                if (piece := writer.take(self._loop.time())) and is_shown:
                    self._connection.session.tell(piece)
                    self._connection.act()
                news.clear()
                with suppress(TimeoutError):
                    async with asyncio.timeout_at(writer.due_at if writer.due_at < math.inf else None):
                        await news.wait()
        except asyncio.CancelledError as cancelled:
            writer.error = cancelled
            reading.cancel()
            with suppress(RoostError, TimeoutError):
                async with asyncio.timeout(FAREWELL):
                    await self._finish(message, writer)
            raise
        finally:
            reading.cancel()
            del self._open[writer]
        if reading.cancelled():
            # The source has waited for something that was cancelled, so its text is not whole.
            writer.error = writer.error or asyncio.CancelledError()
        ended = await self._finish(message, writer)
        if writer.error:
            raise writer.error
        return ended

    async def _finish(self, message: Message, writer: Writer) -> Message:
        if reason := self._lost.pop(writer, None):
            raise reason
        text = writer.text
        while True:
            fields = {"type": message.type, "content": text, "done": True}
            try:
                return await self._edit(message, fields | ({"interrupted": True} if writer.error else {}))
            except RoostError as error:
                if error.code != "too_large" or not text:
                    raise
            # No node tells its `max_content`.
            text, writer.error = text[: len(text) * 9 // 10], writer.error or too_long()


async def _read(pieces: AsyncIterable[str], writer: Writer, news: asyncio.Event) -> None:
    try:
        source = aiter(pieces)
        try:
            async for piece in source:
                if not isinstance(piece, str | None):
                    raise TypeError(f"the pieces of an answer are texts, and not {type(piece).__name__}: convert them")
                writer.add(piece or "")
                news.set()
                if writer.error:
                    break
        finally:
            if close := getattr(source, "aclose", None):
                await close()
    except Exception as error:
        writer.error = writer.error or error
    finally:
        news.set()
