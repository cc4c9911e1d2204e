# SPDX-License-Identifier: Apache-2.0
"""frag workbench in Chromium, by mouse and keyboard. FRAG_SCREENSHOTS names a folder for some.

workbench_test.py learning   images to a model, corrections, classes
workbench_test.py notices    the page reacts to the data of messages, not to their words
workbench_test.py noise      a training is killed, continued and stopped; noise gets no credit
workbench_test.py labels     classes and groups from names, tables, masks and outlines; cropping
"""

import fcntl
import json
import os
import shutil
import sys
import tempfile
import zipfile
from pathlib import Path

import numpy as np
import samples
from chromium import browser
from PIL import Image
from workbench_page import MARKUP, Page, classes_by_mouse, classes_in, contents_of, workbench

from programs import program


def synth(folder, per_class, seed):
    program("frag", "synth", folder, "--size", "160x128", "--per-class", per_class, "--seed", seed)
    return sorted(Path(folder).glob("*/*.png"))


def check_views_fit(page):
    views = "images", "specimens", "model", "classify"
    for view in views:
        page.click(f"#{view}-tab")
        page.screenshots(view)
        page.click("#help")
        page.screenshots(f"{view}-help")
        page.press("Escape")
    for view in reversed(views[:-1]):
        page.tab.value("history.back()")
        page.wait_for(f"#{view}:not([hidden])")
    page.click("#export")
    page.wait_for("#exports[open]")
    page.screenshots("export")
    page.tab.value("history.back()")
    page.wait_for("body:has(#images:not([hidden])) #exports:not([open])")
    page.click("#title")
    page.screenshots("start")


def check_classes(page):
    """The page gives what the commands give."""
    Path("new").mkdir()
    new = [file.rename(f"new/=ü{file.name}") for file in synth("drawn", 2, 9)]
    found = classes_by_mouse(page, new)
    assert page.clicks <= 8
    program("fragtrain", "auto", "images", "-o", "by-hand", "--from", "encoder", "--skip-bad")
    program("fragtrain", "predict", "by-hand", "new", "-o", "by-hand.csv")
    assert found == classes_in("by-hand.csv") and sorted(found) == [f"'{file.name}" for file in new]
    with zipfile.ZipFile(page.export("outlines")) as outlines:
        assert outlines.namelist() == [f"{file.name}.geojson" for file in new]
        assert json.loads(outlines.read(outlines.namelist()[0]))["features"]
    checks = [text.startswith("yes") for text in page.each("#answers tbody th + td")]
    assert checks == sorted(checks, reverse=True) and "Area" not in page.text("#answers thead")
    page.click("#answers thead th:nth-child(2) button")
    assert page.each("#answers tbody th") == [file.name for file in new]
    page.open_image("#answers .thumbnail")
    assert "with a probability of" in page.text("#viewer-about")
    page.click("#close")
    synth("drawn-again", 1, 8)
    page.drop("#drop", ["drawn-again"])
    page.wait_for("#found[data-result='2']", "drawn-again/cells/")


def check_package(page):
    """Fiji and ilastik get a map, with the bit depth of the training and the stated credits."""
    page.click("#export")
    page.click("#export-lists > :last-child summary")
    page.click("#export-author")
    page.tab.call("Input.insertText", text="--A. Müller")
    page.choose("#export-licence", "MIT")
    with zipfile.ZipFile(page.download("#export-bioimageio")) as saved:
        assert "raw 8-bit levels" in saved.read("README.md").decode()
        described = json.loads(saved.read("rdf.yaml"))
    assert (described["authors"], described["license"]) == ([{"name": "--A. Müller"}], "MIT")
    assert [len(one["axes"]) for one in described["outputs"]] == [4]


