# SPDX-License-Identifier: Apache-2.0
"""Uses classifiers of pixels, sort, paint and the workbench's labels, on the files of 0.4.0."""

import json
import shutil
import subprocess
import time
from pathlib import Path

from observer import call_of, unmarked
from phases import write_phases

from programs import BIN

ARCHIVE = Path(__file__).resolve().parent.parent / "0.4.0/stored.tar.xz"
ENCODER = "--from kit/encoder --precision full --threads 1"
VALUES = "--values ferrite=0,pearlite=3,pore=7"
STROKES = "../bench.workbench/strokes/{dir}/{name}.png"
TESTED = "DATASET=kit/images/new --threads 1"


def unpack(_):
    shutil.unpack_archive(ARCHIVE, "kit")


def auto(seen):
    rows = [
        f"{path.parent.name}/{path.name},{path.parent.name},{path.parent.name},chosen\n"
        for path in sorted(Path("kit/images/gels").glob("*/*.png"))
    ]
    rows[0] = "coarse/0.png,coarse,fine,chosen\n"
    Path("history.csv").write_text("path,class,first,how\n" + "".join(rows))
    line = "fragtrain auto IMAGES=kit/images/gels --from kit/encoder --threads 1 --force"
    seen.choices(
        f"{line} -o fair --independent --history history.csv --target-accuracy 0.8 --json",
        {"--frequencies": "equal natural", "--depths": "usual 1,3", "--precision": "full int8"},
    )
    shutil.make_archive("gels", "zip", "kit/images/gels")
    line = f"fragtrain auto IMAGES=gels.zip {ENCODER} -o unpacked --depths none --independent"
    seen.form("images in an archive", line)
    line = f"fragtrain auto IMAGES=surveyed {ENCODER} -o two-splits --independent"
    seen.form("--only-split with commas", f"{line} --only-split train,test")
    line = f"fragtrain auto IMAGES=kit/images/steel {ENCODER} {VALUES} -o tiles --independent"
    if seen.run(f"{line} --per fragment --tile 16 --angles 0"):
        seen.add("choice fragtrain auto --per fragment")


def encoders(seen):
    start = "DATASET=kit/gels.frag --from kit/encoder --threads 1"
    choices = {"--depths": "usual 1,3 none", "--precision": "int8", "--device": "cpu auto"}
    seen.choices(f"fragtrain embed {start} --features deep --json", choices)
    seen.choices(f"fragtrain probe {start} --count 16 -o deep.safetensors", choices)


def folders(seen):
    """eval and report take images instead of a dataset."""
    model, int8 = "WEIGHTS=kit/models/depths", {"--precision": "int8"}
    seen.choices(f"fragtrain predict {model} IMAGES=kit/images/new --threads 1", int8)
    line = f"fragtrain eval {model} {TESTED}"
    seen.choices(line, int8)
    seen.form("a folder of images", f"{line} --group (.*) --target-accuracy 0.8")
    line = f"fragtrain report {model} {TESTED} -o folder.html"
    seen.form("a folder of images", f"{line} --figures figures")
    seen.run(f"{line} --json")
    line = "fragtrain report WEIGHTS=kit/models/trained -o stored.html --json"
    seen.run(line, name="without images")
    seen.run(f"fragtrain eval {model} DATASET=kit/gels.frag --as-cut --threads 1")


def pixels(seen):
    name = "of pixels"
    line = f"fragtrain auto IMAGES=kit/images/steel -o steel {VALUES} --independent --threads 1"
    if seen.run(f"{line} --per pixel --from-scratch --json", name=name):
        seen.add("choice fragtrain auto --per pixel")
    for file in "auto.json", "held-out.csv":
        seen.file(f"fragtrain auto {name} {file}", f"steel/{file}")
    write_phases("phases", range(4))
    line = "fragtrain auto IMAGES=phases -o network --independent --threads 1 --from-scratch"
    seen.run(f"{line} --minutes 0.4 --json", name=name)
    model = "WEIGHTS=kit/models/patches"
    line = f"{model} DATASET=kit/images/steel --labels masks/{{stem}}.png {VALUES} --threads 1"
    seen.run(f"fragtrain eval {line} --predictions steel.csv --json", name=name)
    seen.file(f"fragtrain eval {name} --predictions", "steel.csv")
    seen.run(f"fragtrain report {line} -o steel.html --json", name=name)
    outputs = {"-o": "areas.csv", "--by-group": "specimens.csv", "--points": "points.csv"}
    line = f"fragtrain predict {model} IMAGES=kit/images/new-steel --threads 1 --pixel-size 0.5"
    line += " --group (.) --count 10 --seed 2 --map labelled --geojson regions --json "
    seen.run(line + " ".join(map(" ".join, outputs.items())), name=name)
    for option, path in (outputs | {"--geojson": "regions/0.png.geojson"}).items():
        seen.file(f"fragtrain predict {name} {option}", path)
    seen.run("fragtrain count TABLE=kit/count/points.csv --json")


def serve(seen, line, questions):
    """The first answer says that it is ready."""
    words = f"{line} --serve".split()
    command = [f"{BIN}/{words[0]}", *unmarked(words[1:])]
    asked = "".join(f"{one}\n" for one in questions)
    done = subprocess.run(command, input=asked, capture_output=True, text=True, check=True)
    seen.add(call_of(words))
    for answer in done.stdout.splitlines():
        seen.json(f"{words[0]} {words[1]} --serve", json.loads(answer))


