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


def mapped(name, model, options="", bits=8):
    """Returns the map of a tile, which it saves as tile.png."""
    write_model(*model)
    export(f"{options} --bits {bits}")
    session = session_of()
    _, channels, edge, _ = session.get_inputs()[0].shape
    pixels = np.tile(photograph("ihc"), (2, 2, 1))[:edge, :edge, :channels].squeeze()
    if bits == 16:
        pixels = pixels.astype(np.uint16) * 11
    Image.fromarray(pixels).save("tile.png")
    (found,) = session.run(None, {"image": as_input(pixels)})
    network = cv2.dnn.readNetFromONNX("model.onnx")
    network.setInput(as_input(pixels))
    difference = np.abs(network.forward() - found).max()
    print(f"{name}: OpenCV {cv2.__version__} differs by {difference:.1e}", flush=True)
    assert difference < LIMIT_OF_OPENCV
    return found[0]


def check_pixels(name, model, bits=8):
    found = mapped(name, model, bits=bits)
    run(f"fragtrain predict {MODEL} tile.png --map maps")
    (labels,) = (np.array(Image.open(file)) for file in Path("maps").glob("*.labels.png"))
    assert len(np.unique(labels)) > 1
    assert (found.max(0) - np.take_along_axis(found, labels[None], 0)).max() < LIMIT


def check_tiles(name, model):
    found = mapped(name, model, "--tile-map")
    run(f"fragtrain predict {MODEL} tile.png --fragments tiles.csv")
    rows = list(csv.DictReader(Path("tiles.csv").read_text().splitlines()))
    assert len(rows) == 16
    for row in rows:
        expected = [float(value) for key, value in row.items() if key.startswith("p_")]
        at_centre = found[:, int(float(row["y"])), int(float(row["x"]))]
        assert np.allclose(at_centre, expected, atol=LIMIT), (name, row, at_centre)


def check_hosts(model):
    write_model(*model)
    described, text, _ = check_package("--bits 8")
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
    described, _, _ = check_package("--bits 8")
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
        check_hosts(filters)
        check_network()


if __name__ == "__main__":
    main()
