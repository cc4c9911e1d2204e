# SPDX-License-Identifier: Apache-2.0
"""With an invitation, embed, predict, sweep and auto give what they give on one machine.

That holds when workers, the command and the aggregator are killed. The images reach only the grid's
workers, without their names, and leave it again.
"""

import csv
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from brakes import Brake, LineByLine
from garments import require_garments, write_encoder, write_garments, write_transformer
from phases import VALUES, write_phases
from services import Service, until
from standing_grid import StandingGrid, job_of, jobs, run, state_of

from programs import BIN

ANNA = "--invitation anna.json"
WORKERS = f"{ANNA} --workers-only"
FEATURES = "large.frag --from encoder --input 32 --threads 1 --precision full"
EMBED = f"fragtrain embed {FEATURES}"
AUTO = "fragtrain auto images --from vit.safetensors --input 32 --depths 1 --group (.*) --threads 1"
AUTO += " --fit whole --minutes 1.3 -o model"
# Just enough for tuning, since each start of auto compares the images with each other.
GARMENTS = {"shirt": 200, "trousers": 160, "sandal": 110, "bag": 50}
SWEEP = """dataset = "large.frag"
model = "small"
input = 16
epochs = 3
count = 30
threads = 1
[evolve]
runs = 5
population = 3
[evolve.choices]
learning_rate = { log_uniform = [0.001, 0.1] }
"""


def copies():
    return list(Path("grid").glob("data/*/*"))


def holders(text):
    files = (file for home in ("grid", "w0", "w1", "w2", "w3") for file in Path(home).rglob("*"))
    return [file for file in files if file.is_file() and text.encode() in file.read_bytes()]


def features_in(folder):
    """Probing reads every feature, and its weights show each bit."""
    line = f"fragtrain probe {FEATURES} --features {folder}"
    assert json.loads(run(f"{EMBED} --features {folder} --json"))["computed"] == 0
    run(f"{line} -o {folder}.safetensors")
    return Path(f"{folder}.safetensors").read_bytes()


def check_refusals():
    assert "not the invitation of an owner" in run(f"{EMBED} --invitation desks.json", status=7)


def check_early_withdrawal(grid):
    """The command has made its copy, but has not sent it yet."""
    shutil.copytree("large.frag", "early.frag")
    Path("early.toml").write_text(SWEEP.replace("large", "early"))
    sources = map(json.loads, Path("early.frag/sources.jsonl").read_text().splitlines())
    name = next(one["name"] for one in sources if one["split"] == "train")
    with Service("early", f"fragtrain sweep early.toml -o early {ANNA}") as sweep:
        sweep.says("no worker")
        run(f"frag withdraw early.frag --image {name}")
        with grid.worker("late"):
            sweep.says("were withdrawn")
    assert not copies()
    grid.aggregator.stop()  # so that it forgets that worker
    grid.start_aggregator()


def held_in_a_part(worker):
    """The Brake of a worker that has a lease, and is fetching the images for it."""
    home = Path(worker.log.stem)
    home.mkdir(exist_ok=True)
    brake = Brake(worker.process, home)
    brake.run_until(lambda: state_of(home.name) == "working")
    return brake


def check_features(grid):
    run(f"{EMBED} --features here")
    with Service("embed", f"{EMBED} --features there {WORKERS}") as embed:
        embed.says("no worker")
        with grid.worker("w0") as killed, held_in_a_part(killed):
            killed.kill()
        with grid.worker("w1") as slow, held_in_a_part(slow):
            steady = [grid.enter_context(grid.worker(name)) for name in ("w2", "w3")]
            embed.process.wait()
        embed.expect_success()
        embed.says("leave this machine")
    assert features_in("there") == features_in("here")
    assert not jobs() and not copies()
    return steady


def check_predict():
    for model in "encoder", "heads":
        line = f"fragtrain predict {model} large.frag --threads 1 --split train"
        assert run(f"{line} {WORKERS}") == run(line)
    assert not jobs() and not copies()


def check_sweep():
    Path("sweep.toml").write_text(SWEEP)
    run("fragtrain sweep sweep.toml -o swept-here")
    run(f"fragtrain sweep sweep.toml -o swept-there {ANNA}")

    def weights(folder):
        return {file.parent.name: file.read_bytes() for file in Path(folder).glob("*/best.*")}

    assert len(weights("swept-here")) >= 5
    assert weights("swept-there") == weights("swept-here")
    assert not jobs() and not copies()


