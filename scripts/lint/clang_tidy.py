# SPDX-License-Identifier: Apache-2.0
"""Runs clang-tidy on sources and headers, also on those that no target compiles.

Most of its time goes to the libraries' headers, so committed files are checked as one unit per
target. A file with uncommitted changes is checked by itself, with a deeper static analysis.
"""

import json
import os
import re
import shlex
import tempfile
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

import history
from jobs import Job, perform
from project import PROCESSORS, ROOT, LintError, is_test, output_of, run

COMPILER = "/usr/bin/clang++"
# Every target, with a command for each source.
CONFIGURE = "cmake --preset tidy"
# Each Catch2 assertion multiplies the paths that the static analyzer would follow.
SHALLOW_ANALYSIS = ["-Xclang", "-analyzer-config", "-Xclang", "mode=shallow"]
SHORT_ANALYSIS = ["-Xclang", "-analyzer-config", "-Xclang", "mode=shallow,max-nodes=10000"]
NOT_COMPILED = "The file does not compile by itself."
DIAGNOSTIC = re.compile(r"^(?=.+:\d+:\d+: warning: )", re.MULTILINE)


@dataclass
class TidyJob(Job):
    # The file and those of its headers that are to be checked. Templates show some faults only
    # when a source uses them.
    reported: frozenset[Path] = frozenset()

    def findings(self) -> str:
        result = run(*self.command)
        if result.returncode != 0:
            return f"{result.stdout}{result.stderr}{NOT_COMPILED}"
        # clang-tidy's own filters keep a finding in any header if one of its notes is in our file.
        found = DIAGNOSTIC.split(result.stdout)
        return "".join(text for text in found if place_of(text) in self.reported).strip()


@dataclass
class UnitJob(TidyJob):
    """Reads the libraries' headers once for several files. Their own jobs confirm any finding."""

    parts: tuple[TidyJob, ...] = ()

    def findings(self) -> str:
        report = super().findings()
        broken = report.endswith(NOT_COMPILED)
        places = set() if broken else set(map(place_of, DIAGNOSTIC.split(report)))
        again = [part for part in self.parts if broken or part.reported & places]
        return "\n".join(filter(None, (perform(part).findings for part in again)))


def place_of(diagnostic: str) -> Path:
    return normal(re.split(r":\d+:\d+: ", diagnostic, maxsplit=1)[0])


def normal(path: str) -> Path:
    return Path(os.path.normpath(ROOT / path))


def clang_tidy(files: list[Path], _everything: set[Path]) -> list[Job]:
    compiled, targets = compiled_sources()
    flags = {file: flags_for(file, compiled) for file in files}
    includes = includes_of(flags)
    config = ROOT / ".clang-tidy"
    # --version also names the processor, and omits Debian's revision.
    version = output_of("dpkg-query", "--show", "clang-tidy-14")
    committed = history.committed_files()
    jobs: list[Job] = []
    units: dict[str, list[TidyJob]] = defaultdict(list)
    for file in files:
        inputs = includes[file] | {config} if file in includes else None
        reported = frozenset(files).intersection(inputs or files) | {file}
        context = " ".join([version, *sorted(map(str, reported))])
        job = TidyJob([file], command_for(file, flags[file]), inputs, context, reported)
        if file in committed and inputs and fits_a_unit(file, compiled):
            units[targets[nearest_source(file, compiled)]].append(job)
        else:
            jobs.append(job)
    return [*(unit_of(target, parts, compiled) for target, parts in units.items()), *jobs]


def fits_a_unit(file: Path, compiled: dict[Path, list[str]]) -> bool:
    # A source in no target may replace another. Highway includes a file for each instruction set.
    return (file.suffix == ".h" or file in compiled) and "HWY_TARGET" not in file.read_text()


def command_for(file: Path, flags: list[str]) -> list[str]:
    # Without --config-file, clang-tidy would use its defaults if it cannot parse ours.
    command = ["clang-tidy-14", "--quiet", "--config-file=.clang-tidy", str(file)]
    # After "--", clang-tidy would drop all flags of a header.
    return [*command, *(f"--extra-arg-before={flag}" for flag in flags), "--"]


def unit_of(target: str, parts: list[TidyJob], compiled: dict[Path, list[str]]) -> UnitJob:
    files = [part.files[0] for part in parts]
    # Only under this name does the analyzer enter the sources that a file includes.
    unit = ROOT / f"build/tidy/UnifiedSource-{target}.cc"
    unit.write_text("".join(f'#include "{file.relative_to(ROOT)}"\n' for file in files))
    flags = [f"-I{ROOT}", *borrowed_flags(files[0], compiled), *SHORT_ANALYSIS]
    inputs = {unit}.union(*(part.inputs or () for part in parts))
    reported = frozenset(file for part in parts for file in part.reported)
    context = " ".join(part.context for part in parts)
    return UnitJob(files, command_for(unit, flags), inputs, context, reported, tuple(parts))


def compiled_sources() -> tuple[dict[Path, list[str]], dict[Path, str]]:
    """The compiler's flags and the target, for each source that a target lists."""
    output_of(*CONFIGURE.split())
    compiled, targets = {}, {}
    for entry in json.loads((ROOT / "build/tidy/compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        compiled[Path(entry["file"])] = words[1 : words.index("-o")]
        targets[Path(entry["file"])] = re.findall(r"([^/]+)\.dir/", words[words.index("-o") + 1])[0]
    if not compiled:
        raise LintError("the preset tidy compiles no source whose flags could be used")
    return dict(sorted(compiled.items())), targets


def flags_for(file: Path, compiled: dict[Path, list[str]]) -> list[str]:
    flags = compiled.get(file) or borrowed_flags(file, compiled)
    language = "-xc++-header" if file.suffix == ".h" else "-xc++"
    return [language, *flags, *(SHALLOW_ANALYSIS if is_test(file) else [])]


def nearest_source(file: Path, compiled: dict[Path, list[str]]) -> Path:
    def nearness(source: Path) -> tuple[int, bool, bool]:
        shared = Path(os.path.commonpath([source, file]))
        return len(shared.parts), source.parent == file.parent, source.stem == file.stem

    return file if file in compiled else max(compiled, key=nearness)


def borrowed_flags(file: Path, compiled: dict[Path, list[str]]) -> list[str]:
    """The flags of the nearest source, with the headers of every library that any target uses."""
    libraries = {
        flags[at + 1]
        for flags in compiled.values()
        for at, flag in enumerate(flags)
        if flag == "-isystem"
    }
    nearest = nearest_source(file, compiled)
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
