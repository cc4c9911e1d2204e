# SPDX-License-Identifier: Apache-2.0
"""auto learns objects that touch, and every way to predict gives the same table of them."""

import json
import os
import re
import shutil
import sys
import tempfile
from pathlib import Path

import numpy as np
import tifffile
from discs import discs, precision, rows_of, write_discs
from safetensors_file import read_safetensors
from services import Service, until
from standing_grid import StandingGrid, ask, run

from programs import BIN

SOURCE = Path(os.environ["FRAG_SOURCE_DIR"])
OTHERS = Path(os.environ.get("FRAG_OTHERS", "/nowhere"), "python")
if not OTHERS.exists():
    print("SKIPPED: FRAG_OTHERS names no folder with ONNX Runtime")
    sys.exit(77)
sys.path += [str(SOURCE / "tests/worker"), str(OTHERS)]
from checked_onnx import session_of  # noqa: E402
from pip_workers import PipWorker  # noqa: E402

import libfrag  # noqa: E402

AUTO = "--per object --from-scratch --independent --threads 1"
# So few labels cannot fill that time. It gives a cross-validation, and a model with two views.
TRAIN = f"fragtrain auto cells -o model {AUTO} --minutes 15"


def write_boxes(kind):
    """Two boxes that touch, and an object of two, in each kind of labels."""
    objects = [(4, 4, 16, 20)], [(16, 4, 30, 20)], [(36, 40, 60, 50), (36, 54, 60, 58)]
    numbered = np.zeros((64, 64), np.uint16)
    Path(kind, "images").mkdir(parents=True)
    Path(kind, "masks/0").mkdir(parents=True)
    tifffile.imwrite(f"{kind}/images/0.tif", discs(0)[0])
    rings = [[[[x, y], [r, y], [r, b], [x, b], [x, y]] for x, y, r, b in one] for one in objects]
    for number, boxes in enumerate(objects, 1):
        for left, top, right, bottom in boxes:
            numbered[top:bottom, left:right] = number
        if kind == "files":
            tifffile.imwrite(f"files/masks/0/{number}.tif", np.uint8(255 * (numbered == number)))
    if kind == "numbers":
        tifffile.imwrite("numbers/masks/0.tif", numbered)
    elif kind == "qupath":
        shapes = [{"type": "MultiPolygon", "coordinates": [[r] for r in own]} for own in rings]
        shapes.append({"type": "Polygon", "coordinates": [[[0, 0], [64, 0], [64, 30], [0, 30]]]})
        features = [{"type": "Feature", "geometry": one, "properties": {}} for one in shapes]
        Path("qupath/masks/0.geojson").write_text(json.dumps(features))
    elif kind == "coco":
        one = {"image_id": 1, "category_id": 1, "iscrowd": 0}
        coco = {
            "images": [{"id": 1, "file_name": "0.tif", "width": 64, "height": 64}],
            "categories": [{"id": 1, "name": "object"}],
            "annotations": [
                one | {"id": i, "segmentation": np.reshape(own, (-1, 10)).tolist()}
                for i, own in enumerate(rings)
            ],
        }
        Path("coco/masks/all.json").write_text(json.dumps(coco))
    return numbered


def check_labels():
    for kind, labels in (
        ("numbers", "{stem}.tif --values background=0"),
        ("files", "{stem}/ --values background=0"),
        ("qupath", "{stem}.geojson"),
        ("coco", "all.json"),
    ):
        numbered = write_boxes(kind)
        rest = "--rest " + ("object" if "values" in labels else "background")
        cut = (
            f"frag cut {kind}/images {kind}.frag --tile 64 --angles 0 --split train --objects true"
        )
        cut += " --min-share 0.01"
        run(f"{cut} --labels ../masks/{labels} {rest}")
        dataset = libfrag.Dataset(f"{kind}.frag", "train", objects=True)
        ((_, objects),) = libfrag.Loader(dataset, batch_size=1)
        assert np.array_equal(objects[0].clip(0), numbered), kind


def check_refusals():
    run("frag cut cells/images plain.frag --tile 32 --labels ../masks/{stem}.tif --values a=0,b=1-")
    for line, words in (
        (f"auto plain.frag {AUTO}", "--objects true"),
        ("fit plain.frag --model unet-objects --input 32", "--objects true"),
        ("auto cells --per object --frozen", "--separate"),
    ):
        assert words in run(f"fragtrain {line} -o refused", status=2), line
    assert "--rest" in run(f"fragtrain auto cells -o refused {AUTO} --values cell=1-", status=3)
    assert "--per object" in run("fragtrain auto cells -o refused --from-scratch", status=3)


