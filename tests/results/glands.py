# SPDX-License-Identifier: Apache-2.0
"""Lays out GlaS (Sirinukunwattana et al. 2017) in its published split, for pixels.py.

RAW has the challenge's images, their NAME_anno.bmp, and Grade.csv. They are for research only.
"""

import argparse
import csv
import shutil
from pathlib import Path

import numpy as np
from PIL import Image


def lay_out(raw: Path, out: Path) -> None:
    for name, *_ in list(csv.reader((raw / "Grade.csv").read_text().splitlines()))[1:]:
        side = out / ("train" if name.startswith("train") else "test")
        for folder in "images", "masks":
            (side / folder).mkdir(parents=True, exist_ok=True)
        shutil.copyfile(raw / f"{name}.bmp", side / "images" / f"{name}.bmp")
        numbered = np.atleast_3d(np.array(Image.open(raw / f"{name}_anno.bmp")))
        Image.fromarray(np.uint8(numbered.any(axis=2))).save(side / "masks" / f"{name}.png")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("raw", type=Path, metavar="RAW")
    parser.add_argument("out", type=Path, help="FRAG_TEST_DATA/regions/glands")
    lay_out(**vars(parser.parse_args()))
