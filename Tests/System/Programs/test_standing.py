"""What each change of somebody's standing does to each thing that they hold or can see."""

import shutil
import uuid

import pytest
from company import assert_becomes, read_table, schedule
from provider import SignedOn, new_subject, sign_on_company
from team import PASSWORD, User, request, succeed
from test_device_links import Link
from test_mcp import Agent
from test_moving import upload

# Each row begins with a new member, and makes the changes that it names, in that order. `Person` has a method for each
# change, and `Holdings` one for each column, which explains its words.
RESULTS = read_table("""
                           groups owner hook  invite sign_up login codes agent scheduled defaults files uploads profiles
    nothing                kept   kept  works works  works   works works works kept      kept     all   kept    all
    disable                kept   kept  works no     no      no    no    no    kept      kept     none  kept    none
    disable enable         kept   kept  works works  works   no    no    no    kept      kept     all   kept    all
    remove                 gone   heir  no    no     no      no    no    no    gone      none     none  kept    none
    remove_but_hooks       gone   heir  works no     no      no    no    no    gone      none     none  kept    none
    remove enable          gone   heir  no    no     no      no    no    no    gone      all      old   kept    all
    guest                  kept   heir  works no     no      works works no    kept      kept     all   kept    groups
    guest_out_of_defaults  kept   heir  works no     no      works works no    kept      none     all   kept    groups
    guest member           kept   heir  works no     no      works works no    kept      all      all   kept    all
    promote                kept   kept  works works  works   works works works kept      kept     all   kept    admin
    promote demote         kept   kept  works works  works   no    no    no    kept      kept     all   kept    all
    promote remove enable  gone   heir  no    no     no      no    no    no    gone      all      old   kept    all
    guest remove enable    gone   heir  no    no     no      no    no    no    gone      none     old   kept    self
    link                   moved  moved works no     no      no    no    no    kept      kept     new   kept    all
    delete                 gone   heir  no    no     no      no    no    no    gone      none     none  kept    none
    remove erase           gone   heir  no    no     no      no    no    no    gone      none     none  gone    none
    backup remove restore  kept   kept  works works  no      no    no    no    kept      kept     all   kept    all
    remove backup restore  gone   heir  no    no     no      no    no    no    gone      none     none  kept    none
""")


class Person:
    """A member who signs on at the provider, and all that can happen to their standing."""

    def __init__(self, acme):
        self.acme = acme
        self.subject = new_subject()
        self.first = self.sign_on()
        self.id = self.first.id

    def sign_on(self):
        status, login = self.acme.sign_on(self.subject)
        assert status == 200 or login["code"] == "account_disabled"
        return SignedOn(self.acme, login) if status == 200 else None

    def on_nothing(self):
        pass

    def on_disable(self):
        self.acme.set(self, disabled=True)

    def on_enable(self):
        self.acme.enable(self)

    def on_remove(self):
        self.acme.remove(self)

    def on_remove_but_hooks(self):
        self.acme.remove(self, keep_hooks=True)

    def on_guest(self):
        self.acme.set(self, guest=True)

    def on_guest_out_of_defaults(self):
        self.acme.set(self, guest=True, leave_default_groups=True)

    def on_member(self):
        self.acme.set(self, guest=False)

    def on_promote(self):
        self.acme.set(self, role="admin")

    def on_demote(self):
        self.acme.set(self, role="user")

    def on_link(self):
        """Links the person to an account that is in no group."""
        target = self.acme.hire()
        for group in self.acme.defaults:
            leave(target, group)
        succeed("PUT", f"{self.acme.admin}/users/{target.id}/link", {"to": self.first.username})
        self.id = target.id

    def on_delete(self):
        succeed("DELETE", f"{self.acme.admin}/users/{self.id}")

    def on_erase(self):
        succeed("DELETE", f"{self.acme.admin}/users/{self.id}?messages=remove")

    def on_backup(self):
        self.acme.run("backup", "--to", self.subject)

    def on_restore(self):
        self.acme.close()
        shutil.rmtree(self.acme.directory / "n0")
        self.acme.run("restore", "--take-over", "--from", self.subject)
        self.acme.up()
        self.acme.boss = User(self.acme, self.acme.boss.username)


