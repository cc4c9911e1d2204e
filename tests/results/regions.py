# SPDX-License-Identifier: Apache-2.0
"""Compares the regions of `frag study` with scikit-image, for docs/explanation/results.md.

Give it folders of masks with class numbers; with --objects, all numbers above 0 are one class. It
writes them as a result, by docs/reference/studies.md. Needs the programs on PATH.
"""

import argparse
import csv
import json
import subprocess
import tempfile
from pathlib import Path

import numpy as np
from PIL import Image
from skimage import measure


def runs_of(mask):
    for y, x in np.ndindex(*(-(-edge // 512) for edge in mask.shape)):
        tile = mask[512 * y :, 512 * x :][:512, :512].ravel()
        ends = np.flatnonzero(np.append(tile[1:] != tile[:-1], True))
        yield ((ends + 1) << 8 | tile[ends]).astype("<u4").tobytes()


def write_result(folder, masks):
    (folder / "measured").mkdir()
    classes = [str(one) for one in range(1 + max(mask[mask < 255].max() for mask in masks))]
    record = {"result_format": 1, "model": "", "unit": "pixel", "classes": classes, "shrink": 1}
    record |= {"leave_out": [], "verdict": None, "options": {}, "methods": [""], "warnings": []}
    record |= {"colours": [[0, 0, 0]] * len(classes), "images": []}
    for number, mask in enumerate(masks):
        key, (height, width) = f"{number:032}", mask.shape
        (folder / f"measured/{key}.mask").write_bytes(b"".join(runs_of(mask)))
        Image.fromarray(mask).save(folder / f"measured/{key}.jpg")
        row = {"image": str(number), "key": key, "label": 0, "width": width, "height": height}
        pixels = [int((mask == int(one)).sum()) for one in classes]
        record["images"].append(row | {"place": [0, 0, 1, 1], "pixel_size": 0, "pixels": pixels})
    (folder / "result.json").write_text(json.dumps(record))


def our_regions(masks):
    with tempfile.TemporaryDirectory() as folder:
        write_result(Path(folder), masks)
        words = "fragtrain", "study", folder, "-o", f"{folder}/study", "--min-diameter", "1"
        subprocess.run(words, check=True, capture_output=True)
        keys = "image", "class", "area_px2", "y", "x", "largest_diameter_px"
        with open(f"{folder}/study/regions.csv") as table:
            return [[float(row[key]) for key in keys] for row in csv.DictReader(table)]


def their_regions(masks):
    for number, mask in enumerate(masks):
        for one in measure.regionprops(measure.label(mask, background=255), mask):
            centre = np.float32(np.add(one.centroid, 0.5))
            yield number, one.intensity_max, one.area, *centre, one.feret_diameter_max


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folders", nargs="+", type=Path)
    parser.add_argument("--objects", action="store_true")
    options = parser.parse_args()
    for folder in options.folders:
        masks = [np.array(Image.open(file)) for file in sorted(folder.iterdir())]
        masks = [np.uint8(mask > 0 if options.objects else mask) for mask in masks]
        ours, theirs = (np.float64(sorted(way(masks))) for way in (our_regions, their_regions))
        assert np.array_equal(ours[:, :3], theirs[:, :3])
        gaps = np.abs(ours[:, 5] - theirs[:, 5])
        beyond = gaps > np.maximum(0.5, 0.01 * theirs[:, 5])
        print(f"{folder}: {len(ours)} regions with equal areas; largest diameters differ by up to")
        print(f"{gaps.max():.2f} px, and {beyond.sum()} by more than 1 % and half a pixel")


if __name__ == "__main__":
    main()
