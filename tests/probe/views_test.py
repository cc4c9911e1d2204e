# SPDX-License-Identifier: Apache-2.0
"""`fragtrain export` writes a classifier with views, and its files compute what libfrag does.

views_test.py VIEWS_PROBE

Needs the folder $FRAG_OTHERS that tests/install-others makes.
"""

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

OTHERS = Path(os.environ.get("FRAG_OTHERS", "/nowhere")) / "python"
if not OTHERS.exists():
    print("SKIPPED: FRAG_OTHERS names no folder with ONNX Runtime", file=sys.stderr)
    sys.exit(77)
sys.path.append(str(OTHERS))

import cv2  # noqa: E402
import numpy as np  # noqa: E402
import torch  # noqa: E402
from checked_onnx import session_of  # noqa: E402
from views_by_hand import classify  # noqa: E402

from programs import program  # noqa: E402

EDGES = {"pixels": 48, "pixels_1": 32, "pixels_2": 16}


def export(folder, form, *options):
    weights, file = folder / "weights.safetensors", folder / f"model.{form}"
    said = program("fragtrain", "export", weights, "--to", form, "-o", file, *options)
    assert "views at 3 scales" in said, said
    assert file.stat().st_size < 1.5 * weights.stat().st_size, "the encoder is stored once"
    return file


def assert_close(found, expected):
    assert found.shape == (1, len(expected)), found.shape
    assert np.allclose(found, [expected], atol=1e-4), (found, expected)


def check_onnx(folder, views, said):
    session = session_of(export(folder, "onnx", "--forget-sources"))
    names = [output.name for output in session.get_outputs()]
    assert names == ["logits", "attention_1", "attention_2"], names
    outputs = session.run(None, dict(zip(EDGES, views, strict=True)))
    for found, expected in zip(outputs, [said["logits"], *said["shares"][1:]], strict=True):
        assert_close(found, expected)
    single = {name: pixels[:1] for name, pixels in zip(EDGES, views, strict=True)}
    assert_close(session.run(None, single)[1], [1])
    card = json.loads(session.get_modelmeta().custom_metadata_map["card"])
    assert len(card["views"]["scales"]) == 3
    assert "sources" not in card


def check_torchscript(folder, views, said):
    module = torch.jit.load(str(export(folder, "torchscript")))
    tensors = [torch.from_numpy(pixels).byte() for pixels in views]
    assert_close(module(tensors), said["logits"])
    for found, expected in zip(module.with_attention(tensors)[1], said["shares"], strict=True):
        assert_close(found, expected)
    assert module.classes == list("abcd")
    assert len(json.loads(module.card)["views"]["scales"]) == 3
    smaller = [x[..., 1:] for x in tensors]
    for wrong, message in (
        (smaller, "to 48 px"),
        (tensors[:2], "per scale: 3"),
        ([x[:0] for x in tensors], "a view"),
    ):
        problem = ""
        try:
            module(wrong)
        except torch.jit.Error as error:
            problem = str(error)
        assert message in problem, problem


def check_by_hand(folder, all_counts=([1, 4, 9], [1, 1, 1], [1, 6, 9])):
    """Returns the views, the logits and the answer of `predict` for the last image."""
    session = session_of(folder / "model.onnx")
    random = np.random.default_rng(1)
    for size, counts in zip(((100, 130), (20, 20), (201, 333)), all_counts, strict=True):
        cv2.imwrite(str(folder / "image.png"), random.integers(0, 256, (*size, 3), np.uint8))
        inputs, logits = classify(session, folder / "image.png")
        assert [len(pixels) for pixels in inputs.values()] == counts
        weights, image = folder / "weights.safetensors", folder / "image.png"
        answer = json.loads(program("fragtrain", "predict", weights, image, "--json"))
        odds = np.exp(logits)
        assert_close(odds / odds.sum(), list(answer["images"][0]["probabilities"].values()))
    return list(inputs.values()), logits, answer["images"][0]


def make_with_views(folder, last, **keys):
    scales = [
        {"tile": 0, "input": 32, "most": 1, "attention": 0, "turned": False} | one
        for one in ({}, last)
    ]
    views = {"scales": scales, "least_edge": 20, "most_edge": 400, **keys}
    subprocess.run([sys.argv[1], "vit", folder, json.dumps(views)], check=True)
    for form in "onnx", "torchscript":
        words = "--to", form, "-o", folder / f"model.{form}"
        program("fragtrain", "export", folder / "weights.safetensors", *words)


def predicted_with_maps(folder):
    words = folder / "weights.safetensors", folder / "image.png", "--map", folder / "maps"
    return json.loads(program("fragtrain", "predict", *words, "--json"))["images"][0]


def check_shortcut(folder):
    """One of four classes always has a quarter, and none has everything."""
    found = []
    for probability, fragments in (0.25, 1), (1, 6):
        shortcut = {"factor": 0.5, "probability": probability}
        make_with_views(folder, {"tile": 64, "most": 6, "turned": True}, shortcut=shortcut)
        views, logits, answer = check_by_hand(folder, ([1, 4], [1, 1], [1, 6]))
        assert answer["fragments"] == fragments
        module = torch.jit.load(str(folder / "model.torchscript"))
        assert_close(module([torch.from_numpy(pixels.copy()) for pixels in views]), logits[0])
        assert predicted_with_maps(folder)["probabilities"] == answer["probabilities"]
        assert list(folder.glob("maps/*.map.png"))
        found.append(logits)
    assert not np.allclose(*found, atol=0.01)


def check_central_views(folder):
    tuned = {"tile": 70, "most": 4, "turned": True, "central": True, "shown": True, "network": {}}
    make_with_views(folder, tuned)
    answer = check_by_hand(folder, ([1, 4], [1, 4], [1, 4]))[2]
    assert predicted_with_maps(folder)["probabilities"] == answer["probabilities"]


def main():
    for model in ("vit", "small"):
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            subprocess.run([sys.argv[1], model, folder], check=True)
            said = json.loads((folder / "said.json").read_text())
            views = [
                np.array(pixels, np.float32).reshape(-1, edge, edge, 3).transpose(0, 3, 1, 2)
                for pixels, edge in zip(said["pixels"], EDGES.values(), strict=True)
            ]
            check_onnx(folder, views, said)
            check_torchscript(folder, views, said)
            check_by_hand(folder)
            weights = (folder / "weights.safetensors").read_bytes()
            assert export(folder, "safetensors").read_bytes() == weights
    for check in check_shortcut, check_central_views:
        with tempfile.TemporaryDirectory() as name:
            check(Path(name))


main()
