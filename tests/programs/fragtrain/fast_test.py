# SPDX-License-Identifier: Apache-2.0
"""The model fast with muon, by the programs: in a run, on ranks, and in the example jobs."""

import contextlib
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import numpy as np

sys.dont_write_bytecode = True
SOURCE = Path(os.environ["FRAG_SOURCE_DIR"])
sys.path[:0] = [str(SOURCE / "tests/programs"), str(SOURCE / "tests/results")]

import published  # noqa: E402
from bench import Bench, surroundings  # noqa: E402
from brakes import kill_at  # noqa: E402
from ports import free_port  # noqa: E402

from programs import BIN, fragd, program, server  # noqa: E402

FAST = "fit gels.frag --model fast --input 16 --batch 16 --threads 1 --precision full"
FAST += " --augment alternate,shift"
FIT, STEP = f"{FAST} --count 48", f"{FAST} --epochs 1"


def fragtrain(line):
    return program("fragtrain", *line.split())


def started(line, **variables):
    command = [f"{BIN}/fragtrain", *line.split()]
    return subprocess.Popen(command, env=os.environ | variables, stdout=subprocess.DEVNULL)


def distance(one, other):
    """Between the filters in two files of weights, relative to their length."""

    def filters(path):
        data = Path(path).read_bytes()
        length = 8 + int.from_bytes(data[:8], "little")
        begin, end = json.loads(data[8:length])["block2.conv1.weight"]["data_offsets"]
        return np.frombuffer(data[length + begin : length + end], "<f4")

    return np.linalg.norm(filters(one) - filters(other)) / np.linalg.norm(filters(other))


def check_resume():
    fragtrain(f"{FIT} --epochs 4 -o whole")
    os.mkdir("stopped")
    line = f"{FIT} --epochs 4 --checkpoint-every 1 -o stopped"
    command = [f"{BIN}/fragtrain", *line.split()]
    kill_at(command, "stopped", "checkpoint.safetensors", 2, stdout=subprocess.DEVNULL)
    assert "resuming after 0 epochs and " in fragtrain(f"{FIT} --epochs 4 -o stopped --resume")
    weights = [Path(name, "weights.safetensors").read_bytes() for name in ("whole", "stopped")]
    assert weights[0] == weights[1]


def train_one_step():
    """Further steps would magnify rounding. With uneven classes, a job would adjust its logits."""
    fragtrain(f"{STEP} --count 15 -o alone")
    fragtrain(f"{STEP} --count 14 -o one-fewer")


def expect_weights_of_fit(weights):
    """The limit is a tenth of what the loss of a single fragment changes."""
    apart, mistake = (
        distance(one, "alone/weights.safetensors")
        for one in (weights, "one-fewer/weights.safetensors")
    )
    print(f"{weights} differs by {apart:.2g}, and by {mistake:.2g} without one fragment")
    assert apart < mistake / 10


def check_ranks():
    meeting = {"MASTER_ADDR": "127.0.0.1", "MASTER_PORT": str(free_port())}
    line = f"{STEP} --count 15 -o joint --distributed"
    ranks = [started(line, RANK=rank, WORLD_SIZE="2", **meeting) for rank in "01"]
    assert [rank.wait() for rank in ranks] == [0, 0]
    expect_weights_of_fit("joint/weights.safetensors")


def job_text(top, tables=""):
    local = "batch = 16\naugment = 'alternate,shift'"
    return f"model = 'fast'\ninput = 16\n{top}\n[local]\n{local}\n[sample]\n{tables}\n"


def check_one_node():
    Path("one.toml").write_text(job_text("nodes = 1\nrounds = 1", "count = 15\nseed = 1"))
    fragtrain("simulate one.toml --data gels.frag --threads 1 --weights one.safetensors")
    expect_weights_of_fit("one.safetensors")


def check_replay():
    with contextlib.ExitStack() as stack:
        _, mirror = stack.enter_context(fragd("gels.frag"))
        command = (f"{BIN}/fragagg", "--state", "state", "--port", "0")
        _, url = stack.enter_context(server(*command, said=r"listening on (\S+)", stream="stdout"))
        top = f"mirrors = ['{mirror}']\nnodes = 2\nrounds = 3\nquorum = 1.0\nkeep = 0"
        Path("two.toml").write_text(job_text(top, "count = 32\n[compression]\nwire = 'dgc'"))
        for _ in range(2):
            worker = stack.enter_context(started(f"worker --aggregator {url} --threads 1"))
            stack.callback(worker.terminate)
        fragtrain(f"submit two.toml --aggregator {url} --wait")
    said = program("fragagg", "replay", "--state", "state")
    assert "3 rounds" in said, said


def check_examples():
    """The rows of the results page, with tiny copies of the jobs and other images."""
    for split, seed in (("train", 1), ("test", 2)):
        folder = f"data/cifar-10-png/{split}"
        program("frag", "synth", folder, "--size", "128x128", "--per-class", 32, "--seed", seed)
    environment = surroundings() | {"FRAG_TEST_DATA": os.path.abspath("data")}
    bench = Bench("bench", environment, short=True)
    columns, rows = published.TABLES["cifar"]
    for name, row in rows.items():
        assert len(row(bench)) == len(columns) - 1, name
    files = {path.name for path in (SOURCE / "manifests/cifar-10").iterdir()}
    assert files == {path.name for path in bench.folder.glob("*.toml")}
    assert "<svg" in published.chart(bench)


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    program("frag", "synth", "images", "--size", "160x128", "--per-class", 4)
    program("frag", "cut", "images", "gels.frag", "--tile", 32, "--angles", 0, "--split", "train")
    check_resume()
    train_one_step()
    check_one_node()
    check_replay()
    if sys.argv[1] == "ON":
        check_ranks()
    check_examples()
