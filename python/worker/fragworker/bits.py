# SPDX-License-Identifier: Apache-2.0
"""Changes in one or two bits for each weight, in the blocks of docs/reference/rounds.md."""

import numpy as np
import numpy.typing as npt

Floats = npt.NDArray[np.float32]
Blocks = npt.NDArray[np.uint8]  # [blocks, bytes of a block]

BLOCK = 64  # elements
SCALE_BYTES = 2
LEAST_ROUNDED = 1024  # elements of a parameter
LEAST_SCALE = 2.0**-100


def shape_of_blocks(elements: int, bits: int) -> tuple[int, int]:
    return -(-elements // BLOCK), SCALE_BYTES + BLOCK * bits // 8


@np.errstate(all="ignore")  # the aggregator refuses a scale that is not finite
def encode(numbers: Floats, bits: int) -> Blocks:
    missing = -numbers.size % BLOCK
    x = np.pad(numbers.ravel(), (0, missing)).reshape(-1, BLOCK)
    counts = np.full(len(x), BLOCK)
    counts[-1] -= missing
    if bits == 1:
        exact = 2 * np.abs(x).sum(1, dtype=np.float64) / counts
    else:
        exact = np.sqrt(np.square(x, dtype=np.float64).sum(1) / counts)
    whole = np.where(np.isnan(exact), np.inf, exact).astype(np.float32).view(np.uint32)
    upper = (whole + 0x7FFF + (whole >> 16 & 1)) >> 16  # the nearest, or else the even one
    upper[(upper << 16).view(np.float32) < LEAST_SCALE] = 0
    scales = (upper << 16).view(np.float32)[:, None]
    codes = (x >= 0).astype(np.uint8)
    if bits == 2:
        codes += x >= -scales
        codes += x >= scales
    codes[-1, BLOCK - missing :] = 0
    each = 8 // bits
    packed = np.bitwise_or.reduce([codes[:, at::each] << at * bits for at in range(each)])
    return np.hstack([upper.astype("<u2")[:, None].view(np.uint8), packed])


@np.errstate(all="ignore")
def decode(blocks: Blocks, elements: int, bits: int) -> Floats:
    """A flat array."""
    upper = blocks[:, :SCALE_BYTES].copy().view("<u2")
    highest = (1 << bits) - 1
    codes_of_bytes = np.arange(256)[:, None] >> np.arange(0, 8, bits) & highest
    levels = (codes_of_bytes - highest / 2).astype(np.float32)
    values: Floats = levels.take(blocks[:, SCALE_BYTES:], 0).reshape(-1, BLOCK)
    values *= (upper.astype(np.uint32) << 16).view(np.float32)
    return values.ravel()[:elements]
