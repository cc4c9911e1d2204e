# SPDX-License-Identifier: Apache-2.0
"""What 0.4.0 stored gives the answers that 0.4.0 gave, and its jobs finish.

release_0_4_0_test.py [PART...]   default: all of PARTS

Each part returns its answers; make_0_4_0.py recorded them with the same functions.
"""

import hashlib
import io
import json
import re
import shutil
import subprocess
import urllib.error
from pathlib import Path

import numpy as np
from PIL import Image
from release_0_2_0_test import call
from release_0_3_0_test import ENCODER, PREDICTED, TRAINED
from services import until
from standing_grid import StandingGrid, run
from stored_release import Release, fragtrain, only, predicted
from workbench_page import workbench

from programs import BIN, fragd, program

# Another processor may break a tie in the other way. This share is 3 pixels of an image.
TIES = 3 / (80 * 64)
COUNTED = 1e-9  # intervals are computed in 64 bits
WITHDRAWN = "fine/patient-7.png"
INVITED = "desks", "anna", "ben"


def frag(*words):
    return json.loads(program("frag", *words, "--json"))


def opened(content):
    """The card of a safetensors file, and its float tensors as views of `content`."""
    start = 8 + int.from_bytes(content[:8], "little")
    header = json.loads(content[8:start])
    card = json.loads(header.pop("__metadata__")["frag"]).get("card")
    return card, {
        name: np.frombuffer(memoryview(content)[start:][slice(*entry["data_offsets"])], "<f4")
        for name, entry in header.items()
        if entry["dtype"] in ("F32", "U8")  # a computed part has its floats as bytes
    }


def with_mistake(model, tensor, factor):
    """Returns a copy of the model in which one tensor is too large by this factor."""
    content = bytearray(Path(model, "weights.safetensors").read_bytes())
    opened(content)[1][tensor] *= factor
    Path("mistaken.safetensors").write_bytes(content)
    return "mistaken.safetensors"


def probabilities(images):
    return np.array([list(one["probabilities"].values()) for one in images])


def models():
    return {name: predicted(f"models/{name}") for name in ("depths", "trained")}


def eight_bits():
    """Only the answers in 32 bits are the same on every processor, so they give the limit.

    In 8 bits, each processor misses them by about as much as 0.4.0 did. Two may miss them in
    opposite directions, and a third such error allows for chance.
    """
    exact = predicted("models/rounded", "new", "--precision", "full")
    then = probabilities(json.loads(Path("rounded.json").read_text()))
    limit = 3 * abs(then - probabilities(exact)).max()
    now = probabilities(predicted("models/rounded"))
    assert abs(now - then).max() <= limit, (now, then, limit)
    mistaken = predicted(with_mistake("models/rounded", "blocks.0.mlp.fc2.weight", 2))
    planted = abs(probabilities(mistaken) - then).max()
    assert planted > limit, f"the limit {limit} would not show a wrong step of one layer: {planted}"
    if abs(now - probabilities(exact)).max() <= PREDICTED:
        asked = "fragtrain", "predict", "models/rounded", "images/new", "--precision", "int8"
        assert "int8 needs" in notes_of(*asked), "the model has lost its 8 bits"
    print(f"8 bits: {abs(now - then).max():.1e}, limit {limit:.1e}, mistake {planted:.1e}")
    return exact


def notes_of(name, *words):
    command = [f"{BIN}/{name}", *words]
    return subprocess.run(command, capture_output=True, text=True, check=True).stderr


def features():
    """Those of views are found again, so no file is written; a withdrawal finds them too."""

    def files():
        return {one: one.stat().st_mtime_ns for one in Path("features").rglob("*.safetensors")}

    before, dataset = files(), "models/depths/dataset.frag"
    kept = "--features", "features"
    fragtrain("auto", dataset, *ENCODER, "--depths", "1,3", *kept, "-o", "again")
    assert files() == before, "kept features were computed again"
    done = frag("withdraw", dataset, "--image", "fine/0.png", "--model", "models/depths", *kept)
    assert len(files()) == len(before) - done["feature_files"] < len(before)
    return {"files": done["feature_files"], "use": only("trained unknown", done["models"][0])}