def check_sweep_with_masks():
    """They leave this machine only for a model that learns from them."""
    write_phases("phases", range(4))
    masks = f"--labels ../masks/{{stem}}.png {VALUES} --min-share 0.5"
    run(f"frag cut phases/images phases.frag --tile 16 --angles 0 --split 50/50/0 {masks}")
    for model in "small", "unet":
        Path("masks.toml").write_text(
            'dataset = ["phases.frag"]\ninput = 32\nepochs = 1\ncount = 6\nthreads = 1\n'
            f'[grid]\nmodel = ["{model}"]\n'
        )
        with Service(model, f"fragtrain sweep masks.toml -o of-{model} {ANNA}") as sweep:
            sweep.expect_success()
            assert ("with their masks" in sweep.log.read_text()) == (model == "unet")


def check_sweep_with_small_inputs():
    text = SWEEP.replace('"small"\ninput = 16', '"fast"').replace("epochs = 3", "epochs = 1")
    Path("tiny.toml").write_text(text.replace("runs = 5", "runs = 4") + "input = [8, 9]\n")
    for folder, where in (("tiny-here", ""), ("tiny-there", ANNA)):
        run(f"fragtrain sweep tiny.toml -o {folder} {where}", status=8)
        with Path(folder, "sweep.csv").open() as table:
            rows = list(csv.DictReader(table))
        ends = {(row["input"], "too small for fast" in row["reason"]) for row in rows}
        assert ends == {("8", True), ("9", False)}, rows
        assert {row["input"] for row in rows if row["front"] == "1"} == {"9"}


def check_auto(grid, workers):
    with Service("auto", f"{AUTO} {WORKERS}") as auto:
        with LineByLine(*workers) as held:
            features = held.run_until(lambda: job_of(auto, "features"), "a job of features")
            assert features["state"] != "finished" and auto.runs()
            auto.kill()
            grid.aggregator.kill()
        grid.start_aggregator()
        auto.start()
        job = until(lambda: job_of(auto, "auto"), "the training")["job"]
        with LineByLine(*workers) as held:
            held.run_until(lambda: jobs()[job]["closed"] > 0, "a round")
            assert jobs()[job]["state"] == "open" and auto.runs()
            auto.kill()
            grid.aggregator.kill()
        auto.start()
        auto.says("no answer from")
        grid.start_aggregator()
        auto.expect_success()
    assert list(jobs()) == [job], "it has found its job again, and removed the others"
    record = json.loads(Path("model/auto.json").read_text())
    assert "joined with the heads" in [one["chosen"] for one in record["choices"]], record
    assert not copies() and not holders("private1")
    said = auto.log.read_text()
    assert "has deleted its copy" in said and "keeps the weights" in said, said
    assert "keeps the images" not in said and not jobs()[job]["stopped"]

    run("frag withdraw model/dataset.frag --image bag/private0.png")
    assert not Path("model/auto-training/copy.frag").exists()


def check_clusters():
    """The scripts that Slurm and HTCondor run; the grid's newest job has ended."""
    manifests = Path(os.environ["FRAG_SOURCE_DIR"], "manifests")
    Path("frag.env").write_text("FRAG_INVITATION=desks.json\nFRAG_KEEP=kept\n")
    slurm = {"SLURM_JOB_NAME": "node", "SLURM_ARRAY_TASK_ID": "0", "SLURM_CPUS_PER_TASK": "1"}
    variables = os.environ | slurm | {"FRAG_ENV": "./frag.env", "PATH": f"{BIN}:/usr/bin:/bin"}
    for script in "slurm/worker.sbatch", "htcondor/worker.sh invited desks.json --name slot":
        file, *words = script.split()
        with subprocess.Popen(["bash", manifests / file, *words], env=variables) as worker:
            run(f"{EMBED} --features {Path(file).parent} --split val {WORKERS}")
        assert worker.returncode == 0
    assert "no task has come" in run("fragtrain worker --invitation desks.json --once --wait 0")


def check_quota(grid):
    grid.aggregator.stop()
    grid.aggregator.command += ["--quota", "10kB"]
    grid.start_aggregator()
    assert "of your quota" in run(f"{EMBED} --features more {WORKERS}", status=7)
    assert not copies()
    grid.aggregator.stop()
    del grid.aggregator.command[-2:]
    grid.start_aggregator()


def main():
    require_garments()
    with tempfile.TemporaryDirectory() as folder, StandingGrid() as grid:
        os.chdir(folder)
        os.environ["XDG_CACHE_HOME"] = f"{folder}/cache"
        write_garments("images", GARMENTS)
        write_encoder()
        write_transformer()
        run("frag synth large --size 160x128 --per-class 6")
        run("frag cut large large.frag --tile 32 --angles 0,30 --split 50/25/25")
        run("fragtrain auto large -o heads --from encoder --input 32 --threads 1")
        grid.open()
        check_refusals()
        check_early_withdrawal(grid)
        workers = check_features(grid)
        check_predict()
        check_sweep()
        check_sweep_with_masks()
        check_sweep_with_small_inputs()
        check_auto(grid, workers)
        check_quota(grid)
        for worker in workers:
            worker.stop()
        check_clusters()


if __name__ == "__main__":
    main()
