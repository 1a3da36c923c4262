"""Who can read what an import has brought: no former member, no namesake, and nobody a deleted message."""

import json
import re
import subprocess
import uuid

import pytest
from team import PASSWORD, ROOST, Team, User

START = 1_600_000_000


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    with Team(tmp_path_factory.mktemp("readers"), 1) as started:
        yield started


def run(team, *arguments, status=0):
    done = subprocess.run([ROOST, *arguments], cwd=team.directory, capture_output=True, text=True, check=False)
    assert done.returncode == status, done.stdout + done.stderr
    return done.stdout + done.stderr


def exported(team, record, *options):
    lines = map(json.loads, team.run("export", *options).splitlines())
    return [line for line in lines if line["record"] == record]


def texts(team, username):
    return [each["content"] for each in exported(team, "message", "--user", username) if not each.get("deleted")]


def roles(team, group):
    members = exported(team, "member", "--conversation", group)
    return {each["user_id"]: each["role"] for each in members if "through" not in each["memberships"][-1]}


class Chat:
    """A group of Ann and Bob in WhatsApp or Telegram. An entry is "Ann: text", "-Bob" or "+Bob"."""

    def __init__(self, team, product):
        self.team, self.product, self.number = team, product, uuid.uuid4().int % 10**9
        self.ann, self.bob, self.id = team.user("A"), team.user("B"), None

    def whatsapp(self, minute, entry):
        notices = {"-": "Ann removed ", "+": "Ann added "}
        text = notices[entry[0]] + entry[1:] if entry[0] in notices else entry
        return f"20/02/2023, {10 + minute // 3_000}:{minute // 50 % 60:02} - {text}\n"

    def telegram(self, minute, entry):
        head = {"id": minute + 1, "date_unixtime": START + 60 * minute}
        if action := {"-": "remove_members", "+": "invite_members"}.get(entry[0]):
            actor = {"actor": "Ann", "actor_id": f"user{self.number}{ord('A')}"}
            return head | actor | {"type": "service", "action": action, "members": [entry[1:]]}
        name, text, *edit = entry.split(": ")
        edited = {"edited_unixtime": START + 60 * int(edit[0]) + 30} if edit else {}
        return head | edited | {"from": name, "from_id": f"user{self.number}{ord(name[0])}", "text": text}

    def move(self, entries, *options, start=0, status=0, names=("Ann", "Bob")):
        if self.product == "whatsapp":
            step = 250 if len(entries) < 100 else 1
            text = "".join(self.whatsapp(step * minute, entry) for minute, entry in enumerate(entries, start))
        else:
            messages = [self.telegram(*each) for each in enumerate(entries, start)]
            text = json.dumps({"id": self.number, "type": "private_supergroup", "messages": messages})
        (self.team.directory / "chat").write_text(text)
        accounts = {"Ann": self.ann, "Bob": self.bob}
        options += (*(f"--user={name}={accounts[name].username}" for name in names), f"--into={self.id or 'new'}")
        said = run(self.team, "import", "--from", self.product, "chat", "--timezone=UTC", *options, status=status)
        self.id = self.id or next(iter(re.findall(r"#([0-9a-f-]{36})", said)), None)
        return said

    def read_by_bob(self):
        return [each["content"] for each in self.bob.messages(self.id) if not each.get("deleted")]


@pytest.fixture(params=["whatsapp", "telegram"])
def chat(team, request):
    return Chat(team, request.param)


def test_who_was_removed_reads_nothing_after_it_and_owns_nothing(team, chat):
    for _ in range(2):
        chat.move(["Bob: a", "Ann: b", "-Bob", "Ann: secret", "+Bob", "Ann: c", "-Bob", "Ann: secret"])
        assert chat.read_by_bob() == ["a", "b", "c"]
        assert roles(team, chat.id) == {chat.ann.id: "owner"}


def test_a_newer_export_ends_and_resumes_a_membership(team, chat):
    entries = ["Bob: a", "Ann: b", "Ann: c", "-Bob", "Ann: secret", "+Bob", "Ann: d", "-Bob"]
    chat.move(entries[:2])
    assert roles(team, chat.id)[chat.bob.id] == "owner"
    chat.move(entries[:5])
    assert (chat.read_by_bob(), roles(team, chat.id)) == (["a", "b", "c"], {chat.ann.id: "owner"})
    for count in 7, 4, 7:
        chat.move(entries[:count])
        assert (chat.read_by_bob(), roles(team, chat.id)[chat.bob.id]) == (["a", "b", "c", "d"], "member")
    chat.move(entries)
    assert (chat.read_by_bob(), roles(team, chat.id)) == (["a", "b", "c", "d"], {chat.ann.id: "owner"})


