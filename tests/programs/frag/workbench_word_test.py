# SPDX-License-Identifier: Apache-2.0
"""What a person has said holds in every view and export, in Chromium.

FRAG_SCREENSHOTS names a folder for screenshots.

workbench_word_test.py classes   labels, reviews and names of classes
workbench_word_test.py maps      masks with a test, regions, thresholds and strokes
"""

import json
import os
import shutil
import sys
import tempfile
from pathlib import Path

import cv2
import numpy as np
import samples
import tifffile
import workbench_person as person
from chromium import browser
from discs import discs, rows_of
from workbench_page import Page, element, workbench

from programs import program

EVALUATED = "#study-output:not([hidden]) #study-methods p"


def synth(folder, per_class, seed):
    program("frag", "synth", folder, "--size", "160x128", "--per-class", per_class, "--seed", seed)
    return sorted(Path(folder).glob("*/*.png"))


def double_click(page, selector):
    place = page.place(selector)
    for count in 1, 2:
        for kind in "Pressed", "Released":
            page.mouse(kind, place, button="left", clickCount=count)


def check_in_view(page, name, *selectors):
    for width, height in (1024, 700), (1440, 900), (1366, 768):
        page.tab.resize(width, height)
        page.wait_for_images()
        page.screenshots(f"{name}-{width}")
        for selector in selectors:
            (box,) = page.each(selector, "one.getBoundingClientRect().toJSON()")
            assert 0 < box["top"] < box["bottom"] <= height, (name, width, selector, box)


def check_class_folders(chromium):
    files = synth("folders", 4, 1)
    with workbench("folders") as bench:
        bench.ask("/v1/settings", {"encoder": "../encoder"})
        page = Page(chromium, bench)

        def classes():
            listing = bench.ask("/v1/images")
            given = {row["name"]: row["class"] for row in listing["images"]}
            return sum(map(bool, (given | listing["corrections"]).values()))

        page.begin("classify")
        page.click("#sort-tab")
        page.wait_for(person.SELECTED)
        page.click("#sort-skip")
        page.wait_for("#sort-saved", "1 label")
        assert classes() == len(files) - 1
        page.click("#sort-undo:enabled")
        page.wait_for("#sort-saved", "0 labels")
        assert classes() == len(files)
        person.label_selected(page, lambda _: "foam")
        page.click("#sort-undo:enabled")
        page.wait_for("#sort-saved", "0 labels")
        assert classes() == len(files)

        page.click("#images-tab")
        page.drop("#sheet", [synth("more", 1, 2)[0].parent.rename("dust")])
        page.click("#confirm[open] [value=yes]")
        page.wait_for("#classes", "dust")
        assert classes() == len(files) + 1 and not bench.ask("/v1/project")["results"]
        page.close()


def exported(page):
    return {row["image"]: row for row in rows_of(page.download("#save-table"))}


def check_reviews(page, new):
    page.drop("#drop", new)
    page.wait_for("#found[data-result='1']")
    check_in_view(page, "classes", "#found-counts", "#answers tbody tr:nth-child(3)")
    assert {row["final_class_from"] for row in exported(page).values()} == {"model"}
    first, second, *_ = page.each("#answers tbody th")
    other = min({"cells", "fibres", "network"} - {exported(page)[first]["class"]})
    page.choose("#answers .review select", f"Corrected: {other}")
    page.wait_for("#answers tbody tr", "(model:")
    page.click("#review")
    page.wait_for(f"#slide[data-loaded='{second}']")
    page.press("Backspace")
    page.wait_for(f"#slide[data-loaded='{first}']")
    page.press(" ")
    page.wait_for(f"#slide[data-loaded='{second}']")
    page.press("Escape")
    rows = exported(page)
    assert (rows[first]["final_class"], rows[first]["final_class_from"]) == (other, "review")
    marked = sum(row["check"] == "1" for row in rows.values())
    assert page.text("#found-title").endswith(f"{marked} to check" if marked else "Model 1")
    return first, other


