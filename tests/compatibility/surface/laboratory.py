# SPDX-License-Identifier: Apache-2.0
"""Uses the laboratory, and what 0.5.0 has added to the workbench, on the files of that release."""

import os
import shutil
import time
from pathlib import Path
from unittest import mock
from urllib.parse import urlencode

from mirrors import with_underscores
from served_laboratory import digest_of
from services import until

from programs import real_starts

LINE = "frag laboratory --state lab --address 127.0.0.1:8443 --behind-proxy --port 0"
SAID = r"(http://127[\d.]+:\d+)"


def bearer(link):
    return {"Authorization": "Bearer " + link.strip().partition("#")[2]}


def finish(page, token, name, task):
    page.ask("POST /v1/task", task, token, name=name)
    while page.send("GET", "/v1/task", None, token)[1]["task"]["state"] == "running":
        time.sleep(0.05)
    ended = page.ask("GET /v1/task", None, token)["task"]
    assert ended["state"] == "done", ended
    return ended["number"]


def put_in_chunks(page, token, route, name, content):
    whole = {"name": name, "size": len(content), "digest": digest_of(content)}
    for offset, end in (0, 10), (10, None):
        query = urlencode(whole | {"offset": offset})
        page.ask(f"PUT {route}?{query}", content[offset:end], token, name="in chunks")


def share(page, anna, project):
    page.ask(f"GET {project}/")
    page.ask(f"GET {project}/v1/sharing", None, anna)
    for key, value in {"name": "steel", "add": "ben", "remove": "ben", "grid": False}.items():
        page.ask(f"POST {project}/v1/sharing", {key: value}, anna, name=key)
    page.ask(f"GET {project}/v1/offers", None, anna)
    page.ask(f"POST {project}/v1/offers", {"folder": "new"}, anna)


def wait_in_queue(seen, page, anna, project):
    """A task stays in the queue until it is stopped, since it may take a thousand minutes."""
    page.ask(f"POST {project}/v1/settings", {"from_scratch": True, "minutes": 1000}, anna)
    page.ask(f"POST {project}/v1/task", {"do": "train", "title": "Gels"}, anna, name="train")
    until(lambda: page.send("GET", "/v1/laboratory", None, anna)[1]["queue"], "the queue")
    page.ask("GET /v1/laboratory", None, anna)
    page.ask(f"GET {project}/v1/queue", None, anna)
    seen.run("frag laboratory tasks --state lab --json")
    seen.run("frag laboratory stop PROJECT=steel --state lab")
    page.ask(f"POST {project}/v1/task/stop", {}, anna)
    path = project.replace("{id=", "").replace("}", "") + "/v1/task"
    until(lambda: page.send("GET", path, None, anna)[1]["task"]["state"] != "running", "its end")
    page.ask(f"GET {project}/v1/task", None, anna)


def keep_files(page, anna, project):
    first, second = (Path(f"latest/images/gels/fine/{i}.png").read_bytes() for i in (0, 1))
    put_in_chunks(page, anna, f"{project}/v1/images", "fine/first.png", first)
    page.ask(f"PUT {project}/v1/images?name=fine/second.png", second, anna)
    upload = page.ask(f"POST {project}/v1/uploads", {}, anna)["upload"]
    for name in "a.png", "b.png":
        route = f"{project}/v1/uploads/{{number={upload}}}?name={name}"
        page.ask(f"PUT {route}", name.encode(), anna)
    for route in "project", "files", "images", "labels":
        page.ask(f"GET {project}/v1/{route}", None, anna)
    correction = {"image": "fine/first.png", "class": "coarse"}
    page.ask(f"POST {project}/v1/corrections", correction, anna)
    cookie = page.send("POST", "/v1/session", None, anna)[0].getheader("Set-Cookie").split(";")[0]
    route = f"GET {project}/files/{{key=own}}/thumbnail.jpg?image=fine/first.png"
    page.ask(route, None, anna)
    page.ask(route, None, {"Cookie": cookie}, name="with the cookie")
    page.ask(f"GET {project}/files/{{key=own}}/work/corrections.csv", None, anna)
    for route, image, dropped in ("removal", "first", "a"), ("withdrawal", "second", "b"):
        named = {"files": [f"fine/{image}.png"], "uploads": [f"{upload}/{dropped}.png"]}
        page.ask(f"POST {project}/v1/{route}", named, anna)
    route = f"PUT {project}/v1/images?name=again.png"
    page.ask(route, second, anna, status=410, name="withdrawn")


def operate(seen, page, anna, project):
    page.ask("GET /healthz")
    page.ask("GET /metrics")
    seen.run("frag laboratory quota PROJECT=steel SIZE=2GiB --state lab")
    seen.run("frag laboratory hand-over PROJECT=steel NAME=anna --state lab")
    seen.run("frag laboratory backup FOLDER=lab-backup --state lab --json")
    for name in "P1.png", "P10.png":
        page.ask(f"PUT {project}/v1/images?name=fine/{name}", name.encode(), anna)
    seen.run("frag laboratory withdraw PATIENT=P1 --state lab --dry-run --json", name="--dry-run")
    seen.run("frag laboratory withdraw PATIENT=P1 --state lab --json")
    seen.run("frag laboratory check --state lab-backup --json")
    seen.run("frag laboratory log --state lab --json")
    seen.run("frag laboratory invite NAME=ben --state lab --returning")
    page.ask("POST /v1/projects", {"name": "other"}, anna)
    seen.run("frag laboratory delete PROJECT=other --state lab --force")


