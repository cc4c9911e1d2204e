# SPDX-License-Identifier: Apache-2.0
"""Starts `frag workbench`, and uses its page in Chromium with real events of mouse and keyboard."""

import base64
import contextlib
import csv
import hashlib
import http.client
import json
import os
import re
import time
import zlib
from pathlib import Path
from urllib.parse import urlsplit

import numpy as np
import tifffile
from chromium import open_tab

from programs import BIN, server

PATIENCE = 200  # seconds
MARKUP = "<img src=x onerror=alert(1)>"
UNNAMED = """[...document.querySelectorAll('input, select, button, a')]
    .filter((one) => one.checkVisibility() && !one.labels?.length && !one.textContent.trim())
    .filter((one) => !one.ariaLabel && !one.title).map((one) => one.outerHTML)"""
FAILED = ".notice .bad, .status .bad"


class Workbench:
    """The running program, as a client without a browser sees it."""

    def __init__(self, process, address):
        self.process, self.address = process, address
        self.url, self.token = address.split("/#")

    def connect(self):
        return http.client.HTTPConnection(urlsplit(self.url).netloc)

    def request(self, method, path, body=None, **headers):
        """Returns the status and the body. `body` is bytes, or a value to send as JSON."""
        headers = {"Authorization": f"Bearer {self.token}", **headers}
        if body is not None and not isinstance(body, bytes):
            body = json.dumps(body).encode()
        with contextlib.closing(self.connect()) as line:
            line.request(method, path, body, {k.replace("_", "-"): v for k, v in headers.items()})
            answer = line.getresponse()
            return answer.status, answer.read()

    def when_ready(self, path, body):
        """The answer of a command that stays running."""
        while (answer := self.ask(path, body))["state"] == "starting":
            time.sleep(0.05)
        assert answer["state"] == "ready", answer
        return answer

    def ask(self, path, body=None):
        status, answer = self.request("GET" if body is None else "POST", path, body)
        assert status in (200, 201), (path, status, answer)
        return json.loads(answer)

    def wait_for_task(self, state="done"):
        while (task := self.ask("/v1/task")["task"])["state"] == "running":
            time.sleep(0.05)
        assert task["state"] == state, task
        return task

    def train(self):
        """Returns the new model."""
        self.ask("/v1/task", {"do": "train"})
        return self.ask(f"/v1/models/{self.wait_for_task()['number']}")


@contextlib.contextmanager
def workbench(folder, *options):
    command = [os.path.join(BIN, "frag"), "workbench", folder, "--no-browser", *options]
    with server(*command, said=r"^(http://\S+#\w+)$", stream="stdout") as running:
        yield Workbench(*running)


def element(selector):
    return f"document.querySelector({json.dumps(selector)})"


