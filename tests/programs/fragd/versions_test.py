# SPDX-License-Identifier: Apache-2.0
"""fragd and frag mirror follow a dataset that changes."""

import http.client
import json
import os
import shutil
import tempfile
import urllib.request
from pathlib import Path
from unittest import mock

from changing_images import (
    RECIPE,
    files_of,
    get,
    id_of,
    picture,
    put,
    require_whole,
    rows_of,
    update,
    wait_for_version,
    wait_until,
)

from programs import fragd, program


def make(name="d", first=0):
    for i in range(12):
        put(f"{name}-im/{'ab'[i % 2]}/{i}.png", picture(first + i, 128))
    program("frag", "cut", f"{name}-im", name, *RECIPE)
    return id_of(name)


def remove(number, *options):
    os.remove(f"d-im/{'ab'[number % 2]}/{number}.png")
    return update("d-im", "d", "--remove", *options)["id"]


def sample(url, version):
    return get(f"{url}/v1/sample?split=train&count=200&seed=1&dataset={version}")


def metric(url, name):
    lines = get(f"{url}/metrics")[1].decode().splitlines()
    return float(next(line for line in lines if line.startswith(f"{name} ")).split()[1])


def open_deleted_files(process):
    links = []
    for entry in Path(f"/proc/{process.pid}/fd").iterdir():
        try:
            links.append(os.readlink(entry))
        except FileNotFoundError:  # closed since
            continue
    return [link for link in links if link.startswith(os.getcwd()) and link.endswith("(deleted)")]


def check_earlier_versions_are_served_before_and_after_a_restart():
    versions = [make()]
    with fragd("d") as (_, url):
        wait_until(lambda: get(f"{url}/readyz")[0] == 200, "ready")
        answers = [sample(url, versions[0])]
        put("d-im/a/new.png", picture(50, 128))
        for change in (["cut", "d-im", "d"], None, ["split", "d", "--seed", 7]):
            program("frag", *change) if change else remove(0)
            versions.append(id_of("d"))
            wait_for_version(url, "d")
            assert get(f"{url}/readyz")[0] == 200
            answers.append(sample(url, versions[-1]))
        assert all(status == 200 for status, _ in answers) and len(set(answers)) > 2
        assert [sample(url, version) for version in versions] == answers
        assert metric(url, "fragd_cache_misses_total") <= 13, "versions share decoded sources"
    with fragd("d") as (_, url):
        assert [sample(url, version) for version in versions] == answers
        listed = json.loads(get(f"{url}/v1/datasets")[1])["datasets"]
        assert [one["id"] for one in listed] == versions[-1:]
        assert json.loads(get(f"{url}/v1/dataset?dataset={versions[0]}")[1])["name"] == "d"
        assert get(f"{url}/files/{versions[0]}/store/00000.tar")[0] == 200
        program("frag", "fetch", f"{url}?dataset={versions[0]}", "--count", 20, "-o", "old.tar")
        for other in ("0" * 64, "../d", f"{versions[0]}/../{versions[1]}"):
            assert sample(url, other)[0] == 409


def check_a_version_ends_at_its_time_or_with_its_folder():
    first = make()
    with fragd("d") as (process, url):
        second = remove(0, "--keep-days", 0.00002)
        wait_until(lambda: sample(url, first)[0] == 409, "the end of the first version")
        assert b"has ended" in sample(url, first)[1]
        third = remove(1)
        assert not os.path.exists(f"d.versions/{first}")
        wait_for_version(url, "d")
        assert sample(url, second)[0] == 200
        shutil.rmtree(f"d.versions/{second}")
        assert sample(url, second)[0] == 409
        remove(2, "--keep-days", 0)
        wait_for_version(url, "d")
        assert sample(url, third)[0] == 409 and not os.path.exists(f"d.versions/{third}")
        wait_until(lambda: not open_deleted_files(process), "files of ended versions are closed")


def check_a_stream_outlives_its_version():
    make()
    path = "/v1/sample?split=train&count=20000&repeats=1&seed=1"
    with fragd("d") as (_, url):
        status, whole = get(url + path)
        assert status == 200, whole
        connection = http.client.HTTPConnection(url.removeprefix("http://"))
        connection.request("GET", path)
        answer = connection.getresponse()
        start = answer.read(1000)
        remove(0, "--keep-days", 0)
        wait_for_version(url, "d")
        assert start + answer.read() == whole
        connection.close()


