# SPDX-License-Identifier: Apache-2.0
"""Graphs for pixels and tiles give the map of `predict`, in ONNX Runtime and in QuPath's OpenCV."""

from made_models import (  # noqa: I001
    MODEL,
    as_input,
    changed,
    check_package,
    export,
    photograph,
    read_model,
    run,
    session_of,
    with_views,
    write_model,
)

import csv
import json
import os
import tempfile
from pathlib import Path

import cv2
import numpy as np
from PIL import Image

LIMIT, LIMIT_OF_OPENCV = 0.005, 0.001
CLASSES = ["dark <b>", "gr\u00fcn", "2 phases", "d"]


def of_pixels(model=None, factor=1, smoothing=0, width=0):
    """A random classifier of pixels. `width` is that of the encoder's maps at depths 1 and 2."""
    tensors, card = with_views(model=model or "small")
    tensors = {name: one for name, one in tensors.items() if model and "views." not in name}
    del card["views"]
    plan = {"version": 1, "deviation": 40, "smoothing": smoothing, "labels": {}, "shares": []}
    layers = {"head.0": (64, 88 + 48 * bool(model)), "head.1": (64, 64), "head.2": (4, 64)}
    if model:
        plan |= {"factor": factor, "depths": [1, 2]}
        layers["components"] = 48, width
    random = np.random.default_rng(1)
    for name, shape in layers.items():
        weight = np.float32(random.normal(0, 1.5 * shape[1] ** -0.5, shape))
        tensors |= {f"pixels.{name}.weight": weight, f"pixels.{name}.bias": weight[:, 0].copy()}
    return tensors, card | {"model": model or "filters", "pixels": plan, "classes": CLASSES}


