"""A company of 40 moves from Slack into a team."""

import json
import subprocess
import zipfile

import pytest
from company import Company, outcome
from provider import SignedOn, new_subject, sign_on_company
from team import PASSWORD, PATIENCE, ROOST, User, request, succeed

GUESTS, LEAVERS, BOT = (30, 31), (32, 33), 39
EVERYBODY = [number for number in range(40) if number not in GUESTS]
NAMES = {1: "Lukas Weber", 2: "Lukas Weber", 3: "佐藤 花子", 4: "نور"}


def slack_id(number):
    return f"U{number:08}"


def write_export(path, boss):
    users = [
        {
            "id": slack_id(number),
            "name": f"person{number}" if number else boss,
            "real_name": NAMES.get(number, f"Person {number}"),
            "is_restricted": number in GUESTS,
            "deleted": number in LEAVERS,
            "is_bot": number == BOT,
        }
        for number in range(40)
    ]
    conversations = {
        "channels": [
            (
                "general",
                EVERYBODY,
                {"is_general": True, "purpose": {"value": "For all of us"}},
            ),
            ("leavers-project", [32, 1, 2], {}),
            ("old", [1, 2], {"is_archived": True}),
        ],
        "groups": [("customer", [30, 31, 1], {})],
        "mpims": [("mpdm-person1--person2--person3-1", [1, 2, 3], {})],
        "dms": [("D1", [1, 4], {})],
    }
    with zipfile.ZipFile(path, "w") as archive:
        archive.writestr("users.json", json.dumps(users))
        archive.writestr("__uploads/F1/plan.txt", "the plan")
        for kind, listed in conversations.items():
            heads = []
            for name, numbers, fields in listed:
                members = [slack_id(number) for number in numbers]
                head = {"id": name, "members": members, "creator": members[0], **fields}
                heads.append(head if kind == "dms" else head | {"name": name})
                day = [
                    {
                        "user": user,
                        "text": f"hello {name}",
                        "ts": f"{1_700_000_000 + place}.000100",
                    }
                    for place, user in enumerate(members)
                ]
                if name == "general":
                    day[1]["files"] = [
                        {"id": "F1", "name": "plan.txt", "mimetype": "text/plain"}
                    ]
                archive.writestr(f"{name}/2023-11-14.json", json.dumps(day))
            archive.writestr(f"{kind}.json", json.dumps(heads))


def move_in(team, *options):
    command = [ROOST, "import", "--from", "slack", "export.zip", *options]
    return subprocess.run(
        command, cwd=team.directory, capture_output=True, text=True, timeout=PATIENCE
    )


def everything(team):
    return sorted(team.run("export").splitlines()[1:])


def people_of(team):
    return {
        each["username"]: each
        for each in team.boss.call("GET", "/team/people")["users"]
    }


def link_for(team, username):
    return team.boss.attempt("POST", f"/team/people/{username}/reset-link", {})


def claim(team, username):
    code = link_for(team, username)[1]["code"]
    succeed(
        "POST",
        team.urls[0] + "/api/password-reset",
        {"code": code, "password": PASSWORD},
    )
    return User(team, username)


def chats_of(user):
    """Leaves out the notes to oneself, which tell of each link."""
    chats = user.call("GET", "/conversations")["conversations"]
    return {
        each["name"] or each["type"]: each for each in chats if each["type"] != "self"
    }


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    with sign_on_company(tmp_path_factory.mktemp("node")) as company:
        write_export(company.directory / "export.zip", company.boss.username)
        option = f"{slack_id(0)}={company.boss.username}"
        stopped = move_in(company)
        assert (
            stopped.returncode != 0
            and f"--user '{option}'" in stopped.stderr
            and len(people_of(company)) == 1
        )
        company.options = "--user", option
        done = move_in(company, *company.options)
        assert done.returncode == 0, done.stderr
        yield company


@pytest.fixture(scope="module")
def lukas(team):
    return claim(team, "person1")


def test_people_keep_their_standing(team):
    people = people_of(team)
    assert (
        len(people) == 40
        and people[team.boss.username]["joined"]
        and not people["person5"]["joined"]
    )
    for mark, numbers in ("guest", GUESTS), ("disabled", LEAVERS), ("bot", [BOT]):
        assert {name for name, each in people.items() if each.get(mark)} == {
            f"person{each}" for each in numbers
        }
    assert [link_for(team, f"person{number}")[0] for number in (5, 30, 32, BOT)] == [
        200,
        200,
        409,
        403,
    ]


