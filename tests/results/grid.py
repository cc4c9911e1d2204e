# SPDX-License-Identifier: Apache-2.0
"""Measures `embed` on a grid with real workers, for docs/explanation/results.md.

Needs DINOv2-S, nginx, Pillow, and two idle cores. FRAG_BIN_DIR names the programs.
"""

import argparse
import os
import signal
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "programs"))

from auto_images import Sets, link
from services import Service
from standing_grid import StandingGrid, run

EMBED = "fragtrain embed pollen.frag --from facebook/dinov2-small --precision full --threads 1"


def cut_pollen(sets: Sets) -> None:
    link(sets.by_class("pollen"), Path("pollen"))
    run("frag cut pollen pollen.frag --fit whole --split train")


def embedded(line: str) -> float:
    """The time from the start of the program."""
    began = time.perf_counter()
    run(f"{EMBED} {line}")
    return time.perf_counter() - began


def rows_in(folder: str) -> bytes:
    """A probe reads every feature, and its weights show each bit."""
    run(f"{EMBED.replace('embed', 'probe')} --features {folder} -o {folder}.safetensors")
    return Path(f"{folder}.safetensors").read_bytes()


def pinned_worker(grid: StandingGrid, core: int) -> Service:
    worker = grid.enter_context(grid.worker(f"w{core}")).says("waiting for a task")
    for thread in os.listdir(f"/proc/{worker.process.pid}/task"):
        os.sched_setaffinity(int(thread), {core})
    return worker


def features(sets: Sets) -> None:
    cut_pollen(sets)
    seconds = {"here": embedded("--features here")}
    with StandingGrid() as grid:
        grid.open()
        for core, name in enumerate(("one", "two")):
            pinned_worker(grid, core)
            seconds[name] = embedded(f"--features {name} --invitation anna.json")
        killed = grid.enter_context(grid.worker("killed")).says("waiting")
        grid.enter_context(grid.worker("slow", "--priority normal --throttle 0.1")).says("waiting")
        with Service("embed", f"{EMBED} --features four --invitation anna.json") as embed:
            killed.says("features").process.send_signal(signal.SIGKILL)
            assert embed.process.wait() == 0
    print(seconds, f"ratio {seconds['one'] / seconds['two']:.2f}")
    print("four workers equal one process:", rows_in("four") == rows_in("here"))


def main() -> None:
    parts = {"features": features}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=parts)
    parser.add_argument("--work", type=Path, required=True, help="a new folder for each part")
    options = parser.parse_args()
    options.work.mkdir(exist_ok=True)
    data = Path(os.environ.get("FRAG_TEST_DATA", "../shared/data")).resolve()
    os.chdir(options.work)
    parts[options.part](Sets(data, Path.cwd()))


if __name__ == "__main__":
    main()
