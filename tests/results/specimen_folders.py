# SPDX-License-Identifier: Apache-2.0
"""Folders of real images, with and without hidden specimens, named as laboratories name them.

All folders draw on 694 images, each encoded once, so features cached by pixels are reused.
"""

import csv
import tarfile
from collections import Counter
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cache
from pathlib import Path
from random import Random

import cv2
import numpy as np

Image = tuple[str, bytes]  # suffix and contents of a file
Pool = dict[str, list[Image]]  # by specimen or by real class


@dataclass(frozen=True)
class Folder:
    layout: str
    options: list[str]
    specimens: dict[str, str]  # relative path -> true specimen


def _encode(pixels: np.ndarray, suffix: str) -> Image:
    return suffix, cv2.imencode(suffix, pixels)[1].tobytes()


def _read(paths) -> list[Image]:
    return [(path.suffix, path.read_bytes()) for path in paths]


@cache
def _archive(path: Path) -> dict[str, list[np.ndarray]]:
    """Up to 21 images of each class, none larger than 256 px."""
    classes = {}
    with tarfile.open(path) as tar:
        for member in filter(tarfile.TarInfo.isfile, tar):
            images = classes.setdefault(Path(member.name).parent.name, [])
            if len(images) < 21:
                raw = np.frombuffer(tar.extractfile(member).read(), np.uint8)
                pixels = cv2.imdecode(raw, cv2.IMREAD_COLOR)
                if pixels is not None and max(pixels.shape) <= 256:
                    images.append(pixels)
    return {name: images for name, images in sorted(classes.items()) if len(images) == 21}


def _views(pixels: np.ndarray, name: str, degrees: int, suffix: str, flip: bool) -> list[Image]:
    """An image and five turned, zoomed and relit versions of it."""
    rng, (h, w), views = Random(name), pixels.shape[:2], [pixels]
    for i in range(5):
        centre = w * rng.uniform(0.4, 0.6), h * rng.uniform(0.4, 0.6)
        turn = cv2.getRotationMatrix2D(centre, rng.uniform(-degrees, degrees), rng.uniform(1, 1.2))
        view = cv2.warpAffine(pixels, turn, (w, h), borderMode=cv2.BORDER_REFLECT)
        view = cv2.convertScaleAbs(view, alpha=rng.uniform(0.9, 1.1))
        views.append(cv2.flip(view, 1) if flip and i % 2 == 0 else view)
    return [_encode(view, suffix) for view in views]


@cache
def _samples(data: Path) -> Pool:
    """Ten physical samples in three poses at three magnifications."""
    views = [f"*scale_{scale}_im_{pose}_*" for pose in (1, 5, 9) for scale in (5, 4, 3)]
    samples = sorted(data.glob("kth-tips-gray/*"))
    return {sample.name: _read(next(sample.glob(v)) for v in views) for sample in samples}


@cache
def _tiles(data: Path) -> Pool:
    """Six disjoint crops of each of 16 micrographs."""
    crops = [np.s_[y : y + 208, x : x + 208] for y in (0, 208) for x in (0, 208, 416)]
    paths = sorted(data.glob("regions/carbon-steel/train/images/*.png"))
    whole = {path.stem: cv2.imread(str(path), cv2.IMREAD_GRAYSCALE) for path in paths}
    return {name: [_encode(im[crop], ".tif") for crop in crops] for name, im in whole.items()}


@cache
def _augmented(data: Path) -> Pool:
    """Six versions of each of 20 photographs."""
    classes = _archive(data / "tiny-imagenet-20.tar.xz").items()
    return {name: _views(images[-1], name, 20, ".jpg", flip=True) for name, images in classes}


@cache
def _frames(data: Path) -> Pool:
    """Six simulated frames of each of 16 drifting organisms."""
    classes = list(_archive(data / "plankton.tar.xz").items())[::5][:16]
    return {name: _views(images[-1], name, 30, ".png", flip=False) for name, images in classes}


@cache
def _retakes(data: Path) -> Pool:
    """Six simulated shots of each of 12 blood cells."""
    paths = sorted(data.glob("white-cells/lab2/*/*.jpg"))[::8][:12]
    cells = {path.stem: cv2.resize(cv2.imread(str(path)), (200, 200)) for path in paths}
    return {name: _views(im, name, 25, ".jpg", flip=False) for name, im in cells.items()}


