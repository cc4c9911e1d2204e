#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""libfrag.Loader and PyTorch's DataLoader give every fragment once, and resume exactly."""
import faulthandler
import itertools
import multiprocessing
import os
import pathlib
import pickle
import random
import signal
import sys
import tempfile
import threading
import unittest

sys.dont_write_bytecode = True
import numpy as np
import torch.utils.data

import libfrag
from small_dataset import cut_small


def joined(batches):
    images, labels = zip(*batches)
    return np.concatenate(images), np.concatenate(labels)


def opened(loader, workers):
    """An iterator over the loader's batches, through worker processes if there are any."""
    if workers == 0:
        return iter(loader)
    return iter(torch.utils.data.DataLoader(loader, batch_size=None, num_workers=workers))


class LoaderTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = tempfile.TemporaryDirectory()
        cls.gels = cut_small(pathlib.Path(cls.folder.name))

    @classmethod
    def tearDownClass(cls):
        cls.folder.cleanup()

    def dataset(self, **settings):
        return libfrag.Dataset(self.gels, **{"count": 90, "seed": 3, **settings})

    def assertSame(self, batches, dataset, first=0):
        images, labels = joined(batches)
        expected = dataset.batch(slice(first, None))
        np.testing.assert_array_equal(images, expected[0])
        np.testing.assert_array_equal(labels, expected[1])

    def resume(self, draws, before, after):
        """Stops at a random place, resumes, and compares what was left."""
        ranks, size = draws.randint(1, 3), draws.randint(1, 20)
        rank = draws.randrange(ranks)
        dataset = self.dataset(rank=rank, ranks=ranks)
        dataset.epoch = draws.randrange(5)
        loader = libfrag.Loader(dataset, size)
        taken = draws.randrange(len(loader))
        begun = list(itertools.islice(opened(loader, before), taken))
        state = pickle.loads(pickle.dumps(loader.state_dict(taken if before else None)))
        other = libfrag.Loader(self.dataset(rank=rank, ranks=ranks), size)
        other.load_state_dict(state)
        epoch = other.dataset.epoch
        rest = [tuple(map(np.asarray, batch)) for batch in opened(other, after)]
        other.dataset.epoch = epoch
        self.assertSame([*begun, *rest], dataset)

    def test_resumes_at_random_places_with_any_numbers_of_workers(self):
        draws = random.Random(7)
        for before, after in [*itertools.product(range(5), repeat=2), *[(0, 0)] * 25]:
            with self.subTest(before=before, after=after):
                self.resume(draws, before, after)

    def test_ranks_share_each_epoch_without_repeats(self):
        whole = self.dataset(balance="none", count=None)
        for epoch in range(2):
            ids = []
            for rank in range(3):
                share = self.dataset(balance="none", count=None, rank=rank, ranks=3)
                share.epoch = epoch
                ids.extend(share.ids.tolist())
            self.assertEqual(len(set(ids)), len(ids))
            self.assertEqual(len(ids), len(whole))

    def test_every_batch_of_every_rank_is_balanced(self):
        for classes, ranks in itertools.product((2, 3, 4), repeat=2):
            folder = pathlib.Path(self.folder.name) / f"classes-{classes}"
            if not folder.exists():
                cut_small(folder, classes)
            ids = []
            for rank in range(ranks):
                share = libfrag.Dataset(folder / "gels.frag", count=203, rank=rank, ranks=ranks)
                ids.extend(share.ids.tolist())
                for _, labels in libfrag.Loader(share, 7):
                    self.assertLessEqual(np.ptp(np.bincount(labels, minlength=classes)), 1)
            self.assertEqual(len(ids), 203)
            self.assertEqual(len(set(ids)), 203)

    def test_an_epoch_that_0_2_0_began_keeps_its_shares(self):
        whole, loader = self.dataset(), libfrag.Loader(self.dataset(rank=1, ranks=3), 5)
        loader.load_state_dict({"dataset": whole.id, "sample": whole.sample(0), "taken": 30})
        self.assertEqual(loader.state_dict()["shares"], 1)
        np.testing.assert_array_equal(joined(loader)[0], whole.batch(slice(31, None, 3))[0])
        self.assertEqual(np.bincount(joined(loader)[1]).tolist(), [10, 10, 10])

    def test_a_state_fits_another_number_of_ranks(self):
        loaders = [libfrag.Loader(self.dataset(rank=rank, ranks=3), 5) for rank in range(3)]
        running = [iter(loader) for loader in loaders]
        seen = [next(batches) for batches in running for _ in range(2)]
        other = libfrag.Loader(self.dataset(), 5)
        other.load_state_dict(loaders[1].state_dict())
        self.assertSame(other, self.dataset(), first=30)
        self.assertEqual(sum(len(labels) for _, labels in seen), 30)

    def test_each_epoch_has_other_fragments(self):
        loader = libfrag.Loader(self.dataset(), 32)
        first, second = joined(loader), joined(loader)
        self.assertEqual(loader.dataset.epoch, 2)
        self.assertFalse(np.array_equal(first[0], second[0]))

    def test_an_interrupted_epoch_begins_anew(self):
        loader = libfrag.Loader(self.dataset(), 32)
        next(iter(loader))
        self.assertSame(loader, self.dataset())

    def test_the_epoch_after_a_resumed_one_is_whole(self):
        for workers in (0, 2):
            with self.subTest(workers=workers):
                loader = libfrag.Loader(self.dataset(), 32)
                loader.load_state_dict(loader.state_dict(1))
                self.assertEqual(sum(len(labels) for _, labels in opened(loader, workers)), 58)
                loader.dataset.epoch = 1
                self.assertEqual(sum(len(labels) for _, labels in opened(loader, workers)), 90)

    def test_two_iterations_do_not_disturb_each_other(self):
        loader = libfrag.Loader(self.dataset(), 16)
        for first, second in zip(loader, loader):
            np.testing.assert_array_equal(first[0], second[0])

    def test_a_state_after_the_last_batch_is_of_the_next_epoch(self):
        loader = libfrag.Loader(self.dataset(rank=0, ranks=4), 10)
        state = loader.state_dict(len(loader))
        self.assertEqual((state["sample"]["round"], state["taken"]), (1, 0))

    def test_drop_last_leaves_out_the_short_batch(self):
        loader = libfrag.Loader(self.dataset(), 40, drop_last=True)
        self.assertEqual([len(labels) for _, labels in loader], [40, 40])
        self.assertEqual(len(loader), 2)

    def test_drop_last_gives_all_ranks_as_many_batches(self):
        shares = [self.dataset(count=79, rank=rank, ranks=2) for rank in range(2)]
        loaders = [libfrag.Loader(share, 20, drop_last=True) for share in shares]
        self.assertEqual([len(list(loader)) for loader in loaders], [1, 1])

    def test_a_holdout_is_the_same_in_every_epoch(self):
        held = set(self.dataset(count=None, balance="none", holdout=0.4, side="test").ids)
        train = self.dataset(count=None, balance="none", holdout=0.4)
        for train.epoch in range(6):
            self.assertFalse(held & set(train.ids))

    def test_an_earlier_state_keeps_the_holdout_of_its_epochs(self):
        loader = libfrag.Loader(self.dataset(count=None, holdout=0.4), 8)
        state = loader.state_dict()
        del state["sample"]["holdout_round"]
        with self.assertWarnsRegex(UserWarning, "other groups in each epoch"):
            loader.load_state_dict(state)
        self.assertEqual(loader.state_dict(), state)
        for epoch in range(4):
            then = self.dataset(count=None, holdout=0.4, holdout_round=epoch)
            loader.dataset.epoch = then.epoch = epoch
            np.testing.assert_array_equal(loader.dataset.ids, then.ids)

    def test_a_state_of_another_sample_is_refused(self):
        state = libfrag.Loader(self.dataset(), 8).state_dict()
        with self.assertRaisesRegex(libfrag.Error, "the state is of sample"):
            libfrag.Loader(self.dataset(seed=4), 8).load_state_dict(state)

    def test_workers_can_start_while_threads_render(self):
        loader = libfrag.Loader(self.dataset(), 10)
        batches = iter(loader)
        begun = [next(batches)]
        rest = opened(libfrag.Loader(self.dataset(), 10), 2)
        self.assertSame([tuple(map(np.asarray, batch)) for batch in rest], self.dataset())
        self.assertSame([*begun, *batches], self.dataset())

    def test_no_thread_is_left_when_the_process_is_copied(self):
        before = len(os.listdir("/proc/self/task"))
        for _ in range(20):
            batches = iter(libfrag.Loader(self.dataset(), 10))
            next(batches)
            libfrag.loader._pause_all()  # as os.fork() does first
            left = len(os.listdir("/proc/self/task"))
            libfrag.loader._release_all()
            self.assertLessEqual(left, before)

    def test_workers_see_a_new_epoch(self):
        dataset = self.dataset()
        settings = {"num_workers": 2, "persistent_workers": True, "batch_size": 30}
        batches = torch.utils.data.DataLoader(dataset, **settings)
        for epoch in range(2):
            dataset.epoch = epoch
            self.assertSame([tuple(map(np.asarray, batch)) for batch in batches], dataset)


def report_hang():
    """Prints what this process and its children do, and ends the test."""
    for child in multiprocessing.active_children():
        os.kill(child.pid, signal.SIGUSR1)
    faulthandler.dump_traceback()
    os._exit(1)


if __name__ == "__main__":
    faulthandler.register(signal.SIGUSR1)
    watch = threading.Timer(400, report_hang)
    watch.daemon = True
    watch.start()
    unittest.main(warnings="ignore")  # of more workers than processors
