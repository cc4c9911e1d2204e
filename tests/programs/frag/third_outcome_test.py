# SPDX-License-Identifier: Apache-2.0
"""A command that could not make a check says so, and does not report a pass."""

import contextlib
import io
import json
import os
import random
import shutil
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

from changing_images import RECIPE, picture, put, rows_of
from PIL import Image

from programs import BIN, program


def frag(*words: object, status: int = 0) -> str:
    """Both of its streams."""
    command = [os.path.join(BIN, "frag"), *map(str, words)]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == status, (words, done.returncode, done.stdout, done.stderr)
    return done.stdout + done.stderr


def make_images() -> None:
    for i in range(12):
        put(f"im/{'ab'[i % 2]}/{i}.png", picture(i))


def make_joined_patients() -> list[str]:
    """p0, p1 and p2 are one group of the dataset. Returns the lines of the table."""
    lines = ["path,class,patient\n", *(f"{i}.png,{'ab'[i % 2]},p{i // 2}\n" for i in range(12))]
    for i in range(12):
        put(f"im/{i}.png", picture(i))
    Path("im/labels.csv").write_text("".join(lines))
    Path("joined.csv").write_text("source,group\n0.png,x\n2.png,x\n4.png,x\n")
    frag("cut", "im", "d", *RECIPE, "--labels", "labels.csv", "--groups", "joined.csv")
    return lines


def check_the_table_tells_the_patient_of_a_deleted_image() -> None:
    make_joined_patients()
    before = set(rows_of("d"))
    for number in 3, 4:
        os.remove(f"im/{number}.png")
    assert "no longer" not in frag("withdraw", "d", "--group", "p1", "--images", "im")
    frag("withdraw", "d", "--group", "p0", "--images", "im")
    assert before - set(rows_of("d")) == {f"{i}.png" for i in range(4)}


def check_an_image_whose_patient_is_unknown_is_named() -> None:
    lines = make_joined_patients()
    for number in 10, 3:  # only the second may be of that patient
        os.remove(f"im/{number}.png")
        del lines[number + 1]
    Path("im/labels.csv").write_text("".join(lines))
    said = frag("withdraw", "d", "--group", "p1", "--images", "im")
    assert "no longer tells whose they are: 3.png" in said and "10.png" not in said


def check_verify_checks_and_names_a_folder_with_withdrawn_images() -> None:
    make_images()
    frag("cut", "im", "d", *RECIPE)
    shutil.copytree("d", "backup")
    frag("withdraw", "d", "--image", "a/0.png")
    shutil.rmtree("d")
    os.rename("backup", "d")
    said = frag("verify", "d", "--pixels")
    assert "frag withdraw d" in said and "no pixels" not in said, said


def check_verify_fails_for_a_shard_that_links_outside() -> None:
    make_images()
    frag("cut", "im", "d", *RECIPE)
    os.rename("d/store/00000.tar", "outside.tar")
    os.symlink(os.path.abspath("outside.tar"), "d/store/00000.tar")
    assert "outside the dataset" in frag("verify", "d", status=3)
    assert "no pixels were compared" in frag("verify", "d", "--pixels", status=3)


def check_a_survey_of_too_many_images_says_what_it_compares() -> None:
    count, noise = 50_001, random.Random(1)
    images = struct.pack(">4I", 0x803, count, 8, 8) + noise.randbytes(64 * count)
    put("im/all-images-idx3-ubyte", images)
    labels = bytes(i % 2 for i in range(count))
    put("im/all-labels-idx1-ubyte", struct.pack(">2I", 0x801, count) + labels)
    options = "--labels", "set", "--tile", 8, "--angles", 0, "--group", "(.*)", "--survey"
    assert "only exact copies are recognised" in frag("cut", "im", "d", *options)


def check_splits_that_cannot_be_compared_are_told() -> None:
    make_images()
    assert "earlier splits" not in frag("cut", "im", "d", *RECIPE)
    os.remove("d/store/00000.tar")
    assert "earlier splits" in frag("cut", "im", "d", *RECIPE, "--seed", 5, "--force")


def check_a_damaged_table_is_named() -> None:
    make_images()
    put("im/README.txt", b'Gels of 2020.\nThey are 5", or "about, that\n')
    assert "cannot be read" not in frag("plan", "im", *RECIPE)
    put("im/patients.csv", b'path,patient\na/0.png,"p0\nb/1.png,p1\n')
    said = frag("plan", "im", *RECIPE, status=3)
    assert "seems to name the specimens, but cannot be read: patients.csv" in said, said
    assert "are not used: patients.csv" in frag("plan", "im", *RECIPE, "--group", "")
    os.remove("im/patients.csv")
    put("im/train.txt", b'a/0.png,a\n"b/1.png,b\n')
    assert "so any groups or splits in it are not used: train.txt" in frag("plan", "im", *RECIPE)


def jpeg_with_restarts(blocks: int) -> bytes:
    """One block of noise, repeated that often along each edge, as OpenSlide needs it."""
    block = Image.frombytes("RGB", (8, 8), random.Random(blocks).randbytes(192))
    block.save(file := io.BytesIO(), "JPEG", subsampling=0)
    head, marker, scan = file.getvalue()[:-2].partition(b"\xff\xda")
    head = head.replace(b"\x08\0\x08\0\x08\x03", struct.pack(">B2HB", 8, 8 * blocks, 8 * blocks, 3))
    others = b"".join(bytes([0xFF, 0xD0 + i % 8]) + scan[12:] for i in range(blocks**2 - 1))
    return head + b"\xff\xdd\0\x04\0\x01" + marker + scan + others + b"\xff\xd9"


def check_metadata_that_cannot_be_read_are_a_warning() -> None:
    """The file of a Hamamatsu slide is a text that names its pictures."""
    make_images()
    for name, blocks in ("s_0.jpg", 8), ("s_map.jpg", 4):
        put(f"im/a/{name}", jpeg_with_restarts(blocks))
    keys = "NoLayers=1\nNoJpegColumns=1\nNoJpegRows=1\nImageFile=s_0.jpg\nMapFile=s_map.jpg\n"
    Path("im/a/s.vms").write_text(f"[Virtual Microscope Specimen]\n{keys}Reference=Anna Meyer\n")
    for name in "plain.pgm", "plain.bmp":  # these formats have no metadata
        Image.frombytes("L", (32, 32), random.Random(name).randbytes(1024)).save(f"im/a/{name}")
    frag("cut", "im", "d", *RECIPE, "--split", "train", "--in-place")
    warnings = json.loads(program("frag", "check", "d", "--json"))["warnings"]
    assert [one["subject"] for one in warnings if one["kind"] == "unread"] == ["a/s.vms"], warnings


if __name__ == "__main__":
    for name in sys.argv[1:] or [name for name in globals() if name.startswith("check_")]:
        with tempfile.TemporaryDirectory() as work, contextlib.chdir(work):
            os.environ["XDG_STATE_HOME"] = os.path.abspath("state")
            print(name, flush=True)
            globals()[name]()
