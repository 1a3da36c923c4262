"""A phone that comes for short visits."""

from office import Office
from records import id_of

LIST = "/api/conversations?lean=true"


class Phone:
    """In a visit, it opens a session, brings its list up to date, and opens the group of those who are away."""

    def __init__(self, office: Office, user: str) -> None:
        self._office = office
        self._user = user
        self._state = ""
        self.resets = 0
        """How often it has asked for the list's changes, and got the whole list."""

    async def visit(self) -> None:
        """Asks for the whole list."""
        await self._visit(LIST)

    async def revisit(self, new_messages: int) -> None:
        """Asks for the list's changes. Fails unless the session brings that many messages."""
        received = await self._visit(f"{LIST}&since={self._state}")
        if received != new_messages:
            raise RuntimeError(f"{self._user} has received {received} messages instead of {new_messages}")

    async def _visit(self, list_path: str) -> int:
        """Returns the number of messages that the session has brought."""
        session = await self._office.connect(self._user, "phone")
        page = await self._office.call("GET", list_path, self._user)
        self._state = page["state"]
        self.resets += page.get("reset", False)
        for path in "", "/messages":
            await self._office.call("GET", f"/api/conversations/{id_of('away')}{path}", self._user)
        await session.socket.close()
        return session.frames["message"]
