# SPDX-License-Identifier: Apache-2.0
"""Decides when this machine computes, and starts a new process for each job or after a failure."""

import contextlib
import datetime
import logging
import multiprocessing
import time
from collections.abc import Callable
from multiprocessing.connection import Connection

from . import machine
from .computing import compute
from .courtesy import CROWDED, Courtesy
from .errors import MachineError, RefusedError, WorkerError
from .options import Options
from .task import LONGEST_REASON, Claim

log = logging.getLogger(__name__)

# In seconds.
LOOK_EVERY = 0.25
FIRST_RETRY, LAST_RETRY = 2, 60
EXCUSE_EVERY = 60
TIME_TO_LEAVE = 5
SHORTEST_SLEEP = 3


class Guest:
    def __init__(self, options: Options, is_wanted: Callable[[], bool] = lambda: True) -> None:
        self._options, self._is_wanted = options, is_wanted
        self._device = ""
        self._avoids_gpu = False  # until the job ends
        self._crowded: Courtesy | None = None  # until the processors are free again
        self._claim: Claim | None = None  # of the process that computes
        self._invitation = options.read_invitation()

    def stay(self) -> None:
        """Until it is no longer wanted. With --once, until the first job has ended or failed."""
        pause = FIRST_RETRY
        while self._is_wanted():
            if why := self._objection():
                log.info("resting while %s", why)
                self._stay_away(why)
                continue
            began = time.monotonic()
            try:
                if self._serve():
                    if self._options.once:
                        return
                    pause, self._avoids_gpu = FIRST_RETRY, False
            except WorkerError as error:
                if self._options.once:
                    raise
                if time.monotonic() - began > 2 * LAST_RETRY:
                    pause = FIRST_RETRY
                log.info("%s; trying again in %d s", error, pause)
                if isinstance(error, MachineError) and self._can_fall_back():
                    log.info("the processor replaces the GPU until this job ends")
                    self._avoids_gpu, self._device = True, "cpu"
                self._stay_away(str(error), retry_at=time.monotonic() + pause)
                pause = min(2 * pause, LAST_RETRY)

    def _can_fall_back(self) -> bool:
        has_gpu = bool(self._device) and not self._device.startswith("cpu")
        return has_gpu and self._options.device == "auto"

    def _objection(self) -> str:
        if not self._options.hours.include(datetime.datetime.now()):
            return f"it is outside --hours {self._options.hours.text}"
        if not self._options.on_battery and machine.runs_on_battery():
            return "the machine runs on battery"
        if self._crowded and not self._crowded.is_crowded():
            self._crowded = None
        return CROWDED if self._crowded else ""

    def _has_new_invitation(self) -> bool:
        before = self._invitation
        with contextlib.suppress(WorkerError):  # the file is being replaced
            self._invitation = self._options.read_invitation()
        return self._invitation != before

    def _stay_away(self, why: str, retry_at: float | None = None) -> None:
        """Rests while that objection holds, or waits after a failure. The aggregator learns why."""
        absence = {
            "name": self._options.name,
            "reason": why[:LONGEST_REASON],
            "failed": retry_at is not None,
            "system": machine.name_of_system(),
            "device": self._device,
        }
        next_excuse = 0.0
        while self._is_wanted() and not self._has_new_invitation():
            now = time.monotonic()
            if self._objection() != why if retry_at is None else now >= retry_at:
                return
            if now >= next_excuse:
                next_excuse = now + EXCUSE_EVERY
                with contextlib.suppress(WorkerError):  # the worker is then listed as gone
                    self._invitation.aggregator.briefly().ask("POST", "/v1/absences", absence)
            time.sleep(1)

    def _serve(self) -> bool:
        """Returns whether the job has ended; otherwise this worker had to leave."""
        context = multiprocessing.get_context("spawn")
        pipe, its_end = context.Pipe()
        choice = {"avoids_gpu": self._avoids_gpu}
        process = context.Process(target=compute, args=(self._options, its_end), kwargs=choice)
        process.start()
        its_end.close()
        failure = self._claim = None
        try:
            why = self._watch(pipe, process.pid or 0)
        except WorkerError as error:
            failure = error
            raise
        finally:
            with contextlib.suppress(OSError):  # it has ended by itself
                pipe.send(failure)
            process.join(TIME_TO_LEAVE)
            process.kill()
            process.join()
            with contextlib.suppress(EOFError, OSError):  # its last words
                while pipe.poll():
                    if (message := pipe.recv())[0] == "line":
                        log.info("%s", message[1])
            pipe.close()
        if why:
            log.info("leaving for now, since %s", why)
        elif process.exitcode:
            # As for a lack of memory in Worker.is_to_blame(), or the job would block the queue.
            kind = WorkerError if self._claim and not self._can_fall_back() else MachineError
            crash = kind(f"the process that computes has ended with status {process.exitcode}")
            if self._claim:
                self._claim.give_up(crash)
            raise crash
        return not why

    def _watch(self, pipe: Connection, pid: int) -> str:
        """Returns why the process must leave, or nothing once it has ended."""
        asleep = machine.time_asleep()
        while self._is_wanted():
            try:
                kind, content = pipe.recv() if pipe.poll(LOOK_EVERY) else ("", "")
            except (EOFError, OSError):
                return ""
            if machine.time_asleep() - asleep >= SHORTEST_SLEEP:
                return "the machine was suspended"  # its lease is over, and its GPU may be broken
            if isinstance(content, WorkerError):
                raise content
            if kind == "line":
                log.info("%s", content)
            elif kind == "device":
                self._device = content
            elif kind == "claim":
                self._claim = content if isinstance(content, Claim) else None
            elif kind == "crowded":
                self._crowded = Courtesy(int(content))
                return CROWDED
            if (used := machine.memory_of(pid)) > self._options.memory:
                raise RefusedError(
                    f"this worker has taken {used >> 20} MiB, but --memory is "
                    f"{self._options.memory >> 20} MiB; allow more, or ask for smaller batches"
                )
            if self._has_new_invitation():
                return "the invitation has changed"
            if why := self._objection():
                return why
        return "its start at login was removed or changed"
