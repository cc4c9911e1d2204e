#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures `frag laboratory` in Chromium.

Needs DINOv2-S, and root: the server runs in a network namespace of its own, which the browsers
reach over TLS. FRAG_SCREENSHOTS names a folder for screenshots.
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import threading
from contextlib import contextmanager, suppress
from pathlib import Path
from statistics import median

sys.path.append(str(Path(__file__).resolve().parents[1] / "programs"))

import cv2
import laboratory_tasks as tasks
import psutil
from served_laboratory import Laboratory

DATA = Path(os.environ.get("FRAG_TEST_DATA", "../shared/data")).absolute()
HOST, OTHER_END = "198.18.77.2", "198.18.77.1"  # set aside for benchmarks by RFC 2544


@contextmanager
def namespace():
    """Yields the words that run a command in it."""
    name = f"frag{os.getpid()}"
    try:
        for line in (
            f"netns add {name}",
            f"link add {name} type veth peer name inner netns {name}",
            f"address add {OTHER_END}/30 dev {name}",
            f"link set {name} up",
            f"-n {name} address add {HOST}/30 dev inner",
            f"-n {name} link set inner up",
            f"-n {name} link set lo up",
        ):
            subprocess.run(["ip", *line.split()], check=True)
        yield shutil.which("ip"), "netns", "exec", name
    finally:
        subprocess.run(["ip", "netns", "delete", name], check=True)


@contextmanager
def peak_memory(process):
    """Yields a list whose item is the most that the process and all below it have held together,
    with each shared page counted once."""
    peak, ended = [0], threading.Event()

    def watch():
        while not ended.wait(1):
            with suppress(psutil.NoSuchProcess):
                below = psutil.Process(process.pid).children(recursive=True)
                peak[0] = max(peak[0], sum(one.memory_full_info().pss for one in below))

    threading.Thread(target=watch, daemon=True).start()
    yield peak
    ended.set()


def flat_pollen(classes, per_class):
    """Under names that tell nothing. Returns the class of each."""
    Path("pollen").mkdir()
    folders = sorted(filter(Path.is_dir, (DATA / "pollen").iterdir()))[:classes]
    files = [file for folder in folders for file in sorted(folder.iterdir())[:per_class]]
    for number, file in enumerate(files):
        shutil.copy(file, f"pollen/{number * 37 % len(files):03}.jpg")
    return {f"{n * 37 % len(files):03}.jpg": file.parent.name for n, file in enumerate(files)}


def images(lab):
    truth = flat_pollen(3, 30)
    Path("new").mkdir()
    new = [Path("pollen", name).rename(Path("new", name)) for name in list(truth)[::10]]
    found = tasks.classify(lab, lab.invite("anna"), "pollen", truth.get, new, 18, 20)
    right = sum(truth[name] == one for name, one in found.items())
    print(f"{len(found)} classes equal those of the commands; {right} are right")


def slide(lab):
    section = cv2.imread(str(DATA / "formats/cmu-1-small-region.svs"))[..., ::-1]
    stained = cv2.imread(str(DATA / "formats/ihc.png"))[..., ::-1]
    textures = {
        "glass": section[100:500, 1700:2050],
        "skin": section[2000:2700, 900:1500],
        "colon": stained,
    }
    shape = 8192, 12288
    strokes, class_at = tasks.write_mosaic("slides/a.tif", textures, shape)
    with peak_memory(lab.server.process) as peak:
        rows, seconds = tasks.measure(
            lab, lab.invite("anna"), "slides", shape, strokes, class_at, 100
        )
    print(*rows, sep="\n")
    print(f"overlays: {median(seconds):.2f} s, at most {max(seconds):.2f} s")
    print(f"all processes of the server: at most {peak[0] / 2**30:.2f} GiB")


def crowd(lab):
    truth = flat_pollen(3, 8)
    people = [lab.invite(f"person{number}") for number in range(5)]
    print(tasks.crowd(lab, people, "pollen", truth.get, 15), "labels and 120 files are kept")


def main():
    parts = {part.__name__: part for part in (images, slide, crowd)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=parts)
    part = parts[parser.parse_args().part]
    with tempfile.TemporaryDirectory() as work, namespace() as within, Laboratory() as lab:
        os.chdir(work)
        hub = Path(os.environ.get("HF_HOME", Path.home() / ".cache/huggingface"), "hub")
        lab.open(host=HOST, before=within)  # it has no way to the hub
        shutil.copytree(hub, "lab/encoders/hub", symlinks=True)
        part(lab)


if __name__ == "__main__":
    main()
