# SPDX-License-Identifier: Apache-2.0
"""A plain frag cut keeps each specimen in one split, or asks; so do repeated cuts and updates."""

import contextlib
import csv
import itertools
import json
import os
import re
import shutil
import signal
import stat
import subprocess
import tempfile
from pathlib import Path

import brakes
from layouts import save, write
from patients import CLASSES, field_of, parts, patients, sources, strangers
from PIL import Image

from programs import BIN, program

TILES = "--tile", 64, "--angles", 0
BY_NAME = "in/{c}/patient-{p}_{f}.png"
FINGERPRINTS = Path("d.frag.fingerprints")


def cut(*more, to="d.frag", status=0):
    return program("frag", "cut", "in", to, *TILES, *more, status=status)


def divided_patients(dataset="d.frag"):
    names = {}
    if (key := Path(dataset + ".key.csv")).exists():
        names = dict(csv.reader(key.read_text().splitlines()))
    splits = {}
    for name, row in sources(dataset).items():
        patient = re.search(r"patient-\d+", names.get(name, name))[0]
        splits.setdefault(patient, set()).add(row["split"])
    return [patient for patient, its in splits.items() if len(its) > 1]


def answers_to(question):
    """Runs each printed command from the start, and yields its options."""
    path = {**os.environ, "PATH": BIN + os.pathsep + os.environ["PATH"]}
    assert not Path("d.frag").exists() and not Path("d.frag.part").exists()
    for command in re.findall(r"^ +(frag cut .*)$", question, re.M):
        if "--table" not in command:
            shutil.rmtree("d.frag", ignore_errors=True)
            subprocess.run(["bash", "-c", command], env=path, check=True, capture_output=True)
            yield command.partition("--angles 0 ")[2]


def check_patients_stay_whole():
    patients(BY_NAME)
    said = cut()
    assert not divided_patients() and len(parts("d.frag")) == 12
    assert re.search(r"^test +healthy +4 +36 +1$", said, re.M), said
    assert re.search(r"\nspecimens: from parts of names like .*\n$", said), said
    report = json.loads(cut("--anonymous", "--json", to="anonymous.frag"))
    assert not divided_patients("anonymous.frag")
    assert report["splits"]["train"]["healthy"]["specimens"] == 4, report
    assert "patient" not in Path("anonymous.frag/sources.jsonl").read_text()
    for literal in ["--no-survey"], ["--group", "(.*)"]:
        cut("--force", *literal, to="literal.frag")
        assert divided_patients("literal.frag")


def check_too_few_specimens():
    patients(BY_NAME, [0, 2, 4, 6, 8, 10])
    patients(BY_NAME, [1], range(6))
    question = cut(status=3)
    assert 'the class "diseased" would be missing from' in question, question
    groups = {options: len(parts("d.frag")) for options in answers_to(question)}
    assert groups == {"--groups d.frag.groups.csv": 7, "--group '(.*)'": 30, "--split train": 7}


def check_channel_files():
    for channel in 1, 2:
        strangers(f"in/{{c}}/A0{{i}}_w{channel}.png", seed=channel)
    for more in [], ["--anonymous"]:
        assert "A00_w1.png and " in cut(*more, status=3)
    found = [(len(sources("d.frag")), len(parts("d.frag"))) for _ in answers_to(cut(status=3))]
    assert found == [(16, 16), (32, 16), (32, 32)], found


def check_specimens_across_folders():
    patients("in/train/{c}/patient-{p}_{f}.png", fields=range(3))
    patients("in/test/{c}/patient-{p}_{f}.png", fields=[3])
    question = cut(status=3)
    assert "images of one specimen lie in several splits" in question, question
    divided = {options: len(divided_patients()) for options in answers_to(question)}
    assert divided == {"--split 70/15/15": 0, "--group '(.*)'": 12}

    # Splits that the user has stated stand, and such a dataset can still be updated.
    said = json.loads(
        cut("--json", "--labels", "(?P<split>[^/]+)/(?P<class>[^/]+)/", to="own.frag")
    )
    assert "lie in several splits" in str(said["notes"]), said
    assert all(name.startswith(row["split"]) for name, row in sources("own.frag").items())
    assert json.loads(program("frag", "update", "in", "own.frag", "--json"))["unchanged"] == 48


