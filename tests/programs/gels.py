# SPDX-License-Identifier: Apache-2.0
"""A dataset of synthetic micrographs in groups of two images each."""
from programs import program


def cut_grouped_gels(folder, split):
    """Creates FOLDER/gels.frag: per class, 12 images in 6 groups. `split` is that of `frag cut`."""
    program("frag", "synth", folder / "images", "--size", "128x128", "--per-class", 12)
    for path in sorted((folder / "images").glob("*/*.png")):
        number = int(path.stem[-3:])
        path.rename(path.with_name(f"dish-{number // 2}, {number}.png"))
    recipe = ["--tile", 64, "--split", split, "--group", r"(?P<group>[a-z]+/dish-\d+)"]
    program("frag", "cut", folder / "images", folder / "gels.frag", *recipe)
