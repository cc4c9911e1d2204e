# SPDX-License-Identifier: Apache-2.0
"""The commands that need an aggregator, a centre or a laboratory."""

import json
import os
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from unittest import mock

from boinc_project import make_project
from observer import bearer, run, serving, token_in, write_toml
from ports import free_port
from services import until
from site_jobs import centre, start_site

from programs import BIN, real_starts

WEIGHTS = Path("run/weights.safetensors")
SMALL = {"model": "mlp", "input": 4, "sample.count": 8}
JOB = {
    "name": "gels",
    "nodes": 1,
    "rounds": 3,
    "lease_s": 600,
    "evaluation.sample": {"split": "val", "count": 4},
    "evaluation.every": 1,
    "stop.target": 0.99,
    "stop.patience": 5,
}
SITES = ["north", "south", "east"]
EXCHANGE = {
    "sites": SITES,
    "classes": ["coarse", "fine"],
    "name": "gels",
    "secure": True,
    "quorum": 3,
    "wait_s": 100,
    "deadline_s": 200,
    "alone": True,
    "from": "0.3.0/encoder",
    "pooling": "class",
    "recipe.tile": 16,
    "recipe.angles": "0,90",
    "views": "both",
    "tiles": 4,
    "folds": 2,
    "penalty": 0.5,
}


def join(aggregator, name):
    return bearer(aggregator.ask("POST /v1/workers", {"name": name})["token"])


def train(aggregator):
    """The step itself is the worker and the evaluator, so that the status is fixed."""
    worker, evaluator = join(aggregator, "worker"), join(aggregator, "evaluator")
    lease = aggregator.ask("POST /v1/tasks", {"wait_s": 20}, worker)["lease"]
    Path("task.json").write_text(json.dumps(lease))
    Path("base").write_bytes(aggregator.ask(f"GET /v1/weights/{lease['weights']}", None, worker))
    run("fragtrain task task.json --weights base -o result --threads 1")
    aggregator.ask(f"PUT /v1/tasks/{lease['task']}/result", Path("result").read_bytes(), worker)
    lease = aggregator.ask("POST /v1/evaluations", {"wait_s": 20}, evaluator)["lease"]
    measured = {"round": lease["round"], "weights": lease["weights"], "fragments": 4}
    measured |= {"accuracy": 0.5, "loss": 0.7}
    aggregator.ask(f"PUT /v1/evaluations/{lease['weights']}", measured, evaluator)
    aggregator.ask("POST /v1/tasks", {"wait_s": 20}, worker)


def jobs(seen):
    with serving("fragd gels.frag --port 0") as mirror:
        job = SMALL | {"mirrors": [mirror.url]}
        write_toml("job.toml", job | JOB)
        with serving("fragagg --state state --port 0") as aggregator:
            run(f"fragtrain submit job.toml --aggregator {aggregator.url}")
            train(aggregator)
            seen.json("fragtrain status", f"--aggregator {aggregator.url}")
        job |= {"nodes": 2, "rounds": 2, "evaluation.sample": JOB["evaluation.sample"]}
        write_toml("simulated.toml", job | {"stop.target": 0.01})
        line = "simulated.toml --workers 2 --rate 100 --threads 1"
        seen.json("fragtrain simulate", f"{line} --quorum 0.5,1")
        seen.json("fragtrain simulate", f"{line} --quorum 0.5,1 --times-only")
        seen.json("fragtrain simulate", f"{line} --keep simulated")


def tokens(seen):
    run("fragagg token add worker --state tokens --role worker,read")
    run("fragagg token add owner --state tokens --role submit")
    seen.json("fragagg token list", "--state tokens")


def queue(seen):
    """A job computes, and another waits for it."""
    job = {"name": "gels", "model": "mlp", "dataset": "1" * 64, "hosted": True}
    compute = {"kind": "features", "common": {}, "parts": [[[0, 1]]], "result_bytes": 100_000}
    computing = job | {"continued": True, "compute": compute, "nodes": 1, "rounds": 1, "quorum": 1}
    line = f"fragagg --state grid --port 0 --address 127.0.0.1:{free_port()} --quota 1GiB"
    with serving(line) as grid:
        invitation = run("fragagg invite anna --state grid --role submit").strip()
        anna, weights = token_in(invitation), WEIGHTS.read_bytes()
        for name, content in {"sources.jsonl": b"rows", "dataset.json": b"{}"}.items():
            grid.ask(f"PUT /v1/data/{job['dataset']}/{name}", content, anna)
        for one in computing, job:
            number = grid.ask(f"POST /v1/jobs?queue=1&bytes={len(weights)}", one, anna)["job"]
            grid.ask(f"PUT /v1/jobs/{number}/weights", weights, anna)
        seen.json("fragtrain job list", f"--invitation {invitation}")
        seen.json("fragtrain status", f"--invitation {invitation} --job 2")