def test_a_later_date_range_removes_a_placeholder_that_has_not_written_in_it(team, chat):
    chat.move(["Bob: a", "Ann: b"], names=["Ann"])
    [bob] = set(roles(team, chat.id)) - {chat.ann.id}
    chat.move(["Ann: c", "-Bob", "Ann: secret"], start=2, names=["Ann"])
    assert texts(team, bob) == ["a", "b", "c"]


def test_a_removal_under_an_unknown_name_asks_about_the_accounts(chat):
    chat.move(["Bob: a", "Ann: b"])
    later = ["Ann: c", "-Bob", "Ann: secret"]
    assert chat.bob.username in chat.move(later, start=2, names=["Ann"], status=65)
    chat.move(later, f"--left={chat.bob.username}", start=2, names=["Ann"])
    assert chat.read_by_bob() == ["a", "b", "c"]


def test_a_placeholder_that_is_in_use_may_have_another_name_by_now(team, chat):
    chat.move(["Bob: a", "Ann: b"], names=["Ann"])
    [name] = [each["username"] for each in exported(team, "user", "--conversation", chat.id) if each["name"] == "Bob"]
    run(team, "users", "reset-password", "--username", name, "--password", PASSWORD)
    User(team, name).call("PUT", "/me", {"name": "Robert"})
    assert name in chat.move(["Ann: c", "-Bob", "Ann: secret"], start=2, names=["Ann"], status=65)


def test_no_export_undoes_a_later_removal_in_roost(team, chat):
    entries = ["Ann: a", "Bob: b", "-Bob", "Ann: secret", "+Bob", "Ann: c", "-Bob", "+Bob"]
    chat.move(entries)
    chat.ann.call("POST", f"/conversations/{chat.id}/members", {"action": "remove", "user_ids": [chat.bob.id]})
    chat.move(entries)
    assert roles(team, chat.id) == {chat.ann.id: "owner"}


def test_memberships_span_the_parts_of_a_long_chat(team):
    chat = Chat(team, "whatsapp")
    chat.move(["Bob: a", "-Bob", *["Ann: secret"] * 5_100, "+Bob", "Ann: b", "-Bob", "Ann: secret"])
    assert texts(team, chat.bob.username) == ["a", "b"]


def test_an_edit_reaches_only_those_who_were_still_in(team):
    chat = Chat(team, "telegram")
    chat.move(["Ann: secret: 3", "Bob: a", "Ann: edited: 2", "-Bob", "Ann: secret"])
    assert chat.read_by_bob() == ["a", "edited"]


def test_the_operator_decides_a_notice_that_is_not_understood_and_can_correct_that(team):
    chat = Chat(team, "whatsapp")
    entries = ["Bob: a", "Ann poisti henkilön Bob", "Ann: secret"]
    for options in [], ["--dry-run"]:
        assert "--still-in" in chat.move(entries, *options, status=65)
    assert texts(team, chat.ann.username) == []
    chat.move(entries, "--still-in=Bob")
    assert chat.read_by_bob() == ["a", "secret"]
    chat.move(entries, "--left=Bob")
    assert (chat.read_by_bob(), roles(team, chat.id)) == (["a"], {chat.ann.id: "owner"})


def write_direct_chat(team, alex, text, lines=None):
    """Writes a file in which `alex` has a direct chat. `lines` replaces his user's line."""
    other, talk = f"{alex}-friend", str(uuid.uuid4())
    records = [{"record": "user", "username": alex}] if lines is None else lines
    records += [{"record": "user", "username": other}, {"record": "conversation", "id": talk, "type": "direct"}]
    records += [{"record": "member", "conversation_id": talk, "user_id": each} for each in (alex.upper(), other)]
    message = {"record": "message", "conversation_id": talk, "id": str(uuid.uuid4()), "sender_id": alex}
    records.append(message | {"sent_at": START, "content": text})
    (team.directory / "in.jsonl").write_text("\n".join(map(json.dumps, records)))


@pytest.mark.parametrize("fields", [{}, {"created_at": START}, None], ids=["bare", "dated", "only mentioned"])
def test_a_namesake_gets_nothing_until_the_operator_decides(team, fields):
    alex = team.user("Alex").username
    write_direct_chat(team, alex, "private", [] if fields is None else [{"record": "user", "username": alex, **fields}])
    before = team.run("export")
    assert f"={alex}'" in run(team, "import", "in.jsonl", status=65)
    assert "not in the file" in run(team, "import", "in.jsonl", "--user=nobody=else", status=65)
    assert "another user" in run(team, "import", "in.jsonl", f"--user={alex}={alex}-friend", status=65)
    assert team.run("export") == before
    for options in [f"--user={alex}={alex}"], []:
        run(team, "import", "in.jsonl", *options)
        assert texts(team, alex) == ["private"]


