#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compares a round of libfrag.Worker with one of Flower: its time, and the memory that it needs.

    flower_benchmark.py

In both, three workers of one thread each train timm's ResNet-18 for one step on 32 fragments of
32 pixels, and the server averages all three. Our workers fetch their fragments from a mirror, and
our aggregator writes each result to disk; Flower's clients have their batch in memory. Flower runs
start_server() and start_client(), which connect directly and keep their processes.

The time is the median of the rounds after the first; the memory is the most that was resident.
Needs the packages libfrag, timm and flwr, and libfrag's programs on PATH.
"""

import contextlib
import itertools
import json
import os
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

os.environ.update(FLWR_TELEMETRY_ENABLED="0", FLWR_DISABLE_UPDATE_CHECK="1", FLWR_LOG_LEVEL="ERROR")
WORKERS, ROUNDS, BATCH, EDGE = 3, 16, 32, 32


def resnet():
    import timm
    import torch

    torch.set_num_threads(1)
    torch.manual_seed(1)
    return timm.create_model("resnet18", in_chans=1, num_classes=3)


def train(model, weights, batches):
    import torch

    model.load_state_dict(weights)
    optimizer = torch.optim.SGD(model.parameters(), lr=0.01)
    for images, labels in batches:
        optimizer.zero_grad()
        torch.nn.functional.cross_entropy(model(images), labels).backward()
        optimizer.step()
    return model.state_dict()


def random_batch():
    import torch

    return [(torch.randn(BATCH, 1, EDGE, EDGE), torch.randint(3, (BATCH,)))]


def peak_mib(process="self"):
    status = Path(f"/proc/{process}/status").read_text()
    return int(status.partition("VmHWM:")[2].split()[0]) / 1024


def our_worker(url):
    import libfrag

    model = resnet()
    libfrag.Worker(url, model, quiet=True).run(lambda *task: train(model, *task))
    print(peak_mib())


def flower_client(address):
    import flwr
    import torch

    model, batch = resnet(), random_batch()

    class Client(flwr.client.NumPyClient):
        def get_parameters(self, config):
            return [one.numpy() for one in model.state_dict().values()]

        def fit(self, parameters, config):
            tensors = map(torch.from_numpy, parameters)
            train(model, dict(zip(model.state_dict(), tensors, strict=True)), batch)
            return self.get_parameters(config), BATCH, {}

    flwr.client.start_client(server_address=address, client=Client().to_client())
    print(peak_mib())


def flower_server(address):
    import flwr

    ends = []
    strategy = flwr.server.strategy.FedAvg(
        min_fit_clients=WORKERS,
        min_available_clients=WORKERS,
        fraction_evaluate=0,
        on_fit_config_fn=lambda _: ends.append(time.monotonic()) or {},
    )
    config = flwr.server.ServerConfig(num_rounds=ROUNDS)
    flwr.server.start_server(server_address=address, config=config, strategy=strategy)
    print(json.dumps([median_gap(ends), peak_mib()]))


def median_gap(starts):
    return statistics.median(b - a for a, b in itertools.pairwise(starts[1:]))


def start(stack, *command):
    process = stack.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
    stack.callback(process.terminate)
    return process


def play(stack, role, address):
    return start(stack, sys.executable, __file__, role.__name__, address)


def serve(stack, *command):
    process = start(stack, *command, "--port", "0")
    said = next(line for line in process.stdout if "listening on" in line)
    return process, said.partition("listening on ")[2].split()[0]


def answer(process):
    return json.loads(process.stdout.read().splitlines()[-1])


def ours(stack):
    import libfrag

    folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
    synth = ["frag", "synth", folder / "images", "--size", "568x426"]
    subprocess.run(synth, check=True, stdout=subprocess.DEVNULL)
    libfrag.cut(folder / "images", folder / "gels.frag", tile=EDGE, angles="0")
    mirror = serve(stack, "fragd", folder / "gels.frag")[1]
    aggregator, url = serve(stack, "fragagg", "--state", folder / "state")
    workers = [play(stack, our_worker, url) for _ in range(WORKERS)]
    keys = {"nodes": WORKERS, "quorum": 1.0, "rounds": ROUNDS, "rule": {"name": "mean"}}
    sample, local = {"count": BATCH}, {"batch": BATCH}
    job = libfrag.submit(url, resnet(), mirrors=mirror, sample=sample, local=local, **keys)
    worker = max(map(answer, workers))
    opened = [one["opened"] for one in job.status()["history"]]
    return median_gap(opened), peak_mib(aggregator.pid), worker


def flower(stack):
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        host, port = probe.getsockname()
    address = f"{host}:{port}"
    server = play(stack, flower_server, address)
    while server.poll() is None:  # clients do not wait for their server
        with contextlib.suppress(ConnectionError), socket.create_connection((host, port)):
            break
        time.sleep(0.1)
    clients = [play(stack, flower_client, address) for _ in range(WORKERS)]
    return *answer(server), max(map(answer, clients))


def step_alone():
    model, batch, starts = resnet(), random_batch(), []
    weights = {name: one.clone() for name, one in model.state_dict().items()}
    for _ in range(6):
        starts.append(time.monotonic())
        train(model, weights, batch)
    return median_gap(starts)


def main():
    print(f"one step alone: {step_alone():.2f} s")
    print("system   round, s  server, MiB  worker, MiB")
    seconds = {}
    for name, system in (("libfrag", ours), ("Flower", flower)):
        with contextlib.ExitStack() as stack:
            seconds[name], server, worker = system(stack)
        print(f"{name:8} {seconds[name]:8.2f} {server:12.0f} {worker:12.0f}", flush=True)
    print(f"ratio {seconds['libfrag'] / seconds['Flower']:.2f}")


if __name__ == "__main__":
    if len(sys.argv) == 3:
        globals()[sys.argv[1]](sys.argv[2])
    else:
        main()
