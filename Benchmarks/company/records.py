"""Makes up three years of a company's chat, as records for `roost import`."""

import random
import time
import uuid
from collections.abc import Iterator
from typing import Any

Record = dict[str, Any]
YEARS = 3 * 365 * 86_400
TOPICS = ["design", "sales", "support", "launch", "hiring", "budget", "運用", "склад", "offsite", "legal", "data"]
NAMES = ["Ann", "Bo", "Chen", "Dimitra", "Emre", "Farah", "Goran", "花子", "Ирина", "Jamal", "Kaito", "Lucía"]


def id_of(name: str) -> str:
    return str(uuid.UUID(int=random.Random(name).getrandbits(128), version=4))


def text(chance: random.Random) -> str:
    """A few words are frequent, and most are rare."""
    ranks = (int(20_000 ** chance.random()) for _ in range(chance.randint(4, 22)))
    return " ".join(f"{rank * 2_654_435_761 % 16**6:x}" for rank in ranks)


class Company:
    """The first half of the people is online, and the others have a phone. The first person is the busiest."""

    def __init__(self, size: int) -> None:
        chance = self._chance = random.Random(size)
        self.people = [f"person{number}" for number in range(size)]
        self.online, self.away = self.people[: size // 2], self.people[size // 2 :]
        self.busiest, others = self.people[0], self.people[1:]
        self.groups = {
            "everybody": self.people,
            "online": self.online,
            "away": [self.busiest, *self.away],
            "hundred": self.people[:100],
        }
        for number in range(size * 3 // 4 - len(self.groups)):
            members = chance.sample(others, min(size // 2, int(4 * 30 ** chance.random())))
            self.groups[f"{chance.choice(TOPICS)}-{number}"] = [self.busiest] * (number % 2) + members
        pairs = {(self.busiest, other) for other in chance.sample(others, size // 8)}
        while len(pairs) < size * 9 // 10:
            one, other = sorted(chance.sample(others, 2))
            pairs.add((one, other))
        self._pairs = sorted(pairs)

    def records(self) -> Iterator[Record]:
        for person in self.people:
            name = " ".join(self._chance.sample(NAMES, 2))
            yield {"record": "user", "username": person, "name": name, "about": text(self._chance)[:40]}
        for name, members in self.groups.items():
            yield from self._conversation({"id": id_of(name), "type": "group", "name": name}, members, 160)
        for pair in self._pairs:
            yield from self._conversation({"id": id_of(str(pair)), "type": "direct"}, list(pair), 30)

    def _conversation(self, row: Record, members: list[str], count: int) -> Iterator[Record]:
        """The first message of "online" begins the long thread, whose followers have stopped reading it."""
        chance, place = self._chance, {"conversation_id": row["id"]}
        long = len(self.people) * 5 // 2 if row.get("name") == "online" else 0
        followers = members[-len(self.people) // 20 :] if long else []
        yield {"record": "conversation", **row}
        for member in members:
            own: Record = {"role": "owner" if member == members[0] else "member"}
            if member in followers:
                own["threads"] = [{"seq": 1, "following": True, "read_seq": chance.randint(1, 50)}]
            yield {"record": "member", "user_id": member, **place, **own}
        root, end = 1, time.time() - chance.uniform(3_600, 30 * 86_400)
        for seq in range(1, long + count + 1):
            message: Record = {"sender_id": chance.choice(members[:5] if long else members), "content": text(chance)}
            if seq > 1 and (seq <= long or chance.random() < 0.25):
                message["thread"] = root
            else:
                root = seq
            if chance.random() < 0.08:
                message["mentions"] = [chance.choice(members[:5] if long else members)]
            if chance.random() < 0.06:
                message["reactions_by_user"] = [{"user_id": chance.choice(members), "emoji": ["👍"]}]
            sent_at = end - YEARS * (1 - seq / (long + count))
            identity = str(uuid.UUID(int=chance.getrandbits(128), version=4))
            yield {"record": "message", "id": identity, "seq": seq, "sent_at": sent_at, **place, **message}
