# SPDX-License-Identifier: Apache-2.0
"""A person who counts cells on the workbench's page, from the files of a plate to its study."""

import numpy as np
import workbench_person as person
from workbench_page import element

# The colours of the outlines that the viewer shows, each with the number of its pixels.
COLOURS = """(() => {
    const canvas = document.querySelector('#slide canvas.objects');
    if (!canvas) return [];
    const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext('2d');
    copy.drawImage(canvas, 0, 0);
    const { data } = copy.getImageData(0, 0, canvas.width, canvas.height);
    const counts = {};
    for (const word of new Uint32Array(data.buffer)) if (word) counts[word] = ~~counts[word] + 1;
    return Object.values(counts).sort((one, other) => other - one);
})()"""


def join_and_choose(page, marker):
    """`marker` counts the channels from 1."""
    page.begin("count")
    page.wait_for("#joining:not([hidden])", "with 2 channels")
    page.screenshots("join")
    page.go_on("Join")
    page.wait_for("#missing", "Remove the tick")
    page.click(f"#channel-cards label:nth-child({marker}) input")
    page.wait_for("#channel-cards input:disabled")
    page.screenshots("channels")
    page.go_on("Next: Paint")


def draw(page, mask, value, length, count, seed=0):
    """Level strokes where the mask has that value."""
    for x, y in person.runs_of(mask, value, length, count, seed):
        page.drag(*(person.place_on_slide(page, at + 0.5, y + 0.5) for at in (x, x + length - 1)))


def paint(page, name, mask, strokes):
    """In `mask`, 1 marks the insides of objects, and 2 the background."""
    page.wait_for(f"#slide[data-loaded='{name}']")
    while page.text("#brush-pixels") != "3":
        page.press("[")
    for value, length in (1, 5), (2, 12):
        page.press(str(value))
        draw(page, mask, value, length, strokes, value)
    page.wait_until(lambda: not page.each("#paint-status[aria-busy=true]"), "the outlines")
    page.wait_for("#paint-objects", "outlined")


def train_and_count(page, model=1):
    if model == 1:
        page.go_on("Next: Specimens")
        page.click("#specimen-choices > :nth-last-child(2)")
    page.go_on("Train")
    page.wait_for(f"#judged[data-model='{model}']")
    page.screenshots("objects-verdict")
    page.go_on("Next: Objects")
    page.go_on("Count in all images")
    page.wait_for(f"#found[data-result='{model}']")


def type_into(page, selector, text):
    page.click(selector)
    page.tab.value(f"{element(selector)}.select()")
    page.tab.call("Input.insertText", text=text)


def set_threshold(page, column, threshold):
    page.go_on("Set the threshold")
    page.wait_for("#slide[data-loaded] canvas.objects")
    page.choose("#threshold-column", column)
    page.wait_for("#histogram small")
    page.wait_until(lambda: float(page.each("#threshold", "one.value")[0]) < 10, "the ratios")
    type_into(page, "#threshold", str(threshold))
    page.screenshots("threshold")
    page.click("#use-threshold")
    page.wait_for("#positive-text", f"above {threshold}")


def evaluate(page, doses):
    """`doses` begins the name of a column of a table in the folder."""
    page.go_on("Next: Study")
    page.wait_for("#missing", "Fill in the well")
    page.choose("#plate-dose select", doses)
    page.go_on("Evaluate")
    page.wait_for("#study-output:not([hidden]) #study-methods p")


def shares_by_dose(study):
    rows = [one for one in study["conditions"] if one["measure"].startswith("above_")]
    return {one["condition"]: np.float64(one["mean"]) for one in rows}
