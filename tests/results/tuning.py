# SPDX-License-Identifier: Apache-2.0
"""Measures the tuning of `fragtrain auto`, for docs/explanation/results.md.

Needs DINOv2-S, nginx and Pillow. FRAG_BIN_DIR names the programs. The parts on mitoses need --raw:
a folder with AMi-Br/, AtNorM-Br/, AtNorM-MD/ and amibr_train_split.csv of the public repository
DeepMicroscopy/AMi-Br_Benchmark, and with AMI-BR.csv of DeepMicroscopy/AMi-Br.
"""

import argparse
import csv
import json
import math
import os
import resource
import shutil
import signal
import sys
import time
import tomllib
import zlib
from collections import Counter, defaultdict
from pathlib import Path
from statistics import mean

sys.path.append(str(Path(__file__).resolve().parents[1] / "programs"))

from auto_images import Sets, shuffled
from grid import pinned_worker
from services import Service, until
from standing_grid import StandingGrid, jobs, run

# An image's file, class and group.
Row = tuple[Path, str, str]


def rows_of(file: Path | str) -> list[dict[str, str]]:
    return list(csv.DictReader(Path(file).read_text().splitlines()))


def lay_out(name: str, rows: list[Row]) -> None:
    """As NAME/CLASS/FILE, with the table NAME.csv."""
    if Path(name).exists():
        return
    for file, label, _ in rows:
        Path(name, label).mkdir(parents=True, exist_ok=True)
        shutil.copy(file, Path(name, label))
    with Path(f"{name}.csv").open("w", newline="") as table:
        lines = ((f"{label}/{file.name}", label, group) for file, label, group in rows)
        csv.writer(table).writerows([("path", "class", "group"), *lines])


def lay_out_mitoses(raw: Path) -> list[str]:
    """The published split, and the sets of two other laboratories. Returns the test sets."""
    train = {row["dataset_uid"] for row in rows_of(raw / "amibr_train_split.csv")}
    slides = {
        f"{row['dataset']}_{row['uid']}.png": f"{row['dataset']}_{row['slide'].split('.')[0]}"
        for row in rows_of(raw / "AMI-BR.csv")
    }
    sets = defaultdict(list)
    for file in sorted(raw.glob("AMi-Br/*/*.png")):
        name = "train" if file.name in train else "test"
        sets[name].append((file, file.parent.name, slides[file.name]))
    for name, folder in ("tcga", "AtNorM-Br"), ("domains", "AtNorM-MD"):
        sets[name] = [(file, file.parent.name, "") for file in raw.glob(f"{folder}/*/*.png")]
    for name, rows in sets.items():
        lay_out(name, rows)
    return ["test", "tcga", "domains"]


def processor_minutes() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return (used.ru_utime + used.ru_stime) / 60


def auto_line(options: argparse.Namespace) -> str:
    line = f"fragtrain auto train --labels ../train.csv -o model --features features {options.auto}"
    return line + (f" --minutes {options.minutes}" if options.minutes else "")


def tell_model() -> None:
    record = json.loads(Path("model/auto.json").read_text())
    for one in record["choices"]:
        if one["topic"] in ("method", "colours", "training", "network"):
            print(f"{one['topic']}: {one['chosen']}; {one['reason']}")
    print(f"verdict: {record['verdict']['balanced_accuracy']:.3f}", flush=True)


def shares_of_score(model: str, folder: str, balanced: bool = True) -> dict[str, float]:
    """What each image adds to the accuracy."""
    table = Path(f"{model}-{folder}.csv")
    table.write_text(run(f"fragtrain predict {model} {folder}"))
    rows = rows_of(table)
    truth = {row["image"]: row["image"].split("/")[0] for row in rows}
    counts = Counter(truth.values())
    return {
        row["image"]: (row["class"] == truth[row["image"]])
        / (counts[truth[row["image"]]] * len(counts) if balanced else len(rows))
        for row in rows
    }


def tell_tests(names: list[str]) -> None:
    scores = {name: sum(shares_of_score("model", name).values()) for name in names}
    print(*(f"{name}: {score:.3f}" for name, score in scores.items()), sep="; ")
    print(f"mean: {mean(scores.values()):.3f}")


def mitoses(_: Sets, options: argparse.Namespace) -> None:
    """With the default budget, only the first test set is read."""
    tests = lay_out_mitoses(options.raw)
    run(auto_line(options))
    print(f"{processor_minutes():.1f} minutes of processor time")
    tell_model()
    tell_tests(tests if options.minutes else tests[:1])


def tuning_job(closed: int) -> dict:
    def begun():
        named = (one for one in jobs().values() if one["name"].startswith("auto"))
        return next((one for one in named if one["closed"] >= closed), None)

    while not (job := begun()):
        time.sleep(2)
    return job