def check_renaming(page, bench, image, name):
    page.click("#sort-tab")
    page.click(f"[title='Rename or remove {name}']")
    page.enter("foam")
    page.wait_for("#sort-classes", "foam")
    page.click("#model-tab")
    page.wait_for("#confusion", "foam")
    assert name not in page.text("#confusion") and "changed" not in page.text("#missing")
    page.click("#classify-tab")
    page.wait_for("#found-counts", "foam")
    assert exported(page)[image]["final_class"] == "foam"
    for _ in range(2):
        page.click("#answers .review button:enabled")
        page.wait_until(
            lambda: (
                len(page.each("#answers .review button:disabled"))
                == len(bench.ask("/v1/results/1/reviews"))
                > 1
            ),
            "the review",
        )
    page.choose("#in-place", "All of them")
    page.wait_for("#found[data-result='2']")
    assert "foam" in {row["class"] for row in exported(page).values()}


def check_labels(page, bench):
    """A study also joins results from before and after the renaming."""
    labelled = (row for row in exported(page).values() if row["final_class_from"] == "label")
    row = next(row for row in labelled if "foam" not in (row["class"], row["final_class"]))
    number = page.each("#answers tbody th").index(row["image"]) + 1
    page.choose(f"#answers tr:nth-child({number}) .review select", "Labelled: foam")
    page.wait_for(f"#answers tbody tr:nth-child({number}) .named", "foam")
    rows = exported(page)
    assert [rows[row["image"]][key] for key in ("final_class", "final_class_from")] == [
        "foam",
        "label",
    ]
    page.tab.load()
    page.wait_for("#found[data-result='2']")
    proposals = {one["path"]: one["class"] for one in rows_of(page.export("proposals"))}
    assert proposals[row["image"]] == "foam"

    results = [{"number": 1}, {"number": 2}]
    bench.ask("/v1/task", {"do": "study", "results": results, "namesakes": "same"})
    bench.wait_for_task()
    study = Path("flat.workbench/studies/1/study")
    counted = {one["image"]: one["image_share_foam"] for one in rows_of(study / "images.csv")}
    assert all(
        (counted[name] == "1") == (one["final_class"] == "foam") for name, one in rows.items()
    )
    assert "that a person had given" in (study / "methods.txt").read_text()


def check_deletions(page, bench):
    page.click("#model-tab")
    page.click("#remove-model")
    page.click("#confirm[open] [value=yes]")
    page.wait_for("#models", "None yet")
    page.click("#classify-tab")
    page.click("#results li:last-child button")
    page.wait_for("#found[data-result='1'] #answers", "(model:")
    page.click("#remove-result")
    page.click("#confirm[open] [value=yes]")
    page.wait_for("#found[data-result='2']")
    page.click("#images-tab")
    page.click("[data-kind=reviewed]")
    page.screenshots("reviewed")
    for left in reversed(range(len(bench.ask("/v1/project")["reviewed"]))):
        page.click(".take-back")
        page.wait_for("#images-title", f"{left} image")
    assert not rows_of("flat.workbench/reviewed.csv")


def classes(chromium):
    samples.encoder()
    check_class_folders(chromium)
    Path("flat").mkdir()
    labels = [{"image": one.name, "class": one.parent.name} for one in synth("drawn", 4, 3)]
    for one in labels:
        Path("drawn", one["class"], one["image"]).rename(Path("flat", one["image"]))
    new = [one.rename(f"new-{one.name}") for one in synth("drawn-again", 2, 4)]
    with workbench("flat") as bench:
        bench.ask("/v1/settings", {"encoder": "../encoder", "knows_specimens": True})
        bench.ask("/v1/labels", {"labels": labels[1:]})
        page = Page(chromium, bench)
        page.wait_for("#sort:not([hidden]) #sort-title", "to label next")
        assert "random sample" not in page.text("#way"), "there are too few images for one"
        page.wait_for("#onward", "Train a model")
        double_click(page, "#onward")
        page.go_on("Next: Results")
        check_renaming(page, bench, *check_reviews(page, new))
        check_labels(page, bench)
        check_deletions(page, bench)
        page.close()


