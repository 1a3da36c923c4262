"""The official client of the Model Context Protocol, and all that an agent's token must not reach."""

import asyncio
import itertools
import json
import re

import httpx2
import pytest
from mcp import Client
from mcp.client.streamable_http import streamable_http_client
from team import PASSWORD, REPOSITORY, Team, request, succeed, until

PING = {"jsonrpc": "2.0", "id": 1, "method": "ping"}
MESSAGE_TOOLS = "read_message", "read_file", "list_responses"


class Agent:
    def __init__(self, user, **wanted):
        made = user.call("POST", "/me/tokens", {"name": "Помощник", **wanted})
        self.id, self.token, self.urls = made["id"], made["token"], user.team.urls

    def use(self, name, **arguments):
        return self.call(name, arguments)

    def call(self, name, arguments):
        """Returns the result of a tool, or the words of its error."""
        call = PING | {"method": "tools/call", "params": {"name": name, "arguments": arguments}}
        result = succeed("POST", self.urls[-1] + "/mcp", call, self.token)["result"]
        return result["content"][0]["text"] if result["isError"] else result["structuredContent"]

    def statuses(self):
        return {request("POST", url + "/mcp", PING, self.token)[0] for url in self.urls}


def attach(user, conversation, files):
    """Sends a message with these files, given as bytes by name, and returns its seq."""
    attachments = []
    for name, data in files.items():
        made = user.call("POST", "/files", {"name": name, "type": "application/octet-stream", "size": len(data)})
        succeed("PUT", made["upload"]["url"], data)
        attachments.append({"file_id": made["file_id"]})
    return user.send(conversation, "attached", attachments=attachments)


@pytest.mark.parametrize("mode", ["auto", "legacy"])
def test_it_finds_a_message_and_replies_in_its_thread_at_another_node(team, ann, bob, group, mode):
    bob.send(group, "Когда релиз?")
    agent, ports = Agent(ann, scope="write"), itertools.cycle(httpx2.URL(url).port for url in team.urls)
    until(lambda: agent.use("search_messages", query="релиз")["messages"])

    async def to_next_node(call):
        call.url = call.url.copy_with(port=next(ports))

    async def work():
        options = {"headers": {"Authorization": f"Bearer {agent.token}"}, "event_hooks": {"request": [to_next_node]}}
        async with (
            httpx2.AsyncClient(timeout=None, **options) as http,
            Client(streamable_http_client(team.urls[0] + "/mcp", http_client=http), mode=mode) as client,
        ):
            assert client.protocol_version == {"auto": "2026-07-28", "legacy": "2025-11-25"}[mode]
            assert len((await client.list_tools()).tools) == 10
            [found] = (await client.call_tool("search_messages", {"query": "релиз"})).structured_content["messages"]
            assert (found["sender"], found["conversation_name"]) == ("Bob", "運用")
            reply = {"conversation": group, "thread": found["seq"], "text": "https://example.org", "id": "once"}
            for _ in range(2):
                assert not (await client.call_tool("send_message", reply)).is_error
            await client.call_tool("react", {"conversation": group, "seq": found["seq"], "emoji": "👀"})

    asyncio.run(work())
    root, reply = bob.messages(group)
    assert (reply["thread"], reply["sender_id"], reply["agent"]) == (root["seq"], ann.id, "Помощник")
    assert root["reactions"] == {"👀": 1} and "preview" not in reply


def test_it_marks_nothing_as_read(ann, bob, group):
    bob.send(group, "one")
    agent = Agent(ann, scope="write")
    assert [each["text"] for each in agent.use("read_messages", conversation=group)["messages"]] == ["one"]
    agent.use("send_message", conversation=group, text=f"@{bob.username}, two", to_user="", id="", thread=0)
    assert bob.messages(group)[1]["mentions"] == [bob.id]
    assert [user.call("GET", f"/conversations/{group}")["unread"] for user in (ann, bob)] == [1, 1]


def test_it_only_reads_by_default(ann, bob, group):
    agent, seq = Agent(ann), bob.send(group, "one")
    assert "may only read" in agent.use("send_message", conversation=group, text="a")
    assert "may only read" in agent.use("react", conversation=group, seq=seq, emoji="👍")
    seq = attach(bob, group, {"a.txt": b"a"})
    for tool in MESSAGE_TOOLS:
        assert isinstance(agent.use(tool, conversation=group, seq=seq), dict)
    assert agent.use("catch_up")["waiting"][0]["unread"] == ann.call("GET", f"/conversations/{group}")["unread"] == 2


