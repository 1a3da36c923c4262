"""Makes up 300 people with 28 chats each, as records for `roost import`."""

import random
import time
import uuid
from collections.abc import Iterator

from records import NAMES, Record, id_of, text

COUNT = 300
PARTNERS = 20
GROUPS_OF_EACH = 8
GROUP_SIZE = 30
PAGE = 50
USERNAMES = [f"person{number}" for number in range(COUNT)]


def pair(number: int, distance: int) -> list[str]:
    """Everybody has direct chats with those whose numbers are nearest to their own."""
    return [USERNAMES[number], USERNAMES[(number + distance) % COUNT]]


def first_group(number: int) -> str:
    """Returns the id of the group of 30 people with consecutive numbers that has this person."""
    return id_of(f"group-0-{number // GROUP_SIZE}")


def records() -> Iterator[Record]:
    chance = random.Random(COUNT)
    for person in USERNAMES:
        yield {"record": "user", "username": person, "name": " ".join(chance.sample(NAMES, 2))}
    order = USERNAMES
    for layer in range(GROUPS_OF_EACH):
        for place in range(COUNT // GROUP_SIZE):
            name = f"group-{layer}-{place}"
            members = order[place * GROUP_SIZE :][:GROUP_SIZE]
            yield from _conversation({"id": id_of(name), "type": "group", "name": name}, members, 2 * PAGE, chance)
        order = chance.sample(order, COUNT)
    for number in range(COUNT):
        for distance in range(1, PARTNERS // 2 + 1):
            members = pair(number, distance)
            count = PAGE if distance == 1 else 2
            yield from _conversation({"id": id_of(str(members)), "type": "direct"}, members, count, chance)


def _conversation(row: Record, members: list[str], count: int, chance: random.Random) -> Iterator[Record]:
    """All members have written, so they may see each other's presence."""
    place = {"conversation_id": row["id"]}
    yield {"record": "conversation", **row}
    for member in members:
        yield {"record": "member", "user_id": member, "has_written": True, **place}
    end = time.time() - chance.uniform(3_600, 30 * 86_400)
    for seq in range(1, count + 1):
        identity = str(uuid.UUID(int=chance.getrandbits(128), version=4))
        message = {"sender_id": chance.choice(members), "content": text(chance), "sent_at": end - 600 * (count - seq)}
        yield {"record": "message", "id": identity, "seq": seq, **place, **message}
