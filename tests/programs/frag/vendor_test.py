# SPDX-License-Identifier: Apache-2.0
"""`frag cut` on the formats of microscope makers.

vendor_test.py missing      without Bio-Formats, messages name the format and the way out
vendor_test.py installed    with the folder $FRAG_OTHERS that tests/install-others makes
"""

import json
import os
import struct
import sys
import tarfile
import tempfile
from pathlib import Path

import numpy

from programs import program

OTHERS = Path(os.environ.get("FRAG_OTHERS", "/nowhere")).absolute() / "bioformats"
JAR = OTHERS / "bioformats/jars/bioformats_package.jar"
WHOLE = ("--fit", "whole", "--split", "train", "--bits", "16", "--force")
PLANES = numpy.random.default_rng(1).integers(0, 65536, (2, 48, 64), numpy.uint16)


def write(name: str, content: bytes) -> None:
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_bytes(content)


def write_mrc(name: str) -> None:
    header = bytearray(1024)
    struct.pack_into("<4i", header, 0, 64, 48, 1, 6)
    struct.pack_into("<3i", header, 28, 64, 48, 1)
    struct.pack_into("<3i", header, 64, 1, 2, 3)
    header[208:214] = b"MAP \x44\x44"
    write(name, bytes(header) + PLANES[0].tobytes())


def doctor() -> dict[str, str]:
    findings = json.loads(program("frag", "doctor", "--json"))
    return next(one for one in findings if one["about"] == "Bio-Formats")


def fragments(dataset: str) -> list[bytes]:
    program("frag", "sample", dataset, "--format", "raw", "-o", "sample.tar")
    with tarfile.open("sample.tar") as tar:
        files = [tar.extractfile(one) for one in tar if one.name.endswith(".raw")]
        return [file.read() for file in files if file]


def exports_stand_in() -> None:
    """A vendor file with an exported image is a note; one without is still left out."""
    pairs = {
        "x.czi": "x.pgm",
        "y.CZI": "y-Image Export-01/c1.pgm",
        "z.lif": "z.lif - Series1.pgm",
        "Snap-12.dm3": "Snap-12_c1.pgm",
    }
    for original, export in pairs.items():
        write(f"both/a/{original}", b"ZISRAWFILE" + bytes(100))
        write(f"both/a/{export}", b"P5 64 48 65535\n" + PLANES[0].tobytes())
    cut = "frag", "cut", "both", "both.frag", *WHOLE
    made = json.loads(program(*cut, "--strict", "--json"))
    assert made["sources"] == len(pairs), made
    assert any("4 files are ignored" in one and "Bio-Formats" in one for one in made["notes"]), made
    assert any("a/Snap-12_c1.pgm is taken for its export" in one for one in made["notes"]), made
    write("both/l.csv", b"path,class\nx,a\n")
    assert "4 files are ignored" in program(*cut, "--labels", "l.csv", "--json")
    write("both/l.csv", b"path,class\nx,a\na/z.lif,a\n")
    assert "z.lif: the format" in program(*cut, "--labels", "l.csv", status=8)
    for alone in "Snap.czi", "Snap-1.czi":
        write(f"both/a/{alone}", b"ZISRAWFILE")
        assert f"left out a/{alone}" in program(*cut, status=8)
    for other in "w-12.pgm", "w (2).pgm", "w_label.pgm", "w_Thumbnail.pgm":
        write(f"both/a/{other}", b"P5 64 48 65535\n" + PLANES[0].tobytes())
    write("both/a/w.czi", b"ZISRAWFILE")
    assert "left out a/w.czi" in program(*cut, status=8)
    write("masked/x.czi", b"ZISRAWFILE")
    write("masked/x_mask.pgm", b"P5 1 1 255\n\1")
    write("mask.toml", b'[labels]\nfrom = "mask"\nmask = "{stem}_mask.pgm"\nvalues = { a = 1 }')
    said = program("frag", "cut", "masked", "d.frag", "--recipe", "mask.toml", status=3)
    assert "x.czi: the format Zeiss CZI needs Bio-Formats" in said, said


