#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Writes the generated pages of docs/reference/ from the programs, docstrings and public headers.

It also writes the type hints of Python's keywords.

Example: scripts/write_reference.py --programs build/release/bin
"""

import argparse
import difflib
import sys
from pathlib import Path

from reference import commands, cpp_api, outputs, python_api, python_keywords
from reference.markup import PAGES, ROOT

ORIGIN = "<!-- Written by scripts/write_reference.py from the code. Do not edit. -->"


def pages_of(programs: Path, runs_commands: bool) -> dict[Path, str]:
    listed = [one for name in commands.PROGRAMS for one in commands.commands_of(programs, name)]
    named = {command["name"]: command for command in listed}
    shapes = outputs.observed(programs.parent) if runs_commands else outputs.recorded()
    pages = {
        "options.md": commands.options_page(listed),
        "job-keys.md": commands.job_keys_page(named["fragtrain submit"]),
        "recipes.md": commands.recipes_page(named["frag cut"]),
        "environment.md": commands.environment_page(listed),
        "outputs.md": outputs.page(listed, shapes),
        "python-api.md": python_api.page(),
        "cpp-api.md": cpp_api.page(),
    }
    files = {PAGES / name: f"{ORIGIN}\n{text}" for name, text in pages.items()}
    return files | {python_keywords.FILE: python_keywords.source(named)}


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument(
        "--programs",
        type=Path,
        default=ROOT / "build/release/bin",
        help="folder of the built programs (default: build/release/bin)",
    )
    parser.add_argument(
        "--outputs",
        action="store_true",
        help="run all commands to find the keys of their JSON, which takes minutes "
        "(default: keep the keys that outputs.md has)",
    )
    parser.add_argument("--check", action="store_true", help="fail if a page is out of date")
    arguments = parser.parse_args()
    if not (arguments.programs / "fragtrain").exists():
        sys.exit(f"{arguments.programs} has no fragtrain; build it, or name another --programs")
    changes: list[str] = []
    for page, wanted in pages_of(arguments.programs, arguments.outputs).items():
        if arguments.check:
            lines = page.read_text().splitlines(True), wanted.splitlines(True)
            changes += difflib.unified_diff(*lines, page.name, page.name, n=0)
        else:
            page.write_text(wanted)
    if changes:
        sys.exit("".join(changes) + "The reference is out of date; run scripts/write_reference.py")


if __name__ == "__main__":
    main()
