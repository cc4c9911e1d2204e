# SPDX-License-Identifier: Apache-2.0
"""Slides and other new images: their resolution, glass, regions, tiles and ways of reading."""

import csv
import json
import os
import subprocess
import tempfile
from pathlib import Path

import numpy as np
import samples
import tifffile
from PIL import Image
from standing_grid import run

from programs import BIN


def predict(words):
    return json.loads(run(f"fragtrain predict {words} --threads 1 --json"))["images"]


def write_slide(path, pixels, size, levels=1):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    with tifffile.TiffWriter(path) as file:
        for level in range(levels):
            scale = {"resolution": (1e4 / size / 2**level,) * 2, "resolutionunit": "centimeter"}
            small = pixels[:: 2**level, :: 2**level]
            file.write(small, tile=(256, 256), subfiletype=min(level, 1), metadata=None, **scale)


def write_boxes(path, *boxes):
    features = [
        {
            "type": "Feature",
            "geometry": {"type": "Polygon", "coordinates": [[(x, y), (r, y), (r, b), (x, b)]]},
            "properties": {"classification": {"name": name}} if name else {},
        }
        for name, x, y, r, b in boxes
    ]
    Path(path).write_text(json.dumps({"type": "FeatureCollection", "features": features}))


def check_plans():
    write_slide("slide/a.tif", np.full((8192, 8192), 200, np.uint8), 0.5, levels=4)
    for edge, more, size in (3900, "", "2.00"), (60, "", "1.00"), (3900, "--level 2", None):
        write_boxes("slide/a.geojson", ("a", 0, 0, edge, 8000), ("b", 4100, 0, 8000, 8000))
        plan = run(f"fragtrain auto slide -o p --from-scratch --minutes 5 --dry-run --json {more}")
        chosen = [one["chosen"] for one in json.loads(plan)["choices"]]
        assert [one.split()[2] for one in chosen if "read at" in one] == [size] * bool(size)
        assert "made by pasting fragments into each other" in chosen, chosen
        assert "160 px at random angles" in chosen, chosen
    # The advice for a slide without a pixel size works, also if it has no coarser level.
    tifffile.imwrite("slide/a.tif", np.full((8192, 8192), 200, np.uint8), tile=(256, 256))
    line = "fragtrain auto slide -o p --from-scratch --minutes 5 --dry-run"
    said = subprocess.run([f"{BIN}/fragtrain", *line.split()[1:]], capture_output=True, check=True)
    assert b"in micrometres with --pixel-size" in said.stderr, said
    assert "read at 2.00" in run(f"{line} --json --pixel-size 0.5")


def check_one_slide():
    """Its boxes show no border, but the map follows one."""
    y, x = np.ogrid[:2048, :2048]
    tissue = x > 1024 + 60 * np.sin(y / 40)
    pixels = np.random.default_rng(1).normal(230 - 100 * tissue, 2 + 20 * tissue)
    write_slide("one/a.tif", np.uint8(pixels).repeat(2, 0).repeat(2, 1), 1, levels=2)
    write_boxes("one/a.geojson", ("glass", 0, 0, 1500, 2000), ("tissue", 2600, 0, 4096, 2000))
    run("fragtrain auto one -o single --from-scratch --minutes 0.7 --micrometres-per-pixel 2")
    assert "label a second slide" in Path("single/auto.json").read_text()
    (row,) = predict("single one/a.tif --region 1800,3100,500,900 --map border")
    assert (np.array(Image.open(row["labels"])) == tissue)[1550:2000, 900:1150].mean() > 0.97
    empty = np.pad(pixels[:, :900], ((0, 0), (0, 1148)), "reflect")
    empty[500:530, 700:730] = pixels[:30, -30:]  # across the border of two tiles
    write_slide("speck.tif", np.uint8(empty), 2)
    (few,), (whole,) = (predict(f"single speck.tif {more}") for more in ("", "--compute-all"))
    assert few["passed_over"] > 0.9 and whole["pixels"]["tissue"] > 500, (few, whole)
    assert np.isclose(few["pixels"]["tissue"], whole["pixels"]["tissue"], 0.02)


