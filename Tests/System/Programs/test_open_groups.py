"""What a team's people and admins may do in open groups that they have not joined, and in closed ones."""

import time
import uuid

import pytest
from company import Company, exchange, frame, groups_of, outcome, read_table
from team import PASSWORD, request, succeed, until
from test_mcp import Agent, attach


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    with Company(tmp_path_factory.mktemp("nodes"), 3) as company:
        company.set_up()
        yield company


@pytest.fixture(scope="module")
def people(team):
    return {
        name: team.hire(guest=name == "guest")
        for name in ("owner", "member", "colleague", "banned", "guest")
    }


class Group:
    """An open group with a poll that has a reply, a reaction, a vote and a pin, and with a file."""

    def __init__(self, people, **rules):
        self.owner = people["owner"]
        self.word = f"w{uuid.uuid4().hex}"
        wanted = {"type": "group", "name": self.word, "user_ids": [people["member"].id]}
        self.id = self.owner.call(
            "POST", "/conversations", wanted | {"visibility": "open", "history": "all"}
        )["id"]
        self.path = f"/conversations/{self.id}"
        self.owner.call(
            "POST",
            self.path + "/members",
            {"action": "ban", "user_ids": [people["banned"].id]},
        )
        self.seq = self.owner.send(self.id, self.word, poll={"options": ["a", "b"]})
        self.owner.send(self.id, "reply", thread=self.seq)
        attach(self.owner, self.id, {"a.txt": b"a"})
        self.file = self.owner.messages(self.id)[-1]["attachments"][0]["file_id"]
        changes = [
            self.frame("react", emoji=["👍"]),
            self.frame("vote", options=[0]),
            self.frame("pin", pinned=True),
        ]
        assert exchange(self.owner, changes) == ["accepted"] * 3
        until(lambda: self.owner.call("GET", f"/search?q={self.word}")["messages"])
        self.change(**rules)

    def change(self, **rules):
        self.owner.call("PUT", self.path, rules)

    def frame(self, op, **fields):
        return frame(op, conversation_id=self.id, seq=self.seq, **fields)

    def shown_to(self, user):
        """Returns for each way to read the group whether it gives the user anything."""
        message = f"{self.path}/messages/{self.seq}"
        queries = (
            "",
            "pinned=true",
            "files=true",
            f"thread={self.seq}",
            "main=true",
            f"seqs={self.seq}",
            "events=true",
        )
        paths = [
            f"{self.path}/messages?{query}"
            for query in (*queries, "pin_changes=true", f"around={self.seq}")
        ]
        paths += [
            f"{message}/reactions",
            f"{message}/votes",
            f"{self.path}/threads/{self.seq}",
        ]
        paths += [f"/files/{self.file}?redirect=false"]
        paths += [
            f"/search?q={self.word}&scope=open",
            f"/search?q={self.word}&conversation_id={self.id}",
        ]
        responses = {path: user.attempt("GET", path) for path in paths}
        shown = {
            path: status == 200
            and bool(body["messages"] if path.startswith("/search") else body)
            for path, (status, body) in responses.items()
        }
        agent = Agent(user)
        found = agent.use("search_messages", query=self.word, open_groups=True)
        shown["an agent's search"] = self.id in str(found)
        shown["an agent's history"] = "reply" in str(
            agent.use("read_messages", conversation=self.id, thread=self.seq)
        )
        user.call("DELETE", f"/me/tokens/{agent.id}")
        return shown


READERS = read_table("""
                     colleague admin banned guest
    open             yes       yes   no     no
    closed           yes       yes   no     no
    without history  no        no    no     no
    private          no        no    no     no
""")
RULES = {
    "open": {},
    "closed": {"closed": True},
    "without history": {"history": "joined"},
    "private": {"visibility": "private"},
}


@pytest.mark.parametrize("kind", READERS)
def test_exactly_those_who_could_read_a_group_by_joining_read_it_without(
    team, people, kind
):
    group = Group(people, **RULES[kind])
    for name, wanted in READERS[kind].items():
        user = (people | {"admin": team.boss})[name]
        shown = group.shown_to(user)
        assert shown == dict.fromkeys(shown, wanted == "yes"), name
        assert group.id not in groups_of(user)


