# SPDX-License-Identifier: Apache-2.0
"""Runs every command that has --json, and fails if docs/reference/outputs.md lacks a key."""

import argparse
import contextlib
import json
import os
import shutil
import sys
import tempfile
import traceback
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "scripts"))

import datasets
import models
import servers
from observer import Observer
from reference import outputs

STEPS = datasets.STEPS + models.STEPS + servers.STEPS + datasets.LAST_STEPS
# The steps take images, encoders and models from these releases, each in a folder of that name.
RELEASES = "0.3.0", "0.4.0", "0.5.0"
STORED = Path(__file__).resolve().parents[1]


def observe():
    seen, failed = Observer(), []
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        os.environ["XDG_CACHE_HOME"] = folder
        os.environ["XDG_STATE_HOME"] = os.path.join(folder, "user-state")
        os.environ.pop("FRAG_TOKEN", None)
        for release in RELEASES:
            shutil.unpack_archive(STORED / release / "stored.tar.xz", release)
        for step in STEPS:
            try:
                step(seen)
            except Exception:  # one run of minutes should name all steps that fail
                traceback.print_exc()
                failed.append(step.__name__)
    if failed:
        sys.exit(f"these steps have failed: {', '.join(failed)}")
    return seen.outputs


def check_planted_keys():
    planted = {"id": 1, "new": "", "sources": 1, "parent": None}
    found = outputs.undocumented([("frag cut", planted)])
    assert found == ["frag cut: id (integer)", "frag cut: new (string)"], found


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--outputs", type=Path, metavar="FILE", help="only save the JSON outputs")
    if file := parser.parse_args().outputs:
        file.write_text(json.dumps(observe()))
        return
    check_planted_keys()
    if missing := outputs.undocumented(observe()):
        sys.exit("\n  ".join([f"The reference lacks these keys; {outputs.REMEDY}:", *missing]))


if __name__ == "__main__":
    main()
