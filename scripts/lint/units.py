# SPDX-License-Identifier: Apache-2.0
"""Joins C++ files into few units, because each unit pays seconds for the same templates.

The files of a target compile together, as they do in the build. Targets join if their names do not
seem to clash. A wrong guess costs only time: clang_tidy.py then divides the unit.
"""

import functools
import re
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

from project import ROOT
from sources import Source, text_of

# About a minute of work. Larger units would save little, and leave processors idle at the end.
MOST_LINES = 14_000
# The files of a unit may differ in these flags. The unit gets all of them.
ADDITIVE_FLAGS = ("-D", "-I", "-isystem")
# clang-format does not indent namespaces, so their declarations start in the first column.
DECLARED = re.compile(
    r"^(?![\s#/}]|namespace|using namespace|static_assert|TEST_CASE)"
    r"(?:[^\n(={;]*?[\s&*])?(\w+)(?: final)?(?: : [^\n{]*)? ?[(={;\[]",
    re.MULTILINE,
)
TYPE = re.compile(r"^(?:struct|class|enum class|enum|using) (\w+) (?:final )?[:{=]", re.MULTILINE)
ANONYMOUS = re.compile(r"^namespace \{$.*?^\}  // namespace$", re.MULTILINE | re.DOTALL)


@dataclass
class Unit:
    sources: list[Source]
    lines: int
    # The names that its files and their headers declare, and those that only one source knows.
    names: set[str]
    private: set[str]
    # The files that define each type. With two in different namespaces, its name is ambiguous.
    types: dict[str, set[Path]]

    def accepts(self, other: Unit) -> bool:
        return (
            self.lines + other.lines <= MOST_LINES
            and kind_of(self.sources[0]) == kind_of(other.sources[0])
            and self.private.isdisjoint(other.names)
            and self.names.isdisjoint(other.private)
            and all(self.types.get(name, files) == files for name, files in other.types.items())
        )

    def add(self, other: Unit) -> None:
        self.sources += other.sources
        self.lines += other.lines
        self.names |= other.names
        self.private |= other.private
        self.types |= other.types


def units_of(sources: list[Source]) -> list[list[Source]]:
    """Each source is in one unit. The largest units come first."""
    targets = defaultdict(list)
    for source in sources:
        if source.group:
            targets[source.group].append(source)
    units: list[Unit] = []
    for target in sorted(map(unit_of, targets.values()), key=lambda unit: -unit.lines):
        if host := next((unit for unit in units if unit.accepts(target)), None):
            host.add(target)
        else:
            units.append(target)
    units.sort(key=lambda unit: -unit.lines)
    return [unit.sources for unit in units] + [[source] for source in sources if not source.group]


def unit_of(sources: list[Source]) -> Unit:
    files = {file for source in sources for file in source.includes}
    public = {name for file in files if file.suffix == ".h" for name in names_in(text_of(file))}
    texts = [text_of(source.path) for source in sources]
    private = {name for text in texts for name in names_in(text)} - public
    private.update(*(names_in(block) for text in texts for block in ANONYMOUS.findall(text)))
    types = defaultdict(set)
    for file in files:
        for name in TYPE.findall(text_of(file)):
            types[name].add(file)
    lines = sum(text.count("\n") for text in texts)
    return Unit(sources, lines, public | private, private, types)


def flags_of(unit: list[Source]) -> list[str]:
    added = (flag for source in unit for flag in source.flags if flag.startswith(ADDITIVE_FLAGS))
    return [*unit[0].flags, *(flag for flag in dict.fromkeys(added) if flag not in unit[0].flags)]


@functools.cache
def names_in(text: str) -> frozenset[str]:
    return frozenset(DECLARED.findall(text))


def kind_of(source: Source) -> tuple[Path, list[str]]:
    """What the files of a unit share: their part of the project, and so namespaces, and options."""
    folders = source.path.relative_to(ROOT).parent.parts
    part = Path(*folders[: 2 if folders[:1] == ("tests",) else 1])
    return part, [flag for flag in source.flags if not flag.startswith(ADDITIVE_FLAGS)]
