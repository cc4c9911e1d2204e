# SPDX-License-Identifier: Apache-2.0
"""A part of a prediction: regions for a network of pixels, or tiles for any other."""

from collections import defaultdict
from collections.abc import Iterable, Iterator

import numpy as np
import numpy.typing as npt
import torch
from torch import Tensor
from torch.nn import functional

from .batches import Batch
from .features import compute_features
from .network import Network
from .web import Json

Box = tuple[int, int, int, int]  # x, y, width, height
Classes = npt.NDArray[np.uint8]
Floats = npt.NDArray[np.float32]
CELLS_OF_EDGE, LEAST_CELLS, WHOLE_BLOCK = 8, 4, -1  # as in trainer/model/pixels/
FULL_DEPTH = 100  # as in libfrag/image/objects/watershed.h


def compute_parcels(
    network: Network, entries: list[Json], parcels: Iterable[Batch]
) -> tuple[dict[str, Tensor], int]:
    """Returns the blobs of the result, and the number of tiles."""
    blobs: dict[str, bytearray] = defaultdict(bytearray)
    for number, parcel in enumerate(parcels):
        entry = entries[number]
        answer = _map(network, entry, parcel) if "maps" in network.calls else _rows(network, parcel)
        for name, content in answer:
            blobs[f"{entry['name']}.{name}"] += content
    tiles = sum(entry.get("rows") or len(entry["tiles"]) for entry in entries)
    return {name: torch.frombuffer(one, dtype=torch.uint8) for name, one in blobs.items()}, tiles


def _rows(network: Network, parcel: Batch) -> Iterator[tuple[str, bytes]]:
    _, _, edge, channels = parcel.levels.shape
    tiles = (Batch({}, one) for one in parcel.levels.reshape(-1, 1, edge, edge, channels))
    yield "rows", compute_features(network, tiles).numpy().tobytes()


def _cells_under(box: Box, step: int) -> Box:
    x, y = box[0] // step, box[1] // step
    return x, y, (box[0] + box[2] - 1) // step + 1 - x, (box[1] + box[3] - 1) // step + 1 - y


def _map(network: Network, entry: Json, parcel: Batch) -> Iterator[tuple[str, bytes]]:
    """As MappedRegion in network_tiles.cc."""
    shrink, cell = network.calls["maps"]["shrink"], network.calls["maps"]["cell"]
    planes = []

    def describe(maps: Tensor) -> None:
        planes.append(functional.avg_pool2d(maps, maps.shape[2] * cell // parcel.levels.shape[1]))

    has_depths = network.calls["input"].get("depths")

    def answers_of(logits: Tensor) -> Tensor:
        of_classes = (logits[:, :-1] if has_depths else logits).contiguous().softmax(1)
        return torch.cat([of_classes, logits[:, -1:].sigmoid()], 1) if has_depths else of_classes

    with torch.no_grad():
        levels = parcel.normalised(network.calls)
        answers = answers_of(network(levels, describe=describe)).cpu()
        if network.calls["maps"].get("half_turn"):
            answers = (answers + answers_of(network(levels.flip(2, 3))).flip(2, 3).cpu()) / 2
    probabilities, depths = (answers[:, :-1], answers[:, -1:]) if has_depths else (answers, None)
    features = torch.cat(planes, 1)[0].cpu().numpy()
    image = _cells_under(entry["image"], cell * shrink)
    for tile in entry["tiles"]:
        x, y, width, height = tile["box"]
        box = x - entry["known"][0], y - entry["known"][1], width, height
        own = _enlarged(probabilities, box, shrink)
        classes = own.argmax(0).astype(np.uint8)
        runs = _runs(classes)
        yield "runs", runs
        if depths is not None:
            yield "depths", _runs(np.rint(FULL_DEPTH * _enlarged(depths, box, shrink)).astype("u1"))
        yield "tiles", np.array([*tile["box"], len(runs)], "<i8").tobytes()
        yield "sums", own.sum((1, 2), dtype=np.float64).tobytes()
        x, y, width, height = _cells_under(box, cell * shrink)
        block = max(1, tile["block"] // (cell * shrink))
        is_narrow = 2 * width < min(block, image[2]) or 2 * height < min(block, image[3])
        if tile["block"] and not is_narrow:
            for row in _blocks(features[:, y : y + height, x : x + width], classes, block):
                yield "blocks", row.astype("<f4").tobytes()


def _runs(numbers: Classes) -> bytes:
    flat = numbers.ravel()
    ends = np.append(np.flatnonzero(flat[1:] != flat[:-1]) + 1, flat.size)
    return bytes((ends << 8 | flat[ends - 1]).astype("<u4").tobytes())


def _enlarged(probabilities: Tensor, box: Box, shrink: int) -> Floats:
    x, y, width, height = _cells_under(box, shrink)
    left, top = max(0, x - 1), max(0, y - 1)
    part = probabilities[:, :, top : y + height + 1, left : x + width + 1]
    if shrink > 1:
        part = functional.interpolate(part, scale_factor=shrink, mode="bilinear")
    x, y = box[0] - left * shrink, box[1] - top * shrink
    own: Floats = part[0, :, y : y + box[3], x : x + box[2]].numpy()
    return own


def _blocks(features: Floats, classes: Classes, block: int) -> Iterator[Floats]:
    """As describe_blocks() in pixel_familiarity.cc."""

    def nearest(axis: int) -> npt.NDArray[np.int64]:
        count = features.shape[axis + 1]
        return np.asarray((2 * np.arange(count) + 1) * classes.shape[axis] // (2 * count))

    def stretches(edge: int) -> list[slice]:
        count = max(1, (edge + block // 2) // block)
        return [slice(i * edge // count, i * edge // count + edge // count) for i in range(count)]

    of_cells = classes[nearest(0)][:, nearest(1)]
    for rows in stretches(features.shape[1]):
        for columns in stretches(features.shape[2]):
            yield from _parts_of_block(features[:, rows, columns], of_cells[rows, columns])


def _parts_of_block(features: Floats, classes: Classes) -> Iterator[Floats]:
    """The whole block, and then for each class the cells that it does not fill alone."""
    rows, columns = (((np.arange(edge) + 1) * CELLS_OF_EDGE - 1) // edge for edge in classes.shape)
    cells, count = rows[:, None] * CELLS_OF_EDGE + columns, CELLS_OF_EDGE**2
    sizes = np.bincount(cells.ravel(), minlength=count)
    for number in (WHOLE_BLOCK, *map(int, np.unique(classes))):
        own = np.bincount(cells[classes.astype(int) == number], minlength=count)
        filled = (own == sizes) & (sizes > 0)
        if number != WHOLE_BLOCK and not filled.any():
            continue
        others = count - int(filled.sum())
        yield np.array([number, others if others >= LEAST_CELLS else 0], np.float32)
        if others >= LEAST_CELLS:
            counted = features[:, ~filled[cells]]
            if not counted.size:  # a block with fewer places than cells
                counted = np.zeros((len(features), 1), np.float32)
            yield np.stack([counted.mean(1), counted.std(1)], 1)
