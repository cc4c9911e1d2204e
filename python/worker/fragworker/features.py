# SPDX-License-Identifier: Apache-2.0
"""A part of a job that computes features."""

from collections import defaultdict
from collections.abc import Iterable

import torch
from torch import Tensor

from .batches import Batch
from .network import Network

# Of the images that are computed at once. A processor is fastest if they stay in its cache.
PIXELS_ON_PROCESSOR = 4 * 224 * 224
PIXELS_ON_GPU = 16 * 224 * 224


def compute_features(network: Network, images: Iterable[Batch]) -> Tensor:
    """[images, features], in the order of the images. They may differ in size."""
    at_once = PIXELS_ON_PROCESSOR if network.device.type == "cpu" else PIXELS_ON_GPU
    waiting: dict[int, dict[int, Tensor]] = defaultdict(dict)  # by their edge and their number
    rows: dict[int, Tensor] = {}

    def compute(edge: int) -> None:
        inputs = waiting.pop(edge)
        with torch.no_grad():
            # A copy, since a view would keep all tokens of a transformer.
            features = network(torch.cat(list(inputs.values()))).to("cpu", copy=True)
        rows.update({number: features[row] for row, number in enumerate(inputs)})

    for number, image in enumerate(images):
        edge = image.levels.shape[1]
        waiting[edge][number] = image.normalised(network.calls)
        if len(waiting[edge]) * edge * edge >= at_once:
            compute(edge)
    for edge in list(waiting):
        compute(edge)
    return torch.stack([rows[number] for number in range(len(rows))])
