# SPDX-License-Identifier: Apache-2.0
"""Writes the folder 0.6.0 with the programs of that release. README.md describes its content."""

import csv
import json
import os
import shutil
from pathlib import Path
from unittest import mock

import numpy as np
from brakes import kill_at
from make_0_3_0 import make_encoder, save, thin_out
from make_0_4_0 import VALUES, auto, keep_only_weights, steel
from make_0_5_0 import save_wheel, store_laboratory
from phases import regions
from PIL import Image
from release_0_4_0_test import frag, read
from release_0_6_0_test import (
    OF_LABORATORY,
    PATIENT,
    PREDICT,
    RELEASE,
    SIMULATE,
    STUDY,
    WITHDRAWN,
    Answers,
    kept_of_prediction,
)
from served_laboratory import Laboratory, Person
from standing_grid import StandingGrid, run
from stored_release import predicted

from programs import BIN

PHASES = "ferrite", "pearlite"
SIMULATED_JOB = """from = "encoder"
nodes = 2
rounds = 4
quorum = 1.0
sample.count = 16
local = { batch = 8, optimizer = "sgd", learning_rate = 0.02, precision = "full" }
"""


def save_phases(seed: int, image: str, mask: str) -> None:
    """The phases have checks or stripes of single pixels, which only a network tells apart."""
    random = np.random.default_rng(seed)
    phase = regions(random, 64, 80, 40)
    y, x = np.indices(phase.shape)
    ground = regions(random, 64, 80, 6) * 40 + random.integers(4, size=phase.shape) * 8
    save(np.uint8((x + y * phase) % 2 * 100 + 40 + ground), image)
    save(np.uint8(phase), mask)


def drop_pictures(folder: str | Path) -> None:
    """These files are large, and no program reads them."""
    for pattern in "*.html", "*.map.png", "figure.png", "*.svg", "*.xlsx":
        for file in Path(folder).rglob(pattern):
            file.unlink()


def make_images() -> None:
    for i in range(6):
        save_phases(i, f"images/phases/images/{i}.png", f"images/phases/masks/{i}.png")
        name = f"{('cast', 'aged')[i // 3]}/P{i}/0.png"
        save_phases(10 + i, f"images/heats/{name}", f"images/truth/{name}")
    for i in range(2):
        save_phases(20 + i, f"images/new-steel/{i}.png", "images/truth/unused.png")


def make_masks() -> None:
    """One image is a PGM file from Windows, which earlier decoders read one byte too early."""
    for i in range(4):
        steel(f"images/steel/images/{i}.png", f"images/steel/masks/{i}.png")
    first = Path("images/steel/images/0.png")
    first.with_suffix(".pgm").write_bytes(b"P5\r\n80 64\r\n255\r\n" + Image.open(first).tobytes())
    first.unlink()
    line = "frag cut images/steel/images masks.frag --labels ../masks/{stem}.png --split train"
    values = ",".join(f"{name}={value}" for name, value in VALUES.items())
    run(f"{line} --values {values} --tile 32 --angles 0,30 --min-share 0.01")
    assert read("masks.frag/dataset.json")["decoder"] == 4
    assert frag("info", "masks.frag")["sources"] == 4
    Path("masks.frag.report.csv").unlink()
    shutil.rmtree("images/steel")


def make_network() -> None:
    Path("models").mkdir()
    values = "--values", "ferrite=0,pearlite=1"
    card, _ = auto("network", "phases", *values, "--from-scratch", "--minutes", 0.6)
    assert card["model"] == "unet", card
    thin_out(keep_only_weights("network"))
    shutil.rmtree("images/phases")
    for image in predicted("models/network", "new-steel", "--map", "maps/network"):
        assert min(image["shares"].values()) > 0.1, f"the thin network finds one phase: {image}"
    drop_pictures("maps")


def make_stopped_prediction() -> None:
    Path("stopped").mkdir()
    with mock.patch.dict(os.environ, XDG_STATE_HOME=os.path.abspath("record")):
        run(f"{PREDICT} --part 1/1")
        parts = kept_of_prediction()
        kill_at(f"{BIN}/{PREDICT}".split(), "stopped", "areas.partial.csv")
    kept = kept_of_prediction()
    assert kept & parts and kept - parts, "it needs both parts and finished images"


