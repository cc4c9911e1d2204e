# SPDX-License-Identifier: Apache-2.0
"""Uses the commands of frag that need no server, and every key of a recipe."""

import json
import shutil
import tarfile
from pathlib import Path

import numpy as np

PLAN = "frag plan --size 128x128"
RECIPE = {
    "tile": 32,
    "overlap": 0.25,
    "angles": [0, 90],
    "fit": "cover",
    "anchor": "start",
    "page": "all",
    "level": 0,
    "crop.left": 1,
    "crop.top": 1,
    "crop.right": 1,
    "crop.bottom": 1,
    "micrometres_per_pixel": 0,
    "channels": "gray",
    "bits": 8,
    "contrast": "none",
    "min_detail": 1,
    "min_foreground": 0.1,
    "background": "bright",
    "group": "(.*)",
    "split": "50/25/25",
    "seed": 2,
    "about.name": "gels",
    "about.description": "Gels",
    "about.license": "CC-BY-4.0",
    "about.citation": "A. Author: Gels.",
    "about.doi": "10.5281/zenodo.1234",
}
COLUMNS = ["path", "class", "group", "split", "page", "x", "y", "w", "h", "mpp"]
OTHER_RECIPES = [
    (
        {"labels.from": "csv", "labels.file": "a.xlsx"},
        {"labels.sheet": "2024"} | {f"labels.columns.{role}": f"my {role}" for role in COLUMNS},
    ),
    ({}, {"channel_files": ["_w1", "_w2"]}),
    ({"labels.from": "folder"}, {"stride": 64, "labels.classes": ["a", "b"]}),
    ({"labels.from": "set", "fit": "whole"}, {"resize": [8, 8]}),
    ({"labels.from": "csv", "labels.file": "a.csv"}, {"channels": [0, 2]}),
    ({"labels.from": "path", "labels.expression": "(?P<class>[^/]+)/"}, {}),
    ({"labels.from": "geojson", "labels.annotations": "{stem}.geojson"}, {}),
    (
        {
            "labels.from": "mask",
            "labels.mask": "{stem}.png",
            "labels.values": {"a": 1, "b": 2},
        },
        {"labels.min_share": 0.8},
    ),
    ({}, {"range": "100:4095", "dyes": "blend", "field": "round", "exclude": "_m", "links": "all"}),
    ({"labels.from": "geojson", "labels.annotations": "coco.json"}, {"labels.rest": "ground"}),
    (
        {"labels.from": "mask", "labels.mask": "{stem}.png", "labels.values": {"a": "1-200"}},
        {"labels.rest": "ground", "labels.blank": 0, "pixel_size": 0.5},
    ),
]
MASKS = {
    "ranges and sums in --values, and {number}": "{number:3}.png --values a=1-2,b=3+5,c=7-",
    "colours and transparency in --values, and replacements": (
        "{dir:a=b}/{stem:img=mask}.png --values a=#c00000-#ff4040,b=transparent"
    ),
    "a folder of masks for each image": "masks/{number}/ --values a=255",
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
    cut = "frag cut IMAGES=images DATASET={} --angles 0,90 --tile 32"
    about = "".join(f"{key} = {json.dumps(RECIPE[key])}\n" for key in RECIPE if "about." in key)
    Path("about.toml").write_text(about)
    seen.run(cut.format("gels.frag") + " --split 50/25/25 --json")
    seen.run(cut.format("about.frag") + " --recipe about.toml")
    seen.run(cut.format("folds.frag") + " --contrast stretch --anonymous --strip --strict --force")
    seen.run("frag split DATASET=folds.frag --folds 2 --json")
    seen.file("frag cut report", "gels.frag.report.csv")
    seen.file("frag cut key", "folds.frag.key.csv")


def recipes(seen):
    line = "frag plan INPUT=keys.toml --size 512x512"
    seen.file_keys("recipe", line, {}, RECIPE)
    for needed, keys in OTHER_RECIPES:
        seen.file_keys("recipe", line, needed, keys, named={"labels.from"})
    seen.form("--tile auto", "frag plan INPUT=images --tile auto --json")
    seen.form("--tile auto", "frag cut IMAGES=images DATASET=auto.frag --tile auto --json")
    seen.form("more than three channels", f"{PLAN} --tile 32 --channels 0,1,2,3")
    for ending in "xml", "zip", "roi", "json":
        seen.form(f"outlines in .{ending}", f"{PLAN} --tile 32 --labels {{stem}}.{ending}")
    seen.choices(
        f"{PLAN} --tile 32",
        {
            "--fit": "inscribed largest cover whole",
            "--anchor": "start center spread",
            "--contrast": "none stretch equalise clahe",
            "--channels": "gray rgb keep",
            "--background": "bright dark",
            "--bits": "16 8",
        },
    )
    seen.choices(
        f"{PLAN} --tile 32 --channels 0,1,2,3",
        {
            "--range": "full 100:4095 1:9,2:9,3:9,4:9",
            "--dyes": "keep blend",
            "--field": "all round",
            "--links": "top all",
        },
    )
    seen.form("masks", f"{PLAN} --tile 32 --labels masks/{{stem}}.png --values a=0,b=#ff0000")
    seen.form("outlines of COCO", f"{PLAN} --tile 32 --labels coco.json --rest ground")
    masks = f"{PLAN} --tile 32 --rest ground --blank none --labels"
    for name, options in MASKS.items():
        seen.form(name, f"{masks} {options}")


def bad_images(seen):
    shutil.copytree("images", "mixed")
    Path("mixed/a/broken.pgm").write_bytes(b"P5\n96")
    write_image("mixed/a/small.pgm", texture(20)[:8, :8])
    write_image("mixed/b/new.pgm", texture(21))
    shutil.copytree("gels.frag", "more.frag")
    options = "--angles 0,90 --tile 32 --split 50/25/25 --json"
    seen.run(f"frag plan INPUT=mixed {options}", statuses=(0, 8))
    seen.run(f"{PLAN} --sources 4 {options}", name="--size")
    seen.run(f"frag cut IMAGES=mixed DATASET=more.frag {options}", statuses=(8,))
    seen.run("frag diff BEFORE=gels.frag AFTER=more.frag --all --json", statuses=(0, 1))
    seen.run("frag diff BEFORE=more.frag AFTER=folds.frag --json", statuses=(0, 1))


def leaks(seen):
    """Each kind of leak that a cut lets through, a pair within one split, and warnings."""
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
    seen.run(f"frag cut IMAGES=leaky DATASET=leaky.frag --angles 0 --tile 32 --labels {labels}")
    seen.run("frag check DATASET=leaky.frag --json", statuses=(9,))
    seen.run("frag check DATASET=leaky.frag --groups groups.csv", statuses=(9,))
    seen.file("frag check --groups", "groups.csv")
    seen.form("--near and --likeness", "frag check DATASET=gels.frag --near 15 --likeness 0.7")


def scales(seen):
    rows = [f"{'ab'[i % 2]}/{i}.pgm,{'ab'[i % 2]},{1 + i % 2}\n" for i in range(8)]
    Path("scales.csv").write_text("path,kind,mpp\n" + "".join(rows))
    line = "frag cut IMAGES=images DATASET=scales.frag --tile 32 --angles 0 --labels ../scales.csv"
    seen.form("--columns with an empty title", f"{line} --columns class=kind,group=")
    joined = line.replace("scales.frag", "joined.frag") + " --split train"
    seen.form("--columns with a group of two", f"{joined} --columns class=kind,group=kind+mpp")
    seen.run("frag check DATASET=scales.frag --json")
    seen.run("frag info DATASET=scales.frag --json")


def descriptions(seen):
    seen.run("frag synth FOLDER=synthetic --size 128x128 --classes 2 --per-class 1")
    seen.run("frag info DATASET=gels.frag --json")
    seen.run("frag info DATASET=about.frag --json")
    seen.csv(
        "frag info --sources",
        seen.run("frag info DATASET=gels.frag --sources") or "",
        "\t",
    )
    if text := seen.run("frag info DATASET=about.frag --croissant"):
        seen.json("frag info --croissant", json.loads(text))
    seen.run("frag report DATASET=gels.frag -o gels.html")
    seen.choices(
        "frag preview DATASET=folds.frag -o preview.png --edge 200",
        {"--what": "overview tiles sheet contrast coverage"},
    )
    seen.run("frag doctor --json", statuses=(0, 8))
    seen.items.discard("json frag doctor: [].advice string")  # only if the machine lacks something
    seen.run("frag sign --new-key owner")
    seen.run("frag sign DATASET=gels.frag --key owner")


def exports(seen):
    pack = "frag pack DATASET=gels.frag --split test --count 4 --force --json"
    seen.choices(f"{pack} -o shards", {"--format": "jpg raw png"})
    for layout in ("webdataset", "imagefolder", "coordinates"):
        if seen.run(f"{pack} -o {layout}.out --layout {layout}"):
            seen.add(f"choice frag pack --layout {layout}")
        for path in sorted(Path(f"{layout}.out").rglob("*")):
            if path.suffix in (".csv", ".json"):
                seen.file(f"frag pack {layout} {path.name}", str(path))
    seen.run("frag verify PLACES=gels.frag PLACES=shards --pixels --json")
    for shard in Path("webdataset.out").rglob("*.tar"):
        shard.write_bytes(shard.read_bytes()[:1000])
    seen.run("frag verify PLACES=webdataset.out --json", statuses=(3,))


def samples(seen):
    seen.choices(
        "frag sample DATASET=gels.frag --count 4 --holdout 0.5 -o sample.tar",
        {
            "--policy": "random static dynamic hybrid",
            "--format": "raw png jpg",
            "--balance": "class none a:1,b:2",
            "--side": "train test",
        },
    )
    with tarfile.open("sample.tar") as tar:
        for member in tar:
            if member.name.endswith(".json"):
                seen.json("frag sample -o", json.load(tar.extractfile(member)))


STEPS = [make, recipes, bad_images, leaks, scales, descriptions, exports, samples]
