# SPDX-License-Identifier: Apache-2.0
"""Uses a grid that stays up: invitations, the queue, owners' copies and jobs that compute."""

import json
from pathlib import Path

from masks import UNET
from observer import nested, write_toml
from ports import free_port
from served_laboratory import openssl
from services import Service, until
from sites import token_in
from training import SMALL

ANNA = "--invitation grid/invitations/anna.json"
DESKS = "--invitation grid/invitations/desks.json"
COPY = "1" * 64
ABLE = {"wait_s": 20, "can": ["hosted", "features"], "system": "Linux", "device": "cpu"}
JOB = {"name": "gels", "model": "mlp", "dataset": COPY, "hosted": True}
# What a pip worker of 0.5.0 can do.
OPERATORS = """
    _upsample_bicubic2d_aa adapted_linear adaptive_avg_pool2d add.Scalar add.Tensor attention
    avg_pool2d batch_norm cat clamp_min constant_pad_nd conv2d div.Tensor dropout flatten.using_ints
    gelu hardsigmoid hardswish layer_norm learning_batch_norm linear map_maxima max_pool2d mean.dim
    mul.Scalar mul.Tensor ones_like permute pow.Tensor_Scalar relu relu6 reshape reshape_as
    row_dropout silu slice.Tensor sqrt sub.Tensor transpose.int unflatten.int unsqueeze
    upsample_bicubic2d
""".split()
SETTINGS = """
    adapters augment batch batches class_weights clip epochs freeze head_rate keep_statistics
    label_smoothing layer_decay learning_rate logit_adjustment momentum onward optimizer=adamw
    optimizer=sgd pad precision=auto schedule state=worker step_every step_factor steps warmup
    weight_decay
""".split()
CALLS = ["calls", "format=1", "wire=fp32", *(f"operator={name}" for name in OPERATORS)]
CALLS += [f"local.{key}" for key in SETTINGS]
CALLS_OF_0_6_0 = [*CALLS, "predict", "masks.cutmix", "local.shrink", "operator=doubled"]
CALLS_OF_0_6_0 += ["operator=pixel_shuffle", "operator=upsample_bilinear2d"]
ADAPTERS = {"from": "kit/encoder", "local.adapters": 2}
SHRUNK_UNET = UNET | {"local.shrink": 2, "local.cutmix": 0.5}
COMPUTE = {
    "continued": True,
    "compute.kind": "features",
    "compute.common": {},
    "compute.parts": [[[0, 1]]],
    "compute.result_bytes": 100_000,
}


def settings(seen):
    for key in "tls-port", "tls_port":
        port = free_port()
        keys = {"address": f"127.0.0.1:{port}", key: port, "quota": "1GiB"}
        seen.config_keys("fragagg", {"state": key, "port": 0}, keys)
    openssl("req -x509 -newkey ed25519 -nodes -subj /CN=root -keyout root.key -out root.pem")
    for key in "mirror-port", "mirror_port":
        needed = {"state": key, "port": 0, "address": "localhost", key: 0}
        seen.config_keys("fragagg --behind-proxy", needed, {"authority": "root.pem"})


def invite(seen):
    line = "fragagg invite NAME={} --state grid"
    for role in "worker", "evaluate", "submit", "read", "operate":
        if seen.run(f"{line.format(role)} --role {role}"):
            seen.add(f"choice fragagg invite --role {role}")
    if seen.run("fragagg token add NAME=operator --state grid --role operate"):
        seen.add("choice fragagg token add --role operate")
    seen.form("roles with commas", f"{line.format('desks')} --role worker,evaluate")
    seen.run(f"{line.format('anna')} --role submit")
    Path("mirrors.txt").write_text(f"https://mirror.invalid {'0123456789abcdef' * 2}\n")
    seen.run(f"{line.format('desks')} --renew --mirror-tokens mirrors.txt")
    seen.file("fragagg invite invitation", "grid/invitations/desks.json")


