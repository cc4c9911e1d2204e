# SPDX-License-Identifier: Apache-2.0
"""Cuts a folder with each recipe of manifests/ and compares classes, splits and counts with the
published ones.

    manifests_test.py made [NAME...]    small folders of the described form, created here
    manifests_test.py real [NAME...]    the real images, if they are installed
"""
import collections
import json
import os
import re
import struct
import subprocess
import sys
import tempfile

import cv2
import numpy

SOURCE = os.environ["FRAG_SOURCE_DIR"]
FRAG = os.path.join(os.environ["FRAG_BIN_DIR"], "frag")
DATA = os.environ.get("FRAG_TEST_DATA", os.path.join(SOURCE, "..", "shared", "data"))
FASHION_MNIST = "/usr/share/datasets/fashion-mnist"
random = numpy.random.default_rng(1)


def manifest(name):
    return os.path.join(SOURCE, "manifests", name + ".toml")


def equal(one, two, what):
    assert one == two, f"{what}: {one} is not {two}"


def frag(*arguments, status=0):
    done = subprocess.run([FRAG, *arguments], capture_output=True, text=True)
    message = f"frag {arguments} exited with {done.returncode}: {done.stderr}"
    assert done.returncode == status, message
    return done.stdout


def commands_in(comments):
    """The shell commands in a manifest's comments: "# $ " begins one, "# > " continues it."""
    for command in re.findall(r"^# \$ (.*(?:\n# > .*)*)$", comments, re.M):
        yield command.replace("\n# > ", "\n")


class Cut:
    """The dataset that a manifest makes from a folder, after the commands in its comments."""

    def __init__(self, name, images):
        for command in commands_in(open(manifest(name)).read()):
            subprocess.run(["bash", "-euc", command], cwd=images, check=True)
        self.dataset = name + ".frag"
        frag("cut", images, self.dataset, "--recipe", manifest(name), "--strict")
        self.info = json.loads(frag("info", self.dataset, "--json"))
        with open(os.path.join(self.dataset, "sources.jsonl")) as rows:
            self.rows = [json.loads(row) for row in rows]

    @property
    def classes(self):
        return self.info["classes"]

    def sources(self):
        """{split: {class: number of sources}}"""
        return {
            split: {name: cell["sources"] for name, cell in row.items()}
            for split, row in self.info["splits"].items()
        }

    def values(self, *keys):
        """The distinct values of these columns of the table of sources."""
        return {tuple(row[key] for key in keys) for row in self.rows}

    def sources_per_split(self):
        return {split: sum(row.values()) for split, row in self.sources().items()}

    def groups(self):
        """The names of the groups. Fails if a group is in two splits."""
        splits = collections.defaultdict(set)
        for row in self.rows:
            splits[row["group"]].add(row["split"])
        assert all(len(names) == 1 for names in splits.values()), splits
        return sorted(splits)


def write(path, pixels):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    if path.endswith(".gif"):
        write_gif(path, pixels)
    else:
        assert cv2.imwrite(path, pixels), path


def write_gif(path, pixels):
    """Writes a GIF, which OpenCV cannot. Frequent clear codes keep all codes at nine bits."""
    height, width = pixels.shape
    codes = []
    for i, value in enumerate(pixels.reshape(-1).tolist()):
        if i % 200 == 0:
            codes.append(256)
        codes.append(value)
    codes.append(257)
    pairs = numpy.array(codes, "<u2").view(numpy.uint8).reshape(-1, 2)
    bits = numpy.unpackbits(pairs, axis=1, bitorder="little")[:, :9]
    packed = numpy.packbits(bits.reshape(-1), bitorder="little").tobytes()
    with open(path, "wb") as out:
        out.write(b"GIF89a" + struct.pack("<HHBBB", width, height, 0xF7, 0, 0))
        out.write(bytes(level for level in range(256) for _ in range(3)))
        out.write(b"," + struct.pack("<HHHHBB", 0, 0, width, height, 0, 8))
        for at in range(0, len(packed), 255):
            block = packed[at:at + 255]
            out.write(bytes([len(block)]) + block)
        out.write(b"\0;")


