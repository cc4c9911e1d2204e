# SPDX-License-Identifier: Apache-2.0
"""A pip worker reads from a stale copy, while the origin, which knows of a withdrawal, is faulty.

It delivers no result once the origin has answered. Otherwise it says what it could not check.
"""

from pip_workers import PipWorker  # noqa: I001

import contextlib
import itertools
import logging
import os
import shutil
import signal
import tempfile
import threading
from collections.abc import Iterator
from functools import partial
from http.server import BaseHTTPRequestHandler, SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from unittest import mock

from fragworker import batches
from fragworker.batches import Batches, Mirrors
from fragworker.errors import RefusedError, WithdrawnError
from fragworker.options import Options, parse_options
from fragworker.task import Task
from fragworker.web import Invitation, Json, Server
from fragworker.worker import ABILITIES, Worker
from ports import free_port
from services import Service, until
from standing_grid import run

from programs import fragd

TOKEN = "0123456789abcdef"
UNCHECKED = "withdrawals were not checked"
# The fault of the origin, whether it ends, and the error that the task ends with.
TABLE = [
    ("slow", True, WithdrawnError),
    ("silent", False, None),
    ("401", False, RefusedError),
    ("403", False, RefusedError),
    ("429", True, WithdrawnError),
    ("429", False, None),
    ("500", True, WithdrawnError),
    ("500", False, None),
]


class Origin(ThreadingHTTPServer):
    """Stands before a real mirror, and has its fault until it is mended."""

    def __init__(self, mirror: str, fault: str) -> None:
        super().__init__(("127.0.0.1", 0), Relay)
        self.mirror, self.fault, self.mended = mirror, fault, threading.Event()
        self.address = f"http://127.0.0.1:{self.server_port}"


class Relay(BaseHTTPRequestHandler):
    server: Origin

    def do_GET(self) -> None:  # noqa: N802
        origin = self.server
        if origin.fault.isdecimal() and not origin.mended.is_set():
            status, body = int(origin.fault), b"{}"
        else:
            origin.mended.wait()
            token = self.headers.get("Authorization", "").removeprefix("Bearer ")
            with Server(origin.mirror, token).open("GET", self.path) as response:
                status, body = response.status, response.read()
        with contextlib.suppress(OSError):
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


@contextlib.contextmanager
def faulty(mirror: str, fault: str) -> Iterator[Origin]:
    with Origin(mirror, fault) as origin:
        threading.Thread(target=origin.serve_forever, daemon=True).start()
        try:
            yield origin
        finally:
            origin.mended.set()
            origin.shutdown()


@contextlib.contextmanager
def job_on(stale: str, *others: str) -> Iterator[str]:
    """Yields the address of its aggregator. Only the workers learn of the `others`."""
    port = free_port()
    url = f"http://127.0.0.1:{port}"
    with Service("grid", f"fragagg --state grid{port} --port {port}").says("listening"):
        keys = "input = 16\nsample.count = 12\nlocal.batch = 4\nrounds = 100000"
        Path("job.toml").write_text(f'mirrors = ["{stale}"]\n{keys}')
        run(f"fragtrain submit job.toml --aggregator {url}")
        if others:
            grid, lease = Server(url), lease_at(url)
            weights = min(Path(f"grid{port}/weights").iterdir()).read_bytes()
            grid.ask("POST", f"/v1/jobs/{lease['job']}/stop", {}).expect_ok()
            job = {key: lease[key] for key in ("model", "dataset", "calls", "local")}
            job |= {"name": "gels", "sample": {"count": 12}, "mirrors": [stale, *others]}
            number = grid.ask("POST", "/v1/jobs", job | {"rounds": 100_000}).expect_ok()["job"]
            grid.ask("PUT", f"/v1/jobs/{number}/weights", weights).expect_ok()
        yield url


def lease_at(url: str) -> Json:
    token = Server(url).ask("POST", "/v1/workers", {"name": "by hand"}).json["token"]
    return dict(Server(url, token).ask("POST", "/v1/tasks", {"can": ABILITIES}).json["lease"])


