# SPDX-License-Identifier: Apache-2.0
"""A real worker behind a proxy that adds noise to its features, as a bad memory chip might."""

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


def add_noise(file, share):
    """To every row, in standard deviations of each feature between the rows."""
    length = int.from_bytes(file[:8], "little")
    header = json.loads(file[8 : 8 + length])
    count = json.loads(header["__metadata__"]["frag"])["report"]["fragments"]
    data = memoryview(file)[8 + length :][slice(*header["features"]["data_offsets"])]
    rows = np.frombuffer(data, "<f4").reshape(count, -1)
    rows += share * rows.std(0) * np.random.default_rng(count).standard_normal(rows.shape)


class Noisy(http.server.BaseHTTPRequestHandler):
    def forward(self):
        body = bytearray(self.rfile.read(int(self.headers.get("Content-Length", 0))))
        if body and self.path.endswith("/result"):
            add_noise(body, 0.1)
        headers = {key: value for key, value in self.headers.items() if key != "Expect"}
        link = http.client.HTTPConnection("127.0.0.1", self.server.target)
        with contextlib.closing(link), contextlib.suppress(ConnectionError):  # a program has ended
            link.request(self.command, self.path, body, headers)
            answer = link.getresponse()
            data = answer.read()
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


def noisy_worker(grid):
    """Its name is "noisy". It ends with the StandingGrid."""
    proxy = grid.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Noisy))
    proxy.target = int(re.findall(r"http://127.0.0.1:(\d+)", grid.aggregator.log.read_text())[-1])
    threading.Thread(target=proxy.serve_forever, daemon=True).start()
    grid.callback(proxy.shutdown)
    line = f"fragtrain worker --aggregator http://127.0.0.1:{proxy.server_port} --name noisy"
    line += " --stay --threads 1 --priority normal --on-battery"
    token, home = json.loads(Path("desks.json").read_text())["token"], os.path.abspath("noisy")
    worker = Service("noisy", line, FRAG_TOKEN=token, XDG_CACHE_HOME=home, XDG_STATE_HOME=home)
    return grid.enter_context(worker).says("waiting for a task")
