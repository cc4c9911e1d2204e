# SPDX-License-Identifier: Apache-2.0
"""The step Study in Chromium, inside a laboratory's sandbox, compared with `frag study`.

FRAG_SCREENSHOTS names a folder for screenshots.
"""

import json
import os
import shutil
import tempfile
import zipfile
from pathlib import Path

import numpy as np
from laboratory_tasks import open_project
from PIL import Image
from served_laboratory import Laboratory
from workbench_page import MARKUP

from programs import program

BORDERS = {"s1": 20, "s2": 24, "s3": 27, "s4": 36, "s5": 40, "s6": 45}  # dark on their left
SPOILED = "march/aged/s4/aged_s4_1.png"
EVALUATED = "#study-output:not([hidden])"


def condition_of(specimen):
    return "cast" if specimen < "s4" else "aged"


def write_images():
    random = np.random.default_rng(1)
    for specimen, border in BORDERS.items():
        condition = condition_of(specimen)
        folder = Path("july" if specimen in ("s3", "s6") else "march", condition, specimen)
        folder.mkdir(parents=True)
        for field in range(2):
            pixels = random.normal(70 + 100 * (np.arange(64) >= border), 10, (64, 64))
            Image.fromarray(np.uint8(pixels)).save(folder / f"{condition}_{specimen}_{field}.png")


def train(own):
    own.add("march/cast")
    keys = {"own": "pixels", "from_scratch": True, "recipe": {"pixel_size": 0.5}}
    own.ask("/v1/settings", own.ask("/v1/project")["settings"] | keys)
    for name, x in ("dark", 8), ("pale", 52):
        own.ask("/v1/classes", {"of": "pixels", "to": name})
        for image in own.ask("/v1/labels")["images"][::2]:
            stroke = {"class": name, "radius": 4, "points": [[x, 8], [x, 56]]}
            own.ask("/v1/strokes", {"image": image, **stroke})
    own.train()


def evaluate(page):
    page.go_on("Evaluate")
    page.wait_for(EVALUATED)


def tick(page, selector):
    """Without the mouse, since the previous change may still redraw the box, or move it."""
    page.place(selector)
    page.tab.value(f"document.querySelector({json.dumps(selector)}).click()")


def join_deliveries(page, work):
    """The first result is made to look like one of 0.5.0."""
    page.begin("measure")
    page.click("#classify-tab")
    for number, folder in enumerate(["march", "july"], 1):
        page.wait_for("#drop:enabled")
        page.drop("#drop", [folder])
        page.wait_for(f"#found[data-result='{number}']")
    shutil.rmtree(work / "results/1/result")
    page.click("#compare")
    page.wait_for("#study-results", "An earlier version")
    page.screenshots("study-earlier")
    page.click("#study-results button")
    page.wait_for("#study-assignment tr:nth-child(6)")
    page.choose("#study-reference", "cast")
    evaluate(page)
    page.click("#study-assignment summary")
    page.click(f"input[value='{SPOILED}']")
    assert not page.each(EVALUATED)
    page.screenshots("study-design")
    evaluate(page)


def count(page, own):
    page.tab.value("document.querySelector('#study-points').value = 12")
    page.click("#study-count")
    page.wait_for("#counting[data-point='1']")
    page.screenshots("study-count")
    for point in own.ask("/v1/studies/1/points"):
        page.wait_for(f"#counting[data-point='{point['point']:.0f}']")
        assert not any(word in page.text("#viewer") for word in ("aged", "cast", ".png", "%"))
        assert page.each("#overview[hidden]")
        page.press("1" if point["x"] < BORDERS[point["image"].split("/")[2]] else "2")
    page.wait_for("#count-title", "12 saved")
    assert own.request("POST", "/v1/studies/1/points", point | {"x": -1})[0] == 409
    page.press("Escape")
    page.wait_for(EVALUATED, "corrected by 12 points")
    page.screenshots("study")


def checksums_in(workbook):
    with zipfile.ZipFile(workbook) as parts:
        return {one.filename: one.CRC for one in parts.infolist()}


def compare_with_command(page, work):
    Path("direct").mkdir()
    for name in "points.csv", "points.answers.json", "study.json":
        shutil.copy(work / "studies/1/study" / name, "direct")
    results = work / "results/2/result", work / "results/3/result", "--name=july", "--name=march"
    options = "-o", "direct", "--reference", "cast", "--exclude", SPOILED, "--json"
    found = json.loads(program("frag", "study", *results, *options))
    for name in "images.csv", "differences.csv", "plot.svg", "figure.png":
        saved = page.download(f"#study-{name.replace('.', '-')}")
        assert saved.read_bytes() == Path("direct", name).read_bytes(), name
    assert checksums_in(page.download("#study-study-xlsx")) == checksums_in("direct/study.xlsx")
    assert page.download("#study-methods-txt").read_text().strip() == found["methods"]
    page.screenshots("study-files")
    assert "12 random points" in page.export("study-report-html").read_text()
    mean, low, high = (100 * found["differences"][0][key] for key in ("difference", "low", "high"))
    shown = page.each("#study-classes > :first-child tr:last-child td")
    digits, p = found["measures"][0]["decimals"], found["differences"][0]["p"]
    figures = [f"{mean:.{digits}f}", f"{low:.{digits}f} to {high:.{digits}f}", "6", f"{p:.3f}"]
    assert shown == ["aged minus cast", *figures], shown
    assert page.each("#study-plot", "one.naturalWidth > 0") == [True]


