# SPDX-License-Identifier: Apache-2.0
"""Models with any card for the tests of portable graphs. The first argument is `views_probe`."""

import io
import json
import os
import subprocess
import sys
import zipfile
from pathlib import Path

OTHERS = Path(os.environ.get("FRAG_OTHERS", "/nowhere"))
if not (OTHERS / "opencv").exists():
    print("SKIPPED: FRAG_OTHERS names no folder with ONNX Runtime and OpenCV")
    sys.exit(77)
sys.path = [str(OTHERS / "opencv"), *sys.path, str(OTHERS / "python")]
sys.path.append(str(Path(__file__).resolve().parents[1] / "programs"))

import numpy as np  # noqa: E402
import safetensors.numpy  # noqa: E402
import torch  # noqa: E402
from checked_onnx import session_of  # noqa: E402
from PIL import Image  # noqa: E402
from standing_grid import run  # noqa: E402

WHOLE = {"tile": 0, "input": 32, "most": 1, "attention": 0, "turned": False}
MODEL = "weights.safetensors"


def photograph(name):
    return np.array(Image.open(f"{os.environ['FRAG_SKIMAGE_DATA']}/{name}.png"))


def read_model(file=MODEL):
    with safetensors.safe_open(file, "np") as opened:
        card = json.loads(opened.metadata()["frag"])["card"]
    return safetensors.numpy.load_file(file), card


def write_model(tensors, card):
    safetensors.numpy.save_file(tensors, MODEL, {"frag": json.dumps({"kinds": {}, "card": card})})


def with_views(last=None, model="vit", **plan):
    """A random one, of the whole image and that scale; by default, three scales with attention."""
    plan |= {"scales": [WHOLE, WHOLE | (last or {})], "least_edge": 90, "most_edge": 400}
    subprocess.run([sys.argv[1], model, ".", *[json.dumps(plan)] * bool(last)], check=True)
    tensors, card = read_model()
    return tensors, card | {"decoder": 3, "recipe": {"fit": "whole", "angles": "0"}}


def changed(model, **recipe):
    tensors, card = model
    card = {key: value for key, value in card.items() if key != "files"}
    return tensors, card | {"recipe": card["recipe"] | recipe}


def export(options="", status=0, form="portable -o model.onnx"):
    return run(f"fragtrain export {MODEL} --to {form} {options}", status)


def as_input(pixels):
    return np.ascontiguousarray(np.atleast_3d(pixels).transpose(2, 0, 1)[None], np.float32)


def check_package(options=""):
    """Both of its graphs give its stored answers. Returns its description, text and TorchScript."""
    export(options, form="bioimageio -o model.zip")
    package = zipfile.ZipFile("model.zip")
    described = json.loads(package.read("rdf.yaml"))
    sample, *answers = (
        np.load(package.open(f"{one['id']}.npy"))
        for one in described["inputs"] + described["outputs"]
    )
    for one, answer in zip(described["outputs"], answers, strict=True):
        assert ("test_tensor" in one) == (answer.max() >= 0.1)
    module = torch.jit.load(io.BytesIO(package.read("model.pt")))
    with torch.jit.optimized_execution(False):
        scripted = module(torch.from_numpy(sample))
    for found in session_of(package.read("model.onnx")).run(None, {"image": sample}), scripted:
        for one, expected in zip(found, answers, strict=True):
            assert np.allclose(one, expected, rtol=0.005, atol=0.005)
    return described, package.read("README.md").decode(), module
