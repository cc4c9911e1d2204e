# SPDX-License-Identifier: Apache-2.0
"""fragboinc packs fragtrain with the libraries of tasks and their licences, or says why not.

tests/boinc_bare.sh lets a client run it.
"""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from boinc_project import PLATFORM, make_project

from programs import BIN, program

# Files that projects of release 0.2.0 have staged must stay the same.
SCRIPT = """#!/bin/sh
program=$(command -v fragtrain) || {
  printf '3600\\nfragtrain is not installed on this machine\\nnotice\\n' >boinc_temporary_exit
  exit 0
}
exec "$program" boinc "$@"
"""


def versions():
    return sorted(path.name for path in Path("project/apps/fragtrain").glob("[!.]*"))


def without_fragtrain():
    """The project gets the application of release 0.2.0."""
    Path("alone").mkdir()
    shutil.copy(Path(BIN, "fragboinc"), "alone")

    def run(*words):
        return subprocess.run(["alone/fragboinc", *words], env={}, capture_output=True, text=True)

    done = run("prepare", "--project", "project")
    assert done.returncode == 0 and "fragtrain is not installed" in done.stderr, done
    assert f"{PLATFORM}: version 1.0; hosts must install fragtrain" in done.stdout, done
    assert Path("project/apps/fragtrain/1.0", PLATFORM, "fragtrain-boinc-1").read_text() == SCRIPT
    Path("alone/fragtrain").write_text("#!/usr/bin/python3\n")  # as in a wheel
    Path("alone/fragtrain").chmod(0o755)
    done = run("pack", "-o", "application")
    assert done.returncode == 4 and "Debian package fragtrain" in done.stderr, done
    assert not Path("application").exists()


def check_licenses(version):
    (notices,) = version.glob("licenses.txt-*")
    text = notices.read_text(errors="replace")
    table = text.split("SOURCE=VERSION\n")[1].split("\n\n")[0]
    rows = [row.split(", ") for row in table.splitlines()]
    assert len(rows) == len([*version.glob("*.so*")]) > 50
    for library, license_name, package, source in rows:
        assert not license_name.startswith("GPL") or license_name.endswith("exception"), library
        assert f"==== /usr/share/doc/{package}/copyright ====" in text and "=" in source, library
    assert "GNU LESSER GENERAL PUBLIC LICENSE" in text
    if Path("/etc/debian_version").read_text().startswith("12"):
        assert [row[0] for row in rows if row[1] == "see below"] == []
        assert sum(path.stat().st_size for path in version.iterdir()) < 280 * 2**20


def main():
    make_project(Path("project"))
    without_fragtrain()
    said = program("fragboinc", "prepare", "--project", "project")
    assert f"{PLATFORM}: version 2.0; hosts get it from the project" in said, said
    check_licenses(Path("project/apps/fragtrain/2.0", PLATFORM))

    program("fragboinc", "pack", "-o", "application")
    assert "exists" in program("fragboinc", "pack", "-o", "application", status=2)
    program("fragboinc", "prepare", "--project", "project", "--application", "application")
    assert versions() == ["1.0", "2.0"], "equal installations must give equal applications"


with tempfile.TemporaryDirectory() as name:
    os.chdir(name)
    main()
