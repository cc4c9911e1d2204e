# SPDX-License-Identifier: Apache-2.0
"""Holds a child process at a chosen point of its work, so that a signal cannot come too late.

The kernel stops the process in the very call that touches a watched file: inotify is told to send
it SIGSTOP instead of SIGIO. So the point does not depend on the load of the machine. (Only threads
other than the main one may get a little further.) The process must be a real start: see
tests/preloaded/README.md.
"""

import contextlib
import ctypes
import fcntl
import os
import signal
import struct
import subprocess
from pathlib import Path

from services import until

from programs import real_starts

# From <sys/inotify.h>.
READS, WRITES, CLOSES, OPENS, RENAMES, CREATES, DELETES = 0x1, 0x2, 0x8, 0x20, 0x80, 0x100, 0x200
# A file that is replaced atomically gives three: one of the empty NAME.part, and two of NAME.
SAVES = CREATES | CLOSES | RENAMES
EVENT = struct.Struct("iIII")
LIBC = ctypes.CDLL(None, use_errno=True)


def has_stopped(process):
    """Waits until the process stands still or has ended."""
    state = os.waitid(os.P_PID, process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
    return state.si_code == os.CLD_STOPPED


def start_stopped(command, **options):
    """A real start, which waits for a Brake before it runs the command."""
    words = ["sh", "-c", 'kill -STOP $$ && exec "$@"', "sh", *map(str, command)]
    process = subprocess.Popen(words, env=real_starts(), **options)
    assert has_stopped(process)
    return process


class Brake:
    """Stops the process at each of these events in a file, or below a folder, whoever causes it.

    It stands still at once, and goes on only when a method says so, or after the `with` block.
    """

    def __init__(self, process, path, events=SAVES):
        self.process, self.events, self.watched = process, events, {}
        self.queue = LIBC.inotify_init1(os.O_CLOEXEC)
        assert self.queue >= 0, os.strerror(ctypes.get_errno())
        fcntl.fcntl(self.queue, fcntl.F_SETFL, os.O_ASYNC | os.O_NONBLOCK)
        fcntl.fcntl(self.queue, fcntl.F_SETSIG, signal.SIGSTOP)
        fcntl.fcntl(self.queue, fcntl.F_SETOWN, process.pid)
        self.watch(Path(path))
        assert self.watched, f"{path} cannot be watched"
        process.send_signal(signal.SIGSTOP)
        assert has_stopped(process)

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        os.close(self.queue)
        self.process.send_signal(signal.SIGKILL if failure else signal.SIGCONT)

    def watch(self, path):
        for one in path, *(folder for folder, _, _ in os.walk(path)):
            number = LIBC.inotify_add_watch(self.queue, os.fsencode(one), self.events | CREATES)
            if number >= 0:  # else it is gone again
                self.watched[number] = Path(one)

    def touched(self):
        """The files of the events since the last call."""
        files = []
        with contextlib.suppress(BlockingIOError):
            while data := os.read(self.queue, 1 << 16):
                while data:
                    number, kind, _, length = EVENT.unpack_from(data)
                    name, data = data[EVENT.size :][:length], data[EVENT.size + length :]
                    path = self.watched[number] / os.fsdecode(name.rstrip(b"\0"))
                    if not path.is_dir():
                        files += [path] if kind & self.events else []
                    elif kind & (CREATES | RENAMES):
                        self.watch(path)
        return files

    def go(self):
        """Lets it run to the next event, without waiting for that."""
        self.touched()
        self.process.send_signal(signal.SIGCONT)

    def step(self):
        self.go()
        is_alive = self.process.returncode is None and has_stopped(self.process)
        assert is_alive, f"{self.process.args} has ended too early, with {self.process.wait()}"
        return self.touched()

    def run_until(self, condition):
        while not condition():
            self.step()

    def run_to(self, pattern, times=1):
        """Until that many events in files whose paths end like the pattern."""
        while times > 0:
            times -= sum(file.match(pattern) for file in self.step())


class LineByLine(contextlib.ExitStack):
    """Services that each get at most one line of their logs further between two looks."""

    def __init__(self, *services):
        super().__init__()
        self.brakes = []
        for service in services:
            self.add(service)

    def add(self, service):
        self.brakes.append(self.enter_context(Brake(service.process, service.log, WRITES)))

    def run_until(self, condition, what):
        def look():
            if found := condition():
                return found
            for brake in self.brakes:
                brake.go()
            return None

        return until(look, what)


def kill_at(command, folder, pattern, times=1, **options):
    """Starts the command, and kills it at the point that Brake.run_to() reaches."""
    with start_stopped(command, **options) as process, Brake(process, folder) as brake:
        brake.run_to(pattern, times)
        process.kill()
    assert process.returncode == -signal.SIGKILL


def interrupt_at(command, folder, pattern, times=1, **options):
    """The same with SIGINT, which must end it with status 130. Returns its standard error."""
    streams = {"stdout": subprocess.DEVNULL, "stderr": subprocess.PIPE, "text": True}
    process = start_stopped(command, **streams, **options)
    with Brake(process, folder) as brake:
        brake.run_to(pattern, times)
        process.send_signal(signal.SIGINT)
    said = process.communicate()[1]
    assert process.returncode == 130, (process.returncode, said)
    return said


def signal_at_file(command, number, folder, event=fcntl.DN_CREATE):
    """Runs a command, to which the kernel sends the signal itself at the first such event there.

    Unlike a Brake, that also catches a thread other than the main one. Returns the status.
    """
    folder.mkdir(parents=True, exist_ok=True)
    watched = os.open(folder, os.O_RDONLY)

    def watch():
        fcntl.fcntl(watched, fcntl.F_SETSIG, number)
        fcntl.fcntl(watched, fcntl.F_NOTIFY, event)

    done = subprocess.run(
        command, env=real_starts(), preexec_fn=watch, pass_fds=[watched], check=False
    )
    os.close(watched)
    return done.returncode