@cache
def _photos(data: Path) -> Pool:
    classes = _archive(data / "tiny-imagenet-20.tar.xz")
    names = "bison", "goldfish", "tabby", "teapot"
    return {name: [_encode(im, ".jpg") for im in classes[name][:20]] for name in names}


@cache
def _plankton(data: Path) -> Pool:
    classes = _archive(data / "plankton.tar.xz")
    names = "copepod_calanoid", "detritus_blob", "protist_star", "trichodesmium_tuft"
    return {name: [_encode(im, ".png") for im in classes[name][:20]] for name in names}


@cache
def _cells(data: Path) -> Pool:
    names = "lymphocyte", "monocyte", "neutrophil"
    return {n: _read(sorted(data.glob(f"white-cells/lab1/{n}/*.jpg"))[:40:2]) for n in names}


# Layout, pool, path template (see _fields) and any extra columns of labels.csv.
# A path that does not begin with the class folder gets a labels.csv.
HIDDEN = [
    ("folder per specimen", _samples, "{c}/sample_{s:02}/img_{v:03}"),
    ("patient and field in name", _retakes, "{c}/P{id}_field{v}"),
    ("tile coordinates", _tiles, "{c}/micrograph{id}_x{x}_y{y}"),
    ("augmentation suffixes", _augmented, "{c}/IMG_{id}{aug}"),
    ("crossed magnifications in name", _samples, "{c}/S{s}_{mag}x_{pose:02}"),
    ("video frames", _frames, "{c}/vid{s:03}_frame{frame:05}"),
    ("specimen folders restart per class", _tiles, "{c}/Probe {k}/Bild{v}"),
    ("camera counter only", _retakes, "{c}/DSC_{counter:04}"),
    ("odd column", _tiles, "images/{hash:.10}", ("Schmelze", "H{id}"), ("Bediener", "{who}")),
    ("bursts of time stamps", _samples, "{c}/IMG_{t:%Y%m%d_%H%M%S}"),
    ("specimen numbers restart per class", _frames, "{c}/{c}_animal{k}_{v}"),
    ("Roboflow export", _augmented, "{c}/photo-{id}_jpg.rf.{hash}"),
    ("magnification above specimen", _samples, "{c}/{mag}X/{code}/{pose}"),
    ("slide barcodes", _tiles, "{c}/TCGA-{code:.2}-{id}-01Z-00-DX1_{row}_{col}"),
    ("wells and sites", _retakes, "{c}/Plate1_{well}_s{v}_w1"),
    ("BreakHis names", _samples, "{c}/SOB_{c:.1}-14-{id}{code:.2}-{mag}-{pose:03}"),
    ("Explorer renaming", _frames, "{c}/{word} ({v})"),
    ("day above specimen", _tiles, "{c}/{day:%Y-%m-%d}/{code}/Snap-{counter}"),
    ("numeric column", _retakes, "img/ISIC_{any:07}", ("site", "{who}"), ("les_no", "{id}")),
    ("bare numbers restart per class", _samples, "{c}/{k}-{v}"),
    ("Keras export", _augmented, "{c}/aug_{k}_{any}"),
    ("Leica series export", _frames, "{c}/{c}.lif_Series{k:03}_z{z:02}_ch00"),
    ("specimen above magnification", _samples, "{c}/{word}/x{mag}/Image{pose:04}"),
    ("number and view letter", _tiles, "{c}/{id}{letter}"),
    ("counter before specimen", _retakes, "{c}/{n:04}_{who}_{code}"),
    ("specimen above class", _tiles, "{id}/{c}/{id}_idx5_x{x}_y{y}"),
    ("date as specimen", _samples, "{c}/{date:%d.%m.%Y}_{v:02}"),
    ("augmentation folders", _augmented, "{c}/images{aug}/{id}"),
    ("named folders, camera counter", _retakes, "{c}/{word}/IMG_{counter}"),
    ("SEM settings around specimen", _samples, "{c}/{day:%y%m%d} {c} #{k} 15kV x{mag}_{v:03}"),
    ("names without separators", _frames, "{c}/e01m{s:02}t{v:02}"),
    ("QuPath export", _tiles, "{c}/H23-{id} [x={x},y={y},w=208,h=208]"),
    ("column restarts per class", _samples, "raw/{any}", ("zoom", "{mag}"), ("Stub #", "{k}")),
    ("renumbered in order", _augmented, "{c}/{c}{m}"),
    ("batch and replicate together", _tiles, "{c}/batch{batch}_rep{rep}_pos{v}"),
    ("two naming habits", _samples, "{c}/{habit}"),
    ("flat folder, specimen in name", _frames, "data/{day:%Y%m%d}-{code}-{counter}"),
    ("identifier folders", _retakes, "{c}/{uid}/{hash:.8}"),
    ("specimen and time stamp", _tiles, "{c}/{code}_{t:%Y-%m-%d_%H-%M-%S}"),
    ("anonymous hashes", _augmented, "{c}/{hash:.16}"),
]
INDEPENDENT = [
    ("camera counter", _photos, "{c}/IMG_{counter}"),
    ("counter restarts per class", _cells, "{c}/{c}_{m:03}"),
    ("date and counter", _plankton, "{c}/{day:%Y%m%d}_{n:04}"),
    ("phone time stamps", _photos, "{c}/PXL_{t:%Y%m%d_%H%M%S}"),
    ("day folders", _cells, "{c}/{day:%Y-%m-%d}/Snap-{counter}"),
    ("scattered numbers", _plankton, "{c}/{any}"),
    ("Explorer renaming", _photos, "{c}/{c} ({m})"),
    ("operator folders", _cells, "{c}/{who}/cell{n}"),
    ("counter restarts per date", _plankton, "{c}/{date:%Y-%m-%d}_{v:02}"),
    ("WhatsApp export", _photos, "{c}/IMG-{day:%Y%m%d}-WA{n:04}"),
    ("settings and counter", _cells, "{c}/{day:%y%m%d}_100x_oil_{m:02}_ch00"),
    ("flat folder", _plankton, "images/roi_{n:05}", ("sorted by", "{who}")),
    ("memory card folders", _photos, "{c}/10{batch}NIKON/DSC_{counter}"),
    ("one image per patient", _cells, "{c}/P{any}_{date:%Y%m%d}_1"),
    ("time stamp and counter", _plankton, "{c}/D{t:%Y%m%dT%H%M%S}_{n:05}"),
    ("Roboflow export", _photos, "{c}/image{n}_jpg.rf.{hash}"),
    ("date column", _cells, "cells/{counter}", ("taken", "{day:%d/%m/%Y}")),
    ("month folders", _plankton, "{c}/{date:%Y/%m}/obj{counter}"),
    ("screenshots", _photos, "{c}/Screenshot {t:%Y-%m-%d at %H.%M.%S}"),
    ("counter, initials and date", _cells, "{c}/{m}_{who}_{day:%d%b%y}"),
]
CLASSES = [
    ("control", "treated", "sham", "recovery"),
    ("WT", "KO", "Het", "Rescue"),
    ("grade_1", "grade_2", "grade_3", "grade_4"),
    ("as-cast", "quenched", "tempered", "normalised"),
    ("A", "B", "C", "D"),
]
PLACES = (
    "Arles Bergen Cork Delft Essen Faro Ghent Hull Imola Jena "
    "Kiel Lund Metz Nantes Oulu Pisa Riga Split Tartu Ulm"
)


