# SPDX-License-Identifier: Apache-2.0
"""The network of pixels next to eager PyTorch 2 in training, and to ONNX Runtime in prediction.

    maps_benchmark.py IMAGE [--before PROGRAM MODEL]

IMAGE is a grey micrograph, and the programs are on PATH. Our training also renders and augments its
fragments, whereas PyTorch's gets them in memory. All are measured in turn; a row is the median.
"""

import argparse
import csv
import os
import statistics
import subprocess
import sys
import tempfile
import time
from functools import partial
from pathlib import Path

import numpy as np
import onnxruntime
import torch
from PIL import Image

sys.path.append(str(Path(__file__).resolve().parents[1] / "peers"))
from unet_torch import Unet, loss_of

BATCH, INPUT, STEPS, TURNS, EDGE = 6, 160, 10, 3, 2048


def run(*words):
    """Returns the processor time."""
    before = sum(os.times()[2:4])
    subprocess.run(list(map(str, words)), check=True, capture_output=True)
    return sum(os.times()[2:4]) - before


def our_step(threads):
    options = "--epochs", 2, "--count", BATCH * STEPS, "--threads", threads, "--precision", "full"
    run("fragtrain", "fit", "set.frag", "--model", "unet", *options, "-o", "model", "--force")
    *_, last = csv.DictReader(Path("model/history.csv").read_text().splitlines())
    return BATCH / float(last["images_per_second"])


def step_of_pytorch(threads):
    torch.set_num_threads(threads)
    network = Unet(1, 4).to(memory_format=torch.channels_last)
    optimizer = torch.optim.AdamW(network.parameters(), fused=True)
    images = torch.randn(BATCH, 1, INPUT, INPUT).contiguous(memory_format=torch.channels_last)
    labels, times = torch.randint(4, (BATCH, INPUT, INPUT)), []
    for _ in range(STEPS + 2):
        optimizer.zero_grad()
        loss_of(network(images), labels).backward()
        optimizer.step()
        times.append(time.perf_counter())
    return (times[-1] - times[1]) / STEPS


def our_map(program, model):
    """Seconds per megapixel, without the program's start."""
    predict = program, "predict", model, "--threads", 1, "--precision", "full"
    return (run(*predict, "large.png") - run(*predict, "tiny.png")) / EDGE**2 * 1e6


def map_of_onnx_runtime():
    """It is spared the margins between the tiles."""
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession("model.onnx", options)
    edge = session.get_inputs()[0].shape[3]
    tile = {"image": np.float32(Image.open("large.png"))[None, None, :edge, :edge].copy()}
    session.run(None, tile)
    begin = time.process_time()
    for _ in range(STEPS):
        session.run(None, tile)
    return (time.process_time() - begin) / STEPS / edge**2 * 1e6


def compare(title, ways):
    turns = [[way() for way in ways.values()] for _ in range(TURNS)]
    for i, name in enumerate(ways):
        seconds = statistics.median(turn[i] for turn in turns)
        ratio = statistics.median(turn[i] / turn[0] for turn in turns)
        print(f"{title}, {name}: {seconds:.3f} s, {ratio:.2f} times ours", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("image", type=Path)
    parser.add_argument("--before", nargs=2, type=os.path.abspath, help="of another release")
    options = parser.parse_args()
    large = np.pad(Image.open(options.image).convert("L"), (0, EDGE), "symmetric")[:EDGE, :EDGE]
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        files = {"large": large, "tiny": large[:8, :8], "set/image": large, "image": large // 64}
        os.mkdir("set")
        for name, pixels in files.items():
            Image.fromarray(pixels).save(f"{name}.png")
        masks = "--labels", "../{stem}.png", "--values", "a=0,b=1,c=2,d=3", "--min-share", 0.01
        run("frag", "cut", "set", "set.frag", *masks, "--tile", 64, "--split", "train")
        for n in 1, 2:
            peer = {f"PyTorch {torch.__version__}": partial(step_of_pytorch, n)}
            compare(f"a step on {n} threads", {"ours": partial(our_step, n)} | peer)
        run("fragtrain", "export", "model", "--to", "portable", "--bits", 8, "-o", "model.onnx")
        ways = {"ours": partial(our_map, "fragtrain", "model")}
        ways[f"ONNX Runtime {onnxruntime.__version__}"] = map_of_onnx_runtime
        if options.before:
            ways["before"] = partial(our_map, *options.before)
        compare("a megapixel", ways)


if __name__ == "__main__":
    main()
