# SPDX-License-Identifier: Apache-2.0
"""Writes arrays with their labels as a folder of images, from which `fragtrain auto` learns."""

from __future__ import annotations

import contextlib
import csv
import json
import pathlib
import shutil
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np

from . import _native
from ._images import Samples, is_array, samples_of
from .errors import Error

_MARK = ".written-by-libfrag"
_MOST_MASK_VALUE = 65535
_PIXELS_OF_SLIDE = 1 << 26
_LEAST_SIZE, _MOST_SIZE = 1e-5, 1000  # of a pixel, in micrometres


@dataclass(frozen=True)
class LabelledArrays:
    """The arguments of auto() with these names."""

    images: Sequence[object]
    labels: object
    groups: object
    classes: Sequence[str] | Mapping[str, int] | None
    channel_axis: int | None
    value_range: tuple[float, float] | None
    pixel_size: float | None

    @contextlib.contextmanager
    def written(self, folder: pathlib.Path, *, force: bool) -> Iterator[dict[str, object]]:
        """Yields the options that read `folder`/images, and then removes the folder.

        It stays if an array is so large that the model's dataset uses its file in place.
        """
        if (folder.is_file() or any(folder.glob("*"))) and not (folder / _MARK).exists():
            raise Error(f"{folder} is in the way of the arrays; choose another model", "usage")
        if folder.exists() and (folder.parent / "weights.safetensors").exists() and not force:
            raise Error(f"{folder.parent} holds a classifier; force=True replaces it", "usage")
        if self.pixel_size is not None and not _LEAST_SIZE <= self.pixel_size <= _MOST_SIZE:
            raise Error(f"pixel_size is {self.pixel_size}; give 1e-5 to 1000 micrometres", "usage")
        labels = self._one_per_image(self.labels, "labels")
        shapes = [self._samples(i).shape[:2] for i in range(len(labels))]
        names = [f"{i:0{len(str(len(labels) - 1))}}.tif" for i in range(len(labels))]
        has_masks = all(is_array(one) and np.ndim(one) > 0 for one in labels)
        options: dict[str, object] = {}
        tables: dict[str, list[Sequence[str]]] = {}
        if has_masks:
            numbers = self._numbers_in_masks(labels, shapes)
            rule = {"from": "mask", "mask": "../masks/{name}", "values": numbers}
            options["per"] = "pixel"
        else:
            numbers, texts = self._names(labels)
            rule = {"from": "csv", "file": "../labels.csv"}
            tables["labels.csv"] = [("path", "class"), *zip(names, texts, strict=True)]
        # Else the classes would be sorted by name, and lose the user's numbers.
        order = {"classes": sorted(numbers, key=numbers.__getitem__)} if numbers else {}
        options["labels"] = json.dumps({**rule, **order})
        if self.groups is not None:
            groups = [_text(one, "groups") for one in self._one_per_image(self.groups, "groups")]
            tables["groups.csv"] = [("source", "group"), *zip(names, groups, strict=True)]
            options["groups"] = folder / "groups.csv"

        shutil.rmtree(folder, ignore_errors=True)
        try:
            folder.mkdir(parents=True)
            (folder / _MARK).touch()
            for i, name in enumerate(names):
                _write_image(folder / "images" / name, self._samples(i), self.pixel_size or 0)
                if has_masks:
                    _write_image(folder / "masks" / name, _mask_samples(labels[i]), 0)
            for name, rows in tables.items():
                with (folder / name).open("w", encoding="utf-8", newline="") as file:
                    csv.writer(file).writerows(rows)
            yield options
        finally:
            if max(height * width for height, width in shapes) < _PIXELS_OF_SLIDE:
                shutil.rmtree(folder, ignore_errors=True)

    def _samples(self, i: int) -> Samples:
        return samples_of(self.images[i], f"image {i}", self.channel_axis, self.value_range)

    def _one_per_image(self, values: object, what: str) -> list[Any]:
        listed = (
            list(values) if isinstance(values, Iterable) and not isinstance(values, str) else []
        )
        if len(listed) != len(self.images):
            raise Error(f"{len(self.images)} arrays need a list of as many {what}", "usage")
        return listed

    def _numbers(self) -> dict[str, int]:
        if isinstance(self.classes, Mapping):
            return {str(name): int(number) for name, number in self.classes.items()}
        listed = () if self.classes is None else self.classes
        return {str(name): number for number, name in enumerate(listed)}

    def _refuse_ambiguous(self, values: set[str], what: str, cure: str) -> None:
        """With the classes [1, 2, 3], the value 1 could mean the first class or the second."""
        numbers = self._numbers()
        if isinstance(self.classes, Mapping) or not values <= set(numbers):
            return
        if any(str(numbers[value]) != value for value in values):
            problem = f"the {what} could be the names of the classes, or their places in the list"
            raise Error(f"{problem}; give {cure}", "usage")

    def _names(self, labels: Sequence[Any]) -> tuple[dict[str, int], list[str]]:
        """The numbers of the classes, if the labels are numbers, and the class of each image."""
        texts = [_text(one, "labels") for one in labels]
        numbers = self._numbers()
        if not numbers:
            return {text: int(text) for text in texts} if all(
                map(str.isdecimal, texts)
            ) else {}, texts
        by_name = {name: name for name in numbers}
        names = {str(number): name for name, number in numbers.items()}
        if all(names.get(name, name) == name for name in by_name):
            names |= by_name
        elif all(isinstance(one, str) for one in labels):
            names = by_name
        else:
            self._refuse_ambiguous(set(texts), "labels", "labels as strings, or classes as a dict")
        if strange := set(texts) - set(names):
            raise Error(f"classes has no name for the label {min(strange)}", "usage")
        return numbers, [names[text] for text in texts]

    def _numbers_in_masks(
        self, masks: Sequence[Any], shapes: Sequence[tuple[int, ...]]
    ) -> dict[str, int]:
        found: set[int] = set()
        for i, (mask, shape) in enumerate(zip(map(np.asarray, masks), shapes, strict=True)):
            if mask.shape != shape or mask.dtype.kind not in "bui":
                problem = f"mask {i} has the shape {mask.shape} and the type {mask.dtype}"
                raise Error(f"{problem}; give whole numbers in the shape {shape}", "usage")
            found.update(map(int, np.unique(mask)))
        values = {str(value): value for value in sorted(found) if value >= 0}
        self._refuse_ambiguous(set(values), "values of the masks", "classes as a dict")
        numbers = self._numbers() or values
        if not all(0 <= number < _MOST_MASK_VALUE for number in numbers.values()):
            raise Error("classes in masks are numbers from 0 to 65534; -1 is no label", "usage")
        if strange := set(values.values()) - set(numbers.values()):
            problem = f"classes has no name for the value {min(strange)} of the masks"
            raise Error(f"{problem}; name it, or set those pixels to -1 for no label", "usage")
        return numbers


def _text(value: object, what: str) -> str:
    """A tensor of torch would print its type."""
    if is_array(value):
        value = np.asarray(value).tolist()
    if value is None or isinstance(value, list) or str(value).strip() in {"", "nan"}:
        raise Error(f"{what} must be names or numbers, but one is {value!r}", "usage")
    return str(value)


def _mask_samples(mask: object) -> Samples:
    """A pixel without a label gets a value that no class has."""
    values = np.asarray(mask).astype(np.int64)[:, :, None]
    if values.min() >= 0 and values.max() <= np.iinfo(np.uint8).max:
        return np.ascontiguousarray(values, np.uint8)
    return np.ascontiguousarray(np.where(values < 0, _MOST_MASK_VALUE, values), np.uint16)


def _write_image(file: pathlib.Path, samples: Samples, pixel_size: float) -> None:
    height, width, channels = samples.shape
    file.parent.mkdir(exist_ok=True)
    shape = width, height, channels, 8 * samples.itemsize
    file.write_bytes(_native.encode_tiff(samples.tobytes(), *shape, pixel_size))
