# SPDX-License-Identifier: Apache-2.0
"""Fluorescence and the task "Count objects", in Chromium. FRAG_SCREENSHOTS names a folder for some.

workbench_objects_test.py channels   files with 2, 4 and 16 channels are shown, named and painted
workbench_objects_test.py masks      a network learns numbered masks, and its objects are shown
workbench_objects_test.py plate      in a laboratory, from a file per channel to a study; withdrawal
"""

import json
import os
import shutil
import sys
import tempfile
import uuid
from pathlib import Path
from urllib.parse import urlencode

import cv2
import numpy as np
import tifffile
import workbench_counting as counting
from chromium import browser
from discs import discs, rows_of, write_discs
from laboratory_tasks import open_project
from served_laboratory import Laboratory
from workbench_page import MARKUP, Page, element, workbench

from programs import program

# The dose of each column, with the chance that its marker is in a nucleus.
DOSES = {"01": ("0", 0.1), "02": ("10", 0.9)}


def where_to_paint(mask):
    inside = (mask > 0).astype(np.uint8)
    return cv2.erode(inside, np.ones((3, 3))) + 2 * (cv2.dilate(inside, np.ones((3, 3))) == 0)


def nuclei(seed):
    """Every other place of the lattice of discs() stays empty, so that each has a ring."""
    image, mask = discs(seed, 160, 160)
    rows, columns = np.indices(mask.shape) // 16
    gone = [n for n in range(1, mask.max() + 1) if np.median((rows + columns)[mask == n]) % 2]
    is_gone = np.isin(mask, gone)
    image[is_gone] = np.random.default_rng(seed).normal(30, 4, is_gone.sum())
    return image, np.where(is_gone, 0, mask)


def write_plate():
    """Row C is dim, and D01 empty. Returns the mask and the positive nuclei of each other well."""
    Path("plate").mkdir()
    wells = {}
    for seed, (row, column) in enumerate((row, column) for row in "ABC" for column in DOSES):
        image, mask = nuclei(seed)
        numbers = np.unique(mask)[1:]
        positive = numbers[np.random.default_rng(seed).random(len(numbers)) < DOSES[column][1]]
        marker = np.where(np.isin(mask, positive), 2000, 500).astype(np.uint16)
        gain = 2 if row == "C" else 12
        tifffile.imwrite(f"plate/p_{row}{column}_DAPI.tif", gain * image.astype(np.uint16))
        tifffile.imwrite(f"plate/p_{row}{column}_GFP.tif", marker + np.uint16(seed))
        wells[row + column] = mask, len(positive)
    for name in "DAPI", "GFP":
        noise = np.random.default_rng(len(name)).normal(60, 8, (160, 160))
        tifffile.imwrite(f"plate/p_D01_{name}.tif", noise.astype(np.uint16))
    lines = [f"{row},{int(column)},{DOSES[column][0]}\n" for row in "ABC" for column in DOSES]
    Path("plate/layout.csv").write_text("Row,Column,nM\nD,1,100\n" + "".join(lines))
    return wells


def check_outlines(page):
    page.wait_for("#answers thead", "Positive")  # the new threshold redraws the table
    page.wait_for_images()
    assert page.each("#answers tbody th")[0] == "p_D01_DAPI.tif"  # the most doubtful
    page.open_image("#answers tr:nth-child(2) .thumbnail")
    page.wait_for("#marks-legend", "positive")
    page.wait_until(lambda: len(page.tab.value(counting.COLOURS)) == 2, "outlines of two colours")
    assert "paint on its mistakes" in page.text("#viewer-about")
    page.screenshots("objects-found")
    page.press("Escape")
    page.click("#set-threshold")
    page.wait_for("#thresholding:not([hidden])")
    page.wait_for("#slide[data-loaded] canvas.objects")
    assert "DAPI.tif" not in page.text("#viewer")
    counting.type_into(page, "#threshold", "100")
    page.wait_for("#threshold-count", "0 of")
    if not page.tab.value(counting.COLOURS):  # the empty well has come first
        page.click("#next")
    page.wait_until(lambda: len(page.tab.value(counting.COLOURS)) == 1, "only negative objects")
    page.press("Escape")
    assert "above 2 " in page.text("#positive-text")


