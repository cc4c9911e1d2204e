# SPDX-License-Identifier: Apache-2.0
"""plain_scripts.py FUNCTION ARGUMENT...: the scripts that one would write instead of using libfrag.

Each imports only what it needs, computes on one thread, and writes into the folder `out`.
"""

import csv
import os
import sys
from pathlib import Path

COLUMNS = "label", "area", "centroid", "intensity_mean"  # the quick ones: no hull and no ring


def images_in(folder):
    return sorted(path for path in Path(folder).rglob("*") if path.is_file())


def opencv():
    import cv2

    cv2.setNumThreads(1)
    return cv2


def write_rows(name, rows):
    with Path("out", name).open("a", newline="") as file:
        csv.writer(file).writerows(rows)


def store(folder):
    """Copies the images, and lists their sizes and the digests of their bytes and pixels."""
    from hashlib import sha256

    import numpy as np

    cv2 = opencv()
    for path in images_in(folder):
        content = path.read_bytes()
        pixels = cv2.imdecode(np.frombuffer(content, np.uint8), cv2.IMREAD_UNCHANGED)
        digest = sha256(content).hexdigest()
        Path("out", digest).write_bytes(content)
        write_rows("sources.csv", [[path, *pixels.shape, digest, sha256(pixels).hexdigest()]])


def tiles_of_slide(path):
    import openslide

    with openslide.OpenSlide(path) as slide:
        width, height = slide.dimensions
        for y in range(0, height - 255, 256):
            for x in range(0, width - 255, 256):
                tile = slide.read_region((x, y), 0, (256, 256)).convert("RGB")
                tile.save(f"out/{x}_{y}.jpg", quality=90)


def serve(folder):
    """nginx serves the files of the folder on loopback, and curl copies them."""
    import socket
    import subprocess
    import time

    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    out, root = Path("out").resolve(), Path(folder).resolve()
    Path("out/nginx.conf").write_text(
        f"daemon off; master_process off; pid {out}/pid; events {{}} http {{ access_log off; "
        f"sendfile on; server {{ listen 127.0.0.1:{port}; root {root}; }} }}"
    )
    names = [path.relative_to(root) for path in images_in(root)]
    requests = (f"url=http://127.0.0.1:{port}/{name}\noutput=out/copy/{name}\n" for name in names)
    Path("out/requests").write_text("".join(requests))
    with subprocess.Popen(["/usr/sbin/nginx", "-e", "stderr", "-c", out / "nginx.conf"]) as nginx:
        try:
            while nginx.poll() is None and not (out / "pid").exists():
                time.sleep(0.01)
            subprocess.run(["curl", "-fsS", "--create-dirs", "-K", "out/requests"], check=True)
        finally:
            nginx.terminate()


def load(folder, count):
    """Batches of rotated fragments, each by one call of OpenCV from an image in memory."""
    import numpy as np

    cv2, random = opencv(), np.random.default_rng(1)
    images = [cv2.imread(path, cv2.IMREAD_UNCHANGED) for path in images_in(folder)]
    batch = np.empty((64, 256, 256), np.uint8)
    for i in range(int(count)):
        image = images[random.integers(len(images))]
        centre = random.uniform(182, len(image) - 182, 2)
        matrix = cv2.getRotationMatrix2D(centre, 30 * random.integers(12), 1)
        matrix[:, 2] += 128 - centre
        cv2.warpAffine(image, matrix, (256, 256), batch[i % len(batch)])


def write_objects(numbers, image):
    from skimage.measure import regionprops_table

    write_rows(
        "objects.csv", zip(*regionprops_table(numbers, image, COLUMNS).values(), strict=True)
    )


