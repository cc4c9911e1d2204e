# SPDX-License-Identifier: Apache-2.0
"""The step with which `auto` tunes DINOv2-S, as one would write it in PyTorch."""

import time

import torch
from torch import nn
from torch.nn import functional

WIDTH, HEADS, PATCH, INPUT, BLOCKS, FROZEN = 384, 6, 14, 98, 12, 3
BATCH, RANK, STEPS = 16, 8, 5


class Linear(nn.Linear):
    """With an adapter, as the library PEFT computes it."""

    def __init__(self, inputs, outputs, adapted):
        super().__init__(inputs, outputs)
        self.adapted = adapted
        self.adapter_down = nn.Linear(inputs, RANK, bias=False)
        self.adapter_up = nn.Linear(RANK, outputs, bias=False)

    def forward(self, x):
        y = super().forward(x)
        return y + self.adapter_up(self.adapter_down(x)) if self.adapted else y


class Block(nn.Module):
    def __init__(self, adapted):
        super().__init__()
        self.norm1, self.norm2 = nn.LayerNorm(WIDTH), nn.LayerNorm(WIDTH)
        self.qkv, self.proj = Linear(WIDTH, 3 * WIDTH, adapted), Linear(WIDTH, WIDTH, adapted)
        self.fc1, self.fc2 = Linear(WIDTH, 4 * WIDTH, adapted), Linear(4 * WIDTH, WIDTH, adapted)
        self.scales = nn.Parameter(torch.full((2, WIDTH), 0.1))

    def forward(self, x):
        parts = self.qkv(self.norm1(x)).view(BATCH, -1, 3, HEADS, WIDTH // HEADS)
        mixed = functional.scaled_dot_product_attention(*parts.permute(2, 0, 3, 1, 4))
        x = x + self.scales[0] * self.proj(mixed.transpose(1, 2).flatten(2))
        return x + self.scales[1] * self.fc2(functional.gelu(self.fc1(self.norm2(x))))


class Transformer(nn.Module):
    def __init__(self):
        super().__init__()
        self.patches = nn.Conv2d(3, WIDTH, PATCH, PATCH)
        self.tokens = nn.Parameter(torch.randn(1, 1 + (INPUT // PATCH) ** 2, WIDTH))
        self.blocks = nn.Sequential(*(Block(i >= FROZEN) for i in range(BLOCKS)))
        self.norm, self.head = nn.LayerNorm(WIDTH), nn.Linear(2 * WIDTH, 2)

    def forward(self, images):
        patches = functional.pad(self.patches(images).flatten(2).transpose(1, 2), (0, 0, 1, 0))
        x = self.norm(self.blocks(patches + self.tokens))
        return self.head(torch.cat([x[:, 0], x[:, 1:].mean(1)], 1))


def tuning_step():
    network = Transformer()
    for name, parameter in network.named_parameters():
        parameter.requires_grad_("adapter" in name or "head" in name)
    learned = [parameter for parameter in network.parameters() if parameter.requires_grad]
    optimizer = torch.optim.AdamW(learned, 5e-4, fused=True)
    images, labels = torch.randn(BATCH, 3, INPUT, INPUT), torch.arange(BATCH) % 2

    def step():
        optimizer.zero_grad()
        functional.cross_entropy(network(images), labels).backward()
        nn.utils.clip_grad_norm_(learned, 1)
        optimizer.step()

    return step


def pytorch():
    """Returns a function that gives fragments per second."""
    step = tuning_step()

    def rate():
        step()
        begin = time.perf_counter()
        for _ in range(STEPS):
            step()
        return BATCH * STEPS / (time.perf_counter() - begin)

    return rate
