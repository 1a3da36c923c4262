"""`roost import` reads the zips that other programs write."""

import subprocess
import zipfile
from pathlib import Path

from team import PATIENCE, ROOST


def test_a_file_may_lie_beyond_the_first_4_gb(tmp_path: Path) -> None:
    """Such a file has its position in a Zip64 field. The gap before it is a hole, which takes no room on the disk."""
    with zipfile.ZipFile(tmp_path / "chat.zip", "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("photo.jpg", "first")
        archive.start_dir = 5 << 30
        archive.writestr("_chat.txt", "20/02/2023, 10:00 - Anna: Hello\n")
    command = [ROOST, "import", "--from=whatsapp", "chat.zip", "--dry-run", "--timezone=UTC"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=PATIENCE, check=True)
    assert "Anna" in done.stdout + done.stderr
