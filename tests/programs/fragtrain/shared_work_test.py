# SPDX-License-Identifier: Apache-2.0
"""An owner computes beside the workers, waits for none of them, and leaves nothing on the grid."""

import contextlib
import json
import os
import signal
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path

import numpy as np
from altered_worker import add_noise, altered_worker
from services import Service, until
from standing_grid import StandingGrid, ask, jobs, run

ANNA = "--invitation anna.json"
SETTINGS = "large.frag --from encoder --threads 1 --precision full"
PREDICT = "fragtrain predict encoder large.frag --threads 1 --angles 0:330:30"


def features_in(folder: str) -> bytes:
    """Probing reads every feature, and its weights show each bit."""
    run(f"fragtrain probe {SETTINGS} --features {folder} -o {folder}.safetensors")
    return Path(f"{folder}.safetensors").read_bytes()


def is_tidy() -> bool:
    return not jobs() and not ask("/v1/owner")["copies"]


def delivered() -> int:
    return sum(len(ask(f"/v1/jobs/{job}/results")["parts"]) for job in jobs())


@contextlib.contextmanager
def held(service: Service) -> Iterator[None]:
    service.process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        service.process.send_signal(signal.SIGCONT)


@contextlib.contextmanager
def after_first_part(line: str) -> Iterator[Service]:
    """The owner stands still from the start of its job until a worker has delivered."""
    until(lambda: ask("/v1/owner")["workers"], "the worker")
    with Service("owner", f"{line} {ANNA}") as owner:
        until(lambda: not owner.runs() or "open" in str(jobs()), "the job")
        with held(owner):
            assert owner.runs() and jobs(), "the owner has finished too early"
            until(delivered, "a part")
        yield owner


def check_without_workers() -> None:
    with Service("alone", f"{PREDICT} -o alone.csv {ANNA}") as owner:
        assert owner.says("computes alone").process.wait() == 0
        assert "leave this machine" not in owner.log.read_text()
    assert Path("alone.csv").read_bytes() == Path("here.csv").read_bytes() and is_tidy()


def check_stuck_worker(grid: StandingGrid) -> None:
    """Its first part differs by a rounding, which shows that it is used. The second never comes."""
    parts, released = [], threading.Event()

    def deliver_one(rows: np.ndarray, *_: object) -> None:
        rows[0] = np.nextafter(rows[0], np.inf)
        parts.append(len(rows))
        if len(parts) > 1:
            released.wait()

    grid.callback(released.set)
    worker = altered_worker(grid, "stuck", deliver_one)
    with after_first_part(f"fragtrain embed {SETTINGS} --features shared") as owner:
        assert owner.says("has deleted its copy").process.wait() == 0
    released.set()
    worker.stop()
    assert is_tidy()
    again = json.loads(run(f"fragtrain embed {SETTINGS} --features shared --json"))
    assert again["computed"] == 0 and features_in("shared") != features_in("here")


def check_noisy_worker(grid: StandingGrid) -> None:
    worker = altered_worker(grid, "noisy", add_noise)
    with after_first_part(f"fragtrain embed {SETTINGS} --features checked") as owner:
        assert owner.says("the worker noisy computes wrong numbers").process.wait() == 0
    worker.stop()
    assert features_in("checked") == features_in("here") and is_tidy()


def check_kill(grid: StandingGrid) -> None:
    line = f"{PREDICT} -o shared.csv"
    with grid.worker("desk") as worker:
        with after_first_part(line) as owner:
            owner.kill()
        assert jobs() and not Path("shared.csv").exists()
        with held(worker):
            run(f"{line} {ANNA}")
    assert Path("shared.csv").read_bytes() == Path("here.csv").read_bytes() and is_tidy()


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, StandingGrid() as grid:
        os.chdir(folder)
        os.environ.update(XDG_CACHE_HOME=f"{folder}/cache", XDG_STATE_HOME=f"{folder}/state")
        run("frag synth large --size 160x128 --per-class 2")
        run("frag cut large large.frag --tile 64 --angles 0:330:30 --split train")
        network = "--model resnet18 --input 64 --epochs 1 --count 16 --threads 1"
        run(f"fragtrain fit large.frag {network} -o encoder")
        run(f"{PREDICT} -o here.csv")
        grid.open()
        check_without_workers()
        check_stuck_worker(grid)
        check_noisy_worker(grid)
        check_kill(grid)


if __name__ == "__main__":
    main()
