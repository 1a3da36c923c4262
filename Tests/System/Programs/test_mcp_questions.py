"""What people ask an agent, and how models and their clients really call tools."""

import json

from company import exchange, frame
from team import succeed, until
from test_mcp import PING, Agent, attach


def texts(*pages):
    return [message["text"] for page in pages for message in page["messages"]]


def pages(agent, tool, place, **arguments):
    """Follows `next_<place>` to the end."""
    found = [agent.use(tool, **arguments)]
    while following := found[-1].get(f"next_{place}"):
        assert f"{place}={following}" in found[-1]["left_out"] and len(found) < 50
        found.append(agent.use(tool, **arguments | {place: following}))
    assert "left_out" not in found[-1]
    return found


def size(result):
    """A token has at least one byte, and the result is sent twice."""
    return 2 * len(json.dumps(result, ensure_ascii=False, separators=(",", ":")).encode())


def test_what_did_i_miss(ann, bob, group):
    root = ann.send(group, "plan")
    bob.send(group, "Анна?", thread=root, mentions=[ann.id])
    bob.send(group, "never mind", thread=root)
    bob.send(ann.group("later", bob), "lunch")
    agent = Agent(ann)
    missed = agent.use("catch_up")
    assert missed["user"] == {"user_id": ann.id, "username": ann.username, "name": "Анна"}
    assert texts(*missed["waiting"]) == ["Анна?", "never mind", "lunch"]
    assert [missed["waiting"][0][key] for key in ("thread", "unread", "mentions")] == [root, 2, 1]
    assert missed["waiting"][0]["root"]["text"] == "plan"
    assert [page["waiting"][0] for page in pages(agent, "catch_up", "cursor", limit=1)] == missed["waiting"]
    row = pages(agent, "list_conversations", "cursor", limit=1)[1]["conversations"][0]
    assert [row[key] for key in ("unread", "unread_in_threads", "mentions_me", "read_seq")] == [0, 2, True, root]
    ann.call("PUT", f"/blocks/{bob.id}")
    for each in agent, Agent(ann, conversation_ids=[group]):
        assert each.use("catch_up")["total_with_mentions"] == 0
    ann.call("POST", "/threads/read", {})
    assert texts(*agent.use("catch_up")["waiting"]) == ["lunch"]


def test_a_long_thread_has_its_root_and_a_way_to_the_rest(ann, bob, group):
    root, replies, agent = ann.send(group, "root"), [str(number) for number in range(60)], Agent(ann)
    seqs = [bob.send(group, text, thread=root) for text in replies]
    newer, older = pages(agent, "read_messages", "before", conversation=group, thread=seqs[7])
    assert (newer["thread"], newer["root"]["text"], len(newer["messages"])) == (root, "root", 50)
    assert texts(older, newer) == ["root", *replies]
    [entry] = agent.use("catch_up")["waiting"]
    assert f"thread={root} and after={entry['read_seq']}" in entry["left_out"]
    forward = pages(agent, "read_messages", "after", conversation=group, thread=root, after=entry["read_seq"], limit=30)
    assert (len(forward), texts(*forward)) == (2, replies)
    assert "thread is not the seq" in agent.use("read_messages", conversation=group, thread=999)


def test_it_sees_votes_reactions_presses_quotes_and_forwards(ann, bob, group):
    poll = ann.send(group, "Lunch?", poll={"options": ["Soup", "寿司"]})
    request = ann.send(group, "Deploy?", buttons={"items": [{"id": "yes", "label": "Approve"}], "once": True})
    bob.send(group, "Agreed", reply_to=request)
    bob.send(group, "I resign", forwarded=True)
    place, agent = {"conversation_id": group, "seq": poll}, Agent(ann)
    exchange(bob, [frame("vote", **place, options=[1]), frame("press", **place | {"seq": request}, button="yes")])
    exchange(ann, [frame("react", **place, emoji=["👍"])])
    voted, pressed, quoting, forwarded = agent.use("read_messages", conversation=group)["messages"]
    assert (voted["poll_options"], voted["poll"]["counts"], voted["reactions"]) == (["Soup", "寿司"], [0, 1], {"👍": 1})
    assert (pressed["buttons"]["pressed"]["button"], pressed["pressed_by"]) == ("yes", "Bob")
    assert quoting["quote"] == {"seq": request, "sender": "Анна", "text": "Deploy?"} and forwarded["forwarded"]
    found = pages(agent, "list_responses", "cursor", conversation=group, seq=poll, limit=1)
    people = {each["name"]: each for page in found for each in page["people"]}
    assert (people["Bob"]["votes"], people["Анна"]["reactions"]) == (["寿司"], ["👍"])


