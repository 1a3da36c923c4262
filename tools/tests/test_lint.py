"""tools/lint, in a tree without git's history that has one fault planted in it."""

import shutil
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
LINTERS = ["ruff", "mypy", "deno", "tsc", "shellcheck"]
UNTYPED_PYTHON = "def double(number):\n    return 2 * number\n"
UNTYPED_JS = "export const double = number => 2 * number\n"

pytestmark = pytest.mark.skipif(not all(map(shutil.which, LINTERS)), reason=f"needs {', '.join(LINTERS)}")


@pytest.fixture
def lint(tmp_path):
    shutil.copytree(ROOT / "tools", tmp_path / "tools")
    (tmp_path / "Clients/Python").mkdir(parents=True)
    shutil.copy(ROOT / "Clients/Python/pyproject.toml", tmp_path / "Clients/Python")

    def run(files):
        for name, text in files.items():
            (tmp_path / "Web" / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / "Web" / name).write_text(text)
        return subprocess.run(["tools/lint", "Web"], cwd=tmp_path, capture_output=True, text=True)

    return run


@pytest.mark.parametrize(
    ("linter", "name", "text"),
    [
        ("ruff", "tests/new.py", "import os\n"),
        ("ruff", "tests/new", "#!/usr/bin/env python3\nimport os\n"),
        ("mypy", "new.py", UNTYPED_PYTHON),
        ("deno", "tests/new.test.js", "const unused = 1\n"),
        ("tsc", "a new.js", UNTYPED_JS),
        ("shellcheck", "tests/new", "#!/bin/sh\nrm $1\n"),
    ],
)
def test_a_fault_in_a_new_file_is_found(lint, linter, name, text):
    result = lint({name: text})
    assert result.returncode == 1
    assert f"{linter}: FAILED" in result.stdout


def test_tests_need_no_types(lint):
    result = lint({"tests/new.py": UNTYPED_PYTHON, "tests/new.js": UNTYPED_JS})
    assert (result.returncode, result.stdout) == (0, "ruff: passed (files: 1)\ndeno: passed (files: 1)\n")


def test_an_old_file_is_left_alone_even_where_a_new_one_imports_it(lint):
    result = lint({"chat/app.js": f"var unused\n{UNTYPED_JS}", "chat/new.js": "export { double } from './app.js'\n"})
    assert (result.returncode, result.stdout) == (0, "deno: passed (files: 1)\ntsc: passed (files: 1)\n")


def test_broken_syntax_in_an_old_file_hides_nothing(lint):
    result = lint({"chat/app.js": "export const = 1\n", "chat/new.js": f"import './app.js'\n{UNTYPED_JS}"})
    assert "tsc: FAILED" in result.stdout
