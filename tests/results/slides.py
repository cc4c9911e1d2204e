# SPDX-License-Identifier: Apache-2.0
"""Measures `auto` and `predict` on a whole slide, for docs/explanation/results.md.

The folder of --work has in/pancreas.tif, which tests/peers/deep_zoom_slide.py joins from
github.com/pathologyatlas/ectopic-pancreas. Its boxes are in FRAG_TEST_DATA/slides. Needs tifffile,
imagecodecs, scipy, psutil, torch and onnxruntime, and the programs on PATH and in FRAG_BIN_DIR.
"""

import argparse
import contextlib
import json
import os
import random
import shutil
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import psutil
import tifffile
from PIL import Image
from scipy import ndimage

sys.path += [str(Path(__file__).resolve().parents[1] / one) for one in ("programs", "worker")]
DATA = Path(os.environ.get("FRAG_TEST_DATA", "../shared/data")).resolve()
SLIDE, MICROMETRES = "in/pancreas.tif", 0.263


@dataclass
class Run:
    said: str
    seconds: float
    processor: float
    mebibytes: float

    @property
    def row(self):
        return json.loads(self.said)["images"][0]

    def __str__(self):
        return (
            f"{self.seconds:.1f} s, {self.processor:.1f} s of processor, {self.mebibytes:.0f} MiB"
        )


def run(line):
    """A child's ru_maxrss would include the memory of this script."""
    began, before, peak = time.perf_counter(), sum(os.times()[2:4]), 0
    with Path("said").open("w") as said:
        process = subprocess.Popen(["fragtrain", *line.split()], stdout=said)
    while process.poll() is None:
        with contextlib.suppress(IndexError):
            peak = int(
                Path(f"/proc/{process.pid}/status").read_text().split("VmHWM:")[1].split()[0]
            )
        time.sleep(0.05)
    assert process.returncode == 0, line
    seconds = time.perf_counter() - began
    return Run(Path("said").read_text(), seconds, sum(os.times()[2:4]) - before, peak / 1024)


def labels_in(folder):
    (file,) = Path(folder).glob("*.labels.*")
    return tifffile.imread(file) if file.suffix == ".tif" else np.array(Image.open(file))


def boxes():
    """Those that train, and the last of each class."""
    features = json.loads((DATA / "slides/pancreas.geojson").read_text())["features"]
    held = {one["properties"]["classification"]["name"]: one for one in features}
    return [one for one in features if one not in held.values()], held


def place_of(box, factor):
    (left, top), _, (right, bottom) = np.int64(box["geometry"]["coordinates"][0][:3]) // factor
    return slice(top, bottom), slice(left, right)


def stained(level):
    """Pixels whose green, after a slight blur, is at least 8 levels darker than glass."""
    green = ndimage.uniform_filter(tifffile.imread(SLIDE, key=level)[..., 1], 3)
    return green <= np.median(green[place_of(boxes()[1]["glass"], 2**level)]) - 8


def learn():
    outlines = {"type": "FeatureCollection", "features": boxes()[0]}
    Path("in/pancreas.geojson").write_text(json.dumps(outlines))
    words, moves = ["fragtrain", "auto", "in", "-o", "model", "--events"], {}
    with psutil.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
        for event in (json.loads(line) for line in process.stdout if line.startswith(b"{")):
            moves.setdefault(event.get("fraction"), time.perf_counter())
            if "can be used now" in event["text"] or event.get("ended"):
                print(f"a model after {sum(process.cpu_times()[:4]) / 60:.1f} processor minutes")
    print(f"progress stood for at most {np.diff(list(moves.values())).max():.0f} s")


def learn_fine():
    run("auto in -o fine --micrometres-per-pixel 1 --minutes 3")