def check_training():
    """It is killed after its first job, and again after the last one before its test."""
    training, written = Path("model/auto-training"), {}
    for awaited in "folds/*.safetensors", "tested.key":
        with Service("auto", TRAIN) as auto:
            until(lambda awaited=awaited: any(training.glob(awaited)), awaited)
            auto.kill()
        before = written
        written = {one: one.stat().st_mtime_ns for one in training.glob("folds/*.safetensors")}
        assert before.items() <= written.items(), "no fold is trained twice"
    record = json.loads(run(f"{TRAIN} --json"))
    assert "its training was stopped" in str(record["choices"])
    verdict = record["verdict"]
    assert verdict["unit"] == "object" and verdict["learned_on"]["images"] == 9, verdict
    held = rows_of("model/held-out.csv")
    masks = [tifffile.imread(f"cells/{row['image'].replace('images', 'masks')}") for row in held]
    assert verdict["objects"]["labelled"] == sum(mask.max() for mask in masks)
    more = verdict["learned_on"]
    assert (len(held), more["networks"], more["tested_images"]) == (9, 3, 6), verdict
    assert len(written) == 2 and not (training / "folds").exists()
    assert read_safetensors(Path("model/weights.safetensors"))[1]["half_turn"]
    for words in "Its found objects", "watershed", "Caicedo", "with 3 networks", "180 degrees":
        assert words in Path("model/report.html").read_text()


def check_plans():
    """What is tested, and how, follows from the specimens and the time."""
    for images, options, is_tested, folds, has_views in (
        (4, "--minutes 15", False, None, True),
        (6, "", True, None, False),
        (6, "--minutes 0.01", True, None, False),
        (9, "--minutes 14", True, "2 further networks for the test", False),
    ):
        write_discs(f"of-{images}", range(images))
        plan = run(f"fragtrain auto of-{images} -o plan {AUTO} {options} --dry-run --json")
        choices = {one["topic"]: one for one in json.loads(plan)["choices"]}
        assert ("test it;" in choices["training"]["reason"]) == is_tested, choices
        assert choices.get("folds", {}).get("chosen") == folds, choices
        assert ("views" in choices) == has_views, choices


def check_answers():
    """eval, the files of predict and Python agree."""
    tested = json.loads(run("fragtrain eval model new --json"))["verdict"]
    run("fragtrain predict model new/images -o counts.csv --map maps --geojson outlines")
    precisions = []
    with libfrag.Model("model", trainer=Path(BIN, "fragtrain")) as model:
        for row in rows_of("counts.csv"):
            name = row["image"]
            found = tifffile.imread(f"maps/{name}.objects.tif")
            precisions.append(precision(tifffile.imread(f"new/masks/{name}"), found))
            outlines = json.loads(Path(f"outlines/{name}.geojson").read_text())["features"]
            assert int(row["count_object"]) == found.max() == len(outlines)
            result = model.predict(tifffile.imread(f"new/images/{name}"))
            assert np.array_equal(result.objects, found) and result.counts.sum() == found.max()
        images, masks = zip(*map(discs, range(20, 23)), strict=True)
        assert np.isclose(model.evaluate(images, masks).score.value, np.mean(precisions))
    assert np.isclose(tested["average_precision"], np.mean(precisions))
    assert tested["average_precision"] > 0.7, tested


def train_on_grid():
    """It is killed between its two jobs, and still removes the first. A later run with other
    settings and without a job does so too."""
    line = f"fragtrain auto cells -o shared {AUTO} --minutes 0.01 --invitation anna.json"
    with Service("auto", f"{line} --workers-only") as auto:
        until(Path("shared/auto-training/tested.key").exists, "the first job")
        auto.kill()
    run(f"{line} --workers-only")
    (job,) = (one for one in ask("/v1/jobs")["jobs"] if "auto " in one["name"])

    shutil.copytree("shared", "stopped")
    write_discs("single", [0])  # which cannot test a network
    line = "fragtrain auto single -o stopped --per pixel --from-scratch --minutes 0.01"
    for number, stays in (job["job"] - 1, True), (job["job"], False):  # the first is another job
        record = {"job": number, "name": job["name"]}
        Path("stopped/auto-training").mkdir(exist_ok=True)
        Path("stopped/auto-training/grid-job.json").write_text(json.dumps(record))
        run(f"{line} --force --threads 1 --invitation anna.json")
        assert any(one["job"] == job["job"] for one in ask("/v1/jobs")["jobs"]) == stays


def check_ways():
    """The image has several parts."""
    write_discs("wide", [30], 48, 2400)
    line = "fragtrain predict model wide/images --precision full --objects"
    run(f"{line} plain.csv")
    for part in "1/2", "2/2":
        run(f"{line} parts.csv --part {part}")
    run(f"{line} parts.csv")
    assert rows_of("parts.csv") == rows_of("plain.csv") != []
    with StandingGrid() as grid:
        grid.open()
        for name, worker in ("pip", PipWorker), ("usual", grid.worker):
            with worker(name):
                until(lambda name=name: name in str(ask("/v1/grid")), "the worker")
                run(f"{line} {name}.csv --invitation anna.json --workers-only")
                if name == "pip":
                    train_on_grid()
                    assert "taken" in Path("pip.log").read_text().partition("the job has ended")[2]
            areas = [[row["area_px2"] for row in rows_of(f"{one}.csv")] for one in (name, "plain")]
            assert len(areas[0]) == len(areas[1]) and np.mean(np.equal(*areas)) > 0.95, name
    assert json.loads(run("fragtrain eval shared new --json"))["verdict"]["average_precision"] > 0.5


