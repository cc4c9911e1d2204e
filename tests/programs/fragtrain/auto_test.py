# SPDX-License-Identifier: Apache-2.0
"""fragtrain auto makes a classifier of any labels, and the other commands continue from it."""

import csv
import json
import os
import shutil
import signal
import tempfile
from pathlib import Path

import numpy as np
from brakes import signal_at_file
from PIL import Image

from programs import BIN, fragd, program

ENCODER = ["--from", "run", "--threads", "1"]
# With stated groups, the audit does not search for overlaps, which takes long among many stripes.
APART = ["--group", "(.*)"]


def auto(images, model, *words):
    return json.loads(program("fragtrain", "auto", images, "-o", model, "--json", *ENCODER, *words))


def refusal(images, *words, status=2):
    return program("fragtrain", "auto", images, "-o", "refused", *ENCODER, *words, status=status)


def table(path):
    with Path(path).open(encoding="utf-8") as file:
        return list(csv.DictReader(file))


def stripes(upright, seed, size=(128, 96)):
    random = np.random.default_rng(seed)
    y, x = np.mgrid[: size[1], : size[0]]
    wave = np.sin((x if upright else y) * random.uniform(0.3, 0.5) + random.uniform(0, 6))
    return np.uint8(128 + 60 * wave + random.normal(0, 20, wave.shape).clip(-60, 60))


def save(pixels, path):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Image.fromarray(pixels).save(path)


def draw(folder, count, seed):
    for i in range(count):
        save(stripes(True, seed + i), f"{folder}/down/{i}.png")
        save(stripes(False, seed + 100 + i), f"{folder}/across/{i}.png")


def check_images():
    shutil.copy("images/down/0.png", "images/down/copy.png")
    save(stripes(True, 77, (30, 20)), "images/down/small.png")
    plan = auto("images", "model", "--dry-run")["choices"]
    assert not Path("model").exists()
    made = auto("images", "model")
    only_planned = "view", "head", "time", "specimen", "row"
    told = [one for one in plan if one["topic"] not in only_planned]
    (counts,) = (one for one in told if "--write-table" in one["reason"])
    assert "down 55.6 % (10)" in counts["chosen"]
    told.remove(counts)
    assert "embed" in [one["topic"] for one in told] and len(told) < len(plan)
    assert [one for one in told if one not in made["choices"]] == []
    assert made == json.loads(Path("model/auto.json").read_text())
    assert made["verdict"]["balanced_accuracy"] > 0.9, made["verdict_text"]
    rows = {row["name"]: row for row in table("model/held-out.csv")}
    assert len(rows) == 18
    assert rows["down/copy.png"]["fold"] == rows["down/0.png"]["fold"]
    assert made["copies"] == [["down/0.png", "down/copy.png"]]
    assert [row["name"] for row in table("model/map.csv")] == list(rows)
    assert "--force" in program("fragtrain", "auto", "images", "-o", "model", status=2)
    weights = Path("model/weights.safetensors").read_bytes()
    auto("images", "model", "--force")
    assert Path("model/weights.safetensors").read_bytes() == weights, "kept features change nothing"
    assert made["verdict"]["warnings"][0]["kind"] == "seen", "the encoder has learned from them"
    assert "but not on new images" in made["verdict_text"]


def check_options():
    words = "--depths", "1,2", "--frequencies", "natural", "--minutes", 0.01
    made = auto("images", "stated", *words)
    chosen = {one["topic"]: one["chosen"] for one in made["choices"]}
    assert chosen["depths"] == "stages 1, 2" and "expect" in chosen, chosen
    hits = [row["class"] == row["predicted"] for row in table("stated/held-out.csv")]
    assert made["verdict"]["accuracy"] == np.mean(hits)
    assert made["verdict"]["seconds_per_image"] > 0
    program("fragtrain", "predict", "stated", "new", "-o", "new.csv")
    assert all(row["image"].startswith(row["class"]) for row in table("new.csv"))


