"""Measures what sessions, connections and unfinished handshakes cost one node, without TLS and with it."""

import argparse
import ssl
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from harness import (
    NO_PINGS,
    PORT,
    Session,
    client_tls,
    cpu_ms,
    dial,
    memory_bytes,
    no_limits,
    request,
    running_nodes,
    sign_up,
)

DEVICES = 25
CONNECTIONS = 300


@contextmanager
def running_node(program: str, *, has_tls: bool) -> Iterator[tuple[int, ssl.SSLContext | None]]:
    """Yields the process id of a new node, and the TLS settings for its clients."""
    with tempfile.TemporaryDirectory() as directory:
        security, tls = client_tls(Path(directory)) if has_tls else ({}, None)
        limits = no_limits("bytes", "messages")
        with running_nodes(program, Path(directory), 1, security=security, timing=NO_PINGS, limits=limits) as cluster:
            yield cluster.pid(0), tls


def measure_sessions(pid: int, tls: ssl.SSLContext | None, count: int) -> str:
    def open_sessions(name: str, users: int) -> list[Session]:
        tokens = [sign_up(PORT, f"{name}{number}", tls) for number in range(users)]
        return [Session(PORT, token, f"device_id={device}", tls) for token in tokens for device in range(DEVICES)]

    def settled_kilobytes() -> float:
        time.sleep(3)
        return memory_bytes(pid, "RssAnon") / 1000

    # The first sessions also pay for what all of them share.
    first = open_sessions("first", 8)
    before = settled_kilobytes()
    sessions = open_sessions("user", max(1, count // DEVICES))
    idle = (settled_kilobytes() - before) / len(sessions)
    # These are 100 kB each way. The node keeps nothing of a ping, so what remains belongs to the connection.
    for _ in range(4):
        for session in sessions:
            session.ping(b"p" * 125, times=200)
        for session in sessions:
            while session.unanswered_pings:
                session.read()
    used = (settled_kilobytes() - before) / len(sessions)
    began = cpu_ms(pid)
    for _ in range(CONNECTIONS):
        request(dial(PORT, tls), "POST", "/api/nothing", {})
    connection = (cpu_ms(pid) - began) / CONNECTIONS
    for session in first + sessions:
        session.socket.close()
    return f"a session has {idle:.1f} kB when idle and {used:.1f} kB after use; a connection takes {connection:.2f} ms"


def usual_hello() -> bytes:
    """Returns the first message of a TLS client."""
    sent = ssl.MemoryBIO()
    client = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).wrap_bio(ssl.MemoryBIO(), sent, server_hostname="localhost")
    with suppress(ssl.SSLWantReadError):
        client.do_handshake()
    return sent.read()


def largest_hello() -> bytes:
    """Returns all but the last bytes of a first message of 16 KiB."""
    hello = b"\x01" + (16_380).to_bytes(3) + b"\x03\x03" + bytes(16_373)
    return b"\x16\x03\x01" + len(hello).to_bytes(2) + hello


def measure_handshakes(pid: int, hello: bytes, count: int) -> str:
    before = memory_bytes(pid, "VmRSS")
    with ExitStack() as connections:
        for _ in range(count):
            connections.enter_context(dial(PORT)).sendall(hello)
        time.sleep(0.5)
        return f"{(memory_bytes(pid, 'VmRSS') - before) / count / 1024:.1f} kB"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("count", type=int, nargs="?", default=1000, help="of sessions, and of handshakes")
    options = parser.parse_args()
    for has_tls in False, True:
        with running_node(options.program, has_tls=has_tls) as (pid, tls):
            print("TLS:  " if has_tls else "plain:", measure_sessions(pid, tls, options.count), flush=True)
    for which, hello in ("a usual", usual_hello()), ("the largest", largest_hello()):
        with running_node(options.program, has_tls=True) as (pid, _):
            print(f"a handshake with {which} first message holds", measure_handshakes(pid, hello, options.count))


if __name__ == "__main__":
    main()
