# SPDX-License-Identifier: Apache-2.0
"""`frag cut` reads a whole slide in DICOM as one image, if libvips has OpenSlide 4.

Needs the folder $FRAG_OTHERS that tests/install-others makes. tests/libfrag/image/slide has the
two levels of a synthetic slide.
"""
import json
import os
import pathlib
import shutil
import sys
import tempfile

from programs import program

OPENSLIDE = pathlib.Path(os.environ.get("FRAG_OTHERS", "/nowhere")) / "openslide/lib"
SLIDE = pathlib.Path(os.environ["FRAG_SOURCE_DIR"]) / "tests/libfrag/image/slide"

if not OPENSLIDE.exists():
    print("SKIPPED: FRAG_OTHERS names no folder with OpenSlide 4; see tests/install-others",
          file=sys.stderr)
    sys.exit(77)
with tempfile.TemporaryDirectory() as folder:
    shutil.copytree(SLIDE, f"{folder}/images/cells/slide")
    # Debian's libvips calls OpenSlide 3. Preloaded, version 4 takes its place.
    os.environ |= {"LD_LIBRARY_PATH": str(OPENSLIDE), "LD_PRELOAD": "libopenslide.so.1"}
    program("frag", "cut", f"{folder}/images", f"{folder}/slides.frag", "--strip", "--split",
            "train")
    with open(f"{folder}/slides.frag/sources.jsonl", encoding="utf-8") as file:
        sources = [json.loads(line) for line in file]
assert [one["name"] for one in sources] == ["cells/slide/full.dcm"], sources
assert (sources[0]["width"], sources[0]["height"]) == (640, 480), sources
