# SPDX-License-Identifier: Apache-2.0
"""A stopped prediction that goes on with any one option changed gives the result of a fresh one."""

import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import numpy as np
import samples
from brakes import RENAMES, Brake, start_stopped
from phases import write_phases
from PIL import Image

from programs import BIN, program

CLASSES = list(samples.PHASES)
MAPS = {"output": "out/a.csv", "map": "out", "objects": "out/objects.csv", "result": "out/kept"}
TILES = {"output": "out/a.csv", "fragments": "out/tiles.csv", "geojson": "out", "map": "out"}
# The model, the options of the stopped command, and the changes, of which each is tried alone.
RUNS = [
    (
        "mapper",
        MAPS | {"separate": CLASSES[1], "group": "(.)"},
        {
            "result": "out/other",
            "objects": "out/others.csv",
            "ring": "6",
            "separate": CLASSES[0],
            "least_area": "200",
            "map": "out/maps",
            "map_form": "ome-tiff",
            "geojson": "out",
            "pixel_size": "0.5",
            "default_pixel_size": "2",
            "channel_files": "none",
            "channels": "0",
            "page": "0",
            "range": "0:40000",
            "crop": "top=9",
            "contrast": "stretch",
            "table": "rows.csv",
            "region": "3,5,50,40",
            "group": "(png)",
            "by_group": "out/groups.csv",
            "points": "out/points.csv",
            "leave_out": CLASSES[0],
        },
    ),
    ("mapper", MAPS | {"points": "out/points.csv"}, {"count": "7", "seed": "2"}),
    (
        "encoder",
        TILES,
        {
            "fragments": "out/others.csv",
            "shares": None,
            "geojson_form": "regions",
            "angles": "0,45",
            "views": "2",
            "compute_all": None,
            "as_cut": None,
        },
    ),
    ("classifier", {"output": "out/a.csv", "shares": None}, {"tile": "16", "precision": "mixed"}),
]
# The first names where the work is kept, and the second needs a dataset. The others choose who
# computes, or what is printed; predict_parts_test.py compares parts and grids.
NOT_TRIED = {"output", "split", "part", "invitation", "workers_only", "threads", "device"}
NOT_TRIED |= {"skip_bad", "json", "verbose", "force"}


def command(model, options):
    words = [f"{BIN}/fragtrain", "predict", model, "new", "--threads=1", "--force"]
    for key, value in options.items():
        words.append(f"--{key.replace('_', '-')}" + ("" if value is None else f"={value}"))
    return words


def result_of(words, stopped=None):
    shutil.rmtree("out")
    shutil.copytree(stopped, "out") if stopped else os.mkdir("out")
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    assert done.returncode == 0, (words, done.stderr)
    return {one: one.read_bytes() for one in Path("out").rglob("*") if one.is_file()}


def stop(words):
    """Leaves the parts and the outcomes of two images of three in the folder "stopped"."""
    shutil.rmtree("out")
    os.mkdir("out")
    with start_stopped(words) as process, Brake(process, "out", RENAMES) as brake:
        brake.run_until(lambda: any("1.png" in t.read_text() for t in Path().glob("out/a.p*.csv")))
        process.kill()
    assert list(Path("out").glob("a.partial/*.kept")) and not Path("out/a.csv").exists()
    shutil.rmtree("stopped", ignore_errors=True)
    shutil.copytree("out", "stopped")


def main():
    options = json.loads(program("fragtrain", "help", "predict", "--json"))["options"]
    keys = {one["names"][-1][2:].replace("-", "_") for one in options if "-" in one["names"][0]}
    assert keys == NOT_TRIED.union(*(changes for *_, changes in RUNS)), "try each option"
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        os.environ.update(XDG_CACHE_HOME=f"{folder}/cache", XDG_STATE_HOME=f"{folder}/state")
        for make in samples.encoder, samples.classifier, samples.mapper:
            make()
        write_phases("more", range(20, 23))
        for name in "new", "out":
            os.mkdir(name)
        for number, file in enumerate(sorted(Path("more/images").iterdir())):
            pixels = np.pad(np.array(Image.open(file)), (0, 99), "reflect")[:70, :90]
            Image.fromarray(pixels).save(f"new/{number}.png")
        Path("rows.csv").write_text("path,x,y,w,h\n0.png,0,0,60,50\n1.png,9,9,60,50\n")
        for model, given, changes in RUNS:
            stop(command(model, given))
            for key, value in changes.items():
                words = command(model, given | {key: value})
                fresh, resumed = result_of(words), result_of(words, "stopped")
                # The stopped command may have written files that the changed one does not.
                differing = [file for file in fresh if fresh[file] != resumed.get(file)]
                assert not differing, (key, differing)


main()
