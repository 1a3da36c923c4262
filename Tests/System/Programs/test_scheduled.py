"""The routes of scheduled messages. A message whose time is now is due at once, so no test waits for the clock."""

import json
import threading
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from company import exchange, frame, outcome
from team import Team, User, succeed, until
from test_moving import upload

DAY = 86_400


class Moderator(BaseHTTPRequestHandler):
    def do_POST(self):
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["data"]["message"]
        self.server.seen.append(message)
        verdicts = {"spam": {"action": "reject", "detail": "no"}, "darn": {"action": "replace", "content": "d***"}}
        body = json.dumps(verdicts.get(message["content"], {"action": "accept"})).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def moderator():
    with ThreadingHTTPServer(("127.0.0.1", 0), Moderator) as server:
        server.seen = []
        threading.Thread(target=server.serve_forever, args=[0.05]).start()
        yield server
        server.shutdown()


@pytest.fixture(scope="module")
def team(tmp_path_factory, moderator):
    hook = {"url": f"http://127.0.0.1:{moderator.server_port}", "secret": "whsec_" + "test" * 8}
    settings = {
        "before_send": hook | {"allow_private": True, "timeout_ms": 10_000},
        "limits": {"calls_per_second_user": 0},
        "files": {"unused_seconds": 3, "sweep_seconds": 1},
    }
    with Team(tmp_path_factory.mktemp("node"), 1, **settings) as team:
        yield team


def new_path(conversation):
    return f"/conversations/{conversation}/scheduled/{uuid.uuid4()}"


def after(seconds, content="later", **fields):
    return {"at": int(time.time()) + seconds, "message": {"content": content, **fields}}


def listed(user):
    return user.call("GET", "/scheduled")["scheduled"]


def arrival(user, item):
    [message] = until(lambda: [each for each in user.messages(item["conversation_id"]) if each["id"] == item["id"]])
    return message


def attachment(user, content):
    return {"file_id": upload(user, content), "name": "фото.png", "type": "image/png", "size": len(content)}


def download(user, file):
    return succeed("GET", user.call("GET", f"/files/{file['file_id']}?redirect=false")["url"])


def test_only_its_sender_sees_replaces_and_deletes_it(ann, bob, group):
    path = new_path(group)
    ann.call("PUT", path, after(DAY, "draft", silent=True))
    other = ann.call("PUT", new_path(group), after(2 * DAY))
    before = ann.call("GET", f"/conversations/{group}")["scheduled"]
    item = ann.call("PUT", path, wanted := after(3 * DAY, "明日", type="markdown"))
    assert item == wanted | {"id": path[-36:], "conversation_id": group, "state": "waiting", "error": None}
    counts = ann.call("GET", f"/conversations/{group}")["scheduled"]
    assert (counts["waiting"], counts["failed"]) == (2, 0) and counts != before
    assert listed(bob) == bob.messages(group) == [] and "scheduled" not in bob.call("GET", f"/conversations/{group}")
    bob.attempt("DELETE", path)
    assert listed(ann) == [other, item]
    assert [outcome(ann.attempt("DELETE", path)) for _ in range(2)] == ["ok", "ok"]
    assert listed(ann) == [other]


def test_it_is_sent_once_and_moves_no_read_mark(ann, bob, group):
    bob.send(group, "unread")
    path = new_path(group)
    assert arrival(bob, ann.call("PUT", path, after(0)))["scheduled"]
    for status, body in ann.attempt("PUT", path, after(DAY, "other")), ann.attempt("DELETE", path):
        assert (status, body.get("code")) == (409, "already_sent")
    hers = ann.call("GET", f"/conversations/{group}")
    assert (hers["unread"], hers["read_seq"], hers.get("scheduled")) == (1, 0, None)
    assert listed(ann) == [] and len(bob.messages(group)) == 2


def test_what_is_refused(team, ann, group):
    times = [after(-120), after(367 * DAY), *(after(0) | {"at": at} for at in (None, "soon", -1, 1e300))]
    messages = [None, "text", {}, {"content": "", "streaming": True}, {"content": "x", "ttl": 1}]
    for body in times + [after(DAY) | {"message": message} for message in messages]:
        assert ann.attempt("PUT", new_path(group), body)[0] == 400, body
    assert ann.attempt("PUT", f"/conversations/{group}/scheduled/first", after(DAY))[0] == 400
    assert outcome(ann.attempt("PUT", new_path(group), after(DAY, "x" * 62_000))) == "too_large"
    assert outcome(ann.attempt("PUT", new_path(uuid.uuid4()), after(DAY))) == "unknown_conversation"
    assert outcome(team.user("Eve").attempt("PUT", new_path(group), after(DAY))) == "not_member"
    assert listed(ann) == []


