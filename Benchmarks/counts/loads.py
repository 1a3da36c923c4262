"""The operations that are counted, and the users who perform them."""

import http.client
import json
import random
import selectors
import time
import uuid
import warnings
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from itertools import accumulate
from typing import Any, Literal

from harness import PORT, Frame, Session, call
from meters import Failure

PHONES, CONVERSATIONS, PAGE = 80, 20, 30
PAIRS, GROUPS, GROUP_SIZE = 32, 8, 50
GREETING = "Hello, shall we meet at the station at 7?"
CONTENT = (GREETING + " ") * 6
# In the load of people, each pair of users shares so many conversations.
CHATS_A_PAIR = 62


def texts(count: int, alphabet: str) -> list[str]:
    """Makes texts of about 100 characters, as JSON. As in real ones, a few words are common and most are rare."""
    chance = random.Random(1)
    words = ["".join(chance.choices(alphabet, k=chance.randint(2, 9))) for _ in range(20_000)]
    weights = list(accumulate(1 / rank for rank in range(1, len(words) + 1)))
    return [f'"{" ".join(chance.choices(words, cum_weights=weights, k=15)).capitalize()}"' for _ in range(count)]


class Device(Session):
    """A session that acknowledges all that comes while it waits for a frame."""

    features = "changes,signals,streams,polls,state"

    def expect(self, op: str) -> Frame:
        while True:
            while not self.waiting:
                self.waiting += map(json.loads, self.read())
                if numbers := [frame["n"] for frame in self.waiting if "n" in frame]:
                    self.write({"op": "ack", "n": numbers[-1]})
            frame = self.waiting.pop(0)
            if frame["op"] == op:
                return frame
            if frame["op"] == "error":
                raise Failure(f"a node has answered {frame}")


class Phone(Device):
    """A user who connects only for a moment."""

    features = "changes,signals"
    # The conversation that has a page of messages, and the state of the user's list.
    chat = state = ""

    def greet(self, partners: list["Phone"]) -> None:
        self.connect()
        for partner in partners:
            self.write({"op": "send", "id": str(uuid.uuid4()), "to_user": partner.name, "content": GREETING})
        self.chat = [self.expect("accepted") for _ in partners][-1]["conversation_id"]
        self.socket.close()


