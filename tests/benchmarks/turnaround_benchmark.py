#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The processor time that a worker spends on a task besides training, compared with PyTorch's.

  turnaround_benchmark.py [MODEL...]      fast, resnet18 (default: both)

One worker takes the tasks of a job from a real aggregator. `fragtrain worker` does tasks of one
step and of three; what does not grow with the steps is its time between tasks. The worker in
PyTorch does not train: it fetches the weights, loads them, subtracts, and sends the result.
Both keep their optimizer in memory. Figures are means of 20 tasks after the first five. A
difference of two runs is noisy, so it prints the median and the range of five alternating runs.

  FRAG_BIN_DIR  folder of the built programs (default: build/release/bin)
"""

import contextlib
import http.client
import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
import warnings
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = Path(os.environ.get("FRAG_BIN_DIR", ROOT / "build/release/bin"))
sys.path.insert(0, str(ROOT / "tests/probe"))
sys.dont_write_bytecode = True

import torch  # noqa: E402
import torchvision  # noqa: E402
from fast_network import Fast  # noqa: E402

CLASSES, FIRST, TASKS, RUNS = 3, 5, 20, 5
TYPES = {"F32": torch.float32, "I64": torch.int64}


@contextlib.contextmanager
def started(line):
    program, *words = line.split()
    options = {"stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL, "text": True}
    with subprocess.Popen([PROGRAMS / program, *words], **options) as process:
        try:
            yield process
        finally:
            process.terminate()


def run(line):
    program, *words = line.split()
    subprocess.run([PROGRAMS / program, *words], check=True, capture_output=True)


@contextlib.contextmanager
def job(model, steps):
    """Yields the aggregator's address."""
    keys = f'model = "{model}"\ninput = 32\nrounds = 1000\n[local]\nbatch = 4\nsteps = {steps}\n'
    Path("job.toml").write_text(f'mirrors = ["images.frag"]\n{keys}')
    with started(f"fragagg --state {tempfile.mkdtemp(dir='.')} --port 0") as aggregator:
        url = re.search(r"http\S+", aggregator.stdout.readline())[0]
        run(f"fragtrain submit job.toml --aggregator {url}")
        yield url


def seconds_of_process(number):
    return time.clock_gettime(~number << 3 | 2)  # as clock_getcpuclockid() makes the id


def ours(model, steps):
    with job(model, steps) as url:
        line = f"fragtrain worker --aggregator {url} --mirror images.frag --threads 1"
        with started(line) as worker:
            tasks = (line for line in worker.stdout if "taken" in line)
            times = [
                seconds_of_process(worker.pid)
                for _ in zip(range(FIRST + TASKS), tasks, strict=False)
            ]
    return (times[-1] - times[FIRST - 1]) / TASKS


def result_of(network, weights):
    length = int.from_bytes(weights[:8], "little")
    header = json.loads(weights[8 : 8 + length])
    start = {}
    for name, one in header.items():
        if name != "__metadata__":
            begin, end = (8 + length + offset for offset in one["data_offsets"])
            numbers = torch.frombuffer(memoryview(weights)[begin:end], dtype=TYPES[one["dtype"]])
            start[name] = numbers.view(one["shape"])
    network.load_state_dict(start)
    now, parameters = network.state_dict(), dict(network.named_parameters())
    names = sorted(start, key=lambda name: header[name]["data_offsets"])
    sent = [start[name] - now[name] if name in parameters else now[name] for name in names]
    return b"".join([weights[: 8 + length], *(one.contiguous().numpy().data for one in sent)])


def pytorch(model):
    network = Fast(3, CLASSES) if model == "fast" else torchvision.models.resnet18(num_classes=3)
    network.to(memory_format=torch.channels_last)
    with job(model, 1) as url:
        connection, headers = http.client.HTTPConnection(url.removeprefix("http://")), {}

        def call(method, path, body=None):
            connection.request(method, f"/v1/{path}", body, headers)
            answer = connection.getresponse()
            assert answer.status < 300, answer.read()
            return answer.read()

        token = json.loads(call("POST", "workers", '{"name": "torch"}'))["token"]
        headers["Authorization"] = f"Bearer {token}"
        times = []
        for _ in range(FIRST + TASKS):
            lease = json.loads(call("POST", "tasks"))["lease"]
            result = result_of(network, call("GET", f"weights/{lease['weights']}"))
            call("PUT", f"tasks/{lease['task']}/result", result)
            times.append(time.process_time())
    return (times[-1] - times[FIRST - 1]) / TASKS


def summary(seconds):
    figures = (1000 * pick(seconds) for pick in (statistics.median, min, max))
    return "{:.0f} ms ({:.0f} to {:.0f})".format(*figures)


def main():
    torch.set_num_threads(1)
    warnings.filterwarnings("ignore", "The given buffer is not writable")
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        run("frag synth images --size 160x128 --per-class 4")
        run("frag cut images images.frag --tile 32 --channels rgb --split train")
        for model in sys.argv[1:] or ["fast", "resnet18"]:
            runs = [(pytorch(model), ours(model, 1), ours(model, 3)) for _ in range(RUNS)]
            theirs = [run[0] for run in runs]
            between = [one - (three - one) / 2 for _, one, three in runs]
            ratio = statistics.median(between) / statistics.median(theirs)
            print(f"{model}, PyTorch {torch.__version__}: {summary(theirs)}")
            print(f"{model}, fragtrain worker: {summary(between)}, {ratio:.2f}")


if __name__ == "__main__":
    main()
