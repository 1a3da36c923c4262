"""The user's own account."""

from typing import Literal, TypedDict, Unpack

from .api import Api, segment
from .frames import Frame, Json
from .records import Device, Me, NotifyLevel, QuietHours, Settings, UserStatus
from .second_factor import Enrollment
from .sign_in import SignIn


class Profile(TypedDict, total=False):
    """What is left out keeps its value. None removes a value."""

    name: str | None
    avatar: str | None
    about: str | None
    meta: Json
    hide_receipts: bool
    status: UserStatus | None
    quiet_until: float | None
    quiet_hours: QuietHours | None
    notify: NotifyLevel


class SettingChanges(TypedDict, total=False):
    """What is left out keeps its value."""

    hide_last_seen: bool
    reachable_by: Literal["everyone", "contacts", "nobody"]


class Account:
    def __init__(self, api: Api, sign_in: SignIn) -> None:
        self._api = api
        self._sign_in = sign_in

    async def me(self) -> Me:
        return Me.of(await self._api.get("/me"))

    async def update(self, **profile: Unpack[Profile]) -> Me:
        return Me.of(await self._api.call("PUT", "/me", {**profile}))

    async def settings(self) -> Settings:
        return Settings.of(await self._api.get("/settings"))

    async def update_settings(self, **settings: Unpack[SettingChanges]) -> Settings:
        return Settings.of(await self._api.call("PUT", "/settings", {**settings}))

    async def change_password(self, old: str, new: str) -> None:
        """Signs out all other devices."""
        await self._sign_in.change_password(old, new)

    async def begin_totp(self, password: str, *, code: str | None = None) -> Enrollment:
        """Begins to set up a second factor. Replacing one needs a `code` of the old factor, or a recovery code."""
        begun = await self._totp("POST", password=password, **({"code": code} if code else {}))
        return Enrollment(begun["uri"], lambda first_code: self._totp("PUT", code=first_code))

    async def remove_totp(self, password: str, code: str) -> None:
        """Removes the second factor. A recovery code works as `code` too."""
        await self._totp("DELETE", password=password, code=code)

    async def _totp(self, method: str, **body: str) -> Frame:
        return dict(await self._api.call(method, "/me/totp", body, repeatable=False))

    async def push_key(self) -> str:
        """The cluster's VAPID key, which a Web Push subscription is made for."""
        return str((await self._api.get("/push"))["vapid_public_key"])

    async def enable_push(
        self,
        device_id: str,
        token: str | dict[str, Json],
        *,
        provider: Literal["apns", "fcm", "webhook", "webpush"] | None = None,
        sandbox: bool | None = None,
        clear: bool | None = None,
    ) -> None:
        """Without `provider`, a string is a token for the `push.message` webhook, and a dict a Web Push subscription.

        `sandbox` is for the APNs token of a development build.
        """
        provider = provider or ("webhook" if isinstance(token, str) else "webpush")
        path = f"/devices/{segment(device_id)}/push"
        await self._api.call("PUT", path, {"provider": provider, "token": token, "sandbox": sandbox, "clear": clear})

    async def disable_push(self, device_id: str) -> None:
        await self._api.delete(f"/devices/{segment(device_id)}/push")

    async def devices(self) -> list[Device]:
        return [Device.of(device) for device in await self._api.get("/devices")]

    async def remove_device(self, device_id: str) -> None:
        """Ends its session and its tokens."""
        await self._api.delete(f"/devices/{segment(device_id)}")

    async def delete(
        self, password: str | None = None, *, messages: Literal["keep", "remove"] = "keep", code: str | None = None
    ) -> None:
        """Deletes the account, for good. It needs the `password` if it has one, and a second factor's `code`."""
        body = {"password": password, "messages": messages, **({"code": code} if code else {})}
        await self._api.call("DELETE", "/me", body, repeatable=not code)
