# SPDX-License-Identifier: Apache-2.0
"""Every command that reads from mirrors heeds a withdrawal that only a troubled origin knows.

A private copy lags behind its private origin. Each row of the table is a command, a way to give the
token, and a trouble of the origin. The commands of fragtrain take turns with the ways; --all runs
every combination.
"""

import contextlib
import http.client
import itertools
import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from changing_images import RECIPE, digest, picture, put

from programs import BIN, fragd, program, server

TOKEN = "0123456789abcdef0123456789abcdef"
WITHDRAWN = picture(0)
MARK = digest(f"libfrag/withdrawn/1|{digest(WITHDRAWN)}".encode()).encode()
PATIENCE = 20  # seconds, as the manual promises
FIT = "--model mlp --epochs 1 --count 16 --threads 1"
COMMANDS = {
    "tar": "frag fetch {mirrors} -o out.tar",
    "folder": "frag fetch {mirrors} -o out/ --by sources --cache own-cache --format png",
    "pipe": "frag fetch {mirrors} -o -",
    "mirror": "frag mirror {mirrors} out",
    "plan": "frag mirror {mirrors} out --dry-run",
    "fit": f"fragtrain fit {{mirrors}} -o run {FIT}",
    "probe": "fragtrain probe {mirrors} --from ../run -o out.safetensors --threads 1",
    "embed": "fragtrain embed {mirrors} --from ../run --features features --threads 1",
    "eval": "fragtrain eval ../run {mirrors} --threads 1",
    "report": "fragtrain report ../run {mirrors} -o out.html --threads 1",
    "auto": "fragtrain auto {mirrors} -o model --from ../run --frozen --threads 1",
    "up": "fragtrain up job.toml -o out.safetensors",
    "sweep": "fragtrain sweep sweep.toml -o swept",
    "simulate": "fragtrain simulate job.toml --threads 1",
    "submit": "fragtrain submit job.toml --aggregator {aggregator}",
    "worker": "fragtrain worker --aggregator {aggregator} --threads 1",
    "task": "fragtrain task task.json --weights start.safetensors -o out.safetensors --threads 1",
}
WAYS = ["--mirror-tokens", "variable", "netrc", "password", "--token-file"]  # only frag has that
TROUBLES = ["slow", "silent", "401", "429", "500", "429 at first", "500 at first"]


@dataclass
class Row:
    command: str
    way: str
    trouble: str
    number: int
    is_open: bool = False  # until then, the origin has no such address
    asked: float | None = None
    answered: list = field(default_factory=list)  # seconds after the first question


class Origin(ThreadingHTTPServer):
    """Stands before the real origin. The first step of a path is the number of a row."""

    request_queue_size = 1024
    daemon_threads = True

    def __init__(self, behind, rows):
        super().__init__(("127.0.0.1", 0), Trouble)
        self.behind, self.rows, self.ended = behind, rows, threading.Event()

    def handle_error(self, *_):
        """Clients hang up on questions that they no longer need."""


