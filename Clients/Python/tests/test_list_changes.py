"""The changes of the list of conversations."""

from typing import Any
from unittest.mock import AsyncMock, Mock, patch

from roost_client.conversations import Conversations

from .cluster import Cluster
from .test_cluster import run, sign_in, somebody


def test_one_call_tells_what_has_happened_meanwhile(cluster: Cluster) -> None:
    async def test() -> None:
        username = somebody("bob")
        async with sign_in(cluster, somebody("ann")) as ann, sign_in(cluster, username) as bob:
            await bob.account.me()
            tea, old, gone, _ = [await ann.conversations.create(name, [username]) for name in "abcd"]
            whole = await bob.conversations.changes()
            assert (len(whole.conversations), whole.reset) == (4, True)

            await ann.send(tea.id, "hi")
            await ann.conversations.update(old.id, name="Новое")
            await ann.conversations.change_members(gone.id, "remove", username)
            with patch.object(bob.api, "get", wraps=bob.api.get) as get:
                changes = await bob.conversations.changes(whole.state)
            assert [each.args for each in get.call_args_list].count(("/conversations",)) == 1
            assert {(each.name, each.unread) for each in changes.conversations} == {("a", 1), ("Новое", 0)}
            assert (changes.removed, changes.reset) == ([gone.id], False)

            anew = await bob.conversations.changes("garbage")
            assert (len(anew.conversations), anew.reset) == (3, True)

    run(test())


def test_a_lean_list_has_only_the_members_that_name_a_row(cluster: Cluster) -> None:
    async def test() -> None:
        hers, his = somebody("ann"), somebody("bob")
        async with sign_in(cluster, hers) as ann, sign_in(cluster, his, lean=True, backlog=10) as bob:
            await bob.account.me()
            await ann.conversations.create("Чай", [his])
            await ann.conversations.direct(his)
            for rows in (await bob.conversations.changes()).conversations, [c async for c in bob.conversations.all()]:
                members = {row.type: {each.username for each in row.members} for row in rows}
                assert members == {"group": {his}, "direct": {hers, his}}

    run(test())


def test_all_pages_after_a_reset_are_the_whole_list() -> None:
    async def test() -> None:
        pages: list[dict[str, Any]] = [
            {"conversations": [{"id": "a", "type": "group"}], "next_cursor": "on", "state": "s", "reset": True},
            {"conversations": [{"id": "b", "type": "group"}], "next_cursor": None},
        ]
        changes = await Conversations(Mock(get=AsyncMock(side_effect=pages)), Mock(), Mock()).changes("old")
        assert ([each.id for each in changes.conversations], changes.reset, changes.state) == (["a", "b"], True, "s")

    run(test())
