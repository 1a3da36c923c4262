"""Calls of the HTTP API, at any node."""

import asyncio
import io
import json
from itertools import pairwise
from typing import Any

import aiohttp

from .causes import cause_of
from .errors import NODE_TOO_OLD, PAUSED, RoostError, Unreachable, account_end_in
from .frames import Frame, well_formed
from .nodes import Nodes
from .repeating import is_harmless

TIMEOUT = aiohttp.ClientTimeout(sock_connect=10, sock_read=10)
"""Only silence counts, so that a slow line is not taken for a dead node."""
TRANSFER_TIMEOUT = aiohttp.ClientTimeout(total=3_600, sock_connect=10, sock_read=60)
MOST_PATIENCE = 2.0
HEDGE_AFTER = 3.0
"""A repeatable request also goes to the next node if the first has not begun to answer within this time."""


def new_client() -> aiohttp.ClientSession:
    """Returns a client for requests and WebSockets that follows no redirect from a URL with TLS."""

    async def redirected(_client: object, _context: object, redirect: aiohttp.TraceRequestRedirectParams) -> None:
        if redirect.url.scheme in ("https", "wss"):
            redirect.response.close()
            raise aiohttp.ClientError("it redirects: name the node's own URL")

    tracing = aiohttp.TraceConfig()
    tracing.on_request_redirect.append(redirected)
    return aiohttp.ClientSession(trace_configs=[tracing])


class Http:
    """Any node answers any call. If one cannot, the next one is asked, unless that could do something twice."""

    def __init__(self, nodes: Nodes, client: aiohttp.ClientSession) -> None:
        self._nodes = nodes
        self._client = client

    async def call(
        self,
        method: str,
        path: str,
        body: Frame | None = None,
        *,
        query: dict[str, str] | None = None,
        token: str | None = None,
        repeatable: bool | None = None,
    ) -> Any:
        """Returns the JSON of the answer. `path` is what follows `/api`. By default, the route decides `repeatable`."""
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        options = {"params": _well_formed(query), "json": _well_formed(body), "headers": headers, "timeout": TIMEOUT}
        if repeatable is None:
            repeatable = is_harmless(method, path, body)
        if not repeatable:
            return await self._ask_once(method, f"/api{path}", options)
        return await self._ask_twice(method, f"/api{path}", options)

    async def transfer(
        self, method: str, path: str, data: bytes | None = None, headers: dict[str, str] | None = None
    ) -> bytes:
        """Sends or fetches the bytes of a file. `path` is that of a signed address."""
        options = {"data": data, "headers": headers, "timeout": TRANSFER_TIMEOUT}
        return bytes(await self._ask_twice(method, path, options))

    def complete(self, url: str) -> str:
        """A signed address as it works from here."""
        return self._nodes.complete(url)

    async def _ask_once(self, method: str, path: str, options: dict[str, Any]) -> Any:
        """Passes over nodes that take no connection, because the request cannot have reached those."""
        nodes = self._nodes.for_requests
        for node, following in pairwise(nodes):
            try:
                return await self._ask(node, method, path, options)
            except RoostError as error:
                if _may_pass_elsewhere(error):
                    self._nodes.prefer(following)
                if not isinstance(error.__cause__, aiohttp.ClientConnectorError):
                    raise
        return await self._ask(nodes[-1], method, path, options)

    async def _ask_twice(self, method: str, path: str, options: dict[str, Any]) -> Any:
        try:
            return await self._ask_each(method, path, options)
        except RoostError as error:
            if not _may_pass_elsewhere(error):
                raise
            # No node could do it: perhaps a leader is being elected.
            await asyncio.sleep(min(MOST_PATIENCE, error.retry_after or 0.5))
        return await self._ask_each(method, path, options)

    async def _ask_each(self, method: str, path: str, options: dict[str, Any]) -> Any:
        nodes = self._nodes.for_requests
        for node, spare in pairwise(nodes):
            try:
                return await self._ask_with_spare(node, spare, method, path, options)
            except RoostError as error:
                if not _may_pass_elsewhere(error):
                    raise
        return await self._ask_with_spare(nodes[-1], nodes[0], method, path, options)

    async def _ask_with_spare(self, node: str, spare: str, method: str, path: str, options: dict[str, Any]) -> Any:
        """Asks `spare` as well if `node` stays silent. Files are too large to be sent twice at once."""
        has_begun = asyncio.Event()
        tasks = [first := asyncio.create_task(self._ask(node, method, path, options, has_begun))]
        try:
            await asyncio.wait(tasks, timeout=HEDGE_AFTER)
            if not first.done() and not has_begun.is_set() and path.startswith("/api/"):
                tasks.append(second := asyncio.create_task(self._ask(spare, method, path, options)))
                await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
                if second.done() and not getattr(second.exception(), "retryable", False) and not first.done():
                    return second.result()
            return await first
        finally:
            for task in tasks:
                task.cancel()

    async def _ask(
        self, node: str, method: str, path: str, options: dict[str, Any], has_begun: asyncio.Event | None = None
    ) -> Any:
        if data := options.get("data"):
            # Written in pieces, so that a large file does not hold up the event loop.
            options = options | {"data": io.BytesIO(data)}
        try:
            async with self._client.request(method, node + path, **options) as answer:
                if has_begun:
                    has_begun.set()
                if answer.status < 500:
                    self._nodes.prefer(node)
                if answer.ok:
                    return await (answer.json() if path.startswith("/api/") else answer.read())
                raise await _refusal(answer)
        except (aiohttp.ClientError, TimeoutError, ValueError) as error:
            raise Unreachable(f"{node}: {cause_of(error)}") from error


def _well_formed(value: Frame | None) -> Any:
    """Repairs texts only. A number that became null would remove a setting, so the node has to refuse it."""
    return json.loads(well_formed(json.dumps(value, ensure_ascii=False)))


def _may_pass_elsewhere(error: RoostError) -> bool:
    return error.retryable and error.status not in (403, 429)


async def _refusal(answer: aiohttp.ClientResponse) -> RoostError:
    try:
        problem = await answer.json(content_type=None)
    except ValueError:
        problem = None
    if not isinstance(problem, dict):
        problem = {}
    # Nodes send this header since version 1.5, so an unknown route without it is one that an older node lacks.
    if problem.get("code") == "not_found" and "Cache-Control" not in answer.headers:
        return RoostError(*NODE_TOO_OLD, status=answer.status)
    retry_after = answer.headers.get("Retry-After", "")
    return RoostError(
        problem.get("code", f"http_{answer.status}"),
        problem.get("detail", answer.reason or ""),
        status=answer.status,
        retryable=answer.status >= 500 or answer.status == 429 or problem.get("code") == PAUSED,
        retry_after=float(retry_after) if retry_after.isdecimal() else 0,
        reason=account_end_in(problem) if answer.status == 401 else None,
    )
