# SPDX-License-Identifier: Apache-2.0
"""A real worker behind a proxy that changes its features."""

import contextlib
import http.client
import http.server
import json
import os
import re
import threading
from pathlib import Path

import numpy as np
from services import Service


def add_noise(rows, *_):
    """To every row: a tenth of each feature's standard deviation between the rows."""
    rows += 0.1 * rows.std(0) * np.random.default_rng(len(rows)).standard_normal(rows.shape)


def read_tensors(file):
    """Returns our metadata, and a writable view of each tensor as floats."""
    length = int.from_bytes(file[:8], "little")
    header, data = json.loads(file[8 : 8 + length]), memoryview(file)[8 + length :]
    metadata = json.loads(header.pop("__metadata__")["frag"])
    views = {name: data[slice(*one["data_offsets"])] for name, one in header.items()}
    return metadata, {name: np.frombuffer(view, "<f4") for name, view in views.items()}


class Altering(http.server.BaseHTTPRequestHandler):
    def forward(self):
        body = bytearray(self.rfile.read(int(self.headers.get("Content-Length", 0))))
        if body and self.path.endswith("/result"):
            metadata, tensors = read_tensors(body)
            rows = tensors["features"].reshape(metadata["report"]["fragments"], -1)
            self.server.alter(rows, metadata["card"]["entries"], self.server.weights)
        headers = {key: value for key, value in self.headers.items() if key != "Expect"}
        link = http.client.HTTPConnection("127.0.0.1", self.server.target)
        with contextlib.closing(link), contextlib.suppress(ConnectionError):  # a program has ended
            link.request(self.command, self.path, body, headers)
            answer = link.getresponse()
            data = answer.read()
            if self.path == "/v1/tasks":  # so that weights and results travel in one piece
                data = re.sub(rb'("connections": ?)\d', rb"\g<1>1", data)
            if self.path.startswith("/v1/weights/"):
                self.server.weights = data
            self.send_response(answer.status)
            for key in "Content-Range", "ETag", "Accept-Ranges":
                if value := answer.getheader(key):
                    self.send_header(key, value)
            self.send_header("Content-Length", answer.getheader("Content-Length", str(len(data))))
            self.end_headers()
            self.wfile.write(data)

    do_GET = do_HEAD = do_POST = do_PUT = do_DELETE = forward  # noqa: N815

    def log_message(self, *_):
        pass


def altered_worker(grid, name, alter):
    """It ends with the StandingGrid. `alter(rows, entries, weights)` changes the rows in place."""
    proxy = grid.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Altering))
    proxy.alter = alter
    proxy.target = int(re.findall(r"http://127.0.0.1:(\d+)", grid.aggregator.log.read_text())[-1])
    threading.Thread(target=proxy.serve_forever, daemon=True).start()
    grid.callback(proxy.shutdown)
    line = f"fragtrain worker --aggregator http://127.0.0.1:{proxy.server_port} --name {name}"
    line += " --stay --threads 1 --priority normal --on-battery"
    token, home = json.loads(Path("desks.json").read_text())["token"], os.path.abspath(name)
    worker = Service(name, line, FRAG_TOKEN=token, XDG_CACHE_HOME=home, XDG_STATE_HOME=home)
    return grid.enter_context(worker).says("waiting for a task")
