# SPDX-License-Identifier: Apache-2.0
"""`fragtrain eval` on a trained network, and `fragtrain fit --folds`.

Every number of --json is computed again with numpy from the predictions that eval writes.
"""
import csv
import json
import os
import sys
import tempfile
from pathlib import Path

os.environ["OMP_WAIT_POLICY"] = "passive"

import numpy as np

sys.path.insert(0, os.path.join(os.environ["FRAG_SOURCE_DIR"], "tests/trainer/evaluation/metrics"))
sys.path.insert(0, os.path.join(os.environ["FRAG_SOURCE_DIR"], "scripts"))

import measures_reference as reference
from gels import cut_grouped_gels
from programs import program
from reference.outputs import undocumented

SEED = 3


def evaluate(folder, *arguments, dataset="gels.frag", status=0):
    sample = ["--count", 90, "--seed", SEED, "--threads", 1]
    words = [folder / "run", folder / dataset, *sample, *arguments]
    return program("fragtrain", "eval", *words, status=status)


def prepare(folder):
    """A network after one epoch.

    Each class has six groups of two images. Train and test share no group.
    """
    cut_grouped_gels(folder, "50/50")
    settings = ["--input", 32, "--epochs", 1, "--count", 90, "--threads", 1]
    program("fragtrain", "fit", folder / "gels.frag", "-o", folder / "run", *settings)


def read_predictions(path, classes):
    with open(path, encoding="utf-8", newline="") as file:
        rows = list(csv.DictReader(file))
    columns = ["name", "group", "fold", "class", "predicted", "doubtful"]
    assert list(rows[0]) == [*columns, *(f"p_{name}" for name in classes), "id", "source"], rows[0]
    return rows


def first_seen(names):
    numbers = {}
    return np.array([numbers.setdefault(name, len(numbers)) for name in names])


def check_measures(folder):
    path = folder / "predictions.csv"
    answer = json.loads(evaluate(folder, "--json", "--predictions", path))
    classes = [one["name"] for one in answer["classes"]]
    rows = read_predictions(path, classes)
    table = (folder / "gels.frag/sources.jsonl").read_text()
    about = [json.loads(line) for line in table.splitlines()]
    names = {row["name"]: row for row in about}
    for row in rows:
        source = names[row["source"]]
        assert 0 <= int(row["id"]) - source["first_fragment"] < source["fragments"]
        assert row["group"] == source["group"] and source["split"] == "test"
    cells = [[np.float32(row[f"p_{name}"]) for name in classes] for row in rows]
    probabilities = np.array(cells).astype(float)
    assert np.allclose(probabilities.sum(1), 1, atol=1e-5)
    assert [row["predicted"] for row in rows] == [classes[c] for c in probabilities.argmax(1)]
    truth = np.array([classes.index(row["class"]) for row in rows])
    sources = np.array([names[row["source"]]["id"] for row in rows])
    groups = first_seen(row["group"] for row in rows)
    assert answer["fragments"] == len({row["id"] for row in rows}) == 90
    assert answer["sources"] == len(set(sources)) and answer["groups"] == len(set(groups)) > 3
    reference.check_assessment(answer, truth, sources, groups, probabilities, SEED)
    assert answer["baseline"]["by_source"]["sources"] == answer["sources"]
    low, high = answer["baseline"]["accuracy_interval"]
    assert low <= answer["baseline"]["accuracy"] <= high
    first = path.read_bytes()
    table = evaluate(folder, "--predictions", path, "--verbose")
    assert path.read_bytes() == first and not list(folder.glob("*.part"))
    return answer, table


def check_table(folder, answer, table):
    low, high = answer["accuracy_interval"]
    line = next(line for line in table.splitlines() if line.startswith("accuracy "))
    assert f"{answer['accuracy']:.3f}  [{low:.3f}, {high:.3f}]" in line, line
    assert f"{answer['baseline']['accuracy']:.3f}" in line, line
    for words in ("intervals are over specimens", "source accuracy", "calibration error"):
        assert words in table, table
    verdict = answer["verdict"]
    recalls = [one["recall"] for one in answer["by_source"]["classes"]]
    assert verdict["unit"] == "image" and verdict["items"] == answer["sources"], verdict
    assert np.isclose(verdict["balanced_accuracy"], np.mean(recalls)), verdict
    baseline = answer["baseline"]["by_source"]["macro"]["recall"]
    assert np.isclose(verdict["baseline"]["balanced_accuracy"], baseline), verdict
    assert verdict["summary"][0] in table.split("\nVerdict\n")[1], table
    seen = json.loads(evaluate(folder, "--json", "--split", "train"))["verdict"]
    assert seen["warnings"][0]["kind"] == "seen", seen


def check_documented(answer):
    """docs/reference/outputs.md has every key of the JSON, with its type."""
    missing = undocumented([("fragtrain eval", answer)])
    assert len(answer) > 15 and not missing, missing


def check_without_train(folder):
    words = [folder / "images", folder / "unseen.frag", "--tile", 64, "--split", "test"]
    program("frag", "cut", *words)
    assert json.loads(evaluate(folder, "--json", dataset="unseen.frag"))["baseline"] is None
    said = evaluate(folder, "--verbose", dataset="unseen.frag")
    assert "no baseline of mean and variance" in said


def check_unwritable(folder):
    message = evaluate(folder, "--predictions", folder / "absent/predictions.csv", status=4)
    assert "absent" in message and "test:" not in message, message


def fit_folds(folder, folds, status=0):
    settings = ["--folds", folds, "--input", 16, "--epochs", 1, "--count", 60, "--threads", 1]
    words = [folder / "gels.frag", "-o", folder / "folds", *settings]
    return program("fragtrain", "fit", *words, status=status)


def check_folds(folder):
    """Each fold has a run that is validated on that fold. This splits the dataset again."""
    program("frag", "split", folder / "gels.frag", "--split", "3 folds")
    assert "has the splits fold0, fold1, fold2" in fit_folds(folder, 4, status=2)
    printed = fit_folds(folder, 3)
    answer = json.loads((folder / "folds/folds.json").read_text())
    runs = [json.loads((folder / f"folds/fold{k}/run.json").read_text()) for k in range(3)]
    assert answer["accuracies"] == [run["results"]["val_accuracy"] for run in runs]
    assert [run["settings"]["split"] for run in runs] == [f"all folds but {k}" for k in range(3)]
    assert np.isclose(answer["mean"], np.mean(answer["accuracies"]))
    assert np.isclose(answer["deviation"], np.std(answer["accuracies"], ddof=1))
    spread = f"mean {answer['mean']:.3f}, deviation {answer['deviation']:.3f} over 3 folds"
    assert spread in printed, printed
    assert "not empty" in fit_folds(folder, 3, status=2)
    request = ["--split", "fold1", "--count", 60, "--threads", 1, "--json"]
    words = [folder / "folds/fold1", folder / "gels.frag", *request]
    fold = json.loads(program("fragtrain", "eval", *words))
    assert fold["split"] == "fold1" and fold["baseline"]["accuracy"] >= 0


def main():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        prepare(folder)
        answer, table = check_measures(folder)
        check_table(folder, answer, table)
        check_documented(answer)
        check_without_train(folder)
        check_unwritable(folder)
        check_folds(folder)


main()
