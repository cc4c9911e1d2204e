# SPDX-License-Identifier: Apache-2.0
"""Reads a task's batches from its mirrors, ahead of the steps. Pixels never touch the disk."""

import contextlib
import http.client
import json
import queue
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass

import numpy as np
import numpy.typing as npt
import torch

from .aggregator import Task, persist
from .errors import BadInputError, RefusedError, UnavailableError, WithdrawnError, WorkerError
from .web import Answer, Invitation, Json, Server, fill

LARGEST_BATCH = 64 << 20  # bytes, as for a mirror
LARGEST_ANSWER = LARGEST_BATCH + (8 << 20)
LONGEST_LINE = 4 << 20
AHEAD = 16 << 20  # no further answer is requested while this many bytes wait


@dataclass(frozen=True)
class Batch:
    facts: Json  # its line of JSON
    levels: npt.NDArray[np.unsignedinteger]  # [rows, edge, edge, channels]
    masks: npt.NDArray[np.uint8] | None = None  # [rows, edge, edge], for a network of pixels

    def normalised(self, calls: Json) -> torch.Tensor:
        """[rows, channels, edge, edge], with the bits that fragtrain computes."""
        levels = np.arange(1 << calls["input"]["bits"]) / calls["unit"]
        pixels = np.empty(self.levels.shape, np.float32)
        for channel in range(self.levels.shape[3]):
            table = (levels - calls["mean"][channel]) / calls["deviation"][channel]
            pixels[..., channel] = table.astype(np.float32).take(self.levels[..., channel])
        return torch.from_numpy(pixels).permute(0, 3, 1, 2)


class Mirrors:
    """The mirrors of a job, and the marks of the images that any of them knows to be withdrawn."""

    def __init__(self, invitation: Invitation) -> None:
        self.withdrawn: set[str] = set()
        self._invitation = invitation
        self._next_look: dict[tuple[Server, str], float] = {}

    def of(self, lease: Json) -> list[Server]:
        if lease.get("hosted"):
            return [self._invitation.aggregator]
        mirrors = []
        for address in lease["mirrors"]:
            with contextlib.suppress(ValueError):  # a folder, or a store that cannot render
                mirrors.append(self._invitation.mirror(address))
        if not mirrors:
            raise RefusedError("a pip worker needs a fragd among the job's mirrors")
        for look in ((mirror.briefly(), lease["dataset"]) for mirror in mirrors):
            # Short tasks and silent mirrors spend a fiftieth of the time on this at most.
            if (began := time.monotonic()) >= self._next_look.get(look, 0):
                self.look(*look)
                self._next_look[look] = began + 50 * (time.monotonic() - began)
        first = lease["part"] % len(mirrors)
        return mirrors[first:] + mirrors[:first]

    def look(self, mirror: Server, dataset: str) -> None:
        """As libfrag/fetch/withdrawals.cc: without a newer version, all its datasets count."""
        with contextlib.suppress(WorkerError):
            answers = [mirror.ask("GET", f"/files/dataset.json?newest={dataset}")]
            if answers[0].status == 409:
                for other in mirror.ask("GET", "/v1/datasets").json.get("datasets", []):
                    answers.append(mirror.ask("GET", f"/files/dataset.json?dataset={other['id']}"))
            # A new set, because the thread of an earlier task may still read the old one.
            marks = (answer.json.get("withdrawn", []) for answer in answers)
            self.withdrawn = self.withdrawn.union(*marks)


class Batches:
    """Waits for the first batch, and so for `outline`. Its thread ends with the task."""

    def __init__(self, task: Task, mirrors: Mirrors, before_step: Callable[[], None]) -> None:
        self.outline: Json = {}
        self._before_step = before_step
        self._task, self._known, self._mirrors = task, mirrors, mirrors.of(task.lease)
        self._queue: queue.SimpleQueue[Batch | Exception | None] = queue.SimpleQueue()
        self._next = self._bytes_read = 0  # only the thread changes these
        self._bytes_taken = 0
        threading.Thread(target=self._read_all, daemon=True).start()
        self._batch = self._take()

    def __iter__(self) -> Iterator[Batch]:
        while self._batch:
            self._bytes_taken += self._batch.levels.nbytes
            self._before_step()
            yield self._batch
            self._batch = self._take()

    def _take(self) -> Batch | None:
        if isinstance(item := self._queue.get(), Exception):
            raise item
        self._task.expect_wanted()
        return item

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
            except WorkerError as error:
                errors.append(error)
                if isinstance(error, WithdrawnError):  # a stale copy must then refuse too
                    self._known.look(mirror.briefly(), self._task.lease["dataset"])
                continue
            self._mirrors = [mirror, *(other for other in self._mirrors if other != mirror)]
            self._task.trouble = ""
            return
        order = WithdrawnError, UnavailableError, BadInputError, RefusedError
        raise min(errors, key=lambda one: order.index(type(one)))

    def _read_answer(self, mirror: Server) -> None:
        request = {"lease": self._task.lease, "input": self._task.calls["input"]}
        path = f"/v1/batches?dataset={self._task.lease['dataset']}&skip={self._next}"
        withdrawn = sorted(self._known.withdrawn)
        with mirror.open("POST", path, {**request, "withdrawn": withdrawn}) as response:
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
        said = f"{answer.address}: {answer.detail}"
        if answer.status == 410:
            return WithdrawnError(f"{said}; update any copy with frag mirror, and start again")
        if answer.status == 400:
            return BadInputError(said)
        if answer.status == 404 and self._task.lease.get("hosted"):  # its job may just have ended
            return UnavailableError(said)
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
    height = int(facts.get("height", edge))
    size = rows * height * edge * int(shape["channels"]) * width
    if not 0 < size <= LARGEST_BATCH:
        raise ValueError(f"one has {size} bytes")
    content = bytearray(size)
    fill(memoryview(content), response)
    levels = np.frombuffer(content, f"<u{width}").reshape(rows, height, edge, -1)
    if "window" not in shape:
        return Batch(facts, levels)
    if not facts.get("masks"):
        raise ValueError("they have no masks, which need fragd 0.6 or later")
    masks = bytearray(rows * edge * edge)
    fill(memoryview(masks), response)
    return Batch(facts, levels, np.frombuffer(masks, np.uint8).reshape(rows, edge, edge))
