# Once it has signed up, show it to everybody as a bot: roost users mark-bot --username assistant
import asyncio
import logging
from collections.abc import AsyncIterator
from os import environ

from openai import AsyncOpenAI, AsyncStream, BadRequestError
from openai.types.chat import ChatCompletionChunk

from roost_client import Message, Roost, connect

NODES = environ.get("NODES", "http://localhost:8001 http://localhost:8002 http://localhost:8003").split()
MODEL = AsyncOpenAI(base_url=environ["OPENAI_BASE_URL"], api_key=environ.get("OPENAI_API_KEY", "none")).chat.completions


async def ask(roost: Roost, question: Message, earlier: int = 20) -> AsyncStream[ChatCompletionChunk]:
    turns = await roost.dialogue(question, earlier)
    try:
        return await MODEL.create(model=environ["MODEL"], messages=turns, stream=True)
    except BadRequestError:  # That is how a model refuses more than fits its context.
        if earlier == 0:
            raise
        return await ask(roost, question, earlier // 2)


async def think(roost: Roost, question: Message) -> AsyncIterator[str]:
    end = None
    async with await ask(roost, question) as chunks:
        async for choice in (choice async for chunk in chunks for choice in chunk.choices):
            end = choice.finish_reason or end
            yield choice.delta.content or ""
    if end != "stop":
        raise EOFError(f"the model's answer was cut off: finish_reason is {end}")


async def main(password: str) -> None:
    async with connect(*NODES, username="assistant", password=password, register=True, store="assistant.db") as roost:
        async for question in roost.messages():
            try:
                if question.text:
                    await roost.answer(question, think(roost, question), type="markdown")
            except Exception:  # The answer is marked as interrupted. Go on with the next question.
                logging.exception("no whole answer")


asyncio.run(main(environ["BOT_PASSWORD"]))
