#!/usr/bin/env python3
"""Writes Web/chat/conversation/emoji/*.json: all emoji in Unicode's order, with their names in each language.

    Web/emoji.py [FOLDER]

FOLDER has the files of Debian's packages unicode-data and unicode-cldr-core (default: /usr/share/unicode). Take both
from the newest Debian, so that no emoji is missing.
"""

import json
import re
import sys
from pathlib import Path
from xml.etree import ElementTree

CHAT = Path(__file__).parent / "chat"
LIGHT_SKIN = "\U0001f3fb"
SKIN = re.compile("[\U0001f3fb-\U0001f3ff]")


def read_groups(folder: Path) -> list[dict[str, str]]:
    """In each group, the emoji by their English names. The group of skin and hair alone has none that are qualified."""
    sections = (folder / "emoji/emoji-test.txt").read_text().split("# group:")[1:]
    groups = [re.findall(r"; fully-qualified +# (\S+) E[\d.]+ (.*)", section) for section in sections]
    return [{name: emoji for emoji, name in group} for group in groups if group]


def read_words(folder: Path, language: str) -> dict[tuple[str, bool], str]:
    """By the emoji without variation selectors, and whether it is its name or its keywords."""
    files = (folder / f"cldr/common/{kind}/{language}.xml" for kind in ("annotationsDerived", "annotations"))
    annotations = (annotation for file in files for annotation in ElementTree.parse(file).iter("annotation"))
    return {(one.attrib["cp"], one.get("type") == "tts"): one.text or "" for one in annotations}


def entries(group: dict[str, str], words: dict[tuple[str, bool], str]) -> list[list[str]]:
    """As `Entry` in conversation/dialogs/emoji.js."""
    light = {
        re.sub(r": light skin tone$|(?<=: )light skin tone, |, light skin tone$", "", name): emoji
        for name, emoji in group.items()
        if set(SKIN.findall(emoji)) == {LIGHT_SKIN}
    }
    found = []
    for english, emoji in group.items():
        if SKIN.search(emoji):
            continue
        bare = emoji.replace("\ufe0f", "")
        name = words.get((bare, True), english)
        keywords = dict.fromkeys(words.get((bare, False), "").replace("|", " ").split())
        more = " ".join(word for word in keywords if word.lower() not in name.lower().split())
        found.append([emoji, name, more, *filter(None, [light.get(english)])])
    return found


def main() -> None:
    folder = Path(sys.argv[1] if sys.argv[1:] else "/usr/share/unicode")
    groups = read_groups(folder)
    for language in (CHAT / "languages").glob("*.json"):
        words = read_words(folder, language.stem)
        lists = [entries(group, words) for group in groups]
        text = json.dumps(lists, ensure_ascii=False, separators=(",", ":"))
        (CHAT / "conversation/emoji" / language.name).write_text(text.replace('"],["', '"],\n["') + "\n")


if __name__ == "__main__":
    main()
