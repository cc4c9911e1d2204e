# SPDX-License-Identifier: Apache-2.0
"""What the operator of frag laboratory relies on.

laboratory_operator_test.py people    leavers, the queue, limits, quotas and withdrawals
laboratory_operator_test.py service   shares, health, certificates, encoders and backups
laboratory_operator_test.py hanging   a share that does not answer
"""

import datetime
import json
import os
import shutil
import ssl
import sys
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from itertools import count
from pathlib import Path
from unittest import mock

import samples
from hanging_share import Share, enter_own_mounts
from model_hub import Hub
from served_laboratory import Laboratory, openssl
from services import until

from programs import BIN, program

PATIENTS = b"Q-1", b"Q-2", b"Q-3", b"Q-4"
ENDLESS = {"from_scratch": True, "minutes": 1000}


def pool(per_class=6):
    program("frag", "synth", "images", "--size", "128x128", "--per-class", per_class)
    return sorted(Path("images").glob("*/*.png"))


def actions(lab):
    return [(one["by"], one["action"]) for one in json.loads(lab.command("log", "--json"))]


def tasks(lab):
    return [(one["name"], one["waiting"]) for one in json.loads(lab.command("tasks", "--json"))]


def train_endlessly(person, name):
    project = person.new_project(name)
    project.add("images")
    project.ask("/v1/settings", ENDLESS)
    project.ask("/v1/task", {"do": "train"})
    return project


def check_queue(lab, anna, ben):
    """Ben has asked first, but Anna gets the next turn, and predicts meanwhile."""
    quick = anna.new_project("Quick")
    quick.add("images")
    quick.train()
    first, second = train_endlessly(ben, "First"), train_endlessly(ben, "Second")
    own = train_endlessly(anna, "Own")
    until(lambda: tasks(lab) == [("First", False), ("Second", True), ("Own", True)], "the queue")
    quick.ask("/v1/task", {"do": "classify", "model": 1, "folder": "."})
    quick.wait_for_task()
    assert first.ask("/v1/task")["task"]["state"] == "running"

    lab.command("stop", "First")
    assert "operator" in first.wait_for_task("stopped")["problem"]
    assert "no task" in lab.command("stop", "First", status=4)
    until(lambda: tasks(lab) == [("Own", False), ("Second", True)], "Anna's turn")
    lab.command("revoke", "anna")
    until(lambda: tasks(lab) == [("Second", False)], "the end of her task")
    lab.command("hand-over", own.project, "ben")
    assert "revoked" in ben.within(own.project).wait_for_task("stopped")["problem"]
    assert ben.within(own.project).ask("/v1/sharing")["members"] == ["ben"]
    assert "--force" in lab.command("delete", "Second", status=7)
    lab.command("delete", "Second", "--force")
    assert not second.folder().exists()
    until(lambda: not tasks(lab), "an empty queue")
    return quick.project


def check_namesakes(lab, project):
    def opens(person):
        return person.within(project).request("GET", "/v1/files")[0] == 200

    def label(person, image):
        person.ask("/v1/corrections", {"image": image, "class": "cells"})
        person.ask("/v1/strokes", {"image": image, "class": "dot", "radius": 3, "points": [[9, 9]]})

    for options in (), ("--renew",):
        assert '"Quick"' in lab.command("invite", "anna", *options, status=7)
    first = lab.invite("anna", "--returning")
    assert opens(first)
    first = first.new_project("Labelled")
    first.add("images")
    first.ask("/v1/classes", {"of": "pixels", "to": "dot"})
    label(first, "cells/cells-000.png")
    left = first.within(None).new_project("Left")
    left.add("images")
    left.ask("/v1/corrections", {"image": "cells/cells-000.png", "class": "cells"})
    left.ask("/v1/sharing", {"add": "ben", "remove": "anna"})
    lab.command("revoke", "anna")
    assert '"Left"' in lab.command("invite", "anna", status=7)
    lab.command("backup", "before")
    newcomer = lab.invite("anna", "--newcomer")
    assert "--newcomer" in program("frag", "laboratory", "check", "--state", "before")
    assert not opens(newcomer) and newcomer.ask("/v1/laboratory")["projects"] == []
    lab.command("hand-over", "Quick", "anna")
    assert opens(newcomer)
    lab.command("hand-over", "Labelled", "anna")
    own = newcomer.within(first.project)
    earlier = own.ask("/v1/images")["authors"]["cells/cells-000.png"]
    assert earlier.startswith("anna(before-")
    assert earlier in (left.folder() / "work/corrections.csv").read_text()
    label(own, "cells/cells-001.png")
    authors = {"cells/cells-000.png": earlier, "cells/cells-001.png": "anna"}
    assert own.ask("/v1/images")["authors"] == authors == own.ask("/v1/labels")["paint"]["authors"]
    return newcomer.within(project)


