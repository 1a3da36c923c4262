"""corpus.py unpack FOLDER | pack FOLDER: the corpus as corpus.txt, an input a line in hex, and as the files
that libFuzzer reads, which begin with the vectors too, so with every command and frame there is."""

import hashlib
import pathlib
import sys

TEXT = pathlib.Path(__file__).parent / "corpus.txt"
VECTORS = TEXT.parent.parent / "RoostChatTests/Formats/Vectors"
# The first byte of an input says who reads the rest: see `FuzzedInput`.
READERS = {
    "frames.txt": "00",
    "handshake.txt": "02",
    "client-frames.txt": "04",
    "commands.txt": "07",
    "results.txt": "08",
    "stamped-command.txt": "09",
    "founding-record.txt": "09",
}

action, folder = sys.argv[1], pathlib.Path(sys.argv[2])
if action == "unpack":
    folder.mkdir(parents=True, exist_ok=True)
    lines = TEXT.read_text().split()
    for name, reader in READERS.items():
        lines += [reader + line.split()[1] for line in (VECTORS / name).read_text().split("\n") if line]
    for line in lines:
        data = bytes.fromhex(line)
        (folder / hashlib.sha1(data).hexdigest()).write_bytes(data)
else:
    lines = sorted(data.hex() for path in folder.iterdir() if (data := path.read_bytes()))
    TEXT.write_text("\n".join(lines) + "\n")
