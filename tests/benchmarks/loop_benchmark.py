#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The whole loop of a training on one core, compared with PyTorch's.

    loop_benchmark.py [MODEL...]      fast, resnet18_small (default: both)

Both train on colour images of 32x32 pixels, which they shift and mirror: `fast` with muon in
batches of 250, `resnet18_small` with SGD in batches of 128. `fragtrain fit` reads them with its
loader; PyTorch has them in one tensor, and computes in channels-last order. Rows are measured in
turn; a row is the median, without a first epoch. bfloat16 is measured if the processor has it.

FRAG_BIN_DIR  folder of the built programs (default: build/release/bin)
"""

import csv
import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = Path(os.environ.get("FRAG_BIN_DIR", ROOT / "build/release/bin"))
sys.path.insert(0, str(ROOT / "tests/probe"))
sys.dont_write_bytecode = True
os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})

import torch  # noqa: E402
import torchvision  # noqa: E402
from fast_network import Fast, Muon  # noqa: E402
from torch import nn  # noqa: E402

CLASSES, TURNS, STEPS = 2, 3, 2
BATCHES = {"fast": 250, "resnet18_small": 128}


def network_and_optimizer(model):
    if model == "fast":
        network = Fast(3, CLASSES).to(memory_format=torch.channels_last)
        return network, Muon(network.parameters(), 0.24, 0.6, fixed_norms=True)
    network = torchvision.models.resnet18(num_classes=CLASSES)
    network.conv1, network.maxpool = nn.Conv2d(3, 64, 3, padding=1, bias=False), nn.Identity()
    network.to(memory_format=torch.channels_last)
    return network, torch.optim.SGD(network.parameters(), 0.0125, 0.9, weight_decay=1e-4)


class PyTorch:
    def __init__(self, model, images, precision, compiled):
        network, self.optimizer = network_and_optimizer(model)
        self.network = torch.compile(network) if compiled else network
        self.batch, self.mixed = BATCHES[model], precision == "mixed"
        self.padded = nn.functional.pad(images / 64.0 - 2, [2] * 4, "reflect")
        self.step()

    def step(self):
        chosen = torch.randint(len(self.padded), (self.batch,))
        top, left = torch.randint(5, (2,)).tolist()
        images = self.padded[chosen, :, top : top + 32, left : left + 32].flip(3)
        with torch.autocast("cpu", torch.bfloat16, self.mixed):
            logits = self.network(images.contiguous(memory_format=torch.channels_last))
        loss = nn.functional.cross_entropy(logits.float(), chosen % CLASSES)
        self.optimizer.zero_grad()
        loss.backward()
        self.optimizer.step()
        loss.item()  # as a log of the training needs

    def __call__(self):
        began = time.perf_counter()
        for _ in range(STEPS):
            self.step()
        return self.batch * STEPS / (time.perf_counter() - began)


def run(folder, line):
    program, *words = line.split()
    subprocess.run([PROGRAMS / program, *words], cwd=folder, check=True, stdout=subprocess.DEVNULL)


def ours(model, folder, precision):
    size = f"--batch {BATCHES[model]} --count {BATCHES[model] * STEPS} --epochs 2"
    settings = f"--model {model} --augment alternate,shift --precision {precision} --threads 1"
    run(folder, f"fragtrain fit images.frag {settings} {size} -o run --force")
    with (folder / "run/history.csv").open() as history:
        return float(list(csv.DictReader(history))[-1]["images_per_second"])


def compare(model, folder, images, precision):
    rows = {
        f"PyTorch {torch.__version__}, eager": PyTorch(model, images, precision, compiled=False),
        f"PyTorch {torch.__version__}, compiled": PyTorch(model, images, precision, compiled=True),
        "fragtrain fit": lambda: ours(model, folder, precision),
    }
    turns = [[row() for row in rows.values()] for _ in range(TURNS)]
    rates = [statistics.median(column) for column in zip(*turns, strict=True)]
    for name, rate in zip(rows, rates, strict=True):
        print(f"{model}, {precision}, {name}: {rate:.1f} images/s, {rate / rates[0]:.2f}")


def main():
    torch.set_num_threads(1)
    torch.manual_seed(1)
    images = torch.randint(256, (max(BATCHES.values()) * STEPS, 3, 32, 32), dtype=torch.uint8)
    precisions = ["full"]
    if "avx512_bf16" in Path("/proc/cpuinfo").read_text():
        precisions.append("mixed")
    else:
        print("bfloat16 is not measured, because this processor lacks it")
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for i, image in enumerate(images):
            path = folder / f"images/{i % CLASSES}/{i}.png"
            path.parent.mkdir(parents=True, exist_ok=True)
            torchvision.transforms.functional.to_pil_image(image).save(path)
        run(folder, "frag cut images images.frag --fit whole --channels rgb --split train")
        for model in sys.argv[1:] or BATCHES:
            for precision in precisions:
                compare(model, folder, images, precision)


if __name__ == "__main__":
    main()