def check_study(page, work, wells):
    study = json.loads((work / "studies/1/study/study.json").read_text())
    for column, (dose, _) in DOSES.items():
        own = [wells[row + column] for row in "ABC"]
        truth = np.mean([positive / (len(np.unique(mask)) - 1) for mask, positive in own])
        assert abs(counting.shares_by_dose(study)[dose] - truth) < 0.05, (dose, truth, study)
    levels = [one["mean"] for one in study["conditions"] if one["measure"].startswith("positive")]
    assert abs(levels[1] - 2003) < 30 and "the channel DAPI was used" in study["methods"], levels
    assert "relative GFP intensity was above 2" in page.text("#study-methods")
    assert page.each("#study-measure", "one.value") == ["above_2_ratio_GFP"]
    program("fragtrain", "predict", work / "models/1", "plate", "--separate", "object", "-q",
            "--objects", "objects.csv", "--result", "result")  # fmt: skip
    assert rows_of("objects.csv") == rows_of(work / "results/1/objects.csv")
    program("fragtrain", "study", "result", "-o", "study", "--above", "ratio_GFP=2", "-q",
            "--specimen", "_([A-C]0.)_", "--condition", "_[A-C](0.)_",
            "--exclude", "p_D01_DAPI.tif")  # fmt: skip
    typed = counting.shares_by_dose(json.loads(Path("study/study.json").read_text()))
    assert list(typed.values()) == list(counting.shares_by_dose(study).values())[:2]

    # A field of the map makes the figures outdated, and a well without a dose must be left out.
    counting.type_into(page, "[aria-label='Dose of C2']", " ")
    page.press("Tab")
    page.wait_for("#missing", "Fill in the well C02")
    assert page.each("#study-output[hidden]")
    page.click("[aria-label='Use the specimen C02']")
    page.go_on("Evaluate")
    page.wait_for("#study-output:not([hidden]) #study-methods", "1 image was left out")


def check_pasted_plate(page):
    """Its headings place it, and a vehicle is compared with the drug."""

    def paste(field, text):
        page.tab.value(f"""(() => {{
            const clipboardData = new DataTransfer();
            clipboardData.setData('text', {json.dumps(text)});
            {element(field)}.dispatchEvent(new ClipboardEvent('paste', {{ clipboardData }}));
        }})()""")

    paste("[aria-label='Dose of B2']", "\t1\t2\t3\nA\t0\t5\t9\nB\t0\t5,0\nC\t0\t5\nD\t5\n")
    page.wait_for("#missing", "look like one level")
    assert "no image: A3" in page.text("#plate-dose")
    paste("[aria-label='Dose of B2']", "5")
    paste("[aria-label='Treatment of A1']", "DMSO\tdrug\n" * 3 + "drug\n")
    page.tab.call("Page.reload")
    page.wait("window.L && document.querySelector('#load:empty') && true")
    page.go_on("Evaluate")
    page.wait_for("#study-output:not([hidden]) #study-classes", "drug 5 minus DMSO 0")


def check_offers_to_join():
    guids = [f"{uuid.UUID(int=7**40 + 999 * i)}".upper() for i in range(4)]
    for folder, names, marks in [
        ("guid", [f"E0{i // 2}_w{i % 2 + 1}{guids[i]}" for i in range(4)], ["w1", "w2"]),
        ("letters", ["1_D", "1_F", "2_D", "2_F"], ["D", "F"]),
        ("folders", ["DAPI/1", "DAPI/2", "GFP/1", "GFP/2"], ["DAPI", "GFP"]),
    ]:
        for name in names:
            Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
            cv2.imwrite(f"{folder}/{name}.png", discs(1)[0])
        with workbench(folder) as bench:
            join = bench.ask("/v1/images")["join"]
            bench.ask("/v1/settings", {"recipe": {"channel_files": join["marks"]}})
            first, _ = bench.ask("/v1/labels")["images"]
            info = bench.ask(f"{bench.ask('/v1/project')['files']}image?image={first}")
            assert [one["name"] for one in info["channels"]] == marks, info