def _fields(rng: Random, sittings: list[list[tuple[str, str, Image]]]):
    """Yield the name parts of each (class, specimen, image), in the order of acquisition.

    `c` is the class. `s` counts sittings and `k` those of a class; `n` counts images, `m` those
    of a class and `v` those of a sitting. Three sittings share a `day`; each has its own `date`.
    """
    start = datetime.fromisoformat("2022-01-10T09:00") + timedelta(days=rng.randrange(700))
    ids, numbers = rng.sample(range(1000, 9999), 20), rng.sample(range(99999), 72)
    words, counter = rng.sample(PLACES.split(), 20), rng.randrange(1000, 9000)
    visits, images = Counter(), Counter()
    for s, sitting in enumerate(sittings):
        day = start + timedelta(days=s // 3 * 7)
        t = day + timedelta(hours=s % 3 * 2, seconds=rng.randrange(3600))
        visits.update({c for c, _, _ in sitting})
        shared = {
            "s": s + 1,
            "id": ids[s],
            "uid": rng.randbytes(6).hex(),
            "code": "".join(rng.choices("ABEHKMRT", k=2)) + str(ids[s]),
            "word": words[s],
            "well": f"{'BCDEF'[s // 4]}{s % 4 + 2:02}",
            "who": rng.choice(["AK", "JM", "LW"]),
            "day": day,
            "date": start + timedelta(days=4 * s + rng.randrange(4)),
        }
        for z, (c, specimen, image) in enumerate(sitting):
            images[c] += 1
            counter += rng.choice([1, 1, 1, 1, 2, 3])
            t += timedelta(seconds=rng.randint(4, 70))
            k, v, (row, col) = visits[c], z + 1, divmod(z, 3)
            yield (
                shared
                | {"c": c, "specimen": specimen, "image": image, "t": t, "counter": counter}
                | {"k": k, "v": v, "z": z, "m": images[c], "n": images.total(), "frame": 15 * z}
                | {"row": row, "col": col, "x": 208 * col, "y": 208 * row, "letter": chr(97 + z)}
                | {"mag": 100 << col, "pose": row + 1, "batch": (k + 1) // 2, "rep": 2 - k % 2}
                | {"any": numbers.pop(), "hash": rng.randbytes(16).hex()}
                | {"aug": ("", "_flip", "_rot", "_flip_rot", "_zoom", "_flip_zoom")[z % 6]}
                | {"habit": f"Sample {s + 1} - {v}" if s % 3 else f"{day:%m%d}_s{s + 1}_{v:03}"}
            )


def _write(folder: Path, shots, layout: str, template: str, columns) -> Folder:
    specimens, rows = {}, []
    for shot in shots:
        suffix, contents = shot["image"]
        path = template.format_map(shot) + suffix
        assert path not in specimens, f"two images are named {path}"
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_bytes(contents)
        specimens[path] = shot["specimen"]
        rows.append([path, shot["c"], *(cell.format_map(shot) for _, cell in columns)])
    if template.startswith("{c}/"):
        return Folder(layout, [], specimens)
    with (folder / "labels.csv").open("w", newline="", encoding="utf-8") as file:
        csv.writer(file).writerows([["path", "class", *dict(columns)], *sorted(rows)])
    return Folder(layout, ["--labels", "labels.csv"], specimens)


def hidden(data: Path, folder: Path, seed: int) -> Folder:
    """Write several images of each specimen, whose class is arbitrary (seeds 0 to 39)."""
    layout, source, template, *columns = HIDDEN[seed]
    rng, pool = Random(f"hidden {seed}"), source(data)
    classes = rng.choice(CLASSES)[: min(rng.choice([2, 2, 3, 4]), len(pool) // 3)]
    most, spread = min(map(len, pool.values())), rng.choice([0, 2, 3])
    sizes = []
    while not 40 <= sum(sizes) <= 72:
        labels = list(classes) * rng.randint(3, len(pool) // len(classes))
        top = rng.randint(3 + spread, most)
        sizes = [top - rng.randint(0, spread) for _ in labels]
    rng.shuffle(labels)
    if rng.random() < 0.5:  # one class is photographed after another
        labels.sort()
    chosen = zip(labels, rng.sample(sorted(pool), len(labels)), sizes, strict=True)
    sittings = [[(c, name, image) for image in pool[name][:size]] for c, name, size in chosen]
    return _write(folder, _fields(rng, sittings), layout, template, columns)


def independent(data: Path, folder: Path, seed: int) -> Folder:
    """Write one image of each specimen, under its real class (seeds 0 to 19)."""
    layout, source, template, *columns = INDEPENDENT[seed]
    rng, pool = Random(f"independent {seed}"), source(data)
    classes = rng.sample(sorted(pool), rng.randint(2, len(pool)))
    sizes = {2: (20, 20), 3: (14, 20), 4: (11, 18)}[len(classes)]
    shots = [
        (c, f"{c} {i}", pool[c][i])
        for c in classes
        for i in rng.sample(range(20), rng.randint(*sizes))
    ]
    if rng.random() < 0.5:  # the classes are photographed as they come
        rng.shuffle(shots)
    sittings = []
    while shots:
        size = rng.randint(4, 9)
        sittings.append(shots[:size])
        del shots[:size]
    return _write(folder, _fields(rng, sittings), layout, template, columns)