def check_copies_and_damage(page, bench):
    page.click("#images-tab")
    page.click("[data-kind='copies']")
    assert [one.split("/")[-1] for one in page.each(".copies .thumbnail", "one.title")] == [
        f"{MARKUP}.png",
        "first.png",
    ]
    rows = bench.ask("/v1/models/1")["held_out"]
    assert len({row[1] for row in rows if row[0].endswith((">.png", "first.png"))}) == 1
    page.wait_for_images()
    page.click("[data-kind='left out']")
    assert "broken.png" in page.text("#sheet") and page.each("#sheet .reason")
    page.wait_for("#sheet", "cannot be shown")
    page.click("[data-kind='all']")


def check_correction(page, bench):
    page.click("#model-tab")
    count = int(page.text("#confusion .hit"))
    page.click("#confusion .hit")
    assert len(page.each("#chosen figure")) == count
    name = page.each("#chosen .thumbnail", "one.title")[-1]
    page.choose("#chosen figure:last-child select", "network")
    page.wait_for("#missing", "1 label or name has changed")
    page.train(2)
    assert "changed" not in page.text("#missing") and len(page.each("#models button")) == 2
    labels = [{row[0]: row[3] for row in bench.ask(f"/v1/models/{n}")["held_out"]} for n in (1, 2)]
    assert labels[1] == labels[0] | {name: "network"} != labels[0]
    assert "with the first labels: 1 label changed" in page.text("#verdict")
    page.drag(page.place("#map", 0.005, 0.01), page.place("#map", 0.995, 0.99))
    assert page.text("#chosen-title") == f"{len(labels[1]) - 1} images in the box on the map"
    page.tab.load()
    page.wait_for("#model:not([hidden]) #judged[data-model='2']")
    page.wait_for("#found[data-result='2']")


def check_keyboard(page):
    page.click("#images-tab")
    while not page.tab.value("document.activeElement.matches('#sheet .thumbnail')"):
        page.press("Tab")
    page.press("Enter")
    page.wait_for("#viewer-facts", "1 of")
    page.press("PageDown")
    page.wait_for("#viewer-problem", "PNG")
    page.press("PageDown")
    page.wait_for("#viewer-facts", "3 of")
    page.wait_for("#slide[data-loaded]")
    page.press("Escape")
    assert page.tab.value("document.activeElement.matches('#sheet .thumbnail')")


def check_reviewing(page, bench):
    page.click("#classify-tab")
    page.wait_for("#results", "2: drawn-again")
    page.click("#result-name")
    page.enter(MARKUP)
    page.wait_for("#results", MARKUP)
    names, predicted = page.each("#answers tbody th"), page.text("#answers tbody td:nth-child(4)")
    page.click("#review")
    for name, key in zip(names, " 2x", strict=True):
        page.wait_for(f"#slide[data-loaded='{name}']")
        page.press(key)
    page.enter("eno")
    page.wait_for("#review-state", "Corrected: xeno")
    assert not page.each("#show-marks:checked")
    page.screenshots("reviewing")
    page.press("Escape")
    page.wait_for("#answers", "Corrected: xeno")
    reviews = bench.ask("/v1/results/2/reviews")
    assert [reviews[name]["class"] for name in names] == [predicted, "fibres", "xeno"]
    page.train(3)
    assert "xeno" in bench.ask("/v1/models/3")["classes"]


def check_main_path(chromium):
    first = synth("images", 6, 1)[0].rename("images/cells/first.png")
    shutil.copy(first, f"images/cells/{MARKUP}.png")
    Path("images/fibres/broken.png").write_bytes(first.read_bytes()[:500])
    before = contents_of("images")
    with workbench("images") as bench:
        bench.ask("/v1/settings", {"encoder": "../encoder"})
        page = Page(chromium, bench, failing=r"broken\.png")
        check_classes(page)
        check_package(page)
        check_copies_and_damage(page, bench)
        check_correction(page, bench)
        check_keyboard(page)
        check_reviewing(page, bench)
        check_views_fit(page)
        page.close()
    assert contents_of("images") == before


def learning(chromium):
    samples.encoder()
    check_main_path(chromium)


def reworded(record):
    """Every text of its messages backwards, so that only their data can tell what they mean."""
    text = json.dumps(record)
    messages = {*record["notes"], *record["warnings"]}
    messages |= {notice["statement"] for notice in record["notices"]}
    for message in messages:
        text = text.replace(json.dumps(message), json.dumps(message[::-1]))
    return json.loads(text)


