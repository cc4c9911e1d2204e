# SPDX-License-Identifier: Apache-2.0
"""Compares the networks with torchvision's.

    networks_test.py PROBE FAMILY...   PROBE is the built program probe; FAMILIES lists the families

Names, shapes and distributions of the initial weights are the same. With equal weights, so are
logits, gradients and running statistics. Networks that torchvision does not have are compared with
the short PyTorch versions in this file.
"""
import json
import math
import os
import struct
import subprocess
import sys
import tempfile
import warnings
from pathlib import Path

# Read when the library is loaded: threads that spin while waiting slow down other programs.
os.environ["OMP_WAIT_POLICY"] = "passive"
sys.dont_write_bytecode = True

import numpy as np
import torch
import torchvision
from fast_network import Fast
from torch import nn

CLASSES = 7
TOLERANCE = 1e-4
DROPOUTS = nn.Dropout, torchvision.ops.StochasticDepth


def read_safetensors(path):
    """Reads a safetensors file into {name: array}, from the format's description alone."""
    data = np.memmap(path, dtype=np.uint8, mode="r")
    (length,) = struct.unpack("<Q", data[:8].tobytes())
    header = json.loads(data[8 : 8 + length].tobytes())
    header.pop("__metadata__", None)
    body = data[8 + length :]
    arrays = {}
    for name, entry in header.items():
        begin, end = entry["data_offsets"]
        dtype = {"F32": "<f4", "I64": "<i8"}[entry["dtype"]]
        arrays[name] = np.frombuffer(body[begin:end], dtype=dtype).reshape(entry["shape"])
    return arrays


def with_channels(model, channels):
    """Replaces the first convolution by one for `channels` channels, with the same distribution."""
    if channels == 3:
        return model
    for name, module in model.named_modules():
        if isinstance(module, nn.Conv2d):
            parent = model.get_submodule(name.rpartition(".")[0])
            first = nn.Conv2d(
                channels,
                module.out_channels,
                module.kernel_size,
                module.stride,
                module.padding,
                bias=module.bias is not None,
            )
            with torch.no_grad():
                nn.init.normal_(first.weight, 0, module.weight.std())
            setattr(parent, name.rpartition(".")[2], first)
            return model
    raise AssertionError("the network has no convolution")


class Tcnn(nn.Module):
    """Andrearczyk and Whelan 2016: convolutions, global average pooling, three linear layers."""

    def __init__(self, depth, channels, classes):
        super().__init__()
        self.depth = depth
        self.conv1 = nn.Conv2d(channels, 96, 11, stride=4)
        if depth > 1:
            self.conv2 = nn.Conv2d(96, 256, 5, padding=2, groups=2)
        if depth > 2:
            self.conv3 = nn.Conv2d(256, 384, 3, padding=1)
        self.fc1 = nn.Linear((96, 256, 384)[depth - 1], 4096)
        self.fc2 = nn.Linear(4096, 4096)
        self.fc3 = nn.Linear(4096, classes)
        self.drop = nn.Dropout(0.5)
        biases = {"conv1": 0, "conv2": 1, "conv3": 0, "fc1": 1, "fc2": 1, "fc3": 0}
        for name, layer in self.named_children():
            if name in biases:
                nn.init.normal_(layer.weight, 0, 0.01 if name.startswith("conv") else 0.005)
                nn.init.constant_(layer.bias, biases[name])

    def forward(self, x):
        for i in range(1, self.depth + 1):
            if i > 1:
                pooled = nn.functional.max_pool2d(x, 3, 2)
                x = nn.functional.local_response_norm(pooled, 5, 1e-4, 0.75)
            x = torch.relu(getattr(self, f"conv{i}")(x))
        x = x.mean((2, 3))
        x = self.drop(torch.relu(self.fc1(x)))
        return self.fc3(self.drop(torch.relu(self.fc2(x))))


def initialise(layers):
    """He's initialisation."""
    for layer in layers:
        nn.init.kaiming_normal_(layer.weight)
        nn.init.zeros_(layer.bias)


