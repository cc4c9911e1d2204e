# SPDX-License-Identifier: Apache-2.0
"""A job gives the same weights, whether fragtrain or the pip worker trains it.

Training magnifies rounding, so each limit is derived: the pip worker trains once more, with noise
on the result of every product that is well above any processor's rounding. Planted mistakes must
exceed that limit. `parity_test.py CASE...` runs those cases; dinov2 needs the hub.
"""

import pip_workers  # noqa: F401, I001

import contextlib
import json
import os
import shutil
import sys
import tempfile
from pathlib import Path
from unittest import mock

import numpy as np
import torch
from fragworker import training
from fragworker.batches import Batch
from fragworker.operators import OPERATORS, learning_batch_norm
from fragworker.options import parse_options
from fragworker.worker import Worker
from garments import require_garments, write_transformer
from PIL import Image
from ports import free_port
from safetensors_file import read_safetensors
from services import Service
from standing_grid import run

from programs import fragd

NOISE, FACTOR = 2.0**-14, 3  # a thousand units in the last place
PRODUCTS = "conv2d", "linear", "adapted_linear"
AUGMENT = {"augment": "rotate,mirror,shift,stain:0.05,noise"}
TUNING = {"optimizer": "adamw", "learning_rate": 5e-4, "head_rate": 2, "weight_decay": 0.05}
TUNING |= {"schedule": "linear", "warmup": 0.1, "clip": 1, "label_smoothing": 0.05, "adapters": 8}
SLOW = {"learning_rate": 1e-4}
# Keys of the job, and of its [local]. Two rounds of ten steps, with two epochs and a short batch.
# With batch norm and random weights, usual rates would magnify rounding beyond any mistake.
CASES = {
    "default": ({"input": 16}, {}),
    "fast": ({"model": "fast", "input": 24}, AUGMENT | {"learning_rate": 2e-4}),
    "vit": ({"from": "vit.safetensors"}, AUGMENT | TUNING | {"freeze": 2}),
    "adam": ({"model": "mlp"}, SLOW | {"optimizer": "adam", "weight_decay": 0.1}),
    "nesterov": ({"model": "mlp"}, SLOW | {"optimizer": "nesterov", "class_weights": [1, 2, 3]}),
    "adagrad": ({"model": "mlp"}, SLOW | {"optimizer": "adagrad", "layer_decay": 0.5}),
    "muon": ({"input": 16}, {"optimizer": "muon", "weight_decay": 0.1, "learning_rate": 1e-3}),
    "resnet18": ({"model": "resnet18", "input": 48}, AUGMENT | {"learning_rate": 1e-6}),
    "unet": ({"model": "unet", "input": 32}, {"shrink": 2, "learning_rate": 1e-6}),
}
BY_HAND = {
    "dinov2": ({"from": "facebook/dinov2-small", "input": 98}, AUGMENT | TUNING | {"freeze": 4}),
}


def with_noise():
    draws = torch.Generator().manual_seed(1)

    def noisy(operator):
        def call(*arguments):
            y = operator(*arguments)
            if y.is_meta:
                return y
            return y + torch.empty_like(y).normal_(0, NOISE * y.std().item(), generator=draws)

        return call

    return mock.patch.dict(
        OPERATORS, {name: noisy(one) for name, one in OPERATORS.items() if name in PRODUCTS}
    )


@contextlib.contextmanager
def with_mistakes():
    """The optimizer forgets its state after a round, and running statistics follow too slowly."""
    train = training.Trainer.train

    def forgetful(_, *arguments):
        return train(training.Trainer(), *arguments)

    def slow_norm(*arguments):
        return learning_batch_norm(*arguments[:6], 0.9 * arguments[6], *arguments[7:])

    with mock.patch.object(training.Trainer, "train", forgetful):
        with mock.patch.dict(OPERATORS, learning_batch_norm=slow_norm):
            yield


