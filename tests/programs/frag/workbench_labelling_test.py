# SPDX-License-Identifier: Apache-2.0
"""frag workbench from images without labels, in Chromium. FRAG_SCREENSHOTS names a folder for some.

workbench_labelling_test.py sorting    a flat folder to a model and a table; a colleague's model
workbench_labelling_test.py painting   strokes to shares with intervals
"""

import csv
import json
import os
import shutil
import sys
import tempfile
from pathlib import Path
from unittest import mock

import cv2
import numpy as np
import samples
import tifffile
import workbench_person as person
from chromium import browser
from services import until
from workbench_page import MARKUP, Page, classes_in, contents_of, element, workbench

from programs import program

NAMES = {"cells": "cells", "fibres": MARKUP, "network": "=net"}


def flat_folder(folder, per_class, seed):
    """Returns the class of each file."""
    program("frag", "synth", "drawn", "--size", "160x128", "--per-class", per_class, "--seed", seed)
    Path(folder).mkdir()
    files = sorted(Path("drawn").glob("*/*.png"))
    numbers = np.random.default_rng(seed).permutation(len(files))
    names = [f"{' ' * (number % 3 == 1)}{number}.png" for number in numbers.tolist()]
    truth = {name: NAMES[file.parent.name] for name, file in zip(names, files, strict=True)}
    for name, file in zip(truth, files, strict=True):
        file.rename(Path(folder, name))
    shutil.rmtree("drawn")
    return truth


def rows_of(file):
    return list(csv.DictReader(Path(file).read_text().splitlines()))


def check_undo_and_accepting(page):
    before = rows_of("flat.workbench/sorted.csv")
    page.click("#sort-proposed button")
    proposed = page.each("#sort-sheet .thumbnail", "one.title")
    assert not set(proposed) & {row["path"] for row in before}
    page.press("a", control=True)
    page.press(" ")
    page.wait_for("#sort-saved", f"{len(before) + len(proposed)} labels")
    added = rows_of("flat.workbench/sorted.csv")[len(before) :]
    assert {row["path"]: row["how"] for row in added} == dict.fromkeys(proposed, "accepted")
    page.press("z", control=True)
    page.wait_for("#sort-saved", f"{len(before)} labels")
    assert rows_of("flat.workbench/sorted.csv") == before


def check_commands_agree(bench):
    table = "--labels", "flat.workbench/sorted.csv"
    common = "--from", "encoder", "--json"
    by_hand = json.loads(program("fragtrain", "sort", "flat", "-o", "sorting", *table, *common))
    assert by_hand.items() <= bench.when_ready("/v1/sorting", {}).items()
    history = "--history", "flat.workbench/sorted.csv"
    labels = "--labels", "../flat.workbench/sorted.csv"
    with mock.patch.dict(os.environ, FRAG_SPELLING="labels"):  # as the workbench runs it
        program("fragtrain", "auto", "flat", "-o", "by-hand", *labels, *history, *common)
    program("fragtrain", "predict", "by-hand", "flat", "-o", "by-hand.csv")
    record = json.loads(Path("by-hand/auto.json").read_text())
    assert not [note for note in record["notes"] if '"how"' in note], record["notes"]
    assert record["verdict"]["summary"] == bench.ask("/v1/models/2")["verdict"]["summary"]
    return classes_in("by-hand.csv")


def check_sorting(chromium):
    truth = flat_folder("flat", 32, 1)
    before = contents_of("flat")
    with workbench("flat") as bench:
        bench.ask("/v1/settings", {"encoder": "../encoder"})
        page = Page(chromium, bench)
        page.begin("classify")
        page.go_on("Next: Labels")
        page.wait_for("#sort:not([hidden]) #sort-title", "to label next")
        page.screenshots("sort-begin")
        for name in NAMES.values():
            page.type_class(name)
            page.wait_for("#sort-classes", name)
        assert bench.ask("/v1/labels")["sort"]["labels"] == []
        for _ in range(16):
            person.label_selected(page, truth.get)
        page.train(1)
        assert "no fair test" in page.text("#verdict .causes")
        page.click("#verdict .causes button")
        page.wait_for("#sort:not([hidden]) #sort-title", "random sample")
        assert page.text("#sort-sheet figcaption").endswith("no label")
        person.sort(page, truth.get, 2, 24)
        check_undo_and_accepting(page)
        page.screenshots("sort")
        page.train(2)
        assert "a random sample of 24 images" in page.text("#verdict")
        page.click("#model-name")
        page.enter(MARKUP)
        page.wait_for("#models", MARKUP)
        page.screenshots("fair-verdict")
        page.click("#classify-tab")
        page.choose("#in-place", "All of them")
        page.wait_for("#found[data-result]")
        found = classes_in(page.export("table"))
        assert found == check_commands_agree(bench)
        assert sum(found[name].lstrip("'") == one for name, one in truth.items()) > 0.7 * len(truth)
        shutil.move(page.export("weights"), "sent.safetensors")
        page.close()
        made = bench.ask("/v1/project")["models"][1]
    assert contents_of("flat") == before
    return made, found


