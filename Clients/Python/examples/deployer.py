import asyncio
import os

from roost_client import Button, Buttons, Change, Message, connect

NODE = os.environ.get("ROOST_NODE", "http://localhost:8001")
ASK = Buttons([Button("Deploy", "yes", style="primary"), Button("Not now", "no")], once=True)


async def main() -> None:
    async with connect(NODE, username="deployer", password="change me", register=True, store="deployer.db") as roost:
        async for event in roost.events():
            if isinstance(event, Message) and event.text.lower() == "deploy":
                await roost.answer(event, "Deploy version 1.4?", buttons=ASK)
            elif isinstance(event, Change) and event.button == "yes" and event.target:
                for question in await roost.history.get(event.conversation_id, [event.target]):
                    if question.sender_id == roost.user_id:  # Anybody can send a button with this id.
                        await roost.answer(question, "Deploying 1.4 🚀")


asyncio.run(main())
