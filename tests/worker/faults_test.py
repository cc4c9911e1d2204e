# SPDX-License-Identifier: Apache-2.0
"""A pip worker blames its machine only for the faults of that, and the job outlasts them."""

from pip_workers import SOURCES, PipWorker  # noqa: I001

import os
import tempfile
from pathlib import Path

from services import until
from standing_grid import StandingGrid, ask, run, state_of

from programs import fragd

PATH = f"{Path(__file__).resolve().with_name('faulty')}:{SOURCES}"
OF_MACHINE, OF_OTHERS = "gives up with cause=machine;", "gives up with cause=;"
# What the worker says, whether it has joined, and its exit status.
FAULTS = {
    "no numpy": ("does not load (ModuleNotFoundError", False, 1),
    "numpy": ("Numpy is not available; install the worker again", False, 7),
    "numpy in a task": (OF_MACHINE, True, 1),
    "job": (OF_OTHERS, True, 1),
    "job crashes": (OF_OTHERS, True, 1),
    "gpu that is named, and too small": (OF_OTHERS, True, 1),
}


def plant(fault):
    Path("next").write_text(fault)
    os.replace("next", "fault")


def submit():
    run("fragtrain submit job.toml --invitation anna.json")


def check_blame():
    for number, (fault, (words, joins, status)) in enumerate(FAULTS.items()):
        plant(fault)
        options = f"--invitation desks.json --once --device {'cuda' if 'gpu' in fault else 'auto'}"
        with PipWorker(f"bad{number}", options, PATH) as worker:
            assert worker.says(words).process.wait() == status, fault
            assert ("joined" in worker.log.read_text()) == joins, fault
            if "crashes" in fault:
                failures = {one["name"]: one["failure"] for one in ask("/v1/status")["workers"]}
                assert "ended with status 11" in failures[f"bad{number}"], failures


def check_recovery():
    plant("gpu fails")
    with PipWorker("desk", "--invitation desks.json --priority idle", PATH) as worker:
        worker.says(OF_MACHINE).says("its GPU has failed").says("taken").says("the job has ended")
        assert not ask("/v1/status")["stopped"]
        worker.says("with cuda")
        plant("gpu crashes, then a crowd")
        submit()
        worker.says("status 11")
        worker.says("its GPU has failed").says("resting while other programs")
        assert OF_OTHERS in worker.log.read_text()  # it may overtake the lines of the parent
        until(lambda: state_of("desk") == "resting", "its rest")
        assert not worker.computing()
        plant("")
        worker.says("taken").says("joined")
        plant("suspend")
        worker.says("the machine was suspended")


def main():
    with tempfile.TemporaryDirectory() as folder, StandingGrid() as grid:
        os.chdir(folder)
        run("frag synth images --size 128x128 --per-class 2")
        run("frag cut images few.frag --tile 32 --angles 0 --split train")
        grid.open()
        _, mirror = grid.enter_context(fragd("few.frag"))
        keys = "input = 16\nrounds = 1\nsample.count = 24\nlease_s = 5"
        Path("job.toml").write_text(f'mirrors = ["{mirror}"]\n{keys}')
        submit()
        check_blame()
        check_recovery()


if __name__ == "__main__":
    main()