def check_table_of_images(lab, person, files):
    """A withdrawal finds the files of rows that are not used, and leaves those that others need."""
    own = person.within(None).new_project("table")
    rows = [f"{i}.png,m{i}.png,field.png,T-{i},{'revoked' * (i == 1)}\n" for i in (1, 2, 3)]
    rows.append("4.png,../../lock,,T-4,\n")
    own.put("t.csv", "".join(["path,mask,region,specimen,not_used_because\n", *rows]).encode())
    for name in "1", "2", "3", "4", "m1", "m2", "m3", "field":
        own.put(f"{name}.png", files[-1].read_bytes() + name.encode())
    labels = {"from": "mask", "table": "t.csv", "values": {"a": 0, "b": 255}}
    own.ask("/v1/settings", {"recipe": {"labels": labels}})
    assert "outside the folder" in str(own.ask("/v1/images")["left_out"])
    assert "m1.png" in lab.command("withdraw", "T-1", "--dry-run")
    own.ask("/v1/withdrawal", {"files": ["1.png", "2.png"]})
    left = sorted(one.stem for one in own.folder().glob("images/*.png"))
    assert left == ["3", "4", "field", "m3"], left


def check_withdrawal(lab, trained, ben, files):
    """The patient is found by a name, by a table, by a copy, and after a mere removal."""
    extra = [file.read_bytes() + b"." for file in files[:4]]
    named, listed = ben.new_project("Named"), ben.new_project("Listed")
    for name, content in zip(("P-1/a.png", "P-1_b.png", "P-10/a.png"), extra, strict=False):
        named.put(name, content)
    named.ask("/v1/removal", {"files": ["P-1_b.png"]})
    listed.put("x.png", extra[3])
    listed.put("y.png", extra[1])
    listed.put("z.png", extra[2])
    listed.put("rows.csv", b"path,class,patient\nx.png,a,P-1\ny.png,b,P-2\nz.png,b,P-3\n")
    listed.ask("/v1/settings", {"recipe": {"labels": {"from": "csv", "file": "rows.csv"}}})
    for patient in "P-1", "P-10":  # equal files that tell no patient
        named.put(f"{patient}/blank.pgm", b"P5 8 8 255\n" + bytes(64))
        named.put(f"{patient}/notes.txt", b"stained twice")
    named.put("P-1/store/zarr.json", b"{}")  # a walk for images skips this folder
    trained.put("cells/copy.png", extra[0])
    trained.train()

    said = lab.command("withdraw", "P-1", "--dry-run")
    for line in "  P-1/a.png", "removed before: P-1_b.png", "withdrawn: P-10/a.png", "  y.png":
        assert line in said, said
    assert len(named.ask("/v1/files")["files"]) == 7
    done = json.loads(lab.command("withdraw", "P-1", "--json"))["projects"]
    assert done[trained.project]["deleted"]["models"] >= 1, done
    assert 2 not in [one["number"] for one in trained.ask("/v1/project")["models"]]
    assert [one.ask("/v1/files")["files"] for one in (named, listed)] == [
        ["P-10/a.png", "P-10/blank.pgm", "P-10/notes.txt"],
        ["rows.csv", "z.png"],
    ]
    assert ben.new_project("Later").put("again.png", extra[0])[0] == 410
    assert "no project has" in lab.command("withdraw", "P-7", status=4)
    assert "P-1" not in Path("records/log.jsonl").read_text()


