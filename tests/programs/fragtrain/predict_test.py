# SPDX-License-Identifier: Apache-2.0
"""`fragtrain predict` cuts files, folders and datasets like the network's training fragments.

Tables, JSON and maps agree with each other, with `fragtrain eval` and with the exported network.
Unreadable images are named, and the others are classified.
"""
import csv
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

os.environ["OMP_WAIT_POLICY"] = "passive"

import numpy as np
import tifffile
import torch
from PIL import Image

PROGRAMS = Path(os.environ["FRAG_BIN_DIR"])
KINDS = ["cells", "fibres", "network"]
COLOURS = [(230, 159, 0), (86, 180, 233), (0, 158, 115)]  # the first three of Okabe and Ito's


def program(name, *arguments, status=0):
    command = [PROGRAMS / name, *map(str, arguments)]
    run = subprocess.run(command, capture_output=True, text=True)
    assert run.returncode == status, (arguments, run.returncode, run.stdout, run.stderr)
    return run


def predict(folder, *arguments, run="run", status=0):
    return program("fragtrain", "predict", folder / run, *arguments, "--threads", 1, status=status)


def rows_of(path):
    with open(path, encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file))


def probabilities(rows):
    return np.array([[float(row[f"p_{name}"]) for name in KINDS] for row in rows])


def prepare(folder):
    """A network that has learned something, from fragments of 64 px with stretched contrast."""
    program("frag", "synth", folder / "images", "--size", "300x200", "--per-class", 4)
    recipe = ["--tile", 64, "--overlap", 0.25, "--angles", "0,90", "--contrast", "stretch"]
    program("frag", "cut", folder / "images", folder / "gels.frag", *recipe, "--split", "50/50")
    settings = ["--model", "small", "--epochs", 2, "--count", 150, "--threads", 1]
    program("fragtrain", "fit", folder / "gels.frag", "-o", folder / "run", *settings)


def check_folder(folder):
    """Each image has a line, and it agrees with the lines of its fragments."""
    tables = ["-o", folder / "images.csv", "--fragments", folder / "fragments.csv"]
    said = predict(folder, folder / "images", *tables).stdout
    images, fragments = rows_of(folder / "images.csv"), rows_of(folder / "fragments.csv")
    paths = (folder / "images").rglob("*.png")
    names = sorted(str(path.relative_to(folder / "images")) for path in paths)
    assert [row["image"] for row in images] == names
    for row in images:
        of_it = [one for one in fragments if one["image"] == row["image"]]
        # 300 and 200 px hold 5 and 3 tiles of 64 px, 48 px apart.
        assert int(row["fragments"]) == len(of_it) == 5 * 3, row
        mean = probabilities(of_it).mean(0)
        assert np.allclose(probabilities([row])[0], mean, atol=1e-4)
        assert row["class"] == KINDS[mean.argmax()]
        assert np.isclose(float(row["probability"]), mean.max(), atol=1e-4)
        called = [KINDS[one] for one in probabilities(of_it).argmax(1)]
        assert called == [one["class"] for one in of_it]
        assert int(row["votes"]) == called.count(row["class"])
    counts = [sum(row["class"] == name for row in images) for name in KINDS]
    summary = ", ".join(f"{name} {count}" for name, count in zip(KINDS, counts))
    assert said == f"12 images: {summary}\n", said
    places = [fragments[6][key] for key in ("angle", "row", "column", "x", "y", "w")]
    assert places == ["0", "1", "1", "80.0000", "80.0000", "64"], places
    return images, fragments


