#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""How long a laboratory's other projects wait while a network share hangs.

  share_benchmark.py [SECONDS]      for each phase (default: 40)

The share is a mount of bindfs, and three projects link to it. A client of a fourth project, which
links to another folder, asks in turn for its images, a thumbnail, the offered folders, the queue
and /healthz, and stores a label. In the second phase, bindfs is stopped, and 100 clients keep
asking each of the three for images. It prints the times of the one client in both phases, and the
time that SIGTERM then takes.

  FRAG_BIN_DIR  folder of the built programs (default: build/release/bin)
"""

import contextlib
import http.client
import os
import shutil
import statistics
import sys
import tempfile
import threading
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = Path(os.environ.get("FRAG_BIN_DIR", ROOT / "build/release/bin"))
os.environ["FRAG_BIN_DIR"] = str(PROGRAMS.absolute())
sys.path.append(str(ROOT / "tests/programs"))

from hanging_share import Share, enter_own_mounts  # noqa: E402
from served_laboratory import Laboratory  # noqa: E402

from programs import program  # noqa: E402

IMAGE = "images/cells/cells-000.png"


def keep_asking(project, ends):
    while not ends.is_set():
        with contextlib.suppress(OSError, http.client.HTTPException):
            project.request("GET", "/v1/images")
        ends.wait(5)  # as Retry-After says


def measure(title, own, seconds):
    asks = [(own, "GET", f"/v1/{path}") for path in ("images", "offers", "queue")]
    asks += [(own, "GET", f"/files/own/thumbnail.jpg?image={IMAGE}")]
    asks += [(own, "POST", "/v1/corrections", {"image": IMAGE, "class": "fibres"})]
    asks += [(own.within(None), "GET", "/healthz")]
    times, end = [], time.monotonic() + seconds
    while time.monotonic() < end:
        for person, *request in asks:
            began = time.monotonic()
            status = person.request(*request)[0]
            times.append(time.monotonic() - began)
            assert status == 200, (status, request)
        time.sleep(0.1)
    median, longest = statistics.median(times), max(times)
    print(f"{title}: {len(times)} answers, median {median:.3f} s, longest {longest:.3f} s")


def main(seconds):
    program("frag", "synth", "images", "--size", "128x128", "--per-class", 6)
    shutil.copytree("images", "disk/study")
    with Laboratory() as lab, Share("disk", "share") as share:
        anna = lab.open("--offer share --offer images --records records").invite("anna")
        own, *held = (anna.new_project(f"Project {number}") for number in range(4))
        own.ask("/v1/offers", {"folder": "images"})
        for project in held:
            project.ask("/v1/offers", {"folder": "share/study"})
        measure("the share answers", own, seconds)
        share.hang()
        ends = threading.Event()
        for number, project in enumerate(held * 100):
            client = threading.Timer(number / 60, keep_asking, (project, ends))
            client.daemon = True
            client.start()
        measure("the share hangs", own, seconds)
        began = time.monotonic()
        status = lab.server.stop()
        print(f"the server ends with status {status} after {time.monotonic() - began:.1f} s")
        ends.set()


enter_own_mounts()
with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    main(float(sys.argv[1]) if sys.argv[1:] else 40)
