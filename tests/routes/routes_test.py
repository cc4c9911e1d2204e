# SPDX-License-Identifier: Apache-2.0
"""Draws recipes, requests and routes, and compares the batches with those of the plainest route.

That is: draw the ids, and render each alone from the dataset's folder.

    routes_test.py [--draws N] [--seed N]
"""

import argparse
import itertools
import json
import os
import random
import subprocess
import tempfile
from pathlib import Path

import numpy as np
from places import random_places

import libfrag
from programs import BIN

DRAWS_PER_RECIPE = 12
KINDS_OF_IMAGES = ["whole", "small", "large", "small", "large"]
# Of the permutations, the renderer's tasks and batches, the loader's queue, the chunks of mirrors,
# the search for groups that are not held out, and the tars of places.py.
INTERNAL_SIZES = [8, 64, 128, 256, 512, 700, 1024]


def sums_of(images):
    levels = images.reshape(len(images), -1).astype(np.int64)
    return (levels @ np.arange(1, levels.shape[1] + 1)).tolist()


def in_batches(items, size):
    return [items[first : first + size] for first in range(0, len(items), size)]


def is_even(labels, classes):
    return np.ptp(np.bincount(labels, minlength=classes)) <= 1


class Trial:
    """One request on one place. A fragment is (id, class, sum of its pixels)."""

    def __init__(self, draws, feed, recipe, places, cache):
        self.draws, self.feed, self.places, self.cache = draws, feed, places, cache
        self.route = draws.choice([*places, "mirror"])
        self.plain_place = places["tars" if self.route == "tars" else "folder"]
        self.edge = draws.choice([6, 8, 16])
        self.batch = draws.choice([1, 2, 5, 7, 8, 32, 100])
        self.folder = libfrag.Dataset(places["folder"], count=1, size=self.edge)
        self.classes = len(self.folder.classes)
        self.sample = self.draw_sample()
        rotates = recipe["fit"] != "whole" and self.route != "tars"
        augment = draws.choice(["none", "none", "turns,noise", "rotate" if rotates else "none"])
        self.local = {"batch": self.batch, "augment": augment}

    def draw_sample(self):
        draws = self.draws
        weights = {name: draws.randint(1, 5) for name in self.folder.classes}
        parts = draws.randint(1, 3)
        sample = {
            "seed": draws.randrange(100),
            "balance": draws.choice(["class", "class", "class", "none", weights]),
            "policy": draws.choice(["random", "random", "static", "dynamic", "hybrid"]),
            "parts": parts,
            "part": draws.randrange(parts),
            "holdout": draws.choice([0, 0, 0.3]),
            "count": draws.choice(INTERNAL_SIZES) + draws.randint(-2, 2),
        }
        return sample | {"repeats": True}

    def plain(self, epoch=0):
        dataset = libfrag.Dataset(self.plain_place, size=self.edge, **self.sample)
        dataset.epoch = epoch
        ids = in_folder = dataset.ids.tolist()
        if self.route == "tars":
            in_folder = [int(dataset.source_of(one).split("/")[1]) for one in ids]
        sums = sums_of(np.stack([self.folder.render(one) for one in in_folder]))
        names = [self.folder.source_of(one).split("/")[0] for one in in_folder]
        return list(zip(ids, map(self.folder.classes.index, names), sums, strict=True))

    def fed(self, place, **changes):
        """Epochs of batches of (id, class, row, sum)."""
        request = {"place": place, "sample": self.sample, "local": self.local, "edge": self.edge}
        request |= {"cache": self.cache, "threads": self.draws.randint(1, 3)}
        request |= {"epoch": 0, "step": 0, "rank": 0, "ranks": 1} | changes
        print(json.dumps(request), file=self.feed.stdin, flush=True)
        answer = self.feed.stdout.readline()
        assert answer, f"the program feed ended on {request}"
        return json.loads(answer)

    def expect_plain(self, epoch, fragments):
        kept = 3 if self.local["augment"] == "none" else 2
        found = [[(one[0], one[1], one[3])[:kept] for one in batch] for batch in epoch]
        assert found == in_batches([one[:kept] for one in fragments], self.batch)

    def expect_route(self, whole, ranks, **changes):
        """The route gives the batches `whole`, from any of them on, to any number of ranks."""
        epoch = self.draws.choice([0, self.draws.randrange(len(whole))])
        step = self.draws.choice([0, self.draws.randint(0, len(whole[epoch]))])
        place = self.places[self.route]
        changes |= {"epoch": epoch, "step": step, "ranks": ranks}
        shares = [
            [*itertools.chain(*self.fed(place, rank=rank, **changes))] for rank in range(ranks)
        ]
        wanted = [*itertools.chain(*whole[epoch:])][step:]
        for batch, *parts in zip(wanted, *shares, strict=True):
            assert sorted(itertools.chain(*parts), key=lambda one: one[2]) == batch
            if self.sample["balance"] == "class" and "earlier_tasks" not in changes:
                assert all(is_even([one[1] for one in part], self.classes) for part in parts)

    def fit(self):
        self.local["epochs"] = self.draws.randint(1, 2)
        whole = self.fed(self.plain_place)
        assert len(whole) == self.local["epochs"]
        for number, epoch in enumerate(whole):
            self.expect_plain(epoch, self.plain(number))
        self.expect_route(whole, self.draws.choice([1, 1, 2, 3, 4]))

    def task(self):
        """Each epoch of a task is another order of its sample."""
        fragments = self.plain()
        per_epoch = len(in_batches(fragments, self.batch))
        self.local["batches"] = self.draws.choice(["even", "shuffled"])
        self.local["steps"] = self.draws.randint(1, 3 * per_epoch)
        whole = self.fed(self.plain_place, earlier_tasks=0)
        assert sum(map(len, whole)) == self.local["steps"]
        for epoch in whole[: self.local["steps"] // per_epoch]:
            order = sorted(itertools.chain(*epoch))
            self.expect_plain(in_batches(order, self.batch), sorted(fragments))
        self.expect_route(whole, 1, earlier_tasks=0)

    def rounds(self):
        """Short tasks go through a fixed partition, and then begin again."""
        self.sample["policy"] = "static"
        fragments = self.plain()
        steps = max(1, len(fragments) // self.batch // self.draws.randint(2, 4))
        self.local |= {"batches": "even", "steps": steps, "onward": True}
        used = steps * self.batch
        endless = itertools.cycle(fragments)
        for earlier in range(len(fragments) // used + 1):
            whole = self.fed(self.plain_place, earlier_tasks=earlier)
            self.expect_plain(whole[0], [*itertools.islice(endless, min(used, len(fragments)))])
            self.expect_route(whole, 1, earlier_tasks=earlier)

    def python(self):
        """Ranks take some batches, and as many or other ranks resume."""
        fragments = [one[1:] for one in self.plain()]
        ranks = self.draws.randint(1, 4)
        later = self.draws.choice([ranks, 1])
        loaders = self.loaders(ranks)
        steps = self.draws.randint(0, (len(fragments) // ranks - 1) // self.batch)
        begun = [[*itertools.islice(loader, steps)] for loader in loaders]
        resumed = self.loaders(later)
        for loader in resumed:
            loader.load_state_dict(loaders[-1].state_dict())
        taken = steps * self.batch * ranks
        for shares, wanted in ((begun, fragments[:taken]), (resumed, fragments[taken:])):
            found = []
            for images, labels in itertools.chain(*shares):
                assert self.sample["balance"] != "class" or is_even(labels, self.classes)
                found += zip(labels.tolist(), sums_of(images), strict=True)
            assert sorted(found) == sorted(wanted)
            assert len(shares) > 1 or found == wanted

    def loaders(self, ranks):
        os.environ["XDG_CACHE_HOME"] = self.cache
        # Room for all decoded sources, or for one; the renderer then makes larger batches.
        settings = {"size": self.edge, "cache_bytes": self.draws.choice([1 << 30, 1])}
        settings |= {"ranks": ranks, **self.sample}
        place = self.places[self.route]
        shares = [libfrag.Dataset(place, rank=rank, **settings) for rank in range(ranks)]
        return [libfrag.Loader(share, self.batch) for share in shares]


def try_recipe(draws, feed, images, count):
    with tempfile.TemporaryDirectory() as name, random_places(draws, images, Path(name)) as scene:
        for number in range(count):
            cache = f"{name}/cache-{draws.choice([number, number, 'warm'])}"
            trial = Trial(draws, feed, *scene, cache)
            kind = draws.choice([trial.fit, trial.fit, trial.task, trial.rounds, trial.python])
            try:
                kind()
            except Exception:
                print(kind.__name__, trial.route, scene[0], trial.sample, trial.local, sep="\n")
                raise


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--draws", type=int, default=60)
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    draws = random.Random(arguments.seed)
    kinds = itertools.cycle(KINDS_OF_IMAGES)
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen([os.path.join(BIN, "feed")], **pipes) as feed:
        for done in range(0, arguments.draws, DRAWS_PER_RECIPE):
            try_recipe(draws, feed, next(kinds), min(DRAWS_PER_RECIPE, arguments.draws - done))
    print(f"{arguments.draws} draws agree")


if __name__ == "__main__":
    main()
