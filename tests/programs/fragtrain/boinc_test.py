# SPDX-License-Identifier: Apache-2.0
"""Debian's BOINC clients train a job, although one is killed and another one suspended.

`fragagg replay` computes the same weights again from the results, and `fragtrain worker` from the
same tasks.

    boinc_test.py [HOSTS [ROUNDS [PROJECT URL KEY]]]

The project is a stand-in, or a real one on this machine: PROJECT is its folder, which the test
changes as `fragboinc prepare` says, URL its address without a slash at the end, and KEY the account
key of a volunteer. Hosts of the stand-in run their own fragtrain, as with release 0.2.0;
boinc_bare_test.py tests the packed application.
"""
import contextlib
import os
import re
import shutil
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "server/aggregator"))
from boinc_project import Client, Scheduler, make_project
from fragagg_process import Fragagg, call, request
from programs import BIN, fragd, program, server

HOSTS = int(sys.argv[1]) if len(sys.argv) > 1 else 3
ROUNDS = int(sys.argv[2]) if len(sys.argv) > 2 else 2
REAL = sys.argv[3:6]
JOB = f"""mirrors = ["http://127.0.0.1:1"]
model = "small"
input = 32
nodes = {HOSTS}
rounds = {ROUNDS}
quorum = {(HOSTS - 1) / HOSTS - 0.01:.2f}
lease_s = 300
keep = 0
keep_weights = 0
[local]
epochs = 4
batch = 10
state = "mean"
[sample]
count = 300
"""


def wait(condition, what, seconds=240):
    until = time.monotonic() + seconds
    while not (found := condition()):
        assert time.monotonic() < until, what
        time.sleep(0.2)
    return found


def insert(path, before, text):
    """Inserts the text into an XML file, unless it is there."""
    content = path.read_text()
    if text not in content:
        path.write_text(content.replace(before, text + before, 1))


def change(path, text):
    """Replaces the settings and commands of an XML file by those in the text."""
    content = path.read_text()
    for line, start in re.findall(r"((<cmd>\w+|<\w+>).*)", text):
        content = re.sub(start + r"[^<]*</\w+>", line, content)
    path.write_text(content)


@contextlib.contextmanager
def real_project(project):
    """Starts a real project with what `fragboinc prepare` prints."""
    text = program("fragboinc", "prepare", "--project", project)
    application, settings, daemons = (
        "".join(text.partition(first)[1:]).partition(end)[0] + end + "\n"
        for first, end in (("<app>", "</app>"), ("<next_rpc_delay>", "</maintenance_delay>"),
                           ("<daemon>", "--script frag_assimilate</cmd>\n     </daemon>"))
    )
    insert(project / "project.xml", "</boinc>", application)
    insert(project / "config.xml", "</config>", settings)
    insert(project / "config.xml", "</daemons>", daemons)
    change(project / "config.xml", text.partition("3. Change")[2])
    one_task = "<max_jobs_in_progress><project><total_limit><jobs>1</jobs></total_limit></project>"
    (project / "config_aux.xml").write_text(f"<config>{one_task}</max_jobs_in_progress></config>\n")
    for command in ("bin/xadd", "yes | bin/update_versions", "bin/start"):
        subprocess.run(command, shell=True, cwd=project, check=True, stdout=subprocess.DEVNULL)
    try:
        yield
    finally:
        subprocess.run(["bin/stop"], cwd=project, check=True, stdout=subprocess.DEVNULL)


def numbers_of(file):
    length, = struct.unpack_from("<Q", file)
    return file[8 + length:]


def runs_task(client):
    with contextlib.suppress(subprocess.CalledProcessError, FileNotFoundError):
        return "active_task_state: EXECUTING" in client.command("--get_tasks")


def disturb(clients, start):
    """Kills a client during its task and starts it again; suspends another one for 20 seconds."""
    wait(lambda: runs_task(clients[0]), "no task runs on the first client")
    clients[0].kill()
    clients[0] = start(0)
    wait(lambda: runs_task(clients[1]), "no task runs on the second client")
    clients[1].command("--set_run_mode", "never", "20")


def url_of(aggregator):
    return f"http://127.0.0.1:{aggregator.port}"


def status_of(aggregator):
    return call(aggregator.port, "GET", "/v1/status")


