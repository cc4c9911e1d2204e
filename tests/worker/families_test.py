# SPDX-License-Identifier: Apache-2.0
"""For every family of networks, the list of calls computes what the network itself does.

That is checked for its features, at another size of the input, and for its loss in training, with
dropout. Every operator of the worker must be needed. The argument is the program `probe`.
"""

import pip_workers  # noqa: F401, I001

import json
import subprocess
import sys
import tempfile
from pathlib import Path

import numpy as np
import torch
from fragworker.batches import Batch
from fragworker.network import Network
from fragworker.operators import OPERATORS
from fragworker.weights import Weights

CARD = {"classes": ["a", "b"], "channels": 1, "input": 64, "mean": [70], "std": [50]}
VIT = {"patch": 16, "width": 32, "depth": 3, "heads": 2, "hidden": 48, "epsilon": 1e-6}
VIT |= {"swiglu": False, "layer_scale": True, "registers": 0, "pooling": "class"}
WITH_ALL = {"swiglu": True, "registers": 4, "pooling": "class-mean", "positions": "antialiased"}
NAMES = "small fast tcnn2 vgg11_small mobilenet_v3_small efficientnet_lite0 convnext_tiny"
CARDS = [
    *({"model": name} for name in NAMES.split()),
    {"model": "inception_v3", "input": 139},
    {"model": "resnet18", "depths": [2, 4]},
    {"model": "vit", "transformer": VIT | WITH_ALL},
    {"model": "vit", "transformer": VIT | {"positions": "plain"}},
    {"model": "vit", "transformer": VIT | {"positions": "offset"}, "depths": [1, 3]},
]
# One pass rounds by a few 1e-6 in each of at most a hundred layers.
LIMIT = 1e-3


def computed(case, weights, seed):
    (edge,) = map(int, case["calls"]["lists"])
    network = Network(case["calls"], torch.device("cpu"), 1 << 32)
    network.load(weights)
    batch = Batch({}, np.array(case["levels"], np.uint8).reshape(-1, edge, edge, 1))
    torch.manual_seed(seed)
    return network(batch.normalised(case["calls"]))


def check(card, file):
    command = [sys.argv[1], "calls", json.dumps(CARD | card), "80", file]
    said = json.loads(subprocess.check_output(command))
    weights, training = Weights(bytearray(file.read_bytes())), said["training"]

    def error_of_loss(seed):
        logits = computed(training, weights, seed)
        loss = torch.nn.functional.cross_entropy(logits, torch.arange(6) % 2)
        return abs(loss.item() / training["answer"] - 1)

    features = torch.tensor(said["features"]["answer"])
    error = (computed(said["features"], weights, 0).flatten() - features).norm() / features.norm()
    errors = error.item(), error_of_loss(training["seed"])
    print(card["model"], *errors)
    assert all(one < LIMIT for one in errors)
    operators = {name for case in said.values() for name in case["calls"]["operators"]}
    if operators & {"dropout", "row_dropout"}:
        assert max(map(error_of_loss, (1, 2))) > LIMIT
    return operators


def main():
    torch.set_num_threads(1)
    with tempfile.TemporaryDirectory() as folder:
        used = set().union(*(check(card, Path(folder, "weights")) for card in CARDS))
    in_parity_test = {"adapted_linear", "pixel_shuffle", "upsample_bilinear2d"}
    in_predictions = {"doubled"}
    assert set(OPERATORS) - used == in_parity_test | in_predictions, set(OPERATORS) - used


if __name__ == "__main__":
    main()
