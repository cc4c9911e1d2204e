# SPDX-License-Identifier: Apache-2.0
"""Computes a job's list of calls. The list is data from a stranger, so it is checked first."""

import math
import reprlib
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from typing import Any

import torch
from torch import Tensor
from torch.utils._python_dispatch import TorchDispatchMode

from .errors import RefusedError
from .operators import OPERATORS
from .web import Json
from .weights import Weights

FORMAT = 1
ANY_EDGE = 0  # names the list of a network of pixels in a prediction
MOST_CALLS = 10_000
MOST_ITEMS = 256  # arguments of a call, or items of one
LARGEST_NUMBER = 1 << 20
LARGEST_TENSOR = 1 << 30  # numbers


@dataclass
class Call:
    operator: Callable[..., Tensor]
    arguments: list[Any]
    result: str
    last_uses: list[str] = field(default_factory=list)  # of earlier results


def _refusal(why: str) -> RefusedError:
    return RefusedError(f"this worker refuses the job's network: {why}")


def _variables_of(arguments: list[Any]) -> list[str]:
    items = [item for one in arguments for item in (one if isinstance(one, list) else [one])]
    if max(len(arguments), len(items)) > MOST_ITEMS:
        raise _refusal(f"a call has more than {MOST_ITEMS} arguments")
    for item in items:
        is_number = isinstance(item, (int, float)) and abs(item) <= LARGEST_NUMBER
        if not (is_number or item is None or isinstance(item, str)):
            raise _refusal(f"the argument {reprlib.repr(item)} is beyond its limits")
    return [item for item in items if isinstance(item, str)]


def parse_calls(listed: object, tensors: Collection[str]) -> list[Call]:
    if not isinstance(listed, list) or not 0 < len(listed) <= MOST_CALLS:
        raise _refusal(f"it must have 1 to {MOST_CALLS} calls")
    known = {"x", "share", *(f"@{name}" for name in tensors)}
    calls: list[Call] = []
    last_user = {}
    for entry in listed:
        name = entry[0] if isinstance(entry, list) and entry else None
        if not isinstance(name, str) or name not in OPERATORS:
            raise _refusal(f"it does not know the operator {reprlib.repr(name)}")
        calls.append(Call(OPERATORS[name], entry[1:], f"%{len(calls)}"))
        for variable in _variables_of(entry[1:]):
            if variable not in known:
                raise _refusal(f"{name} takes {reprlib.repr(variable)}, which does not exist")
            last_user[variable] = calls[-1]
        known.add(calls[-1].result)
    for variable, call in last_user.items():
        if variable.startswith("%"):
            call.last_uses.append(variable)
    return calls


def run_calls(
    calls: list[Call],
    tensors: dict[str, Tensor],
    x: Tensor,
    share: float = 1,
    watch: Callable[[dict[str, Any]], None] | None = None,
) -> Tensor:
    """The result of the last call. `watch` sees all variables that exist after each."""
    values = {"x": x, "share": share, **{f"@{name}": one for name, one in tensors.items()}}

    def value_of(item: object) -> object:
        return values[item] if isinstance(item, str) else item

    for call in calls:
        values[call.result] = call.operator(
            *(
                list(map(value_of, one)) if isinstance(one, list) else value_of(one)
                for one in call.arguments
            )
        )
        if watch:
            watch(values)
        for variable in call.last_uses:
            del values[variable]
    return values[calls[-1].result]


def placed(tensor: Tensor, device: torch.device) -> Tensor:
    """On a processor, convolutions are faster if the channels of a pixel lie together."""
    by_pixel = device.type == "cpu" and tensor.dim() == 4
    order = torch.channels_last if by_pixel else torch.contiguous_format
    return tensor.contiguous(memory_format=order).to(device)


class _SizeLimit(TorchDispatchMode):  # type: ignore[misc]
    """Sees every tensor that torch makes, also those within an operator."""

    def __init__(self, memory: int) -> None:
        super().__init__()
        self.most = min(LARGEST_TENSOR, memory // 4)

    def __torch_dispatch__(
        self,
        function: Callable[..., object],
        _types: object,
        args: tuple[object, ...] = (),
        kwargs: dict[str, object] | None = None,
    ) -> object:
        result = function(*args, **(kwargs or {}))
        for one in result if isinstance(result, (tuple, list)) else [result]:
            if isinstance(one, Tensor) and math.prod(one.shape) > self.most:
                raise _refusal(
                    f"a tensor of the shape {list(one.shape)} exceeds its limit of {self.most:,} "
                    "numbers, which a small --memory lowers"
                )
        return result


class Network:
    """A job's `calls`, with tensors on a device. `memory` is the worker's limit, in bytes."""

    def __init__(self, calls: Json, device: torch.device, memory: int) -> None:
        if calls.get("format") != FORMAT:
            raise _refusal("its format is from another release; install the worker again")
        self.calls, self.device, self._memory = calls, device, memory
        self.tensors: dict[str, Tensor] = {}
        self._lists: dict[int, list[Call]] = {}  # by the edge of the input
        self._checked_pixels: dict[int, int] = {}

    def load(self, weights: Weights) -> None:
        before = {name: tensor.shape for name, tensor in self.tensors.items()}
        self.tensors = {}
        for name in weights.kinds:
            self.tensors[name] = placed(weights.tensor(name), self.device)
        if before != {name: tensor.shape for name, tensor in self.tensors.items()}:
            self._checked_pixels.clear()
            lists = self.calls["lists"].items()
            self._lists = {int(edge): parse_calls(one, self.tensors) for edge, one in lists}

    def __call__(
        self, x: Tensor, share: float = 1, describe: Callable[[Tensor], None] | None = None
    ) -> Tensor:
        """`share` is that of this batch in a usual one. `describe` gets the features of a map."""
        edge = ANY_EDGE if "maps" in self.calls else x.shape[2]
        if edge not in self._lists:
            raise _refusal(f"it has no calls for an input of {edge} px")
        if x.numel() > self._checked_pixels.get(edge, 0):
            self._check(self._lists[edge], x)
            self._checked_pixels[edge] = x.numel()

        def watch(values: dict[str, Any]) -> None:
            newest = next(reversed(values))
            if describe and newest in self.calls["maps"]["described"]:
                describe(values[newest])

        return run_calls(self._lists[edge], self.tensors, placed(x, self.device), share, watch)

    def _check(self, calls: list[Call], x: Tensor) -> None:
        """Runs the calls on shapes without numbers, which takes no memory."""

        def watch(values: dict[str, Any]) -> None:
            tensors = [one for one in values.values() if isinstance(one, Tensor)]
            if not all(one.is_meta for one in tensors):  # later calls on it would take memory
                raise _refusal("a call makes a tensor from numbers alone")
            size = sum(4 * one.numel() for one in tensors)
            if size > self._memory:
                raise _refusal(f"it needs more than {size >> 20} MiB at once; see --memory")

        shapes = {name: torch.empty_like(one, device="meta") for name, one in self.tensors.items()}
        try:
            with torch.no_grad(), _SizeLimit(self._memory):
                result = run_calls(calls, shapes, torch.empty(x.shape, device="meta"), watch=watch)
        except RefusedError:
            raise
        except Exception as error:  # torch has many kinds for wrong arguments
            raise _refusal(f"its calls do not fit together: {str(error)[:200]}") from error
        of_pixels = "maps" in self.calls or "window" in self.calls.get("input", ())
        places = x.shape[2:] if of_pixels else ()
        if result.dim() < 2 or result.shape[2:] != places or len(result) != len(x):
            each = "pixel" if places else "image"
            raise _refusal(f"it does not give a row of numbers for each {each}")