def check_folder():
    weights = Path("model/weights.safetensors").read_bytes()
    again = ["auto", "images", "-o", "model", "--force"]
    program("fragtrain", *again, "--from", "typo.safetensors", status=4)
    assert Path("model/weights.safetensors").read_bytes() == weights
    assert "previous" in program("fragtrain", *again, *ENCODER, "--only-split", "val", status=4)
    assert Path("model/previous/weights.safetensors").read_bytes() == weights
    auto("images", "model")
    assert not Path("model/previous").exists()
    shutil.copytree("first.frag", "mine/dataset.frag")
    assert "would replace" in program("fragtrain", "auto", "images", "-o", "mine", status=2)


def check_table():
    """Each class has its own scanner, and two images have no class."""
    kinds = {"down": "Zeiss", "across": "Leica"}
    lines = [f"{kind}/{i}.png,{kind},{kinds[kind]}" for kind in kinds for i in range(3)]
    Path("labels.csv").write_text("\n".join(["path,class,scanner", *lines]))
    made = auto("new", "by-scanner", "--labels", "labels.csv")  # as a shell completes it
    assert "scanner" in [warning.get("column") for warning in made["verdict"]["warnings"]]
    assert "no class to 2 images" in Path("by-scanner/report.html").read_text()


def check_other_commands():
    words = ["-o", "new.csv", "--map", "maps", "--geojson", "outlines", "--fragments", "tiles.csv"]
    program("fragtrain", "predict", "model", "new", *words, "--shares")
    predicted = {row["image"]: row for row in table("new.csv")}
    assert all(name.startswith(row["class"]) for name, row in predicted.items()), predicted
    assert len(list(Path("maps").glob("*.evidence.png"))) == len(predicted) == 8
    for row in predicted.values():
        assert abs(float(row["share_down"]) + float(row["share_across"]) - 1) < 1e-3, row
        of_tiles = int(row["votes"]) / int(row["fragments"])  # their areas differ a little
        assert abs(float(row[f"share_{row['class']}"]) - of_tiles) < 0.1, row
    assert json.loads(Path("outlines/down_0.png.geojson").read_text())["features"]

    program("frag", "cut", "new", "new.frag", "--tile", 32, "--angles", 30, "--split", "test")
    with fragd("new.frag") as (_, url):
        said = program("fragtrain", "eval", "model", url, "--predictions", "eval.csv")
    assert "balanced accuracy of 100 %" in said, said
    for row in table("eval.csv"):
        assert abs(float(row["p_down"]) - float(predicted[row["name"]]["p_down"])) < 1e-4
    own = ["eval", "model", "model/dataset.frag", "--split", "train"]
    assert "Training has used 18" in program("fragtrain", *own)

    save(stripes(True, 5, (400, 300)), "large.png")
    warnings = json.loads(program("fragtrain", "predict", "model", "large.png", "--json"))[
        "warnings"
    ]
    assert any("larger than those in training" in one for one in warnings), warnings
    assert "own views" in program("fragtrain", "predict", "model", "new", "--views", 8, status=2)
    program("fragtrain", "fit", "first.frag", "--from", "model", "--epochs", 1, "-o", "tuned")
    program("fragtrain", "export", "model", "--to", "onnx", "-o", "model.onnx")


def check_crop():
    auto("images", "cropping", "--crop", "bottom=8")
    program("fragtrain", "predict", "cropping", "new", "-o", "new.csv")
    program("fragtrain", "eval", "cropping", "new.frag", "--predictions", "eval.csv")
    predicted = {row["image"]: float(row["p_down"]) for row in table("new.csv")}
    measured = {row["name"]: float(row["p_down"]) for row in table("eval.csv")}
    assert max(abs(measured[name] - predicted[name]) for name in predicted) < 1e-4


def check_datasets():
    before = Path("first.frag/dataset.json").read_bytes()
    local = auto("first.frag", "local", "--only-split", "train")
    assert Path("first.frag/dataset.json").read_bytes() == before
    seen = json.loads(program("fragtrain", "eval", "local", "first.frag", "--json"))["seen"]
    assert seen["trained"] == 0 < seen["not_trained"]
    with fragd("first.frag") as (_, url):
        assert auto(url, "remote", "--only-split", "train")["verdict"] == local["verdict"]


