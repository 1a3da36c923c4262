"""Links that let people into a group or channel."""

from .api import Api, segment
from .records import Conversation, Invite, Listing, Stream


class Invites:
    """The owner and admins create, list and revoke them. Too many wrong codes raise `rate_limited`."""

    def __init__(self, api: Api, node: str, stream: Stream) -> None:
        self._api = api
        self._node = node
        self._stream = stream

    async def create(
        self, conversation_id: str, *, expires_in: int | None = None, max_uses: int | None = None
    ) -> Invite:
        """`expires_in` is in seconds. Only this answer has the `code`, and a `link` to the first node's web chat."""
        limits = {"expires_in": expires_in, "max_uses": max_uses}
        given = {name: limit for name, limit in limits.items() if limit is not None}
        invite = await self._api.post(f"/conversations/{conversation_id}/invites", **given)
        return Invite.of(invite | {"link": f"{self._node}/#invite={invite['code']}"})

    async def all(self, conversation_id: str) -> list[Invite]:
        """Oldest first, without expired ones."""
        answer = await self._api.get(f"/conversations/{conversation_id}/invites")
        return [Invite.of(invite) for invite in answer["invites"]]

    async def revoke(self, conversation_id: str, invite_id: str) -> None:
        await self._api.delete(f"/conversations/{conversation_id}/invites/{segment(invite_id)}")

    async def preview(self, code: str) -> Listing | None:
        """Where a code leads, without using it up. None for a sign-up code, which is for `connect`."""
        conversation = (await self._api.get(f"/invites/{segment(code)}"))["conversation"]
        return Listing.of(conversation) if conversation else None

    async def accept(self, code: str) -> Conversation:
        """Joins, unless the user is a member. Raises `unknown_invite`, or `not_allowed` if the user is banned."""
        return Conversation.of(await self._api.post(f"/invites/{segment(code)}/join")).of_client(self._stream)
