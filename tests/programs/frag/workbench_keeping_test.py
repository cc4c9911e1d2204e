# SPDX-License-Identifier: Apache-2.0
"""The workbench loses no label: not by a kill, by two pages at once, or by renamed files."""

import csv
import fcntl
import http.client
import json
import os
import shutil
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy as np
import samples
from PIL import Image
from standing_grid import StandingGrid
from workbench_page import workbench

from programs import program


def synth(folder, per_class, seed=1):
    program("frag", "synth", folder, "--size", "160x128", "--per-class", per_class, "--seed", seed)
    return sorted(str(file.relative_to(folder)) for file in Path(folder).glob("*/*.png"))


def label(bench, image, name):
    return bench.ask("/v1/labels", {"labels": [{"image": image, "class": name}]})


def labels_of(bench):
    return {row["name"]: row["class"] for row in bench.ask("/v1/labels")["sort"]["labels"]}


def stroke(bench, image, name, y):
    asked = {"image": image, "class": name, "radius": 0.6, "points": [[0, y + 0.5], [160, y + 0.5]]}
    return bench.ask("/v1/strokes", asked)["stroke"]


def mask_of(folder, image):
    return np.array(Image.open(f"{folder}.workbench/strokes/{image}.png"))


def swap(one, other):
    Path(one).rename("swapped")
    Path(other).rename(one)
    Path("swapped").rename(other)


def check_kill_of_two_pages():
    names, saved, rows = synth("killed", 14), {}, []

    def work(bench, own):
        """Returns whether it was cut off. The kill comes before either page can finish."""
        try:
            for y in own:
                label(bench, names[y], f"class {y % 5}")
                saved[names[y]] = f"class {y % 5}"
                stroke(bench, names[0], "line", y)
                rows.append(y)
                if len(rows) >= len(own) - 1:
                    bench.process.kill()
                    bench.process.wait()
        except (OSError, http.client.HTTPException):
            return True
        return False

    with workbench("killed") as bench, ThreadPoolExecutor() as pages:
        bench.ask("/v1/classes", {"of": "pixels", "to": "line"})
        both = [pages.submit(work, bench, range(first, len(names), 2)) for first in (0, 1)]
        assert [page.result() for page in both] == [True, True] and len(rows) >= 20
    with workbench("killed") as bench:
        assert saved.items() <= labels_of(bench).items()
    assert mask_of("killed", names[0])[rows].all()


def check_undo_keeps_later_strokes():
    image = synth("undone", 1)[0]
    with workbench("undone") as bench:
        for name in "a", "b":
            bench.ask("/v1/classes", {"of": "pixels", "to": name})
        first = bench.ask(
            "/v1/strokes", {"image": image, "class": "a", "radius": 500, "points": [[9, 9]]}
        )
        stroke(bench, image, "b", 7)
        assert (
            bench.request("POST", "/v1/classes", {"of": "pixels", "from": "a", "to": ""})[0] == 409
        )
        bench.ask("/v1/strokes", {"undo": first["stroke"]})
        assert np.unique(np.nonzero(mask_of("undone", image))[0]).tolist() == [7]
        bench.ask("/v1/classes", {"of": "pixels", "from": "a", "to": ""})
        added = bench.ask("/v1/classes", {"of": "pixels", "to": "d"})
        assert added["paint"]["values"] == {"b": 2, "d": 3}
        bench.ask("/v1/classes", {"of": "pixels", "from": "d", "to": ""})
        assert bench.ask("/v1/classes", {"of": "pixels", "to": "e"})["paint"]["values"]["e"] == 4
        bench.ask("/v1/classes", {"of": "pixels", "from": "e", "to": ""})
        renamed = bench.ask("/v1/classes", {"of": "pixels", "from": "b", "to": "c"})
        assert (renamed["paint"]["values"], renamed["colours"]) == ({"c": 2}, {"c": 1})
        assert bench.ask("/v1/classes", {"of": "pixels", "to": "b"})["colours"]["b"] != 1