def check_groups():
    """Only one image of an ill patient shows it."""
    for patient in range(16):
        for i in range(4):
            pixels = stripes(patient % 2 == 1 and i == 2, 1000 + 4 * patient + i)
            save(pixels, f"patients/{'ill' if patient % 2 else 'well'}/p{patient}-{i}.png")
    for patient in 0, 2:
        save(stripes(False, 1), f"patients/well/p{patient}-copy.png")
    made = auto("patients", "by-patient", "--per", "group", "--group", r"(p\d+)-")
    assert made["verdict"]["items"] == 16
    assert made["verdict"]["balanced_accuracy"] > 0.85, made["verdict_text"]
    program("fragtrain", "predict", "by-patient", "patients", "-o", "patients.csv")
    classes = {row["image"]: row["class"] for row in table("patients.csv")}
    assert classes == {f"p{i}": "ill" if i % 2 else "well" for i in range(16)}, classes
    rows = {row["name"]: row for row in table("by-patient/held-out.csv")}
    assert rows["p0"]["fold"] == rows["p2"]["fold"], "a copy joins folds, but not patients"
    both = program("fragtrain", "predict", "by-patient", "patients/ill", "patients/well")
    assert len(both.splitlines()) == 1 + 16, both
    program("frag", "cut", "patients", "patients.frag", "--tile=64", "--angles=30", "--split=train")
    names = [str(file.relative_to("patients")) for file in Path("patients").glob("*/*")]
    lines = [f"{name},{Path(name).name.split('-')[0]}" for name in names]
    Path("groups.csv").write_text("\n".join(["source,group", *lines]))
    by_table = auto("patients.frag", "by-table", "--per", "group", "--groups", "groups.csv")
    assert by_table["verdict"]["items"] == 16
    assert "needs groups" in refusal("images", "--per", "group", "--force")


def check_masks():
    for i in range(4):
        save(np.hstack([stripes(True, 2000 + i), stripes(False, 2100 + i)]), f"slides/{i}.png")
        save(np.uint8([[255, 80]]).repeat(96, 0).repeat(128, 1), f"slides/masks/{i}.png")
    Path("masks.toml").write_text(
        'angles = "0"\n[labels]\nfrom = "mask"\nmask = "masks/{stem}.png"\n'
        "values = { down = 255, across = 80 }\nmin_share = 1\n"
    )
    made = auto("slides", "by-mask", "--recipe", "masks.toml")
    assert (made["verdict"]["unit"], made["verdict"]["groups"], made["views"]) == (
        "fragment",
        4,
        None,
    )
    assert made["verdict"]["balanced_accuracy"] > 0.9, made["verdict_text"]
    program("fragtrain", "predict", "by-mask", "slides/0.png", "--fragments", "tiles.csv")
    for row in table("tiles.csv"):
        if abs(float(row["x"]) - 128) > 30:
            assert row["class"] == ("down" if float(row["x"]) < 128 else "across"), row


def check_survey():
    for seed, split in enumerate(["train", "valid", "test"]):
        for i in range(6):
            deep = 33000 + stripes(i % 2, 900 + 10 * seed + i).astype(np.uint16)
            save(deep, f"deep/set/{split}/{'ab'[i % 2]}/{i}.tif")
    auto(shutil.make_archive("deep", "zip", "deep"), "surveyed")
    assert len(table("surveyed/held-out.csv")) == 12
    program("fragtrain", "eval", "surveyed", "surveyed/dataset.frag", "--split", "test")
    program("fragtrain", "predict", "surveyed", "deep/set/test", "-o", "deep.csv")
    assert [row["class"] for row in table("deep.csv")] == list("aaabbb")


