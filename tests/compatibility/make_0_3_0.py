# SPDX-License-Identifier: Apache-2.0
"""Writes the folder 0.3.0 with the programs of that release. README.md describes its content."""

import contextlib
import json
import os
import shutil
import time
from pathlib import Path

import numpy as np
from PIL import Image
from release_0_2_0_test import call, do_task
from release_0_3_0_test import ENCODER, FLOOR, RELEASE, SITES, aggregator, join
from site_jobs import centre, run_study, start_lead, start_site, write_study
from stored_release import fragtrain
from workbench_page import workbench

from programs import fragd, program

CLASSES = ["coarse", "fine"]
RECIPE = '[recipe]\ntile = 16\nangles = "0,90"\n'
EXCHANGE = 'from = "encoder"\npenalty = 0.5\nviews = "both"\n' + RECIPE
ROUNDS = 'from = "encoder"\nrounds = 3\nsecure = true\nalone = false\nsample.count = 32\n'
LOCAL = '[local]\nbatch = 8\noptimizer = "sgd"\nlearning_rate = 0.02\nlabel_smoothing = 0.1\n'
random = np.random.RandomState(1)


def save(pixels, path):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Image.fromarray(pixels).save(path)


def texture(fine):
    """40x32 pixels in colour. The classes overlap, so that probabilities stay away from 0 and 1."""
    edge = 2 if fine else 4
    blocks = random.randint(0, 4, (32 // edge, 40 // edge, 1)).repeat(edge, 0).repeat(edge, 1)
    return np.uint8(blocks * 30 + random.randint(20, 80, 3) + [40 * fine, 0, 0])


def spotted(strength):
    """Only one small tile shows the class, so attention is better than a mean."""
    pixels = random.randint(60, 180, (6, 6, 3)).repeat(43, 0).repeat(43, 1)
    y, x = random.randint(0, 6, 2) * 43
    stripes = np.arange(43)[:, None] // 11 % 2 * 2 - 1
    pixels[y : y + 43, x : x + 43] += stripes * strength
    return np.uint8(pixels)


def make_images():
    for folder, count in {"gels": 8, "new": 3, "north": 4, "south": 4, "east": 4}.items():
        for fine, name in enumerate(CLASSES):
            for i in range(count):
                save(texture(fine), f"images/{folder}/{name}/p{fine}{i // 2}-{i}.png")
    names = sorted(one.relative_to("images/gels") for one in Path("images/gels").glob("*/*"))
    rows = [
        f"{one},{one.parent},{one.name[:3]},{0.6 if i % 4 == 0 else 0.5},s{i % 2}\n"
        for i, one in enumerate(names)
    ]
    Path("images/gels/labels.csv").write_text("path,class,patient,mpp,scanner\n" + "".join(rows))
    for i in range(24):
        save(spotted(60 * (i % 2)), f"images/spots/{'spot' if i % 2 else 'clear'}/{i}.png")
    for strength in 0, 20, 30, 40, 60:
        save(spotted(strength), f"images/new-spots/{strength}.png")
    for i in range(4):
        save(np.hstack([texture(0), texture(1)]), f"images/halves/{i}.png")
        save(np.uint8([[255, 80]]).repeat(32, 0).repeat(40, 1), f"images/halves/masks/{i}.png")
    Path("masks.toml").write_text(
        'tile = 16\nangles = "0"\n[labels]\nfrom = "mask"\nmask = "masks/{stem}.png"\n'
        "values = { coarse = 255, fine = 80 }\nmin_share = 1\n"
    )
    for i in range(6):
        for dye in range(4):
            save(
                np.uint16(texture(i % 2)[..., 0]) * 257 + dye,
                f"images/dyes/{CLASSES[i % 2]}/f{i}_w{dye}.png",
            )


def make_encoder(width=8, blocks=1):
    """A vision transformer with random weights, in the form that timm publishes."""
    block = {
        "norm1": (width,),
        "attn.qkv": (3 * width, width),
        "attn.proj": (width, width),
        "norm2": (width,),
        "mlp.fc1": (4 * width, width),
        "mlp.fc2": (width, 4 * width),
    }
    layers = {"patch_embed.proj": (width, 3, 4, 4)}
    layers |= {f"blocks.{i}.{name}": block[name] for i in range(blocks) for name in block}
    layers["norm"] = (width,)
    shapes = {"cls_token": (1, 1, width), "pos_embed": (1, 65, width)}
    for name, shape in layers.items():
        shapes |= {f"{name}.weight": shape, f"{name}.bias": shape[:1]}
    header, data = {}, b""
    for name, shape in shapes.items():
        mean = float("norm" in name and "weight" in name)
        begin = len(data)
        data += random.normal(mean, 0.2, shape).astype("<f4").tobytes()
        header[name] = {"dtype": "F32", "shape": shape, "data_offsets": [begin, len(data)]}
    text = json.dumps(header).encode()
    Path("encoder").mkdir()
    Path("encoder/model.safetensors").write_bytes(len(text).to_bytes(8, "little") + text + data)
    config = {
        "architecture": "vit_base_patch16_224",
        "model_args": {"num_heads": 2},
        "pretrained_cfg": {"input_size": [3, 32, 32], "mean": [0.5] * 3, "std": [0.25] * 3},
    }
    Path("encoder/config.json").write_text(json.dumps(config))


def make_datasets():
    tiles = "--tile", 16, "--angles", "0,30", "--split", "67/33"
    program("frag", "cut", "images/gels", "gels.frag", *tiles, "--overlap", 0)
    program(
        "frag",
        "cut",
        "images/dyes",
        "dyes.frag",
        *tiles,
        "--bits",
        16,
        "--channel-files",
        "_w0,_w1,_w2,_w3",
    )
    kept = fragtrain("embed", "gels.frag", *ENCODER, "--features", "features")
    Path("digest").write_text(kept["digest"])


def thin_out(weights):
    """The model fast has 8 MB. With most of its large tensors set to zero, the file compresses."""
    content = bytearray(weights.read_bytes())
    start = 8 + int.from_bytes(content[:8], "little")
    for entry in json.loads(content[8:start]).values():
        if (count := np.prod(entry.get("shape", 0))) > 10_000:
            numbers = np.frombuffer(content, "<f4", count, start + entry["data_offsets"][0])
            numbers[abs(numbers) < np.sort(abs(numbers))[-2000]] = 0
    weights.write_bytes(content)


def make_models():
    def auto(name, images, *options):
        return fragtrain("auto", f"images/{images}", "-o", f"models/{name}", *options)["views"]

    Path("models").mkdir()
    views = auto("views", "gels", *ENCODER, "--labels", "labels.csv", "--features", "features")
    assert len(views["scales"]) == 2, views
    views = auto("attention", "spots", *ENCODER)
    assert any(scale.get("attention") for scale in views["scales"]), views
    auto("groups", "gels", *ENCODER, "--per", "group", "--group", r"(p\d+)-")
    auto("masks", "halves", *ENCODER, "--recipe", "masks.toml")


def make_from_scratch():
    options = "--from-scratch", "--minutes", 0.1, "--precision", "full", "--angles", 0
    fragtrain("auto", "images/gels", "-o", "models/scratch", *options)
    thin_out(Path("models/scratch/weights.safetensors"))


def make_workbench():
    shutil.copytree("images/gels", "bench")
    with workbench("bench") as bench:
        bench.ask("/v1/settings", {"encoder": "../encoder", "minutes": 2, "recipe": {"tile": 16}})
        bench.ask("/v1/corrections", {"image": "fine/p10-0.png", "class": "coarse"})
        bench.ask("/v1/corrections", {"image": "fine/p10-1.png", "class": ""})
        bench.train()
        upload = bench.ask("/v1/uploads", {})["upload"]
        image = Path("images/new/fine/p10-0.png").read_bytes()
        bench.request("PUT", f"/v1/uploads/{upload}?name=new.png", image)
        bench.ask("/v1/task", {"do": "classify", "model": 1, "upload": upload})
        bench.wait_for_task()
        bench.ask("/v1/corrections", {"image": "coarse/p00-0.png", "class": "fine"})


def make_job():
    with fragd("gels.frag") as (_, mirror), aggregator() as url:
        Path("job.toml").write_text(
            f'mirrors = ["{mirror}"]\nfrom = "encoder"\nnodes = 2\nrounds = 3\nlease_s = 600\n'
            f'sample.count = 16\n{LOCAL}ema = 0.5\nmixup = 0.2\nschedule = "linear"\n'
        )
        program("fragtrain", "submit", "job.toml", "--aggregator", url)
        tokens = join(url)
        for worker in "aba":
            do_task(url, worker, tokens[worker], "gels.frag")
        assert "lease" in json.loads(call(f"{url}/v1/tasks", b"{}", tokens["b"]))
    for name in "task.json", "start.safetensors", "result":
        os.remove(name)


def make_joint_model():
    study = write_study("joint.toml", list(SITES), CLASSES, "secure = true\n" + EXCHANGE)
    run_study("joint", study, "models/sites", SITES, *FLOOR)
    shutil.rmtree("joint")


@contextlib.contextmanager
def stopped_study(name, text):
    """Yields functions that start the lead, start a site, and wait for the fates in a sum."""
    Path(name).mkdir()
    state, study = f"{name}/centre", write_study(f"{name}/study.toml", list(SITES), CLASSES, text)
    with centre(state, list(SITES)) as (_, url), contextlib.ExitStack() as stack:
        token = json.loads(Path(state, "lead.json").read_text())["token"]

        def wait_for(number, fates):
            while True:
                sums = json.loads(call(f"{url}/v1/sites", token=token)).get("sums", [])
                if (
                    len(sums) == number
                    and [sums[-1]["sites"][one] for one in SITES] == fates.split()
                ):
                    return
                time.sleep(0.1)

        yield (
            lambda: start_lead(stack, state, study, f"{name}/model"),
            lambda site: start_site(stack, state, site, SITES[site], *FLOOR),
            wait_for,
        )
    shutil.rmtree(f"{state}/tls")
    Path(state, "tls").mkdir()


def make_exchange():
    with stopped_study("exchange", EXCHANGE) as (lead, site, wait_for):
        lead()
        site("north")
        wait_for(1, "answered awaited awaited")


def make_rounds():
    with stopped_study("rounds", ROUNDS + LOCAL + RECIPE) as (lead, site, wait_for):
        first = lead()
        wait_for(1, "awaited awaited awaited")
        first.kill()
        sites = [site(name) for name in SITES]
        wait_for(1, "counted counted counted")
        sites[-1].kill()
        lead()
        wait_for(2, "answered answered awaited")


STEPS = [make_images, make_encoder, make_datasets, make_models, make_from_scratch, make_workbench]
STEPS += [make_job, make_joint_model, make_exchange, make_rounds]

if __name__ == "__main__":
    RELEASE.write(STEPS)
