"""Every way to build Roost uses the same version of Swift, and the same build system of SwiftPM."""

import re
import runpy
from pathlib import Path

import pytest

REPOSITORY = Path(__file__).resolve().parents[2]
VERSION = (REPOSITORY / ".swift-version").read_text().strip()
# A command in a script, a page or a list of arguments. Alone between backticks, the two words are only a name.
COMMAND = re.compile(r"""\bswift["', ]+(?:build|test|run)\b(?!`)(?!["', ]+--build-system["', ]+native\b)""")
# This page builds the reader's own package.
EXEMPT = {Path("Clients/Swift/README.md")}


@pytest.fixture
def lines(tmp_path, monkeypatch):
    """Returns all lines of the repository, apart from the changelog and these tests, each with its file."""
    monkeypatch.chdir(REPOSITORY)
    files = runpy.run_path("tools/lint")["all_files"](str(tmp_path))
    files = [file for file in files if file.name not in ("CHANGELOG.md", Path(__file__).name)]
    return [(file, line) for file in files for line in file.read_text(errors="replace").splitlines() if "wift" in line]


def test_every_command_chooses_the_native_build_system(lines):
    """From Swift 6.4 on the default is another one, which does not write the files that our scripts read."""
    assert [f"{file}: {line}" for file, line in lines if COMMAND.search(line) and file not in EXEMPT] == []


@pytest.mark.parametrize(
    ("line", "is_found"),
    [
        ("swift build", True),
        ("`swift test --filter X`", True),
        ('["swift", "build", "--build-tests"]', True),
        ("swift run --build-system swiftbuild roost", True),
        ('["swift", "build", "--build-system", "native"]', False),
        ("`swift build` is incremental", False),
    ],
)
def test_a_command_without_the_choice_is_found(line, is_found):
    assert bool(COMMAND.search(line)) == is_found


def test_every_image_has_the_pinned_version(lines):
    images = {(str(file), tag) for file, line in lines for tag in re.findall(r"\bswift:(\d\S*-\w+|latest)", line)}
    files = "Dockerfile", ".github/workflows/test.yml", ".github/workflows/release.yml"
    assert images == {(file, f"{VERSION}-bookworm") for file in files}


def test_the_readme_installs_the_pinned_version():
    readme = (REPOSITORY / "README.md").read_text()
    assert set(re.findall(r"Swift (\d+\.[\d.]*\d)", readme)) == {VERSION}
    assert "`swiftly install`" in readme