class Trouble(BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def answer(self, status, body=b"{}"):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        _, number, path = self.path.split("/", 2)
        row = self.server.rows[int(number)]
        if not row.is_open:
            return self.answer(404)
        row.asked = row.asked or time.monotonic()
        is_early = time.monotonic() < row.asked + 2
        if row.trouble == "silent":
            return self.server.ended.wait()
        if row.trouble in ("429", "500") or (row.trouble.endswith("at first") and is_early):
            return self.answer(int(row.trouble[:3]))
        if row.trouble == "slow":
            time.sleep(3)
        shown = "Bearer outdated" if row.trouble == "401" else self.headers["Authorization"] or ""
        with contextlib.closing(http.client.HTTPConnection(self.server.behind)) as link:
            link.request("GET", f"/{path}", headers={"Authorization": shown})
            real = link.getresponse()
            self.answer(real.status, real.read())
        if "newest=" in path:
            row.answered.append(time.monotonic() - row.asked)
        return None


def ask(url, path, body=None, token=""):
    with contextlib.closing(http.client.HTTPConnection(url.removeprefix("http://"))) as link:
        headers = {"Content-Type": "application/json"}
        headers |= {"Authorization": f"Bearer {token}"} if token else {}
        link.request("GET" if body is None else "POST", path, body and json.dumps(body), headers)
        return link.getresponse().read()


def write_access(row, folder, urls):
    """Returns the addresses, the options and the variables with which the token is given."""
    home = {"HOME": str(folder), "XDG_CACHE_HOME": f"{folder}/c", "XDG_STATE_HOME": f"{folder}/s"}
    put(folder / "mirrors.txt", "".join(f"{url} {TOKEN}\n" for url in urls).encode())
    if row.way == "netrc":
        put(folder / ".netrc", f"machine 127.0.0.1 login anna password {TOKEN}\n".encode())
    if row.way == "password":
        urls = [url.replace("//", f"//anna:{TOKEN}@") for url in urls]
    if row.way == "variable":
        home["FRAG_MIRROR_TOKENS"] = "mirrors.txt"
    options = {"--mirror-tokens": " --mirror-tokens mirrors.txt"}
    options["--token-file"] = " --token-file ../token"
    return urls, options.get(row.way, ""), os.environ | home


def run_row(row, stale, origin):
    folder = Path(f"row{row.number}").absolute()
    urls, options, variables = write_access(row, folder, [stale, f"{origin}/{row.number}"])
    job = 'model = "mlp"\nnodes = 1\nrounds = 1\nlease_s = 300\ndeadline_s = 300\n'
    put(folder / "job.toml", f"mirrors = {json.dumps(urls)}\n{job}[sample]\ncount = 16\n".encode())
    sweep = 'model = "mlp"\nepochs = 1\ncount = 16\nthreads = 1\n[grid]\nseed = [1]\n'
    put(folder / "sweep.toml", f"dataset = {json.dumps(urls)}\n{sweep}".encode())

    def run(line, **changed):
        words = f"{BIN}/{line}{options}".format(mirrors=" ".join(urls), aggregator=url).split()
        environment = variables | changed
        return subprocess.run(words, cwd=folder, env=environment, capture_output=True, timeout=900)

    with contextlib.ExitStack() as stack:
        url = None
        if row.command in ("submit", "worker", "task"):
            words = f"{BIN}/fragagg", "--state", folder / "state", "--port", "0"
            _, url = stack.enter_context(server(*words, said=r"on (http\S+)", stream="stdout"))
        if row.command in ("worker", "task"):
            submitted = run(COMMANDS["submit"], XDG_CACHE_HOME=f"{folder}/../owner")
            assert submitted.returncode == 0, (row, submitted.stderr)
        if row.command == "task":
            token = json.loads(ask(url, "/v1/workers", {"name": "by-hand"}))["token"]
            put(folder / "task.json", ask(url, "/v1/tasks", {"wait_s": 20}, token))
            put(folder / "start.safetensors", ask(url, "/v1/weights/0", token=token))
        row.is_open = True
        done = run(COMMANDS[row.command])
    return judge(row, folder, done)


def judge(row, folder, done):
    """Returns "stopped", "refused" or "warned"."""
    said = done.stderr.decode() + ("" if row.command == "pipe" else done.stdout.decode())
    facts = row, done.returncode, said
    assert TOKEN not in said, facts
    if "withdrawals cannot be checked" in said:
        assert row.trouble == "401" and done.returncode == 7, facts
        return "refused"
    if "images that were withdrawn" not in said:
        assert min(row.answered, default=PATIENCE) >= PATIENCE, facts
        assert done.returncode == 0 and "withdrawals were not checked" in said, facts
        return "warned"
    # A worker stops the job instead of failing.
    assert done.returncode == 7 or row.command == "worker", facts
    left = [file for file in folder.rglob("*") if file.is_file()]
    assert not [file for file in left if file.relative_to(folder).parts[0].startswith("out")], facts
    assert not [file for file in left if digest(WITHDRAWN) in file.name], facts
    assert not [file for file in left if MARK in file.read_bytes()[:4096]], facts
    assert row.command != "pipe" or not done.stdout, facts
    return "stopped"


def table(has_all):
    for turn, (command, trouble) in enumerate(itertools.product(COMMANDS, TROUBLES)):
        ways = WAYS if COMMANDS[command].startswith("frag ") else WAYS[:-1]
        if command == "up":
            ways = ways[1:]  # it has no such option
        if not has_all and command not in ("tar", "mirror"):
            ways = [ways[turn % len(ways)]]
        yield from ((command, way, trouble) for way in ways)


def check_endless_work(stale, origin, row):
    """It has begun from the copy, and ends only because the answer stops it."""
    urls = [one.replace("//", f"//anna:{TOKEN}@") for one in (stale, f"{origin}/{row.number}")]
    row.is_open = True
    words = *urls, "-o", "endless", *FIT.replace("epochs 1", "epochs 1000000").split()
    assert "were withdrawn" in program("fragtrain", "fit", *words, status=7)
    script = f"import libfrag; data = libfrag.Dataset({urls})\nwhile True: data[0]"
    done = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True)
    assert done.returncode == 1 and "were withdrawn" in done.stderr, done.stderr


