# SPDX-License-Identifier: Apache-2.0
"""CIFAR-10 from random weights, by the jobs in manifests/cifar-10/, next to published figures."""

import hashlib
import re
import tomllib
from collections.abc import Callable
from pathlib import Path
from typing import Any

from bench import ROOT, Bench
from chart import line_chart

Job = dict[str, Any]

CHART = ROOT / "docs/pictures/cifar-10.svg"
VIEWS = 6
# Assumed for virtual time: images per second, and a line of 100 Mbit/s.
NODE = "--rate 600 --bandwidth 12500000"
SPLITS = "'(?P<split>[^/]+)/(?P<class>[^/]+)/'"


def dataset(bench: Bench) -> str:
    """Cuts the lossless images."""
    settings = f"--fit whole --channels rgb --labels {SPLITS}"
    bench.make("cifar-png.frag", f"frag cut $FRAG_TEST_DATA/cifar-10-png {{}} {settings}")
    return "cifar-png.frag"


def example(name: str) -> str:
    return f"manifests/{name}.toml" if "/" in name else f"manifests/cifar-10/{name}.toml"


def stem_of(name: str) -> str:
    """Names what an example job makes, so that a job with other settings runs again."""
    settings = repr(tomllib.loads((ROOT / example(name)).read_text()))
    return f"{name.replace('/', '-')}-{hashlib.sha256(settings.encode()).hexdigest()[:8]}"


def job_file(bench: Bench, name: str) -> str:
    """Returns the path of an example job, or for a short bench that of a tiny copy."""
    path = example(name)
    if not bench.short:
        return path
    text = (bench.folder / path).read_text()
    for key, value in {"rounds": 2, "steps": 1, "batch": 10, "count": 10, "nodes": 2}.items():
        text = re.sub(rf"^{key} = \d\d+", f"{key} = {value}", text, flags=re.M)
    bench.write(Path(path).name, text)
    return Path(path).name


def simulated(bench: Bench, name: str) -> Job:
    """Trains the job on one thread, and returns what `fragtrain simulate --json` says."""
    command = f"fragtrain simulate {job_file(bench, name)} --data {dataset(bench)} {NODE}"
    stem = stem_of(name)
    job: Job = bench.json(stem, f"{command} --threads 1 --json --weights {stem}.safetensors")[0]
    return job


def with_real_workers(bench: Bench, name: str) -> Job:
    """The same with processes, of which one is slow and one is killed."""
    script = Path(__file__).with_name("unsteady_workers.sh")
    stem = stem_of(name)
    files = f"{job_file(bench, name)} {dataset(bench)} {stem}.safetensors"
    history = bench.json(stem, f"bash {script} {files}")["history"]
    return {key: sum(one[key] for one in history) for key in ("taken", "received")}


def images_of_task(bench: Bench, name: str) -> int:
    job = tomllib.loads((bench.folder / job_file(bench, name)).read_text())
    if "steps" in job["local"]:
        return int(job["local"]["steps"] * job["local"]["batch"])
    if "count" in job["sample"]:
        return int(job["sample"]["count"])
    splits = bench.json("cifar-png", f"frag info {dataset(bench)} --json")["splits"]
    return sum(int(one["fragments"]) for one in splits["train"].values())


def row(
    name: str, published: str = "-", train: Callable[[Bench, str], Job] = simulated
) -> Callable[[Bench], list[str]]:
    def cells(bench: Bench) -> list[str]:
        job, stem = train(bench, name), stem_of(name)
        count = 20 if bench.short else 10000
        test = f"fragtrain eval {stem}.safetensors {dataset(bench)} --count {count} --views {VIEWS}"
        accuracy = bench.json(f"{stem}-test", f"{test} --threads 1 --json")["accuracy"]
        images = job["taken"] * images_of_task(bench, name)
        per_result = f"{job['received'] / job['taken'] / 1000:,.1f} kB"
        return [published, f"{accuracy:.4f}", f"{images:,}", per_result, f"`{name}.toml`"]

    return cells


def chart(bench: Bench) -> str:
    """Accuracy over virtual time, as SVG."""
    names = {"50 nodes": "fifty-nodes", "6 nodes": "asynchronous", "one machine": "one-machine"}
    lines = {}
    for title, name in names.items():
        job = simulated(bench, name)
        measured = [one for one in job["measurements"] if one["round"] > 0]
        lines[title] = [
            (job["round_ends"][one["round"] - 1] / 60, one["accuracy"]) for one in measured
        ]
    return line_chart(lines, across="minutes", up="accuracy")


TABLES = {
    "cifar": (
        ["job", "published", "ours", "images trained", "one result", "file"],
        {
            "one machine": row("one-machine"),
            "6 nodes, asynchronous": row("asynchronous", "0.939"),
            "6 nodes, compressed": row("compressed", "0.926"),
            "8 real workers": row("eight-workers", train=with_real_workers),
            "50 nodes, even classes": row("fifty-nodes", "0.862"),
            "50 nodes, uneven classes": row("fifty-uneven", "0.852"),
        },
    )
}
