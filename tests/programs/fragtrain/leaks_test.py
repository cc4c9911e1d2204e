# SPDX-License-Identifier: Apache-2.0
"""eval and report warn alike if the test has a changed copy of an image that the model has seen."""

import contextlib
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import samples
from PIL import Image

from programs import BIN, fragd, program

EDGE = 128
# Not scikit-image's grass and gravel: they have cloned patches, which the survey finds.
PHOTOGRAPHS = {"tissue": "ihc.png", "stars": "hubble_deep_field.jpg"}
NOT_SEARCHED = "was not searched for changed copies"
RECIPE_OF_MASKS = """tile = 32
angles = "0"
exclude = "/masks/"
[labels]
from = "mask"
mask = "{dir}/../masks/{stem}.png"
expression = "(?P<split>[^/]+)/"
values = { class0 = 0, class255 = 255 }
"""


def part(label, number):
    """One of 16 parts of a photograph, which do not overlap."""
    whole = Image.open(Path(os.environ["FRAG_SKIMAGE_DATA"], PHOTOGRAPHS[label]))
    left, top = EDGE * (number % 4), EDGE * (number // 4)
    return whole.crop((left, top, left + EDGE, top + EDGE)).convert("L")


def save(image, path):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    image.save(path)


def write_sets():
    """Each set but the clean one has a JPEG of another image, which no digest recognises."""
    for folder, numbers in {
        "clean/train": range(5),
        "clean/val": range(5, 7),
        "clean/test": range(7, 12),
        "others": range(12, 16),
    }.items():
        for number in numbers:
            for label in PHOTOGRAPHS:
                save(part(label, number), f"{folder}/{label}/{number}.png")
    for name, original in {"leaky": 0, "small": 0, "from-val": 5, "grown": 12}.items():
        shutil.copytree("clean", name)
        save(part("tissue", original), f"{name}/test/tissue/copy.jpg")
    save(part("tissue", 12), "grown/train/tissue/12.png")
    for path in list(Path("small/test").glob("*/?.png")):
        path.unlink()
    literal = "--no-survey", "--labels", "(?P<split>[^/]+)/(?P<class>[^/]+)/"
    for name in "clean", "leaky", "small", "from-val", "grown":
        program("frag", "cut", name, f"{name}.frag", "--tile", 32, "--angles", 0, *literal)
    program("frag", "cut", "others", "others.frag", "--tile", 32, "--angles", 0, "--split", "train")


def write_masked_sets():
    def write(folder, name, image):
        save(image, f"{folder}/images/{name}")
        mask = image.point(lambda level: 255 * (level > 110))
        save(mask, f"{folder}/masks/{Path(name).stem}.png")

    for number in 0, 3, 4, 5:
        split = "test" if number else "train"
        write(f"masked/{split}", f"{number}.png", part("tissue", number))
    shutil.copytree("masked", "leaky-masked")
    write("leaky-masked/test", "copy.jpg", part("tissue", 0))
    Path("masks.toml").write_text(RECIPE_OF_MASKS)
    for name in "masked", "leaky-masked":
        program("frag", "cut", name, f"{name}.frag", "--recipe", "masks.toml", "--no-survey")


def train():
    short = "--input", 16, "--epochs", 1, "--count", 60, "--threads", 1
    program("fragtrain", "fit", "clean.frag", "-o", "fragments", *short)
    program("fragtrain", "fit", "others.frag", "-o", "stranger", *short)
    forgetting = "--to", "safetensors", "--forget-sources", "-o", "forgetful.safetensors"
    program("fragtrain", "export", "fragments", *forgetting)
    samples.encoder()
    program("fragtrain", "auto", "clean/train", "-o", "views", "--from", "encoder", "--frozen")
    program("fragtrain", "auto", "masked/train", "-o", "pixels", "--from-scratch", "--independent")


def check(model, place, kinds, is_searched):
    tested = json.loads(program("fragtrain", "eval", model, place, "--json"))
    reported = json.loads(program("fragtrain", "report", model, place, "--json", "-o", "r.html"))
    verdict, row = tested["verdict"], (model, place)
    assert reported["verdict"] == verdict, row
    assert {one["kind"] for one in verdict["warnings"]} & {"leak", "seen"} == kinds, (row, verdict)
    assert not kinds or verdict["grade"] != "good", (row, verdict)
    for answer in tested, reported:
        named = [one for one in answer.get("warnings", []) if "copy.jpg" in one]
        assert len(named) == (bool(kinds) and model != "pixels"), (row, answer["warnings"])
    assert any(NOT_SEARCHED in note for note in tested.get("notes", [])) != is_searched, row
    page = Path("r.html").read_text()
    assert ("The test shared images or specimens" in page) == ("leak" in kinds), row


def main():
    write_sets()
    write_masked_sets()
    train()
    with fragd("leaky.frag") as (_, mirror):
        for model, place, kinds, is_searched in (
            ("fragments", "clean.frag", set(), True),
            ("fragments", "leaky.frag", {"leak"}, True),
            ("fragments", "leaky", {"seen"}, True),
            ("fragments", "from-val.frag", {"leak"}, True),
            ("fragments", "from-val", {"seen"}, True),
            ("fragments", mirror, set(), False),
            ("views", "clean", set(), True),
            ("views", "leaky.frag", {"leak"}, True),
            ("views", "leaky", {"seen"}, True),
            ("pixels", "masked", set(), True),
            ("pixels", "leaky-masked", {"seen"}, True),
            ("pixels", "masked.frag", set(), True),
            ("pixels", "leaky-masked.frag", {"leak"}, True),
            ("forgetful.safetensors", "leaky.frag", {"leak", "seen"}, True),
            # Copies of images that the model has never seen do not flatter it.
            ("fragments", "grown.frag", set(), True),
            ("fragments", "grown", set(), True),
            ("stranger", "leaky.frag", set(), True),
            ("stranger", mirror, set(), True),
        ):
            check(model, place, kinds, is_searched)
    for model, place, lacks_originals in (
        ("fragments", "leaky/test", True),
        ("stranger", "leaky.frag", True),
        ("pixels", "leaky-masked/test", True),
        ("fragments", "clean.frag", False),
        ("pixels", "masked", False),
    ):
        command = Path(BIN, "fragtrain"), "eval", model, place
        told = subprocess.run(command, capture_output=True, text=True, check=True).stderr
        assert ("the training images are not here" in told) == lacks_originals, (model, place, told)
    for place in "small", "small.frag":
        tested = json.loads(program("fragtrain", "eval", "fragments", place, "--json"))
        assert tested["verdict"]["grade"] == "unknown", tested["verdict"]
        assert any("copy.jpg" in one for one in tested["warnings"]), tested["warnings"]


with tempfile.TemporaryDirectory() as temporary, contextlib.chdir(temporary):
    main()