def notices(chromium):
    """The page offers the same cures for other words, and for the record of an earlier release."""
    samples.encoder()
    files = synth("images", 4, 1)
    shutil.copy(files[0], "images/fibres/copy.png")
    for number, file in enumerate(files[1:]):
        Image.open(file).save(file.with_suffix(".tif"), dpi=(25400 * (1 + number % 2),) * 2)
        file.unlink()
    with workbench("images") as bench:
        bench.ask("/v1/settings", {"encoder": "../encoder"})
        bench.train()
        file = next(Path("images.workbench/models/1").glob("auto.json"))
        record = json.loads(file.read_text())
        earlier = {key: value for key, value in record.items() if key != "notices"}
        for version in record, reworded(record), earlier:
            file.write_text(json.dumps(version))
            page = Page(chromium, bench)
            page.begin("classify")
            page.click("#model-tab")
            page.wait_for("#judged[data-model='1']")
            cures = page.each("#verdict .causes button")
            assert "Show the copies" in cures and "Change that" in cures, cures
            assert "--" not in page.text("#verdict"), page.text("#verdict")
            page.close()


def noise(chromium):
    """The first training has far more epochs than it takes to kill it, and then to stop it."""
    random = np.random.default_rng(1)
    for number in range(24):
        Path(f"noise/{number % 2}").mkdir(parents=True, exist_ok=True)
        pixels = random.integers(0, 256, (16, 16), np.uint8)
        Image.fromarray(pixels).save(f"noise/{number % 2}/{number}.png")
    with workbench("noise") as bench:
        bench.ask("/v1/settings", {"from_scratch": True, "minutes": 1000})
        page = Page(chromium, bench)
        page.begin("classify")
        page.click("#model-tab")
        page.click("#train")
        page.wait_for("#task-note .curve")
        page.screenshots("training")
        page.close()
        bench.process.kill()
    with Path("noise.workbench/task.lock").open() as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # the training ends with the workbench
    assert not list(Path("noise.workbench").rglob("weights.safetensors"))
    Path("noise.workbench/training/curves.csv").unlink()
    with workbench("noise") as bench:
        page = Page(chromium, bench)
        page.wait_for("#task-note:not([hidden])", "was interrupted")
        page.wait_for("#task-note .curve")
        page.click("#stop")
        page.wait_for("#task-note", "was stopped")
        bench.ask("/v1/settings", bench.ask("/v1/project")["settings"] | {"minutes": 0.01})
        page.train(1)
        # The interval of 24 images may reach up to a good model, and the test is then too small.
        assert page.each("#verdict", "one.dataset.grade") in (["chance"], ["unknown"])
        page.wait_for("#verdict", "Do not rely on this model")
        assert len(page.each("#model-curves polyline")) == 8
        page.screenshots("noise")
        page.close()


def check_names_and_tables(chromium):
    Path("flat").mkdir()
    rows = "file,kind,donor\n"
    for number, file in enumerate(synth("sorted", 30, 1)):
        name = f"p{number // 10}_{file.parent.name}-{number}.png"
        file.rename(f"flat/{name}")
        rows += f"{name},{MARKUP if number < 30 else 'plain'},d{number // 5}\n"
    Path("flat/table.csv").write_text(rows)
    with workbench("flat") as bench:
        page = Page(chromium, bench)
        assert page.text("#start-title") == "Your 90 images"
        page.begin("classify")
        assert "no classes yet" in page.text("#no-classes") and "left out" not in page.text(
            "#images"
        )
        page.choose("#class-from", "Second word: cells, fibres, network (3)")
        page.wait_for("#images-title", "90 images in 3 classes")
        assert len(page.each("#sheet figure")) == 60
        page.place("#sheet figure:last-child")
        page.wait_for("#sheet figure:nth-child(90)")
        page.choose("#group-from", "First word:")
        page.wait_for("#groups-note", "9 specimens")
        page.choose("#class-from", "Column kind")
        page.wait_for("#classes", MARKUP)
        page.wait_for("#groups-note", "9 specimens")
        page.choose("#group-from", "Column donor")
        page.wait_for("#groups-note", "18 specimens")
        page.click("#classes input")
        page.wait_for("#classes .ignored")
        assert bench.request("POST", "/v1/task", {"do": "train"})[0] == 400
        check_fragments_and_crop(page, bench)
        page.close()


