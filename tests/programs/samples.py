# SPDX-License-Identifier: Apache-2.0
"""Images, a dataset, an encoder and models that are made once per build, and copied for each test.

Each function puts the files that it names into the current folder.
"""

import contextlib
import fcntl
import functools
import hashlib
import inspect
import json
import os
import shutil
from pathlib import Path
from unittest import mock

from programs import BIN, program

KEPT = Path(BIN).absolute().parent / "samples"
PHASES = {"ferrite": 0, "austenite": 255}


def version_of(make):
    """Changes with the programs, with this file, and with that of the function."""
    programs = [*Path(BIN).glob("frag*"), *Path(BIN).parent.glob("libexec/libfrag/frag*")]
    facts = sorted(f"{one} {one.stat().st_mtime_ns}" for one in programs)
    facts += [Path(file).read_text() for file in (__file__, inspect.getfile(make))]
    return hashlib.sha256("\n".join(facts).encode()).hexdigest()[:16]


def shared(*names):
    """Decorates a function without arguments that makes these files or folders in the current
    folder. Its result must be JSON. `function.__wrapped__()` makes them anew."""

    def decorate(make):
        @functools.wraps(make)
        def take():
            home = KEPT / f"{Path(inspect.getfile(make)).stem}.{make.__name__}"
            folder = home / version_of(make)
            result = folder / "result.json"
            KEPT.mkdir(parents=True, exist_ok=True)
            with Path(f"{home}.lock").open("w") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX)
                if not result.exists():
                    shutil.rmtree(home, ignore_errors=True)
                    folder.mkdir(parents=True)
                    # What the first caller has withdrawn must not be missing for the others.
                    apart = mock.patch.dict(os.environ, XDG_STATE_HOME=str(folder / "state"))
                    with contextlib.chdir(folder), apart:
                        result.write_text(json.dumps(make()))
                for name in names:
                    copy = shutil.copytree if (folder / name).is_dir() else shutil.copy2
                    copy(folder / name, name)
                return json.loads(result.read_text())

        return take

    return decorate


@shared("gels", "gels.frag")
def gels():
    """Three classes of six synthetic micrographs, and their dataset with three splits."""
    program("frag", "synth", "gels", "--size", "160x128", "--per-class", 6)
    program("frag", "cut", "gels", "gels.frag", "--tile", 48, "--split", "50/25/25")


@shared("steel")
def steel():
    """Four images of two phases in steel/images/, and their masks in steel/masks/."""
    import numpy as np  # noqa: PLC0415
    from PIL import Image  # noqa: PLC0415

    random = np.random.default_rng(1)
    for number in range(4):
        coarse = Image.fromarray(np.float32(random.normal(size=(6, 8))))
        mask = np.array(coarse.resize((128, 96), Image.BICUBIC)) > 0.3
        image = np.clip(random.normal(100 + 40 * mask, 15), 0, 255)
        for folder, pixels in ("images", image), ("masks", 255 * mask):
            Path("steel", folder).mkdir(parents=True, exist_ok=True)
            Image.fromarray(np.uint8(pixels)).save(f"steel/{folder}/{number}.png")


@shared("encoder")
def encoder():
    """A run of the network `small`, from other images than any test has."""
    program("frag", "synth", "others", "--size", "160x128", "--per-class", 4, "--seed", 5)
    program("frag", "cut", "others", "others.frag", "--tile", 48, "--split", "50/25/25")
    short = "--epochs", 2, "--count", 200, "--input", 32, "--threads", 1
    program("fragtrain", "fit", "others.frag", *short, "-o", "encoder")


@shared("classifier")
def classifier():
    """What auto makes of the gels and the encoder. Returns its JSON output."""
    gels()
    encoder()
    words = "gels", "-o", "classifier", "--from", "encoder", "--threads", 1, "--json"
    return json.loads(program("frag", "auto", *words))


@shared("mapper")
def mapper():
    """The classifier of pixels that auto makes of the steel. Returns its JSON output.

    It has only filters, because with an encoder auto would try five times as many heads.
    """
    steel()
    values = ",".join(f"{name}={value}" for name, value in PHASES.items())
    words = "steel", "-o", "mapper", "--from-scratch", "--values", values, "--threads", 1
    return json.loads(program("frag", "auto", *words, "--json"))
