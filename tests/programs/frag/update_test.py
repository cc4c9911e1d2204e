# SPDX-License-Identifier: Apache-2.0
"""frag update: each kind of change, groups, and every way of storing images."""

import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from changing_images import (
    RECIPE,
    files_of,
    id_of,
    picture,
    png,
    put,
    require_whole,
    rows_of,
    update,
)

from programs import BIN, program

KINDS = ("added", "removed", "moved", "replaced", "labelled", "regrouped", "gone")
MASKS = """
[labels]
from = "mask"
mask = "masks/{stem}.png"
values = { one = 1, two = 2 }
"""


def cut(*options):
    program("frag", "cut", "im", "d", *RECIPE, *options)
    return rows_of("d")


def folders(*options):
    for i in range(12):
        put(f"im/{'ab'[i % 2]}/{i}.png", picture(i))
    return cut(*options)


def names(told):
    return {kind: [one["name"] for one in told[kind]] for kind in KINDS if told[kind]}


def splits(rows):
    return {row["pixels"]: row["split"] for row in rows.values()}


def first_in(rows, split):
    return next(name for name, row in rows.items() if row["split"] == split)


def notes_of(*arguments):
    command = [os.path.join(BIN, "frag"), *map(str, arguments)]
    return subprocess.run(command, capture_output=True, text=True, check=True).stderr


def write_table(table, header="path,class,patient"):
    lines = [header] + [",".join([name, *cells]) for name, cells in table.items()]
    Path("im/labels.csv").write_text("\n".join(lines) + "\n")


def patients(*options):
    table = {f"{i}.png": ["ab"[i % 2], f"p{i // 2}"] for i in range(16)}
    for i in range(16):
        put(f"im/{i}.png", picture(i))
    write_table(table)
    return table, cut("--labels", "labels.csv", *options)


def check_changes_are_shown_first_and_nothing_leaves_unasked():
    before = folders()
    os.chmod("d", 0o750)
    os.remove("im/a/0.png")
    os.rename("im/a/2.png", "im/b/two.png")
    put("im/a/4.png", picture(104))
    put("im/b/new.png", picture(100))
    files, first = files_of("."), id_of("d")
    planned = update("im", "d", "--dry-run")
    text = program("frag", "update", "im", "d", "--dry-run")
    assert files_of(".") == files
    assert "a/2.png -> b/two.png" in text and "add --remove" in text and "would have" in text, text
    assert names(planned) == {
        "added": ["b/new.png"],
        "moved": ["b/two.png"],
        "replaced": ["a/4.png"],
        "labelled": ["b/two.png"],
        "gone": ["a/0.png"],
    }, planned
    assert planned["id"] == first and planned["differs"] and planned["unchanged"] == 9
    assert update("im", "d") == {**planned, "id": id_of("d")}
    after = rows_of("d")
    assert after["b/two.png"]["class"] == "b" and after["b/two.png"]["group"] == "b/two.png"
    assert after["b/new.png"]["split"] == planned["added"][0]["split"]
    for name, row in before.items():
        assert after[name.replace("a/2.png", "b/two.png")]["split"] == row["split"], name
    assert not update("im", "d")["differs"]
    assert names(update("im", "d", "--remove")) == {"removed": ["a/0.png"]}
    assert not any(picture(0) in data for data in files_of("d").values())
    for dataset in ("d", f"d.versions/{first}"):
        require_whole(dataset)
        program("frag", "verify", dataset)
    assert rows_of(f"d.versions/{first}") == before
    assert os.stat(f"d.versions/{first}").st_mode & 0o777 == 0o750


def check_only_changed_files_are_read_again():
    folders()
    first = id_of("d")
    assert update("im", "d")["unread_files"] == 12
    os.remove("d.checked")
    assert update("im", "d")["unread_files"] == 0
    assert update("im", "d")["unread_files"] == 12 and id_of("d") == first
    times = os.stat("im/a/0.png")
    put("im/a/0.png", picture(50))
    os.utime("im/a/0.png", ns=(times.st_atime_ns, times.st_mtime_ns))
    assert os.stat("im/a/0.png").st_size == times.st_size
    program("frag", "split", "d", "--seed", 5)
    told = update("im", "d")
    assert names(told) == {"replaced": ["a/0.png"]} and told["unread_files"] == 11, told


def check_splits_follow_the_pixels_if_files_swap_their_names():
    before = folders()
    one, other = (f"im/{first_in(before, split)}" for split in ("train", "test"))
    for source, target in ((one, "swap"), (other, one), ("swap", other)):
        os.rename(source, target)
    assert len(update("im", "d")["moved"]) == 2
    assert splits(rows_of("d")) == splits(before)
    assert all(row["group"] == name for name, row in rows_of("d").items())
    os.replace(one, other)
    assert "add --remove" in program("frag", "update", "im", "d", status=2)
    update("im", "d", "--remove")
    assert rows_of("d")[other[3:]]["split"] == "test"


