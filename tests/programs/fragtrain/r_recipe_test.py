# SPDX-License-Identifier: Apache-2.0
"""Only the middle dose doubles the pores, so a slope through the doses would find nothing."""

import itertools
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import numpy as np
from PIL import Image

from programs import program

RSCRIPT = Path(os.environ.get("FRAG_OTHERS", "/nowhere"), "r/bin/Rscript")
if not RSCRIPT.exists():
    print("SKIPPED: FRAG_OTHERS names no folder with R; see tests/install-others")
    sys.exit(77)
PAGE = Path(os.environ["FRAG_SOURCE_DIR"], "docs/scientists/study.md").read_text()

with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    random = np.random.default_rng(1)
    for genotype, dose, mouse in itertools.product(("WT", "KO"), (0, 5, 10), range(3)):
        folder = Path(f"images/{genotype}/{dose}/{genotype}-{dose}-{mouse}")
        folder.mkdir(parents=True)
        width = (20 if dose == 5 else 10) + 2 * mouse
        for field in range(2):
            mask = np.zeros((64, 64), np.uint8)
            mask[8:56, 8 : 8 + width + random.integers(-1, 2)] = 1
            pixels = np.uint8(random.normal(80 + 80 * mask, 10))
            Image.fromarray(pixels).save(folder / f"{field}.png")
            Image.fromarray(mask).save(folder / f"{field}_mask.png")
    program("frag", "measure", "images", "--masks", "{dir}/{stem}_mask.png", "--result", "mice")
    program("frag", "study", "mice", "-o", "drug", "--factor", "Genotype", "--factor", "Dose")
    recipe = re.search("```r\n(.*?)```", PAGE, re.DOTALL)[1].replace('"pore"', '"object"')
    Path("recipe.R").write_text(recipe)
    table = subprocess.run([RSCRIPT, "recipe.R"], check=True, stdout=subprocess.PIPE, text=True)
    rows = {name: figures for name, *figures in map(str.split, table.stdout.splitlines())}
    assert rows["factor_2"][:2] == ["2", "12"] and rows["factor_2"][-1] == "<.0001", table.stdout
    assert float(rows["factor_1"][-1]) > 0.05, table.stdout
