# SPDX-License-Identifier: Apache-2.0
"""A sample of a dataset as a sequence of images and labels."""
from __future__ import annotations

import json
import multiprocessing
import multiprocessing.context
import operator
import os
from collections.abc import Callable, Mapping, Sequence
from typing import Any, TypedDict, Unpack

import numpy as np

from . import _native


Path = str | os.PathLike[str]

UNLABELLED = 255  # the value of a mask's pixels that have no class


class SampleOptions(TypedDict, total=False):
    fold: int
    holdout: float
    holdout_round: int
    keep: float
    part: int
    parts: int
    policy: str
    repeats: bool
    round: int
    side: str
    weights: object


def _texts(places: Path | Sequence[Path]) -> list[str]:
    if isinstance(places, (str, os.PathLike)):
        return [os.fspath(places)]
    return [os.fspath(place) for place in places]


class Dataset:
    """Fragments (tiles, patches) of one split, drawn again in each epoch.

    places: a dataset folder; one or more WebDataset tars; or one or more mirrors (http://, https://
        or ftp:// URLs), which are used together. Source images from mirrors are cached.
    split: "train", "val", "test", "fold0", ... With `fold`, "test" is that fold
        and "train" the others.
    count: fragments per epoch, over all ranks. Default: as many as `balance` allows.
    seed: another one gives other draws.
    balance: "class" for equal counts per class, "none" for all fragments, or a weight per class.
        With "masks", the classes of the masks take turns, each with a fragment that contains it.
    rank, ranks: the share of this process. Shares are disjoint, and differ by at most 1 in size.
        Every stretch of a share is balanced like the sample.
    size: height and width in pixels to which fragments are resized. Default: as they are.
    channels: 1 (grey) or 3 (RGB). Default: as in the dataset, which may have up to 16.
    masks: give the mask of each fragment instead of its label: uint8 of shape (height, width), with
        an index into `classes` for each pixel, or libfrag.UNLABELLED. Give balance="masks" too, or
        an epoch is short if a class dominates few fragments.
    objects: as `masks`, but each pixel has the number of its object, as int32: 0 between
        objects, and -1 without a label. The dataset must be cut with `--objects true`.
    transform: called with each image that is taken by its position. With `masks`, it is called with
        the image and the mask, and returns both.
    dataset_id: if given, only the dataset with this id is accepted.
    cache_bytes: the memory for decoded source images.
    sample: other keys of docs/reference/sampling.md, such as fold=2.

    Every machine draws the same fragments in the same order. An item is an image, uint8 or uint16
    of shape (height, width, channels), and its label, an index into `classes`:

        image, label = train[0]

    torch.utils.data.DataLoader takes a Dataset. Leave its `shuffle` off: the order is random. To
    resume after n items, use sampler=range(n, len(train)).
    """

    # An epoch that 0.2.0 began, in which a rank has every n-th fragment of the sample.
    _strided_epoch: int | None = None
    masks = objects = False  # also in objects that earlier releases have pickled

    def __init__(
        self,
        places: Path | Sequence[Path],
        split: str = "train",
        *,
        count: int | None = None,
        seed: int = 0,
        balance: str | Mapping[str, int] = "class",
        rank: int = 0,
        ranks: int = 1,
        size: int | None = None,
        channels: int | None = None,
        masks: bool = False,
        objects: bool = False,
        transform: Callable[..., Any] | None = None,
        dataset_id: str = "",
        cache_bytes: int = 1 << 30,
        **sample: Unpack[SampleOptions],
    ):
        if not 0 <= rank < ranks:
            raise ValueError(f"rank {rank} is not in 0 to {ranks - 1}")
        self.rank, self.ranks = rank, ranks
        self.masks, self.objects, self.transform = masks or objects, objects, transform
        self._opening = _texts(places), dataset_id, cache_bytes
        if "fold" not in sample:
            pool = {"split": split}
        else:
            pool = {} if split == "train" else {"side": split}
        self._sample = {**pool, "count": count, "seed": seed, "balance": balance, **sample}
        if sample.get("holdout") and sample.get("holdout_round") is None:
            self._sample["holdout_round"] = 0
        self._shape = size or 0, channels or 0
        # Workers of a DataLoader see when the epoch changes.
        self._shared = multiprocessing.RawArray("q", 1)
        self._open()
        self.classes, self.ids  # reports wrong arguments now

    def _open(self) -> None:
        self._handle = _native.Dataset(*self._opening)
        self._process = os.getpid()
        self._drawn: tuple[tuple[int, bool], np.ndarray, int] | None = None

    @property
    def _dataset(self) -> _native.Dataset:
        if self._process != os.getpid():
            # Threads of the old process may have held locks of the old handle when this process was
            # copied from it, so the old handle is never touched again.
            _abandoned.append(self._handle)
            self._open()
        return self._handle

    @property
    def id(self) -> str:
        """The SHA-256 of dataset.json. Datasets with equal ids give equal samples."""
        return self._dataset.id

    @property
    def classes(self) -> list[str]:
        """The names of the labels or, with `masks`, of the values in the masks."""
        return self._dataset.mask_classes if self.masks else self._dataset.classes

    @property
    def epoch(self) -> int:
        """The number of the draw, from 0. Set it to draw again, also in a DataLoader's workers."""
        return self._shared[0]

    @epoch.setter
    def epoch(self, number: int) -> None:
        self._shared[0] = number

    def sample(self, epoch: int) -> dict[str, Any]:
        """The keys of the epoch's sample, over all ranks."""
        keys = {**self._sample, "round": epoch}
        return {key: value for key, value in keys.items() if value is not None}

    def _sample_text(self, epoch: int) -> str:
        keys = self.sample(epoch)
        if keys.get("holdout"):  # states from before 0.8.0 hold out other groups in each epoch
            keys.setdefault("holdout_round", epoch)
        return json.dumps(keys, default=operator.index)  # for integers of numpy

    @property
    def ids(self) -> np.ndarray:
        """The fragments of this epoch and rank, in order: uint64 of shape (len(self),)."""
        return self._draw()[0]

    def _draw(self) -> tuple[np.ndarray, int]:
        """The share of this rank, and the size of the sample."""
        dataset, epoch = self._dataset, self.epoch
        strided = epoch == self._strided_epoch
        if self._drawn is None or self._drawn[0] != (epoch, strided):
            sample = self._sample_text(epoch)
            ids = dataset.draw(sample, 0, 1)
            share = ids[self.rank :: self.ranks]
            if self.ranks > 1 and not strided:
                share = dataset.draw(sample, self.rank, self.ranks)
            self._drawn = (epoch, strided), share, len(ids)
        return self._drawn[1:]

    def __len__(self) -> int:
        return len(self.ids)

    def __getitem__(self, position: int) -> tuple[Any, Any]:
        return self.__getitems__([position])[0]

    def __getitems__(self, positions: Sequence[int]) -> list[tuple[Any, Any]]:
        """Several items; DataLoader calls this for each batch."""
        images, labels = self.batch(positions)
        if self.masks:
            pairs = zip(images, labels)
            return [self.transform(*pair) if self.transform else pair for pair in pairs]
        shown = map(self.transform, images) if self.transform else images
        return list(zip(shown, labels.tolist()))

    def batch(self, positions: Sequence[int] | slice) -> tuple[np.ndarray, np.ndarray]:
        """Images of shape (n, height, width, channels) and labels, int64 of shape (n,).

        With `masks`, the second array has the masks, uint8 of shape (n, height, width).
        """
        wanted = positions if isinstance(positions, slice) else np.asarray(positions, np.int64)
        return self._dataset.render(self.ids[wanted], *self._shape, self.masks, self.objects)

    def render(self, id: int) -> np.ndarray:
        """The image of a fragment by its id, from any split. It must have a class."""
        return self._dataset.render(np.array([id], np.uint64), *self._shape, False, False)[0][0]

    def render_mask(self, id: int) -> np.ndarray:
        """The mask of that image."""
        return self._dataset.render(np.array([id], np.uint64), *self._shape, True, False)[1][0]

    def source_of(self, id: int) -> str:
        """The name of the image that the fragment was cut from."""
        return self._dataset.source_of(id)

    def __getstate__(self) -> dict[str, Any]:
        state = self.__dict__.copy()
        for name in ("_handle", "_process", "_drawn"):
            del state[name]
        if multiprocessing.context.get_spawning_popen() is None:
            state["_shared"] = [self.epoch]  # shared memory travels only to new processes
        return state

    def __setstate__(self, state: dict[str, Any]) -> None:
        self.__dict__.update(state)
        if isinstance(self._shared, list):
            self._shared = multiprocessing.RawArray("q", self._shared)
        self._open()

    def __repr__(self) -> str:
        return f"<libfrag.Dataset {', '.join(self._opening[0])}: {len(self)} fragments>"


_abandoned: list[_native.Dataset] = []
