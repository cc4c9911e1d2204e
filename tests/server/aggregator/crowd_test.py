# SPDX-License-Identifier: Apache-2.0
"""More workers wait than there are connections; heartbeats, results and the operator pass."""

import http.client
import json
import pathlib
import tempfile
import time

from fragagg_process import Fragagg, call, job, request, weights_file

CONNECTIONS, SEATS, CROWD = 16, 10, 40


def start_poll(port, session):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    connection.request(
        "POST", "/v1/tasks", '{"wait_s": 25}', {"Authorization": f"Bearer {session}"}
    )
    return connection


def wait_until(condition):
    for _ in range(400):
        if condition():
            return
        time.sleep(0.05)
    raise AssertionError("it never became true")


def metric(port, name):
    lines = request(port, "GET", "/metrics")[1].decode().splitlines()
    return next(float(line.split()[1]) for line in lines if line.startswith(f"{name} "))


def check_crowd(port):
    call(port, "POST", "/v1/jobs", job(2, 5, 1.0, lease_s=600))
    call(port, "PUT", "/v1/jobs/1/weights", weights_file([1.0]))
    sessions = [call(port, "POST", "/v1/workers", {"name": str(n)})["token"] for n in range(CROWD)]
    tasks = [call(port, "POST", "/v1/tasks", {}, busy)["lease"]["task"] for busy in sessions[:2]]
    seated = [start_poll(port, session) for session in sessions[2 : 2 + SEATS]]
    wait_until(lambda: metric(port, "fragagg_waiting") == SEATS)
    for session in sessions[2 + SEATS :]:
        answer = start_poll(port, session).getresponse()
        assert answer.status == 429 and int(answer.getheader("Retry-After")) >= 1, answer.read()
    call(port, "POST", f"/v1/tasks/{tasks[0]}/heartbeat", {}, sessions[0])
    assert request(port, "GET", "/v1/weights/0")[0] == 200
    call(port, "PUT", f"/v1/tasks/{tasks[0]}/result", weights_file([0.1]), sessions[0])
    call(port, "POST", "/v1/jobs/1/stop", {})
    assert all(json.load(poll.getresponse())["state"] == "finished" for poll in seated)
    assert metric(port, "fragagg_come_back_total") == CROWD - 2 - SEATS
    assert call(port, "GET", "/healthz")["status"] == "ok"


def check_health_shows_refusals(port):
    """Waiting workers take both connections that this address may have."""
    session = call(port, "POST", "/v1/workers", {"name": "waiting"})["token"]
    polls = []

    def is_refused():
        polls.append(start_poll(port, session))
        return request(port, "GET", "/v1/jobs")[0] == 503

    wait_until(is_refused)
    health = call(port, "GET", "/healthz")
    assert health["status"] == "degraded" and "--threads" in health["warnings"]["connections"]
    assert metric(port, "fragagg_connections_refused_total") >= 1
    for connection in polls:
        connection.close()


def main():
    for check, per_address in (check_crowd, "0"), (check_health_shows_refusals, "2"):
        with tempfile.TemporaryDirectory() as folder:
            limits = "--threads", str(CONNECTIONS), "--connections-per-address", per_address
            aggregator = Fragagg(pathlib.Path(folder, "state"), *limits)
            try:
                check(aggregator.port)
            finally:
                aggregator.stop()


if __name__ == "__main__":
    main()
