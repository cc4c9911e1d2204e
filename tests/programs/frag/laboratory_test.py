# SPDX-License-Identifier: Apache-2.0
"""The requests of frag laboratory, over TLS and without a browser.

laboratory_test.py walls     strangers, revoked people and other members; ways out of a project
laboratory_test.py keeping   uploads, quotas, the queue, kills, withdrawals and the grid
"""

import csv
import http.client
import json
import os
import re
import sys
import tempfile
import time
from pathlib import Path

import numpy as np
import samples
from served_laboratory import CHUNK, Laboratory
from services import until
from standing_grid import StandingGrid, jobs
from workbench_page import contents_of

from programs import program

SOURCE = Path(os.environ["FRAG_SOURCE_DIR"], "server")
SECRET = "only-for-anna"


def synth(folder, per_class, seed=1):
    program("frag", "synth", folder, "--size", "160x128", "--per-class", per_class, "--seed", seed)
    return sorted(str(file.relative_to(folder)) for file in Path(folder).glob("*/*.png"))


def every_route(image):
    """Read from the source, so that a new route cannot escape this test."""
    sources = [*SOURCE.glob("workbench/**/*.cc"), *SOURCE.glob("laboratory/**/*.cc")]
    source = "".join(file.read_text() for file in sources)
    routes = set(
        re.findall(r'add\("(GET|POST|PUT|DELETE)", "(/(?:v1|inner|results)/[^"]*)"', source)
    )
    for path in re.findall(r'path == "(/v1/[^"]*)"', source):
        routes |= {("GET", path), ("POST", path)}
    query = f"?image={image}&model=1&result=1&export=1&halvings=0&column=0&row=0&name=new.png"
    files = re.findall(
        r'add(?:_of_image)?\("([a-z][^"]*)"', (SOURCE / "workbench/view_routes.cc").read_text()
    )
    routes |= {("GET", f"/files/own/{path}") for path in files} | {("DELETE", "/")}
    assert len(routes) > 55, routes
    for method, path in sorted(routes):
        yield (
            method,
            re.sub(r"\{\w+\}", "1", path).replace("{path...}", "models/1/report.html") + query,
        )


def check_outsiders(lab, anna, image):
    ben, gone = lab.invite("ben"), lab.invite("gone")
    ben.new_project("Another")
    anna.ask("/v1/sharing", {"add": "gone"})
    cookie_of_gone = gone.cookie()
    thumbnail = f"/files/own/thumbnail.jpg?image={image}"
    assert anna.request("GET", thumbnail, Authorization="", Cookie=cookie_of_gone)[0] == 200
    lab.command("revoke", "gone")
    outsiders = {
        "a stranger": (401, {"Authorization": ""}),
        "a guess": (401, {"Authorization": f"Bearer {'0' * len(ben.token)}"}),
        "a revoked link": (401, {"Authorization": f"Bearer {gone.token}"}),
        "its cookie": (401, {"Authorization": "", "Cookie": cookie_of_gone}),
        "another's member": (404, {"Authorization": f"Bearer {ben.token}"}),
        "their cookie": (None, {"Authorization": "", "Cookie": ben.cookie()}),
    }
    body = {"do": "train", "add": "ben", "name": "taken", "files": [image], "folder": "."}
    before = contents_of(anna.folder().parent)
    for method, path in every_route(image):
        for who, (expected, headers) in outsiders.items():
            sent = body if method in ("POST", "PUT") else None
            status, answer = anna.request(method, path, sent, **headers)
            assert status == (expected or (404 if "/files/" in path else 401)), (who, method, path)
            assert SECRET.encode() not in answer and b"cells" not in answer
        if not path.startswith("/files/"):  # a member's cookie only reads files
            assert anna.request(method, path, Authorization="", Cookie=anna.cookie())[0] == 401
    assert contents_of(anna.folder().parent) == before
    assert [one["name"] for one in ben.ask("/v1/laboratory")["projects"]] == ["Another"]
    assert gone.request("POST", "/v1/projects", {"name": "new"})[0] == 401
    return ben


