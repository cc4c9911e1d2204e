# SPDX-License-Identifier: Apache-2.0
"""`fragtrain fit` and `eval` on WebDataset tars, from `frag pack` and from Python's tarfile."""
import io
import json
import os
import shutil
import tarfile
import tempfile
from pathlib import Path

os.environ["OMP_WAIT_POLICY"] = "passive"

import numpy
from PIL import Image

from gels import cut_grouped_gels
from programs import program


def fit(places, run, *arguments, epochs=1, status=0):
    words = [*places, "-o", run, "--epochs", epochs, "--count", 60, "--threads", 1, *arguments]
    return program("fragtrain", "fit", *words, "--input", 16, status=status)


def evaluate(run, *places):
    words = [run, *places, "--count", 45, "--threads", 1, "--json"]
    return json.loads(program("fragtrain", "eval", *words))


def prepare(folder):
    """Packs a dataset with groups of two images."""
    cut_grouped_gels(folder, "50/25/25")
    words = ["-o", folder / "shards", "--count", 120, "--shard-fragments", 50]
    program("frag", "pack", folder / "gels.frag", *words)


def check_export(folder):
    """An export keeps the groups of its dataset. It can be given as a folder or as a pattern."""
    shards = folder / "shards"
    fit([shards], folder / "run")
    answer = evaluate(folder / "run", shards)
    table = (folder / "gels.frag/sources.jsonl").read_text()
    rows = [json.loads(line) for line in table.splitlines()]
    groups = {row["group"] for row in rows if row["split"] == "test"}
    assert answer["fragments"] == 45, answer
    assert answer["sources"] == sum(row["split"] == "test" for row in rows), answer
    assert answer["groups"] == len(groups) < 10, answer
    named = evaluate(folder / "run", f"{shards}/{{train,val,test}}-{{000000..000002}}.tar")
    assert named == answer, (named, answer)
    assert json.loads((folder / "run/run.json").read_text())["results"]["val_accuracy"] is not None
    words = [folder / "run", folder / "gels.frag", "--count", 45, "--threads", 1]
    dataset = program("fragtrain", "eval", *words)
    assert "accuracy" in dataset


def check_same_dataset(folder):
    """Tars are not another dataset than the one that they were packed from."""
    fit([folder / "gels.frag"], folder / "of_folder")
    for run, place in (("run", "gels.frag"), ("of_folder", "shards")):
        warnings = evaluate(folder / run, folder / place)["warnings"]
        assert not any("another dataset" in warning for warning in warnings), warnings
    words = [folder / "of_folder", folder / "gels.frag", "--split", "train", "--json"]
    warnings = json.loads(program("fragtrain", "eval", *words))["warnings"]
    assert any("so this is not a test" in warning for warning in warnings), warnings


def check_resume(folder):
    """A run resumes on its tars, also after a move, but not on other tars."""
    shutil.copytree(folder / "shards", folder / "elsewhere")
    fit([folder / "elsewhere"], folder / "run", "--resume")
    refused = fit([folder / "elsewhere/train-000000.tar"], folder / "run", "--resume", status=2)
    assert "dataset" in refused and "another training" in refused, refused


def write_tar(path, samples, **form):
    with tarfile.open(path, "w", **form) as tar:
        for name, data in samples:
            member = tarfile.TarInfo(name)
            member.size = len(data)
            tar.addfile(member, io.BytesIO(data))


def encoded(pixels, extension):
    file = io.BytesIO()
    Image.fromarray(pixels).save(file, {"jpg": "JPEG", "png": "PNG"}[extension])
    return file.getvalue()


def images(count, extension, prefix, seed):
    """Yields `count` small images, dark ones of class 0 and bright ones of class 1, with a .cls."""
    random = numpy.random.default_rng(seed)
    for i in range(count):
        image = random.integers(0, 100, (40, 48, 3), numpy.uint8) + numpy.uint8(120 * (i % 2))
        yield f"{prefix}{i:04d}.{extension}", encoded(image, extension)
        yield f"{prefix}{i:04d}.cls", str(i % 2).encode()


def check_foreign(folder):
    """Tars from other programs train, with names that are long and not ASCII.

    A few epochs are enough, because the classes differ in brightness.
    """
    long = "a-folder-with-a-long-näme/" * 6
    write_tar(folder / "train-000000.tar", images(40, "jpg", long, 1), format=tarfile.PAX_FORMAT)
    write_tar(folder / "train-000001.tar", images(40, "png", long, 2), format=tarfile.GNU_FORMAT)
    write_tar(folder / "test-000000.tar", images(60, "png", "", 3))
    train = folder / "train-{000000..000001}.tar"
    fit([train], folder / "foreign", epochs=8)
    answer = evaluate(folder / "foreign", folder / "test-000000.tar")
    assert [one["name"] for one in answer["classes"]] == ["0", "1"], answer
    assert answer["accuracy"] > 0.9, answer


def check_damage(folder):
    tar = folder / "train-000001.tar"
    whole = tar.read_bytes()
    tar.write_bytes(whole[:len(whole) // 2])
    message = fit([tar], folder / "cut", status=3)
    assert "train-000001.tar" in message and "bytes are intact" in message, message
    assert not (folder / "cut").exists()


def check_leak(folder):
    def sample(key):
        image = encoded(numpy.zeros((8, 8), numpy.uint8), "png")
        group = b'{"group": "patient-7"}'
        return [(key + ".png", image), (key + ".cls", b"0"), (key + ".json", group)]
    write_tar(folder / "leak-train.tar", sample("a"))
    write_tar(folder / "leak-test.tar", sample("b"))
    message = fit([folder / "leak-train.tar", folder / "leak-test.tar"], folder / "leak", status=7)
    for name in ("patient-7", "leak-train.tar/a", "leak-test.tar/b"):
        assert name in message, message


def main():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        prepare(folder)
        check_export(folder)
        check_same_dataset(folder)
        check_resume(folder)
        check_foreign(folder)
        check_damage(folder)
        check_leak(folder)


main()
