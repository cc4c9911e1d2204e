# SPDX-License-Identifier: Apache-2.0
"""The checkout, the cache folder, and how to run programs in them."""

import os
import shlex
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CONFIGS = ROOT / "scripts/lint"
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache").absolute() / "libfrag"
PROCESSORS = len(os.sched_getaffinity(0))


class LintError(Exception):
    """Files could not be checked. The message says what is missing."""


def is_test(file: Path) -> bool:
    return file.is_relative_to(ROOT / "tests")


def run(*command: str | Path) -> subprocess.CompletedProcess[str]:
    """Runs a program at the top of the checkout, and captures its output."""
    # With a PWD that leads through a symbolic link, CMake would write other paths than ROOT.
    environment = os.environ | {"PWD": str(ROOT)}
    try:
        return subprocess.run(
            command, cwd=ROOT, env=environment, capture_output=True, text=True, errors="replace"
        )
    except FileNotFoundError:
        raise LintError(f"{command[0]} is missing; ./install-packages --lint installs it") from None


def output_of(*command: str | Path) -> str:
    """The standard output of a program that has to succeed."""
    result = run(*command)
    if result.returncode != 0:
        said = (result.stdout + result.stderr).strip()
        raise LintError(f"{shlex.join(map(str, command))} failed:\n{said}")
    return result.stdout
