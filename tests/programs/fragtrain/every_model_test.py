# SPDX-License-Identifier: Apache-2.0
"""Every kind of model goes through every command that takes a model, and through Python.

every_model_test.py [KIND...]   default: all of KINDS and OF_PIXELS

The refusals are those of docs/reference/model-card.md. Images and encoder are the small ones that
0.3.0 stored, and drawn phases for the models of pixels.
"""

import csv
import json
import os
import shutil
import sys
import tempfile
import warnings
from pathlib import Path
from xml.etree import ElementTree

import numpy as np
from html_page import check, parse
from phases import VALUES, write_phases
from site_jobs import run_study

import libfrag
from programs import BIN, program

STORED = Path(os.environ["FRAG_SOURCE_DIR"], "tests/compatibility/0.3.0/stored.tar.xz")
ENCODER = "--from", "encoder"
NAMED = "--independent", *VALUES.split()
PATIENTS = r"(p\d+)-"
OWN = "--split=train"  # the models are measured on the images that they have learned from


def fragtrain(*words, status=0):
    return program("fragtrain", *words, "--threads", 1, status=status)


def table(path):
    with Path(path).open(encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file))


def card_of(model):
    content = Path(model, "weights.safetensors").read_bytes()
    header = json.loads(content[8 : 8 + int.from_bytes(content[:8], "little")])
    return json.loads(header["__metadata__"]["frag"])["card"]


def auto(images, *options):
    return lambda model: fragtrain("auto", f"images/{images}", "-o", model, *options)


def sites(study):
    folders = {name: f"images/{name}" for name in ("north", "south", "east")}
    return lambda model: run_study(f"{model}.centre", study, model, folders, "--floor", 2)


def job(model):
    Path("short.toml").write_text("input = 16\nnodes = 2\nrounds = 2\nsample.count = 16\n")
    program("fragtrain", "up", "short.toml", "--data", "gels.frag", "-o", model)


KINDS = {
    "fit": lambda model: fragtrain("fit", "gels.frag", "--input", 16, "--epochs", 2, "-o", model),
    "job": job,
    "probe": lambda model: fragtrain("probe", "gels.frag", *ENCODER, "-o", model),
    "views": auto("gels", *ENCODER, "--labels", "labels.csv"),
    "attention": auto("spots", *ENCODER),
    "groups": auto("gels", *ENCODER, "--per", "group", "--group", PATIENTS),
    "masks": auto("halves", *ENCODER, "--recipe", "masks.toml"),
    "scratch": auto("gels", "--from-scratch", "--minutes", 0.1, "--angles", 0, "--group", ""),
    "sites-exchange": sites("exchange/study.toml"),
    "sites-rounds": sites("rounds/study.toml"),
}
OF_PIXELS = {
    "pixels": lambda model: fragtrain("auto", "phases", "-o", model, *ENCODER, "--frozen", *NAMED),
    "unet": lambda model: fragtrain(
        "auto", "phases", "-o", model, "--from-scratch", "--minutes", 0.5, *NAMED
    ),
}
WITH_VIEWS = {"views", "attention", "groups", "sites-exchange"}
WITHOUT_VERDICT = {"fit", "job", "probe"}


def predicted(model, images, *options):
    said = json.loads(fragtrain("predict", model, images, "--json", *options))
    return {one["image"]: list(one["probabilities"].values()) for one in said["images"]}


