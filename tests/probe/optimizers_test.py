# SPDX-License-Identifier: Apache-2.0
"""Compares the optimizers with PyTorch's, step by step. optimizer.cc defines the gradients.

    optimizers_test.py PROBE      PROBE is the built program probe
"""
import math
import os
import subprocess
import sys

os.environ["OMP_WAIT_POLICY"] = "passive"
sys.dont_write_bytecode = True

import torch
from fast_network import Muon

PROBE = sys.argv[1]
STEPS = 5


def ours(cases):
    """For each case, the parameters after each step."""
    command = [PROBE, "optimizer", *(word for case in cases for word in (*case, STEPS))]
    printed = subprocess.check_output(list(map(str, command)), text=True)
    numbers = torch.tensor([float(line) for line in printed.split()])
    return dict(zip(cases, numbers.view(len(cases), STEPS, 8)))


def theirs(kind, rate, momentum, decay, steps):
    w = torch.nn.Parameter((torch.arange(1, 7).float() * 0.1).view(2, 3))
    b = torch.nn.Parameter(torch.tensor([1.0, -1.0]))
    make, options = {
        "sgd": (torch.optim.SGD, {"momentum": momentum}),
        "nesterov": (torch.optim.SGD, {"momentum": momentum, "nesterov": True}),
        "adam": (torch.optim.Adam, {}),
        "adamw": (torch.optim.AdamW, {}),
        "adagrad": (torch.optim.Adagrad, {}),
        "muon": (Muon, {"momentum": momentum}),
    }[kind]
    optimiser = make([w, b], lr=rate, weight_decay=decay, **options)
    for step in range(1, steps + 1):
        w.grad = torch.tensor([math.sin(step + i) for i in range(6)]).view(2, 3)
        b.grad = None if step == 2 else torch.tensor([math.cos(step + i) for i in range(2)])
        optimiser.step()
    return torch.cat([w.detach().flatten(), b.detach()])


def main():
    cases = [  # kind, rate, momentum, weight decay
        ("sgd", 0.1, 0, 0),
        ("sgd", 0.1, 0.9, 0.01),
        ("nesterov", 0.1, 0.9, 0.01),
        ("adam", 0.01, 0, 0),
        ("adam", 0.01, 0, 0.1),
        ("adamw", 0.01, 0, 0.1),
        ("adagrad", 0.1, 0, 0),
        ("adagrad", 0.1, 0, 0.01),
        ("muon", 0.1, 0, 0),
        ("muon", 0.1, 0.6, 0.1),
    ]
    found = ours(cases)
    for case, mine in found.items():
        for steps in range(1, STEPS + 1):
            torch.testing.assert_close(
                mine[steps - 1],
                theirs(*case, steps),
                rtol=1e-6,
                atol=1e-5 if case[0] == "muon" else 1e-7,  # its steps magnify rounding
                msg=lambda message: f"{case}, step {steps}: {message}",
            )
    # Calculated by hand. w[0] is 0.1 and its first gradient sin 1. SGD with weight decay 0.01:
    first = found["sgd", 0.1, 0.9, 0.01][0, 0].item()
    assert abs(first - (0.1 - 0.1 * (math.sin(1) + 0.01 * 0.1))) < 1e-7
    # The first step of Adam has the length of the rate.
    first = found["adam", 0.01, 0, 0][0, 0].item()
    assert abs(first - (0.1 - 0.01)) < 1e-7


main()