def check_a_folder_that_another_program_replaces_is_served_once_it_is_whole():
    first = make()
    shutil.copytree("d", "served")
    remove(0)
    with fragd("served") as (_, url):
        before = sample(url, first)
        for name, data in sorted(files_of("d").items(), key=lambda file: file[0].lower()):
            assert sample(url, first) == before and before[0] == 200
            put("coming", data)
            os.replace("coming", f"served/{name}")
        os.remove("served/store/00000.tar")
        wait_for_version(url, "d")
        assert sample(url, first) == before


def check_a_copy_fetches_only_the_images_that_it_lacks():
    first, _ = make(), make("e", 100)
    with fragd("d", "e", "--access-log", "log") as (_, url):
        program("frag", "mirror", url, "copy", "--dataset", "d")
        for number in (20, 21, 22):
            put(f"d-im/a/{number}.png", picture(number, 128))
        update("d-im", "d")
        for number in (0, 20, 5):
            newest = remove(number)
        wait_until(lambda: sample(url, newest)[0] == 200, "the newest version")
        planned = program("frag", "mirror", url, "copy", "--dry-run")
        done = program("frag", "mirror", url, "copy", "--keep-days", 30)
        assert planned.split(", ")[1].split()[:2] == done.split(", ")[1].split()[:2], (
            planned,
            done,
        )
    requests = [line.split() for line in Path("log").read_text().splitlines()]
    fetched = [int(words[9]) for words in requests if "/store/" in words[6] and newest in words[6]]
    assert 2 * len(picture(21, 128)) <= sum(fetched) < 2.2 * len(picture(21, 128)), fetched
    assert files_of("copy") == files_of("d") and not os.path.exists("copy.part")
    require_whole(f"copy.versions/{first}")
    ends = [int(Path(f"{name}.versions/{first}.until").read_text()) for name in ("copy", "d")]
    assert round((ends[0] - ends[1]) / 86400) == 23


def check_damage_and_leftovers_do_not_reach_the_copy():
    make()
    shutil.copytree("d", "copy")
    with open("copy/store/00000.tar", "r+b") as tar:
        tar.seek(rows_of("d")["b/3.png"]["offset"] + 100)
        tar.write(b"damage")
    remove(0)
    (shard,) = os.listdir("d/store")
    put(f"copy.part/store/{shard}.part", Path("d/store", shard).read_bytes()[:40000])
    put("copy.part/store/00007.tar", b"of another version")
    with fragd("d") as (_, url):
        program("frag", "mirror", url, "copy")
        assert files_of("copy") == files_of("d")
        shutil.copytree(earlier("d"), "copy.part")
        program("frag", "mirror", url, "copy")
    assert not os.path.exists("copy.part")


def check_a_withdrawal_holds_although_the_new_version_cannot_be_opened():
    first = make()
    old = remove(0)
    shutil.copytree("d.versions", "copy.versions")
    shutil.copytree("d", "copy")
    with fragd("copy") as (_, url):
        with mock.patch.dict(os.environ, XDG_STATE_HOME=os.path.abspath("another user")):
            program("frag", "withdraw", "d", "--image", "b/1.png")
        new = Path("d/dataset.json").read_bytes()
        put("arriving", new)
        os.rename("arriving", "copy/dataset.json")
        newest = f"{url}/files/dataset.json?newest={old}"
        wait_until(lambda: get(newest) == (200, new), "the marks are passed on")
        assert [sample(url, version)[0] for version in (first, old)] == [409, 409]
        assert get(f"{url}/files/{old}/store/00000.tar")[0] == 409
        for path in "readyz", "v1/fragments/0.png", "files/store/00000.tar":
            assert get(f"{url}/{path}")[0] == 503, path
        batches = urllib.request.Request(f"{url}/v1/batches?dataset={old}", b"{}")
        assert get(batches)[0] == 410
        shutil.copytree("d", "copy", dirs_exist_ok=True)
        wait_for_version(url, "d")
        assert sample(url, id_of("d"))[0] == 200


def earlier(dataset):
    return Path(
        f"{dataset}.versions", json.loads(Path(dataset, "dataset.json").read_text())["parent"]
    )


def check_a_mirror_that_lags_brings_no_image_back():
    make()
    shutil.copytree("d", "lagging")
    os.remove(f"d-im/{list(rows_of('d'))[-1]}")
    newest = update("d-im", "d", "--remove")["id"]
    with fragd("lagging") as (_, url):
        assert "not known to be an earlier version" in program("frag", "mirror", url, "d", status=2)
    assert id_of("d") == newest


if __name__ == "__main__":
    for check in [check for name, check in list(globals().items()) if name.startswith("check_")]:
        with tempfile.TemporaryDirectory() as work:
            os.chdir(work)
            print(check.__name__, flush=True)
            check()
            os.chdir("/")
