"""Calls of the HTTP API as the signed-in user."""

from collections.abc import AsyncIterator, Callable
from typing import Any
from urllib.parse import quote

from .errors import RoostError
from .frames import Frame, Json, well_formed
from .http_calls import Http
from .sign_in import SignIn


class Api:
    """Makes any call of docs/reference/http-api.md, also those for which this library has no method."""

    def __init__(
        self,
        http: Http,
        sign_in: SignIn,
        on_seq: Callable[[str, int], None] = lambda *_: None,
        on_fetched: Callable[[object], None] = lambda _: None,
    ) -> None:
        self._on_seq = on_seq
        self._on_fetched = on_fetched
        self._http = http
        self._sign_in = sign_in

    async def get(self, path: str, **query: str | int | float | None) -> Any:
        """`path` is what follows `/api`. Arguments that are None are left out."""
        return await self.call(
            "GET", path, query={key: str(value) for key, value in query.items() if value is not None}
        )

    async def put(self, path: str, **body: Json) -> Any:
        return await self.call("PUT", path, body)

    async def post(self, path: str, **body: Json) -> Any:
        return await self.call("POST", path, body)

    async def delete(self, path: str) -> Any:
        return await self.call("DELETE", path)

    async def call(
        self,
        method: str,
        path: str,
        body: Frame | None = None,
        *,
        query: dict[str, str] | None = None,
        repeatable: bool | None = None,
    ) -> Any:
        """A request that is not `repeatable` reaches one node only, even if that node does not respond.

        By default, a request is repeated only if that is known to be harmless.
        """
        answer = await self._call(method, path, body, query, repeatable)
        if path.startswith("/conversations"):
            self._note_seqs(answer)
            self._on_fetched(answer)
        return answer

    def _note_seqs(self, answer: object) -> None:
        """What the application has loaded counts as seen when it writes its next message."""
        match answer:
            case {"id": str(id), "last_seq": int(seq)} | {"conversation_id": str(id), "seq": int(seq)}:
                self._on_seq(id, seq)
            case {"conversations": list(items)} | list(items):
                for item in items:
                    self._note_seqs(item)

    async def _call(
        self, method: str, path: str, body: Frame | None, query: dict[str, str] | None, repeatable: bool | None
    ) -> Any:
        async def ask(token: str) -> Any:
            try:
                return await self._http.call(method, path, body, query=query, token=token, repeatable=repeatable)
            except RoostError as error:
                if error.reason in ("disabled", "deleted"):
                    raise self._sign_in.end(error.reason) from error
                raise

        token = await self._sign_in.token()
        try:
            return await ask(token)
        except RoostError as error:
            if error.status != 401:
                raise
            reason = error.reason
        return await ask(await self._sign_in.token(token, reason))

    async def pages(
        self, path: str, items: str, *, cursor: str = "cursor", **query: str | int | None
    ) -> AsyncIterator[Frame]:
        """What a list with `next_cursor` contains, from all of its pages.

        If a page was `incomplete`, this raises after the last item.
        """
        following: str | None = None
        is_whole = True
        while True:
            page = await self.get(path, **query, **{cursor: following})
            is_whole = is_whole and not page.get("incomplete")
            for item in with_profiles(page)[items]:
                yield item
            following = page["next_cursor"]
            if following is None:
                break
        if not is_whole:
            raise RoostError("incomplete", "a part of the cluster is down; ask again later", retryable=True)


def with_profiles(page: Frame) -> Frame:
    """A lean list has its people apart. This puts them back into the rows."""
    if "conversations" in page and "people" in page:
        people = {person["user_id"]: person for person in page["people"]}
        for member in (member for row in page["conversations"] for member in row["members"]):
            member.update(people.get(member["user_id"], {"username": ""}))
    return page


def segment(text: str) -> str:
    """An id or a name as a part of a path."""
    return quote(well_formed(text), safe="")
