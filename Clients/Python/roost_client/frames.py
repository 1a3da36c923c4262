"""The JSON objects that clients and nodes exchange."""

import json
import math
import sys
from typing import Any, TypeAlias

from .errors import InvalidJson, RoostError

Json: TypeAlias = bool | int | float | str | list[Any] | dict[str, Any] | None
"""Anything that JSON can express."""

Frame: TypeAlias = dict[str, Any]
"""A frame of the WebSocket. docs/reference/sessions.md describes them."""

MAX_FRAME = 65_536
"""Bytes, unless the `welcome` allows even less. A node closes the session if a frame is longer."""
MAX_DEPTH = 64
MAX_NUMBER = 255
"""Characters."""


def encode(value: Json) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"), allow_nan=False)


def check_size(frame: Frame, max_bytes: int = MAX_FRAME) -> int:
    """Returns the bytes of a repaired frame, or raises `too_large`."""
    size = len(encode(frame).encode())
    if size > max_bytes:
        raise too_large(max_bytes)
    return size


def too_large(max_bytes: int) -> RoostError:
    return RoostError("too_large", f"a frame may have {max_bytes} bytes: send less at once, or send a file")


def well_formed(text: str) -> str:
    """Half of a surrogate pair, which UTF-8 cannot express, becomes U+FFFD."""
    return text.encode("utf-16", "surrogatepass").decode("utf-16", "replace")


def repaired(value: Any, depth: int = 0) -> Any:
    """A copy that a node can read. Raises `InvalidJson` if there is none."""
    match value:
        case None:
            return None
        case str():
            return well_formed(value)
        case float():
            return value if math.isfinite(value) else None
        case int() if -(10 ** (MAX_NUMBER - 1)) < value < 10**MAX_NUMBER:
            return value
        case int():
            return float(value) if abs(value) <= sys.float_info.max else None
        case dict() | list() | tuple() if depth >= MAX_DEPTH:
            raise InvalidJson(f"a value contains itself, or has more than {MAX_DEPTH} levels: flatten it")
        case dict():
            return {_key(key): repaired(each, depth + 1) for key, each in value.items()}
        case list() | tuple():
            return [repaired(each, depth + 1) for each in value]
    raise InvalidJson(f"JSON has no {type(value).__name__}: convert it to a text, a number, a list or a dict")


def _key(key: Any) -> str:
    if isinstance(key, tuple):
        raise InvalidJson("a tuple is no key in JSON: convert it to a text")
    return well_formed(key) if isinstance(key, str) else encode(repaired(key))
