# SPDX-License-Identifier: Apache-2.0
"""Writes and checks the folder of a release: an archive of its files, and its answers."""

import contextlib
import csv
import json
import os
import shutil
import sys
import tarfile
import tempfile
from pathlib import Path

from programs import program

# In an archive, this stands for the folder in which its files were written.
PLACE = "/place-of-the-archive"


def fragtrain(*words):
    return json.loads(program("fragtrain", *words, "--threads", 1, "--json"))


def table(path):
    def value(cell):
        with contextlib.suppress(ValueError):
            return float(cell)
        return cell

    with open(path, newline="", encoding="utf-8") as file:
        return [{key: value(cell) for key, cell in row.items()} for row in csv.DictReader(file)]


def only(keys, record):
    return {key: record[key] for key in keys.split()}


def predicted(model, images="new", *options):
    return fragtrain("predict", model, f"images/{images}", *options)["images"]


def evaluated(model, dataset, *options):
    said = fragtrain(
        "eval", model, dataset, "--split", "train", "--predictions", "eval.csv", *options
    )
    rows = [row | {"truth": row.get("class")} for row in table("eval.csv")]  # its title up to 0.7.0
    return {"seen": only("trained not_trained", said["seen"]), "rows": rows}


def distance(now, then, limit, place):
    """The largest difference between numbers. All else must be equal, but new keys pass."""
    if isinstance(then, dict):
        assert then.keys() <= now.keys(), (place, now, then)
        keys = list(then)
    elif isinstance(then, list):
        assert len(now) == len(then), (place, now, then)
        keys = range(len(then))
    elif isinstance(then, float):
        assert now is not None and abs(now - then) <= limit, (place, now, then)
        return abs(now - then)
    elif now is None and place.endswith("/check"):
        # A model whose test was too small marked every answer up to 0.7.0, and now marks none.
        assert then is not False, place
        return 0
    else:
        assert now == then, (place, now, then)
        return 0
    return max((distance(now[key], then[key], limit, f"{place}/{key}") for key in keys), default=0)


@contextlib.contextmanager
def empty_folder():
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        os.environ["XDG_CACHE_HOME"] = os.path.join(folder, "cache")
        os.environ["XDG_STATE_HOME"] = os.path.join(folder, "cache/state")
        yield


def stored_paths():
    return [one for one in Path().rglob("*") if one.parts[0] != "cache"]


def replace_place(old, new):
    """In texts and links, since some files name others by their full paths."""
    for path in stored_paths():
        if path.is_symlink():
            target = os.readlink(path)
            path.unlink()
            path.symlink_to(target.replace(old, new))
        elif path.is_file() and old.encode() in (content := path.read_bytes()):
            assert b"\0" not in content, f"{path} is no text, but names {old}"
            before = path.stat()
            path.write_bytes(content.replace(old.encode(), new.encode()))
            os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


def without_owner(member):
    member.uid, member.gid, member.uname, member.gname = 0, 0, "", ""
    member.mtime = int(member.mtime)
    return member


class Release:
    """`parts` has, by name, a function that returns answers, and the limit for their numbers."""

    def __init__(self, version, parts):
        self.version, self.parts = version, parts
        self.folder = Path(__file__).resolve().parent / version
        self.archive, self.answers = self.folder / "stored.tar.xz", self.folder / "answers.json"

    def answers_of(self, part):
        with empty_folder():
            shutil.unpack_archive(self.archive)
            replace_place(PLACE, os.getcwd())
            return self.parts[part][0]()

    def recorded(self):
        return json.loads(self.answers.read_text())

    def check(self, recorded):
        """The parts that the command line names; default: all."""
        for part in sys.argv[1:] or self.parts:
            largest = distance(self.answers_of(part), recorded[part], self.parts[part][1], part)
            print(f"{part}: differs by at most {largest:.1e}", flush=True)

    def write(self, steps):
        """Packs what the steps leave in an empty folder, and records the answers for it."""
        if self.folder.exists() or program("frag", "--version").split() != ["frag", self.version]:
            sys.exit(f"only the programs of {self.version} write its folder, and only once")
        with empty_folder():
            for step in steps:
                step()
            self.pack()
        self.record()

    def pack(self):
        self.folder.mkdir(exist_ok=True)
        replace_place(os.getcwd(), PLACE)
        with tarfile.open(self.archive, "w:xz") as tar:
            for name in sorted(set(os.listdir()) - {"cache"}):
                tar.add(name, filter=without_owner)

    def record(self):
        answers = {part: self.answers_of(part) for part in self.parts}
        self.answers.write_text(json.dumps(answers, indent=1) + "\n")
