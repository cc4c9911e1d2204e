#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Uploads a round's results to fragagg, compared with a server that only writes and syncs them.

Both use the same disk and alternate. Also prints the peak memory of fragagg, which averages the
results at the end. Reports only, no pass criteria.
"""
import argparse
import contextlib
import json
import os
import pathlib
import shutil
import statistics
import struct
import subprocess
import sys
import tempfile
import time
import urllib.request


def call(url, path, body, token=None):
    request = urllib.request.Request(url + path, data=json.dumps(body).encode(), method="POST")
    request.add_header("Content-Type", "application/json")
    if token:
        request.add_header("Authorization", "Bearer " + token)
    with urllib.request.urlopen(request) as answer:
        return json.load(answer)


def get(url):
    with urllib.request.urlopen(url) as answer:
        return json.load(answer)


def write_weights(path, parameters, tensors=155):
    """Writes random weights, in as many tensors as ResNet-152 has convolutions."""
    sizes = [parameters // tensors] * (tensors - 1)
    sizes.append(parameters - sum(sizes))
    header, at = {}, 0
    for number, size in enumerate(sizes):
        end = at + 4 * size
        header[f"layer{number}"] = {"dtype": "F32", "shape": [size], "data_offsets": [at, end]}
        at = end
    text = json.dumps(header).encode()
    text += b" " * (-len(text) % 8)
    block = struct.pack("<1024f", *(((i * 37) % 1024 - 512) / 51200 for i in range(1024)))
    with open(path, "wb") as file:
        file.write(struct.pack("<Q", len(text)) + text)
        file.write((block * (at // len(block) + 1))[:at])


def start(*command):
    """Starts a server; returns the process and the first line it prints."""
    streams = {"stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
    process = subprocess.Popen(command, text=True, **streams)
    return process, process.stdout.readline()


def upload_all(file, targets):
    """Uploads the file to every (url, header) in parallel; returns the seconds it took."""
    began = time.monotonic()
    upload = ["curl", "-sS", "-f", "-o", "/dev/null", "-T", file, "-H"]
    running = [subprocess.Popen([*upload, header, url]) for url, header in targets]
    if any(process.wait() for process in running):
        sys.exit("an upload failed")
    return time.monotonic() - began


def end(process):
    """Kills the process; returns its CPU seconds and its peak memory in MB."""
    process.kill()
    usage = os.wait4(process.pid, 0)[2]
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1e3


def sink_seconds(binary, folder, file, workers):
    folder.mkdir()
    process, port = start(binary / "upload_sink", folder)
    url = f"http://127.0.0.1:{port.strip()}"
    seconds = upload_all(file, [(f"{url}/{n}", "X: y") for n in range(workers)])
    busy, _ = end(process)
    shutil.rmtree(folder)
    return seconds, busy


def intake_seconds(binary, folder, file, workers):
    process, line = start(binary / "fragagg", "--state", folder, "--port", "0")
    url = line.split()[-1]
    job = {"name": "intake", "model": "none", "dataset": "0" * 64}
    number = call(url, "/v1/jobs", job | {"nodes": workers, "rounds": 1, "quorum": 1.0})["job"]
    upload_all(file, [(f"{url}/v1/jobs/{number}/weights", "X: y")])
    targets = []
    for worker in range(workers):
        token = call(url, "/v1/workers", {"name": f"w{worker}"})["token"]
        task = call(url, "/v1/tasks", {"wait_s": 5}, token)["lease"]["task"]
        targets.append((f"{url}/v1/tasks/{task}/result", "Authorization: Bearer " + token))
    os.sync()
    seconds = upload_all(file, targets)
    while get(f"{url}/v1/jobs/{number}")["state"] != "finished":
        time.sleep(0.1)
    busy, memory = end(process)
    shutil.rmtree(folder)
    return seconds, busy, memory


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("bin", type=pathlib.Path, help="folder of the built programs, such as build/release/bin")
    add("folder", nargs="?", default=".", help="folder on the disk to use (default: current)")
    add("--workers", type=int, default=15, help="parallel uploads (default: 15)")
    add("--parameters", type=int, default=60_200_000, help="per result (default: 60200000)")
    add("--repeats", type=int, default=3, help="runs of each server (default: 3)")
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        # Results are read from memory, so that only the writes use the disk.
        memory = stack.enter_context(tempfile.TemporaryDirectory(dir="/dev/shm"))
        disk = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(dir=options.folder)))
        file = pathlib.Path(memory) / "result.safetensors"
        write_weights(file, options.parameters)
        size = file.stat().st_size / 1e6
        total = options.workers * size
        print(f"{options.workers} parallel results of {size:.0f} MB")
        ratios = []
        for repeat in range(1, options.repeats + 1):
            os.sync()
            sink, sink_cpu = sink_seconds(options.bin, disk / "sink", file, options.workers)
            os.sync()
            intake, cpu, peak = intake_seconds(options.bin, disk / "state", file, options.workers)
            ratios.append(sink / intake)
            print(
                f"run {repeat}: "
                f"sink {sink:5.2f} s {total / sink:5.0f} MB/s (CPU {sink_cpu:.1f} s)   "
                f"fragagg {intake:5.2f} s {total / intake:5.0f} MB/s (CPU {cpu:.1f} s, "
                f"{peak:.0f} MB)   ratio {ratios[-1]:.2f}",
                flush=True,
            )
        print(f"median ratio {statistics.median(ratios):.2f}")


if __name__ == "__main__":
    main()
