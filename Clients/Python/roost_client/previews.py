"""The card that a message shows for a link."""

from .api import Api
from .errors import RoostError
from .records import Preview


async def preview_of(api: Api, url: str) -> Preview | None:
    try:
        return Preview.of(await api.post("/previews", url=url))
    except RoostError as error:
        if error.status not in (404, 422):
            raise
        return None
