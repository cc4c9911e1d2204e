# SPDX-License-Identifier: Apache-2.0
"""What the benchmark times. A command line is a function of the size of its input."""

import sys
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

import inputs as made
from inputs import cells, dataset, edge_of, nuclei, photos, powder, with_masks

TESTS = Path(__file__).resolve().parents[1]
CLIENT = f"$FRAG_PYTHON {TESTS}/benchmarks/clients.py"  # the Python that has the package libfrag
IMAGES, MEGAPIXELS = (4, 40, 400), (0.02, 1.6, 16)
QUICK, ANY_TILE = "--from-scratch --frozen", "out/d --tile auto"


@dataclass
class Row:
    work: str
    unit: str
    sizes: tuple  # tiny, usual, and ten times that
    ours: Callable
    peers: dict = field(default_factory=dict)  # by their names; the fastest counts
    before: Callable = lambda _: ""  # is not timed
    on_two_cores: bool = False


def peer(script, *arguments):
    return " ".join(map(str, [sys.executable, TESTS / "peers" / script, *arguments]))


def plain(*arguments):
    return peer("plain_scripts.py", *arguments)


def runtimes(function, arguments, besides=""):
    return {
        name + besides: lambda n, runtime=runtime: plain(function, runtime, *arguments(n))
        for name, runtime in {"ONNX Runtime": "onnxruntime", "OpenVINO": "openvino"}.items()
    }