def check_specimens_across_a_table():
    rows = []
    for file, p in patients("in/patient-{p}_{f}.png").items():
        rows.append(f"{file[3:]},{CLASSES[p % 2]},{'test' if '_d' in file else 'train'}")
    write("in/labels.csv", "\n".join(["file,label,split", *rows]))
    assert [len(divided_patients()) for _ in answers_to(cut(status=3))] == [0, 12]


def check_a_second_question_has_its_own_table():
    patients(BY_NAME, [0, 2, 4, 6])
    patients(BY_NAME, [1], range(6))
    cut(status=3)
    first = Path("d.frag.groups.csv").read_text()
    patients(BY_NAME, [8, 10])
    assert next(answers_to(cut(status=3))) == "--groups d.frag.groups-2.csv"
    assert not divided_patients() and Path("d.frag.groups.csv").read_text() == first


def check_groups_that_are_stated_in_part():
    files = patients(BY_NAME)

    def state(*names):
        rows = (f"{file[3:]},{names[p]}" for file, p in files.items() if p < len(names))
        write("some.csv", "\n".join(["source,group", *rows]))

    state("A", "B", "A")
    cut("--groups", "some.csv")
    assert not divided_patients() and len(parts("d.frag")) == 11
    state("A", "B", "C")
    command = os.path.join(BIN, "frag"), "cut", "in", "d.frag", "--groups", "some.csv"
    assert "only joins groups" in subprocess.run(command, capture_output=True, text=True).stderr


def check_blank_images_join_no_patients():
    patients(BY_NAME)
    for p in range(12):
        save(f"in/{CLASSES[p % 2]}/patient-{p}_z.png", Image.new("L", (128, 128), 255))
    cut("--group", r"(patient-\d+)")
    assert len(parts("d.frag")) == 12
    program("frag", "check", "d.frag")


def check_a_table_of_patients_that_is_not_utf8():
    rows = [f"{file[3:]};Müller {p}" for file, p in patients(BY_NAME).items()]
    for name, encoding in ("in/patients.csv", "cp1252"), ("in/patients.txt", "utf-16"):
        Path(name).write_text("\n".join(["file;patient", *rows]), encoding)
        assert re.search("seems to name the specimens.*CSV UTF-8", cut(status=3)), name
        os.remove(name)


def check_a_table_of_classes_that_is_not_utf8():
    rows = [f"{file[3:]};Körner {p % 2}" for file, p in patients("in/{p}_{f}.png").items()]
    Path("in/labels.csv").write_text("\n".join(["file;class", *rows]), "cp1252")
    assert "CSV UTF-8" in cut(status=3)


def check_what_joins_the_folder_later():
    strangers("in/{c}/{i}.png")
    cut()
    rows = (f"{name},P{i // 2}" for i, name in enumerate(sources("d.frag")))
    write("in/patients.csv", "\n".join(["file,patient", *rows]))
    ways = ("cut", "in", "d.frag"), ("update", "in", "d.frag")
    for way in ways:
        assert "patients.csv" in str(json.loads(program("frag", *way, "--json"))["notes"]), way
    strangers("in/test/{c}/{i}.png", 2, seed=1)
    for way in ways:
        assert "seems to be a test image" in program("frag", *way, status=3), way
    cut("--no-survey")
    assert len(sources("d.frag")) == 20


def check_arrivals_across_folders():
    patients("in/train/{c}/patient-{p}_{f}.png", range(8), [0])
    patients("in/test/{c}/patient-{p}_{f}.png", range(8, 12), [0])
    cut()
    patients("in/train/{c}/patient-{p}_{f}.png", fields=[1, 2, 3])
    assert "would join two splits" in program("frag", "update", "in", "d.frag", status=3)


def check_a_word_of_the_names_is_no_specimen():
    """Most names of one class have a further letter, and those patients are brighter."""
    for p, f in itertools.product(range(14), range(6)):
        letter = "P1" if p % 2 or p < 10 else "Q"
        pixels = field_of(p, f) // 2 + (0 if "P" in letter else 120)
        save(f"in/{CLASSES[p % 2]}/patient-{p}{letter}_{f}.png", pixels)
    cut()
    # The two patients with Q have shorter names, and may be taken for one.
    assert len(parts("d.frag")) > 12 and not divided_patients()