def outcome(lease: Json, origin: Origin, *, recovers: bool) -> Exception | None:
    """Of a task that has all its batches before the origin recovers."""
    known = Mirrors(Invitation(Server(""), (Server(origin.address, TOKEN),)))
    task = Task(lease | {"mirrors": [*lease["mirrors"], origin.address]})
    log = logging.getLogger(batches.__name__)

    def told() -> int:
        lines = (call.args[0] % call.args[1:] for call in info.call_args_list)
        return sum(UNCHECKED in line and origin.address in line for line in lines)

    with mock.patch.object(log, "info") as info:
        try:
            read = Batches(task, known, lambda: None)
            assert len(list(read)) == 3
            if recovers:
                origin.mended.set()
                until(lambda: known.withdrawn, "the late answer")
            else:
                until(told, "the note")
            read.confirm()
        except (RefusedError, WithdrawnError) as error:
            return error
        known.tell_unchecked()
        assert told() == 1
    return None


def check_the_table(stale: str, mirror: str) -> None:
    with job_on(stale) as url:
        lease = lease_at(url)
    for fault, recovers, expected in TABLE:
        with faulty(mirror, fault) as origin, mock.patch.object(batches, "OVERDUE", 1):
            error = outcome(lease, origin, recovers=recovers)
        print(f"{fault}, {'for a while' if recovers else 'for good'}: {error}")
        assert isinstance(error, expected or type(None))
        if expected is RefusedError:
            assert origin.address in str(error) and "--mirror-tokens" in str(error)


def check_a_worker_that_ends(stale: str, mirror: str) -> None:
    for ending in "job", "signal":
        with faulty(mirror, "silent") as origin, job_on(stale, origin.address) as url:
            with PipWorker(ending, f"--aggregator {url} --once").says("taken") as worker:
                if ending == "job":
                    run(f"fragtrain job stop --aggregator {url}")
                else:
                    worker.process.send_signal(signal.SIGTERM)
                until(lambda: not worker.runs(), "its end")
            # The end may also interrupt a look at the other mirror, which is then named too.
            said = worker.log.read_text()
            assert said.count(f"{UNCHECKED} at {origin.address},") == 1, said


def check_no_result_follows_a_late_answer(stale: str, mirror: str) -> None:
    def answer_at_the_last_step() -> None:
        if next(steps) == 3:
            origin.mended.set()
            until(lambda: worker.mirrors.withdrawn, "the late answer")

    steps = itertools.count(1)
    with faulty(mirror, "slow") as origin, job_on(stale, origin.address) as url:
        invitation = Invitation(Server(url), (Server(origin.address, TOKEN),))
        with mock.patch.object(Options, "read_invitation", return_value=invitation):
            worker = Worker(parse_options(["--aggregator", url, "--threads", "1"]))
        worker.before_step = answer_at_the_last_step
        worker.serve()
        status = Server(url).ask("GET", "/v1/status").json
        assert "withdrawn" in status["reason"] and next(steps) == 4, status
        assert not any(one["taken"] for one in status["history"]), status


def check_file_servers(stale: str) -> None:
    """One has the new version, and the other answers 403 to whatever it lacks."""
    files = partial(SimpleHTTPRequestHandler, directory="gels.frag")
    with ThreadingHTTPServer(("127.0.0.1", 0), files) as server, faulty(stale, "403") as public:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        known = Mirrors(Invitation(Server("")))
        others = [f"http://127.0.0.1:{server.server_port}", public.address, "s3://bucket/gels"]
        with mock.patch.object(logging.getLogger(batches.__name__), "info") as info:
            known.of({"mirrors": [stale, *others], "dataset": "0" * 64, "part": 0})
            until(lambda: known.marks() and info.call_count == 2, "the answers")
        assert {call.args[1] for call in info.call_args_list} == set(others[1:])
        server.shutdown()


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        run("frag synth images --size 160x128 --per-class 3")
        run("frag cut images gels.frag --tile 32 --angles 0 --split train")
        shutil.copytree("gels.frag", "stale.frag")
        image = min(Path("images").glob("*/*.png")).relative_to("images")
        with mock.patch.dict(os.environ, XDG_STATE_HOME=os.path.abspath("owner")):
            run(f"frag withdraw gels.frag --image {image}")
        Path("key").write_text(TOKEN)
        with fragd("stale.frag") as (_, stale), fragd("gels.frag", "--tokens", "key") as (_, new):
            check_a_worker_that_ends(stale, new)
            check_the_table(stale, new)
            check_file_servers(stale)
            check_no_result_follows_a_late_answer(stale, new)


if __name__ == "__main__":
    main()
