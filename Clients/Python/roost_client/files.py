"""The files that messages carry."""

import asyncio
import mimetypes
from collections.abc import Iterable
from pathlib import Path

from .api import Api, segment
from .errors import RoostError
from .frames import Frame
from .http_calls import Http
from .nodes import file_path
from .records import UPLOAD, Attachment, Preview


class Files:
    """A transfer that a failing node interrupts starts again at another node. Files are held in memory."""

    def __init__(self, api: Api, http: Http) -> None:
        self._api = api
        self._http = http

    async def upload(
        self,
        file: str | Path | bytes,
        *,
        name: str | None = None,
        type: str | None = None,
        width: int | None = None,
        height: int | None = None,
        duration: float | None = None,
        waveform: Iterable[int] | None = None,
    ) -> Attachment:
        """Uploads bytes, or the file at a path. Pass the result in the `attachments` of a message within 24 hours.

        By default `type` follows from the name. With `width` and `height`, apps can reserve the room for a picture.
        A voice note has a `duration` in seconds, and a `waveform` of 1 to 256 numbers from 0 to 1,024.
        """
        data = file if isinstance(file, bytes) else await asyncio.to_thread(Path(file).read_bytes)
        name = name or ("file" if isinstance(file, bytes) else Path(file).name)
        type = type or mimetypes.guess_type(name)[0] or "application/octet-stream"
        description: Frame = {"name": name, "type": type, "size": len(data)}
        if width and height:
            description |= {"width": width, "height": height}
        if duration is not None:
            description["duration"] = round(duration, 3)
        if waveform is not None:
            description["waveform"] = list(waveform)
        ticket = await self._api.post("/files", **description)
        target = ticket["upload"]
        await self._http.transfer(target["method"], file_path(target["url"]), data, target["headers"])
        # The cluster may have cleaned or shortened the name.
        return Attachment.of(description | {"file_id": ticket["file_id"], "name": ticket.get("name", name)})

    async def url(self, attachment: Attachment | Preview) -> str:
        """An address that works without a token for five minutes."""
        if attachment.file_id is None:
            raise RoostError("unknown_file", "this preview has no picture")
        return await self._url(attachment.file_id)

    async def avatar_url(self, avatar: str | None) -> str | None:
        """The same for an `avatar` that is an uploaded photo. None for any other."""
        return await self._url(avatar.removeprefix(UPLOAD)) if avatar and avatar.startswith(UPLOAD) else None

    async def _url(self, file_id: str) -> str:
        answer = await self._api.get(f"/files/{segment(file_id)}", redirect="false")
        return self._http.complete(answer["url"])

    async def download(self, attachment: Attachment | Preview) -> bytes:
        return await self._http.transfer("GET", file_path(await self.url(attachment)))