def test_a_quote_shows_nothing_that_its_user_cannot_read(ann, bob, group):
    seq = bob.send(group, "secret")
    bob.send(group, "Agreed", reply_to=seq)
    exchange(bob, [frame("delete", conversation_id=group, seq=seq)])
    quoting = Agent(ann).use("read_messages", conversation=group)["messages"][-1]
    assert quoting["quote"] == {"seq": seq, "unavailable": True}


def test_the_filters_of_a_search(ann, bob, group):
    name, agent = f"Zoë {bob.username[1:]}", Agent(ann)
    bob.call("PUT", "/me", {"name": name})
    bob.send(group, "plan a", mentions=[ann.id])
    ann.send(ann.group("other"), "plan b", poll={"options": ["x", "y"]})
    until(lambda: len(texts(agent.use("search_messages", query="plan"))) == 2)
    time = agent.use("search_messages", query="plan")["messages"][0]["sent_at"]
    for expected, arguments in [
        ("a", {"query": f"from:{bob.username}"}),
        ("a", {"query": f'plan from:"{name}" after:2020-01-01'}),
        ("a", {"from": bob.id, "after": 1_600_000_000}),
        ("a", {"mentions": "True"}),
        ("a", {"query": "plan", "conversation": group}),
        ("a", {"before": time}),
        ("b", {"after": time}),
        ("ba", {"after": time.replace("Z", "+09:00")}),
        ("b", {"has": "poll"}),
        ("b", {"from": "me"}),
    ]:
        assert texts(agent.use("search_messages", **arguments)) == [f"plan {each}" for each in expected], arguments
    for query, refusal in {
        "from:nobody-at-all": "matches nobody",
        "from:me from:bob": "one value",
        "has:cat": "has must be",
        "after:yesterday": "after must be",
        "after:2026-02-30": "after must be",
        "after:2026": "after must be",
        "": "query must have",
    }.items():
        assert refusal in agent.use("search_messages", query=query)
    assert "in: is not a filter" in agent.use("search_messages", query="in:general plan")["note"]


def test_what_is_in_that_log(ann, bob, group):
    log, agent = '障害 "503" 😀\n' * 4_000, Agent(ann)
    place = {"conversation": group, "seq": attach(bob, group, {"a.log": log.encode(), "b.png": b"\x89PNG\0"})}
    parts = pages(agent, "read_file", "offset", **place, file="a.log")
    assert "".join(part["text"] for part in parts) == log and max(map(size, parts)) < 25_000
    assert agent.use("read_file", **place, file=1, offset=1)["text"].startswith("害")
    assert "a.log, b.png" in agent.use("read_file", **place)
    assert "not UTF-8 text" in agent.use("read_file", **place, file="b.png")
    assert "offset must be" in agent.use("read_file", **place, file=1, offset=2**64 - 1)
    exchange(bob, [frame("delete", conversation_id=group, seq=place["seq"])])
    assert "no files" in agent.use("read_file", **place, file=1)


def test_it_says_who_was_mentioned(team, ann, bob):
    name, agent = f"{bob.username} Lee", Agent(ann, scope="write")
    lee = team.user(name)
    group = ann.group("three", bob, lee)
    for text in f"Tell @{name}", f"**@{lee.username}**", f"(@{lee.username})", f"@{lee.username}'s":
        sent = agent.use("send_message", conversation=group, text=text)
        assert sent["mentioned"] == [{"user_id": lee.id, "name": name}]
        assert lee.messages(group)[-1]["mentions"] == [lee.id]
    assert agent.use("send_message", conversation=group, text="@all")["mentioned_everybody"]
    sent = agent.use("send_message", to_user=bob.id, text=f"@Bob, ask @{lee.username}")
    assert sent["mentioned"] == [{"user_id": bob.id, "name": "Bob"}]


