# SPDX-License-Identifier: Apache-2.0
"""Chooses the device, and lets it pass a test with a known answer before any job relies on it."""

import logging
import math
import platform
import shutil
import sys

import numpy as np
import torch
from torch import Tensor

from .errors import UnfitError
from .machine import REINSTALL
from .network import parse_calls, placed, run_calls
from .rehearsal import rehearse

log = logging.getLogger(__name__)

# A small network with the operators that take the time of real ones.
TEST_SHAPES = {
    "images": (4, 3, 16, 16),
    "filters": (16, 3, 3, 3),
    "shift": (16,),
    "qkv": (48, 16),
    "down": (4, 16),
    "up": (48, 4),
    "head": (4, 16),
}
TEST_CALLS = [
    ["conv2d", "x", "@filters", None, [1, 1], [1, 1], [1, 1], 1],
    ["max_pool2d", "%0", [2, 2], [2, 2], [0, 0]],
    ["learning_batch_norm", "%1", "@scale", "@shift", "@mean", "@var", "@count", 0.1, 1e-5, None],
    ["gelu", "%2"],
    ["flatten.using_ints", "%3", 2],
    ["transpose.int", "%4", 1, 2],
    ["layer_norm", "%5", [16], None, None, 1e-6],
    ["adapted_linear", "%6", "@qkv", None, "@down", "@up"],
    ["attention", "%7", 2],
    ["mean.dim", "%8", [1]],
    ["linear", "%9", "@head", None],
]
# The loss, the sum of the running variances, and the product of two tensors with their gradients.
# tests/worker/network_test.py derives them in 64 bits, without these operators.
KNOWN_ANSWER = (1.6767872, 0.28469432, -0.094154415, -0.54535791)
TOLERANCE = 1e-3


def test_tensors() -> dict[str, Tensor]:
    """Irregular numbers that depend on no random generator."""
    tensors = {}
    for number, (name, shape) in enumerate(TEST_SHAPES.items()):
        places = torch.arange(math.prod(shape), dtype=torch.float64) + 100 * number
        tensors[name] = (0.5 * torch.sin(places * places)).float().reshape(shape)
    return tensors


def answer_on(device: torch.device) -> list[float]:
    tensors = {name: placed(one, device).requires_grad_() for name, one in test_tensors().items()}
    tensors["mean"] = torch.zeros(16, device=device)
    tensors["scale"] = torch.ones(16, device=device)
    tensors["var"] = torch.zeros(16, device=device)
    tensors["count"] = torch.tensor(0, device=device)
    logits = run_calls(parse_calls(TEST_CALLS, tensors), tensors, tensors["images"])
    loss = torch.nn.functional.cross_entropy(logits, torch.arange(4, device=device))
    loss.backward()
    slopes = [(tensors[name].grad * tensors[name].flip(0)).sum() for name in ("filters", "down")]
    return [one.item() for one in (loss, tensors["var"].sum(), *slopes)]


def fault_of(name: str) -> str:
    """Empty if that device gives the known answer, and can do each kind of task."""
    try:
        answer = answer_on(torch.device(name))
        rehearse(torch.device(name))
    except Exception as error:  # each backend of torch has kinds of its own
        packages = f"torch {torch.__version__} with NumPy {np.__version__}"
        return f"{packages} cannot compute there: {str(error).partition('. ')[0]}"
    for number, known in enumerate(KNOWN_ANSWER):
        if not math.isclose(answer[number], known, rel_tol=TOLERANCE):
            return f"in a test it computes {answer[number]:.5g} instead of {known:.5g}"
    return ""


def gpu_of_torch() -> str:
    backends = {"cuda": torch.cuda, "mps": torch.backends.mps, "xpu": getattr(torch, "xpu", None)}
    return next((name for name, one in backends.items() if one and one.is_available()), "")


def _gpu_of_machine() -> str:
    if sys.platform == "darwin" and "ARM64" in platform.version():
        return "Apple"
    makers = {"nvidia-smi": "NVIDIA", "rocm-smi": "AMD", "amd-smi": "AMD"}
    return next((maker for tool, maker in makers.items() if shutil.which(tool)), "")


def choose_device(wanted: str, threads: int) -> tuple[torch.device, str]:
    """Returns a device that has passed the test, and its description."""
    if threads:
        torch.set_num_threads(threads)
    torch.backends.cudnn.allow_tf32 = False  # this worker promises 32 bits
    name, remark = wanted, ""
    if wanted == "auto":
        name = gpu_of_torch() or "cpu"
        if name != "cpu" and (fault := fault_of(name)):
            log.info("the GPU is not used, because %s; the processor computes instead", fault)
            name, remark = "cpu", "; its GPU fails"
        elif name == "cpu" and (maker := _gpu_of_machine()):
            log.info(
                "this machine has an %s GPU, but its torch %s cannot use it, so the processor "
                "computes instead; https://pytorch.org/get-started/ says which torch to install",
                maker,
                torch.__version__,
            )
            remark = "; its torch lacks its GPU"
    if fault := fault_of(name):
        remedy = REINSTALL if name == "cpu" else "leave out --device"
        raise UnfitError(f"the device {name} cannot take part, because {fault}; {remedy}")
    device, threads = torch.device(name), torch.get_num_threads()
    if device.type == "cpu":
        name += f", {threads} thread{'s' if threads > 1 else ''}"
    elif device.type in ("cuda", "xpu"):
        name += f" ({getattr(torch, device.type).get_device_name(device)})"
    return device, f"{name}, torch {torch.__version__}{remark}"
