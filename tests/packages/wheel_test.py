#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Installs the wheel of libfrag for this interpreter, which must need no library of this machine.

usage: wheel_test.py FOLDER    (which ./package --wheel fills; needs PyPI)
"""
import pathlib
import subprocess
import sys
import tempfile

SYSTEM = (
    "ld-linux", "libc.", "libdl.", "libgcc_s.", "libm.", "libpthread.", "libresolv.", "librt.",
    "libstdc++.",
)
# Prints the libraries that the package loads from outside the environment.
LOADED = """
import os, sys, numpy, shutil  # shutil loads Python's own libbz2 and liblzma
known = {line.split()[-1] for line in open("/proc/self/maps")}
import libfrag
for path in {line.split()[-1] for line in open("/proc/self/maps")} - known:
    if ".so" in path and not path.startswith((sys.prefix, sys.base_prefix + "/lib/python")):
        print(os.path.basename(path))
"""


def main():
    (wheel,) = pathlib.Path(sys.argv[1]).resolve().glob(f"libfrag-*-cp3{sys.version_info.minor}-*")
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([sys.executable, "-m", "venv", folder], check=True)
        python = f"{folder}/bin/python"
        install = [python, "-m", "pip", "install", "-q", "--no-compile", wheel]
        subprocess.run(install, check=True)
        loaded = subprocess.check_output([python, "-c", LOADED], cwd=folder, text=True)
        foreign = [name for name in loaded.split() if not name.startswith(SYSTEM)]
        assert not foreign, f"the wheel lacks {foreign}"


if __name__ == "__main__":
    main()
