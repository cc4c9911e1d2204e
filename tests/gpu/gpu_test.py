# SPDX-License-Identifier: Apache-2.0
"""fragtrain on the two devices of pretend_gpu.cc. The argument is the library of preload.cc.

They show where tensors lie and which device is chosen, but nothing of a real GPU's kernels.
"""

import json
import os
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace

if len(sys.argv) < 2:
    print("SKIPPED: the pretended GPUs need LibTorch 1.13 and no sanitizer")
    sys.exit(77)

import torch
from PIL import Image
from ports import free_port
from safetensors_file import read_safetensors
from torch import nn
from workbench_page import Workbench

from programs import BIN, program, server

LIBRARY = os.path.abspath(sys.argv[1])
EDGE = 32
FIT = f"fit textures.frag --input {EDGE} --epochs 1 --batch 8 --threads 1"
# Hundreds of roundings of 32 bits. What is compared has passed few steps, and no tipping maximum.
BOUND = 1e-4


def fragtrain(line, status=0, **variables):
    """`gpus` has, for each process that used any, those on which it did more than the trial."""
    with tempfile.NamedTemporaryFile("r") as log:
        variables |= {"LD_PRELOAD": LIBRARY, "PRETEND_GPU_LOG": log.name}
        env = os.environ | {name: str(value) for name, value in variables.items()}
        command = [os.path.join(BIN, "fragtrain"), *line.split()]
        done = subprocess.run(command, env=env, capture_output=True, text=True, check=False)
        assert done.returncode == status, done
        uses = [use for use in map(json.loads, log) if max(use["convolutions"]) > 1]
    assert not any(use["tf32"] for use in uses), uses
    gpus = [[gpu for gpu, count in enumerate(use["convolutions"]) if count > 1] for use in uses]
    return SimpleNamespace(out=done.stdout, err=done.stderr, gpus=sorted(gpus))


def ranks(count, line):
    group = {"MASTER_ADDR": "127.0.0.1", "MASTER_PORT": free_port(), "WORLD_SIZE": count}
    line += " --distributed"
    with ThreadPoolExecutor(count) as pool:
        return list(pool.map(lambda rank: fragtrain(line, RANK=rank, **group), range(count)))


def json_in(path):
    return json.loads(Path(path).read_text())


def distance(one, other):
    ours, theirs = (read_safetensors(Path(run, "weights.safetensors"))[0] for run in (one, other))
    return max(float((ours[name] - theirs[name]).abs().max()) for name in ours)


def write_inputs():
    for name in ("brick", "grass", "gravel"):
        Path("images", name).mkdir(parents=True)
        photograph = Image.open(Path(os.environ["FRAG_SKIMAGE_DATA"], f"{name}.png"))
        for at in range(0, 512, 128):
            photograph.crop((at, at, at + 96, at + 96)).save(f"images/{name}/{at}.png")
    recipe = "--tile", EDGE, "--angles", 0, "--split", "50/25/25"
    program("frag", "cut", "images", "textures.frag", *recipe)
    torch.manual_seed(1)
    layers = [nn.Conv2d(1, 4, 3), nn.BatchNorm2d(4), nn.Tanh(), nn.AvgPool2d(3), nn.Flatten()]
    torch.jit.script(nn.Sequential(*layers, nn.Linear(400, 3))).save("smooth.pt")


def check_runs_name_their_device():
    cases = ("auto", "cuda:0", [[0]]), ("cuda:1", "cuda:1", [[1]]), ("cpu", "cpu", [])
    for wanted, device, gpus in cases:
        done = fragtrain(f"{FIT} --count 8 --model fast -o fast --force --device {wanted}")
        assert f"device: {device} (" in done.out and done.gpus == gpus, done
        assert json_in("fast/run.json")["device"] == device
    for line in (
        "eval fast textures.frag --count 9",
        "predict fast images/brick -o classes.csv",
        "embed textures.frag --from fast --features features",
        "auto images --from fast --features features -o model --force",
        "eval model textures.frag",
    ):
        done = fragtrain(f"{line} --device cuda:1")
        assert "cuda:1" in done.out and done.gpus == [[1]], (line, done)
        assert json.loads(fragtrain(f"{line} --json").out)["device"] == "cuda:0", line
    assert json_in("model/auto.json")["device"] == "cuda:0"
    assert json_in("model/auto.json")["choices"][-1]["topic"] == "device"
    assert "from 0 to 1" in fragtrain(f"{FIT} -o none --device cuda:2", status=2).err