class Small(nn.Module):
    def __init__(self, channels, classes):
        super().__init__()
        self.conv1 = nn.Conv2d(channels, 32, 3, padding=1)
        self.conv2 = nn.Conv2d(32, 64, 3, padding=1)
        self.conv3 = nn.Conv2d(64, 128, 3, padding=1)
        self.head = nn.Linear(128, classes)
        initialise([self.conv1, self.conv2, self.conv3])

    def forward(self, x):
        x = nn.functional.max_pool2d(torch.relu(self.conv1(x)), 2)
        x = nn.functional.max_pool2d(torch.relu(self.conv2(x)), 2)
        return self.head(torch.relu(self.conv3(x)).mean((2, 3)))


class Mlp(nn.Module):
    def __init__(self, inputs, classes):
        super().__init__()
        self.fc1 = nn.Linear(inputs, 200)
        self.fc2 = nn.Linear(200, 200)
        self.head = nn.Linear(200, classes)

    def forward(self, x):
        return self.head(torch.relu(self.fc2(torch.relu(self.fc1(x.flatten(1))))))


def small_vgg(depth, classes):
    vgg = torchvision.models.vgg
    layers = vgg.cfgs[{11: "A", 16: "D"}[depth]]
    model = vgg.VGG(vgg.make_layers(layers, batch_norm=True), num_classes=classes)
    model.avgpool = nn.AdaptiveAvgPool2d(1)
    head = [nn.Linear(512, 512), nn.ReLU(), nn.Dropout(0.5), nn.Linear(512, classes)]
    model.classifier = nn.Sequential(*head)
    for layer in (model.classifier[0], model.classifier[3]):
        nn.init.normal_(layer.weight, 0, 0.01)
        nn.init.zeros_(layer.bias)
    return model


def small_resnet(classes):
    model = torchvision.models.resnet18(num_classes=classes)
    model.conv1 = nn.Conv2d(3, 64, 3, padding=1, bias=False)
    nn.init.kaiming_normal_(model.conv1.weight, mode="fan_out")
    model.maxpool = nn.Identity()
    return model


def lite_norm(channels):
    return nn.BatchNorm2d(channels, eps=1e-3, momentum=0.01)


