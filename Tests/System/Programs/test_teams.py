"""Links, guests, second factors and deleted groups, on three nodes."""

import asyncio
import hashlib
import subprocess
import uuid

import pytest
from company import Company, code_of, exchange, frame, groups_of, outcome, session_of, until_op
from team import PASSWORD, ROOST, User, request, succeed, until
from test_device_links import Link
from test_mcp import Agent, assert_shut_out, attach


@pytest.fixture(scope="module")
def nodes(tmp_path_factory):
    with Company(tmp_path_factory.mktemp("nodes"), 3) as company:
        company.set_up()
        yield company


@pytest.fixture
def acme(nodes):
    yield nodes
    usual = {"registration": "closed", "members_invite": False, "default_groups": [], "require_totp": False}
    nodes.boss.call("PUT", "/team", usual)
    for person in nodes.boss.call("GET", "/team/people")["users"]:
        if person["role"] == "admin" and person["user_id"] != nodes.boss.id:
            nodes.boss.call("PUT", f"/team/people/{person['user_id']}", {"role": "user"})


def reset(acme, link, node=-1):
    return outcome(
        request("POST", acme.urls[node] + "/api/password-reset", {"code": link["code"], "password": PASSWORD})
    )


def enrol(user):
    uri = user.call("POST", "/me/totp", {"password": PASSWORD})["uri"]
    return uri, user.call("PUT", "/me/totp", {"code": code_of(uri)})


def test_each_link_works_once_although_all_nodes_get_it_together(acme):
    old, setup = (succeed("POST", acme.admin + "/team", {}) for _ in range(2))
    assert setup["admins"] == [acme.boss.username]
    assert [acme.register(code)[0] for code in (old["code"], None)] == [404, 403]
    for code in setup["code"], acme.boss.call("POST", "/team/invites", {"max_uses": 1})["code"]:
        assert acme.at_all_nodes(lambda node, code=code: acme.register(code, node)[0]) == [200, 404, 404]
    ann = acme.hire()
    link = acme.boss.call("POST", f"/team/people/{ann.username}/reset-link")
    assert acme.at_all_nodes(lambda node: reset(acme, link, node)) == ["ok", "unknown_link", "unknown_link"]
    until(lambda: ann.attempt("GET", "/me")[0] == 401)
    told = User(acme, ann.username).call("GET", "/me")["reset_link"]
    assert (told["creator_id"], told["used"]) == (acme.boss.id, True)


def test_whoever_takes_an_account_cannot_hide_the_reset_link(acme):
    ann = acme.hire()
    path = f"/team/people/{ann.id}/reset-link"
    assert "reset_links" not in ann.call("GET", "/me")
    assert reset(acme, acme.boss.call("POST", path)) == "ok"
    ann = User(acme, ann.username)
    [notes] = until(lambda: groups_of(ann))
    [note] = ann.messages(notes)
    assert note["content"] == "An admin has made a link to reset your password."
    assert note["meta"] == {"reset_link": {"creator_id": acme.boss.id}}
    ann.call("PUT", f"/conversations/{notes}/me", {"cleared_to": note["seq"]})
    for _ in range(19):
        acme.boss.call("POST", path)
    status, refusal = acme.boss.attempt("POST", path)
    assert (status, refusal["code"]) == (400, "limit_exceeded")
    succeed("POST", f"{acme.admin}/users/{ann.id}/reset-link")
    me = ann.call("GET", "/me")
    expected = [(acme.boss.id, True)] + [(acme.boss.id, False)] * 19 + [(None, False)]
    assert [(each["creator_id"], each["used"]) for each in me["reset_links"]] == expected
    assert me["reset_link"] == me["reset_links"][-1]


