# SPDX-License-Identifier: Apache-2.0
"""Measures objects that touch, for docs/explanation/results.md.

Needs ResNet-18, the sets in FRAG_TEST_DATA/objects, scikit-image, tifffile, psutil and torch. The
programs are on PATH. The parts `plate`, `mosaic` and `on_grid` follow `learned nuclei`.
"""

import argparse
import json
import os
import shutil
import subprocess
import sys
import time
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from pathlib import Path

import numpy as np
import tifffile
from PIL import Image
from pixels import learn, run
from scipy import spatial
from skimage import io, measure, segmentation

sys.path += [str(Path(__file__).resolve().parents[1] / name) for name in ("programs", "peers")]
from discs import matches, rows_of
from plate import separated, without_specks


def diameters(mask: np.ndarray) -> np.ndarray:
    numbers, areas = np.unique(mask, return_counts=True)
    return 2 * np.sqrt(areas[numbers > 0] / np.pi)


def report(model: str, test: Path, *options: str) -> None:
    run("fragtrain", "predict", model, test / "images", "--map", f"{model}.maps", *options)
    counts, true, found = [], [], []
    for file in sorted((test / "masks").iterdir()):
        (answer,) = Path(f"{model}.maps").glob(f"{file.stem}.*.objects.tif")
        mask, numbers = io.imread(file), tifffile.imread(answer)
        both = mask, np.pad(numbers, ((0, len(mask) - len(numbers)), (0, 0)))  # for a data bar
        counts.append(matches(*both))
        true.append(diameters(both[0]))
        found.append(diameters(both[1]))
    matched, labelled, said = np.array(counts, float).T
    errors = []
    for quantity in len, lambda sizes: np.median(sizes) if len(sizes) else 0:
        by_image = [abs(quantity(b) / quantity(a) - 1) for a, b in zip(true, found, strict=True)]
        pooled = quantity(np.concatenate(found)) / quantity(np.concatenate(true)) - 1
        errors.append(f"{100 * np.median(by_image):.1f} % / {100 * pooled:+.1f} %")
    own = json.loads(Path(model, "auto.json").read_text())["verdict"]
    print(
        f"{model}: AP {np.mean(matched / (labelled + said - matched)):.3f} by image, "
        f"{matched.sum() / (labelled + said - matched).sum():.3f} pooled; "
        f"count {errors[0]}, D50 {errors[1]} (median image / all); "
        f"verdict {own.get('average_precision')}, {[one['kind'] for one in own['warnings']]}; "
        f"{float(Path(f'{model}.seconds').read_text()) / 60:.1f} min of processor time",
        flush=True,
    )


def learned(folder: Path) -> None:
    learn(folder / "train", folder.name, "--per", "object")
    report(folder.name, folder / "test")


def longer(folder: Path) -> None:
    """Twenty minutes of two cores."""
    learn(folder / "train", f"{folder.name}-longer", "--per", "object", "--minutes", 20)
    report(f"{folder.name}-longer", folder / "test")


