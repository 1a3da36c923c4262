"""A snapshot of a single node's data directory is put back."""

import shutil
from contextlib import aclosing
from pathlib import Path

import pytest

from roost_client import Restored, connect

from .cluster import BINARY, LocalCluster, local_nodes, write_cluster_json
from .test_cluster import PASSWORD, run

PORT = 19_380


@pytest.mark.skipif(not BINARY.exists(), reason="needs a built roost")
def test_a_program_with_a_store_gets_what_is_sent_afterwards(tmp_path: Path) -> None:
    nodes = local_nodes(["node-1"], PORT)
    write_cluster_json(tmp_path, nodes, security={"scrypt_log_n": 10})
    url = f"http://127.0.0.1:{nodes[0]['client_port']}"
    data = tmp_path / nodes[0]["data_dir"]
    heard: list[str | None] = []

    async def visit(*texts: str) -> None:
        """Alice writes, and Bob's program handles all up to her closing message, which it leaves unhandled."""
        async with (
            connect(url, username="alice", password=PASSWORD, register=True) as alice,
            connect(url, username="bob", password=PASSWORD, register=True, store=tmp_path / "bob.db") as bob,
        ):
            await bob.account.me()
            chat = await alice.conversations.direct("bob")
            for text in texts:
                await alice.send(chat.id, text)
            # These come after every seq that Bob has ever handled, so that the loop ends in any case.
            closing = [await alice.send(chat.id, "") for _ in range(8 if "new" in texts else 1)][-1]
            async with aclosing(bob.messages()) as messages:
                async for message in messages:
                    if message.id == closing.id:
                        break
                    heard.append(message.text)
            if "new" in texts:
                async with aclosing(bob.events()) as events:
                    while await anext(events) != Restored():
                        pass

    with LocalCluster(tmp_path) as cluster:

        def serve(*texts: str) -> None:
            cluster.start_nodes()
            cluster.wait_until_ready()
            run(visit(*texts))
            cluster.stop_nodes()

        serve("kept")
        shutil.copytree(data, tmp_path / "snapshot")
        serve("lost", "lost too")
        shutil.rmtree(data)
        (tmp_path / "snapshot").rename(data)
        heard.clear()
        serve("new")
    # The node may repeat `kept`, if the snapshot lacks its acknowledgement.
    assert [text for text in heard if text and text != "kept"] == ["new"]
