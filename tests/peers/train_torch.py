# SPDX-License-Identifier: Apache-2.0
"""train_torch.py fast|unet|tuning STEPS: trains on one thread of eager PyTorch.

The batches are random and lie in memory, so nothing is read, rendered or augmented.
"""

import sys
from pathlib import Path

import torch
from torch.nn import functional
from tune_torch import tuning_step
from unet_torch import Unet, loss_of

sys.path.append(str(Path(__file__).resolve().parents[1] / "probe"))
from fast_network import Fast, Muon


def step_of(network, optimizer, images, labels, loss):
    network.to(memory_format=torch.channels_last)
    images = images.contiguous(memory_format=torch.channels_last)

    def step():
        optimizer.zero_grad()
        loss(network(images), labels).backward()
        optimizer.step()

    return step


def fast_step():
    network = Fast(3, 2)
    optimizer = Muon(network.parameters(), 0.24, 0.6, fixed_norms=True)
    images, labels = torch.randn(250, 3, 32, 32), torch.arange(250) % 2
    return step_of(network, optimizer, images, labels, functional.cross_entropy)


def unet_step():
    network = Unet(1, 3)
    optimizer = torch.optim.AdamW(network.parameters(), fused=True)
    images, labels = torch.randn(6, 1, 160, 160), torch.randint(3, (6, 160, 160))
    return step_of(network, optimizer, images, labels, loss_of)


if __name__ == "__main__":
    torch.set_num_threads(1)
    train = {"fast": fast_step, "unet": unet_step, "tuning": tuning_step}[sys.argv[1]]()
    for _ in range(int(sys.argv[2])):
        train()
