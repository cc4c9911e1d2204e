# SPDX-License-Identifier: Apache-2.0
"""A connection that breaks during transfers of weights and of a result.

The worker resumes at the next byte, and the job ends with the same weights as without the break.
"""
import json
import os
import re
import socket
import tempfile
import threading
from pathlib import Path

os.environ["OMP_WAIT_POLICY"] = "passive"

from programs import BIN, fragd, program, server

JOB = """mirrors = ["{mirror}"]
input = 16
nodes = 1
rounds = 2
quorum = 1.0
keep = 0
[local]
batch = 16
[sample]
count = 30
seed = 1
"""
CUT_AT = 150_000  # bytes of a connection: about half of the model's
PREAMBLE = 10_000  # the most that headers and earlier messages take of these bytes


class Proxy:
    """Passes connections on to a server. Cuts the first long one in each direction at CUT_AT."""

    def __init__(self, port):
        self.target, self.requests, self.uncut = port, [], {"up", "down"}
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = "http://127.0.0.1:%d" % self.listener.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            try:
                client, _ = self.listener.accept()
            except OSError:
                return
            there = socket.create_connection(("127.0.0.1", self.target))
            for source, sink, way in ((client, there, "up"), (there, client, "down")):
                threading.Thread(target=self.pump, args=(source, sink, way), daemon=True).start()

    def pump(self, source, sink, way):
        passed = 0
        try:
            while data := source.recv(65536):
                if way == "up":
                    lines = rb"^(?:GET|PUT|HEAD) .*|^(?:Range|Content-Range): .*"
                    self.requests += re.findall(lines, data, re.M)
                if way in self.uncut and passed + len(data) > CUT_AT:
                    self.uncut.discard(way)
                    sink.sendall(data[:CUT_AT - passed])
                    break
                sink.sendall(data)
                passed += len(data)
        except OSError:
            pass
        for end in (source, sink):
            try:
                end.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass


def final_weights(folder, mirror, through_proxy):
    """The bytes of a job's final weights, and the requests that the proxy saw."""
    state = folder / ("cut" if through_proxy else "whole")
    command = [os.path.join(BIN, "fragagg"), "--state", state, "--port", "0"]
    with server(*command, said=r"listening on (\S+)", stream="stdout") as (_, url):
        (folder / "job.toml").write_text(JOB.format(mirror=mirror))
        program("fragtrain", "submit", "job.toml", "--aggregator", url, cwd=folder)
        proxy = Proxy(int(url.rsplit(":", 1)[1])) if through_proxy else None
        address = proxy.url if proxy else url
        program("fragtrain", "worker", "--aggregator", address, "--name", "w", "--threads", 1)
        status = json.loads(program("fragtrain", "status", "--aggregator", url, "--json"))
        assert [entry["taken"] for entry in status["history"]] == [1, 1], status
        program("fragtrain", "status", "--aggregator", url, "--weights", folder / "w.safetensors")
        requests = [request.decode().strip() for request in proxy.requests] if proxy else []
        return (folder / "w.safetensors").read_bytes(), requests


def main():
    with tempfile.TemporaryDirectory() as directory:
        folder = Path(directory)
        program("frag", "synth", "images", "--size", "160x128", "--per-class", 3, cwd=folder)
        recipe = ["--tile", 32, "--angles", "0", "--split", "34/33/33"]
        program("frag", "cut", "images", "gels.frag", *recipe, cwd=folder)
        with fragd(str(folder / "gels.frag")) as (_, mirror):
            whole, _ = final_weights(folder, mirror, through_proxy=False)
            cut, requests = final_weights(folder, mirror, through_proxy=True)
    assert whole == cut, "the break changed the weights"
    for header in ("Range:", "Content-Range:"):
        resumed = [int(re.search(r"\d+", line)[0]) for line in requests if line.startswith(header)]
        assert len(resumed) == 1 and CUT_AT - PREAMBLE < resumed[0] < CUT_AT, requests


if __name__ == "__main__":
    main()
