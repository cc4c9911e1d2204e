# SPDX-License-Identifier: Apache-2.0
"""Tiny tasks of every kind, which use all operators, optimizers and packages that real ones do."""

from collections.abc import Iterator
from typing import Any

import numpy as np
import torch

from . import optimisers
from .batches import Batch
from .features import compute_features
from .network import ANY_EDGE, FORMAT, Network
from .parcels import compute_parcels
from .training import DIVERGED_LOSS, Trainer
from .web import Json
from .weights import Weights, write_result

ROWS, EDGE, CLASSES, MEMORY = 2, 8, 4, 1 << 30
SHAPES = {"filters": (4, 1, 3, 3), "qkv": (12, 4), "down": (2, 4), "up": (12, 2), "head": (4, 4)}
# Each call also takes the result of the one before, as its first argument.
TO_PIXELS: list[list[Any]] = [
    ["conv2d", "@filters", None, [1, 1], [1, 1], [1, 1], 1],
    ["learning_batch_norm", "@scale", "@shift", "@mean", "@var", "@count", 0.1, 1e-5, "share"],
    ["batch_norm", "@scale", "@shift", "@mean", "@var", False, 0.1, 1e-5, True],
    ["max_pool2d", [2, 2]],
    ["doubled"],
]
TO_ROWS: list[list[Any]] = [
    *TO_PIXELS,
    *([name] for name in ("ones_like", "sqrt")),
    ["div.Tensor", "%5"],
    *([name, "%4"] for name in ("add.Tensor", "mul.Tensor", "sub.Tensor", "reshape_as")),
    *([name] for name in ("gelu", "silu", "hardswish", "hardsigmoid", "relu", "relu6")),
    *([name, 2] for name in ("mul.Scalar", "add.Scalar", "pow.Tensor_Scalar", "clamp_min")),
    ["upsample_bilinear2d", [10, 10], False],
    ["upsample_bicubic2d", [12, 12], False],
    ["_upsample_bicubic2d_aa", [6, 6], False],
    ["constant_pad_nd", [1, 1, 1, 1], 0],
    ["avg_pool2d", [2, 2]],
    ["adaptive_avg_pool2d", [2, 2]],
    ["row_dropout", 0.1],
    ["pixel_shuffle", 2],
    ["flatten.using_ints", 1],
    ["unflatten.int", 1, [4, 4]],
    ["layer_norm", [4], "@scale", "@shift", 1e-6],
    ["adapted_linear", "@qkv", None, "@down", "@up"],
    ["attention", 2],
    ["transpose.int", 1, 2],
    ["slice.Tensor", 2, 0, 2],
    ["cat", 2],
    ["unsqueeze", 3],
    ["permute", [0, 1, 3, 2]],
    ["map_maxima"],
    ["reshape", [-1, 4, 1]],
    ["mean.dim", [2]],
    ["dropout", 0.1, True],
    ["linear", "@head", None],
]
CALLS: Json = {"format": FORMAT, "input": {"bits": 8}, "unit": 1, "mean": [64], "deviation": [64]}
CALLS |= {"classes": CLASSES, "head": ["head"], "rates": dict.fromkeys(SHAPES, 1)}
CALLS["muon"] = {"fixed_norms": True, "decay": 1, "head": 1, "vectors": 1}
LOCAL: Json = {"batch": ROWS, "clip": 1, "momentum": 0.9, "state": "worker", "weight_decay": 0.1}
LOCAL |= {"learning_rate": 0.01, "label_smoothing": 0.1, "logit_adjustment": 1}


class _OneBatch:
    def __init__(self, batch: Batch) -> None:
        self._batch = batch
        self.outline: Json = {"classes": CLASSES, "usual_rows": ROWS, "fragments": ROWS}
        for key in "class_counts", "class_weights", "logit_shifts":
            self.outline[key] = [1] * CLASSES
        self.outline["batches"] = 1

    def __iter__(self) -> Iterator[Batch]:
        yield self._batch


def _chained(calls: list[list[Any]]) -> list[list[Any]]:
    inputs = ["x", *(f"%{number}" for number in range(len(calls) - 1))]
    return [
        [name, [x, x] if name == "cat" else x, *others]
        for x, (name, *others) in zip(inputs, calls, strict=True)
    ]


def _weights() -> Weights:
    draws = torch.Generator().manual_seed(1)
    tensors = {name: torch.randn(shape, generator=draws) / 3 for name, shape in SHAPES.items()}
    tensors |= {name: torch.ones(CLASSES) for name in ("scale", "shift", "mean", "var")}
    kinds = dict.fromkeys(tensors, "parameter") | {"count": "counter"}
    return Weights(bytearray(write_result(tensors | {"count": torch.tensor(0)}, kinds, {})))


def rehearse(device: torch.device) -> None:
    """Raises whatever a task would raise on this machine."""
    weights = _weights()
    levels = np.arange(ROWS * EDGE * EDGE, dtype=np.uint8).reshape(ROWS, EDGE, EDGE, 1)
    facts = {"epoch": 0, "seed": 1, "rate": 0.01, "labels": [0, 1]}

    def loaded(calls: list[list[Any]], edge: int, **keys: object) -> Network:
        network = Network(CALLS | {"lists": {edge: _chained(calls)}} | keys, device, MEMORY)
        network.load(weights)
        return network

    def train(network: Network, batch: Batch, **local: object) -> None:
        lease = {"task": "test", "accepted": "", "local": LOCAL | local}
        change, report = Trainer().train(lease, network, weights, _OneBatch(batch))
        write_result(change, weights.kinds, report)
        is_finite = all(one.isfinite().all() for one in change.values())
        if report["loss"] == DIVERGED_LOSS or not is_finite:
            raise ArithmeticError("a step of training gives numbers that are not finite")

    of_images = loaded(TO_ROWS, EDGE)
    for name in optimisers.NAMES:
        train(of_images, Batch(facts, levels), optimizer=name)
    compute_features(of_images, [Batch({}, levels[:1])])
    of_pixels = loaded(TO_PIXELS, ANY_EDGE, maps={"shrink": 2, "cell": 2, "described": ["%0"]})
    masks = (levels[..., 0] % CLASSES).astype(np.uint8)
    train(of_pixels, Batch(facts, levels, masks), optimizer="adamw", cutmix=1)
    box = [0, 0, 2 * EDGE, 2 * EDGE]
    entry = {"name": "", "image": box, "known": box, "tiles": [{"box": box, "block": 2 * EDGE}]}
    compute_parcels(of_pixels, [entry], [Batch({}, levels[:1])])