def check_hidden_groups():
    """Each mouse has its own light, and is in both folders."""
    for mouse in range(8):
        for i in range(6):
            pixels = stripes(mouse % 2, 5000 + 10 * mouse + i) // (2 + mouse // 2) + 16 * mouse
            save(pixels, f"mice/{'train' if i else 'test'}/{'ab'[mouse % 2]}/{i}_m{mouse}.png")
    assert "one specimen lie in several splits" in refusal("mice", "--force", status=3)
    stated = "--labels", "(?P<split>[^/]+)/(?P<class>[^/]+)/"
    assert "nothing is left to learn from" in refusal("mice", "--force", *stated, status=2)
    made = auto("mice", "by-mouse", *stated, "--only-split", "train,test")
    assert made["verdict"]["groups"] == 8 and made["verdict"]["accuracy_by_image"] > 0.8, made
    assert len({(row["name"][-5], row["fold"]) for row in table("by-mouse/held-out.csv")}) == 8
    assert "one specimen lie in several splits" in made["warnings"][0]
    assert auto("mice", "by-image", "--independent")["verdict"]["groups"] == 40
    program("frag", "cut", "mice", "mice.frag", "--tile", 64, "--angles", 0, "--split", "test")
    dataset = ["by-image", "mice.frag", "--json"]
    assert "has used the specimens of 8" in program("fragtrain", "eval", *dataset)
    assert len(json.loads(program("fragtrain", "predict", *dataset))["images"]) == 48


def check_little():
    Path("empty").mkdir()
    assert "empty" in refusal("empty", "--force", status=3)
    save(stripes(True, 1), "few/down/0.png")
    assert "two classes" in refusal("few", "--force", status=3)
    save(stripes(False, 2), "few/across/0.png")
    made = auto("few", "little")
    assert "cannot be estimated" in made["verdict_text"], made["verdict_text"]
    assert "down/0.png,down," in program("fragtrain", "predict", "little", "few")


def check_interruption():
    draw("many", 50, 3000)
    auto("many", "whole", "--features", "other", *APART)
    files = list(Path("other").glob("*/*/*.safetensors"))
    first = min(files, key=lambda file: file.stat().st_mtime_ns).relative_to("other")
    command = [f"{BIN}/fragtrain", "auto", "many", "-o", "stopped", *ENCODER, "--features", "kept"]
    assert signal_at_file(command + APART, signal.SIGINT, "kept" / first.parent) == 130
    kept = {file: file.stat().st_ino for file in Path("kept").glob("*/*/*")}
    assert 0 < len(kept) < len(files)
    auto("many", "stopped", "--features", "kept", *APART)
    assert kept == {file: file.stat().st_ino for file in kept}, "none is computed again"
    assert table("stopped/held-out.csv") == table("whole/held-out.csv")


def check_limits():
    """With the models of check_interruption() and check_masks()."""
    for i in range(8):
        squares = np.random.default_rng(i).integers(0, 2, (24, 32), np.uint8) * 255
        save(squares.repeat(4, 0).repeat(4, 1), f"foreign/{'down' if i % 2 else 'across'}/{i}.png")
    for model in "whole", "by-mask":
        own, foreign = (
            json.loads(program("fragtrain", "predict", model, images, "--json"))
            for images in ("slides/0.png" if model == "by-mask" else "new", "foreign")
        )
        assert not own["unfamiliar_batch"], own
        assert not all(one["check"] for one in own["images"]), own
        assert any("verdict does not hold" in one for one in foreign["warnings"]), foreign
        assert all(one["check"] and one["unfamiliar"] > 1 for one in foreign["images"]), foreign
    program("fragtrain", "predict", "whole", "new", "--shares", "-o", "new.csv")
    assert "0" in [row["check"] for row in table("new.csv")]
    program("frag", "cut", "foreign", "foreign.frag", "--tile", 32, "--split", "test")
    verdict = json.loads(program("fragtrain", "eval", "whole", "foreign.frag", "--json"))["verdict"]
    assert verdict["warnings"][0]["kind"] == "unfamiliar", verdict