def check_masks_with_a_test(chromium):
    samples.steel()
    for number in range(4):
        for kind in "images", "masks":
            folder = Path("parts", "test" if number == 3 else "train", kind)
            folder.mkdir(parents=True, exist_ok=True)
            shutil.copy(f"steel/{kind}/{number}.png", folder)
    with workbench("parts") as bench:
        bench.ask("/v1/settings", {"from_scratch": True, "knows_specimens": True})
        page = Page(chromium, bench)
        page.begin("measure")
        assert not [one for one in page.each("#class-from option") if one.startswith("train/")]
        page.click("#readings button")
        page.wait_for("#images-title", "with masks")
        page.train(1)
        learned = [row[0] for row in bench.ask("/v1/models/1")["held_out"][1:]]
        assert learned == [f"train/images/{number}.png" for number in range(3)]
        page.go_on("Next: Area fractions")
        page.go_on("Measure all images")
        page.wait_for("#found[data-result='1']")
        check_in_view(page, "areas", "#counted", "#answers tbody tr:first-child")
        for x in 0, 40:
            regions = {"train/images/0.png": [[[x, 0], [x + 40, 0], [x + 40, 40]]]}
            bench.ask("/v1/task", {"do": "classify", "model": 1, "folder": ".", "regions": regions})
            bench.wait_for_task()
        page.wait_for("#found[data-result='3']")
        page.click("#study-tab")
        page.wait_for("#study-assignment td")
        assert page.each("#study-results input", "one.checked") == [True, False, False]
        page.close()


def write_fields():
    """The marker is bright in the right half. Its name has a space."""
    Path("fields").mkdir()
    marker = np.tile(np.where(np.arange(96) < 48, 100, 900), (96, 1)).astype(np.uint16)
    for seed in range(6):
        name = f"fields/{'ab'[seed % 2]}_{seed}"
        tifffile.imwrite(f"{name}_DAPI.tif", discs(seed, 96, 96)[0].astype(np.uint16))
        tifffile.imwrite(f"{name}_Alexa 488.tif", marker * np.uint16(1 + seed % 2))