def check_glass():
    """A faint spot is as even as the ground, but the model knows it, so its part is computed."""
    random = np.random.default_rng(1)

    def scene(mask):
        return np.uint8(random.normal(np.array([220, 210, 60])[mask], 1))

    for number in range(3):
        mask = np.zeros((400, 400), np.uint8)
        mask[:60, : 60 + number], mask[20:60, 120:160], mask[130:170, 30:70] = 2, 1, 1
        for folder, pixels in ("images", scene(mask)), ("masks", mask):
            Path("pale", folder).mkdir(parents=True, exist_ok=True)
            Image.fromarray(pixels).save(f"pale/{folder}/{number}.png")
    run("fragtrain auto pale -o spots --from-scratch --values glass=0,pale=1,dark=2 --threads 1")
    mask = np.zeros((1030, 4200), np.uint8)
    mask[100:160, 100:160], mask[700:740, 3000:3040] = 2, 1
    mask[300:308, 1500:1508] = 2  # a speck
    write_slide("glass.tif", scene(mask), 1)
    (passed,), (computed,) = (predict(f"spots glass.tif {more}") for more in ("", "--compute-all"))
    assert 0.3 < passed["passed_over"] < 0.8 and not computed["passed_over"], passed
    assert passed["pixels"] == computed["pixels"] and passed["pixels"]["pale"] > 1000

    for number in range(24):
        tile = random.normal(220 - 80 * (number % 2), 1 + 30 * (number % 2), (64, 64))
        write_slide(f"tiles/{('glass', 'tissue')[number % 2]}/{number}.tif", np.uint8(tile), 1)
    run("fragtrain auto tiles -o tiler --from encoder --independent --threads 1")
    pixels = random.normal(220, 1, (2048, 2048))
    pixels[:, :512] = random.normal(140, 31, (2048, 512))
    write_slide("sized.tif", np.uint8(pixels), 1)
    (passed,), (computed,) = (predict(f"tiler sized.tif {more}") for more in ("", "--compute-all"))
    assert passed["votes"] == computed["votes"] == {"glass": 768, "tissue": 256}
    assert passed["passed_over"] > 0.3


def check_dust():
    """It is darker than the faint class, and the model rightly takes it for glass."""
    random = np.random.default_rng(1)

    def scene(mask, dust):
        pixels = random.normal(np.array([220, 212, 60])[mask], 1)
        for y, x in dust:
            pixels[y : y + 4, x : x + 4] = 208
        return np.uint8(pixels)

    dust = [(y, x) for y in range(260, 390, 24) for x in range(8, 390, 24)]
    for number in range(3):
        mask = np.zeros((400, 400), np.uint8)
        mask[:60, : 60 + number], mask[20:120, 120:220], mask[130:230, 10:100] = 2, 1, 1
        for folder, pixels in ("images", scene(mask, dust)), ("masks", mask):
            Path("dusty", folder).mkdir(parents=True, exist_ok=True)
            Image.fromarray(pixels).save(f"dusty/{folder}/{number}.png")
    run("fragtrain auto dusty -o faint --from-scratch --values glass=0,pale=1,dark=2 --threads 1")
    mask = np.zeros((1030, 4200), np.uint8)
    mask[600:900, 2100:2500] = 1
    write_slide("dust.tif", scene(mask, [(100, 2800)]), 1)
    line = "faint dust.tif --region 1536,0,1536,1024"
    (passed,), (computed,) = (predict(f"{line} {more}") for more in ("", "--compute-all"))
    assert passed["pixels"] == computed["pixels"] and passed["pixels"]["pale"] > 10000, passed
    assert passed["passed_over"] > 0.3


def check_whole_images():
    """Such a model scales nothing, so the size of a tile decides its magnification."""
    run("frag cut tiles whole.frag --fit whole --angles 0 --split 50/25/25")
    run("fragtrain fit whole.frag --epochs 1 --input 32 --threads 1 -o plain")
    run("fragtrain auto whole.frag -o viewer --from encoder --threads 1")
    write_slide("fine.tif", tifffile.imread("sized.tif")[:512, :512], 0.25)
    for words, said in (
        ("plain fine.tif --tile 64", "it is not scaled"),
        ("viewer fine.tif --tile 64", "for the same one, give --tile 256"),
    ):
        assert said in run(f"fragtrain predict {words} --json"), words
    for words in "viewer fine.tif --tile 256", "tiler fine.tif --tile 64":
        assert "magnification" not in run(f"fragtrain predict {words} --json"), words


def check_blank_tiles():
    """A study pools images by these areas."""
    run("frag cut tiles rough.frag --tile 32 --angles 0 --min-detail 0.5 --split 50/25/25")
    run("fragtrain fit rough.frag --epochs 1 --input 32 --threads 1 -o rough")
    pixels = np.full((128, 512), 220, np.uint8)
    pixels[:, :128] = tifffile.imread("sized.tif")[:128, :128]
    write_slide("quarter.tif", pixels, 1)
    predict("rough quarter.tif --shares --result quarter")
    (image,) = json.loads(Path("quarter/result.json").read_text())["images"]
    assert 128 * 128 <= sum(image["pixels"]) <= 128 * 160, image


