# SPDX-License-Identifier: Apache-2.0
"""Runs programs and sends requests, and notes each part of the surface that worked as an item.

A refusal is no error here, because old releases lack new things. It only leaves its items out.
"""

import contextlib
import csv
import http.client
import json
import os
import re
import shlex
import subprocess
from pathlib import Path
from urllib.parse import urlsplit

from programs import BIN, server

TYPES = {
    type(None): "null",
    bool: "boolean",
    int: "integer",
    float: "number",
    str: "string",
    list: "array",
    dict: "object",
}
# Programs branch on the values of these JSON keys.
NAMING_KEYS = {"kind", "state", "code"}
UNKNOWN = "no_such_thing"


def toml_value(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key} = {toml_value(part)}" for key, part in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(toml_value, value)) + "]"
    return json.dumps(value)


def write_toml(path, keys):
    """`keys` maps dotted keys to values."""
    Path(path).write_text("".join(f"{key} = {toml_value(value)}\n" for key, value in keys.items()))


def nested(keys):
    """{"a.b": 1} as {"a": {"b": 1}}."""
    tree = {}
    for key, value in keys.items():
        *tables, last = key.split(".")
        table = tree
        for name in tables:
            table = table.setdefault(name, {})
        table[last] = value
    return tree


def accepted(parts, accepts):
    """The parts that `accepts`, which takes a list. One call if it takes all; else by halves."""
    if not parts or accepts(parts):
        return parts
    if len(parts) == 1:
        return []
    half = len(parts) // 2
    return accepted(parts[:half], accepts) + accepted(parts[half:], accepts)


def execute(words):
    command = [os.path.join(BIN, words[0]), *words[1:]]
    return subprocess.run(
        command,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )


def command_of(words):
    """The program and its subcommands: the leading words of only letters and hyphens."""
    return re.match(r"[a-z]+( [a-z][a-z-]*(?= |$))*", " ".join(words))[0]


def unmarked(words):
    return [re.sub(r"^[A-Z]+=", "", word) for word in words]


def key_of(key):
    """Addresses and ids are keys that differ from run to run."""
    return "URL" if "://" in key else re.sub(r"^([0-9a-f]{12}|[0-9a-f]{64})$", "ID", key)


def call_of(words):
    marks = [found[1] for word in words if (found := re.match(r"([A-Z]+)=", word))]
    return " ".join(["call", command_of(words), *marks])


class Observer:
    def __init__(self, recording):
        self.recording = recording
        self.items = set()
        self.refusals = []
        self.outputs = []  # pairs of a heading in the reference, and what --json has printed

    def add(self, item):
        self.items.add(item)

    def run(self, line, statuses=(0,), name=None):
        """Runs a command line whose positional arguments are written as NAME=VALUE.

        Returns standard output, or None after another exit status. `name` tells apart the JSON
        outputs of one command.
        """
        words = shlex.split(line)
        command = command_of(words)
        done = execute(unmarked(words))
        if done.returncode not in statuses:
            self.refusals.append(f"{line}: status {done.returncode}: {done.stderr.strip()}")
            return None
        self.add(call_of(words))
        for word, after in zip(words, [*words[1:], "--"], strict=True):
            if word.startswith("-") and re.match(r"-|[A-Z]+=", after):
                self.add(f"flag {command} {word}")
        if "--json" in words:
            self.json(f"{command} {name}" if name else command, json.loads(done.stdout))
            heading = f"{command} {name}" if name == "--invitation" else command
            if words[1] != "help" and name != "--grid":  # rounds.md has that, as GET /v1/grid
                self.outputs.append((heading, json.loads(done.stdout)))
        return done.stdout

    def form(self, name, line):
        """A way to write options that their names do not show, such as several values."""
        if self.run(line) is not None:
            self.add(f"form {command_of(line.split())}: {name}")

    def choices(self, line, options, statuses=(0,)):
        """Runs `line` with each choice of each option, with as few runs as possible."""
        command = command_of(line.split())

        def accepts(pairs):
            words = [line, *(f"{option} {choice}" for option, choice in pairs)]
            return self.run(" ".join(words), statuses) is not None

        for option in options if self.recording else ():
            self.must_refuse(accepts, [(option, UNKNOWN)], line)
        lists = {option: choices.split() for option, choices in options.items()}
        taken = []
        for at in range(max(map(len, lists.values()))):
            pairs = [(option, names[at]) for option, names in lists.items() if at < len(names)]
            taken += accepted(pairs, accepts)
        for option, choice in taken:
            self.add(f"choice {command} {option.split()[-1]} {choice}")
        if not taken:
            accepts([])

    def keys(self, kind, needed, keys, accepts, named=()):
        """Notes the keys that `accepts` takes in addition to `needed`, and the values of `named`.

        A key may rely on those before it. Returns True if `needed` is accepted; the last call then
        had all accepted keys.
        """
        taken = {**needed, **keys}
        if not accepts(taken):
            taken = dict(needed)
            if not accepts(taken):
                return False

            def takes(names):
                more = {name: keys[name] for name in names}
                if not accepts(taken | more):
                    return False
                taken.update(more)
                return True

            accepted(list(keys), takes)
            assert accepts(taken)
        if self.recording:
            for table in sorted({key.rpartition(".")[0] for key in taken}):
                self.must_refuse(accepts, taken | {f"{table}.{UNKNOWN}".lstrip("."): 1}, kind)
            for key in taken.keys() & named:
                nonsense = [UNKNOWN] if isinstance(taken[key], list) else UNKNOWN
                self.must_refuse(accepts, taken | {key: nonsense}, kind)
            assert accepts(taken)
        for key, value in taken.items():
            self.add(f"key {kind}: {key}")
            for choice in (value if isinstance(value, list) else [value]) if key in named else ():
                self.add(f"key {kind}: {key} = {toml_value(choice)}")
        return True

    def file_keys(self, kind, line, needed, keys, named=(), name=None):
        """As keys(), for a command line that reads keys.toml."""

        def accepts(given):
            write_toml("keys.toml", given)
            return self.run(line, name=name) is not None

        return self.keys(kind, needed, keys, accepts, named)

    def must_refuse(self, accepts, nonsense, what):
        """That a program accepts something means nothing if it also accepts nonsense."""
        before = len(self.refusals)
        assert not accepts(nonsense), f"{what} accepts {nonsense}"
        del self.refusals[before:]

    def json(self, name, value, path=""):
        self.add(f"json {name}: {path or '.'} {TYPES[type(value)]}")
        if isinstance(value, dict):
            for key, part in value.items():
                self.json(name, part, f"{path}.{key_of(key)}")
                if key in NAMING_KEYS and isinstance(part, str):
                    self.add(f'json {name}: {path}.{key} = "{part}"')
        elif isinstance(value, list):
            for part in value:
                self.json(name, part, f"{path}[]")

    def csv(self, name, text, separator=","):
        columns = next(csv.reader(text.splitlines(), delimiter=separator), [])
        for number, column in enumerate(columns, 1):
            self.add(f"csv {name}: {number:02} {column}")

    def file(self, name, path):
        """Notes the columns or keys of a file, if a program has written it."""
        if not os.path.exists(path):
            self.refusals.append(f"{path} was not written")
        elif path.endswith(".csv"):
            self.csv(name, Path(path).read_text())
        else:
            self.json(name, json.loads(Path(path).read_text()))

    @contextlib.contextmanager
    def server(self, line, said=r"listening on (\S+)"):
        """Yields a Client of the server that `line` starts; arguments as in run()."""
        words = line.split()
        command = [os.path.join(BIN, words[0]), *unmarked(words[1:])]
        with server(*command, said=said, stream="stdout") as (_, url):
            self.add(call_of(words))
            yield Client(self, command_of(words), url)

    def config_keys(self, program, needed, keys, **options):
        """As keys(), for a server's --config. `options` are those of server()."""

        def accepts(given):
            write_toml("keys.toml", given)
            with (
                contextlib.suppress(AssertionError),
                self.server(f"{program} --config keys.toml", **options),
            ):
                return True
            return False

        self.keys(f"{program} --config", needed, keys, accepts)


