# SPDX-License-Identifier: Apache-2.0
"""Uses the survey, updates, withdrawals, earlier versions and private mirrors."""

import json
import shutil
from pathlib import Path

from datasets import texture, write_image
from mirrors import wait_until_ready

TILES = "--tile 32 --angles 0"
TOKEN = "0123456789abcdef" * 2


def survey(seen):
    for number in range(8):
        folder = f"{('train', 'test')[number // 6]}/{'ab'[number % 2]}"
        write_image(f"surveyed/{folder}/{number}.pgm", texture(number))
    seen.run(f"frag plan INPUT=surveyed {TILES} --survey --json", name="--survey")
    line = f"frag cut IMAGES=surveyed DATASET=surveyed.frag {TILES} --survey --force --json"
    seen.run(line, name="--survey")
    for kind in "zip", "gztar":
        archive = Path(shutil.make_archive("packed", kind, "images")).name
        seen.form(f"images in {archive}", f"frag plan INPUT={archive} {TILES}")
        line = f"frag cut IMAGES={archive} DATASET={kind}.frag {TILES} --split train"
        seen.form(f"images in {archive}", line)


def list_images(rows):
    lines = [f"{name}.pgm,{row}\n" for name, row in rows.items()]
    Path("changing/labels.csv").write_text("path,class,group\n" + "".join(lines))


def update(seen):
    """Each kind of change, so that each list has an entry."""
    rows = {number: f"{'ab'[number % 2]},p{number}" for number in range(10)}
    for number in rows:
        write_image(f"changing/{number}.pgm", texture(number))
    list_images(rows)
    line = f"frag cut IMAGES=changing DATASET=changing.frag {TILES} --labels labels.csv"
    seen.run(f"{line} --split train")
    write_image("changing/10.pgm", texture(10))
    write_image("changing/2.pgm", texture(11))
    Path("changing/1.pgm").rename("changing/moved.pgm")
    Path("changing/broken.pgm").write_bytes(b"P5\n96")
    del rows[0]
    rows["moved"] = rows.pop(1)
    list_images(rows | {10: "a,p10", "broken": "a,p11", 3: "a,p3", 4: "a,q"})
    line = "frag update IMAGES=changing DATASET=changing.frag --skip-bad --all --json"
    seen.run(f"{line} --dry-run", name="--dry-run")
    seen.run(f"{line} --remove --divide-groups --keep-days 1")
    seen.run("frag info DATASET=changing.frag --json")


def earlier_versions(seen):
    parent = json.loads(Path("changing.frag/dataset.json").read_text())["parent"]
    Path("private.txt").write_text(f"{TOKEN}\n")
    with seen.server("fragd DATASET=changing.frag --port 0 --tokens private.txt") as mirror:
        token = {"Authorization": f"Bearer {TOKEN}"}
        wait_until_ready(mirror)
        mirror.ask(f"GET /v1/dataset?dataset={parent}", None, token, name="an earlier version")
        mirror.ask(f"GET /v1/dataset?newest={parent}", None, token, name="the newest version")
        mirror.ask(f"GET /files/{{id={parent}}}/{{path=dataset.json}}", None, token)
        mirror.ask(f"GET /v1/dataset?dataset={'0' * 64}", None, token, status=409)
        Path("mirrors.txt").write_text(f"{mirror.url} {TOKEN}\n")
        line = f"frag mirror MIRROR={mirror.url} FOLDER=private.frag --keep-days 0"
        seen.form("a private mirror", f"{line} --mirror-tokens mirrors.txt")


def withdraw(seen):
    """The model `run` has trained on some of these images."""
    line = "frag withdraw DATASET=changing.frag --model run --json"
    seen.run(f"{line} --group p5 --group p6 --images changing --dry-run", name="--dry-run")
    images = " ".join(f"--image {number}.pgm" for number in range(3, 8))
    seen.run(f"{line} {images}")
    line = "frag withdraw DATASET=zip.frag --dry-run"
    seen.form("--images with an archive", f"{line} --images packed.zip --group a/0.pgm")
    seen.form("--image with a folder", f"{line} --image a")
    line = "frag update IMAGES=changing DATASET=changing.frag --skip-bad --all-images"
    seen.form("--admit twice", f"{line} --admit 5.pgm --admit 6.pgm")


def cache(seen):
    """Earlier steps have filled it."""
    seen.run("frag cache --json")
    seen.run("frag cache --clear --json", name="--clear")


STEPS = [survey, update, earlier_versions, withdraw, cache]
