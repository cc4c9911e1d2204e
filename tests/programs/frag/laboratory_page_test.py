# SPDX-License-Identifier: Apache-2.0
"""frag laboratory in Chromium, over TLS. FRAG_SCREENSHOTS names a folder for screenshots.

laboratory_page_test.py images   a link, a dropped folder, labels, a model, a table and a report
laboratory_page_test.py slide    a scale, strokes, area fractions without glass, and exports
laboratory_page_test.py kills    two people label and train while the server is killed twice
"""

import json
import os
import sys
import tempfile
from pathlib import Path

import cv2
import laboratory_tasks as tasks
import numpy as np
import samples
from served_laboratory import Laboratory

from programs import program


def flat_folder(folder, per_class, seed):
    """The names of the files begin with their classes."""
    program(
        "frag",
        "synth",
        f"drawn-{seed}",
        "--size",
        "160x128",
        "--per-class",
        per_class,
        "--seed",
        seed,
    )
    Path(folder).mkdir()
    return [
        file.rename(Path(folder, file.name))
        for file in sorted(Path(f"drawn-{seed}").glob("*/*.png"))
    ]


def class_of(name):
    return Path(name).name.split("-")[0]


def images(lab):
    flat_folder("dropped", 16, 1)
    new = flat_folder("new", 2, 2)
    found = tasks.classify(lab, lab.invite("anna"), "dropped", class_of, new, 12, 12)
    assert sorted(found) == [file.name for file in new]


def check_colours(painted, metadata):
    """All exports show a class as the page does, which gives out colours in the order of naming."""

    def number(rgb):
        return int.from_bytes(bytes(list(rgb)), "big")

    labels = cv2.imread("labels/a.tif.labels.png")[..., ::-1]
    outlines = json.loads(next(Path("outlines").glob("*.geojson")).read_text())["features"]
    classes = [one["properties"]["classification"] for one in outlines]
    for export, found in {
        "QuPath": {one["name"]: one["color"] & 0xFFFFFF for one in metadata["outputChannels"]},
        "outlines": {one["name"]: number(one["color"]) for one in classes},
        "labels": {name: number(labels[112, 20 + 40 * i]) for i, name in enumerate(painted)},
    }.items():
        assert found == painted, (export, found)
    legend = cv2.imread("overlays/a.tif.map.png")[..., ::-1] @ [1 << 16, 1 << 8, 1]
    by_row = sorted(painted, key=lambda name: np.argwhere(legend == painted[name])[-1, 0])
    assert by_row == sorted(painted)


def slide(lab):
    random = np.random.default_rng(1)
    colours = {"glass": (240, 240, 240), "stroma": (230, 150, 190), "cancer": (110, 60, 150)}
    textures = {name: random.integers(-9, 9, (64, 64, 1)) + one for name, one in colours.items()}
    shape = 3584, 5120
    strokes, class_at = tasks.write_mosaic("slides/a.tif", textures, shape)
    rows, _ = tasks.measure(lab, lab.invite("anna"), "slides", shape, strokes, class_at, 40, 16)
    _, glass, stroma = rows
    assert glass["share"] == "" and float(stroma["share_low"]) < 2 / 3 < float(stroma["share_high"])
    assert float(stroma["um2_low"]) < np.prod(shape) / 2 * 0.5**2 < float(stroma["um2_high"])
    assert cv2.imread("labels/a.tif.labels.png").shape[:2] == (224, 320)
    values = Path("labels/label-values.csv").read_text().split()
    assert values == ["value,class", "3,cancer", "1,glass", "2,stroma"]
    metadata = json.loads(Path("qupath/model-1.json").read_text())["metadata"]
    assert [one["name"] for one in metadata["outputChannels"]] == sorted(colours)
    assert abs(metadata["inputResolution"]["pixelWidth"]["value"] / 8 - 1) < 0.01
    check_colours({"glass": 0xE69F00, "stroma": 0x56B4E9, "cancer": 0x009E73}, metadata)


def kills(lab):
    flat_folder("flat", 6, 1)
    assert tasks.crowd(lab, [lab.invite("anna"), lab.invite("ben")], "flat", class_of, 10) == 20


with tempfile.TemporaryDirectory() as work, Laboratory() as laboratory:
    os.chdir(work)
    samples.encoder()
    {"images": images, "slide": slide, "kills": kills}[sys.argv[1]](
        laboratory.open("--encoder encoder")
    )