def check_withdrawal_spares_a_joined_patient():
    rows = (f"{file[3:]},{p % 6}" for file, p in patients(BY_NAME).items())
    write("pairs.csv", "\n".join(["source,group", *rows]))
    cut("--groups", "pairs.csv")
    program("frag", "withdraw", "d.frag", "--group", "patient-2")
    left = {re.search(r"\d+", name)[0] for name in sources("d.frag")}
    assert len(sources("d.frag")) == 44 and "2" not in left


def check_repeated_cut():
    strangers("in/{c}-{i}.png")
    names = sorted(os.listdir("in"))

    def label(groups):
        rows = [f"{name},{kinds[name]},{groups.get(name, name)}" for name in names]
        write("in/labels.csv", "\n".join(["file,label,patient", *rows]))

    kinds = {name: name.partition("-")[0] for name in names}
    label({})
    cut()
    before = sources("d.frag")
    one, other = [name for name in names if before[name]["split"] == "train"][:2]
    tested = next(name for name in names if before[name]["split"] == "test")

    kinds[one] = "healthy"
    label({one: "P1", other: "P1"})
    assert "corrected labels of 1 image" in str(json.loads(cut("--json"))["notes"])
    after = sources("d.frag")
    assert after[one]["class"] != before[one]["class"] and after[one]["group"] == "P1"
    assert all(after[name]["split"] == before[name]["split"] for name in names)

    label({one: "P1", other: "P1", tested: "P1"})
    assert "two splits" in cut(status=3)
    label({one: "P1", other: "P1"})
    save("in/" + one, field_of(3, 3))
    assert "frag update" in cut(status=2)
    assert sources("d.frag") == after


def check_specimens_that_show_later():
    patients(BY_NAME, fields=[0])
    cut()
    patients(BY_NAME)
    program("frag", "update", "in", "d.frag")
    assert len(sources("d.frag")) == 48 and not divided_patients()


def check_fingerprints():
    strangers("in/{c}/{i}.png")
    cut()
    assert stat.S_IMODE(FINGERPRINTS.stat().st_mode) == 0o600
    intact = FINGERPRINTS.read_bytes()
    record = len(intact) // 16

    def finds_copy(number):
        original, copy = f"diseased/{number}.png", f"diseased/copy-{number}.jpg"
        save("in/" + copy, Image.open("in/" + original), quality=92)
        program("frag", "update", "in", "d.frag")
        return frozenset([original, copy]) in parts("d.frag")

    # Only the fingerprints can tell what the stored images show.
    store = Path("d.frag/store/00000.tar")
    stored = store.read_bytes()
    store.write_bytes(bytes(len(stored)))
    assert finds_copy(0)
    store.write_bytes(stored)

    damaged = bytes(byte ^ (i % record == 999) for i, byte in enumerate(intact))
    for number, content in enumerate([damaged, intact[:99], b"\xff" * len(intact)], 1):
        FINGERPRINTS.write_bytes(content)
        assert finds_copy(number) and FINGERPRINTS.stat().st_size == (17 + number) * record

    os.remove("in/healthy/0.png")
    program("frag", "update", "in", "d.frag", "--remove")
    assert FINGERPRINTS.stat().st_size == 19 * record
    program("frag", "withdraw", "d.frag", "--image", "healthy/1.png")
    assert not FINGERPRINTS.exists()


def check_kills():
    """Whichever file was written last, there is no dataset or the final one."""
    patients(BY_NAME)
    cut(to="whole.frag")
    command = [os.path.join(BIN, "frag"), "cut", "in", "out/d.frag", *TILES]
    outcomes = set()
    for steps in itertools.count(1):
        shutil.rmtree("out", ignore_errors=True)
        os.mkdir("out")
        process = brakes.start_stopped(
            command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        )
        with process, brakes.Brake(process, "out") as brake:
            for _ in range(steps):
                brake.go()
                if not brakes.has_stopped(process):
                    break
            process.kill()
        outcomes.add(is_there := Path("out/d.frag").exists())
        if not is_there:
            cut(to="out/d.frag")
        assert sources("out/d.frag") == sources("whole.frag"), steps
        if process.returncode != -signal.SIGKILL:
            break
    assert process.returncode == 0 and outcomes == {False, True}


for check in [one for name, one in list(globals().items()) if name.startswith("check_")]:
    with tempfile.TemporaryDirectory() as work, contextlib.chdir(work):
        check()
