# SPDX-License-Identifier: Apache-2.0
"""The worker's side of the round protocol: docs/reference/rounds.md."""

import contextlib
import logging
import random
import threading
import time
import urllib.parse
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from typing import TypeVar

from .errors import MachineError, RefusedError, UnavailableError, UnwantedError, WorkerError
from .web import Answer, Json, Server, fill

log = logging.getLogger(__name__)
T = TypeVar("T")

PATIENCE = 600  # seconds, which outlast a restart of the server
CHUNK = 4 << 20  # bytes; a broken transfer continues after its last whole chunk
LONGEST_REASON = 400  # characters


def persist(ask: Callable[[], T], on_trouble: Callable[[str], None] | None = None) -> T:
    """Repeats a request while its server is unavailable. `on_trouble` may end that by raising."""
    until, pause, has_told = time.monotonic() + PATIENCE, 0.25, False
    while True:
        try:
            answer = ask()
        except UnavailableError as error:
            if on_trouble:
                on_trouble(str(error))
            if time.monotonic() > until:
                raise
            if not has_told and not error.retry_after:
                log.info("%s; trying again", error)
                has_told = True
            time.sleep(error.retry_after or pause * random.uniform(0.5, 1))
            pause = min(2 * pause, 10)
        else:
            if has_told:
                log.info("the server answers again")
            return answer


class Task:
    """A lease, and what the heartbeats have learned about it. Any thread may use it."""

    def __init__(self, lease: Json) -> None:
        self.calls: Json = lease["calls"]
        self.lease = {key: value for key, value in lease.items() if key != "calls"}
        self.path = f"/v1/tasks/{urllib.parse.quote(lease['task'], safe='')}"
        self.trouble = ""  # for the next heartbeat
        self.why_over = ""

    def expect_wanted(self) -> None:
        if self.why_over:
            raise UnwantedError(self.why_over)

    def note_trouble(self, trouble: str) -> None:
        self.trouble = trouble[:LONGEST_REASON]
        self.expect_wanted()


class Aggregator:
    """The membership of one worker, which lasts for a job and its sequels."""

    def __init__(self, server: Server, name: str) -> None:
        def join() -> Json:
            answer = server.ask("POST", "/v1/workers", {"name": name})
            if answer.status == 403:
                raise RefusedError(
                    f"{server.address}: {answer.detail}; ask the operator for the invitation of "
                    "desktops, which fragagg invite makes without --role"
                )
            return answer.expect_ok()

        joined = persist(join)
        if "token" not in joined:
            raise RefusedError(f"{server.address} is no aggregator; check the address")
        self._server, self._session = server, replace(server, token=joined["token"])

    def next_offer(self, description: Json) -> Json:
        asked = time.monotonic()
        offer = persist(lambda: self._session.ask("POST", "/v1/tasks", description).expect_ok())
        if offer["state"] == "wait":
            time.sleep(max(0, asked + 1 - time.monotonic()))
        return offer

    @contextlib.contextmanager
    def holding(self, task: Task) -> Iterator[None]:
        """Keeps the lease with heartbeats. If it is lost, a result counts until the round ends."""
        done, period = threading.Event(), max(0.05, task.lease["lease_s"] / 3)
        session = replace(self._session, timeout=max(1, period))

        def beat() -> None:
            while not task.why_over and not done.wait(period):
                with contextlib.suppress(WorkerError):  # the task's own requests will tell
                    body = {"trouble": task.trouble}
                    answer = session.ask("POST", f"{task.path}/heartbeat", body)
                    if answer.status in (401, 404):
                        task.why_over = answer.detail
                    elif answer.status == 409 and self._has_closed(task):
                        task.why_over = f"round {task.lease['round']} has ended"

        threading.Thread(target=beat, daemon=True).start()
        try:
            yield
        finally:
            task.why_over = task.why_over or "the task has ended"
            done.set()

    def _has_closed(self, task: Task) -> bool:
        return not any(
            job["job"] == task.lease["job"]
            and job["state"] != "finished"
            and job["closed"] < task.lease["round"]
            for job in self._server.briefly().ask("GET", "/v1/jobs").expect_ok()["jobs"]
        )

    def give_up(self, task: Task, failure: WorkerError | None) -> None:
        why = str(failure or "")[:LONGEST_REASON]
        cause = "machine" if isinstance(failure, MachineError) else ""
        query = urllib.parse.urlencode({"failure": why, "cause": cause})
        with contextlib.suppress(WorkerError):  # the lease then expires
            self._session.briefly().ask("DELETE", f"{task.path}?{query}")

    def report_withdrawal(self, task: Task, reason: str) -> None:
        body = {"reason": reason[:LONGEST_REASON]}
        persist(lambda: self._session.ask("POST", f"{task.path}/withdrawn", body))

    def read_weights(self, task: Task, first: int, into: memoryview) -> int:
        """Fills the buffer from that byte of the task's weights, and returns their whole size."""
        end = first + len(into)

        def read_rest() -> int:
            nonlocal into
            wanted = {"Range": f"bytes={end - len(into)}-{end - 1}"}
            path = f"/v1/weights/{task.lease['weights']:d}"
            with self._session.open("GET", path, headers=wanted) as response:
                if response.status != 206:
                    answer = Answer.read(self._session.address, response)
                    if answer.status == 410:
                        raise UnwantedError(answer.detail)
                    answer.expect_ok()
                    raise RefusedError(f"a proxy before {answer.address} drops the header Range")
                while into:
                    fill(into[:CHUNK], response)
                    into = into[CHUNK:]
                return int(response.headers["Content-Range"].rpartition("/")[2])

        return persist(read_rest, lambda _: task.expect_wanted())

    def send_result(self, task: Task, file: bytes) -> str:
        """Returns "taken", or else why the result does not count."""

        def send_from(first: int) -> Answer:
            chunk = file[first : first + CHUNK]
            place = {"Content-Range": f"bytes {first}-{first + len(chunk) - 1}/{len(file)}"}
            answer = self._session.ask("PUT", f"{task.path}/result", chunk, place)
            if answer.status not in (409, 413, 422):
                answer.expect_ok()
            return answer

        offset = 0
        while True:
            answer = persist(partial(send_from, offset), lambda _: task.expect_wanted())
            if answer.status == 200:
                return "taken"
            if "Upload-Offset" not in answer.headers:
                return (
                    f"{'no longer needed' if answer.status == 409 else 'refused'} ({answer.detail})"
                )
            offset = int(answer.headers["Upload-Offset"])
