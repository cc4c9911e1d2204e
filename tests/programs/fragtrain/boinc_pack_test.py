# SPDX-License-Identifier: Apache-2.0
"""fragboinc packs fragtrain with the libraries of tasks and their licences, or says why not.

A task that needs a library that was left out says what to do. tests/boinc_bare.sh lets a client
run the application.
"""

import ctypes
import json
import os
import random
import re
import shutil
import struct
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
    (of_cpp,) = (row[3] for row in rows if row[0] == "libstdc++.so.6")
    assert re.match(r"(gcc-\d+=|GCC=\(.*\) )\d+\.", of_cpp), of_cpp
    assert "GNU LESSER GENERAL PUBLIC LICENSE" in text
    if Path("/etc/debian_version").read_text().startswith("12"):
        assert [row[0] for row in rows if row[1] == "see below"] == []
        assert sum(path.stat().st_size for path in version.iterdir()) < 280 * 2**20
    else:
        print("SKIPPED: the size and the licences of the application are known for Debian 12 only")


def write_jbig(path):
    """Random black and white pixels. Pillow and tifffile cannot write this compression."""
    tiff = ctypes.CDLL("libtiff.so.6")
    tiff.TIFFOpen.restype = ctypes.c_void_p
    path.parent.mkdir(parents=True, exist_ok=True)
    file = ctypes.c_void_p(tiff.TIFFOpen(bytes(path), b"w"))
    # Width, height, bits, compression, black is 0, rows of a strip.
    for tag, value in ((256, 96), (257, 96), (258, 1), (259, 34661), (262, 1), (278, 96)):
        assert tiff.TIFFSetField(file, tag, value) == 1, tag
    pixels = random.Random(str(path)).randbytes(96 * 96 // 8)
    assert tiff.TIFFWriteEncodedStrip(file, 0, pixels, ctypes.c_ssize_t(len(pixels))) > 0
    tiff.TIFFClose(file)


def run_task(command, dataset):
    """Returns the process, and the numbers of its result if it has one."""
    slot = Path(tempfile.mkdtemp(dir="."))
    lease = {
        "task": "1-1-0-1", "job": 1, "round": 1, "part": 0, "weights": 0, "lease_s": 30,
        "model": "small", "mirrors": [], "rule": {"name": "mean"}, "accepted": "",
        "dataset": json.loads(program("frag", "info", dataset, "--json"))["id"],
        "compression": {"wire": "fp32"},
        "local": {"epochs": 1, "batch": 10, "optimizer": "sgd", "learning_rate": 0.01,
                  "momentum": 0.9, "weight_decay": 0},
        "sample": {"split": "train", "count": 20, "seed": 1, "round": 1, "part": 0, "parts": 1},
    }  # fmt: skip
    (slot / "task.json").write_text(json.dumps(lease))
    shutil.copy("run/weights.safetensors", slot / "start.safetensors")
    words = [*command, "--data", Path(dataset).resolve()]
    done = subprocess.run(words, cwd=slot, capture_output=True, text=True)
    if not (slot / "result.safetensors").exists():
        return done, None
    file = (slot / "result.safetensors").read_bytes()
    return done, file[8 + struct.unpack_from("<Q", file)[0] :]


def check_absent_library(version):
    for name in ("a/1", "a/2", "b/1", "b/2"):
        write_jbig(Path("images", f"{name}.tif"))
    recipe = ["--tile", 32, "--split", "train"]
    program("frag", "cut", "images", "jbig.frag", *recipe)
    program("frag", "cut", "images", "stripped.frag", *recipe, "--strip")
    fit = ["--model", "small", "--epochs", 1, "--count", 20, "--input", 32, "--threads", 1]
    program("fragtrain", "fit", "jbig.frag", "-o", "run", *fit)
    packed = [*version.resolve().glob("fragtrain-start-*")]
    installed = [Path(BIN, "fragtrain"), "boinc"]

    done, result = run_task(packed, "jbig.frag")
    assert done.returncode == 4 and result is None and done.stderr.count("--strip") == 1, done
    done, result = run_task(packed, "stripped.frag")
    assert done.returncode == 0 and result == run_task(installed, "stripped.frag")[1], done
    assert run_task(installed, "jbig.frag")[1]


def main():
    make_project(Path("project"))
    without_fragtrain()
    if "FRAG_CONDA" in os.environ:
        print("SKIPPED: the application for BOINC is packed from Debian's libraries")
        return
    said = program("fragboinc", "prepare", "--project", "project")
    assert f"{PLATFORM}: version 2.0; hosts get it from the project" in said, said
    check_licenses(Path("project/apps/fragtrain/2.0", PLATFORM))
    check_absent_library(Path("project/apps/fragtrain/2.0", PLATFORM))

    program("fragboinc", "pack", "-o", "application")
    assert "exists" in program("fragboinc", "pack", "-o", "application", status=2)
    program("fragboinc", "prepare", "--project", "project", "--application", "application")
    assert versions() == ["1.0", "2.0"], "equal installations must give equal applications"


with tempfile.TemporaryDirectory() as name:
    os.chdir(name)
    main()