def six(folder: Path, name: str = "six", *options: object) -> None:
    """The images stand evenly in the list of all."""
    for kind in "images", "masks":
        files = sorted((folder / "train" / kind).iterdir())
        Path("six", kind).mkdir(parents=True, exist_ok=True)
        for i in range(6):
            shutil.copy(files[(2 * i + 1) * len(files) // 12], f"six/{kind}")
    learn(Path("six"), f"{folder.name}-{name}", "--per", "object", *options)
    report(f"{folder.name}-{name}", folder / "test")


def six_longer(folder: Path) -> None:
    six(folder, "six-longer", "--minutes", 20)


def by_shape(folder: Path) -> None:
    learn(folder / "train", f"{folder.name}-pixels")
    report(f"{folder.name}-pixels", folder / "test", "--separate", "object")


def on_grid(folder: Path) -> None:
    """Four workers with ten minutes each: one from pip, and one that is killed."""
    from pip_workers import PipWorker
    from services import until
    from standing_grid import StandingGrid, ask

    model = f"{folder.name}-grid"
    shutil.rmtree("grid", ignore_errors=True)
    with StandingGrid() as grid, ThreadPoolExecutor() as pool:
        grid.open()
        grid.enter_context(PipWorker("pip"))
        workers = [grid.enter_context(grid.worker(name)) for name in ("killed", "second", "third")]
        until(lambda: len(ask("/v1/grid")["workers"]) == 4, "the workers")
        options = "--per", "object", "--invitation", "anna.json", "--minutes", 10
        training = pool.submit(learn, folder / "train", model, *options)
        while "round 6," not in workers[0].log.read_text() and not training.done():
            time.sleep(0.1)
        assert not training.done(), training.result() or "the kill came too late"
        workers[0].kill()
        training.result()
    print(json.loads(Path(model, "auto.json").read_text())["verdict"]["learned_on"])
    report(model, folder / "test")


def published(folder: Path) -> None:
    """The published masks against scikit-image, on the images and on four channels of 16 bits."""
    Path("deep").mkdir(exist_ok=True)
    masks = {file.stem: file for file in (folder / "test/masks").iterdir()}
    levels = {}
    for file in (folder / "test/images").iterdir():
        image = np.atleast_3d(io.imread(file))[..., :3].transpose(2, 0, 1)
        deep = np.stack([np.roll(image[0], c, 0) // (c + 1) for c in range(4)]).astype(np.uint16)
        deep *= 65535 // max(255, int(deep.max()))
        tifffile.imwrite(f"deep/{folder.name}-{file.stem}.tif", deep, imagej=True)
        levels[file.name] = file.stem, image
        levels[f"{folder.name}-{file.stem}.tif"] = file.stem, deep
        shutil.copy(masks[file.stem], f"deep/{folder.name}-{file.stem}.mask")
    ending = next(iter(masks.values())).suffix
    pattern = f"{folder}/test/masks/{{stem}}{ending}"
    run("fragtrain", "measure", folder / "test/images", "--masks", pattern, "--objects", "a.csv")
    deep_files = sorted(Path("deep").glob(f"{folder.name}-*.tif"))
    run("fragtrain", "measure", *deep_files, "--masks", "{dir}/{stem}.mask", "--objects", "b.csv")
    rows = {
        (Path(row["image"]).name, int(row["object"])): row
        for row in rows_of("a.csv") + rows_of("b.csv")
    }
    worst, of_diameters, count = 0.0, 0.0, 0
    for name, (stem, planes) in levels.items():
        for region in measure.regionprops(io.imread(masks[stem]), planes.transpose(1, 2, 0)):
            row = rows.pop((name, region.label))
            inside = np.atleast_2d(region.intensity_image[region.image].T).astype(float)
            ours = [
                float(row[key]) for key in row if key.startswith(("mean_", "sum_")) and row[key]
            ]
            ours += [float(row[key]) for key in ("area_px2", "equivalent_diameter_px", "y", "x")]
            theirs = [*np.c_[inside.mean(1), inside.sum(1)].ravel(), region.area]
            theirs += [region.equivalent_diameter, *np.add(region.centroid, 0.5)]
            worst = max(worst, np.max(np.abs(np.subtract(ours, theirs)) / np.maximum(theirs, 1)))
            feret = abs(float(row["largest_diameter_px"]) - region.feret_diameter_max)
            of_diameters, count = max(of_diameters, feret), count + 1
    print(f"{folder.name}: {count} objects, {len(rows)} others; {worst:.1e}, {of_diameters:.2g} px")


def timed(*words: object) -> tuple[float, float]:
    """The processor time in seconds, and the peak memory in GiB."""
    with subprocess.Popen(list(map(str, words)), stdout=subprocess.DEVNULL) as process:
        _, status, used = os.wait4(process.pid, 0)
    assert status == 0, words
    return used.ru_utime + used.ru_stime, used.ru_maxrss / 2**20


def write_mosaics(folder: Path) -> None:
    """The second lacks a margin without objects, so all its parts and squares lie elsewhere."""
    crops = [io.imread(file)[:256, :256] for file in sorted((folder / "train/images").iterdir())]
    crops = [
        np.interp(one, np.percentile(one, [0.5, 99.5]), [0, 255]).astype(np.uint8) for one in crops
    ]
    whole = np.block([[crops[(39 * y + x) % len(crops)] for x in range(39)] for y in range(39)])
    for name, margin in ("mosaic", 464), ("moved", 160):
        tifffile.imwrite(f"{name}.tif", np.pad(whole, (margin, 624 - margin)), tile=(256, 256))


def mosaic(folder: Path) -> None:
    if not Path("moved.tif").exists():  # in another process, whose memory no child inherits
        with ProcessPoolExecutor(1) as pool:
            pool.submit(write_mosaics, folder).result()
    predict = "fragtrain", "predict", folder.name
    seconds, memory = timed(*predict, "mosaic.tif", "-o", "n.csv", "--objects", "whole.csv")
    for share in 0.1, 0.15, 0.15, 0.15, 0.2:
        line = [*predict, "mosaic.tif", "--objects", "killed.csv"]
        with subprocess.Popen(line, stdout=subprocess.DEVNULL) as process:
            time.sleep(share * seconds / 2)
            assert process.poll() is None, "the kill came too late"
            process.kill()
    run(*predict, "mosaic.tif", "--objects", "killed.csv")
    # The part is the network alone. What follows it joins, separates and measures.
    network, rest = (
        timed(*predict, "moved.tif", "--objects", "moved.csv", *more)[0]
        for more in (["--part", "1/1"], [])
    )
    print(f"the network takes {network:.1f} s, and the rest {rest / network:.2f} of that")
    whole, moved = (
        np.array(
            [[float(r["x"]) - by, float(r["y"]) - by, float(r["area_px2"])] for r in rows_of(name)]
        )
        for name, by in (("whole.csv", 464), ("moved.csv", 160))
    )
    apart, nearest = spatial.cKDTree(moved[:, :2]).query(whole[:, :2])
    change = np.abs(moved[nearest, 2] / whole[:, 2] - 1)
    print(
        f"{len(whole)} objects in {seconds:.0f} s and {memory:.2f} GiB; "
        f"the same after kills: {rows_of('killed.csv') == rows_of('whole.csv')}; "
        f"{len(moved)} in other parts, {100 * np.mean((apart < 1) & (change < 0.05)):.2f} % within "
        f"1 px and 5 %, {100 * np.mean((apart < 0.002) & (change == 0)):.1f} % exactly"
    )


def draw_well(dna: np.ndarray, ours: np.ndarray, file: str) -> None:
    """The image, the outlines of the script, and ours."""
    seen = np.dstack([(dna / 255) ** 0.55] * 3)
    panels = [
        segmentation.mark_boundaries(seen, one) for one in (without_specks(separated(dna)), ours)
    ]
    Image.fromarray(np.uint8(255 * np.hstack([seen, *panels]))).save(file)


def plate(folder: Path) -> None:
    """Draws each well whose count differs from the script's by over 10 %."""
    raw = folder.parent / "plate"
    options = "--channel-files Channel1,Channel2 --channels 1 --objects plate.csv --map wells"
    run("fragtrain", "predict", folder.name, raw, *options.split())
    ratios: dict[str, list[float]] = {}
    for row in rows_of("plate.csv"):
        ratios.setdefault(row["image"], []).append(float(row["ratio_Channel1"] or "nan"))
    shares: dict[str, list[float]] = {}
    errors = {}
    for row in rows_of(raw / "1049_Metadata.csv"):
        name = f"{int(row['ImageNumber']):02}-{row['Row']}-{row['Column']}.tif"
        own = np.array(ratios[f"Channel1-{name}"])
        shares.setdefault(row["SBS_Controls"], []).append(np.mean(own[~np.isnan(own)] > 1.3))
        dna = np.array(Image.open(raw / f"Channel2-{name}").convert("L"), float)
        errors[name] = len(own) / len(diameters(without_specks(separated(dna)))) - 1
        if abs(errors[name]) > 0.1:
            draw_well(dna, tifffile.imread(f"wells/Channel1-{name}.objects.tif"), f"{name}.png")
    low, high = np.array(shares["-1"]), np.array(shares["1"])
    print(
        f"Z' {1 - 3 * (low.std(ddof=1) + high.std(ddof=1)) / (high.mean() - low.mean()):.3f}; "
        f"counts {np.round(100 * np.percentile(list(errors.values()), [0, 50, 100]), 1)} %; "
        f"beyond 10 %: {[name for name, error in errors.items() if abs(error) > 0.1]}"
    )


def main() -> None:
    all_parts = learned, longer, six, six_longer, by_shape, on_grid, published, mosaic, plate
    parts = {part.__name__: part for part in all_parts}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=parts)
    parser.add_argument("sets", nargs="+", choices=["nuclei", "particles", "bacteria", "grains"])
    parser.add_argument("--work", type=Path, required=True, help="keeps the models for all parts")
    options = parser.parse_args()
    options.work.mkdir(exist_ok=True)
    data = Path(os.environ["FRAG_TEST_DATA"]).resolve()
    os.chdir(options.work)
    for name in options.sets:
        parts[options.part](data / "objects" / name)


if __name__ == "__main__":
    main()
