# SPDX-License-Identifier: Apache-2.0
"""`fragtrain sweep` trains the same runs as `fragtrain fit`.

That holds after kills and with several processes. Failed runs are recorded, errors in the file are
reported before any training, and the table is ranked.
"""
import csv
import json
import os
import subprocess
import tempfile
from pathlib import Path

os.environ["OMP_WAIT_POLICY"] = "passive"

from brakes import interrupt_at, kill_at
from programs import BIN, program

FIXED = """\
dataset = "gels.frag"
model = "small"
input = 16
epochs = 2
count = 30
batch = 8
checkpoint_every = 1
threads = 1
"""
GRID = FIXED + '[grid]\nlr = [0.02, 0.1]\nseed = [1, 2]\n'
RUNS = 4


def weights_of(run):
    return [(run / name).read_bytes() for name in ("weights.safetensors", "best.safetensors")]


class Sweeps:
    """Sweep files and their folders, next to the datasets."""

    def __init__(self, folder):
        self.folder = folder

    def words(self, toml, output, *more):
        (self.folder / f"{output}.toml").write_text(toml)
        return ["sweep", f"{output}.toml", "-o", output, *more]

    def sweep(self, toml, output, *more, status=0):
        words = self.words(toml, output, *more)
        return program("fragtrain", *words, status=status, cwd=self.folder)

    def command(self, toml, output, *more):
        return [os.path.join(BIN, "fragtrain"), *self.words(toml, output, *more)]

    def run(self, toml, output, *more):
        command = self.command(toml, output, *more)
        return subprocess.run(command, cwd=self.folder, capture_output=True, text=True)

    def start(self, toml, output):
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
        return subprocess.Popen(self.command(toml, output), cwd=self.folder, **pipes)

    def table(self, output):
        with open(self.folder / output / "sweep.csv", newline="") as file:
            return list(csv.DictReader(file))

    def weights(self, output):
        """{run: [last weights, best weights]}"""
        runs = sorted((self.folder / output).glob("run-*"))
        return {run.name: weights_of(run) for run in runs}

    def refused(self, toml, reason, status=3):
        message = self.sweep(toml, "refused", status=status)
        assert reason in message, message
        assert not (self.folder / "refused").exists()


def check_runs(sweeps):
    """The worst run equals a run of `fit`."""
    listed = sweeps.sweep(GRID, "whole", "--dry-run").splitlines()
    assert len(listed) == RUNS, listed
    assert listed[0].endswith("lr=0.02 seed=1") and listed[3].endswith("lr=0.1 seed=2"), listed
    assert not (sweeps.folder / "whole").exists()
    said = sweeps.sweep(GRID, "whole")
    assert "run 1/4: lr=0.02 seed=1 -> val 0." in said, said
    assert "epoch" not in said.split("rank")[0], said
    rows = sweeps.table("whole")
    assert len(rows) == RUNS and [row["rank"] for row in rows] == ["1", "2", "3", "4"], rows
    order = [(-float(row["val_accuracy"]), float(row["val_loss"])) for row in rows]
    assert order == sorted(order), rows

    worst = rows[-1]
    settings = ["--model", "small", "--input", 16, "--epochs", 2, "--count", 30, "--batch", 8]
    words = [*settings, "--threads", 1, "--lr", worst["lr"], "--seed", worst["seed"]]
    program("fragtrain", "fit", "gels.frag", *words, "-o", "alone", cwd=sweeps.folder)
    alone = weights_of(sweeps.folder / "alone")
    assert sweeps.weights("whole")[worst["run"]] == alone
    results = json.loads((sweeps.folder / "alone/run.json").read_text())["results"]
    assert int(worst["best_epoch"]) == results["best_epoch"], (worst, results)
    assert int(worst["trained_epochs"]) == 2, worst
    words = [Path("whole") / worst["run"], "gels.frag", "--count", 15, "--json"]
    answer = json.loads(program("fragtrain", "eval", *words, cwd=sweeps.folder))
    assert 0 <= answer["accuracy"] <= 1

    said = sweeps.sweep(GRID, "whole")
    assert "-> " not in said and said.startswith("rank"), said
    told = json.loads(sweeps.sweep(GRID, "whole", "--json"))
    assert [run["run"] for run in told["runs"]] == [row["run"] for row in rows], told
    assert told["runs"][0]["settings"]["seed"] in (1, 2), told


