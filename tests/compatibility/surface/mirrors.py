# SPDX-License-Identifier: Apache-2.0
"""Uses the routes and settings of fragd and of the workbench, and the commands that fetch."""

import json
import time
from pathlib import Path
from urllib.parse import quote

SAMPLE = "split=train&count=4&seed=1&round=1&part=0&parts=1&repeats=1&skip=1&limit=2"
ROUTES = f"""
    / /healthz /readyz /v1/load /v1/datasets /v1/dataset /v1/dataset?newest=gels
    /v1/sample?{SAMPLE}&format=png&policy=hybrid&keep=0.5&balance=none
    /v1/sample/ids?{SAMPLE}&holdout=0.5&holdout_round=0&side=test
    /v1/sample/digests?{SAMPLE}
    /v1/sources?offset=0&limit=2&split=train&class=a
    /v1/sources/{{id=0}}
    /v1/sources/{{id=0}}/tiles?angle=0&offset=0&limit=2
    /v1/sources/{{id=0}}/picture.jpg?width=32
    /v1/fragments/{{id=0}} /v1/fragments/{{id=0}}.png /v1/fragments/{{id=0}}.jpg
    /v1/fragments/{{id=0}}.raw
    /files/ /files/{{path=dataset.json}}
""".split()
CONFIG = {
    "host": "127.0.0.1",
    "cache": 16,
    "renders": 1,
    "queue": 4,
    "connections": 8,
    "drain": 1,
    "tokens": "tokens.txt",
}
# Keys of several words may have hyphens or underscores.
LONG_KEYS = {
    "connections-per-address": 8,
    "access-log": "access.log",
    "trust-proxy": ["127.0.0.1"],
    "allow-host": ["mirror.test"],
}


def with_underscores(keys):
    return {key.replace("-", "_"): value for key, value in keys.items()}


def wait_until_ready(mirror):
    """A mirror listens while it still decodes its sources, and /readyz says 503 until then."""
    until = time.monotonic() + 120
    while mirror.send("GET", "/readyz")[0].status == 503 and time.monotonic() < until:
        time.sleep(0.05)


def routes(seen):
    with seen.server("fragd DATASET=gels.frag --port 0") as mirror:
        wait_until_ready(mirror)
        for route in ROUTES:
            mirror.ask(f"GET {route}")
        mirror.ask("HEAD /v1/fragments/{id=0}.raw")
        for route in ("/v1/sample?count=4", "/files/{path=dataset.json}"):
            mirror.ask(f"GET {route}", headers={"Range": "bytes=1-2"}, status=206)
        mirror.ask("GET /v1/sources/{id=999}", status=404)
        mirror.ask("GET /v1/sample?count=x", status=400)
        seen.choices(
            f"frag fetch MIRROR={mirror.url} --count 4 -o fetched.tar --cache cache --json",
            {
                "--by": "fragments sources auto",
                "--confirm": "none some all",
                "--format": "raw png jpg",
            },
        )
        seen.run(f"frag mirror MIRROR={mirror.url} FOLDER=copy.frag")
        mirror.ask("GET /metrics")
    with seen.server("fragd DATASET=gels.frag DATASET=folds.frag --port 0") as mirror:
        folds = json.loads(seen.run("frag info DATASET=folds.frag --json"))["id"]
        mirror.ask(f"GET /v1/dataset?dataset={folds}")
        mirror.ask(f"GET /v1/sample/ids?dataset={folds}&fold=0&count=2")


def settings(seen):
    Path("tokens.txt").write_text("0123456789abcdef0123456789abcdef\n")
    needed = {"datasets": ["gels.frag"], "port": 0}
    seen.config_keys("fragd", needed, CONFIG | LONG_KEYS)
    seen.config_keys("fragd", needed, with_underscores(LONG_KEYS))


def workbench(seen):
    line = "frag workbench FOLDER=. --port 0 --no-browser"
    with seen.server(line, said=r"(http://\S+)") as page:
        token = {"Authorization": "Bearer " + page.url.partition("#")[2].rpartition("=")[2]}
        image = f"image=images/a/0.pgm&recipe={quote('tile = 32')}"
        page.ask("GET /")
        folder = page.ask("GET /v1/folder?path=.", headers=token)
        page.ask(f"GET /v1/tiles?{image}&angle=0", headers=token)
        page.ask(f"GET /v1/picture.jpg?{image}&edge=32", headers=token)
        number = page.ask("POST /v1/runs", {"do": "check", "name": "gels"}, token)["run"]
        page.ask(f"GET /v1/runs/{{number={number}}}", headers=token)
        page.ask(f"POST /v1/runs/{{number={number}}}/stop", {}, token)
        key = folder["results"].split("/")[2]
        page.ask(f"GET /results/{{key={key}}}/{{path=gels.html}}")


STEPS = [routes, settings, workbench]
