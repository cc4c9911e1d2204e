# SPDX-License-Identifier: Apache-2.0
"""Gets the weights of each task with few bytes: as steps, or without what is here already."""

import contextlib
import logging
import math

import numpy as np
import xxhash

from . import bits, public_tensors
from .errors import BadInputError, GoneError, RefusedError
from .transfers import LEAST_SPAN, Span, Transfers
from .web import Json
from .weights import Layout, Weights, end_of_header

log = logging.getLogger(__name__)

LARGEST_FILE = 4 << 30


class Versions:
    """Holds the version that it has fetched last."""

    def __init__(self, memory: int) -> None:
        self._memory = memory
        self._held: Weights | None = None
        self._lease: Json = {}  # of that version

    def fetch(self, lease: Json, source: Transfers) -> Weights:
        weights = self._held
        if not weights or weights.digest != lease["weights_digest"]:
            weights = self._by_steps(lease, source) or self._whole(lease, source)
        self._held, self._lease = weights, lease
        return weights

    def _by_steps(self, lease: Json, source: Transfers) -> Weights | None:
        if not self._held or self._lease["job"] != lease["job"]:
            return None
        count = lease["weights"] - self._lease["weights"]
        size = count * lease.get("step_bytes", 0)
        if not 0 < size < self._held.changing_bytes or "bits" not in lease["compression"]:
            return None
        steps, file = bytearray(size), bytearray(self._held.file)
        with contextlib.suppress(GoneError):
            source.read_weights(steps, [(0, size)], self._lease["weights"])
            with contextlib.suppress(ValueError):  # they are too short
                _take_steps(Layout(file), steps, count, lease["compression"]["bits"])
            if (weights := Weights(file)).digest == lease["weights_digest"]:
                return weights
            log.info("the steps do not lead to the task's weights, so these are fetched whole")
        return None

    def _whole(self, lease: Json, source: Transfers) -> Weights:
        size = source.size_of_weights()
        if size > min(LARGEST_FILE, self._memory // 2):
            raise RefusedError(f"the job's weights have {size >> 20} MiB, too much for --memory")
        file, begun, guessed, new = bytearray(size), 0, [], {}
        view = memoryview(file)
        fixed = memoryview(self._held.file)[self._held.changing_bytes :] if self._held else b""
        if 0 < len(fixed) < size:  # another job may have the same encoder
            view[-len(fixed) :] = fixed
            guessed.append((size - len(fixed), size))
        if self._lease.get("job") != lease["job"]:
            while begun < (end := min(size, max(LEAST_SPAN, end_of_header(file)))):
                source.read_weights(file, [(begun, end)])
                begun = end
            layout = Layout(file)
            for name, digest in layout.public.items():
                if lease["round"] == 1 or layout.kinds[name] == "fixed":
                    content = view[slice(*layout.spans[name])]
                    if public_tensors.read(digest, content):
                        guessed.append(layout.spans[name])
                    else:
                        new[digest] = content
        missing = _gaps([(0, begun), *guessed], size)
        source.read_weights(file, missing)
        if guessed and xxhash.xxh3_128_hexdigest(file) != lease["weights_digest"]:
            source.read_weights(file, _gaps([(0, begun), *missing], size))
        weights = Weights(file)
        if weights.digest != lease["weights_digest"]:
            raise BadInputError(
                "the weights that arrived do not have the digest that the task names"
            )
        public_tensors.keep(new)
        return weights


def _gaps(spans: list[Span], size: int) -> list[Span]:
    """What the spans leave of a file. Gaps that lie close together become one request."""
    gaps: list[Span] = []
    reached = 0
    for first, end in [*sorted(spans), (size, size)]:
        if first > reached:
            is_close = gaps and reached - gaps[-1][1] < LEAST_SPAN
            gaps.append((gaps.pop()[0] if is_close else reached, first))
        reached = max(reached, end)
    return gaps


def _take_steps(layout: Layout, steps: bytearray, count: int, width: int) -> None:
    """Changes the file of the layout. `width` is the number of bits."""
    rest = np.frombuffer(steps, np.uint8)
    for _ in range(count):
        for name in layout.changing():
            numbers = layout.arrays[name].reshape(-1)
            if layout.is_rounded(name):
                shape = bits.shape_of_blocks(numbers.size, width)
                blocks, rest = np.split(rest, [math.prod(shape)])
                numbers -= bits.decode(blocks.reshape(shape), numbers.size, width)
            else:
                numbers.view(np.uint8)[:], rest = np.split(rest, [numbers.nbytes])
