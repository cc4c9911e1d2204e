# SPDX-License-Identifier: Apache-2.0
"""What differs between Windows, macOS and Linux, apart from the start at login."""

import contextlib
import ctypes
import os
import platform
import sys
import time
from pathlib import Path

import psutil

from .errors import MachineError

REINSTALL = "install the worker again in a new folder, with the commands from the grid's operator"
RUNTIME = "Microsoft's Visual C++ runtime"
GET_RUNTIME = "let an administrator install https://aka.ms/vs/17/release/vc_redist.x64.exe"


def name_of_system() -> str:
    version = platform.mac_ver()[0]
    name = f"macOS {version}" if version else f"{platform.system()} {platform.release()}"
    return f"{name}, {platform.machine()}, pip worker"


def remedy_for_loading(error: Exception) -> str:
    """What to do about a package that does not load."""
    if sys.platform == "win32" and "dll" in str(error).lower():
        for library in "msvcp140.dll", "vcruntime140_1.dll":
            try:
                ctypes.CDLL(library)
            except OSError:
                return f"this computer lacks {RUNTIME} ({library}), so {GET_RUNTIME}"
        return f"{RUNTIME} may be too old, so {GET_RUNTIME}"
    return REINSTALL


def time_asleep() -> float:
    """The seconds for which the machine has been suspended since its start."""
    if sys.platform == "win32":
        kernel, awake = ctypes.windll.kernel32, ctypes.c_uint64()
        kernel.GetTickCount64.restype = ctypes.c_uint64
        kernel.QueryUnbiasedInterruptTime(ctypes.byref(awake))
        return kernel.GetTickCount64() / 1e3 - awake.value / 1e7
    # On macOS, CLOCK_MONOTONIC counts the sleep, and Python's own clock does not.
    with_sleep = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)
    return time.clock_gettime(with_sleep) - time.monotonic()


def _is_drained(supplies: Path) -> bool:
    """psutil would take the battery of a mouse for that of the machine."""

    def word(file: Path) -> str:
        with contextlib.suppress(OSError):
            return file.read_text().strip()
        return ""

    own = [one for one in supplies.glob("*") if word(one / "scope") != "Device"]
    plugs = [one for one in own if word(one / "type").startswith(("Mains", "USB", "Wireless"))]
    if any(word(one / "online") not in ("", "0") for one in plugs):
        return False
    return any(word(one / "status") == "Discharging" for one in own if one not in plugs)


def runs_on_battery(supplies: Path = Path("/sys/class/power_supply")) -> bool:
    if sys.platform == "linux":
        return _is_drained(supplies)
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
    with contextlib.suppress(AttributeError, OSError, psutil.Error):  # not all disks have one
        is_windows = sys.platform == "win32"
        psutil.Process().ionice(psutil.IOPRIO_VERYLOW if is_windows else psutil.IOPRIO_CLASS_IDLE)
    if sys.platform == "win32":
        psutil.Process().nice(psutil.IDLE_PRIORITY_CLASS)
    elif sys.platform == "linux":
        try:
            os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
        except OSError:
            problem = "this system refuses idle priority"
            raise MachineError(f"{problem}; give --priority normal") from None
        # Linux first shares the processors among sessions, so it needs a modest one of its own.
        with contextlib.suppress(OSError):
            os.setsid()
            Path("/proc/self/autogroup").write_text("19")
    else:
        os.nice(20)
