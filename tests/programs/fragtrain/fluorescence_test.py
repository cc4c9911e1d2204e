# SPDX-License-Identifier: Apache-2.0
"""Five channels of 16 bits pass through cutting, a mirror, Python and training."""

import json
import os
import tempfile
import urllib.error
import urllib.request
from pathlib import Path

import numpy as np
import tifffile

import libfrag
from programs import fragd, program

EDGE, TILE = 96, 32
CUT = ["--tile", TILE, "--angles", "0,30", "--bits", 16, "--split", "50/25/25"]


def write_images():
    """Classes differ only in the grain of the fifth channel, whose levels would be 0 in 8 bits."""
    random, images = np.random.default_rng(1), {}

    def texture(grain, brightest):
        blur = np.exp(-0.5 * (np.subtract.outer(range(EDGE), range(EDGE)) / grain) ** 2)
        noise = blur @ random.normal(size=(EDGE, EDGE)) @ blur
        return np.clip(brightest * (0.5 + 0.15 * noise / noise.std()), 0, brightest)

    for name, grain in (("fine", 0.7), ("coarse", 3)):
        Path("images", name).mkdir(parents=True)
        for number in range(24):
            dyes = [texture(random.uniform(0.7, 3), 40_000) for _ in range(4)]
            planes = np.stack([*dyes, texture(grain, 120)]).astype(np.uint16)
            images[f"{name}/{number}.ome.tif"] = planes.transpose(1, 2, 0)
            tifffile.imwrite(f"images/{name}/{number}.ome.tif", planes, metadata={"axes": "CYX"})
    return images


def check_pixels(images, place, channels):
    dataset = libfrag.Dataset(place, "train", balance="none")
    first = dataset.ids.min()
    expected = images[dataset.source_of(first)][:TILE, :TILE, channels]
    assert np.array_equal(dataset.render(first), expected)
    batch = next(iter(libfrag.Loader(dataset, batch_size=4)))[0]
    assert (batch.shape, batch.dtype) == ((4, TILE, TILE, len(channels)), np.uint16)


def check_formats(mirror):
    sample = ["--count", 4, "-o", "sample.tar", "--format"]
    program("frag", "fetch", mirror, "--by", "fragments", *sample, "raw")
    assert "--channels 0,1,4" in program("frag", "sample", "five.frag", *sample, "png", status=2)
    try:
        urllib.request.urlopen(f"{mirror}/v1/sample?count=4&format=png")
        raise AssertionError("the mirror began to send")
    except urllib.error.HTTPError as error:
        assert (error.code, b"--channels" in error.read()) == (400, True)
    for command in (["check"], ["verify"], ["report", "-o", "a.html"], ["preview", "-o", "a.png"]):
        program("frag", command[0], "five.frag", *command[1:])


def check_training(mirror):
    words = ["--input", TILE, "--count", 300, "--epochs", 5, "--optimizer", "adam", "--threads", 1]
    program("fragtrain", "fit", mirror, *words, "--augment", "turns,noise,light", "-o", "run")
    accuracy = json.loads(program("fragtrain", "eval", "run", "five.frag", "--json"))["accuracy"]
    print(f"accuracy {accuracy:.3f}")
    assert accuracy > 0.95
    answer = json.loads(program("fragtrain", "predict", "run", "images", "--json", "--map", "maps"))
    assert all(image["image"].startswith(image["class"]) for image in answer["images"])
    probe = ["probe", "three.frag", "--from", "run", "-o", "probed"]
    assert "takes 5 channels" in program("fragtrain", *probe, status=2)
    assert "--channels" in program("fragtrain", "eval", "run", "three.frag", status=2)


def check_channel_files(images):
    """One file per channel gives the same classes, and each field once."""
    marks = [f"_w{channel}" for channel in range(5)]
    for name in ("fine/0.ome.tif", "coarse/0.ome.tif"):
        Path("plate", name).parent.mkdir(parents=True)
        for channel, mark in enumerate(marks):
            tifffile.imwrite(f"plate/{Path(name).parent}/A{mark}.tif", images[name][..., channel])
    words = ["predict", "run", *sorted(Path("plate").glob("*/*")), "--json", "--channel-files"]
    answer = json.loads(program("fragtrain", *words, ",".join(marks)))
    assert [image["class"] for image in answer["images"]] == ["coarse", "fine"]
    assert "--channel-files" in program("fragtrain", *words, "a1,a2,a3,a4,a5", status=3)
    for mark in marks:
        tifffile.imwrite(f"plate/fine/A{mark}.tif", np.ones((EDGE, EDGE), np.float32))
    words = ["plate", "plate.frag", "--tile", TILE, "--channel-files", ",".join(marks), "--strict"]
    words += ["--split", "train", "--labels", "folder"]
    assert "no fixed white" in program("frag", "cut", *words, status=3)
    words = "predict", "run", "plate", "--channel-files", ",".join(marks), "--json"
    said = program("fragtrain", *words, status=8)
    assert "no fixed white" in said and "give --contrast stretch" in said, said


def main():
    with tempfile.TemporaryDirectory() as name:
        os.chdir(name)
        images = write_images()
        program("frag", "cut", "images", "five.frag", *CUT, "--channels", "0,1,2,3,4")
        program("frag", "cut", "images", "three.frag", *CUT, "--channels", "4,0,1")
        check_pixels(images, "three.frag", [4, 0, 1])
        program("frag", "pack", "three.frag", "-o", "tars", "--format", "png")
        packed = libfrag.Dataset("tars", "train")[0][0]
        assert packed.dtype == np.uint16
        assert packed[..., 0].max() <= 120 < packed[..., 1].max()
        with fragd("five.frag") as (_, mirror):
            check_pixels(images, mirror, [0, 1, 2, 3, 4])
            check_formats(mirror)
            check_training(mirror)
        check_channel_files(images)


main()
