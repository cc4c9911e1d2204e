# SPDX-License-Identifier: Apache-2.0
"""The task of a round. The mirror states each step's learning rate, so no schedule is here."""

import copy
import logging
import math
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Protocol

import numpy as np
import torch
from torch import Tensor
from torch.nn import functional

from . import bits, optimisers
from .batches import Batch
from .errors import BadInputError
from .network import Network
from .web import Json
from .weights import Weights

log = logging.getLogger(__name__)

# The keys of a job's [local] that it supports, by the place where they take effect.
IN_MIRROR = """augment batch batches class_weights epochs learning_rate onward pad schedule shrink
    step_every step_factor steps warmup"""
IN_CALLS = "adapters freeze head_rate keep_statistics layer_decay"
HERE = "clip label_smoothing logit_adjustment momentum precision=auto state=worker weight_decay"
ABILITIES = [
    *(f"local.{key}" for key in f"{IN_MIRROR} {IN_CALLS} {HERE}".split()),
    *(f"local.optimizer={name}" for name in optimisers.NAMES),
    "masks.cutmix",
    "wire=fp32",
    "wire=bits",
]

DIVERGED_LOSS = 1e300  # tells the aggregator that the training has diverged
UNLABELLED = 255  # in masks
DEPTH_CODES, WEIGHT_OF_DEPTH = 16, 4  # a mask of objects has class * DEPTH_CODES + depth


class Steps(Protocol):
    """The batches of a task, and what a mirror says about all of them."""

    outline: Json

    def __iter__(self) -> Iterator[Batch]: ...


@dataclass
class Epoch:
    number: int = 0
    rows: int = 0
    loss: float = 0  # summed over them
    correct: float = 0


class Trainer:
    """Trains tasks one after another, and keeps the optimizer's state between them."""

    def __init__(self) -> None:
        self._states: dict[str, Json] = {}  # after the tasks with these names

    def train(
        self, lease: Json, network: Network, start: Weights, batches: Steps
    ) -> tuple[dict[str, Tensor], Json]:
        """Returns the tensors of the result, and its report."""
        local = lease["local"]
        optimiser = optimisers.make_optimiser(network.tensors, network.calls, local)
        # After a result that did not count, the optimizer continues as if its task had not been.
        self._states = {
            task: one for task, one in self._states.items() if task == lease["accepted"]
        }
        for state in self._states.values():
            optimiser.load_state_dict(copy.deepcopy(state))
        if local.get("state") == "worker" and lease["accepted"] and not self._states:
            log.info("the optimizer's state was lost with the last process, and starts from zero")

        epoch = Epoch()
        for batch in batches:
            if batches.outline["classes"] != network.calls["classes"]:
                raise BadInputError("the job's dataset has other classes than its network")
            if batch.facts["epoch"] != epoch.number:
                epoch = Epoch(batch.facts["epoch"])
            loss, correct = _step(network, optimiser, batch, batches.outline, local)
            if not math.isfinite(loss):
                log.info("training diverged: the loss is not finite; try a lower learning rate")
                network.load(start)
                return _change(network, start), {"loss": DIVERGED_LOSS}
            epoch.rows += len(batch.levels)
            epoch.loss += loss * len(batch.levels)
            epoch.correct += correct

        optimiser.zero_grad(set_to_none=True)
        if local.get("state") == "worker":
            self._states[lease["task"]] = optimiser.state_dict()
        change = _change(network, start)
        if local.get("logit_adjustment", 0) > 0:
            _weigh_classes(change, network.calls["head"], batches.outline["class_counts"])
        return change, {
            "fragments": batches.outline["fragments"],
            "steps": batches.outline["batches"],
            "loss": epoch.loss / epoch.rows,
            "accuracy": epoch.correct / epoch.rows,
        }


class Rounder:
    """Rounds changes to bits. With one bit, it adds what it has not sent to the next change."""

    def __init__(self) -> None:
        self._rests: dict[str, dict[str, bits.Floats]] = {}  # after the tasks with these names

    def rounded(self, lease: Json, start: Weights, change: dict[str, Tensor]) -> dict[str, Tensor]:
        """The tensors of the result."""
        names = [name for name in start.kinds if start.is_rounded(name)]
        if lease["compression"]["wire"] != "bits" or not names:
            return change
        width, blocks, rest = lease["compression"]["bits"], [], {}
        earlier = self._rests.get(lease["accepted"], {})
        for name in names:
            numbers = change.pop(name).numpy().ravel() + earlier.get(name, 0)
            blocks.append(bits.encode(numbers, width))
            if width == 1:
                rest[name] = numbers - bits.decode(blocks[-1], numbers.size, width)
        self._rests = {lease["accepted"]: earlier, lease["task"]: rest}
        return change | {"sparse.bits": torch.from_numpy(np.concatenate(blocks))}