def check_kills(sweeps, whole):
    """kill -9 within a run, at its end, and before its record. The weights are the same."""
    command, folder = sweeps.command(GRID, "killed"), sweeps.folder
    for file, times in (
        ("run-*/checkpoint.safetensors.part", 5),
        ("run-*/weights.safetensors.part", 1),
        ("run-*/run.json", 3),
        ("sweep.csv.part", 1),
    ):
        kill_at(command, folder, file, times, cwd=folder, stdout=subprocess.DEVNULL)
    sweeps.sweep(GRID, "killed")
    assert sweeps.weights("killed") == whole


def check_interrupt(sweeps, whole):
    command, folder = sweeps.command(GRID, "stopped"), sweeps.folder
    said = interrupt_at(command, folder, "run-*/checkpoint.safetensors", cwd=folder)
    assert "To resume:" in said, said
    command = said.strip().splitlines()[-1]
    assert command.endswith("sweep stopped.toml -o stopped"), said
    words = ["bash", "-c", command]
    subprocess.run(words, cwd=sweeps.folder, check=True, stdout=subprocess.DEVNULL)
    assert sweeps.weights("stopped") == whole


def check_two_at_once(sweeps, whole):
    """Two processes share the runs, train each once, and the table has all."""
    processes = [sweeps.start(GRID, "shared") for _ in range(2)]
    trained = []
    for process in processes:
        said, problems = process.communicate()
        assert process.returncode == 0, problems
        trained += [line.split(":")[0] for line in said.splitlines() if " -> " in line]
    assert sorted(trained) == [f"run {i}/4" for i in range(1, 5)], trained
    assert sweeps.weights("shared") == whole
    assert [row["status"] for row in sweeps.table("shared")] == ["finished"] * RUNS


def check_failures(sweeps):
    """A diverging run is recorded with its reason, and the other runs are trained."""
    toml = FIXED.replace('"small"', '"mlp"') + "[grid]\nlr = [1e6, 0.01]\n"
    message = sweeps.sweep(toml, "failing", status=8)
    assert "1 of 2 runs failed; retry them with --retry-failed" in message, message
    finished, failed = sweeps.table("failing")
    assert finished["status"] == "finished" and finished["lr"] == "0.01", finished
    assert failed["status"] == "failed" and not failed["rank"], failed
    assert "not finite" in failed["reason"], failed
    record = sweeps.folder / "failing/bag" / (failed["run"] + ".json")
    before = record.read_bytes()
    sweeps.sweep(toml, "failing", status=8)
    assert record.read_bytes() == before
    sweeps.sweep(toml, "failing", "--retry-failed", status=8)
    assert record.read_bytes() != before


def check_changes(sweeps):
    """A changed file keeps the runs that both files describe, and names the others."""
    first = FIXED + "[grid]\nseed = [1, 2]\n"
    sweeps.sweep(first, "changing")
    before = sweeps.weights("changing")
    left = next(row["run"] for row in sweeps.table("changing") if row["seed"] == "1")
    done = sweeps.run(FIXED + "[grid]\nseed = [3, 2]\nlr = [0.02]\n", "changing")
    assert done.returncode == 0, done
    assert "run 1/2: seed=3" in done.stdout and "run 2/2" not in done.stdout, done
    assert f"ignoring 1 run that does not belong to this sweep: {left}" in done.stderr, done.stderr
    assert {run: sweeps.weights("changing")[run] for run in before} == before
    assert len(sweeps.table("changing")) == 2


def check_random(sweeps):
    search = "[random]\nruns = 3\nseed = 5\n[random.choices]\nlabel_smoothing = [0, 0.1]\n"
    lr, clip = "lr = { log_uniform = [0.001, 0.1] }\n", "clip = { uniform = [0.5, 2] }\n"
    toml = FIXED + search + lr + clip + "patience = { integers = [1, 9] }\n"
    listed = json.loads(sweeps.sweep(toml, "drawn", "--dry-run", "--json"))["runs"]
    assert len({run["run"] for run in listed}) == 3, listed
    assert {run["status"] for run in listed} == {"open"}, listed
    for run in listed:
        assert 0.001 <= run["settings"]["lr"] <= 0.1 and 0.5 <= run["settings"]["clip"] <= 2, run
    few = search.replace("runs = 3", "runs = 12") + "lr = [0.1]\n"
    done = sweeps.run(FIXED + few, "drawn", "--dry-run")
    assert len(done.stdout.splitlines()) == 2 and "equals run" in done.stderr, done


