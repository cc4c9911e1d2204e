#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Counts the nuclei of a plate by a threshold and a watershed, as a laboratory's script would.

It prints a row per well. A cell is positive if the mean of GFP in its nucleus is over 1.3 times
that in a ring from 1 to 4 pixels around it.
"""

import argparse
import csv
from pathlib import Path

import numpy as np
from PIL import Image
from scipy import ndimage
from skimage import feature, filters, segmentation


def separated(dna: np.ndarray) -> np.ndarray:
    smooth = ndimage.gaussian_filter(dna, 1)
    inside = ndimage.binary_opening(smooth > filters.threshold_otsu(np.minimum(smooth, 100)))
    blurred = ndimage.gaussian_filter(dna, 2.5)
    peaks = feature.peak_local_max(blurred, 5, labels=inside.astype(int), exclude_border=False)
    seeds = np.zeros(dna.shape, int)
    seeds[tuple(peaks.T)] = np.arange(1, len(peaks) + 1)
    nuclei = segmentation.watershed(-smooth, seeds, mask=inside)
    return nuclei


def without_specks(nuclei: np.ndarray) -> np.ndarray:
    return nuclei * (np.bincount(nuclei.ravel())[nuclei] >= 20)


def ratios(dna: np.ndarray, gfp: np.ndarray) -> np.ndarray:
    nuclei = separated(dna)
    rings = segmentation.expand_labels(nuclei, 4) * (segmentation.expand_labels(nuclei, 1) == 0)
    kept = np.intersect1d(without_specks(nuclei), rings[rings > 0])
    return ndimage.mean(gfp, nuclei, kept) / np.maximum(ndimage.mean(gfp, rings, kept), 1e-9)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("images", type=Path, help="ExampleSBSImages of CellProfiler (BBBC013)")
    folder = parser.parse_args().images
    print("well,dose,nuclei,positive")
    for row in csv.DictReader((folder / "1049_Metadata.csv").read_text().splitlines()):
        name = f"{int(row['ImageNumber']):02}-{row['Row']}-{row['Column']}.tif"
        files = folder / f"Channel2-{name}", folder / f"Channel1-{name}"
        found = ratios(*(np.array(Image.open(file).convert("L"), float) for file in files))
        well = row["Row"] + row["Column"]
        print(f"{well},{row['SBS_Doses']},{len(found)},{(found > 1.3).mean():.3f}")


if __name__ == "__main__":
    main()
