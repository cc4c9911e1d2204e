# SPDX-License-Identifier: Apache-2.0
"""The inputs of the benchmark: drawn images, and the datasets, models and results made of them.

Each function returns a folder below the current one, which is made at its first call.
"""

import functools
import json
import shutil
import zlib
from pathlib import Path

import cv2
import numpy as np
import onnx
import tifffile
from timing import shell

SEED = 1  # the command sets it
SHAPES = "--values ground=0,disc=1,square=2"
NUMBERS = "--values background=0,cell=1-65535 --per object"


def kept(make):
    """Calls make(folder, random, *arguments) once for each set of arguments."""

    @functools.wraps(make)
    def folder(*arguments):
        name = "-".join([make.__name__, *map(str, arguments)])
        done = Path(f"{name}.done")
        if not done.exists():
            shutil.rmtree(name, ignore_errors=True)
            make(Path(name), np.random.default_rng([SEED, zlib.crc32(name.encode())]), *arguments)
            done.touch()
        return name

    return folder


def edge_of(megapixels):
    return round(1000 * megapixels**0.5)


def save(path, pixels):
    path.parent.mkdir(parents=True, exist_ok=True)
    if pixels.ndim == 3:
        tifffile.imwrite(path, pixels, imagej=True, metadata={"axes": "CYX"})
    else:
        cv2.imwrite(str(path), pixels, [cv2.IMWRITE_TIFF_COMPRESSION, 1] * (path.suffix == ".tif"))


def noise(random, *shape):
    return random.integers(0, 24, shape, np.uint8)


