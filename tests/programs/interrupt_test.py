# SPDX-License-Identifier: Apache-2.0
"""Ctrl-C at random moments of every command ends it with status 130 and leaves no broken file.

    interrupt_test.py [--moments N] [WORDS...]

WORDS choose the commands that contain one of them. Prints the longest time from Ctrl-C to the end.
"""
import argparse
import contextlib
import csv
import json
import os
import random
import shutil
import signal
import struct
import subprocess
import sys
import tarfile
import tempfile
import time
from pathlib import Path

import cv2

sys.path.insert(0, os.path.join(os.environ["FRAG_SOURCE_DIR"], "tests/server/aggregator"))
from fragagg_process import Fragagg, call, request
from programs import BIN, fragd, program

# Each runs in a new folder next to what prepare() makes. copy.frag is a copy of the dataset.
COMMANDS = """
frag plan --size 2272x1704 --sources 654
frag synth made --size 1136x852 --per-class 4
frag cut ../images made.frag --tile 64
frag cut ../more copy.frag
frag split copy.frag --folds 3
frag check ../gels.frag
frag info ../gels.frag
frag diff ../gels.frag copy.frag
frag preview ../gels.frag -o made.png --angle 30
frag report ../gels.frag -o made.html
frag sample ../gels.frag --count 3000 --format png -o made.tar
frag fetch MIRROR --count 3000 -o made.tar
frag mirror MIRROR made.frag
frag sign copy.frag --key ../lab.key
frag pack ../gels.frag -o made --format png --shard-fragments 500
frag verify ../gels.frag
frag doctor
frag workbench ../images --no-browser
fragd ../gels.frag --port 0
fragagg --state made --port 0
fragtrain fit ../gels.frag -o made --epochs 6 --count 900 --input 32
fragtrain sweep ../sweep.toml -o made
fragtrain probe ../gels.frag --from ../run --count 3000 -o made.safetensors
fragtrain eval ../run ../gels.frag --count 3000
fragtrain export ../run --to torchscript -o made.pt
fragtrain export ../run --to onnx -o made.onnx
fragtrain predict ../run ../images -o made.csv --map maps
fragtrain predict ../run ../images -o made.csv --map maps --map-form ome-tiff
fragtrain report ../run ../gels.frag -o made.html
fragtrain models
fragtrain doctor
fragtrain simulate ../job.toml -o made.html --weights made.safetensors
fragtrain task ../task.json --weights ../start.safetensors -o made.safetensors
fragtrain submit ../job.toml --aggregator IDLE --wait -o made.safetensors
fragtrain up ../job.toml -o made.safetensors
fragtrain job pause --aggregator AGGREGATOR --reason noon
fragtrain status --aggregator AGGREGATOR --watch
fragtrain worker --aggregator AGGREGATOR --name one --keep kept
"""
WINDOW = 4  # seconds: the last moment of a command that takes longer, or never ends

SWEEP = """dataset = ["../gels.frag"]
epochs = 2
count = 300
input = 32
[grid]
seed = [1, 2, 3]
"""
JOB = """mirrors = ["{mirror}"]
model = "small"
input = 32
nodes = 3
rounds = {rounds}
[sample]
count = 600
"""


def check_file(path):
    """Fails if a file that readers would trust is incomplete."""
    if path.suffix == ".safetensors":
        data = path.read_bytes()
        (length,) = struct.unpack("<Q", data[:8])
        tensors = json.loads(data[8 : 8 + length])
        ends = [one["data_offsets"][1] for name, one in tensors.items() if name != "__metadata__"]
        assert len(data) == 8 + length + max(ends), path
    elif path.suffix in (".png", ".jpg"):
        assert cv2.imread(str(path)) is not None, path
    elif path.suffix == ".json":
        json.loads(path.read_text())
    elif path.suffix == ".tar":
        with tarfile.open(path) as tar:
            tar.getnames()
    elif path.suffix == ".csv":
        assert len({len(row) for row in csv.reader(path.open())}) == 1, path
    elif path.suffix == ".html":
        assert path.read_text().rstrip().endswith("</html>"), path


@contextlib.contextmanager
def aggregator(state):
    """Yields the port of a new fragagg."""
    process = Fragagg(state)
    try:
        yield process.port
    finally:
        process.stop()


