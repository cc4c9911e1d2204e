# SPDX-License-Identifier: Apache-2.0
"""Measures `embed` on a grid with real workers, for docs/explanation/results.md.

Needs DINOv2-S, nginx, Pillow, SciPy, and two idle cores. FRAG_BIN_DIR names the programs.
"""

import argparse
import json
import os
import subprocess
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "programs"))

import numpy as np
import tf32_transformer
from altered_worker import add_noise, altered_worker, read_tensors
from auto_images import Sets, link, shuffled
from PIL import Image
from services import Service, until
from standing_grid import StandingGrid, jobs, run

EMBED = "fragtrain embed pollen.frag --from facebook/dinov2-small --precision full --threads 1"
WORKERS = "--invitation anna.json --workers-only"


def cut_pollen(sets: Sets) -> None:
    link(sets.by_class("pollen"), Path("pollen"))
    run("frag cut pollen pollen.frag --fit whole --split train")


def rows_in(folder: str) -> bytes:
    """A probe reads every feature, and its weights show each bit."""
    run(f"{EMBED.replace('embed', 'probe')} --features {folder} -o {folder}.safetensors")
    return Path(f"{folder}.safetensors").read_bytes()


def pinned_worker(grid: StandingGrid, core: int) -> Service:
    worker = grid.enter_context(grid.worker(f"w{core}")).says("waiting for a task")
    for thread in os.listdir(f"/proc/{worker.process.pid}/task"):
        os.sched_setaffinity(int(thread), {core})
    return worker


def named(log: Service) -> list[str]:
    return [line for line in log.log.read_text().splitlines() if "wrong numbers" in line]


def processor_seconds(process: int) -> float:
    fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def noise(sets: Sets) -> None:
    """One of four workers adds noise."""
    cut_pollen(sets)
    with StandingGrid() as grid:
        grid.open()
        altered_worker(grid, "noisy", add_noise)
        for name in "w0", "w1", "w2":
            grid.enter_context(grid.worker(name)).says("waiting")
        with Service("embed", f"{EMBED} --features four {WORKERS}") as embed:
            assert embed.process.wait() == 0
    print(*named(embed), sep="\n")
    print("the probe equals that of one process:", rows_in("four") == rows_in("here"))


def honest(sets: Sets) -> None:
    """20 jobs of up to 120 images, for workers with AVX2, with AVX alone, and with TF32."""
    pools = [sets.by_class(name) for name in ("pollen", "herlev", "blood-smears", "kth-tips-gray")]
    differences = []

    def with_tf32(rows: np.ndarray, entries: list[list[int]], weights: bytes) -> None:
        metadata, tensors = read_tensors(weights)
        ids = [first + i for first, count in entries for i in range(count)]
        images = np.stack([np.asarray(Image.open(files[i])) for i in ids])
        rounded = tf32_transformer.features(images, metadata["card"], tensors)
        largest = np.linalg.norm(rounded - rows, axis=1).max()
        differences.append(largest / np.linalg.norm(rows.std(0)))
        rows[:] = rounded

    with StandingGrid() as grid:
        grid.open()
        workers = [altered_worker(grid, "tf32", with_tf32)]
        for name, capability in ("AVX2", "avx2"), ("AVX", "default"):
            limits = {"ONEDNN_MAX_CPU_ISA": name, "ATEN_CPU_CAPABILITY": capability}
            workers.append(grid.enter_context(grid.worker(name, **limits)).says("waiting"))
        for job in range(20):
            pool = [file for some in pools[job % len(pools)].values() for file in some]
            Path(f"{job}/all").mkdir(parents=True)
            for i, file in enumerate(shuffled(pool, job)[:120]):
                Image.open(file).convert("RGB").resize((98, 98)).save(f"{job}/all/{i:03}.png")
            run(f"frag cut {job} {job}.frag --fit whole --channels rgb --split train")
            sources = Path(f"{job}.frag/sources.jsonl").read_text().splitlines()
            files = [Path(str(job), json.loads(line)["name"]) for line in sources]
            line = EMBED.replace("pollen", str(job)) + " --input 98 --pooling class-mean"
            with Service("embed", f"{line} --features kept{job} {WORKERS}") as embed:
                assert embed.process.wait() == 0
            print(f"job {job}: {len(named(embed))} named so far", flush=True)
    for worker in workers:
        print(worker.log.stem, worker.log.read_text().count(", taken"), "parts")
    print(f"largest difference with TF32: {max(differences):.4f} deviations")


def cost(sets: Sets) -> None:
    """The owner's processor time while its job runs, next to that of the worker."""
    cut_pollen(sets)
    with StandingGrid() as grid:
        grid.open()
        worker = grid.enter_context(grid.worker("w0")).says("waiting")
        with Service("embed", f"{EMBED} --features one {WORKERS}") as embed:
            begun = until(lambda: [one for one in jobs().values() if one["state"] == "open"], "it")
            owner, other = (processor_seconds(one.process.pid) for one in (embed, worker))
            os.waitid(os.P_PID, embed.process.pid, os.WEXITED | os.WNOWAIT)
            owner = processor_seconds(embed.process.pid) - owner
            other = processor_seconds(worker.process.pid) - other
    print(f"job {begun[0]['job']}: owner {owner:.2f} s, worker {other:.1f} s, {owner / other:.1%}")


def guest(sets: Sets) -> None:
    """A worker with idle priority and a busy program, in two sessions, on one core, for 25 s."""
    cut_pollen(sets)
    core = max(os.sched_getaffinity(0))
    with StandingGrid() as grid:
        grid.open()
        pinned = ["setsid", "taskset", "-c", str(core)]
        worker = grid.enter_context(grid.worker("idle", ""))
        worker.stop()
        worker.command[:0] = pinned
        worker.start()
        with Service("embed", f"{EMBED} --features idle {WORKERS}"):
            worker.says(", taken")
            with subprocess.Popen([*pinned, "sh", "-c", "while :; do :; done"]) as busy:
                before = processor_seconds(worker.process.pid)
                time.sleep(25)
                taken = processor_seconds(worker.process.pid) - before
                left = processor_seconds(busy.pid)
                busy.kill()
            worker.says(", taken")
    print(f"the worker has taken {taken / (taken + left):.1%}, and has then continued")


def main() -> None:
    parts = {part.__name__: part for part in (noise, honest, cost, guest)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=parts)
    parser.add_argument("--work", type=Path, required=True, help="a new folder for each part")
    options = parser.parse_args()
    options.work.mkdir(exist_ok=True)
    data = Path(os.environ.get("FRAG_TEST_DATA", "../shared/data")).resolve()
    os.chdir(options.work)
    parts[options.part](Sets(data, Path.cwd()))


if __name__ == "__main__":
    main()