def _step(
    network: Network, optimiser: torch.optim.Optimizer, batch: Batch, outline: Json, local: Json
) -> tuple[float, float]:
    """Returns the mean loss, and the number of right answers."""
    rows = len(batch.levels)
    torch.manual_seed(batch.facts["seed"])
    x = batch.normalised(network.calls)
    if local.get("cutmix", 0) > 0:
        x, batch = _pasted(x, batch, local["cutmix"])
    optimiser.zero_grad(set_to_none=True)
    logits = network(x, rows / outline["usual_rows"])
    loss_of = _loss_of_items if batch.masks is None else _loss_of_pixels
    if network.calls["input"].get("depths"):
        loss_of = _loss_of_objects
    loss, correct = loss_of(logits, batch, outline, local)
    loss.backward()
    if local["clip"] > 0:
        torch.nn.utils.clip_grad_norm_(network.tensors.values(), local["clip"])
    for group in optimiser.param_groups:
        group["lr"] = batch.facts["rate"] * group["share_of_rate"]
        group["share_of_batch"] = rows / local["batch"]
    optimiser.step()
    return loss.item(), correct


def _pasted(x: Tensor, batch: Batch, alpha: float) -> tuple[Tensor, Batch]:
    """As pasted() in trainer/nn/training/mixing.cc, but with other draws."""

    def noise(cells: int) -> Tensor:
        coarse = torch.randn(len(x), 1, cells, cells)
        return functional.interpolate(coarse, x.shape[2:], mode="bicubic", align_corners=True)

    def blurred(planes: Tensor) -> Tensor:
        return functional.avg_pool2d(planes, 3, 1, 1, count_include_pad=False)

    grey, masks = x.mean(1, keepdim=True), torch.from_numpy(batch.masks)
    detail = blurred(blurred((grey - blurred(grey)).abs()))
    field = noise(3) + 0.12 * noise(12) + 0.15 * (detail.flip(0) - detail) / (detail.mean() + 1e-6)
    share = torch.distributions.Beta(float(alpha), float(alpha)).sample()
    is_pasted = field > 2 * share - 0.5
    masks = torch.where(is_pasted[:, 0], masks.flip(0), masks)
    return x.lerp(x.flip(0), blurred(is_pasted.float())), replace(batch, masks=masks.numpy())


def _loss_of_items(
    logits: Tensor, batch: Batch, outline: Json, local: Json
) -> tuple[Tensor, float]:
    labels = torch.tensor(batch.facts["labels"], device=logits.device)
    loss = functional.cross_entropy(
        logits + logits.new_tensor(outline["logit_shifts"] or 0),
        labels,
        logits.new_tensor(outline["class_weights"]) if outline["class_weights"] else None,
        label_smoothing=local.get("label_smoothing", 0),
    )
    return loss, int((logits.argmax(1) == labels).sum())


def _loss_of_pixels(
    logits: Tensor, batch: Batch, outline: Json, local: Json
) -> tuple[Tensor, float]:
    """Cross entropy plus Dice loss, as in trainer/nn/training/loss.cc."""
    logits = logits.contiguous()
    labels = torch.from_numpy(batch.masks).to(logits.device, torch.long)
    labelled = int((labels != UNLABELLED).sum())
    entropy = functional.cross_entropy(
        logits,
        labels,
        logits.new_tensor(outline["class_weights"]) if outline["class_weights"] else None,
        ignore_index=UNLABELLED,
        reduction="mean" if labelled else "sum",
        label_smoothing=local.get("label_smoothing", 0),
    )
    classes = torch.arange(logits.shape[1], device=logits.device)
    truth = (labels[:, None] == classes[:, None, None]).float()
    said = logits.softmax(1) * truth.sum(1, keepdim=True)
    both, sizes = (said * truth).sum((0, 2, 3)), (said + truth).sum((0, 2, 3))
    right = int((logits.max(1).indices == labels).sum())
    return entropy + 1 - ((2 * both + 1) / (sizes + 1)).mean(), len(labels) * right / max(
        1, labelled
    )


def _loss_of_objects(
    logits: Tensor, batch: Batch, outline: Json, local: Json
) -> tuple[Tensor, float]:
    """The same, plus the cross entropy of the depths."""
    codes = torch.from_numpy(batch.masks)
    labelled = codes != UNLABELLED
    classes = codes.div(DEPTH_CODES, rounding_mode="trunc").masked_fill(~labelled, UNLABELLED)
    loss, right = _loss_of_pixels(
        logits[:, :-1], replace(batch, masks=classes.numpy()), outline, local
    )
    of_depths = functional.binary_cross_entropy_with_logits(
        logits[:, -1],
        (codes % DEPTH_CODES / (DEPTH_CODES - 1)).to(logits),
        labelled.to(logits),
        reduction="sum",
    )
    return loss + WEIGHT_OF_DEPTH * of_depths / max(1, int(labelled.sum())), right


def _change(network: Network, start: Weights) -> dict[str, Tensor]:
    change = {}
    for name in start.changing():
        now = network.tensors[name].detach().cpu()
        change[name] = start.tensor(name).sub_(now) if start.kinds[name] == "parameter" else now
    return change


def _weigh_classes(change: dict[str, Tensor], head: list[str], counts: list[int]) -> None:
    """In the mean over workers, a class's row then comes from those that have seen the class."""
    factors = torch.tensor(counts) * len(counts) / sum(counts)
    for name in head:
        change[name].view(len(counts), -1).mul_(factors[:, None])
