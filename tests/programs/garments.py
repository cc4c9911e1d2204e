# SPDX-License-Identifier: Apache-2.0
"""Folders of Fashion-MNIST's images: whole objects on a plain ground, in uneven classes."""

import gzip
import sys
from pathlib import Path

import numpy as np
from PIL import Image

from programs import program

FASHION = Path("/usr/share/datasets/fashion-mnist")
CLASSES = {"shirt": 0, "trousers": 1, "sandal": 5, "bag": 8}
# Enough groups for auto to train.
MANY = {"shirt": 500, "trousers": 350, "sandal": 200, "bag": 50}


def require_garments():
    if not FASHION.is_dir():
        print("SKIPPED: dataset-fashion-mnist is not installed")
        sys.exit(77)


def write_garments(folder, counts, split="train"):
    """Every second image is oblong: it lacks some of its empty columns."""

    def numbers(kind, header):
        content = gzip.decompress((FASHION / f"{split}-{kind}-ubyte.gz").read_bytes())
        return np.frombuffer(content, np.uint8, offset=header)

    images, labels = numbers("images-idx3", 16).reshape(-1, 28, 28), numbers("labels-idx1", 8)
    for name, count in counts.items():
        Path(folder, name).mkdir(parents=True)
        for i, pixels in enumerate(images[labels == CLASSES[name]][:count]):
            wide = np.pad(pixels, ((2, 2), (2, 2 + 8 * (i % 2))))
            Image.fromarray(wide).save(Path(folder, name, f"private{i}.png"))


def write_encoders():
    """The runs `encoder` and `dim`, which sees only the mean brightness."""
    program("frag", "synth", "gels", "--size", "128x128", "--per-class", 4)
    program("frag", "cut", "gels", "gels.frag", "--tile", 32, "--angles", 0, "--split", "50/25/25")
    fit = "fragtrain", "fit", "gels.frag", "--epochs", 1, "--count", 12, "--threads", 1
    program(*fit, "--input", 32, "-o", "encoder")
    program(*fit, "--model", "mlp", "--input", 1, "-o", "dim")
