# SPDX-License-Identifier: Apache-2.0
"""Writes the folder 0.5.0 with the programs of that release. README.md describes its content."""

import json
import os
import shutil
from pathlib import Path
from unittest import mock

import numpy as np
from make_0_3_0 import CLASSES, make_encoder, random, save, texture
from make_0_4_0 import VALUES, auto, keep_only_weights, steel
from release_0_2_0_test import call
from release_0_3_0_test import ENCODER
from release_0_4_0_test import frag, listed, opened, plain_address, read
from release_0_5_0_test import (
    LARGE_FILE,
    OF_LABORATORY,
    RELEASE,
    WITHDRAWN,
    content_of_large_file,
    export,
)
from served_laboratory import Laboratory
from services import Service, until
from standing_grid import StandingGrid
from stored_release import predicted
from workbench_page import workbench

from programs import program

ABLE = b'{"can": ["hosted", "features"], "wait_s": 1}'
TUNING = "--from", "blind", "--precision", "full", "--depths", 1, "--input", 16, "--fit", "whole"
TUNING += "--group", "(.*)", "--minutes", 0.8


def tinted(is_red):
    """16x16 pixels, whose tint tells the class. One image in twenty has the wrong tint."""
    sign = 1 if is_red != (random.rand() < 0.05) else -1
    blocks = random.randint(0, 2, (8, 8, 1)).repeat(2, 0).repeat(2, 1)
    return np.uint8(blocks * 60 + random.randint(40, 150) + sign * np.array([25, 0, -25]))


def make_images():
    for folder, count in {"gels": 12, "new": 6}.items():
        for fine, name in enumerate(CLASSES):
            for i in range(count):
                save(texture(fine), f"images/{folder}/{name}/{i}.png")
    for folder, count in {"tints": 270, "new-tints": 4}.items():
        for name in "blue", "red":
            for i in range(count):
                save(tinted(name == "red"), f"images/{folder}/{name}/{i}.png")
    Path("models").mkdir()


def make_encoders():
    """In `blind`, the first block leaves the pixels out of the four channels that the norm passes.

    So the heads on that block fail, and the tuned network wins.
    """
    make_encoder(width=16, blocks=3)
    weights = Path(shutil.copytree("encoder", "blind"), "model.safetensors")
    content = bytearray(weights.read_bytes())
    start = 8 + int.from_bytes(content[:8], "little")
    for name, entry in json.loads(content[8:start]).items():
        numbers = np.frombuffer(memoryview(content)[start:][slice(*entry["data_offsets"])], "<f4")
        if name.startswith(("blocks.0.attn.proj", "blocks.0.mlp.fc2")):
            numbers[:] = 0
        elif name == "norm.weight":
            numbers[4:] = 0
        elif name == "patch_embed.proj.weight":
            rows = numbers.reshape(16, -1)
            rows[:4] = 0
            rows[4:] -= rows[4:].mean(axis=0)
    weights.write_bytes(content)


def make_tuned():
    card, _ = auto("tuned", "tints", *TUNING)
    assert card["views"]["scales"][-1]["network"]["model"] == "vit", card["views"]
    assert "adapters = 8" in Path("models/tuned/auto-training/job.toml").read_text()
    keep_only_weights("tuned")


def make_shortcut():
    card, _ = auto("shortcut", "gels", *ENCODER, "--pooling", "class-mean")
    assert "shortcut" in card["views"] and len(card["views"]["scales"]) > 1, card["views"]
    keep_only_weights("shortcut")


