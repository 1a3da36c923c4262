"""Decides which requests may be sent again although a node may have carried them out.

`Clients/vectors/requests.json` has the reason for each route.
"""

import re

from .frames import Frame

_HARMLESS_POSTS = re.compile(
    r"/(login|login/begin|logout|token|server/tokens|settings|qr-code|reports|threads/read|password-reset/preview"
    r"|conversations/[^/]+/(members|join)|invites/[^/]+/join|team/people/[^/]+/removal)"
)
"""A POST is sent once unless it goes to one of these paths."""
_SINGLE_USE = re.compile(r"(PUT|DELETE) /me/(password|totp)|PUT /me/link-codes/[^/]+")
"""Other methods are repeated, except where they use up a code or a password."""


def is_harmless(method: str, path: str, body: Frame | None) -> bool:
    """`path` is what follows `/api`."""
    method = method.upper()
    path = path.partition("?")[0]
    fields = body or {}
    if path in ("/login", "/me") and fields.get("code"):
        return False
    if method != "POST":
        return not _SINGLE_USE.fullmatch(f"{method} {path}")
    if path == "/conversations":
        return bool(fields.get("id")) or fields.get("type") in ("direct", "self")
    if path == "/server/messages":
        return bool(fields.get("id"))
    return bool(_HARMLESS_POSTS.fullmatch(path))
