# SPDX-License-Identifier: Apache-2.0
"""No library in the wheels is older than the one that Debian offers to this machine.

Nobody can update a library inside a wheel, so it must have all security updates when it is built.
"""

import argparse
import csv
import re
import subprocess
import sys
import zipfile
from collections.abc import Iterator
from pathlib import Path

ADVICE = """\
These wheels lack updates. Upgrade this machine's packages of those sources, or for a rebuilt
library give it a mirror that has the newer source. Then build the wheels again."""


def output_of(*command: str) -> str:
    return subprocess.check_output(command, text=True)


def shipped(wheel: Path) -> set[tuple[str, str]]:
    """Debian's source packages, with their versions."""
    with zipfile.ZipFile(wheel) as files:
        (table,) = (name for name in files.namelist() if name.endswith("/libraries.csv"))
        rows = csv.DictReader(files.read(table).decode().splitlines())
    return {(row["source"], row["version"]) for row in rows if "debian.org" in row["url"]}


def offered(sources: set[str]) -> Iterator[tuple[str, str]]:
    """The version of the source that apt would choose for each installed package of these."""
    installed = output_of("dpkg-query", "--show", "-f=${source:Package} ${binary:Package}\n")
    pairs = (line.split() for line in installed.splitlines())
    packages = [package for source, package in pairs if source in sources]
    for record in output_of("apt-cache", "--no-all-versions", "show", *packages).split("\n\n"):
        if fields := dict(re.findall(r"^(Package|Source|Version): (.*)", record, re.MULTILINE)):
            source, _, version = fields.get("Source", fields["Package"]).partition(" ")
            yield source, version.strip("()") or fields["Version"]


def is_older(one: str, other: str) -> bool:
    return subprocess.call(["dpkg", "--compare-versions", one, "lt", other]) == 0


def faults(parts: set[tuple[str, str]]) -> Iterator[str]:
    if "-security" not in output_of("apt-get", "indextargets", "--format", "$(RELEASE)"):
        yield "perhaps all, since this machine's apt has no list of Debian's security suite"
    for name, newest in set(offered({source for source, _ in parts})):
        for source, version in parts:
            if source == name and is_older(version, newest):
                yield f"{source} {version}; Debian has {newest}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("wheels", nargs="+", type=Path, help="built on this machine")
    parser.add_argument("--warn", action="store_true", help="list older libraries, but pass")
    arguments = parser.parse_args()
    found = sorted(faults({part for wheel in arguments.wheels for part in shipped(wheel)}))
    for fault in found:
        print(f"OUTDATED: {fault}")
    if found and not arguments.warn:
        sys.exit(ADVICE)


if __name__ == "__main__":
    main()