class Phones:
    """Users with direct conversations. Each of the first half writes a page of messages to one of the second."""

    def __init__(self) -> None:
        half = PHONES // 2
        with ThreadPoolExecutor(8) as pool:
            self.all = list(pool.map(Phone, range(PHONES)))
            for phone in self.all:
                phone.socket.close()
            left, right = self.all[:half], self.all[half:]
            self.couples = list(zip(left, right, strict=True))

            def write(number: int) -> None:
                left[number].greet([right[(number + step) % half] for step in range(1, CONVERSATIONS)])
                right[number].greet([left[(number - step) % half] for step in range(1, CONVERSATIONS)])
                left[number].greet([right[number]] * PAGE)
                right[number].chat = left[number].chat

            list(pool.map(write, range(half)))
            list(pool.map(self.connect, self.all))

    def warm_up(self, count: int) -> None:
        """Chooses so many visitors. Each lists, has one conversation changed, and does every operation once."""
        couples = self.couples[: count // 2]
        self.visitors = [phone for couple in couples for phone in couple]
        self.http = {port: http.client.HTTPConnection("127.0.0.1", port) for port in range(PORT, PORT + 9, 3)}
        for phone in self.visitors:
            phone.state = self.list(phone).get("state", "")
        for writer, reader in couples:
            writer.greet([reader])
        for phone in self.visitors:
            self.connect(phone)
            self.page(phone)
            self.list(phone)

    def each(self, operation: Callable[[Phone], object], rate: float) -> int:
        began = time.monotonic()
        for turn, phone in enumerate(self.visitors):
            time.sleep(max(0, began + turn / rate - time.monotonic()))
            operation(phone)
        return len(self.visitors)

    def get(self, phone: Phone, path: str) -> Any:
        connection = self.http[phone.port]
        connection.request("GET", path, headers={"Authorization": f"Bearer {phone.token}"})
        response = connection.getresponse()
        body = response.read()
        if response.status != 200:
            raise Failure(f"GET {path} was answered with {response.status} {body.decode()}")
        return json.loads(body)

    def list(self, phone: Phone) -> Frame:
        page: Frame = self.get(phone, "/api/conversations?limit=50")
        if len(page["conversations"]) != CONVERSATIONS:
            raise Failure(f"a list has {len(page['conversations'])} of {CONVERSATIONS} conversations")
        return page

    def since(self, phone: Phone) -> None:
        page = self.get(phone, f"/api/conversations?limit=50&since={phone.state}")
        listed = [each["id"] for each in page["conversations"]]
        if page.get("reset") or phone.chat not in listed:
            raise Failure("a list with since was reset, or lacks the conversation that has changed")
        if len(listed) > 1:
            warnings.warn("a list with since has more than the one conversation that has changed", stacklevel=1)

    def page(self, phone: Phone) -> None:
        messages = self.get(phone, f"/api/conversations/{phone.chat}/messages?size={PAGE}")
        if len(messages) != PAGE:
            raise Failure(f"a page has {len(messages)} of {PAGE} messages")

    def connect(self, phone: Phone) -> None:
        phone.connect()
        phone.socket.close()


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
            self.sessions: list[Session] = list(pool.map(Device, range(2 * PAIRS)))
        # The two users of a pair are at different nodes.
        self.readers = dict(zip(self.sessions[:PAIRS], self.sessions[PAIRS:], strict=True))
        owners, receivers = self.sessions[:GROUPS], self.sessions[1 - GROUP_SIZE :]
        self.conversations = {
            "pairs": {sender: [self.create(sender, "direct", [reader])] for sender, reader in self.readers.items()},
            "groups": {owner: [self.create(owner, "group", receivers, name="Counted")] for owner in owners},
        }

    def add_people(self) -> None:
        """Makes the conversations of that load. Each gets a history, so that batches of its messages fall due."""

        def chats(sender: Session) -> list[str]:
            return [self.create(sender, "group", [self.readers[sender]], name="Chat") for _ in range(CHATS_A_PAIR)]

        with ThreadPoolExecutor(PAIRS) as pool:
            self.conversations["people"] = dict(zip(self.readers, pool.map(chats, self.readers), strict=True))
        self.send(MessageLoad(total=32 * PAIRS * CHATS_A_PAIR, window=64, among="people"))

    @staticmethod
    def create(owner: Session, kind: str, others: list[Session], **more: str) -> str:
        wanted = {"type": kind, "user_ids": [other.name for other in others]}
        return str(call(owner.port, "/api/conversations", {**wanted, **more}, owner.token)["id"])

    def connect(self) -> None:
        for session in self.sessions:
            session.socket.close()
            session.connect()

    def send(self, load: MessageLoad) -> int:
        """Returns the number of messages, once all are accepted and delivered."""
        senders = self.conversations[load.among]
        turns = list(senders)
        due, under_way = dict.fromkeys(senders, 0), dict.fromkeys(senders, 0)
        released, awaited = 0, load.total * (GROUP_SIZE if load.among == "groups" else 2)
        with selectors.DefaultSelector() as selector:
            for session in self.sessions:
                selector.register(session.socket, selectors.EVENT_READ, session)
            began = heard = time.monotonic()
            while awaited > 0:
                now = time.monotonic()
                while released < load.total and (not load.rate or began + released / load.rate <= now):
                    due[turns[released % len(turns)]] += 1
                    released += 1
                for sender, conversations in senders.items():
                    if count := min(due[sender], load.window - under_way[sender]):
                        sender.write(*map(self.message, self.chance.choices(conversations, k=count)))
                        due[sender] -= count
                        under_way[sender] += count
                pause = began + released / load.rate - now if load.rate and released < load.total else 1
                for key, _ in selector.select(pause):
                    accepted, delivered = self.receive(key.data, reads=load.among == "people")
                    awaited, heard = awaited - accepted - delivered, now
                    if accepted:
                        under_way[key.data] -= accepted
                if now > heard + 120:
                    raise Failure(f"{awaited} answers and deliveries have not come")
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
            raise Failure(f"a node has answered {refusal.decode()}")
        if delivered:
            read = map(json.loads, delivered if reads else [])
            marks = ({"op": "read", "conversation_id": each["conversation_id"], "seq": each["seq"]} for each in read)
            session.write({"op": "ack", "n": json.loads(delivered[-1])["n"]}, *marks)
        return accepted, len(delivered)
