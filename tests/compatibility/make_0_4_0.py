# SPDX-License-Identifier: Apache-2.0
"""Writes the folder 0.4.0 with the programs of that release. README.md describes its content."""

import csv
import json
import re
import shutil
from pathlib import Path

import numpy as np
from make_0_3_0 import CLASSES, make_encoder, random, save, texture
from PIL import Image
from release_0_2_0_test import call, do_task
from release_0_3_0_test import ENCODER, PREDICTED
from release_0_4_0_test import (
    RELEASE,
    WITHDRAWN,
    frag,
    listed,
    opened,
    plain_address,
    probabilities,
    read,
    with_mistake,
)
from services import Service, until
from standing_grid import StandingGrid
from stored_release import fragtrain, predicted
from workbench_page import workbench

from programs import program

VALUES = {"ferrite": 0, "pearlite": 3, "pore": 7}
NAMES = {value: name for name, value in VALUES.items()}
YEAR_2200 = 7_258_118_400  # in seconds since 1970
ABLE = b'{"can": ["hosted", "features"]}'


def steel(image, mask):
    """80x64 pixels: two textures and dark pores. With noise, many pixels are close to a tie."""
    y, x = np.mgrid[:64, :80]
    values = np.where(x > random.uniform(25, 55) + 8 * np.sin(y / 7), 3, 0)
    for row, column in random.randint(0, (64, 80), (6, 2)):
        values[np.hypot(x - column, y - row) < 4] = 7
    levels = np.select([values == 3, values == 7], [135 + 15 * np.sin(x + y), 70], 120)
    save(np.uint8(np.clip(levels + random.normal(0, 25, x.shape), 0, 255)), image)
    save(np.uint8(values), mask)


def make_images():
    for folder, count in {"gels": 8, "new": 4}.items():
        for fine, name in enumerate(CLASSES):
            for i in range(count):
                save(texture(fine), f"images/{folder}/{name}/{i}.png")
    for i in range(3):
        steel(f"images/steel/images/{i}.png", f"images/steel/masks/{i}.png")
    for i in range(2):
        steel(f"images/new-steel/{i}.png", f"images/truth/{i}.png")


def auto(name, images, *options):
    """Returns the card and the tensors of the new model."""
    fragtrain("auto", f"images/{images}", "-o", f"models/{name}", "--independent", *options)
    return opened(Path(f"models/{name}/weights.safetensors").read_bytes())


def keep_only_weights(name):
    weights = shutil.move(f"models/{name}/weights.safetensors", ".")
    shutil.rmtree(f"models/{name}")
    Path("models", name).mkdir()
    return Path(shutil.move(weights, f"models/{name}"))


def make_depths():
    Path("models").mkdir(exist_ok=True)
    card, _ = auto("depths", "gels", *ENCODER, "--depths", "1,3", "--features", "features")
    assert card["depths"] == [1, 3], card


def make_eight_bits():
    card, _ = auto("rounded", "gels", "--from", "encoder", "--precision", "int8")
    assert card["precision"] == "int8", card
    keep_only_weights("rounded")
    rounded, exact = (predicted("models/rounded", "new", *more) for more in ((), ENCODER[2:]))
    assert abs(probabilities(rounded) - probabilities(exact)).max() > 10 * PREDICTED
    Path("rounded.json").write_text(json.dumps(rounded))


def coarsen(weights):
    """The network has 8 MB. With a few levels in each large tensor, the file compresses."""
    content = bytearray(weights.read_bytes())
    for numbers in opened(content)[1].values():
        if numbers.size > 10_000:
            step = np.quantile(abs(numbers), 0.9)
            numbers[:] = np.round(numbers / step).astype(int) * step
    weights.write_bytes(content)


