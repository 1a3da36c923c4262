"""Messages that the cluster sends later, whether or not the user is connected then."""

from collections.abc import AsyncIterator
from dataclasses import dataclass, field
from typing import Literal, Unpack

from .api import Api, segment
from .errors import RoostError
from .extras import Extras, with_extras
from .frames import Frame, Json, repaired
from .ids import new_id
from .records import Attachment, Record


@dataclass(frozen=True, kw_only=True)
class ScheduledMessage(Record):
    id: str
    """The message keeps this id when it is sent."""
    conversation_id: str
    at: float
    state: Literal["waiting", "failed"] = "waiting"
    error: dict[str, str] | None = field(default=None, hash=False)
    """The `code` and `detail` of why it has failed."""
    message: Frame = field(hash=False)
    """The fields of its `send` frame, such as `type`, `content` and `thread`."""

    @property
    def text(self) -> str:
        """The content if it is a text, otherwise ''."""
        content = self.message.get("content")
        return content if isinstance(content, str) else ""

    @property
    def attachments(self) -> list[Attachment]:
        return [Attachment.of(each) for each in self.message.get("attachments", [])]


class Scheduled:
    """These requests raise `already_sent` if it is too late."""

    def __init__(self, api: Api) -> None:
        self._api = api

    async def create(
        self, conversation_id: str, content: Json, *, at: float, id: str | None = None, **extras: Unpack[Extras]
    ) -> ScheduledMessage:
        """`at` is in UNIX seconds by `Roost.now`, from a minute ago to 366 days ahead.

        An `id` (a UUID) makes a retry safe, because it replaces the scheduled message with this id.
        """
        message = with_extras({"type": "text", "content": content}, extras)
        item = ScheduledMessage(id=id or new_id(), conversation_id=conversation_id, at=at, message=message)
        try:
            return await self.update(item)
        except RoostError as error:
            # With a new id, this means that the request was repeated after its first attempt had succeeded.
            if not id and error.code == "already_sent":
                return item
            raise

    async def all(self) -> AsyncIterator[ScheduledMessage]:
        """Earliest first. A cluster that is partly down gives what it can, and then the error `incomplete`."""
        response = await self._api.get("/scheduled")
        for item in response["scheduled"]:
            yield ScheduledMessage.of(item)
        if response.get("incomplete"):
            raise RoostError("incomplete", "a part of the cluster is down; ask again later", retryable=True)

    async def update(
        self, item: ScheduledMessage, *, at: float | None = None, content: Json = None, **extras: Unpack[Extras]
    ) -> ScheduledMessage:
        """Changes what is given and keeps the rest. A failed message waits again, and needs a new `at` for that."""
        message = with_extras(item.message if content is None else _edited(item.message, content), extras)
        body = {"at": item.at if at is None else at, "message": repaired(message)}
        return ScheduledMessage.of(await self._api.call("PUT", _path(item), body))

    async def delete(self, item: ScheduledMessage) -> None:
        await self._api.delete(_path(item))


def _path(item: ScheduledMessage) -> str:
    return f"/conversations/{segment(item.conversation_id)}/scheduled/{segment(item.id)}"


def _edited(message: Frame, content: Json) -> Frame:
    """As in an edit, the preview is removed with its link."""
    preview = message.get("preview")
    has_link = preview and preview["url"].partition("://")[2].removesuffix("/") in str(content)
    return message | {"content": content, "preview": preview if has_link else None}
