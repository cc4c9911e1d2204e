#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Classifies 200 arrays of 224 px one by one in Python, and their folder at once, on one thread.

    arrays_benchmark.py MODEL [TURNS]

The images are parts of scikit-image's stained tissue. It prints the medians of the turns.
"""

import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import numpy as np
from PIL import Image
from skimage import data

import libfrag

COUNT, EDGE = 200, 224


def seconds_of(work):
    began = time.perf_counter()
    work()
    return time.perf_counter() - began


def main(model_path, turns="3"):
    tissue = data.immunohistochemistry()
    corners = np.random.default_rng(1).integers(0, len(tissue) - EDGE, (COUNT, 2))
    arrays = [tissue[y : y + EDGE, x : x + EDGE] for y, x in corners]
    with (
        tempfile.TemporaryDirectory() as folder,
        libfrag.Model(model_path, threads=1, on_event=lambda event: None) as model,
    ):
        for i, array in enumerate(arrays):
            Image.fromarray(array).save(Path(folder, f"{i:03}.png"))
        command = ["fragtrain", "predict", model_path, folder, "--threads", "1"]
        ways = {
            "single arrays, by a loaded model": lambda: [model.predict(one) for one in arrays],
            "the folder, by fragtrain predict": lambda: subprocess.run(
                command, capture_output=True, check=True
            ),
            "the folder, by a loaded model": lambda: model.predict(folder),
        }
        model.predict(arrays[0])
        rows = [[seconds_of(way) for way in ways.values()] for _ in range(int(turns))]
    for column, name in enumerate(ways):
        seconds = statistics.median(row[column] for row in rows)
        ratio = statistics.median(row[0] / row[column] for row in rows)
        print(f"{name}: {seconds:.2f} s; single arrays take {ratio:.2f} times as long")


if __name__ == "__main__":
    sys.exit(__doc__) if len(sys.argv) not in (2, 3) else main(*sys.argv[1:])