def send_copy(grid, anna):
    file = f"/v1/data/{{id={COPY}}}/{{file=sources.jsonl}}"
    grid.ask(f"PUT {file}", b"ro", anna | {"Content-Range": "bytes 0-1/4"}, status=202)
    grid.ask(f"PUT {file}", b"rows", anna)
    grid.ask(f"PUT /v1/data/{{id={COPY}}}/{{file=dataset.json}}", b"{}", anna)
    grid.ask(f"GET {file}", None, anna)
    grid.ask(f"GET {file}", None, anna | {"Range": "bytes=1-2"}, status=206)
    grid.ask("GET /v1/owner", None, anna)


def whole_grid(seen, grid, anna, desks):
    for name, failed in ("resting", False), ("failing", True):
        absence = {"name": name, "reason": "test", "failed": failed, "system": "Linux"}
        grid.ask("POST /v1/absences", absence | {"device": "cpu"}, desks)
    wheel = Path(grid.ask("GET /v1/grid", None, anna)["wheel"].partition("#")[0]).name
    grid.ask(f"GET /worker/{{wheel={wheel}}}")
    seen.run(f"fragtrain status {ANNA} --grid --json", name="--grid")


def by_requests(seen, grid):
    """The test itself is the owner and the worker. A job computes, and another waits for it."""
    anna, desks = (token_in(f"grid/invitations/{name}.json") for name in ("anna", "desks"))
    weights = Path("run/weights.safetensors").read_bytes()
    send_copy(grid, anna)
    computing = JOB | nested(COMPUTE) | {"nodes": 1, "rounds": 1, "quorum": 1}
    for job in computing, JOB:
        route = f"POST /v1/jobs?queue=1&owner=anna&bytes={len(weights)}"
        number = grid.ask(route, job, anna)["job"]
        grid.ask(f"PUT /v1/jobs/{{job={number}}}/weights", weights, anna)
    for key in "hosted", *COMPUTE:
        seen.add(f"key job: {key}")
    for route in "/v1/jobs", "/v1/jobs/{job=2}", "/metrics":
        grid.ask(f"GET {route}", None, anna)
    seen.run(f"fragtrain job list {ANNA} --json")
    seen.run(f"fragtrain status {ANNA} --job 2 --json", name="of a queued job")
    worker = {
        "Authorization": "Bearer " + grid.ask("POST /v1/workers", {"name": "a"}, desks)["token"]
    }
    task = grid.ask("POST /v1/tasks", ABLE, worker)["lease"]["task"]
    grid.ask(f"PUT /v1/tasks/{{task={task}}}/result", result_of(task), worker)
    task = grid.ask("POST /v1/tasks", ABLE, worker)["lease"]["task"]
    identity = grid.ask("GET /v1/jobs/{job=1}", None, anna)["identity"]
    for route in "", "/results", "/results/{part=0}":
        grid.ask(f"GET /v1/jobs/{{job=1}}{route}?identity={identity}", None, anna)
    grid.ask(f"GET /v1/weights/{{version=0}}?identity={identity}", None, anna)
    grid.ask(f"POST /v1/tasks/{{task={task}}}/heartbeat", {"trouble": "test"}, worker)
    whole_grid(seen, grid, anna, desks)
    grid.ask(f"POST /v1/tasks/{{task={task}}}/withdrawn", {"reason": "test"}, worker)
    grid.ask(f"DELETE /v1/data/{{id={COPY}}}", None, anna)
    grid.ask("DELETE /v1/jobs/{job=2}", None, anna)


def result_of(task):
    about = {"kinds": {}, "card": {}, "report": {"task": task}}
    features = {"dtype": "F32", "shape": [1], "data_offsets": [0, 4]}
    header = json.dumps({"__metadata__": {"frag": json.dumps(about)}, "features": features})
    return len(header).to_bytes(8, "little") + header.encode() + bytes(4)


def control(seen):
    with seen.server("fragd DATASET=gels.frag --port 0") as mirror:
        write_toml("queued.toml", {"mirrors": [mirror.url], "model": "mlp", "input": 4})
        seen.run(f"fragtrain submit JOB=queued.toml {ANNA} --queue")
    for verb in "pause", "resume", "stop", "remove":
        seen.run(f"fragtrain job {verb} {ANNA} --job 3")
    line = f"fragtrain worker {DESKS} --once --wait 0 --threads 1"
    seen.choices(line, {"--priority": "normal idle"})


