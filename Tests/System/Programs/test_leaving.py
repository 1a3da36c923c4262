"""Removing somebody from the team, and the groups that are left without an owner."""

import os
import re
import signal
import subprocess
import uuid
from urllib.parse import urlsplit

import pytest
from company import Company, assert_becomes, exchange, frame, groups_of, outcome, schedule
from team import PASSWORD, ROOST, Team, User, request, succeed, until

NOTHING = {"groups": 0, "owned": 0, "hooks": 0, "invites": 0, "sign_up_links": 0, "scheduled": 0}


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Company(tmp_path_factory.mktemp("node"), 1) as company:
        company.set_up()
        yield company


@pytest.fixture
def acme(node):
    yield node
    node.boss.call("PUT", "/team", {"default_groups": []})
    for person in node.boss.call("GET", "/team/people")["users"]:
        if person["role"] == "admin" and person["user_id"] != node.boss.id:
            node.boss.call("PUT", f"/team/people/{person['user_id']}", {"role": "user"})


def hire_admin(acme):
    admin = acme.hire()
    acme.set(admin, role="admin")
    return admin


def create(user, *others, **fields):
    wanted = {"type": "group", "name": "plans", "user_ids": [other.id for other in others]}
    return user.call("POST", "/conversations", wanted | fields)["id"]


def equip(user, group):
    """Gives a group's owner a hook, an invite and a scheduled message there. Returns the hook and the invite's code."""
    schedule(user, group, "later")
    hook = user.call("POST", f"/conversations/{group}/incoming-hooks", {"name": "CI"})
    return hook, user.call("POST", f"/conversations/{group}/invites")["code"]


def post_to(acme, hook):
    return request("POST", acme.urls[0] + urlsplit(hook["url"]).path, {"text": "built"})[0]


def last_words(user, group):
    return [each for each in user.messages(group) if "hook_revoked" in (each.get("meta") or {})]


def ownerless(acme):
    return {each["id"]: each for each in acme.boss.call("GET", "/team/ownerless")["conversations"]}


def name_owner(admin, group, owner):
    return outcome(admin.attempt("PUT", f"/team/ownerless/{group}", {"owner": owner}))


def last_event(user, group):
    return user.call("GET", f"/conversations/{group}/messages?events=true")[0]


def test_a_removal_is_announced_and_leaves_messages_and_direct_chats(acme):
    ann, bob = acme.hire(), acme.hire()
    group = create(bob, ann)
    create(ann, bob)
    hook, _ = equip(bob, group)
    direct = create(bob, ann, type="direct")
    bob.send(direct, "goodbye")
    path = f"/team/people/{bob.username}/removal"
    counts = {"groups": 2, "owned": 1, "hooks": 1, "invites": 1, "sign_up_links": 1, "scheduled": 1}
    assert acme.boss.call("GET", path) == succeed("GET", f"{acme.admin}/users/{bob.id}/removal") == counts
    assert acme.boss.attempt("POST", path, {"keep_hook": True})[0] == 400
    assert "removed" not in acme.account(bob)

    for _ in range(2):
        acme.remove(bob)
    assert acme.boss.call("GET", path) == NOTHING
    [listed] = [each for each in acme.boss.call("GET", "/team/people")["users"] if each["user_id"] == bob.id]
    assert [(each["removed"], each["disabled"]) for each in (listed, acme.account(bob))] == [(True, True)] * 2
    assert [each["content"] for each in ann.messages(direct)] == ["goodbye"]
    assert ann.call("GET", f"/conversations/{group}/guests") == {"users": []}
    [note] = last_words(ann, group)
    assert note["content"] == "This hook was revoked, because its creator was removed from the team."
    assert (note["sender_id"], note["silent"]) == (hook["user_id"], True)
    assert note["meta"] == {"hook_revoked": {"creator_id": bob.id}}
    assert succeed("GET", f"{acme.admin}/users/{hook['user_id']}")["disabled"]
    adding = {"action": "add", "user_ids": [bob.id]}
    assert outcome(ann.attempt("POST", f"/conversations/{group}/members", adding)) == "not_allowed"


