# SPDX-License-Identifier: Apache-2.0
"""Numbered masks are measured as scikit-image does, and a study compares their objects."""

import json
import os
import shutil
import tempfile
from pathlib import Path

import numpy as np
import tifffile
from discs import discs, rows_of
from PIL import Image
from scipy import ndimage
from skimage.measure import regionprops
from standing_grid import run

BESIDE = "--masks {dir}/{stem}_masks.tif"
DYES = ["DAPI", "GFP/488", "red", "far"]


def write_channels(file, planes, **more):
    metadata = {"axes": "CYX", "Channel": {"Name": DYES[: len(planes)]}, **more}
    tifffile.imwrite(file, planes, ome=True, photometric="minisblack", metadata=metadata)


def ring_of(mask, number):
    own = ndimage.distance_transform_edt(mask != number)
    others = ndimage.distance_transform_edt((mask == 0) | (mask == number))
    return (own > 1) & (own <= 4) & (own < others)


def check_against_scikit_image():
    """Each kind of file, in one table. The mask is wider than a square of levels."""
    random = np.random.default_rng(1)
    mask = discs(1, 48, 1100)[1].astype(np.uint32) * 1000
    mask[:, 1008:1040] = 0
    mask[10:20, 1018:1028], mask[10:20, 1028:1031] = 5, 7  # no pixel is as near to both
    deep = random.integers(0, 4000, (4, *mask.shape), np.uint16)
    colours = random.integers(0, 250, (*mask.shape, 3), np.uint8)
    Path("kinds").mkdir()
    write_channels("kinds/four.tif", deep)
    Image.fromarray(deep[0]).save("kinds/deep.png")
    Image.fromarray(colours).save("kinds/rgb.png")
    levels = {
        "four.tif": dict(zip(DYES, deep, strict=True)),
        "deep.png": {"ch0": deep[0]},
        "rgb.png": dict(zip(("red", "green", "blue"), colours.transpose(2, 0, 1), strict=True)),
    }
    for name in levels:
        tifffile.imwrite(f"kinds/{Path(name).stem}_masks.tif", mask)
    said = json.loads(run(f"fragtrain measure kinds {BESIDE} --objects t.csv --map maps --json"))
    regions = regionprops(mask)
    assert [one["counts"] for one in said["images"]] == [{"object": len(regions)}] * 3, said
    assert len(said["warnings"]) == 1 and "8 bits" in said["warnings"][0], said
    assert not said["ignored"], said
    assert np.array_equal(tifffile.imread("maps/rgb.png.objects.tif"), mask)
    for name, planes in levels.items():
        rows = [row for row in rows_of("t.csv") if row["image"] == name]
        for row, region in zip(rows, regions, strict=True):
            expected = {"object": region.label, "area_px2": region.area}
            expected |= {"y": region.centroid[0] + 0.5, "x": region.centroid[1] + 0.5}
            expected["equivalent_diameter_px"] = region.equivalent_diameter
            expected["largest_diameter_px"] = region.feret_diameter_max
            expected["solidity"] = region.solidity
            for dye, plane in planes.items():
                inside = plane[mask == region.label]
                expected |= {f"mean_{dye}": inside.mean(), f"sum_{dye}": inside.sum()}
                expected |= {f"ratio_{dye}": inside.mean() / float(row[f"ring_{dye}"])}
            for key, value in expected.items():
                assert np.isclose(float(row[key]), value, rtol=1e-9), (name, key, row, value)
            assert bool(row["mean_DAPI"]) == (name == "four.tif")
    rows = [row for row in rows_of("t.csv") if row["image"] == "deep.png"]
    for row in rows[:2]:
        ring = ring_of(mask, int(row["object"]))
        assert np.isclose(float(row["ring_ch0"]), deep[0][ring].mean(), rtol=1e-9), row


