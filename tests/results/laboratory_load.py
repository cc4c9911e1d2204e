#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures how the projects of `frag laboratory` share its machine and its grid.

beside: the time until a prediction of five images starts, while another project trains.
disks: what 30 trainings on a grid leave on both disks, after their projects were deleted.
Every tenth tunes its encoder there, and the others compute features.
"""

import argparse
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

sys.path.append(str(Path(__file__).resolve().parents[1] / "programs"))

import numpy as np
import samples
from PIL import Image
from served_laboratory import Laboratory
from services import until
from standing_grid import StandingGrid, jobs, run


def beside():
    samples.encoder()
    run("frag synth images --size 320x240 --per-class 6")
    with Laboratory() as lab:
        lab.open("--encoder encoder --records records")
        quick, long = (lab.invite(name).new_project(name) for name in ("anna", "ben"))
        for project in quick, long:
            project.add("images")
        quick.train()
        upload = quick.ask("/v1/uploads", {})["upload"]
        for file in sorted(Path("images").glob("*/*.png"))[:5]:
            quick.request("PUT", f"/v1/uploads/{upload}?name={file.name}", file.read_bytes())
        long.ask("/v1/settings", {"from_scratch": True, "minutes": 1000})
        long.ask("/v1/task", {"do": "train"})
        until(lambda: long.ask("/v1/task")["task"]["progress"], "the training")
        starts, ends = [], []
        for _ in range(5):
            began = time.monotonic()
            quick.ask("/v1/task", {"do": "classify", "model": 1, "upload": upload})
            until(lambda: not quick.ask("/v1/task")["task"]["waiting"], "its turn")
            starts.append(time.monotonic() - began)
            quick.wait_for_task()
            ends.append(time.monotonic() - began)
        assert long.ask("/v1/task")["task"]["state"] == "running"
    print(f"starts after {median(starts):.2f} s, at most {max(starts):.2f} s")
    print(f"ends after {median(ends):.2f} s, at most {max(ends):.2f} s")


def mebibytes(*folders):
    said = subprocess.run(["du", "-sck", *folders], capture_output=True, check=False).stdout
    return int(said.split()[-2]) / 1024


def write_hard_task():
    """Enough images, and so alike, that auto tunes its encoder."""
    random = np.random.default_rng(1)
    for number in range(560):
        file = Path("share/hard", "ab"[number % 2], f"{number}.png")
        file.parent.mkdir(parents=True, exist_ok=True)
        Image.fromarray(random.integers(26, 226, (32, 32), np.uint8)).save(file)


def disks():
    samples.encoder()
    write_hard_task()
    run("frag synth share/easy --size 128x128 --per-class 6")
    with StandingGrid() as grid, Laboratory() as lab:
        grid.open()
        grid.enter_context(grid.worker("desk"))
        lab.open("--encoder encoder --offer share --grid anna.json --records records")
        anna = lab.invite("anna")
        before = mebibytes("lab", "records"), mebibytes("grid")
        for number in range(30):
            own, tunes = anna.new_project(str(number)), number % 10 == 0
            own.ask("/v1/offers", {"folder": "share/hard" if tunes else "share/easy"})
            own.ask("/v1/sharing", {"grid": True})
            own.ask("/v1/settings", {"minutes": 0.9})
            own.ask("/v1/task", {"do": "train", "grid": True})
            assert ("\nnetwork " in own.wait_for_task()["output"]) == tunes
            until(lambda: not jobs(), "the removal of its job")
            assert own.request("DELETE", "/")[0] == 200
        assert not list(Path("grid/weights").iterdir())
        print(f"the server has gained {mebibytes('lab', 'records') - before[0]:.2f} MiB")
        print(f"the grid has gained {mebibytes('grid') - before[1]:.2f} MiB")


def main():
    parts = {part.__name__: part for part in (beside, disks)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=parts)
    part = parts[parser.parse_args().part]
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        part()


if __name__ == "__main__":
    main()