def make_pixels():
    for i in range(8):
        steel(f"images/steel/images/{i}.png", f"images/steel/masks/{i}.png")
    for i in range(2):
        steel(f"images/new-steel/{i}.png", "images/unused.png")
    Path("images/unused.png").unlink()
    save(np.uint8(np.mgrid[:64, :80][1] // 3 % 2 * 200), "images/new-steel/stripes.png")
    Path("colours.csv").write_text("class,colour\nferrite,4\npearlite,2\npore,7\n")
    values = "--values", ",".join(f"{name}={value}" for name, value in VALUES.items())
    options = "--from-scratch", "--colours", "colours.csv", "--pixel-size", 0.5
    card, _ = auto("coloured", "steel", *values, *options)
    assert card["colours"] == {"ferrite": 4, "pearlite": 2, "pore": 7}, card
    keep_only_weights("coloured")
    predicted("models/coloured", "new-steel", "--map", "maps/coloured")
    for overlay in Path("maps").rglob("*.map.png"):
        overlay.unlink()
    shutil.rmtree("images/steel")
    Path("colours.csv").unlink()


def make_withdrawals():
    """Only the record knows of the withdrawal, because its dataset is deleted."""
    for number in range(6):
        save(texture(number % 2), f"images/clinic/{CLASSES[number % 2]}/patient-{number}.png")
    with mock.patch.dict(os.environ, XDG_STATE_HOME=os.path.abspath("record")):
        tiles = "--tile", 16, "--angles", 0, "--split", "train"
        frag("cut", "images/clinic", "clinic.frag", *tiles)
        shutil.copytree("clinic.frag", "backup")
        frag("withdraw", "clinic.frag", "--image", WITHDRAWN)
        frag("cut", "images/clinic", "admitted.frag", *tiles)
        frag("update", "images/clinic", "admitted.frag", "--admit", WITHDRAWN)
    for path in *Path().glob("clinic.frag*"), *Path().glob("admitted.frag.*"):
        shutil.rmtree(path) if path.is_dir() else path.unlink()


def do_next_task(url, name, token):
    """Returns the lease. The worker b keeps that of the last round but one."""
    lease = until(lambda: json.loads(call(f"{url}/v1/tasks", ABLE, token)).get("lease"), "a task")
    if (name, lease["round"]) != ("b", lease["rounds"] - 1):
        Path("task.json").write_text(json.dumps(lease))
        Path("start").write_bytes(call(f"{url}/v1/weights/{lease['weights']}", token=token))
        options = "--weights", "start", "--data", "on-grid/auto-training/copy.frag", "-o", "result"
        program("fragtrain", "task", "task.json", *options, "--threads", 1)
        call(f"{url}/v1/tasks/{lease['task']}/result", Path("result").read_bytes(), token, "PUT")
    return lease


def save_wheel():
    """That of the StandingGrid which is open."""
    url, desks = plain_address(), read("desks.json")["token"]
    wheel = json.loads(call(f"{url}/v1/grid", token=desks))["wheel"].partition("#")[0]
    Path(Path(wheel).name).write_bytes(call(url + wheel))


def make_grid():
    """The features are in the cache since make_tuned(), so the tuning is the only job."""
    Path("mirrors.txt").write_text(f"https://mirror.invalid {'0123456789abcdef' * 2}\n")
    with StandingGrid() as grid:
        grid.open(of_invitations="--mirror-tokens mirrors.txt")
        url, desks = plain_address(), read("desks.json")["token"]
        tokens = {}
        for name in "ab":
            joined = call(f"{url}/v1/workers", json.dumps({"name": name}).encode(), desks)
            tokens[name] = json.loads(joined)["token"]
            call(f"{url}/v1/tasks", ABLE, tokens[name])
        line = f"fragtrain auto images/tints {' '.join(map(str, TUNING))} --independent"
        with Service("auto", f"{line} -o on-grid --threads 1 --invitation anna.json") as owner:
            until(lambda: not owner.runs() or "open" in [one["state"] for one in listed()], "a job")
            assert owner.runs()
            owner.kill()
        while True:
            lease = [do_next_task(url, *worker) for worker in tokens.items()][-1]
            if lease["round"] == lease["rounds"] - 1:
                break
        assert lease["hosted"] and lease["local"]["adapters"] == 8, lease
        weights = call(f"{url}/v1/weights/{lease['weights']}", token=tokens["b"])
        assert any(name.endswith("adapter_up") for name in opened(weights)[1])
        Path("models/adapters").mkdir()
        Path("models/adapters/weights.safetensors").write_bytes(weights)
        save_wheel()
    for folder in "grid/tls", "grid/mirror", "on-grid", "images/tints", "blind":
        shutil.rmtree(folder)
    for name in "task.json start result mirrors.txt aggregator.log auto.log".split():
        Path(name).unlink()


def make_exports():
    Path("exports").mkdir()
    export("tuned --to safetensors --forget-sources", "exports/tuned.safetensors")
    export("coloured --to safetensors", "exports/coloured.safetensors")
    shutil.copytree("images/new-steel", "bench")
    with workbench("bench") as bench:
        upload = bench.ask("/v1/uploads", {})["upload"]
        weights = Path("models/coloured/weights.safetensors").read_bytes()
        bench.request("PUT", f"/v1/uploads/{upload}?name=steel.safetensors", weights)
        bench.ask("/v1/task", {"do": "open", "upload": upload})
        bench.wait_for_task()
        bench.ask("/v1/models/1", {"name": "for a colleague"})
        files = bench.ask("/v1/project")["files"]
        sent = bench.request("GET", f"{files}model.safetensors?model=1")[1]
        Path("exports/colleague.safetensors").write_bytes(sent)
    for folder in "bench", "bench.workbench":
        shutil.rmtree(folder)


def fill_project(anna, ben):
    """A withdrawal comes first, because it would delete the model."""
    anna.add("images/gels")
    anna.ask("/v1/sharing", {"add": "ben"})
    anna.ask("/v1/withdrawal", {"files": ["fine/0.png"]})
    ben.ask("/v1/corrections", {"image": "coarse/0.png", "class": ""})
    anna.train()
    upload = anna.ask("/v1/uploads", {})["upload"]
    for name in CLASSES:
        image = Path(f"images/new/{name}/0.png").read_bytes()
        anna.request("PUT", f"/v1/uploads/{upload}?name={name}.png", image)
    anna.ask("/v1/task", {"do": "classify", "model": 1, "upload": upload})
    anna.wait_for_task()
    ben.ask("/v1/results/1/reviews", {"reviews": [{"image": "fine.png", "class": "fine"}]})


def store_laboratory(people, projects):
    """Notes the links and the ids, and removes what the next start makes again."""
    links = {name: person.token for name, person in people.items()}
    Path("laboratory.json").write_text(json.dumps({"links": links} | projects))
    shutil.rmtree("lab/tls-given")
    starts = Path("lab").glob("projects/*/start.json")  # they name the folders of the programs
    for name in "key.pem", "certificate.pem", "laboratory.log", *starts:
        Path(name).unlink()


def make_laboratory():
    """The server ends while Ben's training runs, and Anna's classification waits for it."""
    with Laboratory() as lab:
        lab.open(OF_LABORATORY)
        people = {name: lab.invite(name) for name in ("anna", "ben", "gone")}
        lab.command("revoke", "gone")
        shared, own = people["anna"].new_project("Gels"), people["ben"].new_project("Offered")
        fill_project(shared, people["ben"].within(shared.project))
        own.ask("/v1/offers", {"folder": "new"})
        content = content_of_large_file()
        assert shared.put(LARGE_FILE, content, 0, len(content) // 2)[0] == 200
        own.ask("/v1/task", {"do": "train"})
        until(lambda: [one["waiting"] for one in own.ask("/v1/queue")] == [False], "Ben's turn")
        shared.ask("/v1/task", {"do": "classify", "model": 1, "folder": "fine"})
        assert shared.ask("/v1/task")["task"]["waiting"]
    tasks = [read(one.folder() / "work/task.json")["state"] for one in (shared, own)]
    assert tasks == ["running", "running"], tasks
    store_laboratory(people, {"shared": shared.project, "own": own.project})


STEPS = [make_images, make_encoders, make_tuned, make_shortcut, make_pixels]
STEPS += [make_withdrawals, make_grid, make_exports, make_laboratory]

if __name__ == "__main__":
    RELEASE.write(STEPS)
