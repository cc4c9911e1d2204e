# SPDX-License-Identifier: Apache-2.0
"""Uses fragagg, jobs and fragboinc. The test itself is the worker, so that each answer is fixed."""

import importlib
import json
import os
import subprocess
import time
from pathlib import Path

from boinc_project import make_project
from mirrors import with_underscores
from observer import nested, write_toml
from python_names import attributes

from programs import BIN

HOLDOUT = {
    "sample.holdout": 0.5,
    "sample.seed": 1,
    "evaluation.sample.split": "train",
    "evaluation.sample.holdout": 0.5,
    "evaluation.sample.side": "test",
    "evaluation.sample.seed": 1,
}
JOB = {
    "name": "gels",
    "nodes": 1,
    "rounds": 3,
    "quorum": 1.0,
    "deadline_s": 600,
    "below_quorum": "extend",
    "at_least": 1,
    "lease_s": 600,
    "work": "equal",
    "norm_factor": 100,
    "keep": 0,
    "keep_weights": 0,
    "rule.name": "mean",
    "rule.by_fragments": 1,
    "rule.settings": "paper",
    "local.epochs": 1,
    "local.batch": 4,
    "local.optimizer": "sgd",
    "local.learning_rate": 0.02,
    "local.momentum": 0.9,
    "local.weight_decay": 0.001,
    "local.clip": 1,
    "local.augment": "turns",
    "local.batches": "even",
    "local.state": "fresh",
    "local.schedule": "cosine",
    "local.warmup": 0.05,
    "local.logit_adjustment": 1,
    "sample.split": "train",
    "sample.count": 8,
    "sample.policy": "hybrid",
    "sample.keep": 0.5,
    "sample.side": "train",
    "sample.repeats": True,
    "sample.balance": "class",
    "compression.wire": "fp16",
    "evaluation.sample.count": 4,
    "evaluation.every": 1,
    "stop.target": 0.99,
    "stop.patience": 5,
}
# Keys that exclude some of those above.
COMPRESSED_JOB = {
    "from": "run",
    "local.freeze": 1,
    "local.keep_statistics": True,
    "local.steps": 2,
    "local.lr": 0.01,
    "sample.dirichlet": 10,
    "compression.wire": "dgc",
    "compression.ratio": 0.1,
    "compression.momentum": 0.5,
    "compression.warmup": 1,
    "compression.ternary": True,
}
# The training settings that jobs share with fit.
SETTINGS_JOB = {
    "local.label_smoothing": 0.1,
    "local.ema": 0.9,
    "local.mixup": 0.2,
    "local.cutmix": 0.2,
    "local.class_weights": "balanced",
    "local.layer_decay": 0.5,
    "local.precision": "auto",
    "local.schedule": "step",
    "local.step_every": 1,
    "local.step_factor": 0.5,
    "local.warmup": "5%",
    "local.augment": "rotate,shift",
    "local.steps": 2,
    "local.onward": True,
    "local.head_rate": 2,
}
SPARSE_JOB = {"compression.wire": "dgc", "compression.decay": 0.9, "compression.least": 2}
WHOLE_JOB = {"local.pad": True}
FOLDS = {
    "sample.fold": 0,
    "evaluation.sample.fold": 0,
    "evaluation.sample.side": "test",
}
FOLD_JOB = {
    "norm_limit": 50,
    "sample.weights": [{"a": 2, "b": 1}],
    "evaluation.sample.count": 4,
    "evaluation.sample.seed": 1,
    "evaluation.sample.policy": "hybrid",
    "evaluation.sample.keep": 0.5,
    "evaluation.sample.repeats": True,
    "evaluation.sample.balance": "none",
}
RULES = {
    "mean": "by_fragments",
    "fedavgm": "rate momentum average by_fragments",
    "fedadam": "rate beta1 beta2 tau by_fragments",
    "fedprox": "mu by_fragments",
    "diloco": "rate momentum by_fragments",
    "median": "",
    "trimmed_mean": "trimmed",
    "norm_clip": "norm by_fragments",
    "async": "rate",
    "fedbuff": "rate buffer by_count",
    "downpour": "rate adagrad warm_start",
    "aeasgd": "rho after",
    "eamsgd": "rho after",
    "adag": "",
    "dynsgd": "",
}
WHOLE_SETTINGS = {"by_fragments", "buffer", "by_count", "warm_start", "after"}
JOB_CHOICES = {
    "below_quorum": "extend close pause",
    "work": "equal speed",
    "local.optimizer": "sgd nesterov adam adamw adagrad muon",
    "local.batches": "even shuffled",
    "local.state": "worker mean fresh",
    "local.schedule": "cosine constant step linear",
    "local.precision": "full mixed auto",
    "sample.policy": "random static dynamic hybrid",
    "sample.balance": "class none",
    "compression.wire": "fp32 fp16 dgc",
}
CONFIG = {"host": "127.0.0.1", "threads": 8, "uploads": 2, "rate": 50, "cache": 16}
LONG_KEYS = {
    "token-file": "tokens.txt",
    "connections-per-address": 4,
    "min-free": 1,
    "trust-proxy": ["127.0.0.1"],
    "allow-host": ["aggregator.test"],
}