def quality():
    mapped = run(f"predict model {SLIDE} --map coarse --json")
    print(mapped, mapped.row)
    labels, classes = labels_in("coarse"), list(mapped.row["shares"])
    for name, box in boxes()[1].items():
        print(f"{name}: {(labels[place_of(box, 8)] == classes.index(name)).mean():.1%} of its box")
    pieces, _ = ndimage.label(ndimage.binary_dilation(stain := stained(3), iterations=2))
    tissue = stain & (np.bincount(pieces.ravel()) > 20_000)[pieces]  # without dust
    distance = ndimage.distance_transform_edt(~tissue) * 8 * MICROMETRES
    is_open = ndimage.distance_transform_edt(distance < 200) * 8 * MICROMETRES <= 200
    for near, far in (0, 10), (10, 20), (20, 30), (30, 50), (50, 100), (100, 10_000):
        band = labels[is_open & (distance > near) & (distance <= far)] != classes.index("glass")
        print(f"{band.mean():.1%} of the open glass {near} to {far} um from the tissue is a rim")


def speed():
    """The bare network gets tiles of 512 px of which 1 % is stained, without their margins."""
    import onnxruntime

    mapped = run(f"predict fine {SLIDE} --map alone --json")
    height, width = labels_in("alone").shape
    mask = np.array(Image.fromarray(stained(3)).resize((width // 8, height // 8)))
    corners = np.ndindex(-(-height // 512), -(-width // 512))
    tiles = sum(mask[64 * y :, 64 * x :][:64, :64].mean() > 0.01 for y, x in corners)
    run("export fine --to onnx -o bare.onnx")
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession("bare.onnx", options)
    square = tifffile.imread(SLIDE, key=4)[1000:1160, 1000:1160].transpose(2, 0, 1)[None]
    given = {session.get_inputs()[0].name: np.float32(square)}
    session.run(None, given)
    began = time.process_time()
    for _ in range(300):
        session.run(None, given)
    bare = (time.process_time() - began) / 300 * tiles * (512 / 160) ** 2
    print(f"{mapped}; {width * height / 1e6:.0f} mm2, {tiles} tiles with tissue, {mapped.row}")
    print(f"{mapped.processor / bare:.2f} times the bare network's {bare:.0f} s")


def porous_metal():
    """Drawn: resin, polished metal, and pores of 2 to 30 px that are rare in most of it."""
    draw = np.random.default_rng(1)
    mask = np.ones((3072, 3072), np.uint8)
    mask[:, :700] = 0
    for x, y in np.int64(np.vstack([draw.uniform(0, 500, (40, 2)), draw.uniform(0, 2200, (8, 2))])):
        disc = np.hypot(*np.ogrid[-30:31, -30:31]) < 2 * 15 ** draw.random()
        mask[y : y + 61, 750 + x : 811 + x][disc] = 2
    levels = ndimage.gaussian_filter(np.float32([70, 200, 30])[mask], 1)
    return np.uint8(draw.normal(levels, 3)), mask


def glass():
    tissue = tifffile.imread(SLIDE, key=3)[3072:6144, 1536:4608]
    mask = ndimage.binary_opening(stained(3)[3072:6144, 1536:4608], iterations=6)  # without dust
    mask = np.uint8(mask)
    cases = {"model": SLIDE}
    for name, (pixels, classes) in {
        "pale": (255 - (255 - tissue) // 4, mask),
        "dark": (255 - tissue[..., 1], mask),
        "metal": porous_metal(),
    }.items():
        for folder, array in ("images", pixels), ("masks", classes):
            Path(f"{name}.in", folder).mkdir(parents=True, exist_ok=True)
            Image.fromarray(array[:1024, :1536]).save(f"{name}.in/{folder}/a.png")
        run(f"auto {name}.in -o {name} --per pixel --from-scratch --force")
        tifffile.imwrite(cases.setdefault(name, f"{name}.tif"), pixels, tile=(256, 256))
    for model, image in cases.items():
        few, whole = (run(f"predict {model} {image} --json {o}").row for o in ("", "--compute-all"))
        gap = max(abs(few["shares"][name] - share) for name, share in whole["shares"].items())
        print(f"{model}: {few['passed_over']:.0%} passed over, {100 * gap:.4f} points apart")


def write_fields(folder, count):
    Path(folder).mkdir(exist_ok=True)
    pixels = tifffile.imread(SLIDE, key=3)
    for number in range(count):
        y, x = 1000 + 130 * (number // 20), 1000 + 130 * (number % 20)
        Image.fromarray(pixels[y : y + 256, x : x + 256]).save(f"{folder}/{number:03}.png")
    return f"predict model {folder} --pixel-size 2.104"


def kills():
    """The loss is the time from the last kept result, or from the start, to the kill."""
    draw = random.Random(1)
    for line in write_fields("many", 400), f"predict model {SLIDE}":
        for folder in "calm", "killed":
            shutil.rmtree(folder, ignore_errors=True)
            os.mkdir(folder)
        calm, losses = run(f"{line} -o calm/a.csv --map calm"), []
        words = f"{line} -o killed/a.csv --map killed"
        for _ in range(20):
            began = time.time()
            with subprocess.Popen(["fragtrain", *words.split()]) as process:
                time.sleep(1.5 + draw.uniform(0, calm.seconds / 11))
                assert process.poll() is None, "the kill came too late"
                process.kill()
            saves = [one.stat().st_mtime for one in Path("killed").glob("a.partial/*")]
            losses.append(time.time() - max([began, *saves]))
        last = run(words)
        differs = subprocess.run(["diff", "-r", "calm", "killed"], check=False).returncode
        print(f"{line}: differs {differs}, loss {max(losses):.1f} s; {calm}; the rest {last}")


def grid():
    from pip_workers import PipWorker
    from services import Service, until
    from standing_grid import StandingGrid, ask

    line = f"predict fine {SLIDE} --map shared --invitation anna.json --workers-only"
    shutil.rmtree("grid", ignore_errors=True)
    with StandingGrid() as all_of_it:
        all_of_it.open()
        workers = []
        for name in "usual", "slow":
            workers.append(all_of_it.enter_context(all_of_it.worker(name)))
            until(lambda: ask("/v1/owner")["workers"] == len(workers), "the workers")
            print(f"{len(workers)} workers: {run(line)}", flush=True)
        os.setpriority(os.PRIO_PROCESS, workers[1].process.pid, 4)
        pip = all_of_it.enter_context(PipWorker("pip")).says("joined")
        killed = all_of_it.enter_context(all_of_it.worker("lost"))
        with Service("owner", f"fragtrain {line}") as owner:
            killed.says("taken")
            time.sleep(2)
            killed.kill()
            assert owner.process.wait() == 0
        pip.says("taken")
    print(f"four workers: {(labels_in('shared') == labels_in('alone')).mean():.6%} equal")


def growth():
    for name, count in ("few", 40), ("many", 400):
        print(count, "images:", run(f"{write_fields(name, count)} -o a.csv --map grown"))
    piece = tifffile.imread(SLIDE, key=3)[1024:3072, 1024:4096]
    for rows, columns in (1, 1), (5, 2):
        tifffile.imwrite("area.tif", np.tile(piece, (rows, columns, 1)), tile=(256, 256))
        line = "predict model area.tif --pixel-size 2.104 -o a.csv --map grown"
        print(rows * columns, "times the area:", run(line))


def main():
    all_parts = learn, learn_fine, quality, speed, glass, kills, grid, growth
    parts = {one.__name__: one for one in all_parts}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parts", nargs="+", choices=parts, help="in this order")
    parser.add_argument("--work", type=Path, required=True, help="keeps the models for all parts")
    options = parser.parse_args()
    os.chdir(options.work)
    for name in options.parts:
        parts[name]()


if __name__ == "__main__":
    main()
