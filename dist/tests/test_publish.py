"""dist/publish, with stand-ins for gh and skopeo, and the scripts that GitHub's workflows call."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

REPOSITORY = Path(__file__).resolve().parents[2]
PACKAGES = ["roost-2.0.0-linux-amd64.oci.tar", "roost_2.0.0_amd64.deb"]


@pytest.fixture
def clone(tmp_path):
    root = tmp_path / "my clone"
    out = root / "dist/out"
    out.mkdir(parents=True)
    shutil.copy(REPOSITORY / "dist/publish", root / "dist")
    (root / "CHANGELOG.md").write_text("## 2.1.0 (not released)\nLater.\n## 2.0.0\nNeu: 絵文字.\n## 1.0.0\nEarlier.\n")
    for name in [*PACKAGES, "roost-1.0.0-linux-amd64.oci.tar"]:
        (out / name).write_text(name)
    (out / "SHA256SUMS").write_bytes(subprocess.check_output(["sha256sum", *PACKAGES], cwd=out))
    for program in "gh", "skopeo":
        (root / program).write_text(f'#!/bin/sh\necho "{program} $* <$(cat)>"\n')
        (root / program).chmod(0o755)
    return root


def publish(clone, tag):
    environment = {"PATH": f"{clone}:{os.defpath}", "GH_TOKEN": "stand-in"}
    command = [clone / "dist/publish", "Acme/Roost", tag]
    return subprocess.run(command, env=environment, input="", capture_output=True, text=True)


def test_the_last_build_is_published_with_its_part_of_the_changelog(clone):
    result = publish(clone, "v2.0.0")
    assert result.returncode == 0, result.stderr
    login, copy, release = result.stdout.splitlines()
    assert login == "skopeo login --username Acme --password-stdin ghcr.io <stand-in>"
    assert copy == f"skopeo copy oci-archive:{PACKAGES[0]} docker://ghcr.io/acme/roost:2.0.0 <>"
    assert release.startswith("gh release create v2.0.0 --repo Acme/Roost ")
    assert release.endswith(f" - {' '.join(PACKAGES)} SHA256SUMS <Neu: 絵文字.>")


@pytest.mark.parametrize(
    ("tag", "reason"),
    [("2.0.0", "usage:"), ("v2.1.0", "mark the version as released"), ("v1.0.0", "the last build has no")],
)
def test_a_tag_that_does_not_fit_publishes_nothing(clone, tag, reason):
    result = publish(clone, tag)
    assert result.returncode != 0 and reason in result.stderr and result.stdout == ""


def test_a_changed_package_publishes_nothing(clone):
    (clone / "dist/out" / PACKAGES[1]).write_text("cut off")
    result = publish(clone, "v2.0.0")
    assert result.returncode == 1 and "skopeo" not in result.stdout


def test_the_workflows_call_only_scripts_of_the_repository():
    workflows = "".join(path.read_text() for path in (REPOSITORY / ".github/workflows").iterdir())
    scripts = re.findall(r"\brun: (\S+)", workflows)
    assert ".ci/run" in scripts
    assert [script for script in scripts if not os.access(REPOSITORY / script, os.X_OK)] == []
