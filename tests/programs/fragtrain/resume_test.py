# SPDX-License-Identifier: Apache-2.0
"""`fragtrain fit` keeps its work when it is killed, is interrupted or fails.

--resume ends with the same weights as a run without an interruption.
"""
import json
import os
import re
import shutil
import struct
import subprocess
import tempfile
from pathlib import Path

os.environ["OMP_WAIT_POLICY"] = "passive"

from brakes import interrupt_at, kill_at
from programs import fragd, program
FRAGTRAIN = Path(os.environ["FRAG_BIN_DIR"]) / "fragtrain"
EPOCHS = 3
SETTINGS = {
    "--model": "mobilenet_v3_small", "--input": 32, "--optimizer": "adamw", "--epochs": EPOCHS,
    "--count": 12, "--batch": 4, "--label-smoothing": 0.1, "--clip": 1, "--warmup": "1",
    "--threads": 1,
}


def command(dataset, run, *more):
    """The settings above, except those that `more` sets."""
    words = [word for name, value in SETTINGS.items() if name not in more for word in (name, value)]
    return [str(word) for word in (FRAGTRAIN, "fit", dataset, "-o", run, *words, *more)]


def fit(dataset, run, *more, status=0):
    done = subprocess.run(command(dataset, run, *more), capture_output=True, text=True)
    assert done.returncode == status, (more, done.returncode, done.stdout, done.stderr)
    return done.stdout if status == 0 else done.stderr


def position(run):
    """(epoch, step) of a run's checkpoint, read from the file."""
    data = (run / "checkpoint.safetensors").read_bytes()
    (length,) = struct.unpack("<Q", data[:8])
    header = json.loads(data[8 : 8 + length])
    place = json.loads(header["__metadata__"]["frag"])["card"]["position"]
    return place["epoch"], place["step"]


def same(run, whole):
    for name in ("weights.safetensors", "best.safetensors"):
        assert (run / name).read_bytes() == (whole / name).read_bytes(), name
    # All columns of the history except speeds and times.
    histories = [(one / "history.csv").read_text().splitlines() for one in (run, whole)]
    ended, expected = ([line.split(",")[:6] for line in lines] for lines in histories)
    assert ended == expected


def check_kills(dataset, folder, whole):
    """kill -9 before the first checkpoint, within an epoch, and between the files of its end."""
    run = folder / "killed"
    run.mkdir()
    words = command(dataset, run, "--resume", "--checkpoint-every", 1)
    seen = []
    for file, times in (
        ("checkpoint.safetensors.part", 1),
        ("checkpoint.safetensors", 1),
        ("weights.safetensors", 1),
        ("run.json", 1),
        ("checkpoint.safetensors.part", 3),
    ):
        kill_at(words, run, file, times, stdout=subprocess.DEVNULL)
        seen.append((run / "checkpoint.safetensors").exists() and position(run))
    print("killed at", seen)
    assert seen == [False, (0, 1), (0, 3), (0, 3), (1, 1)], seen
    fit(dataset, run, "--resume")
    same(run, whole)
    said = fit(dataset, run, "--resume")
    assert f"resuming after {EPOCHS} epochs" in said and "epoch 1/" not in said, said


def check_interrupt(dataset, folder, whole):
    run = folder / "a run's"  # a shell needs quotes for this name
    words = command(dataset, run, "--checkpoint-every", 1)
    run.mkdir()
    said = interrupt_at(words, run, "checkpoint.safetensors")
    assert "holds the state after" in said and position(run) != (0, 0), said
    resume = said.strip().splitlines()[-1]
    assert resume.endswith(" --resume"), said
    subprocess.run(["bash", "-c", resume], check=True, stdout=subprocess.DEVNULL)
    same(run, whole)


def check_mirror(dataset, folder):
    """A mirror gives the weights of its folder, also if an epoch needs several render batches."""
    settings = ["--model", "mlp", "--epochs", 1, "--warmup", 0, "--count", 600, "--batch", 32]
    fit(dataset, folder / "local", *settings)
    with fragd(str(dataset)) as (_, mirror):
        fit(mirror, folder / "remote", *settings)
    same(folder / "remote", folder / "local")


