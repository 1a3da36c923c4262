"""Times the pieces of a streamed answer until they reach a reader at another node: alone, and among many answers."""

import argparse
import json
import multiprocessing
import os
import select
import statistics
import sys
import tempfile
import time
from multiprocessing.connection import Connection
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from harness import NO_PINGS, BenchmarkError, User, running_nodes

PIECE = "ten bytes "
PIECES = 400
PIECES_A_SECOND = 20
MESSAGES_A_SECOND = 200
"""Other users send these messages while the many answers stream."""


class Pair:
    """A sender and a reader at another node, with their conversation and the answer that streams in it."""

    def __init__(self, node: int) -> None:
        sender = User(node, "changes,streams")
        reader = User(node + 1, "changes,streams")
        self.id = sender.create_conversation("direct", [reader])
        self.sender = sender.session
        self.reader = reader.session
        self.seq = 0
        """The answer's seq once it is accepted, and 0 while there is no answer."""
        self.written = 0
        self.say_hello()

    def say_hello(self) -> None:
        self.sender.send(conversation_id=self.id, content="hello")
        self.sender.expect("accepted")
        self.reader.expect("message")

    def begin(self) -> None:
        self.written = 0
        self.sender.send(conversation_id=self.id, content="", streaming=True)

    def append(self) -> None:
        place = f'"conversation_id":"{self.id}","seq":{self.seq},"offset":{self.written * len(PIECE)}'
        self.sender.write(f'{{"op":"append",{place},"text":"{PIECE}"}}')
        self.written += 1

    def end(self) -> None:
        content = PIECE * self.written or "edited"
        self.sender.send(op="edit", conversation_id=self.id, seq=self.seq, content=content, done=True)
        self.seq = 0


def one_answer(pair: Pair) -> list[float]:
    """Returns the delay of each piece."""
    pair.begin()
    pair.seq = pair.sender.expect("accepted")["seq"]
    pair.reader.expect("message")
    delays = []
    for _ in range(PIECES):
        began = time.perf_counter()
        pair.append()
        pair.reader.expect("append")
        delays.append(time.perf_counter() - began)
        time.sleep(0.01)
    pair.end()
    return delays


def many_answers(pairs: list[Pair], seconds: float) -> list[float]:
    """Streams an answer in each pair, and the next when one ends. Returns the delays of a sample of the pieces."""
    count = len(pairs)
    sessions = {each.socket.fileno(): (pair, each) for pair in pairs for each in (pair.sender, pair.reader)}
    poll = select.epoll()
    for number in sessions:
        poll.register(number, select.EPOLLIN)
    # The first answers differ in length, so that they do not all end at once.
    lengths = {pair: 1 + PIECES * index // count for index, pair in enumerate(pairs)}
    # For each frame that the node has not accepted yet, this says whether the frame begins an answer.
    unanswered: dict[Pair, list[bool]] = {pair: [] for pair in pairs}
    # For a sample of the answers, this says when each piece that is under way was written.
    sample: dict[Pair, list[float]] = {pair: [] for pair in pairs[:: max(1, count // 20)]}
    delays = []
    began = time.monotonic()
    turn = 0
    while (now := time.monotonic() - began) < seconds or any(pair.seq or unanswered[pair] for pair in pairs):
        if now > seconds + 120:
            raise BenchmarkError("the answers have not ended")
        while turn < now * PIECES_A_SECOND * count:
            pair = pairs[turn % count]
            turn += 1
            if pair.seq and (pair.written >= lengths[pair] or now >= seconds):
                pair.end()
                unanswered[pair].append(False)
                lengths[pair] = PIECES
            elif pair.seq:
                pair.append()
                sample.get(pair, []).append(time.perf_counter())
            elif not unanswered[pair] and now < seconds:
                pair.begin()
                unanswered[pair].append(True)
        for number, _ in poll.poll(0):
            pair, session = sessions[number]
            for text in session.read():
                if b'"op":"append"' in text:
                    if pair in sample:
                        pieces = text.count(PIECE.encode())
                        delays += [time.perf_counter() - at for at in sample[pair][:pieces]]
                        del sample[pair][:pieces]
                    continue
                frame = json.loads(text)
                if frame["op"] == "error":
                    print(f"a node has answered {frame}", file=sys.stderr)
                if "n" in frame:
                    session.write({"op": "ack", "n": frame["n"]})
                elif "id" in frame and unanswered[pair].pop(0):
                    pair.seq = frame.get("seq", 0)
        time.sleep(0.001)
    return delays


def stream(options: argparse.Namespace, parent: Connection) -> None:
    """This process stands for other machines, so it gets only the CPU time that is left over."""
    pairs = [Pair(index) for index in range(options.answers)]
    os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
    parent.send("ready")
    report(f"{options.answers} answers at once", many_answers(pairs, options.seconds))


def chat(pairs: list[Pair], seconds: float) -> None:
    """Sends ordinary messages at a steady rate, and acknowledges them."""
    sessions = {each.socket: each for pair in pairs for each in (pair.sender, pair.reader)}
    began = time.monotonic()
    for number in range(int(seconds * MESSAGES_A_SECOND)):
        while (pause := began + number / MESSAGES_A_SECOND - time.monotonic()) > 0:
            for ready in select.select(list(sessions), [], [], pause)[0]:
                for frame in map(json.loads, sessions[ready].read()):
                    if "n" in frame:
                        sessions[ready].write({"op": "ack", "n": frame["n"]})
        pair = pairs[number % len(pairs)]
        pair.sender.send(conversation_id=pair.id, content="hello")


def report(what: str, delays: list[float]) -> None:
    percentiles = statistics.quantiles(delays, n=100)
    print(f"{what}: median {percentiles[49] * 1e3:.2f} ms, p99 {percentiles[98] * 1e3:.2f} ms", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--answers", type=int, default=500, help="that stream at once")
    parser.add_argument("--seconds", type=float, default=12.5, help="for which they stream")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory, running_nodes(options.program, Path(directory), timing=NO_PINGS):
        time.sleep(5)  # The leaders spread over the nodes.
        report("one answer", one_answer(Pair(0)))
        pairs = [Pair(index) for index in range(12)]
        ours, theirs = multiprocessing.Pipe()
        streamer = multiprocessing.Process(target=stream, args=(options, theirs), daemon=True)
        streamer.start()
        theirs.close()
        ours.recv()
        chat(pairs, options.seconds)
        streamer.join()
    sys.exit(streamer.exitcode)


if __name__ == "__main__":
    main()
