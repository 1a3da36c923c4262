"""A cluster knows its own history: an empty or a restored one does no harm to the real one."""

import asyncio
import re
import shutil
import subprocess
import uuid
from urllib.parse import urlsplit

import pytest
from company import outcome, session_of
from receiver import webhook_receiver
from team import PASSWORD, PATIENCE, REPOSITORY, ROOST, Team, User, request, succeed, until

# A new way to reach other servers must be stopped during a rehearsal, or be harmless to the live cluster.
OUTBOUND = {
    "RoostFiles": "it only reads the bucket, which BackupTests.swift checks",
    "RoostHooks": "events wait; before_send is still asked, or messages would pass unchecked",
    "RoostPush": "pushes wait",
    "RoostPreviews": "it only reads public pages",
    "RoostAPI/SignIn": "people must be able to sign in",
    "RoostAPI/Outbound": "it is the client that the others use",
    "RoostAPI/Routing/Features.swift": "it hands that client to the others",
}


def test_every_way_out_is_listed():
    sources = REPOSITORY / "Sources"
    users = [
        "/".join(file.relative_to(sources).parts[1:])
        for file in sources.rglob("*.swift")
        if ".outbound" in file.read_text()
    ]
    assert {next((place for place in OUTBOUND if file.startswith(place)), file) for file in users} == OUTBOUND.keys()


def fail(team, *arguments):
    """Runs a command that must fail, and returns its exit code and all that it has printed."""
    streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    done = subprocess.run([ROOST, *arguments], cwd=team.directory, text=True, timeout=PATIENCE, check=False, **streams)
    assert done.returncode != 0, done.stdout
    return done.returncode, done.stdout


def say(user, group, text):
    async def send():
        async with session_of(user, "changes") as socket:
            await socket.send_json({"op": "send", "id": str(uuid.uuid4()), "conversation_id": group, "content": text})
            while (await socket.receive_json())["op"] != "accepted":
                pass

    asyncio.run(asyncio.wait_for(send(), PATIENCE))


def subscribe(user):
    """Logs the user in on a phone that gets pushes."""
    login = {"username": user.username, "password": PASSWORD, "device_id": "phone"}
    token = succeed("POST", user.team.urls[0] + "/api/login", login)["access_token"]
    succeed("PUT", user.team.urls[0] + "/api/devices/phone/push", {"provider": "webhook", "token": user.id}, token)


@pytest.mark.parametrize("count", [1, 3])
def test_a_cluster_that_has_lost_its_data_cannot_push_out_the_real_backups(tmp_path, count):
    with Team(tmp_path, count) as team:
        ann = team.user("Анна")
        team.run("backup", "--to", "nightly", "--keep", "1")
    for node in team.nodes:
        shutil.rmtree(tmp_path / node["data_dir"])
    with Team(tmp_path, count) as empty:
        status, said = fail(empty, "backup", "--to", "nightly", "--keep", "1")
        assert status == 73 and re.search(r"roost restore --from \S*nightly", said)
    for node in team.nodes:
        shutil.rmtree(tmp_path / node["data_dir"])
    team.run("restore", "--from", "nightly", "--take-over")
    with Team(tmp_path, count) as restored:
        assert User(restored, ann.username).id == ann.id
        assert "older backups removed: 1" in restored.run("backup", "--to", "nightly", "--keep", "1")
        assert "not a rehearsal" in restored.run("take-over")


