# SPDX-License-Identifier: Apache-2.0
"""A command gives the same with the preloaded trainer as with a real start, or it gets one."""

import contextlib
import os
import resource
import signal
import subprocess
import tempfile
from pathlib import Path

import samples
from services import until

from programs import BIN, real_starts

FIT = "fit gels.frag --input 16 --count 60 --threads 2 --force -o run --epochs"


def start(line, **settings):
    streams = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
    return subprocess.Popen([f"{BIN}/frag", *line.split()], text=True, **streams, **settings)


def outcome(line, environment):
    process = start(line, env=environment)
    return process.communicate(), process.returncode


def check_answers():
    for line in "predict encoder gels", "predict encoder missing", "eval --wrong", "models --json":
        assert outcome(line, os.environ) == outcome(line, real_starts()), line
    weights = []
    for environment in os.environ, real_starts():
        assert outcome(f"{FIT} 2", environment)[1] == 0
        weights.append(Path("run/weights.safetensors").read_bytes())
    assert weights[0] == weights[1]
    assert "FRAG_PROGRESS_MS" in outcome("models", os.environ | {"FRAG_PROGRESS_MS": "x"})[0][1]


@contextlib.contextmanager
def training(**settings):
    """Yields a process that has begun an endless training, and the name of its program."""
    with start(f"{FIT} 100000", **settings) as process:
        assert any(line.startswith("epoch 2") for line in process.stdout)
        yield process, Path(f"/proc/{process.pid}/exe").readlink().name
        process.kill()


def check_real_starts():
    def limit():
        resource.setrlimit(resource.RLIMIT_NOFILE, (500, 500))

    with open(os.devnull) as further:
        for settings, expected in [
            ({}, "fragtrain"),
            ({"env": real_starts()}, "fragtrain-learn"),
            ({"env": os.environ | {"OMP_NUM_THREADS": "1"}}, "fragtrain-learn"),
            ({"preexec_fn": limit}, "fragtrain-learn"),
            ({"pass_fds": [further.fileno()]}, "fragtrain-learn"),
        ]:
            with training(**settings) as (process, name):
                assert name == expected, settings
                process.kill()
                process.communicate()  # returns once the command itself has closed its streams
            assert process.returncode == -signal.SIGKILL
            until(lambda: outcome(f"{FIT} 1", os.environ)[1] == 0, "the run's lock")


def check_interruption():
    with training() as (process, _):
        process.send_signal(signal.SIGINT)
        assert "--resume" in process.communicate()[1] and process.returncode == 130


with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    samples.gels()
    samples.encoder()
    check_answers()
    check_real_starts()
    check_interruption()
