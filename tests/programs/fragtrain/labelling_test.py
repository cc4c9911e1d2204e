# SPDX-License-Identifier: Apache-2.0
"""fragtrain sort and paint without the workbench."""

import json
import os
import tempfile
from pathlib import Path

import cv2
import numpy as np
import samples

from programs import program


def check_typed_classes():
    program("frag", "synth", "images", "--size", "160x128", "--per-class", 4)
    sort = "fragtrain", "sort", "images", "-o", "sorting", "--from", "encoder"
    table = Path("sorting/proposals.csv")
    for _ in range(2):
        program(*sort)
    assert not list(Path("sorting").glob("typed-*"))
    typed = table.read_text().replace(".png,,", ".png,typed,", 1)
    table.write_text(typed)
    program(*sort)
    assert Path("sorting/typed-1.csv").read_text() == typed != table.read_text()


def check_parts_of_a_slide():
    """Its mask has a quarter of its size, and the strokes lie in blocks that are not shown."""
    y, x = np.ogrid[:4096, :4608]
    is_bright = (x // 300 + y // 200) % 2 == 1
    mask = np.zeros((1024, 1152), np.uint8)
    mask[20:23, 30:120] = 1 + is_bright[80, 120:480:4]
    for folder, pixels in ("slide", np.where(is_bright, 200, 60)), ("strokes", mask):
        Path(folder).mkdir()
        cv2.imwrite(f"{folder}/a.png", pixels.astype(np.uint8))
    paint = "fragtrain", "paint", "slide", "-o", "p", "--labels", "../strokes/{name}", "--json"
    answer = json.loads(program(*paint, "--from-scratch", "--show", "a.png", "--at", "4500,4000"))
    assert (answer["box"], answer["used"]) == ([3072, 3072, 1536, 1024], [0, 0, 4608, 4096])
    preview = cv2.imread("p/preview.png", cv2.IMREAD_UNCHANGED)
    assert np.mean(preview == 1 + is_bright[3073::2, 3073::2]) > 0.85


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    samples.encoder()
    check_typed_classes()
    check_parts_of_a_slide()