def test_the_name_of_an_outsider_mentions_no_member(team, ann, bob, group):
    name, agent = f"{bob.username.title()} Kim", Agent(ann, scope="write")
    assert agent.use("send_message", conversation=group, text=f"@{name} has left")["mentioned"]
    team.user(name)
    until(lambda: agent.use("find_people", query=name)["people"])
    sent = agent.use("send_message", conversation=group, text=f"Tell @{name}")
    assert not sent["mentioned"] and "Only members" in sent["note"]
    others = " ".join(f"@Nobody Number{number}," for number in range(10))
    assert not agent.use("send_message", conversation=group, text=f"{others} and @{name}")["mentioned"]
    assert "Others have such a name" in agent.use("search_messages", **{"from": bob.username})["left_out"]


def test_the_username_of_an_outsider_mentions_no_member(team, ann, bob, group):
    name, agent = f"{bob.username.title()} Park", Agent(ann, scope="write")
    team.user("Somebody Else", username=name)
    until(lambda: agent.use("find_people", query=name)["people"])
    assert not agent.use("send_message", conversation=group, text=f"Tell @{name}")["mentioned"]


def test_it_writes_to_a_person_by_name(team, ann, bob):
    name, agent = f"Ольга {bob.username}", Agent(ann, scope="write")
    olga, _ = team.user(name), team.user(bob.username)
    for given, person in {name: olga, f"@{name.upper()}": olga, f"@{bob.username}": bob, bob.username: bob}.items():
        sent = agent.use("send_message", to_user=given, text=given)
        assert person.messages(sent["conversation"])[-1]["content"] == given
    for unknown in name[:-1], "nobody-at-all":
        assert "see find_people" in agent.use("send_message", to_user=unknown, text="a")
    team.user(name)
    assert "several people" in agent.use("send_message", to_user=name, text="a")


def test_large_messages_come_in_parts_and_nothing_is_lost(ann, bob, group):
    sent, agent = ["LOG " + "障" * 1_300] * 4 + ["LOG " + "障AB" * 7_000], Agent(ann)
    seqs = [bob.send(group, text) for text in sent]
    options = [f"{number}" + "票" * 130 for number in range(12)]
    seqs.append(bob.send(group, "LOG", poll={"options": options}))
    until(lambda: texts(agent.use("search_messages", has="poll")))
    history = pages(agent, "read_messages", "after", conversation=group, after=0)
    search = pages(agent, "search_messages", "cursor", query="log")
    assert [each["seq"] for page in history + search for each in page["messages"]] == seqs + seqs[::-1]
    *whole, long, poll = (each for page in history for each in page["messages"])
    rest = pages(agent, "read_message", "offset", conversation=group, seq=long["seq"], offset=long["next_offset"])
    assert [*(each["text"] for each in whole), "".join(part["text"] for part in [long, *rest])] == sent
    details = pages(agent, "read_message", "offset", conversation=group, seq=poll["seq"], details=True)
    assert "details=true" in poll["left_out"]
    assert json.loads("".join(part["text"] for part in details))["poll_options"] == options
    others = [agent.use("catch_up"), agent.use("catch_up", **{"障" * 9_000: 1})]
    assert max(map(size, history + search + rest + details + others)) < 25_000


def test_loose_and_extra_arguments(team, ann, bob, group):
    seq, agent = [bob.send(group, text) for text in ("one", "two")][-1], Agent(ann, scope="write")
    n8n = {"toolCallId": "call_1", "tool": "read", "sessionId": "s", "action": "sendMessage", "chatInput": "Hello"}
    for before in seq, str(seq), float(seq):
        page = agent.use("read_messages", conversation=group, before=before, after="0", thread="null", limit=999, **n8n)
        assert texts(page) == ["one"]
    for before in 1.5, -1, True, "last", "nan", 1e30, [1]:
        assert "before must be" in agent.use("read_messages", conversation=group, before=before)
    assert "takes only conversation, thread" in agent.use("read_messages", conversation=group, sender="Bob")
    assert "no field action" in agent.use("react", conversation=group, seq=seq, emoji="👍", action="remove")
    agent.use("send_message", conversation=group, text=42, id=7, unknown=None)
    assert bob.messages(group)[-1]["content"] == "42"
    assert texts(agent.call("read_messages", json.dumps({"conversation": group, "limit": 1}))) == ["42"]
    tools = succeed("POST", team.urls[0] + "/mcp", PING | {"method": "tools/list"}, agent.token)["result"]["tools"]
    assert "additionalProperties" not in json.dumps(tools)
