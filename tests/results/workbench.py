#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the workbench in Chromium. Needs DINOv2-S.

If FRAG_SCREENSHOTS names a folder, it saves screenshots; the documents have those of `smears`.
"""

import argparse
import os
import shutil
import sys
import tempfile
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "programs"))

import workbench_person as person
from chromium import browser
from workbench_page import Page, classes_by_mouse, classes_in, workbench, write_slide

from programs import program

DATA = Path(os.environ.get("FRAG_TEST_DATA", "../shared/data")).absolute()


def show_views(page):
    page.screenshots("classify")
    page.open_image("#answers .thumbnail")
    page.screenshots("found")
    page.click("#close")
    page.click("#model-tab")
    page.screenshots("model")
    page.click("#images-tab")
    page.screenshots("images")
    page.open_image("#sheet .thumbnail")
    page.wait_for("#fragments-note", "fragment")
    page.screenshots("viewer")
    page.click("#close")
    page.click("#title")
    page.screenshots("start")


def pollen(chromium):
    """Two images of each class are new."""
    shutil.copytree(DATA / "pollen", "pollen")
    Path("new").mkdir()
    new = [file.rename(f"new/{file.name}") for file in sorted(Path("pollen").glob("*/*-[37].*"))]
    with workbench("pollen") as bench:
        page = Page(chromium, bench)
        found = classes_by_mouse(page, new)
        print(
            f"{page.clicks} clicks and drops; {bench.ask('/v1/models/1')['verdict']['summary'][0]}"
        )
        show_views(page)
        page.begin("classify")
        page.click("#images-tab")
        page.click("[data-kind='copies']")
        page.screenshots("copies")
        page.click("#model-tab")
        page.click("#confusion .miss")
        page.choose("#chosen select", "Leave it out")
        page.screenshots("mistakes")
        began = time.monotonic()
        page.train(2)
        print(f"training again after a correction: {time.monotonic() - began:.1f} s")
        page.close()
    program("fragtrain", "auto", "pollen", "-o", "model")
    program("fragtrain", "predict", "model", "new", "-o", "classes.csv")
    print(f"{len(found)} classes equal those of the commands: {found == classes_in('classes.csv')}")


def smears(chromium):
    """Two images of each class are new. Then the others are sorted as if they had no classes."""
    shutil.copytree(DATA / "blood-smears", "smears", ignore=shutil.ignore_patterns("LICENSE"))
    for folder in "new", "unsorted":
        Path(folder).mkdir()
    files = sorted(Path("smears").glob("*/*"))
    new = [file.rename(f"new/sample-{i}.jpg") for i, file in enumerate(files[::6], 1)]
    with workbench("smears") as bench:
        page = Page(chromium, bench)
        classes_by_mouse(page, new)
        show_views(page)
        page.close()
    truth = {}
    for number, file in enumerate(sorted(Path("smears").glob("*/*"), key=lambda one: one.name)):
        truth[f"scan-{number:02}.jpg"] = file.parent.name
        file.rename(f"unsorted/scan-{number:02}.jpg")
    with workbench("unsorted") as bench:
        page = Page(chromium, bench)
        page.begin("classify")
        page.go_on("Next: Labels")
        person.sort(page, truth.get, 10, 10)
        page.click("#sort-proposed button")
        page.screenshots("sort")
        page.close()


def many(chromium):
    files = sorted((DATA / "pollen").glob("*/*"))
    for number in range(30000):
        file = files[number % len(files)]
        Path("many", file.parent.name).mkdir(parents=True, exist_ok=True)
        Path("many", file.parent.name, f"p{number // 50}_{number}.jpg").symlink_to(file)
    with workbench("many") as bench:
        page = Page(chromium, bench)
        began = time.monotonic()
        page.wait_for_images()
        print(f"30,000 images: first view, {page.seconds_to_open + time.monotonic() - began:.2f} s")
        page.close()


def slide(chromium):
    write_slide("slides/a/slide.tif", 60000, 40000, 4)
    with workbench("slides") as bench:
        page = Page(chromium, bench)
        page.begin("measure")
        began = time.monotonic()
        page.open_image("#sheet .thumbnail")
        print(f"slide: page {page.seconds_to_open:.2f} s, viewer {time.monotonic() - began:.2f} s")
        counts = Path(f"/proc/{bench.process.pid}/io")
        before = int(counts.read_text().split()[1])
        for _ in range(6):
            page.click(".leaflet-control-zoom-in")
            time.sleep(0.5)
            page.wait_for("#slide[data-loaded]")
        share = (int(counts.read_text().split()[1]) - before) / os.path.getsize(
            "slides/a/slide.tif"
        )
        print(f"zooming to full resolution reads {share:.1%} of the file")
        page.screenshots("slide")
        page.close()


def main():
    parts = {part.__name__: part for part in (pollen, smears, many, slide)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parts", nargs="+", choices=parts)
    for part in parser.parse_args().parts:
        with tempfile.TemporaryDirectory() as work, browser() as chromium:
            os.chdir(work)
            parts[part](chromium)


if __name__ == "__main__":
    main()
