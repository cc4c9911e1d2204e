# SPDX-License-Identifier: Apache-2.0
"""Uses datasets with masks and the network of pixels, on the images stored for 0.4.0."""

import importlib
import shutil
import tarfile
from pathlib import Path

import numpy as np
from datasets import texture, write_image
from labelling import VALUES
from mirrors import wait_until_ready
from observer import Observer
from PIL import Image
from python_names import attributes

TILES = "--tile 32 --angles 0"
UNET = {"model": "unet", "input": 32}


def cut(seen: Observer) -> None:
    line = f"frag cut IMAGES=kit/images/steel/images DATASET=masks.frag {TILES} {VALUES}"
    seen.run(f"{line} --labels ../masks/{{stem}}.png --split 34/33/33 --min-share 0.01 --json")
    seen.run("frag info DATASET=masks.frag --json", name="of masks")
    seen.choices("frag preview DATASET=masks.frag -o masks.png --edge 200", {"--what": "masks"})


def layouts(seen: Observer) -> None:
    """The same two images have their labels in three forms."""
    for number, split in enumerate(("train", "test")):
        write_image(f"forms/images/{number}.pgm", texture(number))
        for folder in "grain", "pore", "labels":
            Path("forms", folder).mkdir(exist_ok=True)
        for name, columns in ("grain", slice(0, 32)), ("pore", slice(64, 96)):
            mask = np.zeros((96, 96), np.uint8)
            mask[:, columns] = 255
            Image.fromarray(mask).save(f"forms/{name}/{number}.png")
        Path(f"forms/labels/{number}.txt").write_text("0 0 0 0.5 0 0.5 1 0 1\n")
        Path(f"forms/{split}.csv").write_text(f"path,class\nimages/{number}.pgm,a\n")
    Path("forms/classes.txt").write_text("grain\n")
    line = f"frag cut IMAGES=forms DATASET=forms.frag {TILES} --force --strict --labels"
    for name, labels in {
        "a mask file per class": (
            "grain/{stem}.png|pore/{stem}.png --values matrix=0,grain=1,pore=2 --split train"
        ),
        "outlines of YOLO": "{dir:images=labels}/{stem}.txt --rest matrix --split train",
        "a table per split": "train.csv|test.csv",
    }.items():
        seen.form(name, f"{line} {labels}")
        for folder in "grain", "pore":  # the other forms would take these masks for images
            shutil.rmtree(f"forms/{folder}", ignore_errors=True)


def note_masks(seen: Observer, command: str, archive: Path) -> None:
    with tarfile.open(archive) as tar:
        for name in tar.getnames():
            seen.add(f"form {command}: --masks writes KEY.{name.partition('.')[2]}")


def exports(seen: Observer) -> None:
    drawn = "DATASET=masks.frag --split train --count 4 --masks"
    for form in "png", "raw":
        line = f"frag sample {drawn} --format {form} -o masks.tar"
        seen.choices(line, {"--balance": "masks"})
        note_masks(seen, "frag sample", Path("masks.tar"))
    line = f"frag pack {drawn} --format png -o mask-shards --force --json"
    seen.choices(line, {"--balance": "class masks"})
    note_masks(seen, "frag pack", min(Path("mask-shards").rglob("*.tar")))
    for path in Path("mask-shards").rglob("*.json"):
        seen.file(f"frag pack --masks {path.name}", str(path))
    attributes(seen, importlib.import_module("libfrag").Dataset("masks.frag", masks=True))


def routes(seen: Observer) -> None:
    with seen.server("fragd DATASET=masks.frag --port 0") as mirror:
        wait_until_ready(mirror)
        for route in "dataset", "sources/{id=0}", "fragments/{id=0}/mask.png":
            mirror.ask(f"GET /v1/{route}")
        for route in "sample", "sample/digests":
            mirror.ask(f"GET /v1/{route}?count=4&masks=1&balance=masks", name="with masks")
        line = f"frag fetch MIRROR={mirror.url} --count 4 --masks --format png -o masks.tar"
        seen.choices(line, {"--balance": "masks"})
        note_masks(seen, "frag fetch", Path("masks.tar"))


def network(seen: Observer) -> None:
    needed = UNET | {"epochs": 1, "count": 4, "threads": 1}
    line = "fragtrain fit DATASET=masks.frag --config keys.toml -o unet --force"
    seen.file_keys("fit.toml", line, needed, {"shrink": 2}, named={"model"})
    seen.file("fragtrain fit of unet history.csv", "unet/history.csv")
    seen.file("fragtrain fit of unet run.json", "unet/run.json")
    line = "fragtrain sweep FILE=keys.toml -o shrunk --dry-run"
    seen.file_keys("sweep", line, needed | {"dataset": ["masks.frag"], "grid.shrink": [1, 2]}, {})
    line = "fragtrain simulate JOB=keys.toml --data masks.frag --times-only --rate 100 --threads 1"
    keys = {"sample.balance": "masks", "local.shrink": 2, "local.cutmix": 0.5}
    seen.file_keys("job file", line, UNET | {"sample.count": 4}, keys, named={"sample.balance"})
    line = "fragtrain auto IMAGES=phases -o network --independent --threads 1 --from-scratch"
    seen.run(f"{line} --minutes 0.4 --force --warm-start --dry-run --json", name="--dry-run")


STEPS = [cut, layouts, exports, routes, network]
