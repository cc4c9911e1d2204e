# SPDX-License-Identifier: Apache-2.0
"""Prints the output of failed tests, and what tests skipped and why, from ctest's JUnit files.

A test reports a skip, of itself or of a part, with the line `SKIPPED: reason`.
"""

import argparse
import re
import sys
from collections import defaultdict
from fnmatch import fnmatchcase
from pathlib import Path
from xml.etree import ElementTree

# Catch2 indents a message and wraps it; scripts print one line.
REASON = re.compile(r"^  SKIPPED: (.+(?:\n  \S.*)*)|SKIPPED: (.+)", re.MULTILINE)
LINES_PER_FAILURE, COLUMNS = 60, 400


def reasons_of(test: ElementTree.Element) -> set[str]:
    found = REASON.findall(test.findtext("system-out", ""))
    reasons = {" ".join((wrapped or line).split()) for wrapped, line in found}
    if not reasons and test.get("status") not in {"run", "fail"}:
        skipped = test.find("skipped")
        return {"the test is disabled" if skipped is None else skipped.get("message", "")}
    return reasons


def print_failures(tests: list[ElementTree.Element]) -> None:
    for test in tests:
        if test.get("status") == "fail":
            print(f"Failed after {float(test.get('time', 0)):.0f} s: {test.get('name')}")
            for line in test.findtext("system-out", "").splitlines()[-LINES_PER_FAILURE:]:
                print(f"  {line[:COLUMNS]}")


def print_skips(tests: list[ElementTree.Element]) -> list[str]:
    """Returns each skip as `TEST | REASON`."""
    names: dict[str, set[str]] = defaultdict(set)
    for test in tests:
        for reason in reasons_of(test):
            names[reason].add(test.get("name", ""))
    print("Skipped, in whole or in part:" if names else "Nothing was skipped.")
    for reason in sorted(names):
        print(f"  {reason}", *sorted(names[reason]), sep="\n    ")
    return sorted(f"{name} | {reason}" for reason in names for name in names[reason])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("results", nargs="*", type=Path, help="files of ctest --output-junit")
    parser.add_argument(
        "--allowed",
        action="append",
        type=Path,
        help="file of lines `TEST | REASON`, with * for any text; exit with 1 on other skips",
    )
    arguments = parser.parse_args()
    tests = [t for file in arguments.results for t in ElementTree.parse(file).iter("testcase")]
    print_failures(tests)
    skips = print_skips(tests)
    if not arguments.allowed:
        return 0
    patterns = [line for file in arguments.allowed for line in file.read_text().splitlines()]
    others = [skip for skip in skips if not any(fnmatchcase(skip, line) for line in patterns)]
    if others:
        print(f"Let these run, or list them in {arguments.allowed[0]}:", *others, sep="\n  ")
    return 1 if others else 0


if __name__ == "__main__":
    sys.exit(main())