def check_differences(dataset, other, folder, whole):
    """Other settings or another dataset are refused by name, and the run is unchanged."""
    run = folder / "kept"
    shutil.copytree(whole, run)
    before = {path.name: path.read_bytes() for path in run.iterdir()}
    schedules = 'schedule was "cosine", is "step"'
    classes = 'classes was ["cells","fibres","network"], is ["cells","fibres"]'
    for place, more, said in (
        (dataset, ["--lr", 0.5], "learning_rate was 0.001, is 0.5"),
        (dataset, ["--seed", 9, "--schedule", "step"], f"seed was 1, is 9; {schedules}"),
        (dataset, ["--model", "small"], 'model was "mobilenet_v3_small", is "small"'),
        (dataset, ["--epochs", 5], "epochs was 3, is 5"),
        (other, [], classes),
    ):
        message = fit(place, run, "--resume", *more, status=2)
        assert said in message and "Nothing was changed" in message, message
    message = fit(dataset, run, status=2)
    assert "--resume continues" in message, message
    fit(dataset, run, "--resume", "--force", status=2)
    data = before["checkpoint.safetensors"]
    (run / "checkpoint.safetensors").write_bytes(data[: len(data) // 2])
    message = fit(dataset, run, "--resume", status=3)
    assert "checkpoint.safetensors: the file is truncated" in message, message
    (run / "checkpoint.safetensors").write_bytes(data)
    assert {path.name: path.read_bytes() for path in run.iterdir()} == before


def check_not_a_number(dataset, folder):
    run = folder / "diverged"
    settings = ["--model", "small", "--optimizer", "sgd", "--clip", 0, "--lr", 1e5, "--warmup", 0]
    more = ["--checkpoint-every", 1, "--batch", 8, "--count", 90]
    message = fit(dataset, run, *settings, *more, status=3)
    named = r"\(fragments (\d+), \d+, \d+, \d+, \d+ and 3 more\)"
    found = re.search(r"not finite in epoch 1, batch (\d+) " + named, message)
    assert found, message
    step = int(found.group(1)) - 1
    assert f"holds the state after 0 epochs and {step} step" in message, message
    assert position(run) == (0, step), message


def check_early_stop(dataset, folder):
    run = folder / "patient"
    settings = ["--optimizer", "sgd", "--model", "small", "--clip", 0, "--lr", 0, "--patience", 1]
    said = fit(dataset, run, *settings)
    assert "stopped early: validation accuracy did not improve on" in said, said
    assert "(epoch 1) in 1 epoch" in said, said
    results = json.loads((run / "run.json").read_text())["results"]
    assert results["epochs"] == 2 and results["best_epoch"] == 1, results
    assert "stopped_early" in results, results
    assert "stopped early" in fit(dataset, run, *settings, "--resume")


def check_folds(dataset, folder):
    """A cross-validation resumes in its current fold and does not train finished folds again."""
    program("frag", "split", dataset, "--split", "2 folds")
    arguments = ["--model", "small", "--folds", 2, "--epochs", 1, "--warmup", 0]
    fit(dataset, folder / "folds", *arguments)
    shutil.copytree(folder / "folds/fold0", folder / "half/fold0")
    said = fit(dataset, folder / "half", *arguments, "--resume")
    assert said.count("epoch 1/1") == 1, said
    for name in ("fold0/weights.safetensors", "fold1/weights.safetensors", "folds.json"):
        assert (folder / "half" / name).read_bytes() == (folder / "folds" / name).read_bytes(), name


def check_seen_fold(dataset, folder):
    """Weights that were trained on the held-out fold give a warning."""
    words = command(dataset, folder / "seen", "--from", folder / "folds/fold0",
                    "--model", "small", "--folds", 2, "--epochs", 1, "--warmup", 0, "--count", 8)
    said = subprocess.run(words, capture_output=True, text=True, check=True).stderr
    assert said.count("the first weights were trained on") == 1, said


def main():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        program("frag", "synth", "images", "--size", "284x213", "--per-class", 6, cwd=folder)
        recipe = ["--tile", 64, "--angles", "0:330:90", "--split", "50/25/25"]
        program("frag", "cut", "images", "gels.frag", *recipe, cwd=folder)
        shutil.rmtree(folder / "images/network")
        program("frag", "cut", "images", "two.frag", *recipe, cwd=folder)
        dataset = folder / "gels.frag"
        fit(dataset, folder / "whole")
        check_kills(dataset, folder, folder / "whole")
        check_interrupt(dataset, folder, folder / "whole")
        check_mirror(dataset, folder)
        check_differences(dataset, folder / "two.frag", folder, folder / "whole")
        check_not_a_number(dataset, folder)
        check_early_stop(dataset, folder)
        check_folds(dataset, folder)
        check_seen_fold(dataset, folder)


main()
