# SPDX-License-Identifier: Apache-2.0
"""Measures a command line with all processes that it waits for."""

import os
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

SHORT_RUN, TRIES = 1.0, 3  # a run of fewer seconds is the best of so many


class Cost(NamedTuple):
    processor: float  # seconds
    clock: float
    memory: float  # the MiB of the largest process


def shell(line, before=()):
    done = subprocess.run(
        [*before, "bash", "-ec", line], capture_output=True, text=True, stdin=subprocess.DEVNULL
    )
    if done.returncode != 0:
        raise RuntimeError(f"{line}\n{done.stdout[-1000:]}{done.stderr[-2000:]}")


def cost_of(line, preparation="", cores=1):
    """Both write into `out`, which is emptied first. Only the line is timed."""
    allowed = ",".join(map(str, sorted(os.sched_getaffinity(0))[-cores:]))
    # The shell's times have milliseconds, and those of GNU time only hundredths.
    timed = f"TIMEFORMAT='%U %S %R'; {{ time {{ ({line}) 2>&3; }}; }} 3>&2 2>out/times"
    costs = []
    while not costs or (len(costs) < TRIES and costs[0].clock < SHORT_RUN):
        shutil.rmtree("out", ignore_errors=True)
        Path("out").mkdir()
        shell(preparation)
        shell(timed, ["taskset", "-c", allowed, "/usr/bin/time", "-f", "%M", "-o", "out/memory"])
        user, system, clock = map(float, Path("out/times").read_text().split())
        costs.append(Cost(user + system, clock, int(Path("out/memory").read_text()) / 1024))
    return min(costs)
