# SPDX-License-Identifier: Apache-2.0
"""Draws series of what happens to a laboratory with a grid, and compares it with a plain account.

No withdrawn image, and no model of one, is left anywhere but in the backups that the withdrawal
names. No saved label is lost but by a restore. The log has every action.
"""

import argparse
import collections
import copy
import json
import os
import random
import re
import shutil
import tempfile
from pathlib import Path

import samples
from served_laboratory import Laboratory
from services import Service, until
from standing_grid import StandingGrid, jobs, run

PEOPLE, CLASSES, PATIENTS = ("anna", "ben"), ("cells", "fibres"), range(6)
STEPS = 12


def files_of(patient):
    """Their contents, by their names."""
    return {
        f"{name}/P{patient}.png": Path(f"pool/{name}/{name}-{patient:03}.png").read_bytes()
        for name in CLASSES
    }


def file_with(folder, contents):
    for root, _, names in os.walk(folder):
        for name in names:
            try:
                stored = Path(root, name).read_bytes()
            except FileNotFoundError:
                continue
            if any(content in stored for content in contents):
                return Path(root, name)
    return None


class Series:
    """Each person has one project. `labels` has a key for each file that it should have."""

    def __init__(self, lab, seed, tally):
        self.lab, self.draw, self.tally = lab, random.Random(seed), tally
        self.actions, self.backups = [], []
        self.people, self.labels = {}, {name: {} for name in PEOPLE}
        self.withdrawn = {name: set() for name in PEOPLE}
        for name in PEOPLE:
            self.people[name] = own = lab.invite(name).new_project(name)
            own.ask("/v1/sharing", {"grid": True})
            self.actions += [("(operator)", "invite"), (name, "create"), (name, "change grid")]
            for patient in [*range(6, 12), *self.draw.sample(PATIENTS, 3)]:
                self.upload(name, patient)

    def upload(self, name, patient=None):
        patient = self.draw.choice(PATIENTS) if patient is None else patient
        for file, content in files_of(patient).items():
            status = self.people[name].put(file, content)[0]
            assert status == (410 if patient in self.withdrawn[name] else 200), status
            if status == 200:
                self.labels[name].setdefault(file, None)

    def label(self, name):
        file = self.draw.choice(sorted(self.labels[name]))
        self.labels[name][file] = label = self.draw.choice(CLASSES)
        self.people[name].ask("/v1/corrections", {"image": file, "class": label})

    def task(self, name):
        return self.people[name].ask("/v1/task")["task"] or {"state": "none"}

    def train(self, name):
        """It goes on with the next step before its turn, with its job, or after its end."""
        if self.task(name)["state"] == "running":
            return
        self.people[name].ask("/v1/task", {"do": "train", "grid": True})
        self.actions.append((name, "start task"))
        moment = self.draw.choice(["at once", "with its job", "at its end"])
        if moment == "with its job":
            until(lambda: self.jobs_of(name) or self.task(name)["state"] != "running", moment)
        elif moment == "at its end":
            self.people[name].wait_for_task()
        self.tally[f"train, {moment}"] += 1

    def jobs_of(self, name):
        return [one for one in jobs().values() if self.people[name].project in one["name"]]

    def present(self, name):
        return [one for one in PATIENTS if set(files_of(one)) <= set(self.labels[name])]

    def withdraw(self, name):
        if not self.present(name):
            return
        patient, own = self.draw.choice(self.present(name)), self.people[name]
        if self.task(name)["state"] == "running":
            own.ask("/v1/task/stop", {})
            self.actions.append((name, "stop task"))
            until(lambda: self.task(name)["state"] != "running", "its end")
        done = own.ask("/v1/withdrawal", {"files": list(files_of(patient))})
        assert (done["files"], done["left_on"]) == (2, []) and not self.jobs_of(name), done
        self.account(name, [name], patient, done)

    def withdraw_everywhere(self, name):
        if self.present(name):
            patient = self.draw.choice(self.present(name))
            done = json.loads(self.lab.command("withdraw", f"P{patient}", "--json"))
            self.account("(operator)", PEOPLE, patient, done)

    def account(self, by, names, patient, done):
        assert len(done["backups"]) == len(self.backups)
        self.actions.append((by, "withdraw"))
        for name in names:
            self.withdrawn[name].add(patient)
        self.compare()

    def back_up(self, _):
        folder = f"backups/{len(self.backups)}"
        self.lab.command("backup", folder)
        self.backups.append((folder, copy.deepcopy(self.labels), self.people.copy()))
        self.actions.append(("(operator)", "back up"))

    def restore(self, _):
        if not self.backups:
            return self.back_up(_)
        folder, labels, people = self.draw.choice(self.backups)
        self.labels = copy.deepcopy(labels)
        self.lab.kill_and_start(lambda: (self.lab.restore(folder), self.lab.command("check")))
        for name in PEOPLE:
            if people[name].token != self.people[name].token:
                assert people[name].request("GET", "/v1/files")[0] == 401
                self.invite_again(name)
        return self.compare()

    def invite_again(self, name):
        self.people[name] = self.lab.invite(name, "--returning").within(self.people[name].project)
        self.actions.append(("(operator)", "invite"))

    def revoke(self, name):
        self.lab.command("revoke", name)
        self.actions.append(("(operator)", "revoke"))
        assert self.people[name].request("GET", "/v1/files")[0] == 401
        until(lambda: name not in self.lab.command("tasks"), "the end of their task")
        self.invite_again(name)

    def kill(self, _):
        self.lab.kill_and_start()
        self.compare()

    def compare(self):
        for name, own in self.people.items():
            gone = {file: one for p in self.withdrawn[name] for file, one in files_of(p).items()}
            for file in gone:
                self.labels[name].pop(file, None)
                assert own.request("GET", f"/files/own/thumbnail.jpg?image={file}")[0] == 404
            assert own.ask("/v1/files")["files"] == sorted(self.labels[name])
            saved = {file: label for file, label in self.labels[name].items() if label}
            assert own.ask("/v1/images")["corrections"] == saved
            assert not (left := file_with(own.folder().parent, gone.values())), left
            # The tables and the report of a model name its images.
            assert not file_with(own.folder() / "work/models", [file.encode() for file in gone])
            self.tally["models seen"] += len(own.ask("/v1/project")["models"])

    def play(self):
        steps = [self.upload, self.label, self.label, self.train, self.train, self.withdraw]
        steps += [self.withdraw_everywhere, self.back_up, self.restore, self.restore]
        for step in self.draw.choices([*steps, self.revoke, self.kill], k=STEPS):
            self.tally[step.__name__] += 1
            step(self.draw.choice(PEOPLE))
        for name, own in self.people.items():
            if self.task(name)["state"] == "running":
                own.ask("/v1/task/stop", {})
                self.actions.append((name, "stop task"))
        until(lambda: len(jobs()) == 1, "a grid with only the job of another")
        self.compare()
        everywhere = set.intersection(*self.withdrawn.values())
        gone = [content for patient in everywhere for content in files_of(patient).values()]
        until(lambda: not any(file_with(one, gone) for one in ("grid", "desk")), "a clean grid")
        log = json.loads(self.lab.command("log", "--json"))
        told = [(one["by"], one["action"]) for one in log if one["by"] != "(server)"]
        assert [one for one in told if one[1] != "end task"] == self.actions, (told, self.actions)
        assert not file_with("records", [f"/P{patient}.".encode() for patient in PATIENTS])


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--series", type=int, default=2)
    parser.add_argument("--seed", type=int, default=1)
    asked, tally = parser.parse_args(), collections.Counter()
    samples.encoder()
    run("frag synth pool --size 128x128 --per-class 12")
    with StandingGrid() as grid:
        grid.open()
        grid.enter_context(grid.worker("desk"))
        # The laboratory has the same invitation, and must leave this job alone.
        run("frag cut pool other.frag --tile 32 --angles 0")
        grid.enter_context(mirror := Service("mirror", "fragd other.frag --port 0"))
        url = re.search(r"http://\S+", mirror.says("listening on http").log.read_text())[0]
        keys = 'name="other"', f'mirrors=["{url}"]', 'model="mlp"', "input=8", "rounds=1"
        Path("job.toml").write_text("\n".join([*keys, "[sample]", "count=8"]))
        run("fragtrain submit job.toml --invitation anna.json")
        for seed in range(asked.seed, asked.seed + asked.series):
            print("series", seed, flush=True)
            with Laboratory() as lab:
                lab.open("--encoder encoder --grid anna.json --records records")
                Series(lab, seed, tally).play()
            for folder in "lab", "records", "backups":
                shutil.rmtree(folder, ignore_errors=True)
        assert [one["name"] for one in jobs().values()] == ["other"]
    print(dict(sorted(tally.items())))


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    main()
