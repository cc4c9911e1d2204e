# SPDX-License-Identifier: Apache-2.0
"""Evolution against random search, with the settings of manifests/evolve.toml."""

import csv
from collections.abc import Callable
from statistics import mean

from bench import Bench
from one_machine import fashion

SEEDS = range(1, 6)


def search(bench: Bench, method: str, seed: int) -> tuple[float, int, int]:
    """The test accuracy of the best run, the number of runs, and their epochs."""
    data, name = "fashion-val.frag", f"{method}-{seed}"
    bench.make(data, f"cp -r {fashion(bench)} {{}} && frag split {{}} --split 70/15/15")
    text = (bench.folder / "manifests/evolve.toml").read_text().replace("fashion.frag", data)
    text = text.replace("[evolve", f"[{method}").replace("seed = 1", f"seed = {seed}")
    bench.write(f"{name}.toml", text)
    some_diverge = "|| [ $? = 8 ]"
    folder = bench.make(name, f"fragtrain sweep {name}.toml -o {{}} --threads 1 {some_diverge}")
    runs = list(csv.DictReader((folder / "sweep.csv").read_text().splitlines()))
    test = f"fragtrain eval {name}/{runs[0]['run']}/best.safetensors {data} --count 10000"
    accuracy = bench.json(f"{name}-test", f"{test} --threads 1 --json")["accuracy"]
    return accuracy, len(runs), sum(int(run["trained_epochs"] or 1) for run in runs)


def row(method: str) -> Callable[[Bench], list[str]]:
    def cells(bench: Bench) -> list[str]:
        found = [search(bench, method, seed) for seed in SEEDS]
        accuracies, runs, epochs = zip(*found, strict=True)
        each = ", ".join(f"{one:.3f}" for one in accuracies)
        return [f"{mean(accuracies):.4f}", each, f"{mean(runs):.0f}", f"{mean(epochs):.0f}"]

    return cells


TABLES = {
    "searches": (
        ["search", "accuracy", "seeds", "runs", "epochs"],
        {"random": row("random"), "evolution": row("evolve")},
    )
}
