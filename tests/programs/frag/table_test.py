# SPDX-License-Identifier: Apache-2.0
"""The table of images says what the survey has found. Given back, it is all that counts."""

import csv
import json
import os
import pty
import re
import shlex
import shutil
import subprocess
from pathlib import Path

import numpy as np
from layouts import binary, images, pairs, save, scene, write
from layouts_test import CLASSES, REGIONS
from surveyed import TILES, cut, fragments, new_folder

from programs import BIN, program


def one_file_per_class():
    pairs("images/{i}.png", "grain/{i}.png", lambda _, numbers: binary(None, numbers == 1))
    for i in 1, 2:
        save(f"pore/{i}.png", binary(None, np.add.outer(range(64), range(64)) == 200 - 100 * i))


def one_file_per_channel():
    for i in range(5, 8):
        pixels, numbers = scene()
        save(f"images/f{i}_w1.png", pixels)
        save(f"images/f{i}_w2.png", pixels // 2)
        save(f"masks/f{i}.png", binary(None, numbers))


def above_a_data_bar():
    pairs("images/{i}.png", "masks/{i}.png", lambda _, numbers: binary(None, numbers)[:48])


def pages_of_several_specimens():
    for name in "ab":
        save(f"{name}/stack.tif", np.stack([scene()[0] for _ in "123"]), photometric="minisblack")


ODD_NAMES = ("007", "7", "1.10", "1.1", "1.0", "NA", "3-1", "MARCH1", "=1+1", "'a", "größer")
LAYOUTS = {
    **{name: (make, ()) for name, (make, _, _) in REGIONS.items()},
    **{name: (make, ()) for name, make in CLASSES.items()},
    "a file per class": (
        one_file_per_class,
        ("--labels", "grain/{stem}.png|pore/{stem}.png", "--exclude", "^(grain|pore)/"),
    ),
    "a file per channel": (one_file_per_channel, ()),
    "a data bar": (above_a_data_bar, ()),
    "pages": (pages_of_several_specimens, ("--group", "(.*)")),
    "names that spreadsheets change": (
        lambda: images("{c}/{p}/{i}.png", 1, c=ODD_NAMES, p=("01", "1", "1.0")),
        ("--labels", "folder", "--group", "/(.*)/"),
    ),
}


def read(path):
    with Path(path).open(encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


def store(path, rows, **dialect):
    with Path(path).open("w", encoding="utf-8-sig", newline="") as file:
        writer = csv.DictWriter(file, rows[0], **dialect)
        writer.writeheader()
        writer.writerows(rows)


def sources(dataset):
    lines = Path(dataset, "sources.jsonl").read_text().splitlines()
    classes = dict(enumerate(json.loads(Path(dataset, "dataset.json").read_text())["classes"]))
    rows = map(json.loads, lines)
    return {one["name"]: one | {"class": classes.get(one.get("class"))} for one in rows}


def dataset_of(*options, status=0):
    program("frag", "cut", ".", "../d.frag", "--force", *TILES, *options, status=status)
    classes = json.loads(Path("../d.frag/dataset.json").read_text())["classes"]
    return classes, sources("../d.frag")


def plan(*options):
    shutil.rmtree("../plan", ignore_errors=True)
    program("frag", "plan", ".", *TILES, "--write-table", "../plan", "--skip-bad", *options)
    return read("../plan/images.csv")


def check_every_layout():
    """Also in another order and dialect, the table alone gives the same dataset."""
    for name, (make, options) in LAYOUTS.items():
        with new_folder():
            make()
            split = "--split", "train" if name == "one painted slice" else "50/50"
            rows = plan("--survey", *split, *options)
            found = dataset_of("--recipe", "../plan/rule.toml", "--skip-bad", *split, *crop(rows))
            store("../saved.csv", rows[::-1], delimiter=";", quoting=csv.QUOTE_ALL)
            assert dataset_of("--table", "../plan/images.csv", *split) == found, name
            assert dataset_of("--labels", "../saved.csv", *split) == found, name
            if name.startswith("names"):
                assert sorted(found[0]) == sorted(ODD_NAMES)
                assert {one["group"] for one in found[1].values()} == {"01", "1", "1.0"}


def crop(rows):
    return ("--crop", rows[0]["crop"]) if "crop" in rows[0] else ()


def check_corrections():
    with new_folder():
        images("{c}/{i}.png", 3, c="ab")
        rows = plan()
        rows[0] |= {"class": "b", "specimen": "p1", "split": "test", "mpp": "0,5"}
        rows[1]["not_used_because"] = "blurred"
        store("../t.csv", rows[:-1])
        classes, found = dataset_of("--table", "../t.csv")
        first = found["a/1.png"]
        assert sorted(found) == ["a/1.png", "a/3.png", "b/1.png", "b/2.png"]
        assert (first["class"], first["group"], first["split"]) == ("b", "p1", "test"), first
        assert classes == ["a", "b"] and first["micrometres_per_pixel"] == 0.5
        report = {row["file"]: row["reason"] for row in read("../d.frag.report.csv")}
        assert report["a/2.png"] == "blurred" and "does not list it" in report["b/3.png"]

        # With its rule beside it, an update places the files that have no row.
        dataset_of("--table", "../t.csv", "--recipe", "../plan/rule.toml")
        images("b/new{i}.png", 1)
        program("frag", "update", ".", "../d.frag")
        found = sources("../d.frag")
        assert found["b/new1.png"]["class"] == found["a/1.png"]["class"] == "b"
        assert "a/2.png" not in found

        said = program("frag", "plan", ".", *TILES, "--write-table", "../plan", status=2)
        assert "may hold your corrections" in said

        write("../t.csv", "path,class,patient\na/1.png,a,p\nb/1.png,b,q\n")
        assert "give it the title specimen" in cut("--table", "../t.csv", status=3)


def check_faults():
    """Each names its cause."""
    with new_folder():
        pairs("images/{i}.png", "masks/{i}.png")
        rows = plan("--survey")
        for change, status, words in (
            ({"mask": "masks/9.png"}, 8, "masks/9.png"),
            ({"region": "roi.png"}, 8, "roi.png"),
            ({"path": "images/9.png"}, 8, "does not exist"),
            ({"split": "later"}, 8, "later"),
            ({"values": "a=0,b=255"}, 3, "make them equal"),
        ):
            store("../t.csv", [rows[0] | change, *rows[1:]])
            assert words in cut("--table", "../t.csv", status=status), change
        store("../t.csv", [row | {"class": "a"} for row in rows])
        assert "more than one of the columns" in cut("--table", "../t.csv", status=3)

        store("../t.csv", [rows[0] | {"mask": "../in/masks/1.png"}, *rows[1:]])
        cut("--table", "../t.csv")
        store("../t.csv", [row | {"values": "class0=255,class255=0"} for row in rows])
        assert "column values is not used" in program("frag", "update", ".", "../d.frag", "--json")
        store("../t.csv", [rows[0] | {"mask": "../in/masks/1.png"}, *rows[1:]])
        os.environ["FRAG_TABLES_STAY_INSIDE"] = "1"
        assert "outside the folder" in cut("--table", "../t.csv", status=8)
        del os.environ["FRAG_TABLES_STAY_INSIDE"]


def check_a_layout_without_a_rule():
    with new_folder():
        squares = 0
        for image, second, mask in ("x", "k", "q"), ("p", "z", "b"), ("e", "c", "m"):
            pixels, numbers = scene()
            save(f"{image}.png", pixels)
            save(f"{second}.png", pixels // 2)
            save(f"{mask}.png", binary(None, numbers))
            squares += int(numbers.max())
        assert "has been written" in cut("--table", "../t.csv", status=4)
        assert len(read("../t.csv")) == 9 and "no labels yet" in cut(
            "--table", "../t.csv", status=3
        )
        write(
            "../t.csv",
            "Image,Channel 1,Channel 2,Mask\n"
            + "".join(f"{a}.png,{a}.png,{b}.png,{c}.png\n" for a, b, c in ("xkq", "pzb", "ecm")),
        )
        cut("--table", "../t.csv")
        assert fragments() == {"class0": 48 - squares, "class255": squares}
        assert [one["picked"] for one in sources("../d.frag").values()] == 3 * [[0, 1]]


def answers(said):
    """By their words; the last one is the table."""
    *found, last = re.findall(r"^  \d+\. (.*):\n    frag cut (.*)$", said, re.M)
    assert last[0].startswith("none of these") and "--table" in last[1], said
    return {words: shlex.split(command) for words, command in found}


def check_regions():
    """Outside its region, a pixel has no label, whatever kind of file says so."""
    with new_folder():
        for i in range(1, 5):
            pixels, numbers = scene()
            inside = np.zeros((64, 64), bool)
            inside[:, : 16 * (2 + i % 2)] = True
            ring = [[0, 0], [int(inside[0].sum()), 0], [int(inside[0].sum()), 64], [0, 64], [0, 0]]
            save(f"images/{i}.png", pixels)
            save(f"gt/{i}.png", binary(None, numbers * inside))
            save(f"roi/{i}.png", binary(None, inside))
            outline = {"type": "Feature", "geometry": {"type": "Polygon", "coordinates": [ring]}}
            write(f"../outlines/{i}.geojson", json.dumps(outline))
        (command,) = (one for words, one in answers(cut(status=3)).items() if "region" in words)
        program("frag", "cut", *command)
        found = fragments()
        assert sum(found.values()) == 4 * (3 + 2 + 3 + 2), found
        cut("--labels", "gt/{stem}.png", "--region", "../outlines/{stem}.geojson")
        assert fragments() == found
        plan("--survey", "--labels", "gt/{stem}.png", "--region", "roi/{stem}.png")
        cut("--table", "../plan/images.csv")
        assert fragments() == found


def check_terminal():
    with new_folder():
        images("{p}/{c}/{i}.png", 2, p=("north", "south"), c="ab")
        command = [Path(BIN, "frag"), "cut", ".", "../d.frag", "--survey", *map(str, TILES)]
        for typed, status in ("\n", 3), ("9\nx\n2\n", 0):
            process, terminal = pty.fork()
            if process == 0:
                os.execv(command[0], command)
            os.write(terminal, typed.encode())
            said = subprocess.run(["cat"], stdin=terminal, capture_output=True, check=False).stdout
            assert os.waitstatus_to_exitcode(os.waitpid(process, 0)[1]) == status, said
        assert said.count(b"Type a number") == 3 and b"Next time, run: frag cut" in said, said
        assert {one["class"] for one in sources("../d.frag").values()} == {"a", "b"}


def check_one_line_for_one_fate():
    with new_folder():
        pairs("images/{i}.png", "masks/{i}.png")
        images("images/1{i}.png", 30)
        write("images/2.png", "no image")
        said = cut("--labels", "masks/{stem}.png", "--exclude", "", status=8)
        lines = [one for one in said.splitlines() if one.startswith("left out")]
        assert len(lines) == 2 and "30 images" in lines[0] and "images/2.png" in lines[1], said
        said = cut("--labels", "masks/{stem}.png", "--exclude", "", "--events", status=8)
        assert said.count('"event":"left_out"') + said.count('"event": "left_out"') == 31, said


def check_own_output():
    """Neither a plan nor a result is a class, but images that only resemble these are."""
    with new_folder():
        images("{c}/" + 31 * "a" + "{i}.png", 2, c=("a", "b", "march/measured"))
        images("plan/survey.png", 1)
        for name in "result.json", "march/result.json", "plan/images.csv":
            write(name, "{}")
        assert dataset_of("--split", "train")[0] == ["a", "b"]


check_every_layout()
check_corrections()
check_faults()
check_a_layout_without_a_rule()
check_regions()
check_terminal()
check_one_line_for_one_fate()
check_own_output()
