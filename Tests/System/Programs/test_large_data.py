"""The largest records and long lists, on their way out of one cluster and into another."""

import json
import time
import uuid

from team import Team, User, succeed, until

LARGEST_CONTENT = 2_097_152
GENEROUS = {
    "max_content": LARGEST_CONTENT,
    "max_frame": LARGEST_CONTENT,
    "max_http_body": 16_777_216,
}
UNLIMITED_RATES = {"bytes_per_second_user": 0, "calls_per_second_user": 0}


def import_records(team, records, *options):
    (team.directory / "records.jsonl").write_text("\n".join(map(json.dumps, records)))
    team.run("import", "records.jsonl", *options)


def group_records(name, usernames, **fields):
    group = str(uuid.uuid4())
    members = [{"record": "member", "conversation_id": group, "user_id": each} for each in usernames]
    return group, [
        {
            "record": "conversation",
            "id": group,
            "type": "group",
            "name": name,
            **fields,
        },
        *members,
    ]


def message_record(group, sender, content, **fields):
    message = {
        "record": "message",
        "conversation_id": group,
        "id": str(uuid.uuid4()),
        "sender_id": sender,
        "seq": 1,
    }
    return message | {"content": content, "sent_at": 1_500_000_000, **fields}


def nested(depth):
    return [nested(depth - 1)] if depth else "deep"


def comparable(export):
    """Returns the records of an export, without the fields that begin anew with an import."""
    records = [json.loads(line) for line in export.split("\n") if line]
    for record in records:
        for fields in record, *record.get("scheduled", []):
            for name in "origin_device_id", "revision", "changed_at":
                fields.pop(name, None)
    return sorted(json.dumps(record, sort_keys=True) for record in records)


def test_the_largest_records_come_through_an_export_and_an_import(tmp_path):
    old, new = tmp_path / "old", tmp_path / "new"
    for directory in old, new:
        directory.mkdir()
    # Every escape takes six bytes, and the quotes take two.
    contents = [
        "first",
        "\x01" * ((LARGEST_CONTENT - 2) // 6),
        nested(63),
        "x" * 150_000,
        "last",
    ]
    with Team(old, 1, limits=GENEROUS | UNLIMITED_RATES) as team:
        ann = team.user("Анна")
        chat = ann.group("運用", team.user("Bob"))
        for content in contents:
            ann.send(chat, content)
        for content in "y" * 250_000, nested(62):
            later = {"at": int(time.time()) + 86_400, "message": {"content": content}}
            ann.call("PUT", f"/conversations/{chat}/scheduled/{uuid.uuid4()}", later)

        names = [f"user{number}" for number in range(600)]
        banned = [{"user_id": str(uuid.uuid4()), "banned": True} for _ in range(10_000)]
        crowd, records = group_records("crowd", names, restrictions=banned)
        emoji = [chr(0x1F600 + number) for number in range(8)]
        reactions = [{"user_id": name, "emoji": emoji} for name in names]
        votes = [{"user_id": name, "options": [0, 1]} for name in names]
        poll = {"options": ["tea", "coffee"], "multiple": True}
        popular = message_record(
            crowd,
            names[0],
            "?",
            reactions_by_user=reactions,
            poll=poll,
            votes_by_user=votes,
        )
        import_records(
            team,
            [
                *({"record": "user", "username": name} for name in names),
                *records,
                popular,
            ],
        )
        exported = team.run("export", "--passwords")

    (new / "all.jsonl").write_text(exported)
    with Team(new, 1, limits={"max_http_body": 1_024, "max_members": 2}) as team:
        team.run("import", "all.jsonl")
        assert comparable(team.run("export", "--passwords")) == comparable(exported)

    with Team(new, 1) as team:
        # A page of history does not end before a message that is larger than this cluster allows.
        assert [message["content"] for message in User(team, ann.username).messages(chat)] == contents


def test_many_small_groups_take_few_requests(tmp_path):
    with Team(tmp_path, 1) as team:
        names = [f"group {number:03}" for number in range(300)]
        records = [{"record": "user", "username": "ann"}]
        for name in names:
            group, head = group_records(name, ["ann"])
            records += [*head, {"record": "user", "username": name.replace(" ", "")}]
            records.append(
                {
                    "record": "member",
                    "conversation_id": group,
                    "user_id": name.replace(" ", ""),
                }
            )
            records.append(message_record(group, "ann", name))
        import_records(team, records)

    # The audit log of a node that has just started shows every read of the export.
    with Team(tmp_path, 1) as team:
        lines = [json.loads(line) for line in team.run("export").splitlines()]
        assert sorted(line["content"] for line in lines if line["record"] == "message") == names
        until(lambda: "/admin/data/losses" in (tmp_path / "log").read_text())
        assert 0 < (tmp_path / "log").read_text().count("/admin/data/read") < 100

        page = succeed("GET", team.admin + "/conversations?limit=250")
        assert [group["name"] for group in page["conversations"]] == names[:250]
        assert [line.split(None, 4)[4] for line in team.run("groups").splitlines()[1:]] == names
