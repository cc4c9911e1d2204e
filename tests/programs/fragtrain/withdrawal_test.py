# SPDX-License-Identifier: Apache-2.0
"""frag withdraw deletes kept features and names the models that saw the images; auto skips them."""

import json
import os
import shutil
import struct
import tempfile
from pathlib import Path

from changing_images import RECIPE, digest, files_of, id_of, picture, put, rows_of, wait_for_version
from services import Service

from programs import fragd, program

CACHE = Path("cache/libfrag/features")
FIT = ["--model", "mlp", "--epochs", 1, "--threads", 1]


def train(*words):
    return program("fragtrain", *words, "--from", "run", "--threads", 1)


def withdraw(*words, dataset="d"):
    return json.loads(program("frag", "withdraw", dataset, "--json", *words))


def become(user):
    os.environ["XDG_CACHE_HOME"] = os.path.abspath(user)
    os.environ["XDG_STATE_HOME"] = os.path.abspath(f"{user}.state")


def feature_files(folder):
    return {path.name for path in Path(folder).glob("*/*/*")}


def first_of(split):
    return next(name for name, row in rows_of("d").items() if row["split"] == split)


def check_features():
    """The files that go are those which an embedding of all other images lacks."""
    become("colleague")
    for folder in "named", "forgotten":
        train("embed", "d", "--features", folder)
    become("cache")
    for words in [], ["--features", "recorded"]:
        train("embed", "d", *words)
    shutil.copytree("d", "old")
    assert len(feature_files(CACHE)) == 24
    name = first_of("test")
    assert withdraw("--image", name, "--dry-run")["feature_files"] == 0
    assert "no features" in program("frag", "withdraw", "d", "--features", "im", status=4)
    assert withdraw("--image", name, "--features", "named")["feature_files"] == 3
    assert feature_files("recorded") == feature_files("named")
    train("embed", "d", "--features", "fresh")
    staying = feature_files("fresh")
    assert len(staying) == 23 and feature_files(CACHE) == feature_files("named") == staying
    assert withdraw("--features", "forgotten")["feature_files"] == 1
    assert feature_files("forgotten") == staying
    with fragd("d") as (_, url):
        wait_for_version(url, "d")
        become("reader")  # without a record of the withdrawal
        for _ in range(2):  # the second time after a program that still used the old version
            train("embed", "old")
            assert len(feature_files("reader/libfrag/features")) == 24
            train("embed", url)
            assert feature_files("reader/libfrag/features") == staying
        with fragd("old") as (_, stale):
            put("job.toml", f'mirrors = ["{stale}", "{url}"]\nrounds = 1\n'.encode())
            refusal = program("fragtrain", "simulate", "job.toml", status=7)
            assert "withdrawn" in refusal and "frag mirror" in refusal, refusal
        train("embed", "old")
        program("frag", "mirror", url, "copy")
        assert feature_files("reader/libfrag/features") == staying
        become("cache")


def check_features_without_marks():
    for folder in CACHE, Path("named"):
        path = min(folder.glob("*/*/*"))
        data = path.read_bytes()
        end = 8 + struct.unpack_from("<Q", data)[0]
        path.write_bytes(data[:end].replace(b"marks", b"other") + data[end:])
    notes = " ".join(withdraw("--features", "named")["notes"])
    assert "named still has 1 such file" in notes and "has lost 1 such file" in notes, notes
    assert (len(feature_files(CACHE)), len(feature_files("named"))) == (22, 23)


def check_models():
    names = {split: first_of(split) for split in ("train", "val", "test")}
    words = [word for name in names.values() for word in ("--image", name)]
    for i in range(6):
        put(f"others/{'ab'[i % 2]}/{i}.png", picture(100 + i))
    program("frag", "cut", "others", "others.frag", *RECIPE, "--split", "train")
    program("fragtrain", "fit", "others.frag", "-o", "apart", *FIT)
    program("fragtrain", "fit", "others.frag", "-o", "heir", "--from", "run", "--epochs", 1)
    models = ["--model", "run/weights.safetensors", "--model", "heir", "--model", "apart"]
    before = rows_of("d")
    assert "model card" in program(
        "frag", "withdraw", "d", *words, "--model", f"im/{names['val']}", status=3
    )
    assert rows_of("d") == before
    text = program("frag", "withdraw", "d", *words, *models, "--dry-run")
    assert "heir: trained on 1 source" in text and "apart: has seen none" in text, text
    own, heir, apart = withdraw(*words, *models)["models"]
    for use in own, heir:
        assert (use["trained"], use["validated"]) == ([names["train"]], [names["val"]]), use
        assert use["unknown"] == []
    assert apart["trained"] == apart["validated"] == apart["unknown"] == []


