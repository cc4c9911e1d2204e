# SPDX-License-Identifier: Apache-2.0
"""`fragtrain task` does a lease from files, without a connection to the aggregator.

This script takes the leases and delivers the results. Data comes from mirrors or from another
dataset, and --keep holds state between tasks.
"""
import json
import os
import struct
import subprocess
import tempfile
import urllib.request
from pathlib import Path

from programs import BIN, fragd, program, server

JOB = '''mirrors = ["{mirror}"]
input = 32
nodes = 1
rounds = 2
lease_s = 300
[local]
batch = 10
[sample]
count = 20
seed = 1
'''


def call(url, body=None, method=None, token=None, kind="application/json"):
    headers = {"Content-Type": kind} | ({"Authorization": "Bearer " + token} if token else {})
    data = body if isinstance(body, (bytes, type(None))) else json.dumps(body).encode()
    request = urllib.request.Request(url, data, headers, method=method)
    with urllib.request.urlopen(request) as answer:
        return answer.read()


def header_of(path):
    data = Path(path).read_bytes()
    (length,) = struct.unpack("<Q", data[:8])
    return json.loads(data[8:8 + length])


def numbers_of(path):
    data = Path(path).read_bytes()
    return data[8 + struct.unpack("<Q", data[:8])[0]:]


def report_of(path):
    return json.loads(header_of(path)["__metadata__"]["frag"])["report"]


def task(folder, *words, status=0):
    words = ["task.json", "--weights", "start.safetensors", "--threads", 1, *words]
    return program("fragtrain", "task", *words, cwd=folder, status=status)


def lease_into(folder, url, token):
    answer = json.loads(call(url + "/v1/tasks", {"wait_s": 20}, token=token))
    assert answer["state"] == "task", answer
    (folder / "task.json").write_text(json.dumps(answer))
    weights = call(f"{url}/v1/weights/{answer['lease']['weights']}", token=token)
    (folder / "start.safetensors").write_bytes(weights)
    return answer["lease"]


def deliver(folder, url, token, lease):
    result = (folder / "result.safetensors").read_bytes()
    place = f"{url}/v1/tasks/{lease['task']}/result"
    answer = call(place, result, "PUT", token, "application/octet-stream")
    assert json.loads(answer) == {"state": "accepted"}, answer


def check_job(folder, url):
    """Does both rounds of a job: one with the job's mirrors, one with another dataset."""
    token = json.loads(call(url + "/v1/workers", {"name": "by-hand"}))["token"]
    lease = lease_into(folder, url, token)
    said = task(folder, "-o", "result.safetensors")
    assert f"task {lease['task']}, round 1, part 0: 20 fragments" in said, said
    report = report_of(folder / "result.safetensors")
    assert report["task"] == lease["task"], report
    assert report["fragments"] == 20 and report["steps"] == 2, report
    # The lease alone is accepted, too. A copy of the job's dataset gives the same part.
    (folder / "task.json").write_text(json.dumps(lease))
    task(folder, "-o", "again.safetensors", "--data", "gels.frag")
    assert numbers_of(folder / "again.safetensors") == numbers_of(folder / "result.safetensors")
    deliver(folder, url, token, lease)

    (folder / "start.safetensors").rename(folder / "first.safetensors")
    lease = lease_into(folder, url, token)
    words = ["task", "task.json", "--weights", "first.safetensors", "-o", "x.safetensors"]
    assert "is not weights version 1" in program("fragtrain", *words, cwd=folder, status=3)
    task(folder, "-o", "result.safetensors", "--data", "own.frag")
    assert report_of(folder / "result.safetensors")["fragments"] == 20
    message = task(folder, "-o", "result.safetensors", "--data", "other.frag", status=3)
    assert "its classes are" in message, message
    deliver(folder, url, token, lease)
    answer = json.loads(call(url + "/v1/tasks", {"wait_s": 20}, token=token))
    assert answer == {"state": "finished"}, answer
    # The job's weights say that they saw other images, but not which.
    assert report_of(folder / "result.safetensors")["dataset"] == "own"
    (folder / "last.safetensors").write_bytes(call(url + "/v1/weights/2"))
    for weights, dataset, seen in (
        ("start", "own", "not_trained"),
        ("last", "own", "cannot_tell"),
        ("last", "gels", "not_trained"),
    ):
        words = ["eval", weights + ".safetensors", dataset + ".frag", "--count", 6, "--json"]
        assert json.loads(program("fragtrain", *words, cwd=folder))["seen"][seen] == 3, words