def paint_by_requests(bench, name):
    mask = discs(int(name[2]), 96, 96)[1]
    for kind, area in ("object", mask > 0), ("background", mask == 0):
        inside = np.argwhere(cv2.erode(np.uint8(area), np.ones((3, 3))))
        for y, x in inside[:: len(inside) // 12].tolist():
            stroke = {"class": kind, "radius": 1, "points": [[x + 0.5, y + 0.5]]}
            bench.ask("/v1/strokes", {"image": name, **stroke})


def check_threshold(page, bench):
    page.click("#set-threshold")
    page.wait_for("#slide[data-loaded] canvas.objects")
    page.choose("#threshold-column", "Alexa 488: mean level in the object")
    page.wait_for("#histogram small")
    page.tab.value(f"{element('#threshold')}.select()")
    page.enter("500")
    page.wait_for("#answers thead", "Positive")
    check_in_view(page, "objects", "#found-counts", "#answers tbody tr:nth-child(2)")
    column = "above_500_mean_Alexa 488"
    objects, images = rows_of(page.export("objects")), exported(page)
    assert all(row[column] == str(int(float(row["mean_Alexa 488"]) > 500)) for row in objects)
    shown = page.each("#answers tbody tr", "[one.cells[1].textContent, one.lastChild.textContent]")
    assert dict(shown) == {name: row[f"count_{column}"] for name, row in images.items()}
    assert 0 < sum(int(count) for _, count in shown) == sum(int(row[column]) for row in objects)
    return bench.ask("/v1/project")["settings"]


def check_study(page):
    page.click("#study-tab")
    page.choose("#study-condition", "Word 1 ")
    page.choose("#study-specimen", "Word 2 ")
    page.go_on("Evaluate")
    page.wait_for(EVALUATED)
    for field, name in (
        ("[data-study=object_name]", "nuclei"),
        ("[data-name='Alexa 488']", "pERK"),
    ):
        page.tab.value(f"""Object.assign({element(field)}, {{value: "{name}"}})
            .dispatchEvent(new Event("change"))""")
    page.go_on("Evaluate")
    page.wait_for("#study-output:not([hidden]) #study-caption", "pERK-positive nuclei (%)")
    check_in_view(page, "study", "#study-plot", "#study-classes tbody tr:first-child")
    assert "(A)" not in page.text("#study-caption") and not page.text("#study-notes")
    assert "mean_" not in page.text("#study-output").replace(page.text("#study-files"), "")
    assert "pERK intensity" in page.text("#study-legend")
    figure = cv2.imread("fields.workbench/studies/1/study/figure.png", cv2.IMREAD_GRAYSCALE)
    left, a, b = (figure[500, x] for x in (200, 900, 1900))
    assert left < 20 and abs(a / b - 800 / 1700) < 0.05, "the marker, with one range in both panels"


def check_objects(chromium):
    write_fields()
    with workbench("fields") as bench:
        recipe = {"channel_files": ["DAPI", "Alexa 488"], "channels": [0]}
        bench.ask("/v1/settings", {"per": "object", "recipe": recipe, "knows_specimens": True})
        names = bench.ask("/v1/labels")["images"]
        assert bench.ask("/v1/new-images?folder=.")["images"] == names and len(names) == 6
        for kind in "object", "background":
            bench.ask("/v1/classes", {"of": "pixels", "to": kind})
        for name in names[:3]:
            paint_by_requests(bench, name)
        page = Page(chromium, bench)
        page.train(1)
        page.go_on("Next: Objects")
        page.go_on("Count in all images")
        page.wait_for("#found[data-result='1']")
        assert not page.text("#found-warnings")
        settings = check_threshold(page, bench)
        check_study(page)

        bench.ask("/v1/classes", {"of": "pixels", "from": "object", "to": "cell"})
        assert set(rows_of("fields.workbench/results/1/objects.csv")[0].values()) > {"cell"}
        outlines = next(Path("fields.workbench/results/1/outlines").glob("*.geojson"))
        (first, *_) = json.loads(outlines.read_text())["features"]
        assert first["properties"]["classification"]["name"] == "cell"
        settings["positive"] = {"column": "area_px2", "above": 100}
        settings["recipe"]["pixel_size"] = 0.5
        bench.ask("/v1/settings", settings)
        page.tab.load()
        page.click("#classify-tab")
        page.wait_for("#positive-text", "An object is positive above 100")
        page.click("#again")
        page.wait_for("#found[data-result='2'] #positive-text", "Set it again")
        assert "count_cell" in next(iter(exported(page).values()))
        page.close()


def check_painting(chromium):
    with workbench("steel/images") as bench:
        for name in "ferrite", "austenite":
            bench.ask("/v1/classes", {"of": "pixels", "to": name})
        page = Page(chromium, bench, failing="/v1/|/files/")
        page.begin("count")
        page.click("#paint-tab")
        page.wait_for("#onward", "Add that class")
        assert bench.ask("/v1/labels")["paint"]["classes"] == ["ferrite", "austenite"]
        page.open_image("#paint-sheet .thumbnail")
    page.drag(page.place("#slide", 0.4), page.place("#slide", 0.6))
    problem = f"{element('#viewer-problem')}.textContent"
    page.tab.wait(f"{problem}.includes('This stroke was not saved')", "the loss of the stroke")


def maps(chromium):
    check_masks_with_a_test(chromium)
    check_objects(chromium)
    check_painting(chromium)


if shutil.which("chromium") is None:
    print("SKIPPED: the page WAS NOT TESTED; ./install-packages installs chromium")
    sys.exit(77)
with tempfile.TemporaryDirectory() as work, browser() as address:
    os.chdir(work)
    {"classes": classes, "maps": maps}[sys.argv[1]](address)
