# SPDX-License-Identifier: Apache-2.0
"""What 0.5.0 stored gives the answers that 0.5.0 gave, and its jobs finish.

release_0_5_0_test.py [PART...]   default: all of PARTS

Each part returns its answers; make_0_5_0.py recorded them with the same functions.
"""

import csv
import hashlib
import json
import os
import re
import shutil
import subprocess
import zipfile
from pathlib import Path

import numpy as np
from event_reader import fields
from release_0_3_0_test import PREDICTED, TRAINED
from release_0_4_0_test import (
    TIES,
    as_owner,
    changed_pixels,
    frag,
    holdings,
    listed,
    opened,
    probabilities,
    read,
    reopen,
    with_mistake,
)
from served_laboratory import Laboratory, Person, digest_of
from services import until
from standing_grid import StandingGrid, run
from stored_release import Release, only, predicted
from workbench_page import workbench

from programs import BIN, program

TUNED = 1e-4  # 30 times what the instructions of another processor change in these answers
WITHDRAWN = "fine/patient-3.png"
OF_LABORATORY = "--encoder encoder --offer images/new"
LARGE_FILE = "notes/half.txt"
FOR_PEOPLE = {"card", "resizing", "usage"}  # metadata of ONNX whose text may change
# The model and the options of each export that only other programs read.
FOR_OTHERS = {
    "network.onnx": "adapters --to onnx",
    "portable.onnx": "tuned --to portable --bits 8",
    "bioimageio.zip": "shortcut --to bioimageio --bits 8",
    "qupath.json": "coloured --to qupath --bits 8",
}
LEARNS = re.compile(r"adapter_|^head\.")


def moved_by(mistaken, images, answers):
    return abs(probabilities(predicted(mistaken, images)) - probabilities(answers)).max(axis=1)


def tuned():
    """auto merges the adapters into its tuned network. A job's weights have them as they are."""
    mistakes = {
        "tuned": ("views.network.blocks.2.mlp.fc2.weight", 1.25),
        "adapters": ("blocks.2.mlp.fc2.adapter_up", 4),
    }
    answers = {name: predicted(f"models/{name}", "new-tints") for name in mistakes}
    for name, (tensor, factor) in mistakes.items():
        mistaken = with_mistake(f"models/{name}", tensor, factor)
        planted = moved_by(mistaken, "new-tints", answers[name])
        assert planted.max() > 10 * TUNED, f"the limit would hardly show {tensor}: {planted}"
    return answers


def shortcut():
    """Without the shortcut, the answers for the sure images change, and the others stay."""
    answers = predicted("models/shortcut")
    content = Path("models/shortcut/weights.safetensors").read_bytes()
    stated = rb"\"probability\":0.9"
    assert content.count(stated) == 1
    Path("never.safetensors").write_bytes(content.replace(stated, stated[:-3] + b"1.0"))
    planted = moved_by("never.safetensors", "new", answers)
    assert planted.min() <= PREDICTED and planted.max() > 10 * PREDICTED, planted
    return answers


def areas(images):
    """The score of an unfamiliar image is large, so its logarithm is compared."""
    return [only("image shares", one) | {"score": np.log(one["unfamiliar"])} for one in images]


def introduction(model):
    command = [f"{BIN}/fragtrain", "serve", model, "--threads", "1"]
    said = subprocess.run(command, input="", capture_output=True, text=True, check=True).stdout
    return only("classes colours unit", json.loads(said))


def pixels():
    images, changed = changed_pixels("models/coloured", "coloured")
    assert changed <= TIES, changed
    assert [one["unfamiliar"] > 1 for one in images] == [False, False, True], images
    mistaken = with_mistake("models/coloured", "pixels.familiar.scale", 1.25)
    planted = predicted(mistaken, "new-steel")[0]["unfamiliar"] / images[0]["unfamiliar"]
    assert abs(np.log(planted)) > 10 * TIES, f"the limit would hardly show a wrong score: {planted}"
    return introduction("models/coloured") | {"images": areas(images)}


def export(line, path):
    program("fragtrain", "export", *f"models/{line} -o {path}".split())


