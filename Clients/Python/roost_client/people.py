"""Other users."""

from collections.abc import AsyncIterator, Iterable

from .api import Api, segment
from .records import LastOnline, Message, User


class People:
    """Wherever a user is named, an id or a username will do."""

    def __init__(self, api: Api) -> None:
        self._api = api

    async def get(self, users: Iterable[str]) -> list[User]:
        """Up to 100 users. Those that do not exist are left out."""
        return [User.of(user) for user in await self._api.get("/users", ids=",".join(users))]

    async def find(self, name: str) -> list[User]:
        """By a part of a name, or `@username`. docs/reference/users.md says what matches."""
        return [User.of(user) for user in await self._api.get("/users", q=name)]

    async def all(self) -> AsyncIterator[User]:
        """Everybody who can be found, by name. Raises `people_off` unless the cluster has `auth.list_people`."""
        async for user in self._api.pages("/people", "users", limit=100):
            yield User.of(user)

    async def last_online(self, user_id: str) -> LastOnline:
        (entry, *_) = await self._api.get(f"/presence/{segment(user_id)}")
        return LastOnline.of(entry)

    async def block(self, user: str) -> None:
        """Their direct messages do not arrive any more, and they cannot add this user to groups."""
        await self._api.put(f"/blocks/{segment(user)}")

    async def unblock(self, user: str) -> None:
        await self._api.delete(f"/blocks/{segment(user)}")

    async def blocked(self) -> list[User]:
        return [User.of(user) for user in await self._api.get("/blocks")]

    async def report(self, message: Message, reason: str = "") -> None:
        """Tells the operators about a message."""
        await self._api.post("/reports", conversation_id=message.conversation_id, seq=message.seq, reason=reason)
