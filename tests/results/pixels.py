# SPDX-License-Identifier: Apache-2.0
"""Measures the maps of `auto`, for docs/explanation/results.md.

Needs DINOv2-S, ResNet-18, the sets in FRAG_TEST_DATA/regions, tifffile, psutil, torch, SciPy, and
what tests/peers/pixel_forest.py needs. The programs are on PATH.
"""

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy as np
from PIL import Image, ImageDraw, ImageOps
from scipy.ndimage import gaussian_filter

TESTS = Path(__file__).resolve().parents[1]
FOREST = TESTS / "peers" / "pixel_forest.py"
SETS = "carbon-steel", "superalloy", "glands", "brightness", "size"  # the last two are drawn
sys.path += [str(TESTS / folder) for folder in ("peers", "programs", "worker")]


def run(*words: object) -> str:
    return subprocess.run(list(map(str, words)), check=True, stdout=subprocess.PIPE).stdout.decode()


def learn(folder: Path, model: str, *options: object) -> None:
    """Keeps the processor time, and each announced and true remaining time, next to the model."""
    if Path(f"{model}.seconds").exists():
        return
    before, start, told = sum(os.times()[2:4]), time.monotonic(), []
    words = list(map(str, ("fragtrain", "auto", folder, "-o", model, "--events", *options)))
    with subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as auto:
        events = [(time.monotonic() - start, line) for line in auto.stderr]
    assert auto.returncode == 0, events[-1]
    for when, line in events:
        if line.startswith(b"{") and (left := json.loads(line).get("seconds_left")):
            told.append((when, left, events[-1][0] - when))
    Path(f"{model}.left").write_text(json.dumps(told))
    Path(f"{model}.seconds").write_text(str(sum(os.times()[2:4]) - before))


def dice_per_image(model: str, test: Path) -> float:
    run("fragtrain", "predict", model, test / "images", "--map", f"{model}.maps")
    dice = []
    for mask in (test / "masks").iterdir():
        (labels,) = Path(f"{model}.maps").glob(f"{mask.stem}.*labels.png")
        said, truth = (np.array(Image.open(file)) > 0 for file in (labels, mask))
        dice.append(2 * (said & truth).sum() / (said.sum() + truth.sum()))
    return float(np.mean(dice))


def report(model: str, test: Path) -> None:
    tested = json.loads(run("fragtrain", "eval", model, test, "--json"))["verdict"]
    own = json.loads(Path(model, "auto.json").read_text())["verdict"]
    dice = f", Dice {dice_per_image(model, test):.3f}" if len(tested["classes"]) == 2 else ""
    print(
        f"{model}: mean IoU {tested['mean_iou']:.3f}{dice}, "
        f"error of shares {100 * tested['share_error']:.1f} points; "
        f"verdict {own['mean_iou']:.3f} {np.round(own['mean_iou_interval'] or [], 3)}, "
        f"{'a network' if 'learned_on' in own else 'no network'}, "
        f"{float(Path(f'{model}.seconds').read_text()) / 60:.1f} min of processor time",
        flush=True,
    )


def masks(folder: Path) -> None:
    learn(folder / "train", folder.name)
    report(folder.name, folder / "test")


def announced(folder: Path) -> None:
    """In the last ten seconds, a factor says little."""
    learn(folder / "train", folder.name)
    told = json.loads(Path(f"{folder.name}.left").read_text())
    for since in 0, 60:
        ratios = [said / left for when, said, left in told if when >= since and left >= 10]
        print(f"{folder.name}, from {since} s on: {min(ratios):.2f} to {max(ratios):.2f}")


def longer(folder: Path) -> None:
    """Twenty minutes of two cores."""
    learn(folder / "train", f"{folder.name}-longer", "--minutes", 20)
    report(f"{folder.name}-longer", folder / "test")


def frozen(folder: Path) -> None:
    learn(folder / "train", f"{folder.name}-frozen", "--frozen")
    report(f"{folder.name}-frozen", folder / "test")


def forest(folder: Path) -> None:
    print(folder.name, "forest:", run(sys.executable, FOREST, folder), end="")


def strokes(folder: Path) -> None:
    drawn = Path(f"{folder.name}-drawn")
    if not drawn.exists():
        print(
            folder.name, "forest:", run(sys.executable, FOREST, folder, drawn / "strokes"), end=""
        )
        (drawn / "images").symlink_to(folder / "train" / "images")
    learn(drawn, f"{folder.name}-strokes")
    report(f"{folder.name}-strokes", folder / "test")