def noise(height, width, channels=None):
    """Coarse random blobs: images differ clearly, and files are small."""
    shape = (height // 8 + 1, width // 8 + 1) + ((channels,) if channels else ())
    return cv2.resize(random.integers(0, 256, shape, numpy.uint8), (width, height))


def pva_cryogel():
    for name in ("cells", "fibres"):
        for i in range(3):
            write(f"pva/{name}/{i:04}.jpg", noise(1704, 2272))
    cut = Cut("pva-cryogel", "pva")
    sources = {split: {"cells": 1, "fibres": 1} for split in ("train", "val", "test")}
    equal(cut.sources(), sources, "sources")
    equal({row["fragments"] for row in cut.rows}, {6972}, "the published number of fragments")


def kylberg():
    for name in ("blanket1", "stoneslab1"):
        for letter in "abcd":
            for patch in (1, 2):
                write(f"kylberg/{name}/{name}-{letter}-p{patch:03}.png", noise(576, 576))
    cut = Cut("kylberg", "kylberg")
    sources = {
        "train": {"blanket1": 4, "stoneslab1": 4},
        "val": {"blanket1": 2, "stoneslab1": 2},
        "test": {"blanket1": 2, "stoneslab1": 2},
    }
    equal(cut.sources(), sources, "sources")
    groups = [f"{name}-{letter}" for name in ("blanket1", "stoneslab1") for letter in "abcd"]
    equal(cut.groups(), groups, "groups")
    frag("check", cut.dataset)


def brodatz():
    for plate in (1, 2, 112):
        pixels = noise(640, 640)
        write(f"brodatz/D{plate}.gif", pixels)
    decoded = cv2.VideoCapture("brodatz/D112.gif").read()[1][:, :, 0]
    equal(decoded.tolist(), pixels.tolist(), "the GIF as OpenCV reads it")
    cut = Cut("brodatz", "brodatz")
    equal(sorted(cut.classes), ["D1", "D112", "D2"], "classes")
    equal(cut.sources_per_split(), {"train": 15, "val": 6, "test": 6}, "sources")
    equal(len(cut.groups()), 27, "groups")
    boxes = {tuple(row["box"]) for row in cut.rows}
    equal(boxes, {(x, y, 213, 213) for x in (0, 213, 426) for y in (0, 213, 426)}, "boxes")
    frag("check", cut.dataset)


def published_split(classes, **counts):
    """{split: {class: count}}, with the same count for every class."""
    return {split: dict.fromkeys(classes, count) for split, count in counts.items()}


def cifar_10():
    os.makedirs("cifar10")
    names = "airplane automobile bird cat deer dog frog horse ship truck".split()
    open("cifar10/batches.meta.txt", "w").write("\n".join(names) + "\n\n")
    labels = {}
    for batch in [f"data_batch_{i}" for i in range(1, 6)] + ["test_batch"]:
        records = random.integers(0, 256, (20, 3073), numpy.uint8)
        records[:, 0] = random.permutation(20) % 10
        labels[batch + ".bin"] = records[:, 0].tolist()
        records.tofile(f"cifar10/{batch}.bin")
    cut = Cut("cifar-10", "cifar10")
    equal(cut.classes, names, "classes")
    equal(cut.sources(), published_split(names, train=10, test=2), "the published split")
    for row in cut.rows:
        file, page = row["name"].split("#")
        equal(row["class"], labels[file][int(page)], row["name"])
    frag("verify", cut.dataset, "--pixels")


def cifar_100():
    os.makedirs("cifar100")
    names = sorted(f"thing_{i}" for i in range(100))
    open("cifar100/fine_label_names.txt", "w").write("\n".join(names) + "\n")
    coarse_names = [f"kind_{i}" for i in range(20)]
    open("cifar100/coarse_label_names.txt", "w").write("\n".join(coarse_names) + "\n")
    for split, count in (("train", 500), ("test", 100)):
        records = random.integers(0, 256, (count, 3074), numpy.uint8)
        records[:, 1] = numpy.arange(count) % 100
        records[:, 0] = records[:, 1] // 5
        records.tofile(f"cifar100/{split}.bin")
    cut = Cut("cifar-100", "cifar100")
    equal(cut.classes, names, "the fine classes")
    equal(cut.sources(), published_split(names, train=5, test=1), "the published split")
    frag("verify", cut.dataset, "--pixels")


def tiny_imagenet():
    classes = ["n01443537", "n01629819"]
    notes = []
    for c, name in enumerate(classes):
        for i in range(4):
            write(f"tiny/train/{name}/images/{name}_{i}.JPEG", noise(64, 64, 3 if i else None))
        open(f"tiny/train/{name}/{name}_boxes.txt", "w").write(f"{name}_0.JPEG\t0\t10\t63\t58\n")
        write(f"tiny/val/images/val_{c}.JPEG", noise(64, 64, 3))
        notes.append(f"val_{c}.JPEG\t{name}\t0\t32\t44\t62\n")
    write("tiny/test/images/test_0.JPEG", noise(64, 64, 3))
    open("tiny/val/val_annotations.txt", "w").writelines(notes)
    open("tiny/wnids.txt", "w").write("\n".join(classes) + "\n")
    cut = Cut("tiny-imagenet", "tiny")
    equal(cut.sources(), published_split(classes, train=4, val=1), "the published split")
    equal(cut.values("width", "height", "channels", "fragments"), {(64, 64, 3, 1)}, "images")
    report = open("tiny-imagenet.frag.report.csv").read()
    assert "test/images/test_0.JPEG,not a source" in report, report


def deepfashion():
    for article in range(1, 7):
        for view in ("02_1_front.jpg", "02_3_back.jpg"):
            blouse = f"WOMEN/Blouses_Shirts/id_{article:08}/{view}"
            write(f"inshop/img/{blouse}", noise(256, 256, 3))
            write(f"inshop/img/MEN/Shorts/id_{article + 10:08}/{view}", noise(256, 256, 3))
            write(f"inshop/img/WOMEN-Shorts-id_{article + 20:08}-{view}", noise(300, 200, 3))
    cut = Cut("deepfashion", "inshop")
    equal(cut.classes, ["Blouses_Shirts", "Shorts"], "classes")
    equal(len(cut.groups()), 18, "articles")
    equal(len(cut.rows), 36, "photographs")
    equal(sorted(cut.sources()), ["test", "train", "val"], "splits")


def blood_smears():
    cut = Cut("blood-smears", os.path.join(DATA, "blood-smears"))
    diseases = ["elliptocytosis", "iron_deficiency", "megaloblastic", "thalassemia"]
    equal(cut.classes, diseases, "classes")
    equal(cut.sources_per_split(), {"train": 28, "val": 10, "test": 10}, "sources")
    equal(cut.values("width", "height", "channels"), {(1280, 960, 3)}, "images")
    frag("check", cut.dataset)


def kth_tips_gray():
    cut = Cut("kth-tips-gray", os.path.join(DATA, "kth-tips-gray"))
    equal(len(cut.classes), 10, "classes")
    equal(len(cut.rows), 810, "images")
    equal(len(cut.groups()), 90, "one group per class and distance")
    # Neighbouring distances show the same surface, and the audit reports that.
    found = json.loads(frag("check", cut.dataset, "--json", status=9))
    equal({finding["kind"] for finding in found["findings"]}, {"picture"}, "findings")


def kth_tips_gray_by_pose():
    cut = Cut("kth-tips-gray-by-pose", os.path.join(DATA, "kth-tips-gray"))
    equal(cut.groups(), [f"im_{pose}" for pose in range(1, 10)], "one group per pose")
    equal(cut.sources(), published_split(cut.classes, train=45, val=18, test=18), "sources")


def kth_tips_gray_random():
    cut = Cut("kth-tips-gray-random", os.path.join(DATA, "kth-tips-gray"))
    equal(len(cut.groups()), 810, "one group per image")
    # The leak: for each material and distance, some images are in train.
    splits = collections.defaultdict(set)
    for row in cut.rows:
        splits[re.match(r"[^/]+/\d+-scale_\d+", row["name"])[0]].add(row["split"])
    assert all("train" in names for names in splits.values()), splits


def fashion_mnist():
    cut = Cut("fashion-mnist", FASHION_MNIST)
    names = "T-shirt,Trouser,Pullover,Dress,Coat,Sandal,Shirt,Sneaker,Bag,Ankle boot".split(",")
    equal(cut.classes, names, "classes")
    equal(cut.sources(), published_split(names, train=6000, test=1000), "the published split")
    equal(cut.values("width", "height", "fragments"), {(28, 28, 1)}, "images")


MADE = (pva_cryogel, kylberg, brodatz, cifar_10, cifar_100, tiny_imagenet, deepfashion)
KTH_TIPS = os.path.join(DATA, "kth-tips-gray")
REAL = (
    (blood_smears, os.path.join(DATA, "blood-smears")),
    (fashion_mnist, FASHION_MNIST),
    (kth_tips_gray, KTH_TIPS),
    (kth_tips_gray_by_pose, KTH_TIPS),
    (kth_tips_gray_random, KTH_TIPS),
)


def main():
    which = sys.argv[1]
    wanted = sys.argv[2:]
    missing = []
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        if which == "made":
            tests = list(MADE)
        else:
            tests = [test for test, folder in REAL if os.path.isdir(folder)]
            missing = [folder for _, folder in REAL if not os.path.isdir(folder)]
        for test in tests:
            if not wanted or test.__name__ in wanted:
                print(test.__name__, flush=True)
                test()
        os.chdir("/")
    if FASHION_MNIST in missing:
        print("SKIPPED: Fashion-MNIST (install dataset-fashion-mnist)")
    if names := sorted({os.path.basename(one) for one in missing if one != FASHION_MNIST}):
        print(f"SKIPPED: FRAG_TEST_DATA has no {', '.join(names)}")
    return 0 if tests else 77


if __name__ == "__main__":
    tests = [*MADE, *(test for test, _ in REAL)]
    covered = {test.__name__.replace("_", "-") for test in tests}
    files = os.listdir(os.path.join(SOURCE, "manifests"))
    recipes = {name[:-5] for name in files if name.endswith(".toml")} - {"job", "sweep", "evolve"}
    equal(covered, recipes, "a test for every recipe")
    sys.exit(main())
