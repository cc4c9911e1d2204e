#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the marked tables of the manual, with fixed seeds.

    tests/results/results.py [--write] [--row NAME] [TABLE...]

Prints each row as Markdown, and the commands that it runs. build/results keeps what they make, so a
row that was interrupted continues with the command that did not end. --write also names this
machine's processor and the release below the table.

FRAG_BIN_DIR        folder of the programs (default: build/release/bin)
FRAG_TEST_DATA      folder of the images (default: ../shared/data)
FRAG_FASHION_MNIST  folder of Fashion-MNIST (default: /usr/share/datasets/fashion-mnist)
"""
import argparse
import os
import re
import subprocess
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True  # keeps __pycache__ out of the sources
import equal_time
import one_machine
import page
import published
import published_sets
import rounds
import searches
from bench import Bench, folder_of_programs, surroundings

TABLES = {**published.TABLES, **one_machine.TABLES, **rounds.TABLES}
TABLES |= equal_time.TABLES | published_sets.TABLES | searches.TABLES


def processor(cpuinfo, cores):
    """Describes a processor by the text of /proc/cpuinfo, which may lack the model."""
    model = re.search(r"^model name\s*:\s*(\S.*)", cpuinfo, flags=re.M)
    name = " ".join(model[1].split()) if model else "model not recorded"
    return f"{cores} core{'s' if cores > 1 else ''}, {name}"


def release(environment):
    said = subprocess.check_output(["frag", "--version"], env=environment, text=True)
    return re.search(r"\d+\.\d+\.\d+", said)[0]


def columns_of(table):
    return TABLES[table][0]


def parse():
    formatter = argparse.RawDescriptionHelpFormatter
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=formatter)
    parser.add_argument("tables", nargs="*", metavar="TABLE", help="default: all")
    parser.add_argument("--row", metavar="NAME", help="measure only this row")
    parser.add_argument("--write", action="store_true", help="put the rows into the page")
    parser.add_argument("--list", action="store_true", help="print the names of tables and rows")
    given = parser.parse_args()
    if unknown := set(given.tables) - set(TABLES):
        parser.error(f"unknown table {', '.join(sorted(unknown))}; see --list")
    given.tables = given.tables or list(TABLES)
    if given.row and not any(given.row in TABLES[table][1] for table in given.tables):
        parser.error(f'unknown row "{given.row}"; see --list')
    return given


def main():
    given = parse()
    if given.list:
        for table in given.tables:
            print(table, *(f"\n  {name}" for name in TABLES[table][1]), sep="")
        return
    environment = surroundings()
    machine = processor(Path("/proc/cpuinfo").read_text(), len(os.sched_getaffinity(0)))
    machine += f". Release: {release(environment)}"
    bench = Bench(folder_of_programs(environment), environment)
    for table in given.tables:
        columns, rows, measured = columns_of(table), TABLES[table][1], {}
        for name in [given.row] if given.row in rows else rows if not given.row else []:
            began = time.monotonic()
            try:
                text = page.line([name, *rows[name](bench)])
            except subprocess.CalledProcessError as error:
                sys.exit(f"results.py: {name}: exit status {error.returncode}: {error.cmd[-1]}")
            print(text, end="", flush=True)
            print(f"{name}: {(time.monotonic() - began) / 60:.1f} min", file=sys.stderr)
            if given.write:
                measured[name] = text
                page.write(table, columns, list(rows), measured, machine)
        if given.write and table in published.TABLES and not given.row:
            published.CHART.write_text(published.chart(bench), encoding="utf-8")


if __name__ == "__main__":
    main()