def fragagg(seen, state):
    return seen.server(f"fragagg --state {state} --port 0 --threads 16")


def stop_newest(aggregator):
    answer, status = aggregator.send("GET", "/v1/status")
    if answer.status == 200:
        aggregator.send("POST", f"/v1/jobs/{status['job']}/stop", {"reason": "next"})


def join(aggregator, name):
    return {
        "Authorization": "Bearer " + aggregator.ask("POST /v1/workers", {"name": name})["token"]
    }


def submit(seen, aggregator, mirror, keys, needed=()):
    """Submits a job file with those of `keys` that work, and leaves the job open."""

    def accepts(given):
        stop_newest(aggregator)
        write_toml("job.toml", given)
        return seen.run(f"fragtrain submit JOB=job.toml --aggregator {aggregator.url}") is not None

    dataset = mirror.send("GET", "/v1/dataset")[1]["id"]
    needed = dict(needed, mirrors=[mirror.url], dataset=dataset, model="mlp", input=4)
    assert seen.keys("job file", needed, keys, accepts, named={"rule.name", "rule.settings"})


def train(seen, aggregator):
    worker = join(aggregator, "worker")
    offer = aggregator.ask("POST /v1/tasks", {"wait_s": 20}, worker)
    task = f"/v1/tasks/{{task={offer['lease']['task']}}}"
    weights = aggregator.ask(
        f"GET /v1/weights/{{version={offer['lease']['weights']}}}", None, worker
    )
    Path("task.json").write_text(json.dumps(offer))
    Path("base.safetensors").write_bytes(weights)
    seen.run("fragtrain task TASK=task.json --weights base.safetensors -o result --threads 1")
    result = Path("result").read_bytes()
    aggregator.ask(f"POST {task}/heartbeat", None, worker)
    first = worker | {"Content-Range": f"bytes 0-99/{len(result)}"}
    aggregator.ask(f"PUT {task}/result", result[:100], first, status=202)
    aggregator.ask(f"GET {task}/result", None, worker)
    aggregator.ask(f"HEAD {task}/result", None, worker)
    aggregator.ask(f"PUT {task}/result", result, worker)
    return worker


def evaluate(aggregator):
    evaluator = join(aggregator, "evaluator")
    lease = aggregator.ask("POST /v1/evaluations", {"wait_s": 20}, evaluator)["lease"]
    claim = f"/v1/evaluations/{{version={lease['weights']}}}"
    aggregator.ask(f"POST {claim}/heartbeat", None, evaluator)
    aggregator.ask(f"DELETE {claim}", None, evaluator)
    aggregator.ask("POST /v1/evaluations", {"wait_s": 20}, evaluator)
    measured = {"round": lease["round"], "weights": lease["weights"], "fragments": 4}
    aggregator.ask(f"PUT {claim}", measured | {"accuracy": 0.5, "loss": 0.7}, evaluator)
    aggregator.ask("POST /v1/evaluations", {"wait_s": 0}, evaluator)


