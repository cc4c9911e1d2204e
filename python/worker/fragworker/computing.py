# SPDX-License-Identifier: Apache-2.0
"""The process that computes. Only it loads torch, so all of its memory is free once it has ended.

It sends its parent pairs of a kind and a content. A text from the parent, or the end of the parent,
makes it give up its task and end; that text is the failure to report, or empty.
"""

from __future__ import annotations

import contextlib
import logging
import os
import signal
import threading
from multiprocessing.connection import Connection
from typing import TYPE_CHECKING

from .errors import WorkerError
from .machine import yield_to_others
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
            failure = ""
        self.end(failure)

    def end(self, failure: str = "") -> None:
        """Does not wait for the step that another thread computes."""
        try:
            if self.worker:
                self.worker.give_up(failure)
        finally:
            os._exit(0)


def compute(options: Options, pipe: Connection) -> None:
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
        from .worker import Worker

        parent.worker = Worker(options)
        parent.tell("device", parent.worker.device_name)
        parent.worker.serve()
    except Exception as error:
        is_ours = isinstance(error, WorkerError)
        failure = error if is_ours else WorkerError(f"{type(error).__name__}: {error}")
        parent.tell("failure", failure)
        parent.end(str(failure))
    parent.end()
