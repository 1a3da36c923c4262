#!/usr/bin/env python3
"""Compares a running node with the API reference that it serves.

    pip install schemathesis websockets
    Tests/System/Reference/check.py .build/release/roost [options of `schemathesis run`]

Starts a node of its own, because the generated calls create, change and delete whatever they can.
"""

import json
import subprocess
import sys
import tempfile
import uuid
from contextlib import ExitStack
from pathlib import Path

import jsonschema_rs
import requests
from websockets.sync.client import connect

sys.path.append(str(Path(__file__).resolve().parents[1] / "Support"))

from local_cluster import LocalCluster, authorization, free_ports, local_nodes, write_cluster_json

CHECKS = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance"


def call(method, url, body=None, headers=None):
    answer = requests.request(method, url, json=body, headers=headers or authorization(url), timeout=60)
    assert answer.ok, answer.text
    return answer.json()


def start_node(program, folder, cleanup):
    (node,) = local_nodes(["one"], free_ports(cleanup))
    write_cluster_json(
        folder, [node], cluster="reference", partitions=2,
        limits={"calls_per_second_user": 0, "failed_logins_per_minute": 0}, timing={"http_timeout_ms": 60_000})
    cluster = cleanup.enter_context(LocalCluster(folder, program, log="terminal"))
    cluster.start_nodes("--log-level", "error", "--exit-with-parent")
    cluster.wait_until_ready()
    return [f"http://127.0.0.1:{node[port]}" for port in ("client_port", "admin_port")]


def upload(client, headers):
    about = {"name": "a.json", "type": "application/json", "size": 2, "duration": 1.5, "waveform": [0, 1024]}
    file = call("POST", f"{client}/api/files", about, headers)
    return call("PUT", file["upload"]["url"], {})


def check_frames(client, admin, headers, file):
    """Lets two users talk, and validates each frame in both directions. Returns their first message."""
    reference = call("GET", f"{client}/asyncapi.json")
    messages = reference["channels"]["session"]["messages"]
    unseen = set(messages) - {"server.skipped", "server.token_expiring"}  # these take time

    def valid(side, frame):
        name = f"{side}.{frame['op']}"
        jsonschema_rs.validate({**messages[name]["payload"], "components": reference["components"]}, frame)
        unseen.discard(name)
        return frame

    def send(session, op, until=None, **fields):
        if until == "accepted":
            fields["id"] = str(uuid.uuid4())
        session.send(json.dumps(valid("client", {"op": op, **fields})))
        while until and (frame := valid("server", json.loads(session.recv(60))))["op"] != until:
            assert frame["op"] != "error", frame
        return until and frame

    def session(user):
        url = client.replace("http", "ws") + "/api/ws/me?device_id=phone&features=calls,changes,polls,signals,streams"
        url += ",buttons,notices,state" if user != "alice" else ""
        return connect(url, subprotocols=["roost.v1"], additional_headers={**headers, "Roost-As": user})

    with session("alice") as alice, session("bob") as bob:
        send(bob, "ping", "caught_up")
        group = call("POST", f"{client}/api/conversations", {"type": "group", "user_ids": ["bob"]}, headers)
        there = {"conversation_id": group["id"]}
        first = send(alice, "send", "accepted", **there, content="hello", mentions=["all"], attachments=[file])
        send(alice, "send", "accepted", **there, content="hello", attachments=[file], forwarded=True)
        link = {"url": "https://shop.example/", "title": "Shop"}
        linked = send(alice, "send", "accepted", **there, content=link["url"], preview=link)
        send(alice, "edit", "accepted", **there, seq=linked["seq"], content=f"see {link['url']}")
        second = send(alice, "send", "accepted", **there, content={"text": "oops"}, reply_to=first["seq"], ttl=9_999)
        send(alice, "edit", "accepted", **there, seq=first["seq"], content="hello again")
        send(alice, "react", "accepted", **there, seq=first["seq"], emoji=["👍"])
        send(alice, "pin", "accepted", **there, seq=first["seq"])
        send(alice, "delete", "accepted", **there, seq=second["seq"])
        poll = send(alice, "send", "accepted", **there, content="?", poll={"options": ["a", "b"]}, thread=first["seq"])
        send(alice, "vote", "accepted", **there, seq=poll["seq"], options=[1])
        send(alice, "close_poll", "accepted", **there, seq=poll["seq"])
        asked = send(alice, "send", "accepted", **there, content="?", buttons={"items": [{"id": "a", "label": "A"}]})
        send(alice, "press", "accepted", **there, seq=asked["seq"], button="a")
        answer = {**there, "seq": send(bob, "send", "accepted", **there, content="", streaming=True)["seq"]}
        send(bob, "append", "resend", **answer, offset=2, text="!")
        send(bob, "append", **answer, offset=0, text="Hi!")
        send(alice, "resend", "append", **answer, offset=0)
        send(alice, "stop", **answer)
        send(bob, "ping", "stop")
        send(bob, "edit", "accepted", **answer, content="Hi!", done=True)
        ring = send(alice, "call.start", "call", id=str(uuid.uuid4()), to_user="bob", video=True)
        line = {"id": ring["id"], "conversation_id": ring["conversation_id"]}
        while send(bob, "call.answer", "call", **line, answer_id=str(uuid.uuid4()))["state"] != "active":
            pass
        send(bob, "call.signal", **line, data={"sdp": ""})
        send(alice, "call.alive", "call.signal", **line)
        send(bob, "call.decline", **line, busy=False)
        send(alice, "call.end", "message", **line)
        send(alice, "send", "error", to_user="nobody", content="hello")
        send(alice, "token", "token_accepted", token=headers["Authorization"].split()[1])
        path = f"{client}/api/conversations/{group['id']}"
        call("PUT", path, {"name": "Team", "visibility": "open", "history": "all", "slow_seconds": 1}, headers)
        call("PUT", f"{client}/api/me", {"name": "Alice"}, headers)
        call("POST", f"{path}/members", {"action": "promote", "user_ids": ["bob"]}, headers)
        send(alice, "typing", **there)
        send(bob, "focus", **there)
        send(alice, "overview", "overview", people=[member["user_id"] for member in group["members"]])
        send(bob, "describe", **there)
        send(bob, "read", **there, seq=first["seq"])
        send(bob, "read", **there, thread=first["seq"], seq=poll["seq"])
        send(bob, "ack", n=0)
        send(bob, "subscribe", presence=[member["user_id"] for member in group["members"]])
        call("POST", f"{admin}/admin/team", {"name": "Reference", "username": "alice"})
        call("PUT", f"{client}/api/server/users/eve", {}, headers)
        with session("eve") as eve:
            send(eve, "ping", "caught_up")
            call("PUT", f"{client}/api/server/users/eve", {"disabled": True}, headers)
            while valid("server", json.loads(eve.recv(60)))["op"] != "signed_out":
                pass
        while unseen:
            try:
                valid("server", json.loads(bob.recv(60)))
            except TimeoutError:
                sys.exit(f"frames that never came: {sorted(unseen)}")
    print("all frames are as /asyncapi.json describes them", flush=True)
    return first


