# SPDX-License-Identifier: Apache-2.0
"""Arrays as images. Whatever could be meant in two ways is asked for, and not guessed."""

from __future__ import annotations

import os
from collections.abc import Iterable
from typing import Any, TypeAlias

import numpy as np
import numpy.typing as npt

from .errors import Error

Samples: TypeAlias = "npt.NDArray[np.uint8] | npt.NDArray[np.uint16]"
MOST_CHANNELS = 16
_MOST_PIXELS = 1 << 29
_OTHER_MODES = ("P", "PA", "LA", "RGBA", "RGBX", "CMYK", "YCbCr", "LAB", "HSV")  # of Pillow


def is_array(value: object) -> bool:
    """True for the arrays of numpy, torch, xarray and others, and for the images of Pillow."""
    if isinstance(value, str) or getattr(getattr(value, "dtype", None), "kind", "") in {"O", "U"}:
        return False  # such as a column of paths
    return hasattr(value, "__array__") or hasattr(value, "__array_interface__")


def is_path(value: object) -> bool:
    return isinstance(value, (str, os.PathLike))


def listed_images(images: object, channel_axis: int | None) -> tuple[list[Any], int | None]:
    """Only paths or only arrays, and the axis of the channels in each. An array is a batch."""
    if is_array(images):
        batch = np.asarray(images)
        if batch.ndim != 4 and (batch.ndim != 3 or channel_axis is not None):
            axes = "(images, height, width) without channel_axis, or a fourth axis of channels"
            raise _refusal("the batch", f"has the shape {batch.shape}; give {axes}")
        if _has_channels_last(batch):
            advice = "if it is several grey images, give list(array)"
            raise _refusal("the batch", f"has the shape {batch.shape} of one image; {advice}")
        if channel_axis == 0:
            raise _refusal("the batch", "has its images on axis 0; give channel_axis=1 or -1")
        return list(batch), channel_axis - 1 if channel_axis and channel_axis > 0 else channel_axis
    listed = list(images) if isinstance(images, Iterable) and not is_path(images) else [images]
    if not (all(map(is_array, listed)) or all(map(is_path, listed))):
        raise Error("give an array, a list of arrays, or paths, but no other things", "usage")
    return listed, channel_axis


def samples_of(
    image: object, name: str, channel_axis: int | None, value_range: tuple[float, float] | None
) -> Samples:
    """Contiguous, with the shape (height, width, channels). `name` is for messages."""
    if getattr(image, "mode", None) in _OTHER_MODES:
        raise _refusal(name, "is a Pillow image that is neither grey nor RGB; call convert('RGB')")
    array = _channels_last(np.asarray(image), name, channel_axis)
    if not 0 < array.shape[0] * array.shape[1] <= _MOST_PIXELS:
        raise _refusal(name, f"has the shape {array.shape}; give 1 to {_MOST_PIXELS:,} pixels")
    if value_range is not None:
        return _scaled(array, name, *value_range)
    if array.dtype.kind != "u" or array.itemsize > 2:
        raise _refusal(
            name,
            f"has the type {array.dtype}, which does not tell which values are black and white; "
            "give them, as in value_range=(0, 1), or convert it to uint8 or uint16",
        )
    if array.itemsize == 1:
        return np.ascontiguousarray(array, np.uint8)
    return np.ascontiguousarray(array, np.uint16)


def _refusal(name: str, problem: str) -> Error:
    return Error(f"{name} {problem}", "usage")


def _has_channels_last(array: npt.NDArray[Any]) -> bool:
    return array.ndim == 3 and array.shape[2] <= MOST_CHANNELS < min(array.shape[:2])


def _channels_last(array: npt.NDArray[Any], name: str, axis: int | None) -> npt.NDArray[Any]:
    if array.ndim == 2:
        return array[:, :, None]
    shape = f"has the shape {array.shape}"
    several = "for several images, give list(array), or batch=True to predict()"
    if array.ndim != 3:
        raise _refusal(name, f"{shape}, but an image has two or three axes; {several}")
    if axis is None:
        if _has_channels_last(array):
            return array
        advice = f"give the axis of its channels, as in channel_axis=0, or {several}"
        raise _refusal(name, f"{shape}, which can be read in several ways; {advice}")
    if not -3 <= axis < 3 or not 0 < array.shape[axis] <= MOST_CHANNELS:
        raise _refusal(name, f"{shape}, so channel_axis={axis} does not name 1 to 16 channels")
    return np.moveaxis(array, axis, 2)


def _scaled(array: npt.NDArray[Any], name: str, black: float, white: float) -> Samples:
    if array.dtype.kind not in "buif" or not -np.inf < black < white < np.inf:
        raise _refusal(name, "needs real numbers, and a value_range with black below white")
    levels = np.rint((array.astype(np.float64) - black) * (65535 / (white - black)))
    if not (levels.min() >= 0 and levels.max() <= 65535):  # also for NaN
        problem = f"has values from {array.min()} to {array.max()}, which are not all within"
        raise _refusal(name, f"{problem} value_range=({black}, {white}); clip them, or widen it")
    return np.ascontiguousarray(levels, np.uint16)
