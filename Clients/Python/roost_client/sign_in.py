"""Who is signed in, and as which device."""

import asyncio
import base64
import json
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Protocol, TypeAlias

from .causes import check_token
from .errors import AccountEnd, RoostError, SignedOut, Unreachable
from .frames import Frame
from .http_calls import Http
from .ids import new_id
from .program_device import ProgramDevice
from .second_factor import SecondStep
from .store import Store

GetToken: TypeAlias = Callable[[], Awaitable[str | None]]

GET_TOKEN_WITHIN = 30.0
"""A call of `get_token` that has not returned after so many seconds is cancelled, and counts as failed."""
ANOTHER_USERS = "the store belongs to another user: each user needs a file of their own"


@dataclass(frozen=True)
class Grant:
    """An access token, and whose it is."""

    token: str
    user_id: str


class Source(Protocol):
    """Where tokens come from."""

    async def grant(self, http: Http, device: str | None, refused: str | None) -> Grant:
        """Raises `SignedOut` if there is no other token than the refused one.

        That error has a `reason` only if the access that has ended is that of the store's user.
        """


def _claim(store: Store, user_id: str) -> None:
    """Nothing of a user may be written to a store before this."""
    if store.get("user") not in (None, user_id):
        raise SignedOut(ANOTHER_USERS)
    store.set("user", user_id)


def _subject(token: str) -> str:
    """Whom a token says that it is for. It is empty if the token is no JWT, or names its user in another claim."""
    try:
        claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
        return json.dumps([claims.get("iss"), claims["sub"]])
    except (ValueError, LookupError, AttributeError):
        return ""


async def _renew(http: Http, token: str) -> Frame | None:
    """Exchanges a token for a new one, which needs no code. Returns None if the token is no longer valid."""
    try:
        return dict(await http.call("POST", "/token", token=token))
    except RoostError as error:
        if error.status in (401, 403):
            return None
        raise


class Password:
    """Signs in with a name and a password. The token is kept for the next start."""

    def __init__(
        self,
        username: str,
        password: str,
        register: bool,
        store: Store,
        invite: str | None = None,
        second_step: SecondStep | None = None,
    ) -> None:
        self._second_step = second_step or SecondStep()
        self._account = {"username": username, "password": password}
        self._may_register = register
        self._invite = {"invite": invite} if invite else {}
        self._store = store
        # Until a first login the store has no user, but it may have messages that somebody has written offline.
        if store.get("user") is None and not store.outbox:
            store.set("writer", username.lower())

    async def grant(self, http: Http, device: str | None, refused: str | None) -> Grant:
        token, user_id = self._store.get("token"), self._store.get("user")
        if user_id is None and self._store.get("writer") not in (None, self._account["username"].lower()):
            raise SignedOut(ANOTHER_USERS)
        if token and user_id and token != refused and self._store.get("username") == self._account["username"]:
            return Grant(token, user_id)
        try:
            answer = await self._login(http, device, refused)
        except SignedOut as error:
            if error.reason or not self._may_register:
                raise
            await self._register(http)
            answer = await self._login(http, device, refused)
        if answer.get("totp_required"):
            answer = await self._second_step.enroll(http, answer["access_token"], self._account["password"])
        return self.keep(answer["access_token"], answer["user_id"])

    def keep(self, token: str, user_id: str, password: str | None = None) -> Grant:
        _claim(self._store, user_id)
        self._account["password"] = password or self._account["password"]
        self._store.set("username", self._account["username"])
        self._store.set("token", token)
        return Grant(token, user_id)

    async def _login(self, http: Http, device: str | None, old_token: str | None) -> Frame:
        login = {**self._account, "device_id": device} if device else {**self._account}
        try:
            answer: Frame = await http.call("POST", "/login", login)
        except RoostError as error:
            if error.code == "code_required":
                renewed = await _renew(http, old_token) if old_token else None
                return renewed or await self._second_step.log_in(http, login)
            if error.status == 401:
                is_own = self._store.get("username") == self._account["username"]
                raise SignedOut(error.detail, reason=error.reason if is_own else None) from error
            raise
        return answer

    async def _register(self, http: Http) -> None:
        try:
            await http.call("POST", "/register", {**self._account, **self._invite}, repeatable=False)
        except RoostError as error:
            if error.code == "unknown_invite":
                raise SignedOut(str(error)) from error
            # 409: there is an account, perhaps since a moment ago.
            if error.status != 409:
                raise


