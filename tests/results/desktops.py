# SPDX-License-Identifier: Apache-2.0
"""Measures the pip worker, for docs/explanation/results.md.

Run it with a Python that has torch 2, psutil, xxhash, SciPy and Pillow. It needs DINOv2-S, nginx,
and --raw as for tuning.py. FRAG_BIN_DIR names the programs, and FRAG_WINDOWS the folder of
tests/install-windows if the worker shall run under Wine.
"""

import argparse
import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path
from statistics import median

sys.path += [str(Path(__file__).resolve().parents[1] / one) for one in ("worker", "peers")]

from pip_workers import ROOT, PipWorker  # noqa: I001

import psutil
import torch
import tune_torch
from services import Service, until
from standing_grid import StandingGrid, run
from tuning import lay_out_mitoses, rows_of, tell_model, tell_tests, tuning_job

from programs import fragd

ANNA = "--invitation anna.json"
AUTO = f"fragtrain auto train --labels ../train.csv -o model --features features {ANNA}"
# The step of tune_torch.py, in the rounds that `auto` plans for several workers.
TUNING = """from = "facebook/dinov2-small"
input = 98
rounds = 1000
sample = { count = 256, repeats = true }
[local]
batch = 16
optimizer = "adamw"
learning_rate = 5e-4
clip = 1
freeze = 4
adapters = 8
pad = true
augment = "rotate,mirror,shift,stain"
"""


def seconds_of(process: psutil.Process) -> float:
    return sum(process.cpu_times()[:2])


def native(grid: StandingGrid) -> None:
    """`auto` with two workers of fragtrain."""
    for name in "one", "two":
        grid.enter_context(grid.worker(name)).says("waiting")
    run(AUTO)
    tell_model()
    tell_tests(["test"])


def mixed(grid: StandingGrid) -> None:
    """The same with one of each kind. Each is killed once in the rounds, and started again."""
    pip = grid.enter_context(PipWorker("pip")).says("joined")
    ours = grid.enter_context(grid.worker("native")).says("waiting")
    with Service("auto", AUTO) as auto:
        tuning_job(closed=2)
        pip.cut_power()
        pip.start()
        tuning_job(closed=4)
        ours.kill()
        ours.start()
        assert auto.process.wait() == 0
    for worker in pip, ours:
        taken = re.findall(r"(features|loss).*, taken", worker.log.read_text())
        print(f"{worker.log.stem}: {taken.count('features')} parts, {taken.count('loss')} rounds")
    tell_model()
    tell_tests(["test"])


def speed(grid: StandingGrid) -> None:
    """Whole rounds, with their transfers, while the plain loop runs on the other core."""
    torch.set_num_threads(1)
    plain, table = tune_torch.pytorch(), Path("grid/jobs/1/rounds.csv")
    run("frag cut train train.frag --fit whole --split train")
    with fragd("train.frag") as (process, mirror), PipWorker("pip").says("joined") as worker:
        Path("job.toml").write_text(f'mirrors = ["{mirror}"]\n{TUNING}')
        run(f"fragtrain submit job.toml {ANNA}")
        watched = psutil.Process(process.pid), worker.computing()
        before, rates = list(map(seconds_of, watched)), []
        while len(rounds := until(lambda: table.exists() and rows_of(table), "a round")) < 8:
            rates.append(plain())
        of_mirror, of_worker = (seconds_of(watched[i]) - before[i] for i in (0, 1))
    rate = 256 * 6 / (float(rounds[7]["opened"]) - float(rounds[1]["opened"]))
    print(f"{rate:.1f} fragments/s against {median(rates):.1f}: {rate / median(rates):.2f}")
    print(f"mirror: {of_mirror:.1f} s against {of_worker:.1f} s: {of_mirror / of_worker:.1%}")


def fresh(grid: StandingGrid) -> None:
    """Installs the wheel, with what it requires, from the aggregator and from git."""
    command = json.loads(run(f"fragtrain status --grid --json {ANNA}"))["install"]
    from_git = ["-m", "pip", "install", f"git+file://{ROOT}#subdirectory=python/worker"]
    run("frag cut test test.frag --fit whole --split train")
    for name, words in ("aggregator", shlex.split(command)[1:]), ("git", from_git):
        subprocess.run([sys.executable, "-m", "venv", "--clear", "fresh"], check=True)
        program = os.path.abspath("fresh/bin/python")
        subprocess.run([program, *words, "--quiet", "--no-compile"], check=True)
        with fragd("test.frag") as (_, mirror), PipWorker(f"from-{name}", path="", program=program):
            Path("job.toml").write_text(f'mirrors = ["{mirror}"]\nrounds = 2\nsample.count = 100')
            print(f"from {name}:", run(f"fragtrain submit job.toml {ANNA} --wait"), flush=True)


def main() -> None:
    parts = {one.__name__: one for one in (native, mixed, speed, fresh)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=parts)
    parser.add_argument("--work", type=Path, required=True, help="a new folder for each run")
    parser.add_argument("--raw", type=lambda name: Path(name).resolve(), required=True)
    options = parser.parse_args()
    options.work.mkdir()
    os.chdir(options.work)
    lay_out_mitoses(options.raw)
    with StandingGrid() as grid:
        grid.open()
        parts[options.part](grid)


if __name__ == "__main__":
    main()
