# SPDX-License-Identifier: Apache-2.0
"""Reads a task's batches from its mirrors, ahead of the steps. Pixels never touch the disk."""

import contextlib
import http.client
import json
import queue
import threading
import time
import urllib.parse
from collections.abc import Iterator
from dataclasses import dataclass

import numpy as np
import numpy.typing as npt
import torch

from .aggregator import Task, persist
from .errors import (
    BadInputError,
    RefusedError,
    UnavailableError,
    UnwantedError,
    WithdrawnError,
    WorkerError,
)
from .web import Answer, Invitation, Json, Server, fill

LARGEST_BATCH = 64 << 20  # bytes, as for a mirror
LARGEST_ANSWER = LARGEST_BATCH + (8 << 20)
LONGEST_LINE = 4 << 20
AHEAD = 16 << 20  # no further answer is requested while this many bytes wait


@dataclass(frozen=True)
class Batch:
    facts: Json  # its line of JSON
    levels: npt.NDArray[np.unsignedinteger]  # [rows, edge, edge, channels]

    def normalised(self, calls: Json) -> torch.Tensor:
        """[rows, channels, edge, edge], with the bits that fragtrain computes."""
        levels = np.arange(1 << calls["input"]["bits"]) / calls["unit"]
        pixels = np.empty(self.levels.shape, np.float32)
        for channel in range(self.levels.shape[3]):
            table = (levels - calls["mean"][channel]) / calls["deviation"][channel]
            pixels[..., channel] = table.astype(np.float32).take(self.levels[..., channel])
        return torch.from_numpy(pixels).permute(0, 3, 1, 2)


def path_of(task: Task) -> str:
    return "/v1/batches?" + urllib.parse.urlencode({"dataset": task.lease["dataset"]})


class Mirrors:
    """Chooses the mirrors for each task, and learns of withdrawals from any of them."""

    def __init__(self, invitation: Invitation) -> None:
        self._invitation = invitation
        self._silent_until: dict[str, float] = {}

    def of(self, task: Task) -> list[Server]:
        if task.lease.get("hosted"):
            return [self._invitation.aggregator]
        mirrors = []
        for address in task.lease["mirrors"]:
            with contextlib.suppress(ValueError):  # a folder, or a store that cannot render
                mirrors.append(self._invitation.mirror(address))
        if not mirrors:
            raise RefusedError("a pip worker needs a fragd among the job's mirrors")
        first = task.lease["part"] % len(mirrors)
        statuses = {one: self._status_at(one, task) for one in mirrors[first:] + mirrors[:first]}
        for mirror, status in statuses.items():
            if status == 410:
                # A mirror that still serves that version may be right, so the job is not stopped.
                raise (RefusedError if 200 in statuses.values() else WithdrawnError)(
                    f"the job's dataset has ended at {mirror.address}, where images were "
                    "withdrawn; update any copy among the mirrors with frag mirror, and start again"
                )
        return sorted(statuses, key=lambda one: statuses[one] != 200)

    def _status_at(self, mirror: Server, task: Task) -> int:
        """0 if it is silent. Such a mirror takes a fiftieth of the time at most."""
        asked = time.monotonic()
        if asked < self._silent_until.get(mirror.address, 0):
            return 0
        try:
            return mirror.briefly().ask("GET", path_of(task)).status
        except WorkerError:
            self._silent_until[mirror.address] = asked + 50 * (time.monotonic() - asked)
            return 0


class Batches:
    """Its thread ends with the task. `outline` is known once the first batch has come."""

    def __init__(self, task: Task, mirrors: list[Server]) -> None:
        self.outline: Json = {}
        self._task, self._mirrors = task, mirrors
        self._queue: queue.SimpleQueue[Batch | Exception | None] = queue.SimpleQueue()
        self._next = self._bytes_read = 0  # only the thread changes these
        self._bytes_taken = 0
        threading.Thread(target=self._read_all, daemon=True).start()

    def __iter__(self) -> Iterator[Batch]:
        while (item := self._queue.get()) is not None:
            if isinstance(item, Exception):
                raise item
            self._task.expect_wanted()
            self._bytes_taken += item.levels.nbytes
            yield item

    def _read_all(self) -> None:
        try:
            while self._next < self.outline.get("batches", 1):
                self._task.expect_wanted()
                if self._bytes_read - self._bytes_taken < AHEAD:
                    persist(self._read_from_any, self._task.note_trouble)
                else:
                    time.sleep(0.02)
            self._queue.put(None)
        except Exception as error:  # the thread that computes raises it
            self._queue.put(error)

    def _read_from_any(self) -> None:
        errors = []
        for mirror in self._mirrors:
            try:
                self._read_answer(mirror)
            except (UnavailableError, RefusedError, BadInputError) as error:
                errors.append(error)
                continue
            self._mirrors = [mirror, *(other for other in self._mirrors if other != mirror)]
            self._task.trouble = ""
            return
        raise next((one for one in errors if isinstance(one, UnavailableError)), errors[0])

    def _read_answer(self, mirror: Server) -> None:
        request = {"lease": self._task.lease, "input": self._task.calls["input"]}
        with mirror.open("POST", f"{path_of(self._task)}&skip={self._next}", request) as response:
            if response.status != 200:
                raise self._refusal(Answer.read(mirror.address, response))
            try:
                head, before = _read_line(response), self._bytes_read
                if self._next == 0:
                    self.outline = head
                if not self._next < head["end"] <= head["batches"] == self.outline["batches"]:
                    raise ValueError("their number is wrong")
                while self._next < head["end"] and self._bytes_read - before < LARGEST_ANSWER:
                    batch = read_batch(response, request["input"])
                    self._next += 1
                    self._bytes_read += batch.levels.nbytes
                    self._queue.put(batch)
            except (ValueError, LookupError, TypeError, RecursionError) as error:
                raise BadInputError(f"{mirror.address} sends malformed batches: {error}") from error

    def _refusal(self, answer: Answer) -> WorkerError:
        # The next offer, or the look at all mirrors before it, tells what has become of the job.
        if answer.status == 410 or (answer.status == 404 and self._task.lease.get("hosted")):
            return UnwantedError(answer.detail)
        if answer.status not in (404, 405, 501):
            answer.expect_ok()
        return RefusedError(
            f"{answer.address} renders no batches; a pip worker needs fragd 0.5 or later"
        )


def _read_line(response: http.client.HTTPResponse) -> Json:
    line = response.readline(LONGEST_LINE)
    if not line.endswith(b"\n") and len(line) < LONGEST_LINE:
        raise ConnectionError("its answer ends early")
    return dict(json.loads(line))


def read_batch(response: http.client.HTTPResponse, shape: Json) -> Batch:
    facts = _read_line(response)
    rows, edge, width = int(facts["rows"]), int(facts["edge"]), {8: 1, 16: 2}[shape["bits"]]
    size = rows * edge * edge * int(shape["channels"]) * width
    if not 0 < size <= LARGEST_BATCH:
        raise ValueError(f"one has {size} bytes")
    content = bytearray(size)
    fill(memoryview(content), response)
    return Batch(facts, np.frombuffer(content, f"<u{width}").reshape(rows, edge, edge, -1))
