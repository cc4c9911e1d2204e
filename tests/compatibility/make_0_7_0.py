# SPDX-License-Identifier: Apache-2.0
"""Writes the folder 0.7.0 with the programs of that release. README.md describes its content."""

import csv
import json
import shutil
from pathlib import Path

import cv2
import numpy as np
import tifffile
import workbench_counting as counting
from chromium import browser
from discs import discs, rows_of, write_discs
from make_0_3_0 import CLASSES, make_encoder, save, texture, thin_out
from make_0_4_0 import auto, keep_only_weights, send_copy
from make_0_6_0 import drop_pictures, save_phases
from release_0_2_0_test import call, do_task
from release_0_4_0_test import listed, plain_address, read
from release_0_7_0_test import RELEASE, STUDY, finish_job, sources
from standing_grid import StandingGrid, run
from stored_release import empty_folder, predicted
from workbench_page import Page, workbench

TILES = "--tile 16 --angles 0"
ABLE = b'{"can": ["hosted", "wire=bits"]}'
# The dose of each column of the plate, with the chance that its marker is in a nucleus.
DOSES = {"01": ("0", 0.2), "02": ("10", 0.8)}


def save_textures(folder: str, per_class: int) -> None:
    for number in range(2 * per_class):
        save(texture(number % 2), f"{folder}/{CLASSES[number % 2]}/{number}.png")


def make_datasets() -> None:
    for name, options in {"plain": "", "anonymous": "--anonymous"}.items():
        save_textures(f"images/{name}", 6)
        save(texture(1), f"later/{name}/fine/added.png")
        run(f"frag cut images/{name} {name}.frag {TILES} {options}")
    for seed, name in enumerate([*range(6), "added"]):
        folder = "later/phases" if name == "added" else "images/phases"
        save_phases(seed, f"{folder}/images/{name}.png", f"{folder}/masks/{name}.png")
    run(
        "frag cut images/phases phases.frag --tile 32 --angles 0 --split 50/25/25"
        " --labels masks/{stem}.png --values ferrite=0,pearlite=1"
    )
    assert read("phases.frag/dataset.json")["splitter"] == 3


def make_table() -> None:
    """A user has named specimens and splits, corrected a class, and left an image out."""
    save_textures("images/listed", 4)
    run(f"frag plan images/listed {TILES} --survey --write-table plan")
    rows = rows_of("plan/images.csv")
    for i, row in enumerate(rows):
        split = "test" if i % 4 == 3 else "train"
        row |= {"specimen": f"'00{i % 4}", "split": split, "not_used_because": "", "dose": i % 2}
    rows[0]["class"], rows[5]["not_used_because"] = "fine", "blurred"
    with open("plan/images.csv", "w", newline="", encoding="utf-8") as file:
        writer = csv.DictWriter(file, rows[0])
        writer.writeheader()
        writer.writerows(rows)
    run(f"frag cut images/listed table.frag --table plan/images.csv {TILES}")
    assert len(sources("table.frag")) == 7


def make_objects() -> None:
    write_discs("images/discs", range(9), 32, 32)
    Path("models").mkdir()
    card, _ = auto("objects", "discs", "--per", "object", "--from-scratch", "--minutes", 0.6)
    assert card["model"] == "unet-objects", card
    thin_out(keep_only_weights("objects"))
    run(
        "frag cut images/discs objects.frag --tile 16 --angles 0,30 --split train --objects true"
        " --labels masks/{stem}.tif --values background=0,disc=1-"
    )
    shutil.rmtree("images/discs")
    for seed in 20, 21:
        save(discs(seed, 64, 80)[0], f"images/new-discs/{seed}.png")
    predicted("models/objects", "new-discs", "--map", "maps")
    for file in Path("maps").iterdir():
        if file.name.endswith(".objects.tif"):
            assert tifffile.imread(file).max() > 8, f"the thin network finds too little in {file}"
        else:
            file.unlink()