def check_study_follows_threshold(page):
    page.click("#classify-tab")
    page.click("#set-threshold")
    page.click("#no-threshold")
    page.wait_for("#positive-text", "set a threshold")
    page.click("#study-tab")
    page.go_on("Evaluate")
    page.wait_for("#study-output:not([hidden]) #study-methods", "count per image")
    assert "above" not in page.text("#study-methods")


def check_strokes_before_joining():
    Path("early").mkdir()
    for name in "A_w1", "A_w2", "B_w1", "B_w2", "C_w1":
        cv2.imwrite(f"early/{name}.png", discs(sum(name.encode()) + ord(name[0]))[0])
    with workbench("early") as bench:
        bench.ask("/v1/classes", {"of": "pixels", "to": "cell"})
        for name in "A_w1", "A_w2", "B_w2":
            stroke = {"class": "cell", "radius": 2, "points": [[9, 9]]}
            settings = bench.ask("/v1/strokes", stroke | {"image": f"{name}.png"})["settings"]
        marks = bench.ask("/v1/images")["join"]["marks"]
        bench.ask("/v1/settings", settings | {"recipe": {"channel_files": marks}})
        paint = bench.ask("/v1/labels")["paint"]
        assert paint["painted"] == ["A_w1.png", "B_w1.png"] and "A_w2.png" in paint["notes"][0]
        (lacking,) = bench.ask("/v1/images")["left_out"]
        assert lacking["name"] == "C_w1.png" and "no file for channel 1" in lacking["reason"]


def check_correcting(page, wells):
    """The brush lies over the model's own map, also without a result that has it."""
    page.click("#classify-tab")
    page.click("#new-least-area input")
    page.enter("30")
    page.wait_for("#onward", "Count again")
    page.click("#paint-tab")
    page.open_image("#paint-sheet [title='p_C02_DAPI.tif']")
    page.wait_for("#painting[data-overlay]:not([data-overlay='']) #paint-verdict", "train again")
    assert len(page.tab.value(counting.COLOURS)) == 1 and not page.text("#paint-objects")
    counting.draw(page, where_to_paint(wells["C02"][0]), 2, 12, 1)
    page.wait_for("#paint-train:not([hidden])")
    page.screenshots("objects-correcting")
    page.choose("#overlay", "A preview")
    page.wait_for("#paint-objects", "outlined")
    page.press("Escape")
    for view in "classify", "study":
        page.click(f"#{view}-tab")
        page.wait_for("#onward", "Train again")
    counting.train_and_count(page, 2)
    page.click("#study-tab")
    page.go_on("Use Model 2")
    page.go_on("Evaluate")
    page.wait_for("#study-output:not([hidden]) #study-methods", "below 30 pixels")


def check_colleague(own, anna):
    """The file of the model says that it counts, and how."""
    headers = {"Cookie": own.cookie()}
    files = own.ask("/v1/project")["files"]
    content = own.request("GET", f"{files}model.safetensors?model=2", **headers)[1]
    other = anna.new_project("Colleague")
    upload = other.ask("/v1/uploads", {})["upload"]
    assert other.request("PUT", f"/v1/uploads/{upload}?name=m.safetensors", content)[0] == 200
    other.ask("/v1/task", {"do": "open", "upload": upload})
    other.wait_for_task()
    settings = other.ask("/v1/project")["models"][0]["settings"]
    assert (settings["per"], settings["least_area"]) == ("object", 30)