def on_grid(folder: Path) -> None:
    """Ten minutes of steps on four workers: one from pip, one slow, and one that is killed."""
    from pip_workers import PipWorker
    from services import until
    from standing_grid import StandingGrid, ask

    model = f"{folder.name}-grid"
    shutil.rmtree("grid", ignore_errors=True)
    with StandingGrid() as grid, ThreadPoolExecutor() as pool:
        grid.open()
        grid.enter_context(PipWorker("pip"))
        grid.enter_context(grid.worker("usual"))
        slow = grid.enter_context(grid.worker("slow"))
        os.setpriority(os.PRIO_PROCESS, slow.process.pid, 4)  # on two cores, 0.4 of the others
        killed = grid.enter_context(grid.worker("killed"))
        until(lambda: len(ask("/v1/grid")["workers"]) == 4, "the workers")
        # The quorum counts as three cores, so this plans the fragments of ten minutes on two.
        options = "--invitation", "anna.json", "--minutes", 7.1
        training = pool.submit(learn, folder / "train", model, *options)
        while "round 6," not in killed.log.read_text() and not training.done():
            time.sleep(0.1)
        assert not training.done(), training.result() or "the kill came too late"
        killed.kill()
        training.result()
    print(json.loads(Path(model, "auto.json").read_text())["verdict"].get("learned_on"))
    report(model, folder / "test")


def with_data_bar(image: Image.Image) -> Image.Image:
    bar = image.copy()
    draw, top = ImageDraw.Draw(bar), image.height * 7 // 8
    draw.rectangle((0, top, *image.size), "black")
    draw.text((10, top + 10), "HV 20.00 kV   WD 10.1 mm   mag 5 000 x", "white")
    draw.rectangle((image.width - 130, top + 14, image.width - 30, top + 18), "white")
    return bar


CHANGES = {
    "unchanged": lambda image: image,
    "exchanged channels": lambda image: Image.merge(image.mode, image.split()[::-1]),
    "gamma 0.5": lambda image: image.point(lambda level: 255 * (level / 255) ** 0.5),
    "gamma 2": lambda image: image.point(lambda level: 255 * (level / 255) ** 2),
    "inverted": ImageOps.invert,
    "half the magnification": lambda image: image.reduce(2),
    "twice the magnification": lambda image: ImageOps.scale(image, 2),
    "data bar": with_data_bar,
}


def with_noise_doubled(levels: np.ndarray) -> np.ndarray:
    """The noise of each channel is estimated from second differences (Immerkaer 1996)."""
    curved = np.diff(np.diff(levels, 2, axis=0), 2, axis=1)
    deviation = np.sqrt(np.pi / 2) * np.abs(curved).mean((0, 1)) / 6
    return levels + np.random.default_rng(1).normal(0, np.sqrt(3) * deviation, levels.shape)


MICROSCOPES = {
    "unchanged": lambda levels: levels,
    "a third of the contrast": lambda levels: (levels - levels.mean()) / 3 + levels.mean(),
    "three times the contrast": lambda levels: (levels - levels.mean()) * 3 + levels.mean(),
    "gamma 0.5": lambda levels: 255 * (levels / 255) ** 0.5,
    "gamma 2": lambda levels: 255 * (levels / 255) ** 2,
    "twice the noise": with_noise_doubled,
    "blur of 1.5 px": lambda levels: gaussian_filter(levels, (1.5, 1.5, 0)[: levels.ndim]),
}


def microscopes(folder: Path) -> None:
    learn(folder / "train", folder.name)
    ious = []
    for change in MICROSCOPES.values():
        with tempfile.TemporaryDirectory() as changed:
            shutil.copytree(folder / "test" / "masks", f"{changed}/masks")
            os.mkdir(f"{changed}/images")
            for file in (folder / "test" / "images").iterdir():
                levels = change(np.array(Image.open(file), float)).round().clip(0, 255)
                Image.fromarray(np.uint8(levels)).save(f"{changed}/images/{file.stem}.tif")
            said = json.loads(run("fragtrain", "eval", folder.name, changed, "--json"))
        ious.append(said["verdict"]["mean_iou"])
    falls = ious[0] - np.array(ious[1:])
    figures = ", ".join(f"{name} {iou:.3f}" for name, iou in zip(MICROSCOPES, ious, strict=True))
    print(f"{folder.name}: {figures}; falls by {falls.mean():.3f}, at most {falls.max():.3f}")