@pytest.mark.parametrize("count", [1, 3])
def test_a_restored_cluster_is_a_rehearsal_until_it_takes_over(tmp_path, count):
    for name in "live", "copy":
        (tmp_path / name).mkdir()
    backups = str(tmp_path / "backups")
    with webhook_receiver() as (url, bodies):
        hook = {"name": "shop", "url": url, "secret": "whsec_" + "A" * 32, "allow_private": True}
        settings = {"hooks": [hook | {"events": ["message.created", "push.*"]}]}

        def arrived(text):
            return {kind for kind in ("message.created", "push.") for body in bodies if kind in body and text in body}

        with Team(tmp_path / "live", 1, **settings) as live:
            ann, bob, eve = live.user("Анна"), live.user("Bob"), live.user("Eve")
            group = ann.group("運用", bob)
            hooks = [ann.call("POST", f"/conversations/{group}/incoming-hooks", {"name": each}) for each in "AB"]
            links = [ann.call("POST", f"/conversations/{group}/invites", {}) for _ in "AB"]
            keys = [succeed("POST", live.admin + "/apikeys", {"name": each}) for each in "AB"]
            live.run("backup", "--to", backups)

            # The first start only writes the copy's cluster.json.
            Team(tmp_path / "copy", count, **settings).close()
            for folder in (tmp_path / "copy").glob("n?"):
                shutil.rmtree(folder)
            said = subprocess.check_output([ROOST, "restore", "--from", backups], cwd=tmp_path / "copy", text=True)
            assert "rehearsal" in said and "roost take-over" in said

            with Team(tmp_path / "copy", count, **settings) as copy:
                stranger = User(copy, eve.username)

                def statuses(index):
                    node = copy.urls[-1]
                    return [
                        request("POST", node + "/api/server/tokens", {"user": ann.id}, keys[index]["key"])[0],
                        request("POST", node + urlsplit(hooks[index]["url"]).path, {"text": "down"})[0],
                        request("GET", f"{node}/api/invites/{links[index]['code']}")[0],
                    ]

                assert statuses(0) == [403] * 3
                assert outcome(stranger.attempt("POST", f"/invites/{links[0]['code']}/join", {})) == "rehearsal"
                status, said = fail(copy, "backup", "--to", backups)
                assert status == 73 and "roost take-over" in said
                assert "roost take-over" in copy.run("status")
                findings = succeed("GET", copy.admin + "/health")["findings"]
                assert "roost take-over" in [each.get("command") for each in findings]

                subscribe(User(copy, bob.username))
                say(User(copy, ann.username), group, "in the rehearsal")
                subscribe(bob)
                for text in "first at home", "second at home":
                    say(ann, group, text)
                    until(lambda text=text: len(arrived(text)) == 2)
                assert not arrived("in the rehearsal")

                _, said = fail(copy, "take-over")
                assert all(each["id"] in said for each in hooks + links + keys) and "運用" in said and "--yes" in said
                assert "nothing was changed" in fail(copy, "take-over", "--yes", "--revoke", str(uuid.uuid4()))[1]
                assert statuses(1) == [403] * 3
                copy.run("take-over", "--yes", *(f"--revoke={each[1]['id']}" for each in (keys, hooks, links)))
                assert 200 not in statuses(1)
                # A push has only the newest message, so it must arrive before the incoming webhook posts another.
                until(lambda: len(arrived("in the rehearsal")) == 2)
                until(lambda: statuses(0) == [200] * 3)
                assert statuses(1) == [401, 404, 404]
                assert "full" in copy.run("backup", "--to", backups)
            assert fail(live, "backup", "--to", backups)[0] == 73

        with Team(tmp_path / "copy", count, **settings) as copy:
            assert statuses(0) == [200] * 3


def test_neither_of_two_restores_takes_over_while_the_other_runs(tmp_path):
    def has_met_another_cluster(view):
        return view["refused"] or view["problems"]

    with Team(tmp_path, 2) as team:
        team.run("backup", "--to", "backups")
    for name in "n0", "n1":
        shutil.rmtree(tmp_path / name)
    for name in "n0", "n1":
        team.run("restore", "--from", "backups", "--id", name)
        (tmp_path / name).rename(tmp_path / f"{name}.restored")
    for name in "n0", "n1":
        (tmp_path / f"{name}.restored").rename(tmp_path / name)
    with team:
        team.start_nodes()
        for node in team.nodes:
            admin = f"http://127.0.0.1:{node['admin_port']}/admin"
            until(lambda admin=admin: has_met_another_cluster(succeed("GET", admin + "/cluster", token="")))
            assert outcome(request("POST", admin + "/take-over", {})) == "conflict"


def test_the_links_of_many_groups_are_listed_once_each(tmp_path):
    with Team(tmp_path, 1, limits={"calls_per_second_user": 0}, partitions=2) as team:
        ann = team.user("Анна")
        made = [ann.call("POST", f"/conversations/{ann.group(str(n))}/invites", {})["id"] for n in range(250)]
        listed, cursor = [], ""
        while cursor is not None:
            page = succeed("GET", f"{team.admin}/group-invites?cursor={cursor}")
            listed += [each["id"] for each in page["invites"]]
            cursor = page["next_cursor"]
        assert sorted(listed) == sorted(made)
