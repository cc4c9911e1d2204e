# SPDX-License-Identifier: Apache-2.0
"""One short run of auto, predict and export, for images and for pixels, with the real programs.

main_jobs_test.py images|pixels
"""

import csv
import json
import os
import sys
import tempfile
import zipfile
from pathlib import Path

import numpy as np
import samples
from PIL import Image

from programs import program


def check_exports(model, classes):
    for form, file in ("portable", "model.onnx"), ("bioimageio", "model.zip"):
        program("frag", "export", model, "--to", form, "--bits", 8, "-o", file)
    graph = Path("model.onnx").read_bytes()
    with zipfile.ZipFile("model.zip") as package:
        description = package.read("rdf.yaml")
    assert all(name.encode() in graph and name.encode() in description for name in classes)


def images():
    samples.classifier.__wrapped__()
    program("frag", "synth", "new", "--size", "160x128", "--per-class", 3, "--seed", 2)
    program("frag", "predict", "classifier", "new", "-o", "classes.csv", "--map", "maps")
    rows = list(csv.DictReader(Path("classes.csv").read_text().splitlines()))
    right = sum(row["class"] == Path(row["image"]).parent.name for row in rows)
    assert len(rows) == 9 and right >= 7, rows  # a guess gets 3
    assert len(list(Path("maps").glob("*.map.png"))) == 9
    assert "<html" in Path("classifier/report.html").read_text()
    check_exports("classifier", [folder.name for folder in Path("new").iterdir()])


def pixels():
    samples.mapper.__wrapped__()
    said = program("frag", "predict", "mapper", "steel/images/0.png", "--map", "maps", "--json")
    mask = np.array(Image.open("steel/masks/0.png"))
    (labels,) = Path("maps").glob("*.labels.*")
    assert np.mean(np.array(Image.open(labels)) == mask) > 0.9
    shares = json.loads(said)["images"][0]["shares"]
    for name, value in samples.PHASES.items():
        assert abs(shares[name] - np.mean(mask == value)) < 0.05, shares
    assert "<html" in Path("mapper/report.html").read_text()
    check_exports("mapper", samples.PHASES)


with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    {"images": images, "pixels": pixels}[sys.argv[1]]()
