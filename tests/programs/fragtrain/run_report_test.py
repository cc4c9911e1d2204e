# SPDX-License-Identifier: Apache-2.0
"""`fragtrain report` writes one page that loads nothing.

Its numbers are those of `fragtrain eval`, its curves those of history.csv, and its images the
hardest fragments of the evaluation. If Chromium is installed, the page is tested on wide and
narrow screens, light and dark.
"""
import csv
import json
import os
import re
import shutil
import tempfile
from pathlib import Path

os.environ["OMP_WAIT_POLICY"] = "passive"

from chromium import browser, open_tab
from html_page import check, parse
from PIL import Image
from programs import program

KINDS = ["cells", "fibres", "network"]


def report(folder, *arguments, status=0):
    words = [*arguments, "-o", folder / "run.html", "--threads", 1]
    said = program("fragtrain", "report", *words, status=status)
    return said if status else parse(folder / "run.html")


def words_of(page):
    return re.sub(r"\s+", " ", " ".join(page.text))


def prepare(folder):
    program("frag", "synth", folder / "images", "--size", "160x128", "--per-class", 6)
    words = [folder / "images", folder / "gels.frag", "--tile", 64, "--split", "34/33/33"]
    program("frag", "cut", *words)
    settings = ["--input", 32, "--epochs", 3, "--count", 90, "--threads", 1]
    program("fragtrain", "fit", folder / "gels.frag", "-o", folder / "run", *settings)


def check_measured(folder):
    request = [folder / "run", folder / "gels.frag", "--count", 120, "--seed", 4]
    page = report(folder, *request, "--title", "<b>Mine")
    check(page)
    words = words_of(page)
    output = ["--json", "--threads", 1, "--predictions", folder / "eval.csv"]
    answer = json.loads(program("fragtrain", "eval", *request, *output))
    assert "<b>Mine" in words
    assert '120 fragments of 6 sources of 6 specimens of split "test"' in words
    assert answer["dataset"][:12] in words
    sources = answer["by_source"]
    for name, value, interval in (
        ("accuracy", answer["accuracy"], answer["accuracy_interval"]),
        ("macro F1", answer["macro"]["f1"], answer["macro_f1_interval"]),
        ("source accuracy", sources["accuracy"], sources["accuracy_interval"]),
    ):
        low, high = interval
        assert f"{name} {value:.3f} [{low:.3f}, {high:.3f}]" in words, (name, value, interval)
    for one in answer["classes"]:
        numbers = f"{one['name']} {one['precision']:.3f} {one['recall']:.3f} {one['f1']:.3f}"
        assert numbers in words, one
    assert "textures" not in words and not re.search(r"\.\d{10}", words), "numbers for programs"
    for name, row in zip(KINDS, answer["confusion"]):
        assert f"{name} {' '.join(map(str, row))} " in words, (name, row)
    check_hardest(folder, page, words)
    images = [attributes for tag, attributes in page.tags if tag == "img"][3 * 2 :]
    assert len(images) == 2 * 24
    assert all(one["alt"].startswith("A fragment of class") for one in images[::2])
    assert all(one["alt"].startswith("The evidence for class") for one in images[1::2])
    circles = [tag for tag, _ in page.tags if tag == "circle"]
    bins = sum(one["fragments"] > 0 for one in answer["calibration"]["bins"])
    with open(folder / "run/history.csv", encoding="utf-8", newline="") as file:
        cells = [cell for row in csv.DictReader(file) for cell in row.items()]
    drawn = sum(value != "" for name, value in cells if name.endswith(("loss", "accuracy")))
    assert drawn >= 9 and len(circles) == bins + drawn, (len(circles), bins, drawn)
    return page


