"""What becomes of hooks, agents' tokens and photos when a cluster's data moves to another."""

import json
import shutil
import subprocess
import uuid
from urllib.parse import urlsplit

from team import ROOST, Team, User, request, succeed

PING = {"jsonrpc": "2.0", "id": 1, "method": "ping"}


def upload(user, content):
    made = user.call("POST", "/files", {"name": "фото.png", "type": "image/png", "size": len(content)})
    succeed("PUT", made["upload"]["url"], content, **made["upload"]["headers"])
    return made["file_id"]


def test_ones_own_messages_above_the_read_mark_are_not_unread_after_an_import(tmp_path):
    with Team(tmp_path, 1) as team:
        ann, bob, group = team.user("Анна"), team.user("Bob"), str(uuid.uuid4())
        message = {"record": "message", "conversation_id": group, "content": "hi", "sent_at": 1_500_000_000}
        records = [{"record": "user", "username": each.username} for each in (ann, bob)]
        records.append({"record": "conversation", "id": group, "type": "group"})
        for each in ann, bob:
            records.append({"record": "member", "conversation_id": group, "user_id": each.username, "read_seq": 0})
        records += [message | {"id": str(uuid.uuid4()), "sender_id": each.username} for each in (bob, ann, ann)]
        (tmp_path / "all.jsonl").write_text("\n".join(map(json.dumps, records)))
        team.run("import", "all.jsonl", *(f"--user={each.username}={each.username}" for each in (ann, bob)))
        assert [each.call("GET", f"/conversations/{group}")["unread"] for each in (ann, bob)] == [1, 2]


def test_an_import_carries_them_and_a_restore_ends_the_tokens(tmp_path):
    old, new = tmp_path / "old", tmp_path / "new"
    for directory in old, new:
        directory.mkdir()
    with Team(old, 1) as team:
        ann, bob = team.user("Анна"), team.user("Bob")
        group = ann.group("運用", bob)
        hooks = f"/conversations/{group}/incoming-hooks"
        hook = ann.call("POST", hooks, {"name": "Alerts"})
        token = ann.call("POST", "/me/tokens", {"name": "Помощник"})["token"]
        photos = {path: upload(ann, path.encode()) for path in ("/me", f"/conversations/{group}")}
        for path, photo in photos.items():
            ann.call("PUT", path, {"avatar": f"upload:{photo}"})
        listed = ann.call("GET", hooks)
        (new / "all.jsonl").write_text(team.run("export", "--passwords", "--files", new / "files"))
        bare = subprocess.run([ROOST, "export"], cwd=old, capture_output=True, text=True, check=True)
        assert "agent_tokens" not in bare.stdout and "photos (add --files)" in bare.stderr and "API keys" in bare.stderr
        team.run("backup", "--to", "backups")

    def statuses(team):
        posted = request("POST", team.urls[0] + urlsplit(hook["url"]).path, {"text": "down"})
        return posted[0], request("POST", team.urls[0] + "/mcp", PING, token)[0]

    with Team(new, 1, partitions=3) as team:
        team.run("import", "all.jsonl", "--files", "files")
        ann, bob = User(team, ann.username), User(team, bob.username)
        assert statuses(team) == (200, 200) and ann.call("GET", hooks) == listed
        for path, photo in photos.items():
            _, found = request("GET", f"{team.urls[0]}/api/files/{photo}", None, bob.token)
            assert succeed("GET", found["url"]) == path.encode()
        ann.call("DELETE", f"{hooks}/{hook['id']}")
        team.run("import", "all.jsonl", "--files", "files")
        assert statuses(team) == (404, 200)

    shutil.rmtree(old / "n0")
    said = subprocess.check_output([ROOST, "restore", "--take-over", "--from", "backups"], cwd=old, text=True)
    assert f'hook {hook["id"]} in "運用"' in said
    with Team(old, 1) as team:
        assert statuses(team) == (200, 401)
