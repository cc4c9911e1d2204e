#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Hundreds of workers wait in long polls while results arrive.

All get a task when the next round opens, and memory stays bounded.

    polls_test.py [WORKERS]
"""
import json
import pathlib
import re
import selectors
import socket
import sys
import tempfile

sys.dont_write_bytecode = True
from fragagg_process import BINARY, Fragagg, call, job, weights_file

NUMBERS = [1.0, 2.0]
SANITIZED = re.search(r"/[at]san/", BINARY)  # sanitizers need several times the memory


class Poll:
    """A request for a task on its own socket. The answer is read as it arrives."""

    def __init__(self, port, session):
        body = b'{"wait_s": 25}'
        self.session, self.answer = session, b""
        self.socket = socket.create_connection(("127.0.0.1", port))
        head = ("POST /v1/tasks HTTP/1.1\r\nHost: x\r\nConnection: close\r\n"
                "Content-Type: application/json\r\n"
                f"Authorization: Bearer {session}\r\nContent-Length: {len(body)}\r\n\r\n")
        self.socket.sendall(head.encode() + body)

    def read(self):
        """Reads the available bytes. True at the end of the answer."""
        received = self.socket.recv(65536)
        self.answer += received
        if not received:
            self.socket.close()
        return not received

    def state(self):
        return json.loads(self.answer.partition(b"\r\n\r\n")[2])


def finish(polls):
    """Waits for all polls and returns their answers."""
    selector = selectors.DefaultSelector()
    for poll in polls:
        selector.register(poll.socket, selectors.EVENT_READ, poll)
    while selector.get_map():
        ready = selector.select(timeout=60)
        assert ready, "a poll was never answered"
        for key, _ in ready:
            if key.data.read():
                selector.unregister(key.fileobj)
    return [poll.state() for poll in polls]


def status_value(process, name):
    """A number from /proc/PID/status; sizes are in KiB."""
    text = pathlib.Path(f"/proc/{process.pid}/status").read_text()
    return int(re.search(rf"^{name}:\s+(\d+)", text, re.M).group(1))


def join(port, prefix, count):
    return [call(port, "POST", "/v1/workers", {"name": f"{prefix}{n}"})["token"]
            for n in range(count)]


def send(port, lease, session):
    return call(port, "PUT", f"/v1/tasks/{lease['task']}/result", weights_file(NUMBERS), session)


def main():
    idle = int(sys.argv[1]) if len(sys.argv) > 1 else 300
    busy = 20
    with tempfile.TemporaryDirectory() as directory:
        aggregator = Fragagg(pathlib.Path(directory) / "state", "--threads", "512",
                             "--connections-per-address", "0")
        try:
            port = aggregator.port
            sessions = join(port, "w", idle + busy)
            # Every worker gets a part, and `busy` results close a round. The other parts stay with
            # their workers however slow this machine is, so that the polls have to wait.
            patient = {"repeat_after": 0, "deadline_s": 600}
            wanted = job(idle + busy, 2, busy / (idle + busy), 600.0) | patient
            call(port, "POST", "/v1/jobs", wanted)
            call(port, "PUT", "/v1/jobs/1/weights", weights_file(NUMBERS))
            leases = [call(port, "POST", "/v1/tasks", {"wait_s": 5}, session)["lease"]
                      for session in sessions]
            for lease, session in zip(leases[:busy - 1], sessions[:busy - 1]):
                send(port, lease, session)
            # All have joined before the first poll, which a busy machine would otherwise outlast.
            polls = [Poll(port, session) for session in sessions[:busy - 1] + join(port, "x", idle)]
            send(port, leases[busy - 1], sessions[busy - 1])
            answers = finish(polls)
            tasks = [answer["lease"]["task"] for answer in answers if answer["state"] == "task"]
            assert len(tasks) == len(set(tasks)) == len(polls), (len(tasks), len(polls))
            assert all(answer["lease"]["round"] == 2 for answer in answers)
            threads = status_value(aggregator.process, "Threads")
            memory = status_value(aggregator.process, "VmHWM")
            print(f"{len(polls)} polls answered; {threads} threads, {memory // 1024} MiB at most")
            assert memory < 256 * 1024 or SANITIZED, memory
        finally:
            aggregator.stop()


if __name__ == "__main__":
    main()
