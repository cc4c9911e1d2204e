# SPDX-License-Identifier: Apache-2.0
"""Runs the first rounds of the jobs of manifests/ with three real workers, and counts refusals.

honest_results.py IMAGES      a folder with a folder per class, such as CIFAR-10's train/
"""

import contextlib
import json
import os
import re
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests/programs"))

from ports import free_port  # noqa: E402
from services import Service  # noqa: E402

from programs import program  # noqa: E402

PER_CLASS = 2_000
# Each job keeps its settings, but its whole schedule runs in this many rounds.
ROUNDS = {
    "job": 6,
    "cifar-10/one-machine": 2,
    "cifar-10/asynchronous": 10,
    "cifar-10/eight-workers": 3,
    "cifar-10/fifty-nodes": 3,
    "cifar-10/fifty-uneven": 3,
}


def short_job(name):
    text = (ROOT / f"manifests/{name}.toml").read_text().split("[evaluation]")[0]
    text = re.sub(r"(?m)^(mirrors|rounds) = .*", "", text)
    return f'mirrors = ["images.frag"]\ninput = 32\nrounds = {ROUNDS[name]}\n{text}'


def main():
    images = Path(sys.argv[1]).resolve()
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        os.chdir(folder)
        for one in images.iterdir():
            Path("images", one.name).mkdir(parents=True)
            for file in sorted(one.iterdir())[:PER_CLASS]:
                Path("images", one.name, file.name).symlink_to(file)
        program("frag", *"cut images images.frag --fit whole --channels rgb --split train".split())
        url = f"http://127.0.0.1:{(port := free_port())}"
        stack.enter_context(Service("fragagg", f"fragagg --state s --port {port}")).says(url)
        for name in "abc":
            line = f"fragtrain worker --aggregator {url} --mirror images.frag --threads 1 --stay"
            stack.enter_context(Service(name, f"{line} --priority normal --on-battery"))
        for name in ROUNDS:
            Path("job.toml").write_text(short_job(name))
            program("fragtrain", "submit", "job.toml", "--aggregator", url, "--wait")
            status = json.loads(program("fragtrain", "status", "--aggregator", url, "--json"))
            taken, refused = (
                sum(r[key] for r in status["history"]) for key in ("taken", "refused")
            )
            print(f"{name}: {taken} results taken, {refused} refused", flush=True)


if __name__ == "__main__":
    main()