def without_fragtrain(seen, grid, dataset, job, abilities):
    """As a pip worker, which gets the network as calls, and its batches from a mirror."""
    anna, desks = (token_in(f"grid/invitations/{name}.json") for name in ("anna", "desks"))
    with seen.server(f"fragd DATASET={dataset} --port 0") as mirror:
        usual = {"mirrors": [mirror.url], "sample.count": 8, "local.batch": 4}
        write_toml("calls.toml", usual | job)
        assert seen.run(f"fragtrain submit JOB=calls.toml {ANNA}") is not None
        for key in job:
            seen.add(f"key job file: {key}")
        joined = grid.ask("POST /v1/workers", {"name": "pip"}, desks)
        worker = {"Authorization": f"Bearer {joined['token']}"}
        lease = grid.send("POST", "/v1/tasks", ABLE | {"can": abilities}, worker)[1]["lease"]
        calls = lease.pop("calls")
        for key, value in calls.items():
            # The keys of these two are an input size and the names of tensors.
            seen.json("calls", {key: {} if key in ("lists", "rates") else value})
        kind = "adapters" if "local.adapters" in job else "masks"
        seen.json(f"fragagg POST /v1/tasks with {kind}", lease["local"], ".lease.local")
        asked = {"lease": lease, "input": calls["input"], "withdrawn": []}
        route = f"POST /v1/batches?dataset={lease['dataset']}&skip=0"
        first, batch, _ = mirror.ask(route, asked).split(b"\n", 2)
        seen.json("fragd POST /v1/batches first line", json.loads(first))
        seen.json("fragd POST /v1/batches line of a batch", json.loads(batch))
    grid.ask(f"DELETE /v1/tasks/{{task={lease['task']}}}?failure=test&cause=machine", None, worker)
    job = f"/v1/jobs/{{job={lease['job']}}}"
    grid.ask(f"POST {job}/bar", {"worker": "pip", "reason": "test"}, anna)
    grid.ask(f"POST {job}/stop", {"reason": "test"}, anna)


def commands(seen):
    line = f"fragtrain worker {DESKS} --stay --threads 1 --on-battery --priority normal"
    line += " --hours 18:00-07:30,mon,tue,wed,thu,fri,sat,sun --memory 64GiB"
    encoder = f"--from kit/encoder --precision full --threads 1 {ANNA}"
    write_toml("far.toml", SMALL | {"dataset": ["gels.frag"], "grid.seed": [1]})
    with Service("worker", line) as worker:
        worker.says("waiting for a task")  # the commands would wait for it without a limit
        seen.add("form fragtrain worker: hours, days and memory")
        for command in (
            f"embed DATASET=kit/gels.frag {encoder} --features far",
            f"predict WEIGHTS=run IMAGES=gels.frag --threads 1 {ANNA}",
            f"sweep FILE=far.toml -o far-sweep {ANNA}",
            f"auto IMAGES=kit/images/new {encoder} --independent --depths none -o far-model",
        ):
            seen.form("on a grid", f"fragtrain {command}")
        line = f"fragtrain predict WEIGHTS=unet IMAGES=kit/images/new-steel --threads 1 {ANNA}"
        seen.form("images on a grid", line)


def stranded(grid):
    """A job that never gets its first weights."""
    job = {"name": "gels", "model": "mlp", "dataset": COPY, "deadline_s": 1}
    grid.ask("POST /v1/jobs", job, token_in("grid/invitations/anna.json"))
    until(lambda: "job" in grid.send("GET", "/healthz")[1]["warnings"], "a warning")
    grid.ask("GET /healthz", name="degraded")


def jobs(seen):
    line = f"fragagg --state grid --port 0 --address 127.0.0.1:{free_port()} --quota 1GiB"
    with seen.server(line) as grid:
        invite(seen)
        by_requests(seen, grid)
        control(seen)
        without_fragtrain(seen, grid, "kit/gels.frag", ADAPTERS, CALLS)
        without_fragtrain(seen, grid, "masks.frag", SHRUNK_UNET, CALLS_OF_0_6_0)
        commands(seen)
        stranded(grid)


STEPS = [settings, jobs]