def save_field(seed: int, stem: str, chance: float, edge: int) -> np.ndarray:
    """Writes a file for each channel, and returns the numbered nuclei. Each has a free ring."""
    image, mask = discs(seed, edge, edge)
    rows, columns = np.indices(mask.shape) // 16
    gone = [n for n in np.unique(mask)[1:] if np.median((rows + columns)[mask == n]) % 2]
    image[np.isin(mask, gone)], mask[np.isin(mask, gone)] = 30, 0
    numbers, random = np.unique(mask)[1:], np.random.default_rng(seed)
    levels = np.full(mask.max() + 1, 500)
    levels[numbers] += random.integers(300, size=len(numbers))
    levels[numbers[random.random(len(numbers)) < chance]] += 1500
    image += random.integers(16, size=mask.shape, dtype=np.uint8)
    save(np.uint16(image // 8) * 96, f"{stem}_DAPI.png")
    save(np.uint16(levels[mask] + 16 * random.integers(4, size=mask.shape)), f"{stem}_GFP.png")
    return mask


def make_study() -> None:
    """Two genotypes and two doses, with three mice for each pair."""
    for seed in range(12):
        genotype, dose = ("WT", "KO")[seed // 6], (0, 10)[seed // 3 % 2]
        name = f"{genotype}/{dose}/mouse{seed}/field"
        mask = save_field(seed, f"images/mice/{name}", 0.2 + seed // 3 * 0.2, 64)
        save(mask, f"images/mice/{name}_DAPI_masks.png")
    run(
        "fragtrain measure images/mice --channel-files _DAPI,_GFP --masks {dir}/{stem}_masks.png"
        " --pixel-size 0.5 --result result"
    )
    shutil.rmtree("images/mice")
    run(f"fragtrain study result {STUDY}")
    drop_pictures("study")


def make_job() -> None:
    make_encoder(width=16)
    run(f"frag cut images/plain gels.frag {TILES} --split train")
    run("fragtrain fit gels.frag --from encoder --epochs 1 --count 8 --threads 1 -o run")
    local = {"batch": 8, "optimizer": "sgd", "learning_rate": 0.02, "state": "fresh"}
    job = {"name": "bits", "model": "vit", "hosted": True, "nodes": 2, "rounds": 3, "quorum": 1.0}
    job |= {"lease_s": 600, "keep": 3, "keep_weights": 0, "sample": {"count": 16}}
    job |= {"local": local, "compression": {"wire": "bits"}}
    with StandingGrid() as grid:
        grid.open()
        url, anna, desks = plain_address(), read("anna.json")["token"], read("desks.json")["token"]
        call(f"{url}/v1/jobs", json.dumps(job | {"dataset": send_copy(url, anna)}).encode(), anna)
        call(f"{url}/v1/jobs/1/weights", Path("run/weights.safetensors").read_bytes(), anna, "PUT")
        joined = {
            name: json.loads(call(f"{url}/v1/workers", json.dumps({"name": name}).encode(), desks))
            for name in "ab"
        }
        for worker in "aba":
            do_task(url, worker, joined[worker]["token"], "gels.frag", ABLE)
            assert b"sparse.bits" in Path("result").read_bytes()
        assert "lease" in json.loads(call(f"{url}/v1/tasks", ABLE, joined["b"]["token"]))
        assert [(one["state"], one["closed"]) for one in listed()] == [("open", 1)]
    for folder in "grid/tls", "grid/mirror", "run", "encoder", "gels.frag":
        shutil.rmtree(folder)
    shutil.rmtree("kept", ignore_errors=True)
    for name in "aggregator.log gels.frag.report.csv task.json start.safetensors result".split():
        Path(name).unlink()


def finish_copy_of_job() -> None:
    here = Path.cwd()
    with empty_folder():
        shutil.copytree(here / "grid", "grid")
        for invitation in here.glob("*.json"):
            shutil.copy(invitation, ".")
        (here / "finished.safetensors").write_bytes(finish_job()[1])


def make_plate() -> None:
    """On the page, because that composes the keys of the study and its plate map."""
    wells = [(row, column) for row in "ABC" for column in DOSES]
    masks = {
        row + column: save_field(seed, f"plate/p_{row}{column}", DOSES[column][1], 96)
        for seed, (row, column) in enumerate(wells)
    }
    lines = [f"{row},{int(column)},{DOSES[column][0]}\n" for row, column in wells]
    Path("plate/layout.csv").write_text("Row,Column,nM\n" + "".join(lines))
    with workbench("plate") as bench, browser() as chromium:
        page = Page(chromium, bench)
        counting.join_and_choose(page, 2)
        page.go_on("Open an image")
        for well in "A01", "A02", "B01":
            inside, square = np.uint8(masks[well] > 0), np.ones((3, 3))
            where = cv2.erode(inside, square) + 2 * (cv2.dilate(inside, square) == 0)
            counting.paint(page, f"p_{well}_DAPI.png", where, 4)
            page.press("PageDown")
        page.press("Escape")
        counting.train_and_count(page)
        counting.set_threshold(page, "GFP: object divided", 2)
        counting.evaluate(page, "nM")
        page.close()
    for name in "training", "labelling":
        shutil.rmtree(f"plate.workbench/{name}", ignore_errors=True)
    drop_pictures("plate.workbench")


def make_windows_table() -> None:
    """As a German Excel saves it. Latin-1 lacks the dash and the Š."""
    rows = ["path;Gefüge;Prüfling"]
    for i in range(6):
        save(texture(i % 2), f"windows/größe-{i}.png")
        rows.append(f"größe-{i}.png;{('Körner', 'fein – 5 µm')[i % 2]};Šimek {i // 2}")
    Path("windows/labels.csv").write_bytes("".join(f"{row}\r\n" for row in rows).encode("cp1252"))
    columns = {"class": "Gefüge", "group": "Prüfling"}
    with workbench("windows") as bench:
        labels = {"from": "csv", "file": "labels.csv", "columns": columns}
        bench.ask("/v1/settings", {"recipe": {"labels": labels}})
        bench.ask("/v1/corrections", {"image": "größe-1.png", "class": "Körner"})


STEPS = [make_datasets, make_table, make_objects, make_job, finish_copy_of_job, make_study]
STEPS += [make_plate, make_windows_table]

if __name__ == "__main__":
    RELEASE.write(STEPS)
