# SPDX-License-Identifier: Apache-2.0
"""For a hard task, fragtrain auto tunes its encoder, and continues after a kill."""

import csv
import json
import os
import shutil
import signal
import tempfile
from pathlib import Path

import numpy as np
from garments import require_garments, write_garments, write_transformer
from PIL import Image
from services import Service, until
from standing_grid import run
from views_by_hand import classify

OPTIONS = "--from vit.safetensors --input 32 --depths 1 --group (.*) --threads 1 --fit whole"
AUTO = f"fragtrain auto images {OPTIONS} --frequencies natural"
TUNE = f"{AUTO} --minutes 1"
COUNTS = {"shirt": 270, "trousers": 190, "sandal": 110, "bag": 30}


def table(text):
    return list(csv.DictReader(text.splitlines()))


def chosen(model):
    record = json.loads(Path(model, "auto.json").read_text())
    return {one["topic"]: one for one in record["choices"]}


def accuracy(model):
    rows = table(run(f"fragtrain predict {model} new --threads 1"))
    return sum(row["image"].startswith(row["class"]) for row in rows) / len(rows)


def on_blanks(count):
    """A command for images whose classes cannot be learned. The costly audit skips even images."""
    random = np.random.default_rng(1)
    for i in range(count):
        pixels = np.full((16, 24), 50 + i // 256, np.uint8)  # oblong, so it has six views
        pixels.flat[i % 256] += 1
        path = Path(f"blank{count}", random.choice(["a", "b"]), f"{i}.png")
        path.parent.mkdir(parents=True, exist_ok=True)
        Image.fromarray(pixels).save(path)
    return f"fragtrain auto blank{count} {OPTIONS}"


def kill_while_tuning(auto, model):
    auto.kill()
    assert auto.process.returncode == -signal.SIGKILL
    assert "has not finished" in Path(model, "report.html").read_text()


def check_without_training():
    run(f"{AUTO} -o heads --minutes 0.2")
    assert chosen("heads")["training"]["reason"].endswith("give at least --minutes 1")
    assert "method" not in chosen("heads")
    assert not Path("heads/auto-training").exists()
    run(f"{on_blanks(220)} -o few --minutes 5")
    assert "needs 400 images or tiles" in chosen("few")["training"]["reason"]


def check_default_time():
    """Tuning takes the place of further views only if their time is enough for it."""
    run(f"{AUTO} -o views")
    assert "too short to tune" in chosen("views")["training"]["reason"]
    assert not Path("views/auto-training").exists()
    with Service("more", f"{on_blanks(4000)} -o tuned") as auto:
        kill_while_tuning(auto.says("can be used now"), "tuned")
    assert chosen("tuned")["method"]["chosen"] == "tune the encoder"
    assert chosen("tuned")["views"]["reason"] == "no others were computed"
    run(f"{on_blanks(600)} --minutes 1 -o frozen --frozen")
    assert chosen("frozen")["training"]["reason"] == "as --frozen says"
    assert not Path("frozen/auto-training").exists()


def check_training():
    run(f"{TUNE} -o model")
    assert "whole objects at random angles" in chosen("model")["training"]["chosen"]
    assert chosen("model")["network"]["chosen"] == "joined with the heads", chosen("model")
    assert accuracy("model") > accuracy("heads") + 0.1
    answers = [
        json.loads(run(f"fragtrain predict model new --threads {threads} --json"))["images"]
        for threads in (1, 2)
    ]
    alone, shared = ([list(one["probabilities"].values()) for one in some] for some in answers)
    assert np.allclose(alone, shared, atol=0.01)
    oblong = table(run("fragtrain predict model new/bag/private1.png --map maps"))[0]
    assert float(oblong["unfamiliar"]) > 0
    assert len(list(Path("maps").glob("*.evidence.png"))) == 1

    # The verdict is about the model that the user gets, on images that it has not trained on.
    copy = Path("model/auto-training/copy.frag/sources.jsonl").read_text()
    held_out = table(Path("model/held-out.csv").read_text())
    assert len(held_out) == [json.loads(line)["split"] for line in copy.splitlines()].count("test")
    assert "private" not in copy
    answers = {row["image"]: row["class"] for row in table(run("fragtrain predict model images"))}
    assert sum(answers[row["name"]] == row["predicted"] for row in held_out) > 0.9 * len(held_out)


def check_export():
    """A second implementation makes the views of the trained network too."""
    others = Path(os.environ.get("FRAG_OTHERS", "/nowhere"), "python")
    if not others.exists():
        print("SKIPPED: FRAG_OTHERS names no folder with ONNX Runtime")
        return
    from checked_onnx import session_of

    run("fragtrain export model --to onnx -o model.onnx")
    for name in "shirt/private0.png", "bag/private1.png":
        shutil.copy(f"new/{name}", "image.png")
        _, found = classify(session_of("model.onnx"), "image.png")
        answer = json.loads(run("fragtrain predict model image.png --json"))["images"][0]
        logits = np.log(list(answer["probabilities"].values()))
        assert np.ptp(logits - found[0]) < 0.1, (logits, found)


def check_kills():
    with Service("auto", f"{TUNE} -o killed --force") as auto:
        kill_while_tuning(auto.says("can be used now"), "killed")
        auto.command.remove("--force")
        assert abs(accuracy("killed") - accuracy("views")) < 0.05
        assert "--force" in run(f"{AUTO.replace('images', 'new')} -o killed", status=2)
        auto.start()
        until(lambda: list(Path("killed").glob("**/journal.json")), "a kept round")
        kill_while_tuning(auto, "killed")
        auto.start()
        assert auto.process.wait() == 0
    assert Path("killed/held-out.csv").read_text() == Path("model/held-out.csv").read_text()
    assert "has not finished" not in Path("killed/report.html").read_text()
    assert run("fragtrain predict killed new") == run("fragtrain predict model new")


def check_withdrawal():
    dataset = shutil.move("killed", "moved") + "/dataset.frag"
    run(f"frag withdraw {dataset} --image bag/private0.png")
    assert not Path("moved/auto-training/copy.frag").exists()


def main():
    require_garments()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        os.environ["XDG_CACHE_HOME"] = f"{folder}/cache"
        write_garments("images", COUNTS)
        write_garments("new", {name: count // 3 for name, count in COUNTS.items()}, "t10k")
        write_transformer()
        check_without_training()
        check_default_time()
        check_training()
        check_export()
        check_kills()
        check_withdrawal()


if __name__ == "__main__":
    main()
