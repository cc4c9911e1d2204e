# SPDX-License-Identifier: Apache-2.0
"""Images of bright discs that touch, with their numbered masks."""

import csv
from pathlib import Path

import numpy as np
import tifffile


def discs(seed, height=64, width=64):
    """Each disc is brightest at its centre. They stand on a jittered lattice, and many touch."""
    random = np.random.default_rng(seed)
    deepest, mask = np.zeros((height, width)), np.zeros((height, width), np.uint16)
    for top in range(0, height - 15, 16):
        for left in range(0, width - 15, 16):
            if random.random() < 0.2:
                continue
            y, x = np.ogrid[:height, :width]
            middle = random.uniform(7, 9, 2) + np.array([top, left])
            depth = 1 - np.hypot(y - middle[0], x - middle[1]) / random.uniform(7, 9)
            mask[depth > deepest] = mask.max() + 1
            deepest = np.maximum(deepest, depth)
    image = 30 + 60 * (mask > 0) + 120 * deepest + random.normal(0, 4, mask.shape)
    return image.clip(0, 255).astype(np.uint8), mask


def write_discs(folder, seeds, *size):
    for name in "images", "masks":
        Path(folder, name).mkdir(parents=True, exist_ok=True)
    for seed in seeds:
        for name, pixels in zip(("images", "masks"), discs(seed, *size), strict=True):
            tifffile.imwrite(f"{folder}/{name}/{seed}.tif", pixels)


def matches(truth, answer):
    """The matched objects at an IoU above 0.5, and the numbers of the true and the found ones."""
    truth, answer = (
        np.unique(np.r_[0, m.ravel()], return_inverse=True)[1][1:] for m in (truth, answer)
    )
    shape = truth.max() + 1, answer.max() + 1
    table = np.bincount(truth * shape[1] + answer, minlength=shape[0] * shape[1]).reshape(shape)
    sums = table.sum(1)[1:, None] + table.sum(0)[1:]
    return int((3 * table[1:, 1:] > sums).sum()), shape[0] - 1, shape[1] - 1


def precision(truth, answer):
    matched, true, found = matches(truth, answer)
    return matched / (true + found - matched)


def rows_of(file):
    with Path(file).open(encoding="utf-8-sig") as lines:
        return list(csv.DictReader(lines))
