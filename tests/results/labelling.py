#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures `fragtrain sort` and `paint`, for docs/explanation/results.md.

Needs DINOv2-S. FRAG_SCREENSHOTS names a folder for the screenshots of the parts with Chromium.
"""

import argparse
import csv
import json
import os
import random
import shutil
import subprocess
import sys
import time
from contextlib import contextmanager
from pathlib import Path
from statistics import mean, median, stdev

sys.path.append(str(Path(__file__).resolve().parents[1] / "programs"))

import cv2
import workbench_person as person
from auto_images import Sets, shuffled
from chromium import browser
from workbench_page import Page, classes_in, workbench

from programs import program

PER_CLASS, OFFERED, SAMPLED, RANDOM_DRAWS = 8, 12, 30, 4
PHASES = {"matrix": (0, 12), "secondary": (1, 20), "tertiary": (2, 2)}


def flat(classes, folder):
    """Links the files under names that tell nothing. Returns the class of each."""
    files = shuffled([(file, name) for name, some in classes.items() for file in some], 1)
    Path(folder).mkdir()
    truth = {}
    for number, (file, name) in enumerate(files):
        truth[f"{number:04}{file.suffix}"] = name
        Path(folder, f"{number:04}{file.suffix}").symlink_to(file.resolve())
    return truth


def plankton(sets):
    """3,000 images of the 18 classes that other results use, as frequent as they are."""
    every = sets.by_class("plankton")
    some = shuffled([file for name in sets.frequent_plankton() for file in every[name]], 1)[:3000]
    return {name: [f for f in some if f.parent.name == name] for name in sets.frequent_plankton()}


@contextmanager
def sorter(folder, seed):
    """Yields a function from {name: (class, how)} to the answer of `fragtrain sort`."""
    table = Path(f"{folder}.csv")
    table.write_text("path,class\n")
    command = f"fragtrain sort {folder} -o {folder}.sorting --labels {table} --seed {seed} --serve"
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
    with subprocess.Popen(command.split(), text=True, **pipes) as process:

        def ask(labels):
            with table.open("w") as file:
                rows = [(name, *label) for name, label in labels.items()]
                csv.writer(file).writerows([("path", "class", "how"), *rows])
            print(file=process.stdin, flush=True)
            return json.loads(process.stdout.readline())

        assert json.loads(process.stdout.readline())["ready"]
        yield ask


def one_person(ask, truth, chance, third):
    """A third of the images is never labelled, and tests the proposals. Returns their accuracy
    after offered labels and after random ones, and what the sample has estimated for the first."""
    names, answer = sorted(truth), ask({})
    sample = [names[row] for row in answer["sample"][:SAMPLED]]
    rest = sorted(names[row] for row in answer["next"])
    chance.shuffle(rest)
    hidden = set(rest[third::3])
    budget = PER_CLASS * len(set(truth.values()))

    def labelled(some):
        return {name: (truth[name], "chosen") for name in some}

    def accuracy(found):
        return mean(
            one["proposed"] == truth[one["name"]]
            for one in found["images"]
            if one["name"] in hidden
        )

    taken = []
    while len(taken) < budget:
        batch = min(OFFERED, answer["varied"] or OFFERED, budget - len(taken))
        taken += [names[row] for row in answer["next"] if names[row] not in hidden][:batch]
        answer = ask(labelled(taken))
    tested = ask(labelled(taken) | {name: (truth[name], "sample") for name in sample})
    shown = [name for name in rest if name not in hidden]
    drawn = [accuracy(ask(labelled(chance.sample(shown, budget)))) for _ in range(RANDOM_DRAWS)]
    return accuracy(tested), mean(drawn), tested["right"]["share"]


def simulated(sets):
    errors = []
    pools = {"pollen": sets.by_class("pollen"), "herlev": sets.by_class("herlev")}
    for name, classes in (pools | {"plankton": plankton(sets)}).items():
        truth, runs = flat(classes, name), []
        for seed in range(1, 11):
            with sorter(name, seed) as ask:
                thirds = [one_person(ask, truth, random.Random(seed), i) for i in range(3)]
            runs.append([mean(figures) for figures in zip(*thirds, strict=True)])
        gains = [offered - drawn for offered, drawn, _ in runs]
        errors += [estimate - offered for offered, _, estimate in runs]
        print(
            f"{name}: {len(truth)} images; offered {mean(one[0] for one in runs):.3f}, random",
            f"{mean(one[1] for one in runs):.3f}; gain {mean(gains):+.3f} with a standard error of",
            f"{stdev(gains) / len(gains) ** 0.5:.3f};",
            f"error of the estimate {mean(errors[-10:]):+.3f}",
            flush=True,
        )
    print(f"error of the estimate: {mean(errors):+.3f}, with a deviation of {stdev(errors):.3f}")


def seconds_of(*requests):
    began = time.perf_counter()
    for request in requests:
        request()
    return time.perf_counter() - began


def speed(sets):
    """From the request that stores a label or a stroke to the answer that follows from it."""
    truth = list(flat(plankton(sets), "many").items())
    with workbench("many") as bench:
        for count in 100, 2500:
            rows = [{"image": name, "class": one} for name, one in truth[: count + 10]]
            bench.ask("/v1/labels", {"labels": rows[:count]})
            bench.when_ready("/v1/sorting", {})
            times = [
                seconds_of(
                    lambda row=row: bench.ask("/v1/labels", {"labels": [row]}),
                    lambda: bench.when_ready("/v1/sorting", {}),
                )
                for row in rows[count:]
            ]
            print(f"3,000 images, {count} labels: {median(times):.2f} s, at most {max(times):.2f}")
    masks = superalloy(sets, "train", "timed")
    with workbench("timed") as bench:
        times = []
        for image in list(masks)[:3]:
            bench.when_ready("/v1/preview", {"image": image})
            for name, (value, length) in PHASES.items():
                bench.ask("/v1/classes", {"of": "pixels", "to": name})
                for x, y in person.runs_of(masks[image], value, length, 4, value):
                    line = {"points": [[x, y], [x + length, y]], "radius": 1.5, "class": name}
                    times += [
                        seconds_of(
                            lambda one=line | {"image": image}: bench.ask("/v1/strokes", one),
                            lambda one=image: bench.when_ready("/v1/preview", {"image": one}),
                        )
                    ]
        print(f"an overlay of 512x512: {median(times[4:]):.2f} s, at most {max(times):.2f}")


def pollen(sets):
    truth = flat(sets.by_class("pollen"), "unsorted")
    Path("some").mkdir()
    some = [shutil.copy(f"unsorted/{name}", "some") for name in sorted(truth)[::10]]
    with browser() as chromium, workbench("unsorted") as bench:
        page = Page(chromium, bench)
        page.begin("classify")
        page.go_on("Next: Labels")
        page.wait_for("#sort:not([hidden]) #sort-title", "to label next")
        page.screenshots("pollen-begin")
        person.sort(page, truth.get, PER_CLASS * 8, SAMPLED)
        page.click("#sort-proposed button")
        page.screenshots("pollen-proposals")
        print(page.text("#sort-test"))
        page.train(1)
        page.screenshots("pollen-verdict")
        page.click("#classify-tab")
        page.drop("#drop", some)
        page.wait_for("#found[data-result]")
        page.screenshots("pollen-classes")
        found = classes_in(page.export("table"))
        print(page.text("#verdict .lead"))
        page.close()
    table = Path("unsorted.workbench/sorted.csv").absolute()
    program("fragtrain", "auto", "unsorted", "-o", "model", "--labels", table, "--history", table)
    program("fragtrain", "predict", "model", "some", "-o", "classes.csv")
    print(f"{len(found)} classes equal those of the commands: {found == classes_in('classes.csv')}")


def superalloy(sets, split, folder):
    """Copies its images. Returns their masks."""
    place = sets.data / "regions/superalloy" / split
    shutil.copytree(place / "images", folder)
    files = sorted((place / "masks").iterdir())
    return {file.name: cv2.imread(str(file), cv2.IMREAD_UNCHANGED) for file in files}


def strokes(sets):
    masks, new = superalloy(sets, "train", "superalloy"), superalloy(sets, "test", "specimen")
    with browser() as chromium, workbench("superalloy") as bench:
        page = Page(chromium, bench)
        page.begin("measure")
        page.go_on("Next: Paint")
        page.open_image("#paint-sheet .thumbnail")
        for name in list(masks)[:4]:
            page.wait_for(f"#slide[data-loaded='{name}']")
            person.paint(page, masks[name], PHASES, 6)
            page.screenshots("superalloy-paint")
            page.press("PageDown")
        page.press("Escape")
        page.train(1)
        page.screenshots("superalloy-verdict")
        page.click("#classify-tab")
        page.drop("#drop", [f"specimen/{name}" for name in new])
        page.wait_for("#found[data-result]")
        page.click("#count")
        page.wait_for("#counting[data-point='1']")
        points = bench.ask("/v1/results/1/points")[:200]
        person.count(
            page, points, lambda p: list(PHASES)[new[p["image"]][int(p["y"]), int(p["x"])]]
        )
        page.screenshots("superalloy-count")
        page.press("Escape")
        page.screenshots("superalloy-shares")
        print(page.text("#counted"))
        command = bench.ask("/v1/project")["models"][0]["command"]
        page.close()
    print("in the masks:", [f"{mean((m == v).mean() for m in new.values()):.3f}" for v in range(3)])
    os.chdir("superalloy.workbench")
    program(*["again" if word == "training" else word for word in command])
    program("fragtrain", "predict", "again", "uploads/1", "-o", "again.csv")
    print(
        "the commands give the same:",
        Path("again.csv").read_text() == Path("results/1/classes.csv").read_text(),
    )
    print(program("fragtrain", "count", "results/1/points.csv"))


def main():
    parts = {part.__name__: part for part in (simulated, speed, pollen, strokes)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=parts)
    parser.add_argument("--work", type=Path, required=True, help="a new folder")
    options = parser.parse_args()
    data = Path(os.environ.get("FRAG_TEST_DATA", "../shared/data")).resolve()
    options.work.mkdir()
    os.chdir(options.work)
    parts[options.part](Sets(data, Path.cwd() / "sets"))


if __name__ == "__main__":
    main()