def test_links_end_with_the_rights_of_their_maker(acme):
    maker, ann = acme.hire(), acme.hire()
    acme.set(maker, role="admin")
    invite, link = maker.call("POST", "/team/invites"), maker.call("POST", f"/team/people/{ann.id}/reset-link")
    into_group = maker.call("POST", f"/conversations/{maker.group('g')}/invites")["code"]
    acme.set(maker, role="user")
    assert acme.register(invite["code"])[0] == 404
    assert outcome(acme.boss.attempt("POST", f"/team/people/{maker.id}/reset-link")) == "forbidden"
    acme.set(maker, role="admin")
    assert reset(acme, link) == "unknown_link"
    acme.set(maker, disabled=True)
    assert outcome(ann.attempt("POST", f"/invites/{into_group}/join")) == "unknown_invite"
    link = succeed("POST", f"{acme.admin}/users/{ann.id}/reset-link")
    acme.set(ann, role="admin")
    assert reset(acme, link) == "unknown_link"


def test_the_last_admin_stays(acme):
    for change in {"role": "user"}, {"disabled": True}, {"role": "user", "guest": True}:
        assert outcome(acme.boss.attempt("PUT", f"/team/people/{acme.boss.id}", change)) == "last_admin"
    assert outcome(acme.boss.attempt("DELETE", "/me", {"password": PASSWORD})) == "last_admin"


def test_bad_settings_name_their_field_and_change_nothing(acme):
    before, private = acme.boss.call("GET", "/team"), acme.hire().group("private")
    wrong = {
        "name": " ",
        "logo": "javascript:1",
        "registration": "ajar",
        "require_totp": "yes",
        "colour": 1,
        "default_groups": [private],
    }
    for field, value in wrong.items():
        status, error = acme.boss.attempt("PUT", "/team", {"members_invite": True, field: value})
        assert status in (400, 404) and field in error["detail"]
    assert acme.boss.call("PUT", "/team", before) == before


def test_default_groups_are_for_people_and_only_while_their_admin_could_add_them(acme):
    ann = acme.hire()
    own, hers = (
        acme.boss.group("all"),
        ann.call("POST", "/conversations", {"type": "group", "visibility": "open"})["id"],
    )
    acme.boss.call("PUT", "/team", {"default_groups": [own, hers]})
    for bot in False, True:
        succeed("POST", acme.admin + "/users", {"username": f"made{bot}", "password": PASSWORD, "bot": bot})
        succeed("PUT", f"{acme.urls[0]}/api/server/users/put{bot}", {"password": PASSWORD, "bot": bot}, acme.key)
        for name in f"made{bot}", f"put{bot}":
            until(lambda name=name, bot=bot: groups_of(User(acme, name)) == (set() if bot else {own, hers}))
    assert groups_of(acme.hire(guest=True)) == set()
    code = acme.boss.call("POST", "/team/invites", {"conversation_ids": [hers]})["code"]
    ann.call("PUT", f"/conversations/{hers}", {"visibility": "private"})
    late = acme.join(code)
    assert until(lambda: groups_of(late)) == {own}


def test_a_default_group_outlasts_its_admin_and_takes_in_a_former_guest(acme):
    admin, guest = acme.hire(), acme.hire(guest=True)
    acme.set(admin, role="admin")
    group = admin.group("all", acme.boss)
    admin.call("PUT", "/team", {"default_groups": [group]})
    admin.call("POST", f"/conversations/{group}/members", {"action": "remove", "user_ids": [admin.id]})
    acme.set(guest, guest=False)
    assert until(lambda: groups_of(guest)) == {group}


@pytest.mark.parametrize("right", ["none", "manager", "members_add"])
def test_a_default_group_outlasts_a_dismissal_if_another_admin_may_add_to_it(acme, right):
    admin = acme.hire()
    acme.set(admin, role="admin")
    group = admin.group("all", acme.boss)
    admin.call("PUT", "/team", {"default_groups": [group]})
    if right == "manager":
        admin.call("POST", f"/conversations/{group}/members", {"action": "promote", "user_ids": [acme.boss.id]})
    admin.call("PUT", f"/conversations/{group}", {"members_add": right == "members_add"})
    acme.set(admin, role="user")
    lapsed = [each["id"] for each in acme.boss.call("GET", "/team").get("lapsed_default_groups", [])]
    assert lapsed == ([group] if right == "none" else [])