def sort(seen):
    """Nearly all images have a label, so that the random sample has some."""
    names = sorted(Path("kit/images/gels").glob("*/*.png"))
    rows = [
        f"{one.parent.name}/{one.name},{one.parent.name},{('sample', 'chosen')[i % 4 > 0]}\n"
        for i, one in enumerate(names)
        if i % 8 < 6
    ]
    Path("sorted.csv").write_text("path,class,how\nabsent.png,fine,chosen\n" + "".join(rows))
    line = f"fragtrain sort IMAGES=kit/images/gels -o sorting --labels sorted.csv {ENCODER}"
    seen.run(f"{line} --json")
    seen.file("fragtrain sort proposals.csv", "sorting/proposals.csv")
    serve(seen, line, [""])


def paint(seen):
    line = f"fragtrain paint IMAGES=kit/bench -o painting --labels {STROKES} --threads 1"
    seen.run(f"{line} --from-scratch --show 2.png --at 5,5 --json")
    seen.run(f"{line} --from-scratch --show 2.png --background 1 --least-area 5 --json")
    serve(seen, f"{line} --from kit/encoder", ["2.png\t5,5", "absent.png"])


def label(page, token):
    def when_ready(path, body):
        while page.send("POST", path, body, token)[1]["state"] == "starting":
            time.sleep(0.05)
        page.ask(f"POST {path}", body, token)

    settings = page.ask("GET /v1/labels", None, token)["settings"]
    for key, value in ("per", "group"), ("per", "pixel"), ("own", "images"), ("own", "pixels"):
        page.ask("POST /v1/settings", {key: value}, token, name=f"{key} {value}")
    page.ask("POST /v1/settings", settings | {"encoder": "../encoder"}, token)
    page.ask("GET /v1/survey", None, token)
    for name, row in {"a label": {"class": "poor", "how": "chosen"}, "null": {}}.items():
        labels = [{"image": "2.png", "class": None} | row]
        page.ask("POST /v1/labels", {"labels": labels}, token, name=name)
    when_ready("/v1/sorting", {})
    renamed = {"of": "images", "from": "good", "to": "fair"}
    page.ask("POST /v1/classes", renamed, token, name="rename")
    page.ask("POST /v1/classes", {"of": "pixels", "to": "crack"}, token, name="add")
    page.ask("POST /v1/classes", {"of": "pixels", "from": "crack", "to": ""}, token, name="remove")
    stroke = {"image": "2.png", "class": "pore", "radius": 2, "points": [[5, 5], [9, 9]]}
    number = page.ask("POST /v1/strokes", stroke, token)["stroke"]
    page.ask("POST /v1/strokes", {"undo": number}, token, name="undo")
    when_ready("/v1/preview", {"image": "2.png", "at": [5, 5]})
    for name in "sorted.csv", "strokes.csv", "classes.csv":
        seen_as = f"frag workbench work folder {name}"
        page.observer.file(seen_as, f"kit/bench.workbench/{name}")


def apply_models(page, token, files):
    def finish(name, task):
        page.ask("POST /v1/task", task, token, name=name)
        while page.send("GET", "/v1/task", None, token)[1]["task"]["state"] == "running":
            time.sleep(0.05)
        assert page.ask("GET /v1/task", None, token)["task"]["state"] == "done", name

    page.ask("POST /v1/models/{number=1}", {"name": "strokes"}, token)
    page.ask(f"GET {files}/model.safetensors?model=1")
    page.ask("GET /v1/results/{number=1}/points", None, token)
    page.ask("POST /v1/results/{number=1}/points", {"point": 11, "class": "pore"}, token)
    page.ask("GET /v1/results/{number=1}/count", None, token)
    page.ask(f"GET {files}/fractions.csv?result=1")
    page.ask(f"GET {files}/count.html?result=1")
    upload = page.ask("POST /v1/uploads", {}, token)["upload"]
    weights = Path("kit/models/depths/weights.safetensors").read_bytes()
    page.ask(f"PUT /v1/uploads/{{number={upload}}}?name=depths.safetensors", weights, token)
    finish("open", {"do": "open", "upload": upload})
    shutil.copytree("kit/images/new", "kit/bench/new")
    page.ask("POST /v1/settings", {}, token)
    applied = {"model": 2, "folder": "new"}
    finish("test", applied | {"do": "test"})
    finish("classify without shares", applied | {"do": "classify", "shares": False})
    page.ask("GET /v1/project", None, token)
    page.ask(f"GET {files}/work/{{path=tests/1/report.html}}", name="of a test")


def workbench(seen):
    line = "frag workbench FOLDER=kit/bench --port 0 --no-browser --device cpu"
    with seen.server(line, said=r"(http://\S+)") as page:
        token = {"Authorization": "Bearer " + page.url.partition("#")[2]}
        key = page.ask("GET /v1/project", None, token)["files"].split("/")[2]
        label(page, token)
        page.ask(f"GET /files/{{key={key}}}/strokes.png?image=0.png")
        apply_models(page, token, f"/files/{{key={key}}}")
        invitation = json.loads(Path("kit/anna.json").read_text())
        page.ask("POST /v1/invitation", {"invitation": invitation}, token)
        page.ask("POST /v1/invitation", {"invitation": None}, token, name="null")
        page.ask("POST /v1/task", {"do": "train", "grid": True}, token, status=409, name="no grid")


STEPS = [unpack, auto, encoders, folders, pixels, sort, paint, workbench]