def interface_of(onnx):
    """Its inputs, outputs and metadata, by the numbers of the fields in onnx.proto."""

    def entries(message, number):
        found = (dict(fields(value)) for key, value in fields(message) if key == number)
        return {one[1].decode(): one.get(2, b"") for one in found}

    def tensor(kind):
        stated = dict(fields(dict(fields(kind))[1]))
        edges = [dict(fields(edge)).get(1) for _, edge in fields(stated[2])]
        return {"type": stated[1], "shape": edges}

    graph, metadata = dict(fields(onnx))[7], entries(onnx, 14)
    return {
        "inputs": [[name, tensor(kind)] for name, kind in entries(graph, 11).items()],
        "outputs": [[name, tensor(kind)] for name, kind in entries(graph, 12).items()],
        "metadata": {key: key in FOR_PEOPLE or text.decode() for key, text in metadata.items()},
    }


def exported_again(name):
    """What a program relies on that was written for this export of 0.5.0."""
    path = Path("now", name)
    export(FOR_OTHERS[name], path)
    if path.suffix == ".zip":
        with zipfile.ZipFile(path) as package:
            files = {one: package.read(one) for one in package.namelist()}
        assert "rdf.yaml" in files, files.keys()
        return interface_of(next(files[one] for one in files if one.endswith(".onnx")))
    if path.suffix == ".json":
        (network,) = path.parent.glob(f"{path.stem}*.onnx")
        return interface_of(network.read_bytes()) | {"qupath": read(path)["metadata"]}
    return interface_of(path.read_bytes())


def exports():
    Path("now").mkdir()
    with workbench("images/new-steel") as bench:
        upload = bench.ask("/v1/uploads", {})["upload"]
        weights = Path("exports/colleague.safetensors").read_bytes()
        bench.request("PUT", f"/v1/uploads/{upload}?name=sent.safetensors", weights)
        bench.ask("/v1/task", {"do": "open", "upload": upload})
        bench.wait_for_task()
        (opened_model,) = bench.ask("/v1/project")["models"]
    return {name: exported_again(name) for name in FOR_OTHERS} | {
        "tuned": predicted("exports/tuned.safetensors", "new-tints"),
        "coloured": introduction("exports/coloured.safetensors"),
        "colleague": only("name unit colours", opened_model),
    }


def rename_records():
    """The name of a record is a digest of its dataset's path, which has changed."""
    for path in [*Path().glob("**/libfrag/origins/*.json"), *Path().glob("**/withdrawals/*.json")]:
        digest = hashlib.sha256(read(path)["dataset"].encode()).hexdigest()
        path.rename(path.with_stem(digest[:32]))


def names_in(dataset):
    rows = Path(dataset, "sources.jsonl").read_text().splitlines()
    return sorted(json.loads(row)["name"] for row in rows)


def withdrawals():
    """The dataset is deleted. Its image is still in the folder, in a backup, and admitted once."""
    rename_records()
    shutil.copy(f"images/clinic/{WITHDRAWN}", "images/clinic/fine/renamed.png")
    tiles = "--tile", 16, "--angles", 0, "--split", "train"
    frag("cut", "images/clinic", "unaware.frag", *tiles)
    assert WITHDRAWN in names_in("unaware.frag"), "this test would pass without the record"
    os.environ["XDG_STATE_HOME"] = os.path.abspath("record")
    frag("cut", "images/clinic", "again.frag", *tiles)
    shutil.copytree("backup", "clinic.frag")
    draw = "--count", 2, "--ids"
    assert "frag withdraw" in program("frag", "sample", "clinic.frag", *draw, status=7)
    repaired = frag("withdraw", "clinic.frag")["id"]
    for dataset in "clinic.frag", "admitted.frag":
        program("frag", "sample", dataset, *draw)
    names = {name: names_in(f"{name}.frag") for name in ("again", "clinic", "admitted")}
    assert [WITHDRAWN in one for one in names.values()] == [False, False, True], names
    return names | {"repaired": repaired}


def content_of_large_file():
    return b"".join(b"%d\n" % number for number in range(1000))


