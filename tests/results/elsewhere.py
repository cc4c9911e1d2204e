# SPDX-License-Identifier: Apache-2.0
"""Measures exported models in other programs, for docs/explanation/results.md.

Run it with a Python that has onnxruntime, opencv-python-headless, bioimageio.core and tifffile. The
programs are on PATH, and the files are written into the current folder.
"""

import argparse
import collections
import json
import os
import subprocess
import time
import zipfile
from pathlib import Path

import cv2
import numpy as np
import onnxruntime
import tifffile
from PIL import Image
from pixels import run

# Height and width.
SIZES = (9, 12), (60, 700), (3000, 4000)
ON_WINDOWS = """import numpy, onnxruntime
model = onnxruntime.InferenceSession("model.onnx")
numpy.save("windows.npy", model.run(None, {"image": numpy.load("input.npy")})[0])
print("saved", flush=True)"""


def as_input(pixels: np.ndarray) -> np.ndarray:
    return np.ascontiguousarray(np.atleast_3d(pixels).transpose(2, 0, 1)[None], np.float32)


def exported(model: Path, bits: int = 8) -> onnxruntime.InferenceSession:
    run("fragtrain", "export", model, "--to", "portable", "-o", "model.onnx", "--bits", bits)
    settings = onnxruntime.SessionOptions()
    settings.intra_op_num_threads = 1
    return onnxruntime.InferenceSession("model.onnx", settings)


def predicted(model: Path, *more: object) -> tuple[list[dict], float]:
    """The answers in 32 bits, and the processor time."""
    before = sum(os.times()[2:4])
    said = run("fragtrain", "predict", model, *more, "--precision=full", "--threads=1", "--json")
    return json.loads(said)["images"], sum(os.times()[2:4]) - before


def compare(model: Path, session: onnxruntime.InferenceSession, name: str, images: list) -> None:
    files = [f"{i:03}.tif" for i in range(len(images))]
    for file, pixels in zip(files, images, strict=True):
        tifffile.imwrite(file, pixels)
    expected, ours = predicted(model, *files)
    found, times = [], []
    for file in files:
        found.append(session.run(None, {"image": as_input(tifffile.imread(file))}))
        times.append(time.process_time())
    pairs = list(zip(found, expected, strict=True))
    apart = max(np.abs(a[0] - list(b["probabilities"].values())).max() for a, b in pairs)
    marks = sum((a[2].item() == 1) != bool(b.get("check")) for a, b in pairs)
    print(f"{name}, {len(files)} images: within {apart:.1e}; {marks} other marks", flush=True)
    if name == "as they are":  # both times leave out the start and the first image
        theirs, ours = times[-1] - times[0], ours - predicted(model, files[0])[1]
        print(f"ONNX Runtime {theirs:.1f} s, predict {ours:.1f} s: {theirs / ours:.2f}")


def compare_with_windows(session: onnxruntime.InferenceSession, image: np.ndarray) -> None:
    if folder := os.environ.get("FRAG_WINDOWS"):
        np.save("input.npy", image)
        python = [f"{folder}/python", "-c", ON_WINDOWS]
        pipe = subprocess.PIPE
        with subprocess.Popen(python, stdin=pipe, stdout=pipe, stderr=pipe) as process:
            assert process.stdout.readline().strip() == b"saved"
            process.kill()  # under Wine, it may never close its pipes
        apart = np.abs(np.load("windows.npy") - session.run(None, {"image": image})[0]).max()
        print(f"Windows: within {apart:.1e}", flush=True)


