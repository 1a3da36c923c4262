"""Whose data a store serves, and what is left of an account that has ended."""

import asyncio
import base64
import json
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from roost_client import RoostError, SignedOut, connect, sign_in
from roost_client.errors import AccountEnd
from roost_client.store import Store

from .fake_node import FEATURES, fake_node
from .test_fake_node import token

UNSENT = {"op": "send", "id": "m", "conversation_id": "c", "type": "text", "content": "a secret"}


def token_of(name: str) -> sign_in.GetToken:
    async def get_token() -> str:
        return f"x.{base64.urlsafe_b64encode(json.dumps({'sub': name}).encode()).decode().rstrip('=')}.x"

    return get_token


def is_on_disk(folder: Path, text: bytes) -> bool:
    return any(text in file.read_bytes() for file in folder.iterdir())


@pytest.mark.parametrize(
    ("frame", "reason"),
    [
        ({"op": "signed_out", "reason": "disabled"}, "disabled"),
        ({"op": "error", "code": "unauthorized", "reason": "deleted"}, "deleted"),
        ({"op": "signed_out", "reason": "removed"}, "removed"),
        ({"op": "error", "code": "unauthorized"}, None),
        ({"op": "signed_out", "reason": "unheard_of"}, None),
    ],
)
def test_only_an_account_that_has_ended_leaves_nothing(tmp_path: Path, frame: dict[str, Any], reason: str) -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token, store=tmp_path / "db") as roost:
            session = await node.session()
            await session.say("team")
            sending = asyncio.create_task(roost.send("c", "a secret"))
            await session.hear("send")
            await session.say(**frame)
            await session.socket.close(code=4401)
            with pytest.raises(SignedOut) as ended:
                await sending
            assert (ended.value.reason, roost.status) == (reason, "signed_out")
            assert is_on_disk(tmp_path, b"a secret") == (reason is None)
        with closing(Store(tmp_path / "db")) as store:
            assert (store.get("user"), len(store.outbox)) == ((None, 0) if reason else ("ann", 1))

    asyncio.run(test())


@pytest.mark.parametrize(("name", "is_erased"), [("ann", True), ("bob", False)])
def test_a_refused_token_empties_only_the_store_of_its_own_account(tmp_path: Path, name: str, is_erased: bool) -> None:
    async def test() -> None:
        async with fake_node() as node:
            async with connect(node.url, get_token=token_of("ann"), store=tmp_path / "db") as roost:
                await roost.api.get("/me")
            node.refusal = {"code": "unauthorized", "reason": "disabled"}
            async with connect(node.url, get_token=token_of(name), store=tmp_path / "db") as roost:
                with pytest.raises(SignedOut):
                    await roost.api.get("/me")
        with closing(Store(tmp_path / "db")) as store:
            assert (store.get("user") is None) == is_erased

    asyncio.run(test())


def test_a_request_that_is_refused_with_a_reason_signs_out(tmp_path: Path) -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token, store=tmp_path / "db") as roost:
            await node.session()
            node.refusal = {"code": "unauthorized", "reason": "deleted"}
            with pytest.raises(SignedOut, match="deleted"):
                await roost.account.me()
            assert roost.status == "signed_out" and not is_on_disk(tmp_path, b"ann")

    asyncio.run(test())


def test_messages_from_before_the_first_login_are_not_sent_as_another_user(tmp_path: Path) -> None:
    async def test() -> None:
        async with fake_node() as node:
            async with connect(node.url, username="ann", password="secret", store=tmp_path / "db"):
                pass
            with closing(Store(tmp_path / "db")) as store:
                store.add(UNSENT)
            async with connect(node.url, username="bob", password="secret", store=tmp_path / "db") as roost:
                with pytest.raises(SignedOut, match="another user"):
                    await roost.account.me()

    asyncio.run(test())


def test_a_function_that_never_returns_is_asked_again(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sign_in, "GET_TOKEN_WITHIN", 0, raising=False)
    hangs = iter([True])

    async def get_token() -> str:
        if next(hangs, False):
            await asyncio.Event().wait()
        return "first"

    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=get_token):
            await node.session()

    asyncio.run(test())


def test_a_revoked_token_leaves_only_what_is_unsent(tmp_path: Path) -> None:
    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token, store=tmp_path / "db") as roost:
            session = await node.session()
            reading = asyncio.create_task(anext(roost.messages()))
            await session.message(1, content="half an answer", streaming=True)
            await session.hear("ack")
            assert is_on_disk(tmp_path, b"half an answer")
            sending = asyncio.create_task(roost.send("c", "a secret"))
            await session.hear("send")
            await session.say("signed_out", reason="revoked")
            await session.socket.close(code=4401)
            for task in (reading, sending):
                with pytest.raises(SignedOut) as ended:
                    await task
                assert ended.value.reason == "revoked"
            assert not is_on_disk(tmp_path, b"half an answer")
        with closing(Store(tmp_path / "db")) as store:
            assert (store.get("user"), len(store.outbox), store.handled) == ("ann", 1, [("c", 1)])

    asyncio.run(test())


def test_a_fresh_token_follows_a_revoked_one() -> None:
    tokens = iter(["first", "second"])

    async def get_token() -> str:
        return next(tokens)

    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=get_token) as roost:
            session = await node.session()
            sending = asyncio.create_task(roost.send("c", "hello"))
            await session.hear("send")
            await session.say("signed_out", reason="revoked")
            await session.socket.close(code=4401)
            await (await node.session()).accept()
            assert (await sending).text == "hello"

    asyncio.run(test())


@pytest.mark.parametrize("reason", ["revoked", "removed"])
def test_the_end_of_a_token_that_is_being_replaced_has_no_effect(reason: AccountEnd) -> None:
    async def test() -> None:
        asked, answered = asyncio.Event(), asyncio.Event()

        class Node:
            async def call(self, _method: str, path: str, *_: object, **_options: object) -> dict[str, str]:
                if path == "/me/password":
                    asked.set()
                    await answered.wait()
                return {"user_id": "ann", "access_token": "new"}

        http: Any = Node()
        with closing(Store(None)) as store:
            signing = sign_in.SignIn(sign_in.Function(token, store), store, http, None)
            signing.on_revoked = lambda: pytest.fail("the store was emptied")
            old = await signing.token()
            changing = asyncio.create_task(signing.change_password("a", "b"))
            await asked.wait()
            answered.set()
            assert await signing.token(old, reason) == "new"
            await changing

    asyncio.run(test())


def test_a_paused_token_keeps_everything_and_says_why() -> None:
    paused = {"code": "sign_on_required", "retryable": True, "retry_after_ms": 1}

    async def test() -> None:
        async with fake_node() as node, connect(node.url, get_token=token) as roost:
            session = await node.session()
            sending = asyncio.create_task(roost.send("c", "hello"))
            await session.hear("send")
            await session.socket.close(code=1013)
            refused = await node.dialled()
            await refused.say("error", **paused)
            await refused.socket.close(code=4403)
            session = await node.dialled()
            assert roost.error and roost.error.code == "sign_on_required"
            await session.say("welcome", features=FEATURES)
            await session.accept()
            await sending
            assert roost.error is None

    asyncio.run(test())


def test_a_program_that_starts_with_a_paused_token_waits() -> None:
    async def test() -> None:
        async with fake_node() as node:
            node.refusal = {"code": "sign_on_required", "retryable": True}
            async with connect(node.url, get_token=token) as roost:
                with pytest.raises(RoostError, match="sign_on_required"):
                    await roost.account.me()
                assert roost.status != "signed_out"
                node.refusal = None
                await node.session()

    asyncio.run(test())
