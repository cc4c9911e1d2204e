# SPDX-License-Identifier: Apache-2.0
"""`fragtrain simulate` on small jobs.

Times follow the fleet's speeds, equal seeds give equal jobs, training is real, and invalid settings
are refused before any training.
"""
import json
import os
import re
import subprocess
import tempfile
from pathlib import Path

os.environ["OMP_WAIT_POLICY"] = "passive"

from programs import BIN, program

JOB = """mirrors = ["http://127.0.0.1:1"]
input = 16
nodes = 3
rounds = 2
deadline_s = 1000
[local]
batch = 16
[sample]
count = 30
seed = 1
[evaluation.sample]
split = "test"
count = 30
"""
FLEET = ("--workers", 3, "--speeds", "1*2, 0.1", "--rate", 10, "--latency", 0, "--threads", 1)


def simulate(folder, *more, job="job.toml"):
    words = [job, "--data", "gels.frag", *FLEET, "--json", *more]
    return json.loads(program("fragtrain", "simulate", *words, cwd=folder))


def refused(folder, *more, job=JOB, fleet=FLEET, status=2):
    (folder / "bad.toml").write_text(job)
    words = ["bad.toml", "--data", "gels.frag", *fleet, *more]
    return program("fragtrain", "simulate", *words, status=status, cwd=folder)


def check_times(folder):
    quick, full = simulate(folder, "--quorum", "0.6,1", "--times-only", job="patient.toml")
    assert (quick["needed"], full["needed"]) == (2, 3), (quick, full)
    # A part has 30 fragments, which take a quick worker 3 s and the slow one 30 s.
    assert abs(quick["seconds"] - 2 * 3) < 0.1, quick
    assert abs(full["seconds"] - 2 * 30) < 0.1, full
    assert full["late"] == 0 and "accuracy" not in full, full
    # Otherwise a quick worker repeats its part after twice the usual time.
    (repeated,) = simulate(folder, "--quorum", "1", "--times-only")
    assert abs(repeated["round_ends"][0] - 3 * 3) < 0.1 and repeated["reissued"] == 2, repeated


def check_training(folder):
    words = ["--quorum", "1", "--seed", "3", "-o", "trade.html"]
    once, again = (simulate(folder, *words) for _ in range(2))
    assert once == again, (once, again)
    job, = once
    assert [entry["round"] for entry in job["measurements"]] == [1, 2], job
    assert 0 < job["measurements"][-1]["loss"] < 10, job
    assert job["taken"] == 6 and job["received"] > 6 * 300_000, job
    page = (folder / "trade.html").read_text()
    assert page.count('class="chart"') == 2 and "3 of 3" in page
    assert not re.search(r"(src|href)=.http", page)


def check_kept(folder):
    def notes(job):
        (folder / "kept.toml").write_text(job)
        words = ["simulate", "kept.toml", "--data", "gels.frag", "--threads", "1", "--keep", "kept"]
        done = subprocess.run([Path(BIN, "fragtrain"), *words], cwd=folder, capture_output=True)
        assert done.returncode == 0, done.stderr
        return done.stderr.decode()

    assert "other settings" not in notes(JOB)
    assert "other settings" in notes(JOB.replace("batch = 16", "batch = 8"))
    assert "resuming after 2 rounds" in notes(JOB)


def check_asynchronous(folder):
    rule = '[rule]\nname = "fedbuff"\nbuffer = 3\n[compression]\nwire = "dgc"\n'
    (folder / "async.toml").write_text(JOB.replace("rounds = 2", "rounds = 7") + rule)
    job, = simulate(folder, job="async.toml")
    assert job["taken"] == 21 and job["late"] == 0, job
    # 20 of the 21 results come from the two quick workers, which take 3 s for each.
    assert abs(job["seconds"] - 30) < 4, job


