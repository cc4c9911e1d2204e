# SPDX-License-Identifier: Apache-2.0
"""What 0.6.0 stored gives the answers that 0.6.0 gave, and its work goes on.

release_0_6_0_test.py [PART...]   default: all of PARTS

Each part returns its answers; make_0_6_0.py recorded them with the same functions.
"""

import hashlib
import json
import os
import shutil
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from release_0_3_0_test import TRAINED
from release_0_4_0_test import (
    COUNTED,
    TIES,
    changed_pixels,
    frag,
    notes_of,
    opened,
    read,
    with_mistake,
)
from release_0_5_0_test import (
    areas,
    introduction,
    people_of,
    rename_records,
)
from served_laboratory import Laboratory, Person
from standing_grid import run
from stored_release import Release, distance, only, table
from workbench_page import Page

from programs import fragd

Answers = dict[str, Any]

PREDICT = "fragtrain predict models/network images/heats -o stopped/areas.csv --threads 1"
SIMULATE = "fragtrain simulate simulated.toml --data masks.frag --threads 1 --keep progress"
SIMULATE += " --weights simulated.safetensors"
STUDY = "-o study --reference cast"
OF_LABORATORY = "--records records"
PATIENT = "P8"
WITHDRAWN = f"{PATIENT}.png"


def masks() -> Answers:
    """The dataset gives the same bytes by itself and through a mirror."""
    frag("verify", "masks.frag", "--pixels")
    drawn = "--split train --count 12 --masks --balance masks --format raw"
    run(f"frag sample masks.frag {drawn} -o drawn.tar")
    with fragd("masks.frag") as (_, mirror):
        run(f"frag fetch {mirror} {drawn} -o fetched.tar")
    content = Path("drawn.tar").read_bytes()
    assert content == Path("fetched.tar").read_bytes()
    return {"info": frag("info", "masks.frag"), "tar": hashlib.sha256(content).hexdigest()}


def network() -> Answers:
    images, changed = changed_pixels("models/network", "network")
    assert changed <= TIES, changed
    planted = changed_pixels(with_mistake("models/network", "conv1.weight", 2), "network")[1]
    assert planted > 10 * TIES, f"the limit would hardly show a wrong layer: {planted}"
    return introduction("models/network") | {"images": areas(images)}


def kept_of_prediction() -> set[Path]:
    return set(Path("stopped/areas.partial").glob("*.kept"))


def prediction() -> Answers:
    """It goes on with the kept parts, except those that a withdrawal has deleted."""
    os.environ["XDG_STATE_HOME"] = os.path.abspath("record")
    before = kept_of_prediction()
    run("frag cut images/heats heats.frag --tile 32 --angles 0 --split train")
    run("frag withdraw heats.frag --image aged/P4/0.png")
    assert set() < kept_of_prediction() < before, "the withdrawal must delete only its own"
    said = notes_of(*PREDICT.split())
    assert "going on with" in said, said
    assert os.listdir("stopped") == ["areas.csv"]
    return {"rows": [only("image share_pearlite", row) for row in table("stopped/areas.csv")]}


def simulation() -> Answers:
    """It was killed after the first of four rounds."""
    said = notes_of(*SIMULATE.split())
    assert "resuming after 1 round" in said, said
    head = opened(Path("simulated.safetensors").read_bytes())[1]["head.weight"]
    job = Path("simulated.toml")
    job.write_text(job.read_text().replace("rounds = 4", "rounds = 3"))
    run(SIMULATE)
    lost = abs(opened(Path("simulated.safetensors").read_bytes())[1]["head.weight"] - head).max()
    assert lost > 10 * TRAINED, f"the limit would hardly show a lost round: {lost}"
    return {"head": head.tolist()}


def studied(results: str) -> Answers:
    said: Answers = json.loads(run(f"fragtrain study {results} {STUDY} --json"))
    return said


@dataclass(frozen=True, eq=False)
class Corrected:
    """A figure of 0.6.0 that the changelog lists as corrected, and how far that may move it."""

    then: float
    reach: float

    def __eq__(self, now: Any) -> bool:
        return bool(abs(now - self.then) <= self.reach)

    def __hash__(self) -> int:
        return 0


def with_corrections(study: Answers, points: int) -> Answers:
    """Since 0.7.0, specimens share their points, and chords lie in all directions.

    A share may move by one of the `points` that each specimen has. The maps have
    boundaries along rows and columns, for which 0.6.0 erred most.
    """

    def figure(measure: str, then: Any, size: float) -> Any:
        reach = {"share": 1 / points, "intercept": 0.27 * size}.get(measure)
        return then if reach is None else Corrected(then, reach)

    for row in study["conditions"] + study.get("differences", []):
        size = row["high"] or 0
        for key in row.keys() & {"mean", "sd", "difference", "low", "high"}:
            row[key] = figure(row["measure"], row[key], size)
    measures = dict.fromkeys((row["measure"], row["class"]) for row in study["conditions"])
    for row in study.get("specimens", []):
        values = zip(measures, row["values"], strict=True)
        row["values"] = [figure(measure, one, one or 0) for (measure, _), one in values]
    return study