class Page:
    """The page at 1,366 by 768 pixels. `clicks` counts presses of the mouse, and drops."""

    def __init__(self, chromium, bench, failing=None):
        self.tab, self.clicks = open_tab(chromium, "about:blank"), 0
        self.tab.failing = failing
        self.tab.resize(1366, 768)
        began = time.monotonic()
        self.tab.load(bench.address)
        self.wait_for("#load:empty")
        self.seconds_to_open = time.monotonic() - began

    def close(self):
        """Fails if the page has complained."""
        assert (self.text("#problem"), self.tab.complaints) == ("", []), self.tab.complaints
        self.tab.call("Page.close")

    def wait(self, script):
        self.wait_until(lambda: self.tab.value(script, may_navigate=True), script)

    def wait_until(self, condition, what):
        began = time.monotonic()
        while not condition():
            problem = self.tab.value(f"{element('#problem')}?.textContent", may_navigate=True)
            failure = f"{element(FAILED)}?.textContent"
            problem = problem or self.tab.value(failure, may_navigate=True)
            assert not problem and not self.tab.complaints, (what, problem, self.tab.complaints)
            waited = time.monotonic() - began
            assert waited < PATIENCE, (what, self.text("body"))
            time.sleep(min(0.02 + waited / 20, 0.25))  # each look costs the browser some work

    def wait_for(self, selector, text=""):
        self.wait(f"{element(selector)}?.textContent.includes({json.dumps(text)})")

    def wait_for_images(self):
        self.wait("""[...document.images].every((one) => one.complete || !one.checkVisibility()
            || one.getBoundingClientRect().top > innerHeight)""")

    def text(self, selector):
        return self.tab.value(f"{element(selector)}.innerText")

    def each(self, selector, value="one.textContent"):
        every = f"[...document.querySelectorAll({json.dumps(selector)})]"
        return self.tab.value(f"{every}.map((one) => {value})")

    def place(self, selector, x=0.5, y=0.5):
        """A point of the element, by shares of its size."""
        self.wait(f"{element(selector)}?.checkVisibility()")
        self.tab.value(f"{element(selector)}.scrollIntoView({{ block: 'nearest' }})")
        box = self.tab.value(f"{element(selector)}.getBoundingClientRect().toJSON()")
        return {"x": box["x"] + x * box["width"], "y": box["y"] + y * box["height"]}

    def mouse(self, kind, place, **more):
        self.tab.call("Input.dispatchMouseEvent", type=f"mouse{kind}", **place, **more)

    def drag(self, start, end):
        self.clicks += 1
        self.mouse("Moved", start)
        self.mouse("Pressed", start, button="left", clickCount=1)
        self.mouse("Moved", end, button="left")
        self.mouse("Released", end, button="left", clickCount=1)

    def click(self, selector):
        place = self.place(selector)
        self.drag(place, place)

    def choose(self, selector, text):
        """Picks the first option that begins with `text`; Chromium draws no menu to click in."""
        options = f"[...{element(selector)}.options]"
        find = f"{options}.find((one) => one.text.startsWith({json.dumps(text)}))"
        self.wait(f"{element(selector)} && {find} !== undefined")
        self.tab.value(
            f"{find}.selected = true, {element(selector)}.dispatchEvent(new Event('change'))"
        )

    def drop(self, selector, paths):
        self.clicks += 1
        data = {
            "items": [],
            "files": [os.path.abspath(one) for one in paths],
            "dragOperationsMask": 1,
        }
        for kind in "dragEnter", "dragOver", "drop":
            self.tab.call("Input.dispatchDragEvent", type=kind, data=data, **self.place(selector))

    def press(self, key, control=False):
        """A key by its name, or a letter or digit."""
        named = {
            "Backspace": 8,
            "Tab": 9,
            "Enter": 13,
            "Escape": 27,
            "PageDown": 34,
            "ArrowRight": 39,
            "ArrowDown": 40,
            "Delete": 46,
        }
        code = named.get(key) or ord(key.upper())
        names = {"key": key, "code": key, "windowsVirtualKeyCode": code, "modifiers": 2 * control}
        text = "\r" if key == "Enter" else key * (len(key) == 1 and not control)
        self.tab.call("Input.dispatchKeyEvent", type="keyDown", text=text, **names)
        self.tab.call("Input.dispatchKeyEvent", type="keyUp", **names)

    def enter(self, text):
        """Types into the field that has the focus."""
        self.tab.call("Input.insertText", text=text)
        self.press("Enter")

    def type_class(self, name):
        """Its first letter is a key, which must bring the focus to the field."""
        self.press("x")
        self.press("Backspace")
        self.enter(name)
        self.press("Escape")

    def pick(self, selector, paths):
        """Gives files to a field, as its dialog does."""
        field = self.tab.call("Runtime.evaluate", expression=element(selector))["result"]
        files = [os.path.abspath(one) for one in paths]
        self.tab.call("DOM.setFileInputFiles", files=files, objectId=field["objectId"])

    def download(self, selector):
        folder = Path("downloads").absolute()
        self.tab.call("Page.setDownloadBehavior", behavior="allow", downloadPath=str(folder))
        self.wait(f"{element(selector)} !== null")
        self.tab.value(f"{element(selector)}.closest('details')?.setAttribute('open', '')")
        self.wait(f"{element(selector)}?.checkVisibility()")
        file = folder / self.tab.value(f"{element(selector)}.getAttribute('download')")
        file.unlink(missing_ok=True)
        self.click(selector)
        self.wait_until(file.exists, file)
        return file

    def export(self, entry):
        """Saves that entry of the Export menu, and returns its file."""
        self.click("#export")
        file = self.download(f"#export-{entry}")
        if self.each("#exports[open]"):
            self.press("Escape")
        return file

    def begin(self, task):
        if not self.each("#start:not([hidden])"):
            self.click("#title")
        self.click(f"#task-{task}")

    def go_on(self, label):
        """Presses the main button, once it has that label."""
        self.wait_for("#onward:enabled", label)
        self.click("#onward")

    def open_image(self, selector):
        self.click(selector)
        self.wait_for("#slide[data-loaded]")

    def train(self, number):
        self.click("#model-tab")
        self.click("#train")
        self.wait_for(f"#judged[data-model='{number}']")

    def check_fit(self):
        """Nothing scrolls sideways, no name is cut off, every control has a name, and no text shows
        a failed calculation or names an option of a command."""
        wide = "one.checkVisibility() && one.scrollWidth > one.clientWidth"
        assert not any(self.each("html, .content, aside, .list .name, figcaption > *", wide))
        assert not (unnamed := self.tab.value(UNNAMED)), unnamed
        assert self.each("img[src=x]") == []
        assert not re.search(r"\b(NaN|undefined|null)\b|\[object", text := self.text("body")), text
        prose = "[...document.querySelectorAll('p, li')].map((one) => one.textContent).join('\\n')"
        assert not (option := re.search(r".*(?<!\S)--[a-z].*", self.tab.value(prose))), option[0]

    def check_access(self):
        """If FRAG_AXE names the file axe.min.js, axe-core must find nothing."""
        if not (file := os.environ.get("FRAG_AXE")):
            return
        if not self.tab.value("'axe' in window"):
            script = Path(file).read_text(encoding="utf-8")
            self.tab.value("window.chunks = [], 0")
            for at in range(0, len(script), 10000):
                self.tab.value(f"chunks.push({json.dumps(script[at : at + 10000])})")
            self.tab.value("(0, eval)(chunks.join('')), 0")
        found = self.tab.value("""axe.run().then(({ violations }) => violations.map(
            ({ id, nodes }) => [id, ...nodes.slice(0, 4).map((one) => one.html.slice(0, 150))]))""")
        assert not found, found

    def screenshots(self, name):
        """Checks the fit. If FRAG_SCREENSHOTS names a folder, saves the view in dark and light."""
        if folder := os.environ.get("FRAG_SCREENSHOTS"):
            self.save_screenshots(folder, name)
        self.check_fit()

    def save_screenshots(self, folder, name):
        for scheme, suffix in ("dark", "-dark"), ("light", ""):
            feature = {"name": "prefers-color-scheme", "value": scheme}
            self.tab.call("Emulation.setEmulatedMedia", features=[feature])
            self.wait_for_images()
            time.sleep(0.5)
            self.check_access()
            data = self.tab.call("Page.captureScreenshot", format="png")["data"]
            Path(folder, f"workbench-{name}{suffix}.png").write_bytes(base64.b64decode(data))


