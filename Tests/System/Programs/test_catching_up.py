"""What a user finds after a holiday: chats that they have marked as unread, archived ones, and colleagues who left."""

import pytest
from company import Company, assert_becomes, exchange, outcome


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    with Company(tmp_path_factory.mktemp("nodes"), 3) as company:
        company.set_up()
        yield company


def own(user, conversation):
    return user.call("GET", f"/conversations/{conversation}")


def set_own(user, conversation, **settings):
    return user.attempt("PUT", f"/conversations/{conversation}/me", settings)


def test_a_mark_as_unread_lasts_until_the_next_reading(team):
    ann, bob, cem = team.hire(), team.hire(), team.hire()
    group = ann.group("Plans", bob, cem)
    first, last = (ann.send(group, text) for text in ("one", "two"))
    read = {"op": "read", "conversation_id": group, "seq": last}
    exchange(bob, [read])
    assert_becomes(lambda: own(bob, group)["read_seq"], last)

    # Bob's read mark is still among those that the leader commits, but it was made before this mark.
    set_own(bob, group, unread_from=first)
    later = cem.send(group, "three")
    exchange(ann, [read | {"seq": later}])
    assert_becomes(lambda: own(ann, group)["read_seq"], later)
    assert own(bob, group)["unread_from"] == first

    for end in (
        lambda: exchange(bob, [read]),
        lambda: set_own(bob, group, unread_from=None),
        lambda: bob.send(group, "four"),
    ):
        set_own(bob, group, unread_from=first)
        marked = own(bob, group)
        assert (marked["unread_from"], marked["unread"]) == (first, 1)
        assert marked["read_seq"] == last
        assert "unread_from" not in own(ann, group)
        end()
        assert_becomes(lambda: own(bob, group).get("unread_from"), None)

    for wrong in (0, 999, "1"):
        assert "invalid_field" in outcome(set_own(bob, group, unread_from=wrong))


def test_a_message_brings_back_an_archived_direct_chat_unless_it_is_muted(team):
    ann, bob, cem = team.hire(), team.hire(), team.hire()
    plain, muted = (
        user.call("POST", "/conversations", {"type": "direct", "user_ids": [bob.id]})[
            "id"
        ]
        for user in (ann, cem)
    )
    group = ann.group("Plans", bob)
    for user, conversation in ((cem, muted), (ann, group), (ann, plain)):
        user.send(conversation, "before")
        set_own(bob, conversation, archived=True)
    set_own(bob, muted, muted_until=4_102_444_800)
    set_own(ann, plain, archived=True)
    for user, conversation in ((cem, muted), (ann, group), (ann, plain)):
        user.send(conversation, "after")
    assert_becomes(lambda: own(bob, plain)["archived"], False)
    assert own(bob, muted)["archived"] and own(bob, group)["archived"]
    assert own(ann, plain)["archived"]


def test_colleagues_can_tell_a_removed_person_from_a_disabled_one(team):
    ann, leaver, paused = team.hire(), team.hire(), team.hire()
    team.set(paused, disabled=True)
    team.remove(leaver)
    removed = [
        ann.call("GET", f"/users?ids={each.id}")[0].get("removed")
        for each in (leaver, paused)
    ]
    assert removed == [True, None]
