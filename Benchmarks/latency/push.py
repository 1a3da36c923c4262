"""What pushes cost the senders: their wait for `accepted` without and with pushes, by turns, under the same load of
messages. Needs `pip install cryptography`.
"""

import argparse
import asyncio
import itertools
import json
import multiprocessing
import os
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from multiprocessing.connection import Connection
from pathlib import Path
from typing import cast

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from harness import (
    ADMIN_PORT,
    PORT,
    Frame,
    Pair,
    Session,
    call,
    cluster,
    common_options,
    compare,
    give_way,
    messages,
    summary,
)

STAND_IN_PORT = PORT + 9
# Between the messages of a group. It is above the 1.5 s within which a newer message replaces a push.
SECONDS_APART = 2


class StandIn(asyncio.Protocol):
    """Accepts everything and decodes nothing, since it shares the cores with the nodes."""

    pushes = 0

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.link = cast(asyncio.Transport, transport)
        self.rest = b""
        self.is_http2 = False

    def data_received(self, data: bytes) -> None:
        self.rest += data
        if not self.is_http2 and self.rest.startswith(
            b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
        ):
            self.is_http2, self.rest = True, self.rest[24:]
            # Settings that allow 1,000 streams, and a window that lasts.
            self.link.write(
                bytes.fromhex(
                    "000006040000000000 0003000003e8  000004080000000000 70000000"
                )
            )
        self.link.write(self.frames() if self.is_http2 else self.requests())

    def frames(self) -> bytes:
        answers, at, data = [], 0, self.rest
        while at + 9 <= len(data) and (
            end := at + 9 + int.from_bytes(data[at : at + 3])
        ) <= len(data):
            kind, flag = data[at + 3], data[at + 4] & 1
            if kind == 0 and flag:
                StandIn.pushes += 1
                answers.append(
                    b"\0\0\1\1\5" + data[at + 5 : at + 9] + b"\x88"
                )  # :status 200
            elif kind in (4, 6) and not flag:  # Settings and pings are acknowledged.
                answers.append(
                    b"\0\0\0\4\1\0\0\0\0"
                    if kind == 4
                    else b"\0\0\x08\6\1" + data[at + 5 : end]
                )
            at = end
        self.rest = data[at:]
        return b"".join(answers)

    def requests(self) -> bytes:
        head, _, body = self.rest.partition(b"\r\n\r\n")
        if not body or len(body) < int(
            head.partition(b"content-length: ")[2].partition(b"\r")[0]
        ):
            return b""
        self.rest = b""
        StandIn.pushes += 1
        return b'HTTP/1.1 200 OK\r\ncontent-length: 20\r\n\r\n{"access_token":"t"}'


def write_keys(directory: Path) -> Frame:
    """Returns the section `push`."""

    def pem(key: ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey) -> str:
        form = serialization.PrivateFormat.PKCS8
        return key.private_bytes(
            serialization.Encoding.PEM, form, serialization.NoEncryption()
        ).decode()

    url = f"http://127.0.0.1:{STAND_IN_PORT}"
    (directory / "key.p8").write_text(pem(ec.generate_private_key(ec.SECP256R1())))
    account = {"project_id": "b", "client_email": "b@b.example", "token_uri": url}
    (directory / "fcm.json").write_text(
        json.dumps(
            account | {"private_key": pem(rsa.generate_private_key(65537, 2048))}
        )
    )
    return {
        "apns": {
            "key_file": "key.p8",
            "key_id": "K",
            "team_id": "T",
            "topic": "b",
            "url": url,
        },
        "fcm": {"service_account_file": "fcm.json", "url": url},
    }


def make_groups(
    options: argparse.Namespace, writers: list[Session], subscribe: bool
) -> list[tuple[Session, str]]:
    """Groups whose members are all away, each with its writer."""
    key = call(
        ADMIN_PORT, "/admin/apikeys", {"name": f"bench-{subscribe:d}", "scope": "write"}
    )["key"]

    def member(number: int) -> str:
        name, port = f"member-{subscribe:d}-{number}", PORT + 3 * (number % 3)
        call(port, f"/api/server/users/{name}", {}, key, method="PUT")
        if subscribe:
            subscription = {"provider": options.provider, "token": os.urandom(32).hex()}
            call(port, "/api/devices/phone/push", subscription, key, name, "PUT")
        return name

    with ThreadPoolExecutor(24) as pool:
        names = list(pool.map(member, range(options.pushes * SECONDS_APART)))
    groups = []
    for first, writer in zip(
        range(0, len(names), options.members), itertools.cycle(writers)
    ):
        group = {
            "type": "group",
            "name": "Team",
            "user_ids": names[first : first + options.members],
        }
        groups.append(
            (writer, call(writer.port, "/api/conversations", group, writer.token)["id"])
        )
    return groups


async def load(options: argparse.Namespace, orders: Connection) -> None:
    """Writes to the groups with or without subscriptions, as ordered. Answers each order with the pushes so far."""
    loop = asyncio.get_running_loop()
    writers = [Session(node) for node in range(12)]
    sides = [make_groups(options, writers, subscribe) for subscribe in (False, True)]
    give_way(options)
    for writer in writers:
        loop.add_reader(writer.socket, writer.read)
    async with await loop.create_server(
        StandIn, "127.0.0.1", STAND_IN_PORT, backlog=1_024
    ):
        began, groups = loop.time(), sides[0]
        for count in itertools.count():
            if orders.poll():
                groups = sides[orders.recv()]
                orders.send(StandIn.pushes)
            writer, group = groups[count % len(groups)]
            writer.send(group, "x" * 100)
            await asyncio.sleep(
                began + (count + 1) * SECONDS_APART / len(groups) - loop.time()
            )


def run_load(options: argparse.Namespace, orders: Connection) -> None:
    asyncio.run(load(options, orders))


def measure(options: argparse.Namespace) -> None:
    pairs = [Pair(index) for index in range(12)]
    orders, theirs = multiprocessing.Pipe()
    generator = multiprocessing.Process(
        target=run_load, args=(options, theirs), daemon=True
    )
    generator.start()
    theirs.close()

    def pushes_after_order(subscribed: bool) -> int:
        orders.send(subscribed)
        return int(orders.recv())

    # The nodes are still indexing the new accounts and groups, which would flatter the pushes.
    for subscribed in (True, False):
        pushes_after_order(subscribed)
        messages(pairs, 10, options.rate, until="accepted")
    delays: dict[bool, list[float]] = {False: [], True: []}
    for subscribed in [False, True] * options.rounds:
        pushes_after_order(subscribed)
        time.sleep(SECONDS_APART + 0.5)
        before, began = pushes_after_order(subscribed), time.monotonic()
        delays[subscribed] += (
            turn := messages(pairs, options.seconds, options.rate, until="accepted")
        )
        rate = (pushes_after_order(subscribed) - before) / (time.monotonic() - began)
        print(f"{rate:5.0f} pushes a second: {summary(turn)}", flush=True)
    generator.terminate()
    print(compare(delays[False], delays[True]))


if __name__ == "__main__":
    parser = common_options(__doc__)
    parser.add_argument("--provider", choices=["apns", "fcm"], default="apns")
    parser.add_argument("--pushes", type=int, default=2_000, help="a second")
    parser.add_argument("--members", type=int, default=20, help="of each group")
    arguments = parser.parse_args()
    with (
        tempfile.TemporaryDirectory() as folder,
        cluster(arguments.program, folder, push=write_keys(Path(folder))),
    ):
        measure(arguments)
