"""Copies the documents that every package holds into a directory: python3 dist/documents.py DIR"""

import os
import re
import shutil
import sys
from functools import partial
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[1]
LINK = re.compile(r"\[([^\[\]]+)\]\(([^)#:\s]+)(?:#[^)]*)?\)")


def relink(package: Path, page: Path, link: re.Match[str]) -> str:
    """Replaces a link to something that packages lack with its place in the repository."""
    place = os.path.relpath(page.parent / link[2], package)
    if (package / place).exists():
        return link[0]
    if link[1].strip("`") == place:
        return f"`{place}` (in the repository)"
    return f"{link[1]} (`{place}` in the repository)"


def gather(package: Path) -> None:
    for folder in "docs", "deploy":
        shutil.copytree(REPOSITORY / folder, package / folder, ignore=shutil.ignore_patterns("tests"))
    for name in "LICENSE", "CHANGELOG.md", "SECURITY.md":
        shutil.copy(REPOSITORY / name, package)
    shutil.copy(REPOSITORY / "dist/README.md.in", package / "README.md")
    for page in package.glob("docs/**/*.md"):
        page.write_text(LINK.sub(partial(relink, package, page), page.read_text("utf-8")), "utf-8")


if __name__ == "__main__":
    gather(Path(sys.argv[1]))
