#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Writes the reference of options, job keys and environment variables from the programs' tables.

Example: scripts/write_reference.py --programs build/test/bin
"""

import argparse
import collections
import difflib
import json
import re
import subprocess
import sys
import textwrap
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
PROGRAMS = ("frag", "fragd", "fragtrain", "fragagg", "fragboinc")
ORIGIN = "<!-- Written by scripts/write_reference.py from the programs' tables. Do not edit. -->"

# What `PROGRAM help COMMAND --json` prints: see help_json() in libfrag/cli/help.h.
Command = dict[str, Any]
Rows = tuple[tuple[str, ...], ...]

OPTIONS = """\
# Options

Every command of every program. `PROGRAM help COMMAND` shows the same with an example, and
`PROGRAM help COMMAND --json` as JSON. All programs take `--help` and `--version`, and their own
options also after the name of a command. `frag` also runs the commands of [fragtrain](#fragtrain),
as in `frag auto`, except for `report` and `doctor`, which are its own.
"""
JOB_KEYS = """\
# Keys of a job file

`fragtrain submit`, `up` and `simulate` read a job from a TOML file, such as
[manifests/job.toml](../../manifests/job.toml). Only `mirrors` is required, or `--data`.
[Rules](rules.md) has the further keys of `[rule]`, and [Sampling](sampling.md) explains `[sample]`.
"""
ENVIRONMENT = """\
# Environment variables

An option on the command line overrides its variable.
"""


def commands_of(programs: Path, *words: str) -> Iterator[Command]:
    """A program or command, and all commands below it."""
    call = [str(programs / words[0]), "help", *words[1:], "--json"]
    command = json.loads(subprocess.run(call, check=True, stdout=subprocess.PIPE).stdout)
    yield command
    # These are listed under fragtrain.
    passed_on = command.get("passed_on", []) if words == ("frag",) else []
    for below in command["commands"]:
        if below not in passed_on:
            yield from commands_of(programs, *words, below)


def code(text: str) -> str:
    return "`" + text.replace("|", r"\|") + "`"


def plain(text: str) -> str:
    """Text that Markdown shows as it is."""
    parts = text.split("`")
    parts[::2] = [re.sub(r"[\\<*\[]", r"\\\g<0>", part) for part in parts[::2]]
    return "`".join(parts).replace("|", r"\|")


def table(headings: tuple[str, ...], rows: Iterable[tuple[str, ...]]) -> str:
    lines = (headings, ("---",) * len(headings), *rows)
    return "".join(f"| {' | '.join(line)} |\n" for line in lines)


def groups_of(command: Command) -> dict[str, Rows]:
    """The rows of a command's options by their heading, which is empty for the first ones."""
    groups: dict[str, Rows] = collections.defaultdict(tuple)
    for option in command["options"]:
        groups[option["group"]] += ((code(option["label"]), plain(option["help"])),)
    return groups


def options_page(commands: list[Command]) -> str:
    uses = collections.Counter(group for one in commands for group in groups_of(one).items())
    # A heading has one anchor, so only its most frequent set of options can stand by itself.
    shared: dict[str, Rows] = {}
    for (heading, rows), count in uses.most_common():
        if heading and count > 1:
            shared.setdefault(heading, rows)
    parts = [OPTIONS, "".join(f"- [{name}](#{name})\n" for name in PROGRAMS)]
    for command in commands:
        level = "##" if command["name"] in PROGRAMS else "###"
        parts.append(f"{level} {command['name']}\n{wrapped(plain(command['summary']))}\n")
        parts.append(f"```text\n{wrapped(command['usage'])}\n```\n")
        groups = groups_of(command)
        links = [f"[{h}](#{h.lower()}-options)" for h, r in groups.items() if shared.get(h) == r]
        own = [row for h, rows in groups.items() if shared.get(h) != rows for row in rows]
        if own:
            parts.append(table(("option", "meaning"), own))
        if links:
            parts.append(f"Also the shared options: {', '.join(links)}.\n")
    parts.append("## Shared options\n")
    for heading, rows in shared.items():
        parts.append(f"### {heading} options\n{table(('option', 'meaning'), rows)}")
    return "\n".join(parts)


def wrapped(text: str) -> str:
    return textwrap.fill(text, 100, break_on_hyphens=False)


def job_keys_page(submit: Command) -> str:
    tables: dict[str, Rows] = collections.defaultdict(tuple)
    for key in submit["keys"]:
        tables[key["table"]] += ((code(key["name"]), plain(key["help"]), plain(key["default"])),)
    parts = [JOB_KEYS]
    for name, rows in tables.items():
        heading = f"`[{name}]`" if name else "Before the first table"
        parts.append(f"## {heading}\n{table(('key', 'meaning', 'default'), rows)}")
    return "\n".join(parts)


def environment_page(commands: list[Command]) -> str:
    variables = commands[0]["environment"]
    listed = {name for row in variables for name in row["names"]}
    used = {option["environment"] for one in commands for option in one["options"]} - {""}
    if missing := sorted(used - listed):
        sys.exit(f"add {', '.join(missing)} to the table in libfrag/base/environment.cc")
    rows = ((", ".join(map(code, row["names"])), plain(row["help"])) for row in variables)
    return f"{ENVIRONMENT}\n{table(('variable', 'meaning'), rows)}"


def pages_of(programs: Path) -> dict[str, str]:
    commands = [command for name in PROGRAMS for command in commands_of(programs, name)]
    submit = next(command for command in commands if command["name"] == "fragtrain submit")
    return {
        "options.md": options_page(commands),
        "job-keys.md": job_keys_page(submit),
        "environment.md": environment_page(commands),
    }


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument(
        "--programs",
        type=Path,
        default=ROOT / "build/test/bin",
        help="folder of the built programs (default: build/test/bin)",
    )
    parser.add_argument("--check", action="store_true", help="fail if a page is out of date")
    arguments = parser.parse_args()
    if not (arguments.programs / "fragtrain").exists():
        sys.exit(f"{arguments.programs} has no fragtrain; build it, or name another --programs")
    changes: list[str] = []
    for name, text in pages_of(arguments.programs).items():
        page, wanted = ROOT / "docs/reference" / name, f"{ORIGIN}\n{text}"
        if arguments.check:
            lines = page.read_text().splitlines(True), wanted.splitlines(True)
            changes += difflib.unified_diff(*lines, name, name, n=0)
        else:
            page.write_text(wanted)
    if changes:
        sys.exit("".join(changes) + "The reference is out of date; run scripts/write_reference.py")


if __name__ == "__main__":
    main()
