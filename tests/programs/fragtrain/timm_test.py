# SPDX-License-Identifier: Apache-2.0
"""With weights from timm, our networks compute the same logits as timm's own.

    timm_test.py [FOLDER...]      copies of models from a hub (default: random weights)

Needs the folder $FRAG_OTHERS that tests/install-others makes.
"""
import json
import os
import sys
import tempfile
from pathlib import Path

TIMM = Path(os.environ.get("FRAG_OTHERS", "/nowhere")) / "python"
if not TIMM.exists():
    print("SKIPPED: FRAG_OTHERS names no folder with timm; see tests/install-others",
          file=sys.stderr)
    sys.exit(77)
sys.path.append(str(TIMM))

import timm
import torch

from programs import program
from safetensors_file import read_safetensors

ARCHITECTURES = ("efficientnet_lite0", "mobilenetv3_small_100", "mobilenetv3_large_100",
                 "convnext_tiny")
CLASSES, EDGE = 3, 64
DEPTHS = {"efficientnet_lite0": ("blocks.1", "blocks.3", "blocks.5", "bn2"),
          "convnext_tiny": (*(f"stages.{i}.downsample" for i in (1, 2, 3)), "stages.3")}


def publish(architecture, hub):
    """Writes random weights as a hub would. Every layer has an effect on the logits."""
    model = timm.create_model(architecture)
    for module in model.modules():
        if isinstance(module, torch.nn.BatchNorm2d):
            module.momentum = 1
    with torch.no_grad():
        for parameter in model.parameters():
            if parameter.dim() == 1:
                parameter.add_(0.3 * torch.rand_like(parameter))
        model(torch.randn(8, 3, EDGE, EDGE))
    hub.mkdir()
    torch.save(model.state_dict(), hub / "pytorch_model.bin")
    config = {"architecture": architecture, "pretrained_cfg": model.pretrained_cfg}
    (hub / "config.json").write_text(json.dumps(config))
    return hub


def logits_of_timm(hub, ours, pixels):
    """Uses the last layer of our weights."""
    config = json.loads((hub / "config.json").read_text())
    file = next(path for path in hub.iterdir() if path.suffix in (".bin", ".safetensors"))
    model = timm.create_model(config["architecture"], checkpoint_path=str(file)).eval()
    model.reset_classifier(0)
    mean, deviation = (torch.tensor(config["pretrained_cfg"][key]).view(3, 1, 1)
                       for key in ("mean", "std"))
    bias, weight = (ours[name] for name in sorted(ours) if ours[name].shape[:1] == (CLASSES,))
    return torch.nn.functional.linear(model((pixels / 255 - mean) / deviation), weight, bias)


@torch.no_grad()
def check(folder, hub):
    weights, module = folder / f"{hub.name}.safetensors", folder / f"{hub.name}.pt"
    words = ["--from", hub, "--input", EDGE, "--count", 12, "--threads", 1, "-o", weights]
    program("fragtrain", "probe", folder / "gels.frag", *words)
    program("fragtrain", "export", weights, "--to", "torchscript", "-o", module)
    pixels = torch.randint(0, 256, (2, 3, EDGE, EDGE), dtype=torch.uint8)
    expected = logits_of_timm(hub, read_safetensors(weights)[0], pixels)
    difference = (torch.jit.load(str(module))(pixels) - expected).abs().max() / expected.abs().max()
    print(f"{hub.name}: logits differ by {difference:.1e} of the largest")
    assert difference < 1e-4


@torch.no_grad()
def check_depths(folder, hub, layers):
    """`layers` are timm's names of those that end the usual depths."""
    weights, module = folder / "depths.safetensors", folder / "depths.pt"
    words = ["--from", hub, "--depths", "usual", "--input", EDGE, "--count", 12, "--threads", 1]
    program("fragtrain", "probe", folder / "gels.frag", *words, "-o", weights)
    program("fragtrain", "export", weights, "--to", "torchscript", "-o", module)
    ours, card = read_safetensors(weights)
    model = timm.create_model(hub.name, checkpoint_path=str(hub / "pytorch_model.bin")).eval()
    parts = []
    for name in layers:
        model.get_submodule(name).register_forward_hook(
            lambda _, __, maps: parts.extend([maps.mean((2, 3)), maps.std((2, 3), unbiased=False)]))
    pixels = torch.randint(0, 256, (2, 3, EDGE, EDGE), dtype=torch.uint8)
    mean, deviation = (torch.tensor(card[key]).view(3, 1, 1) for key in ("mean", "std"))
    model((pixels - mean) / deviation)
    bias, weight = (ours[name] for name in sorted(ours) if ours[name].shape[:1] == (CLASSES,))
    expected = torch.nn.functional.linear(torch.cat(parts, 1), weight, bias)
    difference = (torch.jit.load(str(module))(pixels) - expected).abs().max() / expected.abs().max()
    print(f"{hub.name} with depths: logits differ by {difference:.1e} of the largest")
    assert difference < 1e-4


def main():
    torch.manual_seed(1)
    torch.set_num_threads(1)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        program("frag", "synth", "images", "--size", "200x150", "--per-class", 2, cwd=folder)
        recipe = ["--tile", EDGE, "--channels", "rgb", "--split", "train"]
        program("frag", "cut", "images", "gels.frag", *recipe, cwd=folder)
        hubs = [*map(Path, sys.argv[1:])] or [publish(one, folder / one) for one in ARCHITECTURES]
        for hub in hubs:
            check(folder, hub)
            if hub.name in DEPTHS:
                check_depths(folder, hub, DEPTHS[hub.name])


main()
