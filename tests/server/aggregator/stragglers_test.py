#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Light workers train a job in bits while they and the aggregator are killed; replay must agree.

    stragglers_test.py              the test, with a small crowd
    stragglers_test.py --measure    50 workers for 40 nodes; also compares the times of the rounds

The workers sleep instead of training. Some are slow, and some never get their weights, as behind a
link that loses every large packet. All others apply the steps, and must hold the recorded versions.
"""

import asyncio
import contextlib
import json
import random
import statistics
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[2] / "peers"))
from crowd import Link, tensor_file  # noqa: E402
from fragagg_process import BINARY, Fragagg, call, job  # noqa: E402
from ports import free_port  # noqa: E402

BLOCKS = 16
KEEP_ALL = {"keep": 0, "keep_weights": 0}
STEP = struct.Struct("<" + "H16s" * BLOCKS)


def apply_step(file, step):
    """The manual's definition, with two bits."""
    start, fields = len(file) - 256 * BLOCKS, STEP.unpack(step)
    numbers = list(struct.unpack_from(f"<{64 * BLOCKS}f", file, start))
    for block in range(BLOCKS):
        (scale,) = struct.unpack("<f", struct.pack("<I", fields[2 * block] << 16))
        codes = int.from_bytes(fields[2 * block + 1], "little")
        for i in range(64):
            numbers[64 * block + i] -= ((codes >> 2 * i & 3) - 1.5) * scale
    return file[:start] + struct.pack(f"<{len(numbers)}f", *numbers)


def result_in_bits(lease):
    chance = random.Random(f"{lease['round']} {lease['part']}")
    blocks = b"".join(b"\x00\x3b" + chance.randbytes(16) for _ in range(BLOCKS))
    tensor = {"dtype": "U8", "shape": [BLOCKS, 18], "data_offsets": [0, len(blocks)]}
    ours = {"kinds": {"sparse.bits": "index"}, "report": {"task": lease["task"]}}
    header = json.dumps({"sparse.bits": tensor, "__metadata__": {"frag": json.dumps(ours)}})
    return struct.pack("<Q", len(header)) + header.encode() + blocks


class Worker:
    """`seconds` are those of a task; None: its download never ends."""

    def __init__(self, port, name, seconds):
        self.port, self.name, self.seconds = port, name, seconds
        self.steps, self.versions, self.life = 0, {}, None
        self.start_again()

    def start_again(self):
        if self.life:
            self.life.cancel()
        self.life = asyncio.create_task(self.work())

    async def work(self):
        with contextlib.closing(Link(self.port)) as link:
            _, joined = await link.ask("join", "POST", "/v1/workers", {"name": self.name})
            link.token, held = json.loads(joined)["token"], None
            while True:
                asked = {"wait_s": 4, "can": ["wire=bits"]}
                status, answer = await link.ask("poll", "POST", "/v1/tasks", asked)
                if status == 401:  # the aggregator has read the join of an earlier life only now
                    return await self.work()
                offer = json.loads(answer)
                if offer["state"] == "finished":
                    return None
                if lease := offer.get("lease"):
                    held = await self.do(link, lease, held)

    async def do(self, link, lease, held):
        if self.seconds is not None:
            held = await self.fetch(link, lease, held)
        path, done = f"/v1/tasks/{lease['task']}", 0
        left = self.seconds * random.uniform(0.9, 1.1) if self.seconds else 1e9
        while left > lease["beat_s"]:
            await asyncio.sleep(lease["beat_s"])
            left, done = left - lease["beat_s"], done + bool(self.seconds)
            if (await link.once("POST", f"{path}/heartbeat", {"done": done}))[0] == 409:
                return held
        await asyncio.sleep(left)
        status, answer = await link.ask("result", "PUT", f"{path}/result", result_in_bits(lease))
        assert status in (200, 401, 409), answer
        return held

    async def fetch(self, link, lease, held):
        version, file = lease["weights"], None
        if held and held[0] == version:
            return held
        if held:
            status, steps = await link.ask("steps", "GET", f"/v1/weights/{version}?since={held[0]}")
            if status == 200:
                file = held[1]
                for first in range(0, len(steps), STEP.size):
                    file = apply_step(file, steps[first : first + STEP.size])
                    self.steps += 1
        if file is None:
            status, file = await link.ask("weights", "GET", f"/v1/weights/{version}")
            if status != 200:
                return None
        self.versions.setdefault(version, set()).add(file)
        return version, file


async def run_job(state, seconds_of_workers, nodes, rounds, kills=0):
    """Returns the job's status."""
    aggregator = Fragagg(state, "--threads", "256", port=free_port())
    port, chance = aggregator.port, random.Random(1)

    async def ask(*request):
        return await asyncio.to_thread(call, port, *request)

    try:
        keys = {"compression": {"wire": "bits"}, "rule": {"name": "fedavgm"}}
        await ask("POST", "/v1/jobs", job(nodes, rounds, 1.0, 30) | keys | KEEP_ALL)
        await ask("PUT", "/v1/jobs/1/weights", tensor_file(64 * BLOCKS, 0.5))
        workers = [Worker(port, f"desk-{i}", one) for i, one in enumerate(seconds_of_workers)]
        for kill in range(kills):
            while (await ask("GET", "/v1/status"))["weights"] < kill * (rounds - 2) // kills:
                await asyncio.sleep(0.01)
            for worker in chance.sample(workers, len(workers)):
                await asyncio.sleep(chance.random() * min(filter(None, seconds_of_workers)) / nodes)
                worker.start_again()
            aggregator.kill()
            aggregator.start()
            assert (await ask("GET", "/v1/status"))["state"] == "open", "the kill came too late"
        while (status := await ask("GET", "/v1/status"))["state"] != "finished":
            for worker in workers:
                if worker.life.done():
                    worker.life.result()
            await asyncio.sleep(0.1)
    finally:
        aggregator.kill()
    for worker in workers:
        worker.life.cancel()
        for version, files in worker.versions.items():
            assert files == {(state / f"weights/{version:08}.safetensors").read_bytes()}, version
    assert sum(worker.steps for worker in workers) > 0
    assert [one["taken"] for one in status["history"]] == [nodes] * rounds, status
    replay = subprocess.run([BINARY, "replay", "--state", state], capture_output=True, text=True)
    assert f"{rounds} rounds repeated; the weights are the recorded ones" in replay.stdout, replay
    return status


def main(folder):
    if sys.argv[1:] != ["--measure"]:
        status = asyncio.run(run_job(folder / "state", [None, 1, *[0.05] * 4], 4, 12, kills=2))
        # Without the repeated tasks, rounds would have waited for their deadline.
        assert not any(one["extended"] for one in status["history"]), status
        assert any(one["reissued"] for one in status["history"]), status
        return
    bad, medians = [None] * 2 + [10] * 5, []
    for name, seconds in ("without", [1] * 43), ("with", bad + [1] * 43):
        status = asyncio.run(run_job(folder / name, seconds, 40, 20))
        times = [one["seconds"] for one in status["history"]]
        medians.append(statistics.median(times))
        print(f"{name} the seven: rounds of", *(f"{one:.1f}" for one in times), "s", flush=True)
    print(f"the median round takes {medians[1] / medians[0]:.2f} times as long", flush=True)
    asyncio.run(run_job(folder / "killed", bad + [1] * 43, 40, 32, kills=10))
    print("after ten kills of the aggregator and of each worker, replay gives equal bits")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        main(Path(temporary))
