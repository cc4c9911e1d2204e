# SPDX-License-Identifier: Apache-2.0
"""Batches of a Dataset, rendered ahead of their use."""
from __future__ import annotations

import os
import sys
import threading
import warnings
import weakref
from collections.abc import Iterator
from typing import Any

import numpy as np

from . import _native
from .dataset import Dataset
from .errors import Error

Arrays = tuple[np.ndarray, np.ndarray]


class Loader:
    """Iterates over a Dataset in batches, one epoch at a time.

    A batch is an array of images, uint8 or uint16 of shape (n, height, width, channels), and one of
    labels, int64 of shape (n,). For a Dataset with `masks`, the second has the masks, uint8 of
    shape (n, height, width). Threads render ahead, so no worker processes are needed. After each
    complete epoch, the dataset's `epoch` is one higher.

    batch_size: fragments per batch; the last batch may have fewer.
    drop_last: leave out a last batch with fewer. Then all ranks have as many batches, which
        DistributedDataParallel needs.
    threads: that render. Default: one per core.

    To resume in the middle of an epoch, save state_dict() and pass it to load_state_dict().

    With worker processes, use DataLoader(loader, batch_size=None, num_workers=4). The order of the
    batches does not depend on the number of workers. Import torch before you create the Loader, and
    set the dataset's `epoch` before each epoch.
    """

    def __new__(cls, *args: Any, **kwargs: Any) -> Loader:
        # DataLoader reads batches in order only from subclasses of its own class.
        torch_data = sys.modules.get("torch.utils.data")
        if cls is Loader and torch_data is not None:
            cls = _torch_class(torch_data.IterableDataset)
        return object.__new__(cls)

    def __init__(
        self, dataset: Dataset, batch_size: int = 64, *, drop_last: bool = False, threads: int = 0
    ):
        if batch_size < 1:
            raise ValueError(f"batch_size {batch_size} is not at least 1")
        self.dataset, self.batch_size, self.drop_last = dataset, batch_size, drop_last
        self._threads = threads
        # Epochs, and how many of their items this rank has taken:
        self._start = 0, 0  # where iterations of that epoch begin
        self._place = 0, 0  # where the newest iteration is

    def __len__(self) -> int:
        """Batches per epoch."""
        return -(-self._end() // self.batch_size)

    def _end(self) -> int:
        if not self.drop_last:
            return len(self.dataset)
        items = self.dataset._draw()[1] // self.dataset.ranks
        return items - items % self.batch_size

    def _taken(self, place: tuple[int, int]) -> int:
        return place[1] if place[0] == self.dataset.epoch else 0

    def __iter__(self) -> Iterator[Arrays]:
        worker, workers = _worker()
        return self._share(worker, workers) if workers else self._epoch()

    def _epoch(self) -> Iterator[Arrays]:
        epoch, end = self.dataset.epoch, self._end()
        with _Ahead(self, epoch, self._taken(self._start)) as ahead:
            while ahead.taken < end:
                batch = ahead.next()
                self._place = epoch, ahead.taken
                yield batch
        self.dataset.epoch = epoch + 1

    def _share(self, worker: int, workers: int) -> Iterator[Arrays]:
        """Every n-th batch, for one of n worker processes, rendered on its own thread."""
        first, end = self._taken(self._start) + worker * self.batch_size, self._end()
        for begin in range(first, end, workers * self.batch_size):
            yield self.dataset.batch(slice(begin, min(begin + self.batch_size, end)))

    def state_dict(self, batches: int | None = None) -> dict[str, Any]:
        """Where the iteration is, for load_state_dict().

        The state of one rank is valid for all, if all have taken as many batches; it also fits
        another number of ranks, some of which may then repeat one fragment.

        batches: how many were taken from a DataLoader with workers, since the epoch began or was
            resumed; workers render ahead.
        """
        epoch, taken = self.dataset.epoch, self._taken(self._place)
        if batches is not None:
            taken = self._taken(self._start) + batches * self.batch_size
        if taken >= self._end():
            epoch, taken = epoch + 1, 0
        return {
            "dataset": self.dataset.id,
            "sample": self.dataset.sample(epoch),
            "taken": taken * self.dataset.ranks,
            "shares": 1 if epoch == self.dataset._strided_epoch else 2,
        }

    def load_state_dict(self, state: dict[str, Any]) -> None:
        """Lets the next iteration continue where the state was saved."""
        epoch = state["sample"]["round"]
        ours: dict[str, Any] = {"dataset": self.dataset.id, "sample": self.dataset.sample(epoch)}
        moves = "holdout_round" not in state["sample"] and ours["sample"].get("holdout_round") == 0
        if moves:
            del ours["sample"]["holdout_round"]
        for key, value in ours.items():
            if state[key] != value:
                raise Error(f"the state is of {key} {state[key]}, not {value}", "refused")
        if moves:
            warnings.warn("this state holds out other groups in each epoch", stacklevel=2)
            self.dataset._sample["holdout_round"] = self.dataset._drawn = None
        strided = state.get("shares", 1) == 1 and state["taken"] > 0
        self.dataset._strided_epoch = epoch if strided else None
        self.dataset.epoch = epoch
        self._start = self._place = epoch, state["taken"] // self.dataset.ranks

    def __reduce__(self) -> tuple[Any, ...]:
        return Loader.__new__, (Loader,), self.__dict__  # a class of _torch_class() has no name


def _torch_class(base: type) -> type[Loader]:
    known = _torch_classes.get(base)
    if known is None:
        known = _torch_classes[base] = type("Loader", (Loader, base), {"__doc__": Loader.__doc__})
    return known


_torch_classes: dict[type, type[Loader]] = {}


def _worker() -> tuple[int, int]:
    """Number of this DataLoader worker and how many there are; (0, 0) in other processes."""
    torch_data = sys.modules.get("torch.utils.data")
    info = torch_data.get_worker_info() if torch_data else None
    return (info.id, info.num_workers) if info else (0, 0)


class _Ahead:
    """The batches of an epoch, rendered by threads."""

    def __init__(self, loader: Loader, epoch: int, taken: int):
        self._loader, self._epoch = loader, epoch
        self.taken = taken  # items
        self.lock = threading.RLock()  # guards the reader, and `taken`
        self._reader: _native.Reader | None = None
        with _copying:
            _running.add(self)

    def next(self) -> Arrays:
        with self.lock:
            if self._reader is None:
                dataset = self._loader.dataset
                first, step, share = self.taken, 1, (dataset.rank, dataset.ranks)
                if self._epoch == dataset._strided_epoch:
                    first, step, share = dataset.rank + first * dataset.ranks, dataset.ranks, (0, 1)
                self._reader = _native.Reader(
                    dataset._dataset, dataset._sample_text(self._epoch), first, step,
                    self._loader.batch_size, *dataset._shape, dataset.masks, dataset.objects,
                    self._loader._threads, *share,
                )
            batch = self._reader.next()
            self.taken += len(batch[1])
            return batch

    def pause(self) -> None:
        """Ends the threads. The next batch starts others."""
        with self.lock:
            if self._reader is not None:
                self._reader.close()
                self._reader = None

    def __enter__(self) -> _Ahead:
        return self

    def __exit__(self, *failure: object) -> None:
        self.pause()


# A copy of this process, such as a DataLoader worker, has none of its threads, but all locks that
# they held. So no thread renders while it is copied.
_running: weakref.WeakSet[_Ahead] = weakref.WeakSet()
_paused: list[_Ahead] = []
_copying = threading.RLock()


def _pause_all() -> None:
    _copying.acquire()
    for ahead in list(_running):
        ahead.lock.acquire()
        _paused.append(ahead)
        ahead.pause()
    _native.end_threads()


def _release_all() -> None:
    _native.keep_threads()
    while _paused:
        _paused.pop().lock.release()
    _copying.release()


os.register_at_fork(
    before=_pause_all, after_in_parent=_release_all, after_in_child=_release_all
)