class Function:
    """Asks a function of the application."""

    def __init__(self, get_token: GetToken, store: Store) -> None:
        self._get_token = get_token
        self._store = store

    async def grant(self, http: Http, device: str | None, refused: str | None) -> Grant:
        try:
            async with asyncio.timeout(GET_TOKEN_WITHIN):
                token = await self._get_token()
        except TimeoutError as error:
            raise Unreachable("get_token has not returned in time") from error
        if token is None or token == refused:
            raise SignedOut
        check_token(token)
        try:
            user_id = (await http.call("GET", "/me", token=token))["user_id"]
        except RoostError as error:
            if error.status == 401:
                is_own = _subject(token) != "" and _subject(token) == self._store.get("subject")
                raise SignedOut(error.detail, reason=error.reason if is_own else None) from error
            raise
        _claim(self._store, user_id)
        self._store.set("subject", _subject(token))
        return Grant(token, user_id)


class SignIn:
    """Has a valid token whenever one is needed."""

    def __init__(self, source: Source, store: Store, http: Http, device: str | None) -> None:
        self._source = source
        self._store = store
        self._http = http
        self._lock = asyncio.Lock()
        self._token: str | None = None
        self._end: SignedOut | None = None
        self.on_end: Callable[[SignedOut], None] = lambda _: None
        """It is called once, when a node has said that the account has ended or the device was removed."""
        self.on_revoked: Callable[[], None] = lambda: None
        """It is called when a node has said that the latest token was revoked. There may be another one."""
        self.user_id = ""
        """Empty before there was a token."""
        self.program = None if device or store.is_file else ProgramDevice()
        """It stands in for a stored device. It may change while the program runs, so tokens then name no device."""
        self._device = device or store.get("device") or new_id()
        store.set("device", self._device)

    def claim_device(self) -> str:
        """The device for the next session. The cluster remembers by it what has arrived here."""
        return self.program.claim(self.user_id) if self.program else self._device

    async def token(self, refused: str | None = None, reason: AccountEnd | None = None) -> str:
        """Another one than the `refused`. Raises `SignedOut` if there is none.

        The `reason` of the refusal has no effect if this device has a newer token, or is about to get one.
        """
        async with self._lock:
            if reason and self._token == refused:
                self._follow(reason)
            if not self._end and (self._token is None or self._token == refused):
                await self._ask(refused, reason)
            if self._end or self._token is None:
                raise self._end or SignedOut()
            return self._token

    async def _ask(self, refused: str | None, reason: AccountEnd | None) -> None:
        try:
            grant = await self._source.grant(self._http, None if self.program else self._device, refused)
        except SignedOut as error:
            if error.reason:
                self._follow(error.reason)
            error.reason = error.reason or reason
            raise
        _claim(self._store, grant.user_id)
        self.user_id = grant.user_id
        self._token = grant.token

    def _follow(self, reason: AccountEnd) -> None:
        if reason == "revoked":
            self.on_revoked()
        else:
            self.end(reason)

    def end(self, reason: AccountEnd) -> SignedOut:
        """The account or the device has ended, so no token is given from now on. Returns the error that says so."""
        if not self._end:
            self._end = SignedOut(f"the {'device' if reason == 'removed' else 'account'} is {reason}", reason=reason)
            self._token = None
            self.on_end(self._end)
        return self._end

    async def change_password(self, old: str, new: str) -> None:
        """Ends all tokens of the user. Whoever needs one meanwhile waits for the answer, which has a new one."""
        token = await self.token()
        async with self._lock:
            body = {"old": old, "new": new}
            answer = await self._http.call("PUT", "/me/password", body, token=token, repeatable=False)
            # A token that is only good for enrolling is not kept. The old one is refused, which leads to a new login.
            self._token = token = token if answer.get("totp_required") else answer["access_token"]
            if isinstance(self._source, Password):
                self._source.keep(token, self.user_id, new)
