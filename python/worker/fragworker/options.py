# SPDX-License-Identifier: Apache-2.0
"""The command line. Options have the names and meanings of those of `fragtrain worker`."""

import argparse
import datetime
import os
import re
import socket
from dataclasses import dataclass
from pathlib import Path

import psutil

from .web import Invitation, Server, place_of, read_invitation

DAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")
EXAMPLES = """examples:
  python -m fragworker --invitation desktops.json
  python -m fragworker --invitation desktops.json --hours "18:00-07:30,sat,sun" --start-at-login
  python -m fragworker --remove-from-login"""


class Hours:
    """Spans of local time and whole days, as in 18:00-07:30,sat,sun."""

    def __init__(self, text: str) -> None:
        self.text = text
        words = re.findall(r"[^,\s]+", text.lower().replace("\N{EN DASH}", "-")) or [""]
        self._days = [DAYS.index(word) for word in words if word in DAYS]
        self._spans = [self._span_of(word) for word in words if word not in DAYS]

    @staticmethod
    def _span_of(word: str) -> tuple[int, int]:
        if match := re.fullmatch(r"(\d\d?)(?::([0-5]\d))?-(\d\d?)(?::([0-5]\d))?", word):
            first, end = (60 * int(match[at]) + int(match[at + 1] or 0) for at in (1, 3))
            if first != end and max(first, end) <= 24 * 60:
                return first, end
        raise argparse.ArgumentTypeError(
            f"it has {word!r}; write spans such as 18:00-07:30, and any of {','.join(DAYS)}"
        )

    def include(self, time: datetime.datetime) -> bool:
        minute = 60 * time.hour + time.minute
        return time.weekday() in self._days or any(
            first <= minute < end if first < end else not end <= minute < first
            for first, end in self._spans
        )


def _size(text: str) -> int:
    match = re.fullmatch(r"(\d{1,9}(?:\.\d+)?) ?([MGT])(I?B)?", text.upper())
    if not match or float(match[1]) == 0:
        raise argparse.ArgumentTypeError(f"{text!r} is not a size such as 4GiB or 1500MB")
    return int(float(match[1]) * (1000 if match[3] == "B" else 1024) ** ("MGT".index(match[2]) + 2))


def _threads(text: str) -> int:
    if not text.isdecimal() or int(text) > 1024:
        raise argparse.ArgumentTypeError(f"{text!r} is not a number from 0 to 1024")
    return int(text)


def _device(text: str) -> str:
    if not re.fullmatch(r"auto|cpu|mps|(cuda|xpu)(:\d+)?", text):
        raise argparse.ArgumentTypeError(f"{text!r} is not auto, cpu, cuda, cuda:1, mps or xpu")
    return text


def _address(text: str) -> str:
    try:
        place_of(text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(str(error)) from error
    return text.rstrip("/")


@dataclass
class Options:
    invitation: Path | None
    aggregator: str | None
    token: str
    name: str
    threads: int
    device: str
    hours: Hours
    memory: int  # bytes
    on_battery: bool
    priority: str
    once: bool
    start_at_login: bool
    remove_from_login: bool
    saved: Path | None

    def read_invitation(self) -> Invitation:
        if self.invitation:
            return read_invitation(self.invitation)
        return Invitation(Server(self.aggregator or "", self.token))


def parse_options(words: list[str]) -> Options:
    parser = argparse.ArgumentParser(
        "python -m fragworker",
        usage="%(prog)s --invitation FILE [OPTIONS]",
        description="Lend this computer to a laboratory's grid, for one job after another.",
        epilog=EXAMPLES,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        allow_abbrev=False,
    )
    one_of, add = parser.add_mutually_exclusive_group().add_argument, parser.add_argument
    one_of("--invitation", metavar="FILE", type=Path, help="file from the grid's operator")
    one_of("--aggregator", metavar="URL", type=_address, help="address, without an invitation")
    add("--token", default=os.getenv("FRAG_TOKEN", ""), help="for --aggregator (or $FRAG_TOKEN)")
    add(
        "--name",
        default=f"{socket.gethostname()}-{os.getpid()}",
        help="name in the aggregator's lists (default: HOST-PID)",
    )
    add("--threads", metavar="N", type=_threads, default=0, help="default: 0, one per core")
    add(
        "--device",
        type=_device,
        default="auto",
        help="cpu, cuda, cuda:1, mps or xpu (default: auto, a GPU if one passes the test)",
    )
    add(
        "--hours",
        metavar="TIMES",
        type=Hours,
        default="0-24",
        help="compute only then, in local time, such as 18:00-07:30,sat,sun (default: always)",
    )
    add(
        "--memory",
        metavar="SIZE",
        type=_size,
        default=psutil.virtual_memory().total // 2,
        help="give up a task that takes more, such as 4GiB (default: half of the machine's)",
    )
    add("--on-battery", action="store_true", help="also compute while the machine runs on battery")
    add(
        "--priority",
        choices=("idle", "normal"),
        default="idle",
        help="with idle, other programs come first (default: idle)",
    )
    add("--once", action="store_true", help="end with the first job, or the first failure")
    add(
        "--start-at-login",
        action="store_true",
        help="do not start now, but at each login, in the background and with these options",
    )
    one_of("--remove-from-login", action="store_true", help="undo that, and end such a worker")
    one_of("--saved", type=Path, help=argparse.SUPPRESS)  # the folder of --start-at-login
    options = Options(**vars(parser.parse_args(words)))
    if not (options.invitation or options.aggregator or options.remove_from_login or options.saved):
        parser.error("give --invitation FILE, with the file from the grid's operator")
    return options
