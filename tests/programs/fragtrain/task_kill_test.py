# SPDX-License-Identifier: Apache-2.0
"""A task that is killed at random points gives the same result as one that is not.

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
from pathlib import Path

import samples
from brakes import kill_at
from programs import BIN, program

SEED = int(sys.argv[1]) if len(sys.argv) > 1 else 1
KILLS = int(sys.argv[2]) if len(sys.argv) > 2 else 5
EPOCHS = 2 * KILLS  # each kill lets it save at most two more


def lease_of(dataset):
    sample = {"split": "train", "count": 30, "seed": 1, "round": 1, "part": 0, "parts": 1}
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
    (slot / "start.safetensors").write_bytes((folder / "encoder/weights.safetensors").read_bytes())
    return slot


def command(folder):
    return [os.path.join(BIN, "fragtrain"), "boinc", "--data", str(folder / "gels.frag")]


def start(folder, slot):
    return subprocess.Popen(command(folder), cwd=slot, stdout=subprocess.DEVNULL)


def kill_repeatedly(folder, slot):
    """The last kill comes while it writes its result."""
    moments, saved = random.Random(SEED), 0
    points = [("checkpoint.*", moments.randint(1, 6)) for _ in range(KILLS - 1)]
    for file, times in *points, ("result.*", 1):
        kill_at(command(folder), slot, file, times, cwd=slot, stdout=subprocess.DEVNULL)
        assert not (slot / "result.safetensors").exists()
        assert epochs_saved(slot) >= saved, (epochs_saved(slot), saved)
        saved = epochs_saved(slot)
        print(f"killed after {saved} epochs")
    assert saved == EPOCHS - 1, saved


def check_done_once(folder, slot):
    """A finished task that is started again keeps its result."""
    written = (slot / "result.safetensors").stat().st_mtime_ns
    assert start(folder, slot).wait() == 0
    assert (slot / "result.safetensors").stat().st_mtime_ns == written


def main():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        os.chdir(folder)
        samples.gels()
        samples.encoder()
        dataset = json.loads(program("frag", "info", folder / "gels.frag", "--json"))["id"]
        whole = make_slot(folder, "whole", lease_of(dataset))
        assert start(folder, whole).wait() == 0
        check_done_once(folder, whole)

        slot = make_slot(folder, "killed", lease_of(dataset))
        kill_repeatedly(folder, slot)
        assert start(folder, slot).wait() == 0 and (slot / "boinc_finish_called").exists()
        assert read(slot / "result.safetensors")[1] == read(whole / "result.safetensors")[1]
        left = {path.name for path in slot.iterdir()}
        assert not any("checkpoint" in name or name.endswith(".part") for name in left), left


main()
