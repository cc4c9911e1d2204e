# SPDX-License-Identifier: Apache-2.0
"""frag withdraw: nothing of the images remains in a dataset or its copy, and they stay out."""

import http.client
import itertools
import json
import os
import shutil
import tempfile
from pathlib import Path

from changing_images import (
    RECIPE,
    files_of,
    get,
    id_of,
    kill_frag,
    picture,
    put,
    require_whole,
    rows_of,
    update,
    wait_for_version,
)

from programs import fragd, program


def name(i):
    return f"{'ab'[i % 2]}/patient{i // 2}x_{i}.png"


def make(*options, count=12):
    for i in range(count):
        put(f"im/{name(i)}", picture(i))
    program("frag", "cut", "im", "d", *RECIPE, "--group", r"(patient\d+x)", *options)
    return id_of("d")


def withdraw(*options):
    return json.loads(program("frag", "withdraw", "d", "--json", *options))


def holders(*traces):
    """The files outside the folder of images that have one of these byte strings."""
    files = {path: data for path, data in files_of(".").items() if not path.startswith("im/")}
    return sorted(path for path, data in files.items() if any(trace in data for trace in traces))


def check_a_patient_leaves_every_version_and_the_copy():
    without = make()
    put(f"im/{name(12)}", picture(12))
    put(f"im/{name(13)}", picture(13))
    holding = [update("im", "d")["id"]]
    shutil.copytree("d", "copy")
    program("frag", "split", "d", "--seed", 4)
    holding.append(id_of("d"))
    os.remove(f"im/{name(13)}")
    holding.append(update("im", "d", "--remove")["id"])
    traces, before, images = (b"patient6x", picture(12), picture(13)), rows_of("d"), files_of("im")
    with fragd("d") as (_, url), fragd("copy") as (_, second):
        program("frag", "mirror", url, "copy")
        wait_for_version(second, "d")
        files = files_of(".")
        planned = withdraw("--group", "patient6x", "--dry-run")
        assert files_of(".") == files and len(holders(*traces)) > 8
        done = withdraw("--group", "patient6x")
        assert done == {**planned, "id": id_of("d")} and sorted(done["ended"]) == sorted(holding)
        listed = [(one["name"], one["earlier"]) for one in done["withdrawn"]]
        assert listed == [(name(12), False), (name(13), True)] and "backups" in done["notes"][-1]
        wait_for_version(url, "d")
        program("frag", "mirror", url, "copy")
        wait_for_version(second, "d")
        for mirror in (url, second):
            for version in holding:
                status, body = get(f"{mirror}/v1/dataset?dataset={version}")
                assert status == 409 and b"withdrawn" in body, body
        assert get(f"{url}/v1/dataset?dataset={without}")[0] == 200
    assert holders(*traces) == [] and files_of("im") == images
    assert files_of("copy") == files_of("d")
    del before[name(12)]
    assert {n: row["split"] for n, row in rows_of("d").items()} == {
        n: row["split"] for n, row in before.items()
    }
    require_whole("d")


def check_withdrawn_images_stay_out_until_they_are_admitted():
    make()
    withdraw("--image", name(0), "--image", name(1))
    os.rename(f"im/{name(0)}", "im/b/patient0x_renamed.png")
    assert "2 images" in " ".join(update("im", "d")["notes"])
    again = ["--group", r"(patient\d+x)", "--force"]
    for options in ([], [*RECIPE, *again], [*RECIPE, *again, "--crop", "top=2", "--strip"]):
        program("frag", "cut", "im", "d", *options)
        assert len(rows_of("d")) == 10 and holders(b"patient0x", picture(0), picture(1)) == []
    program("frag", "cut", "im", "d", *RECIPE, *again)
    assert "no such image" in program("frag", "update", "im", "d", "--admit", "absent", status=4)
    assert [one["name"] for one in update("im", "d", "--admit", name(1))["added"]] == [name(1)]
    assert not update("im", "d", "--remove")["differs"] and len(rows_of("d")) == 11