def make_trained():
    """In 4 px, the encoder misses the texture, so the network wins. Wrong labels keep it unsure."""
    for i in range(1100):
        name = CLASSES[(i + (random.rand() < 0.1)) % 2]
        save(np.roll(texture(i % 2)[:, :32], i // 2, 2), f"images/many/{name}/{i}.png")
    options = "--input", 4, "--pooling", "class", "--fit", "whole", "--minutes", 0.85
    card, _ = auto("trained", "many", *ENCODER, *options)
    assert card["views"]["scales"][-1]["network"]["model"] == "fast", card["views"]
    shutil.rmtree("images/many")
    coarsen(keep_only_weights("trained"))


def check_trained():
    """Also with coarse weights, the answers depend on the first block of the network."""
    mistaken = with_mistake("models/trained", "views.network.block1.conv1.weight", 1.25)
    change = probabilities(predicted(mistaken)) - probabilities(predicted("models/trained"))
    assert abs(change).max() > 1000 * PREDICTED, change
    Path(mistaken).unlink()


def make_pixels():
    values = "--values", ",".join(f"{name}={value}" for name, value in VALUES.items())
    card, _ = auto("filters", "steel", *values, "--from-scratch")
    assert card["model"] == "filters", card
    # Held-out images would show that random weights do not help; one image always gets patches.
    steel("images/one-steel/images/0.png", "images/one-steel/masks/0.png")
    card, tensors = auto("patches", "one-steel", *values, *ENCODER)
    assert card["pixels"]["depths"] and "pixels.components.weight" in tensors, card
    for name in "filters", "patches":
        keep_only_weights(name)
        predicted(f"models/{name}", "new-steel", "--map", f"maps/{name}")
    for overlay in Path("maps").rglob("*.map.png"):
        overlay.unlink()


def named(points):
    """The true classes of these points, but for one of each special answer."""
    truth = [np.array(Image.open(f"images/truth/{one['image']}")) for one in points]
    pairs = zip(truth, points, strict=True)
    names = [NAMES[mask[int(one["y"]), int(one["x"])]] for mask, one in pairs]
    names[2:5] = "other", "?", ""
    return names


def make_count():
    Path("count").mkdir()
    predicted("models/filters", "new-steel", "--points", "count/points.csv", "--count", 60)
    Path("count/points.html").unlink()
    with open("count/points.csv", newline="") as file:
        points = list(csv.DictReader(file))
    for point, name in zip(points, named(points[:50]), strict=False):
        point["class"] = name
    with open("count/points.csv", "w", newline="") as file:
        writer = csv.DictWriter(file, points[0])
        writer.writeheader()
        writer.writerows(points)


def make_versions():
    def add(number):
        pixels = np.uint16(texture(number % 2)[..., 0]) * 16
        save(pixels, f"images/clinic/{CLASSES[number % 2]}/patient-{number}.png")

    def update(*options):
        return frag("update", "images/clinic", "clinic.frag", *options)["id"]

    for number in range(7):
        add(number)
    tiles = "--tile", 16, "--angles", "0,30", "--split", "67/33", "--range", "100:4095"
    ids = [frag("cut", "images/clinic", "clinic.frag", *tiles)["id"]]
    add(7)
    add(8)
    ids.append(update())
    frag("withdraw", "clinic.frag", "--image", WITHDRAWN)
    ids.append(frag("info", "clinic.frag")["id"])
    Path("images/clinic/coarse/patient-0.png").unlink()
    shutil.move("images/clinic/coarse/patient-2.png", "images/clinic/fine")
    ids.append(update("--remove"))
    stored = read("clinic.frag/dataset.json")
    assert stored["format"] == 2 and stored["withdrawn"] and stored["earlier"] == ids[:2], stored
    for kept in ids[0], ids[2]:
        end = Path(f"clinic.frag.versions/{kept}.until")
        end.write_text(re.sub(r"\d+", str(YEAR_2200), end.read_text()))
    Path("versions.json").write_text(json.dumps(ids))


def paint(bench, image):
    """A dot on some pixels of each class."""
    mask = np.array(Image.open(f"images/steel/masks/{image}"))
    for name, value in VALUES.items():
        for y, x in random.permutation(np.argwhere(mask == value))[:4].tolist():
            stroke = {"image": image, "class": name, "radius": 1.5, "points": [[x, y], [x + 1, y]]}
            bench.ask("/v1/strokes", stroke)


def make_workbench():
    shutil.copytree("images/steel/images", "bench")
    with workbench("bench") as bench:
        bench.ask("/v1/settings", {"from_scratch": True, "minutes": 2})
        labels = [("good", "chosen"), ("poor", "accepted"), ("good", "sample")]
        rows = [
            {"image": f"{i}.png", "class": name, "how": how} for i, (name, how) in enumerate(labels)
        ]
        bench.ask("/v1/labels", {"labels": rows})
        for name in *VALUES, "removed":
            bench.ask("/v1/classes", {"of": "pixels", "to": name})
        bench.ask("/v1/classes", {"of": "pixels", "from": "removed", "to": ""})
        for image in "0.png", "1.png":
            paint(bench, image)
        assert bench.train()["verdict"]["unit"] == "pixel"
        bench.ask("/v1/models/1", {"name": "first strokes"})
        upload = bench.ask("/v1/uploads", {})["upload"]
        image = Path("images/new-steel/0.png").read_bytes()
        bench.request("PUT", f"/v1/uploads/{upload}?name=0.png", image)
        bench.ask("/v1/task", {"do": "classify", "model": 1, "upload": upload})
        bench.wait_for_task()
        for number, name in enumerate(named(bench.ask("/v1/results/1/points")[:10]), 1):
            bench.ask("/v1/results/1/points", {"point": number, "class": name})
    shutil.rmtree("bench.workbench/training")
    Path("bench.workbench/results/1/points.html").unlink()


def send_copy(url, token):
    """Returns the id of the dataset."""
    dataset = frag("info", "gels.frag")["id"]
    for name in "store/00000.tar", "sources.jsonl", "dataset.json":
        call(f"{url}/v1/data/{dataset}/{name}", Path("gels.frag", name).read_bytes(), token, "PUT")
    return dataset


def queue_trainings(url):
    """As fragtrain auto does, which would need a thousand images and send 8 MB in each round."""
    token = read("anna.json")["token"]
    job = {"model": "vit", "dataset": send_copy(url, token), "hosted": True, "lease_s": 600}
    job |= {"nodes": 2, "keep_weights": 0, "sample": {"count": 16}}
    local = {"batch": 8, "optimizer": "sgd", "learning_rate": 0.02, "state": "fresh"}
    job["local"] = local | {"head_rate": 2}
    fit = "fragtrain", "fit", "gels.frag", *ENCODER, "--epochs", 1, "--count", 8, "--threads", 1
    program(*fit, "-o", "run")
    for number, (name, rounds) in enumerate({"running": 3, "queued": 1}.items(), 1):
        asked = json.dumps(job | {"name": name, "rounds": rounds}).encode()
        call(f"{url}/v1/jobs?queue=1", asked, token)
        weights = Path("run/weights.safetensors").read_bytes()
        call(f"{url}/v1/jobs/{number}/weights", weights, token, "PUT")
    shutil.rmtree("run")


def queued():
    return [one["state"] for one in listed()].count("queued")


def make_grid():
    tiles = "--tile", 16, "--angles", 0, "--overlap", 0, "--split", "75/25"
    program("frag", "cut", "images/gels", "gels.frag", *tiles)
    Path("mirrors.txt").write_text(f"https://mirror.invalid {'0123456789abcdef' * 2}\n")
    with StandingGrid() as grid:
        grid.open(of_invitations="--mirror-tokens mirrors.txt")
        url, desks = plain_address(), read("desks.json")["token"]
        queue_trainings(url)
        joined = {
            name: json.loads(call(f"{url}/v1/workers", json.dumps({"name": name}).encode(), desks))
            for name in "ab"
        }
        for worker in "aba":
            do_task(url, worker, joined[worker]["token"], "gels.frag", ABLE)
        assert "lease" in json.loads(call(f"{url}/v1/tasks", ABLE, joined["b"]["token"]))
        line = f"fragtrain embed gels.frag {' '.join(ENCODER)} --threads 1 --invitation ben.json"
        with Service("embed", line) as embed:
            until(lambda: not embed.runs() or queued() == 2, "the job of Ben")
            embed.kill()
        states = [(one["owner"], one["state"], one["closed"]) for one in listed()]
        assert states == [("ben", "queued", 0), ("anna", "queued", 0), ("anna", "open", 1)], states
    copies = read("gels.frag.copies.json")
    copies["copies"][0]["invitation"] = "ben.json"
    Path("gels.frag.copies.json").write_text(json.dumps(copies))
    for folder in "grid/tls", "kept":
        shutil.rmtree(folder, ignore_errors=True)
    for name in "task.json start.safetensors result mirrors.txt aggregator.log embed.log".split():
        Path(name).unlink()


STEPS = [make_images, lambda: make_encoder(width=16, blocks=3), make_depths, make_eight_bits]
STEPS += [make_trained, check_trained, make_pixels, make_count, make_versions, make_workbench]
STEPS += [make_grid]

if __name__ == "__main__":
    RELEASE.write(STEPS)