def plate(lab, chromium):
    wells = write_plate()
    page, own = open_project(chromium, anna := lab.invite("anna"), "Plate")
    work = own.folder() / "work"
    shutil.copytree("plate", "day_DAPI_GFP")  # the marks count only below the folder of the images
    page.drop("#adding", ["day_DAPI_GFP"])
    page.wait_for("#start-title", "14 images")
    counting.join_and_choose(page, 2)
    page.go_on("Open an image")
    for well in "A01", "A02", "B01":
        counting.paint(page, f"p_{well}_DAPI.tif", where_to_paint(wells[well][0]), 5)
        assert page.each("#channel-list [type=checkbox]", "one.checked") == [True, False]
        page.screenshots("objects-paint")
        page.press("PageDown")
    page.press("Escape")
    counting.train_and_count(page)
    counts = {row["image"]: row["count_object"] for row in rows_of(page.export("table"))}
    for well, (mask, _) in wells.items():
        assert abs(int(counts[f"p_{well}_DAPI.tif"]) - len(np.unique(mask)) + 1) <= 2, counts
    assert counts["p_D01_DAPI.tif"] == "0", counts
    counting.set_threshold(page, "GFP: object divided", 2)
    page.screenshots("objects")
    check_outlines(page)
    counting.evaluate(page, "nM")
    page.screenshots("plate")
    check_study(page, work, wells)
    check_pasted_plate(page)
    check_study_follows_threshold(page)
    check_correcting(page, wells)
    page.close()
    check_colleague(own, anna)

    assert own.ask("/v1/withdrawal", {"files": ["day_DAPI_GFP/p_B02_GFP.tif"]})["files"] == 2
    files = [file for file in own.folder().rglob("*") if file.is_file()]
    left = [file for file in files if b"p_B02_" in file.name.encode() + file.read_bytes()]
    assert not left, left
    assert own.request("GET", "/v1/results/1/objects")[0] == 404


def table_of(colour):
    return np.outer(colour, np.arange(256) / 255).astype(np.uint8)


