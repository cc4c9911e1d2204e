# SPDX-License-Identifier: Apache-2.0
"""Masks, strokes and outlines give a classifier of pixels, its maps, and shares with intervals."""

import csv
import itertools
import json
import os
import re
import shlex
import shutil
import tempfile
from pathlib import Path

import numpy as np
import samples
import tifffile
from PIL import Image, ImageDraw
from scipy.ndimage import gaussian_filter

from programs import program

VALUES = {"grass": 0, "gravel": 3, "pore": 7}
NAMED = "--values", ",".join(f"{name}={value}" for name, value in VALUES.items())
FILTERS = "--from-scratch", "--independent"
random = np.random.default_rng(1)


def specimen(width, height):
    """Two real textures with a wavy border, and dark pores of 7 pixels."""

    def texture(name):
        whole = np.array(Image.open(Path(os.environ["FRAG_SKIMAGE_DATA"], f"{name}.png")))
        moved = np.roll(np.tile(whole, (2, 3)), random.integers(512, size=2), (0, 1))
        return moved[:height, :width]

    y, x = np.mgrid[:height, :width]
    mask = np.where(x > width * random.uniform(0.2, 0.8) + 20 * np.sin(y / 15), 3, 0).astype("u1")
    for row, column in random.integers((height, width), size=(width * height // 900, 2)):
        mask[np.hypot(x - column, y - row) < 4] = 7
    image = np.where(mask == 3, texture("gravel") // 4 + 140, texture("grass") // 2 + 80)
    return np.where(mask == 7, 30, image).astype("u1"), mask


def save(path, pixels):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Image.fromarray(pixels).save(path)


def write_set(folder, count, masks="masks", change=lambda mask: mask):
    for i in range(count):
        image, mask = specimen(150, 110)
        save(f"{folder}/images/s{i}.png", image)
        save(f"{folder}/{masks}/s{i}.png", change(mask))


def auto(folder, model, *more):
    """It fits one head for a single image, but at least five for several, whatever their size."""
    words = folder, "-o", model, "--threads", 1, "--json", *more
    return json.loads(program("fragtrain", "auto", *words))


def table(path):
    return list(csv.DictReader(Path(path).read_text().splitlines()))


def check_masks():
    write_set("set/train", 3)
    write_set("set/test", 2)
    plan = auto("set", "model", *NAMED, *FILTERS, "--dry-run")["choices"]
    assert {"pixels", "features", "time"} <= {one["topic"] for one in plan}
    verdict = auto("set", "model", *NAMED, *FILTERS)["verdict"]
    assert (verdict["unit"], verdict["images"], verdict["grade"]) == ("pixel", 3, "good"), verdict
    assert verdict["share_error"] < verdict["guess"]["share_error"] / 2
    assert "Its map" in Path("model/report.html").read_text()

    # What eval measures is what predict writes.
    program("fragtrain", "predict", "model", "set/test/images", "--map", "set/test/maps")
    tested = json.loads(program("fragtrain", "eval", "model", "set", "--json"))["verdict"]
    right = [
        np.array(Image.open(f"set/test/maps/s{i}.png.labels.png"))
        == np.array(Image.open(f"set/test/masks/s{i}.png"))
        for i in range(2)
    ]
    assert tested["images"] == 2 and abs(tested["accuracy"] - np.mean(right)) < 1e-9
    assert np.mean(right) > 0.9 and not tested["warnings"], tested
    of_dataset = program("fragtrain", "eval", "model", "model/dataset.frag", "--json")
    assert json.loads(of_dataset)["verdict"]["accuracy"] == tested["accuracy"]
    assert "Training has used 3" in program("fragtrain", "eval", "model", "set", "--split=train")
    program("fragtrain", "report", "model", "-o", "stored.html")
    assert f"{verdict['mean_iou']:.3f}" in Path("stored.html").read_text()
    export = "fragtrain", "export", "model", "--to", "onnx", "-o", "a.onnx"
    assert "of pixels" in program(*export, status=3)
    for more, keeps_features in ((), True), (("--forget-sources",), False):
        program("fragtrain", "export", "model", "--to", "safetensors", "-o", "a.safetensors", *more)
        assert (b"familiar.mean" in Path("a.safetensors").read_bytes()) == keeps_features


def area_of(ring):
    x, y = np.array(ring).T
    return abs(x[:-1] @ y[1:] - x[1:] @ y[:-1]) / 2


def check_maps():
    """The larger image has six tiles."""
    masks = {}
    for name, size in {"a/1.png": (1100, 520), "a/2.png": (40, 30), "b/1.png": (300, 90)}.items():
        image, masks[name] = specimen(*size)
        save(f"new/{name}", image)
    predict = "fragtrain", "predict", "model", "new", "--pixel-size", 0.5, "-o", "areas.csv"
    program(*predict, "--map", "tiff", "--map-form", "ome-tiff", "--threads", 1)
    program(*predict, "--map", "maps", "--geojson", "outlines", "--points", "points.csv",
            "--group", "([^/]+)/", "--by-group", "groups.csv")  # fmt: skip
    labels = Image.open("maps/a_1.png.labels.png")
    assert labels.mode == "P" and np.mean(np.array(labels) == masks["a/1.png"]) > 0.9
    with tifffile.TiffFile("tiff/a_1.png.labels.ome.tif") as pyramid:
        assert np.mean(pyramid.asarray() == np.array(labels)) > 0.9999
        assert [one.shape for one in pyramid.series[0].levels][-1] == (130, 275)
        assert 'PhysicalSizeX="0.5"' in pyramid.ome_metadata

    rows, features = table("areas.csv"), json.loads(Path("outlines/a_1.png.geojson").read_text())
    for name, value in VALUES.items():
        pixels = np.sum(np.array(labels) == value)
        assert int(rows[0][f"pixels_{name}"]) == pixels == 4 * float(rows[0][f"um2_{name}"])
        polygons = [
            one["geometry"]["coordinates"]
            for one in features["features"]
            if one["properties"]["classification"]["name"] == name
        ]
        assert sum(area_of(rings[0]) - sum(map(area_of, rings[1:])) for rings in polygons) == pixels
        in_group = sum(int(row[f"pixels_{name}"]) for row in rows[:2])
        assert int(table("groups.csv")[0][f"pixels_{name}"]) == in_group
    return masks


def check_count(masks):
    assert "no point has a class" in program("fragtrain", "count", "points.csv", status=3)
    names, points = {value: name for name, value in VALUES.items()}, table("points.csv")
    assert 180 < [point["image"] for point in points].count("a/1.png") < 200
    for point in points:
        point["class"] = names[masks[point["image"]][int(point["y"]), int(point["x"])]]
    with open("points.csv", "w", newline="") as file:
        writer = csv.DictWriter(file, points[0])
        writer.writeheader()
        writer.writerows(reversed(points))
    truth = np.concatenate([mask.ravel() for mask in masks.values()])
    counted = json.loads(program("fragtrain", "count", "points.csv", "--json"))["classes"]
    for one in counted:
        assert one["interval"][0] < np.mean(truth == VALUES[one["name"]]) < one["interval"][1], one
    assert np.ptp(counted[0]["interval"]) < 0.8 * np.ptp(counted[0]["interval_of_points"])
    assert "not for new specimens" in " ".join(program("fragtrain", "count", "points.csv").split())
    again = "fragtrain", "predict", "model", "new", "--points", "points.csv"
    assert "exists" in program(*again, status=2) and table("points.csv")[0]["class"]


def check_left_out_class(masks):
    """The table of predict and the count both give shares of the rest, and the whole areas."""
    predict = "fragtrain", "predict", "model", "new", "--pixel-size", 0.5
    assert "pore" in program(*predict, "--leave-out", "glass", status=2)
    program(*predict, "--leave-out", "pore", "-o", "rest.csv")
    for rest, whole in zip(table("rest.csv"), table("areas.csv"), strict=True):
        grass, gravel = (int(whole[f"pixels_{name}"]) for name in ("grass", "gravel"))
        assert abs(float(rest["share_grass"]) - grass / (grass + gravel)) < 1e-4
        assert (rest["share_pore"], rest["um2_pore"]) == ("", whole["um2_pore"])
    program("fragtrain", "count", "points.csv", "--leave-out", "pore", "-o", "counted.csv")
    truth = np.concatenate([mask.ravel() for mask in masks.values()])
    grass, gravel, pore = table("counted.csv")
    assert abs(float(grass["share"]) + float(gravel["share"]) - 1) < 1e-6 and pore["share"] == ""
    assert float(grass["share_low"]) < np.mean(truth[truth != 7] == 0) < float(grass["share_high"])
    assert float(grass["um2_low"]) < np.sum(truth == 0) / 4 < float(grass["um2_high"])


def check_stated_pixel_size():
    """The files state 0.25 in vain, for each command that takes a pixel size."""
    image, mask = specimen(150, 110)
    save("stated/masks/s0.png", mask)
    Path("stated/images").mkdir()
    stated = {"resolution": (4e4, 4e4), "resolutionunit": "CENTIMETER"}
    tifffile.imwrite("stated/images/s0.tif", image, **stated)
    auto("stated", "of-half", *NAMED, *FILTERS, "--pixel-size", 0.5)
    for size, is_scaled in (0.5, False), (0.25, True):
        maps = "--map", f"maps-{size}", "--pixel-size", size
        program("fragtrain", "predict", "of-half", "stated/images/s0.tif", *maps)
        (labels,) = Path(f"maps-{size}").glob("*.labels.png")
        assert Image.open(labels).width == (75 if is_scaled else 150)
    own = "of-half", "stated", "--split", "train", "--json"
    tested = [
        json.loads(program("fragtrain", "eval", *own, *more))["verdict"]
        for more in ((), ("--pixel-size", 0.25), ("--pixel-size", 0.5))
    ]
    assert tested[0]["accuracy"] == tested[1]["accuracy"] < tested[2]["accuracy"]


def check_strokes():
    """As ilastik exports them: 0 is no label."""

    def strokes(mask):
        return np.where(np.arange(mask.shape[0])[:, None] % 20 == 9, mask + 1, 0).astype("u1")

    write_set("drawn", 2, "labels", strokes)
    asked = program("fragtrain", "auto", "drawn", "-o", "sparse", status=3)
    assert "--values class1=1,class4=4,class8=8" in asked, asked
    Path("drawn/labels").rename("drawn/strokes")
    samples.encoder()
    record = auto("drawn/images", "sparse", "--from", "encoder", "--independent")
    assert record["verdict"]["share_error"] is None and "untested" in record["verdict_text"]
    assert "with filters and patches" in str(record["choices"])
    assert "without a class" not in str(record["notes"]), "strokes leave most pixels open"
    said = json.loads(program("fragtrain", "predict", "sparse", "set/test/images", "--json"))
    assert str(said["notes"]).count("untested") == 1 and not said["warnings"], said
    chosen = {one["topic"]: one["chosen"] for one in record["choices"]}
    assert chosen["smoothing"] == "0.0 px", "the preview is not smoothed either"

    Path("drawn/images/s1.png").unlink()
    alone = auto("drawn/images", "alone", "--from", "encoder")
    assert alone["verdict"]["grade"] == "unknown"
    values = "--values", "class1=0,class4=3,class8=7"
    tested = json.loads(program("fragtrain", "eval", "alone", "set/test", *values, "--json"))
    assert tested["model"] != "filters" and tested["verdict"]["accuracy"] > 0.75, tested


def check_outlines():
    for folder, left in ("coco", 20), ("more-coco", 50):
        corners = [left, 10, 130, 30, 70, 100]
        image = Image.fromarray(specimen(150, 110)[0] // 2)
        ImageDraw.Draw(image).polygon(corners, 240)
        save(f"{folder}/0.png", np.array(image))
        coco = {
            "images": [{"id": 0, "file_name": "upload/0.png"}],
            "annotations": [{"image_id": 0, "category_id": 1, "segmentation": [corners]}],
            "categories": [{"id": 1, "name": "<b>"}],
        }
        Path(folder, "all.json").write_text(json.dumps(coco))
    options = "--per", "pixel", "--labels", "all.json", *FILTERS
    assert "--rest" in program("fragtrain", "auto", "coco", "-o", "outlined", *options, status=3)
    auto("coco", "outlined", *options, "--rest", "ground")
    tested = program("fragtrain", "report", "outlined", "more-coco", "--json", "-o", "tested.html")
    assert json.loads(tested)["verdict"]["mean_iou"] > 0.9
    for page in "outlined/report.html", "tested.html":
        assert "<b>" not in Path(page).read_text()
    assert "mean IoU" in program("fragtrain", "eval", "outlined", "coco", "--split", "train")


def check_fragments():
    """A recipe still gives a classifier of fragments, which cannot measure the pores. Its dataset
    has the masks for one that can."""
    recipe = '[labels]\nfrom = "mask"\nmask = "masks/{stem}.png"\n'
    Path("r.toml").write_text(recipe + "values = { grass = 0, gravel = 3, pore = 7 }\n")
    options = "--recipe", "r.toml", "--tile", 32, "--angles", 0, "--from", "encoder"
    record = auto("set/train", "tiles", *options, "--independent")
    assert record["verdict"]["unit"] == "fragment" and "pore covers" in record["verdict_text"]
    said = json.loads(program("fragtrain", "predict", "tiles", "new/b", "--shares", "--json"))
    assert any("--per pixel" in warning for warning in said["warnings"])
    assert said["images"] and not any("shares" in row for row in said["images"])
    record = auto("tiles/dataset.frag", "of-dataset", "--per", "pixel", "--from-scratch")
    assert record["verdict"]["unit"] == "pixel" and record["verdict"]["mean_iou"] > 0.9


def check_thin_and_partial():
    """No fragment is mostly pore, and the labels end with the first of two windows."""
    for i in range(2):
        # The labelled part has both textures, or one image could not teach those of the other.
        image, mask = map(np.hstack, zip(specimen(512, 40), specimen(488, 40), strict=True))
        save(f"thin/images/{i}.png", image)
        save(f"thin/masks/{i}.png", np.where(np.arange(1000) < 512, mask == 7, 255).astype("u1"))
    verdict = auto("thin", "pores", *FILTERS)["verdict"]
    assert verdict["classes"][1]["iou"] > 0.9 and verdict["complete_images"] == 0, verdict


def check_glass_hides_nothing():
    def on_glass(pixels, labels=0, edge=320):
        image = random.normal(240, 2, (edge, edge)).astype("u1")
        mask = np.full_like(image, 9)
        y, x = random.integers(8, 180, 2)
        image[y : y + 128, x : x + 128], mask[y : y + 128, x : x + 128] = pixels, labels
        return image, mask

    for i in range(4):
        image, mask = on_glass(*specimen(128, 128))
        save(f"slides/images/{i}.png", image)
        save(f"slides/masks/{i}.png", mask)
    auto("slides", "slides.model", *FILTERS)
    stripes = np.tile(130 + 70 * np.sign(np.sin(np.arange(128) / 2)), (128, 1))
    for edge in 320, 600:
        save(f"on-glass/foreign{edge}.png", on_glass(stripes, edge=edge)[0])
        save(f"on-glass/own{edge}.png", on_glass(specimen(128, 128)[0], edge=edge)[0])
    rows = json.loads(program("fragtrain", "predict", "slides.model", "on-glass", "--json"))
    assert [one["unfamiliar"] > 1 for one in rows["images"]] == [True, True, False, False], rows


def check_changed_colours():
    image = np.array(Image.open(Path(os.environ["FRAG_SKIMAGE_DATA"], "ihc.png")))[..., :3]
    is_brown = gaussian_filter(image[..., 0] - image[..., 2].astype(float), 6) > 20
    for y, x in itertools.product((0, 256), repeat=2):
        save(f"stained/images/{y}-{x}.png", image[y : y + 256, x : x + 256])
        save(f"stained/masks/{y}-{x}.png", is_brown[y : y + 256, x : x + 256].astype("u1"))
    auto("stained", "stained.model", "--per", "pixel", "--from-scratch")
    for i, pixels in enumerate((image, image[..., ::-1], 255 - image)):
        save(f"exchanged/{i}.png", pixels)
    rows = json.loads(program("fragtrain", "predict", "stained.model", "exchanged", "--json"))
    assert [one["unfamiliar"] > 1 for one in rows["images"]] == [False, True, True], rows


def check_refusal_before_the_cut():
    refused = "fragtrain", "auto", "set/train", "-o", "uncut", "--depths", "none"
    assert "leave out" in program(*refused, status=2) and not Path("uncut").exists()


def check_unclear_masks():
    shutil.copytree("set/train", "mixed")
    shutil.copytree("mixed/masks", "mixed/guessed_masks")
    assert "several sets" in program("fragtrain", "auto", "mixed", "-o", "none", status=3)
    shutil.rmtree("mixed/guessed_masks")
    for i, bright in enumerate((1, 255, 255)):
        save(f"mixed/masks/s{i}.png", (specimen(150, 110)[1] > 0).astype("u1") * np.uint8(bright))
    assert "255 can be a class" in program("fragtrain", "auto", "mixed", "-o", "none", status=3)
    save("mixed/masks/s0.png", specimen(150, 110)[0])
    assert "numbered objects" in program("fragtrain", "auto", "mixed", "-o", "none", "--per",
                                         "pixel", status=3)  # fmt: skip


def follow(refusal):
    """Runs each command that was printed, and yields the classes that it gives."""
    for command in re.findall(r"^ +\S*fragtrain (auto .*)$", refusal, re.M):
        words = shlex.split(command)
        if "--table" in words:  # "none of these" writes a table to fill in
            assert "has been written" in program("fragtrain", *words, status=4)
        else:
            yield json.loads(program("fragtrain", *words))["classes"]


def check_published_layout():
    """Phases are painted over the image, and only the training images have masks."""
    for i in range(2):
        image, mask = specimen(150, 110)
        save(f"paper/train/s{i}.png", image)
        paints = np.where(mask[..., None] == 3, np.uint8([255, 0, 0]), np.uint8([0, 0, 255]))
        save(f"paper/train_gt/gt_{i}.png", np.where(mask[..., None] > 0, paints, image[..., None]))
    image, mask = specimen(150, 110)
    save("paper/test/s9.png", image)
    record = auto("paper", "painted", *FILTERS)
    assert record["classes"] == ["0000ff", "ff0000", "unpainted"], record["classes"]
    assert Image.open("painted/survey.png").width > 500
    assert any(one["topic"] == "classes" and "ff0000" in one["chosen"] for one in record["choices"])
    said = json.loads(program("fragtrain", "predict", "painted", "paper", "--json"))
    assert len(said["images"]) == 3 and len(said["ignored"]) == 2, said
    assert abs(said["images"][0]["shares"]["unpainted"] - np.mean(mask == 0)) < 0.05
    assert "mean IoU" in program("fragtrain", "eval", "painted", "paper", "--split", "train")
    assert "found no masks" in program("fragtrain", "eval", "painted", "paper/test", status=2)

    for path in "paper/train/s1.png", "paper/train_gt/gt_1.png":
        Path(path).unlink()
    partial = auto("paper", "partial", "--values", "gravel=#ff0000,pore=#0000ff", *FILTERS)
    assert "--rest" in partial["verdict_text"]
    said = json.loads(program("fragtrain", "predict", "partial", "paper/test", "--json"))
    assert any("as one of gravel, pore" in warning for warning in said["warnings"]), said


def check_printed_commands():
    options = "-o", "printed", "--force", "--json", *FILTERS
    shutil.copytree("paper/train_gt", "paper/train_gt2")
    assert len(list(follow(program("fragtrain", "auto", "paper", *options, status=3)))) == 2
    for name in "grass_1", "grass_2", "grass_3", "gravel_1", "gravel_2", "gravel_3":
        save(f"flat/{name}.png", specimen(64, 64)[0])
    options = "-o", "named", "--force", "--json", "--from", "encoder", "--independent"
    refusal = program("fragtrain", "auto", "flat", *options, status=3)
    assert list(follow(refusal)) == [["grass", "gravel"]], refusal


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    os.environ.update(XDG_CACHE_HOME=work, HF_HUB_OFFLINE="1")
    check_masks()
    mapped = check_maps()
    check_count(mapped)
    check_left_out_class(mapped)
    check_stated_pixel_size()
    check_strokes()
    check_outlines()
    check_fragments()
    check_thin_and_partial()
    check_refusal_before_the_cut()
    check_unclear_masks()
    check_published_layout()
    check_printed_commands()
    check_glass_hides_nothing()
    check_changed_colours()