def watch(seen, aggregator, worker):
    task = aggregator.ask("POST /v1/tasks", {"wait_s": 20}, worker)["lease"]["task"]
    job = f"/v1/jobs/{{job={aggregator.ask('GET /v1/status')['job']}}}"
    for path in (
        "/",
        "/healthz",
        "/v1/jobs",
        job,
        f"{job}/rounds.csv",
        f"{job}/measurements.csv",
    ):
        aggregator.ask(f"GET {path}")
    aggregator.ask("GET /v1/jobs/{job=9999}", status=404)
    aggregator.ask("GET /metrics")
    seen.run(f"fragtrain status --aggregator {aggregator.url} --json")
    aggregator.ask(f"DELETE /v1/tasks/{{task={task}}}", None, worker)
    for verb in ("pause", "resume"):
        aggregator.ask(f"POST {job}/{verb}", {"reason": "test"})
    for verb in ("pause", "resume", "stop"):
        seen.run(f"fragtrain job {verb} --aggregator {aggregator.url}")
    aggregator.ask("POST /v1/tasks", {"wait_s": 0}, worker)


def jobs(seen):
    with fragagg(seen, "state") as aggregator:
        with seen.server("fragd DATASET=folds.frag --port 0") as mirror:
            submit(seen, aggregator, mirror, FOLD_JOB, needed=FOLDS)
            aggregator.ask("POST /v1/tasks", {"wait_s": 20}, join(aggregator, "folds"))
        with seen.server("fragd DATASET=whole.frag --port 0") as mirror:
            submit(seen, aggregator, mirror, WHOLE_JOB)
            aggregator.ask("POST /v1/tasks", {"wait_s": 20}, join(aggregator, "whole"))
        with seen.server("fragd DATASET=gels.frag --port 0") as mirror:
            submit(seen, aggregator, mirror, COMPRESSED_JOB)
            aggregator.ask("POST /v1/tasks", {"wait_s": 20}, join(aggregator, "compressed"))
            for name, keys in ("settings", SETTINGS_JOB), ("sparse", SPARSE_JOB):
                submit(seen, aggregator, mirror, keys)
                aggregator.ask("POST /v1/tasks", {"wait_s": 20}, join(aggregator, name))
            submit(seen, aggregator, mirror, JOB, needed=HOLDOUT)
            worker = train(seen, aggregator)
            evaluate(aggregator)
            watch(seen, aggregator, worker)
            attributes(seen, importlib.import_module("libfrag").Job(aggregator.url))
    seen.run("fragagg replay --state state")
    # This key is a sentence that earlier workers print, and no promise.
    seen.items -= {item for item in seen.items if "update this worker" in item}


def messages(seen):
    """Job files and JSON have the same rules and choices, and a request is quicker than a run."""
    needed = {"name": "gels", "model": "mlp", "dataset": "0" * 64}
    with fragagg(seen, "messages") as aggregator:

        def accepts(given):
            stop_newest(aggregator)
            return aggregator.ask("POST /v1/jobs", nested(given)) is not None

        for rule, settings in RULES.items():
            keys = {f"rule.{key}": 1 if key in WHOLE_SETTINGS else 0.25 for key in settings.split()}
            local = {
                "local.steps": 2,
                "local.optimizer": "nesterov",
                "local.momentum": 0.9,
            }
            given = needed | local | {"rule.name": rule}
            if accepts(given):
                seen.keys(
                    f"rule {rule}",
                    {"rule.name": rule},
                    keys,
                    lambda more, given=given: accepts(given | more),
                )
        for key, choices in JOB_CHOICES.items():
            for choice in choices.split():
                given = needed | {"sample.count": 8, key: choice}
                seen.keys("job", given, {}, accepts, named={key})
        keys = {key: value for key, value in JOB.items() if key != "rule.settings"}
        seen.keys("job", needed | HOLDOUT, keys, accepts)
        seen.keys("job", needed, {"mirrors": [aggregator.url]}, accepts)
        job = f"/v1/jobs/{{job={aggregator.send('GET', '/v1/status')[1]['job']}}}"
        aggregator.ask(f"PUT {job}/weights", Path("run/weights.safetensors").read_bytes())
        for name in ("busy", "idle"):
            aggregator.ask("POST /v1/tasks", {"wait_s": 0}, join(aggregator, name))
        # What curl -d sends, and a client that states no type.
        form = {"Content-Type": "application/x-www-form-urlencoded"}
        for name, headers in (("as a form", form), ("without a type", {})):
            worker = join(aggregator, "plain")
            aggregator.ask("POST /v1/tasks", b'{"wait_s": 0}', worker | headers, name=name)
            aggregator.ask("POST /v1/workers", b'{"name": "plain"}', headers, name=name)
            stop_newest(aggregator)
            if answer := aggregator.ask("POST /v1/jobs", json.dumps(needed), headers, name=name):
                job = f"/v1/jobs/{{job={answer['job']}}}"
                aggregator.ask(f"POST {job}/stop", b'{"reason": "test"}', headers, name=name)
        job = aggregator.ask("POST /v1/jobs", needed)["job"]
        aggregator.ask(f"POST /v1/jobs/{{job={job}}}/stop", {"reason": "test"})


