# SPDX-License-Identifier: Apache-2.0
"""One run of a linter, and the cache of the runs that passed."""

import functools
import hashlib
import json
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from pathlib import Path

from project import CACHE, CONFIGS, ROOT, run

PASSED = CACHE / "lint-passed"


@dataclass
class Job:
    files: Sequence[Path]
    command: Sequence[str | Path]
    # Other files that decide the result. None if they are unknown: then the job always runs.
    inputs: Collection[Path] | None
    # Whatever else decides the result, such as the linter's version.
    context: str = ""

    def findings(self) -> str:
        """Runs the linter. Returns its report, or nothing if the files pass."""
        result = run(*self.command)
        if result.returncode == 0:
            return ""
        return (result.stdout + result.stderr).strip() or f"exit status {result.returncode}"

    def key(self) -> str | None:
        """A digest of all that decides the result. It is the same in every checkout."""
        if self.inputs is None:
            return None
        paths = {*self.files, *self.inputs, *CONFIGS.glob("*.py")}
        contents = sorted(f"{portable(path)} {digest(path)}" for path in paths)
        facts = [portable(self.context), [portable(word) for word in self.command], contents]
        return hashlib.sha256(json.dumps(facts).encode()).hexdigest()


@dataclass
class Outcome:
    findings: str = ""
    cached: bool = False


def perform(job: Job) -> Outcome:
    """Runs the job, unless it has passed with the same inputs."""
    key = job.key()
    if key and (PASSED / key).exists():
        return Outcome(cached=True)
    findings = job.findings()
    # If a file was edited meanwhile, the linter may have read other contents than the key names.
    if key and not findings and key == job.key():
        PASSED.mkdir(parents=True, exist_ok=True)
        (PASSED / key).touch()
    return Outcome(findings)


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
