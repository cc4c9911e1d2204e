# SPDX-License-Identifier: Apache-2.0
"""auto trains a network of pixels where it is better, and fit does so on request."""

import csv
import json
import os
import shutil
import sys
import tempfile
from pathlib import Path

import numpy as np
import samples
import torch
from phases import VALUES, rough, specks, write_phases
from PIL import Image
from safetensors_file import read_safetensors
from services import Service
from standing_grid import run

sys.path.append(f"{os.environ['FRAG_SOURCE_DIR']}/tests/peers")
from unet_torch import probabilities_by

AUTO = f"--from-scratch --independent --threads 1 {VALUES}"
TRAIN = f"fragtrain auto six -o model {AUTO} --minutes 0.6"
FIT = "--model unet --input 32 --epochs 1 --count 12 --threads 1"


def record_of(model):
    record = json.loads(Path(model, "auto.json").read_text())
    return record["verdict"], {one["topic"]: one for one in record["choices"]}


def held_out(model):
    return {row["image"] for row in csv.DictReader(Path(model, "held-out.csv").open())}


def unlearned(model):
    """The images that the network for a warm start has not learned from."""
    learned = json.loads(Path(model, "auto-training/tested.json").read_text())["learned"]
    rows = map(json.loads, Path(model, "dataset.frag/sources.jsonl").read_text().splitlines())
    return {row["name"] for row in rows if row["pixels"] not in learned}


def figures(model, more=""):
    return json.loads(run(f"fragtrain eval {model} new --threads 1 --json {more}"))["verdict"]


def check_plans():
    write_phases("one", [0])
    for options, chosen, reason in (
        ("six --from-scratch", "none", "with --minutes, one learns from random weights"),
        ("six", "none", "huggingface.co/timm/resnet18"),
        ("six --minutes 2", "a U-Net from random weights", "does not deliver"),
        ("six --minutes 1 --frozen --from-scratch", "none", "as --frozen says"),
        ("six --minutes 0.1", "none", "it needs --minutes"),
        ("one --minutes 5", "none", "label more images"),
    ):
        plan = json.loads(run(f"fragtrain auto {options} -o plan --dry-run --json --independent"))
        (network,) = (one for one in plan["choices"] if one["topic"] == "network")
        assert network["chosen"] == chosen and reason in network["reason"], (options, network)


def check_training():
    """It is killed while it has only the first classifier, which can be used meanwhile."""
    with Service("auto", TRAIN) as auto:
        auto.says("can be used now").kill()
    assert "has not finished" in Path("model/report.html").read_text()
    first = figures("model")["mean_iou"]
    run(TRAIN)
    assert "has not finished" not in Path("model/report.html").read_text()
    verdict, choices = record_of("model")
    assert choices["model"]["chosen"] == "the network", choices
    more = verdict["learned_on"]
    assert (verdict["images"], more["tested_images"], more["images"]) == (6, 4, 6), verdict
    assert more["networks"] == 3 and len(held_out("model")) == 6
    assert verdict["mean_iou_interval"][0] < verdict["mean_iou"]
    assert figures("model")["mean_iou"] > max(0.8, first + 0.05)
    assert figures("model", "--views 8")["mean_iou"] > 0.8
    for words in "U-Net", "unless the other specimens clearly favoured the simpler one":
        assert words in Path("model/report.html").read_text()
    assert "Training has used 6" in run("fragtrain eval model six --split train")
    assert len(unlearned("model")) == 2