def check_the_key_forgets_the_names_even_after_a_kill():
    make("--anonymous", "--strip")
    program("frag", "split", "d", "--seed", 4)
    start = files_of(".")
    left = set()
    for events in itertools.count(2, 5):
        folders = [".", "d", "d/store", "d.part", "d.part/store", "d.versions"]
        if not kill_frag(["withdraw", "d", "--group", "patient2x"], folders, events):
            break
        program("frag", "verify", "d")
        left.add(len(rows_of("d")))
        if len(rows_of("d")) == 12:
            withdraw("--group", "patient2x")
        else:
            assert "no group" in program("frag", "withdraw", "d", "--group", "patient2x", status=4)
        assert holders(b"patient2x") == [] and holders(b"patient3x") == ["d.key.csv"], events
        require_whole("d")
        assert len(os.listdir("d/store")) == 1 and not list(Path("d.versions").glob("*/store"))
        assert not update("im", "d", "--remove")["differs"]
        for path in Path().glob("d*"):
            shutil.rmtree(path) if path.is_dir() else path.unlink()
        for path, data in start.items():
            put(path, data)
    assert left == {12, 10}, "kills must arrive before and after the change is committed"
    assert holders(b"patient2x") == [] and holders(b"patient3x") == ["d.key.csv"]


def check_copies_of_an_image_and_its_name_as_a_group_leave_too():
    for i in range(8):
        put(f"im/a/scan{i}.png", picture(i))
    put("im/b/twin.png", picture(0))
    Path("pairs.csv").write_text("source,group\na/scan0.png,x\na/scan1.png,x\n")
    program("frag", "cut", "im", "d", *RECIPE, "--groups", "pairs.csv")
    os.remove("pairs.csv")
    assert rows_of("d")["a/scan1.png"]["group"] == "a/scan0.png"
    assert len(withdraw("--image", "a/scan0.png")["withdrawn"]) == 2
    assert holders(b"scan0", b"twin", picture(0)) == []


def check_groups_that_a_survey_finds_do_not_admit_an_image():
    for i in range(8):
        put(f"im/{'ab'[i % 2]}/scan{i}.png", picture(i, 96))
    put("im/a/twin.png", picture(2, 96))
    program("frag", "cut", "im", "d", *RECIPE)
    withdraw("--image", "a/scan0.png")
    program("frag", "cut", "im", "d", *RECIPE, "--force", "--survey")
    assert rows_of("d")["a/twin.png"]["group"] == rows_of("d")["a/scan2.png"]["group"]
    assert not update("im", "d")["added"] and holders(b"scan0") == []


def check_what_cannot_be_withdrawn_is_refused():
    put("im/0.png", picture(0))
    put("im/1.png", picture(1))
    rows = ["0.png,a,p0,0,0,16,16", "0.png,a,p1,16,0,16,16", "1.png,b,p2,0,0,16,16"]
    Path("im/labels.csv").write_text("\n".join(["path,class,patient,x,y,w,h", *rows, ""]))
    cut = ["cut", "im", "d", *RECIPE, "--labels", "labels.csv", "--split", "train"]
    program("frag", *cut)
    first = id_of("d")
    for options, status, says in (
        ([], 2, "--group NAME"),
        (["--group", "p0"], 2, "--image 0.png"),
        (["--group", "p2", "--group", "p9"], 4, '"p9"'),
        (["--image", "0.png", "--image", "1.png"], 2, "no source left"),
    ):
        assert says in program("frag", "withdraw", "d", *options, status=status), options
    assert id_of("d") == first
    program("frag", *cut, "--strip", "--force")
    withdraw("--group", "p0")
    assert not update("im", "d")["differs"]
    assert sorted(row["group"] for row in rows_of("d").values()) == ["p1", "p2"]
    assert len(update("im", "d", "--admit", "0.png")["added"]) == 1


def check_files_that_the_user_put_into_the_store_stay():
    make()
    theirs = ["d/store/00000.tar.idx", "d/store/20240101-notes.txt", "d/store/00009.txt"]
    for path in theirs:
        put(path, b"mine")
    put(f"im/{name(12)}", picture(12))
    program("frag", "cut", "im", "d")
    withdraw("--image", name(0))
    update("im", "d")
    assert holders(b"mine") == sorted(theirs) and holders(picture(0)) == []