def settings(seen):
    needed = {"state": "configured", "port": 0}
    seen.config_keys("fragagg", needed, CONFIG | LONG_KEYS)
    seen.config_keys("fragagg", needed, with_underscores(LONG_KEYS))
    seen.config_keys("fragagg", needed, {"token": "0123456789abcdef0123456789abcdef"})
    for role in ("worker", "evaluate", "submit", "read", "site"):
        if seen.run(f"fragagg token add NAME={role} --state tokens --role {role}"):
            seen.add(f"choice fragagg token add --role {role}")
    seen.form(
        "roles with commas",
        "fragagg token add NAME=a --state tokens --role worker,read",
    )
    seen.run("fragagg token add NAME=a --state tokens --renew")
    seen.run("fragagg token revoke NAME=worker --state tokens")
    seen.run("fragagg token list --state tokens --json")


def one_machine(seen):
    with seen.server("fragd DATASET=gels.frag --port 0") as mirror:
        job = {"mirrors": [mirror.url], "model": "mlp", "input": 4, "sample.count": 8}
        write_toml("up.toml", job)
        seen.run("fragtrain up JOB=up.toml -o up.safetensors")
        job |= {
            "nodes": 2,
            "rounds": 2,
            "evaluation.sample": {"split": "val", "count": 4},
        }
        write_toml("simulated.toml", job | {"stop.target": 0.01})
        line = "fragtrain simulate JOB=simulated.toml --workers 2 --rate 100 --threads 1 --json"
        seen.form("quorums with commas", f"{line} --quorum 0.5,1")
        seen.form("quorums with spaces", f"{line} --quorum 0.5 1 --times-only")
        seen.form("progress in a folder", f"{line} --keep simulated")


def boinc(seen):
    project = Path("project").resolve()
    make_project(project)
    if seen.run("fragboinc prepare --project project") is None:
        return
    with fragagg(seen, "bridged") as aggregator:
        job = {"name": "gels", "model": "mlp", "dataset": "0" * 64}
        aggregator.send("POST", "/v1/jobs", job)
        aggregator.send("PUT", "/v1/jobs/1/weights", Path("run/weights.safetensors").read_bytes())
        words = ["run", "--project", project, "--aggregator", aggregator.url]
        words += [
            "--mirror",
            aggregator.url,
        ]  # only hosts would use it, and there are none
        command = [os.path.join(BIN, "fragboinc"), *words]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL) as bridge:
            try:
                for _ in range(600):
                    units = seen.run("fragboinc status --project project --json") or "open"
                    if "open" in units or bridge.poll() is not None:
                        break
                    time.sleep(0.1)
            finally:
                bridge.terminate()
    # Whether a unit was seen while it was being made is a matter of timing.
    seen.items.discard('json fragboinc status: .units[].state = "being made"')
    upload = json.loads(units)["units"][0]["unit"] + "_0_r1_0"
    Path(upload).write_bytes(b"no result")
    seen.run(f"fragboinc check --project project FILE={upload}", statuses=(3,))
    seen.run(f"fragboinc collect --project project ID=1 FILE={upload}")


STEPS = [jobs, messages, settings, one_machine, boinc]