def check_bad_masks():
    image, mask = discs(2)
    Path("bad").mkdir()
    masks = {"absent": None, "other": mask[:40], "empty": 0 * mask, "binary": np.uint8(mask > 0)}
    soft = np.uint8(255 * ndimage.gaussian_filter(1.0 * ndimage.binary_erosion(mask == 5), 0.5))
    masks |= {"photograph": image, "soft": np.maximum(np.maximum(soft, soft[::-1]), soft.T)}
    for name, own in masks.items():
        tifffile.imwrite(f"bad/{name}.tif", image)
        if own is not None:
            tifffile.imwrite(f"bad/{name}_masks.tif", own)
    said = json.loads(run(f"fragtrain measure bad {BESIDE} --json --skip-bad"))
    assert [one["image"] for one in said["left_out"]] == [
        "absent.tif",
        "other.tif",
        "photograph.tif",
    ], said
    pieces = [
        ndimage.label(masks[name], np.ones((3, 3)))[1] for name in ("binary", "empty", "soft")
    ]
    assert [one["counts"]["object"] for one in said["images"]] == pieces, said
    assert "each connected piece is an object" in str(said["warnings"]), said
    assert "for each image" in run("fragtrain measure bad --masks bad/empty_masks.tif", status=2)
    shutil.copytree("bad", "twice/a")
    shutil.copytree("bad", "twice/b")
    assert "would both have" in run(
        "fragtrain measure twice --masks bad/{stem}_masks.tif", status=2
    )
    Path("odd").mkdir()
    for name, pixels, own in (
        ("large", *discs(3, 100, 100)),
        ("deep", image.astype(np.uint16) * 257, mask),
        ("stack", np.stack([image] * 3), np.stack([mask] * 2)),
    ):
        tifffile.imwrite(f"odd/{name}.tif", pixels, photometric="minisblack")
        tifffile.imwrite(f"odd/{name}_masks.tif", own)
    line = f"fragtrain measure odd {BESIDE} --objects t.csv --result unlike --json --skip-bad"
    said = json.loads(run(line))
    for words in "8 bits and others 16", "one page for each page":
        assert words in str(said["warnings"] + said["left_out"]), (words, said)
    study = "fragtrain study unlike -o study --specimen (.*)"
    assert "compare a ratio" in run(f"{study} --median mean_ch0", status=3)
    assert "differ in their measured area" in run(f"{study} --json")
    assert "--ring" in run(f"fragtrain measure bad {BESIDE} --ring 0", status=2)


def write_plate():
    """Returns the mean of GFP in each cell, by well. A drug makes every other cell bright."""
    wells = {}
    for seed in range(6):
        folder = Path("plate", "drug" if seed < 3 else "control", f"well{seed}")
        folder.mkdir(parents=True)
        for field in range(2):
            image, mask = discs(10 * seed + field)
            gfp = np.where((mask % 2 == 1) & (seed < 3), 4095, 1000 + mask + seed)
            planes = np.stack([image, gfp]).astype(np.uint16)
            write_channels(folder / f"{field}.tif", planes, PhysicalSizeX=0.5, PhysicalSizeY=0.5)
            tifffile.imwrite(folder / f"{field}_masks.tif", mask)
            means = [one.mean_intensity for one in regionprops(mask, planes[1])]
            wells.setdefault(folder.name, []).extend(means)
    return wells


