"""What each way of making an account does with each kind of link."""

import json
import subprocess

import pytest
from company import assert_becomes, groups_of, outcome, read_table
from provider import SignedOn, new_subject, sign_on_company
from team import PASSWORD, PATIENCE, ROOST, User, request, succeed

# A cell has the standing afterwards, then D for the default group and G for the link's group. It ends in + if a use was
# counted, and in ! if the response has `invite_refused`. Any other word is a refusal, after which nothing has changed.
#
# `group` is a group's own invite, and `plain` and `groups` are sign-up links. `ended` is a revoked link like `groups`,
# and `ex_guest` is a revoked guest link. The word `strict` means that `sign_on_needs_invite` is on. Ways that take no
# link are offered one anyway, and refuse it with `no_field` or `usage`.
NEWCOMER = read_table("""
                     none     group      plain     groups     guest    setup    ended    ex_guest wrong
    register open    member:D member:DG+ member:D  member:DG+ guest:G+ admin:D+ member:D unknown  member:D
    register closed  closed   closed     member:D+ member:DG+ guest:G+ admin:D+ unknown  unknown  unknown
    sign_on          member:D member:DG+ member:D  member:DG+ guest:G+ admin:D+ member:D unknown  member:D
    sign_on strict   required required   member:D+ member:DG+ guest:G+ admin:D+ required unknown  required
    token            member:D member:D   member:D  member:D   member:D member:D member:D member:D member:D
    token strict     required required   required  required   required required required required required
    readmit strict   member:D no_field   no_field  no_field   no_field no_field no_field no_field no_field
    server strict    member:D no_field   no_field  no_field   no_field no_field no_field no_field no_field
    admin strict     member:D no_field   no_field  no_field   no_field no_field no_field no_field no_field
    command strict   member:D usage      usage     usage      usage    usage    usage    usage    usage
    import strict    member   member     member    member     member   member   member   member   member
""")
MEMBER = read_table("""
                     none     group      plain     groups     guest     setup     ended    ex_guest wrong
    register open    taken    taken      taken     taken      taken     taken     taken    unknown  taken
    register closed  closed   closed     taken     taken      taken     taken     unknown  unknown  unknown
    sign_on          member:D member:DG+ member:D! member:DG+ member:D! admin:D+  member:D member:D member:D
    sign_on strict   member:D member:DG+ member:D! member:DG+ member:D! admin:D+  member:D member:D member:D
    token            member:D member:D   member:D  member:D   member:D  member:D  member:D member:D member:D
    token strict     member:D member:D   member:D  member:D   member:D  member:D  member:D member:D member:D
    readmit strict   taken    no_field   no_field  no_field   no_field  no_field  no_field no_field no_field
    server strict    member:D no_field   no_field  no_field   no_field  no_field  no_field no_field no_field
    admin strict     taken    no_field   no_field  no_field   no_field  no_field  no_field no_field no_field
    command strict   taken    usage      usage     usage      usage     usage     usage    usage    usage
    import strict    member:D member:D   member:D  member:D   member:D  member:D  member:D member:D member:D
    join             member:D member:DG+ unknown   member:DG+ unknown   unknown   unknown  unknown  unknown
""")
GUEST = read_table("""
                     none     group      plain     groups     guest     setup     ended     ex_guest  wrong
    sign_on strict   guest    guest!     guest!    guest!     guest!    guest!    guest     guest     guest
    token strict     guest    guest      guest     guest      guest     guest     guest     guest     guest
    server strict    guest    no_field   no_field  no_field   no_field  no_field  no_field  no_field  no_field
    import strict    guest    guest      guest     guest      guest     guest     guest     guest     guest
    join             guest    forbidden  forbidden forbidden  forbidden forbidden forbidden forbidden forbidden
""")
TABLES = {"newcomer": NEWCOMER, "member": MEMBER, "guest": GUEST}
REFUSALS = {
    "registration_closed": "closed",
    "invite_required": "required",
    "unknown_invite": "unknown",
    "username_taken": "taken",
    "conflict": "taken",
    "invalid_field": "no_field",
}


def register(acme, name, **fields):
    return request("POST", acme.urls[0] + "/api/register", {"username": name, "password": PASSWORD, **fields})


def sign_on(acme, name, **fields):
    return acme.sign_on(name.removeprefix("acme:"), **fields)


def use_token(acme, name, **fields):
    """The token alone makes the account, so a request with a link is refused, and then repeated without it."""
    url = acme.urls[0] + "/api/me"
    token = acme.sign_app_token(name[4:])
    assert not fields or outcome(request("PUT", url, fields, token)) in ("invalid_field", "invite_required")
    return request("PUT", url, {"about": "new"}, token)


def readmit(acme, name, **fields):
    return request("POST", acme.admin + "/readmissions", {"username": name, **fields})


def put_user(acme, name, **fields):
    return request("PUT", f"{acme.urls[0]}/api/server/users/{name}", fields, acme.key)


def post_user(acme, name, **fields):
    return request("POST", acme.admin + "/users", {"username": name, "password": PASSWORD, **fields})