def make_stopped_simulation() -> None:
    make_encoder(width=16)
    Path("simulated.toml").write_text(SIMULATED_JOB)
    Path("progress").mkdir()
    kill_at(f"{BIN}/{SIMULATE}".split(), "progress", "journal.json")
    (journal,) = Path("progress").glob("*/journal.json")
    assert [one["call"] for one in read(journal)["calls"]].count("close") == 1


def true_phase(point: Answers) -> str:
    """Of a point in an image of images/heats."""
    name = Path(*Path(point["image"]).parts[-3:])
    return PHASES[np.array(Image.open("images/truth" / name))[int(point["y"]), int(point["x"])]]


def make_study() -> None:
    """The last ten points have no name yet."""
    predicted("models/network", "heats", "--pixel-size", 0.5, "--result", "result")
    run(f"fragtrain study result {STUDY} --points 70")
    with open("study/points.csv", newline="", encoding="utf-8") as file:
        rows = list(csv.DictReader(file))
    for row, point in zip(rows[:60], read("study/points.answers.json")["points"], strict=False):
        row["class"] = true_phase(point)
    lines = [rows[0].keys(), *(row.values() for row in rows)]
    Path("study/points.csv").write_text("".join(",".join(line) + "\n" for line in lines))
    assert json.loads(run(f"fragtrain study result {STUDY} --json"))["count"]["corrects"]
    drop_pictures("study")


def study_steel(anna: Person) -> None:
    """The model is a classifier of pixels, which is far smaller than the network."""
    for i in range(3):
        save_phases(i, f"images/quick/images/{i}.png", f"images/quick/masks/{i}.png")
    auto("quick", "quick", "--values", "ferrite=0,pearlite=1", "--from-scratch")
    upload = anna.ask("/v1/uploads", {})["upload"]
    weights = Path("models/quick/weights.safetensors").read_bytes()
    anna.request("PUT", f"/v1/uploads/{upload}?name=quick.safetensors", weights)
    for folder in "models/quick", "images/quick":
        shutil.rmtree(folder)
    anna.add("images/heats")
    for task in (
        {"do": "open", "upload": upload},
        {"do": "classify", "model": 1, "folder": ".", "pixel_size": 0.5},
        {"do": "study", "results": [{"number": 1}], "reference": "cast", "points": 24},
    ):
        anna.ask("/v1/task", task)
        anna.wait_for_task()
    for point in anna.ask("/v1/studies/1/points"):
        place = {key: int(point[key]) for key in ("point", "x", "y")}
        anna.ask("/v1/studies/1/points", place | {"class": true_phase(point)})
    drop_pictures(anna.folder())


def make_laboratory() -> None:
    with Laboratory() as lab:
        lab.open(OF_LABORATORY)
        people = {name: lab.invite(name) for name in ("anna", "gone")}
        of_steel, clinic = (people["anna"].new_project(name) for name in ("Steel", "Clinic"))
        study_steel(of_steel)
        for i, name in enumerate((WITHDRAWN, "P9.png")):
            assert clinic.put(name, Path(f"images/new-steel/{i}.png").read_bytes())[0] == 200
        lab.command("quota", "Steel", "1GiB")
        lab.command("backup", "backup")
        lab.command("withdraw", PATIENT)
        lab.command("revoke", "gone")
    store_laboratory(people, {"steel": of_steel.project, "clinic": clinic.project})
    shutil.rmtree("images/truth")


def make_wheel() -> None:
    with StandingGrid() as grid:
        grid.open()
        save_wheel()
    shutil.rmtree("grid")
    for name in "aggregator.log", "desks.json", "anna.json", "ben.json":
        Path(name).unlink()


STEPS = [make_images, make_masks, make_network, make_stopped_prediction, make_stopped_simulation]
STEPS += [make_study, make_laboratory, make_wheel]

if __name__ == "__main__":
    RELEASE.write(STEPS)