def check_folds(sweeps):
    recipe = ["--tile", 64, "--angles", "0:330:90", "--split", "2 folds"]
    program("frag", "cut", "images", "folds.frag", *recipe, cwd=sweeps.folder)
    toml = FIXED.replace("gels.frag", "folds.frag") + "folds = 2\n[grid]\nlr = [0.02, 0.1]\n"
    sweeps.sweep(toml, "folded")
    for row in sweeps.table("folded"):
        run = sweeps.folder / "folded" / row["run"]
        folds = json.loads((run / "folds.json").read_text())
        assert abs(float(row["val_accuracy"]) - folds["mean"]) < 1e-12, (row, folds)
        assert abs(float(row["deviation"]) - folds["deviation"]) < 1e-12, (row, folds)
        assert (run / "fold1/weights.safetensors").exists()
    toml = FIXED.replace("gels.frag", "folds.frag") + "[grid]\nlr = [1]\n"
    sweeps.refused(toml, "use --folds 2", 2)


def check_refusals(sweeps):
    grid = "[grid]\nlr = [0.1]\n"

    def refused(toml, line, problem):
        sweeps.refused(toml, f"refused.toml:{line}: {problem}")

    refused("epoch = 3\n" + grid, 1, 'unknown key "epoch"; did you mean epochs?')
    refused("resume = 1\n" + grid, 1, 'unknown key "resume"; the keys are dataset, ')
    refused(FIXED + "[grid]\nlr = [0.1, -1]\n", 10, '"lr": -1 is not between 0 and 1000000')
    refused(FIXED + '[grid]\nlr = ["fast"]\n', 10, '"lr": ')
    refused(FIXED + "lr = [0.1, 0.2]\n[grid]\nseed = [1]\n", 9, '"lr"')
    ranges = "[random]\nruns = 1\n[random.choices]\npatience = { uniform = [1, 5] }\n"
    refused(FIXED + ranges, 12, '"patience": ')
    refused(FIXED + "[grid]\nlr = []\n", 10, '"lr" is an empty list')
    refused(FIXED + "[grid]\nbatch = [8]\n", 10, '"batch" is also set in refused.toml:6')
    sweeps.refused(FIXED + 'split = "train"\nfolds = 2\n' + grid, "excludes")
    sweeps.refused("epochs = 2\n" + grid, "dataset is required")
    place = "refused.toml: run 2/2 (momentum=0.5 optimizer=adam)"
    choices = '[grid]\nmomentum = [0.5]\noptimizer = ["sgd", "adam"]\n'
    sweeps.refused(FIXED + choices, place + ": --momentum applies only to sgd", 2)
    sweeps.refused(FIXED + 'class_weights = "1,2"\n' + grid, "2 numbers for 3 classes", 2)
    program("frag", "split", "gels.frag", "--split", "100/0/0", cwd=sweeps.folder)
    sweeps.refused(FIXED + grid, 'needs a split "val"; the dataset has the splits train;', 2)
    message = program("fragtrain", *sweeps.words(GRID, "images"), status=2, cwd=sweeps.folder)
    assert "images is not empty and holds no sweep" in message, message


def main():
    with tempfile.TemporaryDirectory() as name:
        sweeps = Sweeps(Path(name))
        program("frag", "synth", "images", "--size", "160x128", "--per-class", 4, cwd=name)
        recipe = ["--tile", 64, "--angles", "0:330:90", "--split", "50/25/25"]
        program("frag", "cut", "images", "gels.frag", *recipe, cwd=name)
        check_runs(sweeps)
        whole = sweeps.weights("whole")
        check_kills(sweeps, whole)
        check_interrupt(sweeps, whole)
        check_two_at_once(sweeps, whole)
        check_failures(sweeps)
        check_changes(sweeps)
        check_random(sweeps)
        check_folds(sweeps)
        check_refusals(sweeps)


main()