def prepare(folder, mirror, port):
    """Makes what the commands above read. The aggregator gets a job, and task.json is one of it."""
    program("frag", "sign", "--new-key", "lab.key", cwd=folder)
    program("fragtrain", "fit", "gels.frag", "-o", "run", "--epochs", 1, "--count", 300, "--input",
            32, cwd=folder)
    (folder / "sweep.toml").write_text(SWEEP)
    (folder / "long.toml").write_text(JOB.format(mirror=mirror, rounds=100000))
    (folder / "job.toml").write_text(JOB.format(mirror=mirror, rounds=3))
    program("fragtrain", "submit", "long.toml", "--aggregator", f"http://127.0.0.1:{port}",
            cwd=folder)
    token = call(port, "POST", "/v1/workers", {"name": "by-hand"})["token"]
    task = call(port, "POST", "/v1/tasks", {"wait_s": 20}, token)
    (folder / "task.json").write_text(json.dumps(task))
    _, weights = request(port, "GET", f"/v1/weights/{task['lease']['weights']}", token=token)
    (folder / "start.safetensors").write_bytes(weights)


class Moments:
    """Interrupts one command in new folders."""

    def __init__(self, line, folder, places):
        self.line, self.folder = line, folder
        name, *words = (places.get(word, word) for word in line.split())
        self.words = [os.path.join(BIN, name), *words]

    def start(self, place):
        place.mkdir()
        if "copy.frag" in self.words:
            shutil.copytree(self.folder / "gels.frag", place / "copy.frag")
        if "submit" in self.words:  # the job of the last call
            subprocess.run([self.words[0], "job", "stop", *self.words[3:5]], capture_output=True)
        return subprocess.Popen(self.words, cwd=place, stdout=subprocess.DEVNULL,
                                stderr=subprocess.PIPE, text=True, start_new_session=True)

    def measure(self):
        """Returns the seconds until the command ends, at most WINDOW."""
        began = time.monotonic()
        process = self.start(self.folder / "whole")
        try:
            _, said = process.communicate(timeout=WINDOW)
            assert process.returncode == 0, (self.line, process.returncode, said)
        except subprocess.TimeoutExpired:
            process.kill()
            process.communicate()
        shutil.rmtree(self.folder / "whole")
        return time.monotonic() - began

    def interrupt(self, moment):
        """Presses Ctrl-C after `moment` seconds. Returns how many seconds the end took."""
        place = self.folder / "interrupted"
        process = self.start(place)
        time.sleep(moment)
        ended = process.poll() is not None
        pressed = time.monotonic()
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGINT)  # as a terminal does
        _, said = process.communicate(timeout=60)
        took = time.monotonic() - pressed
        left = sorted(path for path in place.rglob("*") if path.is_file())
        # -SIGINT: before the program handled signals; a shell also makes 130 of it
        status = process.returncode
        assert status in (0, 130, -signal.SIGINT), (self.line, moment, status, said)
        for path in left:
            check_file(path)
            if path.name == "dataset.json" and path.parent.suffix == ".frag":
                program("frag", "verify", path.parent)
        shutil.rmtree(place)
        return 0 if ended else took


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--moments", type=int, default=1)
    parser.add_argument("words", nargs="*")
    given = parser.parse_args()
    chance = random.Random(7)
    # A shell starts background jobs with SIGINT ignored, and the commands would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for images, seed in ("images", 1), ("more", 2):
            program("frag", "synth", folder / images, "--size", "852x639", "--per-class", 12,
                    "--seed", seed)
        program("frag", "cut", "images", "gels.frag", "--tile", 64, cwd=folder)
        with (aggregator(folder / "state") as port, aggregator(folder / "idle") as idle,
              fragd(str(folder / "gels.frag")) as (_, mirror)):
            prepare(folder, mirror, port)
            places = {"MIRROR": mirror, "AGGREGATOR": f"http://127.0.0.1:{port}",
                      "IDLE": f"http://127.0.0.1:{idle}"}
            for line in COMMANDS.strip().splitlines():
                if not given.words or any(word in line for word in given.words):
                    one = Moments(line, folder, places)
                    seconds = one.measure()
                    slowest = max(one.interrupt(chance.uniform(0, seconds))
                                  for _ in range(given.moments))
                    print(f"{slowest:.2f} s, moments up to {seconds:.1f} s: {line}", flush=True)


main()
