# SPDX-License-Identifier: Apache-2.0
"""The model `unet` and its loss, as one would write them in PyTorch. Our weights fit it."""

import numpy as np
import torch
from torch import nn
from torch.nn import functional

UNLABELLED = 255
MAPS_DOWN, MAPS_UP = (64, 64, 128, 256), (32, 32, 64, 64)


def normed(inputs, outputs, kernel, stride=1):
    convolution = nn.Conv2d(inputs, outputs, kernel, stride, kernel // 2, bias=False)
    return convolution, nn.BatchNorm2d(outputs)


def rectified(inputs, outputs, kernel):
    return nn.Sequential(*normed(inputs, outputs, kernel), nn.ReLU(inplace=True))


class Block(nn.Module):
    def __init__(self, inputs, width, stride=1):
        super().__init__()
        self.conv1, self.bn1 = normed(inputs, width, 3, stride)
        self.conv2, self.bn2 = normed(width, width, 3)
        self.downsample = nn.Sequential(*normed(inputs, width, 1, stride) if stride > 1 else ())

    def forward(self, x):
        y = self.bn2(self.conv2(self.bn1(self.conv1(x)).relu_()))
        return y.add_(self.downsample(x)).relu_()


class Unet(nn.Module):
    def __init__(self, channels, classes):
        super().__init__()
        self.conv1, self.bn1 = normed(channels, 64, 7, 2)
        self.layer1 = nn.Sequential(Block(64, 64), Block(64, 64))
        self.layer2 = nn.Sequential(Block(64, 128, 2), Block(128, 128))
        self.layer3 = nn.Sequential(Block(128, 256, 2), Block(256, 256))
        across = {f"across{i}": rectified(MAPS_DOWN[i], MAPS_UP[i], 1) for i in range(4)}
        up = {f"up{i}": rectified(MAPS_UP[i + 1] + MAPS_UP[i], MAPS_UP[i], 3) for i in range(3)}
        logits = nn.Conv2d(MAPS_UP[0], 4 * classes, 1)
        self.decoder = nn.ModuleDict({**across, **up, "logits": logits})

    def stages(self, x):
        down = [self.bn1(self.conv1(x)).relu_()]
        down.append(self.layer1(functional.max_pool2d(down[0], 3, 2, 1)))
        down.append(self.layer2(down[1]))
        return [*down, self.layer3(down[2])]

    def decoded(self, down):
        y = self.decoder["across3"](down[3])
        for i in (2, 1, 0):
            large = functional.interpolate(y, scale_factor=2, mode="bilinear")
            y = self.decoder[f"up{i}"](torch.cat([large, self.decoder[f"across{i}"](down[i])], 1))
        return functional.pixel_shuffle(self.decoder["logits"](y), 2)

    def forward(self, x):
        return self.decoded(self.stages(x))


def loss_of(logits, labels):
    logits = logits.contiguous()
    truth = (labels[:, None] == torch.arange(logits.shape[1])[:, None, None]).float()
    said = logits.softmax(1) * truth.sum(1, keepdim=True)
    dice = (2 * (said * truth).sum((0, 2, 3)) + 1) / ((said + truth).sum((0, 2, 3)) + 1)
    return functional.cross_entropy(logits, labels, ignore_index=UNLABELLED) + 1 - dice.mean()


def probabilities_by(tensors, card):
    """Returns a function from an image, after any shrinking, to [classes, rows, columns]."""
    network = Unet(card["channels"], len(card["classes"])).eval()
    network.load_state_dict({name: torch.as_tensor(tensors[name]) for name in network.state_dict()})

    @torch.no_grad()
    def probabilities(image):
        rows, columns = image.shape[:2]
        beyond = (0, -rows % 16), (0, -columns % 16), (0, 0)
        whole = np.pad(np.atleast_3d(image), beyond, "symmetric")
        x = torch.from_numpy(np.float32((whole - np.array(card["mean"])) / card["std"]))
        return network(x.permute(2, 0, 1)[None]).softmax(1)[0, :, :rows, :columns].numpy()

    return probabilities