def test_a_deleted_group_comes_back_neither_by_a_link_nor_by_an_import(acme):
    group = acme.boss.group("gone")
    invite = acme.boss.call("POST", "/team/invites", {"guest": True, "conversation_ids": [group]})
    lines = "\n".join(line for line in acme.run("export").splitlines() if group in line and "invite" not in line)
    acme.boss.call("DELETE", f"/conversations/{group}")
    assert acme.register(invite["code"])[0] == 404
    assert invite["id"] not in str(acme.boss.call("GET", "/team/invites"))
    done = subprocess.run([ROOST, "import", "-"], input=lines, cwd=acme.directory, capture_output=True, text=True)
    assert "it was deleted here" in done.stdout + done.stderr


def test_members_see_only_their_own_invites(acme):
    ann, bob = acme.hire(), acme.hire()
    acme.boss.call("PUT", "/team", {"members_invite": True})
    group = ann.group("hers")
    invite = ann.call("POST", "/team/invites", {"conversation_ids": [group]})
    assert bob.call("GET", "/team/invites") == {"invites": []}
    assert outcome(bob.attempt("DELETE", f"/team/invites/{invite['id']}")) == "unknown_invite"
    assert bob.call("POST", f"/invites/{invite['code']}/join")["id"] == group
    acme.boss.call("PUT", "/team", {"members_invite": False})
    assert acme.register(invite["code"])[0] == 404


def test_a_guest_finds_only_the_people_of_their_groups(acme):
    ann, bob = acme.hire(), acme.hire()
    group = acme.boss.group("customer", ann)
    invite = acme.boss.call("POST", "/team/invites", {"guest": True, "conversation_ids": [group]})
    guest = acme.join(invite["code"])
    until(lambda: groups_of(guest))
    assert [each["user_id"] for each in ann.call("GET", f"/conversations/{group}/guests")["users"]] == [guest.id]
    for person, count in (ann, 1), (bob, 0):
        assert [len(guest.call("GET", f"/users?{key}={person.username}")) for key in ("q", "ids")] == [count, count]
        assert guest.attempt("GET", f"/users?username={person.username}")[0] == (200 if count else 404)
        assert len(Agent(guest).use("find_people", query=person.username)["people"]) == count
        agent = Agent(guest, scope="write")
        for name in person.username, person.id:
            assert ("matches nobody" in agent.use("search_messages", query=f"from:{name}")) == (count == 0)
        assert len(agent.use("send_message", conversation=group, text=f"@{person.username}")["mentioned"]) == count
    lobby = bob.call("POST", "/conversations", {"type": "group", "name": "lobby", "visibility": "open"})["id"]
    assert_shut_out(agent, lobby, attach(bob, lobby, {"a.txt": b"secret"}))
    assert "mentioned" not in agent.use("send_message", to_user=bob.id, text=f"@{bob.username}")
    assert outcome(guest.attempt("PUT", f"/blocks/{bob.id}")) == "unknown_user"
    promotion = {"action": "promote", "user_ids": [guest.id]}
    assert outcome(acme.boss.attempt("POST", f"/conversations/{group}/members", promotion)) == "not_allowed"
    exchange(bob, [frame("send", to_user=guest.id, content="hello")])
    sends = [frame("send", to_user=name, content="hi") for name in (bob.id, ann.id, "nobody")]
    assert exchange(guest, sends) == ["accepted", "not_allowed", "not_allowed"]
    acme.boss.call("PUT", "/team", {"registration": "open"})
    acme.boss.call("DELETE", f"/team/invites/{invite['id']}")
    assert [acme.register(code)[0] for code in (invite["code"], None)] == [404, 200]