def check_hardest(folder, page, words):
    with open(folder / "eval.csv", encoding="utf-8", newline="") as file:
        rows = list(csv.DictReader(file))
    hardest = sorted(rows, key=lambda row: float(row["p_" + row["class"]]))[:24]
    ids = re.findall(r"id (\d+)", words.split("The hardest fragments")[-1].split("Sources")[0])
    assert ids == [row["id"] for row in hardest], (ids, hardest)
    right = {}
    for row in rows:
        right.setdefault(row["source"], []).append(row["class"] == row["predicted"])
    table = words.split("The worst sources first")[1]
    order = sorted(right, key=lambda name: table.index(name))
    shares = [sum(right[name]) / len(right[name]) for name in order]
    assert shares == sorted(shares) and len(right) == 6, (order, shares)
    assert f"{shares[0]:.3f}" in table.split(order[1])[0]


def check_on_screens(folder):
    with browser() as address:
        tab = open_tab(address, "about:blank")
        for width in (1200, 360):
            for scheme in ("light", "dark"):
                tab.look(width, scheme)
                tab.load((folder / "run.html").as_uri())
                loaded = "document.readyState === 'complete' && document.images.length > 2 * 24"
                tab.wait(loaded, "the page")
                drawn = "[...document.images].every((one) => one.complete && one.naturalWidth > 0)"
                assert tab.value(drawn)
                assert tab.value("document.documentElement.scrollWidth") <= width, "too wide"
                colour = tab.value("getComputedStyle(document.body).backgroundColor")
                assert (colour == "rgb(23, 25, 30)") == (scheme == "dark"), colour
                names = tab.value("performance.getEntriesByType('resource').map((one) => one.name)")
                assert all(name.startswith("data:") for name in names), names
        assert tab.complaints == [], tab.complaints


def check_without_dataset(folder):
    page = report(folder, folder / "run")
    check(page)
    words = words_of(page)
    for text in ("This page has no measurements", "Learning curves", "learning_rate"):
        assert text in words, words
    with open(folder / "run/history.csv", encoding="utf-8", newline="") as file:
        for row in csv.DictReader(file):
            assert f"{row['epoch']} {float(row['loss']):.4f} " in words, row
    page = report(folder, folder / "run/weights.safetensors")  # has only the card
    assert "Learning curves" not in words_of(page) and "The network" in words_of(page)


def check_leak(folder):
    """A smaller copy of a training image is in the test."""
    leaky = folder / "leaky"
    program("frag", "synth", leaky / "train", "--size", "200x150", "--per-class", 2, "--seed", 7)
    program("frag", "synth", leaky / "test", "--size", "200x150", "--per-class", 6, "--seed", 8)
    first = next((leaky / "train/cells").iterdir())
    Image.open(first).resize((180, 135)).save(leaky / "test/cells/copy.png")
    literal = "--no-survey", "--labels", "(?P<split>[^/]+)/(?P<class>[^/]+)/"
    program("frag", "cut", leaky, folder / "leaky.frag", "--tile", 64, "--angles", 0, *literal)
    short = "--input", 32, "--epochs", 12, "--batch", 8, "--threads", 1
    program("fragtrain", "fit", folder / "leaky.frag", *short, "-o", leaky / "run")
    words = words_of(report(folder, leaky / "run", folder / "leaky.frag"))
    assert "the split test has 1 leak" in words.split("Classes")[0], words
    assert "This result may mislead" in words, words


def check_refusals(folder):
    (folder / "run.html").unlink()
    assert "this run or weights file does not exist" in report(folder, folder / "absent", status=4)
    words = [folder / "run", folder / "gels.frag", "--split", "fold9"]
    assert "no split" in report(folder, *words, status=4)
    (folder / "run/run.json").write_text("[")
    assert "run.json" in report(folder, folder / "run", status=3)
    assert not (folder / "run.html").exists() and not list(folder.glob("*.part"))


def main():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        prepare(folder)
        check_measured(folder)
        if shutil.which("chromium"):
            check_on_screens(folder)
        else:
            print("SKIPPED: the page WAS NOT TESTED; ./install-packages installs chromium")
        check_without_dataset(folder)
        check_leak(folder)
        check_refusals(folder)


main()
