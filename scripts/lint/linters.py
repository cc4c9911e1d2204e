# SPDX-License-Identifier: Apache-2.0
"""The linters: which files each one reads, how it is called, and what decides its result."""

import re
import tempfile
from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path

import install
from clang_tidy import analyzer, clang_tidy, in_units
from jobs import Job, Result, Runner, one_by_one, together
from project import CONFIGS, ROOT, is_test, output_of

SUFFIXES = {
    "C++": (".cc", ".h"),
    "Python": (".py", ".pyi"),
    "JavaScript": (".js", ".mjs", ".cjs"),
    "shell": (".sh", ".bash"),
}
INTERPRETERS = {"Python": rb"python[\d.]*", "JavaScript": rb"node", "shell": rb"(ba|da|k)?sh"}


def language_of(file: Path) -> str | None:
    """Decides by the suffix, else by the line `#!`."""
    for language, suffixes in SUFFIXES.items():
        if file.suffix in suffixes:
            return language
    with file.open("rb") as stream:
        first_line = stream.readline(200)
    for language, interpreter in INTERPRETERS.items():
        if re.match(rb"#!.*[/ ]" + interpreter + rb"(\s|$)", first_line):
            return language
    return None


def ruff(files: list[Path], _everything: set[Path]) -> list[Job]:
    program, config = install.python_programs() / "ruff", CONFIGS / "ruff.toml"
    return [
        Job([file], [program, *action, "--quiet", "--no-cache", "--config", config, file], [config])
        for file in files
        for action in (["check"], ["format", "--check"])
    ]


def python_of(file: Path) -> str:
    """No test runs the pip worker in the oldest Python that it supports, so its types must fit."""
    return "3.10" if file.is_relative_to(ROOT / "python/worker") else "3.14"


def mypy(files: list[Path], everything: set[Path]) -> list[Job]:
    program, config = install.python_programs() / "mypy", CONFIGS / "mypy.ini"
    # Following imports would take as long as checking, so any module counts as imported.
    modules = [path for path in everything if path.suffix in SUFFIXES["Python"]]
    inputs = [config, *(path for path in modules if not is_test(path))]
    # mypy starts slowly, but one run cannot take two modules of the same name.
    groups = defaultdict(list)
    for file in files:
        groups[file.parent, file.suffix, python_of(file)].append(file)
    return [
        Job(group, [program, "--config-file", config, "--python-version", version, *group], inputs)
        for (_, _, version), group in groups.items()
    ]


def with_shared_cache(jobs: list[Job]) -> Iterator[Result]:
    """Runs mypy's jobs in turn, so that only the first reads the types of the libraries."""
    with tempfile.TemporaryDirectory() as cache:
        for job in jobs:
            yield job, replace(job, command=[*job.command, f"--cache-dir={cache}"]).findings()


def eslint(files: list[Path], _everything: set[Path]) -> list[Job]:
    modules, config = install.node_modules(), CONFIGS / "eslint.config.cjs"
    program: list[str | Path] = ["env", f"NODE_PATH={modules}", modules / ".bin/eslint"]
    return [
        Job([file], [*program, "--config", config, "--max-warnings=0", file], [config])
        for file in files
    ]


def shellcheck(files: list[Path], everything: set[Path]) -> list[Job]:
    version = output_of("shellcheck", "--version")
    # It reads sourced scripts for their variables, and reports nothing in them.
    command = ["shellcheck", "--norc", "--external-sources", "--source-path=SCRIPTDIR"]
    sourced = [path for path in everything if path.suffix in (*SUFFIXES["shell"], ".env", "")]
    jobs = []
    for file in files:
        # ctest runs the scripts that have no line `#!` with bash.
        dialect = [] if file.read_bytes().startswith(b"#!") else ["--shell=bash"]
        jobs.append(Job([file], [*command, *dialect, "--format=gcc", file], sourced, version))
    return jobs


@dataclass
class Linter:
    name: str
    language: str
    # Takes the files to check, and all files of the checkout.
    jobs: Callable[[list[Path], set[Path]], list[Job]]
    runner: Runner
    checks_tests: bool = True

    def reads(self, file: Path) -> bool:
        return language_of(file) == self.language and (self.checks_tests or not is_test(file))


# The quickest come first.
LINTERS = (
    Linter("ruff", "Python", ruff, together),
    Linter("ShellCheck", "shell", shellcheck, one_by_one),
    Linter("ESLint", "JavaScript", eslint, together),
    Linter("mypy", "Python", mypy, with_shared_cache, checks_tests=False),
    Linter("clang-tidy", "C++", clang_tidy, in_units),
)
ANALYZER = Linter("clang-analyzer", "C++", analyzer, in_units)
