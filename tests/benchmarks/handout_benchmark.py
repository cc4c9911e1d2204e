#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Milliseconds from the last result of a round until the workers have tasks of the next one.

The workers wait in long polls, and the model is small. Reports only, no pass criteria.

    tests/benchmarks/handout_benchmark.py build/release/bin [WORKERS [ROUNDS [PARAMETERS]]]

Default: 50 workers, 40 rounds, 10,000 parameters.
"""
import os
import pathlib
import statistics
import sys
import tempfile
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
os.environ["FRAG_BIN_DIR"] = sys.argv[1]
sys.path.insert(0, str(ROOT / "tests/server/aggregator"))
sys.dont_write_bytecode = True
import selectors

from fragagg_process import Fragagg, call, job, weights_file
from polls_test import Poll


def hand_out(port, sessions, leases, result):
    """Runs one round: uploads all results but one, lets those workers wait, and uploads the last.

    Returns the milliseconds until the first and the last worker had a task, and the new leases.
    """
    for session, lease in zip(sessions[:-1], leases[:-1]):
        call(port, "PUT", f"/v1/tasks/{lease['task']}/result", result, session)
    polls = [Poll(port, session) for session in sessions[:-1]]
    time.sleep(0.1)
    selector = selectors.DefaultSelector()
    for poll in polls:
        selector.register(poll.socket, selectors.EVENT_READ, poll)
    began = time.monotonic()
    call(port, "PUT", f"/v1/tasks/{leases[-1]['task']}/result", result, sessions[-1])
    times = []
    while selector.get_map():
        for key, _ in selector.select():
            if key.data.read():
                times.append((time.monotonic() - began) * 1000)
                selector.unregister(key.fileobj)
    leases = [poll.state().get("lease") for poll in polls]
    leases.append(call(port, "POST", "/v1/tasks", {"wait_s": 5}, sessions[-1]).get("lease"))
    return times[0], times[-1], leases


def main():
    given = [int(word) for word in sys.argv[2:]]
    workers, rounds, parameters = given + [50, 40, 10000][len(given) :]
    result = weights_file([1e-6] * parameters)
    with tempfile.TemporaryDirectory(dir=".") as directory:
        aggregator = Fragagg(pathlib.Path(directory) / "state", "--threads", "256")
        port = aggregator.port
        names = [{"name": f"w{n}"} for n in range(workers)]
        sessions = [call(port, "POST", "/v1/workers", name)["token"] for name in names]
        call(port, "POST", "/v1/jobs", job(workers, rounds + 1, 1.0, 60.0))
        call(port, "PUT", "/v1/jobs/1/weights", result)
        wait = {"wait_s": 5}
        leases = [call(port, "POST", "/v1/tasks", wait, session)["lease"] for session in sessions]
        first, last = [], []
        for _ in range(rounds):
            until_first, until_last, leases = hand_out(port, sessions, leases, result)
            first.append(until_first)
            last.append(until_last)
        aggregator.stop()
    for what, values in (("first task", first), (f"all {workers - 1}", last)):
        values = [statistics.median(values), sorted(values)[int(len(values) * 0.9)], max(values)]
        print("{:<12} median {:6.1f} ms   90% {:6.1f} ms   max {:6.1f} ms".format(what, *values))


if __name__ == "__main__":
    main()
