# SPDX-License-Identifier: Apache-2.0
"""The models `small` and `fast` on micrographs, from random weights and in about equal time."""

import json
from collections.abc import Callable

from bench import Bench
from figures import accuracy, difference, share
from one_machine import TEXTURES, TRAINING

FOLDS, EPOCHS = 3, 6
# Options, and fragments per epoch.
NETWORKS = {"small": (f"{TRAINING} {TEXTURES}", 2000), "fast": ("--model fast", 1300)}
RECIPE = "--tile 96 --overlap 0.5 --angles 0:345:15 --fit cover --channels gray"


def cells_of(bench: Bench, dataset: str, model: str) -> list[str]:
    """Accuracy over the folds, and processor time per network."""
    options, count = NETWORKS[model]
    run = f"{dataset}-{model}"
    size = f"--folds {FOLDS} --epochs {EPOCHS} --count {count} --seed 1 --threads 1"
    fit = f"fragtrain fit {dataset}.frag {options} {size} -o {{}} 2>&1"
    bench.make(run, f"TIMEFORMAT='[%U, %S]'; {{ time {fit}; }} 2> {run}-seconds.json")
    scores = []
    for k in range(FOLDS):
        test = f"fragtrain eval {run}/fold{k} {dataset}.frag --split fold{k} --count 1000"
        scores.append(
            bench.json(f"{run}{k}", f"{test} --threads 1 --json --predictions {run}{k}.csv")
        )
    seconds = sum(json.loads((bench.folder / f"{run}-seconds.json").read_text())) / FOLDS
    return [share(accuracy(scores)), f"{seconds:.0f} s"]


def compared(images: str, recipe: str) -> Callable[[Bench], list[str]]:
    def row(bench: Bench) -> list[str]:
        dataset = f"equal-{images}"
        cut = f"frag cut $FRAG_TEST_DATA/{images} {{}} {recipe} --split '{FOLDS} folds'"
        bench.make(f"{dataset}.frag", cut)
        cells = [cell for model in NETWORKS for cell in cells_of(bench, dataset, model)]
        pairs = [
            [bench.folder / f"{dataset}-{model}{k}.csv" for model in ("fast", "small")]
            for k in range(FOLDS)
        ]
        return [*cells, difference(pairs)]

    return row


TABLES = {
    "equal-time": (
        ["images", "`small`", "time", "`fast`", "time", "`fast` less `small`"],
        {
            "KTH-TIPS grey": compared("kth-tips-gray", "--recipe manifests/kth-tips-gray.toml"),
            "pollen": compared("pollen", RECIPE),
        },
    )
}
