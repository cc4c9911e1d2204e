# SPDX-License-Identifier: Apache-2.0
"""Puts the built programs on the PATH, and makes a dataset of nine small images."""
import os
import subprocess

import libfrag

os.environ["PATH"] = os.environ["FRAG_BIN_DIR"] + ":" + os.environ["PATH"]


def cut_small(folder, classes=3, **keys):
    images = folder / "images"
    subprocess.run(
        ["frag", "synth", images, "--size", "160x128", "--per-class", "3",
         "--classes", str(classes)],
        check=True, stdout=subprocess.DEVNULL,
    )
    keys = {"tile": 16, "angles": "0", "split": "67/33", **keys}
    libfrag.cut(images, folder / "gels.frag", **keys)
    return folder / "gels.frag"
