# SPDX-License-Identifier: Apache-2.0
"""frag cut on files that other programs wrote.

    cut_formats_test.py files    files with pages or 16 bits, and one file of every format
    cut_formats_test.py sets     Fashion-MNIST, which has its own split
"""
import csv
import gzip
import json
import os
import shutil
import struct
import subprocess
import sys
import tarfile
import tempfile

import cv2
import numpy

FRAG = os.path.join(os.environ["FRAG_BIN_DIR"], "frag")
DEFAULT_DATA = os.path.join(os.environ["FRAG_SOURCE_DIR"], "..", "shared", "data")
DATA = os.environ.get("FRAG_TEST_DATA", DEFAULT_DATA)
FASHION = "/usr/share/datasets/fashion-mnist"


def frag(*arguments, status=0):
    done = subprocess.run([FRAG, *map(str, arguments)], capture_output=True, text=True)
    assert done.returncode == status, (arguments, done.returncode, done.stderr)
    return done.stdout + done.stderr


def info(dataset):
    return json.loads(frag("info", dataset, "--json"))


def rows(dataset):
    with open(os.path.join(dataset, "sources.jsonl"), encoding="utf-8") as lines:
        return [json.loads(line) for line in lines]


def sample(dataset, split, form):
    """{fragment id: the bytes of its file}"""
    frag("sample", dataset, "--split", split, "--format", form, "-o", "sample.tar")
    with tarfile.open("sample.tar") as tar:
        files = [member for member in tar if member.name.endswith("." + form)]
        return {int(file.name.split(".")[0]): tar.extractfile(file).read() for file in files}


def decode(png):
    return cv2.imdecode(numpy.frombuffer(png, numpy.uint8), cv2.IMREAD_UNCHANGED)


def pages_are_sources(random):
    os.makedirs("pages/a")
    pages = [random.integers(0, 256, (64, 96), numpy.uint8) for _ in range(3)]
    for name in ("1.tif", "2.tif"):
        assert cv2.imwritemulti("pages/a/" + name, pages)
    recipe = ["--tile", 32, "--overlap", 0, "--angles", 0, "--split", "50/50", "--no-survey"]
    frag("cut", "pages", "all", *recipe)
    table = rows("all")
    names = [f"a/{n}.tif#{page}" for n in (1, 2) for page in range(3)]
    assert [row["name"] for row in table] == names
    assert {row["group"] for row in table} == {"a/1.tif", "a/2.tif"}
    frag("cut", "pages", "one", *recipe, "--page", 1)
    assert [row["page"] for row in rows("one")] == [1, 1]
    found = sample("one", "train", "png")
    for number, png in found.items():
        y, x = divmod(number % 6, 3)
        assert (decode(png) == pages[1][y * 32 : y * 32 + 32, x * 32 : x * 32 + 32]).all()
    assert "no page 3" in frag("cut", "pages", "none", *recipe, "--page", 3, status=3)


