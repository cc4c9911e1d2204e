# SPDX-License-Identifier: Apache-2.0
"""Runs a command of the program `fragtrain`, which holds all that needs LibTorch."""

from __future__ import annotations

import importlib.util
import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Collection, Mapping, Sequence
from typing import IO, Any

from . import _native
from .dataset import Path
from .errors import Error

_NAME = "fragtrain: "
_CODES = dict(
    enumerate(
        ["usage", "bad_input", "not_found", "io", "unavailable", "refused", "partial", "finding"],
        start=2,
    )
) | {130: "interrupted"}


def text(value: object) -> str:
    """A value as on the command line."""
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, (list, tuple)):
        return ",".join(map(text, value))
    return os.fsdecode(value) if isinstance(value, os.PathLike) else str(value)


def options(values: Mapping[str, object]) -> list[str]:
    """Keyword arguments as options. None stands for the program's default."""
    given = {key.replace("_", "-"): value for key, value in values.items() if value is not None}
    return [f"--{key}={text(value)}" for key, value in given.items()]


def run(
    command: str, arguments: Sequence[Path], *, quiet: bool = False, answers: Collection[str] = ()
) -> dict[str, Any]:
    """What the command prints with --json.

    quiet: do not pass on its messages as they come.
    answers: the codes of errors that the JSON describes, if there is one. Others are raised.
    """
    # A second pipe could fill up while the messages are read.
    with tempfile.TemporaryFile() as file:
        status, said = _wait(_start(command, arguments, file), quiet)
        file.seek(0)
        output = file.read()
    code = _CODES.get(status, "internal")
    if status == 0 or (output and code in answers):
        answer: dict[str, Any] = json.loads(output)
        return answer
    raise Error(_reason(said, quiet) or f"fragtrain ended with status {status}", code)


def _start(command: str, arguments: Sequence[Path], output: IO[bytes]) -> subprocess.Popen[str]:
    words = [*_program(), command, "--json", *map(text, arguments)]
    try:
        return subprocess.Popen(
            words, stdout=output, stderr=subprocess.PIPE, text=True, errors="replace"
        )
    except FileNotFoundError:
        advice = _native.how_to_install("fragtrain")
        raise Error(f"{command}() needs the program fragtrain; {advice}", "not_found") from None


def _program() -> list[str]:
    """That of this environment, which need not be on PATH, as in a notebook."""
    wheel = importlib.util.find_spec("libfrag_train")
    return [sys.executable, wheel.origin, "fragtrain"] if wheel and wheel.origin else ["fragtrain"]


def _wait(process: subprocess.Popen[str], quiet: bool) -> tuple[int, list[str]]:
    """The exit status and the lines of messages."""
    said = []
    with process:
        try:
            for line in process.stderr or ():
                said.append(line)
                if not quiet:
                    sys.stderr.write(line)
        except KeyboardInterrupt:
            process.terminate()
            process.communicate()  # it keeps what it has computed
            raise
    return process.returncode, said


def _reason(said: list[str], quiet: bool) -> str:
    """The last message, with those before it if they were not passed on."""
    last = max((i for i, line in enumerate(said) if line.startswith(_NAME)), default=len(said))
    return "".join(said if quiet else said[last:]).strip().removeprefix(_NAME)
