# SPDX-License-Identifier: Apache-2.0
"""One of five workers damages a tensor of each result. The job must learn as it does without that.

    faulty_worker_test.py [IMAGES]      a folder with a folder per class; default: synthetic images

All five are real workers; a proxy does the damage. They keep no state, and the quorum is all
parts, so if every damaged result is refused, the weights are the same to the bit.
"""

import contextlib
import http.client
import http.server
import json
import os
import pathlib
import re
import sys
import tempfile
import threading

import numpy as np
from ports import free_port
from services import Service, until

from programs import program

JOB = """mirrors = ["images.frag"]
model = "fast"
input = 32
nodes = 5
quorum = 1.0
rounds = 12
lease_s = 60
repeat_after = 0
[sample]
count = 24
[local]
batch = 12
learning_rate = 0.003
state = "mean"
optimizer = "adam"
schedule = "cosine"
"""
# Each job damages the first tensor of these kinds in its first rounds, and the last in the others.
KINDS = [
    r"(?!optimizer).*running_var",
    r"(?!optimizer).*weight",
    r"(?!optimizer).*bias",
    r"(?!optimizer).*running_mean",
    r"optimizer\.mean\..*",
    r"optimizer\.square\..*",
]


def tensors_of(file):
    """Views of the floats by name, and the names of buffers."""
    length = int.from_bytes(file[:8], "little")
    header = json.loads(file[8 : 8 + length])
    kinds = json.loads(header.pop("__metadata__")["frag"])["kinds"]
    floats = {
        name: np.frombuffer(memoryview(file)[8 + length :][slice(*one["data_offsets"])], "<f4")
        for name, one in header.items()
        if one["dtype"] == "F32"
    }
    return floats, {name for name, kind in kinds.items() if kind == "buffer"}


class Damaging(http.server.BaseHTTPRequestHandler):
    """Job 2 gets huge numbers, and job 3 noise of 1,000 times the honest change."""

    def damage(self, body, job, number):
        (sent, buffers), start = tensors_of(body), tensors_of(self.server.weights)[0]
        names = [name for name in sent if re.fullmatch(KINDS[(number - 1) % len(KINDS)], name)]
        name = names[0 if number <= len(KINDS) else -1]
        if job == 2:
            sent[name][0] = 1e30 if number % 2 else 1e4
        else:
            change = sent[name] - start[name] if name in buffers else sent[name]
            noise = np.random.default_rng(number).standard_normal(change.size)
            if not change.any():  # the tensor is fixed
                return
            sent[name] += 1000 * np.linalg.norm(change) * noise / np.linalg.norm(noise)
        self.server.damaged.append((job, number, name))

    def forward(self):
        body = bytearray(self.rfile.read(int(self.headers.get("Content-Length", 0))))
        task = re.fullmatch(r"/v1/tasks/(\d+)-(\d+)-.*/result", self.path)
        if task and body and task[1] != "1":
            self.damage(body, int(task[1]), int(task[2]))
        headers = {key: value for key, value in self.headers.items() if key != "Expect"}
        link = http.client.HTTPConnection("127.0.0.1", self.server.port)
        with contextlib.closing(link), contextlib.suppress(ConnectionError):  # a program has ended
            link.request(self.command, self.path, body, headers)
            answer = link.getresponse()
            data = answer.read()
            if self.path == "/v1/tasks":  # so that weights and results travel in one piece
                data = re.sub(rb'("connections": ?)\d', rb"\g<1>1", data)
            if self.path.startswith("/v1/weights/"):
                # A job's first version comes as its beginning and the rest.
                is_rest = not self.headers.get("Range", "bytes=0-").startswith("bytes=0-")
                self.server.weights = self.server.weights + data if is_rest else data
            self.send_response(answer.status)
            self.send_header("Content-Length", str(len(data)))
            self.end_headers()
            self.wfile.write(data)

    do_GET = do_POST = do_PUT = do_DELETE = forward

    def log_message(self, *_):
        pass


def run(line):
    return program(*line.split())


def train(url, job):
    """Returns the accuracy and the status."""
    run(f"fragtrain submit job.toml --aggregator {url} --wait -o {job}.safetensors")
    measured = json.loads(run(f"fragtrain eval {job}.safetensors images.frag --json"))
    return measured["accuracy"], json.loads(run(f"fragtrain status --aggregator {url} --json"))


def main():
    images = os.path.abspath(sys.argv[1]) if sys.argv[1:] else "images"
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        os.chdir(folder)
        if not sys.argv[1:]:
            run("frag synth images --size 160x128 --per-class 10")
        program("frag", "cut", images, "images.frag", "--tile", "32", "--angles", "0")
        pathlib.Path("job.toml").write_text(JOB)
        proxy = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Damaging)
        proxy.port, proxy.damaged = free_port(), []
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{proxy.port}"
        stack.enter_context(Service("fragagg", f"fragagg --state s --port {proxy.port}")).says(url)
        line = "fragtrain worker --stay --priority normal --on-battery --threads 1"
        line += " --mirror images.frag"
        places = dict.fromkeys("abcd", url) | {"faulty": f"http://127.0.0.1:{proxy.server_port}"}
        workers = [
            stack.enter_context(
                Service(name, f"{line} --aggregator {place} --name {name} --keep {name}")
            )
            for name, place in places.items()
        ]
        until(lambda: all("waiting" in one.log.read_text() for one in workers), "the workers")
        honest, status = train(url, 1)
        assert honest > 1.5 / len(os.listdir(images)), "the job has learned nothing"
        assert not any(one["refused"] for one in status["history"]), status["events"]
        for job in 2, 3:
            accuracy, status = train(url, job)
            refused = [event["text"] for event in status["events"] if event["kind"] == "refused"]
            damaged = [one for one in proxy.damaged if one[0] == job]
            share = f"{len(refused)} of {len(damaged)} refused"
            print(f"accuracy {accuracy:.4f} ({honest:.4f} without); {share}")
            assert len(refused) == len(damaged), (damaged, refused)
            assert refused and all(text.startswith("faulty,") for text in refused), refused
            assert abs(accuracy - honest) <= 0.01, (damaged, refused)


if __name__ == "__main__":
    main()
