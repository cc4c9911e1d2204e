#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Faulty workers do not change a job's weights, and each fault is counted.

Workers are killed, stall or are late. They send NaN, wrong shapes, duplicates, and results for
tasks of other workers or jobs.
"""
import json
import math
import pathlib
import struct
import sys
import tempfile
import time

sys.dont_write_bytecode = True
from fragagg_process import Fragagg, call, job, numbers_of, request, weights_file

FIRST = [1.0, 2.0, 3.0]
LEASE_S = 5.0


def change(part):
    return [0.5 * (part + 1), -1.0, 0.25 * part]


class Worker:
    def __init__(self, port, name):
        self.port, self.name = port, name
        self.token = call(port, "POST", "/v1/workers", {"name": name})["token"]

    def ask(self, wait_s=5):
        """Returns a lease, or None."""
        return call(self.port, "POST", "/v1/tasks", {"wait_s": wait_s}, self.token).get("lease")

    def send(self, task, body):
        """Returns the status, and the reason if there is one."""
        status, answer = request(self.port, "PUT", f"/v1/tasks/{task}/result", body, self.token)
        return status, json.loads(answer).get("detail", "")

    def deliver(self, lease):
        assert self.send(lease["task"], weights_file(change(lease["part"]))) == (200, ""), lease


def with_report(numbers, task):
    """A result whose metadata name a task."""
    file = weights_file(numbers)
    length, = struct.unpack_from("<Q", file)
    header = json.loads(file[8:8 + length])
    header["__metadata__"] = {"frag": json.dumps({"report": {"task": task}})}
    text = json.dumps(header)
    text += " " * (-len(text) % 8)
    return struct.pack("<Q", len(text)) + text.encode() + file[8 + length:]


def open_job(port, lease_s):
    number = call(port, "POST", "/v1/jobs", job(4, 1, 1.0, lease_s))["job"]
    call(port, "PUT", f"/v1/jobs/{number}/weights", weights_file(FIRST))
    return number


def check_end(port, number, **counts):
    status = call(port, "GET", f"/v1/jobs/{number}")
    final, = status["history"]
    assert status["state"] == "finished" and final["taken"] == 4, status
    assert {name: final[name] for name in counts} == counts, (final, counts)
    means = [sum(change(part)[i] for part in range(4)) / 4 for i in range(len(FIRST))]
    expected = [first - mean for first, mean in zip(FIRST, means)]
    weights = request(port, "GET", f"/v1/weights/{status['weights']}")[1]
    assert numbers_of(weights) == expected, expected
    return {event["kind"] for event in status["events"]}


def misbehave(port):
    """Runs a job with all faults. Returns its number and a task whose result was late."""
    number = open_job(port, LEASE_S)
    names = ("liar", "shapeless", "honest", "slow")
    liar, shapeless, honest, slow = (Worker(port, name) for name in names)
    leases = {worker.name: worker.ask() for worker in (liar, shapeless, honest, slow)}
    assert sorted(lease["part"] for lease in leases.values()) == [0, 1, 2, 3], leases

    status, why = liar.send(leases["liar"]["task"], weights_file([math.nan, 1.0, 2.0]))
    assert status == 422 and "finite" in why, (status, why)
    status, why = shapeless.send(leases["shapeless"]["task"], weights_file([1.0, 2.0]))
    assert status == 422 and "shape" in why, (status, why)
    status, why = honest.send(leases["slow"]["task"], weights_file(change(leases["slow"]["part"])))
    assert status == 409 and "another worker" in why, (status, why)

    honest.deliver(leases["honest"])
    honest.deliver(leases["honest"])  # again, as after a lost answer
    status, why = honest.send(leases["honest"]["task"], weights_file([9.0, 9.0, 9.0]))
    assert status == 409 and "a different result" in why, (status, why)

    assert Worker(port, "killed").ask()  # sends nothing after this
    time.sleep(LEASE_S * 1.2)  # the leases of "killed" and "slow" expire
    confused = Worker(port, "confused")
    lease = confused.ask()
    status, why = confused.send(lease["task"], with_report(change(lease["part"]), "9-9-9-9"))
    assert status == 422 and "9-9-9-9" in why, (status, why)

    for name in ("first", "second", "third"):  # take the remaining parts
        helper = Worker(port, name)
        helper.deliver(helper.ask())
    status, why = slow.send(leases["slow"]["task"], weights_file(change(leases["slow"]["part"])))
    assert status == 409 and "late" in why, (status, why)
    return number, leases["slow"]["task"]


def wait_for_end(port, number):
    for _ in range(600):
        if call(port, "GET", f"/v1/jobs/{number}")["state"] == "finished":
            return
        time.sleep(0.05)
    raise AssertionError(call(port, "GET", f"/v1/jobs/{number}"))


def main():
    with tempfile.TemporaryDirectory() as directory:
        aggregator = Fragagg(pathlib.Path(directory) / "state")
        try:
            port = aggregator.port
            bad, task = misbehave(port)
            wait_for_end(port, bad)
            good = open_job(port, 600)
            for n in range(4):
                worker = Worker(port, f"again{n}")
                # A task of the previous job and of another worker.
                status, why = worker.send(task, weights_file(FIRST))
                assert status == 409 and "another worker" in why, (status, why)
                worker.deliver(worker.ask())
            wait_for_end(port, good)
            kinds = check_end(port, bad, refused=3, foreign=5, repeated=2, late=1)
            assert {"refused", "foreign", "late", "silent", "finished"} <= kinds, kinds
            check_end(port, good, refused=0, foreign=0, repeated=0, late=0, reissued=0)
        finally:
            aggregator.process.kill()


if __name__ == "__main__":
    main()
