# SPDX-License-Identifier: Apache-2.0
"""Tables of networks that one machine trains. A row is a function of the bench."""
from pathlib import Path

from figures import of_folds, of_split

COLUMNS = [
    "images", "split", "fragments", "votes", "baseline: fragments", "baseline: votes", "chance",
    "tested on", "epochs",
]  # fmt: skip
THREADS = 2  # a fixed setting, because the number of threads changes rounding
# Chosen for all tables on images held out of Fashion-MNIST's train split.
TRAINING = "--model small --optimizer nesterov --lr 0.1 --batch 64"
# Without clipping, training on blood smears in colour diverges.
TEXTURES = "--clip 1"
GREY = "--channels gray --contrast stretch"
LEARNED = "--from $FRAG_PRETRAINED/resnet18.a1_in1k --input 96 --batch 64"


def trained(bench, dataset, split, *, options, epochs, count, tested, folds=0, network=TRAINING):
    """Trains a network, or one per fold, and returns its cells without the first one."""
    if bench.short:
        epochs, count, tested = 1, 60, 60
    run = f"{Path(dataset).stem}-run"
    size = f"--epochs {epochs} --count {count} --seed 1 --threads {THREADS}"
    parts = f"--folds {folds} " if folds else ""
    bench.make(run, f"fragtrain fit {dataset} {network} {options} {parts}{size} -o {{}}")
    test = f"{dataset} --count {tested} --threads {THREADS} --json"
    if not folds:
        bench.json(run, f"fragtrain eval {run} {test}")
        figures = of_split(bench.folder / f"{run}.json")
    else:
        names = [f"{run}-fold{k}" for k in range(folds)]
        for k, name in enumerate(names):
            weights = f"fragtrain eval {run}/fold{k}"
            bench.json(name, f"{weights} {test} --split fold{k} --predictions {name}.csv")
        figures = of_folds([bench.folder / name for name in names])
    return [split, *figures, f"{epochs} of {count:,}"]


def fashion(bench):
    """Cuts Fashion-MNIST."""
    recipe = "--recipe manifests/fashion-mnist.toml"
    bench.make("fashion.frag", f"frag cut $FRAG_FASHION_MNIST {{}} {recipe}")
    return "fashion.frag"


def fashion_mnist(bench):
    options, size = "--input 28 --augment none", {"epochs": 10, "count": 60000, "tested": 10000}
    return trained(bench, fashion(bench), "published", options=options, **size)


def kth_tips(recipe, groups):
    def row(bench):
        settings = f'--recipe manifests/{recipe}.toml --split "3 folds"'
        dataset = recipe + ".frag"
        bench.make(dataset, f"frag cut $FRAG_TEST_DATA/kth-tips-gray {{}} {settings}")
        size = {"epochs": 10, "count": 2000, "tested": 2000, "folds": 3}
        return trained(bench, dataset, groups + ", 3 folds", options=TEXTURES, **size)

    return row


def blood_smears(dataset, options="", **training):
    def row(bench):
        settings = f'--recipe manifests/blood-smears.toml --split "5 folds" {options}'
        bench.make(dataset, f"frag cut $FRAG_TEST_DATA/blood-smears {{}} {settings}")
        size = {"epochs": 6, "count": 1000, "tested": 1000, "folds": 5, **training}
        return trained(bench, dataset, "by image, 5 folds", options=TEXTURES, **size)

    return row


def synth(bench):
    bench.make("synth", "frag synth {} --size 1136x852 --per-class 12")
    settings = '--tile 128 --angles 0:345:15 --split "50/50"'
    bench.make("synth.frag", f"frag cut synth {{}} {settings}")
    size = {"epochs": 8, "count": 2000, "tested": 2000}
    return trained(bench, "synth.frag", "by image, 50/50", options=TEXTURES, **size)


TABLES = {
    "fashion-mnist": (COLUMNS, {"Fashion-MNIST, 10 classes": fashion_mnist}),
    "kth-tips": (
        COLUMNS,
        {
            "KTH-TIPS grey, by distance": kth_tips("kth-tips-gray", "by distance"),
            "KTH-TIPS grey, by pose": kth_tips("kth-tips-gray-by-pose", "by pose"),
            "KTH-TIPS grey, by image": kth_tips("kth-tips-gray-random", "by image (leaks)"),
        },
    ),
    "blood-smears": (
        COLUMNS,
        {
            "blood smears in colour, 4 classes": blood_smears("smears.frag"),
            "blood smears in grey, 4 classes": blood_smears("smears-gray.frag", GREY),
            "blood smears in grey, from weights": blood_smears(
                "smears-learned.frag", GREY, network=LEARNED, epochs=1, count=600
            ),
        },
    ),
    "synth": (COLUMNS, {"frag synth, 3 classes": synth}),
}
