# SPDX-License-Identifier: Apache-2.0
"""Starts pip workers for tests. Import it first: it makes `fragworker` and the helpers importable.

With FRAG_WINDOWS, the folder of tests/install-windows, they run in Windows' Python under Wine.
"""

import contextlib
import importlib.util
import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "python/worker"), str(ROOT / "tests/programs")]
if missing := [one for one in ("psutil", "torch", "xxhash") if not importlib.util.find_spec(one)]:
    print(f"SKIPPED: this Python lacks {', '.join(missing)}")
    sys.exit(77)

import psutil  # noqa: E402
from services import Service  # noqa: E402

WINDOWS = os.environ.get("FRAG_WINDOWS")
PYTHON = f"{WINDOWS}/python" if WINDOWS else sys.executable
SOURCES = ROOT / "python/worker"


def python(*words, status=0, **variables):
    """Returns both streams of the workers' Python."""
    streams = {"input": "", "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    environment = os.environ | {"PYTHONPATH": str(SOURCES)} | variables
    done = subprocess.run([PYTHON, *words], env=environment, text=True, **streams)
    assert done.returncode == status, (words, done.returncode, done.stdout)
    return done.stdout


class PipWorker(Service):
    def __init__(
        self, name, options="--invitation desks.json", path=SOURCES, program=PYTHON, **variables
    ):
        usual = "" if "--saved" in options else f"--name {name} --threads 1 --priority normal"
        self.mark = os.path.abspath(name)
        line = f"{program} -m fragworker {usual} --on-battery {options}"
        variables |= {"PYTHONPATH": str(path), "PIP_WORKER_OF_TEST": self.mark}
        super().__init__(name, line, **variables)

    def start(self):
        """Under Wine, Python starts only if its streams are pipes."""
        streams = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        with self.log.open("a") as log:
            self.seen = log.tell()
            self.process = subprocess.Popen(self.command, env=self.environment, **streams)
            self.copier = subprocess.Popen("cat", stdin=self.process.stdout, stdout=log)

    def runs(self):
        return super().runs() or self.copier.poll() is None

    def computing(self):
        """Its process that computes, or None. Under Wine, that is not its child."""
        for one in psutil.process_iter():
            with contextlib.suppress(psutil.Error):
                is_spawned = "spawn_main" in " ".join(one.cmdline())
                if is_spawned and one.environ().get("PIP_WORKER_OF_TEST") == self.mark:
                    return one
        return None

    @contextlib.contextmanager
    def held(self):
        """A Brake would stop only the process that writes the log."""
        computing = self.computing()
        computing.suspend()
        try:
            yield
        finally:
            computing.resume()

    def cut_power(self):
        """Neither of its processes gets the time to give up a task."""
        computing = self.computing()
        computing.suspend()
        self.kill()
        computing.kill()
