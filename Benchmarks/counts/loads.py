"""The operations that are counted, and the users who perform them."""

import json
import random
import selectors
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from itertools import accumulate
from typing import Literal

from harness import BenchmarkError, Session, User

FEATURES = "changes,signals,streams,polls,state"
PAIRS, GROUPS, GROUP_SIZE = 32, 8, 50
# In the load of people, each pair of users shares so many conversations.
CHATS_A_PAIR = 62


def texts(count: int, alphabet: str) -> list[str]:
    """Makes texts of about 100 characters, as JSON. As in real ones, a few words are common and most are rare."""
    chance = random.Random(1)
    words = ["".join(chance.choices(alphabet, k=chance.randint(2, 9))) for _ in range(20_000)]
    weights = list(accumulate(1 / rank for rank in range(1, len(words) + 1)))
    return [f'"{" ".join(chance.choices(words, cum_weights=weights, k=15)).capitalize()}"' for _ in range(count)]


@dataclass(frozen=True)
class MessageLoad:
    # The messages of a run, and the most that each sender has under way.
    total: int
    window: int
    rate: float | None = None
    # With "people", messages go to thousands of conversations, and their receivers read them.
    among: Literal["pairs", "groups", "people"] = "pairs"


class Chatters:
    """Users who stay connected. They form pairs, and groups that share their receivers, as in `roost bench`."""

    def __init__(self) -> None:
        self.chance = random.Random(2)
        self.texts = texts(3600, "etaoinshrdlucmfwypvbgk") + texts(400, "оеаинтсрвлкмдпуя")
        with ThreadPoolExecutor(8) as pool:
            self.users = list(pool.map(lambda node: User(node, FEATURES), range(2 * PAIRS)))
        # The two users of a pair are at different nodes.
        self.readers = dict(zip(self.users[:PAIRS], self.users[PAIRS:], strict=True))
        owners, receivers = self.users[:GROUPS], self.users[1 - GROUP_SIZE :]
        self.conversations = {
            "pairs": {
                sender: [sender.create_conversation("direct", [reader])] for sender, reader in self.readers.items()
            },
            "groups": {owner: [owner.create_conversation("group", receivers, name="Counted")] for owner in owners},
        }

    def add_people(self) -> None:
        """Makes the conversations of that load. Each gets a history, so that batches of its messages fall due."""

        def chats(sender: User) -> list[str]:
            return [
                sender.create_conversation("group", [self.readers[sender]], name="Chat") for _ in range(CHATS_A_PAIR)
            ]

        with ThreadPoolExecutor(PAIRS) as pool:
            self.conversations["people"] = dict(zip(self.readers, pool.map(chats, self.readers), strict=True))
        self.send(MessageLoad(total=32 * PAIRS * CHATS_A_PAIR, window=64, among="people"))

    def connect(self) -> None:
        for user in self.users:
            user.reconnect()

    def send(self, load: MessageLoad) -> int:
        """Returns the number of messages, once all are accepted and delivered."""
        senders = self.conversations[load.among]
        turns = list(senders)
        due, under_way = dict.fromkeys(senders, 0), dict.fromkeys(senders, 0)
        released, awaited = 0, load.total * (GROUP_SIZE if load.among == "groups" else 2)
        with selectors.DefaultSelector() as selector:
            for user in self.users:
                selector.register(user.session.socket, selectors.EVENT_READ, user)
            began = heard = time.monotonic()
            while awaited > 0:
                now = time.monotonic()
                while released < load.total and (not load.rate or began + released / load.rate <= now):
                    due[turns[released % len(turns)]] += 1
                    released += 1
                for sender, conversations in senders.items():
                    if count := min(due[sender], load.window - under_way[sender]):
                        sender.session.write(*map(self.message, self.chance.choices(conversations, k=count)))
                        due[sender] -= count
                        under_way[sender] += count
                pause = began + released / load.rate - now if load.rate and released < load.total else 1
                for key, _ in selector.select(pause):
                    accepted, delivered = self.receive(key.data.session, reads=load.among == "people")
                    awaited, heard = awaited - accepted - delivered, now
                    if accepted:
                        under_way[key.data] -= accepted
                if now > heard + 120:
                    raise BenchmarkError(f"{awaited} answers and deliveries have not come")
        return load.total

    def message(self, conversation: str) -> str:
        text = self.chance.choice(self.texts)
        # The SDKs say how far the sender has read. Nobody else writes in these conversations.
        fields = f'"conversation_id":"{conversation}","content":{text},"read_seq":0'
        return f'{{"op":"send","id":"{uuid.uuid4()}",{fields}}}'

    @staticmethod
    def receive(session: Session, reads: bool) -> tuple[int, int]:
        """Counts the accepted and the delivered messages. It parses few frames, so as to keep up with the nodes."""
        frames = session.read()
        accepted = sum(b'"op":"accepted"' in frame for frame in frames)
        delivered = [frame for frame in frames if b'"op":"message"' in frame]
        if refusal := next((frame for frame in frames if b'"op":"error"' in frame), None):
            raise BenchmarkError(f"a node has answered {refusal.decode()}")
        if delivered:
            read = map(json.loads, delivered if reads else [])
            marks = ({"op": "read", "conversation_id": each["conversation_id"], "seq": each["seq"]} for each in read)
            session.write({"op": "ack", "n": json.loads(delivered[-1])["n"]}, *marks)
        return accepted, len(delivered)
