# SPDX-License-Identifier: Apache-2.0
"""A task that is killed at random moments gives the same result as one that is not.

It runs as a work unit of BOINC, in the folder that a client would make.

    task_kill_test.py [SEED [KILLS]]
"""
import json
import os
import random
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from programs import BIN, program

SEED = int(sys.argv[1]) if len(sys.argv) > 1 else 1
KILLS = int(sys.argv[2]) if len(sys.argv) > 2 else 5
EPOCHS = 10


def lease_of(dataset):
    sample = {"split": "train", "count": 300, "seed": 1, "round": 1, "part": 0, "parts": 1}
    local = {"epochs": EPOCHS, "batch": 10, "optimizer": "sgd", "learning_rate": 0.01}
    return {
        "task": "1-1-0-1", "job": 1, "round": 1, "part": 0, "weights": 0, "lease_s": 30,
        "model": "small", "dataset": dataset, "mirrors": [], "rule": {"name": "mean"},
        "local": local | {"momentum": 0.9, "weight_decay": 0}, "compression": {"wire": "fp32"},
        "accepted": "", "sample": sample,
    }


def read(path):
    """The header and the numbers of a safetensors file."""
    data = path.read_bytes()
    length, = struct.unpack_from("<Q", data)
    return json.loads(data[8:8 + length]), data[8 + length:]


def epochs_saved(slot):
    path = slot / "checkpoint.safetensors"
    if not path.exists():
        return 0
    return json.loads(read(path)[0]["__metadata__"]["frag"])["card"]["position"]["epoch"]


def make_slot(folder, name, lease):
    slot = folder / name
    slot.mkdir()
    (slot / "task.json").write_text(json.dumps(lease))
    (slot / "start.safetensors").write_bytes((folder / "run/weights.safetensors").read_bytes())
    return slot


def start(folder, slot):
    command = [os.path.join(BIN, "fragtrain"), "boinc", "--data", str(folder / "gels.frag")]
    return subprocess.Popen(command, cwd=slot, stdout=subprocess.DEVNULL)


def finish(folder, slot, waits):
    """Starts the task until it has ended, and kills it after each wait. Returns the kills."""
    kills, saved = 0, 0
    while not (slot / "boinc_finish_called").exists():
        task = start(folder, slot)
        if kills < len(waits):
            time.sleep(waits[kills])
            task.kill()
            kills += 1
        task.wait()
        if not (slot / "result.safetensors").exists():
            assert epochs_saved(slot) >= saved, (epochs_saved(slot), saved)
            saved = epochs_saved(slot)
    return kills


def check_done_once(folder, slot):
    """A finished task that is started again keeps its result."""
    written = (slot / "result.safetensors").stat().st_mtime_ns
    assert start(folder, slot).wait() == 0
    assert (slot / "result.safetensors").stat().st_mtime_ns == written


def main():
    moments = random.Random(SEED)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        program("frag", "synth", folder / "images", "--size", "284x213", "--per-class", 6)
        recipe = ["--tile", 64, "--split", "70/30"]
        program("frag", "cut", folder / "images", folder / "gels.frag", *recipe)
        fit = ["--epochs", 1, "--count", 30, "--input", 32, "--threads", 1]
        program("fragtrain", "fit", folder / "gels.frag", "-o", folder / "run", *fit)
        dataset = json.loads(program("frag", "info", folder / "gels.frag", "--json"))["id"]
        whole = make_slot(folder, "whole", lease_of(dataset))
        began = time.monotonic()
        assert start(folder, whole).wait() == 0
        seconds = time.monotonic() - began
        check_done_once(folder, whole)

        kills = 0
        while kills < KILLS:
            slot = make_slot(folder, f"killed{kills}", lease_of(dataset))
            waits = [moments.uniform(0, seconds) for _ in range(kills, KILLS)]
            kills += finish(folder, slot, waits)
            assert read(slot / "result.safetensors")[1] == read(whole / "result.safetensors")[1]
            left = {path.name for path in slot.iterdir()}
            assert not any("checkpoint" in name or name.endswith(".part") for name in left), left


main()