def submit(stack, folder, state):
    """Returns a new aggregator with the job."""
    aggregator = Fragagg(folder / state)
    stack.callback(aggregator.process.kill)
    program("fragtrain", "submit", folder / "job.toml", "--aggregator", url_of(aggregator))
    return aggregator


def repeat_round(aggregator, number, parts):
    """Workers do these partitions of the open round, while idle members hold the others."""
    port, held = aggregator.port, {}
    # An ended worker may still hold a lease of this round. Joining under its name releases that.
    for earlier in status_of(aggregator)["workers"]:
        call(port, "POST", "/v1/workers", {"name": earlier["name"]})
    for member in range(HOSTS):
        token = call(port, "POST", "/v1/workers", {"name": f"idle-{number}-{member}"})["token"]
        lease = call(port, "POST", "/v1/tasks", {}, token)["lease"]
        held[lease["part"]] = lease["task"], token
    for task, token in map(held.get, parts):
        call(port, "DELETE", f"/v1/tasks/{task}", token=token)
    words = ["worker", "--aggregator", url_of(aggregator), "--threads", "1", "--device", "cpu"]
    workers = [subprocess.Popen([os.path.join(BIN, "fragtrain"), *words]) for _ in parts]
    try:
        wait(lambda: status_of(aggregator)["weights"] >= number, "the workers closed no round")
    finally:
        for worker in workers:
            worker.terminate()
            worker.wait()


def check_weights(volunteers, results, workers):
    """Workers reach the weights of the volunteers, bit for bit, if they do the same tasks."""
    tasks = [path.name.split("-") for path in results.iterdir()]  # JOB-ROUND-PART-...
    for number in range(1, ROUNDS + 1):
        repeat_round(workers, number, [int(task[2]) for task in tasks if int(task[1]) == number])
    theirs, ours = (request(one.port, "GET", f"/v1/weights/{status_of(one)['weights']}")[1]
                    for one in (volunteers, workers))
    assert numbers_of(theirs) == numbers_of(ours)


def main():
    if not shutil.which("boinc"):
        print("SKIPPED: BOINC WAS NOT TESTED; ./install-packages installs boinc-client")
        sys.exit(77)
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        program("frag", "synth", folder / "images", "--size", "284x213", "--per-class", 6)
        recipe = ["--tile", 64, "--split", "70/30"]
        program("frag", "cut", folder / "images", folder / "gels.frag", *recipe)
        project = Path(REAL[0]) if REAL else folder / "project"
        if REAL:
            stack.enter_context(real_project(project))
        else:
            make_project(project)
            program("fragboinc", "prepare", "--project", project, "--installed")
        _, mirror = stack.enter_context(fragd(str(folder / "gels.frag")))
        (folder / "job.toml").write_text(JOB.replace("http://127.0.0.1:1", mirror))
        aggregator = submit(stack, folder, "rounds")
        address = REAL[1] if REAL else stack.enter_context(Scheduler(project)).url
        key = REAL[2] if REAL else "0" * 32
        url = url_of(aggregator)
        words = ["run", "--project", project, "--aggregator", url, "--mirror", mirror]
        command = [os.path.join(BIN, "fragboinc"), *map(str, words)]
        stack.enter_context(server(*command, said=r"(waits for a host)", stream="stdout"))
        environment = os.environ | {"PATH": BIN + ":" + os.environ["PATH"]}

        def start(number):
            return Client(folder / f"host{number}", address, key, 31416 + number, environment)

        clients = [start(number) for number in range(HOSTS)]
        stack.callback(lambda: [client.stop() for client in clients])
        disturb(clients, start)
        if REAL:
            for command in ("bin/stop", "bin/start"):
                subprocess.run([command], cwd=project, check=True, stdout=subprocess.DEVNULL)
        wait(lambda: status_of(aggregator)["state"] == "finished", "no end", seconds=120 * ROUNDS)
        rounds = status_of(aggregator)["history"]
        print("seconds of the rounds:", *(round(one["seconds"]) for one in rounds))
        assert all(one["state"] == "closed" and one["reissued"] == 0 for one in rounds), rounds
        check_weights(aggregator, folder / "rounds/results", submit(stack, folder, "again"))
        aggregator.stop()
        replay = [os.path.join(BIN, "fragagg"), "replay", "--state", str(folder / "rounds")]
        subprocess.run(replay, check=True, stdout=subprocess.DEVNULL)


main()
