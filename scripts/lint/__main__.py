# SPDX-License-Identifier: Apache-2.0
"""Runs clang-tidy, ruff, mypy, ESLint and ShellCheck on the files added after release 0.2.0.

Untracked files are new, unless git ignores them. A moved file stays old if the move is staged or
committed and keeps half of the file (80 % if its name changes). mypy leaves out tests/.

Installs the linters if they are missing. Keeps them, and the results that passed, in
${XDG_CACHE_HOME:-~/.cache}/libfrag/.
"""

import argparse
import re
import sys
from collections.abc import Iterable
from pathlib import Path

import history
import install
from jobs import perform
from linters import ANALYZER, LINTERS, Linter, language_of
from project import ROOT, LintError

RELEASE_0_2_0 = "e956ff18"
FIXTURES = re.compile(r"tests/compatibility/\d[^/]*/|tests/fuzz/inputs/")
PASSED, FINDINGS, NOT_CHECKED = range(3)
EPILOG = """\
examples:
  ./lint                        check all new files, as CI does
  ./lint libfrag/base/file.cc   check one file, even an old one
  ./lint --analyze              run the static analyzer on all new files, as ./release does

Exits with 1 if there are findings, and with 2 if a linter could not run.
"""


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="./lint",
        description=__doc__,
        epilog=EPILOG,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument(
        "files", nargs="*", type=Path, metavar="FILE", help="files to check (default: new files)"
    )
    parser.add_argument(
        "--analyze",
        action="store_true",
        help="run only clang's static analyzer, on the C++ files (default: all but the analyzer)",
    )
    parser.add_argument(
        "--base",
        default=RELEASE_0_2_0,
        metavar="COMMIT",
        help="commit whose files are old (default: %(default)s)",
    )
    return parser.parse_args()


def name_of(file: Path) -> str:
    return str(file.relative_to(ROOT))


def named_files(names: Iterable[Path]) -> set[Path]:
    files = set()
    for name in names:
        file = name.resolve()
        if not (file.is_file() and file.is_relative_to(ROOT)):
            raise LintError(f"{name} is not a file in {ROOT}")
        if language_of(file) is None:
            print(f"lint: no linter reads {name}")
        files.add(file)
    return files


def check(linter: Linter, files: list[Path], everything: set[Path]) -> int:
    """Prints the linter's findings and its summary. Returns an exit status."""
    summary = f"{linter.name}: {len(files)} {'file' if len(files) == 1 else 'files'}"
    if not files:
        print(summary)
        return PASSED
    checked: set[Path] = set()
    failed: set[Path] = set()
    try:
        for job, findings in perform(linter.jobs(files, everything), linter.runner):
            checked.update(job.files)
            if findings:
                report = findings.replace(f"{ROOT}/", "")
                print(report, flush=True)
                named = [file for file in job.files if name_of(file) in report]
                failed.update(named or job.files)
    except LintError as error:
        print(f"{error}\n{summary}, NOT CHECKED: {' '.join(map(name_of, files))}")
        return NOT_CHECKED
    verdict = f"FAILED: {' '.join(map(name_of, sorted(failed)))}" if failed else "passed"
    print(f"{summary}, {len(files) - len(checked)} from the cache, {verdict}", flush=True)
    return FINDINGS if failed else PASSED


def main() -> int:
    arguments = parse_arguments()
    try:
        everything = {file for file in history.all_files() if not FIXTURES.match(name_of(file))}
        files = named_files(arguments.files) or everything - history.old_files(arguments.base)
        install.debian_packages()
    except LintError as error:
        print(f"lint: {error}", file=sys.stderr)
        return NOT_CHECKED
    linters = [ANALYZER] if arguments.analyze else LINTERS
    return max(check(linter, sorted(filter(linter.reads, files)), everything) for linter in linters)


if __name__ == "__main__":
    sys.exit(main())
