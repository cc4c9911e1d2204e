# SPDX-License-Identifier: Apache-2.0
"""Uses auto, embed and the workbench's projects, on the images and the encoder stored for 0.3.0."""

import importlib
import shutil
import time
from contextlib import ExitStack
from pathlib import Path

from python_names import attributes
from site_jobs import Running

ARCHIVE = Path(__file__).resolve().parent.parent / "0.3.0/stored.tar.xz"
ENCODER = "--from stored/encoder --threads 1 --json"
NEW = "IMAGES=stored/images/new --threads 1"


def unpack(_):
    shutil.unpack_archive(ARCHIVE, "stored")


def auto(seen):
    shutil.copytree("stored/images/gels", "copied")
    shutil.copy("copied/fine/p10-0.png", "copied/fine/p10-copy.png")
    Path("copied/fine/p10-broken.png").write_bytes(b"")
    seen.choices(
        f"fragtrain auto IMAGES=copied -o copies --group (p..)- --force --skip-bad {ENCODER}",
        {"--per": "group image", "--pooling": "class class-mean", "--precision": "auto full"},
    )
    seen.run(f"fragtrain auto IMAGES=copied -o copies2 --skip-bad {ENCODER}")
    # With the last block alone it makes mistakes, whose keys are part of the surface.
    line = "fragtrain auto IMAGES=stored/images/gels --labels labels.csv --pooling class-mean"
    seen.run(f"{line} -o auto {ENCODER}")
    for name in "auto.json", "held-out.csv", "map.csv":
        seen.file(f"fragtrain auto {name}", f"auto/{name}")
    seen.file("fragtrain auto dataset.frag.groups.csv", "copies2/dataset.frag.groups.csv")
    line = (
        f"fragtrain auto IMAGES=stored/images/halves --recipe stored/masks.toml -o masks {ENCODER}"
    )
    seen.run(line, name="of masks")
    for name in "held-out.csv", "map.csv":
        seen.file(f"fragtrain auto of masks {name}", f"masks/{name}")


def curves(seen):
    """The first epoch shows the columns; the whole training would take long."""
    with ExitStack() as stack:
        options = "--from-scratch", "--minutes", 0.1, "--angles", 0, "--threads", 1
        training = Running(stack, "auto", "stored/images/new", "-o", "scratch", *options)
        while training.process.poll() is None and not Path("scratch/curves.csv").exists():
            time.sleep(0.05)
    seen.file("fragtrain auto curves.csv", "scratch/curves.csv")


def use(seen):
    """The kinds of models differ in their keys and columns."""
    for kind in "views", "groups", "masks":
        model, name = f"stored/models/{kind}", f"of {kind}"
        outputs = f"-o {kind}.csv --json"
        if kind != "groups":
            outputs += f" --shares --fragments {kind}-tiles.csv --geojson {kind}-outlines"
        seen.run(f"fragtrain predict WEIGHTS={model} {NEW} {outputs}", name=name)
        seen.file(f"fragtrain predict {name} -o", f"{kind}.csv")
        if kind != "groups":
            seen.file(f"fragtrain predict {name} --fragments", f"{kind}-tiles.csv")
            for path in Path(f"{kind}-outlines").rglob("*.geojson"):
                seen.file(f"fragtrain predict {name} --geojson", str(path))
        line = f"fragtrain eval WEIGHTS={model} DATASET={model}/dataset.frag --split train"
        seen.run(f"{line} --threads 1 --predictions {kind}-eval.csv --json", name=name)
        seen.file(f"fragtrain eval {name} --predictions", f"{kind}-eval.csv")
    for form in "onnx", "torchscript", "safetensors":
        line = f"fragtrain export WEIGHTS=stored/models/attention --to {form} -o attention.{form}"
        seen.form(f"views as {form}", line)


def embed(seen):
    seen.choices(
        f"fragtrain embed DATASET=stored/gels.frag --part 1/2 --features kept {ENCODER}",
        {"--pooling": "class class-mean", "--precision": "full auto"},
    )
    seen.file("fragtrain embed encoder.json", str(min(Path("kept").glob("*/encoder.json"))))
    features = importlib.import_module("libfrag").Features
    digest = Path("stored/digest").read_text()
    attributes(seen, features("stored/gels.frag", digest, folder="stored/features"))


def fine_tuning(seen):
    start = {"from": "stored/encoder", "pooling": "class-mean"}
    line = "fragtrain fit DATASET=stored/gels.frag --config keys.toml -o tuned --force"
    seen.file_keys("fit.toml", line, start | {"epochs": 1, "count": 8, "threads": 1}, {})
    with seen.server("fragd DATASET=stored/gels.frag --port 0") as mirror:
        line = "fragtrain simulate JOB=keys.toml --times-only --workers 1 --rate 100 --threads 1"
        seen.file_keys("job file", line, start | {"mirrors": [mirror.url]}, {})


def viewer(page, files, token):
    image = "image=fine/p10-0.png&folder=.&page=0"
    for route in (
        f"image?{image}",
        "image?image=new.png&upload=1",
        f"tile.jpg?{image}&halvings=0&column=0&row=0",
        f"thumbnail.jpg?{image}&box=0,0,32,32",
        f"fragments?{image}&angle=0&view=0,0,32,32&box=0,0,32,32",
        "outlines.zip?result=2",
        "work/{path=results/2/classes.csv}",
        "work/{path=models/2/report.html}",
        "work/{path=models/2/weights.safetensors}",
    ):
        page.ask(f"GET {files}/{route}")
    shutil.copytree("stored/images/halves", "stored/bench/halves")
    labels = {"from": "mask", "mask": "masks/{stem}.png", "values": {"coarse": 255, "fine": 80}}
    page.ask("POST /v1/settings", {"folder": "halves", "recipe": {"labels": labels}}, token)
    page.ask(f"GET {files}/marks?image=0.png&folder=halves")


def workbench(seen):
    line = "frag workbench FOLDER=stored/bench --port 0 --no-browser"
    with seen.server(line, said=r"(http://\S+)") as page:
        token = {"Authorization": "Bearer " + page.url.partition("#")[2]}

        def finish(name, task):
            page.ask("POST /v1/task", task, token, name=name)
            while page.send("GET", "/v1/task", None, token)[1]["task"]["state"] == "running":
                time.sleep(0.05)
            page.ask("GET /v1/task", None, token)

        project = page.ask("GET /v1/project", None, token)
        page.ask("POST /v1/settings", project["settings"], token)
        page.ask("POST /v1/corrections", {"image": "fine/p10-0.png", "class": None}, token)
        page.ask("GET /v1/images", None, token)
        finish("train", {"do": "train"})
        page.ask("GET /v1/models/{number=2}", None, token)
        upload = page.ask("POST /v1/uploads", {}, token)["upload"]
        image = Path("stored/bench/fine/p10-0.png").read_bytes()
        page.ask(f"PUT /v1/uploads/{{number={upload}}}?name=a.png", image, token)
        finish("classify an upload", {"do": "classify", "model": 2, "upload": upload})
        finish("classify a folder", {"do": "classify", "model": 2, "folder": "fine"})
        page.ask("POST /v1/task/stop", {}, token)
        for name in "settings.json", "corrections.csv", "results/2/classes.csv":
            seen.file(f"frag workbench {Path(name).name}", f"stored/bench.workbench/{name}")
        viewer(page, f"/files/{{key={project['files'].split('/')[2]}}}", token)


STEPS = [unpack, auto, curves, use, embed, fine_tuning, workbench]
