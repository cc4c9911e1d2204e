#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The Python package gives the same fragments, datasets and errors as the programs."""
import os
import pathlib
import pickle
import signal
import subprocess
import sys
import tempfile
import threading
import unittest

sys.dont_write_bytecode = True
import numpy as np

import libfrag
from services import until
from small_dataset import cut_small


def printed(*command):
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


class PackageTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.gels = cut_small(self.folder)

    def test_draws_the_fragments_of_frag_sample(self):
        draw = ["--count", "20", "--seed", "5", "--round", "3"]
        ids = printed("frag", "sample", self.gels, *draw, "--ids").split()
        dataset = libfrag.Dataset(self.gels, count=20, seed=5)
        dataset.epoch = 3
        self.assertEqual(dataset.ids.tolist(), [int(id) for id in ids])

    def test_the_test_split_of_a_fold_is_that_fold(self):
        libfrag.split(self.gels, folds=3)
        held_out = libfrag.Dataset(self.gels, "test", fold=1, balance="none").ids
        fold = libfrag.Dataset(self.gels, "fold1", balance="none").ids
        self.assertEqual(set(held_out), set(fold))

    def test_reads_tars_and_mirrors_as_the_folder(self):
        dataset = libfrag.Dataset(self.gels, balance="none")
        tars = self.folder / "tars"
        printed("frag", "pack", self.gels, "-o", tars, "--split", "train")
        packed = libfrag.Dataset(tars, balance="none")
        self.assertEqual(len(packed), len(dataset))
        images = {image.tobytes() for image, _ in dataset}
        self.assertEqual({image.tobytes() for image, _ in packed}, images)
        server = subprocess.Popen(
            ["fragd", self.gels, "--port", "0"], stdout=subprocess.PIPE, text=True
        )
        try:
            address = server.stdout.readline().split()[-1]
            mirrored = libfrag.Dataset(address, balance="none")
            np.testing.assert_array_equal(mirrored.ids, dataset.ids)
            np.testing.assert_array_equal(mirrored[7][0], dataset[7][0])
        finally:
            server.terminate()
            server.communicate()

    def test_resizes_and_converts(self):
        image, _ = libfrag.Dataset(self.gels, size=8, channels=3)[0]
        self.assertEqual((image.shape, image.dtype), ((8, 8, 3), np.uint8))

    def test_keeps_16_bits(self):
        levels = np.arange(32 * 32, dtype=np.uint16) * 64
        deep = self.folder / "deep" / "class"
        deep.mkdir(parents=True)
        (deep / "ramp.pgm").write_bytes(b"P5 32 32 65535\n" + levels.astype(">u2").tobytes())
        keys = {"fit": "whole", "bits": 16, "channels": "gray", "split": "train"}
        libfrag.cut(deep.parent, self.folder / "deep.frag", **keys)
        image, _ = libfrag.Dataset(self.folder / "deep.frag")[0]
        np.testing.assert_array_equal(image.ravel(), levels)

    def test_copies_by_pickle_draw_the_same(self):
        dataset = libfrag.Dataset(self.gels, count=12, seed=2, rank=1, ranks=2)
        dataset.epoch = 4
        copy = pickle.loads(pickle.dumps(dataset))
        np.testing.assert_array_equal(copy.ids, dataset.ids)

    def test_errors_have_the_message_and_a_code(self):
        with self.assertRaisesRegex(libfrag.Error, "not a dataset") as caught:
            libfrag.Dataset(self.folder / "nothing")
        self.assertEqual(caught.exception.code, "not_found")

    def test_checks_splits_and_plans(self):
        leaks = libfrag.check(self.gels).leaks
        self.assertEqual(leaks, [])
        before = libfrag.Dataset(self.gels).id
        self.assertNotEqual(libfrag.split(self.gels, folds=3), before)
        self.assertEqual(libfrag.undo_split(self.gels), before)
        plan = libfrag.plan(self.folder / "images", tile=16, angles="0")
        self.assertEqual(sum(plan.classes.values()), plan.fragments)

    def test_predicts_as_fragtrain(self):
        run, images = self.folder / "run", self.folder / "images"
        fit = ["--input", "16", "--epochs", "1", "--count", "24", "--threads", "1", "-o", run]
        printed("fragtrain", "fit", self.gels, *fit)
        rows = printed("fragtrain", "predict", run, images).splitlines()[1:]
        predictions = libfrag.predict(run, images)
        self.assertEqual(
            [(one.image, one.label) for one in predictions],
            [tuple(row.split(",")[:2]) for row in rows],
        )
        for one, row in zip(predictions, rows):
            self.assertAlmostEqual(one.unfamiliar, float(row.split(",")[5]), delta=0.01)
        with self.assertRaises(libfrag.Error) as caught:
            libfrag.predict(self.folder / "nothing", images)
        self.assertEqual(caught.exception.code, "not_found")

    def test_ctrl_c_ends_a_cut(self):
        large, count = self.folder / "large", 2000
        printed("frag", "synth", large, "--size", "800x800", "--per-class", "1")
        image = min(large.glob("*/*.png"))
        for number in range(count):  # minutes of work
            os.link(image, image.with_name(f"{number}.png"))
        journal = self.folder / "large.frag.part" / "journal.jsonl"

        def press_during_the_cut():
            until(lambda: journal.exists() and journal.read_text().count("\n") > 1, "an image")
            os.kill(os.getpid(), signal.SIGINT)

        threading.Thread(target=press_during_the_cut, daemon=True).start()
        with self.assertRaises(KeyboardInterrupt):
            libfrag.cut(large, self.folder / "large.frag", min_detail=0.01)
        self.assertLess(journal.read_text().count("\n"), count)
        self.assertFalse((self.folder / "large.frag").exists())
        libfrag.plan(self.folder / "images", tile=16)  # the next call works


if __name__ == "__main__":
    unittest.main()