def check_files(folder):
    """State is kept between tasks, and files without a lease are refused."""
    lease = json.loads((folder / "task.json").read_text())["lease"]

    def with_lease(**changes):
        (folder / "task.json").write_text(json.dumps({"state": "task", "lease": lease | changes}))

    def entries(name):
        return header_of(folder / name)["sparse.indices"]["shape"][0]

    def kept():
        return [path.name for path in (folder / "kept").iterdir()]

    dgc = {"wire": "dgc", "ratio": 0.01, "momentum": 0.9, "warmup": 0}
    words = ("--data", "own.frag", "--keep", "kept", "-o")
    with_lease(compression=dgc)
    assert "--keep DIR" in task(folder, "--data", "own.frag", "-o", "x.safetensors", status=2)
    task(folder, *words, "one.safetensors")
    task(folder, *words, "same.safetensors")  # the result got lost and is made again
    assert numbers_of(folder / "one.safetensors") == numbers_of(folder / "same.safetensors")
    assert 0 < entries("one.safetensors")
    weights = numbers_of(folder / "start.safetensors")
    assert len(numbers_of(folder / "one.safetensors")) < len(weights) / 20
    assert kept() == ["fragtrain-kept-of-job-1.safetensors"]
    local = lease["local"] | {"steps": 3, "learning_rate": 0.01}
    rule = {"name": "aeasgd", "rho": 5}
    elastic = {"compression": {"wire": "fp16"}, "rule": rule, "local": local}
    with_lease(**elastic, job=2, task="2-1-0-1")
    task(folder, *words, "elastic.safetensors")
    header = header_of(folder / "elastic.safetensors")
    types = {entry["dtype"] for name, entry in header.items() if name.endswith("weight")}
    assert types >= {"F16"}, header
    assert report_of(folder / "elastic.safetensors")["steps"] == 3
    assert kept() == ["fragtrain-kept-of-job-2.safetensors"]

    # On another machine, or after --keep was removed, an accepted task has no state.
    with_lease(compression=dgc, job=3, task="3-2-0-1", accepted="3-1-0-1")
    command = [os.path.join(BIN, "fragtrain"), "task", "task.json", "--threads", "1"]
    command += ["--weights", "start.safetensors", *words, "again.safetensors"]
    said = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=True).stderr
    reason = "found no kept state for job 3, although task 3-1-0-1 of this worker counts"
    assert reason in said, said
    words = ["--data", "own.frag", "--keep", "task.json/kept", "-o", "x.safetensors"]
    assert "pass a writable folder with --keep" in task(folder, *words, status=5)

    (folder / "task.json").write_text('{"state": "wait"}')
    assert 'contains no lease: its state is "wait"' in task(folder, "-o", "x.safetensors", status=3)
    (folder / "task.json").write_text("[]")
    assert "not a lease" in task(folder, "-o", "x.safetensors", status=3)
    assert not (folder / "x.safetensors").exists()


def main():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        recipe = ["--tile", 64, "--angles", "0:330:90", "--split", "34/33/33"]
        for images, dataset, seed in (("images", "gels.frag", 1), ("own", "own.frag", 2)):
            words = ["--size", "284x213", "--per-class", 3, "--seed", seed]
            program("frag", "synth", images, *words, cwd=folder)
            program("frag", "cut", images, dataset, *recipe, cwd=folder)
        classes = [path for path in sorted((folder / "own").iterdir()) if path.is_dir()]
        classes[0].rename(folder / "own/another")
        program("frag", "cut", "own", "other.frag", *recipe, cwd=folder)
        command = [os.path.join(BIN, "fragagg"), "--state", str(folder / "rounds"), "--port", "0"]
        fragagg = server(*command, said=r"listening on (\S+)", stream="stdout")
        with fragd(str(folder / "gels.frag")) as (_, mirror), fragagg as (_, url):
            (folder / "job.toml").write_text(JOB.format(mirror=mirror))
            program("fragtrain", "submit", "job.toml", "--aggregator", url, cwd=folder)
            check_job(folder, url)
        check_files(folder)


main()
