"""The first program of the README, as a process that can be killed."""

import os
import re
import subprocess
import sys
from pathlib import Path
from textwrap import dedent

README = Path(__file__).parents[1] / "README.md"


class Bot:
    """Answers each message with its text and the id of the process, so each run would answer otherwise."""

    def __init__(self, directory: Path, urls: list[str], name: str) -> None:
        example = re.search(r"```python\n(.*?)```", README.read_text(), re.DOTALL)
        assert example
        program = dedent(example[1])
        for index, url in enumerate(urls):
            program = program.replace(f"http://localhost:{8001 + index}", url)
        program = program.replace('"echo"', f'"{name}"').replace(
            "You wrote: {message.text}", "{message.text} {getpid()}"
        )
        self._file = directory / "bot.py"
        self._file.write_text("from os import getpid\n" + program)
        self._directory = directory
        self._log = directory / "bot.log"
        self.start()

    def start(self) -> None:
        with self._log.open("a") as log:
            self._process = subprocess.Popen(
                [sys.executable, self._file],
                cwd=self._directory,
                env={**os.environ, "PYTHONPATH": os.pathsep.join([str(README.parent), *sys.path])},
                stderr=log,
            )

    def kill(self) -> None:
        assert self._process.poll() is None, f"the bot has ended: {self._log.read_text()}"
        self._process.kill()
        self._process.wait()