class Client:
    def __init__(self, observer, program, url):
        self.observer, self.program, self.url = observer, program, url

    def send(self, method, path, body=None, headers=None):
        """Returns the answer, and its body: parsed if it is JSON."""
        address = urlsplit(self.url)
        connection = http.client.HTTPConnection(address.hostname, address.port, timeout=60)
        with contextlib.closing(connection):
            if isinstance(body, dict):
                body = json.dumps(body)
                headers = {"Content-Type": "application/json", **(headers or {})}
            connection.request(method, path, body, headers or {})
            answer = connection.getresponse()
            data = answer.read()
        is_json = data and answer.status != 206 and "json" in answer.getheader("Content-Type", "")
        return answer, json.loads(data) if is_json else data

    def ask(self, route, body=None, headers=None, status=None, name=None):
        """Sends a route such as "GET /v1/jobs/{job=1}?key=value" and notes what the answer has.

        Returns its body, or None if it is refused. `name` says what is special about the request.
        """
        method, target = route.split(" ")
        answer, data = self.send(method, re.sub(r"\{\w+=([^}]*)\}", r"\1", target), body, headers)
        if answer.status != status if status else answer.status >= 300:
            self.observer.refusals.append(f"{self.program} {route}: {answer.status}: {data!s:.300}")
            return None
        path, _, query = target.partition("?")
        route = f"{self.program} {method} " + re.sub(r"=[^}]*\}", "}", path)
        kind = answer.getheader("Content-Type", "").split(";")[0]
        add = self.observer.add
        add(f"route {route}{f' ({name})' if name else ''}: {answer.status} {kind}".strip())
        for key in re.findall(r"(\w+)=", query):
            add(f"query {route}: {key}")
        for header in ("ETag", "Upload-Offset", "Content-Range"):
            if answer.getheader(header):
                add(f"header {route}: {header}")
        if not isinstance(data, bytes):
            self.observer.json(route if answer.status < 300 else f"{self.program} error", data)
        elif path.endswith(".csv"):
            self.observer.csv(route, data.decode())
        elif path == "/metrics":
            self.metrics(data.decode())
        return data

    def metrics(self, text):
        for name, kind in re.findall(r"^# TYPE (\S+) (\S+)", text, re.MULTILINE):
            self.observer.add(f"metric {name} {kind}")
        for name, labels in re.findall(r"^(\w+)\{(.*)\}", text, re.MULTILINE):
            for label in re.findall(r'(\w+)="', labels):
                self.observer.add(f"metric {name} label {label}")