def test_a_reader_leaves_no_trace_and_cannot_write(people):
    group, reader = Group(people), people["colleague"]
    before = group.owner.call("GET", group.path)
    assert reader.call("GET", f"/directory/{group.id}")["readable"]
    assert reader.call("GET", f"/search?q={group.word}")["messages"] == []
    for path in "", "/me", "/members", f"/messages/{group.seq}/receipts":
        assert reader.attempt("GET", group.path + path)[0] in (403, 404), path
    frames = [
        frame("send", conversation_id=group.id, content="x"),
        group.frame("react", emoji=["👍"]),
    ]
    assert exchange(reader, [*frames, group.frame("delete")]) == ["not_member"] * 3
    assert group.owner.call("GET", group.path) == before


def test_an_agent_that_is_limited_to_other_chats_reads_no_open_group(people):
    group, reader = Group(people), people["colleague"]
    agent = Agent(reader, conversation_ids=[reader.group("hers")])
    assert group.word not in str(agent.use("read_messages", conversation=group.id))
    assert group.id not in str(
        agent.use("search_messages", query=group.word, open_groups=True)
    )


def admin_steps(group, people):
    def members(action, name):
        return (
            "POST",
            group.path + "/members",
            {"action": action, "user_ids": [people[name].id]},
        )

    return {
        "rename": ("PUT", group.path, {"name": "renamed"}),
        "see the members": ("GET", group.path + "/members"),
        "add": members("add", "colleague"),
        "silence": members("silence", "member"),
        "remove": members("remove", "colleague"),
        "invite": ("POST", group.path + "/invites", {}),
        "see the webhooks": ("GET", group.path + "/incoming-hooks"),
        "delete a message": ("DELETE", f"/team{group.path}/messages/{group.seq}"),
        "close": ("PUT", group.path, {"closed": True}),
        "reopen": ("PUT", group.path, {"closed": False}),
        "hide the history": ("PUT", group.path, {"history": "joined"}),
        "make it private": ("PUT", group.path, {"visibility": "private"}),
        "remove the owner": members("remove", "owner"),
        "delete it": ("DELETE", group.path),
    }


def test_an_admin_of_the_team_is_an_admin_of_open_groups_only(team, people):
    def allowed(user, group):
        return [
            name
            for name, step in admin_steps(group, people).items()
            if user.attempt(*step)[0] == 200
        ]

    group = Group(people)
    assert (
        allowed(people["colleague"], group)
        == allowed(team.boss, Group(people, visibility="private"))
        == []
    )
    assert allowed(team.boss, group) == list(admin_steps(group, people))[:-4]
    events = group.owner.call("GET", group.path + "/messages?events=true")
    assert [each["sender_id"] for each in events if each.get("name") == "renamed"][
        -1
    ] == team.boss.id
    assert group.id not in groups_of(team.boss)


def test_an_admin_who_has_joined_deletes_in_their_session(team, people):
    group = Group(people)
    team.boss.call("POST", group.path + "/join", {})
    assert exchange(people["member"], [group.frame("delete")]) == ["not_allowed"]
    assert exchange(
        team.boss, [group.frame("edit", content="x"), group.frame("delete")]
    ) == ["not_allowed", "accepted"]


def test_admins_see_the_reports_of_open_groups_only(team, people):
    groups = [Group(people), Group(people, visibility="private")]
    for group in groups:
        people["member"].call(
            "POST",
            "/reports",
            {"conversation_id": group.id, "seq": group.seq, "reason": "secret"},
        )
    [report] = team.boss.call("GET", "/team/reports")["reports"]
    assert (report["conversation_name"], report["message"]["content"]) == (
        groups[0].word,
        groups[0].word,
    )
    closings = [
        team.boss.attempt("DELETE", f"/team/reports/{group.id}/{group.seq}")
        for group in groups
    ]
    assert [status for status, _ in closings] == [200, 404]
    assert succeed("GET", team.admin + "/reports")["count"] == 1


