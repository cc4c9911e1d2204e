# SPDX-License-Identifier: Apache-2.0
"""Runs clang-tidy on each source and header by itself, also if no target compiles it."""

import json
import os
import re
import shlex
import tempfile
from dataclasses import dataclass
from pathlib import Path

from jobs import Job
from project import PROCESSORS, ROOT, LintError, is_test, output_of, run

COMPILER = "/usr/bin/clang++"
# Every target, with a command for each source.
CONFIGURE = "cmake --preset tidy"
# Each Catch2 assertion multiplies the paths that the static analyzer would follow.
SHALLOW_ANALYSIS = ["-Xclang", "-analyzer-config", "-Xclang", "mode=shallow"]
DIAGNOSTIC = re.compile(r"^(?=.+:\d+:\d+: warning: )", re.MULTILINE)


@dataclass
class TidyJob(Job):
    # The file and those of its headers that are to be checked. Templates show some faults only
    # when a source uses them.
    reported: frozenset[Path] = frozenset()

    def findings(self) -> str:
        result = run(*self.command)
        if result.returncode != 0:
            return f"{result.stdout}{result.stderr}The file does not compile by itself."
        # clang-tidy's own filters keep a finding in any header if one of its notes is in our file.
        found = DIAGNOSTIC.split(result.stdout)
        return "".join(text for text in found if place_of(text) in self.reported).strip()


def place_of(diagnostic: str) -> Path:
    return normal(re.split(r":\d+:\d+: ", diagnostic, maxsplit=1)[0])


def normal(path: str) -> Path:
    return Path(os.path.normpath(ROOT / path))


def clang_tidy(files: list[Path], _everything: set[Path]) -> list[Job]:
    compiled = compiled_sources()
    flags = {file: flags_for(file, compiled) for file in files}
    includes = includes_of(flags)
    config = ROOT / ".clang-tidy"
    # --version also names the processor, and omits Debian's revision.
    version = output_of("dpkg-query", "--show", "clang-tidy-14")
    jobs: list[Job] = []
    for file in files:
        # Without --config-file, clang-tidy would use its defaults if it cannot parse ours.
        command = ["clang-tidy-14", "--quiet", "--config-file=.clang-tidy", str(file)]
        # After "--", clang-tidy would drop all flags of a header.
        command += [*(f"--extra-arg-before={flag}" for flag in flags[file]), "--"]
        inputs = includes[file] | {config} if file in includes else None
        reported = frozenset(files).intersection(inputs or files) | {file}
        context = " ".join([version, *sorted(map(str, reported))])
        jobs.append(TidyJob([file], command, inputs, context, reported))
    return jobs


def compiled_sources() -> dict[Path, list[str]]:
    """The compiler's flags for each source that a target lists."""
    output_of(*CONFIGURE.split())
    compiled = {}
    for entry in json.loads((ROOT / "build/tidy/compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        compiled[Path(entry["file"])] = words[1 : words.index("-o")]
    if not compiled:
        raise LintError("the preset tidy compiles no source whose flags could be used")
    return dict(sorted(compiled.items()))


def flags_for(file: Path, compiled: dict[Path, list[str]]) -> list[str]:
    flags = compiled.get(file) or borrowed_flags(file, compiled)
    language = "-xc++-header" if file.suffix == ".h" else "-xc++"
    return [language, *flags, *(SHALLOW_ANALYSIS if is_test(file) else [])]


def borrowed_flags(file: Path, compiled: dict[Path, list[str]]) -> list[str]:
    """The flags of the nearest source, with the headers of every library that any target uses."""

    def nearness(source: Path) -> tuple[int, bool, bool]:
        shared = Path(os.path.commonpath([source, file]))
        return len(shared.parts), source.parent == file.parent, source.stem == file.stem

    libraries = {
        flags[at + 1]
        for flags in compiled.values()
        for at, flag in enumerate(flags)
        if flag == "-isystem"
    }
    nearest = max(compiled, key=nearness)
    return compiled[nearest] + [f"-isystem{folder}" for folder in sorted(libraries)]


def includes_of(flags: dict[Path, list[str]]) -> dict[Path, set[Path]]:
    """All that each file includes. Omits a file with a missing header: clang-tidy reports it."""
    # clang-tidy defines this macro, so includes may depend on it.
    compiler = [COMPILER, "-D__clang_analyzer__", "-c"]
    entries = [
        {"directory": str(ROOT), "file": str(file), "arguments": [*compiler, *words, str(file)]}
        for file, words in flags.items()
    ]
    with tempfile.NamedTemporaryFile("w", suffix=".json") as database:
        json.dump(entries, database)
        database.flush()
        options = ["--format=experimental-full", f"-j={PROCESSORS}"]
        scan = run("clang-scan-deps-14", f"--compilation-database={database.name}", *options)
    units = json.loads(scan.stdout or "{}").get("translation-units", [])
    return {Path(unit["input-file"]): set(map(normal, unit["file-deps"])) for unit in units}
