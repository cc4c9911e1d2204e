#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Shows and paints files with 2, 4 and 16 channels of 8 and 16 bits in the workbench.

It needs chromedriver, geckodriver or WebKitWebDriver on PATH, and the last also a display, as from
xvfb-run. If FRAG_SCREENSHOTS names a folder, it saves each painted image there.
"""

import argparse
import base64
import contextlib
import itertools
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "programs"))

import numpy as np
import tifffile
from ports import free_port
from workbench_page import workbench

BROWSERS = {
    "chromium": ("chromedriver", {"goog:chromeOptions": {"args": ["--headless", "--no-sandbox"]}}),
    "firefox": (
        "geckodriver",
        {"moz:firefoxOptions": {"args": ["-headless"], "binary": shutil.which("firefox-esr")}},
    ),
    "webkit": ("WebKitWebDriver", {}),
}
EDGE, STEP = 256, 32  # of an image, and between the centres of its 64 discs
# Of the viewer's tile at a disc and beside it.
LEVELS = """const tile = document.querySelector('#slide .leaflet-tile');
    const context = document.createElement('canvas').getContext('2d');
    context.drawImage(tile, 0, 0);
    const colour = (at) => context.getImageData(at, at, 1, 1).data.slice(0, 3);
    return [16, 32].map((at) => Math.max(...colour(at)));"""


class Session:
    def __init__(self, port, capabilities):
        self.url = f"http://127.0.0.1:{port}/session"
        asked = {"capabilities": {"alwaysMatch": capabilities}}
        self.url += "/" + self.call("", asked)["sessionId"]
        self.call("/window/rect", {"width": 1366, "height": 860})

    def call(self, path, body=None, method=None):
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.url + path, data, method=method)
        request.add_header("Content-Type", "application/json")
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as answer:
            return json.load(answer)["value"]

    def run(self, script):
        return self.call("/execute/sync", {"script": script, "args": []})

    def wait(self, selector, text=""):
        script = f"return document.querySelector({json.dumps(selector)})?.textContent ?? null"
        for _ in range(600):
            if (found := self.run(script)) is not None and text in found:
                return
            time.sleep(0.1)
        raise TimeoutError((selector, text, self.run("return document.body.innerText")))

    def drag(self, selector, start=(0.5, 0.5), end=None):
        """Between two points of the element, by shares of its size."""
        self.wait(selector)
        found = f"document.querySelector({json.dumps(selector)})"
        box = self.run(f"return {found}.getBoundingClientRect().toJSON()")
        moves = [
            {"type": "pointerMove", "x": round(box["x"] + x * box["width"]),
             "y": round(box["y"] + y * box["height"]), "duration": 20}
            for x, y in (start, end or start)
        ]  # fmt: skip
        down, up = ({"type": f"pointer{kind}", "button": 0} for kind in ("Down", "Up"))
        actions = [moves[0], down, moves[1], up]
        self.call("/actions", {"actions": [{"type": "pointer", "id": "mouse", "actions": actions}]})


@contextlib.contextmanager
def session_in(browser):
    (driver, capabilities), port = BROWSERS[browser], free_port()
    quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    with subprocess.Popen([driver, f"--port={port}"], **quiet) as process:
        try:
            time.sleep(2)
            session = Session(port, capabilities)
            yield session
            session.call("", method="DELETE")
        finally:
            process.terminate()


def paint(session, folder):
    with workbench(folder) as bench:
        session.call("/url", {"url": bench.address})
        session.wait("#load:empty")
        session.drag("#task-count")
        session.wait("#channel-cards input")
        session.drag("#paint-tab")
        session.wait("#paint-classes li:nth-child(2)")
        session.drag("#paint-sheet .thumbnail")
        session.wait("#slide[data-loaded]")
        disc, ground = session.run(LEVELS)
        assert disc > 150 > ground, (disc, ground)
        for number, place in (1, STEP / 2), (2, STEP):
            session.drag(f"#paint-classes li:nth-child({number}) button")
            for step in range(2, 6):
                at = (place + step * STEP) / 512
                session.drag("#slide .leaflet-tile", (at - 0.004, at), (at + 0.004, at))
        session.wait("#painting:has(#paint-status[aria-busy=false]) #paint-objects", "64 objects")
        if shots := os.environ.get("FRAG_SCREENSHOTS"):
            Path(shots, f"{folder}.png").write_bytes(base64.b64decode(session.call("/screenshot")))


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("browser", choices=BROWSERS)
name = parser.parse_args().browser
discs = np.tile(np.hypot(*np.ogrid[-15.5:16, -15.5:16]) < 9, (EDGE // STEP, EDGE // STEP))
with tempfile.TemporaryDirectory() as temporary, session_in(name) as opened:
    os.chdir(temporary)
    for channels, bits in itertools.product((2, 4, 16), (8, 16)):
        own = Path(f"{name}-{channels}-{bits}")
        own.mkdir()
        planes = 100 * discs + np.random.default_rng(1).integers(10, 20, (channels, EDGE, EDGE))
        planes = (planes * (1 if bits == 8 else 20)).astype(f"uint{bits}")
        tifffile.imwrite(own / "a.tif", planes, imagej=True, metadata={"axes": "CYX"})
        paint(opened, str(own))
        print(f"{name}: {channels} channels of {bits} bits are shown, and give all 64 outlines")