def check_export():
    assert "Stretch each whole image" in run("fragtrain export model --to portable -o model.onnx")
    assert "--geojson" in run("fragtrain export model --to qupath -o model.json", status=2)
    manual = {}
    page = (SOURCE / "docs/scientists/objects.md").read_text()
    exec(re.search("```python\n(.*?)```", page, re.DOTALL)[1], manual)
    write_discs("tile", [40], 512, 512)
    run("fragtrain predict model tile/images --map maps --precision full")
    image = tifffile.imread("tile/images/40.tif")
    stretched = np.interp(image, np.percentile(image, [0.5, 99.5]), [0, 255]).round()
    session = session_of("model.onnx")
    probabilities, depth = session.run(
        ["probabilities", "depth"], {"image": np.float32(stretched[None, None])}
    )
    thresholds = json.loads(session.get_modelmeta().custom_metadata_map["objects"])
    numbers = manual["objects_of"](probabilities[0], depth[0, 0], **thresholds)
    assert precision(tifffile.imread("maps/40.tif.objects.tif"), numbers) > 0.95
    run("fragtrain export model --to onnx -o bare.onnx")
    bare = session_of("bare.onnx")
    (logits,) = bare.run(None, {"pixels": np.zeros([1, *bare.get_inputs()[0].shape[1:]], "f")})
    assert bare.get_outputs()[0].shape[1:] == list(logits.shape[1:]) and logits.shape[1] == 3


def check_shape_and_study():
    run("fragtrain auto cells -o mapper --per pixel --from-scratch --independent --threads 1")
    for seed in range(20, 23):
        Path(f"wells/{seed}").mkdir(parents=True)
        shutil.copy(f"new/images/{seed}.tif", f"wells/{seed}")
    truth = sum(discs(seed)[1].max() for seed in range(20, 23))
    counts, verdicts = {}, {}
    for name, model in (
        ("learned", "model"),
        ("shape", "mapper --separate object"),
        ("regions", "mapper"),
    ):
        run(f"fragtrain predict {model} wells --result {name} --objects {name}.csv")
        study = json.loads(run(f"fragtrain study {name} -o study --median mean_ch0 --json"))
        counts[name] = sum(one["count"]["object"] for one in study["specimens"])
        assert counts[name] == sum(row["class"] == "object" for row in rows_of(f"{name}.csv"))
        verdicts[name] = {one["verdict"] for one in study["measures"] if one["measure"] != "share"}
    assert counts["regions"] < 0.8 * truth and abs(counts["shape"] / truth - 1) < 0.1, counts
    assert verdicts["shape"] == {"untested"} != verdicts["learned"], verdicts
    assert "--separate" in run("fragtrain study shape regions -o study", status=3)
    run("fragtrain predict mapper wells --separate object --least-area 200 --result large "
        "--objects large.csv")  # fmt: skip
    areas = [[float(row["area_px2"]) for row in rows_of(f"{n}.csv")] for n in ("shape", "large")]
    assert areas[0] != [area for area in areas[0] if area >= 200] == areas[1] != []
    assert "--least-area" in run("fragtrain study shape large -o study", status=3)
    run("fragtrain study large -o study --report count")
    assert "below 200 pixels" in Path("study/methods.txt").read_text()
    for line in (
        "mapper wells --least-area 9",
        "model wells --separate object",
        "mapper wells --separate cell",
    ):
        assert "--separate" in run(f"fragtrain predict {line}", status=2)


def check_second_cut():
    """The specimens that the first survey has found are carried over, although no image has a
    class."""
    write_discs("twice", range(4))
    for kind in "images", "masks":
        shutil.copy(f"twice/{kind}/0.tif", f"twice/{kind}/9.tif")
    for contrast in "none", "limited":
        run(f"frag cut twice twice.frag --survey --force --split train --contrast {contrast} "
            "--tile 32 --labels masks/{stem}.tif --values background=0,cell=1-")  # fmt: skip
    rows = map(json.loads, Path("twice.frag/sources.jsonl").read_text().splitlines())
    assert len({row.get("group", row["name"]) for row in rows}) == 4


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    os.environ.update(XDG_CACHE_HOME=work, HF_HOME=work, HF_HUB_OFFLINE="1")
    write_discs("cells", range(9))
    write_discs("new", range(20, 23))
    check_labels()
    check_second_cut()
    check_refusals()
    check_plans()
    check_training()
    check_answers()
    check_export()
    check_shape_and_study()
    check_ways()
