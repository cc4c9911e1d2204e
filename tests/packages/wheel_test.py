#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Installs a wheel in a new virtual environment, and follows docs/how-to/python.md there.

usage: wheel_test.py WHEEL    (that of libfrag, which ./package --wheel makes; needs PyPI)
"""
import csv
import io
import os
import pathlib
import subprocess
import sys
import tempfile
import zipfile

SOURCES = pathlib.Path(__file__).resolve().parents[2]
SYSTEM = (
    "ld-linux", "libc.", "libdl.", "libgcc_s.", "libm.", "libpthread.", "libresolv.", "librt.",
    "libstdc++.",
)
# Prints the libraries that the package loads from outside the environment.
LOADED = """
import os, sys, numpy
known = {line.split()[-1] for line in open("/proc/self/maps")}
import libfrag
for path in {line.split()[-1] for line in open("/proc/self/maps")} - known:
    if ".so" in path and not path.startswith((sys.prefix, sys.base_prefix + "/lib/python")):
        print(os.path.basename(path))
"""


def licenses(wheel):
    with zipfile.ZipFile(wheel) as files:
        names = files.namelist()
        (table,) = (name for name in names if name.endswith("/licenses/libraries.csv"))
        rows = list(csv.DictReader(io.StringIO(files.read(table).decode())))
    libraries = [name for name in names if name.startswith("libfrag.libs/lib")]
    assert len(rows) == len(libraries), (rows, libraries)
    return {row["library"]: row["license"] for row in rows}


def main():
    wheel = pathlib.Path(sys.argv[1]).resolve()
    for library, license in licenses(wheel).items():
        print(f"{library:24}{license}")
        assert not license.startswith(("GPL", "AGPL")), library
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([sys.executable, "-m", "venv", folder], check=True)
        python = f"{folder}/bin/python"
        install = [python, "-m", "pip", "install", "-q", wheel, "torch", "torchvision"]
        subprocess.run(install, check=True)
        loaded = subprocess.run([python, "-c", LOADED], check=True, capture_output=True, text=True)
        foreign = [name for name in loaded.stdout.split() if not name.startswith(SYSTEM)]
        assert not foreign, f"the wheel lacks {foreign}"
        environment = {"FRAG_BIN_DIR": f"{folder}/bin", "FRAG_SOURCE_DIR": str(SOURCES)}
        follow = [python, "-B", "tests/programs/documents_test.py", "docs/how-to/python.md"]
        subprocess.run(follow, cwd=SOURCES, env={**os.environ, **environment}, check=True)


if __name__ == "__main__":
    main()
