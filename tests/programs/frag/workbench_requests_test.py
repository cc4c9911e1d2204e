# SPDX-License-Identifier: Apache-2.0
"""The requests of frag workbench, without a browser: limits, strangers, tables and slides."""

import json
import os
import shutil
import tempfile
import time
from pathlib import Path
from urllib.parse import urlencode

import cv2
import numpy as np
import samples
from workbench_page import contents_of, workbench, write_slide

from programs import program


def check_strangers(bench):
    """Only the page that has the token or the key can read files, and none of another site."""
    files = bench.ask("/v1/project")["files"]
    thumbnail = "thumbnail.jpg?image=cells/a.png"
    for status, path, headers in [
        (401, "/v1/project", {"Authorization": ""}),
        (403, "/v1/project", {"Origin": "http://other.example"}),
        (421, "/v1/project", {"Host": "other.example"}),
        (200, files + thumbnail, {"Authorization": ""}),
        (403, files + thumbnail, {"Origin": "http://other.example"}),
        (404, "/files/guess/" + thumbnail, {}),
        (404, "/results/guess/gels.html", {}),
        (404, "/v1/folder?path=..", {}),
        (400, files + "thumbnail.jpg?image=../others/a.png", {}),
        (400, files + "thumbnail.jpg?image=a.png&folder=/", {}),
        (404, files + "work/settings.json", {}),
    ]:
        assert bench.request("GET", path, **headers)[0] == status, (path, headers)
    assert not Path("images.workbench").exists()
    for status, path, body in [
        (400, "/v1/task", {"do": "rm"}),
        (404, "/v1/task", {"do": "classify", "model": 1, "folder": "."}),
        (400, "/v1/settings", {"folder": ".."}),
        (400, "/v1/settings", {"recipe": {"tile": 1}}),
        (400, "/v1/settings", []),
        (400, "/v1/corrections", {"image": "cells/a.png", "class": "../b"}),
        (400, "/v1/runs", {"do": "check", "name": "../gels"}),
        (400, "/v1/runs", {"do": "rm", "name": "gels"}),
    ]:
        assert bench.request("POST", path, body)[0] == status, (path, body)
    assert bench.request("POST", "/v1/task", {"do": "train"}, Origin=bench.url)[0] == 415


def check_uploads(bench):
    number = bench.ask("/v1/uploads", {})["upload"]

    def put(name, body=b"bytes", **headers):
        path = f"/v1/uploads/{number}?{urlencode({'name': name})}"
        return bench.request("PUT", path, body, **headers)[0]

    for name in "../a.png", "a/../../b.png", "/a.png", ".a.png", "", "a\0.png", "a\x1b.png":
        assert put(name) == 400, name
    assert put("large.tif", b"", Content_Length=str(2**31 + 1)) == 413
    assert put("a.png", Origin="http://other.example") == 403
    assert [put("=1+1/<b>.png"), put("=1+1/<b>.png")] == [200, 409]
    uploads = Path("images.workbench/uploads")
    assert list(contents_of(uploads)) == [uploads / "1/=1+1/<b>.png"]


def check_work_folder():
    for work, words in ("images/out", "would count as a class"), ("encoder", "has other files"):
        assert words in program("frag", "workbench", "images", "--work", work, status=2)
    with workbench("images") as second:
        status, answer = second.request("POST", "/v1/task", {"do": "train"})
        assert status == 409 and b"another workbench" in answer


def held_out(model):
    return {row[0]: (row[1], row[3]) for row in model["held_out"][1:]}


def check_corrected_table(bench):
    """Groups, boxes and other columns of the user's table survive a correction."""
    names = sorted(str(file.relative_to("images")) for file in Path("images").glob("*/*.png"))
    rows = [f"{name},={name[0]},p{i // 2},{i % 2},0,0,128,96\n" for i, name in enumerate(names)]
    Path("images/cohort.csv").write_text("file,Grade,patient,class,x,y,w,h\n" + "".join(rows))
    before = contents_of("images")
    labels = {"from": "csv", "file": "cohort.csv", "columns": {"class": "Grade"}}
    bench.ask("/v1/settings", {"recipe": {"labels": labels}, "encoder": "../encoder"})
    first = bench.train()
    one, other = (f"{name}#0,0,128,96" for name in names[:2])
    bench.ask("/v1/corrections", {"image": one, "class": "=f"})
    bench.ask("/v1/corrections", {"image": other, "class": ""})
    expected = held_out(first) | {one: (held_out(first)[one][0], "=f")}
    del expected[other]
    second = bench.train()
    assert held_out(second) == expected
    assert second["map"][0][5:] == ["class (table)"] and first["map"][0][5:] == ["class"]
    assert "'=f" in Path("images.workbench/corrections.csv").read_text()
    assert contents_of("images") == before
    bench.ask("/v1/corrections", {"image": one, "class": "1.0"})
    bench.ask("/v1/corrections", {"image": other, "class": "NA"})
    assert bench.train()["classes"] == ["1.0", "=c", "=f", "=n", "NA"]


def check_constant_column_and_na(bench):
    """Choices on the page neither make a constant column the group, nor missing cells a class."""
    names = sorted(str(file.relative_to("images")) for file in Path("images").glob("*/*.png"))
    cells = ["'NA"] * 6 + ["NA"] * 2 + ["f"] * 8 + ["n"] * 8
    rows = [f"{name},{cells[i]},S,{'train' if i % 2 else 'test'}\n" for i, name in enumerate(names)]
    Path("images/constant.csv").write_text("path,class,sample,split\n" + "".join(rows))
    recipe = {"labels": {"from": "csv", "file": "constant.csv"}}
    bench.ask("/v1/settings", {"recipe": recipe, "ignored": ["n"], "encoder": "../encoder"})
    assert [row["group"] for row in bench.ask("/v1/images")["images"]] == [""] * 22
    expected = {name: (name, "NA") for name in names[:6]} | {one: (one, "f") for one in names[8:16]}
    learned = {name: row for name, row in expected.items() if names.index(name) % 2}
    assert held_out(bench.train()) == learned


