# SPDX-License-Identifier: Apache-2.0
"""Seeded series of changes to a dataset and its copy, with kills of the commands.

    series_test.py [--series 200] [--seed 1] [--features]

No image changes its split, the dataset agrees with the folder and the table, a kill leaves the old
or the new version, and the copy equals the origin. After a withdrawal, no file next to them has the
image or its name. With --features, which needs fragtrain, a reader of the mirror caches images and
their features, and loses the withdrawn ones. The seed fixes the changes, and the number of writes
after which a kill is sent.
"""

import argparse
import collections
import json
import os
import random
import shutil
import subprocess
import tempfile
from dataclasses import dataclass, replace
from pathlib import Path

from changing_images import (
    RECIPE,
    digest,
    files_of,
    get,
    id_of,
    kill_frag,
    picture,
    put,
    require_whole,
    rows_of,
    wait_for_version,
)

from programs import BIN, fragd, program

STEPS = 4
COUNTS = collections.Counter()


@dataclass(frozen=True)
class Image:
    name: str
    pixels: int  # the seed of its noise
    label: str
    patient: str


class Series:
    """The images are kept by a number that stays through moves and replacements."""

    def __init__(self, seed, encoder):
        self.encoder = encoder
        self.random = random.Random(seed)
        self.has_table = self.random.random() < 0.6
        self.numbers = iter(range(1000, 10000))
        self.folder = {}
        self.swapped = set()  # names that earlier versions may have for other images
        self.withdrawn = []  # their files stay in the folder
        for _ in range(12):
            self.add()
        self.write()
        labels = ["--labels", "labels.csv"] if self.has_table else []
        program("frag", "cut", "im", "d", *RECIPE, *labels)
        self.dataset = dict(self.folder)
        self.splits = {key: rows_of("d")[image.name]["split"] for key, image in self.folder.items()}

    def name(self, label):
        return f"{'x' if self.has_table else label}/image-{next(self.numbers)}.png"

    def patient(self):
        return f"patient-{self.random.randrange(10, 22)}" if self.has_table else ""

    def add(self):
        key, label = next(self.numbers), self.random.choice("abc")
        self.folder[key] = Image(self.name(label), key, label, self.patient())

    def change(self):
        """Changes up to four images of the folder, each in one way."""
        keys = self.random.sample(sorted(self.folder), 5)
        partner = keys.pop()
        for key in keys[: self.random.randint(1, 4)]:
            image, label = self.folder[key], self.random.choice("abc")
            kind = self.random.choice(
                ["add", "remove", "move", "label", "replace", "swap", "group"]
            )
            if kind == "remove" and len(self.folder) > 8:
                del self.folder[key]
            elif kind == "move":
                self.folder[key] = replace(image, name=self.name(image.label))
            elif kind == "label":
                name = image.name if self.has_table else self.name(label)
                self.folder[key] = replace(image, name=name, label=label)
            elif kind == "replace":
                self.folder[key] = replace(image, pixels=next(self.numbers))
            elif kind == "swap":
                other = self.folder[partner]
                self.swapped |= {image.name, other.name}
                self.folder[key] = replace(image, name=other.name, label=other.label)
                self.folder[partner] = replace(other, name=image.name, label=image.label)
            elif kind == "group" and self.has_table:
                self.folder[key] = replace(image, patient=self.patient())
            else:
                kind = "add"
                self.add()
            COUNTS[kind] += 1

    def write(self):
        images = [*self.folder.values(), *self.withdrawn]
        wanted = {image.name: picture(image.pixels) for image in images}
        present = files_of("im")
        for name in present.keys() - wanted.keys():
            os.remove(f"im/{name}")
        for name, data in wanted.items() - present.items():
            put(f"im/{name}", data)
        if self.has_table:
            lines = [f"{one.name},{one.label},{one.patient}\n" for one in images]
            put("im/labels.csv", "".join(["path,class,patient\n", *lines]).encode())

    def joins_splits(self, images):
        pairs = {
            (one.patient, self.splits[key]) for key, one in images.items() if key in self.splits
        }
        return self.has_table and len(pairs) > len(dict(pairs))

    def killed(self, arguments, dataset):
        """Kills the command at times. It must leave a whole version; returns the id of that."""
        if self.random.random() < 0.7:
            ends = ("", "/store", ".part", ".part/store", ".versions")
            folders = [".", *(dataset + end for end in ends)]
            before = id_of(dataset)
            if kill_frag(arguments, folders, self.random.randint(1, 32)):
                # Any reader completes a committed change, and refuses what still has to be mended.
                read = subprocess.run(
                    [f"{BIN}/frag", "info", dataset], capture_output=True, check=False
                )
                assert read.returncode == 0 or b"were withdrawn" in read.stderr, read.stderr
                require_whole(dataset)
                COUNTS[
                    f"kills of {arguments[0]}, {'old' if id_of(dataset) == before else 'new'}"
                ] += 1
        return id_of(dataset)

    def update(self):
        usable = dict(self.folder)
        self.change()
        self.write()
        removes = self.random.random() < 0.7
        wanted = self.folder if removes else {**self.dataset, **self.folder}
        arguments = ["update", "im", "d", "--divide-groups", *(["--remove"] if removes else [])]
        before = id_of("d")
        if self.joins_splits(wanted):
            assert "two splits" in program("frag", *arguments, status=3) and id_of("d") == before
            COUNTS["refusals"] += 1
            self.folder = usable
            self.write()
            return
        between = self.killed(arguments, "d")
        program("frag", *arguments)
        assert between in (before, id_of("d"))
        self.dataset = dict(wanted)
        self.compare()

    def read(self, url):
        """As another machine. Returns the numbers of images and of features in its cache."""
        wait_for_version(url, "d")
        os.environ["XDG_CACHE_HOME"] = os.path.abspath("reader")
        program("fragtrain", "embed", url, "--from", self.encoder, "--threads", 1)
        os.environ["XDG_CACHE_HOME"] = os.path.abspath("cache")
        patterns = ("sources/*.png", "features/*/*/*")
        return [len(list(Path("reader/libfrag").glob(one))) for one in patterns]

    def withdraw(self, url):
        cached = self.read(url) if self.encoder else []
        key = self.random.choice(sorted(self.folder))
        image = self.folder.pop(key)
        del self.dataset[key]
        self.withdrawn.append(image)
        arguments, before = ["withdraw", "d", "--image", image.name], id_of("d")
        program("frag", *arguments, status=0 if self.killed(arguments, "d") == before else 4)
        COUNTS["withdrawals"] += 1
        self.compare()
        if self.encoder:
            assert self.read(url) == [count - 1 for count in cached], cached
            self.require_no_trace("reader")
            mark = digest(b"libfrag/withdrawn/1|" + digest(picture(image.pixels)).encode())
            features = files_of("reader/libfrag/features").values()
            assert not any(mark.encode() in data for data in features)

    def require_no_trace(self, *datasets):
        traces = [one.name.encode() for one in self.withdrawn if one.name not in self.swapped]
        traces += [picture(one.pixels) for one in self.withdrawn]
        for path, data in files_of(".").items():
            if path.startswith(datasets):
                assert not any(trace in data for trace in traces), path

    def compare(self):
        require_whole("d")
        rows = rows_of("d")
        assert rows.keys() == {image.name for image in self.dataset.values()}
        self.splits = {key: split for key, split in self.splits.items() if key in self.dataset}
        for key, image in self.dataset.items():
            row = rows[image.name]
            assert row["split"] == self.splits.setdefault(key, row["split"]), image
            assert row["sha256"] == digest(picture(image.pixels)), image
            assert (row["class"], row["group"]) == (image.label, image.patient or image.name), row
        assert not self.joins_splits(self.dataset)
        self.require_no_trace("d")

    def mirror(self, url):
        wait_for_version(url, "d")
        before = id_of("copy")
        assert self.killed(["mirror", url, "copy"], "copy") in (before, id_of("d"))
        program("frag", "mirror", url, "copy")
        assert files_of("copy") == files_of("d"), (files_of("copy").keys(), files_of("d").keys())
        self.require_no_trace("copy")

    def run(self):
        shutil.copytree("d", "copy")
        with fragd("d") as (_, url):
            tables = {}
            for step in range(STEPS):
                tables[id_of("d")] = Path("d/sources.jsonl").read_bytes()
                self.withdraw(url) if self.random.random() < 0.2 else self.update()
                if step == STEPS - 1 or self.random.random() < 0.5:
                    self.mirror(url)
            for version, table in tables.items():
                status, body = get(f"{url}/files/sources.jsonl?dataset={version}")
                if any(digest(picture(one.pixels)).encode() in table for one in self.withdrawn):
                    assert status == 409
                elif not any(one.name.encode() in table for one in self.withdrawn):
                    assert (status, body) == (200, table)


def train_encoder(home):
    for i in range(4):
        put(home / f"im/{i % 2}/{i}.png", picture(i))
    program("frag", "cut", "im", "d", *RECIPE, "--split", "train", cwd=home)
    program("fragtrain", "fit", "d", "-o", "run", "--input", 32, "--epochs", 1, cwd=home)
    return home / "run"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--series", type=int, default=5)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--features", action="store_true")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as home:
        encoder = train_encoder(Path(home)) if options.features else None
        for seed in range(options.seed, options.seed + options.series):
            print("seed", seed, flush=True)
            with tempfile.TemporaryDirectory() as work:
                os.chdir(work)
                os.environ["XDG_CACHE_HOME"] = os.path.abspath("cache")
                Series(seed, encoder).run()
                os.chdir("/")
    print(json.dumps(dict(sorted(COUNTS.items()))))
    for command in ("update", "withdraw", "mirror") if options.series >= 5 else ():
        assert any(what.startswith(f"kills of {command}") for what in COUNTS), command


if __name__ == "__main__":
    main()