def check_colleague(chromium, made, found):
    truth = flat_folder("second", 6, 2)
    for name, folder in truth.items():
        Path("second", folder).mkdir(exist_ok=True)
        Path("second", name).rename(Path("second", folder, name))
    Path("empty").mkdir()
    with workbench("empty") as bench:
        page = Page(chromium, bench)
        page.drop("#start", ["sent.safetensors"])
        page.wait_for("#with-model", MARKUP)
        page.wait_for("#model-grade", bench.ask("/v1/models/1")["verdict"]["headline"][:20])
        opened = bench.ask("/v1/project")["models"][0]
        assert [opened[key] for key in ("colours", "grade")] == [made["colours"], made["grade"]]
        page.drop("#drop", ["flat/0.png"])
        page.wait_for("#found[data-result]")
        assert classes_in("empty.workbench/results/1/classes.csv") == {"0.png": found["0.png"]}
        page.click("#model-tab")
        assert "a random sample of 24 images" in page.text("#verdict")
        page.pick("#test-input", ["second"])
        page.wait_for("#tests", "Tested on 18 images")
        page.screenshots("colleague")
        page.close()
    tested = json.loads(program("fragtrain", "eval", "sent.safetensors", "second", "--json"))
    on_page = json.loads(Path("empty.workbench/tests/1/verdict.json").read_text())
    assert tested["verdict"]["classes"] == on_page["verdict"]["classes"]


def check_module(chromium):
    Path("module.pt").write_bytes(b"a program")
    with workbench("empty") as bench:
        page = Page(chromium, bench, failing="/v1/task")
        for answer, models in ("", 1), ("yes", 2):
            page.drop("#model-tab", ["sent.safetensors", "module.pt"])
            page.wait_for("#confirm[open]", "TorchScript")
            page.screenshots("trust")
            page.click(f"#confirm button[value='{answer}']")
            page.wait_for(f"#with-model option:first-child:nth-last-child({models})")
        page.close()
    with workbench("empty") as bench:
        asked = {"do": "classify", "model": 2, "upload": 2}
        assert bench.request("POST", "/v1/task", asked)[0] == 412


def sorting(chromium):
    check_colleague(chromium, *check_sorting(chromium))
    check_module(chromium)


def two_grains(seed):
    """An image whose regions have a fine or a coarse grain, and their mask."""
    random = np.random.default_rng(seed)

    def grain(sigma):
        noise = cv2.GaussianBlur(random.normal(size=(128, 192)), (0, 0), sigma)
        return noise / noise.std()

    mask = (grain(20) > 0.3).astype(np.uint8)
    return np.clip(128 + 30 * np.where(mask, grain(0.6), grain(3)), 0, 255).astype(np.uint8), mask


def check_brush(page, mask):
    file = Path("grains.workbench/strokes/0.png.png")
    strokes = cv2.imread(str(file), cv2.IMREAD_UNCHANGED)
    assert set(np.unique(strokes)) == {0, 1, 2}
    assert np.mean(strokes[strokes > 0] == mask[strokes > 0] + 1) > 0.95
    before = file.read_bytes()
    y, x = np.argwhere(strokes)[-1].tolist()
    page.press("Delete")
    page.drag(*[person.place_of_pixel(page, mask.shape, x, y)] * 2)
    until(lambda: file.read_bytes() != before, "the erased mask")
    assert cv2.imread(str(file), cv2.IMREAD_UNCHANGED)[y, x] == 0
    page.click("#undo-stroke")
    until(lambda: file.read_bytes() == before, "the mask as it was")
    person.wait_for_overlay(page)


