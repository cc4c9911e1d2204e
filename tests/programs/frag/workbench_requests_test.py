# SPDX-License-Identifier: Apache-2.0
"""frag workbench in Chromium: from a folder of images to a classified one, by clicks alone.

    workbench_test.py [FOLDER]     saves screenshots in FOLDER
"""
import contextlib
import json
import os
import pathlib
import shutil
import sys
import tempfile
import urllib.error
import urllib.request

from chromium import browser, open_tab
from programs import BIN, program, server

UNNAMED = """[...document.querySelectorAll('input, select, button, a')]
    .filter((one) => !one.closest('[hidden]'))
    .filter((one) => !one.labels?.length && !one.textContent.trim())
    .map((one) => one.outerHTML)"""


@contextlib.contextmanager
def workbench(folder):
    """Yields the address that it prints, with the token."""
    command = [os.path.join(BIN, "frag"), "workbench", str(folder), "--no-browser"]
    with server(*command, said=r"^(http://\S+#\w+)$", stream="stdout") as (_, address):
        yield address


def text_of(tab, name):
    return tab.value(f"document.getElementById('{name}').textContent")


def click(tab, name):
    tab.wait(f"document.getElementById('{name}').disabled === false", f"the button {name}")
    tab.value(f"document.getElementById('{name}').click()")


def wait_text(tab, name, what):
    tab.wait(f"document.getElementById('{name}').textContent || "
             "document.getElementById('problem').textContent", what)
    assert text_of(tab, "problem") == "", text_of(tab, "problem")


def check_clicks(tab, folder, saved):
    tab.wait("document.getElementById('main')?.hidden === false", "the page")
    tab.value("document.querySelector('#folders button').click()")
    tab.wait("document.getElementById('name').value === 'gels'", "the folder of images")
    tab.wait("document.getElementById('classes').dataset.loaded", "the classes")
    assert "network" in text_of(tab, "counts") and "test" in text_of(tab, "splits")
    tab.value("document.getElementById('tile').value = 64")
    tab.value("document.getElementById('angles').value = '0'")
    tab.value("document.getElementById('tile').onchange()")
    tab.value("document.getElementById('epochs').value = 2")
    assert tab.value(UNNAMED) == []
    click(tab, "train")
    wait_text(tab, "trained", "a trained network")
    assert "No image of the test" in text_of(tab, "audit")
    click(tab, "classify")
    wait_text(tab, "answer", "the class")
    tab.wait("document.querySelector('#maps img')?.naturalWidth > 0", "a map")
    assert "--tile 64" in text_of(tab, "commands"), text_of(tab, "commands")
    assert "tile = 64" in (folder / "gels.recipe.toml").read_text(encoding="utf-8")
    for width in (1200, 360):
        tab.look(width, "light")
        assert tab.value("document.documentElement.scrollWidth") <= width
        if saved:
            tab.screenshot(os.path.join(saved, f"workbench-{width}.png"))
    assert tab.complaints == [], tab.complaints


def check_labels(tab, folder):
    """The preview shows the classes of a table, and of an expression."""
    rows = [f"{path.relative_to(folder / 'gels')},kind-{path.parent.name}\n"
            for path in folder.glob("gels/*/*.png")]
    (folder / "gels/labels.csv").write_text("path,class\n" + "".join(rows), encoding="utf-8")
    for labels, shown, option in (("table", "kind-cells", "--labels labels.csv"),
                                  ("expression", "cells", "--labels '(?P<class>")):
        tab.value(f"document.getElementById('labels').value = '{labels}'")
        tab.value("document.getElementById('labels').onchange()")
        tab.wait("document.getElementById('classes').dataset.loaded || "
                 "document.getElementById('problem').textContent", "the classes")
        assert text_of(tab, "problem") == "", text_of(tab, "problem")
        assert tab.value("document.querySelector('#counts tbody th').textContent") == shown
        assert option in text_of(tab, "commands"), text_of(tab, "commands")


def status_of(url, step=None, **headers):
    body = None if step is None else json.dumps(step).encode()
    try:
        request = urllib.request.Request(url, body, headers)
        with urllib.request.urlopen(request) as answer:
            return answer.status
    except urllib.error.HTTPError as error:
        return error.code


def check_strangers(address):
    """Only the page that has the token can read files, and none of another site."""
    url, token = address.split("/#")
    allowed = {"Authorization": f"Bearer {token}"}
    assert status_of(url + "/v1/folder") == 401
    assert status_of(url + "/v1/folder", **allowed) == 200
    assert status_of(url + "/v1/folder?path=..", **allowed) == 404
    assert status_of(url + "/v1/folder", **allowed, Origin="http://other.example") == 403
    assert status_of(url + "/v1/folder", **allowed, Host="other.example") == 421
    assert status_of(url + "/results/guess/gels.html") == 404
    asked = {**allowed, "Content-Type": "application/json"}
    for step in ([], {"do": "cut", "name": "gels", "images": "gels"}, {"do": "rm", "name": "gels"},
                 {"do": "check", "name": "../gels"}):
        assert status_of(url + "/v1/runs", step, **asked) == 400, step
    undeclared = {**allowed, "Origin": url}
    assert status_of(url + "/v1/runs", {"do": "check", "name": "gels"}, **undeclared) == 415


def main():
    if shutil.which("chromium") is None:
        print("SKIPPED: the page WAS NOT TESTED; ./install-packages installs chromium")
        sys.exit(77)
    saved = os.path.abspath(sys.argv[1]) if len(sys.argv) > 1 else None
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        program("frag", "synth", folder / "gels", "--size", "200x150", "--per-class", 4)
        with workbench(folder) as address, browser() as chromium:
            check_strangers(address)
            tab = open_tab(chromium, address)
            check_clicks(tab, folder, saved)
            check_labels(tab, folder)


main()
