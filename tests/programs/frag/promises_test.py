# SPDX-License-Identifier: Apache-2.0
"""No command puts a specimen or a copy into two splits, or reads a withdrawn image.

    promises_test.py [--series 200]

Tables try each way of adding and reading images. Seeded series then mix them with restores.
"""

import argparse
import collections
import contextlib
import json
import os
import random
import shutil
import subprocess
import tempfile
import uuid
from copy import deepcopy
from pathlib import Path

import cv2
import numpy as np

from programs import BIN, fragd, program

RECIPE = "--tile", 32, "--angles", 0, "--split", "60/20/20"
MICE, EACH = 10, 4
IMAGES = MICE * EACH
WAYS = {"update": ("update", "in", "d.frag"), "cut": ("cut", "in", "d.frag", *RECIPE)}
# The path of an image, and the options that its dataset needs.
LAYOUTS = {
    "folders": ("{c}/mouse_{m:02}/img_{k}.png", ()),
    "names": ("{c}/M{m}-field{k}.png", ()),
    "a numbering in each class": ("{c}/{n}/{k}.png", ()),
    "wells": ("{c}/P7_W{m:02}f{k}.png", ()),
    "identifiers": ("{c}/{u}_patch_{k}.png", ()),
    "a column": ("all/{r}.png", ("--labels", "t.csv")),
}


@contextlib.contextmanager
def new_user():
    """Always at one path, which the copies of new_mice() name in their record of origins."""
    os.mkdir("work")
    with contextlib.chdir("work"):
        for kind in "STATE", "CACHE":
            os.environ[f"XDG_{kind}_HOME"] = os.path.abspath(kind)
        yield
    shutil.rmtree("work")


def frag(*words):
    """The status and the messages."""
    command = [os.path.join(BIN, "frag"), *map(str, words)]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    return done.returncode, done.stderr


def save(name, pixels):
    Path("in", name).parent.mkdir(parents=True, exist_ok=True)
    assert cv2.imwrite(f"in/{name}", pixels)


def load(name):
    return cv2.imread(f"in/{name}", cv2.IMREAD_GRAYSCALE)


def rows(dataset="d.frag"):
    lines = Path(dataset, "sources.jsonl").read_text().splitlines()
    return {row["name"]: row for row in map(json.loads, lines)}


