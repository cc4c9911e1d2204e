# SPDX-License-Identifier: Apache-2.0
"""An aggregator with a token for each role, and jobs whose results the test itself sends."""

import contextlib
import json
import subprocess
import tempfile
import time
from pathlib import Path

from fragagg_process import BINARY, Fragagg, call, job, request, weights_file

ROLES = {"worker": "worker", "evaluate": "evaluate", "anna": "submit", "ben": "submit"}
ROLES |= {"read": "read", "operate": "operate", "site": "site"}
DATASET = "0" * 64
WEIGHTS = weights_file([1.0] * 250)
COMPUTE = {"kind": "features", "common": {}, "parts": [0], "result_bytes": 2000}


def until(condition, what):
    for _ in range(6000):
        if value := condition():
            return value
        time.sleep(0.05)
    raise AssertionError(f"waited in vain for {what}")


class InvitedGrid(contextlib.ExitStack):
    def open(self, *options):
        self.state = Path(self.enter_context(tempfile.TemporaryDirectory()), "state")
        self.tokens = {
            name: self.token("add", name, "--role", role).strip() for name, role in ROLES.items()
        }
        self.aggregator = Fragagg(self.state, *options)
        self.callback(lambda: self.aggregator.kill())
        return self

    def token(self, *words):
        return subprocess.check_output([BINARY, "token", *words, "--state", self.state], text=True)

    def ask(self, who, method, path, body=None):
        """`who` is a name or a session. Returns the status and the body."""
        return request(self.aggregator.port, method, path, body, self.tokens.get(who, who))

    def call(self, who, method, path, body=None):
        return call(self.aggregator.port, method, path, body, self.tokens.get(who, who))

    def send_copy(self, owner="anna"):
        for name in "sources.jsonl", "dataset.json":
            self.call(owner, "PUT", f"/v1/data/{DATASET}/{name}", b"{}")

    def submit(self, owner="anna", query="", **keys):
        return self.call(owner, "POST", f"/v1/jobs{query}", job(1, 1, 1.0, 60) | keys)["job"]

    def start(self, owner="anna", query="", **keys):
        number = self.submit(owner, query, **keys)
        self.call(owner, "PUT", f"/v1/jobs/{number}/weights", WEIGHTS)
        return number

    def status(self, number):
        return self.call("read", "GET", f"/v1/jobs/{number}")

    def await_state(self, number, state):
        until(lambda: self.status(number)["state"] == state, f"job {number} to be {state}")
        return self.status(number)

    def join(self, name="desk"):
        return self.call("worker", "POST", "/v1/workers", {"name": name})["token"]

    def task(self, session):
        """Empty if the job has ended."""
        offer = {"state": "wait"}
        while offer["state"] == "wait":
            body = {"wait_s": 20, "can": ["hosted", "features"], "device": "abacus"}
            offer = self.call(session, "POST", "/v1/tasks", body)
        return offer.get("lease", {}).get("task", "")

    def edit_tokens(self, edit):
        file = self.state / "tokens.json"
        content = json.loads(file.read_text())
        edit(content["tokens"])
        file.with_suffix(".new").write_text(json.dumps(content))
        file.with_suffix(".new").replace(file)