def test_the_agent_of_a_guest_cannot_tell_a_hidden_account_from_none(acme):
    hidden, guest = acme.hire(), acme.hire(guest=True)
    agent = Agent(guest, scope="write")
    for name in hidden.username, "nobody-at-all":
        guest.call("PUT", "/me", {"name": name})
        until(lambda name=name: agent.use("find_people", query=name)["people"])
        for given in name, f"@{name}":
            assert agent.use("send_message", to_user=given, text="hi")["to_user"]["user_id"] == guest.id


def test_a_refused_send_does_not_let_the_next_one_past_the_check(acme):
    guest, ann = acme.hire(guest=True), acme.hire()
    # Anybody can work out the id of a direct conversation.
    parts = ["2b7d9e8441c65a0f93e856d10fb2c47a", *sorted([guest.id, ann.id])]
    direct = uuid.UUID(bytes=hashlib.sha1(b"".join(uuid.UUID(each).bytes for each in parts)).digest()[:16], version=5)
    sends = [frame("send", conversation_id=str(direct), content="x", **more) for more in ({}, {"to_user": ann.id})]
    assert exchange(guest, sends) == ["not_member", "not_allowed"]


def test_a_lean_session_hears_of_each_change_of_its_own_account(acme):
    ann = acme.hire()

    async def listen():
        async with session_of(ann, "state,lean") as socket:
            await until_op(socket, "caught_up")
            for method in "PUT", "DELETE":
                ann.call(method, f"/blocks/{acme.boss.id}")
                assert (await until_op(socket, "user"))["user"]["user_id"] == ann.id

    asyncio.run(listen())


def test_a_new_guest_loses_roles_invites_and_agents_at_once(acme):
    ann, bob = acme.hire(), acme.hire()
    group, agent = ann.group("hers", bob), Agent(ann)
    code = ann.call("POST", f"/conversations/{group}/invites")["code"]

    def roles():
        return {each["user_id"]: each["role"] for each in ann.call("GET", f"/conversations/{group}")["members"]}

    assert exchange(ann, [frame("send", to_user=bob.id, content="x")], lambda: acme.set(ann, guest=True)) == [
        "not_allowed"
    ]
    assert (roles(), agent.statuses()) == ({ann.id: "member", bob.id: "owner"}, {401})
    bob.call("POST", f"/conversations/{group}/members", {"action": "remove", "user_ids": [bob.id]})
    assert roles() == {ann.id: "member"}
    acme.set(ann, guest=False)
    assert outcome(bob.attempt("POST", f"/invites/{code}/join")) == "unknown_invite"


def test_a_code_works_once_and_outlasts_a_reset(acme):
    ann = acme.hire()
    other = User(acme, ann.username)
    uri, answer = enrol(ann)
    codes = answer["recovery_codes"]
    assert (ann.call("GET", "/me")["totp"], other.attempt("GET", "/me")[0]) == (True, 401)
    assert exchange(ann, [frame("send", to_user=ann.id, content="x")]) == ["accepted"]
    assert outcome(acme.login(ann, password="wrong", code=codes[0])) == "unauthorized"
    for code in code_of(uri, 1), codes[0].upper():
        found = acme.at_all_nodes(lambda node, code=code: outcome(acme.login(ann, node, code=code)))
        assert found == ["ok", "wrong_code", "wrong_code"]
    for method, path in ("DELETE", "/me"), ("POST", "/me/totp"), ("DELETE", "/me/totp"):
        assert outcome(ann.attempt(method, path, {"password": PASSWORD})) == "code_required"
    assert reset(acme, acme.boss.call("POST", f"/team/people/{ann.id}/reset-link")) == "ok"
    assert outcome(acme.login(ann)) == "code_required"
    ann.token = acme.login(ann, code=codes[1])[1]["access_token"]
    succeed("DELETE", f"{acme.admin}/users/{ann.id}/totp")
    assert (outcome(acme.login(ann)), ann.attempt("GET", "/me")[0]) == ("ok", 401)


