# SPDX-License-Identifier: Apache-2.0
"""Writes the licences, versions and sources of others' code into an unpacked wheel."""

import csv
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from importlib import metadata
from pathlib import Path
from typing import NamedTuple
from urllib.parse import quote

HERE = Path(__file__).resolve().parent
# Code that is not a shared library, as {package: licence}. No tool finds it in a wheel.
HEADERS = {"libcli11-dev": "BSD-3-Clause", "nlohmann-json3-dev": "MIT"}
SCRIPTS = {"libjs-chart.js": "MIT", "libjs-leaflet": "BSD-2-Clause"}
PREFACE = """\
libfrag is under Apache-2.0: see LICENSE. This wheel also contains code of others: shared libraries,
headers that were compiled into the programs, a font, and JavaScript if it serves pages.

libraries.csv lists each with its licence, its source package, the version, and the address of that
source. For Debian's, `apt-get source SOURCE=VERSION` gets it too. The folder with the name of the
source has its copyright notices and licences. Licences that they only name or refer to, such as the
LGPL, are in common-licenses/.

Libraries of the form "rebuilt library" were compiled from that source by the script
build-libraries, which is here too and shows all changes and options. The others are Debian's
builds. auditwheel has stripped and renamed all of them. They are separate files in the folder
*.libs, and you may replace them with your own builds.

This software is based in part on the work of the Independent JPEG Group, and on that of the
FreeType Team (https://freetype.org).
"""


class Source(NamedTuple):
    name: str
    version: str
    url: str
    texts: dict[str, Path]  # by their names in the wheel


def ask_dpkg(*words: str) -> str:
    return subprocess.check_output(["dpkg-query", *words], text=True)


def in_debian(name: str, version: str, files: list[Path]) -> Source:
    url = f"https://snapshot.debian.org/package/{name}/{quote(version)}/"
    return Source(name, version, url, {file.name: file for file in files})


def of_package(package: str) -> Source:
    name, version = ask_dpkg("--show", "-f=${source:Package} ${source:Version}", package).split()
    folder = Path("/usr/share/doc", package.partition(":")[0])
    return in_debian(name, version, [folder / "copyright", *folder.glob("NOTICE*")])


def of_unpacked(folder: Path) -> Source:
    """Its version may differ from that of the installed package."""
    name, version, *_ = (folder / "debian/changelog").read_text(encoding="utf-8").split(maxsplit=2)
    files = [file for file in folder.iterdir() if re.match("(?i)copying|license|notice", file.name)]
    files = [file for file in files if file.is_file()]
    return in_debian(name, version.strip("()"), [folder / "debian/copyright", *files])


def of_distribution(name: str, repository: str) -> Source:
    installed = metadata.distribution(name)
    texts = {
        found[1]: Path(file.locate())
        for file in installed.files or []
        if (found := re.search(r"\.dist-info/licenses/(.+)", str(file)))
    }
    if not texts:
        sys.exit(f"notices.py: {name} {installed.version} has no folder .dist-info/licenses")
    url = f"https://github.com/{repository}/tree/v{installed.version.partition('+')[0]}"
    return Source(name, installed.version, url, texts)


def parts_of(wheel: Path, rebuilt: Path) -> Iterator[tuple[str, str, str, Source]]:
    """The name, licence, form and source of each."""
    with (HERE / "licenses.csv").open(encoding="utf-8") as file:
        known = {row["library"]: row["license"] for row in csv.DictReader(file)}
    for library in sorted(wheel.glob("*.libs/*")):
        name = re.sub("-[0-9a-f]{8}", "", library.name).partition(".so")[0]
        if name not in known:
            sys.exit(f"notices.py: add {name} and its licence to python/wheel/licenses.csv")
        owner = ask_dpkg("--search", f"*/x86_64-linux-gnu/{name}.so.*").partition(": ")[0]
        source = of_package(owner)
        if any(rebuilt.glob(f"lib/{name}.so*")):
            yield name, known[name], "rebuilt library", of_unpacked(rebuilt / "src" / source.name)
        else:
            yield name, known[name], "library", source
    for package, terms in HEADERS.items():
        yield package, terms, "headers", of_package(package)
    yield "DejaVuSans", "Bitstream-Vera", "font", of_package("fonts-dejavu-core")
    if (wheel / "libfrag_train").exists():
        yield "torch", "BSD-3-Clause", "headers", of_distribution("torch", "pytorch/pytorch")
        return
    yield "pybind11", "BSD-3-Clause", "headers", of_distribution("pybind11", "pybind/pybind11")
    for package, terms in SCRIPTS.items():
        yield package, terms, "JavaScript", of_package(package)


def add_notices(wheel: Path, rebuilt: Path) -> None:
    """rebuilt: the prefix of build-libraries."""
    (folder,) = wheel.glob("*.dist-info/licenses")
    (folder / "README.txt").write_text(PREFACE, encoding="utf-8")
    shutil.copy(HERE / "build-libraries", folder)
    shutil.copytree("/usr/share/common-licenses", folder / "common-licenses")
    with (folder / "libraries.csv").open("w", encoding="utf-8", newline="") as file:
        table = csv.writer(file)
        table.writerow(["library", "license", "form", "source", "version", "url"])
        for name, terms, form, source in parts_of(wheel, rebuilt):
            table.writerow([name, terms, form, source.name, source.version, source.url])
            for place, text in source.texts.items():
                copy = folder / source.name / place
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(text, copy)