def check_threads():
    """With the images of check_interruption(), which fill three threads twice, with a rest."""
    Path("many/down/25-broken.png").write_bytes(b"")
    runs = []
    for threads in 1, 3:
        words = "--from", "run", "--threads", threads, "--features", f"by{threads}", "--skip-bad"
        words += "--tile", 48, *APART
        program("fragtrain", "auto", "many", "-o", f"threads{threads}", *words)
        words = "--threads", threads, "--skip-bad", "-o", "many.csv"
        program("fragtrain", "predict", f"threads{threads}", "many", *words)
        runs.append(table("many.csv") + table(f"threads{threads}/held-out.csv"))
    assert len(runs[0]) == 2 * 100
    for one, other in zip(*runs, strict=True):
        assert abs(float(one["p_down"]) - float(other["p_down"])) < 1e-3, (one, other)
        assert one.get("image") == other.get("image")


def check_tiny_images():
    for i in range(400):
        save(stripes(i % 2, 6000 + i, (20, 16)), f"tiny/{'down' if i % 2 else 'across'}/{i}.png")
    program("fragtrain", "fit", "first.frag", "--input", 64, "--epochs", 1, "-o", "wide")
    words = "--from", "wide", *APART, "--threads", 1, "--json"
    for model, minutes, reason in ("tried", 10, "in a trial"), ("hurried", 0.01, "no time"):
        made = json.loads(
            program("fragtrain", "auto", "tiny", "-o", model, "--minutes", minutes, *words)
        )
        (said,) = (one for one in made["choices"] if one["topic"] == "input")
        assert reason in said["reason"], said
        assert said["chosen"] == f"{made['views']['scales'][0]['input']} px", made["views"]
    assert said["chosen"] == "32 px"
    program("fragtrain", "predict", "hurried", "tiny/down/1.png", "--map", "tiny-maps")
    assert len(list(Path("tiny-maps").glob("*.evidence.png"))) == 1
    own = "hurried", "hurried/dataset.frag", "--split", "train", "--json"
    assert json.loads(program("fragtrain", "eval", *own))["verdict"]["balanced_accuracy"] > 0.9
    program("fragtrain", "export", "hurried", "--to", "onnx", "-o", "hurried.onnx")


def check_faults():
    """One class has a scale bar and its own format, and one is rare."""
    for i in range(8):
        save(stripes(False, 4000 + i), f"faulty/plain/{i}.png")
        pixels = stripes(False, 4100 + i)
        pixels[85:88, 80:120] = 255
        save(pixels, f"faulty/marked/{i}.tif")
    save(stripes(True, 4200), "faulty/rare/0.png")
    verdict = auto("faulty", "misled", "--target-accuracy", 0.8)["verdict"]
    assert verdict["estimated"] and verdict["too_few_groups"] == ["rare"], verdict
    assert verdict["answerable"]["target_accuracy"] == 0.8
    warning = verdict["warnings"][-1]
    assert warning["kind"] == "mark" and "format" in warning["also"], warning
    page = Path("misled/report.html").read_text()
    assert "shows the place in marked/" in page and "untested</td>" in page


def check_without_hub():
    words = ["auto", "images", "-o", "small", "--minutes", 0.1, "--threads", 1, "--json"]
    made = json.loads(program("fragtrain", *words))
    assert any("--from FOLDER" in warning for warning in made["warnings"]), made["warnings"]
    assert made["verdict"]["items"] == 18
    assert json.loads(program("fragtrain", "predict", "small", "new", "--json"))["model"] == "fast"


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    os.environ.update(XDG_CACHE_HOME=work, HF_HUB_OFFLINE="1", HF_HOME=f"{work}/no-cache")
    draw("images", 8, 0)
    draw("new", 4, 500)
    program("frag", "cut", "images", "first.frag", "--tile", 64, "--angles", 0, "--split", "75/25")
    short = "--input", 32, "--epochs", 3, "--threads", 1
    program("fragtrain", "fit", "first.frag", *short, "-o", "run")
    check_images()
    check_options()
    check_folder()
    check_table()
    check_other_commands()
    check_crop()
    check_datasets()
    check_groups()
    check_masks()
    check_survey()
    check_hidden_groups()
    check_little()
    check_interruption()
    check_limits()
    check_threads()
    check_tiny_images()
    check_faults()
    check_without_hub()