def check_limits(lab, own):
    """Each limit is reached by a server that is started with it."""
    lab.command("quota", own.project, "1KiB")
    assert own.put("more.png", b"more")[0] == 507
    (listed,) = (
        one for one in json.loads(lab.command("list", "--json"))["projects"] if one["quota"]
    )
    assert listed["used"] == own.ask("/v1/sharing")["used"] > 1024 and listed["last_use"]
    lab.command("quota", own.project, "0")
    own.ask("/v1/settings", {"from_scratch": True})
    for option, problem in ("--task-minutes 0.001", "more time"), ("--task-memory 1MiB", "memory"):
        with lab.restarted_with(option):
            own.ask("/v1/task", {"do": "train"})
            assert problem in own.wait_for_task("failed")["problem"]
    own.ask("/v1/settings", {"minutes": 100_000})
    assert b"fewer minutes" in own.request("POST", "/v1/task", {"do": "train"})[1]
    for option in "--disk 1KiB", "--min-free 1000TiB":
        with lab.restarted_with(option):
            assert own.put("more.png", b"more")[0] == 507
            assert own.within(None).request("GET", "/healthz")[0] == 503
            own.ask("/v1/corrections", {"image": "cells/cells-000.png", "class": "fibres"})


def people():
    files = pool()
    with Laboratory() as lab:
        lab.open("--encoder encoder --records records")
        anna, ben = lab.invite("anna"), lab.invite("ben")
        for path in "tasks", "stop", "delete", "withdraw":
            assert anna.request("POST", f"/operator/{path}", {})[0] == 401
        trained = check_namesakes(lab, check_queue(lab, anna, ben))
        check_withdrawal(lab, trained, ben, files)
        check_table_of_images(lab, trained, files)
        check_limits(lab, trained)
        assert set(actions(lab)) >= {
            *(("(operator)", one) for one in ("invite", "revoke", "stop task", "hand over")),
            *(("(operator)", one) for one in ("delete", "withdraw", "set quota", "change members")),
            *(("ben", one) for one in ("create", "start task", "end task", "remove")),
            *(("(server)", one) for one in ("start", "stop task", "carry out")),
        }
    assert "no laboratory runs" in lab.command("tasks", status=6)


def health(person):
    status, answer = person.within(None).request("GET", "/healthz", Authorization="")
    return status, json.loads(answer)


def check_withdrawal_from_share(lab, own):
    """Neither a missing share nor a deleted original keeps a patient in a project."""
    deleted = own.within(None).new_project("Deleted")
    deleted.put("fibres-002.png", b"known only to the backup")
    lab.command("backup", "early")
    deleted.request("DELETE", "/")
    lab.command("withdraw", "fibres-001")
    Path("share/study/fibres/fibres-001.png").unlink()
    Path("share").rename("away")
    assert "could not read" in lab.command("withdraw", "fibres-002", status=8)
    Path("away").rename("share")
    assert own.ask("/v1/offers", {"folder": "share/study"})["withdrawn"] == 1
    lab.kill_and_start(lambda: lab.restore("early"))
    left = [name for name in own.ask("/v1/files")["files"] if "fibres" in name]
    assert left == ["study/fibres/fibres-000.png"] and deleted.ask("/v1/files")["files"] == []
    deleted.request("DELETE", "/")


def check_copies_of_away_originals(lab, anna):
    """They leave once the share is back, also if nobody opens the project of the originals."""
    contents = {name: Path("images/cells/cells-000.png").read_bytes() + name for name in PATIENTS}
    Path("share/later").mkdir()
    linked, copied = anna.new_project("Linked"), anna.new_project("Copied")
    for number, (name, content) in enumerate(contents.items()):
        Path("share/later", f"{name.decode()}.png").write_bytes(content)
        copied.put(f"{number}.png", content)
    linked.ask("/v1/offers", {"folder": "share/later"})
    linked.put("own.png", contents[b"Q-3"])
    Path("share").rename("away")
    linked.ask("/v1/removal", {"files": ["later/Q-2.png"]})
    assert "is away" in lab.command("withdraw", "Q-1", "--dry-run", status=8)
    for name in "Q-1", "Q-2":
        assert "until it is back" in lab.command("withdraw", name, status=8)
    assert linked.ask("/v1/withdrawal", {"files": ["later/Q-3.png"]})["unread"] > 0
    lab.kill_and_start()
    until(lambda: lab.server.log.read_text().count("stays open") > 1, "it")
    Path("away").rename("share")
    # Q-3 was withdrawn only from one project.
    until(lambda: copied.ask("/v1/files")["files"] == ["2.png", "3.png"], "the copies' end")
    assert linked.ask("/v1/files")["files"] == ["later/Q-4.png"]
    assert copied.put("again.png", contents[b"Q-1"])[0] == 410
    assert actions(lab).count(("(server)", "withdraw")) == 3
    assert "Q-" not in (linked.folder() / "work/unread").read_text()
    for project in linked, copied:
        project.request("DELETE", "/")