def classes_by_mouse(page, new):
    """From the first view to the downloaded table, as {image: class}."""
    page.begin("classify")
    page.go_on("Next: Specimens")
    page.click("#specimen-choices > :last-child")
    page.go_on("Train a model")
    page.go_on("Next: Results")
    page.drop("#drop", new)
    page.wait_for("#found[data-result]")
    return classes_in(page.export("table"))


def classes_in(table):
    with open(table, encoding="utf-8") as lines:
        return {row["image"]: row["class"] for row in csv.DictReader(lines)}


def contents_of(folder):
    files = filter(Path.is_file, Path(folder).rglob("*"))
    return {file: hashlib.sha256(file.read_bytes()).digest() for file in files}


def write_slide(path, width, height, levels):
    """A tiled TIFF whose level n is 4^n times smaller, and has 250 - 50 n as its first channel."""

    def tiles(level, count):
        tile = np.full((256, 256, 3), (250 - 50 * level, 150, 200), np.uint8)
        tile[:16, :, 1] = tile[:, :16, 1] = 60
        packed = zlib.compress(tile.tobytes())
        return (packed for _ in range(count))

    Path(path).parent.mkdir(parents=True, exist_ok=True)
    with tifffile.TiffWriter(path, bigtiff=True) as slide:
        for level in range(levels):
            rows, columns = height >> 2 * level, width >> 2 * level
            slide.write(
                tiles(level, -(-rows // 256) * -(-columns // 256)),
                shape=(rows, columns, 3),
                dtype=np.uint8,
                tile=(256, 256),
                compression="zlib",
                photometric="rgb",
                metadata=None,
                subfiletype=int(level > 0),
                resolution=(4e4 / 4**level, 4e4 / 4**level),
                resolutionunit="CENTIMETER",
            )