def check_options(ben, outside):
    for status, method, path, body in [
        (404, "POST", "/v1/runs", {"do": "check", "name": "gels"}),
        (404, "GET", "/v1/folder", None),
        (404, "GET", "/v1/picture.jpg?image=a.png", None),
        (404, "POST", "/inner/links", {"folder": str(outside)}),
        (404, "POST", "/v1/%2e%2e/inner/links", {"folder": str(outside)}),
        (404, "POST", "/v1/offers", {"folder": "offered/../images"}),
        (404, "POST", "/v1/offers", {"folder": "offered/folder"}),
        (404, "POST", "/v1/offers", {"folder": str(outside)}),
        (403, "POST", "/v1/invitation", {"invitation": {"address": "127.0.0.1:1"}}),
        (403, "POST", "/v1/settings", {"encoder": str(outside)}),
        (403, "POST", "/v1/settings", {"encoder": "other/name"}),
        (409, "POST", "/v1/sharing", {"grid": True}),
        (400, "POST", "/v1/settings", {"folder": ".."}),
        (400, "POST", "/v1/task", {"do": "classify", "model": 1, "folder": str(outside)}),
        (400, "PUT", "/v1/images?name=../work/settings.json", b"{}"),
        (400, "GET", f"/files/own/thumbnail.jpg?image={outside}/a.png", None),
        (400, "GET", f"/files/own/thumbnail.jpg?folder={outside}&image=a.png", None),
        (404, "GET", "/files/own/work/../../start.json", None),
    ]:
        assert ben.request(method, path, body)[0] == status, (path, body)


def check_ways_out(lab, ben, anna, image):
    """Each leads to an image or a table of another project, or to the laboratory's key."""
    ben = ben.new_project("Curious")
    theirs = anna.folder() / "images"
    Path("offered/link.png").symlink_to(theirs / image)
    Path("offered/folder").symlink_to(theirs)
    assert ben.ask("/v1/offers", {"folder": "offered"})["passed"] == 2
    ben.train()
    check_options(ben, theirs)

    # The operator's folder changes after it was added.
    swapped = min(Path("offered").glob("cells/*.png"))
    swapped.unlink()
    swapped.symlink_to(theirs / image)
    assert ben.request("GET", f"/files/own/thumbnail.jpg?image={swapped}")[0] >= 400
    upward = os.path.relpath(theirs, ben.folder() / "images")
    ben.put("rows.csv", f"path,class\n{theirs}/{image},a\n{upward}/{image},b\n".encode())
    for labels in (
        {"from": "csv", "file": "rows.csv"},
        {"from": "csv", "file": f"{theirs}/secret.csv"},
        {"from": "csv", "file": f"{upward}/secret.csv"},
        {"from": "csv", "file": str(Path("lab/key").absolute())},
        {"from": "mask", "mask": f"{upward}/{image}", "values": {"a": 0}},
        {"from": "geojson", "annotations": "{stem:.+=.}{stem:.+=.}/work/settings.json"},
    ):
        said = ben.request("POST", "/v1/settings", {"recipe": {"labels": labels}})[1]
        if b'"detail"' not in said:
            said += ben.request("GET", "/v1/images")[1]
            if ben.request("POST", "/v1/task", {"do": "train"})[0] == 200:
                said += json.dumps(ben.wait_for_task("failed")).encode()
        assert SECRET.encode() not in said and Path("lab/key").read_bytes() not in said

    upload = ben.ask("/v1/uploads", {})["upload"]
    weights = ben.request("GET", "/files/own/model.safetensors?model=1")[1]
    for name, content in ("sent.safetensors", weights), ("module.pt", b"a program"):
        ben.request("PUT", f"/v1/uploads/{upload}?name={name}", content)
    status, answer = ben.request(
        "POST", "/v1/task", {"do": "open", "upload": upload, "trust": True}
    )
    assert status == 403 and b"TorchScript" in answer, answer
    assert "already runs" in lab.command("--address", "127.0.0.1:1", status=7)


def walls():
    image = synth("images", 6)[0]
    synth("offered", 6, seed=2)
    with Laboratory() as lab:
        lab.open("--encoder encoder --offer offered")
        anna = lab.invite("anna").new_project(SECRET)
        anna.add("images")
        anna.train()
        anna.ask("/v1/task", {"do": "classify", "model": 1, "folder": "."})
        anna.wait_for_task()
        anna.put("secret.csv", f"path,class\n{SECRET}.png,{SECRET}\n".encode())
        check_ways_out(lab, check_outsiders(lab, anna, image), anna, image)
        assert "--renew" in lab.command("invite", "anna", status=7)
        renewed = lab.invite("anna", "--renew").within(anna.project)
        assert [one.request("GET", "/v1/project")[0] for one in (anna, renewed)] == [401, 200]
        listed = json.loads(lab.command("list", "--json"))
        assert sorted(one["name"] for one in listed["people"]) == ["anna", "ben"]


def stored(answer):
    assert answer[0] == 200, answer
    return json.loads(answer[1])["stored"]


