#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the tables of docs/explanation/results.md, with fixed seeds.

    tests/results/results.py [--write] [--row NAME] [TABLE...]

Prints each row as Markdown, and the commands that it runs. build/results keeps what they make, so a
row that was interrupted continues with the command that did not end.

FRAG_BIN_DIR        folder of the programs (default: build/test/bin)
FRAG_TEST_DATA      folder of the images (default: ../shared/data)
FRAG_PRETRAINED     folder with copies of timm's resnet18.a1_in1k and efficientnet_lite0.ra_in1k
FRAG_FASHION_MNIST  folder of Fashion-MNIST (default: /usr/share/datasets/fashion-mnist)
"""
import argparse
import subprocess
import sys
import time

sys.dont_write_bytecode = True  # __pycache__ would make the commit in the tables dirty
import few_images
import one_machine
import page
import rounds
from bench import ROOT, Bench, folder_of_programs, surroundings

TABLES = {**one_machine.TABLES, **few_images.TABLES, **rounds.TABLES}


def commit():
    """Returns git's description of the commit. A changed page does not make it dirty."""

    def git(*arguments):
        return subprocess.check_output(["git", "-C", ROOT, *arguments], text=True).strip()

    changed = git("status", "--porcelain", "--", ".", ":!docs/explanation/results.md")
    return git("describe", "--always", "--tags") + ("-dirty" if changed else "")


def columns_of(table):
    return [*TABLES[table][0], "commit"]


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
    environment, described = surroundings(), commit()
    bench = Bench(folder_of_programs(environment), environment)
    for table in given.tables:
        columns, rows = columns_of(table), TABLES[table][1]
        for name in [given.row] if given.row in rows else rows if not given.row else []:
            began = time.monotonic()
            try:
                text = page.line([name, *rows[name](bench), described])
            except subprocess.CalledProcessError as error:
                sys.exit(f"results.py: {name}: exit status {error.returncode}: {error.cmd[-1]}")
            print(text, end="", flush=True)
            print(f"{name}: {(time.monotonic() - began) / 60:.1f} min", file=sys.stderr)
            if given.write:
                page.write(table, columns, list(rows), {name: text})


if __name__ == "__main__":
    main()
