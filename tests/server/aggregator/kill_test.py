#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Kills fragagg with kill -9 during jobs: no acknowledged result is lost or counted twice.

With quorum 1.0, the final weights equal those of an uninterrupted job bit for bit. With a lower
quorum, they equal the weights computed from the recorded results. This test computes both itself,
in Python's doubles. For rules with state and asynchronous rules, it uses `fragagg replay`.

    kill_test.py [SEED [KILLS]]     KILLS: kills per job (default: 25)
"""
import http.client
import json
import pathlib
import random
import sqlite3
import struct
import subprocess
import sys
import tempfile
import threading
import time

sys.dont_write_bytecode = True
from fragagg_process import BINARY, Fragagg, call, job, numbers_of, request, weights_file
from ports import free_port

NODES = 3
FIRST = [0.1, -2.5, 1e-3, 1e7, 3.0]
KILLS = int(sys.argv[2]) if len(sys.argv) > 2 else 25
ROUNDS = KILLS * 8 // 5  # about as many as pass during the kills


def as_float(value):
    return struct.unpack("<f", struct.pack("<f", value))[0]


def change(weights, round_number, part):
    """The result of a part. It does not depend on the worker that computes it."""
    return [as_float(w * 0.01 * (part + 1) + 0.37 / (round_number + part)) for w in weights]


def average(weights, changes):
    total = [0.0] * len(weights)
    for values in changes:
        total = [t + v for t, v in zip(total, values)]
    return [as_float(w - t / len(changes)) for w, t in zip(weights, total)]


class Worker(threading.Thread):
    """Gets tasks and sends results. Repeats every request that a kill interrupted."""

    def __init__(self, port, name, may_finish):
        super().__init__(daemon=True)
        self.may_finish = may_finish
        self.port, self.name, self.requests, self.failure = port, name, 0, None

    def insist(self, *arguments):
        while True:
            try:
                self.requests += 1
                return request(self.port, *arguments)
            except (OSError, http.client.HTTPException):
                time.sleep(0.005)

    def run(self):
        try:
            self.work()
        except Exception as failure:  # the main thread raises it
            self.failure = failure

    def work(self):
        token = json.loads(self.insist("POST", "/v1/workers", {"name": self.name})[1])["token"]
        while True:
            status, body = self.insist("POST", "/v1/tasks", {"wait_s": 5}, token)
            assert status == 200, (status, body)
            answer = json.loads(body)
            if answer["state"] == "finished":
                return
            if answer["state"] == "task":
                self.do(answer["lease"], token)

    def do(self, lease, token):
        # The job must outlast the kills. With an asynchronous rule, older tasks close two rounds.
        while lease["round"] >= ROUNDS - 2 and not self.may_finish.wait(0.002):
            self.insist("GET", "/healthz")
        status, body = self.insist("GET", "/v1/weights/%d" % lease["weights"], None, token)
        assert status == 200, (status, body)
        result = weights_file(change(numbers_of(body), lease["round"], lease["part"]))
        status, body = self.insist("PUT", "/v1/tasks/%s/result" % lease["task"], result, token)
        assert status in (200, 409), (status, body)


def run_job(aggregator, rng, rounds, quorum, rule=None):
    """Runs a job while killing fragagg. Returns the first version and the final status."""
    wanted = job(NODES, rounds, quorum) | {"keep": 0, "keep_weights": 0}
    if rule:
        wanted["rule"] = rule
    number = call(aggregator.port, "POST", "/v1/jobs", wanted)["job"]
    call(aggregator.port, "PUT", "/v1/jobs/%d/weights" % number, weights_file(FIRST))
    first = call(aggregator.port, "GET", "/v1/jobs/%d" % number)["weights"]
    may_finish = threading.Event()
    workers = [Worker(aggregator.port, "worker%d" % i, may_finish) for i in range(NODES)]
    for worker in workers:
        worker.start()
    kills = 0
    while kills < KILLS and any(worker.is_alive() for worker in workers):
        # Waits for a random number of requests and a short time, so that kills hit uploads,
        # commits, computations of weights and answers.
        target = sum(w.requests for w in workers) + rng.randrange(1, 14)
        while sum(w.requests for w in workers) < target and any(w.is_alive() for w in workers):
            time.sleep(0.0005)
        time.sleep(rng.random() * 0.006)
        aggregator.kill()
        aggregator.start()
        kills += 1
    state = call(aggregator.port, "GET", "/v1/jobs/%d" % number)["state"]
    may_finish.set()
    for worker in workers:
        worker.join()
        if worker.failure:
            raise worker.failure
    assert kills == KILLS and state != "finished", (number, kills, state)
    return first, call(aggregator.port, "GET", "/v1/jobs/%d" % number)


def check_full_quorum(aggregator, rng):
    rounds = ROUNDS
    first, status = run_job(aggregator, rng, rounds, 1.0)
    expected = numbers_of(request(aggregator.port, "GET", "/v1/weights/%d" % first)[1])
    assert expected == list(map(as_float, FIRST)), expected
    for round_number in range(1, rounds + 1):
        changes = [change(expected, round_number, part) for part in range(NODES)]
        expected = average(expected, changes)
    final = request(aggregator.port, "GET", "/v1/weights/%d" % status["weights"])[1]
    assert final == weights_file_like(final, expected), "not the weights of an uninterrupted job"
    assert [entry["taken"] for entry in status["history"]] == [NODES] * rounds, status


def weights_file_like(file, numbers):
    """`file` with other numbers, for a comparison bit by bit."""
    length, = struct.unpack_from("<Q", file)
    return file[:8 + length] + struct.pack("<%df" % len(numbers), *numbers)


def check_replay(aggregator, state, rng):
    rounds = ROUNDS
    _, status = run_job(aggregator, rng, rounds, 0.6)
    exit_status, _ = aggregator.stop()
    assert exit_status == 0, exit_status
    database = sqlite3.connect(state / "rounds.sqlite")
    expected = list(map(as_float, FIRST))
    for entry in status["history"]:
        rows = database.execute(
            "SELECT id, digest FROM tasks WHERE job=? AND round=? AND state='accepted'"
            " ORDER BY part", (status["job"], entry["round"])).fetchall()
        assert len(rows) == entry["taken"] == status["needed"] == 2, (rows, entry)
        files = [(state / "results" / ("%s-%s.safetensors" % row)).read_bytes() for row in rows]
        expected = average(expected, [numbers_of(file) for file in files])
    final = (state / "weights" / ("%08d.safetensors" % status["weights"])).read_bytes()
    assert final == weights_file_like(final, expected), "not the weights of the recorded results"


def check_program_replays(aggregator, state, rng, rule):
    """`fragagg replay` gives the recorded weights for every round of a job with kills."""
    aggregator.start()
    _, status = run_job(aggregator, rng, ROUNDS, 0.6, rule)
    assert aggregator.stop()[0] == 0
    command = [BINARY, "replay", "--state", state, "--job", str(status["job"])]
    replay = subprocess.run(command, capture_output=True, text=True)
    assert replay.returncode == 0, replay.stdout + replay.stderr
    wanted = "%d rounds repeated; the weights are the recorded ones" % ROUNDS
    assert wanted in replay.stdout, replay.stdout
    database = sqlite3.connect(state / "rounds.sqlite")
    rows = database.execute(
        "SELECT \"order\" FROM tasks WHERE job=? AND state='accepted'", (status["job"],)).fetchall()
    orders = sorted(order for order, in rows)
    assert orders == list(range(1, len(rows) + 1)), "a result counted twice, or not at all"


def main():
    rng = random.Random(int(sys.argv[1]) if len(sys.argv) > 1 else 1)
    with tempfile.TemporaryDirectory() as directory:
        state = pathlib.Path(directory) / "state"
        aggregator = Fragagg(state, port=free_port())
        try:
            check_full_quorum(aggregator, rng)
            check_replay(aggregator, state, rng)
            check_program_replays(aggregator, state, rng, {"name": "fedadam"})
            check_program_replays(aggregator, state, rng, {"name": "fedbuff", "buffer": 2})
        finally:
            aggregator.process.kill()


if __name__ == "__main__":
    main()