def sixteen_bits_reach_the_sample(random):
    os.makedirs("deep/a")
    images = [random.integers(0, 65536, (64, 64), numpy.uint16) for _ in range(2)]
    for i, image in enumerate(images):
        cv2.imwrite(f"deep/a/{i}.png", image)
    recipe = ["--tile", 32, "--overlap", 0, "--angles", 0, "--split", "50/50", "--bits", 16]
    frag("cut", "deep", "deep16", *recipe)
    sources = [row["name"] for row in rows("deep16")]
    for split in ("train", "test"):
        png, raw = sample("deep16", split, "png"), sample("deep16", split, "raw")
        assert len(png) == 4 and png.keys() == raw.keys()
        for number, bytes_ in png.items():
            fragment = decode(bytes_)
            assert fragment.dtype == numpy.uint16
            y, x = divmod(number % 4, 2)
            image = images[int(sources[number // 4][2])]
            assert (fragment == image[y * 32 : y * 32 + 32, x * 32 : x * 32 + 32]).all()
    assert info("deep16")["pixels"] == ["16-bit grey"]


def copy_first_garments(name, count):
    """manifests_test.py cuts the whole files."""
    for kind, head, record in ("images-idx3", 16, 28 * 28), ("labels-idx1", 8, 1):
        file = f"{name}-{kind}-ubyte.gz"
        with gzip.open(f"{FASHION}/{file}") as whole, gzip.open(f"few/{file}", "wb", 1) as part:
            data = whole.read(head + count * record)
            part.write(data[:4] + struct.pack(">I", count) + data[8:])


def fashion_has_its_own_split():
    os.mkdir("few")
    copy_first_garments("train", 1800)
    copy_first_garments("t10k", 300)
    frag("cut", "few", "fashion", "--fit", "whole", "--angles", 0, "--labels", "set")
    told = info("fashion")
    assert told["sources"] == told["fragments"] == 2100
    for split, count in (("train", 1800), ("test", 300)):
        assert sum(cell["sources"] for cell in told["splits"][split].values()) == count, split
    assert told["classes"] == [str(n) for n in range(10)]
    frag("sample", "fashion", "--split", "test", "--count", 100, "-o", "few.tar")
    frag("split", "fashion", "--folds", 5)
    assert len(info("fashion")["splits"]) == 5


# The files in FRAG_TEST_DATA/formats: the number of sources, or words of the reason for leaving it
# out.
FORMATS = {
    "brick.png": 1,
    "broken.svs": "not an image that frag reads",
    "checker_bilevel.png": 1,
    "chessboard_GRAY_U16.tif": 1,
    "cmu-1-small-region.svs": 1,
    "grass.png": 1,
    "gravel.png": 1,
    "ihc.png": 1,
    "multipage.tif": 2,
    "no_time_for_that_tiny.gif": 24,
    "palette_color.png": 1,
    "retina.jpg": 1,
    "smalltif.tif": 2,
    "truncated.jpg": "truncated",
}


def real_files():
    """Without FRAG_TEST_DATA, those of them that scikit-image has."""
    if os.path.isdir(DATA):
        folder = os.path.join(DATA, "formats")
        names = {name for name in os.listdir(folder) if not name.startswith("LICENSE")}
        assert names == set(FORMATS), names ^ set(FORMATS)
        return folder, names
    folder = os.environ["FRAG_SKIMAGE_DATA"]
    names = set(FORMATS) & set(os.listdir(folder))
    print(f"SKIPPED: FRAG_TEST_DATA has no {', '.join(sorted(set(FORMATS) - names))}")
    return folder, names


def every_format_is_cut_or_named():
    folder, names = real_files()
    os.makedirs("formats/a")
    for name in names:
        shutil.copy(os.path.join(folder, name), "formats/a")
    recipe = ["--tile", 8, "--stride", 64, "--angles", "0,20", "--split", "50/50"]
    frag("plan", "formats", *recipe, "--skip-bad")
    damaged = any(isinstance(FORMATS[name], str) for name in names)
    frag("cut", "formats", "every", *recipe, status=8 if damaged else 0)
    with open("every.report.csv", encoding="utf-8", newline="") as report:
        fates = {row["file"][2:]: row for row in csv.DictReader(report)}
    for name in names:
        row, expected = fates[name], FORMATS[name]
        if isinstance(expected, int):
            assert (row["fate"], row["sources"]) == ("used", str(expected)), row
        else:
            assert row["fate"] == "left out" and expected in row["reason"], row
    frag("verify", "every")
    frag("sample", "every", "--split", "train", "--count", 200, "-o", "every.tar")


def files():
    seeded = numpy.random.default_rng(7)
    pages_are_sources(seeded)
    sixteen_bits_reach_the_sample(seeded)
    every_format_is_cut_or_named()


def sets():
    if not os.path.isdir(FASHION):
        print("SKIPPED: Fashion-MNIST (install dataset-fashion-mnist)")
        sys.exit(77)
    fashion_has_its_own_split()


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    {"files": files, "sets": sets}[sys.argv[1]]()
    os.chdir("/")