def check_predict(kind, images):
    drawn = "--map", "maps", "--geojson", "outlines", "--fragments", "tiles.csv"
    answers = predicted(kind, images, *drawn)
    files = len(list(Path(images).glob("*/*.png")))
    assert len(answers) == (files // 2 if kind == "groups" else files)
    for folder, pattern in ("maps", "*.map.png"), ("outlines", "*.geojson"):
        assert len(list(Path(folder).glob(pattern))) == files
        shutil.rmtree(folder)
    assert len({row["image"] for row in table("tiles.csv")}) == files
    said = fragtrain("predict", kind, images, "--shares", status=2 if kind == "groups" else 0)
    assert ("no area" if kind == "groups" else "share_") in said
    with warnings.catch_warnings(action="ignore"):
        in_python = {
            one.image: list(one.probabilities.values()) for one in libfrag.predict(kind, images)
        }
    assert all(np.allclose(in_python[name], answers[name], atol=1e-5) for name in answers)
    return answers


def check_rates(verdict, truth, rows):
    try:
        from sklearn import metrics
    except ImportError:
        print("SKIPPED: scikit-learn is not installed")
        return
    for label, one in enumerate(verdict["classes"]):
        inside, called = truth == label, rows.argmax(1) == label
        theirs = {
            "sensitivity": metrics.recall_score(inside, called),
            "specificity": metrics.recall_score(~inside, ~called),
            "roc_auc": metrics.roc_auc_score(inside, rows[:, label]),
        }
        for key, value in theirs.items():
            low, high = one[f"{key}_interval"]
            assert abs(one[key] - value) < 1e-9, (key, one, value)
            assert low <= one[key] <= high and low < high, (key, one)


def mean_by_source(rows, classes):
    """The class number and the mean probabilities of each source."""
    names = sorted({row["source"] for row in rows})
    own = [[row for row in rows if row["source"] == name] for name in names]
    cells = [np.float32([[row[f"p_{c}"] for c in classes] for row in some]) for some in own]
    means = np.float32([some.mean(0, np.float64) for some in cells])
    return names, np.array([classes.index(some[0]["class"]) for some in own]), means


def check_eval(kind, dataset, answers):
    said = json.loads(fragtrain("eval", kind, dataset, OWN, "--json", "--predictions", "eval.csv"))
    rows, verdict = table("eval.csv"), said["verdict"]
    assert set(rows[0]) >= {
        "id",
        "source",
        "group",
        "predicted",
        "name",
        "fold",
        "class",
    }
    assert next(iter(rows[0])) == "name"
    names, truth, means = mean_by_source(rows, [one["name"] for one in verdict["classes"]])
    assert np.allclose(means, [answers[name] for name in names], atol=1e-5), "as predict"
    check_rates(verdict, truth, means)
    assert np.allclose(said["by_source"]["accuracy_interval"], verdict["interval"])
    text = fragtrain("eval", kind, dataset, OWN, "--verbose")
    assert all(words in text for words in ("ROC AUC", "true \\ predicted", "Verdict")), text
    said = fragtrain("eval", kind, dataset, OWN, "--views=2", status=2 if kind in WITH_VIEWS else 0)
    assert ("own views" if kind in WITH_VIEWS else "Verdict") in said
    return verdict


def page_of(path):
    page = parse(Path(path))
    check(page)
    return " ".join(" ".join(page.text).split())


def check_report(kind, dataset, verdict):
    fragtrain("report", kind, dataset, OWN, "-o", "page.html", "--figures", f"{kind}.figures")
    words = page_of("page.html")
    for one in verdict["classes"]:
        low, high = one["specificity_interval"]
        assert f"{one['specificity']:.3f} [{low:.3f}, {high:.3f}]" in words, one
    assert all(part in words for part in ("by libfrag 0.", "Methods", "Wilson EB (1927)")), words
    files = sorted(Path(f"{kind}.figures").iterdir())
    assert [file.name for file in files] == ["confusion.svg", "roc-1.svg", "roc-2.svg"]
    area = f"AUC {verdict['classes'][0]['roc_auc']:.3f}"
    assert area in "".join(ElementTree.parse(files[1]).getroot().itertext())
    fragtrain("report", kind, "-o", "page.html")
    assert ("no measurements" in page_of("page.html")) == (kind in WITHOUT_VERDICT)


def check_carried_verdict(kind):
    record = json.loads(Path(kind, "sites.json" if "sites" in kind else "auto.json").read_text())
    figures = card_of(kind)["verdict"]
    for key in "balanced_accuracy", "interval", "roc_auc", "classes", "grade":
        assert figures[key] == record["verdict"][key], key
    assert not any(name in json.dumps(figures) for name in (".png", "p00", "north", "scanner", "/"))
    own, again = (page_of(page) for page in (f"{kind}/report.html", "page.html"))
    assert all(" ".join(record["verdict"]["summary"][0].split()) in page for page in (own, again))
    if "sites" not in kind:
        rows = table(f"{kind}/held-out.csv")
        truth = np.array([record["classes"].index(row["class"]) for row in rows])
        cells = np.float32([[row[f"p_{name}"] for name in record["classes"]] for row in rows])
        check_rates(record["verdict"], truth, cells)


def check_export(kind, images, answers):
    for form in "onnx", "torchscript", "safetensors":
        program("fragtrain", "export", kind, "--to", form, "-o", f"exported.{form}")
    assert predicted("exported.safetensors", images) == answers


def check_as_start(kind):
    start = "gels.frag", "--from", kind
    fragtrain("fit", *start, "--epochs", 1, "--count", 8, "-o", f"{kind}.tuned")
    assert "verdict" not in card_of(f"{kind}.tuned")
    fragtrain("probe", *start, "--count", 8, "-o", "probed.safetensors")
    fragtrain("auto", "images/new", "--from", kind, "--minutes", 0.01, "-o", f"{kind}.again")
    features = libfrag.embed("gels.frag", kind, angles="0", split="test", threads=1)
    assert np.isfinite(features[features.ids()]).all()


def check_kind(kind):
    KINDS[kind](kind)
    images = "images/spots" if kind == "attention" else "images/gels"
    if kind == "attention":
        assert any(scale["attention"] for scale in card_of(kind)["views"]["scales"])
    dataset = f"{kind}.frag"
    grouped = ("--group", PATIENTS) if kind != "attention" else ()
    program(
        "frag",
        "cut",
        images,
        dataset,
        "--tile",
        24,
        "--angles",
        0,
        "--split",
        "train",
        *grouped,
    )
    answers = check_predict(kind, images)
    check_report(kind, dataset, check_eval(kind, dataset, answers))
    if kind not in WITHOUT_VERDICT:
        check_carried_verdict(kind)
    check_export(kind, images, answers)
    check_as_start(kind)
    print(f"{kind}: every command takes it", flush=True)


def mapped(model, *options):
    said = json.loads(fragtrain("predict", model, "unseen/images", "--json", *options))
    return np.array([one["shares"]["rough"] for one in said["images"]])


def check_kind_of_pixels(kind):
    OF_PIXELS[kind](kind)
    is_network = kind == "unet"
    assert (card_of(kind)["model"] == "unet") == is_network
    shares = mapped(kind, "--map", f"{kind}.maps", "--geojson", f"{kind}.outlines")
    for folder, pattern in ("maps", "*.labels.png"), ("outlines", "*.geojson"):
        assert len(list(Path(f"{kind}.{folder}").glob(pattern))) == len(shares) == 3
    with warnings.catch_warnings(action="ignore"):
        in_python = [one.fractions["rough"] for one in libfrag.predict(kind, "unseen/images")]
    assert np.allclose(in_python, shares, atol=1e-3)
    for option in ("--fragments", "tiles.csv"), ("--angles", 45), ("--tile", 16):
        assert option[0] in fragtrain("predict", kind, "unseen/images", *option, status=2)
    fragtrain("predict", kind, "unseen/images", "--views", 2, status=0 if is_network else 2)

    said = json.loads(fragtrain("eval", kind, "unseen", "--json", "--predictions", "eval.csv"))
    assert np.allclose([float(row["share_rough"]) for row in table("eval.csv")], shares, atol=1e-3)
    assert "--count" in fragtrain("eval", kind, "unseen", "--count", 5, status=2)
    fragtrain("report", kind, "unseen", "-o", "page.html")
    words = page_of("page.html")
    assert f"{said['verdict']['mean_iou']:.3f}" in words and "Methods" in words, words
    assert "--figures" in fragtrain("report", kind, "-o", "page.html", "--figures", "f", status=2)
    record = json.loads(Path(kind, "auto.json").read_text())
    assert card_of(kind)["verdict"]["mean_iou"] == record["verdict"]["mean_iou"]

    for form in "onnx", "torchscript", "portable", "safetensors":
        status = 3 if form in ("onnx", "torchscript") and not is_network else 0
        program("fragtrain", "export", kind, "--to", form, "-o", f"exported.{form}", status=status)
    assert (mapped("exported.safetensors") == shares).all()
    again = "auto", "phases", "--from", kind, "--minutes", 2, "--dry-run", *NAMED
    said = fragtrain(*again, "-o", f"{kind}.again", status=0 if is_network else 3)
    assert (f"begins with {kind}" if is_network else "pixel") in said, said
    print(f"{kind}: every command takes it, or says why not", flush=True)


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    os.environ.update(XDG_CACHE_HOME=work, PATH=BIN + os.pathsep + os.environ["PATH"])
    os.environ["HF_HUB_OFFLINE"] = "1"
    shutil.unpack_archive(STORED)
    write_phases("phases", range(6))
    write_phases("unseen", range(10, 13))
    for one_kind in sys.argv[1:] or [*KINDS, *OF_PIXELS]:
        (check_kind if one_kind in KINDS else check_kind_of_pixels)(one_kind)
