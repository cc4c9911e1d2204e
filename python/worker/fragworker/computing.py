# SPDX-License-Identifier: Apache-2.0
"""The process that computes. Only it loads torch, so all of its memory is free once it has ended.

It sends its parent pairs of a kind and a content. A message from the parent, or its end, makes it
give up its task and end; that message is the failure to report, or None.
"""

from __future__ import annotations

import contextlib
import logging
import os
import signal
import threading
from dataclasses import replace
from functools import partial
from multiprocessing.connection import Connection
from typing import TYPE_CHECKING

from .courtesy import Courtesy
from .errors import CrowdedError, MachineError, WorkerError
from .machine import remedy_for_loading, yield_to_others
from .options import Options

if TYPE_CHECKING:
    from .worker import Worker


class _Parent(logging.Handler):
    def __init__(self, pipe: Connection) -> None:
        super().__init__()
        self._pipe, self._sending = pipe, threading.Lock()
        self.worker: Worker | None = None

    def tell(self, kind: str, content: object) -> None:
        with self._sending, contextlib.suppress(OSError):  # obey() then ends this process
            self._pipe.send((kind, content))

    def emit(self, record: logging.LogRecord) -> None:
        self.tell("line", record.getMessage())

    def obey(self) -> None:
        try:
            failure = self._pipe.recv()
        except (EOFError, OSError):
            failure = None
        self.end(failure)

    def end(self, failure: WorkerError | None = None) -> None:
        """Does not wait for the step that another thread computes."""
        try:
            if self.worker:
                self.worker.mirrors.tell_unchecked()
                self.worker.give_up(failure)
        finally:
            os._exit(0)


def _join(options: Options, parent: _Parent, *, avoids_gpu: bool) -> Worker:
    try:
        from .devices import gpu_of_torch
        from .worker import Worker
    except Exception as error:  # a damaged package can raise anything
        said = str(error).strip().rpartition("\n")[2][:150]
        problem = f"torch, NumPy or xxhash does not load ({type(error).__name__}: {said})"
        raise MachineError(f"{problem}; {remedy_for_loading(error)}") from error
    if avoids_gpu:
        return Worker(replace(options, device="cpu"), "; its GPU has failed in this job")
    if options.device == "auto":
        parent.tell("device", gpu_of_torch())  # its test may crash this process
    return Worker(options)


def _failure_of(error: Exception, worker: Worker | None) -> WorkerError:
    if isinstance(error, WorkerError):
        return error
    kind = MachineError if worker and worker.is_to_blame(error) else WorkerError
    return kind(f"{type(error).__name__}: {error}")


def compute(options: Options, pipe: Connection, *, avoids_gpu: bool) -> None:
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # the parent gets it too
    parent = _Parent(pipe)
    log = logging.getLogger(__package__)
    log.addHandler(parent)
    log.setLevel(logging.INFO)
    log.propagate = False
    os.environ.setdefault("PYTORCH_ENABLE_MPS_FALLBACK", "1")
    try:
        if options.priority == "idle":
            yield_to_others()
        threading.Thread(target=parent.obey, daemon=True).start()
        worker = parent.worker = _join(options, parent, avoids_gpu=avoids_gpu)
        parent.tell("device", worker.device_name)
        worker.on_claim = partial(parent.tell, "claim")
        if options.priority == "idle":
            worker.before_step = Courtesy(worker.threads).step_aside
        worker.serve()
    except CrowdedError:
        parent.tell("crowded", worker.threads)
    except Exception as error:
        failure = _failure_of(error, parent.worker)
        parent.tell("failure", failure)
        parent.end(failure)
    parent.end()