def check_another_box_of_the_same_file():
    def list_boxes(left):
        rows = [f"{path},{path[0]},{left},0,48,48\n" for path in rows_of("d")]
        put("boxes.csv", "".join(["path,class,x,y,w,h\n", *rows]).encode())

    list_boxes(0)
    labels = ["--labels", os.path.abspath("boxes.csv"), "--split", "train"]
    program("frag", "cut", "im", "boxes", *RECIPE, *labels)
    program("fragtrain", "fit", "boxes", "-o", "boxed", *FIT)
    list_boxes(8)
    program("frag", "update", "im", "boxes", "--remove", "--keep-days", 0)
    done = withdraw("--image", first_of("train"), "--model", "boxed", dataset="boxes")
    assert len(done["models"][0]["trained"]) == 1, done


def check_auto():
    """Its dataset is another one, with the same files."""
    auto = ["auto", "im", "-o", "model", "--force", "--independent", "--json"]
    train(*auto, "--features", "views")
    name = max(name for name, row in rows_of("d").items() if row["split"] == "train")
    mark = digest(f"libfrag/withdrawn/1|{rows_of('d')[name]['sha256']}".encode()).encode()

    def has_views():
        return any(mark in data for data in files_of("views").values())

    assert has_views()
    done = withdraw("--image", name, "--model", "model", "--features", "views")
    assert name in done["models"][0]["trained"] and done["feature_files"] > 0
    assert any("model/dataset.frag holds" in note for note in done["notes"]), done
    assert "model/dataset.frag" in program("frag", "withdraw", "model", "--image", name, status=2)
    own = "model/dataset.frag"
    assert "--images" in program("frag", "withdraw", own, "--group", name, status=2)
    assert "--force" in " ".join(withdraw("--group", name, "--images", "im", dataset=own)["notes"])
    for words in [], ["--tile", 24]:
        made = json.loads(train(*auto, "--features", "views", *words))
        assert any("withdrawn" in note for note in made["notes"]), made["notes"]
        for path in Path("model").rglob("*"):
            assert path.is_dir() or name.encode() not in path.read_bytes(), path
        assert not has_views()


def check_memory_of_workers():
    """Only `judge` asks the mirror. The others have a copy, which is withdrawn from first."""
    program("frag", "cut", "others", "served", *RECIPE, "--split", "train")
    shutil.copytree("served", "own")
    names = sorted(rows_of("served"))
    with fragd("served") as (_, mirror), Service("grid", "fragagg --state s --port 0") as grid:
        url = grid.says("listening on").says("\n").log.read_text().split()[-1]
        keys = 'model = "mlp"\ninput = 8\nrounds = 100000\nsample.holdout = 0.4\n'
        keys += "evaluation.every = 1"
        Path("job.toml").write_text(f'mirrors = ["{mirror}"]\n{keys}')
        program("fragtrain", "submit", "job.toml", "--aggregator", url)
        worker = f"fragtrain worker --aggregator {url} --threads 1"
        with Service("trainer", f"{worker} --data own --throttle 0.05") as trainer:
            with Service("site", f"{worker} --data own --evaluate") as site:
                site.says("accuracy")
                withdraw("--image", names[0], dataset="own")
                for one in trainer, site:
                    one.says(f"own holds dataset {id_of('own')[:12]}")
                site.says("accuracy")
            with Service("judge", f"{worker} --evaluate") as judge:
                judge.says("accuracy")
                withdraw("--image", names[1], dataset="served")
                assert judge.says("withdrawn").process.wait() == trainer.process.wait() == 0
        status = json.loads(program("fragtrain", "status", "--aggregator", url, "--json"))
        assert status["stopped"] and "withdrawn" in status["reason"], status


def main():
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        become("cache")
        for i in range(24):
            put(f"im/{'ab'[i % 2]}/patient{i}x.png", picture(i, 64))
        program("frag", "cut", "im", "d", *RECIPE, "--split", "50/25/25")
        program("fragtrain", "fit", "d", "-o", "run", "--input", 32, "--epochs", 1)
        check_features()
        check_features_without_marks()
        check_models()
        check_memory_of_workers()
        check_another_box_of_the_same_file()
        check_auto()
        os.chdir("/")


main()
