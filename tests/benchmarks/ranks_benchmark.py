#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compares several ranks of `fragtrain fit` with one: their speed, or their losses.

    ranks_benchmark.py [MODEL...]           small, resnet18_small (default: both)
    ranks_benchmark.py --losses [MODEL...]  also tcnn1, which has dropout

Speed: two ranks of one thread against one rank of two. The limit for two ranks is "no exchange":
two separate trainings on half batches, at the pace of the slower one. Rows are measured in turn; a
row is the median of all epochs except the first.

Losses: the largest difference to one rank of one thread. The row "two threads" shows what rounding
alone does, because threads also add in another order.

FRAG_BIN_DIR  folder of the built programs (default: build/release/bin)
"""
import csv
import os
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = Path(os.environ.get("FRAG_BIN_DIR", ROOT / "build/release/bin"))
FRAGMENTS = {"small": 1280, "resnet18_small": 128}  # per epoch
WAYS = {"one rank": (1, ""), "two ranks": (2, "--distributed"), "no exchange": (2, "")}
INPUTS = {"small": 32, "resnet18_small": 16, "tcnn1": 32}  # pixels, for the losses
OTHER_SUMS = {
    "two ranks": (2, "--threads 1 --distributed"),
    "four ranks": (4, "--threads 1 --distributed"),
    "two threads": (1, "--threads 2"),
}
BATCH, TURNS, STEPS = 32, 3, (1, 2, 5, 50)


def start(folder, command, **variables):
    program, *words = command.split()
    return subprocess.Popen([PROGRAMS / program, *words], cwd=folder, env=os.environ | variables,
                            stdout=subprocess.DEVNULL)


def wait(*processes):
    if any([process.wait() for process in processes]):
        sys.exit("ranks_benchmark.py: a program failed")


def train(folder, processes, options):
    """Returns the rows of history.csv: once if the processes are ranks, otherwise for each."""
    copies = 1 if "--distributed" in options else processes
    group = {"MASTER_ADDR": "127.0.0.1", "MASTER_PORT": "29500", "WORLD_SIZE": str(processes)}
    with tempfile.TemporaryDirectory(dir=folder) as runs:
        command = f"fragtrain fit gels.frag {options} -o {runs}/"
        wait(*(start(folder, command + str(rank % copies), RANK=str(rank), **group)
               for rank in range(processes)))
        return [list(csv.DictReader(path.read_text().splitlines()))
                for path in Path(runs).glob("*/history.csv")]


def rates(folder, model, way):
    """Returns the images per second of all processes together, by epoch."""
    processes, options = WAYS[way]
    copies = 1 if "--distributed" in options else processes
    options += f" --model {model} --count {FRAGMENTS[model] // copies} --batch {BATCH // copies}"
    histories = train(folder, processes, f"{options} --epochs 3 --threads {2 // processes}")
    return [copies * min(float(row["images_per_second"]) for row in rows)
            for rows in zip(*histories)][1:]


def compare_speed(folder, model):
    measured = {way: [] for way in WAYS}
    for _ in range(TURNS):
        for way, found in measured.items():
            found += rates(folder, model, way)
    medians = {way: statistics.median(found) for way, found in measured.items()}
    for way, rate in medians.items():
        print(f"{model}, {way}: {rate:.1f} images/s, {rate / medians['one rank']:.2f}")


def compare_losses(folder, model):
    def losses(processes, options):
        size = f"--input {INPUTS[model]} --count {BATCH} --batch {BATCH} --epochs {STEPS[-1]}"
        history, = train(folder, processes, f"--model {model} {size} {options}")
        return [float(row["loss"]) for row in history]

    alone = losses(1, "--threads 1")
    print(f"{model}: the loss goes from {alone[0]:.3f} to {alone[-1]:.3f}")
    for way, (processes, options) in OTHER_SUMS.items():
        differences = [abs(a - b) for a, b in zip(alone, losses(processes, options))]
        cells = (f"{max(differences[:steps]):.0e} up to step {steps}" for steps in STEPS)
        print(f"{model}, {way}:", ", ".join(cells))


def main():
    models = [word for word in sys.argv[1:] if word != "--losses"]
    losses = "--losses" in sys.argv
    compare, usual = (compare_losses, INPUTS) if losses else (compare_speed, FRAGMENTS)
    with tempfile.TemporaryDirectory() as folder:
        wait(start(folder, "frag synth images --size 568x426 --per-class 5"))
        wait(start(folder, "frag cut images gels.frag --tile 64 --split 80/20"))
        for model in models or usual:
            compare(folder, model)


if __name__ == "__main__":
    main()
