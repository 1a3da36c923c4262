"""Measures everyday operations in a company with three years of history. Each program runs on a copy of the same data.

The first program imports that data, so name the oldest first. It needs `ulimit -n 4096`.
"""

import argparse
import asyncio
import json
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Collection
from pathlib import Path

from day import Day
from figures import Figures, Report
from office import for_each, running
from records import Company


async def fill(company: Company, program: Path, data: Path, nodes: int, records: Path) -> None:
    async with running(program, data, nodes, keeps_data=True) as office:
        importer = await asyncio.create_subprocess_exec(program, "import", records, cwd=data, stderr=subprocess.PIPE)
        _, notes = await importer.communicate()
        if importer.returncode:
            raise RuntimeError(notes.decode())
        path = "/api/devices/phone/push"
        await for_each(
            company.away, lambda user: office.call("PUT", path, user, {"provider": "webhook", "token": user})
        )
        await office.settle(10)


def prepare(company: Company, program: Path, directory: Path, nodes: int) -> None:
    """The data gets its name only when it is whole."""
    with tempfile.TemporaryDirectory(dir=directory.parent) as scratch:
        data, records = Path(scratch, "data"), Path(scratch, "all.jsonl")
        data.mkdir()
        with records.open("w") as file:
            file.writelines(json.dumps(record) + "\n" for record in company.records())
        asyncio.run(fill(company, program, data, nodes, records))
        data.rename(directory)


async def measure(
    company: Company, program: Path, data: Path, nodes: int, steps: Collection[str], report: Report
) -> None:
    async with running(program, data, nodes) as office:
        sessions = await for_each(company.online, office.connect)
        await Day(company, office, sessions, report).run(steps)


def chosen_steps(names: str) -> set[str]:
    steps = set(names.split(","))
    if unknown := sorted(steps.difference(Day.STEPS)):
        raise argparse.ArgumentTypeError(f"there is no step {unknown[0]!r}: choose from {', '.join(Day.STEPS)}")
    return steps


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs="+", type=lambda path: Path(path).resolve())
    parser.add_argument("--people", type=int, choices=(200, 2_000), default=2_000)
    parser.add_argument("--nodes", type=int, default=1)
    parser.add_argument("--keep", type=Path, default=Path(".build/company"), help="where the data stays between runs")
    parser.add_argument("--rounds", type=int, default=1, help="how often the programs take turns")
    parser.add_argument("--steps", type=chosen_steps, default=set(Day.STEPS), help=f"some of {','.join(Day.STEPS)}")
    options = parser.parse_args()
    if min(options.rounds, options.nodes) < 1:
        parser.error("--rounds and --nodes must be at least 1")
    for program in options.programs:
        if not program.is_file():
            parser.error(f"there is no program {program}")
    return options


def main() -> None:
    options = parse_options()
    company = Company(options.people)
    nodes = options.nodes
    kept = options.keep.resolve() / f"{options.people}-on-{nodes}"
    kept.parent.mkdir(parents=True, exist_ok=True)
    if not kept.exists():
        prepare(company, options.programs[0], kept, nodes)
    figures = Figures(options.programs)
    for index, program in list(enumerate(options.programs)) * options.rounds:
        print(program, file=sys.stderr, flush=True)
        with tempfile.TemporaryDirectory(dir=kept.parent) as scratch:
            data = shutil.copytree(kept, Path(scratch, "data"))
            asyncio.run(measure(company, program, data, nodes, options.steps, figures.reporter(index)))
    print(figures.table())


if __name__ == "__main__":
    main()
