# SPDX-License-Identifier: Apache-2.0
"""What `fragtrain` tells while it works: notes, choices, warnings and progress."""

from __future__ import annotations

import json
import sys
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

_PREFIXES = {"note": "note: ", "warning": "warning: "}
_SECONDS_BETWEEN_LINES = 30  # of progress in a log


def _argument(option: str, value: str) -> str:
    name = option.replace("-", "_")
    if not value:
        return name
    return f"{name}={value if value.replace('.', '', 1).isdigit() else json.dumps(value)}"


def text_of(record: Mapping[str, Any]) -> str:
    """The text of an event, with its remedy as arguments and not as options."""
    notice = record.get("notice", {})
    if not notice.get("settings"):
        return str(record["text"])
    arguments = " or ".join(_argument(**setting) for setting in notice["settings"])
    start = f"left out {record['image']}: " if record["event"] == "left_out" else ""
    return f"{start}{notice['statement']}; {notice['remedy'].replace('{}', arguments, 1)}"


@dataclass(frozen=True)
class Event:
    """A note, a warning, a choice or the progress of a long call.

    docs/reference/events.md lists the kinds, and the keys of `record`.
    """

    kind: str  # such as "note", "warning", "choice" or "progress"
    text: str  # for people
    fraction: float | None = None  # of the progress, from 0 to 1
    seconds_left: float | None = None
    record: Mapping[str, Any] = field(default_factory=dict, repr=False)

    @classmethod
    def of(cls, record: Mapping[str, Any]) -> Event:
        """From a line of `fragtrain --events`."""
        fraction, left = record.get("fraction"), record.get("seconds_left")
        return cls(record["event"], text_of(record), fraction, left, record)


Listener = Callable[[Event], None]


def in_notebook() -> bool:
    """Whether this process is the kernel of a Jupyter notebook."""
    return "ipykernel" in sys.modules


class Printer:
    """Prints events on sys.stderr. Progress is one line that changes, except in a log."""

    def __init__(self, *, delay: float = 0, details: bool = False) -> None:
        """delay: the seconds before any progress is shown."""
        self._details = details
        self._began = self._printed = time.monotonic()
        self._delay = delay
        self._width = 0  # of the line of progress

    def __enter__(self) -> Printer:
        return self

    def __exit__(self, *_: object) -> None:
        self._show("")

    def __call__(self, event: Event) -> None:
        if event.record.get("detail") and not self._details:
            return
        now = time.monotonic()
        text = "".join(c if c.isprintable() or c in "\n\t" else ascii(c)[1:-1] for c in event.text)
        if event.kind == "progress":
            if event.record.get("ended") or now - self._began < self._delay:
                return
            if in_notebook() or (sys.stderr and sys.stderr.isatty()):
                self._show(" ".join(text.split())[:79])
                return
            if now - self._printed < _SECONDS_BETWEEN_LINES:
                return
        self._show("")
        self._printed = now
        print(_PREFIXES.get(event.kind, "") + text, file=sys.stderr, flush=True)

    def _show(self, line: str) -> None:
        if line or self._width:
            end = "" if line else "\r"
            print("\r" + line.ljust(self._width), end=end, file=sys.stderr, flush=True)
        self._width = len(line)