def check_share(lab, anna):
    own = anna.new_project("Shared")
    own.ask("/v1/offers", {"folder": "share/study"})
    own.ask("/v1/corrections", {"image": "study/cells/cells-000.png", "class": "fibres"})
    before = own.ask("/v1/images")

    def is_away():
        assert "study" in own.ask("/v1/project")["away"][0]
        assert own.request("POST", "/v1/task", {"do": "train"})[0] == 409
        return own.ask("/v1/labels") and own.ask("/v1/images")["corrections"]

    lab.kill_and_start(lambda: Path("share").rename("away"))
    assert is_away() == before["corrections"] and "folders" in health(own)[1]["warnings"]
    Path("away").rename("share")
    until(lambda: not own.ask("/v1/project")["away"], "the share")
    assert own.ask("/v1/images") == before

    check_withdrawal_from_share(lab, own)

    with lab.restarted_with(without="--offer share"):
        assert is_away() == before["corrections"]
        assert own.put("new.png", Path("images/cells/cells-001.png").read_bytes())[0] == 200
        linked = [name for name in own.ask("/v1/files")["files"] if name.startswith("study/")]
        own.ask("/v1/removal", {"files": linked})
        assert own.ask("/v1/project")["away"] == []


def check_health(lab, anna):
    own = anna.new_project("Broken")
    healthy = 200, {"status": "ok", "version": mock.ANY, "warnings": {}}
    until(lambda: health(own) == healthy, "a share that answers at once")
    record = own.folder().parent / "project.json"
    kept = record.read_bytes()
    record.write_bytes(kept[:20])
    assert health(own)[0] == 503
    assert b"frag_laboratory_trouble 1" in anna.request("GET", "/metrics", Authorization="")[1]
    assert "broken record" in lab.command("list") and lab.command("check", status=3)
    assert [one["name"] for one in anna.ask("/v1/laboratory")["projects"]] == ["Shared"]
    record.write_bytes(kept)
    lab.command("check")


def check_certificates(lab, anna):
    def renew(days, names, age=1):
        now = datetime.datetime.now(datetime.UTC)
        first, last = (f"{now + datetime.timedelta(one):%Y%m%d%H%M%SZ}" for one in (-age, days))
        Path("index").write_text("")
        Path("ca.cnf").write_text(
            "[own]\ndatabase=index\nrand_serial=yes\nnew_certs_dir=.\ndefault_md=sha256\n"
            "policy=any\ncopy_extensions=copy\n[any]\ncommonName=supplied\n"
        )
        openssl(f"req -new -key key.pem -subj /CN=lab -addext subjectAltName={names} -out asked")
        openssl(
            "ca -batch -notext -config ca.cnf -name own -selfsign -keyfile key.pem -in asked "
            f"-startdate {first} -enddate {last} -out new.pem"
        )
        Path("new.pem").replace("certificate.pem")
        lab.server.says("renewed certificate")

    renew(10, "IP:127.0.0.1", age=35)
    until(lambda: "ends on" in health(anna)[1]["warnings"].get("certificate", ""), "the warning")
    renew(90, "DNS:other.example.org")
    lab.kill_and_start()
    assert "is not for the name" in lab.server.log.read_text()
    renew(14, "IP:127.0.0.1", age=31)  # its client renews it now
    until(lambda: health(anna)[1]["status"] == "ok", "the end of the warning")
    with lab.restarted_with(without="--certificate certificate.pem --key key.pem"):
        ssl.get_server_certificate(("127.0.0.1", lab.port), ca_certs="lab/tls/certificate.pem")
        assert b"TLS Web Server Authentication" in openssl("x509 -in lab/tls/certificate.pem -text")
        end = openssl("x509 -in lab/tls/certificate.pem -noout -dates").decode().splitlines()
        first, last = (ssl.cert_time_to_seconds(line.partition("=")[2]) for line in end)
        assert 800 < (last - first) / 86400 <= 825


