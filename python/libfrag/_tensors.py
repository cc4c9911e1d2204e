# SPDX-License-Identifier: Apache-2.0
"""A PyTorch state_dict as the tensors of a job, which are float32 or int64."""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Mapping
from typing import Any

from numpy.typing import NDArray

from .errors import Error

Weights = dict[str, Any]  # of torch.Tensor; the package does not need torch until it gets one
Tensors = list[tuple[str, NDArray[Any], bool]]  # name, numbers, whether it is a buffer

_STATISTICS = ("running_mean", "running_var")


def tensors_of(model: Any) -> Tensors:
    """`model` is a torch.nn.Module or its state_dict."""
    if isinstance(model, Mapping):
        state = model
        buffers = {name for name in state if str(name).rpartition(".")[2] in _STATISTICS}
    elif hasattr(model, "named_buffers"):
        state = model.state_dict()
        buffers = _buffers_of(model)
    else:
        raise Error(f"expected a model or its state_dict, not {type(model).__name__}", "usage")
    if not state:
        raise Error("the state_dict has no tensors", "usage")
    return [(name, _array(name, tensor), name in buffers) for name, tensor in state.items()]


def weights_of(tensors: Tensors) -> Weights:
    import torch

    return OrderedDict((name, torch.from_numpy(numbers)) for name, numbers, _ in tensors)


def _buffers_of(model: Any) -> set[str]:
    import torch

    state = model.state_dict(keep_vars=True)
    return {name for name, tensor in state.items() if not isinstance(tensor, torch.nn.Parameter)}


def _array(name: str, tensor: Any) -> NDArray[Any]:
    import torch

    if not isinstance(tensor, torch.Tensor) or not isinstance(name, str):
        message = f"{name!r} in the state_dict is {type(tensor).__name__}, not a named tensor"
        raise Error(f"{message}; leave it out", "bad_input")
    if tensor.is_complex() or tensor.is_quantized or tensor.is_sparse or tensor.is_meta:
        raise Error(f"tensor {name!r} is not a dense one of real numbers", "bad_input")
    kind = torch.float32 if tensor.is_floating_point() else torch.int64
    numbers: NDArray[Any] = tensor.detach().to("cpu", kind).contiguous().numpy()
    return numbers
