"""The packaged program has only a part of ICU's data. Nodes must agree on usernames however they were built."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent


class UnicodeTest(unittest.TestCase):
    def test_trimmed_data_changes_no_answer(self):
        directory = self.enterContext(tempfile.TemporaryDirectory())

        def run(*command, **environment):
            return subprocess.check_output(command, cwd=directory, env=os.environ | environment).splitlines()

        run("swiftc", "-O", "-c", HERE / "unicode.swift")
        run("swiftc", "-o", "full", "unicode.o")
        run(HERE.parent / "link", "trimmed", "unicode.o")
        full, trimmed = run("./full"), run("./trimmed", LC_ALL="tr_TR.UTF-8", TZ="Asia/Tokyo")
        self.assertGreater(len(full), 150_000)
        for expected, actual in zip(full, trimmed, strict=True):
            self.assertEqual(expected, actual)
