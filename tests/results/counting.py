#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the workbench's task "Count objects" in Chromium, for docs/explanation/results.md.

`plate` takes the folder ExampleSBSImages of CellProfiler, and the table that tests/peers/plate.py
prints for it. If FRAG_SCREENSHOTS names a folder, it saves the screenshots of the manual.
"""

import argparse
import json
import os
import shutil
import sys
import tempfile
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "programs"))

import numpy as np
import tifffile
import workbench_counting as counting
from chromium import browser
from discs import rows_of
from PIL import Image
from scipy import ndimage
from workbench_page import Page, workbench

# The seconds until the frame after the next, when the new colours are on the screen.
MOVE_THRESHOLD = """new Promise((done) => {
    const began = performance.now(), slider = document.querySelector('#histogram input');
    slider.value = %f;
    slider.dispatchEvent(new Event('input'));
    const end = () => done((performance.now() - began) / 1000);
    requestAnimationFrame(() => requestAnimationFrame(end));
})"""


def where_to_paint(file):
    """As a person would: well inside of bright spots, and in the dark around them."""
    smooth = ndimage.gaussian_filter(np.array(Image.open(file).convert("L"), float), 1)
    low, high = np.percentile(smooth, [30, 99])
    bright = smooth > low + 0.3 * (high - low)
    distance = ndimage.distance_transform_edt(~bright)
    dark = (smooth < low + 0.15 * (high - low)) & (distance > 2) & (distance < 12)
    return ndimage.binary_erosion(bright) + 2 * dark


def seconds_to_outlines(page, mask, seed):
    before = page.each("#painting", "one.dataset.overlay")
    counting.draw(page, mask, 2, 12, 1, seed)
    began = time.monotonic()
    page.wait(f"document.querySelector('#painting').dataset.overlay !== '{before[0]}'")
    return time.monotonic() - began


def processor_seconds(process):
    """With the commands that have ended, and those that still run."""
    fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
    lists = Path(f"/proc/{process}/task").glob("*/children")
    children = [child for file in lists for child in file.read_text().split()]
    own = sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
    return own + sum(map(processor_seconds, children))


def compare_with_script(work, table):
    study = json.loads((work / "studies/1/study/study.json").read_text())
    counts = {row["image"][-8:-4].replace("-", ""): int(row["count_object"])
              for row in rows_of(work / "results/1/classes.csv")}  # fmt: skip
    script = [row for row in rows_of(table) if row["well"] in counts]
    errors = {row["well"]: counts[row["well"]] / int(row["nuclei"]) - 1 for row in script}
    far = {well: f"{error:+.0%}" for well, error in errors.items() if abs(error) > 0.1}
    print(f"counts: {len(errors) - len(far)} of {len(errors)} within 10 %; the others: {far}")
    gaps = [
        100 * (share - np.mean([float(row["positive"]) for row in script if row["dose"] == dose]))
        for dose, share in counting.shares_by_dose(study).items()
    ]
    print("positive share by dose, in points above the script's:", np.round(gaps, 1))
    return counts


def plate(chromium, arguments):
    Path("plate").mkdir()
    for pattern in f"Channel?-??-[{arguments.rows}]-*.tif", "*.csv":
        for file in arguments.images.glob(pattern):
            shutil.copy(file, "plate")
    with workbench("plate") as bench:
        page = Page(chromium, bench)
        counting.join_and_choose(page, 1)
        page.go_on("Open an image")
        for number, file in enumerate(sorted(Path("plate").glob("Channel1*"))[:3]):
            if number:
                page.press("PageDown")
            mask = where_to_paint(str(file).replace("Channel1", "Channel2"))
            counting.paint(page, file.name, mask, 6)
        waits = [seconds_to_outlines(page, mask, seed) for seed in range(10, 17)]
        print(f"from a stroke to outlines: median {np.median(waits):.2f} s, most {max(waits):.2f}")
        page.screenshots("objects-paint")
        page.click("#drop-specks")
        page.wait("!document.querySelector('#drop-specks')")
        page.wait_for("#paint-objects", "outlined")
        previewed = page.text("#paint-objects")
        page.press("Escape")
        counting.train_and_count(page)
        counting.set_threshold(page, "Channel1: object divided", 1.3)
        page.screenshots("objects")
        counting.evaluate(page, "SBS_Doses")
        page.screenshots("study-of-plate")
        page.place("#study-plate")
        page.screenshots("plate")
        print(f"{processor_seconds(bench.process.pid):.0f} s of processor time")
        counts = compare_with_script(Path("plate.workbench"), arguments.table)
        print(f"preview: {previewed} The model: {counts[file.name[-8:-4].replace('-', '')]}")


def threshold(chromium, _):
    """One image with 317 by 317 discs, which is painted in a corner."""
    random = np.random.default_rng(1)
    disc = np.hypot(*np.ogrid[-5.5:6, -5.5:6]) < 3.6
    inside = np.tile(disc, (317, 317))
    marker = np.kron(random.integers(20, 250, (317, 317)), disc)
    planes = np.stack([150 * inside + random.integers(20, 30, inside.shape), marker])
    Path("many").mkdir()
    tifffile.imwrite("many/a.tif", planes.astype(np.uint8), imagej=True, metadata={"axes": "CYX"})
    with workbench("many") as bench:
        bench.ask("/v1/settings", {"per": "object", "recipe": {"channels": [0]}})
        for name, (x, y) in ("object", (6, 6)), ("background", (0.5, 0.5)):
            bench.ask("/v1/classes", {"of": "pixels", "to": name})
            for step in range(120, 240, 12):
                stroke = {"image": "a.tif", "class": name, "points": [[x + step, y + step]]}
                bench.ask("/v1/strokes", stroke | {"radius": 3})
        bench.train()
        bench.ask("/v1/task", {"do": "classify", "model": 1, "folder": ".", "objects": True})
        bench.wait_for_task()
        page = Page(chromium, bench)
        began = time.monotonic()
        page.go_on("Set the threshold")
        page.wait_for("#slide[data-loaded] canvas.objects")
        print(f"{page.text('#threshold-count')} They open in {time.monotonic() - began:.1f} s.")
        waits = [page.tab.value(MOVE_THRESHOLD % place) for place in random.random(20)]
        print(
            f"from a threshold to colours: median {np.median(waits):.3f} s, most {max(waits):.3f}"
        )
        assert len(page.tab.value(counting.COLOURS)) == 2


parser = argparse.ArgumentParser(description=__doc__)
parts = parser.add_subparsers(required=True)
parts.add_parser("threshold").set_defaults(run=threshold)
of_plate = parts.add_parser("plate")
of_plate.set_defaults(run=plate)
for argument in "images", "table":
    of_plate.add_argument(argument, type=lambda text: Path(text).absolute())
of_plate.add_argument("--rows", default="AB", help="of the plate (default: %(default)s)")
asked = parser.parse_args()
with tempfile.TemporaryDirectory() as temporary, browser() as address:
    os.chdir(temporary)
    asked.run(address, asked)
