# SPDX-License-Identifier: Apache-2.0
"""A job's optimizer. All but Muon are torch's own, which fragtrain's follow."""

import math

import torch
from torch import Tensor

from .web import Json

NAMES = ("sgd", "nesterov", "adam", "adamw", "adagrad", "muon")

NEWTON_STEPS = 3
NEWTON_A, NEWTON_B, NEWTON_C = 3.4445, -4.7750, 2.0315
VECTOR_MOMENTUM = 0.85
LEAST_NORM = 1e-12


def orthogonalised(matrix: Tensor) -> Tensor:
    """By Newton-Schulz steps on its Gram matrix, which is the smaller one."""
    if matrix.shape[0] > matrix.shape[1]:
        return orthogonalised(matrix.t()).t() * math.sqrt(matrix.shape[0] / matrix.shape[1])
    gram = matrix @ matrix.t()
    norm = gram.diagonal().sum().sqrt() + LEAST_NORM
    gram /= norm * norm
    factors = []
    for step in range(1, NEWTON_STEPS + 1):
        factor = torch.addmm(gram, gram, gram, beta=NEWTON_B, alpha=NEWTON_C)
        factor.diagonal().add_(NEWTON_A)
        factors.append(factor)
        if step < NEWTON_STEPS:
            gram = factor @ gram @ factor
    return (torch.linalg.multi_dot(factors[::-1]) / norm) @ matrix


class Muon(torch.optim.Optimizer):  # type: ignore[misc]
    """Jordan et al. 2024, as in trainer/nn/training/optimiser.cc."""

    def __init__(self, groups: list[Json], local: Json, rates: Json) -> None:
        super().__init__(groups, {})
        self.local, self.rates = local, rates

    def step(self) -> None:
        for group in self.param_groups:
            for parameter in group["params"]:
                if parameter.grad is not None:
                    self._move(parameter, group)

    def _move(self, parameter: Tensor, group: Json) -> None:
        weight, rate, share = parameter.detach(), group["lr"], group["share_of_batch"]
        is_matrix = weight.dim() > 1 and 1 < len(weight) < weight.numel() and not group["is_head"]
        momentum = self.local["momentum"] if is_matrix else VECTOR_MOMENTUM
        state = self.state[parameter]
        if not state:
            state["momentum"] = torch.zeros_like(weight)
        direction = parameter.grad.mul_(share)
        direction.add_(state["momentum"].mul_(momentum).add_(direction), alpha=momentum)
        if not (is_matrix and self.rates["fixed_norms"]):
            weight.mul_(math.exp(-rate * self.local["weight_decay"] * self.rates["decay"] * share))
        elif not self.local.get("keep_statistics"):
            weight.mul_(math.sqrt(len(weight)) / (weight.square().sum().sqrt() + LEAST_NORM))
        if is_matrix:
            weight.sub_(orthogonalised(direction.flatten(1)).reshape(weight.shape), alpha=rate)
        else:
            weight.sub_(
                direction, alpha=rate * self.rates["head" if group["is_head"] else "vectors"]
            )


def make_optimiser(tensors: dict[str, Tensor], calls: Json, local: Json) -> torch.optim.Optimizer:
    """For the tensors that have a rate. A group's "share_of_rate" is that rate."""
    groups: dict[tuple[float, bool], Json] = {}
    for name, share in calls["rates"].items():
        is_head = name in calls["head"]
        new = {"params": [], "share_of_rate": share, "is_head": is_head}
        groups.setdefault((share, is_head), new)["params"].append(tensors[name].requires_grad_())
    kind, listed = local["optimizer"], list(groups.values())
    if kind == "muon":
        return Muon(listed, local, calls["muon"])
    settings = {"lr": local["learning_rate"], "weight_decay": local["weight_decay"]}
    if kind in ("sgd", "nesterov"):
        looks_ahead = kind == "nesterov" and local["momentum"] > 0
        return torch.optim.SGD(listed, momentum=local["momentum"], nesterov=looks_ahead, **settings)
    others = {"adam": torch.optim.Adam, "adamw": torch.optim.AdamW, "adagrad": torch.optim.Adagrad}
    return others[kind](listed, **settings)