def run(acme, *words, given=""):
    """Runs a command, and returns its outcome in the form of a response."""
    done = subprocess.run(
        [ROOST, *words], cwd=acme.directory, input=given, capture_output=True, text=True, timeout=PATIENCE, check=False
    )
    if done.returncode == 0:
        return 200, {}
    return 400, {"code": "usage" if done.returncode == 64 else "taken" if "taken" in done.stderr else done.stderr}


def create_user(acme, name, **fields):
    options = [f"--{key}" if value is True else f"--{key}={value}" for key, value in fields.items()]
    return run(acme, "users", "create", "--username", name, "--password", PASSWORD, *options)


def import_user(acme, name, **fields):
    return run(acme, "import", "-", given=json.dumps({"record": "user", "username": name, **fields}))


def join(acme, name, invite=None):
    return act_as(acme, name, "POST", f"/invites/{invite}/join") if invite else (200, {})


# Each way has the beginning of its usernames.
WAYS = {
    "register": (register, ""),
    "sign_on": (sign_on, "acme:"),
    "token": (use_token, "app:"),
    "readmit": (readmit, "acme:"),
    "server": (put_user, "acme:"),
    "admin": (post_user, ""),
    "command": (create_user, ""),
    "import": (import_user, "acme:"),
    "join": (join, ""),
}


def sign_up_link(acme, **fields):
    return acme.boss.call("POST", "/team/invites", {"max_uses": 1, **fields})


def revoked(acme, link):
    acme.boss.call("DELETE", f"/team/invites/{link['id']}")
    return link


# Each link works once, so its preview tells whether a use was counted.
LINKS = {
    "none": lambda acme: {"code": None},
    "group": lambda acme: acme.boss.call("POST", f"/conversations/{acme.project}/invites", {"max_uses": 1}),
    "plain": sign_up_link,
    "groups": lambda acme: sign_up_link(acme, conversation_ids=[acme.project]),
    "guest": lambda acme: sign_up_link(acme, conversation_ids=[acme.project], guest=True),
    "setup": lambda acme: succeed("POST", acme.admin + "/team", {}),
    "ended": lambda acme: revoked(acme, LINKS["groups"](acme)),
    "ex_guest": lambda acme: revoked(acme, LINKS["guest"](acme)),
    "wrong": lambda acme: {"code": "A" * len(sign_up_link(acme)["code"])},
}


def is_valid(acme, code):
    return code is not None and request("GET", f"{acme.urls[0]}/api/invites/{code}")[0] == 200


def act_as(acme, name, method, path):
    return request(method, f"{acme.urls[0]}/api{path}", None, acme.key, Roost_As=name)


def standing(acme, name):
    """Describes an account as the tables do. The result is None if there is none."""
    status, me = act_as(acme, name, "GET", "/me")
    if status != 200:
        return None
    groups = {each["id"] for each in act_as(acme, name, "GET", "/conversations")[1]["conversations"]}
    letters = "D" * (acme.lobby in groups) + "G" * (acme.project in groups)
    word = "guest" if me.get("guest") else {"user": "member", "admin": "admin"}[me["role"]]
    return f"{word}:{letters}" if letters else word


def make_and_delete(acme, name, **fields):
    succeed("DELETE", f"{acme.admin}/users/{put_user(acme, name, **fields)[1]['user_id']}")


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with sign_on_company(tmp_path_factory.mktemp("node")) as company:
        company.key = succeed("POST", company.admin + "/apikeys", {"name": "admins-too", "scope": "admin"})["key"]
        company.lobby = company.boss.group("lobby")
        company.boss.call("PUT", "/team", {"default_groups": [company.lobby]})
        yield company


@pytest.fixture
def acme(node):
    node.project = node.boss.group("project")
    node.boss.call("PUT", "/team", {"registration": "closed", "sign_on_needs_invite": False})
    return node


def attempt(acme, who, row, link):
    """Tries one cell, and returns a function that describes its result."""
    way, *setting = row.split()
    make, prefix = WAYS[way]
    name = prefix + new_subject()
    if who != "newcomer":
        assert outcome(put_user(acme, name, guest=who == "guest")) == "ok"
        assert_becomes(lambda: standing(acme, name), "guest" if who == "guest" else "member:D")
    elif way == "readmit":
        make_and_delete(acme, name)
    before = standing(acme, name)
    code = LINKS[link](acme)["code"]
    # Making a setup link closes registration, so the settings come after the link.
    settings = {"registration": "open" if "open" in setting else "closed", "sign_on_needs_invite": "strict" in setting}
    acme.boss.call("PUT", "/team", settings)
    was_valid = is_valid(acme, code)
    status, body = make(acme, name, **({"invite": code} if code else {}))
    # The next setup link ends this one, so the use cannot be looked up later.
    marks = "+" * (was_valid and not is_valid(acme, code)) + "!" * ("invite_refused" in body)

    def describe():
        after = standing(acme, name)
        if status == 200:
            return f"{after}{marks}"
        return REFUSALS.get(body["code"], body["code"]) + marks + ("" if after == before else f", but now {after}")

    return describe


