"""What can go wrong."""

from typing import Any, Literal, TypeAlias, get_args

AccountEnd: TypeAlias = Literal["disabled", "deleted", "removed", "revoked"]
"""The account is disabled or deleted, the device was removed, or its token was revoked."""

PAUSED = "sign_on_required"
"""The code with which nodes refuse a token that works again once its user has signed on."""

NODE_TOO_OLD = "node_too_old", "this SDK needs Roost 1.5 or later, and the node is older: upgrade the nodes first"
"""The code and the detail of the error for an old node. See rule 2.13 of docs/internals/sdk-behaviour.md."""


def account_end_in(refusal: dict[str, Any]) -> AccountEnd | None:
    """The reason of a node's refusal, if it says that somebody has ended the access. An expired token has none."""
    reason: AccountEnd | None = refusal.get("reason")
    return reason if reason in get_args(AccountEnd) else None


class RoostError(Exception):
    """What went wrong, with a `code` to compare: the server's codes are in docs/reference/client-protocol.md."""

    def __init__(
        self,
        code: str,
        detail: str = "",
        *,
        status: int | None = None,
        retryable: bool = False,
        retry_after: float = 0,
        reason: AccountEnd | None = None,
    ) -> None:
        super().__init__(f"{code}: {detail}" if detail else code)
        self.code = code
        self.detail = detail
        self.status = status
        """The status of an HTTP answer."""
        self.retryable = retryable
        """Whether trying again later may help."""
        self.retry_after = retry_after
        """How many seconds to wait before that, at least."""
        self.reason = reason
        """Set if a token was refused because somebody has ended the access."""


class Unreachable(RoostError):
    """No node has answered."""

    def __init__(self, detail: str) -> None:
        super().__init__("unreachable", detail, retryable=True)


class InvalidJson(RoostError, ValueError, TypeError):
    """A value cannot be written as JSON that nodes accept. It is also what `json.dumps` would raise."""

    def __init__(self, detail: str) -> None:
        super().__init__("invalid_json", detail)


class Disconnected(RoostError):
    """This client is not connected, and does not reconnect by itself."""


class SignedOut(Disconnected):
    """There is no valid token. With a `reason` the store was emptied, but `revoked` keeps unsent messages."""

    def __init__(self, detail: str = "there is no valid token", *, reason: AccountEnd | None = None) -> None:
        super().__init__("signed_out", detail, reason=reason)


class Replaced(Disconnected):
    """Another program has connected as the same device."""

    def __init__(self) -> None:
        super().__init__("replaced", "another program has connected as this device: give each its own store or device")


class Closed(Disconnected):
    """This client was closed."""

    def __init__(self) -> None:
        super().__init__("closed", "this client is closed")
