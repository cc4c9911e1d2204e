# SPDX-License-Identifier: Apache-2.0
"""Draws what a person does in a project, and compares the workbench with a simple model of that.

After each step, the page's requests, the exported tables and the input of the next training must
all give each image the class that the person has given it last.
"""

import argparse
import csv
import fcntl
import os
import random
import shutil
import tempfile
from pathlib import Path

import samples
from discs import rows_of
from workbench_page import workbench

from programs import program

FIXED = 3  # images of each class whose labels stay, so that a training is always possible


def write_project():
    """With one model and three results: of the project, and twice of the same dropped files."""
    program("frag", "synth", "drawn", "--size", "160x128", "--per-class", FIXED + 3)
    Path("first/images").mkdir(parents=True)
    Path("dropped").mkdir()
    labels = {}
    for folder in sorted(Path("drawn").glob("*/")):
        *own, new = sorted(folder.glob("*.png"))
        new.rename(Path("dropped", new.name))
        for number, file in enumerate(own):
            file.rename(Path("first/images", file.name))
            labels |= {file.name: folder.name} if number < FIXED else {}
    loose = sorted(set(os.listdir("first/images")) - set(labels))
    shutil.copy(Path("first/images", loose[0]), "dropped")
    with workbench("first/images") as bench:
        bench.ask("/v1/settings", {"encoder": os.path.abspath("encoder")})
        bench.ask("/v1/labels", {"labels": [{"image": a, "class": b} for a, b in labels.items()]})
        bench.train()
        places = [{"folder": "."}]
        for _ in range(2):
            places.append(bench.ask("/v1/uploads", {}))
            for file in Path("dropped").iterdir():
                path = f"/v1/uploads/{places[-1]['upload']}?name={file.name}"
                assert bench.request("PUT", path, file.read_bytes())[0] == 200
        for place in places:
            bench.ask("/v1/task", {"do": "classify", "model": 1, **place})
            bench.wait_for_task()
    return labels, loose


class Series:
    """Equal files have one name here, so a name stands for an image."""

    def __init__(self, bench, seed, labels, loose):
        self.bench, self.random = bench, random.Random(seed)
        self.work = Path("project/images.workbench")
        self.labels, self.fixed, self.loose = dict(labels), set(labels), loose
        self.reviews = {}
        self.classes = sorted(set(labels.values()))
        self.predicted = {
            n: {
                row["image"]: row["class"]
                for row in rows_of(self.work / f"results/{n}/classes.csv")
            }
            for n in (1, 2, 3)
        }
        self.files = bench.ask("/v1/project")["files"]

    def label(self):
        image, name = (
            self.random.choice(self.loose),
            self.random.choice([*self.classes, None, ""]),
        )
        self.bench.ask("/v1/labels", {"labels": [{"image": image, "class": name}]})
        self.labels.pop(image, None)
        self.labels |= {image: name} if name else {}
        if name == "":  # it is left out
            self.reviews.pop(image, None)

    def review(self):
        if not self.predicted:
            return
        result = self.random.choice(sorted(self.predicted))
        image = self.random.choice(sorted(set(self.predicted[result]) - self.fixed))
        name = self.random.choice([*self.classes, None])
        review = {"image": image, "class": name}
        self.bench.ask(f"/v1/results/{result}/reviews", {"reviews": [review]})
        self.reviews.pop(image, None)
        if name and image in self.labels:
            self.labels[image] = name
        elif name:
            self.reviews[image] = name

    def take_review_back(self):
        for one in self.bench.ask("/v1/project")["reviewed"][:1]:
            assert self.bench.request("DELETE", f"/v1/reviews?path={one['path']}")[0] == 200
            del self.reviews[one["file"]]

    def rename(self):
        old = self.random.choice(self.classes)
        new = self.random.choice(["=", "p_", "ü ", "class "]) + str(self.random.randrange(10**9))
        self.bench.ask("/v1/classes", {"of": "images", "from": old, "to": new})
        self.classes[self.classes.index(old)] = new
        for classes in self.labels, self.reviews, *self.predicted.values():
            classes.update({image: new for image, name in classes.items() if name == old})

    def delete_result(self):
        if self.predicted:
            result = self.random.choice(sorted(self.predicted))
            assert self.bench.request("DELETE", f"/v1/results/{result}")[0] == 200
            del self.predicted[result]

    def delete_model(self):
        for model in self.bench.ask("/v1/project")["models"][:1]:
            assert self.bench.request("DELETE", f"/v1/models/{model['number']}")[0] == 200

    def check_results(self):
        given = self.reviews | self.labels
        for result, predicted in self.predicted.items():
            shown = self.bench.ask(f"/v1/results/{result}/reviews")
            assert {image: one["class"] for image, one in shown.items()} == {
                image: given[image] for image in predicted if image in given
            }
            table = self.bench.request("GET", f"{self.files}classes.csv?result={result}")[1]
            for row in csv.DictReader(table.decode().splitlines()):
                image = row["image"]
                origin = (
                    "label" if image in self.labels else "review" if image in given else "model"
                )
                assert row["class"].lstrip("'") == predicted[image]
                assert row["final_class"].lstrip("'") == given.get(image, predicted[image])
                assert row["final_class_from"] == origin
                assert origin == "model" or row["check"] == "0"
                assert {f"p_{name}" for name in self.classes} <= set(row)

    def check_training(self, runs):
        """Unless it `runs`, the lock of tasks holds the command back, and only its input counts."""
        if runs:
            model = self.bench.train()
            assert sorted(model["classes"]) == sorted(self.classes)
            assert len(model["map"]) - 1 == len(self.reviews | self.labels)
        else:
            with open(self.work / "task.lock", "wb") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX)
                self.bench.ask("/v1/task", {"do": "train"})
                self.bench.ask("/v1/task/stop", {})
                self.bench.wait_for_task("stopped")
        rows = rows_of(self.work / "labels.csv")
        learned = [(Path(row["path"]).name, row["class"].lstrip("'")) for row in rows]
        assert sorted(learned) == sorted((self.reviews | self.labels).items())

    def run(self, trains):
        common = [self.label, self.review, self.review, self.rename]
        rare = [self.take_review_back, self.delete_result, self.delete_model]
        for step in self.random.choices(2 * common + rare, k=12):
            step()
            self.check_results()
            if self.random.random() < 0.15:
                self.check_training(runs=False)
        self.check_training(trains)
        self.check_results()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--series", type=int, default=12)
    parser.add_argument("--train-every", type=int, default=12, help="series per real training")
    options = parser.parse_args()
    samples.encoder()
    labels, loose = write_project()
    for seed in range(options.series):
        print("series", seed, flush=True)
        shutil.rmtree("project", ignore_errors=True)
        shutil.copytree("first", "project", symlinks=True)
        with workbench("project/images") as bench:
            Series(bench, seed, labels, loose).run(trains=seed % options.train_every == 0)


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    main()
