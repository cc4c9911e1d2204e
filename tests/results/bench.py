# SPDX-License-Identifier: Apache-2.0
"""Runs the commands of measurements, in a folder that keeps what they made."""
import contextlib
import hashlib
import json
import os
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = ("bin/frag", "libexec/libfrag/fragtrain-learn", "libexec/libfrag/fragtrain-measure")


def surroundings():
    """Returns the environment of the commands. Its paths are absolute."""
    variables = dict(os.environ, OMP_WAIT_POLICY="passive")
    defaults = {
        "FRAG_BIN_DIR": ROOT / "build/release/bin",
        "FRAG_TEST_DATA": ROOT.parent / "shared/data",
        "FRAG_FASHION_MNIST": "/usr/share/datasets/fashion-mnist",
    }
    for name, default in defaults.items():
        variables[name] = os.path.abspath(variables.get(name, default))
    variables["PATH"] = variables["FRAG_BIN_DIR"] + ":" + variables["PATH"]
    return variables


def folder_of_programs(environment):
    """Returns a folder for what these programs make. Others may make something else."""
    digest = hashlib.sha256()
    for program in PROGRAMS:
        digest.update((Path(environment["FRAG_BIN_DIR"]).parent / program).read_bytes())
    return ROOT / "build/results" / digest.hexdigest()[:12]


class Bench:
    """Makes files by commands that run in its folder; a file that exists is not made again.

    `manifests` in the folder links to the project's. `short` asks the tables for tiny jobs.
    """

    def __init__(self, folder, environment, short=False):
        self.folder, self.environment, self.short = Path(folder), environment, short
        self.folder.mkdir(parents=True, exist_ok=True)
        with contextlib.suppress(FileExistsError):
            (self.folder / "manifests").symlink_to(ROOT / "manifests")
        self.locks = {}

    def make(self, name, command):
        """Runs the command, in which {} stands for a temporary name of the file or folder."""
        path = self.folder / name
        with self.locks.setdefault(name, threading.Lock()):
            if not path.exists():
                part = Path(f"{path.with_suffix('')}-part{path.suffix}")
                subprocess.run(["rm", "-rf", part], check=True)
                command = command.replace("{}", part.name)
                print(f"$ {command}", file=sys.stderr, flush=True)
                shell = ["bash", "-euo", "pipefail", "-c", command]
                subprocess.run(
                    shell, cwd=self.folder, env=self.environment, stdout=sys.stderr, check=True
                )
                part.rename(path)
        return path

    def json(self, name, command):
        """Returns what the command prints."""
        return json.loads(self.make(name + ".json", command + " > {}").read_text())

    def write(self, name, text):
        (self.folder / name).write_text(text)


def each(work, items):
    """Returns [work(item), ...]. Runs as many at once as there are processors."""
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        return list(pool.map(work, items))