def prepare_the_paper(page, work):
    """Each field is taken for a treatment of its specimen."""
    page.choose("#study-second", "Word 3 ")
    page.click("[data-study=paired]")
    page.choose("#study-within", "Factor 2")
    evaluate(page)
    for key, name in ("Factor 2", "Dose"), ("Factor 2:1", "5 uM"), ("Factor 1:aged", MARKUP):
        page.tab.value(f"""Object.assign(document.querySelector("[data-name='{key}']"),
            {{value: {json.dumps(name)}}}).dispatchEvent(new Event("change"))""")
    page.click("[data-raise='Factor 1:cast']")
    page.wait_for("[data-raise='Factor 1:cast']:disabled")
    tick(page, "#study-reported [value='share:dark']")
    page.choose("#study-axis", "On a linear")
    tick(page, "[data-study=show_images]")
    tick(page, "[aria-label='Use the specimen s2']")
    evaluate(page)
    page.screenshots("study-paper")
    found = json.loads((work / "studies/1/study/study.json").read_text())
    names = [f"{heat}/{dose}" for heat in ("cast", MARKUP) for dose in ("0", "5 uM")]
    assert page.each("#study-classes td:first-child")[:4] == names
    assert page.each("#study-classes h3") == ["dark"], page.each("#study-classes h3")
    assert "s2 (cast/0)" in found["methods"], found["methods"]
    assert found["differences"][4]["test"] == "mixed"
    assert "Dose (uM)" in page.download("#study-plot-svg").read_text()
    assert "faint points" in page.text("#study-caption")
    page.click("[aria-label='Use the specimen s2']")
    page.click("#study-reset")
    page.click("[data-study=paired]")
    page.choose("#study-second", "There is none")
    evaluate(page)


def use_names_and_a_table(page):
    before = sorted(page.each("#study-specimens td:not(:first-child)"))
    rows = [f"{one};{condition_of(one).replace('aged', MARKUP)}\n" for one in BORDERS]
    Path("ingots.csv").write_text("Ingot;Heat\n" + "".join(rows))
    page.choose("#study-specimen", "Word 2 ")
    page.pick("#study-table-input", ["ingots.csv"])
    page.choose("#study-condition", "Column Heat")
    page.choose("#study-rows", "Specimens, named in Ingot")
    evaluate(page)
    page.tab.load()
    page.wait_for(EVALUATED, MARKUP)
    page.screenshots("study-table")
    assert sorted(page.each("#study-specimens td:not(:first-child)")) == before


def change_classes_and_scale(page, own, work):
    """Only one result leaves a class out, and the project's scale is corrected."""
    record = work / "results/2/result/result.json"
    record.write_text(json.dumps(json.loads(record.read_text()) | {"leave_out": ["dark"]}))
    settings = own.ask("/v1/project")["settings"]
    own.ask("/v1/settings", settings | {"recipe": settings["recipe"] | {"pixel_size": 0.25}})
    page.tab.load()
    page.wait_for("#study-counted input:not(:checked)")
    evaluate(page)
    assert "july, march" in page.text("#study-scales")
    page.click("#study-results > :last-child button")
    page.wait_for("#study-results", "4: march")
    assert own.ask("/v1/project")["results"][-1]["default_pixel_size"] == 0.25


def check_report_of_single_count(own):
    for point in range(1, 4):
        own.ask("/v1/results/2/points", {"point": point, "class": "dark"})
    report = own.request("GET", "/files/own/count.html?result=2")[1].decode()
    assert "3 random points" in report and "fractions were not tested" not in report, report


def check_removals(own, work):
    assert own.request("DELETE", "/v1/results/2")[0] == 200
    left = {file.name: file.read_text() for file in (work / "studies/1/study").iterdir()}
    assert sorted(left) == ["points.answers.json", "points.csv", "study.json"]
    assert "july" not in str(left)
    own.ask("/v1/task", own.ask("/v1/project")["studies"][0])
    own.wait_for_task()
    assert sum(bool(one["class"]) for one in own.ask("/v1/studies/1/points")) == 8
    own.ask("/v1/withdrawal", {"uploads": [f"1/{SPOILED}"]})
    assert not [*work.glob("studies/*"), *work.glob("results/*")]


def main(lab):
    write_images()
    with lab.browser() as chromium:
        page, own = open_project(chromium, lab.invite("anna"), "Ageing")
        work = own.folder() / "work"
        train(own)
        page.wait_for("#judged[data-model='1']")
        join_deliveries(page, work)
        count(page, own)
        compare_with_command(page, work)
        prepare_the_paper(page, work)
        use_names_and_a_table(page)
        change_classes_and_scale(page, own, work)
        page.close()
    check_report_of_single_count(own)
    check_removals(own, work)


with tempfile.TemporaryDirectory() as temporary, Laboratory() as laboratory:
    os.chdir(temporary)
    main(laboratory.open())
