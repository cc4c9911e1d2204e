# SPDX-License-Identifier: Apache-2.0
"""Runs clang-tidy on sources and headers, also on those that no target compiles.

Most of its time goes to the libraries' headers. So it reads the files that have not passed yet in
few units, with a precompiled header. A file fails only if it also fails by itself.
"""

import re
import tempfile
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from jobs import Job, Result, in_parallel
from project import ROOT, output_of, run
from sources import Source, describe, normal
from units import flags_of, units_of

PROGRAM, COMPILER = "clang-tidy-22", "clang++-22"
CONFIG = ROOT / ".clang-tidy"
PRECOMPILED = ROOT / "cmake/precompiled.h"
# Precompiling takes as long as it saves in two units.
FEWEST_UNITS_TO_PRECOMPILE = 3
# The analyzer's checks, without those that guess at intent or follow a C library's state.
ANALYZER_CHECKS = (
    "-*,clang-analyzer-*,-clang-analyzer-optin.performance.Padding,"
    "-clang-analyzer-optin.core.EnumCastOutOfRange,-clang-analyzer-optin.taint.*,"
    "-clang-analyzer-security.ArrayBound,-clang-analyzer-security.cert.env.InvalidPtr,"
    "-clang-analyzer-unix.BlockInCriticalSection,-clang-analyzer-unix.Errno,"
    "-clang-analyzer-unix.StdCLibraryFunctions,-clang-analyzer-unix.Stream"
)
# The default depth takes several times as long, most of all for Catch2's assertions.
ANALYZER_DEPTH = ("-Xclang", "-analyzer-config", "-Xclang", "mode=shallow,max-nodes=10000")
NOT_COMPILED = "The file does not compile by itself."
DIAGNOSTIC = re.compile(r"^(?=.+:\d+:\d+: (?:warning|error): )", re.MULTILINE)


@dataclass(kw_only=True)
class TidyJob(Job):
    source: Source
    # clang-tidy and its options, without a file or the compiler's flags.
    program: list[str]
    # The file and those of its headers that are to be checked. Templates show some faults only
    # when a source uses them.
    reported: frozenset[Path]

    def findings(self) -> str:
        result = run(*self.command)
        if result.returncode != 0:
            return f"{result.stdout}{result.stderr}{NOT_COMPILED}"
        # clang-tidy's own filters keep a finding in any header if one of its notes is in our file.
        found = DIAGNOSTIC.split(result.stdout)
        return "".join(text for text in found if place_of(text) in self.reported).strip()


def place_of(diagnostic: str) -> Path:
    return normal(re.split(r":\d+:\d+: ", diagnostic, maxsplit=1)[0])


def places_in(report: str, level: str = "") -> set[Path]:
    found = DIAGNOSTIC.split(report)[1:]
    return {place_of(text) for text in found if f": {level}" in text.partition("\n")[0]}


def clang_tidy(files: list[Path], _everything: set[Path]) -> list[Job]:
    return jobs_for(files, [])


def analyzer(files: list[Path], _everything: set[Path]) -> list[Job]:
    depth = [f"--extra-arg={flag}" for flag in ANALYZER_DEPTH]
    return jobs_for(files, [f"--checks={ANALYZER_CHECKS}", *depth])


def jobs_for(files: list[Path], options: list[str]) -> list[Job]:
    # Without --config-file, clang-tidy would use its defaults if it cannot parse ours.
    program = [PROGRAM, "--quiet", f"--config-file={CONFIG}", *options]
    versions, checked = package_versions(), frozenset(files)
    jobs: list[Job] = []
    for source in describe(files):
        reported = source.includes & checked
        job = TidyJob(
            files=[source.path],
            command=command_for(program, source.path, source.flags),
            inputs=source.includes | {CONFIG},
            context=" ".join([versions, *sorted(map(str, reported))]),
            source=source,
            program=program,
            reported=reported,
        )
        jobs.append(job)
    return jobs