def test_a_latecomer_finds_their_chats(team, lukas):
    chats = chats_of(lukas)
    assert chats.keys() == {
        "general",
        "leavers-project",
        "old",
        "customer",
        "group",
        "direct",
    }
    assert people_of(team)["person1"]["joined"]
    assert (
        chats["general"]["description"] == "For all of us"
        and chats["old"]["closed"]
        and chats["group"]["group_chat"]
    )
    for name in "leavers-project", "customer":
        assert [
            each["username"]
            for each in chats[name]["members"]
            if each["role"] == "owner"
        ] == ["person1"]
    [file] = [
        file
        for each in lukas.messages(chats["general"]["id"])
        for file in each.get("attachments", [])
    ]
    assert request(
        "GET", lukas.call("GET", f"/files/{file['file_id']}?redirect=false")["url"]
    ) == (200, b"the plan")
    assert (
        lukas.attempt("GET", f"/presence/{people_of(team)['person2']['user_id']}")[0]
        == 200
    )


def test_the_general_channel_is_the_default_group(team):
    [general] = chats_of(team.hire()).values()
    assert general["name"] == "general"


def test_a_link_says_whose_it_is_and_works_with_single_sign_on(team):
    code = link_for(team, "person3")[1]["code"]
    preview = succeed(
        "POST", team.urls[0] + "/api/password-reset/preview", {"code": code}
    )
    assert preview == {"username": "person3", "name": "佐藤 花子", "joined": False}
    subject = new_subject()
    status, login = team.sign_on(subject, reset_code=code)
    assert (
        status == 200 and {"general", "group"} == chats_of(SignedOn(team, login)).keys()
    )
    assert (
        team.sign_on(subject)[1]["user_id"]
        == login["user_id"]
        == people_of(team)["person3"]["user_id"]
    )
    assert outcome(team.sign_on(new_subject(), reset_code=code)) == "unknown_link"
    assert link_for(team, "person3")[0] == 403


def test_a_command_makes_all_links(team):
    links = json.loads(team.run("users", "placeholder-links", "--json"))
    awaited = {
        name
        for name, each in people_of(team).items()
        if not each["joined"] and not each["disabled"]
    }
    assert {each["username"] for each in links} == awaited and len(awaited) >= 34


def test_importing_it_again_changes_nothing(team, lukas):
    lukas.call("PUT", "/me", {"name": "Lukas W."})
    lukas.call(
        "PUT", f"/conversations/{chats_of(lukas)['old']['id']}", {"closed": False}
    )
    before = everything(team)
    assert move_in(team, *team.options).returncode == 0
    assert everything(team) == before


def write_small_export(folder, product):
    """Writes a group in which Ann, Bob and Cy each say hello, and returns its path."""
    names = ["Ann", "Bob", "Cy"]
    if product == "whatsapp":
        (folder / "_chat.txt").write_text(
            "".join(f"20/02/2023, 10:00 - {name}: hello\n" for name in names)
        )
        return "_chat.txt"
    if product == "telegram":
        said = [
            {"from": name, "from_id": f"user{n}", "id": n, "date_unixtime": n}
            for n, name in enumerate(names, 1)
        ]
        chat = {
            "id": 1,
            "name": "a",
            "type": "private_supergroup",
            "messages": [each | {"text": "hello"} for each in said],
        }
        (folder / "result.json").write_text(json.dumps(chat))
        return "result.json"
    (folder / "slack/a").mkdir(parents=True)
    said = [
        {"user": name, "text": "hello", "ts": f"{n}.000100"}
        for n, name in enumerate(names, 1)
    ]
    (folder / "slack/users.json").write_text(
        json.dumps([{"id": name, "name": name} for name in names])
    )
    (folder / "slack/channels.json").write_text(
        json.dumps([{"id": "C1", "name": "a", "members": names}])
    )
    (folder / "slack/a/2020-01-01.json").write_text(json.dumps(said))
    return "slack"


@pytest.mark.parametrize("product", ["slack", "whatsapp", "telegram"])
def test_an_imported_group_is_field_by_field_like_one_made_in_the_chat(
    tmp_path, product
):
    # An import counts everything as read, and the other fields say which group it is and when things happened.
    own = {"id", "conversation_id", "name", "created_at", "read_seq", "delivered_seq"}

    def records(group):
        lines = [
            json.loads(line)
            for line in team.run("export", "--conversation", group).splitlines()
        ]
        kept = [each for each in lines if each["record"] in ("conversation", "member")]
        return {
            each.get("user_id"): {
                key: value for key, value in each.items() if key not in own
            }
            for each in kept
        }

    with Company(tmp_path, 1) as team:
        ann, *others = users = [
            team.user(name, name.lower()) for name in ("Ann", "Bob", "Cy")
        ]
        options = [f"--user={name}={name.lower()}" for name in ("Ann", "Bob", "Cy")]
        options += ["--timezone=UTC"] if product == "whatsapp" else []
        team.run(
            "import", "--from", product, write_small_export(tmp_path, product), *options
        )
        [imported] = chats_of(ann).values()
        rules = (
            {"visibility": "open", "history": "all", "members_add": True}
            if product == "slack"
            else {}
        )
        wanted = {
            "type": "group",
            "name": "made",
            "user_ids": [each.id for each in others],
        }
        made = ann.call("POST", "/conversations", wanted | rules)["id"]
        for user in users:
            user.send(made, "hello")
        assert records(imported["id"]) == records(made)
