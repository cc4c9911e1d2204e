# SPDX-License-Identifier: Apache-2.0
"""Both kinds of worker outlast the faults of connection_faults.json, and send nothing twice.

Each fault has a round of its own. Besides, the aggregator's name has a dead IPv6 address, and the
mirror's a dead IPv4 address, so one of them comes first for every resolver.
"""

from pip_workers import SOURCES, PipWorker  # noqa: I001

import contextlib
import json
import os
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Literal

from fragworker.web import Server
from link_proxy import Fault, Link
from ports import free_port
from services import Service, until
from standing_grid import run

from programs import fragd

FAULTS = json.loads(Path(__file__).with_name("connection_faults.json").read_text())
PATH = f"{Path(__file__).resolve().with_name('dual_stack')}:{SOURCES}"
HEADERS = 20_000  # more bytes than all of a round have, and fewer than a break would waste
JOB = f"input = 16\nrounds = {len(FAULTS)}\nkeep = 0\nlease_s = 600\nsample.count = 30"


def requests_of(round_: int) -> dict[str, str]:
    return {"weights": rf"/v1/weights/{round_ - 1}\b", "result": rf"/v1/tasks/1-{round_}-\S*result"}


def start_worker(kind: str, name: str, url: str) -> Service:
    if kind == "pip":
        return PipWorker(name, f"--aggregator {url} --once", PATH)
    line = f"fragtrain worker --aggregator {url} --threads 1"
    return Service(name, line, XDG_CACHE_HOME=os.path.abspath(name))


def through(link: Link, server: str, dead: Literal["::1", "127.0.0.1"]) -> str:
    try:
        return link.to(server, dead)
    except OSError as error:
        print(f"SKIPPED: a dead first address, which needs IPv6 on loopback: {error}")
        return link.to(server)


def train(kind: str, mirror: str, link: Link | None = None) -> bytes:
    """Returns the numbers of the last weights."""
    name, port = f"{kind}-{'faulty' if link else 'sound'}", free_port()
    url = f"http://127.0.0.1:{port}"
    with Service(f"{name}-grid", f"fragagg --state {name}-grid --port {port}").says("listening"):
        job = Path(f"{name}.toml")
        mirror = through(link, mirror, "127.0.0.1") if link else mirror
        job.write_text(f'mirrors = ["{mirror}"]\n{JOB}')
        run(f"fragtrain submit {job} --aggregator {url}")
        if link:
            link.exchanges.clear()
            for round_, row in enumerate(FAULTS.values(), 1):
                keys = row | {"request": row["request"].format(**requests_of(round_))}
                keys.pop("may_repeat", None)
                link.faults.append(Fault(**keys))
        with start_worker(kind, name, through(link, url, "::1") if link else url) as worker:
            until(lambda: not worker.runs(), f"the end of {name}")
            assert worker.process.wait() == 0
        history = Server(url).ask("GET", "/v1/status").json["history"]
        assert [one["taken"] for one in history] == [1] * len(FAULTS), history
    file = max(Path(f"{name}-grid/weights").iterdir()).read_bytes()
    return file[8 + int.from_bytes(file[:8], "little") :]


def check(kind: str, mirror: str) -> None:
    with Link() as link:
        weights = train(kind, mirror, link)
    assert weights == train(kind, mirror), f"the faults have changed the weights of {kind}"
    for round_, ((name, row), fault) in enumerate(zip(FAULTS.items(), link.faults, strict=True), 1):
        assert fault.struck or not fault.times, (kind, name)
        requests = requests_of(round_)
        down = link.passed("down", f"GET {requests['weights']}") - len(weights)
        up = link.passed("up", f"PUT {requests['result']}") - len(weights)
        print(f"{kind}, {name}: {down} further bytes down, {up} up")
        assert 0 < down < HEADERS and (0 < up < HEADERS or row.get("may_repeat")), (kind, name)


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        os.chdir(folder)
        run("frag synth images --size 160x128 --per-class 3")
        run("frag cut images gels.frag --tile 32 --angles 0 --split train")
        _, mirror = stack.enter_context(fragd("gels.frag"))
        threads = stack.enter_context(ThreadPoolExecutor())  # they wait out the silence together
        list(threads.map(check, ["pip", "fragtrain"], [mirror] * 2))


if __name__ == "__main__":
    main()