def check_study():
    wells = write_plate()
    said = json.loads(
        run(f"fragtrain measure plate {BESIDE} --result measured --objects t.csv --json")
    )
    assert "GFP/488 is saturated" in str(said["notes"]), said
    asked = "--median mean_GFP/488 --median area_um2 --above mean_GFP/488=2000"
    study = json.loads(run(f"fragtrain study measured -o study {asked} --json"))
    for row in rows_of("study/specimens.csv"):
        means = np.array(wells[row["specimen"]])
        assert int(row["count_object"]) == len(means) == 2 * float(row["count_per_image_object"])
        median = row["median_mean_GFP/488_object"]  # it is withheld if a saturated cell decides it
        assert np.isclose(float(median), np.median(means)) if median else np.median(means) > 2000
        assert np.isclose(float(row["above_2000_mean_GFP/488_object"]), np.mean(means > 2000))
        assert "count_background" not in row and "d50_um_background" not in row
    assert {one["verdict"] for one in study["measures"]} == {"untested"}
    assert "saturated objects decide them" in str(study["warnings"]), study["warnings"]
    assert "another program" in study["methods"] and " ring " not in study["methods"]
    both = [
        sorted(rows_of(file), key=lambda row: (row["image"], int(row["object"])))
        for file in ("t.csv", "study/regions.csv")
    ]
    for ours, theirs in zip(*both, strict=True):
        for key in "x", "area_um2", "weight", "sum_DAPI", "ratio_GFP/488":
            assert np.isclose(float(ours[key]), float(theirs[key])), (key, ours, theirs)

    assert Path("study/plot-median_mean_GFP_488.svg").exists()
    run("fragtrain study measured -o study")
    assert not Path("study/plot-median_mean_GFP_488.svg").exists()
    for options, words in ("--median mean_gfp", "mean_GFP/488"), ("--above mean_DAPI", "a number"):
        assert words in run(f"fragtrain study measured -o study {options}", status=2)
    shutil.copytree("measured", "damaged")
    table = min(Path("damaged/measured").glob("*.table"))
    table.write_bytes(table.read_bytes()[:-8])
    assert "measure these images again" in run("fragtrain study damaged -o study", status=3)


def check_paper():
    """Plot, figure and Methods show what was asked, in the user's words."""
    mask = discs(1, 120, 120)[1].astype(np.uint16)
    for condition, level in ("bright", 4000), ("dim", 1000):
        for specimen in range(3):
            folder = Path(f"dyed/{condition}/{condition}-{specimen}")
            folder.mkdir(parents=True)
            pixels = np.where(mask > 0, level + specimen, 10 + specimen).astype(np.uint16)
            tifffile.imwrite(folder / "a.tif", pixels)
            tifffile.imwrite(folder / "a_masks.tif", mask)
    run(f"fragtrain measure dyed {BESIDE} --contrast stretch --result levels -o levels.csv")
    assert [file.name for file in Path().glob("levels.*")] == ["levels.csv"]
    names = "--object-name nuclei --channel-name ch0=GFP"
    run(f"fragtrain study levels -o paper --median mean_ch0 --median ratio_ch0 {names}")
    plot = Path("paper/plot.svg").read_text()
    assert "GFP intensity" in plot and "Area fraction" not in plot
    assert "for object." not in Path("paper/captions.txt").read_text()
    methods = Path("paper/methods.txt").read_text()
    assert "ring of 3 pixels" in methods and "held-out" not in methods
    panels = np.array(Image.open("paper/figure.png").convert("L"))[100:900]
    bright, dim = panels[:, 100:950].max(), panels[:, 1150:2000].max()
    assert bright > 240 and 50 < dim < 90, (bright, dim)


def check_truncated_stacks():
    """No reader takes what is left for a shorter stack, whatever program has written it."""
    image, mask = discs(1, 64, 64)
    forms = {
        "plain": {},
        "imagej": {"imagej": True},
        "ome": {"ome": True},
        "bare": {"metadata": None},
    }
    for form, options in forms.items():
        files = [Path(form, name) for name in ("whole/a/x.tif", "dyes/a/x_1.tif", "dyes/a/x_2.tif")]
        for file in files:
            file.parent.mkdir(parents=True, exist_ok=True)
            tifffile.imwrite(file, np.stack([image] * 8), photometric="minisblack", **options)
            os.truncate(file, file.stat().st_size * 3 // 4)
        tifffile.imwrite(f"{form}/x.tif", mask)
        Path(form, "intact").mkdir()
        tifffile.imwrite(f"{form}/intact/x.tif", np.stack([image] * 8), photometric="minisblack")
        literal = "--no-survey --tile 32 --split train"
        for line in (
            f"frag cut {form}/whole {form}/one {literal}",
            f"frag cut {form}/dyes {form}/two {literal} --channel-files _1,_2",
            f"fragtrain measure {form}/whole --masks {form}/{{stem}}.tif",
            f"fragtrain measure {form}/intact --masks {form}/whole/a/{{stem}}.tif --page 5",
        ):
            assert "truncated after 1 page" in run(line, status=3), line


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    check_truncated_stacks()
    check_against_scikit_image()
    check_bad_masks()
    check_study()
    check_paper()
