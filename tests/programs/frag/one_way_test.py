# SPDX-License-Identifier: Apache-2.0
"""Ten layouts give the same images, classes, specimens and splits through every interface."""

import json
import os
import shutil
import tempfile
from pathlib import Path

import numpy as np
import samples
from layouts import save, write
from patients import CLASSES, patients, sources, strangers, texture
from workbench_page import workbench

import libfrag
from programs import program

# `auto` has other defaults for these keys, and the sizes of fragments weigh the groups of a split.
TILES = {"tile": 64, "angles": "0"}
DRAWN = TILES | {"split": "70/15/15"}


def with_copies():
    strangers("{c}/{i}.png")
    save("healthy/again.jpg", np.rot90(texture([0, 100, 3], 1)), quality=92)


def with_overlaps():
    for k, name in enumerate(CLASSES):
        for slide in range(5):
            whole = texture([k, slide], 2 + k, edge=192)
            for left in 0, 64:
                save(
                    f"{name}/{(7 * slide + left) % 23}-{slide * left}.png",
                    whole[:128, left:][:, :128],
                )


def with_test_folder():
    strangers("train/{c}/{i}.png")
    strangers("test/{c}/{i}.png", 3, seed=1)


def with_copy_of_test():
    with_test_folder()
    shutil.copy("test/healthy/1.png", "train/healthy/20.png")


def with_table():
    rows = [f"{file},{CLASSES[p % 2]},P{p}" for file, p in patients("images/{n}.png").items()]
    write("labels.csv", "\n".join(["file,label,patient", *rows]))


def with_masks(folders=("",)):
    for k, folder in enumerate(folders):
        for i in range(8 - 5 * k):
            mask = texture([k, i, 1], 12) > 135
            save(f"{folder}images/{i}.png", texture([k, i], 1, 80 + 90 * mask, 15))
            save(f"{folder}masks/{i}.png", mask * np.uint8(255))


# How each is made, its keys, and its images, specimens and images in the split test.
LAYOUTS = {
    "classes": (lambda: strangers("{c}/{i}.png"), DRAWN, 16, 16, None),
    "patients in names": (lambda: patients("{c}/patient-{p}_{f}.png"), DRAWN, 48, 12, None),
    "patients in folders": (lambda: patients("{c}/case{p}/{f}.png"), DRAWN, 48, 12, None),
    "copies": (with_copies, DRAWN, 17, 16, None),
    "overlaps": (with_overlaps, DRAWN, 20, 10, None),
    "a test folder": (with_test_folder, TILES, 22, 22, 6),
    "a copy of a test image": (with_copy_of_test, TILES, 23, 22, 7),
    "a table": (with_table, DRAWN, 48, 12, None),
    "masks": (with_masks, DRAWN, 8, 8, None),
    "masks with a test folder": (lambda: with_masks(("train/", "test/")), TILES, 11, 11, 3),
}


def options_of(keys):
    return [word for key, value in keys.items() for word in (f"--{key}", value)]


def by_cut(keys):
    program("frag", "cut", "in", "cut.frag", *options_of(keys))
    return "cut.frag"


def by_python(keys):
    libfrag.cut("in", "python.frag", **keys)
    return "python.frag"


def by_cpp(keys):
    program("cut_in_cpp", "in", "cpp.frag", *(word for key in keys.items() for word in key))
    return "cpp.frag"


def by_auto(keys):
    quick = "--from", "../encoder", "--frozen", "--minutes", 0.05, "--threads", 1
    program("frag", "auto", "in", "-o", "model", *quick, *options_of(keys))
    return "model/dataset.frag"


def by_workbench(keys):
    with workbench("in") as bench:
        # The page takes tables and masks only with a click on its first answer.
        answers = bench.ask("/v1/images")["question"]["answers"]
        recipe = (answers[0]["recipe"] if answers else {}) | keys
        bench.ask("/v1/settings", {"recipe": recipe, "encoder": "../../encoder", "minutes": 0.1})
        bench.train()
    return "in.workbench/training/dataset.frag"


def table_of(dataset):
    about = json.loads(Path(dataset, "dataset.json").read_text())

    def classes_of(row):
        if "mask" in row:
            return {one["name"]: one["pixels"] for one in row["mask"]["classes"]}
        return about["classes"][row["class"]]

    return {
        name: (classes_of(row), row["group"], row["split"])
        for name, row in sources(dataset).items()
    }


def check_layout(name, make, keys, images, specimens, tested):
    Path(name, "in").mkdir(parents=True)
    os.chdir(Path(name, "in"))
    make()
    os.chdir("..")
    expected = table_of(by_cut(keys))
    places = {row[1:] for row in expected.values()}
    assert len(expected) == images, (name, expected)
    assert len({group for group, _ in places}) == len(places) == specimens, (name, expected)
    in_test = sum(split == "test" for _, _, split in expected.values())
    assert in_test == tested if tested else in_test > 0, (name, expected)
    for way in by_python, by_cpp, by_auto, by_workbench:
        found = table_of(way(keys))
        assert found == expected, (name, way.__name__, found, expected)
    os.chdir("..")


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    samples.encoder()
    for title, layout in LAYOUTS.items():
        check_layout(title, *layout)
