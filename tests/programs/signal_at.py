# SPDX-License-Identifier: Apache-2.0
"""Sends a command a signal at a chosen write, however fast the command or busy the machine is.

    signal_at.py SIGNAL PATH[:LINES] COMMAND...

The signal, such as INT, is sent as soon as the path exists and has that many lines. Ends with the
status of the command as a shell gives it, or fails if the command ends before the signal.
"""

import contextlib
import ctypes
import fcntl
import os
import signal
import struct
import subprocess
import sys
from pathlib import Path

MODIFIED, MOVED_TO, CREATED, DELETED = 0x2, 0x80, 0x100, 0x200


def take_events(watcher):
    count = 0
    with contextlib.suppress(BlockingIOError):
        while data := os.read(watcher, 1 << 16):
            while data:
                data = data[16 + struct.unpack_from("I", data, 12)[0] :]
                count += 1
    return count


def stops(process):
    """Waits until the process stops or ends."""
    change = os.waitid(os.P_PID, process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
    return change.si_code == os.CLD_STOPPED


def signal_when(is_due, number, command, folders, kinds, **streams):
    """Stops the command at each event of these kinds in the folders, which may appear later, and
    sends the signal once is_due(the number of events so far).

    Returns the status as subprocess does, or None if the command ended before the signal.
    """
    libc = ctypes.CDLL(None, use_errno=True)
    watcher = libc.inotify_init1(os.O_CLOEXEC)
    assert watcher >= 0, os.strerror(ctypes.get_errno())

    def watch():
        for folder in folders:
            libc.inotify_add_watch(watcher, os.fsencode(folder), kinds)

    def stop_at_events():
        # The kernel itself stops the command, which could outrun a signal from this process.
        fcntl.fcntl(watcher, fcntl.F_SETFL, os.O_ASYNC | os.O_NONBLOCK)
        fcntl.fcntl(watcher, fcntl.F_SETSIG, signal.SIGSTOP)
        fcntl.fcntl(watcher, fcntl.F_SETOWN, os.getpid())

    watch()
    events, due = 0, False
    with subprocess.Popen(command, preexec_fn=stop_at_events, **streams) as process:  # noqa: PLW1509
        try:
            while not due and stops(process):
                events += take_events(watcher)
                if due := is_due(events):
                    fcntl.fcntl(watcher, fcntl.F_SETFL, 0)
                    os.kill(process.pid, number)
                watch()
                os.kill(process.pid, signal.SIGCONT)
        except BaseException:
            process.kill()
            raise
        finally:
            os.close(watcher)
    return process.returncode if due else None


def main():
    name, moment, *command = sys.argv[1:]
    file, _, lines = moment.partition(":")
    path = Path(file)

    def is_there(_events):
        return path.exists() and (not lines or path.read_bytes().count(b"\n") >= int(lines))

    kinds = CREATED | MOVED_TO | (MODIFIED if lines else 0)
    status = signal_when(is_there, signal.Signals[f"SIG{name}"], command, path.parents, kinds)
    if status is None:
        sys.exit(f"the command ended before {moment}, and got no signal")
    sys.exit(status if status >= 0 else 128 - status)


if __name__ == "__main__":
    main()