def check_dataset(folder, images, fragments):
    """A dataset's sources give the same rows as their files, and `eval` the same probabilities."""
    tables = ["-o", folder / "set.csv", "--fragments", folder / "set-fragments.csv"]
    predict(folder, folder / "gels.frag", "--split", "test", *tables)
    by_name = {row["image"]: row for row in images}
    rows = rows_of(folder / "set.csv")
    assert len(rows) == 6 and all(row == by_name[row["image"]] for row in rows)

    words = ["--count", 150, "--threads", 1, "--predictions", folder / "eval.csv"]
    program("fragtrain", "eval", folder / "run", folder / "gels.frag", *words)
    table = (folder / "gels.frag/sources.jsonl").read_text()
    about = {row["name"]: row for row in map(json.loads, table.splitlines())}
    met = 0
    for row in rows_of(folder / "eval.csv"):
        number = int(row["id"]) - about[row["source"]]["first_fragment"]
        if number < 15:  # at angle 0
            same = [one for one in fragments if one["image"] == row["source"]][number]
            assert np.allclose(probabilities([same]), probabilities([row]), atol=1e-4), (same, row)
            met += 1
    assert met > 20

    words = ["--angles", "0,90", "--json", "--split", "test"]
    turned = predict(folder, folder / "gels.frag", *words).stdout
    assert {one["fragments"] for one in json.loads(turned)["images"]} == {30}
    said = predict(folder, folder / "gels.frag", "--angles", "30", status=2).stderr
    assert "30 degrees is not one of" in said, said
    said = predict(folder, folder / "gels.frag", "--split", "val", status=2).stderr
    assert "no split \"val\"" in said, said


