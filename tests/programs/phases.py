# SPDX-License-Identifier: Apache-2.0
"""Images with masks that a network maps better than filters do, and the other way round."""

import os
from pathlib import Path

import numpy as np
import tifffile
from PIL import Image

VALUES = "--values smooth=0,rough=1"


def regions(random, height, width, edge):
    coarse = np.float32(random.normal(size=(height // edge + 2, width // edge + 2)))
    return np.array(Image.fromarray(coarse).resize((width, height), Image.BICUBIC)) > 0.2


def ground(random, height, width):
    whole = np.array(Image.open(Path(os.environ["FRAG_SKIMAGE_DATA"], "gravel.png")))
    moved = np.roll(np.tile(whole, (3, 3)), random.integers(512, size=2), (0, 1))
    return moved[:height, :width] / 2 + 64


def rough(random, height=64, width=80):
    """The phases have checks or stripes of single pixels, which Gaussian filters smooth away."""
    mask = regions(random, height, width, 40)
    y, x = np.indices(mask.shape)
    pattern = (x + y * mask) % 2 * 100 - 50
    return np.uint8(ground(random, height, width) + pattern), np.uint8(mask)


def specks(random, height=64, width=80):
    """A threshold finds them, and a short training does not."""
    mask = regions(random, height, width, 3)
    return np.uint8(ground(random, height, width) / 4 + 150 * mask), np.uint8(mask)


def write_phases(folder, numbers, make=rough, channels=1):
    """With several channels, only the last shows the phases."""
    for part in "images", "masks":
        Path(folder, part).mkdir(parents=True, exist_ok=True)
    for number in numbers:
        random = np.random.default_rng(number)
        image, mask = make(random)
        planes = [np.uint8(ground(random, *mask.shape)) for _ in range(channels - 1)]
        stack = np.array([*planes, image]).squeeze()
        axes = {"axes": "CYX"[-stack.ndim :]}
        tifffile.imwrite(f"{folder}/images/{number}.tif", stack, imagej=True, metadata=axes)
        Image.fromarray(mask).save(f"{folder}/masks/{number}.png")
