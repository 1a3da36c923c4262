"""An agent sees who is a guest, and a display name never chooses one."""

import uuid
from urllib.parse import urlsplit

import pytest
from company import Company
from team import succeed, until
from test_mcp import Agent


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    with Company(tmp_path_factory.mktemp("guests"), 1) as company:
        company.set_up()
        yield company


@pytest.fixture
def name():
    return f"Carol X{uuid.uuid4().hex[:8]}"


@pytest.fixture
def guest(team, name):
    guest = team.hire(guest=True)
    guest.call("PUT", "/me", {"name": name})
    return guest


def test_a_guest_is_marked_wherever_an_agent_sees_a_name(team, guest, name):
    member = team.hire()
    group = member.group("Customer", guest)
    agent = Agent(member, scope="write")
    seq = guest.send(group, "offer")
    member.send(group, "thanks", reply_to=seq)
    Agent(guest, scope="write").use("react", conversation=group, seq=seq, emoji="👍")
    first, second = agent.use("read_messages", conversation=group)["messages"][-2:]
    sent = agent.use("send_message", to_user=f"@{guest.username}", text=f"@{guest.username}")
    shown = [
        first,
        second["quote"],
        sent["to_user"],
        *sent["mentioned"],
        *agent.use("list_responses", conversation=group, seq=seq)["people"],
        *until(lambda: agent.use("find_people", query=name)["people"]),
        agent.use("search_messages", **{"from": guest.username})["from"],
    ]
    assert [each.get("guest") for each in shown] == [True] * 7 and "guest" not in second
    assert f"{name} (guest)" in [each["name"] for each in agent.use("list_conversations")["conversations"]]


def test_a_display_name_does_not_choose_a_guest_as_recipient_or_sender(team, guest, name):
    agent = Agent(team.boss, scope="write")
    until(lambda: agent.use("find_people", query=name)["people"])
    assert "matches only a guest" in agent.use("send_message", to_user=name, text="salaries")
    assert "matches only a guest" in agent.use("search_messages", **{"from": name})
    assert guest.call("GET", "/conversations")["conversations"] == []


def test_a_guest_whose_username_is_a_colleagues_name_is_not_chosen_by_it(team, guest):
    agent = Agent(team.boss, scope="write")
    team.hire().call("PUT", "/me", {"name": guest.username})
    until(lambda: len(agent.use("find_people", query=guest.username)["people"]) == 2)
    assert "several people" in agent.use("send_message", to_user=guest.username, text="salaries")


@pytest.mark.parametrize("has_colleague", [False, True])
def test_a_display_name_does_not_mention_a_guest(team, guest, name, has_colleague):
    colleague = team.hire()
    colleague.call("PUT", "/me", {"name": name})
    present = [colleague] if has_colleague else []
    group = team.boss.group("Customer", guest, *present)
    hook = team.boss.call("POST", f"/conversations/{group}/incoming-hooks", {"name": "Alerts"})
    Agent(team.boss, scope="write").use("send_message", conversation=group, text=f"@{name} look")
    succeed("POST", team.urls[0] + urlsplit(hook["url"]).path, {"text": f"@{name} look", "link_names": True})
    mentions = [each.get("mentions", []) for each in team.boss.messages(group)[-2:]]
    assert mentions == [[each.id for each in present]] * 2