class LiteBlock(nn.Module):
    """An inverted residual of EfficientNet-Lite, with timm's names."""

    def __init__(self, channels, out, kernel, stride, expansion):
        super().__init__()
        inner = channels * expansion
        by_map = nn.Conv2d(inner, inner, kernel, stride, kernel // 2, groups=inner, bias=False)
        if expansion == 1:
            self.conv_dw, self.bn1 = by_map, lite_norm(inner)
            self.conv_pw, self.bn2 = nn.Conv2d(inner, out, 1, bias=False), lite_norm(out)
        else:
            self.conv_pw, self.bn1 = nn.Conv2d(channels, inner, 1, bias=False), lite_norm(inner)
            self.conv_dw, self.bn2 = by_map, lite_norm(inner)
            self.conv_pwl, self.bn3 = nn.Conv2d(inner, out, 1, bias=False), lite_norm(out)
        self.adds = stride == 1 and channels == out

    def forward(self, x):
        layers = list(self.children())
        y = x
        for i in range(0, len(layers), 2):
            y = layers[i + 1](layers[i](y))
            y = nn.functional.relu6(y) if i + 2 < len(layers) else y
        return x + y if self.adds else y


class Lite0(nn.Module):
    """EfficientNet-Lite0 from the paper's table."""

    STAGES = ((1, 3, 1, 1, 16), (2, 3, 2, 6, 24), (2, 5, 2, 6, 40), (3, 3, 2, 6, 80),
              (3, 5, 1, 6, 112), (4, 5, 2, 6, 192), (1, 3, 1, 6, 320))

    def __init__(self, channels, classes):
        super().__init__()
        self.conv_stem = nn.Conv2d(channels, 32, 3, 2, 1, bias=False)
        self.bn1 = lite_norm(32)
        stages, maps = [], 32
        for repeats, kernel, stride, expansion, out in self.STAGES:
            blocks = []
            for i in range(repeats):
                blocks.append(LiteBlock(maps, out, kernel, stride if i == 0 else 1, expansion))
                maps = out
            stages.append(nn.Sequential(*blocks))
        self.blocks = nn.Sequential(*stages)
        self.conv_head = nn.Conv2d(maps, 1280, 1, bias=False)
        self.bn2 = lite_norm(1280)
        self.drop = nn.Dropout(0.2)
        self.classifier = nn.Linear(1280, classes)
        for module in self.modules():
            if isinstance(module, nn.Conv2d):
                mode = "fan_in" if module.in_channels == module.groups else "fan_out"
                nn.init.kaiming_normal_(module.weight, mode=mode)

    def forward(self, x):
        x = self.blocks(nn.functional.relu6(self.bn1(self.conv_stem(x))))
        x = nn.functional.relu6(self.bn2(self.conv_head(x)))
        return self.classifier(self.drop(x.mean((2, 3))))


def reference(name, channels, classes, edge):
    """The PyTorch version of a network."""
    if name.startswith("tcnn"):
        return Tcnn(int(name[4:]), channels, classes)
    if name == "small":
        return Small(channels, classes)
    if name == "fast":
        return Fast(channels, classes)
    if name == "efficientnet_lite0":
        return Lite0(channels, classes)
    if name == "mlp":
        return Mlp(channels * edge * edge, classes)
    if name in ("vgg11_small", "vgg16_small"):
        return small_vgg(int(name[3:5]), classes)
    if name == "resnet18_small":
        return small_resnet(classes)
    options = {"num_classes": classes}
    if name.startswith("inception"):
        options.update(aux_logits=name.endswith("_aux"), init_weights=False)
        name = "inception_v3"
    model = getattr(torchvision.models, name)(**options)
    if name == "inception_v3":
        draw_inception(model)
    return with_channels(model, channels)


def draw_inception(model):
    """Does the same as init_weights=True, which takes minutes in scipy."""
    for module in model.modules():
        if isinstance(module, (nn.Conv2d, nn.Linear)):
            nn.init.normal_(module.weight, 0, getattr(module, "stddev", 0.1))


def check_shapes(probe, name):
    ours = json.loads(subprocess.check_output([probe, "network", "shapes", name, "3", "1000"]))
    model = reference(name, 3, 1000, 224)
    theirs = {key: list(value.shape) for key, value in model.state_dict().items()}
    assert ours == theirs, (name, ours.keys() ^ theirs.keys())
    print(f"{name}: names and shapes are the same", flush=True)


def check_draws(name, ours, model):
    """The mean and standard deviation of each tensor agree within six standard errors."""
    for key, value in model.state_dict().items():
        theirs = value.numpy().reshape(-1)[:100_000]
        mine = ours["weights/" + key].reshape(-1)[:100_000]
        if np.ptp(theirs) == 0:
            assert np.array_equal(mine, theirs), (name, key)
        elif theirs.size >= 256:
            error = 6 / math.sqrt(theirs.size)
            deviations = (mine.std(), theirs.std())
            assert abs(deviations[0] / deviations[1] - 1) < error, (name, key, deviations)
            means = (mine.mean(), theirs.mean())
            limit = error * math.sqrt(2) * theirs.std()
            assert abs(means[0] - means[1]) < limit, (name, key, means)


def largest_difference(mine, theirs, floor=0.0):
    """The largest difference, relative to the largest value of `theirs`, but at least `floor`."""
    theirs = theirs.detach().numpy()
    assert mine.shape == theirs.shape and np.isfinite(theirs).all()
    if np.array_equal(mine, theirs):
        return 0.0
    return float(np.abs(mine - theirs).max()) / max(float(np.abs(theirs).max()), floor)


def mean_difference(mine, theirs, floor=0.0):
    """The length of the difference, relative to that of `theirs`, but at least `floor`."""
    theirs = theirs.detach().numpy()
    return float(np.linalg.norm(mine - theirs)) / max(float(np.linalg.norm(theirs)), floor, 1e-30)


def check_run(probe, name, channels, edge, batch, folder, own_loops):
    path = Path(folder) / "run.safetensors"
    command = [probe, "network", "run", name, channels, CLASSES, edge, batch, path]
    command += ["channels-last"] if own_loops else []
    subprocess.run(list(map(str, command)), check=True)
    ours = read_safetensors(path)
    model = reference(name, channels, CLASSES, edge)
    check_draws(name, ours, model)
    weights = {
        key.removeprefix("weights/"): torch.from_numpy(value)
        for key, value in ours.items()
        if key.startswith("weights/")
    }
    model.load_state_dict(weights, strict=True)  # strict: names and shapes must be the same
    pixels = torch.from_numpy(ours["input"])

    worst = {}

    def compare(what, key, theirs, floor=0.0):
        # Other rounding may tip a maximum or a ReLU, whose gradient then goes another way.
        may_tip = own_loops and what == "gradients"
        difference = (mean_difference if may_tip else largest_difference)(ours[key], theirs, floor)
        worst[what] = max(worst.get(what, 0.0), difference)
        assert difference <= (0.03 if may_tip else TOLERANCE), (name, key, difference)

    model.eval()
    with torch.no_grad():
        compare("eval logits", "eval", model(pixels))
    model.train()
    for module in model.modules():
        if isinstance(module, DROPOUTS):
            module.eval()
    labels = torch.arange(batch) % CLASSES
    logits = model(pixels)
    loss = 0
    if name.endswith("_aux"):
        logits, auxiliary = logits
        compare("auxiliary logits", "auxiliary", auxiliary)
        loss = 0.4 * nn.functional.cross_entropy(auxiliary, labels)
    compare("train logits", "train", logits)
    (loss + nn.functional.cross_entropy(logits, labels)).backward()
    # A bias before a batch norm has no effect, so its gradient is only rounding error.
    floor = 1e-3 * max(float(parameter.grad.abs().max()) for parameter in model.parameters())
    for key, parameter in model.named_parameters():
        compare("gradients", "gradients/" + key, parameter.grad, floor)
    drops = any(isinstance(module, DROPOUTS) for module in model.modules())
    assert np.array_equal(ours["dropout"], ours["train"]) != drops, name
    for key, buffer in model.named_buffers():
        compare("statistics", "after/" + key, buffer)
    differences = ", ".join(f"{what} {value:.1e}" for what, value in worst.items())
    print(f"{name} at {channels}x{edge}x{edge}, batch {batch}: {differences}", flush=True)


# Per family: networks to run, as (model, channels, edge, batch), and networks of which only names
# and shapes are compared.
FAMILIES = {
    "small": ([("small", 1, 32, 5), ("small", 3, 21, 4), ("mlp", 1, 28, 5), ("mlp", 3, 9, 4)], []),
    "own-loops": (
        [
            ("fast", 3, 32, 9),
            ("fast", 1, 21, 33),
            ("small", 3, 43, 8),
            ("resnet18_small", 3, 24, 8),
        ],
        [],
    ),
    "tcnn": ([("tcnn1", 1, 67, 3), ("tcnn2", 3, 67, 3), ("tcnn3", 3, 99, 3)], []),
    "alexnet": ([("alexnet", 3, 95, 3)], []),
    "vgg11": ([("vgg11", 3, 64, 2)], []),
    "vgg": ([("vgg11_small", 3, 32, 4), ("vgg16_small", 3, 32, 4)], ["vgg16"]),
    "resnet": (
        [
            ("resnet18", 3, 64, 4),
            ("resnet18", 1, 32, 4),
            ("resnet34", 3, 64, 4),
            ("resnet50", 3, 64, 4),
            ("resnet18_small", 3, 32, 4),
        ],
        [],
    ),
    "resnet152": ([("resnet152", 3, 64, 4)], []),
    "inception": ([("inception_v3", 3, 139, 4), ("inception_v3_aux", 3, 299, 2)], []),
    "efficientnet": ([("efficientnet_lite0", 3, 64, 4)], []),
    "convnext": ([("convnext_tiny", 3, 64, 4)], []),
    "mobilenet": (
        [
            ("mobilenet_v3_small", 3, 64, 4),
            ("mobilenet_v3_large", 3, 64, 4),
            ("mobilenet_v3_small", 1, 64, 4),
        ],
        [],
    ),
}


def check_family(probe, family):
    torch.manual_seed(5)
    runs, shapes = FAMILIES[family]
    with tempfile.TemporaryDirectory() as folder:
        for name, channels, edge, batch in runs:
            check_run(probe, name, channels, edge, batch, folder, family == "own-loops")
    for name in shapes:
        check_shapes(probe, name)


def main():
    warnings.simplefilter("ignore")
    probe, first, *others = sys.argv[1:]
    torch.set_num_threads(1)
    for family in first, *others:
        check_family(probe, family)


main()
