#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Training steps per second, compared with PyTorch's on tensors of the same shape.

    training_benchmark.py [MODEL...]      small, resnet18 (default: both)

Rows are measured in turn; a row is the median. Use the Python whose LibTorch the programs were
built with, because PyTorch's versions differ in speed. Both versions are printed.

FRAG_BIN_DIR  folder of the built programs (default: build/release/bin)
"""
import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

# Read when the library is loaded: threads that spin while waiting slow down other programs.
os.environ["OMP_WAIT_POLICY"] = "passive"

import torch
import torchvision
from torch import nn

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = Path(os.environ.get("FRAG_BIN_DIR", ROOT / "build/release/bin"))
BATCH, CLASSES, TURNS = 32, 3, 5


def small():
    return nn.Sequential(
        *(nn.Conv2d(1, 32, 3, padding=1), nn.MaxPool2d(2), nn.ReLU()),
        *(nn.Conv2d(32, 64, 3, padding=1), nn.MaxPool2d(2), nn.ReLU()),
        *(nn.Conv2d(64, 128, 3, padding=1), nn.ReLU()),
        *(nn.AdaptiveAvgPool2d(1), nn.Flatten(), nn.Linear(128, CLASSES)),
    )


def resnet18():
    network = torchvision.models.resnet18(num_classes=CLASSES)
    network.conv1 = nn.Conv2d(1, 64, 7, 2, 3, bias=False)
    return network


MODELS = {"small": (small, 64, 150), "resnet18": (resnet18, 224, 2)}  # pixels, batches per turn


class PyTorch:
    """Steps of SGD on one batch."""

    def __init__(self, model, compiled=False):
        build, size, self.batches = MODELS[model]
        channels_last = {"memory_format": torch.channels_last}
        network = build().to(**channels_last)
        self.optimizer = torch.optim.SGD(network.parameters(), lr=1e-3, momentum=0.9)
        self.network = torch.compile(network) if compiled else network
        self.images = torch.randn(BATCH, 1, size, size).contiguous(**channels_last)
        self.labels = torch.randint(CLASSES, (BATCH,))

    def step(self):
        self.optimizer.zero_grad()
        loss = nn.functional.cross_entropy(self.network(self.images), self.labels)
        loss.backward()
        self.optimizer.step()
        loss.item()  # as a log of the training needs

    def __call__(self):
        self.step()
        begin = time.perf_counter()
        for _ in range(self.batches):
            self.step()
        return BATCH * self.batches / (time.perf_counter() - begin)


class Ours:
    """The same steps of the programs: on one batch, and on fragments rendered on the fly."""

    def __init__(self, model, dataset):
        program = PROGRAMS / "training_benchmark"
        self.command = [program, dataset, model, str(MODELS[model][2])]

    def __call__(self):
        output = subprocess.run(self.command, check=True, capture_output=True, text=True).stdout
        in_memory, rendered, *_, self.version = output.split()
        return float(in_memory), float(rendered)


def compare(model, dataset):
    ours = Ours(model, dataset)
    peers = {"channels last": PyTorch(model)}
    if hasattr(torch, "compile"):
        peers["compiled"] = PyTorch(model, compiled=True)
    rates = []
    for _ in range(TURNS):
        rates.append([*ours(), *(peer() for peer in peers.values())])
    names = ["one batch", "rendered on the fly", *peers]
    versions = [f"fragtrain, LibTorch {ours.version}"] * 2 + [f"PyTorch {torch.__version__}"] * 2
    medians = [statistics.median(column) for column in zip(*rates)]
    for name, version, rate in zip(names, versions, medians):
        print(f"{model:9} {version}, {name}: {rate:.1f} images/s, {rate / medians[2]:.2f}")


def main():
    torch.set_num_threads(os.cpu_count())
    with tempfile.TemporaryDirectory() as folder:
        for command in (
            "synth images --size 2272x1704 --per-class 5",
            "cut images large --tile 256 --angles 0:355:5 --split 80/20",
        ):
            subprocess.run([PROGRAMS / "frag", *command.split()], cwd=folder, check=True,
                           stdout=subprocess.DEVNULL)  # fmt: skip
        for model in sys.argv[1:] or MODELS:
            compare(model, f"{folder}/large")


if __name__ == "__main__":
    main()
