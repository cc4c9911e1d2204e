# SPDX-License-Identifier: Apache-2.0
"""The commands of frag that make, describe, export and change datasets."""

import shutil
from pathlib import Path

import numpy as np
from observer import run, serving, write_toml

TILES = "--tile 32 --angles 0"
TURNED = "--tile 32 --angles 0,90"
VALUES = "--values ferrite=0,pearlite=3,pore=7"
ABOUT = {
    "about.name": "gels",
    "about.description": "Gels",
    "about.license": "CC-BY-4.0",
    "about.citation": "A. Author: Gels.",
    "about.doi": "10.5281/zenodo.1234",
}


def write_image(path, pixels, comment=b""):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    header = b"P5\n" + comment + b"%d %d\n255\n" % pixels.shape[::-1]
    Path(path).write_bytes(header + pixels.astype(np.uint8).tobytes())


def texture(seed):
    noise = np.random.RandomState(seed).rand
    return sum(np.kron(noise(96 // n, 96 // n), np.ones((n, n))) for n in (4, 8, 16)) * 80


def make(seen):
    """Makes what the later steps use: images, gels.frag and folds.frag."""
    for number in range(8):
        write_image(f"images/{'ab'[number % 2]}/{number}.pgm", texture(number))
    write_toml("about.toml", ABOUT)
    seen.json("frag cut", f"images gels.frag {TURNED} --split 50/25/25")
    run(f"frag cut images about.frag {TURNED} --recipe about.toml")
    run(f"frag cut images folds.frag {TURNED} --contrast stretch --anonymous --strip")
    seen.json("frag split", "folds.frag --folds 2")
    seen.json("frag plan", "images --tile auto")
    seen.json("frag cut", "images auto.frag --tile auto")


def bad_images(seen):
    shutil.copytree("images", "mixed")
    Path("mixed/a/broken.pgm").write_bytes(b"P5\n96")
    write_image("mixed/a/small.pgm", texture(20)[:8, :8])
    write_image("mixed/b/new.pgm", texture(21))
    shutil.copytree("gels.frag", "more.frag")
    options = f"{TURNED} --split 50/25/25"
    seen.json("frag plan", f"mixed {options}", statuses=(0, 8))
    seen.json("frag plan", f"--size 128x128 --sources 4 {options}")
    seen.json("frag cut", f"mixed more.frag {options}", statuses=(8,))
    seen.json("frag diff", "gels.frag more.frag --all", statuses=(0, 1))
    seen.json("frag diff", "more.frag folds.frag", statuses=(0, 1))


def leaks(seen):
    """Each kind of leak that a literal cut lets through, a pair within one split, and warnings."""
    images = {
        "train/a/file": texture(1),
        "test/a/file": texture(1),
        "train/a/pixels": texture(2),
        "train/a/view": texture(3),
        "test/b/view": texture(3)[:, ::-1],
        "train/b/within": texture(4),
        "train/b/within-too": texture(4)[::-1],
        "train/b/Smith_John_1970-01-31": texture(5),
        "test/b/even": np.full((96, 96), 128),
    }
    for name, pixels in images.items():
        write_image(f"leaky/{name}.pgm", pixels)
    write_image("leaky/test/a/pixels.pgm", texture(2), comment=b"# another file\n")
    labels = "'(?P<split>[^/]+)/(?P<class>[^/]+)/'"
    run(f"frag cut leaky leaky.frag {TILES} --no-survey --labels {labels}")
    seen.json("frag check", "leaky.frag", statuses=(9,))


def scales(seen):
    rows = [f"{'ab'[i % 2]}/{i}.pgm,{'ab'[i % 2]},{1 + i % 2}\n" for i in range(8)]
    Path("scales.csv").write_text("path,kind,mpp\n" + "".join(rows))
    run(f"frag cut images scales.frag {TILES} --labels ../scales.csv --columns class=kind,group=")
    seen.json("frag check", "scales.frag")
    seen.json("frag info", "scales.frag")


def descriptions(seen):
    seen.json("frag info", "gels.frag")
    seen.json("frag info", "about.frag")
    seen.json("frag doctor", statuses=(0, 8))


def exports(seen):
    pack = "gels.frag --split test --count 4 --force"
    seen.choices("frag pack", f"{pack} -o shards", {"--format": "jpg raw png"})
    for layout in "webdataset", "imagefolder", "coordinates":
        seen.json("frag pack", f"{pack} -o {layout}.out --layout {layout}")
    seen.json("frag verify", "gels.frag shards --pixels")
    for shard in Path("webdataset.out").rglob("*.tar"):
        shard.write_bytes(shard.read_bytes()[:1000])
    seen.json("frag verify", "webdataset.out", statuses=(3,))


def masks(seen):
    line = f"0.4.0/images/steel/images masks.frag {TILES} {VALUES} --labels ../masks/{{stem}}.png"
    seen.json("frag cut", f"{line} --split 34/33/33 --min-share 0.01")
    seen.json("frag info", "masks.frag")
    line = "masks.frag --split train --count 4 --masks --format png -o mask-shards --force"
    seen.choices("frag pack", line, {"--balance": "class masks"})


def fetch(seen):
    choices = {"--by": "fragments sources auto", "--confirm": "none some all"}
    with serving("fragd gels.frag --port 0") as mirror:
        seen.choices("frag fetch", f"{mirror.url} --count 4 -o fetched.tar --cache cache", choices)


def survey(seen):
    for number in range(8):
        folder = f"{('train', 'test')[number // 6]}/{'ab'[number % 2]}"
        write_image(f"surveyed/{folder}/{number}.pgm", texture(number))
    seen.json("frag plan", f"surveyed {TILES} --survey")
    seen.json("frag cut", f"surveyed surveyed.frag {TILES} --survey")


def list_images(rows):
    lines = [f"{name}.pgm,{row}\n" for name, row in rows.items()]
    Path("changing/labels.csv").write_text("path,class,group\n" + "".join(lines))


def update(seen):
    """Each kind of change, so that each list has an entry."""
    rows = {number: f"{'ab'[number % 2]},p{number}" for number in range(10)}
    for number in rows:
        write_image(f"changing/{number}.pgm", texture(number))
    list_images(rows)
    run(f"frag cut changing changing.frag {TILES} --labels labels.csv --split train")
    write_image("changing/10.pgm", texture(10))
    write_image("changing/2.pgm", texture(11))
    Path("changing/1.pgm").rename("changing/moved.pgm")
    Path("changing/broken.pgm").write_bytes(b"P5\n96")
    del rows[0]
    rows["moved"] = rows.pop(1)
    list_images(rows | {10: "a,p10", "broken": "a,p11", 3: "a,p3", 4: "a,q"})
    line = "changing changing.frag --skip-bad --all"
    seen.json("frag update", f"{line} --dry-run")
    seen.json("frag update", f"{line} --remove --divide-groups --keep-days 1")
    seen.json("frag info", "changing.frag")


def withdraw(seen):
    """The model `run` has trained on some of these images."""
    line = "changing.frag --model run"
    seen.json("frag withdraw", f"{line} --group p5 --group p6 --images changing --dry-run")
    seen.json("frag withdraw", line + "".join(f" --image {number}.pgm" for number in range(3, 8)))


def cache(seen):
    """Earlier steps have filled it."""
    seen.json("frag cache")
    seen.json("frag cache", "--clear")


STEPS = [make, bad_images, leaks, scales, descriptions, exports, masks, fetch, survey, update]
# They remove images and features that the other steps use.
LAST_STEPS = [withdraw, cache]