def measure(folder):
    import tifffile

    for path in images_in(f"{folder}/images"):
        with tifffile.TiffFile(path) as file:
            image, has_channels = file.asarray(), "C" in file.series[0].axes
        numbers = tifffile.imread(f"{folder}/masks/{path.name}")
        if has_channels:
            write_objects(numbers, image.transpose(1, 2, 0))
        else:
            edges = image.shape[-2:]
            for page in zip(numbers.reshape(-1, *edges), image.reshape(-1, *edges), strict=True):
                write_objects(*page)


def runtime_of(runtime, export):
    """Returns a function from a grey image to the first output, in 32 bits."""
    import numpy as np

    path = f"{export}/model.onnx"
    if runtime == "onnxruntime":
        os.environ["ORT_DISABLE_TELEMETRY"] = "1"
        import onnxruntime

        options = onnxruntime.SessionOptions()
        options.intra_op_num_threads = 1
        session = onnxruntime.InferenceSession(path, options)
        name = session.get_inputs()[0].name
        return lambda image: session.run(None, {name: np.float32(image)[None, None]})[0][0]
    sys.modules["openvino_telemetry"] = None  # OpenVINO then sends no statistics
    import openvino

    settings = {"INFERENCE_NUM_THREADS": 1, "INFERENCE_PRECISION_HINT": "f32"}
    compiled = openvino.compile_model(path, "CPU", settings)
    return lambda image: compiled(np.float32(image)[None, None])[0][0]


def classify(runtime, export, folder):
    cv2, network = opencv(), runtime_of(runtime, export)
    for path in images_in(folder):
        write_rows("classes.csv", [[path, *network(cv2.imread(path, cv2.IMREAD_UNCHANGED))]])


def logits_of(network, image, tile=1024, margin=64):
    """In the tiles of `frag predict`, which end at the edges of the image."""
    import numpy as np

    rows, columns = image.shape
    image = np.pad(image, ((0, -rows % 16), (0, -columns % 16)), "symmetric")

    def logits_at(y, x):
        top, left = max(0, y - margin), max(0, x - margin)
        seen = network(image[top : y + tile + margin, left : x + tile + margin])
        return seen[:, y - top :, x - left :][:, :tile, :tile]

    bands = [[logits_at(y, x) for x in range(0, columns, tile)] for y in range(0, rows, tile)]
    return np.block(bands)[:, :rows, :columns]


def write_areas(path, planes):
    import numpy as np

    write_rows("areas.csv", [[path, *np.bincount(planes.argmax(0).ravel())]])


def map_by_network(runtime, export, folder):
    cv2, network = opencv(), runtime_of(runtime, export)
    for path in images_in(folder):
        write_areas(path, logits_of(network, cv2.imread(path, cv2.IMREAD_UNCHANGED)))


def map_by_filters(runtime, export, folder):
    """The portable export takes tiles of one size. They get no margins here."""
    import numpy as np

    tile = 560
    cv2, network = opencv(), runtime_of(runtime, export)
    for path in images_in(folder):
        image = cv2.imread(path, cv2.IMREAD_UNCHANGED)
        rows, columns = image.shape
        image = np.pad(image, ((0, -rows % tile), (0, -columns % tile)), "symmetric")
        bands = [
            [network(image[y : y + tile, x : x + tile]) for x in range(0, columns, tile)]
            for y in range(0, rows, tile)
        ]
        write_areas(path, np.block(bands)[:, :rows, :columns])


def count(runtime, export, folder, shrink):
    """The seeds of the watershed are the places that lie deeper than halfway in an object."""
    from skimage.measure import label
    from skimage.segmentation import watershed

    cv2, network, scale = opencv(), runtime_of(runtime, export), 1 / int(shrink)
    for path in images_in(folder):
        image = cv2.imread(path, cv2.IMREAD_UNCHANGED)
        small = cv2.resize(image, None, None, scale, scale, cv2.INTER_AREA)
        ground, cell, depth = (
            cv2.resize(one, image.shape[::-1]) for one in logits_of(network, small)
        )
        inside = cell > ground
        write_objects(watershed(-depth, label(inside & (depth > 0)), mask=inside), image)


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])
