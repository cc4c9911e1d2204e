# SPDX-License-Identifier: Apache-2.0
"""A host that has only BOINC's client gets the application from the project, and its upgrade.

Its results are accepted and give the weights of `fragtrain worker`. The project is a stand-in.

    boinc_bare_test.py ROOT

ROOT is the host's file system, with /proc and /dev: see tests/boinc_bare.sh.
"""

import contextlib
import os
import re
import shutil
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import numpy as np
import tifffile
from PIL import Image

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "server/aggregator"))
from boinc_project import Client, Scheduler, make_project
from fragagg_process import Fragagg, call, request

from programs import BIN, fragd, program, server

ROOT = Path(sys.argv[1]).resolve()
HOME = "var/lib/boinc-client"
FORMATS = ("bmp", "gif", "jp2", "jpg", "png", "ppm", "svs", "tif", "webp")
# Free rotation needs the source images, so the host must decode them itself.
JOB = """mirrors = ["{mirror}"]
model = "{model}"
input = 32
nodes = 1
rounds = 2
lease_s = 300
[local]
batch = 10
state = "mean"
augment = "rotate"
[sample]
count = 120
"""


def make_dataset(folder):
    """Each class has an image in each format."""
    program("frag", "synth", folder / "images", "--size", "284x213", "--per-class", len(FORMATS))
    for images in filter(Path.is_dir, (folder / "images").iterdir()):
        for path, ending in zip(sorted(images.iterdir()), FORMATS, strict=True):
            image = Image.open(path).convert("RGB")
            path.unlink()
            if ending == "svs":
                tifffile.imwrite(
                    path.with_suffix(".svs"),
                    np.asarray(image),
                    tile=(64, 64),
                    description="Aperio Image Library\n284x213",
                    metadata=None,
                )
            else:
                image.save(path.with_suffix(f".{ending}"))
    recipe = ["--tile", 64, "--split", "train"]
    program("frag", "cut", folder / "images", folder / "gels.frag", *recipe)
    return folder / "gels.frag"


@contextlib.contextmanager
def submitted(job):
    """Yields a new aggregator with the job, and its address."""
    with tempfile.TemporaryDirectory() as state:
        aggregator = Fragagg(state)
        try:
            url = f"http://127.0.0.1:{aggregator.port}"
            program("fragtrain", "submit", job, "--aggregator", url)
            yield aggregator, url
        finally:
            aggregator.kill()


def final_weights(aggregator):
    until = time.monotonic() + 300
    while (status := call(aggregator.port, "GET", "/v1/status"))["state"] != "finished":
        assert time.monotonic() < until, (status, (ROOT / HOME / "log").read_text()[-3000:])
        time.sleep(0.2)
    assert [(one["taken"], one["reissued"]) for one in status["history"]] == [(1, 0)] * 2, status
    file = request(aggregator.port, "GET", f"/v1/weights/{status['weights']}")[1]
    return file[8 + struct.unpack_from("<Q", file)[0] :]


def by_worker(job):
    with submitted(job) as (aggregator, url):
        words = ["worker", "--aggregator", url, "--threads", "1", "--device", "cpu"]
        command = [Path(BIN, "fragtrain"), *words]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL) as worker:
            try:
                return final_weights(aggregator)
            finally:
                worker.terminate()


def train(scheduler, mirror, model):
    """Lets the host train a job, and returns the files of the application that it downloaded."""
    job = scheduler.project.parent / "job.toml"
    job.write_text(JOB.format(mirror=mirror, model=model))
    scheduler.sent.clear()
    with submitted(job) as (aggregator, url):
        words = ["--aggregator", url, "--mirror", mirror.replace("127.0.0.1", "mirror")]
        bridge = scheduler.project / "bin/frag_bridge"
        with server(bridge, *words, said=r"(waits for a host)", stream="stdout"):
            weights = final_weights(aggregator)
    assert weights == by_worker(job)
    assert scheduler.rows("SELECT DISTINCT state, failures FROM units") == [("ended", 0)]
    megabytes = sum(size for _, size in scheduler.sent) / 2**20
    print(f"{model}: 2 results accepted; downloads: {len(scheduler.sent)}, {megabytes:.1f} MiB")
    return {name.rpartition("-")[0] for name, _ in scheduler.sent}


def start_client(url):
    """As under systemd, it may write only to its own folder. The loader logs what it loads."""
    (ROOT / "tmp").chmod(0o755)
    (ROOT / "etc/hosts").write_text("127.0.0.1 localhost mirror\n")
    (ROOT / HOME / "global_prefs_override.xml").unlink(missing_ok=True)  # a link to /etc
    environment = {"PATH": "/usr/bin", "LD_DEBUG": "libs", "LD_DEBUG_OUTPUT": f"/{HOME}/loaded"}
    return Client(ROOT / HOME, url, "0" * 32, 31430, environment, ROOT)


def check_tasks_load_nothing_of_the_host():
    logs = [path.read_text() for path in (ROOT / HOME).glob("loaded.*")]
    tasks = [log[log.index("trying file=lib/") :] for log in logs if "libtorch" in log]
    loaded = {path for task in tasks for path in re.findall(r"calling init: (\S+)", task)}
    assert any(path.endswith("vips-openslide.so") for path in loaded), loaded
    assert [path for path in loaded if not re.match(rf"(/{HOME}/slots/\d+/)?lib/", path)] == []


def pack_newer_release(folder):
    """Its libraries are the same."""
    for name in ("bin/fragboinc", "bin/fragtrain", "libexec/libfrag/fragtrain-learn"):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(Path(BIN).parent / name, folder / name)
    with open(folder / name, "ab") as file:
        file.write(b"newer")
    program(folder / "bin/fragboinc", "pack", "-o", folder / "application")
    return folder / "application"


def main():
    assert not [*ROOT.glob("usr/**/fragtrain*"), *ROOT.glob("usr/lib/*/libtorch*")]
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        os.environ["XDG_CACHE_HOME"] = os.environ["XDG_STATE_HOME"] = str(folder / "worker")
        _, mirror = stack.enter_context(fragd(str(make_dataset(folder))))
        project = folder / "project"
        make_project(project)
        print(program("fragboinc", "prepare", "--project", project).splitlines()[1])
        scheduler = stack.enter_context(Scheduler(project))
        stack.callback(start_client(scheduler.url).stop)
        assert {"fragtrain", "libc.so.6", "licenses.txt"} < train(scheduler, mirror, "small")
        cached = {path.suffix for path in (ROOT / HOME).glob("projects/*/cache/libfrag/sources/*")}
        assert cached >= {".pnm" if one == "ppm" else f".{one}" for one in FORMATS}, cached

        newer = pack_newer_release(folder / "newer")
        program("fragboinc", "prepare", "--project", project, "--application", newer)
        scheduler.update_versions()
        assert train(scheduler, mirror, "fast") == {"fragtrain", "fragtrain-start"}
        check_tasks_load_nothing_of_the_host()
        print("the host needed only boinc-client")


main()
