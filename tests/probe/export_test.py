# SPDX-License-Identifier: Apache-2.0
"""Exported networks give the same logits in PyTorch and ONNX Runtime as in libfrag.

    export_test.py PROBE MODEL:CHANNELS:EDGE:STEPS...

PROBE is the built program probe; see export.cc. ONNX Runtime comes from the folder $FRAG_OTHERS
that tests/install-others makes.
"""
import json
import os
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

os.environ["OMP_WAIT_POLICY"] = "passive"

import numpy as np
import torch

try:
    from checked_onnx import session_of
except ModuleNotFoundError:
    session_of = None
    print("SKIPPED: FRAG_OTHERS names no folder with ONNX Runtime; see tests/install-others")

TOLERANCE, ONNX_TOLERANCE = 1e-5, 1e-4
TYPES = {"F32": "<f4", "I64": "<i8"}


def read_safetensors(path):
    data = path.read_bytes()
    (length,) = struct.unpack("<Q", data[:8])
    header = json.loads(data[8 : 8 + length])
    header.pop("__metadata__", None)
    arrays = {}
    for name, entry in header.items():
        begin, end = (8 + length + offset for offset in entry["data_offsets"])
        numbers = np.frombuffer(data[begin:end], TYPES[entry["dtype"]])
        arrays[name] = numbers.reshape(entry["shape"])
    return arrays


def difference(ours, theirs):
    """The largest difference, relative to the largest logit (small in untrained networks)."""
    return np.abs(ours - theirs).max() / np.abs(ours).max()


def check_pixel_types(module, said):
    """Integers, floats and other memory layouts give the same logits."""
    pixels, expected = torch.from_numpy(said["exact"].copy()), said["exact_logits"]
    floats = pixels.float()
    channels_last = floats.contiguous(memory_format=torch.channels_last)
    for form in (pixels.to(torch.uint8), floats, channels_last):
        logits = module(form).numpy()
        assert difference(expected, logits) < TOLERANCE, (expected, logits)
    module.train()  # has no effect: the module has neither dropout nor statistics to update
    assert difference(expected, module(pixels).numpy()) < TOLERANCE
    try:
        module(pixels[0])
    except Exception as error:  # TorchScript has no public class for it
        assert "[n, channels, h, w]" in str(error), error
    else:
        raise AssertionError("an image without a batch dimension was accepted")


def check_other_sizes(model, module, said):
    """The module resizes fragments as libfrag does.

    A few pixels differ by one grey level, because OpenCV rounds halves differently. Deep networks
    amplify that, so only shallow ones are tested.
    """
    logits = said["exact_logits"]
    variation = np.abs(logits[0] - logits[1]).max() / np.abs(logits).max()
    assert variation > 1e-3, variation  # constant logits would make the comparison meaningless
    if model in ("small", "mlp", "tcnn1"):
        for size, share in (("large", 0.01), ("small", 0.05)):
            expected = said[f"{size}_logits"]
            logits = module(torch.from_numpy(said[size].copy())).numpy()
            assert difference(expected, logits) < share * variation, (size, expected, logits)


def check_onnx(model, path, said):
    runtime = session_of(path)
    logits, = runtime.run(["logits"], {"pixels": said["exact"].astype(np.float32)})
    found = difference(said["exact_logits"], logits)
    print(f"{model}: ONNX Runtime differs by {found:.1e} of the largest logit")
    assert found < ONNX_TOLERANCE


def check(probe, model, channels, edge, steps):
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        subprocess.run([probe, "export", model, channels, edge, steps, folder], check=True)
        said = read_safetensors(folder / "said.safetensors")
        if session_of:
            check_onnx(model, folder / "model.onnx", said)
        module = torch.jit.load(str(folder / "model.pt"))
    assert list(module.classes) == ["cells", 'fibres "long"', "grün"], module.classes
    assert (module.input_size, module.channels) == (int(edge), int(channels))
    assert json.loads(module.card)["model"] == model
    with torch.no_grad():
        check_pixel_types(module, said)
        check_other_sizes(model, module, said)


torch.set_num_threads(1)
for one in sys.argv[2:]:
    check(sys.argv[1], *one.split(":"))