def test_a_removal_finds_what_somebody_has_left_behind_in_a_former_group(acme):
    ann, bob = acme.hire(), acme.hire()
    group = create(bob, ann)
    hook, _ = equip(bob, group)
    bob.call("POST", f"/conversations/{group}/members", {"action": "remove", "user_ids": [bob.id]})
    path = f"/team/people/{bob.id}/removal"
    assert acme.boss.call("GET", path) == NOTHING | {"hooks": 1, "invites": 1, "sign_up_links": 1, "scheduled": 1}
    acme.remove(bob)
    assert (acme.boss.call("GET", path), post_to(acme, hook)) == (NOTHING, 404)


def test_who_cannot_be_removed(acme):
    ann, gone = acme.hire(), acme.hire()
    hook, _ = equip(ann, create(ann))
    gone.call("DELETE", "/me", {"password": PASSWORD})
    users = acme.boss.id, hook["user_id"], gone.id
    found = [acme.boss.attempt("POST", f"/team/people/{user}/removal") for user in users]
    assert [status for status, _ in found] == [409, 409, 404]
    assert (outcome(found[0]), outcome(found[2]), post_to(acme, hook)) == ("last_admin", "unknown_user", 200)


def test_messages_can_be_removed_after_their_account_was_deleted_without_them(acme):
    ann, bob = acme.hire(), acme.hire()
    group = create(ann, bob)
    bob.send(group, "secret")
    url = f"{acme.admin}/users/{bob.id}?messages="
    succeed("DELETE", url + "keep")
    assert request("DELETE", url + "remove")[0] == 409
    assert_becomes(lambda: request("DELETE", url + "remove")[0], 200)
    assert_becomes(lambda: [each.get("deleted") for each in ann.messages(group)], [True])


def test_the_command_needs_no_team(tmp_path):
    with Team(tmp_path, 1) as team:
        ann = team.user("Ann")
        hook, _ = equip(ann, create(ann, team.user("Bob")))
        words = "users", "remove", "--username", ann.username
        preview = team.run(*words, "--dry-run")
        assert "hook" in preview and ann.attempt("GET", "/me")[0] == 200
        team.run(*words, "--keep-hooks")
        assert_becomes(lambda: succeed("GET", f"{team.admin}/users/{ann.id}/removal"), NOTHING | {"hooks": 1})
        assert post_to(team, hook) == 200
        team.run(*words)
        assert_becomes(lambda: post_to(team, hook), 404)


def test_a_removal_finishes_although_all_nodes_are_killed(tmp_path):
    # With one copy, a frozen node holds the removal up, so the nodes are certain to die in the middle of it.
    with Company(tmp_path, 3, replication=1, partitions=8) as acme:
        acme.set_up()
        ann, bob = acme.hire(), acme.hire()
        admins = {each["id"]: f"http://127.0.0.1:{each['admin_port']}/admin" for each in acme.nodes}
        leaders = {each["id"]: node for node, url in admins.items() for each in succeed("GET", url + "/partitions")}
        needed = {leaders[0], acme.account(bob)["leader"]}
        frozen = min(set(leaders.values()) - needed)
        account = f"{admins[leaders[0]]}/users/{bob.id}"
        things = {}
        places = set()
        while len(places) < len(leaders):
            group = create(bob, ann)
            things[group] = equip(bob, group)
            places.add(succeed("GET", f"{acme.admin}/conversations/{group}")["partition"])

        processes = {each["id"]: acme.pid(index) for index, each in enumerate(acme.nodes)}
        os.kill(processes[frozen], signal.SIGSTOP)
        try:
            assert request("POST", account + "/removal", {}) == (202, {"status": "removing"})
            assert outcome(request("POST", account + "/enable", {})) == "removal_pending"
        finally:
            for process in processes.values():
                os.kill(process, signal.SIGKILL)

        # Nobody repeats the request.
        until(lambda: request("GET", account + "/removal") == (200, NOTHING))
        until(lambda: request("GET", acme.urls[0] + "/api/me", None, acme.boss.token)[0] == 200)
        acme.enable(bob)
        assert groups_of(User(acme, bob.username)) == set()
        for group, (hook, code) in things.items():
            assert acme.roles(group) == {ann.id: "owner"}
            assert (post_to(acme, hook), len(last_words(ann, group))) == (404, 1)
            assert outcome(acme.boss.attempt("POST", f"/invites/{code}/join")) == "unknown_invite"