def check_uploads(lab, person):
    own = person.new_project("Uploads")
    content = np.random.default_rng(1).bytes(2 * CHUNK + 5)
    assert stored(own.put("a/large.tif", content, 0, CHUNK)) == CHUNK
    lab.kill_and_start()
    assert own.ask("/v1/files")["files"] == []
    assert stored(own.put("a/large.tif", content, 0, 0)) == CHUNK
    assert stored(own.put("a/large.tif", content, CHUNK, 2 * CHUNK)) == 2 * CHUNK
    assert stored(own.put("a/large.tif", content, 2 * CHUNK)) == len(content)
    assert (own.folder() / "images/a/large.tif").read_bytes() == content
    assert stored(own.put("a/large.tif", content, 0, 0)) == len(content)
    assert own.put("a/large.tif", b"another")[0] == 409
    assert stored(own.put("late.png", b"whole", 0, 2)) == 2
    (partial,) = own.folder().glob("work/partial/*")
    partial.write_bytes(b"whole")  # as if a kill had come just before its renaming
    assert (
        stored(own.put("late.png", b"whole", 2)) == 5
        and "late.png" in own.ask("/v1/files")["files"]
    )
    record = own.folder().parent / "project.json"
    record.write_text(json.dumps(json.loads(record.read_text()) | {"quota": len(content)}))
    status, answer = own.put("more.png", b"more")
    assert status == 507 and b"ask the operator" in answer
    assert own.request("DELETE", "/")[0] == 200
    assert own.request("GET", "/v1/project")[0] == 404 and not list(Path("lab").rglob("large.tif"))


def check_queue(lab, anna, ben, names):
    """Two tasks outlive a kill, and never run at once."""
    first, second = anna.new_project("First"), ben.new_project("Second")
    for project in first, second:
        project.add("images")
    first.ask("/v1/sharing", {"add": "ben"})
    first.ask("/v1/corrections", {"image": names[0], "class": "network"})
    ben.within(first.project).ask("/v1/corrections", {"image": names[1], "class": ""})
    first.ask("/v1/settings", {"from_scratch": True, "minutes": 1000})
    for project in first, second:
        project.ask("/v1/task", {"do": "train"})
    expected = [("anna", False, "First"), ("ben", True, None)]

    def queue():
        return [(one["by"], one["waiting"], one.get("name")) for one in first.ask("/v1/queue")]

    until(lambda: queue() == expected, "the queue")
    lab.kill_and_start()
    until(lambda: queue() == expected, "the same queue")
    assert first.ask("/v1/task")["task"]["resumed"]
    first.ask("/v1/task/stop", {})
    first.wait_for_task("stopped")
    second.wait_for_task()
    rows = csv.DictReader(
        first.request("GET", "/files/own/work/corrections.csv")[1].decode().split("\n")
    )
    assert {row["path"]: row["labelled_by"] for row in rows} == {names[0]: "anna", names[1]: "ben"}
    return second


def check_reviews(own):
    """A reviewed prediction is learned from, and is no part of the test."""
    before = own.ask("/v1/models/1")["verdict"]["items"]
    upload = own.ask("/v1/uploads", {})["upload"]
    for number, name in enumerate(synth("new", 1, seed=7)):
        own.request(
            "PUT", f"/v1/uploads/{upload}?name={number}.png", Path("new", name).read_bytes()
        )
    own.ask("/v1/task", {"do": "classify", "model": 1, "upload": upload})
    own.wait_for_task()
    reviews = [{"image": "0.png", "class": "cells"}, {"image": "1.png", "class": "fibres"}]
    assert own.ask("/v1/results/1/reviews", {"reviews": reviews})["0.png"]["by"] == "ben"
    wrong = {"reviews": [{"image": "2.png", "class": "unknown"}]}
    assert own.request("POST", "/v1/results/1/reviews", wrong)[0] == 400
    verdict = own.train()["verdict"]
    assert (verdict["items"], verdict["label_origins"]["reviewed"]) == (before, 2), verdict


