"""Programs that were written for Slack post into a group."""

import json
import shutil
import subprocess
from pathlib import Path

import apprise
import pytest
from slack_sdk.webhook import WebhookClient
from team import PASSWORD, REPOSITORY, Team, request, succeed, until

OK = (200, b"ok")
GONE = (404, b"no_service")


@pytest.fixture
def hook(ann, group):
    return ann.call("POST", f"/conversations/{group}/incoming-hooks", {"name": "Alerts"})


def test_an_alert_fires_and_resolves(bob, group, hook, tmp_path):
    example = (REPOSITORY / "deploy/prometheus/alertmanager.yml").read_text()
    (tmp_path / "config.yml").write_text(example.replace("10s", "0s").replace("1m", "1s"))
    (tmp_path / "roost-hook-url").write_text(hook["url"] + "\n")
    options = ["--config.file=config.yml", "--storage.path=.", "--web.listen-address=127.0.0.1:19419"]
    program = Path(shutil.which("prometheus-alertmanager")).resolve()
    # Debian's build has its templates in /usr/share, also if it was unpacked elsewhere.
    inside = ["unshare", "-rm", "sh", "-c", 'mount --bind "$0" /usr/share && exec "$@"', program.parents[1] / "share"]
    with subprocess.Popen([*inside, program, *options, "--cluster.listen-address="], cwd=tmp_path) as alertmanager:
        try:
            url = "http://127.0.0.1:19419/api/v2/alerts"
            alert = {"labels": {"alertname": "RoostNodeDown"}, "annotations": {"summary": "node_2 does not answer"}}
            until(lambda: request("POST", url, [alert])[0] == 200)
            until(lambda: bob.messages(group))
            began = succeed("GET", url)[0]["updatedAt"]
            succeed("POST", url, [alert | {"endsAt": began}])
            until(lambda: bob.messages(group)[1:])
        finally:
            alertmanager.kill()
    firing, resolved = bob.messages(group)
    assert "[FIRING:1] RoostNodeDown" in firing["content"] and "node_2 does not answer" in firing["content"]
    assert "[RESOLVED]" in resolved["content"]
    assert (firing["meta"]["color"], resolved["meta"]["color"]) == ("#a30200", "#2eb886")


def test_slack_sdk_and_apprise(bob, group, hook):
    blocks = [
        {"type": "header", "text": {"type": "plain_text", "text": "ビルド 7"}},
        {"type": "section", "fields": [{"type": "mrkdwn", "text": "*Log:* <https://ci.example/7|open>"}]},
    ]
    assert WebhookClient(hook["url"]).send(text="for the notification", blocks=blocks).body == "ok"
    assert apprise.Apprise(hook["url"].replace("http", "mmost", 1).replace("/hooks/", "/")).notify("резервная копия")
    texts = [message["content"] for message in bob.messages(group)]
    assert texts == ["**ビルド 7**\n\n**Log:** [open](https://ci.example/7)", "резервная копия"]


def test_a_sender_forges_nothing(ann, bob, group, hook):
    other = ann.group("other")
    forged = {"as": ann.id, "channel": other, "mentions": ["all"], "buttons": {"items": [{"id": "a", "label": "a"}]}}
    assert request("POST", hook["url"], {"text": "@all", "username": "Анна", **forged}) == OK
    assert request("POST", hook["url"], {"text": "<!here> down"}) == OK
    plain, loud = bob.messages(group)
    assert (plain["sender_id"], plain["type"], plain["meta"]) == (hook["user_id"], "markdown", {"username": "Анна"})
    assert not {"mentions", "buttons"} & set(plain) and loud["mentions"] == ["all"] and not ann.messages(other)
    conversation = bob.call("GET", f"/conversations/{group}")
    assert [conversation[field] for field in ("member_count", "unread", "mentions")] == [2, 2, 1]


def test_names_mention_members_as_in_the_chat(team, ann, bob, group, hook):
    stranger = team.user("Eve")
    shared = [{"is_share": True, "text": f"<!channel> <@{bob.username}>"}]
    cases = [
        ({"text": "@here down", "link_names": "1"}, ["all"]),
        ({"text": "@channel down", "parse": "full"}, ["all"]),
        ({"text": "@here @Bob <@all>", "link_names": 0}, []),
        ({"attachments": [{"text": "*@анна*, `@Bob` @Eve\n&gt; @here"}], "link_names": True}, [ann.id]),
        ({"text": "(@Bob)", "blocks": [{"type": "markdown", "text": "down"}], "link_names": 1.0}, [bob.id]),
        ({"text": f"<@{bob.username}> <@Анна> <@{stranger.username}>"}, sorted([ann.id, bob.id])),
        ({"text": "see", "attachments": shared, "link_names": 1}, []),
    ]
    for body, _ in cases:
        assert request("POST", hook["url"], body) == OK
    assert [sorted(each.get("mentions", [])) for each in bob.messages(group)] == [ids for _, ids in cases]