def cut_by_opencv(angles, suffix):
    image = f"{made.micrograph()}/a/image.png"
    return peer("cut_opencv.py", image, "out/tiles", suffix, 256, 360 // angles)


def literal_cut(work, sizes, images, options="", **more):
    line = f"out/d --no-survey --tile 256 {options}"
    peers = {"OpenCV": lambda n: plain("store", images(n))}
    return Row(work, "images", sizes, lambda n: f"frag cut {images(n)} {line}", peers, **more)


def on_copy(work, line):
    def copy(count):
        return (
            f"cp -r {photos(count, 1000)} out/i; frag cut out/i out/d --tile 256; "
            f"cp {photos(1, 1000)}/c0/* out/i/c0/new.tif"
        )

    return Row(work, "images", IMAGES, lambda _: line, before=copy)


def on_dataset(work, line, peers=None):
    return Row(work, "images", IMAGES, lambda n: line.format(dataset(n, 1000)), peers or {})


def packing(suffix, **more):
    options = f"-o out/p --split train --format {suffix}"
    return Row(
        f"`pack` to {suffix.upper()}",
        "angles",
        (1, 6, 60),
        lambda n: f"frag pack {made.rotated(n)} {options}",
        {"OpenCV": lambda n: cut_by_opencv(n, suffix)},
        **more,
    )


def fetching(angles):
    count = f"$(jq .fragments <(frag info {made.rotated(angles)} --json))"
    line = f"frag fetch MIRROR --count {count} --by fragments --format jpg -o out/f.tar"
    return f'{CLIENT} mirror {made.rotated(angles)} "{line}"'


DATASETS = [
    literal_cut("`cut --no-survey`", IMAGES, lambda n: photos(n, 1000), on_two_cores=True),
    literal_cut("the same in 16 bits", (3, 10, 100), made.deep, "--bits 16"),
    Row(
        "`cut`", "images", IMAGES, lambda n: f"frag cut {photos(n, 1000)} out/d", on_two_cores=True
    ),
    Row(
        "`cut`", "megapixels", MEGAPIXELS, lambda n: f"frag cut {photos(6, edge_of(n))} {ANY_TILE}"
    ),
    Row("`cut`", "tiny images", (12, 300, 3000), lambda n: f"frag cut {photos(n, 32)} {ANY_TILE}"),
    Row(
        "`cut --no-survey`",
        "classes",
        (2, 20, 200),
        lambda n: f"frag cut {photos(600, 64, n)} {ANY_TILE} --no-survey",
    ),
    Row(
        "the same by a table",
        "rows",
        (12, 1000, 10000),
        lambda n: (
            f"frag cut {photos(n, 32)} {ANY_TILE} --no-survey "
            f"--labels $PWD/tables/{photos(n, 32)}.csv"
        ),
    ),
    Row(
        "the same with masks",
        "pages",
        (3, 200, 2000),
        lambda n: (
            f"frag cut {made.stack(n)}/images out/d --tile 32 --split train --no-survey "
            "--labels '../masks/{stem}.tif' --values a=0,b=1-9"
        ),
    ),
    Row(
        "`cut` with outlines",
        "outlines",
        (10, 2000, 20000),
        lambda n: (
            f"frag cut {made.annotated(n)} out/d --labels '{{stem}}.geojson' "
            "--rest ground --objects true --split train"
        ),
    ),
    on_copy("`update` by one", "frag update out/i out/d"),
    on_copy("`withdraw` one", "frag withdraw out/d --image c0/m0_0.tif"),
    on_copy("`split`", "frag split out/d --folds 2"),
    on_dataset(
        "`verify`", "frag verify {}", {"OpenSSL": lambda n: f"openssl sha256 {photos(n, 1000)}/*/*"}
    ),
    on_dataset("`check`", "frag check {}"),
    on_dataset("`report`", "frag report {} -o out/r.html"),
    packing("png", on_two_cores=True),
    packing("jpg"),
    Row(
        "`cut` and `pack` a slide",
        "megapixels",
        (0.3, 25, 250),
        lambda n: (
            f"frag cut {made.slide(n)} out/d --no-survey --tile 256 --overlap 0 --angles 0 "
            "--channels rgb --split train; frag pack out/d -o out/p --format jpg"
        ),
        {"OpenSlide": lambda n: plain("tiles_of_slide", f"{made.slide(n)}/a/slide.tif")},
    ),
    Row(
        "`fetch` JPEG from `fragd`",
        "angles",
        (1, 6, 60),
        fetching,
        {"OpenCV, nginx": lambda n: f"{cut_by_opencv(n, 'jpg')}; {plain('serve', 'out/tiles')}"},
    ),
    on_dataset(
        "`mirror`",
        CLIENT + " mirror {} 'frag mirror MIRROR out/copy'",
        {
            "nginx, OpenSSL": lambda n: (
                f"{plain('serve', photos(n, 1000))}; openssl sha256 out/copy/*/*"
            )
        },
    ),
]


def measuring(unit, sizes, experiment, **more):
    return Row(
        "`measure`",
        unit,
        sizes,
        lambda n: f"frag measure {with_masks(experiment(n))} --objects out/o.csv",
        {"scikit-image": lambda n: plain("measure", experiment(n))},
        **more,
    )


def study(unit, sizes, experiment):
    return Row(
        "`study`", unit, sizes, lambda n: f"frag study {made.result(*experiment(n))} -o out/s"
    )


def fields(count):
    return cells(count, 1000, 400)


def predict(model, images, options="-o out/t.csv"):
    return f"frag predict {model} {images} {options}"


def counting_peers(task, images):
    def arguments(n):
        model = made.network_of_objects(task)
        return made.bare_network(model), f"{images(n)}/images", made.card_of(model)["shrink"]

    return runtimes("count", arguments, ", scikit-image")


def counting(work, unit, sizes, task, images):
    def line(n):
        return predict(made.network_of_objects(task), f"{images(n)}/images", "--objects out/o.csv")

    return Row(work, unit, sizes, line, counting_peers(task, images), on_two_cores=True)


def large(megapixels):
    return made.shapes(1, edge_of(megapixels)) + "/images"


RESULTS = [
    measuring("images", (1, 20, 200), fields, on_two_cores=True),
    measuring("megapixels", MEGAPIXELS, lambda n: cells(1, edge_of(n), 100)),
    measuring("objects", (10, 5000, 50000), lambda n: cells(1, 2048, n)),
    measuring("channels", (1, 2, 16), lambda n: cells(4, 1000, 1000, n)),
    measuring("pages", (3, 200, 2000), made.stack),
    Row(
        "`measure --result`",
        "images",
        (1, 20, 200),
        lambda n: f"frag measure {with_masks(fields(n))} --result out/r",
        on_two_cores=True,
    ),
    Row(
        "`measure --map --geojson`",
        "objects",
        (10, 5000, 50000),
        lambda n: f"frag measure {with_masks(cells(1, 2048, n))} --map out/m --geojson out/g",
    ),
    study("specimens", (6, 48, 480), lambda n: (n, 96, 16)),
    study("images", (6, 48, 480), lambda n: (n, 96, 16, 1, 0.25, 2, n // 6)),
    study("objects", (4, 5000, 50000), lambda n: (6, 2048, n)),
    Row(
        "`study --points`",
        "points",
        (30, 200, 2000),
        lambda n: (
            rf"frag study {made.mapped()} -o out/s --specimen '(\d+)' "
            rf"--condition '(\d)\.' --points {n}"
        ),
    ),
    Row(
        "`predict` by DINOv2-S",
        "images",
        (1, 6, 60),
        lambda n: f"frag predict {made.classifier()} {photos(n, 256)} -o out/t.csv",
        runtimes("classify", lambda n: (made.portable(made.classifier()), photos(n, 256))),
    ),
    Row(
        "`predict` a map by U-Net",
        "megapixels",
        MEGAPIXELS,
        lambda n: predict(made.network_of_pixels(), large(n)),
        runtimes(
            "map_by_network", lambda n: (made.bare_network(made.network_of_pixels()), large(n))
        ),
        on_two_cores=True,
    ),
    Row(
        "`predict` a map by filters",
        "megapixels",
        (0.02, 1.2, 12),
        lambda n: f"frag predict {made.quick_classifier(2)} {large(n)} -o out/t.csv",
        runtimes("map_by_filters", lambda n: (made.portable(made.quick_classifier(2)), large(n))),
    ),
    counting("`predict` small, sparse objects", "images", (1, 6, 60), "nuclei", nuclei),
    counting("`predict` large, dense objects", "megapixels", MEGAPIXELS, "powder", powder),
    Row(
        "`eval` a map",
        "images",
        (2, 10, 100),
        lambda n: f"frag eval {made.quick_classifier(2)} {made.painted(n, 256)}",
    ),
    Row(
        "`export`",
        "classes",
        (2, 3, 30),
        lambda n: f"frag export {made.quick_classifier(n)} --to portable -o out/m.onnx",
    ),
]


def training(work, sizes, images, batch, options, name):
    def line(steps):
        size = f"--batch {batch} --count {batch * steps} --repeats true --epochs 1"
        return f"frag fit {images()} -o out/run {size} {options} --precision full"

    return Row(work, "steps", sizes, line, {"PyTorch": lambda n: peer("train_torch.py", name, n)})


def tiny(count):
    return lambda: made.tiny_images(count)


PRECISION = 'local.precision = "full"'


def job(rounds):
    keys = f'model = "resnet18"\ninput = 32\nnodes = 2\nquorum = 1.0\nrounds = {rounds}\n'
    return f"cat >out/job.toml <<END\n{keys}sample.count = 32\nlocal.batch = 32\n{PRECISION}\nEND"


TUNING = (
    "--from facebook/dinov2-small --input 98 --optimizer adamw --clip 1 --freeze 4 --adapters 8"
)
TRAINING = [
    Row(
        "`auto --dry-run`",
        "images",
        IMAGES,
        lambda n: f"frag auto {photos(n, 1000)} -o out/m --dry-run --from-scratch",
    ),
    Row(
        "`auto` by filters",
        "images",
        (2, 4, 40),
        lambda n: f"frag auto {made.painted(n, 256)} -o out/m {made.values(2)} {QUICK}",
    ),
    training("`fit` the model `fast`", (1, 2, 20), tiny(250), 250, "--model fast", "fast"),
    training("`fit` a U-Net", (1, 4, 40), made.masked, 6, "--model unet", "unet"),
    training("`fit` adapters of DINOv2-S", (1, 4, 40), tiny(16), 16, TUNING, "tuning"),
    Row(
        "`up`, two workers with ResNet-18",
        "rounds",
        (1, 2, 20),
        lambda _: f"frag up out/job.toml --data {made.tiny_images(250)} -o out/w.safetensors",
        {"Flower": lambda n: peer("rounds_flower.py", n)},
        before=job,
    ),
    Row(
        "`fragagg`, with sleeping clients",
        "workers",
        (10, 100, 1000),
        lambda n: peer("crowd.py", "rounds --rounds 2 --workers", n),
    ),
]


def counter():
    return made.network_of_objects("nuclei")


INTERFACES = [
    Row(
        "`libfrag.Loader`",
        "fragments",
        (64, 3000, 30000),
        lambda n: f"{CLIENT} python_loads {dataset(40, 1000)} {n}",
        {"OpenCV": lambda n: plain("load", photos(40, 1000), n)},
    ),
    Row(
        "`libfrag.measure`",
        "images",
        (1, 20, 200),
        lambda n: f"{CLIENT} python_measures {fields(n)}",
        {"scikit-image": lambda n: plain("measure", fields(n))},
    ),
    Row(
        "`libfrag.Model`, sparse objects",
        "images",
        (1, 6, 60),
        lambda n: f"{CLIENT} python_predicts {counter()} {nuclei(n)}/images",
        counting_peers("nuclei", nuclei),
    ),
    Row(
        "the page counts them",
        "images",
        (1, 6, 60),
        lambda n: f"{CLIENT} page_predicts {counter()} {nuclei(n)}/images",
        counting_peers("nuclei", nuclei),
    ),
    Row(
        "the page opens a folder",
        "images",
        (12, 1000, 10000),
        lambda n: f"{CLIENT} page_opens {photos(n, 32)}",
    ),
]

TABLES = {
    "Datasets": DATASETS,
    "Measuring and predicting": RESULTS,
    "Training": TRAINING,
    "Python and the workbench": INTERFACES,
}


def one_minute_of_strokes():
    return f"frag auto {made.stroked(3, edge_of(12))} -o out/m --values a=1,b=2 --minutes 1"
