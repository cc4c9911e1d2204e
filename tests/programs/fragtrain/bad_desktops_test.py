# SPDX-License-Identifier: Apache-2.0
"""Desktops that rest, fail or compute wrong numbers are named, and the owner's result is right."""

import functools
import json
import os
import re
import shutil
import signal
import tempfile
import time
from pathlib import Path

from altered_worker import add_noise, altered_worker
from services import Service, until
from standing_grid import StandingGrid, jobs, run, state_of

ANNA = "--invitation anna.json"
WORKERS = f"{ANNA} --workers-only"
SETTINGS = "large.frag --from encoder --input 48 --threads 1 --precision full"


@functools.cache
def features_in(folder):
    """Probing reads every feature, and its weights show each bit."""
    run(f"fragtrain probe {SETTINGS} --features {folder} -o {folder}.safetensors")
    return Path(f"{folder}.safetensors").read_bytes()


def check_resting(grid):
    day = time.strftime("%a", time.localtime(time.time() + 3 * 86400)).lower()
    with grid.worker("night", f"--hours {day}") as night:
        until(lambda: state_of("night") == "resting", "the worker's excuse")
        (listed,) = json.loads(run(f"fragtrain status --grid --json {ANNA}"))["workers"]
        assert "--hours" in listed["reason"] and "cpu" in listed["device"]
        assert "night is resting" in run(f"fragtrain status --grid {ANNA}")
        night.process.send_signal(signal.SIGHUP)
        assert night.process.wait() == 0


def check_noise(grid):
    """The honest worker has started, but stands still until the noisy one has been named."""
    honest = grid.enter_context(grid.worker("honest")).says("waiting")
    honest.process.send_signal(signal.SIGSTOP)
    grid.callback(honest.process.send_signal, signal.SIGCONT)
    noisy = altered_worker(grid, "noisy", add_noise)
    with Service("embed", f"fragtrain embed {SETTINGS} --features checked {WORKERS}") as embed:
        embed.says("the worker noisy computes wrong numbers")
        honest.process.send_signal(signal.SIGCONT)
        assert embed.process.wait() == 0
    noisy.stop()
    honest.stop()
    delivered = re.findall(r"features, (\d+) fragments .*, taken", honest.log.read_text())
    assert sum(map(int, delivered)) == json.loads(run("frag info large.frag --json"))["fragments"]
    assert "worker honest computes" not in embed.log.read_text()
    assert features_in("checked") == features_in("here")
    assert not jobs()


def check_interrupted_run(grid):
    """The worker leaves in the middle of a run, because its invitation has changed."""
    keys = 'dataset = "large.frag"\nmodel = "mlp"\ninput = 8\nepochs = 100000\npatience = 0\n'
    Path("sweep.toml").write_text(f"{keys}[grid]\nlearning_rate = [0.001]\n")
    with (
        grid.worker("guest") as guest,
        Service("sweep", f"fragtrain sweep sweep.toml -o sweep {ANNA}"),
    ):
        until(lambda: list(Path("guest").glob("*/private/*/run/*")), "the beginning of the run")
        Path("desks.json").touch()
        guest.says("joining again").says("joined")
        until(lambda: state_of("guest") == "working", "the second attempt")
        assert ", taken" not in guest.log.read_text()
    (job,) = jobs()
    for verb in "stop", "remove":
        run(f"fragtrain job {verb} --job {job} {ANNA}")


def check_failure(grid):
    Path("broken").write_text("it cannot be a cache")
    with (
        grid.worker("broken") as broken,
        Service("embed", f"fragtrain embed {SETTINGS} --features alone {WORKERS}") as embed,
    ):
        embed.says("the worker broken fails").says("this machine computes the rest")
        assert embed.process.wait() == 0
        broken.says("trying again")
    assert features_in("alone") == features_in("here")
    assert not jobs()


def check_restore(grid):
    """Ben's job gets the number of Anna's, which the backup lacks."""
    grid.aggregator.stop()
    shutil.copytree("grid", "backup")
    grid.start_aggregator()
    Path("job.toml").write_text('mirrors = ["large.frag"]\nmodel = "mlp"\ninput = 8\n')
    line = "fragtrain submit job.toml --queue --invitation"
    with Service("submit", f"{line} anna.json --wait -o anna.safetensors") as anna:
        anna.says("quorum").process.send_signal(signal.SIGSTOP)
        numbers = list(jobs())
        grid.aggregator.stop()
        shutil.rmtree("grid")
        os.rename("backup", "grid")
        grid.start_aggregator()
        run(f"{line} ben.json")
        assert list(jobs()) == numbers
        anna.process.send_signal(signal.SIGCONT)
        assert anna.says("this job is gone").process.wait() != 0
    assert not Path("anna.safetensors").exists()


def main():
    signal.signal(signal.SIGHUP, signal.SIG_DFL)  # under nohup, the workers would ignore it
    with tempfile.TemporaryDirectory() as folder, StandingGrid() as grid:
        os.chdir(folder)
        os.environ["XDG_CACHE_HOME"] = f"{folder}/cache"
        run("frag synth large --size 160x128 --per-class 4")
        run("frag cut large large.frag --tile 32 --angles 0 --split 50/25/25")
        run("fragtrain fit large.frag --model small --input 48 --epochs 1 --count 60 -o encoder")
        grid.open()
        check_resting(grid)
        check_noise(grid)
        check_interrupted_run(grid)
        check_failure(grid)
        check_restore(grid)


if __name__ == "__main__":
    main()
