# SPDX-License-Identifier: Apache-2.0
"""fragtrain begins with the same network, in whichever way PyTorch's users saved it."""

import argparse
import collections
import json
import pathlib
import re
import struct
import subprocess
import tempfile

import numpy as np
import torch
from safetensors_file import read_safetensors

from programs import BIN, program

TYPES = {torch.float32: "F32", torch.float16: "F16", torch.bfloat16: "BF16", torch.int64: "I64"}
SMALL = ["--input", 32, "--count", 6, "--threads", 1]
RESNET = ["--model", "resnet18"]
TRANSFORMERS = {"model_type": "resnet", "depths": [2, 2, 2, 2], "layer_type": "basic"}
RENAMING = (
    (r"^conv1", "embedder.embedder.convolution"),
    (r"^bn1", "embedder.embedder.normalization"),
    (r"downsample\.0", "shortcut.convolution"),
    (r"downsample\.1", "shortcut.normalization"),
    (r"\.conv(\d)", lambda found: f".layer.{int(found[1]) - 1}.convolution"),
    (r"\.bn(\d)", lambda found: f".layer.{int(found[1]) - 1}.normalization"),
    (r"^layer(\d)", lambda found: f"encoder.stages.{int(found[1]) - 1}.layers"),
)


def write_safetensors(path, tensors):
    header, body = {}, bytearray()
    for name, tensor in tensors.items():
        raw = tensor.flatten().view(torch.uint8).numpy().tobytes()
        header[name] = {"dtype": TYPES[tensor.dtype], "shape": list(tensor.shape)}
        header[name]["data_offsets"] = [len(body), len(body) + len(raw)]
        body += raw
    text = json.dumps(header).encode()
    path.write_bytes(struct.pack("<Q", len(text)) + text + body)


def under(prefix, tensors):
    return {prefix + name: tensor for name, tensor in tensors.items()}


def as_type(tensors, dtype):
    return {name: t.to(dtype) if t.is_floating_point() else t for name, t in tensors.items()}


class Lab:
    def __init__(self, folder):
        self.folder, self.probed = folder, folder / "probed.safetensors"
        program("frag", "synth", "images", "--size", "128x128", "--per-class", 2, cwd=folder)
        recipe = ["--tile", 32, "--channels", "rgb", "--split", "train"]
        program("frag", "cut", "images", "gels.frag", *recipe, cwd=folder)
        fit = ["gels.frag", *RESNET, *SMALL, "--epochs", 1, "-o", "run"]
        program("fragtrain", "fit", *fit, cwd=folder)
        tensors = read_safetensors(folder / "run/weights.safetensors")[0]
        self.body = {name: t for name, t in tensors.items() if not name.startswith("fc.")}

    def probe(self, place, *words, status=0):
        self.probed.unlink(missing_ok=True)
        words = ["gels.frag", "--from", place, *SMALL, *words, "-o", self.probed]
        command = [f"{BIN}/fragtrain", "probe", *map(str, words)]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        assert done.returncode == status, (place, done.returncode, done.stderr)
        return done.stderr

    def expect(self, body, place, *words):
        said = self.probe(place, *words)
        tensors, self.card = read_safetensors(self.probed)
        assert all(torch.equal(tensors[name], tensor) for name, tensor in body.items()), place
        return said

    def saved(self, checkpoint, **how):
        torch.save(checkpoint, self.folder / "saved.pth", **how)
        return "saved.pth"

    def hub(self, name, files):
        (self.folder / name).mkdir()
        for file, content in files.items():
            if file.endswith(".json"):
                (self.folder / name / file).write_text(json.dumps(content))
            else:
                write_safetensors(self.folder / name / file, content)
        return name