def check_maps():
    """The image has two regions, and no edge that the stride divides."""
    image, _ = rough(np.random.default_rng(20), 75, 1190)
    Path("wide").mkdir()
    Image.fromarray(image).save("wide/own.png")
    Image.fromarray(image // 2).save("wide/dim.png")
    said = json.loads(run("fragtrain predict model wide --map maps --precision full --json"))
    assert [one["unfamiliar"] > 1 for one in said["images"]] == [True, False], said
    familiar = json.loads(run("fragtrain predict model new/images --json"))["images"]
    assert sum(one["unfamiliar"] > 1 for one in familiar) <= 1, familiar
    tensors, card = read_safetensors(Path("model/weights.safetensors"))
    # It knows two magnifications and the inversion, and two gammas unless it has learned them.
    ignores_levels = "learns to ignore" in record_of("model")[1]["levels"]["chosen"]
    assert card["pixels"]["scales"] == (3 if ignores_levels else 5)
    whole = probabilities_by(tensors, card)(image)
    is_rough = np.array(Image.open("maps/own.png.labels.png")) == 1
    assert np.mean((whole[0] > 0.5) == is_rough) > 0.999


def check_warm_start():
    before, held = record_of("model")[0]["learned_on"], unlearned("model")
    write_phases("six", [6])
    run(f"{TRAIN} --force --warm-start")
    verdict, choices = record_of("model")
    assert choices["network"]["chosen"] == "that of the last run"
    assert verdict["learned_on"]["tested_fragments"] > before["tested_fragments"]
    assert held_out("model") == unlearned("model") <= held | {"images/6.tif"}

    def continues(line):
        plan = json.loads(run(f"{line} --force --warm-start --dry-run --json"))
        return "that of the last run" in str(plan["choices"])

    assert "--warm-start instead" in run(f"{TRAIN.replace('-scratch', ' model')} --force", status=2)
    assert continues(TRAIN) and not continues(TRAIN.replace("--from-scratch", ""))
    assert not continues(TRAIN.replace("rough", "coarse")), "its last layer is for other classes"
    for number in range(3):  # at least one of them has trained it
        Path(f"six/images/{number}.tif").unlink()
        Path(f"six/masks/{number}.png").unlink()
    assert not continues(TRAIN)


def check_classifier_stays():
    write_phases("specks", range(3), specks)
    run(f"fragtrain auto specks -o stays {AUTO} --minutes 0.4")
    verdict, choices = record_of("stays")
    assert choices["model"]["chosen"] == "the classifier stays", choices
    assert "learned_on" not in verdict and verdict["images"] == 2, "the third has made that choice"
    assert "--views" in run("fragtrain predict stays specks/images --views 8", status=2)


def check_folds():
    """Time that three small images cannot fill tests each of them, against a guess without it."""
    write_phases("three", range(3))
    run(f"fragtrain auto three -o folded {AUTO} --minutes 2")
    verdict, choices = record_of("folded")
    assert choices["model"]["chosen"] == "the network", choices
    assert (verdict["images"], verdict["learned_on"]["networks"]) == (3, 3), verdict
    masks = [np.array(Image.open(file)) for file in Path("three/masks").iterdir()]
    shares = np.array([np.mean(mask == masks[0].max()) for mask in masks])
    guesses = (shares.sum() - shares) / 2
    assert np.isclose(verdict["guess"]["share_error"], np.abs(shares - guesses).mean()), verdict


def check_on_request():
    """Strokes on images of five channels."""
    write_phases("five", range(4), channels=5)
    for file in Path("five/masks").iterdir():
        mask = np.array(Image.open(file))
        Image.fromarray(np.where(np.arange(64)[:, None] % 8, np.uint8(255), mask)).save(file)
    cut = "frag cut five/images five.frag --tile 16 --angles 0 --split 50/25/25 --min-share 0.01"
    run(f"{cut} --channels 0,1,2,3,4 --labels ../masks/{{stem}}.png {VALUES}")
    run("fragtrain fit five.frag --input 16 --epochs 1 --count 8 --threads 1 -o usual")
    assert "class" in run("fragtrain predict usual five/images").splitlines()[0]
    run(f"fragtrain fit five.frag {FIT} -o fitted")
    run(f"fragtrain fit five.frag {FIT} --from fitted -o again")
    Path("job.toml").write_text(
        'model = "unet"\ninput = 32\nnodes = 2\nrounds = 2\nsample.count = 6'
    )
    run("fragtrain up job.toml --data five.frag -o of-job")
    for model in "fitted", "again", "of-job":
        assert "share_rough" in run(f"fragtrain predict {model} five/images")
        assert "mean IoU" in run(f"fragtrain eval {model} five.frag")
    Path("sweep.toml").write_text(
        'dataset = ["five.frag"]\nmodel = "unet"\ninput = 32\nepochs = 1\ncount = 6\nthreads = 1\n'
        "[grid]\nshrink = [1, 2]\n"
    )
    run("fragtrain sweep sweep.toml -o swept")
    assert len(list(Path("swept").glob("**/weights.safetensors"))) >= 2

    run("fragtrain export fitted --to torchscript -o fitted.pt")
    assert torch.jit.load("fitted.pt")(torch.zeros(2, 5, 32, 32)).shape == (2, 2, 32, 32)

    # An encoder of three channels cannot take them, but the network does.
    samples.encoder()
    plan = run("fragtrain auto five -o plan --from encoder --minutes 2 --dry-run --independent")
    assert "whereas the network takes all" in " ".join(plan.split())
    run("fragtrain auto five -o blended --from encoder --minutes 0.1 --independent --threads 1")
    _, choices = record_of("blended")
    assert choices["encoder"]["chosen"] == "encoder" and "--minutes" in choices["network"]["reason"]

    run(f"frag cut six/images whole.frag --fit whole --labels ../masks/{{stem}}.png {VALUES}")
    run(f"fragtrain fit whole.frag {FIT} -o of-whole")
    run("fragtrain up job.toml --data whole.frag -o of-whole-job")

    shutil.copytree("five/images", "plain/a")
    shutil.copytree("new/images", "plain/b")
    run("frag cut plain plain.frag --tile 32 --channels 0 --split train")
    for line, words in (
        (f"fit plain.frag {FIT}", "masks"),
        ("fit five.frag --model unet --input 40", "16"),
        (f"fit five.frag {FIT} --mixup 0.2", "mixup"),
        ("fit five.frag --model small --shrink 2", "shrink"),
        ("auto plain --from-scratch --frozen", "give one of them"),
        ("auto six --model unet", "leave it out"),
        ("probe five.frag --from fitted", "pixel"),
    ):
        assert words in run(f"fragtrain {line} -o refused", status=2), line


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    os.environ.update(XDG_CACHE_HOME=work, HF_HOME=work, HF_HUB_OFFLINE="1")
    torch.set_num_threads(1)
    write_phases("six", range(6))
    write_phases("new", range(10, 14))
    check_plans()
    check_on_request()
    check_training()
    check_maps()
    check_warm_start()
    check_classifier_stays()
    check_folds()
