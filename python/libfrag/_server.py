# SPDX-License-Identifier: Apache-2.0
"""Keeps a model open in the process `fragtrain serve`, and sends requests to it."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import threading
import weakref
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

from . import _fragtrain
from ._images import Samples
from .dataset import Path
from .errors import Error
from .events import Listener

_PROTOCOL = 1


def wire_text(value: object) -> str | list[int]:
    """JSON cannot hold a path that is not UTF-8, so that goes as the numbers of its bytes."""
    raw = os.fsencode(_fragtrain.text(value))
    try:
        return raw.decode()
    except UnicodeDecodeError:
        return list(raw)


class Server:
    """Starts the process when it is needed: again after Ctrl-C, a crash, close() or a fork."""

    def __init__(self, model: Path, options: Sequence[str], trainer: Path | None) -> None:
        self.model = pathlib.Path(model).absolute()
        self._options = options
        # A name without a folder is looked up on PATH.
        is_path = trainer is not None and os.sep in _fragtrain.text(trainer)
        self._trainer = pathlib.Path(trainer).absolute() if trainer and is_path else trainer
        self._version: tuple[int, int] | None = None
        self._forget_process()

    def __getstate__(self) -> dict[str, Any]:
        return {key: vars(self)[key] for key in ("model", "_options", "_trainer", "_version")}

    def __setstate__(self, state: dict[str, Any]) -> None:
        vars(self).update(state)
        self._forget_process()

    def _forget_process(self) -> None:
        self._owner = os.getpid()
        self._lock = threading.RLock()
        self._is_asking = False
        self._command: _fragtrain.Command | None = None
        self._finalizer: Callable[[], object] | None = None

    def start(self, listener: Listener) -> dict[str, Any]:
        """Returns the description of the model."""
        version = self._version_of_weights()
        if self._version not in {None, version}:
            raise Error(f"{self.model} has changed since it was loaded; load it again", "bad_input")
        words: list[Path] = ["serve", *self._options, self.model]
        command = self._command = _fragtrain.Command(words, trainer=self._trainer)
        self._finalizer = weakref.finalize(self, _end_if_own, command, os.getpid())
        try:
            about = _next_answer(command, listener)
            _require_protocol(about)
        except BaseException:
            self._end()
            raise
        self._version = version
        return about

    def ask(
        self, request: dict[str, Any], arrays: Iterable[Samples], listener: Listener
    ) -> dict[str, Any]:
        """Each of the answer's `images` has its `parts`: features, maps and thumbnail."""
        with self._turn():
            if self._command is None or self._command.process.poll() is not None:
                self._end()
                self.start(listener)
            assert self._command is not None
            try:
                answer = _exchange(self._command, request, arrays, listener)
            except BaseException:  # also Ctrl-C: the rest of this answer must not pass for the next
                self._end()
                raise
        if "error" in answer:
            raise Error(answer["error"], answer["code"])
        return answer

    def close(self) -> None:
        with self._turn():
            self._end()

    @contextlib.contextmanager
    def _turn(self) -> Iterator[None]:
        if self._owner != os.getpid():
            self._forget_process()
        with self._lock:
            if self._is_asking:  # the two calls would get each other's answers
                raise Error("this model is within a call; on_event cannot use it", "usage")
            self._is_asking = True
            try:
                yield
            finally:
                self._is_asking = False

    def _end(self) -> None:
        finalizer, self._finalizer, self._command = self._finalizer, None, None
        if finalizer:
            finalizer()

    def _version_of_weights(self) -> tuple[int, int] | None:
        file = self.model / "weights.safetensors" if self.model.is_dir() else self.model
        try:
            status = file.stat()
        except OSError:
            return None  # fragtrain will say what is wrong
        return status.st_size, status.st_mtime_ns


def _end_if_own(command: _fragtrain.Command, owner: int) -> None:
    if owner == os.getpid():
        command.end()


def _require_protocol(about: dict[str, Any]) -> None:
    if about["protocol"] != _PROTOCOL:
        raise Error(
            "fragtrain is of another release than this package; install equal ones", "usage"
        )


def _next_answer(command: _fragtrain.Command, listener: Listener) -> dict[str, Any]:
    answer = command.listen(listener)
    if answer is None:
        raise command.failure()
    return answer


def _exchange(
    command: _fragtrain.Command,
    request: dict[str, Any],
    arrays: Iterable[Samples],
    listener: Listener,
) -> dict[str, Any]:
    line = json.dumps({**request, "folder": wire_text(pathlib.Path.cwd())})
    with contextlib.suppress(BrokenPipeError):  # its last words tell why it has ended
        command.asked.write(line.encode() + b"\n")
        for array in arrays:
            command.asked.write(array.data)
        command.asked.flush()
    answer = _next_answer(command, listener)
    for image in answer.get("images", ()):
        image["parts"] = [bytearray(command.said.read(size)) for size in image["bytes"]]
        if list(map(len, image["parts"])) != image["bytes"]:
            raise command.failure()
    return answer
