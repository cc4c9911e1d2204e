# SPDX-License-Identifier: Apache-2.0
"""Slides of two magnifications give the same tissue at one pixel size, each from its own level."""

import json
import os
import tempfile
from pathlib import Path

import cv2
import numpy as np
import tifffile

import libfrag
from programs import program


def shrunk(image, factor):
    return cv2.resize(image, None, fx=1 / factor, fy=1 / factor, interpolation=cv2.INTER_AREA)


def write_slide(name, image, micrometres):
    Path("slides", name).mkdir(parents=True)
    text = f"Aperio Image Library\n{image.shape[1]}x{image.shape[0]}|MPP = {micrometres}"
    with tifffile.TiffWriter(f"slides/{name}/{name}.svs") as slide:
        for level in (image, shrunk(image, 4), shrunk(image, 16)):
            slide.write(level, tile=(64, 64), compression="zlib", description=text, metadata=None)


def cut(micrometres):
    """The level, the width and the last fragment of each slide."""
    recipe = ["--tile", 32, "--angles", 0, "--split", "train", "--force"]
    program("frag", "cut", "slides", "d.frag", *recipe, "--micrometres-per-pixel", micrometres)
    rows = [json.loads(line) for line in Path("d.frag/sources.jsonl").read_text().splitlines()]
    dataset = libfrag.Dataset("d.frag")
    last = [dataset.render(row["first_fragment"] + row["fragments"] - 1) for row in rows]
    assert np.abs(last[0].astype(int) - last[1]).mean() < 3
    assert last[0].std() > 15
    return [(row.get("level", 0), row["width"]) for row in rows]


def check_masks():
    """A mask counts pixels of level 0, of the slide or of its crop, whichever level is read."""
    os.remove("slides/x20/x20.svs")
    Path("recipe.toml").write_text(
        '[labels]\nfrom = "mask"\nmask = "../{stem}.png"\nvalues = { a = 1, b = 2 }\n'
    )
    for size in ((1024, 1536), (512, 768)):
        mask = np.full(size, 2, np.uint8)
        mask[:, :128] = 1
        cv2.imwrite("x40.png", mask)
        words = ["--tile", 32, "--overlap", 0, "--angles", 0, "--split", "train", "--force"]
        words += ["--micrometres-per-pixel", 1.008, "--crop", "right=768,bottom=512"]
        program("frag", "cut", "slides", "d.frag", "--recipe", "recipe.toml", *words)
        row = json.loads(Path("d.frag/sources.jsonl").read_text())
        assert (row["level"], [kept[1] for kept in row["kept"]]) == (1, [4, 20])


def main():
    noise = cv2.GaussianBlur(np.random.default_rng(1).normal(size=(1024, 1536, 3)), (0, 0), 24)
    tissue = np.clip(128 + 40 * noise / noise.std(), 0, 255).astype(np.uint8)
    with tempfile.TemporaryDirectory() as name:
        os.chdir(name)
        write_slide("x20", shrunk(tissue, 2), 0.504)
        write_slide("x40", tissue, 0.252)
        assert cut(0.5) == [(0, 774), (0, 774)]
        assert cut(1) == [(0, 387), (1, 387)]
        assert cut(3) == [(1, 129), (1, 129)]
        assert cut(4) == [(1, 97), (2, 97)]
        check_masks()


main()
