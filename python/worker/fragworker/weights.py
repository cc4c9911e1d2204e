# SPDX-License-Identifier: Apache-2.0
"""Files of weights and results: safetensors, with the kinds of docs/reference/rounds.md.

The package safetensors cannot read a file's metadata from memory, and weights stay off the disk.
"""

import json
from collections.abc import Iterator

import numpy as np
import torch
import xxhash

from . import bits
from .errors import BadInputError
from .web import Json

TYPES = {"F32": "<f4", "I64": "<i8", "U8": "|u1"}
LENGTH_BYTES = 8


class Layout:
    """The header of a file. Its tensors are in the order of their offsets."""

    def __init__(self, file: bytearray) -> None:
        self.kinds: dict[str, str] = {}
        self.spans: dict[str, tuple[int, int]] = {}  # their first byte, and the one after the last
        self.arrays = {}  # views of the file
        try:
            start = end_of_header(file)
            header = json.loads(file[LENGTH_BYTES:start])
            metadata = header.pop("__metadata__", {})
            stated = json.loads(metadata.get("frag", "{}")).get("kinds", {})
            public = json.loads(metadata.get("frag.public", "{}"))
            self.public = {name: str(public[name]) for name in header if name in public}
            for name, entry in sorted(header.items(), key=lambda one: one[1]["data_offsets"]):
                first, end = (start + offset for offset in entry["data_offsets"])
                numbers = np.frombuffer(memoryview(file)[first:end], TYPES[entry["dtype"]])
                self.spans[name], self.arrays[name] = (first, end), numbers.reshape(entry["shape"])
                usual = "parameter" if entry["dtype"] == "F32" else "counter"
                self.kinds[name] = stated.get(name, usual)
            if start + sum(array.nbytes for array in self.arrays.values()) != len(file):
                raise ValueError("its tensors overlap, or leave gaps")
        except (ValueError, LookupError, TypeError, AttributeError, RecursionError) as error:
            raise BadInputError(f"the job's weights are malformed: {error}") from error

    def changing(self) -> Iterator[str]:
        return (name for name, kind in self.kinds.items() if kind != "fixed")

    def is_rounded(self, name: str) -> bool:
        """Whether the changes of that tensor can travel in bits."""
        return self.kinds[name] == "parameter" and self.arrays[name].size >= bits.LEAST_ROUNDED


def end_of_header(file: bytearray) -> int:
    return LENGTH_BYTES + int.from_bytes(file[:LENGTH_BYTES], "little")


class Weights(Layout):
    """A version of a job's weights."""

    def __init__(self, file: bytearray) -> None:
        super().__init__(file)
        self.file, self.digest = file, xxhash.xxh3_128_hexdigest(file)
        fixed = (self.spans[name][0] for name, kind in self.kinds.items() if kind == "fixed")
        self.changing_bytes = min(fixed, default=len(file))  # all versions repeat the others

    def tensor(self, name: str) -> torch.Tensor:
        """A copy, on the processor."""
        return torch.from_numpy(self.arrays[name].copy())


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
