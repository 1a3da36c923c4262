"""The kinds of operations: routes, frames, tools and commands. `fixtures.py` explains the names with `$`."""

import re
from collections.abc import Callable
from dataclasses import KW_ONLY, dataclass
from typing import Any

from driver import ADMIN_PATHS, Session, mcp_call
from fixtures import PLACEHOLDER, Fixtures

Action = Callable[[], object]


@dataclass
class Operation:
    what: str
    body: Any = None
    _: KW_ONLY
    by: str = "ann"
    """The fixture whose credential is used, or nothing."""
    case: str = ""
    """Tells the rows of one operation apart."""
    grows: str = ""
    """What the operation reads or returns that is ten times as large in the large team. Without it, nothing is."""
    lingers: bool = False
    """Whether a timer starts further work within a second, which is waited for and counted."""
    like: str = ""
    """The label of an earlier row that reads as much, so that the two should cost about the same."""

    @property
    def name(self) -> str:
        """The name in the product's own list."""
        raise NotImplementedError

    @property
    def label(self) -> str:
        return f"{self.name} ({self.case})" if self.case else self.name

    def prepare(self, fixtures: Fixtures) -> Action:
        """Makes what the operation needs, and returns the part that is measured."""
        raise NotImplementedError


class Route(Operation):
    """`what` is a method and a path, in which `~` is /api/conversations. The admin port gets the node's own token."""

    @property
    def name(self) -> str:
        method, path = self._method_and_path
        port = "admin:" if path.startswith(ADMIN_PATHS) and self.by != "key" else ""
        return f"{method} {port}{PLACEHOLDER.sub('*', path.partition('?')[0])}"

    def prepare(self, fixtures: Fixtures) -> Action:
        method, path = self._method_and_path
        path = fixtures.fill(path)
        body = fixtures.fill(self.body)
        token = fixtures.find(self.by).token if self.by and "admin:" not in self.name else None
        return lambda: fixtures.scene.call(method, path, body, token)

    @property
    def _method_and_path(self) -> list[str]:
        return self.what.replace("~", "/api/conversations").split()


class Connect(Operation):
    """Opens the session of a new device, until it has caught up. `what` is its parameter `start`."""

    name = "GET /api/ws/*"

    def prepare(self, fixtures: Fixtures) -> Action:
        token = fixtures.find(self.by).token
        fixtures.callback(fixtures.scene.request, "DELETE", f"/api/devices/{fixtures.name}", None, token)
        return lambda: fixtures.scene.session(token, fixtures.name, self.what).close()


class Frame(Operation):
    """`what` is the frame's `op`. `by` may also name a session."""

    @property
    def name(self) -> str:
        return f"frame {self.what}"

    def prepare(self, fixtures: Fixtures) -> Action:
        frame = {"op": self.what} | fixtures.fill(self.body or {})
        sender = fixtures.find(self.by)
        session = sender if isinstance(sender, Session) else fixtures.session_of(sender)
        session.drain()
        fixtures.callback(session.drain)
        return lambda: session.exchange(frame)


class Tool(Operation):
    """`what` is a tool of MCP, which Ann's agent calls."""

    @property
    def name(self) -> str:
        return f"tool {self.what}"

    def prepare(self, fixtures: Fixtures) -> Action:
        call = mcp_call("tools/call", name=self.what, arguments=fixtures.fill(self.body or {}))
        token = fixtures.agent.token
        return lambda: fixtures.scene.call("POST", "/mcp", call, token)


class Command(Operation):
    """`what` is the arguments of `roost`."""

    @property
    def name(self) -> str:
        return "roost " + re.split(r" [-$]", self.what)[0]

    def prepare(self, fixtures: Fixtures) -> Action:
        arguments = [str(fixtures.fill(word)) for word in self.what.split()]
        return lambda: fixtures.scene.run(arguments)
