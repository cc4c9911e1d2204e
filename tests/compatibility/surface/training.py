# SPDX-License-Identifier: Apache-2.0
"""Uses the commands of fragtrain that need no aggregator, and the keys of fit.toml and sweeps.

Loading LibTorch takes most of the time, so each run shows as much as it can.
"""

import json
from pathlib import Path

SMALL = {"model": "mlp", "input": 4, "epochs": 1, "count": 8, "threads": 1}
FIT = {
    "split": "train",
    "batch": 4,
    "augment": "turns",
    "seed": 1,
    "optimizer": "sgd",
    "learning_rate": 0.01,
    "momentum": 0.9,
    "weight_decay": 0.001,
    "clip": 1,
    "schedule": "step",
    "warmup": "5%",
    "step_every": 1,
    "step_factor": 0.5,
    "ema": 0.9,
    "patience": 2,
    "watch": "loss",
    "label_smoothing": 0.1,
    "mixup": 0.2,
    "cutmix": 0.2,
    "class_weights": "balanced",
    "checkpoint_every": 100,
    "precision": "full",
    "device": "cpu",
}
# A sweep checks each of its runs as fit does, and so shows all these choices at once.
CHOICES = {
    "grid.optimizer": ["sgd", "nesterov", "adam", "adamw", "adagrad"],
    "grid.schedule": ["constant", "cosine", "step"],
    "grid.precision": ["full", "mixed"],
    "grid.class_weights": ["none", "balanced", "1,2"],
    "grid.augment": ["none", "mirror,turns,rotate,light:0.3,blur,noise"],
}
CHOICES_OF_0_3_0 = {
    "grid.optimizer": ["muon"],
    "grid.schedule": ["linear"],
    "grid.precision": ["auto"],
    "grid.augment": ["shift,alternate"],
}
CHOICES_OF_0_4_0 = {"grid.balance": ["class", "none"]}
CHOICES_OF_0_5_0 = {"grid.augment": ["stain", "stain:0.05"]}
FIT_OF_0_4_0 = {
    "balance": "none",
    "repeats": True,
    "logit_adjustment": 1,
    "pad": True,
    "head_rate": 2,
}
EVOLUTION = {"evolve.runs": 3, "evolve.choices.input.integers": [2, 8]}
RANGES = {
    "random.seed": 1,
    "random.choices.clip.uniform": [0.5, 1],
    "random.choices.weight_decay.log_uniform": [0.001, 0.1],
    "random.choices.batch.integers": [2, 4],
}
ON_TEST = "--count 4 --threads 1"


def fit(seen):
    line = "fragtrain fit --config keys.toml --force"
    seen.file_keys("fit.toml", line, SMALL | {"dataset": ["gels.frag"], "output": "run"}, FIT)
    seen.file("fragtrain fit history.csv", "run/history.csv")
    seen.file("fragtrain fit run.json", "run/run.json")
    transfer = {"lr": 0.01, "from": "run", "freeze": 1, "layer_decay": 0.5}
    transfer |= {"augment": "colour,erase", "watch": "accuracy"}
    line = "fragtrain fit DATASET=folds.frag --config keys.toml -o folds --force"
    seen.file_keys("fit.toml", line, SMALL | {"folds": 2}, transfer, named={"augment", "watch"})
    seen.file("fragtrain fit folds.json", "folds/folds.json")
    seen.run("frag cut IMAGES=images DATASET=whole.frag --fit whole --split 50/25/25")
    line = "fragtrain fit DATASET=whole.frag --config keys.toml -o uneven --force"
    seen.file_keys("fit.toml", line, SMALL, FIT_OF_0_4_0, named={"balance"})


def sweeps(seen):
    line = "fragtrain sweep FILE=keys.toml -o sweep --retry-failed --json"
    common = SMALL | {"dataset": ["gels.frag"]}
    seen.file_keys("sweep", line, common | {"random.runs": 1, "random.choices.lr": [0.01]}, RANGES)
    seen.file("fragtrain sweep sweep.csv", "sweep/sweep.csv")
    line = "fragtrain sweep FILE=keys.toml -o grid --dry-run --json"
    for choices in CHOICES, CHOICES_OF_0_3_0, CHOICES_OF_0_4_0 | CHOICES_OF_0_5_0:
        needed = common | {"grid.seed": [1]}
        seen.file_keys("sweep", line, needed, choices, named=choices, name="--dry-run")


def evolution(seen):
    """With one epoch, no run is stopped early."""
    line = "fragtrain sweep FILE=keys.toml -o evolved --json"
    needed = SMALL | {"dataset": ["gels.frag"]} | EVOLUTION
    del needed["input"]
    keys = {"evolve.population": 3, "evolve.seed": 1}
    seen.file_keys("sweep", line, needed, keys, name="that evolves")
    seen.file("fragtrain sweep that evolves sweep.csv", "evolved/sweep.csv")


def use(seen):
    seen.choices(
        f"fragtrain eval WEIGHTS=run DATASET=gels.frag {ON_TEST} --predictions eval.csv --json",
        {"--balance": "class none", "--views": "1 2 8 6", "--precision": "full auto"},
    )
    seen.file("fragtrain eval --predictions", "eval.csv")
    seen.choices(
        "fragtrain predict WEIGHTS=run IMAGES=mixed/a IMAGES=gels.frag --threads 1 --angles 0 "
        "-o images.csv --fragments fragments.csv --map maps --json",
        {
            "--views": "1 2 8 6",
            "--precision": "full auto",
            "--map-form": "png ome-tiff",
            "--geojson outlines --geojson-form": "regions tiles",
        },
        statuses=(8,),
    )
    seen.file("fragtrain predict -o", "images.csv")
    seen.file("fragtrain predict --fragments", "fragments.csv")
    for path in Path("outlines").rglob("*.geojson"):
        seen.file("fragtrain predict --geojson", str(path))
    seen.choices(
        "fragtrain export WEIGHTS=run -o exported",
        {"--to": "torchscript onnx safetensors"},
    )
    seen.run(f"fragtrain report WEIGHTS=run DATASET=gels.frag {ON_TEST} -o run.html")
    seen.run(f"fragtrain probe DATASET=gels.frag --from run {ON_TEST} -o probe.safetensors")


def models(seen):
    for model in json.loads(seen.run("fragtrain models --json")):
        seen.add(f"model {model['name']}")
    seen.run("fragtrain doctor")


STEPS = [fit, sweeps, evolution, use, models]
