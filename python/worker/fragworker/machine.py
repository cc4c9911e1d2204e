# SPDX-License-Identifier: Apache-2.0
"""What differs between Windows, macOS and Linux, apart from the start at login."""

import contextlib
import os
import platform
import sys
from pathlib import Path

import psutil


def name_of_system() -> str:
    version = platform.mac_ver()[0]
    name = f"macOS {version}" if version else f"{platform.system()} {platform.release()}"
    return f"{name}, {platform.machine()}, pip worker"


def runs_on_battery() -> bool:
    try:
        battery = psutil.sensors_battery()
    except OSError:  # a virtual machine may lack the list of power supplies
        return False
    return battery is not None and battery.power_plugged is False


def memory_of(pid: int) -> int:
    """Bytes in use, on Linux without those of libraries; 0 if the process has ended."""
    try:
        memory = psutil.Process(pid).memory_info()
    except psutil.NoSuchProcess:
        return 0
    return int(memory.rss - getattr(memory, "shared", 0))


def yield_to_others() -> None:
    """Gives this process the lowest priority. Call it before it has further threads."""
    if sys.platform == "win32":
        psutil.Process().nice(psutil.IDLE_PRIORITY_CLASS)
    elif sys.platform == "linux":
        os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
        # Linux first shares the processors among sessions, so it needs a modest one of its own.
        with contextlib.suppress(OSError):
            os.setsid()
            Path("/proc/self/autogroup").write_text("19")
    else:
        os.nice(20)