def check_encoders(lab, anna):
    """The server downloads it once, and a project's command cannot change it."""
    hub = Hub({"model.safetensors": Path("encoder/weights.safetensors").read_bytes()})
    trainer = Path("programs/fragtrain").absolute()
    trainer.parent.mkdir()
    trainer.write_text(
        f'#!/bin/sh\n[ "$1" = models ] && exec {Path(BIN).absolute()}/fragtrain "$@"\n'
        'cat "$HF_HOME"/hub/*/snapshots/*/model.safetensors | wc -c\n'
        'echo changed >"$HF_HOME/hub/changed" || echo refused; exit 1\n'
    )
    trainer.chmod(0o755)
    variables = {"HF_ENDPOINT": hub.url, "HF_HUB_OFFLINE": "0", "FRAG_TRAINER_PATH": str(trainer)}
    with lab.restarted_with("--encoder lab/net", without="--encoder encoder", **variables):
        for name in "One", "Two":
            own = anna.new_project(name)
            for file in Path("images").glob("*/*-000.png"):
                own.put(str(file.relative_to("images")), file.read_bytes())
            own.ask("/v1/task", {"do": "train"})
            said = own.wait_for_task("failed")["output"].split()
            assert str(len(hub.files["model.safetensors"])) in said and "refused" in said, said
    assert hub.sent == len(hub.files["model.safetensors"])
    assert not Path("lab/encoders/hub/changed").exists()


def check_programs(lab, anna):
    """As CUDA does, a program of a project names its thread. Java needs a temporary folder."""
    converter = Path("vendor/bin/bfconvert").absolute()
    converter.parent.mkdir(parents=True)
    converter.write_text(
        "#!/bin/sh\nprintf cuda >/proc/self/task/$$/comm && said=named\n"
        ': >"${JAVA_TOOL_OPTIONS##*-Djava.io.tmpdir=}/decoder" && echo "${said-not}, unpacked"\n'
    )
    converter.chmod(0o755)
    own = anna.new_project("Vendor")
    own.put("a.czi", b"ZISRAWFILE")
    variables = {"PATH": f"{converter.parent}:{os.environ['PATH']}", "FRAG_BIOFORMATS": ""}
    for option, said in ("", b"not"), ("--device cpu", b"not"), ("--device auto", b"named"):
        with lab.restarted_with(option, **variables):
            answer = own.request("GET", "/files/own/thumbnail.jpg?image=a.czi")[1]
            assert said + b", unpacked" in answer, answer
    assert lab.server.log.read_text().count("lets projects write below /proc") == 1