def remove_an_owner(client, headers):
    """Returns the parameters for the calls about removals, which must not remove the user whom the other calls need."""
    leaver = call("PUT", f"{client}/api/server/users/leaver", {}, headers)["user_id"]
    wanted = {"type": "channel", "user_ids": ["bob"]}
    channel = call("POST", f"{client}/api/conversations", wanted, headers | {"Roost-As": "leaver"})
    call("POST", f"{client}/api/team/people/leaver/removal", {}, headers)
    return {"user": leaver, "user_id": leaver, "conversation_id": channel["id"]}


def check_calls(url, headers, known, removed, skipped, folder):
    # Paths name things that exist. Random ids would hardly ever get beyond a 404.
    lines = [f'"path.{name}" = "{value}"' for name, value in known.items()]
    lines += ["[[operations]]", 'include-path-regex = "/(removal|ownerless)"', "[operations.parameters]"]
    lines += [f'"path.{name}" = "{value}"' for name, value in removed.items()]
    (folder / "schemathesis.toml").write_text("\n".join(["[parameters]", '"query.wait" = 0', *lines]))
    command = [sys.executable, "-m", "schemathesis.cli", "run", f"{url}/openapi.json", "--checks", CHECKS]
    command += ["--phases=examples,fuzzing", "--max-examples=20", "--max-redirects=0", "--request-timeout=90"]
    command += ["--suppress-health-check=all", f"--exclude-operation-id-regex=^({skipped}|data[A-Z].*)$"]
    command += [f"--header={name}: {value}" for name, value in headers.items()]
    return subprocess.run(command + sys.argv[2:], cwd=folder).returncode


def main():
    with ExitStack() as cleanup:
        folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        client, admin = start_node(Path(sys.argv[1]).resolve(), folder, cleanup)
        # Unlike a token, a key survives the generated logouts.
        key = call("POST", f"{admin}/admin/apikeys", {"name": "reference", "scope": "admin"})["key"]
        headers = {"Authorization": f"Bearer {key}", "Roost-As": "alice"}
        call("POST", f"{admin}/admin/users", {"username": "alice", "password": "long enough", "role": "admin"})
        bob = call("PUT", f"{client}/api/server/users/bob", {}, headers)
        file = upload(client, headers)
        message = check_frames(client, admin, headers, file)
        place = {"conversation_id": message["conversation_id"], "seq": message["seq"]}
        call("POST", f"{client}/api/reports", place, headers)
        known = {**place, "message_id": message["id"], "user": "bob", "user_id": bob["user_id"], "key": "reference"}
        known |= {**file, "device_id": "phone"}
        path = f"{client}/api/conversations/{message['conversation_id']}"
        call("POST", f"{path}/members", {"action": "silence", "user_ids": ["bob"]}, headers)
        # Two invites, so that revoking the one does not end the other.
        known["invite"] = call("POST", f"{path}/invites", {}, headers)["id"]
        known["code"] = call("POST", f"{path}/invites", {}, headers)["code"]
        call("PUT", f"{client}/api/team", {"registration": "open"}, headers)
        call("POST", f"{client}/api/team/invites", {}, headers)
        removed = remove_an_owner(client, headers)
        # Each of the skipped calls would make all later ones fail.
        failed = check_calls(client, headers, known, removed, "deleteAccount|deleteGroup", folder)
        return failed | check_calls(admin, authorization(admin), known, removed, "drain|deleteUser|deleteGroup", folder)


if __name__ == "__main__":
    sys.exit(main() if len(sys.argv) > 1 else __doc__)
