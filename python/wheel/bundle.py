#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Adds the libraries that wheels need to them, with their licences.

usage: bundle.py OUTPUT_FOLDER LIBRARIES WHEEL...

LIBRARIES is the prefix of build-libraries. A library that python/wheel/licenses.csv does not list
is an error.
"""
import dataclasses
import pathlib
import shutil
import sys
import tempfile

import auditwheel.main
from auditwheel.policy import WheelPolicies
from auditwheel.wheeltools import InWheel
from notices import add_notices

# Every Linux has these. auditwheel would leave out more, such as GLib and X11, which minimal
# systems lack.
SYSTEM = {
    "ld-linux-x86-64.so.2", "libc.so.6", "libdl.so.2", "libgcc_s.so.1", "libm.so.6",
    "libpthread.so.0", "libresolv.so.2", "librt.so.1", "libstdc++.so.6",
}
OF_TORCH = ("libc10.so", "libtorch.so", "libtorch_cpu.so")
SCRIPTS = {  # {file below /usr/share/javascript: its name in the wheel}
    "chart.js/Chart.min.js": "chart.js",
    "leaflet/leaflet.min.js": "leaflet.min.js",
    "leaflet/leaflet.css": "leaflet.css",
}


def bundle_more():
    begin = WheelPolicies.__init__

    def init(policies, **settings):
        begin(policies, **settings)
        policies._policies = [
            dataclasses.replace(policy, whitelist=policy.whitelist & SYSTEM) for policy in policies
        ]

    WheelPolicies.__init__ = init


def add_scripts():
    """Adds the libraries that the programs' pages load, if the wheel has those."""
    programs = pathlib.Path("libfrag_programs")
    if not programs.exists():
        return
    (programs / "share").mkdir(exist_ok=True)
    for file, name in SCRIPTS.items():
        shutil.copy(f"/usr/share/javascript/{file}", programs / "share" / name)


def add_font():
    """For the text in maps and previews. It adds to the system's fonts, if there are any."""
    (programs,) = pathlib.Path().glob("libfrag_*/bin")
    fonts = programs.with_name("fonts")
    fonts.mkdir()
    shutil.copy("/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf", fonts)
    (fonts / "fonts.conf").write_text(
        '<fontconfig><include ignore_missing="yes">/etc/fonts/fonts.conf</include>'
        '<dir prefix="relative">.</dir><cachedir prefix="xdg">fontconfig</cachedir></fontconfig>\n'
    )


def main():
    folder, libraries, *wheels = (pathlib.Path(word).resolve() for word in sys.argv[1:])
    folder.mkdir(parents=True, exist_ok=True)
    bundle_more()
    for wheel in wheels:
        with tempfile.TemporaryDirectory() as between:
            sys.argv = ["auditwheel", "repair", "--strip", "--plat", "manylinux_2_34_x86_64"]
            sys.argv += [f"--exclude={name}" for name in OF_TORCH]
            sys.argv += ["--zip-compression-level=0", "-w", between, str(wheel)]
            if auditwheel.main.main():
                sys.exit(1)
            (repaired,) = pathlib.Path(between).iterdir()
            with InWheel(repaired, repaired) as unpacked:
                add_scripts()
                add_font()
                add_notices(unpacked, libraries)
            print(f"{repaired.name}: {repaired.stat().st_size >> 20} MB")
            shutil.move(repaired, folder / repaired.name)


if __name__ == "__main__":
    main()
