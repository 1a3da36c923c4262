"""A bot answers each message once, whatever crashes."""

import asyncio
from pathlib import Path

from roost_client import Roost, RoostError, connect

from .bot import Bot
from .cluster import Cluster

MESSAGES = [str(number) for number in range(120)]


def test_each_message_is_answered_once(cluster: Cluster, tmp_path: Path) -> None:
    bot = Bot(tmp_path, cluster.urls, "echo")
    try:
        answers = asyncio.run(asyncio.wait_for(talk(cluster, bot), 240))
    finally:
        bot.kill()
    assert [answer.split()[0] for answer in answers] == MESSAGES
    assert len({answer.split()[1] for answer in answers}) > 3, "by many runs of the bot"


async def talk(cluster: Cluster, bot: Bot) -> list[str]:
    """Returns all answers."""
    async with connect(*cluster.urls, username="ann", password="correct horse battery", register=True) as ann:
        conversation = await conversation_with(ann, "echo")
        # Fewer than lie between two kills, so that no run of the bot can do the next one's work.
        unanswered = asyncio.Semaphore(15)
        sending = asyncio.create_task(send_all(ann, conversation, unanswered))
        heard = 0
        async for message in ann.messages():
            heard += 1
            unanswered.release()
            if heard % 20 == 0:
                bot.kill()
                bot.start()
            if heard in (30, 70):
                cluster.kill(heard % 3)
            if message.text.split()[0] == MESSAGES[-1]:
                break
        await sending
        sent = [message async for message in ann.history.after(conversation, 0)]
        return [message.text for message in sent if message.sender_id != ann.user_id]


async def conversation_with(ann: Roost, name: str) -> str:
    while True:
        try:
            return (await ann.conversations.direct(name)).id
        except RoostError as error:
            assert error.code == "unknown_user", error
            await asyncio.sleep(0.1)


async def send_all(ann: Roost, conversation: str, unanswered: asyncio.Semaphore) -> None:
    for text in MESSAGES:
        await unanswered.acquire()
        await ann.send(conversation, text)