def test_wrong_codes_without_the_password_do_not_lock_the_owner_out(acme):
    ann = acme.hire()
    codes = enrol(ann)[1]["recovery_codes"]

    def guess_until_refused():
        link = Link(ann)
        link.claim()
        until(lambda: link.approve(code="wrong") == "rate_limited")

    guess_until_refused()
    assert outcome(acme.login(ann, code=codes[0])) == "ok"
    guess_until_refused()
    assert outcome(ann.attempt("DELETE", "/me", {"password": PASSWORD, "code": codes[1]})) == "ok"


def test_a_required_factor_must_be_added_first(acme):
    ann = acme.hire()
    acme.boss.call("PUT", "/team", {"require_totp": True})
    assert outcome(ann.attempt("POST", "/token")) == "totp_required"
    assert ann.call("PUT", "/me/password", {"old": PASSWORD, "new": PASSWORD})["totp_required"]
    ann = User(acme, ann.username)
    for method, path in ("GET", "/conversations"), ("POST", "/token"), ("POST", "/me/tokens"), ("DELETE", "/me"):
        assert outcome(ann.attempt(method, path)) == "totp_required"
    ann.token = enrol(ann)[1]["access_token"]
    assert "totp_required" not in ann.call("POST", "/token")


def test_a_deleted_group_leaves_nothing_on_any_disk(acme):
    ann, bob = acme.hire(), acme.hire()
    group = ann.group("zebrafinch first", bob)
    path = f"/conversations/{group}"
    ann.call("PUT", path, {"name": "zebrafinch", "description": "zebrafinch", "visibility": "open"})
    ticket = bob.call("POST", "/files", {"name": "zebrafinch.txt", "type": "text/plain", "size": 10})
    upload = ticket["upload"]["url"]
    succeed("PUT", upload if "://" in upload else acme.urls[0] + upload, b"zebrafinch", Content_Type="text/plain")
    seq = bob.send(group, "zebrafinch", attachments=[{"file_id": ticket["file_id"]}])
    ann.call("POST", "/reports", {"conversation_id": group, "seq": seq, "reason": "zebrafinch"})
    code, hook = ann.call("POST", path + "/invites")["code"], ann.call("POST", path + "/incoming-hooks", {"name": "ci"})

    def holders():
        return [file for file in acme.directory.glob("n?/**/*") if b"zebrafinch" in read(file)]

    assert holders()
    assert outcome(bob.attempt("DELETE", path)) == "not_allowed"
    ann.call("DELETE", path)
    assert (bob.messages(group), groups_of(bob), bob.call("GET", path + "/me")["deleted"]) == ([], set(), True)
    for method, gone in (
        ("GET", f"/files/{ticket['file_id']}"),
        ("POST", f"/invites/{code}/join"),
        ("POST", path + "/join"),
    ):
        assert bob.attempt(method, gone)[0] == 404
    assert request("POST", hook["url"], {"text": "x"})[0] == 404
    assert request("POST", f"{acme.admin}{path}/members", {"action": "add", "user_ids": [bob.id]})[0] == 404
    assert group not in str(succeed("GET", acme.admin + "/conversations"))
    until(lambda: not holders())


def read(file):
    try:
        return file.read_bytes()
    except (FileNotFoundError, IsADirectoryError):
        return b""


def test_the_audit_names_only_accounts_that_exist(acme):
    ann = acme.hire()
    acme.login(ann, 0, username="my-real-password")
    acme.login(ann, 0, password="wrong")
    acme.set(ann, disabled=True)
    log = acme.directory / "log"
    until(lambda: f"path=/api/team/people/{ann.id} status=200 what=disabled=true" in log.read_text())
    for event in "login", "login_failed":
        assert f"audit event={event} from=127.0.0.1 user={ann.id}" in log.read_text()
    assert "my-real-password" not in log.read_text()
