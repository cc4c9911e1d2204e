# SPDX-License-Identifier: Apache-2.0
"""Runs the programs, and keeps what they print with --json."""

import contextlib
import http.client
import itertools
import json
import os
import shlex
import subprocess
from pathlib import Path
from urllib.parse import urlsplit

from programs import BIN, server


def toml_value(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key} = {toml_value(part)}" for key, part in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(toml_value, value)) + "]"
    return json.dumps(value)


def write_toml(path, keys):
    """`keys` maps dotted keys to values."""
    Path(path).write_text("".join(f"{key} = {toml_value(value)}\n" for key, value in keys.items()))


def run(line, statuses=(0,)):
    """Returns standard output."""
    name, *words = shlex.split(line)
    command = [os.path.join(BIN, name), *words]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode in statuses, f"{line}: status {done.returncode}: {done.stderr}"
    return done.stdout


class Observer:
    def __init__(self):
        self.outputs = []  # pairs of a heading in the reference, and what --json has printed

    def json(self, heading, arguments="", statuses=(0,)):
        """`heading` is the command, with any option that gives it a section of its own."""
        output = json.loads(run(f"{heading} {arguments} --json", statuses))
        self.outputs.append((heading, output))
        return output

    def choices(self, heading, arguments, options, statuses=(0,)):
        """As json(), with each choice of each option, in as few runs as possible."""
        lists = [[f"{option} {one}" for one in names.split()] for option, names in options.items()]
        for chosen in itertools.zip_longest(*lists, fillvalue=""):
            self.json(heading, " ".join([arguments, *chosen]), statuses)


@contextlib.contextmanager
def serving(line, said=r"listening on (\S+)"):
    """Yields a Client of the server that `line` starts."""
    name, *words = line.split()
    with server(os.path.join(BIN, name), *words, said=said, stream="stdout") as (_, url):
        yield Client(url)


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


def token_in(invitation):
    return bearer(json.loads(Path(invitation).read_text())["token"])


class Client:
    def __init__(self, url):
        self.url = url

    def ask(self, route, body=None, headers=None):
        """Sends a route such as "GET /v1/jobs". Returns the answer's body, parsed if it is JSON."""
        address = urlsplit(self.url)
        connection = http.client.HTTPConnection(address.hostname, address.port, timeout=60)
        with contextlib.closing(connection):
            if isinstance(body, dict):
                body = json.dumps(body)
                headers = {"Content-Type": "application/json", **(headers or {})}
            connection.request(*route.split(" "), body, headers or {})
            answer = connection.getresponse()
            data = answer.read()
        assert answer.status < 300, (route, answer.status, data)
        return json.loads(data) if data and "json" in answer.getheader("Content-Type", "") else data