@pytest.mark.parametrize("change", ["remove", "guest"])
def test_an_admin_inherits_no_private_group_by_their_own_action(acme, change):
    ann, bob = acme.hire(), acme.hire()
    alone, public = create(bob, acme.boss), create(bob, acme.boss, visibility="open")
    shared = create(bob, acme.boss, ann)
    bob.call("POST", f"/conversations/{shared}/members", {"action": "promote", "user_ids": [acme.boss.id]})
    if change == "remove":
        acme.remove(bob)
    else:
        acme.set(bob, guest=True)
        acme.set(bob, guest=False)
    assert [acme.roles(group)[acme.boss.id] for group in (alone, shared, public)] == ["member", "admin", "owner"]
    assert acme.roles(shared)[ann.id] == "owner"
    assert ownerless(acme).keys() & {alone, shared, public} == {alone}
    assert acme.boss.attempt("PUT", f"/conversations/{alone}", {"history": "all"})[0] == 403
    assert name_owner(acme.boss, alone, acme.boss.id) == "forbidden"
    assert name_owner(hire_admin(acme), alone, acme.boss.id) == "ok"


def test_a_list_of_possible_owners_says_when_it_is_cut(acme):
    owner, *members = (acme.hire() for _ in range(102))
    channel = create(owner, *members, type="channel")
    acme.remove(owner)
    cut = acme.boss.call("GET", f"/team/ownerless/{channel}")
    assert len(cut["users"]) == 100 and cut["incomplete"]
    acme.set(members[0], disabled=True)
    assert "incomplete" not in acme.boss.call("GET", f"/team/ownerless/{channel}")
    assert name_owner(acme.boss, channel, members[1].id) == "ok"


def test_who_may_be_named_as_an_owner(acme):
    ann, bob, paused, outsider = (acme.hire() for _ in range(4))
    guest = acme.hire(guest=True)
    channel = create(bob, ann, paused, guest, acme.boss, type="channel")
    assert name_owner(acme.boss, channel, ann.id) == "unknown_conversation"
    acme.set(paused, disabled=True)
    acme.remove(bob)
    assert ownerless(acme)[channel] == {"id": channel, "name": "plans", "type": "channel", "member_count": 4}
    assert [each["user_id"] for each in acme.boss.call("GET", f"/team/ownerless/{channel}")["users"]] == [ann.id]
    for user in bob, paused, outsider, guest:
        assert name_owner(acme.boss, channel, user.id) == "conflict"
    assert name_owner(acme.boss, channel, acme.boss.id) == "forbidden"
    assert name_owner(acme.boss, channel, "nobody-at-all") == "unknown_user"
    assert name_owner(acme.boss, uuid.uuid4(), ann.id) == "unknown_conversation"

    admin = hire_admin(acme)
    assert [name_owner(admin, channel, ann.username) for _ in range(2)] == ["ok", "ok"]
    assert name_owner(admin, channel, acme.boss.id) == "unknown_conversation"
    assert channel not in ownerless(acme) and admin.id not in acme.roles(channel)
    event = last_event(ann, channel)
    assert (event["sender_id"], event["roles"]) == (admin.id, {ann.id: "owner"})
    ann.send(channel, "news")
    line = rf"by={admin.username} .*path=/api/team/ownerless/{channel} status=200 what=owner="
    until(lambda: re.search(line, (acme.directory / "log").read_text()))


def test_an_admin_may_take_over_an_open_channel(acme):
    bob = acme.hire()
    channel = create(bob, acme.boss, type="channel", visibility="open")
    bob.call("DELETE", "/me", {"password": PASSWORD})
    until(lambda: channel in ownerless(acme))
    assert name_owner(acme.boss, channel, acme.boss.id) == "ok"
    assert acme.roles(channel) == {acme.boss.id: "owner"}