def check_tiles():
    """A tile gets the answer that it gets as a file."""
    files = "tiles/glass/0.tif", "tiles/tissue/1.tif"
    Image.fromarray(np.tile(np.hstack([tifffile.imread(one) for one in files]), (2, 1))).save(
        "m.png"
    )
    for words in "m.png", "sized.tif --tile 0":
        assert "--tile 64" in run(f"fragtrain predict tiler {words} --json")
    predict("tiler m.png --tile 64 --fragments tiles.csv")
    said = [float(row["p_glass"]) for row in csv.DictReader(Path("tiles.csv").open())]
    alone = [row["probabilities"]["glass"] for row in predict(f"tiler {' '.join(files)}")]
    assert np.allclose(said, alone * 2, atol=1e-3), (said, alone)
    assert predict("tiler sized.tif --region 384,0,320,64")[0]["votes"] == {"glass": 3, "tissue": 2}


def check_regions():
    steel = np.array(Image.open("steel/images/0.png"))
    os.mkdir("new")
    Image.fromarray(np.tile(steel, (1, 9))).save("new/a.png")
    ignored = ("Ignore*", 600, 0, 650, 96), ("Ignore*: Fold", 650, 0, 800, 96)
    write_boxes("new/a.geojson", ("", 500, 20, 700, 80), *ignored)
    (whole,) = predict("mapper new --map whole --crop top=7")
    expected = np.array(Image.open(whole["labels"]))[13:73, 500:600]
    for number, region in enumerate(("500,20,100,60", "new/a.geojson", "{dir}/{stem}.geojson")):
        more = f"--points {number}.csv --count 20 --geojson maps --crop top=7"
        (row,) = predict(f"mapper new --map maps --region {region} {more}")
        labels = np.array(Image.open(row["labels"]))
        assert np.array_equal(labels[13:73, 500:600], expected) and (labels != 254).sum() == 6000
        assert np.isclose(row["shares"]["austenite"], (expected == 255).mean())
        for point in csv.DictReader(Path(f"{number}.csv").open(encoding="utf-8-sig")):
            assert 500 <= int(point["x"]) < 600 and 20 <= int(point["y"]) < 80


def check_reading():
    steel = np.array(Image.open("steel/images/0.png"))
    stack = np.zeros((2, 2, 106, 128), np.uint16)
    stack[1, 1, :96] = 16 * np.uint16(steel)
    tifffile.imwrite("stack.tif", stack, imagej=True, metadata={"axes": "TCYX"})
    for model, key in ("mapper", "pixels"), ("encoder", "votes"), ("tiler", "probabilities"):
        (row,) = predict(f"{model} stack.tif --channels 1 --page 1 --range 0:4080 --crop bottom=10")
        assert row[key] == predict(f"{model} steel/images/0.png")[0][key], model


def check_warnings():
    Image.fromarray(np.uint8(np.indices((192, 192)).sum(0) // 9 % 2 * 255)).save("foreign.png")
    for words, said in (
        ("mapper new --region 1100,0,99,9", "extends beyond"),
        ("mapper new --range 0:99", "does not apply"),
        ("single new --pixel-size 0.01", "only a few of its pixels"),
        ("tiler foreign.png --tile 64", "many of its tiles"),
    ):
        assert said in run(f"fragtrain predict {words} --json"), words


def check_refusals():
    for words, status, said in (
        ("mapper stack.tif", 3, "--channels 0"),
        ("mapper new --region 1,2,3", 2, "X,Y,WIDTH,HEIGHT"),
        ("mapper new --region 5000,0,9,9", 3, "1152x96"),
        ("mapper new --region {stem}.json", 3, "a.json, does not exist"),
        ("encoder stack.tif --channels 0,1,0,1", 2, "as many as in training"),
        ("mapper new -o a.csv --by-group a.partial.csv", 2, "name two files"),
        ("mapper new --tile 64", 2, "leave out"),
        ("encoder new --tile 64", 2, "of 48 px"),
        ("mapper new --part 1/2", 2, "--output"),
        ("mapper mapper/dataset.frag --page 1", 2, "already cut"),
    ):
        assert said in run(f"fragtrain predict {words}", status=status), words


def main():
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        os.environ.update(XDG_CACHE_HOME=f"{folder}/cache", XDG_STATE_HOME=f"{folder}/state")
        for make in samples.steel, samples.mapper, samples.encoder:
            make()
        check_plans()
        check_one_slide()
        check_glass()
        check_dust()
        check_whole_images()
        check_blank_tiles()
        check_tiles()
        check_regions()
        check_reading()
        check_warnings()
        check_refusals()


if __name__ == "__main__":
    main()
