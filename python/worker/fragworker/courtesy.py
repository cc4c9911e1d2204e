# SPDX-License-Identifier: Apache-2.0
"""Steps aside while other programs need the processors, as trainer/distributed/service/ does."""

import time
from typing import NamedTuple

import psutil

from .errors import CrowdedError

CROWDED = "other programs need the processors"
# In seconds.
LOAD_WINDOW, BETWEEN_PROBES, PATIENCE = 0.2, 2, 30


class Times(NamedTuple):
    wall: float
    others: float  # the seconds of other programs, on all processors that this process may use


class Surroundings:
    """What Courtesy observes and does; tests replace it."""

    def __init__(self) -> None:
        every = range(len(psutil.cpu_times(percpu=True)))
        self._allowed = getattr(psutil.Process(), "cpu_affinity", lambda: every)()  # not on macOS
        self.processors = len(self._allowed)
        self.sleep = time.sleep

    def times(self) -> Times:
        each = (one for at, one in enumerate(psutil.cpu_times(percpu=True)) if at in self._allowed)
        busy = sum(one.user + one.system + getattr(one, "nice", 0) for one in each)
        return Times(time.monotonic(), busy - time.process_time())


class Courtesy:
    """For a worker that computes with that many threads."""

    def __init__(self, threads: int, surroundings: Surroundings | None = None) -> None:
        self._machine = machine = surroundings or Surroundings()
        self._allowed = max(0.5, machine.processors / 4, machine.processors - threads + 0.5)
        self._last, self._next_probe = machine.times(), 0.0

    def _load_until(self, now: Times) -> float:
        before, self._last = self._last, now
        return (now.others - before.others) / (now.wall - before.wall)

    def is_crowded(self) -> bool:
        """Sleeps for a moment, and says whether others have left too few processors."""
        self._last = self._machine.times()
        self._machine.sleep(LOAD_WINDOW)
        return self._load_until(self._machine.times()) > self._allowed

    def step_aside(self) -> None:
        """Sleeps between two steps while it is crowded. CrowdedError if that lasts too long."""
        now = self._machine.times()
        if now.wall - self._last.wall < LOAD_WINDOW:
            return
        # While the worker computes, others may get only half of what they want.
        if self._load_until(now) < self._allowed / 2 or now.wall < self._next_probe:
            return
        if not self.is_crowded():
            self._next_probe = self._last.wall + BETWEEN_PROBES
            return
        while self.is_crowded():
            if self._last.wall - now.wall > PATIENCE:
                raise CrowdedError(CROWDED)
