# SPDX-License-Identifier: Apache-2.0
"""The model `fast` and the optimizer `muon` in PyTorch, after docs/reference/models.md."""

import math

import torch
from torch import nn
from torch.nn import functional


class Whitening(nn.Module):
    def __init__(self, channels):
        super().__init__()
        same = torch.eye(4 * channels).view(-1, channels, 2, 2)
        self.register_buffer("weight", torch.cat([same, -same]))
        self.register_buffer("bias", torch.zeros(8 * channels))

    def forward(self, x):
        return functional.conv2d(x, self.weight, self.bias)


def norm_without_scale(maps):
    norm = nn.BatchNorm2d(maps, momentum=0.4)
    del norm.weight
    norm.weight = torch.ones(maps)  # neither a parameter nor a buffer
    return norm


def passing_convolution(maps, out):
    layer = nn.Conv2d(maps, out, 3, padding=1, bias=False)
    nn.init.dirac_(layer.weight.data[:maps])
    return layer


class Block(nn.Module):
    def __init__(self, maps, out):
        super().__init__()
        self.conv1, self.norm1 = passing_convolution(maps, out), norm_without_scale(out)
        self.conv2, self.norm2 = passing_convolution(out, out), norm_without_scale(out)

    def forward(self, x):
        x = functional.gelu(self.norm1(functional.max_pool2d(self.conv1(x), 2)))
        return functional.gelu(self.norm2(self.conv2(x)))


class Fast(nn.Module):
    def __init__(self, channels, classes):
        super().__init__()
        self.whiten = Whitening(channels)
        self.block1 = Block(8 * channels, 64)
        self.block2 = Block(64, 256)
        self.block3 = Block(256, 256)
        self.head = nn.Linear(256, classes)
        nn.init.normal_(self.head.weight, 0, 1 / 256)
        nn.init.zeros_(self.head.bias)

    def forward(self, x):
        x = self.block3(self.block2(self.block1(functional.gelu(self.whiten(x)))))
        return self.head(functional.max_pool2d(x, x.shape[2:]).flatten(1))


def orthogonalised(matrix):
    if matrix.shape[0] > matrix.shape[1]:
        return orthogonalised(matrix.T).T
    x = matrix / matrix.norm()
    for _ in range(3):
        gram = x @ x.T
        x = 3.4445 * x + (-4.7750 * gram + 2.0315 * gram @ gram) @ x
    return x


class Muon(torch.optim.Optimizer):
    """Every matrix counts as one of filters, also that of a head."""

    def __init__(self, parameters, lr, momentum, weight_decay=0, fixed_norms=False):
        super().__init__(parameters, {"lr": lr})
        self.momentum, self.weight_decay, self.fixed_norms = momentum, weight_decay, fixed_norms

    @torch.no_grad()
    def step(self):
        (group,) = self.param_groups
        for weight in group["params"]:
            if weight.grad is None:
                continue
            momentum = self.momentum if weight.dim() > 1 else 0.85
            memory = self.state[weight].setdefault("momentum", torch.zeros_like(weight))
            step = weight.grad.add(memory.mul_(momentum).add_(weight.grad), alpha=momentum)
            if weight.dim() > 1 and self.fixed_norms:
                weight.mul_(math.sqrt(len(weight)) / weight.norm())
            else:
                weight.mul_(math.exp(-group["lr"] * self.weight_decay))
            if weight.dim() > 1:
                rows = step.flatten(1)
                tall = math.sqrt(max(1, rows.shape[0] / rows.shape[1]))
                step = tall * orthogonalised(rows).reshape(weight.shape)
            weight.sub_(step, alpha=group["lr"])
