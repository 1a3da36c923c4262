"""Notification levels and scheduled messages."""

import pytest

from roost_client import Button, Buttons, ConversationChanged, Message, Poll, Preview, RoostError

from .cluster import Cluster
from .test_cluster import first, run, sign_in, somebody
from .test_joining import every


def test_the_badge_follows_both_levels(cluster: Cluster) -> None:
    async def test() -> None:
        async with sign_in(cluster, somebody("ann")) as ann, sign_in(cluster, somebody("bob")) as bob:
            me = await bob.account.update(notify="mentions")
            group, direct = (
                await ann.conversations.create("Чай", [me.user_id]),
                await ann.conversations.direct(me.user_id),
            )
            await ann.send(direct.id, "direct")
            await ann.send(group.id, "plain")
            await ann.send(group.id, "@bob", mentions=[me.user_id])
            assert await bob.badge() == 2
            assert (await bob.conversations.update_own(group.id, notify="all")).badge(me.notify) == 2
            muted = await bob.conversations.update_own(group.id, notify=None, muted_until=bob.now() + 3600)
            assert (muted.notify, muted.badge(me.notify), await bob.badge()) == (None, 1, 1)

    run(test())


def test_a_change_keeps_the_rest_of_a_scheduled_message(cluster: Cluster) -> None:
    async def test() -> None:
        async with sign_in(cluster, somebody("ann")) as ann:
            group, events = await ann.conversations.create("Чай", []), ann.events()
            root, file = await ann.send(group.id, "root"), await ann.files.upload(b"tea", name="お茶.txt")
            later, preview = ann.now() + 3600, Preview(url="https://tea.example/", title="Tea")
            buttons = Buttons([Button("はい", "yes")])
            item = await ann.scheduled.create(
                group.id, preview.url, at=later, thread=root.seq, attachments=[file], preview=preview, buttons=buttons
            )
            poll = await ann.scheduled.create(group.id, "Where?", at=later + 1, poll=Poll(["Lake", "Hills"]))
            assert [await ann.scheduled.update(each) for each in (item, poll)] == [item, poll]
            while (
                not (counts := (await first(events, ConversationChanged)).conversation.scheduled) or counts.waiting < 2
            ):
                pass
            await ann.scheduled.delete(poll)
            assert await every(ann.scheduled.all()) == [item] and item.attachments == [file]

            await ann.scheduled.update(item, at=ann.now(), content="お茶")
            while (sent := await first(events, Message)).id != item.id:
                pass
            assert (sent.scheduled, sent.text, sent.thread, sent.preview) == (True, "お茶", root.seq, None)
            assert (sent.attachments, sent.buttons) == ([file], buttons)
            with pytest.raises(RoostError, match="already_sent"):
                await ann.scheduled.delete(item)

    run(test())