def write_dyes(kind, planes):
    """Returns the labels and colours that the page must give its first two channels."""
    name = f"{kind}/{len(planes)}-{planes.dtype}.tif"
    Path(kind).mkdir(exist_ok=True)
    labels = ["Zellkern", MARKUP, *(f"c{i}" for i in range(2, len(planes)))]
    colours = [[0, 255, 255], [255, 0, 255]] * (len(planes) // 2)
    if kind == "imagej":
        tables = [table_of(colour) for colour in colours]
        metadata = {"axes": "CYX", "mode": "composite", "Labels": labels, "LUTs": tables}
        tifffile.imwrite(name, planes, imagej=True, metadata=metadata)
    else:
        labels[1] = "β-actin"
        numbers = [int.from_bytes(bytes([*colour, 255]), "big", signed=True) for colour in colours]
        metadata = {"axes": "CYX", "Channel": {"Name": labels, "Color": numbers}}
        tifffile.imwrite(name, planes, ome=True, photometric="minisblack", metadata=metadata)
    return name, list(zip(labels, colours, strict=True))


def check_file(bench, name, looks, count):
    """Each channel of the file has a bright square of its own."""
    files = bench.ask("/v1/project")["files"]
    info = bench.ask(f"{files}image?image={name}")
    assert [(one["label"], one["colour"]) for one in info["channels"]] == looks, info

    def squares(*brightness):
        query = {"image": name, "halvings": 0, "column": 0, "row": 0}
        query["brightness"] = ",".join(map(str, [*brightness, *[0] * (count - 2)]))
        tile = bench.request("GET", f"{files}tile.jpg?{urlencode(query)}")[1]
        pixels = cv2.imdecode(np.frombuffer(tile, np.uint8), cv2.IMREAD_COLOR)
        return pixels[8, [8, 24], ::-1].astype(int)

    assert abs(squares(1, 0.5) - [[0, 255, 255], [128, 0, 128]]).max() < 20, squares(1, 0.5)
    assert abs(squares(0, 1) - [[0] * 3, [255] * 3]).max() < 20, squares(0, 1)


def channels(chromium):
    check_offers_to_join()
    check_strokes_before_joining()
    made = []
    for kind, count, depth in [
        ("imagej", 2, np.uint8),
        ("imagej", 4, np.uint16),
        ("ome", 2, np.uint16),
        ("ome", 16, np.uint8),
    ]:
        planes = np.full((count, 128, 128), 10, depth)
        for i in range(count):
            planes[i, i // 8 * 16 :][:16, i % 8 * 16 :][:, :16] = planes[i, 72:88, 72:88] = 90
        name, looks = write_dyes(kind, planes)
        made.append((f"{kind}{count}/{Path(name).name}", looks, count))
        Path("dyes", made[-1][0]).parent.mkdir(parents=True)
        shutil.move(name, Path("dyes", made[-1][0]))
    mask = np.full((128, 128), 2)
    mask[:40], mask[68:92, 68:92], mask[74:86, 74:86] = 0, 0, 1
    tifffile.imwrite("dyes/rgb.tif", np.tile(np.uint16(np.arange(64) * 60)[:, None, None], (64, 3)))
    with workbench("dyes") as bench:
        dark = bench.request(
            "GET", bench.ask("/v1/project")["files"] + "thumbnail.jpg?image=rgb.tif"
        )
        assert cv2.imdecode(np.frombuffer(dark[1], np.uint8), cv2.IMREAD_COLOR)[-1].min() > 240
        for name, looks, count in made:
            check_file(bench, name, looks, count)
        status, answer = bench.request("POST", "/v1/settings", {"recipe": {"channels": "some"}})
        assert status == 400 and b"recipe:" not in answer, answer
        for name, _, count in made[1::2]:
            settings = {"folder": name.split("/")[0], "recipe": {"channels": "all"}}
            assert bench.ask("/v1/settings", settings)["recipe"] == {}
            page = Page(chromium, bench)
            page.begin("count")
            page.wait_for(f"#channel-cards label:nth-child({count})")
            page.screenshots(f"channels-{count}")
            page.open_image("#sheet .thumbnail")
            page.wait_for("#fragments-note", "fragment")
            page.press("Escape")
            page.click("#paint-tab")
            page.open_image("#paint-sheet .thumbnail")
            counting.paint(page, name.split("/")[1], mask, 2)
            assert "cannot be shown" not in page.text("body") and not page.text("#viewer-problem")
            page.screenshots(f"painted-{count}")
            page.close()


def masks(chromium):
    write_discs("cells", range(6))
    with workbench("cells") as bench:
        bench.ask("/v1/settings", {"from_scratch": True, "minutes": 0.2})
        page = Page(chromium, bench)
        page.begin("count")
        page.click("#readings button")
        page.wait_for("#images-title", "6 images with masks")
        page.screenshots("objects-masks")
        counting.train_and_count(page)
        assert bench.ask("/v1/project")["models"][0]["unit"] == "object"
        assert len(page.each("#answers tbody tr")) == 6
        assert len(rows_of(page.export("objects"))) == int(page.text("#found-counts").split()[-1])
        page.open_image("#answers .thumbnail")
        page.wait_for("#viewer-about .beside-map", "add masks or outlines")
        page.press("Escape")
        page.click("#model-tab")
        assert "average precision" in page.text("#verdict") and "Missed" in page.text("#confusion")
        assert rows_of(page.export("verdict"))
        page.close()


if shutil.which("chromium") is None:
    print("SKIPPED: the page WAS NOT TESTED; ./install-packages installs chromium")
    sys.exit(77)
with tempfile.TemporaryDirectory() as temporary:
    os.chdir(temporary)
    if sys.argv[1] == "plate":
        with Laboratory() as laboratory, laboratory.open().browser() as address:
            plate(laboratory, address)
    else:
        with browser() as address:
            {"channels": channels, "masks": masks}[sys.argv[1]](address)