def check_fragments_and_crop(page, bench):
    page.open_image("#sheet .thumbnail")
    page.wait_for("#fragments-note", "12 fragments of about 64 px")
    for corner, centre in ((0.3, 0.2), "32,32"), ((0.9, 0.9), "96,128"):
        page.mouse("Moved", page.place("#slide", *corner))
        page.wait_for(f"#slide[data-fragment='{centre}']")
    page.click("#crop")
    page.drag(page.place("#slide", 0.5, 0.5), page.place("#slide", 0.999, 0.999))
    page.wait("document.querySelector('[data-margin=left]').value === '80'")
    crop = bench.ask("/v1/project")["settings"]["recipe"]["crop"]
    assert crop == {"left": 80, "top": 64, "right": 0, "bottom": 0}
    page.wait_for("#fragments-note", "of about 32 px")
    page.screenshots("crop")
    page.click(".leaflet-control-zoom-in")
    page.wait("document.querySelector('#overview:not([hidden]) img')?.naturalWidth === 160")


def square(name, left):
    ring = [[left, 0], [left + 80, 0], [left + 80, 128], [left, 128], [left, 0]]
    geometry = {"type": "Polygon", "coordinates": [ring]}
    return {
        "type": "Feature",
        "geometry": geometry,
        "properties": {"classification": {"name": name}},
    }


def name_mask_values(page, bench):
    page.wait_for("#mask-names", "Value 255: 50")
    for value, name in (0, "other"), (128, "other"), (255, "marked"):
        page.click(f"#mask-names [data-value='{value}']")
        page.press("a", control=True)
        page.enter(name)
    page.wait("document.querySelector('#mask-values').value.includes('marked')")
    values = bench.ask("/v1/project")["settings"]["recipe"]["labels"]["values"]
    assert {name: set(one.split("+")) for name, one in values.items()} == {
        "marked": {"255"},
        "other": {"0", "128"},
    }
    page.screenshots("mask-values")


def check_second_folder(chromium):
    """Each kind of labels is read in both folders, and a correction stays."""
    table = {"from": "csv", "file": "march.csv", "columns": {"class": "kind"}}
    masks = {"from": "mask", "mask": "masks/{dir}/{name}", "values": {"a": 0, "b": 255}}
    for seed, month in enumerate(["march", "july"]):
        rows = "file,kind\n"
        for drawn in synth(f"months/{month}", 2, seed):
            file = drawn.rename(drawn.with_name(month + drawn.name))
            rows += f"{file.name},{file.parent.name}\n"
        Path(f"months/{month}/{month}.csv").write_text(rows)
    with workbench("months") as bench:

        def listed_with(**recipe):
            bench.ask("/v1/settings", {"folder": "march", "recipe": recipe})
            first = "march/" + bench.ask("/v1/images")["images"][0]["name"]
            bench.ask("/v1/corrections", {"image": first, "class": "fibres"})
            page = Page(chromium, bench)
            page.begin("classify")
            page.click("#all-folders")
            page.wait_for("#images:has(#all-folders[hidden]) #images-title", "12 images")
            page.close()
            listing = bench.ask("/v1/images")
            assert listing["corrections"] == {first: "fibres"} and not listing["left_out"], listing
            return {row["class"] for row in listing["images"]}

        assert listed_with() == listed_with(labels=table) == {"cells", "fibres", "network"}
        Path("months/july/july.csv").rename("months/july/march.csv")
        assert len(listed_with(labels=table)) == 3
        for file in list(Path("months").glob("*/*/*.png")):
            mask = Path(*file.parts[:2], "masks", *file.parts[2:])
            mask.parent.mkdir(parents=True, exist_ok=True)
            Image.new("L", (160, 128)).save(mask)
        assert listed_with(labels=masks) == {""}


