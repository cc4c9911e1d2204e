#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Adds the libraries that wheels need to them, with their licences.

usage: bundle.py OUTPUT_FOLDER WHEEL...

Reads the licences from the Debian packages of the libraries. A library that
python/wheel/licenses.csv does not list is an error.
"""
import csv
import dataclasses
import pathlib
import re
import shutil
import subprocess
import sys

import auditwheel.main
from auditwheel.policy import WheelPolicies
from auditwheel.wheeltools import InWheel

# Every Linux has these. auditwheel would leave out more, such as GLib and X11, which minimal
# systems lack.
SYSTEM = {
    "ld-linux-x86-64.so.2", "libc.so.6", "libdl.so.2", "libgcc_s.so.1", "libm.so.6",
    "libpthread.so.0", "libresolv.so.2", "librt.so.1", "libstdc++.so.6",
}
OF_TORCH = ("libc10.so", "libtorch.so", "libtorch_cpu.so")
SCRIPTS = {  # by Debian's package: {file below /usr/share/javascript: its name in the wheel}
    "libjs-chart.js": {"chart.js/Chart.min.js": "chart.js"},
    "libjs-leaflet": {
        "leaflet/leaflet.min.js": "leaflet.min.js",
        "leaflet/leaflet.css": "leaflet.css",
    },
}


def bundle_more():
    begin = WheelPolicies.__init__

    def init(policies, **settings):
        begin(policies, **settings)
        policies._policies = [
            dataclasses.replace(policy, whitelist=policy.whitelist & SYSTEM) for policy in policies
        ]

    WheelPolicies.__init__ = init


def add_scripts(texts):
    """Adds the libraries that the programs' pages load, if the wheel has those."""
    programs = pathlib.Path("libfrag_programs")
    if not programs.exists():
        return
    (programs / "share").mkdir(exist_ok=True)
    for package, files in SCRIPTS.items():
        for file, name in files.items():
            shutil.copy(f"/usr/share/javascript/{file}", programs / "share" / name)
        shutil.copy(f"/usr/share/doc/{package}/copyright", texts / f"{package}.txt")


def add_licenses(wheel):
    """Adds the texts to the wheel, and returns {library: licence}."""
    with open(pathlib.Path(__file__).with_name("licenses.csv"), encoding="utf-8") as file:
        known = {row["library"]: row["license"] for row in csv.DictReader(file)}
    found = {}
    with InWheel(wheel, wheel):
        (texts,) = pathlib.Path().glob("*.dist-info/licenses")
        add_scripts(texts)
        for library in sorted(pathlib.Path().glob("*.libs/*")):
            name = re.sub("-[0-9a-f]{8}", "", library.name).partition(".so")[0]
            if name not in known:
                sys.exit(f"bundle.py: licenses.csv lacks {name}")
            found[name] = known[name]
            owner = subprocess.run(
                ["dpkg-query", "--search", f"*/{name}.so*"],
                check=True, capture_output=True, text=True,
            ).stdout.partition(":")[0]
            shutil.copy(f"/usr/share/doc/{owner}/copyright", texts / f"{owner}.txt")
        with open(texts / "libraries.csv", "w", encoding="utf-8", newline="") as file:
            csv.writer(file).writerows([("library", "license"), *found.items()])
    return found


def main():
    folder, *wheels = map(pathlib.Path, sys.argv[1:])
    bundle_more()
    for wheel in wheels:
        sys.argv = ["auditwheel", "repair", "--strip", "--plat", "manylinux_2_34_x86_64"]
        sys.argv += [f"--exclude={name}" for name in OF_TORCH] + ["-w", str(folder), str(wheel)]
        if auditwheel.main.main():
            sys.exit(1)
    for wheel in folder.glob("*.whl"):
        licenses = sorted(set(add_licenses(wheel).values()))
        print(f"{wheel.name}: {wheel.stat().st_size >> 20} MB; libraries under", *licenses)


if __name__ == "__main__":
    main()