def check_origin_on_a_file_server(stale):
    """It has only the newest version, and knows no question for it."""
    line = [sys.executable, "-u", "-m", "http.server", "-b", "127.0.0.1", "-d", "d", "0"]
    with server(*line, said=r"\((http\S+)/\)", stream="stdout") as (_, files):
        words = stale, files, "--token-file", "token", "-o", "x.tar"
        assert "were withdrawn" in program("frag", "fetch", *words, status=7)


def check_shards_of_a_lagging_copy(origin):
    """Without the table, nobody can tell which images they have."""
    program("frag", "pack", "copy", "-o", "packed")
    line = [sys.executable, "-u", "-m", "http.server", "-b", "127.0.0.1", "-d", "packed", "0"]
    with server(*line, said=r"\((http\S+)/\)", stream="stdout") as (_, files):
        said = program("frag", "fetch", files, origin, "-o", "x.tar", status=7)
        assert "withdrawals cannot be checked" in said, said
        version = "--dataset", digest(Path("copy/dataset.json").read_bytes())
        words = files, origin, *version, "--token-file", "token", "-o", "x.tar"
        assert "where images were withdrawn" in program("frag", "fetch", *words, status=7)


def main():
    for number in range(12):
        put(f"im/{'ab'[number % 2]}/{number}.png", picture(number))
    put("token", TOKEN.encode())
    program("frag", "cut", "im", "d", *RECIPE, "--split", "50/25/25")
    program("fragtrain", "fit", "d", "-o", "run", *FIT.split())
    shutil.copytree("d", "copy")
    program("frag", "withdraw", "d", "--image", "a/0.png")
    os.environ["XDG_STATE_HOME"] = os.path.abspath("colleague")
    rows = [Row(*row, number) for number, row in enumerate(table("--all" in sys.argv))]
    endless = Row("fit", "password", "slow", len(rows))
    with (
        fragd("d", "--tokens", "token") as (_, real),
        fragd("copy", "--tokens", "token") as (_, stale),
        Origin(real.removeprefix("http://"), [*rows, endless]) as origin,
        ThreadPoolExecutor(48) as pool,
    ):
        threading.Thread(target=origin.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{origin.server_port}"
        rows = sorted(rows, key=lambda row: row.trouble not in ("silent", "429", "500"))
        outcomes = list(pool.map(lambda row: run_row(row, stale, url), rows))
        check_endless_work(stale, url, endless)
        origin.ended.set()
        origin.shutdown()
        check_origin_on_a_file_server(stale)
        check_shards_of_a_lagging_copy(real)
    for trouble in TROUBLES:
        own = [one for row, one in zip(rows, outcomes, strict=True) if row.trouble == trouble]
        print(f"{trouble}:", {one: own.count(one) for one in sorted(set(own))})
        assert ("stopped" in own) == (trouble == "slow" or trouble.endswith("at first"))


with tempfile.TemporaryDirectory() as temporary, contextlib.chdir(temporary):
    os.environ.update(XDG_CACHE_HOME=f"{temporary}/cache", XDG_STATE_HOME=f"{temporary}/state")
    main()
