# SPDX-License-Identifier: Apache-2.0
"""A stopped `auto` that goes on with any one option changed gives the model of a fresh one."""

import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import samples
from brakes import RENAMES, Brake, start_stopped

from programs import BIN, program

MASKS = {"labels": "{dir}/../masks/{stem}.png", "values": "ferrite=0,austenite=255"}
# The images, the file at which the command is stopped, its options, and the changes, of which each
# is tried alone.
RUNS = [
    (
        "gels",
        "out/survey.png",
        {"from": "encoder"},
        {
            "minutes": "0.01",
            "groups": "groups.csv",
            "history": "history.csv",
            "independent": None,
            "frequencies": "natural",
            "target_accuracy": "0.5",
            "frozen": None,
            "colours": "colours.csv",
            "from": "encoder/weights.safetensors",
            "model": "small",
            "input": "48",
            "depths": "none",
            "precision": "mixed",
            "features": "features",
            "recipe": "recipe.toml",
            "tile": "64",
            "overlap": "0.25",
            "stride": "40",
            "angles": "0,45",
            "fit": "largest",
            "anchor": "center",
            "page": "0",
            "crop": "top=9",
            "channels": "rgb",
            "contrast": "stretch",
            "min_detail": "1",
            "min_foreground": "0.001",
            "background": "dark",
            "labels": "labels.csv",
            "group": r"(\d)\.",
            "split": "50/50",
            "seed": "2",
            "field": "all",
            "exclude": r"1\.",
            "links": "all",
            "pixel_size": "0.5",
            "table": "labels.csv",
            "bits": "16",
        },
    ),
    (
        "gels",
        "out/survey.png",
        {"from": "encoder", "labels": "labels.csv", "pixel_size": "1", "split": "50/50"},
        {"columns": "class=other", "micrometres_per_pixel": "2", "only_split": "test"},
    ),
    ("gels", "out/survey.png", {"from": "encoder", "fit": "whole"}, {"resize": "64x64"}),
    (
        "steel/images",
        "out/auto-training/progress/*",
        MASKS | {"per": "object", "from_scratch": None, "minutes": "0.01"},
        {
            "values": "ferrite=255,austenite=0",
            "blank": "0",
            "min_share": "0.9",
            "region": "{dir}/../masks/{stem}.png",
            "objects": "true",
            "warm_start": None,
        },
    ),
    (
        "steel/images",
        "out/survey.png",
        MASKS | {"per": "pixel", "values": "ferrite=0,austenite=255", "from": "encoder"},
        {"per": "fragment", "rest": "ferrite", "expression": r"(?P<split>train)?"},
    ),
]
# These name no setting of the model, or choose who computes and what is printed.
NOT_TRIED = {"output", "title", "force", "write_table", "invitation", "workers_only", "dry_run"}
NOT_TRIED |= {"skip_bad", "verbose", "json", "threads", "device", "ca_file", "cert", "key"}
NOT_TRIED |= {"mirror_tokens", "limit_rate"}
# These need a transformer, a pyramid, 16 bits or many channels, or exclude --from.
NOT_TRIED |= {"pooling", "level", "range", "dyes", "channel_files", "from_scratch"}


def command(images, options):
    words = [f"{BIN}/fragtrain", "auto", images, "-o", "out", "--threads=1", "--force"]
    for key, value in options.items():
        words.append(f"--{key.replace('_', '-')}" + ("" if value is None else f"={value}"))
    return words


def result_of(words, stopped=None):
    """The held-out answers, and the tensors without their card."""
    shutil.rmtree("out", ignore_errors=True)
    if stopped:
        shutil.copytree(stopped, "out")
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    assert done.returncode == 0, (words, done.stderr)
    weights = Path("out/weights.safetensors").read_bytes()
    tensors = weights[8 + int.from_bytes(weights[:8], "little") :]
    return Path("out/held-out.csv").read_text(), tensors


def stop(words, pattern):
    for folder in "out", "stopped":
        shutil.rmtree(folder, ignore_errors=True)
    os.mkdir("out")
    with start_stopped(words) as process, Brake(process, "out", RENAMES) as brake:
        brake.run_until(lambda: list(Path().glob(pattern)))
        process.kill()
    assert not Path("out/weights.safetensors").exists()
    shutil.copytree("out", "stopped")


def write_tables():
    names = sorted(one.relative_to("gels") for one in Path("gels").glob("*/*"))
    rows = [f"{name},{name.parent},{'ab'[number % 2]}\n" for number, name in enumerate(names)]
    Path("labels.csv").write_text("path,class,other\n" + "".join(rows))
    Path("groups.csv").write_text(f"source,group\n{names[0]},a\n{names[1]},a\n")
    Path("history.csv").write_text(f"path,class,first,how\n{names[0]},{names[0].parent},,chosen\n")
    Path("colours.csv").write_text(f"class,colour\n{names[0].parent},5\n")
    Path("recipe.toml").write_text("tile = 56\n")


def main():
    options = json.loads(program("fragtrain", "help", "auto", "--json"))["options"]
    keys = {one["names"][-1][2:].replace("-", "_") for one in options if "-" in one["names"][0]}
    assert keys == NOT_TRIED.union(*(changes for *_, changes in RUNS)), "try each option"
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        os.environ.update(XDG_CACHE_HOME=f"{folder}/cache", XDG_STATE_HOME=f"{folder}/state")
        for make in samples.gels, samples.encoder, samples.steel:
            make()
        write_tables()
        for images, pattern, given, changes in RUNS:
            stop(command(images, given), pattern)
            for key, value in changes.items():
                words = command(images, given | {key: value})
                assert result_of(words) == result_of(words, "stopped"), key
                print(key, flush=True)


main()
