"""One-time codes from an authenticator app, which a login needs besides the password."""

from collections.abc import Awaitable, Callable
from typing import TypeAlias

from .errors import RoostError
from .frames import Frame
from .http_calls import Http


class Enrollment:
    """A second factor that is being set up. Nothing changes until `confirm` succeeds."""

    def __init__(self, uri: str, send_code: Callable[[str], Awaitable[Frame]]) -> None:
        self.uri = uri
        """The `otpauth://` URI for the authenticator app. It contains the secret."""
        self._send_code = send_code

    async def confirm(self, code: str) -> list[str]:
        """Turns the factor on, signs out all other devices, and returns the recovery codes.

        After the error `wrong_code`, it may be called again.
        """
        return list((await self._send_code(code))["recovery_codes"])


GetCode: TypeAlias = Callable[[], Awaitable[str | None]]
Enroll: TypeAlias = Callable[[Enrollment], Awaitable[None]]


class SecondStep:
    """Completes a login for which the right password was not enough.

    Requests with a code are never repeated at another node, because a code works only once.
    """

    def __init__(self, code: str | GetCode | None = None, enroll: Enroll | None = None) -> None:
        self._code = code
        self._enroll = enroll
        self._refusal = "code_required", "this account has a second factor: pass a new `code` to connect"

    async def log_in(self, http: Http, login: Frame) -> Frame:
        """Repeats the request `login` with a code."""
        code = await self._code() if callable(self._code) else self._code
        if not code:
            raise RoostError(*self._refusal, status=403)
        try:
            response: Frame = await http.call("POST", "/login", {**login, "code": code}, repeatable=False)
        except RoostError as error:
            # Sending the same wrong code again would only delay the account's next login.
            if error.code == "wrong_code" and isinstance(self._code, str):
                self._code, self._refusal = None, (error.code, error.detail)
            raise
        if isinstance(self._code, str):
            self._code = None
        return response

    async def enroll(self, http: Http, token: str, password: str) -> Frame:
        """Exchanges a token that is only good for setting up a factor for a response with a full token."""
        response: Frame = {}

        async def send_code(code: str) -> Frame:
            response.update(await http.call("PUT", "/me/totp", {"code": code}, token=token, repeatable=False))
            return response

        if self._enroll:
            begun = await http.call("POST", "/me/totp", {"password": password}, token=token, repeatable=False)
            await self._enroll(Enrollment(begun["uri"], send_code))
        if not response:
            raise RoostError("totp_required", "the team requires a second factor: set one up with `enroll`", status=403)
        return response