def test_a_removal_and_a_named_owner_move_to_another_cluster(tmp_path):
    old, new = tmp_path / "old", tmp_path / "new"
    for directory in old, new:
        directory.mkdir()
    with Company(old, 1) as acme:
        acme.set_up()
        boss, ann, bob = acme.boss, acme.hire(), acme.hire()
        named, unnamed = create(bob, ann, type="channel"), create(bob, boss)
        hook, code = equip(bob, named)
        acme.remove(bob)
        assert name_owner(boss, named, ann.id) == "ok"
        settings = boss.call("PUT", "/team", {"sign_on_needs_invite": True})
        exported = acme.run("export", "--passwords")
    with Company(new, 1) as acme:
        subprocess.run([ROOST, "import", "-"], input=exported, cwd=new, text=True, check=True)
        acme.boss = User(acme, boss.username)
        assert acme.boss.call("GET", "/team") == settings
        assert (acme.account(bob)["removed"], acme.account(bob)["disabled"]) == (True, True)
        assert (acme.roles(named), acme.roles(unnamed)) == ({ann.id: "owner"}, {boss.id: "member"})
        assert ownerless(acme).keys() == {unnamed}
        acme.enable(bob)
        assert "removed" not in acme.account(bob)
        assert (post_to(acme, hook), acme.boss.attempt("POST", f"/invites/{code}/join")[0]) == (404, 404)
        assert groups_of(User(acme, bob.username)) == set()


def test_a_disabled_member_holds_back_no_tick(acme):
    ann, bob, paused = acme.hire(), acme.hire(), acme.hire()
    group = create(ann, bob, paused)
    seq = ann.send(group, "hello")
    exchange(bob, [{"op": "read", "conversation_id": group, "seq": seq}, frame("subscribe", presence=[])])

    def marks():
        return {each["user_id"]: each["read_seq"] for each in ann.call("GET", f"/conversations/{group}")["members"]}

    def ticks(query=""):
        rows = ann.call("GET", "/conversations?lean=true" + query)["conversations"]
        return [(each.get("delivered_to_all"), each.get("read_by_all")) for each in rows]

    until(lambda: marks()[bob.id] == seq)
    assert ticks() == [(None, None)]
    for disabled, expected in (True, [(None, seq)]), (False, [(None, None)]):
        state = ann.call("GET", "/conversations?lean=true")["state"]
        acme.set(paused, disabled=disabled)
        assert_becomes(lambda state=state: ticks(f"&since={state}"), expected)
        assert (ticks(), marks()[paused.id]) == (expected, 0)


def test_a_message_that_only_disabled_members_could_read_gets_no_tick(acme):
    ann, paused = acme.hire(), acme.hire()
    ann.send(create(ann, paused), "hello")
    acme.set(paused, disabled=True)
    [row] = ann.call("GET", "/conversations?lean=true")["conversations"]
    assert not row.keys() & {"delivered_to_all", "read_by_all"}


@pytest.mark.parametrize(
    ("change", "undoing"), [({"role": "user"}, {"role": "admin"}), ({"disabled": True}, {"disabled": False})]
)
def test_a_private_default_group_lapses_without_an_active_admin(acme, change, undoing):
    admin = hire_admin(acme)
    private, public = create(admin), create(admin, visibility="open")
    admin.call("PUT", "/team", {"default_groups": [private, public]})

    def defaults(settings):
        return set(settings["default_groups"]), settings["lapsed_default_groups"]

    acme.set(admin, **change)
    assert defaults(acme.boss.call("GET", "/team")) == ({public}, [{"id": private, "name": "plans"}])
    assert groups_of(acme.hire()) == {public}
    acme.set(admin, **undoing)
    assert defaults(acme.boss.call("GET", "/team")) == ({private, public}, [])
    assert groups_of(acme.hire()) == {private, public}
    acme.set(admin, **change)
    assert defaults(acme.boss.call("PUT", "/team", acme.boss.call("GET", "/team"))) == ({public}, [])


def test_a_new_guest_leaves_only_the_default_groups_and_a_ban_outlasts_their_return(acme):
    lobby, lunch = create(acme.boss), create(acme.boss)
    acme.boss.call("PUT", "/team", {"default_groups": [lobby, lunch]})
    ann = acme.hire()
    project = create(acme.boss, ann)
    for wrong in {}, {"guest": False}, {"disabled": True}:
        assert acme.boss.attempt("PUT", f"/team/people/{ann.id}", wrong | {"leave_default_groups": True})[0] == 400
    assert groups_of(ann) == {lobby, lunch, project}
    acme.set(ann, guest=True, leave_default_groups=True)
    assert groups_of(ann) == {project}
    acme.boss.call("POST", f"/conversations/{lunch}/members", {"action": "ban", "user_ids": [ann.id]})
    acme.set(ann, guest=False)
    assert_becomes(lambda: groups_of(ann), {lobby, project})