def check_other_labels(bench):
    """Corrections of one column do not hold for folders, and keep groups that have two origins."""
    names = sorted(str(file.relative_to("images")) for file in Path("images").glob("*/*.png"))
    rows = [f"{name},{name[0]},{'first' if i in (1, 2) else ''}\n" for i, name in enumerate(names)]
    Path("images/partly.csv").write_text("path,class,group\n" + "".join(rows))
    recipe = {"labels": {"from": "csv", "file": "partly.csv"}, "group": r"(\w\.png)"}
    bench.ask("/v1/settings", {"recipe": recipe, "encoder": "../encoder"})
    listing = bench.ask("/v1/images")
    assert listing["corrections"] == {}
    assert "constant.csv gives the images a split" in str(listing["notes"])
    assert bench.request("POST", "/v1/task", {"do": "train"})[0] == 400
    going_on = listing["question"]["answers"][-1]
    assert going_on["recipe"] == {"split": "train"}, going_on
    bench.ask("/v1/settings", {"recipe": recipe | going_on["recipe"], "encoder": "../encoder"})
    bench.ask("/v1/corrections", {"image": names[3], "class": "f"})
    groups = {row["name"]: row["group"] for row in listing["images"]}
    assert {name: one[0] for name, one in held_out(bench.train()).items()} == groups
    bench.ask("/v1/settings", {"recipe": {"group": r"(\d)\."}})
    assert [row["name"] for row in bench.ask("/v1/images")["images"] if row["group"] is None] == [
        "cells/a.png"
    ]


def check_failure(bench):
    for table in Path("images").glob("*.csv"):  # unused ones would raise a question
        table.unlink()
    bench.ask("/v1/settings", {"encoder": "./absent"})
    bench.ask("/v1/task", {"do": "train"})
    assert "absent" in bench.wait_for_task("failed")["problem"]
    assert [one["number"] for one in bench.ask("/v1/project")["models"]] == [1, 2, 3, 4, 5]


def check_steps(bench):
    """The steps of /v1/runs write into the shown folder."""
    for step in (
        {"do": "cut", "images": ".", "recipe": 'tile = 64\nangles = "0"'},
        {"do": "check"},
        {"do": "report"},
    ):
        run = bench.ask("/v1/runs", {"name": "gels", **step})
        while run["status"] is None:
            time.sleep(0.05)
            run = bench.ask(f"/v1/runs/{run['run']}")
        assert run["status"] == 0, run
    assert bench.request("GET", bench.ask("/v1/folder")["results"] + "gels.html")[0] == 200


def bytes_read(bench):
    return int(Path(f"/proc/{bench.process.pid}/io").read_text().split()[1])


def check_slides():
    """Each zoom reads its own level, and only what is seen. Without a pyramid, zooming out ends."""
    write_slide("slides/a/pyramid.tif", 60000, 40000, 4)
    write_slide("slides/a/flat.tif", 60000, 40000, 1)
    with workbench("slides") as bench:
        files = bench.ask("/v1/project")["files"]

        def image(kind, name, **query):
            status, jpeg = bench.request(
                "GET", f"{files}{kind}.jpg?image=a/{name}&{urlencode(query)}"
            )
            return (
                cv2.imdecode(np.frombuffer(jpeg, np.uint8), cv2.IMREAD_COLOR)
                if status == 200
                else status
            )

        about = bench.ask(f"{files}image?image=a/pyramid.tif")
        assert (about["width"], about["most_halvings"], about["micrometres_per_pixel"]) == (
            60000,
            7,
            0.25,
        )
        before = bytes_read(bench)
        for halvings in range(8):
            tile = image("tile", "pyramid.tif", halvings=halvings, column=0, row=0)
            assert abs(tile[..., 2].mean() - (250 - 50 * (halvings // 2))) < 3, halvings
        assert tile.shape[:2] == (313, 469)
        assert bytes_read(bench) - before < os.path.getsize("slides/a/pyramid.tif") / 20
        assert image("tile", "pyramid.tif", halvings=0, column=117, row=78).shape[:2] == (64, 96)
        assert image("tile", "pyramid.tif", halvings=0, column=118, row=0) == 404
        assert bench.ask(f"{files}image?image=a/flat.tif")["most_halvings"] == 2
        assert image("tile", "flat.tif", halvings=3, column=0, row=0) == 404
        assert image("thumbnail", "flat.tif").shape[:2] == (256, 256)
        assert bench.ask(f"{files}fragments?image=a/flat.tif")["tiles"] is None
        near = bench.ask(f"{files}fragments?image=a/flat.tif&view=0,0,10,10")["tiles"]
        assert near[0] == [[0, 0], [256, 0], [256, 256], [0, 256]], json.dumps(near)


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    samples.encoder()
    program("frag", "synth", "images", "--size", "160x128", "--per-class", 8)
    shutil.move(min(Path("images/cells").iterdir()), "images/cells/a.png")
    with workbench("images") as running:
        check_strangers(running)
        check_uploads(running)
        check_work_folder()
        check_corrected_table(running)
        check_constant_column_and_na(running)
        check_other_labels(running)
        check_failure(running)
        check_steps(running)
    check_slides()
