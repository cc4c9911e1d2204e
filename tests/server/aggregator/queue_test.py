# SPDX-License-Identifier: Apache-2.0
"""Two owners share an aggregator with tokens, which is killed between their jobs."""

import pathlib
import subprocess
import tempfile
import time

from fragagg_process import BINARY, Fragagg, call, job, numbers_of, request, weights_file

ROLES = {"anna": "submit", "ben": "submit", "olga": "operate", "desk": "worker"}


class Grid:
    def __init__(self, state):
        self.state = state
        self.tokens = {name: self.add_token(name, role) for name, role in ROLES.items()}
        self.aggregator = Fragagg(state)

    def add_token(self, name, role):
        command = [BINARY, "token", "add", name, "--role", role, "--state", self.state]
        return subprocess.check_output(command, text=True).strip()

    def restart(self):
        self.aggregator.kill()
        self.aggregator = Fragagg(self.state)

    def call(self, who, method, path, body=None, expect=(200, 201)):
        token = self.tokens.get(who, who)
        return call(self.aggregator.port, method, f"/v1/{path}", body, token, expect)

    def enqueue(self, owner):
        """The first weights are the job's number."""
        number = self.call(owner, "POST", "jobs?queue=1&owner=olga", job(1, 1, 1.0, 600))["job"]
        self.call(owner, "PUT", f"jobs/{number}/weights", weights_file([number]))
        return number

    def work(self):
        """Does the only task of the next job, and returns that job."""
        session = self.call("desk", "POST", "workers", {"name": "desk"})["token"]
        lease = self.call(session, "POST", "tasks", {})["lease"]
        path = f"/v1/weights/{lease['weights']}"
        assert numbers_of(request(self.aggregator.port, "GET", path, None, session)[1]) == [
            lease["job"]
        ]
        self.call(session, "PUT", f"tasks/{lease['task']}/result", weights_file([0.5]))
        assert self.call(session, "POST", "tasks", {})["state"] == "finished"
        return lease["job"]


def check_turns_and_rights(grid):
    for owner in "anna", "anna", "anna", "ben", "ben", "ben":
        grid.enqueue(owner)
    listed = {one["job"]: one for one in grid.call("desk", "GET", "jobs")["jobs"]}
    assert [listed[number].get("ahead") for number in (1, 4, 2, 5)] == [None, 1, 2, 3], listed
    assert listed[4]["owner"] == "ben"
    grid.call("ben", "POST", "jobs", job(1, 1, 1.0), expect=[409])
    for verb in "pause", "stop":
        refusal = grid.call("ben", "POST", f"jobs/1/{verb}", {}, expect=[403])
        assert "belongs to anna" in refusal["detail"]
    grid.call("ben", "PUT", "jobs/2/weights", weights_file([2]), expect=[403])
    grid.call("anna", "POST", "jobs/3/stop", {"reason": "a mistake"})
    grid.call("olga", "POST", "jobs/6/stop", {"reason": "too many"})
    reasons = [grid.call("desk", "GET", f"jobs/{n}")["events"][-1]["text"] for n in (3, 6)]
    assert reasons == ["by anna: a mistake", "by olga: too many"], reasons
    order = []
    for _ in range(4):
        grid.restart()
        order.append(grid.work())
    assert order == [1, 4, 2, 5], order
    assert not list((grid.state / "queue").iterdir())


def check_removal(grid):
    grid.call("anna", "DELETE", "jobs/5", expect=[403])
    for number in 1, 2, 3, 5, 6:
        grid.call("olga", "DELETE", f"jobs/{number}")
    grid.restart()
    assert [one["job"] for one in grid.call("desk", "GET", "jobs")["jobs"]] == [4]
    assert "removed" in grid.call("desk", "GET", "jobs/5", expect=[404])["detail"]
    assert [len(list((grid.state / name).iterdir())) for name in ("weights", "results")] == [2, 1]
    while [path.name for path in grid.state.glob("jobs/*")] != ["4"]:
        time.sleep(0.1)
    assert grid.enqueue("anna") == grid.work() == 7


def check_lost_file(grid):
    running, lost, last = [grid.enqueue("anna") for _ in range(3)]
    (grid.state / "queue" / f"{lost:08}.safetensors").unlink()
    assert [grid.work(), grid.work()] == [running, last]
    assert "submit it again" in grid.call("anna", "GET", f"jobs/{lost}")["reason"]


def main():
    with tempfile.TemporaryDirectory() as folder:
        grid = Grid(pathlib.Path(folder, "state"))
        try:
            check_turns_and_rights(grid)
            check_removal(grid)
            check_lost_file(grid)
        finally:
            grid.aggregator.stop()
        subprocess.run([BINARY, "replay", "--state", grid.state, "--job", "4"], check=True)


if __name__ == "__main__":
    main()
