# SPDX-License-Identifier: Apache-2.0
"""Fails if the programs have lost an item of a release's file in this folder. Additions pass.
Also fails if docs/reference/outputs.md lacks a key that a command prints.

With --record VERSION, writes the file of a release instead. ../README.md explains both.
"""

import argparse
import contextlib
import json
import os
import re
import sys
import tempfile
import traceback
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "scripts"))

import classifiers
import datasets
import grids
import labelling
import laboratory
import masks
import mirrors
import models
import objects
import options
import python_names
import rounds
import sites
import studies
import training
import versions
from observer import Observer, execute
from reference import outputs

HERE = Path(__file__).resolve().parent
STEPS = [options.observe_programs]
STEPS += datasets.STEPS + mirrors.STEPS + training.STEPS + rounds.STEPS + python_names.STEPS
STEPS += classifiers.STEPS + sites.STEPS + versions.STEPS + labelling.STEPS + models.STEPS
STEPS += masks.STEPS + studies.STEPS + laboratory.STEPS + grids.STEPS + objects.STEPS
MOST_ARGUMENTS = 20
# Items that depend on timing or on the mistakes of a model, and that a release does not record.
UNSTEADY = re.compile(
    r"""
    json\ .*:\ \S*\.(progress|seconds_left|fraction)(\.|\ (?!null))
    | json\ frag\ laboratory\ .*\.task\.(state\ =|curves|output)
    | json\ frag\ laboratory\ log:\ \[\]\.state\ =
    | json\ .*grid:\ \.workers\[\]\.state\ =\ "(working|waiting|gone)"
    | json\ fragagg\ GET\ /healthz:\ \.warnings\.workers
    | json\ fragtrain\ serve.*(figures\.|(warnings|notes)\[\])
    """,
    re.VERBOSE,
)


def observe(candidates, recording):
    seen = Observer(recording)
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        os.environ["XDG_CACHE_HOME"] = folder
        os.environ["XDG_STATE_HOME"] = os.path.join(folder, "user-state")
        for name in ("FRAG_TOKEN", "FRAG_THREADS"):
            os.environ.pop(name, None)
        for step in STEPS:
            try:
                step(seen)
            except Exception:  # its items are missing then, and the other steps still count
                seen.refusals.append(f"step {step.__name__}: {traceback.format_exc(limit=-2)}")
        options.observe(seen, candidates)
    return seen


def implied(item):
    """Yields the item, and the weaker promises that it also keeps."""
    yield item
    start, _, last = item.rpartition(" ")
    if item.startswith("json ") and " = " not in item:
        yield f"{start} null"
        if last == "integer":
            yield f"{start} number"
    elif start.endswith("requires at most"):
        yield from (f"{start} {more}" for more in range(int(last), MOST_ARGUMENTS))


def lost(released, items):
    return sorted(set(released) - {weaker for item in items for weaker in implied(item)})


def check_comparison():
    now = [
        "json a: .b integer",
        "json a: .c number",
        "python f() requires at most 1",
        "csv a: 01 x",
    ]
    assert not lost(["json a: .b number", "json a: .c null", "python f() requires at most 2"], now)
    gone = [
        "csv a: 02 x",
        "json a: .c integer",
        "json a: .d null",
        "python f() requires at most 0",
    ]
    assert lost(gone, now) == gone
    planted = {"id": 1, "new": "", "sources": 1, "parent": None}
    found = outputs.undocumented([("frag cut", planted)])
    assert found == ["frag cut: id (integer)", "frag cut: new (string)"], found


def print_refusals(seen):
    print("What the programs refused:", *dict.fromkeys(seen.refusals), sep="\n  ")


def record(version):
    path = HERE / f"{version}.txt"
    if path.exists():
        sys.exit(f"{path.name} exists; the file of a release never changes")
    for program in options.installed():
        if (said := execute([program, "--version"]).stdout.split()) != [
            program,
            version,
        ]:
            sys.exit(f"FRAG_BIN_DIR has {' '.join(said)}, not {version}")
    listed = {item for program in options.installed() for item in options.listed(program)}
    seen = observe(listed, recording=True)
    print_refusals(seen)
    if missing := sorted(listed - seen.items):
        sys.exit("\n  ".join(["Listed in the help but not accepted; see NEEDED:", *missing]))
    items = sorted(item for item in seen.items if not UNSTEADY.match(item))
    path.write_text("".join(f"{item}\n" for item in items))
    print(f"{path.name}: {len(items)} items")


def test():
    check_comparison()
    releases = {
        path.stem: path.read_text().splitlines() for path in sorted(HERE.glob("[0-9]*.txt"))
    }
    contradicted = (HERE / "contradicted.txt").read_text().splitlines()
    releases["0.1.0"] = [item for item in releases["0.1.0"] if item not in contradicted]
    seen = observe({item for items in releases.values() for item in items}, recording=False)
    losses = [
        f"lost since {version}: {item}"
        for version, items in releases.items()
        for item in lost(items, seen.items)
    ]
    if losses:
        print_refusals(seen)
        print(*losses, sep="\n")
        sys.exit(f"{len(losses)} released items are lost")
    for version, items in releases.items():
        print(f"{version}: all {len(items)} items work")
    if missing := outputs.undocumented(seen.outputs):
        sys.exit("\n  ".join([f"The reference lacks these keys; {outputs.REMEDY}:", *missing]))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--record", metavar="VERSION", help="write VERSION.txt")
    parser.add_argument("--outputs", type=Path, metavar="FILE", help="only save the JSON outputs")
    arguments = parser.parse_args()
    version = arguments.record
    if arguments.outputs:
        seen = observe(set(), recording=False)
        print_refusals(seen)
        arguments.outputs.write_text(json.dumps(seen.outputs))
    elif version is None:
        test()
    elif re.fullmatch(r"\d+\.\d+\.\d+", version):
        record(version)
    else:
        parser.error(f"{version} is not a version such as 0.3.0")


if __name__ == "__main__":
    main()
