"""A node accepts whatever a field of the chat or the dashboard lets people type, in any script."""

import re
import uuid
from collections.abc import Callable, Iterator

import pytest
from company import Company
from team import PASSWORD, REPOSITORY, User, succeed


class Scene:
    def __init__(self, company: Company) -> None:
        company.set_up()
        self.company = company
        self.boss = company.boss
        self.group = self.boss.group("group")

    def group_field(self, key: str, text: str) -> str:
        created = self.boss.call("POST", "/conversations", {"type": "group", key: text})
        assert created[key] == self.boss.call("PUT", f"/conversations/{self.group}", {key: text})[key]
        return str(created[key])

    def credential_name(self, text: str) -> str:
        hook = self.boss.call("POST", f"/conversations/{self.group}/incoming-hooks", {"name": text})
        assert hook["name"] == self.boss.call("POST", "/me/tokens", {"name": text})["name"]
        return str(hook["name"])

    def report(self, text: str) -> str:
        member = self.company.hire()
        chat = member.group("chat")
        seq = member.send(chat, "rude")
        member.call("POST", "/reports", {"conversation_id": chat, "seq": seq, "reason": text})
        return str(succeed("GET", self.company.admin + "/reports")["reports"][-1]["reason"])

    def sign_up(self, username: str, password: str) -> str:
        account = {"username": username, "password": password}
        invite = self.boss.call("POST", "/team/invites", {})["code"]
        succeed("POST", self.company.urls[0] + "/api/register", account | {"invite": invite})
        token = succeed("POST", self.company.urls[0] + "/api/login", account)["access_token"]
        return str(succeed("GET", self.company.urls[0] + "/api/me", token=token)["username"])

    def password(self, text: str) -> str:
        self.sign_up(f"u{uuid.uuid4().hex[:8]}", text)
        return text

    def reset_password(self, text: str) -> str:
        user: User = self.company.hire()
        code = self.boss.call("POST", f"/team/people/{user.id}/reset-link", {})["code"]
        succeed("POST", self.company.urls[0] + "/api/password-reset", {"code": code, "password": text})
        assert self.company.login(user, password=text)[0] == 200
        return text


Store = Callable[[Scene, str], str]


def profile(key: str) -> Store:
    return lambda scene, text: str(scene.boss.call("PUT", "/me", {key: text})[key])


def group(key: str) -> Store:
    return lambda scene, text: scene.group_field(key, text)


def username(scene: Scene, text: str) -> str:
    # A username has only letters and digits.
    return scene.sign_up(text, PASSWORD) if text.isalpha() else text


# For each file, this has a function for each of its limited fields, which stores a text and returns what was stored.
# None stands for a field that takes a code, which a node has made.
FIELDS: dict[str, list[Store | None]] = {
    "chat/shell/devices/claim.js": [None],
    "chat/conversation/dialogs/details.js": [group("name")],
    "chat/shell/dialogs/new-group.js": [group("name")],
    "chat/features/reports/report.js": [Scene.report],
    "chat/shell/dialogs/settings.js": [profile("name"), profile("about")],
    "chat/conversation/groups/description.js": [group("description")],
    "chat/index.html": [profile("name"), username, Scene.password],
    "chat/features/programs/credentials.js": [Scene.credential_name],
    "chat/shell/settings/status.js": [
        lambda scene, text: scene.boss.call("PUT", "/me", {"status": {"text": text}})["status"]["text"]
    ],
    "chat/shell/second-factor/enrol.js": [None],
    "chat/shell/sign-in/reset.js": [Scene.reset_password],
    "chat/features/team/settings.js": [lambda scene, text: scene.boss.call("PUT", "/team", {"name": text})["name"]],
    "chat/features/team/setup.js": [group("name")],
}


def limits() -> dict[str, list[int]]:
    """Returns the lengths that each file's fields allow, in UTF-16 code units, as browsers count them."""
    found: dict[str, list[int]] = {}
    web = REPOSITORY / "Web"
    for path in [*(web / "chat").rglob("*"), *(web / "dashboard").rglob("*")]:
        if path.suffix not in (".js", ".html") or "tests" in path.relative_to(web).parts:
            continue
        source = path.read_text()
        for written in re.findall(r"""\bmax[lL]ength['"]?(?::|,| ?=) ?"?(\w+)""", source):
            number = written if written[0].isdigit() else re.findall(rf"const {written} = ([\d_]+)", source)[0]
            found.setdefault(str(path.relative_to(web)), []).append(int(number))
    return found


@pytest.fixture(scope="module")
def scene(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Scene]:
    with Company(tmp_path_factory.mktemp("node"), 1) as company:
        yield Scene(company)


def test_every_limited_field_is_listed() -> None:
    assert {file: len(found) for file, found in limits().items()} == {file: len(each) for file, each in FIELDS.items()}


@pytest.mark.parametrize("character", ["語", "ع", "😀"])
@pytest.mark.parametrize("file", FIELDS)
def test_a_full_field_is_stored_whole(scene: Scene, file: str, character: str) -> None:
    for store, limit in zip(FIELDS[file], limits()[file], strict=True):
        text = character * (2 * limit // len(character.encode("utf-16-le")))
        assert store is None or store(scene, text) == text