def missing() -> None:
    os.environ["PATH"] = "/nowhere"
    exports_stand_in()
    write_mrc("mrc/a/x.mrc")
    said = program("frag", "cut", "mrc", "d.frag", status=3)
    assert "x.mrc: the format MRC needs Bio-Formats" in said and "bfconvert" in said, said
    assert "FRAG_BIOFORMATS" in doctor()["advice"]
    os.environ["FRAG_BIOFORMATS"] = "lost.jar"
    assert "lost.jar, which is no readable file" in doctor()["advice"]
    write("lost.jar", b"")
    assert "install Java" in doctor()["advice"]
    for marker in (".zgroup", "zarr.json"):
        write(f"in{marker}/a/x.ome.zarr/{marker}", b"{}")
        said = program("frag", "cut", f"in{marker}", "d.frag", status=3)
        assert "a/x.ome.zarr/: an OME-Zarr image" in said and "OME-TIFF" in said, said


def czi_keeps_channels_and_scale() -> None:
    from pylibCZIrw import czi

    Path("czi/a").mkdir(parents=True)
    with czi.create_czi("czi/a/Gewebe \u00fc.czi") as file:
        for channel, plane in enumerate(PLANES):
            file.write(plane[..., None], plane={"C": channel})
        file.write_metadata(scale_x=0.25e-6, scale_y=0.25e-6)
    program("frag", "cut", "czi", "czi.frag", *WHOLE, "--channels", 1)
    assert fragments("czi.frag") == [PLANES[1].tobytes()]
    row = json.loads(Path("czi.frag/sources.jsonl").read_text(encoding="utf-8"))
    assert abs(row["micrometres_per_pixel"] - 0.25) < 1e-6, row


def czi_namesakes_keep_their_pixels() -> None:
    from pylibCZIrw import czi

    Path("snaps/a").mkdir(parents=True)
    for name, plane in zip(("Snap", "Snap (1)"), PLANES, strict=True):
        with czi.create_czi(f"snaps/a/{name}.czi") as file:
            file.write(plane[..., None])
    program("frag", "cut", "snaps", "snaps.frag", *WHOLE)
    assert sorted(fragments("snaps.frag")) == sorted(plane.tobytes() for plane in PLANES)


def mrc_bytes_keep_their_order() -> None:
    """Ramps that are signed by their version, signed by their range, and unsigned by it."""
    kinds = ("<", 20140, (0, -1), -32), (">", 0, (-20, 43), -20), ("<", 20140, (96, 159), 96)
    for order, version, stated, first in kinds:
        header = bytearray(1024)
        struct.pack_into(order + "4i12x3i", header, 0, 64, 48, 1, 0, 64, 48, 1)
        struct.pack_into(order + "3i2f24xi", header, 64, 1, 2, 3, *stated, version)
        header[208:214] = b"MAP DD" if order == "<" else b"MAP \x11\x11"
        ramp = bytes((first + x) % 256 for x in range(64))
        write(f"ramps/a/from{first}.mrc", bytes(header) + ramp * 48)
    program("frag", "cut", "ramps", "ramps.frag", *WHOLE[:4], "--contrast", "stretch")
    rows = [list(one[:64]) for one in fragments("ramps.frag")]
    assert len(rows) == len(kinds), rows
    assert all(row == sorted(row) and row[0] < row[-1] for row in rows), rows


def installed() -> None:
    if not JAR.exists():
        print(
            "SKIPPED: FRAG_OTHERS names no folder with Bio-Formats; see tests/install-others",
            file=sys.stderr,
        )
        sys.exit(77)
    os.environ["FRAG_BIOFORMATS"] = str(JAR)
    assert not doctor()["advice"]
    sys.path.append(str(OTHERS))
    czi_keeps_channels_and_scale()
    czi_namesakes_keep_their_pixels()
    mrc_bytes_keep_their_order()
    write_mrc("mrc/a/x.mrc")
    write("mrc/a/y.lif", b"")
    program("frag", "cut", "mrc", "jar.frag", *WHOLE, status=8)
    assert "cannot convert this Leica LIF file" in Path("jar.frag.report.csv").read_text()

    del os.environ["FRAG_BIOFORMATS"]
    script = f'#!/bin/sh\nexec java -cp "{JAR}" loci.formats.tools.ImageConverter "$@"\n'
    write("bin/bfconvert", script.encode())
    Path("bin/bfconvert").chmod(0o755)
    os.environ["PATH"] += ":bin"
    program("frag", "cut", "mrc", "path.frag", *WHOLE, status=8)
    assert Path("path.frag/dataset.json").read_bytes() == Path("jar.frag/dataset.json").read_bytes()

    os.environ["PATH"] = "/nowhere"  # readers need no Java
    assert fragments("jar.frag") == [PLANES[0][::-1].tobytes()]  # MRC begins at the bottom


os.environ.pop("FRAG_BIOFORMATS", None)
with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    {"missing": missing, "installed": installed}[sys.argv[1]]()