def check_renamed_images():
    a, b, c, d, *_ = synth("moved", 4)
    with workbench("moved") as bench:
        bench.ask("/v1/classes", {"of": "pixels", "to": "line"})
        for y, image in enumerate((a, b, c, d)):
            label(bench, image, f"class {y}")
            stroke(bench, image, "line", y)
        swap(f"moved/{a}", f"moved/{b}")
        Path(f"moved/{c}").rename("moved/new#1.png")
        shutil.move(f"moved/{d}", "away.png")
        Image.new("L", (160, 128)).save(f"moved/{d}")
        expected = {b: "class 0", a: "class 1", "new#1.png": "class 2"}
        assert labels_of(bench) == expected
        assert all(d in bench.ask("/v1/labels")[view]["notes"][0] for view in ("sort", "paint"))
        shutil.move("away.png", "moved/back.png")
        assert labels_of(bench) == expected | {"back.png": "class 3"}
    for y, image in enumerate((b, a, "new#1.png", "back.png")):
        assert mask_of("moved", image)[y].all()
    assert not Path(f"moved.workbench/strokes/{d}.png").exists()


def check_renamed_table_of_0_3_0():
    names = synth("listed", 2)
    Path("listed/t.csv").write_text("path,kind\n" + "".join(f"{n},{n[0]}\n" for n in names))

    def choose(bench, file):
        labels = {"from": "csv", "file": file, "columns": {"class": "kind"}}
        bench.ask("/v1/settings", {"recipe": {"labels": labels}})
        return bench.ask("/v1/images")

    with workbench("listed") as bench:
        choose(bench, "t.csv")
        table = Path("listed.workbench/corrections.csv")
        table.write_text(f"path,class,labels,Why\n{names[0]},f,t.csv: kind,blurred\n")
        shutil.copy("listed/t.csv", "listed/other.csv")
        other = choose(bench, "other.csv")
        assert other["corrections"] == {} and "1 correction of" in other["notes"][-1]
        Path("listed/t.csv").unlink()
        assert choose(bench, "other.csv")["corrections"] == {names[0]: "f"}
        assert next(csv.DictReader(table.read_text().splitlines()))["Why"] == "blurred"

        shutil.copy(f"listed/{names[1]}", "listed/copy.png")
        bench.ask("/v1/corrections", {"image": "copy.png", "class": ""})
        Path("listed/copy.png").unlink()
        assert names[1] not in bench.ask("/v1/images")["corrections"]
        assert label(bench, names[1], "a")["settings"]["replaced"]["columns"] == {"class": "kind"}


def check_first_labels():
    """One label follows the model, and one mistake goes to a class that is not learned."""
    names = synth("mended", 10)
    wrong = [f"cells/wrong{i}.png" for i in (0, 1)]
    for name, target in zip(names[-2:], wrong, strict=True):
        Path("mended", name).rename(Path("mended", target))
    with workbench("mended") as bench:
        bench.ask("/v1/settings", {"encoder": "../encoder"})
        bench.ask("/v1/corrections", {"image": names[0], "class": ""})
        first = bench.train()["verdict"]
        assert first["first_labels"] is None
        for image, name in zip(wrong, ("network", "unclear"), strict=True):
            bench.ask("/v1/corrections", {"image": image, "class": name})
        bench.ask("/v1/settings", {"encoder": "../encoder", "ignored": ["unclear"]})
        model = bench.train()
    verdict, then = model["verdict"], model["verdict"]["first_labels"]
    assert (then["changed"], then["left_out"]) == (1, 1)
    rows = [(row[0].split("/")[0], row[4]) for row in model["held_out"][1:]] + [("cells", "")]
    recalls = [np.mean([a == name for c, a in rows if c == name]) for name in model["classes"]]
    assert abs(then["balanced_accuracy"] - np.mean(recalls)) < 1e-9
    assert "changed" in [warning["kind"] for warning in verdict["warnings"]]
    program("fragtrain", "report", "mended.workbench/models/2/weights.safetensors", "-o", "r.html")
    assert "1 label was changed and 1 image was left out" in Path("r.html").read_text()


