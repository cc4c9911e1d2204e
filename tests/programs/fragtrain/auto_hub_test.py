# SPDX-License-Identifier: Apache-2.0
"""With its usual encoder, fragtrain auto tells real pollen apart. Needs the hub or its cache."""

import json
import os
import shutil
import sys
import tempfile
from pathlib import Path

import libfrag
from programs import BIN, program

SHARED = Path(os.environ["FRAG_SOURCE_DIR"]).parent / "shared" / "data"
POLLEN = Path(os.environ.get("FRAG_TEST_DATA", SHARED)).resolve() / "pollen"
KINDS = ["A1", "A5", "Ch2"]


def skip(reason):
    print(f"SKIPPED: {reason}", file=sys.stderr)
    sys.exit(77)


def main():
    if not POLLEN.exists():
        skip("FRAG_TEST_DATA has no pollen")
    for kind in KINDS:
        for number, file in enumerate(sorted((POLLEN / kind).iterdir())[:12]):
            folder = Path("new" if number % 2 else "images", kind)
            folder.mkdir(parents=True, exist_ok=True)
            shutil.copy(file, folder)
    os.environ["PATH"] = BIN + os.pathsep + os.environ["PATH"]
    made = libfrag.auto("images", "model", minutes=0.25)
    if any(choice.topic == "encoder" and choice.chosen == "none" for choice in made.choices):
        skip("the hub does not deliver DINOv2-S")
    assert made.classes == KINDS
    assert not made.verdict["no_better_than_chance"], made.verdict_text
    images = json.loads(program("fragtrain", "predict", made.model, "new", "--json"))["images"]
    right = sum(one["image"].startswith(one["class"] + "/") for one in images)
    assert right >= 12, images  # of 18; guessing gets 6


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    main()