def check_a_copy_in_other_bytes_stays_out_with_another_recipe():
    put("im/a/patient9x_twin.png", picture(0) + b"more")
    make()
    assert len(withdraw("--image", name(0))["withdrawn"]) == 2
    program("frag", "cut", "im", "d", *RECIPE, "--force", "--crop", "top=2")
    assert len(rows_of("d")) == 11 and holders(picture(0)) == []


def check_a_version_that_has_ended_is_still_searched():
    make("--anonymous")
    os.remove(f"im/{name(0)}")
    update("im", "d", "--remove")
    for record in Path("d.versions").glob("*.until"):
        record.write_text("1")
    assert [one["name"] for one in withdraw("--image", name(0))["withdrawn"]] == [name(0)]
    assert holders(name(0).encode()) == []


def check_a_link_and_a_lost_class_are_named():
    make()
    os.symlink("d", "link")
    assert "d.report.csv" in program("frag", "withdraw", "link", "--image", name(0), status=2)
    everything = [word for i in range(0, 12, 2) for word in ("--image", name(i))]
    assert 'class "a"' in " ".join(withdraw(*everything)["notes"])


def check_an_anonymous_cut_leaves_no_version_with_names():
    make()
    put(f"im/{name(12)}", picture(12))
    update("im", "d")
    program("frag", "cut", "im", "d", *RECIPE, "--force", "--anonymous")
    assert not [path for path in holders(b"patient") if path.startswith("d.versions")]


def check_joined_patients_are_told_apart_by_the_table():
    rows = [f"{i}.png,{'ab'[i % 2]},p{i // 2}\n" for i in range(12)]
    for i in range(12):
        put(f"im/{i}.png", picture(i))
    put("im/labels.csv", "".join(["path,class,patient\n", *rows]).encode())
    put("joined.csv", b"source,group\n0.png,x\n2.png,x\n4.png,x\n")
    program("frag", "cut", "im", "d", *RECIPE, "--labels", "labels.csv", "--groups", "joined.csv")
    assert len(withdraw("--group", "p0", "--dry-run")["withdrawn"]) == 6
    assert "--images" in program("frag", "withdraw", "d", "--group", "p1", status=4)
    assert 'mean "p3"' in program("frag", "withdraw", "d", "--group", "P3", status=4)
    for patient, names in ("p1", ["2.png", "3.png"]), ("p0", ["0.png", "1.png"]):
        done = withdraw("--group", patient, "--images", "im")
        assert [one["name"] for one in done["withdrawn"]] == names
    assert rows_of("d")["4.png"]["group"] == rows_of("d")["5.png"]["group"]
    assert holders(b'"p0"', b'"p1"') == []


def check_a_dataset_in_place_keeps_the_users_files():
    make("--in-place")
    images = files_of("im")
    withdraw("--group", "patient0x")
    program("frag", "verify", "d")
    assert files_of("im") == images and len(rows_of("d")) == 10 and holders(b"patient0x") == []


def check_a_running_stream_of_withdrawn_images_is_cut():
    make()
    with fragd("d") as (_, url):
        connection = http.client.HTTPConnection(url.removeprefix("http://"))
        connection.request("GET", "/v1/sample?split=train&count=200000&repeats=1")
        answer = connection.getresponse()
        assert answer.status == 200
        withdraw("--group", "patient0x")
        wait_for_version(url, "d")
        try:
            answer.read()
        except (http.client.IncompleteRead, ConnectionError):
            return
        finally:
            connection.close()
        raise AssertionError("the stream came to its end")


if __name__ == "__main__":
    for check in [check for key, check in list(globals().items()) if key.startswith("check_")]:
        with tempfile.TemporaryDirectory() as work:
            os.chdir(work)
            os.environ["XDG_CACHE_HOME"] = os.path.abspath("cache")
            print(check.__name__, flush=True)
            check()
            os.chdir("/")