def check_reviews():
    """A review follows its renamed class, keeps its scale, and makes a later label untested."""
    names = synth("reviewed", 8)
    with workbench("reviewed") as bench:
        bench.ask("/v1/settings", {"encoder": "../encoder"})
        for name in names[1:]:
            label(bench, name, name.split("/")[0])
        bench.train()
        bench.ask("/v1/task", {"do": "classify", "model": 1, "folder": ".", "pixel_size": 2})
        bench.wait_for_task()
        review = {"reviews": [{"image": names[0], "class": "cells"}]}
        bench.ask("/v1/results/1/reviews", review)
        bench.ask("/v1/classes", {"of": "images", "from": "cells", "to": "foam"})
        assert bench.request("POST", "/v1/results/1/reviews", review)[0] == 400
        (row,) = csv.DictReader(Path("reviewed.workbench/reviewed.csv").read_text().splitlines())
        assert (row["class"], float(row["pixel_size"])) == ("foam", 2)
        label(bench, names[0], "foam")
        model = bench.train()
        bench.ask("/v1/settings", {"own": "images", "recipe": {"pixel_size": 3}})
        bench.ask("/v1/task", {"do": "classify", "model": 2, "folder": ".", "pixel_size": 3})
        bench.wait_for_task()
        label(bench, names[0], None)
        bench.ask("/v1/results/2/reviews", {"reviews": [{"image": names[0], "class": "foam"}]})
        (row,) = csv.DictReader(Path("reviewed.workbench/reviewed.csv").read_text().splitlines())
        assert row["pixel_size"] == "", "it follows the project's scale"
        bench.ask("/v1/labels", {"labels": [{"image": name, "class": None} for name in names]})
        removal = {"of": "images", "from": "foam", "to": ""}
        assert b"reviewed predictions" in bench.request("POST", "/v1/classes", removal)[1]
    assert model["classes"] == ["fibres", "foam", "network"]
    assert {row[0] for row in model["held_out"][1:]} == set(names[1:])


def check_merged_classes_and_replaced_files():
    """A withdrawal reads the time of a model's file, so a renaming must keep that."""
    names = synth("merged", 4)
    weights = Path("merged.workbench/models/1/weights.safetensors")
    with workbench("merged") as bench:
        bench.ask("/v1/settings", {"encoder": "../encoder"})
        for name in names[1:]:
            label(bench, name, name.split("/")[0])
        bench.train()
        trained = weights.stat().st_mtime_ns
        bench.ask("/v1/task", {"do": "classify", "model": 1, "folder": "."})
        bench.wait_for_task()
        bench.ask("/v1/results/1/reviews", {"reviews": [{"image": names[0], "class": "cells"}]})
        for old, new in ("cells", "foam"), ("fibres", "foam"):
            bench.ask("/v1/classes", {"of": "images", "from": old, "to": new})
        assert weights.stat().st_mtime_ns == trained and b"foam" in weights.read_bytes()
        table = bench.request("GET", bench.ask("/v1/project")["files"] + "classes.csv?result=1")[1]
        rows = list(csv.DictReader(table.decode().splitlines()))
        assert {row[key] for row in rows for key in ("class", "final_class")} == {"foam", "network"}
        assert names[0] in bench.ask("/v1/results/1/reviews")
        Image.new("L", (160, 128)).save(f"merged/{names[0]}")
        assert names[0] not in bench.ask("/v1/results/1/reviews")


def check_renamed_class_of_folders():
    """A class is never split in two: the old name stays everywhere, or nowhere."""
    names = synth("named", 4)
    renaming = {"of": "images", "from": "cells", "to": "foam"}
    with workbench("named") as bench:
        bench.ask("/v1/settings", {"encoder": "../encoder"})
        bench.train()
        bench.ask("/v1/task", {"do": "classify", "model": 1, "folder": "."})
        bench.wait_for_task()
        bench.ask("/v1/results/1/reviews", {"reviews": [{"image": names[-1], "class": "cells"}]})
        bench.ask("/v1/classes", {"of": "images", "to": "cells"})
        status, answer = bench.request("POST", "/v1/classes", renaming)[:2]
        assert status == 409 and "rename it there" in str(answer), answer
        label(bench, names[0], "cells")
        bench.ask("/v1/classes", renaming)
        table = bench.request("GET", bench.ask("/v1/project")["files"] + "classes.csv?result=1")[1]
        rows = list(csv.DictReader(table.decode().splitlines()))
        classes = {row[key] for row in rows for key in ("class", "final_class")}
        assert "foam" in classes and "cells" not in classes, classes