def test_a_later_file_is_not_trusted_with_an_imported_account_that_is_in_use(team):
    alex = f"u{uuid.uuid4().hex[:8]}"
    write_direct_chat(team, alex, "first")
    run(team, "import", "in.jsonl")
    run(team, "users", "reset-password", "--username", alex, "--password", PASSWORD)
    run(team, "import", "in.jsonl")
    write_direct_chat(team, alex, "second")
    assert "--user" in run(team, "import", "in.jsonl", status=65)


def test_a_user_moves_to_another_name_with_all_that_is_theirs(team, tmp_path):
    stranger = team.user("Another", "алекс")
    with Team(tmp_path, 1) as old:
        alex, kim = old.user("Alex", "Алекс"), old.user("Kim")
        group = alex.group("Club", kim)
        direct = kim.call("POST", "/conversations", {"type": "direct", "user_ids": [alex.id]})["id"]
        kim.send(direct, {"user_id": alex.id}, mentions=[alex.id])
        alex.send(group, "hello")
        (team.directory / "all.jsonl").write_text(old.run("export", "--passwords"))
    run(team, "import", "all.jsonl", status=65)
    for _ in range(2):
        run(team, "import", "all.jsonl", "--user=алекс=саша")
    moved = User(team, "саша")
    found = {each["type"]: each["id"] for each in moved.call("GET", "/conversations")["conversations"]}
    [message] = moved.messages(found["direct"])
    assert (message["content"], message["mentions"]) == ({"user_id": alex.id}, [moved.id])
    assert roles(team, group)[moved.id] == "owner" and moved.messages(group)[0]["sender_id"] == moved.id
    assert stranger.call("GET", "/conversations")["conversations"] == []


def test_whoever_registers_the_name_of_a_placeholder_does_not_become_it(team):
    team.user("Eve", "telegram-user7")
    messages = [{"id": 1, "date_unixtime": START, "from": "Bob", "from_id": "user7", "text": "private"}]
    (team.directory / "result.json").write_text(json.dumps({"id": 7, "type": "private_group", "messages": messages}))
    assert "--user" in run(team, "import", "--from=telegram", "result.json", status=65)
    assert texts(team, "telegram-user7") == []


def test_a_message_that_a_newer_slack_export_shows_as_deleted_is_deleted(team):
    ann, folder = team.user("Ann"), team.directory / "slack"
    (folder / "a").mkdir(parents=True)
    (folder / "channels.json").write_text(json.dumps([{"id": "C1", "name": "a", "members": ["U1"]}]))

    def move(*entries):
        day = [{"user": "U1", "ts": str(START + 60 * minute), **fields} for minute, fields in entries]
        (folder / "a/2020-09-13.json").write_text(json.dumps(day))
        return run(team, "import", "--from=slack", "slack", f"--user=U1={ann.username}")

    reply = {"thread_ts": str(START)}
    move((0, {"text": "root"}), (1, {"text": "x" * 70_000}), (2, {"text": "a"} | reply), (3, {"text": "b"} | reply))
    deletions = [
        (0, {"subtype": "tombstone"}),
        (4, {"subtype": "message_deleted", "original_ts": str(START + 60)}),
        (5, {"subtype": "message_deleted", "deleted_ts": str(START + 120)}),
        (6, {"subtype": "message_replied", "original_ts": str(START + 180)}),
        (7, {"text": "deleted before its import"}),
        (8, {"subtype": "message_deleted", "original_ts": str(START + 420)}),
    ]
    assert "deleted: 4" in move(*deletions)
    assert "deleted in the export" not in move(*deletions)
    move((9, {"text": "later"}))
    assert texts(team, ann.username) == ["b", "later"]
    [channel] = ann.call("GET", "/conversations")["conversations"]
    assert ann.messages(channel["id"])[0]["replies"]["count"] == 1


def test_nobody_can_take_the_id_of_a_chat_before_it_is_imported(team):
    chat = Chat(team, "telegram")
    chat.move(["Ann: hello", "Bob: hello"])
    another = chat.id[:-12] + uuid.uuid4().hex[:12]
    status, refusal = chat.bob.attempt("POST", "/conversations", {"type": "group", "id": another})
    assert (status, refusal["code"]) == (400, "invalid_field")
