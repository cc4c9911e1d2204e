# SPDX-License-Identifier: Apache-2.0
"""Installs the linters: from Debian if its version will do, else into the cache folder.

scripts/site/build installs MkDocs in the same way.
"""

import fcntl
import hashlib
import shutil
import sys
from collections.abc import Callable
from pathlib import Path

from project import CACHE, ROOT, output_of

# Debian 12 has no ruff, and its ESLint cannot parse `?.`. mypy reads the types of numpy.
FROM_PYPI = ("ruff==0.17.9", "mypy==2.5.0", "numpy==2.6.0")
FROM_NPM = ("eslint@10.18.0", "@eslint/js@10.0.1", "globals@17.16.0")


def debian_packages() -> None:
    """Installs clang-tidy, ShellCheck, and all that CMake looks for."""
    output_of(ROOT / "install-packages", "--run", "--build", "--lint")


def python_programs(packages: tuple[str, ...] = FROM_PYPI) -> Path:
    """The folder of the programs of these packages; by default, of ruff and mypy."""

    def install(folder: Path) -> None:
        output_of(sys.executable, "-m", "venv", folder)
        output_of(folder / "bin/python", "-m", "pip", "install", "--quiet", *packages)

    return install_once(packages, install) / "bin"


def node_modules() -> Path:
    """The folder of ESLint and of the modules that its configuration needs."""

    def install(folder: Path) -> None:
        options = ["--no-audit", "--no-fund", "--ignore-scripts"]
        output_of("npm", "install", *options, "--prefix", folder, *FROM_NPM)

    return install_once(FROM_NPM, install) / "node_modules"


def install_once(packages: tuple[str, ...], install: Callable[[Path], None]) -> Path:
    """Returns a folder whose name depends on the versions, so that checkouts can differ in them."""
    name = hashlib.sha256(" ".join((sys.version, *packages)).encode()).hexdigest()[:16]
    folder = CACHE.joinpath("lint-tools").resolve() / name
    folder.parent.mkdir(parents=True, exist_ok=True)
    with folder.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / "complete").exists():
            print(f"Installing {' '.join(packages)} in {folder}", flush=True)
            shutil.rmtree(folder, ignore_errors=True)
            install(folder)
            (folder / "complete").touch()
    return folder
