# SPDX-License-Identifier: Apache-2.0
"""Every kind of TIFF that tifffile writes gives tifffile's pixels, or is refused by name.

With the package imagecodecs, tifffile writes many more compressions.
"""

import functools
import itertools
import json
import logging
import lzma
import re
import tarfile
import tempfile
from pathlib import Path

import numpy
import tifffile

from programs import program

COMPRESSIONS = [
    None,
    "zlib",
    "lzma",
    "packbits",
    "lzw",
    "zstd",
    "jpeg",
    "jpeg2000",
    "webp",
    "lerc",
    "png",
    "jpegxl",
    "jpegxr",
]
TYPES = ["?", "u1", "u2", "u4", "u8", "i1", "i2", "i4", "i8", "f2", "f4", "f8", "c8"]
# Samples per pixel, their meaning, and their layout.
COLOURS = [
    (1, "minisblack", None),
    (3, "rgb", "contig"),
    (3, "rgb", "separate"),
    (3, "minisblack", "contig"),
    (3, "minisblack", "separate"),
]
NAMED = re.compile(
    r"complex numbers|\((PNG|JPEG XL|JPEG XR)\)|"
    r"lossless JPEG|compression of \d+ bits"
)


def waves_of(kind, samples):
    """Smooth waves, 70 x 50 pixels, so that tiles of 32 and strips of 16 end outside."""
    y, x = numpy.mgrid[:50, :70]
    waves = numpy.dstack([numpy.sin(x / (9 + i) + i) * numpy.cos(y / 8) for i in range(samples)])
    if kind == "?":
        return waves > 0
    if kind[0] in "fc":
        return (waves * 3).astype(kind)
    most = min(numpy.iinfo(kind).max, 10**9) * 0.4
    return ((waves + (kind[0] == "u") * 1.2) * most).astype(kind)


def write_kinds(folder):
    for compression, kind, colours, tile, odd in itertools.product(
        COMPRESSIONS, TYPES, COLOURS, (None, (32, 32)), (False, True)
    ):
        samples, photometric, planes = colours
        pixels = waves_of(kind, samples)
        pixels = numpy.moveaxis(pixels, 2, 0) if planes == "separate" else pixels.squeeze()
        predictor = odd and compression in ("zlib", "lzw", "zstd", "lzma") and kind[0] in "uif"
        path = folder / f"{compression}-{kind}-{photometric}-{planes}-{bool(tile)}-{odd}.tif"
        try:
            tifffile.imwrite(
                path,
                pixels,
                compression=compression,
                photometric=photometric,
                planarconfig=planes,
                tile=tile,
                rowsperstrip=16,
                bigtiff=odd,
                byteorder=">" if odd else "<",
                predictor=predictor,
            )
            assert tifffile.imread(path).shape == pixels.shape
        except Exception:  # tifffile lacks the codec, or the combination does not exist
            path.unlink(missing_ok=True)


def expected(path, channel):
    """A channel as docs/reference/formats.md says, and the error that is allowed."""
    with tifffile.TiffFile(path) as file:
        page, series = file.pages[0], file.series[0]
        pixels, axes = series.asarray(), series.axes
    pixels = numpy.moveaxis(pixels, [axes.index("Y"), axes.index("X")], [0, 1])
    pixels = pixels.reshape(*pixels.shape[:2], -1)
    own = pixels[:, :, channel]
    if own.dtype == bool:
        return own * 255, 0
    if own.dtype.kind == "u" and own.itemsize <= 2:
        return own, 3 if page.compression == 7 else 0
    ranged = pixels if page.photometric == 2 else own
    low, high = float(ranged.min()), float(ranged.max())
    return numpy.round((own.astype(float) - low) / (high - low) * 65535), 1


def stretched(pixels, levels, white):
    low, high = levels
    if high <= low:
        return pixels
    return (numpy.clip(pixels, low, high) - low) * white / (high - low)


def cut(folder, channel, contrast):
    """{file name: (its row in sources.jsonl, its pixels)} and all messages."""
    dataset = folder.parent / f"{channel}-{contrast}.frag"
    options = [
        "--fit",
        "whole",
        "--split",
        "train",
        "--bits",
        16,
        "--channels",
        channel,
        "--contrast",
        contrast,
        "--skip-bad",
        "--json",
    ]
    said = program("frag", "cut", folder, dataset, *options)
    rows = [json.loads(line) for line in (dataset / "sources.jsonl").read_text().splitlines()]
    program(
        "frag",
        "sample",
        dataset,
        "--split",
        "train",
        "--balance",
        "none",
        "--format",
        "raw",
        "-o",
        folder.parent / "sample.tar",
    )
    found = {}
    with tarfile.open(folder.parent / "sample.tar") as tar:
        files = {member.name: tar.extractfile(member).read() for member in tar}
    for name in files:
        if name.endswith(".json"):
            about = json.loads(files[name])
            pixels = numpy.frombuffer(files[name[:-4] + "raw"], f"<u{about['bits'] // 8}")
            row = rows[about["source"]]
            found[Path(row["name"]).name] = row, pixels.reshape(about["height"], about["width"])
    return found, said


def compare(folder, channel):
    """Returns the numbers of right files and of those refused by name, and the wrong ones."""
    plain, _ = cut(folder, channel, "none")
    corrected, said = cut(folder, channel, "stretch")
    reasons = {Path(one["name"]).name: one["reason"] for one in json.loads(said)["skipped"]}
    right, refused, wrong = 0, 0, []
    for path in sorted((folder / "a").iterdir()):
        if path.name in reasons:
            if NAMED.search(reasons[path.name]):
                refused += 1
            elif "there is no channel" not in reasons[path.name] or "None" not in path.name:
                wrong.append((path.name, reasons[path.name]))
            continue
        truth, allowed = expected(path, channel)
        row, pixels = plain.get(path.name) or corrected[path.name]
        if path.name not in plain:
            truth, allowed = stretched(truth, row["stretch"], 65535), allowed + 1
        error = numpy.abs(pixels.astype(float) - truth).max()
        right += error <= allowed
        if error > allowed:
            wrong.append((path.name, error))
    return right, refused, wrong


def main():
    logging.disable(logging.ERROR)  # tifffile complains of some files that it wrote
    lzma.compress = functools.partial(lzma.compress, preset=0)  # the default is slow to start
    with tempfile.TemporaryDirectory() as work:
        folder = Path(work) / "images"
        (folder / "a").mkdir(parents=True)
        write_kinds(folder / "a")
        for channel in (0, 2):
            right, refused, wrong = compare(folder, channel)
            print(f"channel {channel}: {right} right, {refused} refused, {len(wrong)} wrong")
            assert not wrong, wrong
            assert right > 300


if __name__ == "__main__":
    main()
