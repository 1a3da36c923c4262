"""Every text file that people give to Roost is UTF-8, with or without a byte order mark.

Two kinds may also be UTF-16 with a mark. Anything else is refused with the name of its encoding, and with what to do.
"""

import json
import os
import re
import subprocess
import uuid
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest
from team import PATIENCE, REPOSITORY, ROOST, Team

# isort: split
from local_cluster import free_ports, local_nodes, write_cluster_json

NODE = "node --id n0 --exit-with-parent"
USERS = "users list --admin {admin} --admin-token-file token"
CHAT = "20/02/2023, 10:00 - Jürgen: Grüße\n"
TELEGRAM_MESSAGE = {"id": 1, "type": "message", "date_unixtime": "1600000000", "from": "Jürgen", "from_id": "user1"}
TELEGRAM = {"name": "Büro", "type": "private_group", "id": 1, "messages": [TELEGRAM_MESSAGE | {"text": "Grüße"}]}


@dataclass(frozen=True)
class Kind:
    """A kind of file, and a command that reads it."""

    path: str
    command: str
    proof: str
    """What the command prints only after it has decoded the file."""
    settings: dict[str, Any] = field(default_factory=dict)
    may_be_utf16: bool = False
    is_pem: bool = False
    """OpenSSL skips whatever surrounds the ASCII of a certificate or a key."""


APNS = {"key_file": "ca/ca.key", "key_id": "A" * 10, "team_id": "B" * 10, "topic": "a.b", "url": "http://127.0.0.1:1"}
FCM = {"service_account_file": "fcm.json", "url": "http://127.0.0.1:1"}
CLIENT_TLS = {"security": {"client_certificate": "tls/n0.pem", "client_key": "tls/n0.key"}}
KINDS = {
    "cluster.json": Kind("cluster.json", "certs show --ca ca --out tls", "n0.pem", may_be_utf16=True),
    "roost.env": Kind("roost.env", NODE, "ready n0", {"security": {"admin_token": "${TOKEN}"}}),
    "a secret": Kind("token", NODE, "ready n0", {"security": {"admin_token": "${file:token}"}}),
    "an admin token": Kind("token", USERS, "jürgen"),
    "CAs to trust": Kind("ca/ca.pem", USERS + " --ca-file ca/ca.pem", "jürgen", is_pem=True),
    "a certificate": Kind("tls/n0.pem", NODE, "ready n0", CLIENT_TLS, is_pem=True),
    "a private key": Kind("tls/n0.key", NODE, "ready n0", CLIENT_TLS, is_pem=True),
    "the CA's key": Kind("ca/ca.key", "certs issue --ca ca --id n1 --out {new}", "n1"),
    "Apple's key": Kind("ca/ca.key", NODE, "ready n0", {"push": {"apns": APNS}}),
    "Firebase's account": Kind("fcm.json", NODE, "project_id", {"push": {"fcm": FCM}}),
    "AWS's keys": Kind("credentials", "restore --from s3://backups/a", "S3 GET"),
    "a bundle": Kind("bundle.json", "setup --bundle bundle.json --dry-run", "not a whole bundle"),
    "a survey": Kind("survey.json", "recover --from n0 --with survey.json", "not a survey"),
    "Roost's export": Kind("all.jsonl", "import all.jsonl --check", "users: 1", may_be_utf16=True),
    "WhatsApp's export": Kind("chat.txt", "import --from whatsapp chat.txt --dry-run --timezone UTC", "Jürgen"),
    "Telegram's export": Kind("result.json", "import --from telegram result.json --dry-run", "Jürgen"),
    "Slack's export": Kind("slack/users.json", "import --from slack slack --dry-run", "Jürgen"),
}

READS_A_FILE = re.compile(
    r"\(contentsOf: [^)]*, encoding:|Data\(contentsOf:|contentsOfFile:|contents\(atPath:|FileHandle\(forReading"
    r"|O_RDONLY|\b(BoundedFile|PrivateFile|ConfigFile)\.read\("
)
# These source files read the kinds above.
READERS = """AdminAccess Archive AWSKeySource BoundedFile CertificateFiles ConfigFile ConfigReferences ImportText
    LocalAuthority MachineFacts ServiceKey SetupBundle SurveyFile TLSFiles TrustedCAs"""
# These read what Roost or the kernel has written.
OWN_FILES = """AdminTokenFile BackupMedium ChildProcess CommitMark DataDirectory DataDirectory+Owner DirectoryLock Disk
    Listener LossList MachineUsage RecoveryRunner TokenStore"""
# These pass bytes on unchanged, or read another program's file. The cluster's secret is a key, on whose bytes nodes of
# different releases must agree.
NOT_DECODED = "ClusterSecret FileChange FileDirectory ImportFile MachineChecks TerminalFiles WebFile"


