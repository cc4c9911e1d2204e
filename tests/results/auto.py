#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures `fragtrain auto`, for docs/explanation/results.md. Needs DINOv2-S and Pillow.

The parts `tasks` and `time` compare it with tests/peers/frozen_encoder.py, or another --script: a
program that takes folders with train/ and test/, and whose function features(folder) gives the
features and classes of the images in CLASS/ folders.
"""

import argparse
import csv
import json
import math
import os
import random
import resource
import runpy
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from statistics import geometric_mean, mean

from auto_images import PATCH, Sets, link, mosaics
from PIL import Image

PEER = Path(__file__).resolve().parents[1] / "peers/frozen_encoder.py"


def run(*command, env=None):
    done = subprocess.run(
        list(map(str, command)), capture_output=True, text=True, env=env, check=False
    )
    assert done.returncode == 0, (command, done.stderr)
    return done.stdout


def auto(images, model, *options):
    """By image, as the draws are: KTH-TIPS has one specimen per class."""
    words = "fragtrain", "auto", images, "-o", model, "--independent", "--json"
    return json.loads(run(*words, *options))


def accuracy_on(classes, model, folder):
    """By `eval`, which keeps features. It sees images as `predict` does."""
    dataset = folder / "test.frag"
    run("frag", "cut", link(classes, folder / "test"), dataset, "--tile", "auto", "--split", "test")
    answer = json.loads(run("fragtrain", "eval", model, dataset, "--json"))
    return answer["verdict"]["balanced_accuracy"]


def chosen(answer):
    return "+".join(
        str(scale["tile"] or "whole") + "a" * (scale["attention"] > 0)
        for scale in answer["views"]["scales"]
    )


class Script:
    """The accuracy of the script, with the features of each file computed once."""

    def __init__(self, path, work):
        sys.argv = [path]
        self.features, self.work, self.known = runpy.run_path(path)["features"], work, {}

    def rows(self, classes):
        files = [file for some in classes.values() for file in some]
        if new := [file for file in files if file not in self.known]:
            folder = Path(tempfile.mkdtemp(dir=self.work))
            link({f"{i:06}": [file] for i, file in enumerate(new)}, folder)
            self.known.update(zip(new, self.features(folder)[0], strict=True))
        names = [name for name, some in classes.items() for _ in some]
        return [self.known[file] for file in files], names

    def accuracy(self, train, test):
        from sklearn import linear_model, pipeline, preprocessing  # noqa: PLC0415

        head = pipeline.make_pipeline(
            preprocessing.StandardScaler(), linear_model.LogisticRegression(max_iter=500)
        )
        return head.fit(*self.rows(train)).score(*self.rows(test))


def named_tasks(sets, options):
    known = sets.tasks()
    return [(name, known[name]) for name in options.tasks or known]


def tasks(sets, work, options):
    script = Script(options.script, work)
    for name, pools in named_tasks(sets, options):
        ours, theirs, views = [], [], []
        for seed in range(1, 6):
            folder = work / f"{name}-{seed}"
            train, test = pools.draw(seed)
            images = link(train, folder / "train")
            views.append(chosen(auto(images, folder / "model", "--precision", options.precision)))
            ours.append(accuracy_on(test, folder / "model", folder))
            theirs.append(script.accuracy(train, test))
        print(f"{name}: auto {mean(ours):.3f}, script {mean(theirs):.3f}; views", *views)


def more_time(sets, work, _):
    """The same draws as in `tasks`, with the default and with --minutes 20."""
    for name in "pollen", "herlev":
        found = {"default": [], "20 minutes": []}
        for seed in range(1, 6):
            train, test = sets.tasks()[name].draw(seed)
            for title, options in zip(found, ([], ["--minutes", 20]), strict=True):
                folder = work / f"{name}-{seed}-{len(options)}"
                auto(link(train, folder / "train"), folder / "model", *options)
                found[title].append(accuracy_on(test, folder / "model", folder))
        print(name, *(f"{title}: {mean(some):.3f}" for title, some in found.items()), flush=True)


def seconds_of(*command, env=None):
    start = time.perf_counter()
    run(*command, env=env)
    return time.perf_counter() - start


def times(sets, work, options):
    ratios = []
    for name, pools in named_tasks(sets, options):
        task, (train, test) = work / name, pools.draw(1)
        link(train, task / "train")
        link(test, task / "test")
        model, empty = work / f"{name}.model", work / f"{name}.features"
        made = seconds_of("fragtrain", "auto", task / "train", "-o", model, "--features", empty)
        used = seconds_of("fragtrain", "predict", model, task / "test")
        theirs = seconds_of(sys.executable, options.script, task)
        ratio = (made + used) / theirs
        ratios.append(ratio)
        print(
            f"{name}: auto {made:.1f} s, predict {used:.1f} s, script {theirs:.1f} s: {ratio:.2f}"
        )
    print(f"geometric mean: {geometric_mean(ratios):.2f}")


def wilson_width(share, count):
    z = 1.96
    return (
        2 * z * math.sqrt(share * (1 - share) / count + (z / count / 2) ** 2) / (1 + z * z / count)
    )


def estimates(sets, work, _):
    all_pools = list(sets.with_fixed_tests().items())
    results = {}
    for seed in range(40):
        name, pools = all_pools[seed % len(all_pools)]
        folder, (train, test) = work / str(seed), pools.draw(seed)
        verdict = auto(link(train, folder / "train"), folder / "model")["verdict"]
        true, said = accuracy_on(test, folder / "model", folder), verdict["balanced_accuracy"]
        low, high = verdict["interval"]
        row = said - true, low <= true <= high, (high - low) / wilson_width(said, verdict["items"])
        for key in name, "all":
            results.setdefault(key, []).append(row)
    for name, rows in results.items():
        errors, holds, widths = zip(*rows, strict=True)
        print(
            f"{name}: estimate {mean(errors):+.3f} off, {mean(map(abs, errors)):.3f} in size;",
            f"holds {sum(holds)} of {len(rows)}; {mean(widths):.2f} times Wilson's width,",
            f"at most {max(widths):.2f}",
        )


def shuffles(sets, work, _):
    files = [file for some in sets.some("pollen", 30).values() for file in some]
    for first in 50, 95:
        said = 0
        for seed in range(20):
            some, folder = random.Random(seed).sample(files, 100), work / f"{first}-{seed}"
            images = link({"a": some[:first], "b": some[first:]}, folder / "images")
            said += "no better than chance" in auto(images, folder / "model")["verdict_text"]
        print(f"{first} to {100 - first}: no better than chance {said} of 20 times")


def swaps(sets, work, _):
    for seed in range(3):
        chance, classes = random.Random(seed), sets.some("pollen", 30)
        labelled = [(name, file) for name, some in classes.items() for file in some]
        swapped = chance.sample(labelled, len(labelled) // 20)
        for name, file in swapped:
            classes[name].remove(file)
            classes[chance.choice(sorted(set(classes) - {name}))].append(file)
        verdict = auto(link(classes, work / str(seed)), work / f"{seed}.model")["verdict"]
        named = {Path(one["name"]).name for one in verdict["doubtful"]}
        found = len(named & {file.name for _, file in swapped})
        print(
            f"names {found} of {len(swapped)} swapped, and {len(named)} of {len(labelled)} in all"
        )


def copies(sets, work, _):
    auto(sets.data / "pollen", work / "model")
    with (work / "model" / "held-out.csv").open() as table:
        folds = {row["name"]: row["fold"] for row in csv.DictReader(table)}
    run("frag", "cut", sets.data / "pollen", work / "all.frag", "--tile", "64", "--split", "train")
    run("frag", "check", work / "all.frag", "--groups", work / "groups.csv")
    groups = {}
    with (work / "groups.csv").open() as table:
        for row in csv.DictReader(table):
            groups.setdefault(row["group"], set()).add(folds[row["source"]])
    divided = sum(len(some) > 1 for some in groups.values())
    print(f"{divided} of {len(groups)} sets of copies span folds")


def attended_place(image, evidence):
    """The centre of the most coloured part of the map, in pixels of the image."""
    size, drawn = Image.open(image).size, Image.open(evidence).convert("RGB")
    cells = drawn.crop((0, 0, drawn.width, drawn.width)).resize((24, 24), Image.BOX)
    colour = [max(pixel) - min(pixel) for pixel in zip(*[iter(cells.tobytes())] * 3, strict=True)]
    strong = [i for i, one in enumerate(colour) if one >= 0.8 * max(colour)]
    x, y = mean(i % 24 for i in strong), mean(i // 24 for i in strong)
    return (x + 0.5) * size[0] / 24, (y + 0.5) * size[1] / 24


def regions(sets, work, _):
    textures = sets.some("kth-tips-gray", 27, "*scale_[4-6]_*")
    mosaics({name: files[:18] for name, files in textures.items()}, work / "train", 40, 1)
    centres = mosaics({name: files[18:] for name, files in textures.items()}, work / "new", 40, 2)
    answer = auto(work / "train", work / "model")
    output = run("fragtrain", "predict", work / "model", work / "new", "--map", work / "maps")
    rows = list(csv.DictReader(output.splitlines()))
    marked = 0
    for name, centre in centres.items():
        evidence = work / "maps" / f"{name.replace('/', '_')}.evidence.png"
        place = attended_place(work / "new" / name, evidence)
        marked += max(abs(a - b) for a, b in zip(place, centre, strict=True)) <= PATCH / 2
    print(
        f"views {chosen(answer)}, estimate {answer['verdict']['balanced_accuracy']:.3f},",
        f"on new mosaics {mean(row['image'].startswith(row['class'] + '/') for row in rows):.3f};",
        f"the map's peak lies in the patch in {marked} of {len(centres)}",
    )


def large(_, work, __):
    run("frag", "synth", work / "images", "--per-class", "218")
    command = "fragtrain", "auto", work / "images", "-o", work / "model", "--minutes", "5"
    seconds = seconds_of(*command, "--features", work / "features")
    memory = resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss / 1024
    answer = json.loads((work / "model" / "auto.json").read_text())
    print(f"{seconds:.0f} s of 300, {memory:.0f} MiB;", answer["verdict"]["balanced_accuracy"])
    print(*(one for one in answer["choices"] if one["topic"] in {"embed", "views", "copies"}))


def plankton(sets, work, _):
    """Every tenth image of each class is held out."""
    classes = sets.by_class("plankton").items()
    train = {name: [f for i, f in enumerate(files) if i % 10 != 9] for name, files in classes}
    test = link({name: files[9::10] for name, files in classes}, work / "test")
    model, images = work / "model", link(train, work / "train")
    options = "--minutes", "30", "--frequencies", "natural", "--features", work / "features"
    seconds = seconds_of("fragtrain", "auto", images, "-o", model, *options)
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    rows = list(csv.DictReader(run("fragtrain", "predict", model, test).splitlines()))
    answer = json.loads((model / "auto.json").read_text())
    print(
        f"{mean(row['image'].startswith(row['class'] + '/') for row in rows):.3f} of {len(rows)},",
        f"estimate {answer['verdict']['accuracy']:.3f}; {seconds:.0f} s of 1800,",
        f"{used.ru_utime + used.ru_stime:.0f} s of processor time, {used.ru_maxrss / 1024:.0f} MiB",
    )
    print(*answer["choices"], sep="\n")


PARTS = {
    part.__name__: part
    for part in (tasks, more_time, estimates, shuffles, swaps, copies, regions, large, plankton)
}
PARTS["time"] = times


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parts", nargs="+", choices=PARTS)
    parser.add_argument("--script", default=str(PEER))
    parser.add_argument("--tasks", nargs="+", help="of the parts tasks and time; default: all")
    parser.add_argument("--precision", default="auto", help="of the part tasks")
    parser.add_argument("--work", type=Path, required=True, help="a folder for images and models")
    options = parser.parse_args()
    options.work.mkdir(exist_ok=True)
    sets = Sets(Path(os.environ.get("FRAG_TEST_DATA", "../shared/data")), options.work)
    for part in options.parts:
        print(f"# {part}", flush=True)
        PARTS[part](sets, Path(tempfile.mkdtemp(prefix=part, dir=options.work)), options)


if __name__ == "__main__":
    main()
