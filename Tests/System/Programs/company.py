"""A cluster with a team, and what the tests of teams share."""

import asyncio
import contextlib
import subprocess
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import parse_qs, urlsplit

import aiohttp
from team import PASSWORD, PATIENCE, Team, User, request, succeed, until


class Company(Team):
    def __init__(self, directory, count, **settings):
        limits = {"calls_per_second_user": 0} | settings.pop("limits", {})
        super().__init__(directory, count, limits=limits, **settings)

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

    def remove(self, user, **options):
        """Removes somebody from the team, and repeats the request until the removal has finished."""
        until(lambda: self.begin_removal(user, **options) == (200, {"status": "removed"}))

    def begin_removal(self, user, **options):
        response = self.boss.attempt("POST", f"/team/people/{user.id}/removal", options)
        assert response in ((200, {"status": "removed"}), (202, {"status": "removing"}))
        return response

    def enable(self, user):
        """Enables an account, as soon as its removal allows that."""

        def attempt():
            found = outcome(self.boss.attempt("PUT", f"/team/people/{user.id}", {"disabled": False}))
            assert found in ("ok", "removal_pending")
            return found == "ok"

        until(attempt)

    def account(self, user):
        return succeed("GET", f"{self.admin}/users/{user.id}")

    def roles(self, group):
        members = succeed("GET", f"{self.admin}/conversations/{group}")["members"]
        return {each["user_id"]: each["role"] for each in members if each["current"]}

    def login(self, user, node=-1, **more):
        return request("POST", self.urls[node] + "/api/login", {"username": user.username, "password": PASSWORD} | more)

    def at_all_nodes(self, work):
        """Does `work` at each node at the same time, and returns the sorted outcomes or statuses.

        A request that is refused while its partition changes leaders gets 503, so it is repeated, as a client would.
        """

        def settled(node):
            return until(lambda: (found := work(node)) not in ("unavailable", 503) and found)

        with ThreadPoolExecutor() as pool:
            return sorted(pool.map(settled, range(len(self.urls))))


def outcome(response):
    """Returns the error's code, or "ok"."""
    status, body = response
    return "ok" if status < 400 else body["code"]


def assert_becomes(observe, expected):
    """Waits for work in the background. Unlike `until`, it shows the difference if the wait is in vain."""
    try:
        until(lambda: observe() == expected)
    except TimeoutError:
        assert observe() == expected


def read_table(text):
    """Returns the cells by row and column. Two spaces end a row's name, and a missing cell is an error."""
    head, *lines = text.strip().splitlines()
    rows = [line.strip().split("  ", 1) for line in lines]
    table = {name: dict(zip(head.split(), cells.split(), strict=True)) for name, cells in rows}
    assert len(table) == len(rows), "a row is listed twice"
    return table


def schedule(user, conversation, content):
    tomorrow = {"at": int(time.time()) + 86_400, "message": {"content": content}}
    user.call("PUT", f"/conversations/{conversation}/scheduled/{uuid.uuid4()}", tomorrow)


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
