# SPDX-License-Identifier: Apache-2.0
"""Measures classifiers of pixels against a forest, for docs/explanation/results.md.

Needs DINOv2-S, the sets in FRAG_TEST_DATA/regions, tifffile, and what tests/peers/pixel_forest.py
needs. The programs are on PATH.
"""

import argparse
import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path

import numpy as np
import tifffile
from PIL import Image

FOREST = Path(__file__).resolve().parents[1] / "peers" / "pixel_forest.py"
SETS = "carbon-steel", "superalloy"


def run(*words: object) -> str:
    return subprocess.run(list(map(str, words)), check=True, stdout=subprocess.PIPE).stdout.decode()


def learn(folder: Path, model: str, *options: str) -> None:
    if not Path(model, "weights.safetensors").exists():
        run("fragtrain", "auto", folder, "-o", model, *options)


def figures(model: str, test: Path) -> str:
    verdict = json.loads(run("fragtrain", "eval", model, test, "--json"))["verdict"]
    return (
        f"accuracy {verdict['accuracy']:.3f}, mean IoU {verdict['mean_iou']:.3f}, "
        f"error of shares {100 * verdict['share_error']:.1f} points "
        f"(constant guess {100 * verdict['guess']['share_error']:.1f})"
    )


def accuracy(regions: Path) -> None:
    for name in SETS:
        test, drawn = regions / name / "test", Path(f"{name}-drawn")
        print(name, "masks, forest:", run(sys.executable, FOREST, regions / name), end="")
        learn(regions / name / "train", name)
        print(name, "masks, ours:", figures(name, test))
        learn(regions / name / "train", f"{name}-filters", "--from-scratch")
        print(name, "masks, filters alone:", figures(f"{name}-filters", test))
        forest = run(sys.executable, FOREST, regions / name, drawn / "strokes")
        print(name, "strokes, forest:", forest, end="")
        if not (drawn / "images").exists():
            (drawn / "images").symlink_to(regions / name / "train" / "images")
        learn(drawn, f"{name}-strokes")
        print(name, "strokes, ours:", figures(f"{name}-strokes", test), flush=True)


def seconds_to_predict(model: str, images: Path) -> float:
    began = time.perf_counter()
    run("fragtrain", "predict", model, images)
    return time.perf_counter() - began


def speed(regions: Path) -> None:
    """The forest's time leaves out the start of its program. Ours is given both ways."""
    tiny = Path("tiny.png")
    Image.new("L", (8, 8), 128).save(tiny)
    for name in SETS:
        learn(regions / name / "train", name)
        images = regions / name / "test" / "images"
        megapixels = sum(one.width * one.height for one in map(Image.open, images.iterdir())) / 1e6
        rows = []
        for _ in range(3):
            forest = re.findall(r"([\d.]+) s per", run(sys.executable, FOREST, regions / name))
            whole, start = seconds_to_predict(name, images), seconds_to_predict(name, tiny)
            rows.append((float(forest[0]), (whole - start) / megapixels, whole / megapixels))
        print(name, "forest, ours, with its start:", np.median(rows, axis=0).round(2), flush=True)


def slide(regions: Path) -> None:
    learn(regions / "superalloy" / "train", "superalloy-filters", "--from-scratch")
    image = np.array(Image.open(min((regions / "superalloy" / "test" / "images").iterdir())))
    mirrored = [np.flip(image, axes) for axes in ((), 1, 0, (0, 1))]
    tiles = (mirrored[i // 40 % 2 * 2 + i % 2] for i in range(40 * 40))
    tifffile.imwrite("slide.tif", tiles, shape=(20000, 20000), dtype="u1", tile=image.shape)
    began = time.perf_counter()
    predict = "fragtrain predict superalloy-filters slide.tif --map maps --geojson maps"
    with subprocess.Popen(predict.split()) as process:
        _, status, used = os.wait4(process.pid, 0)
    print(
        f"status {status}, {used.ru_maxrss / 1024:.0f} MiB, {time.perf_counter() - began:.0f} s, "
        f"{used.ru_utime + used.ru_stime:.0f} s of processor time"
    )


def main() -> None:
    parts = {"accuracy": accuracy, "speed": speed, "slide": slide}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=parts)
    parser.add_argument("--work", type=Path, required=True, help="keeps the models for all parts")
    options = parser.parse_args()
    options.work.mkdir(exist_ok=True)
    data = Path(os.environ.get("FRAG_TEST_DATA", "../shared/data")).resolve()
    os.chdir(options.work)
    parts[options.part](data / "regions")


if __name__ == "__main__":
    main()
