# SPDX-License-Identifier: Apache-2.0
"""A task, with its progress and its troubles, and the patience that its requests have."""

import contextlib
import logging
import random
import threading
import time
import urllib.parse
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import TypeVar

from .errors import MachineError, UnavailableError, UnwantedError, WorkerError
from .web import Json, Server

log = logging.getLogger(__name__)
T = TypeVar("T")

PATIENCE = 600  # seconds, which outlast a restart of the server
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


@dataclass(frozen=True)
class Claim:
    """All that it takes to free a task, which another process can do after a crash."""

    session: Server
    path: str

    def give_up(self, failure: WorkerError | None) -> None:
        why = str(failure or "")[:LONGEST_REASON]
        cause = "machine" if isinstance(failure, MachineError) else ""
        query = urllib.parse.urlencode({"failure": why, "cause": cause})
        with contextlib.suppress(WorkerError):  # the lease then expires
            self.session.briefly().ask("DELETE", f"{self.path}?{query}")


class Task:
    """A lease, and what the heartbeats tell and have learned about it. Any thread may use it."""

    def __init__(self, lease: Json) -> None:
        self.calls: Json = lease["calls"]
        self.lease = {key: value for key, value in lease.items() if key != "calls"}
        self.path = f"/v1/tasks/{urllib.parse.quote(lease['task'], safe='')}"
        self.why_over = ""
        self._lock = threading.Lock()
        self._troubles: dict[int, str] = {}  # of each thread
        self._done = self._beats_with_progress = 0  # the latter in a row, since the last trouble
        self._counts = {"download_bytes": 0, "upload_bytes": 0, "steps": 0}
        self._seconds = {"download": 0.0, "compute": 0.0, "upload": 0.0}
        self._phase, self._since = "compute", time.monotonic()

    def expect_wanted(self) -> None:
        if self.why_over:
            raise UnwantedError(self.why_over)

    def persist(self, ask: Callable[[], T]) -> T:
        """While the task is wanted. Meanwhile, the heartbeats tell the trouble."""

        def note(trouble: str) -> None:
            self._beats_with_progress = 0
            self._troubles[threading.get_ident()] = trouble[:LONGEST_REASON]
            self.expect_wanted()

        try:
            return persist(ask, note)
        finally:
            self._troubles.pop(threading.get_ident(), None)

    def count(self, what: str, more: int = 1) -> None:
        """Notes progress, or ends the work if the task is no longer wanted."""
        with self._lock:
            self._counts[what] += more
        self.expect_wanted()

    @contextlib.contextmanager
    def waiting_for(self, phase: str) -> Iterator[None]:
        """For the thread that computes."""
        self._enter(phase)
        try:
            yield
        finally:
            self._enter("compute")

    def _enter(self, phase: str) -> None:
        now = time.monotonic()
        self._seconds[self._phase] += now - self._since
        self._phase, self._since = phase, now

    def heartbeat(self) -> Json:
        """A trouble is over once two heartbeats in a row have seen progress."""
        before, self._done = self._done, sum(self._counts.values())
        self._beats_with_progress = self._beats_with_progress + 1 if self._done > before else 0
        if self._beats_with_progress >= 2:
            self._troubles.clear()
        trouble = max(self._troubles.copy().values(), default="")
        return {"trouble": trouble, "phase": self._phase, "done": self._done}

    def spent(self) -> Json:
        seconds = {f"{phase}_s": round(sum_, 3) for phase, sum_ in self._seconds.items()}
        return seconds | {key: self._counts[key] for key in ("download_bytes", "upload_bytes")}