def four_workers(_: Sets, options: argparse.Namespace) -> None:
    """Four workers count as twice the --minutes. One is slow, and one is killed after 5 rounds."""
    tests = lay_out_mitoses(options.raw)
    with StandingGrid() as grid:
        grid.open()
        paces = {"w0": "", "w1": "", "slow": "--throttle 0.5", "killed": ""}
        workers = {
            name: grid.enter_context(grid.worker(name, f"--priority normal {pace}")).says("waiting")
            for name, pace in paces.items()
        }
        with Service("auto", f"{auto_line(options)} --invitation anna.json") as auto:
            job = tuning_job(closed=5)["job"]
            workers["killed"].process.send_signal(signal.SIGKILL)
            assert auto.process.wait() == 0
        rounds = until(lambda: rows_of(f"grid/jobs/{job}/rounds.csv"), "the table of rounds")
    taken = sum(int(row["taken"]) for row in rounds)
    moved = sum(int(row["sent_bytes"]) + int(row["received_bytes"]) for row in rounds)
    print(f"{taken} results in {len(rounds)} rounds; {moved / taken / 1e6:.1f} MB each, in all")
    print(*(f"{key}: {sum(int(row[key]) for row in rounds)}" for key in ("late", "reissued")))
    tell_model()
    tell_tests(tests)


def seconds_of_first(fragments: int) -> float:
    """Waits for the rounds that train that many. Their time includes the encoder's download."""
    table = Path(f"grid/jobs/{tuning_job(closed=0)['job']}/rounds.csv")
    job = tomllib.loads(Path("model/auto-training/job.toml").read_text())
    count, rest = divmod(fragments, job["nodes"] * job["sample"]["count"])
    assert rest == 0 and count <= job["rounds"], job
    while not table.exists() or len(rounds := rows_of(table)) < count:
        time.sleep(2)
    last = rounds[count - 1]
    return float(last["opened"]) + float(last["seconds"]) - float(rounds[0]["opened"])


def two_workers(_: Sets, options: argparse.Namespace) -> None:
    """The time of the first 2,048 fragments, for one worker and for two. Each has a core."""
    lay_out_mitoses(options.raw)
    seconds = []
    for count in 1, 2:
        for folder in "grid", "model":
            shutil.rmtree(folder, ignore_errors=True)
        with StandingGrid() as grid:
            grid.open()
            for core in range(count):
                pinned_worker(grid, core)
            with Service("auto", f"{auto_line(options)} --invitation anna.json"):
                seconds.append(seconds_of_first(2048))
        print(f"{count} workers: {seconds[-1]:.0f} s", flush=True)
    print(f"ratio: {seconds[0] / seconds[1]:.2f}")


def against_frozen(rows: list[Row], options: argparse.Namespace) -> None:
    """A quarter of the groups is the test. The frozen encoder has the default time."""
    is_test = [zlib.crc32(group.encode()) % 4 == 0 for *_, group in rows]
    lay_out("train", [row for row, tested in zip(rows, is_test, strict=True) if not tested])
    lay_out("test", [row for row, tested in zip(rows, is_test, strict=True) if tested])
    run(auto_line(options))
    print(f"{processor_minutes():.1f} minutes of processor time")
    tell_model()
    line = "fragtrain auto train --labels ../train.csv -o frozen --features features --frozen"
    run(f"{line} {options.auto}")
    tuned, frozen = (
        shares_of_score(model, "test", balanced="natural" not in options.auto)
        for model in ("model", "frozen")
    )
    gains = defaultdict(float)
    for row in rows_of("test.csv"):
        gains[row["group"]] += tuned[row["path"]] - frozen[row["path"]]
    error = math.sqrt(sum((gain - mean(gains.values())) ** 2 for gain in gains.values()))
    print(f"tuned {sum(tuned.values()):.3f}, frozen {sum(frozen.values()):.3f} on {len(tuned)}")
    print(f"paired standard error over groups: {error:.3f}")


def herlev(sets: Sets, options: argparse.Namespace) -> None:
    """A name begins with the cell's field."""
    classes = sets.by_class("herlev").items()
    rows = [(file, name, file.name.split("-")[0]) for name, files in classes for file in files]
    against_frozen(rows, options)


def plankton(sets: Sets, options: argparse.Namespace) -> None:
    """8,000 random images, of which about 6,000 train."""
    files = shuffled([file for some in sets.by_class("plankton").values() for file in some], 1)
    against_frozen([(file, file.parent.name, file.stem) for file in files[:8000]], options)


def main() -> None:
    parts = {one.__name__: one for one in (mitoses, four_workers, two_workers, herlev, plankton)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=parts)
    parser.add_argument("--work", type=Path, required=True, help="a new folder for each run")
    parser.add_argument("--raw", type=lambda name: Path(name).resolve())
    parser.add_argument("--minutes", type=float, help="default: that of auto")
    parser.add_argument("--auto", default="", help="further options of auto")
    options = parser.parse_args()
    options.work.mkdir(exist_ok=True)
    data = Path(os.environ.get("FRAG_TEST_DATA", "../shared/data")).resolve()
    os.chdir(options.work)
    parts[options.part](Sets(data, Path.cwd()), options)


if __name__ == "__main__":
    main()
