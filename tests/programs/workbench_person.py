# SPDX-License-Identifier: Apache-2.0
"""A person who knows the truth, and labels, paints and counts on the workbench's page."""

from urllib.parse import parse_qsl, urlsplit

import numpy as np

SELECTED = "#sort-sheet [aria-pressed=true]"


def label_selected(page, class_of):
    """By the key of the class, which is added first if it is new."""
    page.wait_for(SELECTED)
    name = class_of(page.each(SELECTED, "one.title")[0])
    saved = int(page.text("#sort-saved").split()[0])
    if name not in page.each("#sort-classes .name"):
        page.type_class(name)
        page.wait_until(lambda: name in page.each("#sort-classes .name"), name)
    number = page.each("#sort-classes .name").index(name) + 1
    if number < 10:
        page.press(str(number))
    else:
        page.click(f"#sort-classes li:nth-child({number}) button")
    page.wait(f"parseInt(document.querySelector('#sort-saved').textContent) === {saved + 1}")


def sort(page, class_of, offered, sampled):
    for kind, count in ("next", offered), ("sample", sampled):
        page.click(f"button[data-list={kind}]")
        for _ in range(count):
            label_selected(page, class_of)
    page.wait_for("#sort-test", f"random sample of {sampled}.")


def place_of_pixel(page, shape, x, y):
    """While the viewer shows the whole image in one tile."""
    tile = page.each("#slide .leaflet-tile", "one.getBoundingClientRect().toJSON()")[0]
    assert max(shape) <= 512
    scale = tile["width"] / 512
    return {"x": tile["x"] + (x + 0.5) * scale, "y": tile["y"] + (y + 0.5) * scale}


def runs_of(mask, value, length, count, seed):
    """The starts of level lines of that length, three pixels wide, which lie in one class."""
    windows = np.lib.stride_tricks.sliding_window_view(mask == value, (3, length + 2))
    places = np.argwhere(windows.all(axis=(2, 3))) + 1
    places = places[(places[:, 0] > 50) | (places[:, 1] > 50)]  # the buttons that zoom
    chosen = np.random.default_rng(seed).permutation(len(places))[:count]
    return [(int(x), int(y)) for y, x in places[chosen]]


def paint(page, mask, classes, strokes):
    """On the open image. `classes` has the value and the length of a stroke, by name."""
    while page.text("#brush-pixels") != "3":
        page.press("[")
    for name, (value, length) in classes.items():
        known = page.each("#paint-classes .name")
        if name in known:
            page.press(str(known.index(name) + 1))
        else:
            page.type_class(name)
        page.wait_for("#paint-classes [aria-current=true]", name)
        for x, y in runs_of(mask, value, length, strokes, value):
            page.drag(*(place_of_pixel(page, mask.shape, at, y) for at in (x, x + length - 1)))
    wait_for_overlay(page)


def wait_for_overlay(page):
    page.wait_for("#painting[data-overlay]:not([data-overlay='']) #paint-status[aria-busy=false]")


def count(page, points, class_at):
    """Names these points of the open count, as GET .../points lists them."""
    known = page.each("#count-classes .name")
    for point in points:
        page.wait_for(f"#counting[data-point='{point['point']:.0f}']")
        page.press(str(known.index(class_at(point)) + 1))
    page.wait_for(f"#counted-so-far[data-points='{points[-1]['point']:.0f}']")


def place_on_slide(page, x, y):
    """While the viewer shows tiles of one level."""
    tiles = "#slide .leaflet-tile-container:last-child .leaflet-tile"
    box = page.each(tiles, "one.getBoundingClientRect().toJSON()")[0]
    query = dict(parse_qsl(urlsplit(page.each(tiles, "one.src")[0]).query))
    scale = box["width"] / (512 << int(query["halvings"]))
    return {
        "x": box["x"] - int(query["column"]) * box["width"] + x * scale,
        "y": box["y"] - int(query["row"]) * box["width"] + y * scale,
    }