def check_withdrawal(own, names):
    content = Path("images", names[0]).read_bytes()
    own.put("cells/copy.png", content)
    for model in own.folder().glob("work/models/*/made.json"):
        until(lambda file=model: time.time() > file.stat().st_mtime + 1, "a later second")
    own.ask("/v1/removal", {"files": [names[0], "cells/copy.png"]})
    for name in names[0], "cells/copy.png":
        own.put(name, content)
    abandoned = own.folder() / "home/cache/libfrag/private/0/copy.frag"  # as a kill leaves it
    abandoned.mkdir(parents=True)
    (abandoned / "00000.tar").write_bytes(content)
    deleted = own.ask("/v1/withdrawal", {"files": names[:1]})
    unreached = {"originals": 0, "imported": 0, "unread": 0, "left_on": [], "backups": []}
    both = sorted([names[0], "cells/copy.png"])
    assert deleted.pop("names") == {"files": both, "removed": both, "tables": []}
    assert deleted == {"files": 2, "models": 2, "results": 0} | unreached
    for file in filter(Path.is_file, own.folder().rglob("*")):
        assert content not in file.read_bytes(), file
    assert not any(map(Path.is_file, (own.folder() / "home/cache/libfrag").rglob("*")))
    assert own.put("other name.png", content)[0] == 410
    classified = (own.folder() / "work/uploads/1/0.png").read_bytes()
    own.ask("/v1/removal", {"uploads": ["1/0.png"]})
    own.put("returned.png", classified)
    assert own.ask("/v1/withdrawal", {"files": ["returned.png"]})["results"] == 1
    assert own.ask("/v1/withdrawal", {"uploads": ["1/2.png"]})["files"] == 1
    assert json.loads((own.folder() / "work/removed.json").read_text()) == {}
    model = own.train()
    assert {row[0] for row in model["map"][1:]} == {
        *names[1:],
        "reviewed predictions/uploads/1/1.png",
    }


def check_equal_masks(own, names):
    """Those of other patients stay."""
    for number in 0, 1:
        own.put(f"p{number}.png", Path("images", names[number]).read_bytes())
        own.put(f"p{number}_mask.png", Path("images", names[2]).read_bytes())
    labels = {"from": "mask", "mask": "{stem}_mask.png", "values": {"other": 0}}
    own.ask("/v1/settings", {"recipe": {"labels": labels}})
    own.ask("/v1/withdrawal", {"files": ["p0.png", "p0_mask.png"]})
    assert own.ask("/v1/files")["files"] == ["p1.png", "p1_mask.png"]


def check_waiting_strokes(own, names):
    """Strokes on a file that was replaced outlast the withdrawal of another."""
    contents = [Path("images", name).read_bytes() for name in names[:3]]
    own.ask("/v1/classes", {"of": "pixels", "to": "dot"})
    for image, content in zip(("leaves.png", "stays.png"), contents, strict=False):
        own.put(image, content)
        own.ask("/v1/strokes", {"image": image, "class": "dot", "radius": 3, "points": [[9, 9]]})
    own.ask("/v1/removal", {"files": ["stays.png"]})
    own.put("stays.png", contents[2])
    assert own.ask("/v1/labels")["paint"]["painted"] == ["leaves.png"]
    own.ask("/v1/withdrawal", {"files": ["leaves.png"]})
    own.put("back.png", contents[1])
    assert own.ask("/v1/labels")["paint"]["painted"] == ["back.png"]
    assert "leaves" not in (own.folder() / "work/strokes.csv").read_text()


def check_grid(grid, own):
    own.add("images")
    assert own.request("POST", "/v1/task", {"do": "train", "grid": True})[0] == 409
    assert own.ask("/v1/sharing", {"grid": True})["grid_agreed_by"] == "anna"
    with grid.worker("slow", "--priority normal --throttle 0.01") as slow:
        own.ask("/v1/task", {"do": "train", "grid": True})
        until(jobs, "the job")
        slow.kill()
    assert list(Path("grid").rglob("00000.tar"))
    assert own.ask("/v1/sharing", {"grid": False})["grid_agreed_by"] == ""
    assert not list(Path("grid").rglob("00000.tar"))
    own.wait_for_task("failed")
    own.ask("/v1/sharing", {"grid": True})
    with grid.worker("desk"):
        own.ask("/v1/task", {"do": "train", "grid": True})
        assert "leave this machine" in own.wait_for_task()["output"]
    line = http.client.HTTPConnection(
        re.search(r"http://(127\S+\d)", grid.aggregator.log.read_text())[1]
    )
    line.request("GET", "/v1/jobs", headers={"Authorization": f"Bearer {own.token}"})
    assert line.getresponse().status == 401
    invitation = json.loads(Path("anna.json").read_text())
    assert (
        own.request("GET", "/v1/project", Authorization=f"Bearer {invitation['token']}")[0] == 401
    )


def keeping():
    names = synth("images", 6)
    with StandingGrid() as grid, Laboratory() as lab:
        grid.open()
        lab.open("--encoder encoder --grid anna.json")
        anna, ben = lab.invite("anna"), lab.invite("ben")
        check_uploads(lab, anna)
        trained = check_queue(lab, anna, ben, names)
        check_reviews(trained)
        check_withdrawal(trained, names)
        check_equal_masks(anna.new_project("Masks"), names)
        check_waiting_strokes(anna.new_project("Strokes"), names)
        check_grid(grid, anna.new_project("On the grid"))


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    samples.encoder()
    {"walls": walls, "keeping": keeping}[sys.argv[1]]()