def changed_pixels(model, stored):
    """Returns what predict says, and the largest share of pixels that differ from a stored map."""
    shutil.rmtree("now", ignore_errors=True)
    images = predicted(model, "new-steel", "--map", "now")
    shares = [
        np.mean(np.array(Image.open(one)) != np.array(Image.open(f"now/{one.name}")))
        for one in Path("maps", stored).glob("*.labels.png")
    ]
    assert len(shares) == len(images)
    return images, max(shares)


def pixels():
    answers = {}
    for name in "filters", "patches":
        images, changed = changed_pixels(f"models/{name}", name)
        assert changed <= TIES, (name, changed)
        answers[name] = [only("image shares", one) for one in images]
    mistaken = with_mistake("models/patches", "pixels.components.weight", 1.25)
    planted = changed_pixels(mistaken, "patches")[1]
    assert planted > 2 * TIES, f"the limit would hardly show wrong patches: {planted}"
    return answers


def count():
    return json.loads(program("fragtrain", "count", "count/points.csv", "--json"))


def version(folder):
    program("frag", "verify", folder, "--pixels")
    draw = "sample", folder, "--split", "test", "--count", 8
    program("frag", *draw, "--format", "raw", "-o", "sample.tar")
    return {
        "info": frag("info", folder),
        "raw_tar_sha256": hashlib.sha256(Path("sample.tar").read_bytes()).hexdigest(),
    }


def status_of(url):
    try:
        call(url)
    except urllib.error.HTTPError as refusal:
        return refusal.code
    return 200


def versions():
    """Of four versions, the second had the withdrawn image."""
    ids = json.loads(Path("versions.json").read_text())
    kept = [version(f"clinic.frag.versions/{one}") for one in (ids[0], ids[2])]
    newest = version("clinic.frag")
    with fragd("clinic.frag") as (_, url):
        served = [status_of(f"{url}/v1/sample?dataset={one}&count=2") for one in ids]
        successors = {json.loads(call(f"{url}/v1/dataset?newest={one}"))["id"] for one in ids}
    assert (served, successors) == ([200, 409, 200, 200], {ids[-1]}), (served, successors)
    return {"kept": kept, "newest": newest}


def withdrawal():
    """The image is still in its folder, and gets a second name. Only --admit lets it in."""

    def names(dataset):
        rows = Path(dataset, "sources.jsonl").read_text().splitlines()
        return {json.loads(row)["name"] for row in rows}

    images, before = "images/clinic", names("clinic.frag")
    shutil.copy(f"{images}/{WITHDRAWN}", f"{images}/fine/renamed.png")
    unchanged = only("differs id", frag("update", images, "clinic.frag"))
    shutil.copytree("clinic.frag", "again.frag")
    program("frag", "cut", images, "again.frag", "--force", "--tile", 16)
    assert WITHDRAWN not in before and names("clinic.frag") == names("again.frag") == before
    Path(images, "fine/renamed.png").unlink()
    admitted = frag("update", images, "clinic.frag", "--admit", WITHDRAWN)
    assert names("clinic.frag") == before | {WITHDRAWN}
    return {"unchanged": unchanged, "admitted": admitted["added"]}


def strokes_on(running, files, image):
    status, png = running.request("GET", f"{files}strokes.png?image={image}")
    assert status == 200
    return hashlib.sha256(Image.open(io.BytesIO(png)).tobytes()).hexdigest()


