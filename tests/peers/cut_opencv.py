#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Cuts an image into files with OpenCV on one thread: rotate it whole, crop, write each tile.

Tiles overlap by half and lie in the inscribed rectangle: 6,972 for 2272x1704 pixels.
"""

import argparse
import math
import os
import time

import cv2


def cos_and_sin(angle):
    return abs(math.cos(math.radians(angle))), abs(math.sin(math.radians(angle)))


def rotate(image, angle):
    height, width = image.shape[:2]
    cos, sin = cos_and_sin(angle)
    size = int(width * cos + height * sin + 0.5), int(width * sin + height * cos + 0.5)
    matrix = cv2.getRotationMatrix2D((width / 2, height / 2), angle, 1.0)
    matrix[0, 2] += size[0] / 2 - width / 2
    matrix[1, 2] += size[1] / 2 - height / 2
    return cv2.warpAffine(image, matrix, size, flags=cv2.INTER_LINEAR)


def corners(image, rotated, angle, tile):
    """The rectangle has the image's aspect, and lies or stands, whichever holds more tiles."""
    height, width = image.shape[:2]
    cos, sin = cos_and_sin(angle)
    grids = []
    for across, down in (width, height), (height, width):
        scale = min(width / (across * cos + down * sin), height / (across * sin + down * cos))
        inner_width, inner_height = int(scale * across + 1e-9), int(scale * down + 1e-9)
        left, top = (rotated.shape[1] - inner_width) // 2, (rotated.shape[0] - inner_height) // 2
        columns = range(left, left + inner_width - tile + 1, tile // 2)
        rows = range(top, top + inner_height - tile + 1, tile // 2)
        grids.append([(x, y) for y in rows for x in columns])
    return max(grids, key=len)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("source")
    parser.add_argument("folder")
    parser.add_argument("format", nargs="?", default="png", choices=("png", "jpg"))
    parser.add_argument("tile", nargs="?", type=int, default=256, help="pixels (default: 256)")
    parser.add_argument("step", nargs="?", type=int, default=5, help="degrees (default: 5)")
    options = parser.parse_args()
    cv2.setNumThreads(1)
    os.makedirs(options.folder, exist_ok=True)

    quality = [cv2.IMWRITE_JPEG_QUALITY, 90] if options.format == "jpg" else []  # as frag pack
    count, start = 0, time.perf_counter()
    image = cv2.imread(options.source, cv2.IMREAD_UNCHANGED)
    if image is None:
        parser.error(f"OpenCV cannot read {options.source}")
    for angle in range(0, 360, options.step):
        rotated = rotate(image, angle)
        for x, y in corners(image, rotated, angle, options.tile):
            path = f"{options.folder}/{angle:03d}_{x}_{y}.{options.format}"
            cv2.imwrite(path, rotated[y : y + options.tile, x : x + options.tile], quality)
            count += 1
    seconds = time.perf_counter() - start
    print(f"{count} tiles {seconds:.2f} s {count / seconds:.0f} tiles/s")


if __name__ == "__main__":
    main()
