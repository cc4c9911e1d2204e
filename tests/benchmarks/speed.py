# SPDX-License-Identifier: Apache-2.0
"""Times libfrag's commands beside their peers. A whole run writes docs/explanation/speed.md."""

import argparse
import importlib.metadata
import os
import re
import statistics
import string
import subprocess
import tempfile
import textwrap
from pathlib import Path
from typing import NamedTuple

import inputs
import rows
from timing import cost_of

HERE = Path(__file__).resolve().parent
PAGE = HERE.parents[1] / "docs/explanation/speed.md"
HEADER = "| work | size | seconds | MiB | fastest peer | times as fast |\n" + "| --- " * 6 + "|"
PEERS = {
    "OpenCV": "opencv-python-headless",
    "scikit-image": "scikit-image",
    "ONNX Runtime": "onnxruntime",
    "OpenVINO": "openvino",
    "PyTorch": "torch",
    "Flower": "flwr",
}


def three(numbers, digits):
    return " / ".join(f"{number:,.{digits}f}" for number in numbers)


class Measured(NamedTuple):
    row: rows.Row
    costs: list  # ours, by size
    peer: str  # the fastest at the largest size
    ratios: list  # by size, of the fastest peer's processor time to ours
    gain_of_two_cores: float | None

    def line(self):
        row, costs = self.row, self.costs
        size = " / ".join(f"{size:,g}" for size in row.sizes) + f" {row.unit}"
        seconds = three((cost.processor for cost in costs), 2)
        memory = three((cost.memory for cost in costs), 0)
        cells = row.work, size, seconds, memory, self.peer, three(self.ratios, 1)
        return f"| {' | '.join(cells)} |".replace("|  ", "| ")


def measure(row, with_peers):
    costs, ratios, fastest = [], [], ""
    for size in row.sizes:
        costs.append(cost_of(row.ours(size), row.before(size)))
        if row.peers and with_peers:
            least, fastest = min((cost_of(line(size))[0], name) for name, line in row.peers.items())
            ratios.append(least / costs[-1].processor)
    gain = None
    if row.on_two_cores:
        gain = costs[-1].clock / cost_of(row.ours(row.sizes[-1]), cores=2).clock
    return Measured(row, costs, fastest, ratios, gain)


def table_of_two_cores(measured):
    lines = [
        f"| {one.row.work} | {one.gain_of_two_cores:.2f} |"
        for one in measured
        if one.gain_of_two_cores
    ]
    return "\n".join(["| work | times as fast as on one core |", "| --- | --- |", *lines])


def write_page(tables, measured, seed):
    def output_of(*command):
        return subprocess.check_output(command, text=True)

    ratios = [ratio for one in measured for ratio in one.ratios[1:]]
    versions = (f"{name} {importlib.metadata.version(package)}" for name, package in PEERS.items())
    page = string.Template((HERE / "speed.md.in").read_text()).substitute(
        tables="\n\n".join(tables),
        two_cores=table_of_two_cores(measured),
        mean=f"{statistics.geometric_mean(ratios):.1f}",
        minute=f"{cost_of(rows.one_minute_of_strokes(), cores=2).clock:.0f}",
        release=output_of("frag", "--version").split()[1],
        compiler=output_of(os.environ.get("CXX", "c++"), "-dumpfullversion").strip(),
        processor=re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())[1],
        kernels=re.search(r"on the processor: (.*)", output_of("fragtrain", "doctor"))[1],
        peers=", ".join(versions),
        seed=seed,
    )
    paragraphs = (
        textwrap.fill(one, 100, break_on_hyphens=False) if one[0] not in "#|-" else one.rstrip()
        for one in page.split("\n\n")
    )
    PAGE.write_text("\n\n".join(paragraphs) + "\n")


def main():
    parser = argparse.ArgumentParser("tests/benchmarks/run", description=__doc__)
    parser.add_argument("pattern", nargs="?", default="", help="print only the rows that match")
    parser.add_argument("--seed", type=int, default=1, help="draws the inputs (default: 1)")
    parser.add_argument("--work", type=Path, help="folder that keeps the inputs for the next run")
    parser.add_argument("--no-peers", action="store_true", help="time only libfrag")
    options = parser.parse_args()
    scratch = tempfile.TemporaryDirectory()
    inputs.SEED = options.seed
    work = Path(options.work or scratch.name, str(options.seed)).resolve()
    work.mkdir(parents=True, exist_ok=True)
    os.chdir(work)
    os.environ.update(XDG_CACHE_HOME=f"{work}/cache", XDG_STATE_HOME=f"{work}/out/state")
    tables, measured = [], []
    print(HEADER)
    for title, table in rows.TABLES.items():
        chosen = [row for row in table if re.search(options.pattern, f"{row.work}: {row.unit}")]
        tables.append(f"## {title}\n\n{HEADER}")
        for row in chosen:
            measured.append(measure(row, not options.no_peers))
            tables[-1] += "\n" + measured[-1].line()
            print(measured[-1].line(), flush=True)
    print("\n" + table_of_two_cores(measured))
    if not options.pattern and not options.no_peers:
        write_page(tables, measured, options.seed)


if __name__ == "__main__":
    main()
