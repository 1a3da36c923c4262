"""The documents that dist/build puts into every package."""

import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path


class DocumentsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.package = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run([sys.executable, Path(__file__).resolve().parents[1] / "documents.py", self.package], check=True)

    def test_every_link_leads_to_a_file_and_a_heading(self) -> None:
        pages = list(self.package.rglob("*.md"))
        self.assertGreater(len(pages), 30)
        for page in pages:
            prose = re.sub(r"(?ms)^```.*?^```", "", page.read_text())
            for path, anchor in re.findall(r'(?:\]\(|src="|srcset=")([^)"#:\s]+)(?:#([\w-]+))?[)"]', prose):
                with self.subTest(page=page.relative_to(self.package), link=path):
                    target = page.parent / path
                    self.assertTrue(target.exists())
                    if anchor:
                        titles = re.findall(r"(?m)^#+ (.*)", target.read_text().lower())
                        self.assertIn(anchor, [re.sub(r"[^\w-]", "", title.replace(" ", "-")) for title in titles])

    def test_what_is_left_out_is_named(self) -> None:
        self.assertIn("(`CONTRIBUTING.md` in the repository)", (self.package / "docs/README.md").read_text())

    def test_the_readme_is_that_of_packages(self) -> None:
        self.assertIn("`./roost up`", (self.package / "README.md").read_text())
