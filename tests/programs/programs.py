# SPDX-License-Identifier: Apache-2.0
"""Runs the built programs for the Python tests. Servers are context managers that stop them."""
import contextlib
import os
import re
import subprocess

BIN = os.environ["FRAG_BIN_DIR"]
PRELOADED = "FRAG_PRELOADED_TRAINER"


def real_starts(**variables):
    """The environment of a process that gets signals, or is measured: see tests/preloaded/."""
    hooks = (PRELOADED, "LD_PRELOAD") if PRELOADED in os.environ else ()
    return {name: text for name, text in os.environ.items() if name not in hooks} | variables


def program(name, *arguments, status=0, cwd=None):
    """Runs a program to its end and checks its exit status.

    Returns standard output, or standard error if `status` is not 0.
    """
    command = [os.path.join(BIN, name), *map(str, arguments)]
    done = subprocess.run(command, cwd=cwd, capture_output=True, text=True)
    assert done.returncode == status, (name, arguments, done.returncode, done.stdout, done.stderr)
    return done.stdout if status == 0 else done.stderr


@contextlib.contextmanager
def server(*command, said, stream, stdin=None):
    """Yields the process and its address: the first group of `said` in a line of `stream`."""
    output = subprocess.PIPE if stream == "stdout" else subprocess.DEVNULL
    errors = subprocess.PIPE if stream == "stderr" else None
    process = subprocess.Popen(command, stdin=stdin, stdout=output, stderr=errors, text=True)
    try:
        for line in getattr(process, stream):
            if found := re.search(said, line):
                break
        else:
            raise AssertionError(f"{command[0]} ended with {process.wait()}")
        yield process, found.group(1)
    finally:
        process.terminate()
        try:
            process.wait(30)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()
        getattr(process, stream).close()


@contextlib.contextmanager
def fragd(*arguments):
    """Yields the process and its address, http://HOST:PORT. Afterwards, SIGTERM must end it cleanly."""
    command = [os.path.join(BIN, "fragd"), *arguments, "--port", "0"]
    with server(*command, said=r"listening on (\S+)", stream="stdout") as (process, url):
        yield process, url
        process.terminate()
        assert process.wait(60) == 0