def check_levels(calls, right, bits):
    """Levels of another scale give NaN everywhere, and what hosts make of right ones nowhere."""
    white = 2**bits - 1
    bordered, faint = right.copy(), np.zeros_like(right)
    bordered[..., right.shape[3] // 4 :] = 0
    faint[..., 0] = 0.3
    edges = np.float32(right[0, 0, ::2, ::2] > right.mean()) * white
    ringing = 0 * right + cv2.resize(edges, right.shape[2:], interpolation=cv2.INTER_CUBIC)
    assert ringing.max() > white
    for name, levels, is_wrong in [
        ("more bits", right * 257, True),
        ("from 0 to 1", right / white, True),
        ("from 0 to 1, with a black border", bordered / white, True),
        ("from 0 to 1, and rescaled", ringing / white, True),
        ("a black border", bordered, False),
        ("black", 0 * right, False),
        ("black with noise", right % 2, False),
        ("black beside a rescaled image", faint, False),
        ("rescaled", ringing, False),
    ]:
        for call in calls:
            assert (np.isnan(call(levels)) == is_wrong).all(), (name, call)


def mapped(name, model, options="", bits=8, tries_levels=False):
    """Returns the map of a tile, which it saves as tile.png."""
    write_model(*model)
    export(f"{options} --bits {bits}")
    session = session_of()
    _, channels, edge, _ = session.get_inputs()[0].shape
    pixels = np.tile(photograph("ihc"), (2, 2, 1))[:edge, :edge, :channels].squeeze()
    if bits == 16:
        pixels = pixels.astype(np.uint16) * 11
    Image.fromarray(pixels).save("tile.png")
    network = cv2.dnn.readNetFromONNX("model.onnx")

    def in_runtime(levels):
        return session.run(None, {"image": levels})[0]

    def in_opencv(levels):
        network.setInput(levels)
        return network.forward()

    found = in_runtime(as_input(pixels))
    difference = np.abs(in_opencv(as_input(pixels)) - found).max()
    assert np.isnan(in_opencv(as_input(pixels / 2**bits))).all()
    if tries_levels:
        check_levels([in_runtime, in_opencv], as_input(pixels), bits)
    print(f"{name}: OpenCV {cv2.__version__} differs by {difference:.1e}", flush=True)
    assert difference < LIMIT_OF_OPENCV
    return found[0]


def check_pixels(name, model, bits=8):
    found = mapped(name, model, bits=bits)
    run(f"fragtrain predict {MODEL} tile.png --map maps")
    (labels,) = (np.array(Image.open(file)) for file in Path("maps").glob("*.labels.png"))
    assert len(np.unique(labels)) > 1
    assert (found.max(0) - np.take_along_axis(found, labels[None], 0)).max() < LIMIT


def check_tiles(name, model, options="", squares=16, bits=8):
    found = mapped(name, model, "--tile-map", bits, tries_levels=squares > 1)
    run(f"fragtrain predict {MODEL} tile.png --fragments tiles.csv {options}")
    rows = list(csv.DictReader(Path("tiles.csv").read_text().splitlines()))
    assert len(rows) == squares
    for row in rows:
        expected = [float(value) for key, value in row.items() if key.startswith("p_")]
        at_centre = found[:, int(float(row["y"])), int(float(row["x"]))]
        assert np.allclose(at_centre, expected, atol=LIMIT), (name, row, at_centre)


def check_whole_models():
    """A model of ready-made tiles keeps all of its scales. Any other says what it lacks."""
    tiles = {"tile": 20, "most": 6, "turned": True}
    shortcut = {"factor": 3, "probability": 0.51}
    for name, (tensors, card) in {
        "attention": with_views(),
        "shortcut": with_views(tiles, "small", shortcut=shortcut | {"factor": 100}),
        "no shortcut": with_views(tiles, "small", shortcut=shortcut | {"factor": 0.01}),
        "tuned": with_views(tiles | {"tile": 48, "network": {}, "central": True}, "small"),
    }.items():
        card["views"] |= {"least_edge": 75, "most_edge": 75, "of_tiles": True}
        check_tiles(name, (tensors, card), "--tile 75 --precision full", squares=1)
        assert "verdict" not in session_of().get_modelmeta().custom_metadata_map["usage"]
    write_model(*with_views(tiles, "small"))
    said = export("--bits 8", form="qupath -o part.json")
    assert "only a part of the model" in said and "has not been measured" in said, said


def check_recorded_files():
    """Each way to train records the bit depth, although its fragments have 8 bits."""
    for file in Path("gels").glob("*/*.png"):
        Path("deep", file.parent.name).mkdir(parents=True, exist_ok=True)
        levels = np.uint16(Image.open(file).convert("L"))[:96] * 257
        Image.fromarray(levels).save(f"deep/{file.parent.name}/{file.name}")
    run("frag cut deep deep.frag --tile 28 --overlap 0 --angles 0 --split 50/25/25")
    for name, command in {
        "fit": "fit deep.frag --input 16 --epochs 1 --count 12",
        "probe": "probe deep.frag --from fitted --count 30",
        "auto": "auto deep --from fitted --tile 28 --independent --frozen",
    }.items():
        run(f"fragtrain {command} --threads 1 -o by-{name}")
        said = run(f"fragtrain export by-{name} --to qupath -o deep.json")
        assert "raw 16-bit levels" in said.splitlines()[1] and "an image of 8 bits" in said, said
    accuracy = read_model(f"by-auto/{MODEL}")[1]["views"]["shown_accuracy"]
    assert f"its balanced accuracy was {100 * accuracy:.1f} %" in said, said
    check_tiles("16 bits", read_model(f"by-fit/{MODEL}"), bits=16)


def check_hosts(model):
    write_model(*model)
    described, text, _ = check_package("--bits 8 --pixel-size 2 --author Lab:1 --licence MIT")
    assert described["authors"] == [{"name": "Lab:1"}] and described["license"] == "MIT"
    assert described["id"].islower() and described["cite"][0]["doi"]
    assert '"scale"' not in json.dumps(described), "Fiji would scale the map by it"
    assert described["config"]["libfrag"]["pixel_size"] == 2
    assert text.splitlines()[2].startswith("<p>Give the model an image with raw 8-bit levels")
    assert "without slashes" in export("--author a/b", 2, "bioimageio -o model.zip")
    assert not any("halo" in axis for axis in described["outputs"][0]["axes"])
    assert all(map(str.isidentifier, described["outputs"][0]["axes"][1]["channel_names"]))
    assert "dark &lt;b&gt;" in text and "<b>" not in text

    assert "classifiers/pixel_classifiers" in export(
        "--pixel-size 0.25 --bits 8", form="qupath -o a%b.json"
    )
    said = json.loads(Path("a%b.json").read_text())
    metadata, network = said["metadata"], said["op"]["op"]
    session = session_of(network["model"]["pathModel"].removeprefix("file:/"))
    edge = session.get_inputs()[0].shape[3]
    assert edge == network["inputWidth"] == metadata["inputWidth"]
    assert set(network["padding"].values()) == {0}
    assert [one["name"] for one in metadata["outputChannels"]] == CLASSES
    assert [one["color"] & 0xFFFFFF for one in metadata["outputChannels"]][:2] == [
        0xE69F00,
        0x56B4E9,
    ]
    assert said["op"]["colorTransforms"] == [{"channel": number} for number in range(3)]
    assert metadata["inputResolution"]["pixelWidth"] == {"value": 0.25, "unit": "\u00b5m"}
    stated = session.get_modelmeta().custom_metadata_map
    keys = "pixel_size", "bits", "largest_edge", "margin"
    assert [json.loads(stated[key]) for key in keys] == [0.25, 8, edge, 64]

    write_model(*changed(model, channels="gray"))
    said = export(f"--sample {os.environ['FRAG_SKIMAGE_DATA']}/ihc.png")
    assert "It is RGB" in said
    assert "add --bits 8 or --bits 16" in export(status=2)

    write_model(*changed(model, contrast="stretch"))
    assert "depends on the whole image" in export("--bits 8", status=3)


def check_network():
    """It sees the images at half their size, and asks hosts for a margin."""
    for folder, pixels in ("images", photograph("ihc")), ("masks", photograph("ihc")[..., 2] // 90):
        Path("tissue", folder).mkdir(parents=True)
        Image.fromarray(pixels).save(f"tissue/{folder}/0.png")
    run("frag cut tissue/images tissue.frag --tile 32 --angles 0 --split train "
        "--labels ../masks/{stem}.png --values a=0,b=1,c=2")  # fmt: skip
    short = "--input 32 --shrink 2 --epochs 1 --count 120 --threads 1"
    run(f"fragtrain fit tissue.frag --model unet {short} -o unet")
    check_pixels("network", read_model(f"unet/{MODEL}"))
    described, text, _ = check_package()
    assert described["authors"] == [{"name": "not stated"}] and "license" not in described
    assert "Its licence is not stated" in text
    assert [axis.get("halo") for axis in described["outputs"][0]["axes"]] == [None, None, 128, 128]


def main():
    with tempfile.TemporaryDirectory() as temporary:
        os.chdir(temporary)
        os.environ["XDG_CACHE_HOME"] = f"{temporary}/cache"
        filters = of_pixels(smoothing=1.5)
        check_pixels("16 bits", changed(filters, channels=[0], range="100:3000"), bits=16)
        check_pixels("transformer", of_pixels("vit", width=192))
        check_pixels("convolutions", of_pixels("small", factor=2, smoothing=4, width=192))

        run("frag synth gels --size 128x128 --per-class 4")
        run("frag cut gels gels.frag --tile 28 --overlap 0 --angles 0 --split 50/25/25")
        run("fragtrain fit gels.frag --input 36 --epochs 3 --count 90 --threads 1 -o fitted")
        check_tiles("fragments", read_model(f"fitted/{MODEL}"))
        export("--bits 8", form="qupath -o grey.json")
        of_grey = json.loads(Path("grey.json").read_text())["op"]["colorTransforms"]
        assert of_grey == [{"combineType": "MEAN"}]
        check_tiles("views", with_views({"tile": 20, "most": 16}))
        assert "one answer for each square" in export("--bits 8", form="qupath -o tiles.json")
        check_whole_models()
        check_recorded_files()
        check_hosts(filters)
        check_network()


if __name__ == "__main__":
    main()