def check_unusable_files_and_other_folders_remove_nothing():
    before = folders()
    put("im/a/0.png", b"no image")
    os.remove("im/a/2.png")
    os.symlink("absent.png", "im/a/2.png")
    assert "keeps what it had: 2 sources" in program(
        "frag", "update", "im", "d", "--remove", status=8
    )
    put("other/a/x.png", picture(77))
    assert "none of the images" in program("frag", "update", "other", "d", "--remove", status=2)
    assert "frag cut" in program("frag", "update", "im", "absent", status=4)
    assert rows_of("d") == before and not os.path.exists("d.part")


def check_a_class_without_sources_leaves():
    before = folders()
    os.rename("im/a", "im/c")
    assert any('the class "a"' in note for note in update("im", "d")["notes"])
    assert json.loads(Path("d/dataset.json").read_text())["classes"] == ["b", "c"]
    assert splits(rows_of("d")) == splits(before)


def check_shards_can_be_added_after_others_have_left():
    folders()
    for i in (20, 21, 22):
        put(f"im/a/{i}.png", picture(i))
        program("frag", "cut", "im", "d")
    os.remove("im/a/20.png")
    put("im/a/23.png", picture(23))
    os.remove("im/a/21.png")
    update("im", "d", "--remove")
    for i in (24, 25):
        put(f"im/a/{i}.png", picture(i))
        program("frag", "cut", "im", "d")
    require_whole("d")
    assert len(os.listdir("d/store")) == 5
    assert len({row["file"] for row in rows_of("d").values()}) == 16


def check_groups_of_two_splits_are_not_joined_but_the_way_out_works():
    table, before = patients()
    first = id_of("d")
    stray, home = first_in(before, "test"), before[first_in(before, "train")]["group"]
    table[stray][1] = home
    write_table(table)
    for options in ([], ["--dry-run"]):
        said = program("frag", "update", "im", "d", *options, status=3)
        assert stray in said and f'"{home}"' in said and "--remove" in said, said
    assert id_of("d") == first
    write_table({name: cells for name, cells in table.items() if name != stray})
    assert names(update("im", "d", "--remove")) == {"removed": [stray]}
    write_table(table)
    update("im", "d")
    assert splits(rows_of("d")) == {**splits(before), before[stray]["pixels"]: "train"}


def check_joined_groups_stay_together():
    table, before = patients()
    one, other = sorted({row["group"] for row in before.values() if row["split"] == "train"})[:2]
    member = {row["group"]: name for name, row in before.items()}
    Path("pairs.csv").write_text(f"source,group\n{member[one]},x\n{member[other]},x\n")
    assert len(update("im", "d", "--groups", "pairs.csv")["regrouped"]) == 2
    for i, group in enumerate((one, other)):
        put(f"im/new{i}.png", picture(40 + i))
        table[f"new{i}.png"] = ["a", group]
    write_table(table)
    told = update("im", "d")
    assert list(names(told)) == ["added"] and "--divide-groups" in " ".join(told["notes"]), told
    rows = rows_of("d")
    assert rows["new0.png"]["group"] == rows["new1.png"]["group"] == rows[member[other]]["group"]
    assert len(update("im", "d", "--divide-groups")["regrouped"]) == 3
    assert {name: row["group"] for name, row in rows_of("d").items()} == {
        name: cells[1] for name, cells in table.items()
    }
    Path("pairs.csv").write_text(f"source,group\n{member[one]},x\n{first_in(before, 'test')},x\n")
    assert "two splits" in program("frag", "update", "im", "d", "--groups", "pairs.csv", status=3)


def check_a_group_follows_the_path():
    for i in range(16):
        put(f"im/{'ab'[i % 2]}/p{i // 2}_{i}.png", picture(i))
    before = cut("--group", r"(p\d+)_")
    name, group = first_in(before, "test"), before[first_in(before, "train")]["group"]
    os.rename(f"im/{name}", f"im/a/{group}_x.png")
    assert "two splits" in program("frag", "update", "im", "d", status=3)
    os.rename(f"im/a/{group}_x.png", "im/a/p99_x.png")
    put("im/b/p99_y.png", picture(99))
    assert names(update("im", "d"))["regrouped"] == ["a/p99_x.png"]
    assert rows_of("d")["b/p99_y.png"]["split"] == "test"


