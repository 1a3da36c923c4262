"""Does what a session decides."""

import asyncio
import logging
import math
import time
from collections.abc import Callable, Coroutine
from typing import Any
from urllib.parse import urlencode

import aiohttp

from .actions import (
    Action,
    Authorize,
    Deliver,
    Dial,
    DialSpare,
    DropSpare,
    HangUp,
    Renew,
    Report,
    Status,
    UseSpare,
    Write,
)
from .cluster_time import Bookmark
from .errors import PAUSED, AccountEnd, RoostError, SignedOut, account_end_in
from .frames import Frame
from .session import Session
from .sign_in import SignIn
from .web_socket import Socket

log = logging.getLogger("roost_client")


class Connection:
    """Has the socket, the timer and the tokens of a session."""

    def __init__(
        self,
        session: Session,
        client: aiohttp.ClientSession,
        sign_in: SignIn,
        bookmark: Bookmark,
        on_frame: Callable[[Frame, bool], None],
        on_status: Callable[[Status, SignedOut | None], None],
        now: Callable[[], float] = time.time,
    ) -> None:
        self.now = now
        """The cluster's time."""
        self.session = session
        self.is_lean = False
        self.backlog: int | None = None
        self._client = client
        self._sign_in = sign_in
        self._bookmark = bookmark
        self._on_frame = on_frame
        self._on_status = on_status
        self._loop = asyncio.get_running_loop()
        self._timer: asyncio.TimerHandle | None = None
        self._socket: Socket | None = None
        self._spare: Socket | None = None
        """It is being dialled beside a socket that has fallen silent."""
        self._failures = 0
        """How many sockets have failed since a node last sent a frame."""
        self._token = ""
        self._offered = ""
        """The token that is to replace it, until the node has said whether it does."""
        self._reason: AccountEnd | None = None
        """What a node has said about the end of that token."""
        self.pause: RoostError | None = None
        """The refusal of a paused token, until a node accepts it again."""
        self._why: SignedOut | None = None
        """Why there is no token."""
        self._tasks: set[asyncio.Task[None]] = set()

    def act(self) -> None:
        """To be called after each event that the session was told."""
        for action in self.session.act(self._loop.time()):
            self._perform(action)
        if self._timer:
            self._timer.cancel()
        wake_at = self.session.wake_at
        self._timer = self._loop.call_at(wake_at, self._wake) if wake_at < math.inf else None

    async def close(self) -> None:
        self.session.stop()
        self.act()
        for task in self._tasks:
            task.cancel()
        if self._sign_in.program:
            self._sign_in.program.release()
        for socket in filter(None, (self._socket, self._spare)):
            await socket.ended()

    def sign_out(self, why: SignedOut) -> None:
        """Ends the session for good, whatever it is doing."""
        self._why = why
        self._token = self._offered = ""
        self.session.stop("signed_out")
        self.act()

    def _perform(self, action: Action) -> None:
        match action:
            case Write(frame) if self._socket:
                self._socket.write(self._with_age(frame))
            case Deliver(frame, again):
                self._on_frame(frame, again)
            case Authorize(refused):
                self.start(self._authorize(self._token if refused else None))
            case Renew():
                self.start(self._renew())
            case Dial(node):
                self._socket = self._dial(node)
            case DialSpare(node):
                self._spare = self._dial(node)
            case DropSpare() if self._spare:
                self._spare.close()
            case UseSpare() if self._socket:
                self._socket.close()
                self._socket, self._spare = self._spare, self._socket
            case HangUp() if self._socket:
                self._socket.close()
            case Report("replaced") if self._sign_in.program and self._sign_in.program.step_aside():
                self.session.start()
                self.act()
            case Report(status):
                self._on_status(status, self._why)

    def _with_age(self, frame: Frame) -> Frame:
        """The age of a change goes by the cluster's time, which also runs while the program is stopped."""
        sent = dict(frame)
        if "chosen_at" in sent:
            sent["age_ms"] = max(0, round((self.now() - sent.pop("chosen_at")) * 1_000))
        return sent

    def _dial(self, node: str) -> Socket:
        def received(frame: Frame) -> None:
            self._failures = 0
            is_paused = frame.get("code") == PAUSED
            self.pause = RoostError(PAUSED, frame.get("detail", ""), status=403, retryable=True) if is_paused else None
            self._reason = account_end_in(frame) if frame.get("op") in ("signed_out", "error") else None
            if self._reason in ("disabled", "deleted"):
                self._sign_in.end(self._reason)
            elif socket is self._socket:
                self._received(frame)
            elif frame.get("op") == "welcome":
                self.session.spare_welcomed(frame, self._loop.time())
                self.act()

        def closed(code: int | None) -> None:
            if socket.failure:
                self._failures += 1
                # There is one warning for each outage, when as many attempts have failed as there are nodes.
                if self._failures == len(self.session.nodes.all):
                    log.warning("%s cannot be reached: %s", node, socket.failure)
            if socket is self._socket:
                self.session.closed(code, self._loop.time())
            else:
                self.session.spare_failed(self._loop.time())
            self.act()

        socket = Socket(self._client, node.replace("http", "ws", 1) + self._path(), self._token, received, closed)
        return socket

    def start(self, work: Coroutine[Any, Any, None]) -> None:
        """Runs it until the connection is closed at the latest."""
        task = asyncio.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def _authorize(self, refused: str | None) -> None:
        reason = self._reason if refused else None
        self._reason = None
        try:
            self._token = await self._sign_in.token(refused, reason)
            self.session.authorized(self._loop.time())
        except SignedOut as error:
            self._why = error
            self.session.signed_out()
        except Exception as error:
            # Also what the application's own function raises: its provider may be down.
            self._not_authorized(error)
        self.act()

    def _not_authorized(self, error: Exception) -> None:
        self.pause = error if isinstance(error, RoostError) and error.code == PAUSED else None
        if isinstance(error, RoostError) and error.status in (400, 403) and not self.pause:
            # Such as a username that is not allowed: asking again would never end.
            self._why = SignedOut(str(error))
            self.session.signed_out()
        else:
            log.warning("cannot get a token now: %s", error)
            self.session.failed(error.retry_after if isinstance(error, RoostError) else 0, self._loop.time())

    def _path(self) -> str:
        query = {
            "device_id": self._sign_in.claim_device(),
            "features": "changes,signals,streams,polls,buttons,state" + (",lean" if self.is_lean else ""),
            **({} if self.backlog is None else {"backlog": str(self.backlog)}),
            # Only matters if the cluster does not know this device, or has forgotten it.
            "start": self._bookmark.start,
            **({"seen": seen} if (seen := self.session.newest_seen.text) else {}),
        }
        return f"/api/ws/{self._sign_in.user_id}?{urlencode(query)}"

    async def _renew(self) -> None:
        token = None
        try:
            token = self._offered = await self._sign_in.token(self._token)
        except SignedOut:
            log.info("there is no newer token yet")
        except Exception as error:
            log.warning("cannot renew the token: %s", error)
        self.session.renewed(token, self._loop.time())
        self.act()

    # Events

    def _received(self, frame: Frame) -> None:
        if frame.get("id", "") == self.session.renewal.frame_id and not frame.get("retryable"):
            # Accepted or refused for good: either way, the next one has to be another.
            self._token = self._offered
        self.session.received(frame, self._loop.time())
        self.act()

    def _wake(self) -> None:
        self.session.wake(self._loop.time())
        self.act()