def draw_phases(folder: Path, kind: str) -> None:
    """Two phases in large regions, which differ only in brightness, or in the size of grains."""
    random = np.random.default_rng(1)

    def field(sigma: float) -> np.ndarray:
        smooth = gaussian_filter(random.normal(size=(384, 384)), sigma)
        return smooth / smooth.std()

    for number in range(14):
        side = folder / ("train" if number < 8 else "test")
        mask = field(50) > 0
        levels = 110 + 20 * mask + 15 * field(1.5)
        if kind == "size":
            levels = 120 + 30 * np.tanh(2 * np.where(mask, field(1.5), field(2.1)))
        levels = np.clip(levels + random.normal(0, 4, mask.shape), 0, 255)
        for name, pixels in ("images", levels), ("masks", mask):
            (side / name).mkdir(parents=True, exist_ok=True)
            Image.fromarray(np.uint8(pixels)).save(side / name / f"{number}.png")


def telling(folder: Path) -> None:
    drawn = Path(f"{folder.name}-drawn")
    draw_phases(drawn, folder.name)
    learn(drawn / "train", folder.name, "--minutes", 3, "--independent")
    report(folder.name, drawn / "test")


def unfamiliar_frozen(folder: Path) -> None:
    unfamiliar(folder, "-frozen", "--frozen")


def unfamiliar(folder: Path, suffix: str = "", *options: str) -> None:
    model = folder.name + suffix
    learn(folder / "train", model, *options)
    shares = {}
    for name, change in CHANGES.items():
        with tempfile.TemporaryDirectory() as changed:
            for file in (folder / "test" / "images").iterdir():
                change(Image.open(file)).save(f"{changed}/{file.stem}.tif")
            rows = json.loads(run("fragtrain", "predict", model, changed, "--json"))["images"]
        shares[name] = np.array([list(row["shares"].values()) for row in rows])
        moved = np.abs(shares[name] - shares["unchanged"]).max(1) > 0.1
        marked = np.array([row["unfamiliar"] > 1 for row in rows])
        print(
            f"{model}, {name}: {marked.sum()} of {len(rows)} marked, "
            f"and {(marked & moved).sum()} of {moved.sum()} with a fraction that moved",
            flush=True,
        )


def margins(folder: Path) -> None:
    """PyTorch maps whole images, and their quarters with margins. Then `predict` maps a mosaic."""
    from safetensors_file import read_safetensors
    from unet_torch import probabilities_by

    learn(folder / "train", folder.name)
    tensors, card = read_safetensors(Path(folder.name, "weights.safetensors"))
    network = probabilities_by(tensors, card)
    files = sorted((folder / "test" / "images").iterdir())[:8]
    mosaic = np.hstack([np.array(Image.open(file))[:384] for file in files])
    mosaic = mosaic[:, : mosaic.shape[1] // 192 * 192]
    small = np.array(Image.fromarray(mosaic).reduce(card["shrink"]))
    whole, edge = network(small), 512
    for margin in range(0, 97, 16):
        parts = [
            network(small[:, max(0, x - margin) : x + edge + margin])[..., min(x, margin) :]
            for x in range(0, small.shape[1], edge)
        ]
        joined = np.dstack([part[..., :edge] for part in parts])
        print(f"margin {margin}: {100 * np.mean(joined.argmax(0) == whole.argmax(0)):.3f} % equal")
    Image.fromarray(mosaic).save("mosaic.tif")
    run("fragtrain", "predict", folder.name, "mosaic.tif", "--map", "mosaic", "--precision=full")
    said = np.array(Image.open("mosaic/mosaic.tif.labels.png"))
    size = said.shape[::-1]
    large = [np.array(Image.fromarray(one).resize(size, Image.BILINEAR)) for one in whole]
    numbers = np.searchsorted(np.unique(said), said)
    print(f"predict: {100 * np.mean(numbers == np.argmax(large, 0)):.3f} % equal", flush=True)


def main() -> None:
    all_parts = masks, longer, frozen, forest, strokes, on_grid, margins, announced
    all_parts += unfamiliar, unfamiliar_frozen, microscopes, telling
    parts = {part.__name__: part for part in all_parts}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=parts)
    parser.add_argument("sets", nargs="+", choices=SETS)
    parser.add_argument("--work", type=Path, required=True, help="keeps the models for all parts")
    options = parser.parse_args()
    options.work.mkdir(exist_ok=True)
    data = Path(os.environ.get("FRAG_TEST_DATA", "../shared/data")).resolve()
    os.chdir(options.work)
    for name in options.sets:
        parts[options.part](data / "regions" / name)


if __name__ == "__main__":
    main()
