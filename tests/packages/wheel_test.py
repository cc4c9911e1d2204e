#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Installs and uses the wheel of libfrag for this interpreter. It needs no library of this machine.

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
own = os.path.realpath(sys.prefix), os.path.realpath(sys.base_prefix) + "/lib/python"
for path in {line.split()[-1] for line in open("/proc/self/maps")} - known:
    if ".so" in path and not path.startswith(own):
        print(os.path.basename(path))
"""
# The native module is all that differs between interpreters: arrays, errors and other processes.
USE = """
import multiprocessing, libfrag
libfrag.cut("images", "gels.frag", tile=32, angles="0,30")
fragments = libfrag.Dataset("gels.frag")
pixels = fragments[0][0]
assert pixels.shape[:2] == (32, 32) and pixels.std() > 0, pixels
with multiprocessing.get_context("spawn").Pool(1) as pool:
    assert (pool.apply(fragments.__getitem__, [0])[0] == pixels).all()
try:
    libfrag.Dataset("absent.frag")
    raise SystemExit("a missing dataset was opened")
except libfrag.Error as error:
    assert "absent.frag" in str(error), error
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
        synth = [f"{folder}/bin/frag", "synth", "images", "--size", "256x192", "--per-class", "3"]
        subprocess.run(synth, cwd=folder, check=True)
        subprocess.run([python, "-c", USE], cwd=folder, check=True, timeout=600)
        print(f"{wheel.name} works")


if __name__ == "__main__":
    main()