def test_the_tables_have_every_pair():
    assert {row.split()[0] for row in NEWCOMER} == WAYS.keys() - {"join"}
    assert MEMBER.keys() == NEWCOMER.keys() | {"join"}
    assert all(cells.keys() == LINKS.keys() for table in TABLES.values() for cells in table.values())


@pytest.mark.parametrize(("who", "row"), [(who, row) for who, table in TABLES.items() for row in table])
def test_a_way_with_each_link(acme, who, row):
    results = {link: attempt(acme, who, row, link) for link in LINKS}
    assert_becomes(lambda: {link: describe() for link, describe in results.items()}, TABLES[who][row])


@pytest.mark.parametrize("way", ["server", "admin", "command", "import"])
def test_an_operator_or_a_back_end_makes_a_guest(acme, way):
    make, prefix = WAYS[way]
    name = prefix + new_subject()
    assert outcome(make(acme, name, guest=True)) == "ok"
    assert standing(acme, name) == "guest"


def test_the_server_api_changes_the_standing_of_an_account(acme):
    ann = acme.hire()
    group = ann.group("hers", acme.boss, bob := acme.hire())
    ann.call("POST", f"/conversations/{group}/members", {"action": "promote", "user_ids": [bob.id]})
    assert put_user(acme, ann.id, guest=True)[1]["guest"]
    assert acme.roles(group) == {ann.id: "member", acme.boss.id: "member", bob.id: "owner"}
    guest = acme.hire(guest=True)
    assert "guest" not in put_user(acme, guest.id, guest=False)[1]
    assert_becomes(lambda: standing(acme, guest.username), "member:D")
    assert put_user(acme, acme.boss.id, guest=True)[0] == 409


def test_a_contradiction_makes_no_account_and_uses_nothing_up(acme):
    name = new_subject()
    plain = LINKS["plain"](acme)["code"]
    for_guest = LINKS["guest"](acme)["code"]
    assert post_user(acme, name, guest=True, role="admin")[0] == 409
    assert register(acme, name, guest=True, invite=plain)[0] == 400
    as_admin = {"username": name, "password": PASSWORD, "role": "admin", "invite": for_guest}
    assert request("POST", acme.urls[0] + "/api/register", as_admin, acme.boss.token)[0] == 400
    assert (standing(acme, name), is_valid(acme, plain), is_valid(acme, for_guest)) == (None, True, True)
    assert register(acme, name, guest=True, invite=for_guest)[0] == 200


@pytest.mark.parametrize(
    ("was_guest", "fields", "expected"),
    [(True, {}, "guest"), (True, {"guest": False}, "member:D"), (False, {"guest": True}, "guest")],
)
def test_a_readmitted_guest_stays_a_guest_unless_the_operator_decides(acme, was_guest, fields, expected):
    acme.boss.call("PUT", "/team", {"sign_on_needs_invite": True})
    name = "acme:" + new_subject()
    make_and_delete(acme, name, guest=was_guest)
    assert outcome(readmit(acme, name, **fields)) == "ok"
    assert_becomes(lambda: standing(acme, name), expected)
    assert outcome(sign_on(acme, name)) == "ok"


def test_a_guest_who_deletes_her_account_twice_is_readmitted_as_a_guest(acme):
    name = "acme:" + new_subject()
    login = sign_on(acme, name, invite=LINKS["guest"](acme)["code"])[1]
    for _ in range(2):
        SignedOn(acme, login).call("DELETE", "/me")
        acme.run("users", "readmit", "--username", name)
        assert standing(acme, name) == "guest"
        login = sign_on(acme, name)[1]


@pytest.mark.parametrize("link", ["group", "groups"])
def test_a_banned_member_is_told_why_and_a_former_one_joins_again(acme, link):
    name = "acme:" + new_subject()
    ann = SignedOn(acme, sign_on(acme, name, invite=LINKS[link](acme)["code"])[1])
    members = f"/conversations/{acme.project}/members"
    acme.boss.call("POST", members, {"action": "ban", "user_ids": [ann.id]})
    code = LINKS[link](acme)["code"]
    status, refusal = join(acme, name, code)
    assert (status, refusal["code"]) == (403, "not_allowed")
    assert sign_on(acme, name, invite=code)[1]["invite_refused"] == {key: refusal[key] for key in ("code", "detail")}
    assert (standing(acme, name), is_valid(acme, code)) == ("member:D", True)
    acme.boss.call("POST", members, {"action": "unban", "user_ids": [ann.id]})
    assert join(acme, name, code)[1]["id"] == acme.project
    assert (standing(acme, name), is_valid(acme, code)) == ("member:DG", False)


def test_a_link_leads_into_those_of_its_groups_that_admit_the_member(acme):
    name = new_subject()
    post_user(acme, name)
    ann = User(acme, name)
    closed = acme.boss.group("closed", ann)
    acme.boss.call("POST", f"/conversations/{closed}/members", {"action": "ban", "user_ids": [ann.id]})
    code = sign_up_link(acme, conversation_ids=[closed, acme.project])["code"]
    assert ann.call("POST", f"/invites/{code}/join")["id"] == acme.project
    assert groups_of(ann) == {acme.lobby, acme.project}
