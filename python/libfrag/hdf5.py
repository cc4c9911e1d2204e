# SPDX-License-Identifier: Apache-2.0
"""Features as the HDF5 files that CLAM and TRIDENT read."""

from __future__ import annotations

import math
import pathlib
import warnings
from typing import Any

import numpy as np

from . import _native
from .errors import Error

_ROWS_AT_ONCE = 1024
_OBJECTIVES = (1.25, 2.5, 5, 10, 20, 40, 60, 80, 100)
_MICROMETRES_AT_1X = 10  # scanners have about 0.25 at 40x


def write_all(
    kept: _native.Features,
    encoder: dict[str, Any],
    folder: pathlib.Path,
    magnification: float | None,
) -> list[pathlib.Path]:
    """As Features.write_hdf5()."""
    try:
        import h5py  # noqa: PLC0415
    except ImportError:
        message = "write_hdf5() needs h5py; run `pip install h5py`, or install python3-h5py"
        raise Error(message, "not_found") from None
    if magnification is not None and (isinstance(magnification, str) or not magnification > 0):
        raise Error(f"the magnification is {magnification!r}; use a number such as 20", "usage")
    images = kept.images()
    written, left_out, unscaled = [], [], []
    for source, (image, stem) in enumerate(zip(images, _stems(images), strict=True)):
        ids, corners, edge, downsample, micrometres = kept.upright(source)
        if not np.isin(ids, kept.ids(source, "")).any():
            left_out.append(image)
            continue
        if magnification is None and micrometres == 0:
            unscaled.append(image)
        full = magnification or _objective(micrometres)
        folder.mkdir(parents=True, exist_ok=True)
        unfinished = folder / f"{stem}.h5.part"
        try:
            with h5py.File(unfinished, "w") as file:
                rows = file.create_dataset("features", (len(ids), encoder["width"]), np.float32)
                for first in range(0, len(ids), _ROWS_AT_ONCE):
                    some = slice(first, first + _ROWS_AT_ONCE)
                    rows[some] = kept.read(ids[some])
                rows.attrs.update(name=stem, encoder=encoder["name"])
                file["fragments"] = ids
                file["coords"] = corners.reshape(-1, 2).astype(np.int64)
                file["coords"].attrs.update(
                    name=stem,
                    patch_size=edge,
                    patch_size_level0=round(edge * downsample),
                    level0_magnification=full,
                    target_magnification=full / downsample if downsample != 1 else full,
                )
            written.append(unfinished.replace(folder / f"{stem}.h5"))
        finally:
            unfinished.unlink(missing_ok=True)
    _warn(left_out, "got no file, for lack of features at 0 degrees")
    _warn(unscaled, "got the magnification 1, for lack of a pixel size; give `magnification`")
    return written


def _objective(micrometres: float) -> float:
    """The usual magnification that is nearest to this pixel size."""
    if micrometres == 0:
        return 1
    exact = _MICROMETRES_AT_1X / micrometres
    nearest = min(_OBJECTIVES, key=lambda usual: abs(math.log(usual / exact)))
    return nearest if 2 / 3 < nearest / exact < 3 / 2 else exact


def _stems(images: list[str]) -> list[str]:
    """The shortest form of names that differ: without folders and extension, or with them."""
    flat = [image.replace("/", "_") for image in images]
    for stems in ([pathlib.PurePosixPath(image).stem for image in images], flat):
        if len({stem.casefold() for stem in stems}) == len(images):
            return stems
    return [f"{name}_{source}" for source, name in enumerate(flat)]


def _warn(images: list[str], text: str) -> None:
    if images:
        warnings.warn(f"{len(images)} of the images, such as {images[0]}, {text}", stacklevel=4)