class Holdings:
    """Gives a person one of everything, and later tells what has become of each thing."""

    def __init__(self, acme, person):
        user = person.first
        self.acme = acme
        self.person = person
        self.colleague = acme.hire()
        self.shared = self.colleague.group("shared", user)
        self.own = user.group("own", self.colleague)
        self.hook_url = user.call("POST", f"/conversations/{self.own}/incoming-hooks", {"name": "CI"})["url"]
        self.invite_code = user.call("POST", f"/conversations/{self.own}/invites")["code"]
        self.sign_up_code = user.call("POST", "/team/invites")["code"]
        self.device_links = [Link(user), Link(user)]
        self.device_links[1].claim()
        self.assistant = Agent(user)
        self.draft = str(uuid.uuid4())
        schedule(user, self.shared, self.draft)
        leave(user, acme.defaults[1])
        self.own_file = self.share(user)
        self.old_file = self.share(self.colleague)

    def share(self, user):
        file = upload(user, b"picture")
        user.send(self.shared, "attached", attachments=[{"file_id": file}])
        return file

    def after_changes(self):
        self.colleague = User(self.acme, self.colleague.username)
        self.new_file = self.share(self.colleague)
        self.returned = self.person.sign_on()
        self.claim_status = self.device_links[0].claim()[0]

    def see_groups(self):
        """A colleague's group has `kept` the account, has it `moved` to the linked one, or the person is `gone`."""
        others = self.acme.roles(self.shared).keys() - {self.colleague.id}
        return name_of(others, gone=set(), kept={self.person.first.id}, moved={self.person.id})

    def see_owner(self):
        """The person's own group is `kept`, has `moved` to the linked account, or belongs to its `heir`."""
        owners = {user for user, role in self.acme.roles(self.own).items() if role != "member"}
        return name_of(owners, heir={self.colleague.id}, kept={self.person.first.id}, moved={self.person.id})

    def see_hook(self):
        return name_of(request("POST", self.hook_url, {"text": "built"})[0], works=200, no=404)

    def see_invite(self):
        return name_of(request("GET", f"{self.acme.urls[0]}/api/invites/{self.invite_code}")[0], works=200, no=404)

    def see_sign_up(self):
        return name_of(self.acme.register(self.sign_up_code)[0], works=200, no=404)

    def see_login(self):
        """This is the token from before the changes."""
        return name_of(self.person.first.attempt("GET", "/me")[0], works=200, no=401)

    def see_codes(self):
        """These are a code for linking a device, and the ticket of another code that was claimed before the changes."""
        return name_of([self.claim_status, self.device_links[1].collect()[0]], works=[200, 202], no=[404, 404])

    def see_agent(self):
        return name_of(self.assistant.statuses(), works={200}, no={401})

    def see_scheduled(self):
        return "kept" if self.draft in self.acme.run("export") else "gone"

    def see_defaults(self):
        """The person had left one of the two default groups, so `kept` means that they are still in the other."""
        found = [self.person.id in self.acme.roles(group) for group in self.acme.defaults]
        return name_of(found, all=[True, True], kept=[True, False], none=[False, False])

    def see_files(self):
        """After a new sign-on, they can read the colleague's file from before the changes (`old`) or after (`new`)."""
        found = [may_get(self.returned, f"/files/{file}?redirect=false") for file in (self.old_file, self.new_file)]
        return name_of(found, all=[True, True], old=[True, False], new=[False, True], none=[False, False])

    def see_uploads(self):
        """The colleague can still read the person's file, or it is `gone`."""
        return "kept" if may_get(self.colleague, f"/files/{self.own_file}?redirect=false") else "gone"

    def see_profiles(self):
        """After a new sign-on, they find themselves, those in their `groups`, `all` people, or the `admin`'s list."""
        names = [self.returned.username if self.returned else "", self.colleague.username, "stranger"]
        paths = [f"/users?username={name}" for name in names] + ["/team/people"]
        found = [path for path in paths if may_get(self.returned, path)]
        return name_of(found, none=[], self=paths[:1], groups=paths[:2], all=paths[:3], admin=paths)


def name_of(found, /, **meanings):
    """Returns the first word that means what was found, or else what was found."""
    return next((word for word, meaning in meanings.items() if meaning == found), found)


def may_get(user, path):
    status = user.attempt("GET", path)[0] if user else 403
    assert status in (200, 403, 404)
    return status == 200


def leave(user, group):
    user.call("POST", f"/conversations/{group}/members", {"action": "remove", "user_ids": [user.id]})


def methods(kind, prefix):
    return {name.removeprefix(prefix) for name in vars(kind) if name.startswith(prefix)}


@pytest.fixture(scope="module")
def acme(tmp_path_factory):
    with sign_on_company(tmp_path_factory.mktemp("node")) as company:
        company.defaults = [company.boss.group(name) for name in ("lobby", "lunch")]
        company.boss.call("PUT", "/team", {"default_groups": company.defaults, "members_invite": True})
        # A bot joins no default group, so it shares no group with anybody.
        succeed("POST", company.admin + "/users", {"username": "stranger", "password": PASSWORD, "bot": True})
        yield company


def begin(acme, changes):
    """Makes all changes of a row, except for enabling at its end."""
    holdings = Holdings(acme, Person(acme))
    for change in changes.removesuffix(" enable").split():
        getattr(holdings.person, f"on_{change}")()
    return holdings


@pytest.fixture(scope="module")
def head_starts(acme):
    """The end of a removal and the erasure of an account each take about 20 seconds, so these rows wait together."""
    return {row: begin(acme, row) for row in RESULTS if row.endswith(("remove enable", "delete"))}


def test_the_table_has_every_pair():
    assert {row.split()[-1] for row in RESULTS} == methods(Person, "on_") - {"backup"}
    assert all(cells.keys() == methods(Holdings, "see_") for cells in RESULTS.values())


@pytest.mark.parametrize("changes", RESULTS)
def test_a_change_of_standing(acme, head_starts, changes):
    holdings = head_starts.get(changes) or begin(acme, changes)
    if changes.endswith(" enable"):
        holdings.person.on_enable()
    holdings.after_changes()
    assert_becomes(lambda: {thing: getattr(holdings, f"see_{thing}")() for thing in RESULTS[changes]}, RESULTS[changes])