def test_no_tool_reaches_another_conversation(ann, bob, group):
    closed = ann.group("salaries", bob)
    seq = [bob.send(closed, "budget secret") for _ in range(2)][-1]
    bob.send(group, "budget public")
    everything, agent = Agent(ann), Agent(ann, scope="write", conversation_ids=[group])
    until(lambda: len(everything.use("search_messages", query="budget")["messages"]) == 3)
    assert [each["text"] for each in agent.use("search_messages", query="budget")["messages"]] == ["budget public"]
    assert [each["id"] for each in agent.use("list_conversations")["conversations"]] == [group]
    for refusal in (
        *(agent.use(tool, conversation=closed, seq=seq) for tool in MESSAGE_TOOLS),
        agent.use("search_messages", conversation=closed, query="budget"),
        agent.use("read_messages", conversation=closed),
        agent.use("read_messages", conversation=closed, thread=seq),
        agent.use("react", conversation=closed, seq=seq, emoji="👍"),
        agent.use("send_message", conversation=closed, text="a"),
        agent.use("send_message", to_user=bob.username, text="a"),
        agent.use("send_message", conversation=group, to_user=bob.id, text="a"),
    ):
        assert "does not open" in refusal
    # A quote or a thread is a seq, which counts only within its own conversation.
    assert "reply_to" in agent.use("send_message", conversation=group, text="a", reply_to=seq)
    assert "secret" not in str(agent.use("read_messages", conversation=group, thread=seq))
    assert len(ann.messages(closed)) == 2
    bob.send(closed, "secret", thread=seq, mentions=[ann.id])
    assert [each.use("catch_up")["total"] for each in (everything, agent)] == [3, 1]
    assert closed not in str([agent.use("catch_up"), agent.use("search_messages", query=f"from:{bob.id}")])


def test_it_reaches_no_more_than_its_user(ann, bob):
    private = bob.group("private")
    bob.send(private, "secret")
    agent = Agent(ann, conversation_ids=[private])
    assert "member" in agent.use("read_messages", conversation=private)
    assert agent.use("search_messages", query="secret") == {"messages": []}
    assert agent.use("list_conversations")["conversations"] == []
    seq = attach(bob, private, {"a.txt": b"secret"})
    for each in agent, Agent(ann):
        assert_shut_out(each, private, seq)


def assert_shut_out(agent, conversation, seq):
    for tool in MESSAGE_TOOLS:
        assert "member" in agent.use(tool, conversation=conversation, seq=seq)
    assert "member" in agent.use("search_messages", conversation=conversation, has="file")
    assert conversation not in [each["conversation"] for each in agent.use("catch_up")["waiting"]]


def test_it_opens_no_other_route_and_nothing_else_opens_its_own(team, ann):
    agent = Agent(ann, scope="write")
    paths = json.loads((REPOSITORY / "Web/reference/openapi.json").read_text())["paths"]
    guarded = 0
    for path, method in itertools.product(paths, ("get", "put", "post", "delete")):
        call = (method.upper(), team.urls[0] + re.sub(r"\{\w+\}", ann.id, path), None if method == "get" else {})
        if method in paths[path] and path != "/mcp" and request(*call)[0] == 401:
            assert request(*call, agent.token)[0] == 401, call
            guarded += 1
    assert guarded > 50
    assert {request("POST", team.urls[0] + "/mcp", PING, token)[0] for token in (None, ann.token, team.key)} == {401}


ENDINGS = {
    "revoked": lambda user, agent: user.call("DELETE", f"/me/tokens/{agent.id}"),
    "signed out": lambda user, _: user.call("POST", "/logout", {"everywhere": True}),
    "new password": lambda user, _: user.call("PUT", "/me/password", {"old": PASSWORD, "new": PASSWORD + "!"}),
    "disabled": lambda user, _: succeed("POST", f"{user.team.admin}/users/{user.id}/disable", {}),
    "deleted": lambda user, _: user.call("DELETE", "/me", {"password": PASSWORD}),
}


@pytest.mark.parametrize("ending", ENDINGS)
def test_it_ends_at_once_at_every_node(ann, ending):
    agent = Agent(ann)
    assert agent.statuses() == {200}
    ENDINGS[ending](ann, agent)
    assert agent.statuses() == {401}


def test_it_expires(ann):
    agent = Agent(ann, expires_in=1)
    until(lambda: agent.statuses() == {401})
    assert ann.call("GET", "/me/tokens") == {"tokens": []}


def test_the_rules_of_the_transport(team, ann):
    url, token = team.urls[0] + "/mcp", Agent(ann).token
    assert request("GET", url, None, token)[0] == 405
    assert request("POST", url, PING, token, Origin="https://other.example")[0] == 403
    assert request("POST", url, {"jsonrpc": "2.0", "method": "notifications/initialized"}, token) == (202, b"")
    assert request("POST", url, b"[" * 100_000, token)[1]["error"]["code"] == -32_700


def test_an_operator_turns_it_off(tmp_path):
    with Team(tmp_path, 1, mcp={"enabled": False}) as team:
        assert team.user("Ann").attempt("POST", "/me/tokens", {"name": "a"})[1]["code"] == "mcp_off"
        assert request("POST", team.urls[0] + "/mcp", PING)[1]["code"] == "mcp_off"
