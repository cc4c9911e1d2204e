#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures whether the answers of `fragtrain auto` know their limits. Needs DINOv2-S and Pillow.

Each draw learns from two thirds of a pool of images. `eval` tests it on the others, because it
keeps features and `predict` does not.
"""

import argparse
import csv
import json
import os
import re
from collections import Counter
from pathlib import Path
from typing import Any

from auto import run
from auto_images import Sets, link, shuffled

Classes = dict[str, list[Path]]
DRAWS = {"pollen": 7, "Herlev": 7, "white cells": 6, "smears": 6}


def fragtrain(*words: object) -> dict[str, Any]:
    return dict(json.loads(run("fragtrain", *words, "--json", "--threads", 1)))


def herlev(sets: Sets, per_class: int) -> Classes:
    """At most one cell of a field, so that new images are of new fields."""
    cells = shuffled([file for files in sets.by_class("herlev").values() for file in files], 1)
    classes: Classes = {}
    for file in {file.name.split("-")[0]: file for file in cells}.values():
        classes.setdefault(file.parent.name, []).append(file)
    return {name: files[:per_class] for name, files in classes.items()}


def measure_draw(pool: Classes, seed: int, folder: Path) -> Counter[str]:
    mixed = {name: shuffled(files, seed) for name, files in pool.items()}
    train = link({name: some[len(some) // 3 :] for name, some in mixed.items()}, folder / "train")
    test = link({name: some[: len(some) // 3] for name, some in mixed.items()}, folder / "test")
    model, dataset, table = folder / "model", folder / "test.frag", folder / "test.csv"
    verdict = fragtrain("auto", train, "-o", model)["verdict"]
    run("frag", "cut", test, dataset, "--tile", "auto", "--angles", 0, "--split", "test")
    said = fragtrain("eval", model, dataset, "--predictions", table)
    unlike = re.search(r"(\d+) of \d+ images do not look", str(said["notes"] + said["warnings"]))
    rows = list(csv.DictReader(table.read_text().splitlines()))
    least = verdict["answerable"]["least_probability"]
    sure = [row for row in rows if least and float(row["p_" + row["predicted"]]) >= least]
    return Counter(
        trained=verdict["items"],
        new=len(rows),
        right=sum(row["class"] == row["predicted"] for row in rows),
        unfamiliar=int(unlike[1]) if unlike else 0,
        sure=len(sure),
        sure_and_right=sum(row["class"] == row["predicted"] for row in sure),
    )


def try_batch(model: Path, name: str, classes: Classes, count: int) -> None:
    files = shuffled([file for some in classes.values() for file in some], 1)[:count]
    said = fragtrain("predict", model, *files)
    unlike = sum(one["unfamiliar"] > 1 for one in said["images"])
    holds = "does not hold" if said["unfamiliar_batch"] else "holds"
    print(f"  on {name}: {unlike} of {len(files)} unfamiliar; the verdict {holds}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--work", type=Path, required=True, help="a new folder")
    parser.add_argument("--per-class", type=int, default=21, help="images in a pool")
    parser.add_argument("--batch", type=int, default=15, help="images of each other set")
    options = parser.parse_args()
    options.work.mkdir()
    sets = Sets(Path(os.environ.get("FRAG_TEST_DATA", "../shared/data")), options.work)
    micrographs = {
        "pollen": sets.some("pollen", options.per_class),
        "Herlev": herlev(sets, options.per_class),
        "smears": sets.some("blood-smears", options.per_class),
    }
    foreign = micrographs | {
        "textures": sets.by_class("kth-tips-gray"),
        "photographs": sets.by_class("tiny-imagenet-20/val"),
    }
    pools = micrographs | {"white cells": sets.some("white-cells/lab1", options.per_class)}
    for name, draws in DRAWS.items():
        total: Counter[str] = Counter()
        for seed in range(draws):
            total.update(measure_draw(pools[name], seed, options.work / f"{name}-{seed}"))
        print(f"{name}, sums of {draws} draws: {dict(total)}", flush=True)
        batches = {other: classes for other, classes in foreign.items() if other != name}
        if name not in micrographs:
            batches = {
                "lab1": Sets(options.work, options.work).by_class(f"{name}-0/test"),
                "lab2": sets.by_class("white-cells/lab2"),
            }
        for other, classes in batches.items():
            try_batch(options.work / f"{name}-0/model", other, classes, options.batch)


if __name__ == "__main__":
    main()
