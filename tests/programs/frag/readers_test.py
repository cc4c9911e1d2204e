# SPDX-License-Identifier: Apache-2.0
"""Reads frag sample's tars as WebDataset does. PNG files have the same pixels as raw ones."""
import io
import json
import os
import sys
import tarfile
import tempfile

import numpy
from PIL import Image

from programs import program


def members(path):
    """[(key, {extension: bytes})], grouped as WebDataset does: the key ends at the first dot."""
    samples = []
    with tarfile.open(path) as tar:
        for member in tar:
            header = (member.mtime, member.uid, member.gid, member.mode)
            assert header == (0, 0, 0, 0o644), (member.name, header)
            key, extension = member.name.split(".", 1)
            if not samples or samples[-1][0] != key:
                samples.append((key, {}))
            assert extension not in samples[-1][1], member.name
            samples[-1][1][extension] = tar.extractfile(member).read()
    return samples


def decode(data):
    return numpy.array(Image.open(io.BytesIO(data)))


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    program("frag", "synth", "images", "--size", "320x240", "--per-class", "4")
    recipe = ["--tile", "64", "--angles", "0:330:110", "--split", "50/25/25"]
    for channels in ("gray", "rgb"):
        program("frag", "cut", "images", channels, *recipe, "--channels", channels)
        for form in ("raw", "png", "jpg"):
            draw = ["--count", "24", "--seed", "3", "--format", form]
            program("frag", "sample", channels, *draw, "-o", f"{form}.tar")
        raw, png, jpg = members("raw.tar"), members("png.tar"), members("jpg.tar")
        keys = [key for key, _ in raw]
        assert len(keys) == 24
        assert keys == [key for key, _ in png] == [key for key, _ in jpg]
        for (key, one), (_, two), (_, three) in zip(raw, png, jpg):
            said = json.loads(one["json"])
            assert said["id"] == int(key) and int(one["cls"]) in (0, 1, 2), key
            shape = (said["height"], said["width"]) + ((3,) if said["channels"] == 3 else ())
            pixels = numpy.frombuffer(one["raw"], numpy.uint8).reshape(shape)
            decoded, lossy = decode(two["png"]), decode(three["jpg"])
            assert numpy.array_equal(decoded, pixels), key
            assert numpy.abs(lossy.astype(int) - pixels).mean() < 6, key
            for other in (two, three):
                described = json.loads(other["json"])
                assert len(described.pop("picture")) == 32 and described == said, key
print("read", len(raw), "fragments in three formats")
sys.exit(0)
