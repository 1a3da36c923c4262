"""Whose data a store serves, and what is left of an account that has ended."""

import asyncio
import base64
import json
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from roost_client import SignedOut, connect, sign_in
from roost_client.store import Store

from .fake_node import fake_node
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
