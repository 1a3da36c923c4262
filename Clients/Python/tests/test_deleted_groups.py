"""Deleting a group, with real nodes."""

import pytest

from roost_client import ConversationLeft, Message, RoostError

from .cluster import Cluster
from .test_cluster import first, run, sign_in, somebody


def test_only_the_owner_deletes_a_group_and_members_are_told(cluster: Cluster) -> None:
    async def test() -> None:
        async with sign_in(cluster, somebody("ann")) as ann, sign_in(cluster, somebody("bob"), start="all") as bob:
            group = await ann.conversations.create("Tea", [(await bob.account.me()).user_id])
            sent = await ann.send(group.id, "Hello")
            events = bob.events()
            await first(events, Message)
            with pytest.raises(RoostError, match="not_allowed"):
                await bob.conversations.delete(group.id)
            await ann.conversations.delete(group.id)
            while not (await first(events, ConversationLeft)).deleted:
                pass
            settings = await bob.conversations.own(group.id)
            assert settings.deleted and settings.cleared_to >= sent.seq

    run(test())
