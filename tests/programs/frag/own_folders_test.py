# SPDX-License-Identifier: Apache-2.0
"""Commands refuse a folder with others' files, but take one in which they were killed at once."""

import os
import tempfile
from pathlib import Path

import samples
from services import Service

from programs import fragd, program

# The command up to its folder, the first file that it writes there, and what a server then says.
COMMANDS = [
    ("workbench images --no-browser --work", "settings.json", "http://"),
    ("laboratory --address localhost --behind-proxy --port 0 --state", "laboratory.json", "is at"),
    ("sort images --from encoder --threads 1 -o", "unlabelled.csv", None),
    ("fetch {mirror} --count 3 --format png -o", "sample.json", None),
    ("pack gels.frag -o", "pack.json", None),
]

with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    program("frag", "synth", "images", "--size", "128x128", "--per-class", 2)
    program("frag", "cut", "images", "gels.frag", "--tile", 64, "--angles", 0)
    samples.encoder()
    with fragd("gels.frag") as (_, mirror):
        for command, mark, greeting in COMMANDS:
            folder = Path(command.split()[0])
            folder.mkdir()
            (folder / f"{mark}.part").write_text("{")
            line = f"frag {command.format(mirror=mirror)} {folder}/"

            (folder / "thesis.part").touch()
            assert program(*line.split(), status=2).rstrip().endswith(" folder"), line
            (folder / "thesis.part").unlink()

            if greeting:
                with Service(folder, line) as service:
                    service.says(greeting)
            else:
                program(*line.split())
                assert (folder / mark).exists(), line