def package_versions() -> str:
    """Stands for clang-tidy and for the libraries' headers."""
    ours = set(re.findall(r"[\w.+-]+", (ROOT / "install-packages").read_text()))
    lines = output_of("dpkg-query", "--show", "--showformat=${Package} ${Version}\n").splitlines()

    def matters(name: str) -> bool:
        has_headers = name in ours and (name.endswith("-dev") or name == "catch2")
        return has_headers or bool(re.fullmatch(rf"{PROGRAM}|libc6-dev", name))

    of_cpp = output_of("g++", "-dumpfullversion")  # its standard library is not Debian's
    return " ".join([of_cpp, *(line for line in lines if matters(line.split()[0]))])


def command_for(program: list[str], file: Path, flags: Sequence[str]) -> list[str]:
    language = "-xc++-header" if file.suffix == ".h" else "-xc++"
    # After "--", clang-tidy would drop all flags of a header.
    before = [f"--extra-arg-before={flag}" for flag in (language, *flags)]
    return [*program, str(file), *before, "--"]


def in_units(jobs: list[Job]) -> Iterator[Result]:
    job_of = {job.source: job for job in jobs if isinstance(job, TidyJob)}
    units = units_of(list(job_of))
    with tempfile.TemporaryDirectory() as folder:
        headers = precompile(units, Path(folder) / "precompiled.pch")

        def check(unit: list[Source]) -> list[Result]:
            header = headers.get(dialect_of(unit), [])
            return check_unit([job_of[source] for source in unit], header)

        yield from in_parallel(check, units)


def dialect_of(unit: list[Source]) -> tuple[str, ...]:
    """The flags in which a unit must agree with a precompiled header."""
    prefixes = ("-f", "-m", "-O", "-pthread", "-std", "-D_")
    return tuple(flag for flag in unit[0].flags if flag.startswith(prefixes))


def precompile(units: list[list[Source]], output: Path) -> dict[tuple[str, ...], list[str]]:
    """Precompiles the build's common headers for the usual dialect. Returns its further flags."""
    dialect, count = Counter(map(dialect_of, units)).most_common(1)[0]
    if count < FEWEST_UNITS_TO_PRECOMPILE or not PRECOMPILED.exists():
        return {}
    # -setup-static-analyzer defines a macro that clang-tidy defines too.
    options = ["-xc++-header", "-fpch-instantiate-templates", "-Xclang", "-setup-static-analyzer"]
    output_of(COMPILER, *options, *dialect, f"-I{ROOT}", PRECOMPILED, "-o", output)
    return {dialect: ["-include-pch", str(output)]}


def check_unit(jobs: list[TidyJob], header: list[str]) -> list[Result]:
    """Divides a unit that does not compile, until the files to blame are by themselves."""
    if not jobs or (len(jobs) == 1 and not header):
        return [(job, job.findings()) for job in jobs]
    flags = [*header, *flags_of([job.source for job in jobs])]
    # Only under this name does the analyzer enter the sources that a file includes.
    with tempfile.NamedTemporaryFile("w", prefix="UnifiedSource-", suffix=".cc") as unit:
        unit.writelines(f'#include "{job.source.path}"\n' for job in jobs)
        unit.flush()
        file = Path(unit.name) if len(jobs) > 1 else jobs[0].source.path
        result = run(*command_for(jobs[0].program, file, flags))
    if result.returncode == 0:
        return confirm(jobs, places_in(result.stdout))
    if len(jobs) == 1:
        return check_unit(jobs, [])
    errors = places_in(result.stdout, "error")
    blamed = [job for job in jobs if job.source.path in errors]
    rest = [job for job in jobs if job.source.path not in errors]
    half = len(jobs) // 2
    parts = [*([job] for job in blamed), rest] if blamed else [jobs[:half], jobs[half:]]
    return [result for part in parts for result in check_unit(part, header)]


def confirm(jobs: list[TidyJob], places: set[Path]) -> list[Result]:
    """Checks files with findings by themselves, since their neighbours may have caused those."""
    results: list[Result] = []
    confirmed: set[Path] = set()
    for job in sorted(jobs, key=lambda job: job.source.path not in places):
        suspected = job.reported & places
        if not suspected:
            results.append((job, ""))
        elif job.source.path in suspected or suspected - confirmed:
            findings = job.findings()
            confirmed |= places_in(findings)
            results.append((job, findings))
        else:
            results.append((job, None))
    return results