class Mice:
    """Ten mice with four images each, which the survey finds by their grain and brightness."""

    def __init__(self, layout="folders", seed=1, edge=64):
        self.pattern, self.options = LAYOUTS[layout]
        self.random, self.edge = np.random.default_rng(seed), edge
        self.mouse_of = {}
        for number in range(IMAGES):
            self.add(number // EACH)
        program("frag", "cut", "in", "d.frag", *RECIPE, *self.options, "--survey")
        assert len({row["group"] for row in rows().values()}) == MICE, layout

    def name(self, mouse):
        lot = self.random.integers(10**9)
        number = sum(own == mouse for own in self.mouse_of.values())
        # Mice with one number differ widely, so the survey does not take them for one.
        own = (mouse // 2 + 2 * (mouse % 2)) % 5 if mouse < MICE else mouse // 2
        name = uuid.uuid5(uuid.NAMESPACE_OID, str(mouse))
        return self.pattern.format(c="ab"[mouse % 2], m=mouse, n=own, k=number, r=lot, u=name)

    def add(self, mouse, pixels=None):
        if pixels is None:
            noise = self.random.normal(size=(self.edge, self.edge))
            grain = cv2.GaussianBlur(noise, (0, 0), 1 + 0.35 * (mouse % 5))
            pixels = np.clip(70 + 12 * (mouse % MICE) + 18 * grain / grain.std(), 0, 255)
        name = self.name(mouse)
        save(name, pixels.astype("u1"))
        self.mouse_of[name] = mouse
        lines = [f"{one},{'ab'[own % 2]},K{own}" for one, own in self.mouse_of.items()]
        if self.options:
            Path("in/t.csv").write_text("\n".join(["path,class,cage", *lines]))
        return name

    def require_whole(self):
        pairs = {(self.mouse_of[name], row["split"]) for name, row in rows().items()}
        assert len(pairs) == len(dict(pairs)), sorted(pairs)

    def in_split(self, split):
        return next(name for name, row in rows().items() if row["split"] == split)


SURVEYED = {}


def new_mice(layout="folders", seed=1, edge=64):
    """A survey takes long, so equal mice are copied."""
    kept = f"../{layout}-{seed}-{edge}"
    if kept in SURVEYED:
        shutil.copytree(kept, ".", dirs_exist_ok=True)
    else:
        SURVEYED[kept] = Mice(layout, seed, edge)
        shutil.copytree(".", kept)
    return deepcopy(SURVEYED[kept])


def check_specimens():
    for layout in LAYOUTS:
        for way, words in WAYS.items():
            with new_user():
                mice = new_mice(layout)
                for mouse in [*range(MICE), 10, 10, 10, 11, 11]:
                    mice.add(mouse)
                program("frag", *words, *(mice.options if way == "cut" else ()))
                assert len(rows()) == IMAGES + 15, (layout, way)
                assert len({row["group"] for row in rows().values()}) == 12, (layout, way)
                mice.require_whole()


def check_other_places():
    """The name of a specimen counts wherever it stands in the path."""
    for way in WAYS.values():
        for pattern in "batch2/{c}/mouse_{m:02}/day2/x.png", "mouse_{m:02}_late{k}.png":
            with new_user():
                mice = new_mice()
                mice.pattern = "{c}/" + pattern.replace("x.png", "{k}.png")
                for mouse in [*range(MICE), 10, 10]:
                    mice.add(mouse)
                program("frag", *way)
                assert len({row["group"] for row in rows().values()}) == MICE + 1, pattern
                mice.require_whole()
                program("frag", "withdraw", "d.frag", "--group", "mouse_03")
                assert len(rows()) == IMAGES + 11 - EACH
                assert 3 not in map(mice.mouse_of.get, rows())


def check_other_shapes():
    """A date in front, a word behind and a missing zero leave the specimen as it is."""
    with new_user():
        mice = new_mice("wells")
        for pattern in "{c}/2024-05-01_P7_W{m:02}f{k}_retake2.png", "{c}/P7_w{m}f{k}.png":
            mice.pattern = pattern
            for mouse in range(MICE):
                mice.add(mouse)
        copy = "a/figure1.png"
        save(copy, load("a/P7_W02f0.png")[::-1])
        program("frag", *WAYS["update"])
        mice.mouse_of[copy] = 2
        assert len({row["group"] for row in rows().values()}) == MICE
        mice.require_whole()
        program("frag", "withdraw", "d.frag", "--group", "W02")
        assert (len(rows()), copy in rows()) == (IMAGES + 18 - EACH, False)


def check_cutting_again():
    """The new images hide the likeness of each mouse, and are similar by their numbers."""
    with new_user():
        mice = new_mice("identifiers")
        for number in range(2 * IMAGES):
            mice.add(number % MICE, mice.random.integers(0, 60 + number * 7 % 190, (64, 64)))
        again = "cut", "in", "d.frag", *RECIPE, "--force"
        assert "found in the earlier dataset" in program("frag", *again)
        assert len({row["group"] for row in rows().values()}) == MICE


def check_corrected_column():
    with new_user():
        mice = new_mice("a column")
        program("frag", "withdraw", "d.frag", "--group", "K3", "--images", "in")
        assert (len(rows()), 3 in map(mice.mouse_of.get, rows())) == (IMAGES - EACH, False)
        tested = mice.in_split("test")
        own = mice.mouse_of[tested]
        other = next(
            mice.mouse_of[name]
            for name, row in rows().items()
            if row["split"] == "train" and row["class"] == rows()[tested]["class"]
        )
        table, start = Path("in/t.csv"), f"{tested},{'ab'[own % 2]},K"
        table.write_text(table.read_text().replace(f"{start}{own}", f"{start}{other}"))
        status, notes = frag(*WAYS["update"])
        assert status == 0
        assert f"and {tested} in test; sources keep their splits" in notes, notes


def turned(pixels, degrees):
    centre = pixels.shape[1] / 2, pixels.shape[0] / 2
    return cv2.warpAffine(pixels, cv2.getRotationMatrix2D(centre, degrees, 1), pixels.shape[::-1])


def check_copies():
    changes = [lambda pixels: pixels, lambda pixels: pixels[::-1] + 9, lambda p: turned(p, 17)]
    for words in WAYS.values():
        with new_user():
            mice = new_mice(edge=160)
            tested = mice.in_split("test")
            copies = [mice.add(20 + 2 * i, one(load(tested))) for i, one in enumerate(changes)]
            program("frag", *words)
            assert {rows()[name]["group"] for name in copies} == {rows()[tested]["group"]}
            bridge = mice.add(mice.mouse_of[mice.in_split("train")], load(tested)[:, ::-1])
            before = rows()
            refusal = program("frag", *words, status=3)
            assert f"Take {bridge} out" in refusal
            assert rows() == before


def check_moves_and_companions():
    for way, words in WAYS.items():
        with new_user():
            mice = new_mice()
            tested, learned = mice.in_split("test"), mice.in_split("train")
            mask = learned.replace(".png", "_mask.png")
            save(mask, np.uint8(255) * (load(learned) > load(learned).mean()))
            save(f"a/@eaDir/{Path(tested).name}/THUMB.jpg", load(tested)[::2, ::2])
            status, notes = frag(*words)
            assert (status, len(rows()), notes.count("so they stay out")) == (0, IMAGES, 2), notes
            assert mask in program("frag", *WAYS["update"], "--all-images", "--dry-run")
            os.rename(f"in/{tested}", Path("in", learned).with_name("moved.png"))
            status, refusal = frag(*words)
            assert status == (2 if way == "cut" else 3), refusal
            assert ("run frag update" if way == "cut" else "two splits") in refusal


def check_unknown_rule():
    with new_user():
        mice = new_mice("a column")
        lines = [",".join(line.split(",")[:2]) for line in Path("in/t.csv").read_text().split()]
        name = mice.add(3)
        Path("in/t.csv").write_text("\n".join([*lines, f"{name},b"]))
        status, notes = frag(*WAYS["update"])
        assert status == 0
        assert f"is unknown, for example of {name}" in notes, notes


def check_names_of_withdrawals():
    for words in ("--group", "mouse_03"), ("--image", "b/mouse_03"):
        with new_user():
            new_mice()
            program("frag", "withdraw", "d.frag", *words)
            assert {name.split("/")[1] for name in rows()} == {
                f"mouse_{mouse:02}" for mouse in range(MICE) if mouse != 3
            }
    with new_user():
        mice = new_mice("a column")
        lines = [
            f"{one},{'ab'[own % 2]},{'xy'[own > 4]},P-{own % 5}"
            for one, own in mice.mouse_of.items()
        ]
        lines[0] = lines[0].replace("P-0", "p 00")
        Path("in/t.csv").write_text("\n".join(["path,class,site,patient", *lines]))
        columns = "--labels", "t.csv", "--columns", "group=site+patient"
        program("frag", "cut", "in", "d.frag", "--force", *RECIPE, *columns)
        status, notes = frag("withdraw", "d.frag", "--group", "x/P-0")
        assert (status, len(rows())) == (0, IMAGES - EACH + 1)
        assert 'the group "x/p 00" stays' in notes, notes


READERS = [
    ("check", "{}"),
    ("preview", "{}", "-o", "p.png"),
    ("sample", "{}", "--count", "1", "-o", "s.tar"),
    ("pack", "{}", "-o", "packed"),
    ("split", "{}", "--seed", "2"),
    ("update", "in", "{}"),
    ("cut", "in", "{}"),
]


def check_record():
    with new_user():
        gone = new_mice().in_split("train")
        shutil.copytree("d.frag", "backup")
        shutil.copytree("in", "elsewhere")
        program("frag", "cut", "in", "sibling.frag", *RECIPE, "--overlap", 0)
        program("frag", "cut", "elsewhere", "other.frag", *RECIPE, "--overlap", 0)
        program("frag", "withdraw", "d.frag", "--image", gone)
        assert "holds images that were withdrawn" in program("fragd", "backup", status=7)
        shutil.rmtree("d.frag")
        program("frag", "cut", "in", "new.frag", *RECIPE)
        assert gone not in rows("new.frag")
        shutil.copytree("backup", "d.frag")
        for dataset in "d.frag", "sibling.frag":
            for words in READERS:
                status, refusal = frag(*(word.format(dataset) for word in words))
                assert status != 0, words
                assert refusal.endswith(f"frag withdraw {dataset}\n"), (words, refusal)
            program("frag", "withdraw", dataset)
            assert (len(rows(dataset)), gone in rows(dataset)) == (IMAGES - 1, False)
        assert "holds images that were" in frag("cut", "elsewhere", "third.frag", *RECIPE)[1]
        status, warning = frag("info", "other.frag")
        assert (status, "warning: other.frag holds images" in warning) == (0, True), warning
        status, notes = frag("update", "in", "d.frag", "--admit", gone)
        assert (status, gone in rows(), "taken back by --admit" in notes) == (0, True, True), notes
        program("frag", "check", "d.frag")
        program("frag", "update", "in", "sibling.frag")
        assert gone not in rows("sibling.frag")


def check_record_of_two():
    """Taking one image back repairs nothing else, and a copy outlives its original."""
    with new_user():
        new_mice()
        first, second = sorted(rows())[:2]
        shutil.copytree("d.frag", "backup")
        program("frag", "withdraw", "d.frag", "--image", first, "--image", second)
        shutil.rmtree("d.frag")
        assert "frag withdraw backup" in frag("info", "backup")[1]
        shutil.copytree("backup", "d.frag")
        assert frag("update", "in", "d.frag", "--admit", first)[0] == 7
        shutil.rmtree("d.frag")
        program("frag", "withdraw", "backup")
        assert second not in rows("backup")


def check_stale_mirror():
    with new_user():
        gone = new_mice().in_split("train")
        shutil.copytree("d.frag", "stale.frag")
        with fragd("stale.frag") as (_, stale):
            program("frag", "withdraw", "d.frag", "--image", gone)
            os.environ["XDG_STATE_HOME"] = os.path.abspath("of another machine")
            with fragd("d.frag") as (_, origin):
                status, refusal = frag("fetch", stale, origin, "--count", 2, "-o", "s.tar")
        assert status != 0
        assert "holds images that were withdrawn" in refusal, refusal


def run_series(seed, counts):
    chance, mice = random.Random(seed), new_mice(seed=seed % 5 + 1)
    withdrawn, original_of = set(), {}
    shutil.copytree("d.frag", "backup")
    for _ in range(6):
        step = chance.choice(["image", "image", "copy", "withdraw", "restore", "backup"])
        counts[step] += 1
        if step == "withdraw":
            name = chance.choice(sorted(rows()))
            before = rows().keys()
            program("frag", "withdraw", "d.frag", "--image", name)
            withdrawn |= before - rows().keys()
        elif step in {"restore", "backup"}:
            source, target = ("backup", "d.frag") if step == "restore" else ("d.frag", "backup")
            shutil.rmtree(target)
            shutil.copytree(source, target)
            if withdrawn & rows().keys():
                assert frag("check", "d.frag")[1].endswith("frag withdraw d.frag\n")
                program("frag", "withdraw", "d.frag")
        else:
            original = chance.choice(sorted(rows())) if step == "copy" else None
            name = mice.add(chance.randrange(14), load(original)[::-1] if original else None)
            status, messages = frag(*chance.choice(list(WAYS.values())))
            if status == 3 and "two splits" in messages:
                counts["refusals"] += 1
                for one in mice.mouse_of.keys() - rows().keys() - withdrawn:
                    Path("in", one).unlink(missing_ok=True)
                continue
            assert status == 0, messages
            original_of[name] = original
        now = rows()
        assert not withdrawn & now.keys()
        mice.require_whole()
        for name, original in original_of.items():
            assert (
                not {name, original} <= now.keys() or now[name]["split"] == now[original]["split"]
            )


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--series", type=int, default=3)
    counts = collections.Counter()
    check_specimens()
    check_other_places()
    check_other_shapes()
    check_cutting_again()
    check_corrected_column()
    check_copies()
    check_moves_and_companions()
    check_unknown_rule()
    check_names_of_withdrawals()
    check_record()
    check_record_of_two()
    check_stale_mirror()
    for seed in range(parser.parse_args().series):
        with new_user():
            run_series(seed, counts)
    print(json.dumps(dict(sorted(counts.items()))))


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as home, contextlib.chdir(home):
        main()