def test_a_closed_group_takes_nothing_new(team, people):
    group, member = Group(people), people["member"]
    own = member.send(group.id, "mine")
    code = group.owner.call("POST", group.path + "/invites", {})["code"]
    hook = group.owner.call("POST", group.path + "/incoming-hooks", {"name": "Alerts"})[
        "url"
    ]
    scheduled = f"{group.path}/scheduled/{uuid.uuid4()}"
    member.call(
        "PUT", scheduled, {"at": time.time() + 86_400, "message": {"content": "later"}}
    )
    group.change(closed=True)
    frames = [
        frame("send", conversation_id=group.id, content="x"),
        group.frame("edit", content="x"),
    ]
    frames += [
        group.frame("react", emoji=[]),
        group.frame("pin", pinned=False),
        group.frame("vote", options=[1]),
    ]
    assert (
        exchange(group.owner, [*frames, group.frame("close_poll")])
        == ["not_allowed"] * 6
    )
    refused = [
        group.owner.attempt("PUT", group.path, {"name": "other"}),
        group.owner.attempt(
            "POST",
            group.path + "/members",
            {"action": "add", "user_ids": [team.boss.id]},
        ),
        member.attempt(
            "PUT", scheduled, {"at": time.time() + 60, "message": {"content": "later"}}
        ),
        team.boss.attempt("POST", group.path + "/join", {}),
        team.boss.attempt("POST", f"/invites/{code}/join", {}),
        member.attempt("PUT", group.path, {"closed": False}),
    ]
    assert [outcome(each) for each in refused] == ["not_allowed"] * 6
    assert request("POST", hook, {"text": "alarm"})[0] == 403
    listed = [
        team.boss.call("GET", f"/directory?q={group.word}&closed={each}")
        for each in ("false", "true")
    ]
    assert [len(page["conversations"]) for page in listed] == [0, 1]
    assert exchange(member, [frame("delete", conversation_id=group.id, seq=own)]) == [
        "accepted"
    ]
    member.call(
        "POST", group.path + "/members", {"action": "remove", "user_ids": [member.id]}
    )
    group.change(closed=False)
    assert "closed" not in group.owner.call("GET", group.path) and group.owner.send(
        group.id, "again"
    )


def test_a_scheduled_message_fails_in_a_closed_group(people):
    group, member = Group(people), people["member"]
    path = f"{group.path}/scheduled/{uuid.uuid4()}"
    member.call("PUT", path, {"at": time.time() + 5, "message": {"content": "later"}})
    group.change(closed=True)

    def errors():
        own = [
            each
            for each in member.call("GET", "/scheduled")["scheduled"]
            if each["conversation_id"] == group.id
        ]
        return [each["error"]["code"] for each in own if each["error"]]

    assert until(errors) == ["group_closed"]


def test_a_leaver_takes_their_messages_only_if_the_team_allows_it(team):
    leaver = team.hire()
    deletion = "DELETE", "/me?messages=remove", {"password": PASSWORD}
    assert team.boss.call("GET", "/team")["members_erase"] is False
    assert leaver.attempt(*deletion)[0] == 403 and leaver.call("GET", "/me")
    team.boss.call("PUT", "/team", {"members_erase": True})
    assert leaver.attempt(*deletion)[0] == 200
    team.boss.call("PUT", "/team", {"members_erase": False})


def test_a_small_private_group_without_a_name_counts_as_a_direct_chat(team, people):
    reader = team.hire()
    reader.call("PUT", "/me", {"notify": "mentions"})
    others = [team.hire().id for _ in range(8)]

    def counted(*members, **fields):
        wanted = {"type": "group", "user_ids": [reader.id, *members], **fields}
        group = people["owner"].call("POST", "/conversations", wanted)["id"]
        people["owner"].send(group, "hello")
        seen = reader.call("GET", f"/conversations/{group}")
        return seen.get("group_chat", False), seen.get("priority_unread", 0)

    assert counted(*others[:7]) == (True, 1)
    assert (
        counted(*others)
        == counted(name="named")
        == counted(visibility="open")
        == (False, 0)
    )
