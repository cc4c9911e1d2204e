#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Images per second of `fragtrain fit`: two ranks of one thread, compared with one of two threads.

    ranks_benchmark.py [MODEL...]      small, resnet18_small (default: both)

The limit for two ranks is "no exchange": two separate trainings on half batches, at the pace of the
slower one. Rows are measured in turn; a row is the median of all epochs except the first.

FRAG_BIN_DIR  folder of the built programs (default: build/test/bin)
"""
import csv
import os
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = Path(os.environ.get("FRAG_BIN_DIR", ROOT / "build/test/bin"))
FRAGMENTS = {"small": 1280, "resnet18_small": 128}  # per epoch
WAYS = {"one rank": (1, ""), "two ranks": (2, "--distributed"), "no exchange": (2, "")}
BATCH, TURNS = 32, 3


def start(folder, command, **variables):
    program, *words = command.split()
    return subprocess.Popen([PROGRAMS / program, *words], cwd=folder, env=os.environ | variables,
                            stdout=subprocess.DEVNULL)


def wait(*processes):
    if any([process.wait() for process in processes]):
        sys.exit("ranks_benchmark.py: a program failed")


def rates(folder, model, way):
    """Returns the images per second of all processes together, by epoch."""
    processes, options = WAYS[way]
    copies = 1 if "--distributed" in options else processes
    runs = tempfile.mkdtemp(dir=folder)
    command = f"fragtrain fit gels.frag --model {model} --count {FRAGMENTS[model] // copies}"
    command += f" --batch {BATCH // copies} --epochs 3 --threads {2 // processes} {options}"
    group = {"MASTER_ADDR": "127.0.0.1", "MASTER_PORT": "29500", "WORLD_SIZE": str(processes)}
    wait(*(start(folder, f"{command} -o {runs}/{rank % copies}", RANK=str(rank), **group)
           for rank in range(processes)))
    histories = [csv.DictReader(path.read_text().splitlines())
                 for path in Path(runs).glob("*/history.csv")]
    return [copies * min(float(row["images_per_second"]) for row in rows)
            for rows in zip(*histories)][1:]


def main():
    with tempfile.TemporaryDirectory() as folder:
        wait(start(folder, "frag synth images --size 568x426 --per-class 5"))
        wait(start(folder, "frag cut images gels.frag --tile 64 --split 80/20"))
        for model in sys.argv[1:] or FRAGMENTS:
            measured = {way: [] for way in WAYS}
            for _ in range(TURNS):
                for way, found in measured.items():
                    found += rates(folder, model, way)
            medians = {way: statistics.median(found) for way, found in measured.items()}
            for way, rate in medians.items():
                print(f"{model}, {way}: {rate:.1f} images/s, {rate / medians['one rank']:.2f}")


if __name__ == "__main__":
    main()