def finish_jobs(worker):
    """Returns the newest job."""

    def have_ended():
        assert worker.runs()
        jobs = listed()
        return all(one["state"] == "finished" for one in jobs) and jobs

    ended = until(have_ended, "the end of all jobs")
    assert not any(one["stopped"] for one in ended), ended
    return ended[0]


def learned_in(weights):
    """All tensors that learn, in one row."""
    tensors = opened(weights)[1]
    return np.concatenate([tensors[name] for name in sorted(tensors) if LEARNS.search(name)])


def version_of(number):
    return as_owner("anna", f"/v1/weights/{number}")


def finish_tuning(worker):
    """The job is in its last round but one: `a` has delivered, and `b` holds a lease."""
    ended = finish_jobs(worker)
    last, before = (learned_in(version_of(ended["weights"] - back)) for back in (0, 1))
    lost = abs(last - before).max()
    assert lost > 10 * TRAINED, f"the limit would hardly show a lost round: {lost}"
    return {"job": only("name owner rounds closed weights", ended), "learned": last[::16].tolist()}


def tuning():
    with StandingGrid() as grid:
        reopen(grid)
        before = {"before": listed(), "copies": list(holdings("anna")["copies"])}
        with grid.worker("b") as worker:
            answers = finish_tuning(worker)
    run("fragagg replay --state grid --job 1")
    return before | answers


def renew_partial_file(files):
    """Its name is a digest of its full path and its content. It is kept for only a week."""
    (partial,) = files.glob("work/partial/*")
    named = f"{files}/images/{LARGE_FILE}/{digest_of(content_of_large_file())}"
    partial.rename(partial.with_name(hashlib.sha256(named.encode()).hexdigest())).touch()


def continue_upload(person):
    content = content_of_large_file()
    sent = json.loads(person.put(LARGE_FILE, content, 0, 0)[1])["stored"]
    assert sent > 0, "the upload begins again"
    assert person.put(LARGE_FILE, content, sent)[0] == 200
    assert (person.folder() / "images" / LARGE_FILE).read_bytes() == content
    return sent


def classes_of(person, result):
    status, text = person.request("GET", f"/files/own/work/results/{result}/classes.csv")
    assert status == 200, text
    return [only("image class", row) for row in csv.DictReader(text.decode().splitlines())]


def people_of(lab):
    links = read("laboratory.json")["links"].values()
    return [Person(f"https://127.0.0.1:{lab.port}/#{link}") for link in links]


def laboratory():
    """Ben's training was running, and Anna's classification was waiting for it."""
    rename_records()
    stored = read("laboratory.json")
    renew_partial_file(Path("lab/projects", stored["shared"], "files").absolute())
    with Laboratory() as lab:
        lab.open(OF_LABORATORY)
        anna, ben, gone = people_of(lab)
        shared, own = anna.within(stored["shared"]), ben.within(stored["own"])
        tasks = [only("kind number resumed by", one.wait_for_task()) for one in (own, shared)]
        assert gone.request("GET", "/v1/laboratory")[0] == 401
        assert anna.within(own.project).request("GET", "/v1/project")[0] == 404
        assert shared.put("again.png", Path("images/gels/fine/0.png").read_bytes())[0] == 410
        projects = ben.ask("/v1/laboratory")["projects"]
        return {
            "tasks": tasks,
            "projects": {one["name"]: one["members"] for one in projects},
            "stored bytes": continue_upload(shared),
            "files": [one.ask("/v1/files") for one in (shared, own)],
            "trained on": own.ask("/v1/models/1")["verdict"]["items"],
            "model": only("number unit grade", shared.ask("/v1/project")["models"][0]),
            "corrections": shared.ask("/v1/images")["corrections"],
            "reviews": shared.ask("/v1/results/1/reviews"),
            "results": [classes_of(shared, number) for number in (1, 2)],
        }


PARTS = {
    "tuned": (tuned, TUNED),
    "shortcut": (shortcut, PREDICTED),
    "pixels": (pixels, TIES),
    "exports": (exports, TUNED),
    "withdrawals": (withdrawals, 0),
    "tuning": (tuning, TRAINED),
    "laboratory": (laboratory, 0),
}
RELEASE = Release("0.5.0", PARTS)

if __name__ == "__main__":
    RELEASE.check(RELEASE.recorded())