def boinc(seen):
    project = Path("project").resolve()
    make_project(project)
    run("fragboinc prepare --project project")
    with serving("fragagg --state bridged --port 0") as aggregator:
        aggregator.ask("POST /v1/jobs", {"name": "gels", "model": "mlp", "dataset": "0" * 64})
        aggregator.ask("PUT /v1/jobs/1/weights", WEIGHTS.read_bytes())
        # Only hosts would use the mirror, and there are none.
        places = "--aggregator", aggregator.url, "--mirror", aggregator.url
        command = [os.path.join(BIN, "fragboinc"), "run", "--project", project, *places]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL) as bridge:

            def has_open_unit():
                assert bridge.poll() is None
                units = seen.json("fragboinc status", "--project project")["units"]
                return any(one["state"] == "open" for one in units)

            try:
                until(has_open_unit, "a unit")
            finally:
                bridge.terminate()


def sites(seen):
    write_toml("study.toml", EXCHANGE)
    site = "centre/invitations/north.json 0.3.0/images/north --floor 2 --threads 1"
    with ThreadPoolExecutor() as pool, centre("centre", SITES), ExitStack() as stack:
        lead = pool.submit(seen.json, "fragtrain lead", "study.toml centre/lead.json -o joint")
        seen.json("fragtrain site", f"{site} --dry-run --withhold fine")
        for name in SITES[1:]:
            start_site(stack, "centre", name, f"0.3.0/images/{name}", "--floor", 2)
        seen.json("fragtrain site", f"{site} --only-secure --again")
        lead.result()
        seen.json("fragtrain status --invitation", "centre/lead.json")


def wait_in_queue(seen, page, anna, project):
    """A task stays in the queue until it is stopped, since it may take a thousand minutes."""
    page.ask(f"POST {project}/v1/offers", {"folder": "new"}, anna)
    page.ask(f"POST {project}/v1/settings", {"from_scratch": True, "minutes": 1000}, anna)
    page.ask(f"POST {project}/v1/task", {"do": "train", "title": "Gels"}, anna)
    until(lambda: page.ask("GET /v1/laboratory", None, anna)["queue"], "the queue")
    seen.json("frag laboratory tasks", "--state lab")
    run("frag laboratory stop gels --state lab")
    route = f"GET {project}/v1/task"
    until(lambda: page.ask(route, None, anna)["task"]["state"] != "running", "its end")


def operate(seen, page, anna, project):
    """The log gets each kind of entry."""
    for key, value in {"name": "steel", "add": "ben", "remove": "ben", "grid": False}.items():
        page.ask(f"POST {project}/v1/sharing", {key: value}, anna)
    for name in "first", "second", "P1", "P10":
        page.ask(f"PUT {project}/v1/images?name=fine/{name}.png", name.encode(), anna)
    for route, name in ("removal", "first"), ("withdrawal", "second"):
        page.ask(f"POST {project}/v1/{route}", {"files": [f"fine/{name}.png"]}, anna)
    seen.json("frag laboratory list", "--state lab")
    for words in "revoke ben", "quota steel 2GiB", "hand-over steel anna":
        run(f"frag laboratory {words} --state lab")
    seen.json("frag laboratory backup", "lab-backup --state lab")
    seen.json("frag laboratory withdraw", "P1 --state lab --dry-run")
    seen.json("frag laboratory withdraw", "P1 --state lab")
    seen.json("frag laboratory check", "--state lab-backup")
    seen.json("frag laboratory log", "--state lab")


def laboratory(seen):
    line = "frag laboratory --state lab --address 127.0.0.1:8443 --behind-proxy --port 0"
    line += " --offer 0.5.0/images/new --encoder 0.5.0/encoder --quota 1GiB --device cpu"
    confined = mock.patch.dict(os.environ, real_starts(), clear=True)
    with confined, serving(line, said=r"(http://127[\d.]+:\d+)") as page:
        links = [run(f"frag laboratory invite {name} --state lab") for name in ("anna", "ben")]
        anna = bearer(links[0].strip().partition("#")[2])
        project = "/projects/" + page.ask("POST /v1/projects", {"name": "gels"}, anna)["project"]
        wait_in_queue(seen, page, anna, project)
        operate(seen, page, anna, project)


STEPS = [jobs, tokens, queue, boinc, sites, laboratory]
