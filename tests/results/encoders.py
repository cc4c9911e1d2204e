# SPDX-License-Identifier: Apache-2.0
"""Compares encoders at several input sizes, for docs/trainers/encoders.md.

Each whole image is resized as `auto` resizes it, and gives the features of the usual depths. Ridge
regression learns from 20 draws of each task. Needs the Python package, Pillow and scikit-learn.
"""

import argparse
import os
import resource
from pathlib import Path
from statistics import mean

import numpy as np
from auto_images import Pools, Sets
from PIL import Image
from sklearn import linear_model, pipeline, preprocessing

import libfrag

# With the precision that `auto` chooses for them on a processor without bfloat16.
ENCODERS = {
    "facebook/dinov2-small": "int8",
    "facebook/dinov2-base": "int8",
    "facebook/dinov2-with-registers-small": "int8",
    "timm/convnext_tiny.fb_in22k": "full",
    "timm/resnet34.a1_in1k": "full",
    "timm/mobilenetv3_large_100.ra_in1k": "full",
}
TASKS = "pollen", "herlev", "plankton", "cifar"
INPUTS = 224, 168, 112, 84, 56
# An input is sound if no task loses more accuracy than this, at that size or at a larger one.
MOST_LOSS = 0.1


def resized(files: list[Path], edge: int, work: Path) -> Path:
    """A dataset whose fragments are these files, in their order."""
    images, dataset = work / f"{edge}", work / f"{edge}.frag"
    if not dataset.exists():
        (images / "all").mkdir(parents=True, exist_ok=True)
        for number, file in enumerate(files):
            image = Image.open(file).convert("RGB").resize((edge, edge), Image.Resampling.BICUBIC)
            image.save(images / f"all/{number:05}.png", compress_level=1)
        libfrag.cut(images, dataset, fit="whole", channels="rgb", split="train")
    return dataset


def accuracy(pools: Pools, features: dict[Path, np.ndarray], seed: int) -> float:
    train, test = (
        (
            np.array([features[file] for files in classes.values() for file in files]),
            [name for name, files in classes.items() for _ in files],
        )
        for classes in pools.draw(seed)
    )
    ridge = linear_model.RidgeClassifier(alpha=0.1 * train[0].shape[1])
    head = pipeline.make_pipeline(preprocessing.StandardScaler(), ridge)
    return float(head.fit(*train).score(*test))


def compare(encoder: str, tasks: list[Pools], work: Path) -> None:
    classes = [some for pools in tasks for some in (pools.train, pools.test or {})]
    files = [file for some in classes for files in some.values() for file in files]
    rows = {}
    for edge in INPUTS:
        dataset = resized(files, edge, work)
        before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
        options = {"input": edge, "depths": "usual", "precision": ENCODERS[encoder], "threads": 1}
        kept = libfrag.embed(dataset, encoder, folder=work / "features", **options)
        seconds = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before
        features = dict(zip(files, kept[kept.ids()], strict=True))
        rows[edge] = [mean(accuracy(one, features, seed) for seed in range(20)) for one in tasks]
        cells = ", ".join(f"{task} {one:.3f}" for task, one in zip(TASKS, rows[edge], strict=True))
        print(f"{encoder}, {edge} px: {cells}; {1000 * seconds / len(files):.0f} ms", flush=True)
    poor = [edge for edge in INPUTS if max(np.subtract(rows[INPUTS[0]], rows[edge])) > MOST_LOSS]
    sound = min(edge for edge in INPUTS if edge > max(poor, default=0))
    print(f"{encoder}: the smallest sound input is {sound} px", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--encoders", nargs="+", choices=ENCODERS, default=list(ENCODERS))
    parser.add_argument("--work", type=Path, required=True, help="new, if the times should count")
    options = parser.parse_args()
    options.work.mkdir(exist_ok=True)
    tasks = Sets(Path(os.environ.get("FRAG_TEST_DATA", "../shared/data")), options.work).tasks()
    for encoder in options.encoders:
        compare(encoder, [tasks[name] for name in TASKS], options.work)


if __name__ == "__main__":
    main()