def check_preview(bench, mask):
    bench.when_ready("/v1/preview", {"image": "0.png"})
    labels = "--labels", "../grains.workbench/strokes/{name}.png"
    program("fragtrain", "paint", "grains", "-o", "p", *labels, "--show", "0.png", "--from-scratch")
    served = Path("grains.workbench/labelling/paint/preview.png")
    assert Path("p/preview.png").read_bytes() == served.read_bytes()
    assert np.mean(cv2.imread(str(served), cv2.IMREAD_UNCHANGED) == mask + 1) > 0.8


def check_count(page, bench, masks):
    page.click("#classify-tab")
    page.choose("#in-place", "All of them")
    page.wait_for("#found[data-result]")
    page.click("#count")
    page.wait_for("#counting[data-point='1']")
    points, widths = bench.ask("/v1/results/1/points"), []

    def class_at(point):
        return ("coarse", MARKUP)[masks[point["image"]][int(point["y"]), int(point["x"])]]

    for some in points[:10], points[10:40]:
        person.count(page, some, class_at)
        widths.append(page.each("#counted-so-far .interval span", "one.offsetWidth")[0])
    assert widths[1] < widths[0]
    assert page.each("#count-classes .name")[:2] == ["coarse", MARKUP]
    page.screenshots("count")
    page.press("Escape")
    page.screenshots("shares")
    table = "grains.workbench/results/1/points.csv"
    fine = json.loads(program("fragtrain", "count", table, "--json"))["classes"][0]
    assert fine["name"] == MARKUP and f"{100 * fine['share']:.1f}" in page.text("#counted")
    assert fine["interval"][0] < np.mean(list(masks.values())) < fine["interval"][1]


def check_options(page, bench):
    """Every way to measure takes the scale and the ticks that apply to its images."""

    def measured_with(number):
        page.wait_for(f"#found[data-result='{number}']")
        result = bench.ask("/v1/project")["results"][-1]
        return result["pixel_size"], result["leave_out"]

    page.click("#counted-classes input[value=coarse]")
    page.click("#new-pixel-size")
    page.enter("0.25")
    page.drop("#drop", ["grains/3.png"])
    assert measured_with(2) == (0.25, ["coarse"])
    page.choose("#in-place", "All of them")
    assert measured_with(3) == (0, ["coarse"])
    for number, size in (4, 20), (5, 2):
        settings = bench.ask("/v1/project")["settings"]
        bench.ask("/v1/settings", settings | {"recipe": settings["recipe"] | {"pixel_size": size}})
        page.tab.load()
        page.wait_for(f"#found[data-result='{number - 1}']")
        page.click("#again")
        assert measured_with(number) == (size, ["coarse"])


def check_regions(page, bench, shape):
    """A box and a triangle that overlap, on one of two images."""

    def at(x, y):
        return person.place_of_pixel(page, shape, x - 0.5, y - 0.5)

    page.click("#regions-first")
    page.drop("#drop", ["grains/2.png", "grains/3.png"])
    page.wait_for("#slide[data-loaded='2.png']")
    page.drag(at(60, 60), at(20, 30))
    for corner in (40, 40), (80, 40), (80, 80), (40, 40):
        page.drag(at(*corner), at(*corner))
    page.screenshots("regions")
    page.click("#use-regions")
    page.wait_for("#found-title", "1 image, measured in drawn regions")
    assert "1 image without a region" in page.text("#found-notes")
    number = bench.ask("/v1/project")["results"][-1]["number"]
    folder = Path(f"grains.workbench/results/{number}")
    (row,) = json.loads((folder / "classes.json").read_text())["images"]
    assert abs(sum(row["pixels"].values()) - 1800) <= 20  # the pixels on the diagonal
    assert "255,(outside the region)" in (folder / "label-values.csv").read_text()
    points = bench.ask(f"/v1/results/{number}/points")
    assert all(20 <= one["x"] < 80 and 30 <= one["y"] < 80 for one in points)
    page.click("#new-options summary")
    page.click("#new-crop")
    page.enter("left=30")
    page.click("#again")
    page.wait_for(f"#found[data-result='{number + 1}']")
    (cropped,) = json.loads((folder / f"../{number + 1}/classes.json").read_text())["images"]
    assert sum(cropped["pixels"].values()) == sum(row["pixels"].values()) - 300
    page.screenshots("region-result")


