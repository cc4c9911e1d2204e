# SPDX-License-Identifier: Apache-2.0
"""eval and predict prepare a file equally, by the card; auto computes each feature once."""

import csv
import json
import os
import shutil
import tempfile
from pathlib import Path

import numpy as np
import tifffile

from programs import fragd, program

DYES = ["GFP", "mCherry"]
GRAINS = {
    "a": (2, 8),
    "b": (8, 2),
}  # of the two dyes, so another order would give the other class
random = np.random.default_rng(1)


def fragtrain(*words):
    return json.loads(program("fragtrain", *words, "--threads", 1, "--json"))


def field(label):
    blocks = [random.integers(40, 200, (64 // edge,) * 2) for edge in GRAINS[label]]
    return np.uint8([np.kron(one, np.ones((64 // len(one),) * 2)) for one in blocks])


def save(path, planes, names=DYES, size=1.0):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    about = {
        "axes": "CYX",
        "Channel": {"Name": names},
        "PhysicalSizeX": size,
        "PhysicalSizeY": size,
    }
    tifffile.imwrite(path, planes, ome=True, metadata=about)


def prepare():
    for label in GRAINS:
        for i in range(6):
            save(f"images/{label}/{i}.ome.tif", field(label), size=0.5 if i == 0 else 1.0)
        planes = field(label)
        save(f"new/{label}/plain.ome.tif", planes)
        save(f"new/{label}/swapped.ome.tif", planes[::-1], DYES[::-1])
        save(f"new/{label}/finer.ome.tif", field(label), size=0.4)
    recipe = "--channels", "0,1", "--crop", "bottom=16"
    program(
        "frag",
        "cut",
        "images",
        "images.frag",
        *recipe,
        "--tile",
        16,
        "--split",
        "train",
    )
    program(
        "fragtrain",
        "fit",
        "images.frag",
        "--input",
        16,
        "--epochs",
        2,
        "--count",
        200,
        "-o",
        "run",
    )
    fragtrain("auto", "images", *recipe, "--from", "run", "-o", "model")
    program(
        "frag",
        "cut",
        "new",
        "new.frag",
        "--channels",
        "0,1",
        "--tile",
        16,
        "--split",
        "test",
    )


def first_class(model, place):
    return {
        one["image"]: one["probabilities"]["a"]
        for one in fragtrain("predict", model, place)["images"]
    }


def check_alike(model):
    files = first_class(model, "new")
    assert files["a/swapped.ome.tif"] == files["a/plain.ome.tif"] != files["b/plain.ome.tif"]
    assert first_class(model, "new.frag") == files
    with fragd("new.frag") as (_, url):
        for place in "new.frag", url:
            fragtrain("eval", model, place, "--predictions", "eval.csv")
            with Path("eval.csv").open(encoding="utf-8") as file:
                rows = list(csv.DictReader(file))
            for name, expected in files.items():
                mean = np.mean([float(row["p_a"]) for row in rows if row["source"] == name])
                assert abs(mean - expected) < 1e-5, (model, name, mean, expected)
    warnings = " ".join(fragtrain("eval", model, "new.frag", "--as-cut")["warnings"])
    assert all(words in warnings for words in ("cropped", "mCherry, GFP", "pixel size")), warnings


def check_scaling():
    """0.4 becomes 0.5, the nearest size of training, not the median 1."""
    name = "new/a/finer.ome.tif"
    program("fragtrain", "predict", "run", name, "--fragments", "tiles.csv")
    with Path("tiles.csv").open(encoding="utf-8") as file:
        assert max(float(row["x"]) for row in csv.DictReader(file)) > 64 * 0.4
    weights = Path("run/weights.safetensors").read_bytes()
    assert weights.count(b"scaling") == 1
    Path("older.safetensors").write_bytes(weights.replace(b"scaling", b"unknown"))
    assert "median pixel size" in " ".join(
        fragtrain("predict", "older.safetensors", name)["warnings"]
    )


def check_other_dyes():
    save("other.ome.tif", field("a"), ["DAPI", "GFP"])
    warnings = fragtrain("predict", "model", "other.ome.tif")["warnings"]
    assert any("DAPI, GFP, but were GFP, mCherry" in one for one in warnings), warnings


def check_other_datasets():
    """Boxes without their names stay boxes, and a stripped channel can be cut again."""
    rows = [f"{label}/plain.ome.tif,{label},{x},0,32,64" for label in GRAINS for x in (0, 32)]
    Path("new/boxes.csv").write_text("\n".join(["path,class,x,y,w,h", *rows]))
    boxes = "--labels", "boxes.csv", "--channels", "0,1", "--anonymous"
    for name, options in ("boxes", boxes), ("stripped", ("--channels", 1, "--strip")):
        program("frag", "cut", "new", f"{name}.frag", "--tile", 24, "--split", "test", *options)
    assert len(set(first_class("run", "boxes.frag").values())) == 4
    assert fragtrain("eval", "run", "stripped.frag")["sources"] == 6


def check_asked_views():
    asked = "--channels", "0,1", "--tile", 24, "--angles", 0
    choices = fragtrain("auto", "images", *asked, "--from", "run", "-o", "asked")["choices"]
    (views,) = (one["chosen"] for one in choices if one["topic"] == "embed")
    assert views == "the whole image, 9 fragments of 24 px", views


def cached():
    return json.loads(program("frag", "cache", "--json"))["bytes"]


def check_features():
    halves = [
        {
            "type": "Feature",
            "properties": {"classification": {"name": name}},
            "geometry": {
                "type": "Polygon",
                "coordinates": [[[x, 0], [x + 32, 0], [x + 32, 64], [x, 64], [x, 0]]],
            },
        }
        for name, x in (("a", 0), ("b", 32))
    ]

    def learn(images):
        for i in images:
            save(f"slides/{i}.tif", field("a"))
            Path(f"slides/{i}.geojson").write_text(json.dumps(halves))
        recipe = "--labels", "{dir}/{stem}.geojson", "--channels", "0,1", "--tile", 16
        fragtrain(
            "auto",
            "slides",
            *recipe,
            "--from",
            "run",
            "--minutes",
            0.01,
            "-o",
            "outlined",
            "--force",
        )
        return cached()

    assert cached() > 0
    program("frag", "cache", "--clear")
    assert cached() == 0
    first = learn(range(8))
    assert learn([8]) < 1.2 * first, (
        "300 fragments are spread again, but only the ninth image's are computed"
    )
    for i, start in enumerate(("run", "outlined")):
        shutil.copytree("libfrag", f"copy{i}")
        said = fragtrain(
            "embed",
            "outlined/dataset.frag",
            "--from",
            start,
            "--depths",
            "usual",
            "--features",
            f"copy{i}/features",
        )
        assert said["fragments"] - said["computed"] >= 300, said


def check_limit():
    def age(folder):
        for file in Path(folder).rglob("*.safetensors"):
            os.utime(file, (1000, 1000))
        return set(Path(folder).rglob("*.safetensors"))

    named, usual = age("copy0"), age("libfrag")
    os.environ["FRAG_FEATURES_GIB"] = "0"
    fragtrain(
        "embed",
        "new.frag",
        "--from",
        "run",
        "--angles",
        0,
        "--features",
        "copy0/features",
    )
    assert all(file.exists() for file in named | usual)
    fragtrain("embed", "new.frag", "--from", "run", "--angles", 0)
    assert not any(file.exists() for file in usual)
    assert fragtrain("embed", "new.frag", "--from", "run", "--angles", 0)["computed"] == 0


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    os.environ["XDG_CACHE_HOME"] = work
    prepare()
    check_alike("run")
    check_alike("model")
    check_scaling()
    check_other_dyes()
    check_other_datasets()
    check_asked_views()
    check_features()
    check_limit()