def bench():
    """One image gets another name, which its label and its strokes must follow."""
    Path("bench/0.png").rename("bench/renamed.png")
    with workbench("bench") as running:
        project, labels = running.ask("/v1/project"), running.ask("/v1/labels")
        painted = labels["paint"]["painted"]
        assert "renamed.png" in painted
        assert "renamed.png" in [one["name"] for one in labels["sort"]["labels"]]
        return {
            "settings": project["settings"],
            "model": only("number name unit grade mean_iou colours", project["models"][0]),
            "result": only("number model upload images", project["results"][0]),
            "labels": labels,
            "strokes": {one: strokes_on(running, project["files"], one) for one in painted},
            "points": running.ask("/v1/results/1/points")[:12],
            "count": running.ask("/v1/results/1/count"),
            "new class": running.ask("/v1/classes", {"of": "pixels", "to": "new"})["paint"],
        }


def read(path):
    return json.loads(Path(path).read_text())


def plain_address():
    """That of a StandingGrid without TLS. It also requires tokens."""
    return re.search(r"listening on (\S+)", Path("aggregator.log").read_text())[1]


def reopen(grid):
    """A stored certificate would expire, and its port may be taken. All else stays as it is."""
    stored = {name: read(f"{name}.json") for name in INVITED}
    grid.open()
    for name, invitation in stored.items():
        now = read(f"{name}.json")
        assert only("token mirrors", now) == only("token mirrors", invitation), name
        Path(f"{name}.json").write_text(json.dumps(invitation | only("address certificate", now)))
    for path in Path().glob("*.copies.json"):
        copies = read(path)
        copies["copies"][0]["address"] = now["address"]
        path.write_text(json.dumps(copies))


def as_owner(name, path):
    return call(plain_address() + path, token=read(f"{name}.json")["token"])


def listed():
    jobs = json.loads(as_owner("anna", "/v1/jobs"))["jobs"]
    return [{key: value for key, value in one.items() if key != "reason"} for one in jobs]


def holdings(name):
    return json.loads(as_owner(name, "/v1/owner"))


def grid_jobs():
    """Job 1 of Anna is in its second round. Her job 2 waits, and so does job 3 of Ben."""
    with StandingGrid() as grid:
        reopen(grid)
        before = listed()
        owners = [only("owner used copies", holdings(name)) for name in ("anna", "ben")]
        with grid.worker("b") as worker:

            def have_ended():
                assert worker.runs()
                return all(one["state"] == "finished" for one in listed())

            until(have_ended, "the end of all jobs")
        ended = listed()
        assert not any(one["stopped"] for one in ended), ended
        for job in ended[1:]:
            weights = as_owner("anna", f"/v1/weights/{job['weights']}")
            Path(f"job{job['job']}.safetensors").write_bytes(weights)
        Path("early.safetensors").write_bytes(as_owner("anna", "/v1/weights/2"))
        computed = opened(as_owner("ben", "/v1/jobs/3/results/0"))[1]["features"]
        assert holdings("ben")["copies"]
        run("frag withdraw gels.frag --image fine/0.png")
        assert not holdings("ben")["copies"], "the withdrawal has missed the copy of Ben"
    for job in 1, 2:
        run(f"fragagg replay --state grid --job {job}")
    heads = {
        name: opened(Path(f"{name}.safetensors").read_bytes())[1]["head.weight"]
        for name in ("early", "job1", "job2")
    }
    lost = abs(heads.pop("early") - heads["job1"]).max()
    assert lost > 10 * TRAINED, f"the limit would hardly show a lost round: {lost}"
    return {
        "before": before,
        "owners": owners,
        "ended": ended,
        "heads": {name: numbers.tolist() for name, numbers in heads.items()},
        "features": computed[::16].tolist(),
    }


PARTS = {
    "models": (models, PREDICTED),
    "8-bits": (eight_bits, PREDICTED),
    "features": (features, 0),
    "pixels": (pixels, TIES),
    "count": (count, COUNTED),
    "versions": (versions, 0),
    "withdrawal": (withdrawal, 0),
    "workbench": (bench, COUNTED),
    "grid": (grid_jobs, TRAINED),
}
RELEASE = Release("0.4.0", PARTS)

if __name__ == "__main__":
    recorded = RELEASE.recorded()
    for owner in recorded["grid"]["owners"]:
        del owner["used"]  # 0.4.0 did not count weights
    RELEASE.check(recorded)