def study() -> Answers:
    """The named points count again, also when a result of today joins the stored one."""
    stored, again = with_corrections(read("study/study.json"), 10), studied("result")
    figures = "conditions", "differences", "specimens"
    for key in figures:
        distance(again[key], stored[key], COUNTED, key)
    shutil.copytree("images/new-steel", "later/cast/P7")
    run("fragtrain predict models/network later --threads 1 --pixel-size 0.5 --result today")
    points = table("study/points.csv")
    joined = studied("result today")
    assert table("study/points.csv")[: len(points)] == points
    return {key: again[key] for key in figures} | {
        "count": only("corrects drawn named", again["count"]),
        "verdicts": [only("column verdict", one) for one in again["measures"]],
        "joined": [only("condition specimen images", one) for one in joined["specimens"]],
    }


def look_at(lab: Laboratory, member: Person) -> None:
    """Each step of its page shows what the project has."""
    with lab.browser() as chromium:
        page = Page(chromium, member)
        page.tab.load(f"{member.url}/projects/{member.project}/")
        page.wait_for("#found[data-result]")
        page.open_image("#answers .thumbnail")
        page.wait_for("#viewer-about .beside-map")
        page.press("Escape")
        for step, shown in ("model", "#verdict b"), ("study", "#study-assignment td"):
            page.click(f"#{step}-tab")
            page.wait_for(shown)
            page.check_fit()
        assert "cannot be shown" not in page.tab.value("document.body.textContent")
        page.close()


def laboratory() -> Answers:
    """Its study has named points that no run has used yet."""
    rename_records()
    with Laboratory() as lab:
        logged = json.loads(lab.command("log", "--json"))
        lab.open(OF_LABORATORY)
        anna, gone = people_of(lab)
        assert gone.request("GET", "/v1/laboratory")[0] == 401
        steel = anna.within(read("laboratory.json")["steel"])
        (stored,) = steel.ask("/v1/project")["studies"]
        steel.ask("/v1/task", only("do results reference points", stored) | {"study": 1})
        steel.wait_for_task()
        look_at(lab, steel)  # only now, since the stored study lacks its pictures
        projects = json.loads(lab.command("list", "--json"))["projects"]
        figures = read(steel.folder() / "work/studies/1/study/study.json")
        assert json.loads(lab.command("log", "--json"))[: len(logged)] == logged
        return {
            "log": [only("time by action id", one) for one in logged],
            "projects": {one["name"]: one["quota"] for one in projects},
            "points": steel.ask("/v1/studies/1/points"),
            "conditions": figures["conditions"],
        }


def renew_digests() -> None:
    """Of those files of the backup that name the folder in which it is unpacked."""
    listed = read("backup/backup.json")
    for name, entry in listed["files"].items():
        if os.getcwd().encode() in (content := Path("backup", name).read_bytes()):
            listed["files"][name] = f"{hashlib.sha256(content).hexdigest()} {entry.split()[1]}"
    Path("backup/backup.json").write_text(json.dumps(listed))


def backup() -> Answers:
    """Since the backup, the operator has withdrawn a patient and revoked a link."""
    renew_digests()
    with Laboratory() as lab:
        lab.restore("backup")
        checked = json.loads(lab.command("check", "--json"))
        project = read("laboratory.json")["clinic"]
        content = Path("lab/projects", project, "files/images", WITHDRAWN).read_bytes()
        lab.open(OF_LABORATORY)
        anna, gone = people_of(lab)
        assert gone.request("GET", "/v1/laboratory")[0] == 401
        clinic = anna.within(project)
        files = clinic.ask("/v1/files")["files"]
        assert WITHDRAWN not in files and clinic.put("again.png", content)[0] == 410
    return only("digests problems projects", checked) | {"files": files}


PARTS = {
    "masks": (masks, 0),
    "network": (network, TIES),
    "prediction": (prediction, TIES),
    "simulation": (simulation, TRAINED),
    "study": (study, COUNTED),
    "laboratory": (laboratory, COUNTED),
    "backup": (backup, 0),
}
RELEASE = Release("0.6.0", PARTS)

if __name__ == "__main__":
    recorded = RELEASE.recorded()
    with_corrections(recorded["study"], 10)
    with_corrections(recorded["laboratory"], 4)
    RELEASE.check(recorded)
