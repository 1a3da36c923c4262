"""One WebSocket to a node."""

import asyncio
import json
import logging
from collections.abc import Callable
from contextlib import suppress

import aiohttp

from .causes import cause_of
from .frames import Frame, encode

log = logging.getLogger("roost_client")

MAX_QUEUED = 1_024
CLOSE_WITHIN = 2.0


class Socket:
    """Connects, then writes and reads frames. Nothing is reported after `close`."""

    def __init__(
        self,
        client: aiohttp.ClientSession,
        url: str,
        token: str,
        on_frame: Callable[[Frame], None],
        on_closed: Callable[[int | None], None],
    ) -> None:
        self._client = client
        self._url = url
        self._headers = {"Authorization": f"Bearer {token}"}
        self._on_frame = on_frame
        self._on_closed = on_closed
        self._is_open = self._is_closed = False
        self.failure: str | None = None
        """Why the connection has failed, if it has."""
        self._queue: asyncio.Queue[Frame | None] = asyncio.Queue(MAX_QUEUED)
        self._running = asyncio.create_task(self._run())

    def write(self, frame: Frame) -> None:
        self._put(frame)

    def close(self) -> None:
        """Writes what is left, but does not wait for long."""
        self._is_closed = True
        self._put(None)
        asyncio.get_running_loop().call_later(CLOSE_WITHIN if self._is_open else 0, self._running.cancel)

    async def ended(self) -> None:
        await asyncio.wait([self._running])

    def _put(self, frame: Frame | None) -> None:
        try:
            self._queue.put_nowait(frame)
        except asyncio.QueueFull:
            # The socket takes nothing: the connection is dead.
            self._running.cancel()

    async def _run(self) -> None:
        code = None
        try:
            code = await self._talk()
        except (aiohttp.ClientError, OSError) as error:
            self.failure = cause_of(error)
            log.info("no connection: %s", self.failure)
        except Exception:
            log.exception("a frame could not be handled")
        finally:
            if not self._is_closed:
                self._is_closed = True
                self._on_closed(code)

    async def _talk(self) -> int | None:
        timeout = aiohttp.ClientWSTimeout(ws_close=CLOSE_WITHIN)
        async with self._client.ws_connect(
            self._url, protocols=["roost.v1"], headers=self._headers, timeout=timeout
        ) as socket:
            self._is_open = True
            writing = asyncio.create_task(self._write(socket))
            try:
                async for message in socket:
                    if message.type is aiohttp.WSMsgType.TEXT and not self._is_closed:
                        self._on_frame(json.loads(message.data))
            finally:
                writing.cancel()
            code: int | None = socket.close_code
        return code

    async def _write(self, socket: aiohttp.ClientWebSocketResponse) -> None:
        # A connection that is lost here is noticed by who reads.
        with suppress(aiohttp.ClientError, OSError):
            while frame := await self._queue.get():
                await socket.send_str(encode(frame))
            await socket.close()
