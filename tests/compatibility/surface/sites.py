# SPDX-License-Identifier: Apache-2.0
"""Uses the commands, job keys and routes of sites, on the images that classifiers.py unpacks."""

import json
import struct
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

from observer import Client, execute, write_toml
from site_jobs import centre, start_site

SITES = ["north", "south", "east"]
NEEDED = {"sites": SITES, "classes": ["coarse", "fine"], "recipe.tile": 16}
COMMON = {
    "name": "gels",
    "secure": True,
    "quorum": 3,
    "wait_s": 100,
    "deadline_s": 200,
    "alone": True,
    "from": "stored/encoder",
    "pooling": "class",
    "recipe.angles": "0,90",
}
EXCHANGE = {"views": "both", "tiles": 4, "folds": 2, "penalty": 0.5}
OF_0_5_0 = {"input": 32}
ROUNDS = {
    "model": "vit",
    "input": 32,
    "local.steps": 2,
    "rule.name": "mean",
    "sample.count": 32,
    "sample.seed": 1,
    "sample.repeats": True,
    "compression.wire": "fp32",
}


def job_keys(seen):
    def accepts(given):
        """The lead reads its job first, so it misses the invitation only if the job is valid."""
        write_toml("study.toml", given)
        done = execute(["fragtrain", "lead", "study.toml", "absent.json", "-o", "unused"])
        return "absent.json" in done.stderr

    seen.keys("sites exchange", NEEDED, COMMON | EXCHANGE | OF_0_5_0, accepts, named={"views"})
    seen.keys("sites rounds", NEEDED | {"rounds": 2}, COMMON | ROUNDS, accepts, named={"rule.name"})
    for views in "auto", "whole", "tiles":
        if accepts(NEEDED | {"views": views}):
            seen.add(f'key sites exchange: views = "{views}"')
    for depths in "usual", "none", [1]:
        if accepts(NEEDED | {"depths": depths}):
            seen.add(f"key sites exchange: depths = {json.dumps(depths)}")
    for rule in "fedavgm", "fedadam", "fedprox", "diloco":
        if accepts(NEEDED | {"rounds": 2, "rule.name": rule}):
            seen.add(f'key sites rounds: rule.name = "{rule}"')


def token_in(invitation):
    return {"Authorization": "Bearer " + json.loads(Path(invitation).read_text())["token"]}


def exchange(seen, client):
    write_toml("study.toml", NEEDED | COMMON | EXCHANGE)
    site = "fragtrain site INVITATION=centre/invitations/north.json IMAGES=stored/images/north"
    site += " --floor 2 --threads 1 --json"
    with ThreadPoolExecutor() as pool, ExitStack() as stack:
        line = "fragtrain lead JOB=study.toml INVITATION=centre/lead.json -o joint --json"
        lead = pool.submit(seen.run, line)
        seen.run(f"{site} --dry-run --withhold fine", name="--dry-run")
        client.ask("GET /v1/sites/turn", None, token_in("centre/invitations/north.json"))
        for name in SITES[1:]:
            start_site(stack, "centre", name, f"stored/images/{name}", "--floor", 2)
        seen.run(f"{site} --only-secure --again")
        lead.result()
    seen.file("fragtrain lead sites.json", "joint/sites.json")
    seen.run("fragtrain status --invitation centre/lead.json --json", name="--invitation")
    client.ask("GET /v1/sites", None, token_in("centre/lead.json"))


def plain_sum(client):
    """The test itself is the lead and the sites."""
    lead = token_in("centre/lead.json")
    north, south, east = (token_in(f"centre/invitations/{name}.json") for name in SITES)
    stored = min(Path("stored/exchange/centre/sites/files").iterdir())
    file, job = f"/v1/sites/files/{{digest={stored.name}}}", f"/v1/sites/jobs/{{job={'1' * 32}}}"
    terms = {"sites": SITES, "secure": False, "quorum": 1, "wait_s": 0, "deadline_s": 200}
    client.ask(
        "POST /v1/sites/jobs?replace=1",
        {"id": "1" * 32, "name": "plain", "terms": terms, "task": {}},
        lead,
    )
    client.ask(f"PUT {file}", stored.read_bytes(), lead)
    question = {"title": "count", "task": {}, "files": [stored.name], "length": 1}
    number = client.ask(f"POST {job}/sums", question, lead)["sum"]
    asked = f"/v1/sites/sums/{{sum={number}}}"
    client.ask("GET /v1/sites/turn?seen=0", None, north)
    client.ask("POST /v1/sites/pulse", {}, north)
    client.ask(f"GET {file}", None, north)
    client.ask(f"GET {file}", None, north | {"Range": "bytes=1-2"}, status=206)
    for stage in "keys", "shares", "reveal":
        client.ask(f"POST {asked}/{stage}", {}, north, status=409)
    client.ask(f"POST {asked}/decline", {"reason": "test"}, south)
    client.ask(f"PUT {asked}/part", struct.pack("<2q", 7, 1) + b"{}", north)
    while client.send("GET", f"/v1/sites/sums/{number}", None, lead)[1]["stage"] in (
        "parts",
        "adding",
    ):
        time.sleep(0.05)
    client.ask(f"POST {asked}/late", {}, east)
    for route in f"{asked}?seen=0", f"{asked}/total", "/v1/sites":
        client.ask(f"GET {route}", None, lead)
    client.ask("GET /metrics", None, lead)
    client.ask(f"POST {job}/end", {"file": stored.name, "text": "done"}, lead)
    client.ask("GET /v1/sites/turn", None, north)


def jobs(seen):
    with centre("centre", SITES) as (_, url):
        seen.add("call fragagg centre SITES SITES SITES")
        seen.file("fragagg centre invitation", "centre/invitations/north.json")
        client = Client(seen, "fragagg centre", url)
        exchange(seen, client)
        plain_sum(client)
    # On a busy machine, a site that waits may be heard too late and count as gone.
    seen.items -= {item for item in seen.items if item.endswith('.sites[].state = "waiting"')}


STEPS = [job_keys, jobs]