def check_network(page, bench):
    """It is trained only on request, and then from the last one."""

    def choice_of(number):
        record = json.loads(Path(f"grains.workbench/models/{number}/auto.json").read_text())
        return next(one["chosen"] for one in record["choices"] if one["topic"] == "network")

    assert choice_of(1) == "none"
    bench.ask("/v1/settings", bench.ask("/v1/project")["settings"] | {"minutes": 0.7})
    page.click("#model-tab")
    page.choose("#network", "a network")
    page.wait(f"{element('#network-note')}.checkVisibility()")
    page.train(2)
    page.screenshots("network")
    assert choice_of(2) == "a U-Net from random weights"
    bench.ask("/v1/task", {"do": "train"})
    bench.wait_for_task()
    assert choice_of(3) == "that of the last run"


def check_new_files(page, bench):
    """They keep the scale that they state, and can be painted on where they are."""
    image, mask = two_grains(7)
    Path("may").mkdir()
    cv2.imwrite("may/a.png", image)
    tifffile.imwrite("may/b.tif", image, resolution=(4000, 4000), resolutionunit="CENTIMETER")
    bench.ask("/v1/settings", bench.ask("/v1/project")["settings"] | {"network": False})
    page.tab.load()
    page.wait_for("#load:empty")
    page.click("#classify-tab")
    page.click("#results li:last-child button")
    page.wait_for("#found[data-result='1']")
    page.drop("#drop", ["may"])
    page.wait_for("#answers", "may/b.tif")
    result = bench.ask("/v1/project")["results"][-1]
    found = Path(f"grains.workbench/results/{result['number']}/classes.json").read_text()
    areas = [sum(row["um2"].values()) / image.size for row in json.loads(found)["images"]]
    assert result["name"] == "may" and np.allclose(areas, [2**2, 2.5**2], rtol=0.02), areas
    assert {"coarse, area fraction", "coarse, area"} < set(page.each("#answers thead button"))
    page.place("#answers")
    page.screenshots("columns")
    page.click("#new-pixel-size")
    page.enter("2")
    page.click("#again")
    page.wait_for("#found-warnings", "empty the scale")
    page.open_image("#answers .thumbnail")
    page.click("#paint-on")
    page.wait_for("#slide[data-loaded^='measured']")
    person.paint(page, mask, {"coarse": (0, 30), MARKUP: (1, 30)}, 2)
    page.screenshots("paint-measured")
    page.press("Escape")
    page.wait_for("#paint-title", "5 images, 4 of them")
    for number in result["number"], result["number"] + 1:
        assert bench.request("DELETE", f"/v1/results/{number}")[0] == 200
    assert bench.train()["verdict"]["images"] == 4


def painting(chromium):
    Path("grains").mkdir()
    masks = {}
    for number in range(4):
        image, masks[f"{number}.png"] = two_grains(number)
        cv2.imwrite(f"grains/{number}.png", image)
    before = contents_of("grains")
    with workbench("grains") as bench:
        bench.ask("/v1/settings", {"from_scratch": True, "encoder": "../encoder"})
        page = Page(chromium, bench)
        page.begin("measure")
        page.go_on("Next: Paint")
        page.open_image("#paint-sheet .thumbnail")
        for name in list(masks)[:3]:
            page.wait_for(f"#slide[data-loaded='{name}']")
            person.paint(page, masks[name], {"coarse": (0, 30), MARKUP: (1, 30)}, 4)
            if name == "0.png":
                check_brush(page, masks[name])
                page.screenshots("paint")
            page.press("PageDown")
        page.press("Escape")
        page.wait_for("#paint-title", "3 of them with strokes")
        check_preview(bench, masks["0.png"])
        page.train(1)
        assert "mean IoU" in page.text("#verdict") and "--" not in page.text("#verdict")
        page.screenshots("pixel-verdict")
        check_count(page, bench, masks)
        check_options(page, bench)
        check_regions(page, bench, masks["2.png"].shape)
        check_network(page, bench)
        check_new_files(page, bench)
        page.close()
    assert contents_of("grains") == before


if shutil.which("chromium") is None:
    print("SKIPPED: the page WAS NOT TESTED; ./install-packages installs chromium")
    sys.exit(77)
with tempfile.TemporaryDirectory() as work, browser() as address:
    os.chdir(work)
    samples.encoder()
    {"sorting": sorting, "painting": painting}[sys.argv[1]](address)
