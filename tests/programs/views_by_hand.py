# SPDX-License-Identifier: Apache-2.0
"""A second implementation of the views of an 8-bit image, for the file of `export --to onnx`.

If the card's recipe crops, scales or corrects the contrast, do that first.
"""

import json
import math

import cv2
import numpy
from PIL import Image


def corners(height, width, tile, central):
    if central:
        ys, xs = (range(size % tile // 2, size - tile + 1, tile) for size in (height, width))
        return [(y, x) for y in ys for x in xs]
    rests = height - tile, width - tile
    steps = [rest // n if (n := math.ceil(rest / tile - 0.1)) else tile for rest in rests]
    stride = max(min(steps), (tile + 1) // 2)
    ys, xs = ([i * r // n for i in range(n + 1)] if (n := r // stride) else [r // 2] for r in rests)
    return [(y, x) for y in ys for x in xs]


def padded(view):
    rim = numpy.concatenate([view[0], view[-1], view[1:-1, 0], view[1:-1, -1]])
    edge, ground = max(view.shape[:2]), numpy.sort(rim, axis=0)[(len(rim) - 1) // 2]
    square = numpy.full((edge, edge, *view.shape[2:]), ground, numpy.uint8)
    y, x = ((edge - size) // 2 for size in view.shape[:2])
    square[y : y + view.shape[0], x : x + view.shape[1]] = view
    return square


def for_network(view, network):
    if view.ndim == 3 and network["channels"] == 1:
        view = cv2.cvtColor(view, cv2.COLOR_RGB2GRAY)
    view, edge = padded(view) if network.get("pad") else view, network["input"]
    method = cv2.INTER_AREA if min(view.shape[:2]) >= edge else cv2.INTER_LINEAR
    return cv2.resize(view, (edge, edge), interpolation=method).reshape(edge, edge, -1)


def views(image, scale):
    height, width = image.shape[:2]
    tile, edge, network = min(scale["tile"], width, height), scale["input"], scale.get("network")
    found = [image] * scale["most"]
    if tile > 0:
        found = [
            image[y : y + tile, x : x + tile]
            for y, x in corners(height, width, tile, scale.get("central"))
        ]
    if scale.get("central") and len(found) < scale["most"]:
        found = (found * scale["most"])[: scale["most"]]
    count = min(len(found), scale["most"])
    for i in range(count):
        first, end = i * len(found) // count, (i + 1) * len(found) // count
        k = first + (end - first) * (i * 618 % 1000) // 1000
        view = numpy.rot90(found[k], k * scale["turned"])
        if network:
            yield for_network(view, network)
            continue
        shrunk = min(view.shape[1], edge), min(view.shape[0], edge)
        view = Image.fromarray(cv2.resize(view, shrunk, interpolation=cv2.INTER_AREA))
        yield numpy.array(view.resize((edge, edge), Image.BICUBIC)).reshape(edge, edge, -1)


def classify(session, file):
    """Returns the inputs and the logits. `session` is one of ONNX Runtime."""
    card = json.loads(session.get_modelmeta().custom_metadata_map["card"])
    colours = cv2.COLOR_BGR2RGB if card["channels"] == 3 else cv2.COLOR_BGR2GRAY
    image = cv2.cvtColor(cv2.imread(str(file)), colours)
    inputs = {
        port.name: numpy.float32(list(views(image, scale))).transpose(0, 3, 1, 2)
        for port, scale in zip(session.get_inputs(), card["views"]["scales"], strict=True)
    }
    return inputs, session.run(["logits"], inputs)[0]
