# SPDX-License-Identifier: Apache-2.0
"""A vision transformer whose products round their factors to 10 bits, as a GPU with TF32 does."""

import numpy as np
from scipy.special import erf, softmax


def rounded(numbers: np.ndarray) -> np.ndarray:
    bits = np.ascontiguousarray(numbers, np.float32).view(np.uint32)
    return ((bits + np.uint32(0x1000)) & np.uint32(0xFFFFE000)).view(np.float32)


def product(a: np.ndarray, b: np.ndarray) -> np.ndarray:
    return rounded(a) @ rounded(b)


def features(images: np.ndarray, card: dict, tensors: dict[str, np.ndarray]) -> np.ndarray:
    """The class token and the mean patch. The images have the card's size, with channels last."""
    shape, count = card["transformer"], len(images)
    patch, width, heads = shape["patch"], shape["width"], shape["heads"]

    def linear(x, name):
        weight = tensors[f"{name}.weight"].reshape(-1, x.shape[-1])
        rows = product(x.reshape(-1, x.shape[-1]), weight.T) + tensors[f"{name}.bias"]
        return rows.reshape(*x.shape[:-1], -1)

    def norm(x, name):
        x = (x - x.mean(-1, keepdims=True)) / np.sqrt(x.var(-1, keepdims=True) + shape["epsilon"])
        return x * tensors[f"{name}.weight"] + tensors[f"{name}.bias"]

    edge = card["input"] // patch
    x = ((images - card["mean"]) / card["std"]).reshape(count, edge, patch, edge, patch, -1)
    x = linear(x.transpose(0, 1, 3, 5, 2, 4).reshape(count, edge * edge, -1), "patch_embed.proj")
    x += tensors["pos_embed"].reshape(-1, width)
    x = np.concatenate([np.tile(tensors["cls_token"], (count, 1, 1)), x], 1)
    for block in (f"blocks.{i}" for i in range(shape["depth"])):
        parts = linear(norm(x, f"{block}.norm1"), f"{block}.attn.qkv")
        parts = parts.reshape(count, -1, 3, heads, width // heads)
        query, key, value = parts.transpose(2, 0, 3, 1, 4)
        shares = softmax(product(query, key.swapaxes(2, 3)) / (width // heads) ** 0.5, -1)
        mixed = product(shares, value).swapaxes(1, 2).reshape(x.shape)
        x += tensors[f"{block}.ls1.gamma"] * linear(mixed, f"{block}.attn.proj")
        hidden = linear(norm(x, f"{block}.norm2"), f"{block}.mlp.fc1")
        hidden *= (1 + erf(hidden / 2**0.5)) / 2
        x += tensors[f"{block}.ls2.gamma"] * linear(hidden, f"{block}.mlp.fc2")
    x = norm(x, "norm")
    return np.concatenate([x[:, 0], x[:, 1:].mean(1)], 1)
