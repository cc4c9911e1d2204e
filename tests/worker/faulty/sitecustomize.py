# SPDX-License-Identifier: Apache-2.0
"""On PYTHONPATH, it gives a pip worker the fault that the file `fault` names."""

import os
import sys
from pathlib import Path

from fragworker import courtesy, machine, web

ask = web.Server.ask


def fault():
    return Path("fault").read_text()


def ask_aloud(server, method, path, *others):
    if method == "DELETE":
        print(f"gives up with cause={path.partition('cause=')[2]};", flush=True)
    return ask(server, method, path, *others)


def plant_in_tasks():
    import torch
    from fragworker import worker

    choose, fetch, has_gpu = worker.choose_device, worker.Versions.fetch, False

    def no_numpy(_):
        raise RuntimeError("Numpy is not available")

    def choose_device(wanted, threads):
        nonlocal has_gpu
        device, name = choose("cpu", threads)
        has_gpu = wanted != "cpu" and fault().startswith("gpu")
        return device, "cuda (simulated)" if has_gpu else name

    def fetch_weights(*arguments):
        if fault() == "job crashes" or (has_gpu and "crashes" in fault()):
            os._exit(11)
        if has_gpu or fault() == "job":
            raise MemoryError("planted")
        if fault() == "numpy in a task":
            torch.from_numpy = no_numpy
        return fetch(*arguments)

    worker.choose_device, worker.Versions.fetch = choose_device, fetch_weights
    if fault() == "numpy":
        torch.from_numpy = no_numpy


web.Server.ask = ask_aloud
machine.time_asleep = lambda: 60 * (fault() == "suspend")
machine.yield_to_others = lambda: None  # it would starve on a busy machine
courtesy.PATIENCE, courtesy.LOAD_WINDOW = 0, 1e-6
courtesy.Courtesy._load_until = lambda *_: 1e6 * ("crowd" in fault())
if "--multiprocessing-fork" in sys.orig_argv:
    if fault() == "no numpy":
        sys.modules["numpy"] = None
    else:
        plant_in_tasks()