def check_a_stated_split_moves_no_image():
    table = {f"{i}.png": ["ab"[i % 2], "test" if i < 2 else "train"] for i in range(6)}
    for i in range(6):
        put(f"im/{i}.png", picture(i))
    write_table(table, "path,class,split")
    before = cut("--labels", "labels.csv")
    table["0.png"][1] = "train"
    write_table(table, "path,class,split")
    for _ in range(2):
        assert "another split for 1 source" in " ".join(update("im", "d")["notes"])
    assert rows_of("d") == before


def check_a_new_box_joins_its_file():
    header = "path,class,x,y,w,h"
    table = {f"{i}.png": ["ab"[i % 2], "0,0,16,16"] for i in range(8)}
    for i in range(8):
        put(f"im/{i}.png", picture(i))
    write_table(table, header)
    file = first_in(cut("--labels", "labels.csv"), "test").split("#")[0]
    table[file][1] = "8,8,16,16"
    write_table(table, header)
    old, new = f"{file}#0,0,16,16", f"{file}#8,8,16,16"
    assert names(update("im", "d")) == {"added": [new], "gone": [old]}
    assert names(update("im", "d", "--remove")) == {"removed": [old]}
    assert rows_of("d")[new]["split"] == "test" and len(os.listdir("d/store")) == 1


def check_a_new_mask_labels_again():
    left, top = png([b"\1" * 16 + b"\2" * 16] * 32), png([b"\1" * 32] * 16 + [b"\2" * 32] * 16)
    for i in range(6):
        put(f"im/images/{i}.png", picture(i))
        put(f"im/masks/{i}.png", left)
    Path("recipe.toml").write_text(MASKS)
    before = cut("--recipe", "recipe.toml")
    assert not update("im", "d")["differs"]
    put("im/masks/3.png", top)
    os.remove("im/images/0.png")
    assert names(update("im", "d", "--remove")) == {
        "removed": ["images/0.png"],
        "labelled": ["images/3.png"],
    }
    assert splits(rows_of("d")).items() < splits(before).items()
    program("frag", "cut", "im", "fresh", *RECIPE, "--recipe", "recipe.toml")
    assert files_of("d/labels") == files_of("fresh/labels")


def check_every_storage_follows():
    for options in (["--anonymous"], ["--strip"], ["--in-place"]):
        before = folders(*options, "--force")
        assert not update("im", "d")["differs"], options
        os.remove("im/a/0.png")
        os.rename("im/a/2.png", "im/b/two.png")
        files = files_of(".")
        planned = update("im", "d", "--remove", "--dry-run")
        assert files_of(".") == files, options
        moved = ["b/two.png"]
        assert names(planned) == {"removed": ["a/0.png"], "moved": moved, "labelled": moved}
        assert names(update("im", "d", "--remove")) == names(planned)
        assert splits(rows_of("d")).items() < splits(before).items()
        program("frag", "verify", "d")
        assert (b"two.png" in files_of("d")["sources.jsonl"]) == (options != ["--anonymous"])
        for folder in ("im", "d"):
            shutil.rmtree(folder)


def check_an_earlier_split_does_not_bring_old_labels_back():
    table, _ = patients()
    program("frag", "split", "d", "--seed", 5)
    program("frag", "split", "d", "--undo")
    table["0.png"][0] = "b"
    write_table(table)
    assert names(update("im", "d")) == {"labelled": ["0.png"]}
    assert "other images or labels" in program("frag", "split", "d", "--undo", status=3)
    program("frag", "split", "d", "--seed", 5)
    assert rows_of("d")["0.png"]["class"] == "b"


def check_replaced_names_of_groups_are_not_kept_for_mirrors():
    patients()
    program("frag", "split", "d", "--seed", 5)
    assert os.listdir("d.versions")
    program("frag", "split", "d", "--group", "(.*)")
    assert all(name.endswith(".until") for name in os.listdir("d.versions"))


def check_cut_names_the_images_that_force_moves():
    before = folders()
    os.remove("im/a/0.png")
    assert "frag update --remove" in notes_of("cut", "im", "d")
    said = notes_of("cut", "im", "d", *RECIPE, "--force", "--seed", 2)
    moved = sum(row["split"] != before[name]["split"] for name, row in rows_of("d").items())
    assert moved > 1 and f"{moved} sources changed their split" in said, said
    assert "changed their" not in notes_of("cut", "im", "d", *RECIPE, "--force", "--seed", 2)


if __name__ == "__main__":
    for check in [check for name, check in list(globals().items()) if name.startswith("check_")]:
        with tempfile.TemporaryDirectory() as work:
            os.chdir(work)
            print(check.__name__, flush=True)
            check()
            os.chdir("/")
