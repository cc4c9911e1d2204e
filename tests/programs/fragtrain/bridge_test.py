# SPDX-License-Identifier: Apache-2.0
"""fragboinc is killed at random moments: no lease is lost, and no task is done twice.

A thread stands for the hosts and the daemons of a BOINC project. It finishes work units at once.

    bridge_test.py [SEED [KILLS]]
"""
import json
import os
import random
import re
import sqlite3
import struct
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "server/aggregator"))
from boinc_project import database, make_project
from brakes import kill_at
from fragagg_process import Fragagg, call, job, request, weights_file
from programs import BIN, program

SEED = int(sys.argv[1]) if len(sys.argv) > 1 else 1
KILLS = int(sys.argv[2]) if len(sys.argv) > 2 else 12
NODES = 4
# At least: the bridge saves its state for each result, and writes and stages each task.
EVENTS_OF_ROUND = 9 * NODES


def result_of(lease):
    """A change of the weights, with the report that names its task."""
    file = weights_file([0.01 * (lease["part"] + 1)] * 5)
    length, = struct.unpack_from("<Q", file)
    header = json.loads(file[8:8 + length])
    report = {"task": lease["task"], "fragments": 1, "loss": 0.5}
    header["__metadata__"] = {"frag": json.dumps({"report": report})}
    text = json.dumps(header).encode()
    text += b" " * (-len(text) % 8)
    return struct.pack("<Q", len(text)) + text + file[8 + length:]


class Hosts(threading.Thread):
    def __init__(self, project):
        super().__init__()
        self.project, self.done, self.over = project, [], threading.Event()

    def run(self):
        with sqlite3.connect(self.project / "units.sqlite", timeout=60) as units:
            while not self.over.wait(0.01):
                query = "SELECT name, task FROM units WHERE state = 'unsent'"
                for name, task in units.execute(query).fetchall():
                    self.finish(name, json.loads((self.project / "download" / task).read_text()))
                    units.execute("UPDATE units SET state = 'ended' WHERE name = ?", (name,))
                    units.commit()

    def finish(self, unit, lease):
        file = self.project / "upload" / f"{unit}_0_r1_0"
        file.write_bytes(result_of(lease))
        for script in (["frag_check", file], ["frag_assimilate", 1, file]):
            subprocess.run([self.project / "bin" / script[0], *map(str, script[1:])], check=True)
        self.done.append(lease["task"])


def closed_rounds(port):
    return sum(one["state"] == "closed" for one in call(port, "GET", "/v1/status")["history"])


def bridge_command(port, project):
    command = [project / "bin/frag_bridge", "--aggregator", f"http://127.0.0.1:{port}"]
    return [*command, "--mirror", "http://127.0.0.1:1"]


def main():
    # Each kill comes after that many events in the project's files, and before the job's end.
    moments = random.Random(SEED).choices(range(1, 61), k=KILLS)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        project = folder / "project"
        make_project(project)
        database(project).close()
        program("fragboinc", "prepare", "--project", project, "--installed")
        aggregator = Fragagg(folder / "rounds")
        rounds = sum(moments) // EVENTS_OF_ROUND + 2
        spec = job(NODES, rounds, 1.0, lease_s=600)
        number = call(aggregator.port, "POST", "/v1/jobs", spec)["job"]
        request(aggregator.port, "PUT", f"/v1/jobs/{number}/weights", weights_file([1.0] * 5))
        hosts = Hosts(project)
        hosts.start()
        command, bridge = bridge_command(aggregator.port, project), None
        try:
            for events in moments:
                kill_at(command, project, "*", events, stdout=subprocess.DEVNULL)
            print(f"{closed_rounds(aggregator.port)} of {rounds} rounds closed between the kills")
            assert closed_rounds(aggregator.port) < rounds
            bridge = subprocess.Popen(command, stdout=subprocess.DEVNULL)
            until = time.monotonic() + 240
            while closed_rounds(aggregator.port) < rounds:
                assert time.monotonic() < until, call(aggregator.port, "GET", "/v1/status")
                assert bridge.poll() is None, bridge.returncode
                time.sleep(0.1)
        finally:
            hosts.over.set()
            hosts.join()
            if bridge:
                bridge.terminate()
                bridge.wait(30)
            aggregator.stop()
        assert bridge.returncode == 0
        # The last number of a task counts the leases of its partition in the round.
        numbers = range(1, rounds + 1)
        expected = [f"1-{number}-{part}-1" for number in numbers for part in range(NODES)]
        assert sorted(hosts.done) == sorted(expected), (hosts.done, expected)
        replay = [os.path.join(BIN, "fragagg"), "replay", "--state", str(folder / "rounds")]
        said = subprocess.run(replay, capture_output=True, text=True, check=True).stdout
        assert re.search(r"equal|same|replayed", said), said


main()