def cut_photographs():
    """On a flat ground, maxima would tie, and rounding would choose among different gradients."""
    for name in "ihc", "chelsea", "motorcycle_left":
        os.makedirs(f"images/{name}")
        shutil.copy(f"{os.environ['FRAG_SKIMAGE_DATA']}/{name}.png", f"images/{name}")
    run("frag cut images images.frag --tile 64 --angles 0 --split train")
    os.mkdir("masks")
    for file in Path("images").glob("*/*.png"):
        Image.fromarray(np.array(Image.open(file).convert("L")) // 64).save(f"masks/{file.name}")
    masks = "--labels ../masks/{stem}.png --values a=0,b=1,c=3"
    run(f"frag cut images masks.frag --tile 32 --angles 0 --split train {masks}")


def write_job(mirror, job, local):
    def lines(keys):
        return "".join(f"{key} = {json.dumps(value)}\n" for key, value in keys.items())

    job = job | {"mirrors": [mirror], "rounds": 2, "lease_s": 600}
    local = {"steps": 10, "batch": 8} | local
    Path("job.toml").write_text(f"{lines(job)}[sample]\ncount = 53\n[local]\n{lines(local)}")


def trained(url, serve):
    """The loss of each round, and the change of each tensor in the second.

    In the first, Muon scales the filters of `fast`, which would hide what they learn.
    """
    run(f"fragtrain submit job.toml --aggregator {url}")
    serve()
    status = json.loads(run(f"fragtrain status --aggregator {url} --json"))
    assert status["state"] == "finished" and not status["stopped"], status
    files = sorted(Path("grid/weights").iterdir())
    first, last = (read_safetensors(files[at])[0] for at in (-2, -1))
    run(f"fragtrain job remove --aggregator {url} --job {status['job']}")
    changes = {name: (last[name] - first[name]).double().flatten() for name in last}
    return changes | {"losses": torch.tensor([one["loss"] for one in status["history"]])}


def kind_of(name):
    endings = {"losses": "losses", "tracked": "counters", "mean": "statistics", "var": "statistics"}
    return endings.get(name.rpartition("_")[2], "weights")


def distance(one, other, kind):
    a, b = (torch.cat([x[name] for name in one if kind_of(name) == kind]) for x in (one, other))
    return ((a - b).norm() / b.norm()).item()


def check(name, url):
    def in_python(change=contextlib.nullcontext):
        worker = Worker(parse_options(["--aggregator", url, "--threads", "1", "--device", "cpu"]))
        with change():  # only now, or the worker's test of its device would find it
            return trained(url, worker.serve)

    theirs = trained(url, lambda: run(f"fragtrain worker --aggregator {url} --threads 1"))
    ours, noisy, mistaken = in_python(), in_python(with_noise), in_python(with_mistakes)
    for kind in sorted(set(map(kind_of, ours))):
        limit = FACTOR * max(NOISE, distance(noisy, ours, kind))
        found, planted = (distance(one, theirs, kind) for one in (ours, mistaken))
        print(f"{name}, {kind}: {found:.1e}, limit {limit:.1e}, mistake {planted:.1e}", flush=True)
        assert found <= limit and (planted > limit or kind in ("counters", "losses"))


def check_pasting():
    """Its draws are not those of fragtrain, so this only shows that masks follow their pixels."""
    torch.manual_seed(1)
    masks = np.arange(6, dtype=np.uint8).repeat(64 * 64).reshape(6, 64, 64)
    x, batch = training._pasted(torch.tensor(masks).float()[:, None], Batch({}, masks, masks), 9)
    assert 0.05 < (batch.masks != masks).mean() < 0.7
    assert (x[:, 0].round().numpy() == batch.masks).mean() > 0.9


def main():
    check_pasting()
    require_garments()
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        os.chdir(folder)
        os.environ.setdefault("HF_HOME", str(Path.home() / ".cache/huggingface"))
        os.environ["XDG_CACHE_HOME"] = f"{folder}/cache"
        cut_photographs()
        _, mirror = stack.enter_context(fragd("images.frag"))
        _, of_masks = stack.enter_context(fragd("masks.frag"))
        port = free_port()
        stack.enter_context(Service("grid", f"fragagg --state grid --port {port}")).says(
            "listening"
        )
        for name in sys.argv[1:] or CASES:
            if name == "vit":
                write_transformer()
            write_job(of_masks if name == "unet" else mirror, *(CASES | BY_HAND)[name])
            check(name, f"http://127.0.0.1:{port}")


if __name__ == "__main__":
    main()
