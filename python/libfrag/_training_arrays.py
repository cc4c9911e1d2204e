# SPDX-License-Identifier: Apache-2.0
"""Writes arrays, or links to files, with their labels as a folder that `fragtrain` reads."""

from __future__ import annotations

import contextlib
import csv
import json
import os
import pathlib
import shutil
import urllib.parse
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

import numpy as np

from . import _native
from ._class_values import Value
from ._images import Samples, is_array, is_path, samples_of
from .errors import Error

_MARK = ".written-by-libfrag"
_MOST_MASK_VALUE = 65535
_PIXELS_OF_SLIDE = 1 << 26
_LEAST_SIZE, _MOST_SIZE = 1e-5, 1000  # of a pixel, in micrometres


@dataclass(frozen=True)
class LabelledArrays:
    """The arguments of auto() with these names."""

    images: Sequence[Any]
    labels: object
    groups: object
    classes: Sequence[str] | Mapping[str, int] | None
    channel_axis: int | None
    value_range: tuple[float, float] | None
    pixel_size: float | None
    of_objects: bool = False  # the masks number single objects

    def __post_init__(self) -> None:
        if isinstance(self.labels, Iterator):  # they are read more than once
            object.__setattr__(self, "labels", list(self.labels))

    def are_listed(self) -> bool:
        """False for folders and datasets, which fragtrain reads as they are."""
        if self.images and not self._are_files:
            return True
        has_list = isinstance(self.labels, Iterable) and not isinstance(self.labels, (str, Mapping))
        is_listed = has_list and not all(pathlib.Path(one).is_dir() for one in self.images)
        of_arrays = self.channel_axis, self.value_range, None if is_listed else self.classes
        if any(one is not None for one in of_arrays):
            problem = "channel_axis and value_range are for arrays, and classes for listed labels"
            raise Error(f"{problem}; leave them out", "usage")
        return is_listed

    def values(self) -> dict[str, Value]:
        """The label that stands for each class."""
        labels = self._labels()
        if _are_masks(labels):
            return dict(self._numbers_in_masks(labels, list(map(np.shape, labels))))
        return dict(zip(self._names(labels)[1], map(_value, labels), strict=True))

    def for_model(self, values: Mapping[str, Value]) -> LabelledArrays:
        """The same with the names of a model's classes, which have these values."""
        if self.of_objects:
            return self  # the test says if the model has other classes
        labels, named = self._labels(), self
        strange: set[str] = set()
        if self.classes is None and _are_masks(labels):
            numbers = {name: one for name, one in values.items() if isinstance(one, int)}
            named = replace(self, classes=numbers or None)
        elif self.classes is None:
            names = {value: name for name, value in values.items()}
            named = replace(self, labels=[names.get(_value(one), one) for one in labels])
            # If some numbers stand for classes, no other may pass as the name of one.
            given = {one for one in map(_value, labels) if not isinstance(one, str)}
            strange = set(map(str, given - set(names))) if given & set(names) else strange
        if strange := strange or set(named.values()) - set(values):
            known = list(values.values())
            problem = f"the label {min(strange)} is none of the model's classes {known}"
            raise Error(f"{problem}; if labels are numbers, name them with classes", "usage")
        return named

    @contextlib.contextmanager
    def written(
        self, folder: pathlib.Path, *, force: bool, for_eval: bool = False
    ) -> Iterator[dict[str, object]]:
        """Yields the options that read `folder`/images, and then removes the folder.

        It stays if the model's dataset may use its files in place: links, or very large arrays.
        """
        if (folder.is_file() or any(folder.glob("*"))) and not (folder / _MARK).exists():
            raise Error(f"{folder} is in the way of the arrays; choose another model", "usage")
        if folder.exists() and (folder.parent / "weights.safetensors").exists() and not force:
            raise Error(f"{folder.parent} holds a classifier; force=True replaces it", "usage")
        if self.pixel_size is not None and not _LEAST_SIZE <= self.pixel_size <= _MOST_SIZE:
            raise Error(f"pixel_size is {self.pixel_size}; give 1e-5 to 1000 micrometres", "usage")
        labels, names = self._labels(), self._file_names()
        shapes = [] if self._are_files else [self._samples(i).shape[:2] for i in range(len(labels))]
        has_masks = _are_masks(labels)
        options: dict[str, object] = {"pixel_size": self.pixel_size} if self._are_files else {}
        tables: dict[str, list[Sequence[str]]] = {}
        if self.groups is not None:
            groups = [_text(one, "groups") for one in self._one_per_image(self.groups, "groups")]
            pairs = list(zip(names, groups, strict=True))
            if for_eval:  # it takes no table of groups
                names = [f"group={urllib.parse.quote(one, ' ')}/{name}" for name, one in pairs]
                options["group"] = "^group=(?P<group>[^/]+)/"
            else:
                tables["groups.csv"] = [("source", "group"), *pairs]
                options["groups"] = folder / "groups.csv"
        if has_masks:
            numbers = self._numbers_in_masks(labels, shapes)
            rule = {"from": "mask", "mask": "../masks/{name}", "values": numbers}
            if self.of_objects:
                rule["values"] = {"background": 0, "object": f"1-{_MOST_MASK_VALUE - 1}"}
            options |= {} if for_eval else {"per": "pixel"}
        else:
            numbers, texts = self._names(labels)
            rule = {"from": "csv", "file": "../labels.csv"}
            tables["labels.csv"] = [("path", "class"), *zip(names, texts, strict=True)]
        # Else the classes would be sorted by name, and lose the user's numbers.
        order = {"classes": sorted(numbers, key=numbers.__getitem__)} if numbers else {}
        options["labels"] = json.dumps({**rule, **order})

        shutil.rmtree(folder, ignore_errors=True)
        try:
            folder.mkdir(parents=True)
            (folder / _MARK).touch()
            for i, name in enumerate(names):
                image = folder / "images" / name
                image.parent.mkdir(parents=True, exist_ok=True)
                if self._are_files:
                    image.symlink_to(pathlib.Path(self.images[i]).absolute())
                else:
                    _write_image(image, self._samples(i), self.pixel_size or 0)
                if has_masks:
                    _write_image(folder / "masks" / image.name, _mask_samples(labels[i]), 0)
            for name, rows in tables.items():
                with (folder / name).open("w", encoding="utf-8", newline="") as file:
                    csv.writer(file).writerows(rows)
            yield options
        finally:
            if shapes and max(height * width for height, width in shapes) < _PIXELS_OF_SLIDE:
                shutil.rmtree(folder, ignore_errors=True)

    @property
    def _are_files(self) -> bool:
        return bool(self.images) and is_path(self.images[0])

    def _file_names(self) -> list[str]:
        """Files keep their paths below their common folder, since those may tell the specimens."""
        count = len(self.images)
        if not self._are_files:
            return [f"{i:0{len(str(count - 1))}}.tif" for i in range(count)]
        for one in self.images:
            if not pathlib.Path(one).is_file():
                raise Error(f"{one} is no file; give an image for each label", "not_found")
        files = list(map(os.path.abspath, self.images))
        ((file, times),) = Counter(files).most_common(1)
        if times > 1:
            raise Error(f"{file} is listed {times} times; give each image once", "usage")
        common = os.path.commonpath(list(map(os.path.dirname, files)))
        return [os.path.relpath(one, common) for one in files]

    def _labels(self) -> list[Any]:
        labels = self._one_per_image(self.labels, "labels")
        are_files = all(is_path(one) and pathlib.Path(one).is_file() for one in labels)
        if self._are_files and (are_files or _are_masks(labels)):
            cure = 'give both as arrays, or a folder with labels="masks/{stem}.png"'
            raise Error(f"a list of files takes no masks; {cure}", "usage")
        return labels

    def _samples(self, i: int) -> Samples:
        return samples_of(self.images[i], f"image {i}", self.channel_axis, self.value_range)

    def _one_per_image(self, values: object, what: str) -> list[Any]:
        listed = (
            list(values) if isinstance(values, Iterable) and not isinstance(values, str) else []
        )
        if len(listed) != len(self.images):
            kind = "files" if self._are_files else "arrays"
            raise Error(f"{len(self.images)} {kind} need a list of as many {what}", "usage")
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
        if self.of_objects:
            if self.classes is not None or max(found) >= _MOST_MASK_VALUE:
                problem = "masks of objects have the numbers 1 to 65534, and 0 for the background"
                raise Error(f"{problem}; they take no classes", "usage")
            return {"background": 0, "object": 1}
        values = {str(value): value for value in sorted(found) if value >= 0}
        self._refuse_ambiguous(set(values), "values of the masks", "classes as a dict")
        numbers = self._numbers() or values
        if not all(0 <= number < _MOST_MASK_VALUE for number in numbers.values()):
            raise Error("classes in masks are numbers from 0 to 65534; -1 is no label", "usage")
        if strange := set(values.values()) - set(numbers.values()):
            problem = f"classes has no name for the value {min(strange)} of the masks"
            raise Error(f"{problem}; name it, or set those pixels to -1 for no label", "usage")
        return numbers


def _are_masks(labels: Sequence[Any]) -> bool:
    return all(is_array(one) and np.ndim(one) > 0 for one in labels)


def _value(label: object) -> Value:
    plain = np.asarray(label).tolist() if is_array(label) else label
    return plain if isinstance(plain, (int, float)) else str(plain)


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