def test_its_file_stays_and_is_private_until_it_is_sent(ann, bob, group):
    path, file = new_path(group), attachment(ann, b"kept")
    item = ann.call("PUT", path, after(DAY, attachments=[file]))
    unused = upload(ann, b"unused")
    until(lambda: ann.attempt("GET", f"/files/{unused}")[0] == 404)
    assert bob.attempt("GET", f"/files/{file['file_id']}")[0] >= 400
    ann.call("PUT", path, after(0, **item["message"]))
    assert download(bob, arrival(bob, item)["attachments"][0]) == b"kept"


def test_before_send_is_asked_at_each_put_and_not_again(moderator, ann, bob, group):
    path = new_path(group)
    item = ann.call("PUT", path, after(DAY, "fine"))
    assert outcome(ann.attempt("PUT", path, after(DAY, "spam"))) == "rejected" and listed(ann) == [item]
    assert arrival(bob, ann.call("PUT", path, after(0, "darn")))["content"] == "d***"
    assert [each["content"] for each in moderator.seen if each["id"] == item["id"]] == ["fine", "spam", "darn"]


def test_a_reply_goes_into_its_thread(ann, bob, group):
    root = bob.send(group, "root")
    reply = bob.send(group, "reply", thread=root)
    assert arrival(bob, ann.call("PUT", new_path(group), after(0, thread=reply)))["thread"] == root
    his = bob.call("GET", f"/conversations/{group}")
    assert (his["unread"], his["thread_unread"], his["priority_unread"]) == (0, 1, 1)


def test_a_reminder_is_unread(ann):
    notes = ann.call("POST", "/conversations", {"type": "self", "user_ids": []})["id"]
    ann.send(notes, "note")
    arrival(ann, ann.call("PUT", new_path(notes), after(0)))
    assert ann.call("GET", f"/conversations/{notes}")["total_unread"] == 1


def test_an_import_carries_waiting_messages_and_levels(team, ann, bob, group, tmp_path):
    arrival(bob, ann.call("PUT", new_path(group), after(0)))
    path, root, file = new_path(group), bob.send(group, "root"), attachment(ann, b"moved")
    item = ann.call("PUT", path, after(DAY, "明日", thread=root, mentions=[bob.id], attachments=[file]))
    levels = {"/me": "mentions", f"/conversations/{group}/me": "all"}
    for place, level in levels.items():
        ann.call("PUT", place, {"notify": level})
    (tmp_path / "all.jsonl").write_text(team.run("export", "--passwords", "--files", tmp_path / "files"))
    with Team(tmp_path, 1, partitions=3) as other:
        other.run("import", "all.jsonl", "--files", "files")
        ann, bob = User(other, ann.username), User(other, bob.username)
        assert {place: ann.call("GET", place)["notify"] for place in levels} == levels
        assert listed(ann) == [item] and bob.messages(group)[0]["scheduled"]
        ann.call("PUT", path, after(0, **item["message"]))
        assert arrival(bob, item)["thread"] == root and download(bob, file) == b"moved"
        other.run("import", "all.jsonl", "--files", "files")
        assert listed(ann) == []


def test_saved_messages_and_reminders_follow_the_new_seqs_of_an_import(team, ann, bob, group, tmp_path):
    def note(seq, thread=0):
        saved = {"conversation_id": group, "seq": seq}
        return {"content": f"🔖 https://chat.example/#{group}/{thread}/{seq}", "meta": {"saved": saved, "tag": "家"}}

    gone, root = bob.send(group, "gone"), bob.send(group, "root")
    exchange(bob, [frame("delete", conversation_id=group, seq=gone)])
    reply, notes = bob.send(group, "reply", thread=root), ann.call("POST", "/conversations", {"type": "self"})["id"]
    for each in note(reply, root), note(gone):
        ann.send(notes, **each)
    ann.call("PUT", new_path(notes), after(DAY, **note(root)))
    (tmp_path / "all.jsonl").write_text(team.run("export", "--passwords"))
    with Team(tmp_path, 1) as other:
        for _ in range(2):
            other.run("import", "all.jsonl")
        ann = User(other, ann.username)
        assert [(each["seq"], each["content"]) for each in ann.messages(group)] == [(1, "root"), (2, "reply")]
        saved, lost = ann.messages(notes)
        assert note(2, 1).items() <= saved.items() and note(1).items() <= listed(ann)[0]["message"].items()
        assert ann.call("GET", f"/conversations/{group}/messages?seqs={lost['meta']['saved']['seq']}") == []


# This comes last, so that the export above stays small.
def test_a_user_has_at_most_100_in_all_conversations(ann, bob, group):
    paths = [new_path(each) for each in [ann.group(name) for name in "abcd"] * 25]
    for path in paths:
        ann.call("PUT", path, after(DAY))
    assert outcome(ann.attempt("PUT", new_path(group), after(DAY))) == "limit_exceeded"
    bob.call("PUT", new_path(group), after(DAY))
    ann.call("PUT", paths[0], after(DAY, "replaced"))
    ann.attempt("DELETE", paths[0])
    ann.call("PUT", new_path(group), after(DAY))