def check_backup(lab, files):
    """Three people label and upload while it is taken."""
    owner = lab.invite("p0").new_project("Busy")
    members = [owner] + [lab.invite(f"p{i}").within(owner.project) for i in (1, 2)]
    for name in "p1", "p2":
        owner.ask("/v1/sharing", {"add": name})
    owner.ask("/v1/classes", {"of": "pixels", "to": "dot"})
    saved, ends = [], threading.Event()

    def work(number):
        for step in count():
            name = f"cells/{number}-{step}.png"
            content = files[number].read_bytes() + name.encode()
            assert members[number].put(name, content)[0] == 200
            members[number].ask("/v1/corrections", {"image": name, "class": f"c{step}"})
            stroke = {"image": name, "class": "dot", "radius": 3, "points": [[9, 9]]}
            members[number].ask("/v1/strokes", stroke)
            saved.append((name, f"c{step}", content))
            if ends.is_set():
                return

    with ThreadPoolExecutor() as threads:
        working = [threads.submit(work, number) for number in range(3)]
        try:
            until(lambda: len(saved) >= 30 or any(one.done() for one in working), "labels")
            before = saved.copy()
            lab.command("backup", "backup")
        finally:
            ends.set()
        for one in working:
            one.result()
    assert "new folder" in lab.command("backup", "backup", status=2)
    assert len(owner.ask("/v1/withdrawal", {"files": [before[0][0]]})["backups"]) == 2
    lab.command("revoke", "p2")

    lab.server.stop()
    lab.restore("backup")
    said = lab.command("check")
    assert "every file equals" in said and "withdrawal of" in said and "link of p2" in said, said
    shutil.copytree("lab", "damaged", symlinks=True)
    next(Path("damaged").rglob("cells/*.png")).write_bytes(b"other")
    assert "1 problem" in program("frag", "laboratory", "check", "--state", "damaged", status=3)
    lab.kill_and_start()
    assert members[2].request("GET", "/v1/files")[0] == 401
    corrections, paint = owner.ask("/v1/images")["corrections"], owner.ask("/v1/labels")["paint"]
    assert before[0][0] not in {*corrections, *owner.ask("/v1/files")["files"]}
    assert set(corrections) <= set(owner.ask("/v1/files")["files"]) and not paint["notes"]
    for name, label, content in before[1:]:
        assert corrections[name] == label and name in paint["painted"]
        assert (owner.folder() / "images" / name).read_bytes() == content


def service():
    files = pool(3)
    shutil.copytree("images", "share/study")
    with Laboratory() as lab:
        anna = lab.open("--encoder encoder --offer share").invite("anna")
        check_copies_of_away_originals(lab, anna)
        check_share(lab, anna)
        check_health(lab, anna)
        check_certificates(lab, anna)
        check_encoders(lab, anna)
        check_programs(lab, anna)
        check_backup(lab, files)
    settings = Path(os.environ["FRAG_SOURCE_DIR"], "tools/laboratory.toml").read_text()
    Path("service.toml").write_text(settings.replace("\n# ", "\n").replace("8443", "port"))
    assert "/etc/libfrag/grid.json" in program(
        "frag", "laboratory", "--config", "service.toml", status=4
    )


def hanging():
    """The share answers again only after all that must not wait for it has happened."""
    files = pool()
    shutil.copytree("images", "disk/study")
    patient = files[0].read_bytes() + b"."
    Path("disk/study/cells/P-1.png").write_bytes(patient)
    with Laboratory() as lab, Share("disk", "share") as share, ThreadPoolExecutor(300) as threads:
        anna = lab.open("--encoder encoder --offer share --offer images").invite("anna")
        held, other = anna.new_project("Held"), anna.new_project("Other")
        held.ask("/v1/offers", {"folder": "share/study"})
        held.ask("/v1/settings", ENDLESS)
        held.ask("/v1/task", {"do": "train"})
        until(lambda: tasks(lab) == [("Held", False)], "its turn")
        share.hang()
        asked = [threads.submit(held.request, "GET", "/v1/images") for _ in range(300)]
        other.ask("/v1/offers", {"folder": "images"})
        assert {one.result()[0] for one in asked} <= {503, 504}
        assert b"does not answer" in held.request("GET", "/v1/project")[1]
        assert other.request("POST", "/v1/offers", {"folder": "share"})[0] == 503
        until(lambda: "images" in other.ask("/v1/offers"), "the other folder")
        assert "folders" in health(anna)[1]["warnings"]
        other.train()
        other.put("copy.png", patient)
        assert "does not answer" in lab.command("withdraw", "P-1", status=8)

        assert lab.server.stop() == 0
        lab.kill_and_start()
        assert "copy.png" in other.ask("/v1/files")["files"]
        share.answer()
        until(held.is_answered, "the project")
        assert "copy.png" not in other.ask("/v1/files")["files"]
        share.hang()
        threads.submit(held.request, "GET", "/v1/images")
        assert lab.server.stop() == 0


if sys.argv[1] == "hanging":
    enter_own_mounts()
with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    samples.encoder()
    {"people": people, "service": service, "hanging": hanging}[sys.argv[1]]()
