# SPDX-License-Identifier: Apache-2.0
"""The jobs of a linter, ways to run them, and the cache of those that passed."""

import functools
import hashlib
import json
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from project import CACHE, CONFIGS, PROCESSORS, ROOT, run

PASSED = CACHE / "lint-passed"
SCRIPTS = tuple(CONFIGS.glob("*.py"))


@dataclass
class Job:
    files: Sequence[Path]
    command: Sequence[str | Path]
    # Other files that decide the result.
    inputs: Collection[Path]
    # Whatever else decides the result, such as the linter's version.
    context: str = ""

    def findings(self) -> str:
        """Runs the linter. Returns its report, or nothing if the files pass."""
        result = run(*self.command)
        if result.returncode == 0:
            return ""
        return (result.stdout + result.stderr).strip() or f"exit status {result.returncode}"

    def key(self) -> str:
        """A digest of all that decides the result. It is the same in every checkout."""
        paths = {*self.files, *self.inputs, *SCRIPTS}
        contents = sorted(f"{portable(path)} {digest(path)}" for path in paths)
        facts = [portable(self.context), [portable(word) for word in self.command], contents]
        return hashlib.sha256(json.dumps(facts).encode()).hexdigest()


# A job and its findings, or None if another job has failed in a way that hides its result.
Result = tuple[Job, str | None]
Runner = Callable[[list[Job]], Iterable[Result]]


def perform(jobs: list[Job], runner: Runner) -> Iterator[Result]:
    """Runs the jobs that have not passed with the same inputs."""
    keys = {id(job): job.key() for job in jobs}
    waiting = [job for job in jobs if not (PASSED / keys[id(job)]).exists()]
    for job, findings in runner(waiting) if waiting else ():
        # After an edit meanwhile, the linter may have read other contents than the key names.
        if findings == "" and keys[id(job)] == job.key():
            PASSED.mkdir(parents=True, exist_ok=True)
            (PASSED / keys[id(job)]).touch()
        yield job, findings


def in_parallel[Work](
    check: Callable[[Work], list[Result]], work: Iterable[Work]
) -> Iterator[Result]:
    with ThreadPoolExecutor(PROCESSORS) as pool:
        for results in pool.map(check, work):
            yield from results


def one_by_one(jobs: list[Job]) -> Iterator[Result]:
    return in_parallel(lambda job: [(job, job.findings())], jobs)


def together(jobs: list[Job]) -> Iterator[Result]:
    """Joins the commands that differ only in their last word. Repeats them apart if that fails."""
    groups = defaultdict(list)
    for job in jobs:
        groups[tuple(job.command[:-1])].append(job)
    for command, group in groups.items():
        if len(group) > 1 and run(*command, *(job.command[-1] for job in group)).returncode == 0:
            yield from ((job, "") for job in group)
        else:
            yield from one_by_one(group)


@functools.cache
def portable(text: str | Path) -> str:
    """The text without the paths of this checkout and the cache. Either may lie in the other."""
    names = {str(CACHE): "<cache>", str(ROOT): "<root>"}
    text = str(text)
    for folder in sorted(names, key=len, reverse=True):
        text = text.replace(folder, names[folder])
    return text


def digest(path: Path) -> str:
    try:
        return digest_at(path, path.stat().st_ctime_ns)
    except FileNotFoundError:
        return "missing"


@functools.cache
def digest_at(path: Path, _changed: int) -> str:
    """Reads a header once for all sources that include it, and again if it has changed."""
    return hashlib.sha256(path.read_bytes()).hexdigest()