def check_ranks():
    """They take the GPUs in turn, and learn what one process learns on the processor."""
    smooth = f"{FIT} --count 17 --model smooth.pt"  # the last batch leaves ranks without fragments
    fragtrain(f"{smooth} -o alone --device cpu")
    fragtrain(f"{smooth} -o still --device cpu --lr 1e-9")
    joint = ranks(3, f"{smooth} -o joint")
    assert [rank.gpus for rank in joint] == [[[0]], [[1]], [[0]]], joint
    assert "rank 1, device: cuda:1" in joint[1].out, joint
    assert distance("alone", "joint") < BOUND < distance("alone", "still") / 10

    joint = ranks(2, f"{FIT} --count 8 --model fast -o both --device cuda")
    assert [rank.gpus for rank in joint] == [[[0]], [[1]]], joint
    alone, both = (json_in(f"{run}/run.json")["results"]["loss"] for run in ("fast", "both"))
    assert abs(alone - both) < BOUND, (alone, both)


def check_unusable_cards():
    fit = f"{FIT} --count 8 --model fast -o old --force"
    problem = "cuda:0 cannot compute: CUDA error: no kernel image"
    done = fragtrain(fit, PRETEND_GPU_OLD="0")
    assert problem in done.err and "using cuda:1" in done.err and done.gpus == [[1]], done
    done = fragtrain(fit, PRETEND_GPU_OLD="0,1")
    assert problem in done.err and "using cpu" in done.err, done
    assert json_in("old/run.json")["device"] == "cpu" and distance("old", "fast") == 0
    for device, old in (("cuda", "0,1"), ("cuda:0", "0")):
        said = fragtrain(f"{fit} --device {device}", status=2, PRETEND_GPU_OLD=old).err
        assert problem in said and "--device cpu" in said, said
    said = fragtrain("doctor", PRETEND_GPU_OLD="0").out
    assert problem in said and "cuda:1 can compute" in said, said
    assert "no GPU can compute" in fragtrain("doctor", PRETEND_GPU_OLD="0,1").out.splitlines()[0]


def check_full_memory():
    five = {"PRETEND_GPU_PIXELS": 5 * EDGE**2}
    for run in ("fast", "alone"):  # TorchScript throws another type of error
        line = f"predict {run} images"
        whole, halved = fragtrain(line), fragtrain(line, **five)
        assert "was full" not in whole.err and halved.err.count("was full") == 1, halved
        one, other = (
            torch.tensor([list(map(float, row.split(",")[-5:-2])) for row in out.splitlines()[1:]])
            for out in (whole.out, halved.out)
        )
        assert len(one) == 12 and (one - other).abs().max() < 2 * BOUND  # with the table's rounding
        said = fragtrain(line, status=1, PRETEND_GPU_PIXELS=EDGE**2 - 1).err
        assert "cuda:0 is full" in said and "--device cpu" in said, said
    assert "was full" in fragtrain("report fast textures.frag -o fast.html", **five).err
    assert "smaller batch" in fragtrain(f"{FIT} -o large", status=1, **five).err


def check_up():
    Path("job.toml").write_text(f"input = {EDGE}\nnodes = 2\nrounds = 1\n[sample]\ncount = 16\n")
    up = "up job.toml --data textures.frag"
    done = fragtrain(f"{up} --device cpu --workers 1")
    assert "cpu (as --device says)" in done.out and not done.gpus, done
    done = fragtrain(f"{up} --workers 1", PRETEND_GPU_OLD="0")
    assert "using cuda:1" in done.err and done.gpus == [[1]], done

    # One worker could finish a short job before the other has started.
    Path("job.toml").write_text(Path("job.toml").read_text().replace("= 1\n", "= 100000\n"))
    command = ["env", f"LD_PRELOAD={LIBRARY}", os.path.join(BIN, "fragtrain"), *up.split()]
    with server(*command, said=r"^(round 1):", stream="stdout") as (process, _):
        pids = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()
        children = "".join(Path(f"/proc/{pid}/cmdline").read_text() for pid in pids)
    assert children.count("cuda:0") == children.count("cuda:1") == 1, children


def check_workbench():
    words = ["workbench", "images", "--no-browser", "--device"]
    assert "unknown device" in program("frag", *words, "gpu", status=2)
    command = ["env", f"LD_PRELOAD={LIBRARY}", os.path.join(BIN, "frag"), *words, "cuda:1"]
    with server(*command, said=r"^(http://\S+#\w+)$", stream="stdout") as running:
        bench = Workbench(*running)
        settings = bench.ask("/v1/project")["settings"]
        bench.ask("/v1/settings", settings | {"encoder": os.path.abspath("fast")})
        assert bench.train()["device"] == "cuda:1"
        bench.ask("/v1/task", {"do": "classify", "model": 1, "folder": "brick"})
        bench.wait_for_task()
    assert json_in("images.workbench/results/1/classes.json")["device"] == "cuda:1"


def main():
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        os.environ["XDG_CACHE_HOME"] = os.path.abspath("cache")
        write_inputs()
        check_runs_name_their_device()
        check_ranks()
        check_unusable_cards()
        check_full_memory()
        check_up()
        check_workbench()


if __name__ == "__main__":
    main()
