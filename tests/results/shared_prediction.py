# SPDX-License-Identifier: Apache-2.0
"""Measures `predict` alone and beside one worker, for docs/explanation/results.md.

The owner and the worker have one thread each, and the worker's caches begin empty. Needs what
hosts.py needs, nginx, tifffile, the carbon steel, and two idle cores. FRAG_BIN_DIR names the
programs.
"""

import argparse
import contextlib
import math
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "programs"))

import numpy as np
import tifffile
from hosts import POOR, Host, Hosts
from PIL import Image
from services import until
from standing_grid import run

from programs import BIN

STEEL = Path(os.environ.get("FRAG_TEST_DATA", "../shared/data"), "regions/carbon-steel").resolve()


def write_model() -> None:
    """Its accuracy does not matter, but its maps have regions of a usual size."""
    options = "--labels ../masks/{stem}.png --tile 128 --angles 0 --split train"
    options += " --values matrix=0,network=1,spheroidite=2,widmanstatten=3"
    run(f"frag cut {STEEL}/train/images steel.frag {options}")
    run("fragtrain fit steel.frag --model unet --epochs 1 --count 120 -o model")


def write_mosaic(file: Path, megapixels: float) -> None:
    """Of the test images, in a seeded order."""
    images = [np.array(Image.open(one))[:480, :640] for one in sorted(STEEL.glob("test/images/*"))]
    edge, draw = round(math.sqrt(megapixels * 1e6)), np.random.default_rng(1)
    choices = draw.integers(len(images), size=(edge // 480 + 1, edge // 640 + 1))
    pixels = np.block([[images[one] for one in row] for row in choices])
    tifffile.imwrite(file, pixels[:edge, :edge], tile=(256, 256), compression="zlib")


def on(host: Host, line: str) -> list[str]:
    program, *words = line.split()
    return host.command([os.path.join(BIN, program), *words])


@contextlib.contextmanager
def serving(host: Host, line: str, log: Path, ready: str) -> Iterator[None]:
    with log.open("w") as file, subprocess.Popen(on(host, line), stdout=file, stderr=file) as own:
        try:
            until(lambda: ready in log.read_text() or own.poll() is not None, ready)
            assert own.poll() is None, log.read_text()
            yield
        finally:
            own.terminate()


def predict(owner: Host, images: Path, options: str = "") -> tuple[float, bytes]:
    """Returns the seconds, and the table."""
    table, began = Path("table.csv").resolve(), time.perf_counter()
    line = f"fragtrain predict {Path('model').resolve()} {images} -o {table} --threads 1 {options}"
    subprocess.run(on(owner, line), check=True, stdout=subprocess.DEVNULL)
    return time.perf_counter() - began, table.read_bytes()


def compare(hosts: Hosts, owner: Host, images: Path, links: list[str], grid: Path) -> None:
    alone, expected = predict(owner, images)
    print(f"{images.name}, alone: {alone:.1f} s", flush=True)
    for link in links:
        name = f"{link}-{images.name[0]}"
        desk, log = hosts.add(name, link=POOR if link == "poor" else None), Path(f"{name}.log")
        line = f"fragtrain worker --invitation {grid}/invitations/desks.json --name {name}"
        with serving(desk, f"{line} --threads 1 --priority normal --on-battery", log, "waiting"):
            seconds, table = predict(owner, images, f"--invitation {grid}/invitations/anna.json")
        parts = log.read_text().count(", taken")
        print(
            f"{images.name}, {link} link: {seconds:.1f} s, {seconds / alone:.2f} of the time alone "
            f"({alone / seconds:.2f} times as fast), "
            f"{'the same table' if table == expected else 'ANOTHER TABLE'}; the worker has got "
            f"{desk.bytes()[0] / 2**20:.1f} MiB and delivered {parts} parts",
            flush=True,
        )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--work", type=Path, required=True, help="keeps the model and the mosaic")
    parser.add_argument("--megapixels", type=float, default=200, help="of the mosaic")
    options = parser.parse_args()
    options.work.mkdir(parents=True, exist_ok=True)
    os.chdir(options.work)
    mosaic, grid = Path(f"{options.megapixels:g}-megapixels.tif").resolve(), Path("grid").resolve()
    if not Path("model").exists():
        write_model()
    if not mosaic.exists():
        write_mosaic(mosaic, options.megapixels)
    for folder in grid, Path("hosts"):
        shutil.rmtree(folder, ignore_errors=True)
    with Hosts(Path("hosts")) as hosts:
        server, owner = hosts.add("server", link=None), hosts.add("owner", link=None)
        line = f"fragagg --state {grid} --port 0 --address {server.address}:8443"
        with serving(server, line, Path("aggregator.log"), "connect to"):
            for who in "desks", "anna --role submit":
                run(f"fragagg invite {who} --state {grid}")
            compare(hosts, owner, STEEL / "test/images", ["poor"], grid)
            compare(hosts, owner, mosaic, ["poor", "good"], grid)


if __name__ == "__main__":
    main()
