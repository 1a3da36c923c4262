"""What streamed answers cost: how long a piece takes to a reader at another node, how many log entries an answer
writes, and the delay of others' messages without and with many answers at once, by turns.
"""

import argparse
import json
import multiprocessing
import select
import tempfile
import time
from multiprocessing.connection import Connection
from typing import Any

from harness import (
    ADMIN_PORT,
    Pair,
    call,
    cluster,
    common_options,
    compare,
    give_way,
    messages,
    summary,
)

PIECE = "ten bytes "
PIECES = 400


class Answering(Pair):
    seq = written = 0

    def begin(self, **more: Any) -> None:
        self.seq = self.written = 0
        self.sender.send(self.id, "", **{"streaming": True} | more)

    def append(self) -> None:
        place = f'"conversation_id":"{self.id}","seq":{self.seq},"offset":{self.written * len(PIECE)}'
        self.sender.write(f'{{"op":"append",{place},"text":"{PIECE}"}}')
        self.written += 1

    def end(self, **more: Any) -> None:
        self.sender.send(
            self.id,
            PIECE * self.written or "edited",
            **{"op": "edit", "seq": self.seq, "done": True} | more,
        )
        self.seq = 0

    def entries(self) -> int:
        """Those of its partition, once the cursors have come to rest."""
        time.sleep(2)
        partition = call(ADMIN_PORT, f"/admin/conversations/{self.id}")["partition"]
        return int(
            next(
                each["last_index"]
                for each in call(ADMIN_PORT, "/admin/partitions")
                if each["id"] == partition
            )
        )


def one_answer(pair: Answering, streams: bool) -> list[float]:
    """The delay of each piece. Unless it `streams`, it is a message that is edited as much later."""
    before, delays = pair.entries(), []
    pair.begin(streaming=streams)
    pair.seq = pair.sender.expect("accepted")["seq"]
    pair.reader.expect("message")
    for _ in range(PIECES):
        if streams:
            began = time.perf_counter()
            pair.append()
            pair.reader.expect("append")
            delays.append(time.perf_counter() - began)
        time.sleep(0.01)
    pair.end(done=streams)
    pair.sender.expect("accepted")
    pair.reader.expect("changed")
    print(
        f"log entries during {'an answer' if streams else 'a message and its edit'}: {pair.entries() - before}"
    )
    return delays


def load(options: argparse.Namespace, orders: Connection) -> None:
    """For each order, streams the answers for so many seconds. One that ends is followed by the next."""
    count, pace = options.answers, options.pace
    pairs = [Answering(index) for index in range(count)]
    sessions = {
        each.socket.fileno(): (pair, each)
        for pair in pairs
        for each in (pair.sender, pair.reader)
    }
    poll = select.epoll()
    for number in sessions:
        poll.register(number, select.EPOLLIN)
    give_way(options)
    orders.send("ready")
    while seconds := orders.recv():
        counts = {"written": 0, "read": 0, "errors": 0}
        # The first answers differ in length, so that they do not all end at once.
        lengths = {
            pair: 1 + PIECES * index // count for index, pair in enumerate(pairs)
        }
        unanswered: dict[Answering, list[bool]] = {pair: [] for pair in pairs}
        # For a sample of the answers: when each piece that is under way was written.
        sample: dict[Answering, list[float]] = {
            pair: [] for pair in pairs[:: max(1, count // 20)]
        }
        delays = []
        began, turn = time.monotonic(), 0
        while (now := time.monotonic() - began) < seconds or any(
            pair.seq or unanswered[pair] for pair in pairs
        ):
            while turn < now * pace * count:
                pair, turn = pairs[turn % count], turn + 1
                if pair.seq and (pair.written >= lengths[pair] or now >= seconds):
                    pair.end()
                    unanswered[pair].append(False)
                    lengths[pair] = PIECES
                elif pair.seq:
                    pair.append()
                    counts["written"] += 1
                    sample.get(pair, []).append(time.perf_counter())
                elif not unanswered[pair] and now < seconds:
                    pair.begin()
                    unanswered[pair].append(True)
            for number, _ in poll.poll(0):
                pair, session = sessions[number]
                for text in session.read():
                    if b'"op":"append"' in text:
                        counts["read"] += (pieces := text.count(PIECE.encode()))
                        if pair in sample:
                            delays += [
                                time.perf_counter() - at for at in sample[pair][:pieces]
                            ]
                            del sample[pair][:pieces]
                        continue
                    frame = json.loads(text)
                    counts["errors"] += frame["op"] == "error"
                    if "n" in frame:
                        session.write({"op": "ack", "n": frame["n"]})
                    elif "id" in frame and unanswered[pair].pop(0):
                        pair.seq = frame.get("seq", 0)
            time.sleep(0.001)
        orders.send(f"pieces {counts}, their delay: {summary(delays)}")


def measure(options: argparse.Namespace) -> None:
    print(
        f"a piece to a reader at another node: {summary(one_answer(Answering(0), streams=True))}"
    )
    one_answer(Answering(0), streams=False)
    pairs = [Pair(index) for index in range(12)]
    orders, theirs = multiprocessing.Pipe()
    multiprocessing.Process(target=load, args=(options, theirs), daemon=True).start()
    theirs.close()
    orders.recv()
    without, beside = [], []
    for _ in range(options.rounds):
        time.sleep(2)
        without += (
            delays := messages(pairs, options.seconds, options.rate, until="message")
        )
        print(f"without: {summary(delays)}")
        orders.send(options.seconds + 2.5)
        time.sleep(2)
        beside += (
            delays := messages(pairs, options.seconds, options.rate, until="message")
        )
        print(f"with:    {summary(delays)}; {orders.recv()}", flush=True)
    orders.send(0)
    print(compare(without, beside))


if __name__ == "__main__":
    parser = common_options(__doc__)
    parser.add_argument("--answers", type=int, default=500, help="at once")
    parser.add_argument(
        "--pace", type=float, default=20, help="pieces a second of each"
    )
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, cluster(arguments.program, folder):
        measure(arguments)
