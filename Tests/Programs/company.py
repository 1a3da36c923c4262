"""A cluster with a team, and what the tests of teams share."""

import asyncio
import contextlib
import subprocess
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import parse_qs, urlsplit

import aiohttp
from team import PASSWORD, PATIENCE, Team, User, request, succeed


class Company(Team):
    def __init__(self, directory, port, count):
        super().__init__(directory, port, count, limits={"calls_per_second_user": 0})

    def set_up(self):
        self.boss = self.join(succeed("POST", self.admin + "/team", {"name": "Ромашка"})["code"])

    def register(self, code, node=-1):
        username = f"u{uuid.uuid4().hex[:8]}"
        wanted = {"username": username, "password": PASSWORD, "invite": code}
        return request("POST", self.urls[node] + "/api/register", wanted)[0], username

    def join(self, code):
        status, username = self.register(code)
        assert status == 200
        return User(self, username)

    def hire(self, **invite):
        return self.join(self.boss.call("POST", "/team/invites", invite)["code"])

    def set(self, user, **change):
        return self.boss.call("PUT", f"/team/people/{user.id}", change)

    def login(self, user, node=-1, **more):
        return request("POST", self.urls[node] + "/api/login", {"username": user.username, "password": PASSWORD} | more)

    def at_all_nodes(self, work):
        with ThreadPoolExecutor() as pool:
            return sorted(pool.map(work, range(len(self.urls))))


def outcome(response):
    """Returns the error's code, or "ok"."""
    status, body = response
    return "ok" if status < 400 else body["code"]


def groups_of(user):
    return {each["id"] for each in user.call("GET", "/conversations")["conversations"]}


def code_of(uri, steps=0):
    [secret] = parse_qs(urlsplit(uri).query)["secret"]
    command = ["oathtool", "--totp", "--base32", f"--now=@{int(time.time()) + 30 * steps}", secret]
    return subprocess.check_output(command, text=True).strip()


@contextlib.asynccontextmanager
async def session_of(user, features):
    url = f"{user.team.urls[-1]}/api/ws/me?device_id=test&features={features}"
    headers = {"Authorization": f"Bearer {user.token}"}
    async with (
        aiohttp.ClientSession(headers=headers) as client,
        client.ws_connect(url, protocols=["roost.v1"]) as socket,
    ):
        yield socket


async def until_op(socket, op):
    while (found := await socket.receive_json(timeout=PATIENCE))["op"] != op:
        pass
    return found


def exchange(user, frames, meanwhile=lambda: None):
    """Sends the frames in one session. Waits for the outcome of each that has an id, and returns those."""

    async def run():
        outcomes = []
        async with session_of(user, "changes,signals,polls,buttons,calls,streams") as socket:
            meanwhile()
            for frame in frames:
                await socket.send_json(frame)
                answer = {}
                while answer.get("id") != frame.get("id"):
                    answer = await socket.receive_json(timeout=PATIENCE)
                outcomes.append(answer.get("code") or answer.get("state") or answer.get("op"))
        return outcomes

    return asyncio.run(run())


def frame(op, **fields):
    return {"op": op, "id": str(uuid.uuid4()), **fields}
