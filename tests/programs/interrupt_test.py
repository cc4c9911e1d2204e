# SPDX-License-Identifier: Apache-2.0
"""Ctrl-C in the middle of every command ends it with status 130 and leaves no broken file.

    interrupt_test.py [--moments N] [WORDS...]

WORDS choose the commands that contain one of them. --moments adds N random later moments for each,
at which it may have finished. Prints the longest time from Ctrl-C to the end.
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

from PIL import Image

sys.path.insert(0, os.path.join(os.environ["FRAG_SOURCE_DIR"], "tests/server/aggregator"))
from brakes import OPENS, READS, SAVES, WRITES, Brake, start_stopped
from fragagg_process import Fragagg, call, request
from programs import BIN, fragd, program

# Each runs in a new folder next to what prepare() makes. copy.frag is a copy of the dataset.
# Before it stand its status, and the file at whose Nth use Ctrl-C comes; `said` is its output.
# Status 0 is for those that only Ctrl-C ends, and for those that have no long work to give up.
COMMANDS = """
0   said 1 frag plan --size 2272x1704 --sources 654
130 made/*/* 6 frag synth made --size 160x128 --per-class 40
130 images/*/* 6 frag cut ../images made.frag --tile 64
130 more/*/* 6 frag cut ../more copy.frag
0   copy.frag/* 1 frag split copy.frag --folds 3
130 store/* 6 frag check ../gels.frag
0   gels.frag/* 1 frag info ../gels.frag
0   gels.frag/* 1 frag diff ../gels.frag copy.frag
0   store/* 2 frag preview ../gels.frag -o made.png --angle 90
130 store/* 2 frag report ../gels.frag -o made.html
130 made.tar* 3 frag sample ../gels.frag --count 3000 --format png -o made.tar
130 made.tar* 3 frag fetch MIRROR --count 3000 -o made.tar
130 *.part.lock 1 frag mirror MIRROR made.frag
0   lab.key 1 frag sign copy.frag --key ../lab.key
130 made/*.tar 1 frag pack ../gels.frag -o made --format png --shard-fragments 100
130 store/* 2 frag verify ../gels.frag
0   said 1 frag doctor
0   said 1 frag workbench ../images --no-browser
0   said 1 fragd ../gels.frag --port 0
0   said 1 fragagg --state made --port 0
130 made/history.csv 1 fragtrain fit ../gels.frag -o made --epochs 600 --count 60 --input 32
130 run-*/history.csv 1 fragtrain sweep ../sweep.toml -o made
130 *.safetensors.part 4 fragtrain probe ../gels.frag --from ../run --count 3000 -o made.safetensors
130 store/* 2 fragtrain eval ../run ../gels.frag --count 1000
0   made.pt* 1 fragtrain export ../run --to torchscript -o made.pt
0   made.onnx* 1 fragtrain export ../run --to onnx -o made.onnx
130 maps/* 9 fragtrain predict ../run ../images -o made.csv --map maps
130 maps/* 9 fragtrain predict ../run ../images -o made.csv --map maps --map-form ome-tiff
130 store/* 2 fragtrain report ../run ../gels.frag -o made.html
0   said 1 fragtrain models
0   said 1 fragtrain doctor
130 *.png 6 fragtrain simulate ../job.toml -o made.html --weights made.safetensors
130 start.* 1 fragtrain task ../task.json --weights ../start.safetensors -o made.safetensors
130 said 1 fragtrain submit ../job.toml --aggregator IDLE --wait -o made.safetensors
130 made.safetensors 1 fragtrain up ../job.toml -o made.safetensors
130 said 3 fragtrain worker --aggregator AGGREGATOR --name one --keep kept
0   said 1 fragtrain job pause --aggregator AGGREGATOR --reason noon
0   said 1 fragtrain status --aggregator AGGREGATOR --watch
"""
WINDOW = 2  # seconds: the last of the random moments

SWEEP = """dataset = ["../gels.frag"]
epochs = 2
count = 60
input = 32
[grid]
seed = [1, 2, 3]
"""
JOB = """mirrors = ["{mirror}"]
model = "small"
input = 32
nodes = 2
rounds = 100000
[sample]
count = 60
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
        with Image.open(path) as image:
            image.load()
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
    program("fragtrain", "fit", "gels.frag", "-o", "run", "--epochs", 1, "--count", 30, "--input",
            16, cwd=folder)
    (folder / "sweep.toml").write_text(SWEEP)
    (folder / "job.toml").write_text(JOB.format(mirror=mirror))
    program("fragtrain", "submit", "job.toml", "--aggregator", f"http://127.0.0.1:{port}",
            cwd=folder)
    token = call(port, "POST", "/v1/workers", {"name": "by-hand"})["token"]
    task = call(port, "POST", "/v1/tasks", {"wait_s": 20}, token)
    (folder / "task.json").write_text(json.dumps(task))
    _, weights = request(port, "GET", f"/v1/weights/{task['lease']['weights']}", token=token)
    (folder / "start.safetensors").write_bytes(weights)


class Moments:
    """Interrupts one command in new folders."""

    def __init__(self, line, folder, places, mirror):
        self.line, self.folder, self.mirror = line, folder, mirror
        status, self.file, times, name, *words = (places.get(word, word) for word in line.split())
        self.status, self.times = int(status), int(times)
        self.words = [os.path.join(BIN, name), *words]

    def start(self, place):
        place.mkdir()
        if "copy.frag" in self.words:
            shutil.copytree(self.folder / "gels.frag", place / "copy.frag")
        if "submit" in self.words:  # the job of the last call
            subprocess.run([self.words[0], "job", "stop", *self.words[3:5]], capture_output=True)
        with (self.folder / "said").open("w") as said:
            return start_stopped(self.words, cwd=place, stdout=said, stderr=said,
                                 start_new_session=True)

    def interrupt(self, later=None):
        """Presses Ctrl-C at its file, or `later` seconds after it. Returns the seconds it took."""
        place = self.folder / "interrupted"
        process = self.start(place)
        with Brake(process, self.folder, OPENS | READS | WRITES | SAVES) as brake:
            brake.run_to(self.file, self.times)
            if later is None:
                if "mirror" in self.words:  # else the small dataset would arrive in a moment
                    self.mirror.send_signal(signal.SIGSTOP)
                os.killpg(process.pid, signal.SIGINT)  # as a terminal does
        if later is not None:
            time.sleep(later)
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGINT)
        pressed = time.monotonic()
        status = process.wait(120)
        took = time.monotonic() - pressed
        self.mirror.send_signal(signal.SIGCONT)
        allowed = {self.status} if later is None else {0, 130}
        assert status in allowed, (self.line, later, status, (self.folder / "said").read_text())
        left = sorted(path for path in place.rglob("*") if path.is_file())
        for path in left:
            check_file(path)
            if path.name == "dataset.json" and path.parent.suffix == ".frag":
                program("frag", "verify", path.parent)
        shutil.rmtree(place)
        return took


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--moments", type=int, default=0)
    parser.add_argument("words", nargs="*")
    given = parser.parse_args()
    chance = random.Random(7)
    # A shell starts background jobs with SIGINT ignored, and the commands would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        os.environ["XDG_CACHE_HOME"] = f"{folder}/cache"
        for images, seed in ("images", 1), ("more", 2):
            program("frag", "synth", folder / images, "--size", "160x128", "--per-class", 12,
                    "--seed", seed)
        for image in list(folder.glob("more/*/*")):  # a dataset skips the names that it knows
            image.rename(image.with_stem(f"new-{image.stem}"))
        program("frag", "cut", "images", "gels.frag", "--tile", 32, "--angles", "0:270:90",
                cwd=folder)
        with (aggregator(folder / "state") as port, aggregator(folder / "idle") as idle,
              fragd(str(folder / "gels.frag")) as (server, mirror)):
            prepare(folder, mirror, port)
            places = {"MIRROR": mirror, "AGGREGATOR": f"http://127.0.0.1:{port}",
                      "IDLE": f"http://127.0.0.1:{idle}"}
            for line in COMMANDS.strip().splitlines():
                if not given.words or any(word in line for word in given.words):
                    one = Moments(line, folder, places, server)
                    later = [chance.uniform(0, WINDOW) for _ in range(given.moments)]
                    print(f"{max(map(one.interrupt, [None, *later])):.2f} s: {line}", flush=True)


main()
