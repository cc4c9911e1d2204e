# SPDX-License-Identifier: Apache-2.0
"""deep_zoom_slide.py SLIDE.dzi OUT.tif MICRONS [HALVINGS]

Joins Deep Zoom tiles into one tiled TIFF with a pyramid.
MICRONS is the pixel size of the largest level. HALVINGS leaves out that many of the largest levels.
Needs tifffile and imagecodecs from PyPI.
"""

import math
import sys
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

import imagecodecs
import numpy as np
import tifffile

TILE = 256
description = Path(sys.argv[1])
root = ElementTree.parse(description).getroot()
step, overlap = int(root.attrib["TileSize"]), int(root.attrib["Overlap"])
full_width, full_height = int(root[0].attrib["Width"]), int(root[0].attrib["Height"])
top = math.ceil(math.log2(max(full_width, full_height)))


def strips(halvings: int, width: int, height: int) -> Iterator[np.ndarray]:
    folder = description.with_name(description.stem + "_files") / str(top - halvings)
    for row in range(math.ceil(height / step)):
        parts = []
        for column in range(math.ceil(width / step)):
            tile = imagecodecs.imread(folder / f"{column}_{row}.{root.attrib['Format']}")
            y, x = overlap * (row > 0), overlap * (column > 0)
            parts.append(tile[y : y + step, x : x + step])
        yield np.hstack(parts)


def tiles(halvings: int, width: int, height: int) -> Iterator[np.ndarray]:
    source, rows = strips(halvings, width, height), np.empty((0, width, 3), np.uint8)
    for _ in range(math.ceil(height / TILE)):
        while len(rows) < TILE and (strip := next(source, None)) is not None:
            rows = np.vstack([rows, strip])
        band, rows = rows[:TILE], rows[TILE:]
        for x in range(0, width, TILE):
            yield np.ascontiguousarray(band[:, x : x + TILE])


first = int(sys.argv[4]) if sys.argv[4:] else 0
with tifffile.TiffWriter(sys.argv[2], bigtiff=True) as file:
    for halvings in range(first, top - 8):
        width, height = math.ceil(full_width / 2**halvings), math.ceil(full_height / 2**halvings)
        per_centimetre = 1e4 / float(sys.argv[3]) / 2**halvings
        file.write(
            tiles(halvings, width, height),
            shape=(height, width, 3),
            dtype=np.uint8,
            tile=(TILE, TILE),
            compression="jpeg",
            compressionargs={"level": 85},
            photometric="rgb",
            subfiletype=int(halvings > first),
            resolution=(per_centimetre, per_centimetre),
            resolutionunit="centimeter",
            metadata=None,
        )