def check_exported(folder):
    """The exported network agrees with the table, on a tile that Python cuts and stretches."""
    program("fragtrain", "export", folder / "run", "--to", "torchscript", "-o", folder / "gels.pt")
    name = "fibres/fibres-002.png"
    pixels = np.array(Image.open(folder / "images" / name))
    levels = np.sort(pixels.ravel())
    low, high = (int(levels[int(np.ceil(share * levels.size)) - 1]) for share in (0.005, 0.995))
    width = high - low
    stretched = np.clip((2 * (pixels.astype(int) - low) * 255 + width) // (2 * width), 0, 255)
    tile = torch.from_numpy(stretched[48:112, 96:160])[None, None]
    said = torch.jit.load(str(folder / "gels.pt"))(tile).softmax(1).numpy()
    place = {"image": name, "x": "128.0000", "y": "80.0000"}
    row = [one for one in rows_of(folder / "fragments.csv") if one | place == one]
    assert len(row) == 1 and np.allclose(said, probabilities(row), atol=1e-4), (said, row)


def check_small_and_bad(folder):
    mixed = folder / "mixed"
    mixed.mkdir()
    source = Image.open(folder / "images/cells/cells-001.png")
    source.crop((0, 0, 50, 40)).save(mixed / "small.png")
    source.save(mixed / "good.png")
    (mixed / "torn.png").write_bytes((mixed / "good.png").read_bytes()[:3000])
    (mixed / "notes.txt").write_text("no image, and not named like one")
    shutil.copy(mixed / "good.png", os.fsencode(mixed) + b"/caf\xe9.png")
    run = predict(folder, mixed, "--json", "--map", folder / "maps", status=8)
    answer = json.loads(run.stdout)
    images = [(one["image"], one["fragments"]) for one in answer["images"]]
    assert images == [("good.png", 15), ("small.png", 1)]
    assert [one["image"] for one in answer["left_out"]] == ["caf\\xE9.png", "torn.png"]
    assert "torn.png: " in run.stderr, run.stderr
    assert "caf\\xE9.png: its name is not UTF-8; rename it" in run.stderr, run.stderr
    assert "2 images could not be classified, 2 could" in run.stderr, run.stderr
    drawn = ["good.png.evidence.png", "good.png.map.png", "small.png.evidence.png"]
    assert sorted(os.listdir(folder / "maps")) == drawn
    assert sum(answer["images"][0]["votes"].values()) == 15
    assert set(answer["images"][0]["probabilities"]) == set(KINDS)

    said = predict(folder, mixed / "torn.png", "-o", folder / "none.csv", status=3).stderr
    assert "torn.png" in said, said
    assert rows_of(folder / "none.csv") == []
    table = predict(folder, mixed / "small.png", mixed / "good.png").stdout.splitlines()
    assert table[0].startswith("image,class,probability,votes,fragments,unfamiliar,p_cells,"), table
    assert len(table) == 3, table
    predict(folder, mixed, "-o", folder / "some.csv", "--skip-bad")
    assert "absent.png" in predict(folder, mixed / "absent.png", status=4).stderr
    (folder / "empty").mkdir()
    assert "this folder contains no image" in predict(folder, folder / "empty", status=4).stderr


def check_colour(folder):
    grey = folder / "images/cells/cells-001.png"
    Image.open(grey).convert("RGB").save(folder / "colour.png")
    assert "colours are dropped" in predict(folder, folder / "colour.png").stderr
    assert "colours" not in predict(folder, grey).stderr


def check_map(folder, fragments):
    """Each fragment's centre has its class's colour, the more opaque the more probable."""
    name = "network/network-003.png"
    predict(folder, folder / "images" / name, "-o", folder / "one.csv", "--map", folder / "one")
    drawn = list((folder / "one").glob("*.map.png"))
    assert len(drawn) == 1 and drawn[0].name.endswith("network_network-003.png.map.png"), drawn
    drawing = np.array(Image.open(drawn[0])).astype(float)
    assert drawing.shape[1] == 800, drawing.shape  # enlarged
    assert drawing.shape[0] > 533, drawing.shape  # with a legend below
    image = Image.open(folder / "images" / name)
    grey = np.array(image.resize((800, 533), Image.BILINEAR)).astype(float)
    levels = np.sort(np.array(Image.open(folder / "images" / name)).ravel())
    low, high = levels[int(0.005 * levels.size)], levels[int(0.995 * levels.size)]
    grey = np.clip((grey - low) * 255 / (high - low), 0, 255)
    for row in fragments:
        if row["image"] == name:
            x, y = (int(float(row[key]) * 800 / 300) for key in "xy")
            patch = (slice(y - 10, y + 10), slice(x - 10, x + 10))
            opacity = 0.6 * (float(row["p_" + row["class"]]) - 1 / 3) * 3 / 2
            colour = np.array(COLOURS[KINDS.index(row["class"])])
            expected = (1 - opacity) * grey[patch].mean() + opacity * colour
            seen = drawing[patch].mean((0, 1))
            assert np.abs(seen - expected).max() < 3, (row, seen, expected)


def check_geojson(folder, fragments):
    """Outlines cover the image without overlaps, with the classes of the table."""
    name = "cells/cells-002.png"
    predict(folder, folder / "images" / name, "-o", folder / "one.csv", "--geojson", folder / "geo")
    (file,) = (folder / "geo").iterdir()
    collection = json.loads(file.read_text())
    assert collection["type"] == "FeatureCollection", collection.keys()
    rows = [row for row in fragments if row["image"] == name]
    assert len(collection["features"]) == len(rows) == 15
    area = 0
    for feature, row in zip(collection["features"], rows):
        (ring,) = feature["geometry"]["coordinates"]
        assert ring[0] == ring[-1] and len(ring) == 5, ring
        # Above 0 if the ring runs counterclockwise, as RFC 7946 wants it.
        area += sum(x * b - a * y for (x, y), (a, b) in zip(ring, ring[1:])) / 2
        shown = feature["properties"]
        assert shown["classification"]["name"] == row["class"], (shown, row)
        assert shown["classification"]["color"] == list(COLOURS[KINDS.index(row["class"])])
        difference = shown["measurements"]["p_cells"] - float(row["p_cells"])
        assert abs(difference) < 1e-4, (shown, row)
    assert np.isclose(area, 300 * 200), area

    words = ["--geojson", folder / "regions", "--geojson-form", "regions"]
    predict(folder, folder / "images" / name, "-o", folder / "one.csv", *words)
    (file,) = (folder / "regions").iterdir()
    regions = json.loads(file.read_text())["features"]
    counts = [one["properties"]["measurements"]["fragments"] for one in regions]
    assert sum(counts) == 15, counts


def check_outlines_in_file(folder):
    """Outlines are in the pixels of the file, although the recipe crops and scales it."""
    recipe = ["--fit", "whole", "--resize", "32x32", "--crop", "left=40,top=30,bottom=10"]
    for name, more in ("cropped.frag", []), ("stripped.frag", ["--strip"]):
        program("frag", "cut", folder / "images", folder / name, *recipe, *more)
    settings = ["--model", "mlp", "--epochs", 1, "--threads", 1]
    program("fragtrain", "fit", folder / "cropped.frag", "-o", folder / "cropped", *settings)
    for place, form in ("images/cells/cells-002.png", "tiles"), ("cropped.frag", "regions"):
        words = ["--geojson", folder / f"cropped-{form}", "--geojson-form", form]
        predict(folder, folder / place, *words, run="cropped")
        file = next((folder / f"cropped-{form}").iterdir())
        (ring,) = json.loads(file.read_text())["features"][0]["geometry"]["coordinates"]
        assert np.allclose([np.min(ring, 0), np.max(ring, 0)], [[40, 30], [300, 190]]), ring
    said = predict(folder, folder / "stripped.frag", "--geojson", folder / "none", status=2).stderr
    assert "give the image files" in said, said


def check_stack(folder):
    """Outlines lie on the slice of their page."""
    pages = np.random.default_rng(1).integers(0, 256, (2, 3, 64, 64), np.uint8)
    tifffile.imwrite(folder / "stack.tif", pages, imagej=True, metadata={"axes": "TZYX"})
    predict(folder, folder / "stack.tif", "--geojson", folder / "slices")
    planes = []
    for file in sorted((folder / "slices").iterdir()):
        (feature,) = json.loads(file.read_text())["features"]
        plane = feature["geometry"].get("plane", {"t": 0, "z": 0})
        planes.append((plane["t"], plane["z"]))
    assert planes == [(t, z) for t in range(2) for z in range(3)], planes


def check_crop(folder):
    """A dataset without a crop gets that of training."""
    recipe = ["--tile", 64, "--angles", 0, "--split", "50/50"]
    for name, crop in ("trimmed", ["--crop", "top=9,bottom=30"]), ("whole", []):
        program("frag", "cut", folder / "images", folder / f"{name}.frag", *recipe, *crop)
    short = ["--model=small", "--epochs=1", "--count=30", "--threads=1", "-o", folder / "cropping"]
    program("fragtrain", "fit", folder / "trimmed.frag", *short)
    places = ("images", "whole.frag", "trimmed.frag")
    tables = [predict(folder, folder / place, run="cropping").stdout for place in places]
    assert len({tuple(sorted(table.splitlines())) for table in tables}) == 1, tables
    words = [folder / "cropping", folder / "whole.frag", "--count", 30]
    assert "add --crop top=9,bottom=30" in program("fragtrain", "eval", *words, "--as-cut").stderr


def check_names(folder):
    """Equal names in several folders stay apart, long ones fit a file, and maps are no input."""
    places = [folder / ("細" * 45), folder / "other"]
    for place in places:
        place.mkdir()
        shutil.copy(folder / "images/cells/cells-001.png", place / ("胞" * 45 + ".png"))
    for _ in range(2):
        table = predict(folder, *places, "--map", places[1] / "maps", "--quiet").stdout
        assert [Path(row["image"]).parent for row in csv.DictReader(table.splitlines())] == places


def check_older_weights(folder):
    """If a card has no recipe, the fragment size in it is used, with a message."""
    (folder / "old").mkdir()
    data = (folder / "run/weights.safetensors").read_bytes()
    length = int.from_bytes(data[:8], "little")
    header = json.loads(data[8 : 8 + length])
    frag = json.loads(header["__metadata__"]["frag"])
    del frag["card"]["recipe"]
    header["__metadata__"]["frag"] = json.dumps(frag)
    text = json.dumps(header).encode()
    text += b" " * (-len(text) % 8)
    changed = len(text).to_bytes(8, "little") + text + data[8 + length :]
    (folder / "old/weights.safetensors").write_bytes(changed)
    run = predict(folder, folder / "images/cells/cells-001.png", "--json", run="old")
    assert "do not record how their fragments were cut" in run.stderr, run.stderr
    assert "64 px" in run.stderr, run.stderr
    assert json.loads(run.stdout)["images"][0]["fragments"] == 8 * 5  # half overlap


def main():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        prepare(folder)
        images, fragments = check_folder(folder)
        check_dataset(folder, images, fragments)
        check_exported(folder)
        check_small_and_bad(folder)
        check_colour(folder)
        check_map(folder, fragments)
        check_geojson(folder, fragments)
        check_outlines_in_file(folder)
        check_stack(folder)
        check_crop(folder)
        check_names(folder)
        check_older_weights(folder)


main()