def check_counts(folder):
    """A sample without a count takes the same time with and without training."""
    toml = JOB.replace("count = 30\nseed", 'policy = "static"\nseed')
    (folder / "all.toml").write_text(toml.replace("rounds = 2", "rounds = 1"))
    only_times, = simulate(folder, "--times-only", "--quorum", "1", job="all.toml")
    trained, = simulate(folder, "--quorum", "1", job="all.toml")
    assert trained["seconds"] == only_times["seconds"] > 1, (trained, only_times)
    assert 0 <= trained["accuracy"] <= 1, "a job of one round was not measured"


def check_quorums(folder):
    """A chart has a line for each of five quorums. Whole numbers count nodes."""
    jobs = simulate(folder, "--quorum", "0.3,2,0.9,3,1", "--times-only", "-o", "five.html")
    assert [job["needed"] for job in jobs] == [1, 2, 3, 3, 3], jobs
    assert (folder / "five.html").read_text().count('class="key"') == 5
    for wrong in ("4", "1.5", "0"):
        assert "from 2 to the job's 3" in refused(folder, "--quorum", wrong, "--times-only"), wrong


def check_norm_limit(folder):
    text = refused(folder, "--seed", "3", job="norm_limit = 1e-6\n" + JOB, status=6)
    assert "results in a row were refused" in text and "the job's limit is" in text, text


def check_divergence(folder):
    toml = JOB.replace("[local]", "[local]\nlearning_rate = 1e6\nepochs = 2")
    text = refused(folder, job=toml, status=6)
    assert "the job diverges in round 1" in text and "not finite" in text, text


def check_table(folder):
    words = ["patient.toml", "--data", "gels.frag", *FLEET, "--quorum", "0.6,1", "--times-only"]
    text = program("fragtrain", "simulate", *words, cwd=folder)
    assert re.search(r"^2 of 3 +2 +6\.0 s", text, re.M), text
    assert re.search(r"^3 of 3 +2 +1 min", text, re.M), text


def check_variants(folder):
    """Rules and passes are combined; what one job learned can be kept."""
    jobs = simulate(folder, "--rule", "mean,async", "--passes", "1,2", "--times-only")
    found = [(job["rule"], job["passes"], job["rounds"]) for job in jobs]
    assert found == [("mean", 1, 2), ("mean", 2, 2), ("async", 1, 6), ("async", 2, 6)], found
    job, = simulate(folder, "--weights", "trained.safetensors", "--quorum", "1")
    words = ["trained.safetensors", "gels.frag", "--count", 30, "--threads", 1, "--json"]
    scores = json.loads(program("fragtrain", "eval", *words, cwd=folder))
    assert scores["accuracy"] == job["accuracy"], (scores["accuracy"], job["accuracy"])


def check_refusals(folder):
    assert "lognormal" in refused(folder, fleet=("--workers", 3, "--speeds", "fast"))
    assert "downpour" in refused(folder, "--quorum", "1", job=JOB + '[rule]\nname = "downpour"\n')
    words = ["--times-only", "--failures", "0.99", "--away", "1e9"]
    stuck = refused(folder, *words, job=JOB.replace("1000", "1"), status=6)
    assert "use more or faster workers" in stuck, stuck


def main():
    with tempfile.TemporaryDirectory() as directory:
        folder = Path(directory)
        program("frag", "synth", "images", "--size", "160x128", "--per-class", 3, cwd=folder)
        recipe = ["--tile", 32, "--angles", "0", "--split", "34/33/33"]
        program("frag", "cut", "images", "gels.frag", *recipe, cwd=folder)
        (folder / "job.toml").write_text(JOB)
        (folder / "patient.toml").write_text(f"repeat_after = 0\n{JOB}")
        check_times(folder)
        check_training(folder)
        check_kept(folder)
        check_asynchronous(folder)
        check_counts(folder)
        check_quorums(folder)
        check_norm_limit(folder)
        check_divergence(folder)
        check_table(folder)
        check_variants(folder)
        check_refusals(folder)


if __name__ == "__main__":
    main()
