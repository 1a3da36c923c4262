"""Blocks that are made while a stranger's first message is under way, or that change many conversations."""

import asyncio
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from company import Company, exchange, frame, session_of, until_op
from team import Team, until


class Hook(BaseHTTPRequestHandler):
    """Holds each message back until `server.meanwhile` has returned."""

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.server.meanwhile()
        body = b'{"action":"accept"}'
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


def test_a_block_reaches_the_conversation_that_is_created_after_it(tmp_path):
    with ThreadingHTTPServer(("127.0.0.1", 0), Hook) as server:
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        hook = {"url": f"http://127.0.0.1:{server.server_port}", "secret": "whsec_" + "test" * 8}
        settings = {"before_send": hook | {"allow_private": True, "timeout_ms": 10_000}}
        with Team(tmp_path, 1, limits={"messages_per_second_user": 0}, **settings) as team:
            stranger = team.user("Stranger")
            ann = team.user("Анна")
            server.meanwhile = lambda: ann.call("PUT", f"/blocks/{stranger.id}")
            assert exchange(stranger, [frame("send", to_user=ann.id, content="first")]) == ["accepted"]
            server.meanwhile = lambda: None
            [chat] = stranger.call("GET", "/conversations")["conversations"]

            # Somebody who has blocked the other member cannot write in their conversation.
            until(lambda: exchange(ann, [frame("send", conversation_id=chat["id"], content="?")]) == ["not_allowed"])
            assert exchange(stranger, [frame("send", to_user=ann.id, content="second")]) == ["accepted"]
            assert "second" not in [message["content"] for message in ann.messages(chat["id"])]
        server.shutdown()


def test_a_block_updates_more_conversations_than_one_turn_begins(tmp_path):
    with Company(tmp_path, 1, limits={"messages_per_second_user": 0}) as company:
        ann = company.user("Анна")
        bob = company.user("Bob")
        groups = {ann.group(f"group {number}", bob) for number in range(200)}
        for group in groups:
            ann.send(group, "look", mentions=[bob.id])

        async def follow():
            async with session_of(bob, "changes,signals,state") as socket:
                await until_op(socket, "caught_up")
                bob.call("PUT", f"/blocks/{ann.id}")
                while groups:
                    conversation = (await until_op(socket, "conversation"))["conversation"]
                    if conversation.get("mentions") == 0:
                        groups.discard(conversation["id"])

        asyncio.run(follow())