def check_resumed_result():
    """The lock of tasks holds the command, so the stop cannot come too late."""
    asked = {"do": "classify", "model": 1, "folder": "cells", "tile": 64}
    with workbench("mended") as bench:
        for wrong in ({"reading": {"output": "x"}}, {"regions": {"../a": [[[0, 0]] * 3]}}):
            assert bench.request("POST", "/v1/task", asked | wrong)[0] == 400
        with open("mended.workbench/task.lock", "wb") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            bench.ask("/v1/task", asked)
            bench.ask("/v1/task/stop", {})
            resume = {"do": "classify", "resume": bench.wait_for_task("stopped")["number"]}
        kept = Path("mended.workbench/results/1/classes.partial")
        kept.mkdir()
        bench.ask("/v1/task", resume)
        task = bench.wait_for_task()
        assert "--tile=64" in task["command"] and kept.name in task["output"] and not kept.exists()
        assert bench.request("POST", "/v1/task", resume)[0] == 404
        assert bench.request("POST", "/v1/results/1/reviews", {"reviews": []})[0] == 409


def check_bad_models():
    whole = Path("mended.workbench/models/1/weights.safetensors").read_bytes()
    header = json.dumps({"w": {"dtype": "F32", "shape": [1], "data_offsets": [0, 4]}}).encode()
    files = {
        "cut.safetensors": whole[:-100],
        "foreign.safetensors": len(header).to_bytes(8, "little") + header + bytes(4),
        "exported.pt": b"PK\3\4" + bytes(100),
    }
    with workbench("mended") as bench:
        for name, content in files.items():
            upload = bench.ask("/v1/uploads", {})["upload"]
            bench.request("PUT", f"/v1/uploads/{upload}?name={name}", content)
            bench.ask("/v1/task", {"do": "open", "upload": upload})
            assert name in bench.wait_for_task("failed")["problem"]
        assert len(bench.ask("/v1/project")["models"]) == 2


def check_patients():
    for number, name in enumerate(synth("patients", 12)):
        folder = Path("patients", name).parent / f"p{number // 3}"
        folder.mkdir(exist_ok=True)
        Path("patients", name).rename(folder / f"{number}.png")
    with workbench("patients") as bench:
        recipe = {"group": "/(p[0-9]+)/"}
        bench.ask("/v1/settings", {"encoder": "../encoder", "per": "group", "recipe": recipe})
        assert bench.train()["verdict"]["items"] == 12
        bench.ask("/v1/task", {"do": "classify", "model": 1, "folder": "."})
        bench.wait_for_task()
        assert bench.ask("/v1/project")["results"][0]["images"] == 12
        assert bench.request("POST", "/v1/task", {"do": "train", "grid": True})[0] == 409


def check_grid():
    """The invitation is in no file of the work folder."""
    synth("sent", 6, seed=9)  # the features of others are kept
    with StandingGrid() as grid, workbench("sent") as bench:
        grid.open()
        grid.enter_context(grid.worker("desk"))
        invitation = json.loads(Path("anna.json").read_text())
        assert bench.request("POST", "/v1/invitation", {"invitation": {}})[0] == 400
        assert bench.ask("/v1/invitation", {"invitation": invitation})["grid"]
        bench.ask("/v1/settings", {"encoder": "../encoder"})
        bench.ask("/v1/task", {"do": "train", "grid": True})
        assert "leave this machine" in bench.wait_for_task()["output"]
    files = filter(Path.is_file, Path("sent.workbench").rglob("*"))
    assert not any(invitation["token"].encode() in file.read_bytes() for file in files)


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    os.environ["XDG_CACHE_HOME"] = f"{work}/cache"
    samples.encoder()
    check_kill_of_two_pages()
    check_undo_keeps_later_strokes()
    check_renamed_images()
    check_renamed_table_of_0_3_0()
    check_first_labels()
    check_reviews()
    check_merged_classes_and_replaced_files()
    check_renamed_class_of_folders()
    check_resumed_result()
    check_bad_models()
    check_patients()
    check_grid()
