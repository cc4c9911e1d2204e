# SPDX-License-Identifier: Apache-2.0
"""What CMake knows of each C++ file, and which headers of the checkout the file includes."""

import functools
import json
import os
import re
import shlex
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

from project import ROOT, LintError, output_of

# Every target, with a command for each source.
CONFIGURE = "cmake --preset tidy"
# They change no finding, and would keep targets from sharing a unit or a precompiled header.
IGNORED_FLAGS = ("-fsanitize", "-O0")
INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*["<](.+?)[">]', re.MULTILINE)


@dataclass(frozen=True)
class Source:
    """A source or a header."""

    path: Path
    # Files of one group are known to compile as one unit. None if the file needs its own.
    group: str | None
    flags: tuple[str, ...]
    # The file itself, and all that it includes from the checkout, under any condition.
    includes: frozenset[Path]


def describe(files: list[Path]) -> list[Source]:
    """A file that no target lists gets the flags of the nearest one that a target does."""
    flags, targets = compiled_sources()
    below = defaultdict(list)
    for path in flags:
        for folder in path.parents:
            below[folder].append(path)
    libraries = {flag for words in flags.values() for flag in words if flag.startswith("-isystem")}

    def source(file: Path) -> Source:
        near = [file] if file in flags else next(below[up] for up in file.parents if up in below)
        nearest = max(near, key=lambda path: (path.parent == file.parent, path.stem == file.stem))
        words = flags[nearest] if file in flags else (*flags[nearest], *sorted(libraries))
        # A source in no target may replace another. Highway includes a file several times.
        fits = (file.suffix == ".h" or file in flags) and "HWY_TARGET" not in text_of(file)
        return Source(file, targets[nearest] if fits else None, words, includes_of(file, words))

    return [source(file) for file in files]


def compiled_sources() -> tuple[dict[Path, tuple[str, ...]], dict[Path, str]]:
    """The compiler's flags and the target, for each source that a target lists."""
    output_of(*CONFIGURE.split())
    entries = json.loads((ROOT / "build/tidy/compile_commands.json").read_text())
    flags, targets = {}, {}
    for entry in sorted(entries, key=lambda entry: entry["file"]):
        words = shlex.split(entry["command"].replace(" -isystem ", " -isystem"))
        file, end = Path(entry["file"]), words.index("-o")
        flags[file] = tuple(word for word in words[1:end] if not word.startswith(IGNORED_FLAGS))
        targets[file] = re.findall(r"([^/]+)\.dir/", words[end + 1])[0]
    if not flags:
        raise LintError("the preset tidy compiles no source whose flags could be used")
    return flags, targets


def includes_of(file: Path, flags: tuple[str, ...]) -> frozenset[Path]:
    """Reads the lines #include, since a preprocessor would also read all libraries' headers."""
    folders = tuple(flag[2:] for flag in flags if flag.startswith("-I"))
    found, waiting = {file}, [file]
    while waiting:
        headers = direct_includes(waiting.pop(), folders) - found
        found |= headers
        waiting += headers
    return frozenset(found)


@functools.cache
def direct_includes(file: Path, folders: tuple[str, ...]) -> set[Path]:
    names, places = INCLUDE.findall(text_of(file)), (str(file.parent), *folders)
    paths = (os.path.join(place, name) for name in names for place in places)
    return {normal(path) for path in paths if os.path.isfile(path)}


@functools.cache
def text_of(file: Path) -> str:
    return file.read_text(errors="replace")


def normal(path: str) -> Path:
    return Path(os.path.normpath(ROOT / path))
