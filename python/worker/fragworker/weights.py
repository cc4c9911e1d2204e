# SPDX-License-Identifier: Apache-2.0
"""Files of weights and results: safetensors, with the kinds of docs/reference/rounds.md.

The package safetensors cannot read a file's metadata from memory, and weights stay off the disk.
"""

import json
from collections.abc import Callable

import numpy as np
import torch
import xxhash

from .errors import BadInputError, RefusedError
from .web import Json

TYPES = {"F32": "<f4", "I64": "<i8", "U8": "|u1"}
LARGEST_FILE = 4 << 30
LENGTH_BYTES = 8


class Weights:
    """A version of a job's weights."""

    def __init__(self, file: bytearray) -> None:
        self.file, self.digest = file, xxhash.xxh3_128_hexdigest(file)
        self.kinds: dict[str, str] = {}
        self.changing_bytes = len(file)  # those before the tensors that all versions repeat
        self._arrays = {}
        try:
            start = LENGTH_BYTES + int.from_bytes(file[:LENGTH_BYTES], "little")
            header = json.loads(file[LENGTH_BYTES:start])
            stated = json.loads(header.pop("__metadata__", {}).get("frag", "{}")).get("kinds", {})
            for name, entry in header.items():
                first, end = (start + offset for offset in entry["data_offsets"])
                numbers = np.frombuffer(memoryview(file)[first:end], TYPES[entry["dtype"]])
                self._arrays[name] = numbers.reshape(entry["shape"])
                usual = "parameter" if entry["dtype"] == "F32" else "counter"
                self.kinds[name] = stated.get(name, usual)
                if self.kinds[name] == "fixed":
                    self.changing_bytes = min(self.changing_bytes, first)
            if start + sum(array.nbytes for array in self._arrays.values()) != len(file):
                raise ValueError("its tensors overlap, or leave gaps")
        except (ValueError, LookupError, TypeError, AttributeError, RecursionError) as error:
            raise BadInputError(f"the job's weights are malformed: {error}") from error

    def tensor(self, name: str) -> torch.Tensor:
        """A copy, on the processor."""
        return torch.from_numpy(self._arrays[name].copy())


def fetch_weights(
    read: Callable[[int, memoryview], int], digest: str, earlier: Weights | None, memory: int
) -> Weights:
    """`read` is as Aggregator.read_weights(). What `earlier` has already is not fetched again."""
    if earlier and earlier.digest == digest:
        return earlier
    size = read(0, memoryview(bytearray(1)))
    if size > min(LARGEST_FILE, memory // 2):
        raise RefusedError(f"the job's weights have {size >> 20} MiB, too much for --memory")
    file = bytearray(size)
    fixed = memoryview(earlier.file)[earlier.changing_bytes :] if earlier else memoryview(b"")
    split = size - len(fixed) if len(fixed) < size else size
    read(0, memoryview(file)[:split])
    if split < size:
        memoryview(file)[split:] = fixed
        if xxhash.xxh3_128_hexdigest(file) != digest:  # they are another job's
            read(split, memoryview(file)[split:])
    weights = Weights(file)
    if weights.digest != digest:
        raise BadInputError("the weights that arrived do not have the digest that the task names")
    return weights


def write_result(
    tensors: dict[str, torch.Tensor], kinds: dict[str, str], report: Json, card: Json | None = None
) -> bytes:
    ours = {"kinds": {name: kinds[name] for name in tensors}, "card": card, "report": report}
    header: Json = {"__metadata__": {"frag": json.dumps(ours, separators=(",", ":"))}}
    type_names = {dtype: name for name, dtype in TYPES.items()}
    chunks, offset = [], 0
    for name in sorted(tensors, key=lambda name: -tensors[name].element_size()):
        array = tensors[name].numpy()
        chunks.append(array.tobytes())
        place = [offset, offset := offset + array.nbytes]
        header[name] = {
            "dtype": type_names[array.dtype.str],
            "shape": array.shape,
            "data_offsets": place,
        }
    text = json.dumps(header, separators=(",", ":")).encode()
    text += b" " * (-len(text) % LENGTH_BYTES)
    return b"".join([len(text).to_bytes(LENGTH_BYTES, "little"), text, *chunks])