def test_bad_bodies_get_plain_words(bob, group, hook):
    assert request("POST", hook["url"], b"{") == (400, b"invalid_payload")
    for encoding in ("utf-16", "utf-16-le", "utf-16-be"):
        assert request("POST", hook["url"], '{"text": "a"}'.encode(encoding)) == (400, b"utf16_not_supported")
    assert request("POST", hook["url"], {"text": " ", "blocks": []}) == (400, b"no_text")
    assert request("POST", hook["url"][:-6] + "AAAAAA", {"text": "a"}) == GONE
    assert not bob.messages(group)


def test_a_long_text_is_split_and_repeated_once(bob, group, hook):
    body = {"text": "<!here> " + "ж" * 70_000, "username": "n" * 81}
    for _ in range(2):
        assert request("POST", hook["url"], json.dumps(body, ensure_ascii=False).encode(), Idempotency_Key="1") == OK
    parts = bob.messages(group)
    assert "".join(part["content"] for part in parts) == "@all " + "ж" * 70_000
    assert [part.get("mentions") for part in parts] == [["all"], None, None]
    assert [part["meta"] for part in parts] == [{"username": "n" * 79 + "…"}] * 3


def test_what_cannot_be_posted_whole_is_refused(bob, group, hook):
    # Each control character takes six bytes in a message.
    assert request("POST", hook["url"], b'{"text":"%b"}' % (b"\x01" * 200_000)) == (413, b"too_large")
    names = {"text": "@nobody " * 500 + "@Bob", "link_names": True}
    assert request("POST", hook["url"], names) == (400, b"too_many_mentions")
    assert not bob.messages(group)


def test_a_repeated_delivery_is_one_message_at_any_node(team, bob, group, hook):
    for url in team.urls:
        assert request("POST", hook["url"].replace(team.urls[0], url), {"text": "a"}, X_Gitea_Delivery="7") == OK
    assert request("POST", hook["url"], {"text": "b"}, X_Gitea_Delivery="7") == (409, b"id_reused")
    assert len(bob.messages(group)) == 1


def test_it_ends_with_its_makers_account(ann, bob, group, hook):
    path = f"/conversations/{group}/incoming-hooks"
    ann.call("DELETE", "/me", {"password": PASSWORD})
    until(lambda: bob.attempt("GET", path) == (200, {"hooks": []}))
    assert request("POST", hook["url"], {"text": "a"}) == GONE


def test_a_silenced_hook_is_refused(ann, group, hook):
    ann.call("POST", f"/conversations/{group}/members", {"action": "silence", "user_ids": [hook["user_id"]]})
    assert request("POST", hook["url"], {"text": "a"}) == (403, b"not_allowed")


def test_it_outlasts_its_makers_membership_until_it_is_ended(team, ann, bob, group, hook):
    path = f"/conversations/{group}/incoming-hooks"
    calls = [("GET", path), ("POST", path, {"name": "a"}), ("DELETE", f"{path}/{hook['id']}")]
    assert [bob.attempt(*call)[0] for call in calls] == [403] * 3
    ann.call("POST", f"/conversations/{group}/members", {"action": "remove", "user_ids": [ann.id]})
    until(lambda: bob.attempt("GET", path)[0] == 200)
    assert request("POST", hook["url"], {"text": "a"}) == OK
    url = hook.pop("url")
    assert bob.call("GET", path)["hooks"] == [hook] and hook in succeed("GET", team.admin + "/incoming-hooks")["hooks"]
    succeed("DELETE", f"{team.admin}{path}/{hook['id']}")
    assert request("POST", url, {"text": "a"}) == GONE
    assert url.rpartition("/")[2] not in (team.directory / "log").read_text()


def test_a_flood_gets_503_and_leaves_others_alone(tmp_path):
    with Team(tmp_path, 1, limits={"calls_per_second_user": 2}) as team:
        ann = team.user("Ann")
        path = f"/conversations/{ann.group('ops')}/incoming-hooks"
        loud, calm = (ann.call("POST", path, {"name": name})["url"] for name in "ab")
        answers = (request("POST", loud, {"text": "a" * 100_000}) for _ in range(50))
        assert next(answer for answer in answers if answer != OK) == (503, b"rate_limited")
        assert request("POST", calm, {"text": "a"}) == OK
