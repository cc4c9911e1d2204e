#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Puts a crowd of light clients on a server that it starts itself on 127.0.0.1.

    crowd.py rounds --workers 1000 --rounds 3 -- --threads 4096     workers on fragagg
    crowd.py slow gels.frag --clients 500                           slow readers on fragd

Options after "--" go to the server, which comes from PATH. The limit per address is off, because
all clients have one address. A run ends after --seconds, or when the server has used --cpu seconds.
It stops the job and prints one line of JSON. Needs only Linux and Python's standard library.

Workers behave like `fragtrain worker`: they keep their connection, poll for 4 s, send heartbeats on
a second connection every third of a lease, and obey Retry-After. They sleep instead of training.
"""

import argparse
import asyncio
import collections
import json
import os
import pathlib
import random
import re
import resource
import socket
import struct
import subprocess
import sys
import tempfile
import time

HOST = "127.0.0.1"
Usage = collections.namedtuple("Usage", "rounds cpu written")
LEARNING_ROUNDS = 5  # in which the aggregator gets to know a slow worker
answers = collections.Counter()


class Server:
    def __init__(self, command, folder):
        log = pathlib.Path(folder, "server.log")
        command += ["--port", "0", "--connections-per-address", "0"]
        with log.open("w") as out:
            self.process = subprocess.Popen(command, stdout=out, stderr=out)
        for _ in range(600):
            if found := re.search(r"http://127\.0\.0\.1:(\d+)", log.read_text()):
                self.port = int(found[1])
                return
            if self.process.poll() is not None:
                break
            time.sleep(0.05)
        self.end()
        sys.exit(log.read_text())

    def read(self, name):
        return pathlib.Path(f"/proc/{self.process.pid}/{name}").read_text()

    def cpu(self):
        fields = self.read("stat").rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def number(self, file, key):
        return int(re.search(key + r":\s*(\d+)", self.read(file))[1])

    def end(self):
        self.process.kill()
        self.process.wait()


class Link:
    def __init__(self, port, token=""):
        self.port, self.token, self.stream = port, token, None

    def close(self):
        if self.stream:
            self.stream[1].close()
        self.stream = None

    async def once(self, method, path, body=b""):
        """Status (0: broken), body and Retry-After. Like libcurl, reopens a closed connection."""
        body = json.dumps(body).encode() if isinstance(body, dict) else body
        head = f"{method} {path} HTTP/1.1\r\nHost: {HOST}\r\nContent-Length: {len(body)}\r\n"
        if self.token:
            head += f"Authorization: Bearer {self.token}\r\n"
        for _ in range(2 if self.stream else 1):
            try:
                self.stream = self.stream or await asyncio.open_connection(HOST, self.port)
                reader, writer = self.stream
                writer.write(head.encode() + b"\r\n" + body)
                got = (await reader.readuntil(b"\r\n\r\n")).lower()
                length = re.search(rb"content-length: (\d+)", got)
                data = await reader.readexactly(int(length[1])) if length else b""
                if b"connection: close" in got or not length:
                    self.close()
                later = re.search(rb"retry-after: (\d+)", got)
                return int(got[9:12]), data, int(later[1]) if later else 1
            except (OSError, asyncio.IncompleteReadError):
                self.close()
        return 0, b"", 1

    async def ask(self, kind, *request):
        for _ in range(600):
            status, data, later = await self.once(*request)
            answers[f"{kind} {status}"] += 1
            if status not in (0, 429, 503, 507):
                break
            await asyncio.sleep(later)
        return status, data


def tensor_file(elements, value, report=None):
    head = {"w": {"dtype": "F32", "shape": [elements], "data_offsets": [0, 4 * elements]}}
    if report:
        head["__metadata__"] = {"frag": json.dumps({"kinds": {}, "report": report})}
    text = json.dumps(head).encode()
    text += b" " * (-len(text) % 8)
    return struct.pack("<Q", len(text)) + text + struct.pack("<f", value) * elements


async def train(link, lease, seconds):
    beat, period = Link(link.port, link.token), lease["lease_s"] / 3
    try:
        for _ in range(int(seconds / period)):
            await asyncio.sleep(period)
            status, _, _ = await beat.once("POST", f"/v1/tasks/{lease['task']}/heartbeat", {})
            answers[f"heartbeat {status}"] += 1
        await asyncio.sleep(seconds % period)
    finally:
        beat.close()


async def worker(number, port, args):
    link, chance = Link(port), random.Random(number)
    await asyncio.sleep(args.ramp * number / args.workers)
    try:
        status, data = await link.ask("join", "POST", "/v1/workers", {"name": f"desk-{number}"})
        if status != 201:
            return
        link.token = json.loads(data)["token"]
        for _ in range(1_000_000):
            status, data = await link.ask("poll", "POST", "/v1/tasks", {"wait_s": 4})
            offer = json.loads(data) if status == 200 else {"state": "finished"}
            if offer["state"] == "finished":
                return
            if lease := offer.get("lease"):
                await link.ask("weights", "GET", f"/v1/weights/{lease['weights']}")
                count = lease["sample"]["count"]
                slowness = args.slowness if number < args.slow else 1
                await train(
                    link, lease, args.train * slowness * count / 600 * chance.uniform(0.8, 1.2)
                )
                report = {"task": lease["task"], "fragments": count, "loss": 0.5, "accuracy": 0.5}
                counts_apart = number < args.slow and lease["round"] > LEARNING_ROUNDS
                await link.ask(
                    "result of a slow worker" if counts_apart else "result",
                    "PUT",
                    f"/v1/tasks/{lease['task']}/result",
                    tensor_file(args.elements, 0.001, report),
                )
    finally:
        link.close()


async def probe(server, path, method="GET"):
    """What an operator gets on a new connection."""
    link = Link(server.port)
    try:
        return (await asyncio.wait_for(link.once(method, path), 10))[:2]
    except TimeoutError:
        return "timeout", b""
    finally:
        link.close()


async def submit(server, args):
    job = {
        "name": "crowd",
        "model": "small",
        "dataset": "0" * 64,
        "nodes": args.nodes or args.workers,
        "mirrors": [f"http://{HOST}:{server.port}"],
        "rounds": args.rounds,
        "quorum": args.quorum,
        "lease_s": args.lease,
        "rule": {"name": args.rule},
        "work": args.work,
        "sample": {"split": "train", "count": 600, "seed": 1},
    }
    link = Link(server.port)
    status, data = await link.ask("submit", "POST", "/v1/jobs", job)
    assert status == 201, data
    await link.ask("submit", "PUT", "/v1/jobs/1/weights", tensor_file(args.elements, 0.5))
    link.close()


async def watch(server, args):
    for _ in range(int(args.seconds)):
        await asyncio.sleep(2)
        for path in ("/v1/jobs", "/healthz"):
            answers[f"operator {path} {(await probe(server, path))[0]}"] += 1


async def final_status(server):
    """The size and cost of /v1/status, and its counts of results; empty without an answer."""
    before, requests = server.cpu(), 5
    for _ in range(requests):
        status, data = await probe(server, "/v1/status")
    if status != 200:
        return {}
    state = json.loads(data)
    figures = {
        "kib": len(data) >> 10,
        "cpu_ms": round(1000 * (server.cpu() - before) / requests),
        "workers_never_taken": sum(one["taken"] == 0 for one in state["workers"]),
    }
    for key in ("taken", "late", "reissued"):
        figures[key] = state["earlier"][key] + sum(one[key] for one in state["history"])
    return {"status": figures}


def usage_after(closed, server):
    return Usage(closed, server.cpu(), server.number("io", "wchar"))


def costs_between(last, now, server, folder):
    count = now.rounds - last.rounds
    return {
        "cpu_ms_per_round": round(1000 * (now.cpu - last.cpu) / count, 1),
        "written_kib_per_round": (now.written - last.written) // count >> 10,
        "database_kib": pathlib.Path(folder, "state/rounds.sqlite").stat().st_size >> 10,
        "rss_mib": server.number("status", "VmRSS") >> 10,
    }


async def rounds(server, args, folder):
    start, out = time.monotonic(), {"workers": args.workers, "nodes": args.nodes or args.workers}
    log = pathlib.Path(folder, "server.log")
    marks, closed = [], 0

    def in_bounds():
        return time.monotonic() - start < args.seconds and server.cpu() < args.cpu

    if not args.idle:
        await submit(server, args)
    tasks = [asyncio.create_task(worker(i, server.port, args)) for i in range(args.workers)]
    tasks.append(asyncio.create_task(watch(server, args)))
    if args.idle:
        while (
            answers["join 201"] < args.workers
            and in_bounds()
            and time.monotonic() - start < args.ramp + 20
        ):
            await asyncio.sleep(0.1)
        out["join_cpu_s"] = joined = server.cpu()
        await asyncio.sleep(args.idle)
        out["idle_share_of_a_core"] = round((server.cpu() - joined) / args.idle, 4)
        tasks.append(asyncio.create_task(submit(server, args)))
    last = usage_after(0, server)
    with log.open() as lines:
        while closed < args.rounds and in_bounds():
            await asyncio.sleep(0.1)
            closed += lines.read().count("\n" if closed else " closed with")
            if closed - last.rounds >= max(1, args.rounds // 5) or closed >= args.rounds:
                now = usage_after(closed, server)
                mark = {"round": closed, "at_s": round(time.monotonic() - start)}
                marks.append(mark | costs_between(last, now, server, folder))
                last = now
    answers[f"operator stop {(await probe(server, '/v1/jobs/1/stop', 'POST'))[0]}"] += 1
    out.update(
        closed=closed,
        seconds=round(time.monotonic() - start),
        cpu_s=server.cpu(),
        marks=marks,
        peak_mib=server.number("status", "VmHWM") >> 10,
        answers=dict(sorted(answers.items())),
    )
    while tasks := [task for task in tasks if task.cancel()]:  # wait_for() may swallow the first
        await asyncio.wait(tasks, timeout=1)
    if server.cpu() < args.cpu:
        await asyncio.sleep(0 if closed >= args.rounds else 5)
        out |= await final_status(server)
    return out


async def slow_reader(number, server, args):
    loop = asyncio.get_running_loop()
    await asyncio.sleep(args.ramp * number / args.clients)
    with socket.socket() as peer:
        peer.setblocking(False)
        try:
            await loop.sock_connect(peer, (HOST, server.port))
            path = f"/v1/sample?split=train&count={args.count}&seed={number}"
            await loop.sock_sendall(peer, f"GET {path} HTTP/1.1\r\nHost: {HOST}\r\n\r\n".encode())
            status = (await loop.sock_recv(peer, 12))[9:].decode() or "0"
            answers["sample " + status] += 1
            for _ in range(int(args.seconds) if status == "200" else 0):
                await asyncio.sleep(1)
                if not await loop.sock_recv(peer, args.rate):
                    answers["ended by the server"] += 1
                    return
        except OSError:
            answers["broken"] += 1


async def slow(server, args, _folder):
    tasks = [asyncio.create_task(slow_reader(i, server, args)) for i in range(args.clients)]
    start = time.monotonic()
    await asyncio.sleep(args.ramp)
    while time.monotonic() - start < args.seconds and server.cpu() < args.cpu:
        await asyncio.sleep(2)
        for path in ("/v1/fragments/0.png", "/readyz"):
            answers[f"newcomer {path} {(await probe(server, path))[0]}"] += 1
    metrics = (await probe(server, "/metrics"))[1].decode()
    for task in tasks:
        task.cancel()
    return {
        "clients": args.clients,
        "cpu_s": server.cpu(),
        "answers": dict(sorted(answers.items())),
        "peak_mib": server.number("status", "VmHWM") >> 10,
        "metrics": re.findall(r"^fragd_\S*(?:conn|queue|broken)\S* \S+", metrics, re.M),
    }


def main():
    own = sys.argv[1:] + ["--"]
    own, extra = own[: own.index("--")], own[own.index("--") + 1 : -1]
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("mode", choices=("rounds", "slow"))
    parser.add_argument("dataset", nargs="?")
    for name, default, text in (
        ("seconds", 60.0, "most wall time"),
        ("cpu", 30.0, "most processor time of the server"),
        ("ramp", 2.0, "seconds over which clients arrive"),
        ("workers", 100, "workers"),
        ("nodes", 0, "partitions; 0: one per worker"),
        ("rounds", 3, "rounds"),
        ("quorum", 0.8, "quorum"),
        ("lease", 30.0, "lease_s"),
        ("rule", "mean", "rule"),
        ("work", "equal", "equal or speed"),
        ("train", 1.0, "seconds of a task"),
        ("elements", 1000, "floats in the weights"),
        ("slow", 0, "slow workers"),
        ("slowness", 4.0, "how many times slower they are"),
        ("idle", 0.0, "seconds that workers wait before the job; 0: the job comes first"),
        ("clients", 500, "slow readers"),
        ("count", 3000, "fragments that each asks for"),
        ("rate", 65536, "bytes per second that each reads"),
    ):
        parser.add_argument(
            "--" + name, type=type(default), default=default, help=f"{text} ({default})"
        )
    args = parser.parse_args(own)
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    with tempfile.TemporaryDirectory() as folder:
        is_slow = args.mode == "slow"
        command = ["fragd", args.dataset] if is_slow else ["fragagg", "--state", folder + "/state"]
        server = Server(command + extra, folder)
        try:
            out = asyncio.run((slow if is_slow else rounds)(server, args, folder))
        finally:
            server.end()
    print(json.dumps(out | {"own_cpu_s": round(time.process_time(), 1)}))


if __name__ == "__main__":
    main()
