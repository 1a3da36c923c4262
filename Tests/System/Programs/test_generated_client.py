"""`openapi-python-client` makes a complete, working client from each OpenAPI document."""

import importlib
import json
import pkgutil
import subprocess
import sys
from uuid import UUID

import pytest
from team import PASSWORD, REPOSITORY

DOCUMENTS = {"generated": "openapi.json", "generated_admin": "admin/openapi.json"}


@pytest.fixture(scope="module")
def outputs(tmp_path_factory):
    """Generates a package from each document, makes it importable, and returns what the generator has printed."""
    folder = tmp_path_factory.mktemp("generated")
    # The hooks only format the code.
    (folder / "config.json").write_text(json.dumps({"post_hooks": []}))
    command = [sys.executable, "-m", "openapi_python_client", "generate", "--meta=none", "--config=config.json"]
    printed = {}
    for package, document in DOCUMENTS.items():
        paths = ["--path", REPOSITORY / "Web/reference" / document, "--output-path", package]
        printed[package] = subprocess.check_output(command + paths, cwd=folder, stderr=subprocess.STDOUT, text=True)
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(folder)
        yield printed


@pytest.mark.parametrize("package", DOCUMENTS)
def test_nothing_is_left_out_and_every_module_imports(outputs, package):
    assert "Warning" not in outputs[package], outputs[package]
    modules = list(pkgutil.walk_packages(importlib.import_module(package).__path__, f"{package}."))
    assert len(modules) > 100
    for module in modules:
        importlib.import_module(module.name)


def test_it_logs_in_and_reads_a_chat(outputs, team, ann, bob, group):
    from generated import AuthenticatedClient, Client, models
    from generated.api.account import get_profile, login
    from generated.api.conversations import get_conversation, list_conversations
    from generated.api.messages import list_messages

    root = ann.send(group, "привет")
    bob.send(group, {"text": "やあ"})
    reply = bob.send(group, "in a thread", thread=root)
    ann.call("PUT", f"/conversations/{group}", {"name": "Renamed"})
    ann.call("POST", f"/conversations/{group}/members", {"action": "promote", "user_ids": [bob.id]})

    with Client(team.urls[0]) as anonymous:
        token = login.sync(client=anonymous, body=models.LoginBody(username=ann.username, password=PASSWORD))
    with AuthenticatedClient(team.urls[0], token.access_token, raise_on_unexpected_status=True) as client:
        assert get_profile.sync(client=client).name == "Анна"
        assert [chat.id for chat in list_conversations.sync(client=client).conversations] == [UUID(group)]
        assert get_conversation.sync(UUID(group), client=client).name == "Renamed"

        def history(**query):
            return sorted(list_messages.sync(UUID(group), client=client, **query), key=lambda entry: entry.seq)

        assert [message.content for message in history()] == ["привет", {"text": "やあ"}, "in a thread"]
        assert [message.seq for message in history(before=root + 1)] == [root]
        assert [message.seq for message in history(thread=root)] == [reply]
        *_, message, renamed, promoted = history(events=True)
    assert isinstance(message, models.Message)
    assert isinstance(renamed, models.DetailsEvent) and renamed.name == "Renamed"
    assert isinstance(promoted, models.MembersEvent) and promoted.roles[bob.id] == "admin"


def test_the_defaults_that_it_always_sends_are_accepted(outputs, team, ann, bob):
    from generated import AuthenticatedClient, models
    from generated.api.conversations import create_conversation
    from generated.api.messages import list_messages

    with AuthenticatedClient(team.urls[0], ann.token) as client:
        for kind, others in ("direct", [bob.id]), ("self", []), ("group", [bob.id]), ("channel", [bob.id]):
            body = models.CreateConversationBody(type_=models.CreateConversationBodyType(kind), user_ids=others)
            chat = create_conversation.sync(client=client, body=body)
            assert isinstance(chat, models.Conversation), chat
        seq = ann.send(str(chat.id), "hello")
        for query in {"after": 0}, {"around": seq}, {"seqs": [seq]}, {"main": True}:
            assert [message.seq for message in list_messages.sync(chat.id, client=client, **query)] == [seq]
