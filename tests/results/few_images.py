# SPDX-License-Identifier: Apache-2.0
"""The table of learning from few images: from random weights, and from those of ImageNet.

A row is a function of the bench. Its cells are means over seeds, each of which draws other images
to learn from. All networks of a dataset are tested on the same images.
"""
import csv
import json
import random
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from statistics import mean

from bench import each
from figures import share
from rounds import CIFAR, simulated

RESNET, LITE0 = "resnet18.a1_in1k", "efficientnet_lite0.ra_in1k"
WAYS = {
    "scratch": "fit --model small --optimizer nesterov --lr 0.1 --batch 64 --clip 1",
    "tuned": "fit --batch 32",
    "probe": "probe",
}


@dataclass
class Images:
    """Images with the splits train and test."""

    name: str
    folder: str
    recipe: str  # options of `frag cut`
    split: str = "--split 80/20"
    training: str = ""  # options of `fragtrain fit`
    input: int = 64  # pixels for `small`
    whole: bool = False  # each image is one fragment
    unpack: Callable = lambda bench: None  # makes the folder

    def cut(self, labels):
        return f"frag cut {self.folder} {{}} {self.recipe} {labels}"


def write_labels(dataset, path, per_class, seed):
    """Lists the test images and some training images, or all if `per_class` is 0."""
    classes = json.loads((dataset / "dataset.json").read_text())["classes"]
    rows, training = [], defaultdict(list)
    for line in (dataset / "sources.jsonl").read_text().splitlines():
        source = json.loads(line)
        row = source["name"], classes[source["class"]], source["split"]
        (rows if source["split"] == "test" else training[source["class"]]).append(row)
    for images in training.values():
        rows += random.Random(seed).sample(images, per_class or len(images))
    with path.open("w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows([("path", "class", "split"), *rows])


def few(images, per_class=0, *, seeds=(1, 2, 3), fragments=20000):
    """Trains from scratch on `fragments`, and from learned weights in a tenth of the steps."""

    def dataset_of(bench, seed):
        name = f"few-{images.name}-{per_class or 'all'}-{seed}"
        images.unpack(bench)
        everything = bench.make(f"few-{images.name}.frag", images.cut(images.split))
        write_labels(everything, bench.folder / f"{name}.csv", per_class, seed)
        bench.make(f"{name}.frag", images.cut(f"--labels $PWD/{name}.csv"))
        return name

    def size_of(way, classes):
        """(epochs, fragments per epoch)"""
        total = fragments if way == "scratch" else fragments // 2 // 10  # batches are half as large
        count = min(2000, total, per_class * classes if images.whole and per_class else total)
        return total // count, count

    def scores(bench, name, way, seed):
        info = json.loads((bench.folder / f"{name}.frag/dataset.json").read_text())
        epochs, count = (1, 60) if bench.short else size_of(way, len(info["classes"]))
        title = f"{name}-{way}"
        run, training = f"{title}.safetensors", f"--count {count}"
        if way != "probe":
            run, training = title, f"{training} --epochs {epochs} {images.training}"
        if way == "scratch":
            training += f" --input {images.input}"
        else:
            training += f" --from $FRAG_PRETRAINED/{RESNET} --input 96"
        command = f"fragtrain {WAYS[way]} {name}.frag {training} --seed {seed} --threads 1 -o {{}}"
        bench.make(run, command)
        tested = 60 if bench.short else 1000
        test = f"fragtrain eval {run} {name}.frag --count {tested} --threads 1 --json"
        return bench.json(f"{title}-test", test)

    def row(bench):
        names = {seed: dataset_of(bench, seed) for seed in seeds}
        jobs = [(way, seed) for way in WAYS for seed in seeds]
        found = dict(zip(jobs, each(lambda job: scores(bench, names[job[1]], *job), jobs)))
        cells = [mean(found[way, seed]["accuracy"] for seed in seeds) for way in WAYS]
        return map(share, [*cells, mean(one["baseline"]["accuracy"] for one in found.values())])

    return row


KTH = Images("kth", "$FRAG_TEST_DATA/kth-tips-gray", "--recipe manifests/kth-tips-gray.toml")
SMEARS = Images(
    "smears",
    "$FRAG_TEST_DATA/blood-smears",
    "--recipe manifests/blood-smears.toml --channels gray --contrast stretch",
)
CIFAR_10 = Images(
    "cifar",
    "cifar-10/cifar-10",
    "--fit whole --channels rgb",
    split="--labels labels.csv",
    training="--augment mirror",
    input=32,
    whole=True,
    unpack=CIFAR,
)

# EfficientNet-Lite0 on all of CIFAR-10, in 2,000 steps.


def tuned_alone(bench):
    network = f"--from $FRAG_PRETRAINED/{LITE0} --input 128 --freeze 4"
    settings = "--optimizer adamw --lr 0.0003 --batch 24 --clip 1 --augment mirror"
    size = "--epochs 1 --count 48000 --seed 1 --threads 1"
    return bench.make("tuned", f"fragtrain fit {CIFAR(bench)} {network} {settings} {size} -o {{}}")


def tuned_by_nodes(bench):
    job = {"from": f"{bench.environment['FRAG_PRETRAINED']}/{LITE0}", "input": 128}
    job |= {"nodes": 6, "rounds": 100, "sample": {"count": 160, "seed": 1}}
    # Adam divides by the noise of gradients, so smaller batches need a higher rate.
    local = {"optimizer": "adamw", "learning_rate": 0.0006, "batch": 8, "clip": 1}
    job |= {"local": {**local, "freeze": 4, "augment": "mirror"}, "rule": {"name": "mean"}}
    simulated(bench, "tuned-nodes", CIFAR(bench), fleet="--workers 6", tested=100, **job)
    return bench.folder / "tuned-nodes.safetensors"


def on_all_test_images(train):
    def row(bench):
        weights = train(bench)
        test = f"fragtrain eval {weights.name} {CIFAR(bench)} --count 10000 --threads 1 --json"
        return [share(bench.json(f"{weights.stem}-test", test)["accuracy"])]

    return row


TABLES = {
    "few-images": (
        ["images", "small from scratch", "from weights", "last layer only", "baseline"],
        {
            "KTH-TIPS grey, 8 per class": few(KTH, 8),
            "KTH-TIPS grey, 32 per class": few(KTH, 32),
            "KTH-TIPS grey, all": few(KTH),
            "blood smears in grey, 4 per class": few(SMEARS, 4),
            "blood smears in grey, 8 per class": few(SMEARS, 8),
            "blood smears in grey, all": few(SMEARS),
            "CIFAR-10, 8 per class": few(CIFAR_10, 8, seeds=(1,)),
            "CIFAR-10, 32 per class": few(CIFAR_10, 32, seeds=(1,)),
            "CIFAR-10, all": few(CIFAR_10, seeds=(1,), fragments=200000),
        },
    ),
    "fine-tuning": (
        ["job", "accuracy"],
        {
            "one machine, batches of 24": on_all_test_images(tuned_alone),
            "6 nodes, batches of 8": on_all_test_images(tuned_by_nodes),
        },
    ),
}
