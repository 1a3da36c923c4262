"""The card that a message shows for a link."""

import re

from .api import Api
from .errors import RoostError
from .frames import Json
from .records import Preview


async def preview_of(api: Api, url: str) -> Preview | None:
    try:
        return Preview.of(await api.post("/previews", url=url))
    except RoostError as error:
        # Nodes before version 1.2 answer with 404 too.
        if error.status not in (404, 422):
            raise
        return None


def kept_preview(preview: Preview | None, content: Json) -> Preview | None:
    """The preview if it stays when its message is given this content.

    Nodes keep it while the text has its link, and not only a longer one. The scheme and a last slash may differ.
    """
    text = content.get("text") if isinstance(content, dict) else content
    if preview is None or not isinstance(text, str):
        return None
    link = preview.url.partition("//")[2].removesuffix("/")
    for found in re.finditer(rf"(://)?{re.escape(link)}[./?#&=:%+~_@(,-]*", text):
        before, after = text[max(0, found.start() - 1) : found.start()], text[found.end() : found.end() + 1]
        begins = found[1] or not (_is_part_of_word(before) or before in (".", "/", "@", "-"))
        if begins and not _is_part_of_word(after):
            return preview
    return None


def _is_part_of_word(character: str) -> bool:
    """Scripts without capitals, such as Japanese, are written right up to a link."""
    return character.islower() or character.isupper() or (character.isascii() and character.isdigit())