def texture(random, width, height, grain):
    coarse = random.integers(0, 230, (height // grain, width // grain), np.uint8)
    return cv2.resize(coarse, (width, height)) + noise(random, height, width)


def field(random, edge, objects, size=0.25, classes=2):
    """Discs on a disturbed grid; with a larger size, more touch. Image, numbers and classes."""
    side = int(np.ceil(objects**0.5))
    step = edge / side
    numbers = np.zeros((edge, edge), np.int32)
    for i, (right, down, growth) in enumerate(random.random((objects, 3))):
        x, y = i % side + 0.3 + 0.4 * right, i // side + 0.3 + 0.4 * down
        radius = int(step * size * (1 + 0.6 * growth))
        cv2.circle(numbers, (int(x * step), int(y * step)), radius, i + 1, -1)
    kinds = np.where(numbers, 1 + numbers % (classes - 1), 0).astype(np.uint8)
    levels = np.linspace(40, 220, classes).astype(np.uint8)
    image = levels[kinds] - (numbers % 5 * 12).astype(np.uint8) * (classes == 2)
    return image + noise(random, edge, edge), numbers, kinds


@kept
def photos(folder, random, count, edge, classes=3):
    """A folder for each class, and in `tables` a table with the classes and specimens."""
    rows = ["path,class,specimen"]
    for i in range(count):
        kind = i % classes
        name = f"c{kind}/m{i // (4 * classes)}_{i}.tif"
        save(folder / name, texture(random, edge, edge, 4 + kind % 8))
        rows.append(f"{name},c{kind},s{i // 4}")
    Path("tables").mkdir(exist_ok=True)
    Path(f"tables/{folder}.csv").write_text("\n".join(rows) + "\n")


@kept
def deep(folder, random, count):
    for i in range(count):
        save(folder / f"a/{i}.tif", random.integers(0, 4096, (2048, 2048), np.uint16))


@kept
def micrograph(folder, random):
    save(folder / "a/image.png", texture(random, 2272, 1704, 12))


@kept
def slide(folder, random, megapixels):
    """Tiles of JPEG, as a scanner writes them."""
    across = max(2, edge_of(megapixels) // 256)
    tiles = (np.dstack([texture(random, 256, 256, 16)] * 3) // np.uint8([1, 2, 1])
             for _ in range(across**2))  # fmt: skip
    (folder / "a").mkdir(parents=True)
    layout = {"shape": (256 * across, 256 * across, 3), "dtype": np.uint8, "tile": (256, 256)}
    tifffile.imwrite(folder / "a/slide.tif", tiles, compression="jpeg", **layout)


@kept
def cells(folder, random, count, edge, objects, channels=1, size=0.25, conditions=2, fields=1):
    """An experiment, with folders for conditions and specimens, and with numbered masks."""
    for i in range(count):
        image, numbers, _ = field(random, edge, objects, size)
        if channels > 1:
            image = np.stack([image.astype(np.uint16) * (16 - c) for c in range(channels)])
        save(folder / f"images/c{i // fields % conditions}/s{i // fields}/f{i}.tif", image)
        save(folder / f"masks/f{i}.tif", numbers.astype(np.uint16))


def nuclei(count):
    """Small and sparse."""
    return cells(count, 512, 36, 1, 0.1)


def powder(megapixels, count=1):
    """Large and dense."""
    return cells(count, edge_of(megapixels), max(1, round(400 * megapixels)), 1, 0.36)


@kept
def painted(folder, random, count, edge, classes=2):
    """Images whose classes differ in brightness, with their masks."""
    for i in range(count):
        image, _, kinds = field(random, edge, (edge // 24) ** 2, classes=classes)
        save(folder / f"images/{i}.tif", image)
        save(folder / f"masks/{i}.png", kinds)


@kept
def shapes(folder, random, count, edge):
    """Discs and squares of one brightness, with their masks."""
    for i in range(count):
        kinds = np.zeros((edge, edge), np.uint8)
        for corner in np.ndindex(edge // 48, edge // 48):
            centre, radius = 48 * np.array(corner) + random.integers(20, 29, 2), 10 + i % 3 * 3
            if random.random() < 0.5:
                cv2.circle(kinds, centre, radius, 1, -1)
            else:
                cv2.rectangle(kinds, centre - radius, centre + radius, 2, -1)
        image = np.where(kinds, 160, 60).astype(np.uint8) + noise(random, edge, edge)
        save(folder / f"images/{i}.tif", image)
        save(folder / f"masks/{i}.png", kinds)


@kept
def stroked(folder, random, count, edge):
    """Camera images, with some short strokes of two classes on each."""
    for i in range(count):
        image, _, kinds = field(random, edge, (edge // 100) ** 2)
        strokes = np.zeros_like(kinds)
        for x, y in random.integers(0, edge - 60, (40, 2)):
            strokes[y : y + 4, x : x + 60] = kinds[y : y + 4, x : x + 60] + 1
        save(folder / f"images/{i}.tif", image)
        save(folder / f"strokes/{i}.png", strokes)


@kept
def stack(folder, random, pages):
    """A time series in one file, and its numbered masks in another."""
    image, numbers, _ = field(random, 64, 9)
    for name, page in ("images/a/s.tif", image), ("masks/s.tif", numbers.astype(np.uint16)):
        (folder / name).parent.mkdir(parents=True)
        moved = [np.roll(page, divmod(i, 64), (0, 1)) for i in range(pages)]
        tifffile.imwrite(folder / name, np.stack(moved), photometric="minisblack")


@kept
def annotated(folder, random, objects):
    """An image with the GeoJSON of QuPath."""
    save(folder / "a.tif", noise(random, 2048, 2048))
    circle = np.exp(np.linspace(0, 2j * np.pi, 21)).view(float).reshape(-1, 2)
    properties = {"objectType": "annotation", "classification": {"name": "cell"}}
    features = [
        {
            "type": "Feature",
            "properties": properties,
            "geometry": {"type": "Polygon", "coordinates": [(at + 6 * circle).round(1).tolist()]},
        }
        for at in random.uniform(8, 2040, (objects, 2))
    ]
    (folder / "a.geojson").write_text(
        json.dumps({"type": "FeatureCollection", "features": features})
    )


def values(classes):
    return "--values " + ",".join(f"k{c}={c}" for c in range(classes))


def with_masks(folder):
    return f"{folder}/images --masks '{folder}/masks/{{stem}}.tif'"


@kept
def dataset(folder, _, count, edge):
    shell(f"frag cut {photos(count, edge)} {folder} --tile {min(edge // 2, 256)}")


@kept
def rotated(folder, _, angles):
    step = 360 // angles
    recipe = f"--fit inscribed --angles 0:{360 - step}:{step} --tile 256 --split train"
    shell(f"frag cut {micrograph()} {folder} {recipe}")


@kept
def tiny_images(folder, _, count):
    shell(f"frag cut {photos(count, 32, 2)} {folder} --fit whole --channels rgb --split train")


@kept
def masked(folder, _):
    labels = f"--labels '../masks/{{stem}}.png' {SHAPES} --min-share 0.01"
    shell(f"frag cut {shapes(12, 384)}/images {folder} {labels} --tile 160 --split train")


@kept
def classifier(folder, _):
    """On DINOv2-S."""
    shell(f"frag auto {photos(24, 256)} -o {folder} --frozen --minutes 0.5 --precision full")


@kept
def quick_classifier(folder, _, classes):
    options = f"{values(classes)} --from-scratch --frozen"
    shell(f"frag auto {painted(4, 128, classes)} -o {folder} {options}")


@kept
def network_of_pixels(folder, _):
    """By `fit`, since `auto` would keep its quick classifier for so plain a task."""
    options = "--model unet --epochs 1 --count 240 --repeats true --precision full"
    shell(f"frag fit {masked()} -o {folder} {options}")


@kept
def network_of_objects(folder, _, task):
    labelled = nuclei(8) if task == "nuclei" else powder(0.3, 6)
    images = f"{labelled}/images --labels '../masks/{{stem}}.tif' {NUMBERS} --independent"
    shell(f"frag auto {images} -o {folder} --from-scratch --minutes 0.7 --precision full")
    assert card_of(folder)["model"] == "unet-objects", f"{folder} has no network"


def card_of(model):
    with Path(model, "weights.safetensors").open("rb") as file:
        header = json.loads(file.read(int.from_bytes(file.read(8), "little")))
    return json.loads(header["__metadata__"]["frag"])["card"]


@kept
def portable(folder, _, model):
    shell(f"mkdir {folder} && frag export {model} --to portable -o {folder}/model.onnx")


@kept
def bare_network(folder, _, model):
    """The export of a U-Net, changed to take tiles of any size."""
    shell(f"mkdir {folder} && frag export {model} --to onnx -o {folder}/model.onnx")
    export = onnx.load(folder / "model.onnx")
    export.opset_import[0].version = 13  # for a Resize that works as ours does
    graph = export.graph
    graph.initializer.append(onnx.numpy_helper.from_array(np.float32([1, 1, 2, 2]), "doubling"))
    nodes = list(graph.node)
    # It enlarges its maps by two products with matrices, each followed by a transposition.
    for i in [i for i, node in enumerate(nodes) if node.op_type == "MatMul"][-2::-2]:
        inputs, outputs = [nodes[i].input[0], "", "doubling"], nodes[i + 3].output
        nodes[i : i + 4] = [onnx.helper.make_node("Resize", inputs, outputs, mode="linear")]
    del graph.node[:]
    graph.node.extend(nodes)
    for value in *graph.input, *graph.output:
        for axis, name in enumerate(("rows", "columns"), 2):
            value.type.tensor_type.shape.dim[axis].dim_param = name
    del graph.value_info[:]
    onnx.save(export, folder / "model.onnx")


@kept
def result(folder, _, *experiment):
    shell(f"frag measure {with_masks(cells(*experiment))} --result {folder}")


@kept
def mapped(folder, _):
    shell(f"frag predict {quick_classifier(2)} {painted(30, 128)}/images --result {folder}")