def test_every_reader_of_files_is_listed() -> None:
    files = (path for folder in ("Sources", "Clients/Swift") for path in (REPOSITORY / folder).rglob("*.swift"))
    sources = (path for path in files if "RoostLab" not in path.parts)
    found = {path.stem for path in sources if READS_A_FILE.search(path.read_text())}
    assert not found - set(f"{READERS} {OWN_FILES} {NOT_DECODED}".split())


@pytest.fixture(scope="module")
def team(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Team]:
    with Team(tmp_path_factory.mktemp("node"), 1) as team:
        team.user("Jürgen", "jürgen")
        yield team


Run = Callable[[str], subprocess.CompletedProcess[str]]


@pytest.fixture
def run(team: Team, tmp_path: Path) -> Run:
    """Returns a function that runs a command in the test's folder, and a node until it is ready."""
    environment = os.environ | {
        "AWS_SHARED_CREDENTIALS_FILE": str(tmp_path / "credentials"),
        "AWS_ENDPOINT_URL": team.urls[0],
        "AWS_REGION": "local",
    }

    def run(command: str) -> subprocess.CompletedProcess[str]:
        arguments = command.format(admin=team.admin.removesuffix("/admin"), new=uuid.uuid4()).split()
        with subprocess.Popen(
            ["timeout", str(PATIENCE), ROOST, *arguments],
            cwd=tmp_path,
            env=environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            encoding="utf-8",
        ) as process:
            assert process.stdin and process.stdout
            output = ""
            for line in process.stdout:
                output += line
                if "ready n0" in line:
                    process.stdin.close()
        return subprocess.CompletedProcess(arguments, process.returncode, output)

    return run


def write_samples(folder: Path, team: Team, run: Run) -> None:
    """Writes one file of each kind but `cluster.json`, in UTF-8."""
    token = (team.directory / "n0/admin-token").read_text()
    samples: dict[str, Any] = {
        "token": token,
        "roost.env": f"TOKEN={token}",
        "fcm.json": {"type": "service_account"},
        "credentials": "[default]\naws_access_key_id=a\naws_secret_access_key=b\n",
        "bundle.json": {},
        "survey.json": {},
        "all.jsonl": {"record": "user", "username": "jürgen"},
        "chat.txt": CHAT,
        "result.json": TELEGRAM,
        "slack/users.json": [{"id": "U1", "name": "j", "real_name": "Jürgen"}],
        "slack/channels.json": [{"id": "C1", "name": "a", "members": ["U1"]}],
        "slack/a/2020-09-13.json": [{"type": "message", "user": "U1", "ts": "1600000000.000100", "text": "Grüße"}],
    }
    for name, sample in samples.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        text = sample if isinstance(sample, str) else json.dumps(sample, ensure_ascii=False)
        (folder / name).write_text(text, encoding="utf-8")
    run("certs init --ca ca").check_returncode()
    run("certs issue --ca ca --id n0 --out tls").check_returncode()


@pytest.mark.parametrize("name", KINDS)
def test_a_file_is_utf8_or_refused(name: str, team: Team, run: Run, tmp_path: Path) -> None:
    kind = KINDS[name]
    with ExitStack() as stack:
        write_cluster_json(tmp_path, local_nodes(["n0"], free_ports(stack)), partitions=1, **kind.settings)
        write_samples(tmp_path, team, run)
        file = tmp_path / kind.path
        text = file.read_text(encoding="utf-8")

        def run_with(content: bytes) -> subprocess.CompletedProcess[str]:
            file.write_bytes(content)
            return run(kind.command)

        marked = {encoding: ("\ufeff" + text).encode(encoding) for encoding in ["utf-8", "utf-16-le", "utf-16-be"]}
        for encoding, content in marked.items():
            result = run_with(content)
            if encoding == "utf-8" or kind.may_be_utf16:
                assert kind.proof in result.stdout, encoding
            else:
                assert result.returncode != 0 and re.search("UTF-16.* as UTF-8", result.stdout), encoding
        for encoding in ["utf-16-le", "utf-16-be"]:
            result = run_with(text.encode(encoding))
            assert result.returncode != 0 and re.search("UTF-16.* as UTF-8", result.stdout), encoding
        if not kind.is_pem:
            result = run_with((text if "ü" in text else text + "ü").encode("latin-1"))
            assert result.returncode != 0 and re.search("not (text in )?UTF-8: ", result.stdout)


def test_a_byte_order_mark_changes_no_export(team: Team, run: Run, tmp_path: Path) -> None:
    write_samples(tmp_path, team, run)
    for kind in (kind for name, kind in KINDS.items() if name.endswith("export")):
        plain = run(kind.command).stdout
        file = tmp_path / kind.path
        file.write_bytes("\ufeff".encode() + file.read_bytes())
        assert kind.proof in plain and run(kind.command).stdout == plain, kind.path
