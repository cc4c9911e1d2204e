# SPDX-License-Identifier: Apache-2.0
"""From a folder of images to a classifier and a verdict, as `fragtrain auto` does."""

from __future__ import annotations

import pathlib
import warnings
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from . import _fragtrain
from .dataset import Path, _texts


@dataclass(frozen=True)
class Choice:
    """What auto() decided, and why."""

    topic: str
    chosen: str
    reason: str


@dataclass(frozen=True)
class Auto:
    """What auto() has made."""

    model: pathlib.Path  # the folder, for predict()
    weights: pathlib.Path
    dataset: str  # a folder, or where the given dataset is
    report: pathlib.Path
    classes: list[str]
    choices: list[Choice]
    views: Any  # as in the JSON of `fragtrain auto`
    verdict: dict[str, Any]  # the same
    verdict_text: str
    skipped: dict[str, str]  # images that cannot be used, and why
    warnings: list[str]
    notes: list[str]


def auto(
    images: Path | Sequence[Path],
    model: Path,
    *,
    minutes: float | None = None,
    encoder: Path | None = None,
    seed: int | None = None,
    force: bool = False,
    **options: object,
) -> Auto:
    """Makes a classifier in the folder `model`, with `fragtrain`, which must be installed.

    Images that cannot be used are left out and listed in the result. Warnings are also said with
    warnings.warn().

    images: a folder in which each subfolder is a class; or a dataset, as for Dataset.
    minutes: the budget of time.
    encoder: as the option --from: OWNER/NAME on the Hugging Face hub, a run, or published weights.
    force: replace an earlier model.
    options: the others of `fragtrain auto`, such as per="group", labels="labels.csv" or threads=4.
    """
    given = {"output": model, "minutes": minutes, "from": encoder, "seed": seed, **options}
    arguments = [*_texts(images), *_fragtrain.options(given), *(["--force"] if force else [])]
    answer = _fragtrain.run("auto", arguments, answers=("partial",))
    for warning in answer["warnings"]:
        warnings.warn(warning, stacklevel=2)
    return Auto(
        model=pathlib.Path(answer["model"]),
        weights=pathlib.Path(answer["weights"]),
        dataset=answer["dataset"],
        report=pathlib.Path(answer["report"]),
        classes=answer["classes"],
        choices=[Choice(one["topic"], one["chosen"], one["reason"]) for one in answer["choices"]],
        views=answer["views"],
        verdict=answer["verdict"],
        verdict_text=answer["verdict_text"],
        skipped={one["name"]: one["reason"] for one in answer["skipped"]},
        warnings=answer["warnings"],
        notes=answer["notes"],
    )