def check_wrapped(lab):
    settings = {"args": argparse.Namespace(lr=0.1), "best": np.float64(0.9), "seed": 1 << 100}
    settings |= {"data": pathlib.PurePath("a"), "seen": collections.defaultdict(list, a=[1])}
    wrapped = under("_orig_mod.backbone.", lab.body) | {"queue": torch.zeros(3, dtype=torch.bool)}
    said = lab.expect(lab.body, lab.saved({"model": {"a": 1}, "net": wrapped, **settings}), *RESNET)
    assert "does not use net.queue" in said, said
    headed = lab.body | {"fc.0.weight": torch.zeros(8, 512), "head.bias": torch.zeros(8)}
    old = lab.saved({"state_dict": headed, **settings}, _use_new_zipfile_serialization=False)
    assert "does not use fc.0.weight, head.bias" in lab.expect(lab.body, old, *RESNET)


def check_refused(lab):
    twice = lab.saved({"student": lab.body, "teacher": under("backbone.", lab.body)})
    assert '"student." and "teacher.backbone."' in lab.probe(twice, *RESNET, status=3)
    deeper = lab.saved(lab.body | {"layer1.2.conv1.weight": torch.zeros(64, 64, 3, 3)})
    assert "layer1.2.conv1.weight is unknown" in lab.probe(deeper, *RESNET, status=3)
    attentive = lab.saved(lab.body | {"attention.weight": torch.zeros(1, 2, 7, 7)})
    assert "attention.weight is unknown" in lab.probe(attentive, *RESNET, status=3)
    whole = lab.saved(torch.nn.Linear(2, 2))
    assert "torch.save(model.state_dict()" in lab.probe(whole, *RESNET, status=3)


def check_timm(lab):
    config = {"architecture": "resnet18", "mean": [0.5] * 3, "std": [0.2] * 3}
    halves = as_type(lab.body, torch.float16)
    hub = lab.hub("flat", {"config.json": config, "model.safetensors": halves})
    lab.expect(as_type(halves, torch.float32), hub)
    assert lab.card["std"] == [51] * 3, lab.card
    (lab.folder / hub / "config.json").write_text('{"architecture": "tf_resnet18"}')
    assert "as TensorFlow does" in lab.probe(hub, *RESNET, status=3)
    (lab.folder / hub / "config.json").write_text('{"architecture": {}, "model_type": "resnet"}')
    (lab.folder / hub / "preprocessor_config.json").write_text(
        '{"do_rescale": false, "do_normalize": false}'
    )
    lab.expect({}, hub, *RESNET)
    assert lab.card["std"] == [1] * 3, lab.card


def check_transformers(lab):
    halves = as_type(lab.body, torch.bfloat16)
    files, shard_of = collections.defaultdict(dict), {}
    for number, (name, tensor) in enumerate(halves.items()):
        theirs = name
        for pattern, replacement in RENAMING:
            theirs = re.sub(pattern, replacement, theirs)
        shard_of[f"resnet.{theirs}"] = shard = f"part-{number % 3}.safetensors"
        files[shard][f"resnet.{theirs}"] = tensor
    files["model.safetensors.index.json"] = {"weight_map": shard_of}
    files["preprocessor_config.json"] = {"image_mean": [0.4] * 3, "image_std": [0.2] * 3}
    hub = lab.hub("sharded", files | {"config.json": TRANSFORMERS})
    lab.expect(as_type(halves, torch.float32), hub)
    assert lab.card["mean"] == [102] * 3, lab.card
    variant = TRANSFORMERS | {"downsample_in_first_stage": True}
    (lab.folder / hub / "config.json").write_text(json.dumps(variant))
    assert "downsample_in_first_stage" in lab.probe(hub, status=3)
    (lab.folder / hub / "part-1.safetensors").unlink()
    assert "part-1.safetensors: this part" in lab.probe(hub, status=4)


def main():
    with tempfile.TemporaryDirectory() as name:
        lab = Lab(pathlib.Path(name))
        for check in (check_wrapped, check_refused, check_timm, check_transformers):
            check(lab)


if __name__ == "__main__":
    main()
