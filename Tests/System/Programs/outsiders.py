"""A cluster with people who must stay hidden, and the outsiders who try every route and frame on them."""

import asyncio
import itertools
import re
import time
import uuid
from types import SimpleNamespace

from company import Company, frame, session_of
from shipped import settings_of
from team import PASSWORD, PATIENCE, User, request, succeed

UPGRADE = {
    "Connection": "Upgrade",
    "Upgrade": "websocket",
    "Sec_WebSocket_Version": "13",
    "Sec_WebSocket_Key": "A" * 22 + "==",
}


class Minted(User):
    """A user whom the back end has created, with a token that it has minted."""

    def __init__(self, team, username, **profile):
        self.team = team
        self.username = username
        succeed("PUT", f"{team.urls[0]}/api/server/users/{username}", profile, team.key)
        login = succeed("POST", team.urls[0] + "/api/server/tokens", {"user": username}, team.key)
        self.id = login["user_id"]
        self.token = login["access_token"]


class Scene(Company):
    """Each name, status and text has the form `seen-WHO`, so that a response shows whom it has given away.

    The hermit has a private group with the owner. The guest was in another group of the owner, has blocked the owner,
    and was taken out. Since then the owner has a new profile, and a latecomer has joined. The customer knows nobody.
    """

    def __init__(self, directory, name):
        settings = settings_of(name)
        settings["security"] |= {"scrypt_log_n": 10}
        settings["limits"] = settings.get("limits", {}) | {"failed_logins_per_minute": 0}
        super().__init__(directory, 1, admits_anybody=False, **settings)
        self.name = name
        self.has_team = "--team" in name
        if self.has_team:
            self.set_up()
        self.owner = self.create("owner", "the owner's former name")
        self.hermit = self.create("hermit", "seen-hermit")
        self.latecomer = self.create("latecomer", "seen-latecomer")
        self.support = Minted(self, "shop:support", name="seen-support", public=True)
        self.bot = Minted(self, "shop:bot", name="seen-bot", bot=True)
        self.customer = Minted(self, "shop:42", name="Ann")
        self.guest = self.create("guest", "Gus", guest=True)
        self.private = self.owner.group("seen-private", self.hermit)
        self.hermit.send(self.private, "seen-private")
        self.former = self.owner.group("Project", self.guest)
        self.seq = self.owner.send(self.former, "hello", poll={"options": ["yes", "no"]})
        self.guest.send(self.former, "hello")
        self.guest.call("PUT", f"/blocks/{self.owner.id}")
        self.change_members("remove", self.guest)
        self.change_members("add", self.latecomer)
        self.owner.call("PUT", f"/conversations/{self.former}", {"name": "seen-later", "history": "all"})
        self.stir()

    def create(self, username, name, **account):
        succeed("POST", self.admin + "/users", {"username": username, "password": PASSWORD, **account})
        user = User(self, username)
        user.call("PUT", "/me", {"name": name})
        return user

    def change_members(self, action, user):
        self.owner.call("POST", f"/conversations/{self.former}/members", {"action": action, "user_ids": [user.id]})

    def stir(self):
        """Makes the hidden people do what others could be told of."""
        for user in self.owner, self.hermit, self.latecomer:
            mark = f"seen-{user.username}"
            user.call("PUT", "/me", {"name": mark, "about": mark, "status": {"text": f"{mark} {uuid.uuid4()}"}})
        self.latecomer.send(self.former, "seen-later")

    # Routes

    def requests(self, method, path):
        """Yields the paths and bodies that aim a route at each hidden person and conversation."""
        people = [self.hermit, self.owner, self.latecomer]
        for group, person in itertools.product([self.private, self.former], people):
            for name in person.id, person.username:
                values = {"conversation_id": group, "seq": self.seq, "user": name, "user_id": name}
                target = re.sub("{(.*?)}", lambda found, values=values: str(values.get(found[1], uuid.uuid4())), path)
                aimed = SimpleNamespace(group=group, person=person, name=name)
                for query, body in self.variants(f"{method} {path}", aimed):
                    yield target + query, None if method == "GET" else body

    def variants(self, route, aimed):
        """Returns the queries and bodies with which a route would succeed for somebody who may use it."""
        name, group = aimed.name, aimed.group
        queries = {
            "GET /api/users": [f"?ids={name}", f"?username={name}", f"?q={aimed.person.username}", "?q=seen"],
            "GET /api/conversations": ["", "?lean=true", "?q=seen"],
            "GET /api/conversations/{conversation_id}/messages": ["", "?events=true", "?after=0"],
            "GET /api/search": ["?q=seen", f"?q=hello&from={name}"],
            "GET /api/sync": ["?since=0", f"?since=0&user_id={aimed.person.id}"],
            "GET /api/presence/nodes": [f"?user_ids={name}"],
            "GET /api/ws/{user}": ["?device_id=walk"],
        }
        tomorrow = {"at": int(time.time()) + 86_400, "message": {"content": "x"}}
        bodies = {
            "POST /api/register": [{"username": f"u{uuid.uuid4().hex[:8]}", "password": PASSWORD}],
            "POST /api/login": [{"username": aimed.person.username, "password": "a"}],
            "POST /api/conversations": [{"type": kind, "user_ids": [name]} for kind in ("direct", "group", "channel")],
            "PUT /api/conversations/{conversation_id}": [{"name": "mine"}],
            "PUT /api/conversations/{conversation_id}/me": [{"pinned": True}],
            "POST /api/conversations/{conversation_id}/members": [
                {"action": action, "user_ids": [name]} for action in ("add", "remove", "ban")
            ],
            "POST /api/conversations/{conversation_id}/incoming-hooks": [{"name": "hook"}],
            "PUT /api/conversations/{conversation_id}/threads/{seq}/me": [{"following": True}],
            "PUT /api/conversations/{conversation_id}/scheduled/{message_id}": [tomorrow],
            "POST /api/reports": [{"conversation_id": group, "seq": self.seq}],
            "POST /api/server/tokens": [{"user": name}],
            "POST /admin/apikeys": [{"name": f"k{uuid.uuid4().hex[:8]}"}],
            # These would end the outsider's own token, and concern nobody else.
            "POST /api/logout": [{"everywhere": "no"}],
            "DELETE /api/me": [{"messages": "neither"}],
        }
        return itertools.product(queries.get(route, [""]), bodies.get(route, [{}]))

    def walk(self, url, routes, token):
        """Returns the routes that have succeeded, and by route, the people and texts that responses have shown."""
        succeeded, shown = set(), {}
        for route, path in routes.items():
            method = route.split()[0]
            headers = UPGRADE if path.startswith("/api/ws/") else {}
            distinct = {str(each): each for each in self.requests(method, path)}
            for target, body in distinct.values():
                status, response = request(method, url + target, body, token, **headers)
                assert status < 500, (route, target, response)
                if status < 400:
                    succeeded.add(route)
                for who in seen_in(response):
                    shown.setdefault(who, set()).add(route)
        return succeeded, shown

    # Frames

    def frames(self, in_conversations):
        """Returns frames that are aimed at each hidden person and conversation."""
        frames = [frame("token", token=self.owner.token)]
        frames.append(frame("overview", people=[self.hermit.id, self.owner.id, self.latecomer.id]))
        for person in self.hermit, self.owner, self.latecomer:
            frames += [
                frame("subscribe", presence=[person.id]),
                frame("send", to_user=person.username, content="x"),
                frame("call.start", to_user=person.id),
            ]
        return frames + [each for group in (self.private, self.former) for each in in_conversations(group)]

    def listen(self, user, frames):
        """Sends the frames while the hidden people are active. Returns each outcome, and all it has got."""

        async def run():
            outcomes, received = {}, []

            async def receive_until(is_wanted):
                while True:
                    received.append(await socket.receive_json())
                    if is_wanted(received[-1]):
                        return received[-1]

            async with session_of(user, "changes,signals,polls,buttons,calls,streams,state") as socket:
                for sent in frames:
                    await socket.send_json(sent)
                    if "id" in sent:
                        answer = await receive_until(lambda found, sent=sent: found.get("id") == sent["id"])
                        outcome = answer.get("code") or answer.get("state") or answer["op"]
                        outcomes.setdefault(sent["op"], set()).add(outcome)
                async with session_of(self.owner, "signals"):
                    self.stir()
                    # The user's own change comes after what they would have been told of the others.
                    about = str(uuid.uuid4())
                    user.call("PUT", "/me", {"about": about})
                    await receive_until(lambda found: about in str(found))
            return outcomes, received

        return asyncio.run(asyncio.wait_for(run(), PATIENCE))


def seen_in(response):
    return set(re.findall(r"seen-(\w+)", str(response)))
