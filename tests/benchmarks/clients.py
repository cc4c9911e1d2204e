# SPDX-License-Identifier: Apache-2.0
"""clients.py FUNCTION ARGUMENT...: our side of the rows that need a server, or Python."""

import contextlib
import json
import re
import subprocess
import sys
import time
from pathlib import Path


@contextlib.contextmanager
def server(*command):
    """Gives the address that it prints. It ends as a child, so that its time is counted."""
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    with subprocess.Popen(command, **pipes) as process:
        try:
            addresses = (re.search(r"http://127\S+", line) for line in process.stdout)
            yield next(filter(None, addresses))[0]
        finally:
            process.terminate()
            process.stdout.read()


def mirror(dataset, line):
    """Runs a command line, in which MIRROR stands for a mirror of the dataset."""
    with server("fragd", dataset, "--port", "0") as address:
        subprocess.run(line.replace("MIRROR", address), shell=True, check=True)


@contextlib.contextmanager
def workbench(folder):
    """Gives a function that sends a request as the page does."""
    from urllib.request import Request, urlopen

    with server("frag", "workbench", folder, "--work", "out/work", "--no-browser") as address:
        root, token = re.match(r"(http://[^/]+).*?([\w-]+)$", address).groups()

        def ask(path, body=None, method=None):
            sent = json.dumps(body).encode() if isinstance(body, dict) else body
            headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
            with urlopen(Request(root + path, sent, headers, method=method)) as answer:
                return json.loads(answer.read() or "null")

        yield ask


def page_opens(folder):
    with workbench(folder) as ask:
        for path in "/v1/project", "/v1/images", "/v1/survey":
            ask(path)


def page_predicts(model, folder):
    with workbench(folder) as ask:
        upload = ask("/v1/uploads", {})["upload"]
        weights = Path(model, "weights.safetensors").read_bytes()
        ask(f"/v1/uploads/{upload}?name=model.safetensors", weights, "PUT")
        for task in {"do": "open", "upload": upload}, {"do": "classify", "model": 1, "folder": "."}:
            ask("/v1/task", task)
            while (found := ask("/v1/task")["task"])["state"] == "running":
                time.sleep(0.2)
            assert found["state"] == "done", found


def python_loads(dataset, count):
    import libfrag

    items = libfrag.Dataset(dataset, count=int(count), repeats=True)
    assert sum(len(labels) for _, labels in libfrag.Loader(items, 64)) == int(count)


def python_predicts(model, folder):
    import libfrag

    with libfrag.Model.load(model) as opened:
        assert len(opened.predict(folder, objects="out/objects.csv")) > 0


def python_measures(folder):
    import libfrag

    masks = folder + "/masks/{stem}.tif"
    assert libfrag.measure(folder + "/images", masks, objects="out/objects.csv")


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])