def check_marks(chromium):
    mask = np.zeros((128, 160), np.uint8)
    mask[:, :80] = 255
    mask[:, 140:] = 128
    outlines = {"type": "FeatureCollection", "features": [square("left", 0), square(MARKUP, 80)]}
    for file in synth("marked", 1, 3):
        Image.fromarray(mask).save(file.with_name(f"{file.stem}_mask.png"))
        file.with_suffix(".geojson").write_text(json.dumps(outlines))
    with workbench("marked") as bench:
        page = Page(chromium, bench)
        page.begin("classify")
        for choice, classes in (
            ("…/NAME.geojson", [MARKUP, "left"]),
            ("…/NAME_mask", ["marked", "other"]),
        ):
            page.choose("#class-from", choice)
            page.wait(
                f"document.querySelector('#mask-choice').hidden === {json.dumps('geo' in choice)}"
            )
            page.wait_for("#images-title", "with masks or outlines")
            if "mask" in choice:
                name_mask_values(page, bench)
            page.open_image("#sheet .thumbnail")
            page.wait_for("#marks-legend", classes[0])
            assert page.each("#marks-legend > span") == classes
            page.screenshots(classes[1])
            page.click("#close")
        bench.ask("/v1/settings", bench.ask("/v1/project")["settings"] | {"encoder": "../encoder"})
        page.train(1)
        page.click("#confusion button")
        assert "fragment" in page.text("#chosen-title")
        page.open_image("#chosen .thumbnail")
        page.close()


def check_survey(chromium):
    trained = synth("divided/train", 3, 21)
    synth("divided/test", 1, 22)
    with workbench("divided") as bench:
        page = Page(chromium, bench)
        page.wait_for("#class-from", "As the folders suggest")
        page.close()
        bench.ask("/v1/settings", {"encoder": "../encoder", "ignored": [trained[0].parent.name]})
        bench.train()
    record = json.loads(next(Path("divided.workbench").glob("*/1/auto.json")).read_text())
    assert record["verdict"]["items"] == len(trained) - 3


def check_question_and_table(chromium):
    """The page asks as the commands do, and takes a corrected table back."""
    files = synth("asked", 4, 23)
    for i, file in enumerate(files):
        file.rename(f"asked/{file.parent.name}_m{i // 2}_{i}.png")
    with workbench("asked") as bench:
        page = Page(chromium, bench)
        page.begin("classify")
        page.wait_for("#question-text", "Which part is the class")
        page.screenshots("question")
        assert "part 2 is the specimen" in page.each("#readings button")[-1]
        page.click("#readings li:nth-last-child(2) button")
        page.wait_for("#images-title", "12 images in 3 classes")
        table = page.download("#images .soft [download='images.csv']").read_text()
        assert table.count(",m0,") == 2, table
        Path("asked/images.csv").write_text(table.replace(",m0,,,", ",m0,,,spoiled"))
        page.close()

        page = Page(chromium, bench)
        page.begin("classify")
        page.choose("#class-from", "All that this table says")
        page.wait_for("#images-title", "10 images in 3 classes")
        page.close()
        assert len({row["group"] for row in bench.ask("/v1/images")["images"]}) == 5


def labels(chromium):
    samples.encoder()
    check_names_and_tables(chromium)
    check_marks(chromium)
    check_survey(chromium)
    check_question_and_table(chromium)
    check_second_folder(chromium)


if shutil.which("chromium") is None:
    print("SKIPPED: the page WAS NOT TESTED; ./install-packages installs chromium")
    sys.exit(77)
with tempfile.TemporaryDirectory() as work, browser() as address:
    os.chdir(work)
    parts = {"learning": learning, "notices": notices, "noise": noise, "labels": labels}
    parts[sys.argv[1]](address)