def images(model: Path, folder: Path) -> None:
    files = sorted(one for one in folder.rglob("*.*") if one.suffix in (".png", ".jpg"))
    real = [np.array(Image.open(one).convert("RGB")) for one in files[:: len(files) // 12][:12]]
    session = exported(model)
    compare(model, session, "as they are", real)
    compare_with_windows(session, as_input(real[0]))
    wide = np.pad(real[0], ((0, 3000), (0, 4000), (0, 0)), "symmetric")
    compare(model, session, "other sizes", [wide[:height, :width] for height, width in SIZES])
    deep = [one.astype(np.uint16) * 256 + one[::-1] for one in real[:2]]
    compare(model, exported(model, 16), "16 bits", deep)


def squares_of(image: np.ndarray, edge: int) -> np.ndarray:
    """Those that fit side by side in its middle; a smaller image is mirrored."""
    missing = [(max(0, edge - size + 1) // 2,) * 2 for size in image.shape[2:]]
    image = np.pad(image[0], [(0, 0), *missing], "symmetric")
    ys, xs = (range(size % edge // 2, size - edge + 1, edge) for size in image.shape[1:])
    return np.stack([image[:, y : y + edge, x : x + edge] for y in ys for x in xs])


def answers_in_qupath(model: Path, inputs: list) -> list:
    """The mean over the squares of each image, from the graph in OpenCV."""
    said = run("fragtrain", "export", model, "--to", "qupath", "-o", "model.json")
    print(*(line for line in said.splitlines() if "verdict" in line))
    stated = json.loads(Path("model.json").read_text())["op"]["op"]
    network = cv2.dnn.readNetFromONNX(stated["model"]["pathModel"].removeprefix("file:/"))
    edge = int(said.split("each square of ")[1].split()[0])
    count, of_images = stated["inputWidth"] // edge, [squares_of(one, edge) for one in inputs]
    squares, rows = np.concatenate(of_images), []
    for first in range(0, len(squares), count**2):
        some = np.resize(squares[first : first + count**2], (count, count, *squares.shape[1:]))
        network.setInput(some.transpose(2, 0, 3, 1, 4).reshape(1, -1, count * edge, count * edge))
        rows.extend(network.forward()[0, :, ::edge, ::edge].reshape(-1, count**2).T)
    ends = np.cumsum([len(one) for one in of_images])
    return [one.mean(0) for one in np.split(np.array(rows), ends)[:-1]]


def some_files(folder: Path) -> list[Path]:
    files = sorted(folder.glob("*/*.*"))
    return sorted(files[i] for i in np.random.default_rng(0).permutation(len(files))[:90])


def forms(model: Path, folder: Path) -> None:
    """Compares the classes of 90 images with those of `predict`. It needs torch.jit.load."""
    import torch

    files = some_files(folder)
    inputs = [as_input(np.array(Image.open(one))) for one in files]
    said = json.loads(run("fragtrain", "predict", model, *files, "--json"))
    ours, truth = [one["class"] for one in said["images"]], [one.parent.name for one in files]

    def tell(form: str, answers: list) -> None:
        found = np.array([said["classes"][one.argmax()] for one in answers])
        print(f"{form}: {sum(found == ours)} as predict, {sum(found == truth)} right", flush=True)

    print(f"predict: {sum(np.array(ours) == truth)} of {len(files)} right")
    run("fragtrain", "export", model, "--to", "bioimageio", "-o", "model.zip")
    with zipfile.ZipFile("model.zip") as package, torch.jit.optimized_execution(False):
        module = torch.jit.load(package.extract("model.pt"))
        tell("bioimageio", [module(torch.from_numpy(one))[0] for one in inputs])
    session = exported(model)
    tell("portable", [session.run(None, {"image": one})[0] for one in inputs])
    tell("qupath", answers_in_qupath(model, inputs))


def as_hosts_give(image: np.ndarray, border: int) -> dict[str, np.ndarray]:
    """Interpolated in floating point, so the levels have fractions, and overshoot."""
    bordered = np.pad(image, [(border, 0), (border, 0), (0, 0)])
    given = {"as it is": image, "black borders": bordered}
    for name in "LINEAR", "CUBIC", "LANCZOS4":
        for factor in 0.7, 1.6:
            how = {"fx": factor, "fy": factor, "interpolation": getattr(cv2, f"INTER_{name}")}
            given[f"{name} {factor}"] = cv2.resize(image, None, **how)
            given[f"{name} {factor}, black borders"] = cv2.resize(bordered, None, **how)
    return given


def levels(model: Path, folder: Path) -> None:
    """Gives a tile of each of 90 images of 8 bits to a map, with right and with wrong levels."""
    run("fragtrain", "export", model, "--to", "portable", "--tile-map", "-o", "model.onnx")
    settings = onnxruntime.SessionOptions()
    settings.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession("model.onnx", settings)
    _, channels, edge, _ = session.get_inputs()[0].shape
    network = cv2.dnn.readNetFromONNX("model.onnx")

    def marks(image: np.ndarray) -> list[bool]:
        """Whether ONNX Runtime and OpenCV give NaN for the first tile."""
        wide = np.pad(np.atleast_3d(image)[:edge, :edge], [(0, edge), (0, edge), (0, 0)], "edge")
        network.setInput(tile := as_input(wide[:edge, :edge]))
        maps = session.run(None, {"image": tile})[0], network.forward()
        return [np.isnan(one).all() for one in maps]

    answers = collections.defaultdict(list)
    for file in some_files(folder):
        image = np.atleast_3d(np.float32(Image.open(file).convert("RGB" if channels > 1 else "L")))
        given = as_hosts_give(image[: 2 * edge, : 2 * edge], edge // 2)
        for name, one in given.items():
            answers[f"right, {name}"].append(marks(one))
        for name in "as it is", "black borders":
            for kind, factor in ("16 bits", 257), ("12 bits", 16), ("0 to 1", 1 / 255):
                answers[f"{kind}, {name}"].append(marks(given[name] * factor))
    for name, found in answers.items():
        print(f"{name}: of {len(found)} tiles, the two runtimes give NaN for {np.sum(found, 0)}")


def compare_maps(host: str, found: list, ours: list, masks: list) -> None:
    """Each is a list of label images. Masks number the classes in the order of their levels."""
    levels, truth = np.unique(np.concatenate(masks, None), return_inverse=True)

    def mean_iou(maps: list) -> float:
        said = np.concatenate(maps, None)
        pairs = ((said == one, truth == one) for one in range(len(levels)))
        return float(np.mean([(a & b).sum() / (a | b).sum() for a, b in pairs]))

    def fractions(maps: list) -> np.ndarray:
        return np.array([np.bincount(one.ravel(), None, len(levels)) / one.size for one in maps])

    apart = 100 * (fractions(found) - fractions(ours))
    equal = np.mean(np.concatenate(found, None) == np.concatenate(ours, None))
    print(
        f"{host}: {100 * equal:.2f} % of the pixels equal; "
        f"mean IoU {mean_iou(found):.4f} against {mean_iou(ours):.4f}; fractions within "
        f"{abs(apart.mean(0)).max():.2f} points, and {abs(apart).max():.2f} in single images",
        flush=True,
    )


def pixels(model: Path, folder: Path) -> None:
    """It also judges maps of QuPath, as qupath/NAME.npy with [height, width, classes]."""
    from bioimageio import core

    files = sorted((folder / "images").iterdir())
    grey = [np.array(Image.open(one)) for one in files]
    masks = [np.array(Image.open(folder / "masks" / one.name)) for one in files]
    _, seconds = predicted(model, *files, "--map", "maps")
    seconds = (seconds - predicted(model, files[0], "--map", "maps")[1]) / (len(files) - 1)
    ours = [np.array(Image.open(next(Path("maps").rglob(f"*{f.stem}*.labels.png")))) for f in files]
    if Path("qupath").is_dir():
        maps = [np.load(f"qupath/{one.stem}.npy").argmax(2) for one in files]
        compare_maps("QuPath", maps, ours, masks)

    session = exported(model)
    edge = session.get_inputs()[0].shape[3]
    tile = as_input(np.pad(grey[0], (0, edge), "symmetric")[:edge, :edge])
    network = cv2.dnn.readNetFromONNX("model.onnx")
    network.setInput(tile)
    apart = np.abs(network.forward() - session.run(None, {"image": tile})[0]).max()
    print(f"OpenCV {cv2.__version__}: within {apart:.1e}", flush=True)
    compare_with_windows(session, tile)
    began = time.process_time()
    session.run(None, {"image": tile})
    theirs = time.process_time() - began
    print(f"a tile of {edge} px: {theirs:.1f} s; predict, per image: {seconds:.1f} s")

    run("fragtrain", "export", model, "--to", "bioimageio", "-o", "model.zip", "--bits", 8)
    print("bioimageio.core:", core.test_model("model.zip", weight_format="onnx").status, flush=True)
    with zipfile.ZipFile("model.zip") as package:
        package.extractall("package")
    described = json.loads(Path("package/rdf.yaml").read_text())
    print("its own margin:", described["outputs"][0]["axes"][2].get("halo", 0))
    for margin in 0, json.loads(session.get_modelmeta().custom_metadata_map["margin"]):
        for axis in described["outputs"][0]["axes"][2:]:
            axis.pop("halo", None)
            axis |= {"halo": margin} if margin else {}
        Path("package/rdf.yaml").write_text(json.dumps(described))
        opened = core.load_description("package/rdf.yaml")
        pipeline = core.create_prediction_pipeline(opened, weights_format="onnx")
        maps = []
        for one in grey:
            wide = np.pad(one, [(0, max(0, edge - size)) for size in one.shape], "symmetric")
            inputs = {"image": as_input(wide)}
            said = core.predict(model=pipeline, inputs=inputs, blocksize_parameter=0)
            labels = said.members["probabilities"].data.to_numpy()[0].argmax(0)
            maps.append(labels[: one.shape[0], : one.shape[1]])
        compare_maps(f"bioimageio.core with a margin of {margin}", maps, ours, masks)


def main() -> None:
    parts = {"images": images, "forms": forms, "levels": levels, "pixels": pixels}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=parts)
    parser.add_argument("model", type=Path)
    parser.add_argument("folder", type=Path, help="test images; for pixels, images/ and masks/")
    options = parser.parse_args()
    parts[options.part](options.model, options.folder)


if __name__ == "__main__":
    main()