def laboratory(seen):
    line = f"{LINE} --offer latest/images/new --encoder latest/encoder --quota 1GiB --device cpu"
    confined = mock.patch.dict(os.environ, real_starts(), clear=True)
    with confined, seen.server(line, said=SAID) as page:
        invite = "frag laboratory invite NAME={} --state lab"
        seen.run(invite.format("anna"))
        anna, ben = (bearer(seen.run(invite.format(one))) for one in ("anna --renew", "ben"))
        number = page.ask("POST /v1/projects", {"name": "gels"}, anna)["project"]
        project = f"/projects/{{id={number}}}"
        page.ask("GET /")
        for method in "POST", "DELETE":
            page.ask(f"{method} /v1/session", None, anna)
        share(page, anna, project)
        wait_in_queue(seen, page, anna, project)
        keep_files(page, anna, project)
        seen.run("frag laboratory list --state lab --json")
        seen.file("frag laboratory project.json", f"lab/projects/{number}/project.json")
        page.ask(f"GET {project}/v1/project", None, ben, status=404, name="no member")
        seen.run("frag laboratory revoke NAME=ben --state lab")
        page.ask("GET /v1/laboratory", None, ben, status=401, name="revoked")
        operate(seen, page, anna, project)
        page.ask(f"DELETE {project}/", None, anna)


def settings(seen):
    needed = {"state": "configured-lab", "address": "127.0.0.1:8443", "port": 0}
    keys = {"records": "records", "offer": ["latest/images/new"], "encoder": "latest/encoder"}
    keys |= {"quota": "1GiB", "disk": "2GiB", "device": "cpu", "programs": ["latest/encoder"]}
    long_keys = {"min-free": "1MiB", "task-minutes": 10, "task-memory": "2GiB"}
    with mock.patch.dict(os.environ, real_starts(), clear=True):
        for given in keys | long_keys, with_underscores(long_keys):
            seen.config_keys("frag laboratory --behind-proxy", needed, given, said=SAID)


def open_model(page, token, model):
    upload = page.ask("POST /v1/uploads", {}, token)["upload"]
    weights = Path(f"latest/models/{model}/weights.safetensors").read_bytes()
    put_in_chunks(page, token, f"/v1/uploads/{{number={upload}}}", "sent.safetensors", weights)
    return finish(page, token, "open", {"do": "open", "upload": upload})


def workbench(seen):
    shutil.copytree("latest/images/new-steel", "latest/bench/new")
    line = "frag workbench FOLDER=latest/bench --port 0 --no-browser"
    with seen.server(line, said=r"(http://\S+)") as page:
        token = bearer(page.url)
        files = f"/files/{{key={page.ask('GET /v1/project', None, token)['files'].split('/')[2]}}}"
        model = open_model(page, token, "coloured")
        asked = {"do": "classify", "model": model, "folder": "new", "pixel_size": 0.5}
        result = finish(page, token, "classify with leave_out", asked | {"leave_out": ["pore"]})
        finish(page, token, "export maps", {"do": "export", "form": "maps", "result": result})
        for name in "labels.zip", "overlays.zip", "classes.csv":
            page.ask(f"GET {files}/{name}?result={result}")
        page.ask(f"GET {files}/verdict.csv?model={model}")
        again = finish(page, token, "classify again", asked | {"again": result})
        model = open_model(page, token, "shortcut")
        result = finish(page, token, "classify a folder", asked | {"model": model})
        reviews = f"/v1/results/{{number={result}}}/reviews"
        for name, value in {"null": None, "a class": "coarse"}.items():
            review = {"image": "0.png", "class": value}
            page.ask(f"POST {reviews}", {"reviews": [review]}, token, name=name)
        review = {"image": "1.png", "class": "other", "new": True}
        page.ask(f"POST {reviews}", {"reviews": [review]}, token, name="a new class")
        page.ask(f"GET {reviews}", None, token)
        seen.file("frag workbench reviewed.csv", "latest/bench.workbench/reviewed.csv")
        asked = {"do": "export", "model": model, "bits": 8}
        number = finish(page, token, "export portable", asked | {"form": "portable"})
        page.ask(f"GET {files}/export.zip?export={number}")
        package = {"form": "bioimageio", "author": "Anna", "licence": "MIT"}
        finish(page, token, "export with an author", asked | package)
        page.ask("GET /v1/project", None, token)
        page.ask(f"DELETE /v1/results/{{number={again}}}", None, token)
        page.ask(f"DELETE /v1/models/{{number={asked['model']}}}", None, token)


STEPS = [laboratory, settings, workbench]
