# SPDX-License-Identifier: Apache-2.0
"""fragagg's page in Chromium: a running job, hundreds of rounds, wide and narrow, light and dark.

    aggregator_page_test.py [FOLDER]     saves screenshots in FOLDER
"""
import contextlib
import hashlib
import http.server
import json
import math
import os
import shutil
import sys
import tempfile
import threading
import time
import urllib.request

sys.path.insert(0, os.path.join(os.environ["FRAG_SOURCE_DIR"], "tests/server/aggregator"))
from chromium import browser, open_tab
from fragagg_process import Fragagg, call, job, weights_file

NOW = 1.7e9
# Inputs and links without a label, for people who use a screen reader.
UNNAMED = """[...document.querySelectorAll('input, select, button, canvas, a')]
    .filter((one) => !one.closest('[hidden]'))
    .filter((one) => !one.labels?.length && !one.textContent.trim())
    .filter((one) => !one.getAttribute('aria-label'))
    .map((one) => one.outerHTML)"""


def round_of(number, state="closed"):
    closed = state == "closed"
    return {
        "round": number,
        "state": state,
        "nodes": 12,
        "taken": 9 if closed else 4,
        "late": 2 if number % 4 == 0 else 0,
        "refused": int(number % 17 == 0),
        **dict.fromkeys(("reissued", "repeated", "foreign", "extended"), 0),
        "seconds": 30 + 8 * math.sin(number),
        "opened": NOW + 40 * number,
        "weights": number if closed else -1,
        "received": 12 * 1100000,
        "sent": 12 * 1100000,
        "staleness": 0.0,
        "loss": 2.2 * math.exp(-number / 60) + 0.2,
        "accuracy": 0.95 - 0.8 * math.exp(-number / 50),
    }


def worker_of(number, rounds):
    return {
        "name": f"bench-{number}",
        "state": ("training", "waiting", "training", "gone")[number % 4],
        "taken": max(0, rounds - number),
        "late": number % 3,
        "speed": 100.5 + 7 * number,
        "heard": (2.0, 10.0, 300.0)[number % 3],
    }


def measurement_of(number):
    accuracy = 0.9 - 0.75 * math.exp(-number / 55)
    loss = 2.1 * math.exp(-number / 70) + 0.3
    values = {"fragments": 2000, "accuracy": accuracy, "loss": loss}
    return {"round": number, "weights": number, **values}


def event_of(number):
    kind, text = (
        ("gone", "bench-3 no longer answers"),
        ("late", "bench-4, part 3"),
        ("measured", "accuracy 0.899, loss 0.31"),
    )[number % 3]
    when = NOW + 40 * number
    return {"number": number, "when": when, "round": number, "kind": kind, "text": text}


def status_of(rounds):
    """The status of a job of 400 rounds while round number `rounds` is open."""
    events = [event_of(number) for number in range(max(1, rounds - 20), rounds)]
    events[0]["text"] = "<b>bench-3</b> must not become markup"
    return {
        "job": 1,
        "name": "gels",
        "state": "open",
        "reason": "",
        "trouble": "",
        "rule": "mean",
        "nodes": 12,
        "rounds": 400,
        "needed": 9,
        "weights": rounds - 1,
        "history": [*map(round_of, range(1, rounds)), round_of(rounds, "open")],
        "workers": [worker_of(number, rounds) for number in range(12)],
        "measurements": [measurement_of(number) for number in range(0, rounds, 5)],
        "events": events,
    }


@contextlib.contextmanager
def fake_aggregator(url):
    """Serves the page of the aggregator at `url` with an invented status.

    Yields the address and a dictionary: `status` can be replaced, `sent` counts complete answers,
    and `same` counts answers with 304.
    """
    shown = {"status": status_of(3), "sent": 0, "same": 0}

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self):
            tag, code = "", 200
            if self.path == "/v1/jobs":
                status = shown["status"]
                keys = ("job", "name", "state", "reason", "rounds", "weights")
                listed = {key: status[key] for key in keys}
                listed["closed"] = len(status["history"]) - 1
                body = json.dumps({"jobs": [listed], "current": status["job"]}).encode()
            elif self.path == "/v1/jobs/1":
                body = json.dumps(shown["status"]).encode()
                tag = f'"{hashlib.md5(body).hexdigest()}"'
                if self.headers.get("If-None-Match") == tag:
                    code, body = 304, b""
                shown["same" if code == 304 else "sent"] += 1
            else:
                with urllib.request.urlopen(url + self.path) as answer:
                    body, kind = answer.read(), answer.headers["Content-Type"]
            if self.path.startswith("/v1"):
                kind = "application/json"
            self.send_response(code)
            self.send_header("Content-Type", kind)
            self.send_header("Content-Length", str(len(body)))
            if tag:
                self.send_header("ETag", tag)
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass

    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    thread = threading.Thread(target=server.serve_forever)
    thread.start()
    try:
        yield f"http://127.0.0.1:{server.server_port}/", shown
    finally:
        server.shutdown()
        thread.join()
        server.server_close()


def text_of(tab, name):
    return tab.value(f"document.getElementById('{name}').innerText")


def wait_text(tab, name, wanted):
    text = f"document.getElementById('{name}')?.textContent"
    tab.wait(f"{text}.includes({json.dumps(wanted)})", f"{wanted} in {name}")


def wait_job(tab, number, what):
    tab.wait(f"document.getElementById('main')?.dataset.loaded === '{number}'", what)


def check_look(tab, rounds, width, scheme):
    assert text_of(tab, "title") == "gels"
    assert f"{rounds - 1} of 400" in text_of(tab, "figures")
    assert tab.value("document.querySelectorAll('#workers tbody tr').length") == 12
    assert tab.value("document.querySelectorAll('#rounds tbody tr').length") == min(rounds, 200)
    markup = tab.value("document.querySelectorAll('#events b').length")
    assert markup == 0, "the text of an event became markup"
    page_width = tab.value("document.documentElement.scrollWidth")
    assert page_width <= width, "the page is wider than the window"
    tops = [
        tab.value(f"document.getElementById('{name}').getBoundingClientRect().top")
        for name in ("figures", "workers", "learning")
    ]
    assert tops == sorted(tops) and (width < 1000 or tops[1] < 550), tops
    frame = "document.getElementById('workers').parentElement"
    assert width < 1000 or tab.value(f"{frame}.scrollWidth <= {frame}.clientWidth")
    chart = "Chart.getChart('rounds-chart').data"
    bars = tab.value(f"{chart}.labels.length")
    assert bars <= max(3, width / 5), bars
    labels = tab.value(f"{chart}.datasets.map((one) => one.label)")
    assert labels == ["workers", "quorum", "taken", "late", "refused"], labels
    assert text_of(tab, "workers").startswith("3 gone, 6 training, 3 waiting")
    background = tab.value("getComputedStyle(document.body).backgroundColor")
    assert (background == "rgb(23, 25, 30)") == (scheme == "dark"), background


def check_looks(address, url, shown, folder):
    tab = open_tab(address, "about:blank")
    for rounds in (3, 387):
        shown["status"] = status_of(rounds)
        for width in (1440, 1024, 360):
            for scheme in ("light", "dark"):
                tab.look(width, scheme)
                tab.load(url)
                wait_job(tab, 1, "the job")
                check_look(tab, rounds, width, scheme)
                if folder:
                    name = f"aggregator-{rounds}-{width}-{scheme}.png"
                    tab.screenshot(os.path.join(folder, name))
                assert tab.complaints == [], tab.complaints


def check_tooltip(address, url, shown):
    """A tooltip shows one round, although only every fifth round is measured."""
    shown["status"] = status_of(30)
    tab = open_tab(address, url)
    wait_job(tab, 1, "the job")
    rounds = tab.value("""(() => {
        const chart = Chart.getChart('loss-chart'), { interaction } = chart.options;
        const at = { native: true, x: chart.scales.x.getPixelForValue(10), y: chart.height / 2 };
        return chart.getElementsAtEventForMode(at, interaction.mode, interaction)
            .map(({ datasetIndex, index }) => chart.data.datasets[datasetIndex].data[index].x);
    })()""")
    assert rounds == [10, 10], rounds


def check_live(address, url, shown):
    """The page shows changes without a reload, and an unchanged status is not sent again."""
    shown["status"] = status_of(3)
    tab = open_tab(address, url)
    wait_text(tab, "figures", "2 of 400")
    shown["status"] = status_of(5)
    wait_text(tab, "figures", "4 of 400")
    assert tab.value("Chart.getChart('rounds-chart').data.labels.length") == 5
    heads = "[...document.querySelectorAll('#rounds thead th')].map((one) => one.textContent)"
    assert "Foreign" not in tab.value(heads)
    shown["status"] = status_of(5)
    shown["status"]["history"][1]["foreign"] = 3
    tab.wait(f"{heads}.includes('Foreign')", "the column of results for others' tasks")
    assert not {"Repeated", "Extended"} & set(tab.value(heads))
    assert tab.value("document.querySelector('#rounds tbody').rows[3].cells[7].textContent") == "3"
    tab.wait("document.getElementById('newest-time')?.cellIndex === 8", "the column of times")
    shown["sent"] = shown["same"] = 0
    until = time.monotonic() + 60
    while shown["same"] < 2:
        assert time.monotonic() < until, shown
        time.sleep(0.05)
    assert shown["sent"] <= 1, shown
    unnamed = tab.value(UNNAMED)
    assert unnamed == [], unnamed
    long_round = status_of(5)
    long_round["history"][-1]["seconds"] = 900
    shown["status"] = long_round
    wait_text(tab, "attention", "Round 5 is slow")
    shown["status"] = long_round | {"state": "paused", "reason": "a look at the data"}
    wait_text(tab, "state", "paused: a look at the data")
    assert "slow" not in text_of(tab, "attention")
    assert text_of(tab, "trouble") == ""
    shown["status"] = status_of(5) | {"trouble": "the disk is full"}
    wait_text(tab, "trouble", "the disk is full")
    assert text_of(tab, "attention") == "Gone: bench-3, bench-7, bench-11. Others do their work."
    shown["status"] = status_of(5) | {"workers": [worker_of(0, 5)]}
    wait_text(tab, "attention", "Nothing needs attention")
    shown["status"] = status_of(5) | {"stranded": "no mirror has its dataset"}
    wait_text(tab, "attention", "stranded: no mirror has its dataset")
    shown["status"] = status_of(5) | {"state": "queued", "owner": "anna", "ahead": 2}
    wait_text(tab, "state", "by anna, queued with 2 ahead")
    shown["status"] = status_of(18) | {"workers": []}
    wait_text(tab, "attention", "No worker is connected")
    assert "Refused results in the newest rounds: 1" in text_of(tab, "attention")
    assert tab.complaints == [], tab.complaints


def check_real(address, work):
    """With a real aggregator: the token, closed rounds, an earlier job, and downloaded weights."""
    aggregator = Fragagg(os.path.join(work, "state"), "--token", "secret")
    port, url = aggregator.port, f"http://127.0.0.1:{aggregator.port}/"
    weights = weights_file([1.0, 2.0])
    try:
        tab = open_tab(address, url)
        for token in ("wrong", "secret"):
            tab.wait("document.getElementById('ask')?.hidden === false", "the question for a token")
            assert ("not valid" in text_of(tab, "problem")) == (token == "secret")
            tab.value(f"document.getElementById('token').value = '{token}'")
            tab.value("document.querySelector('#ask button').click()")
        wait_text(tab, "commands", f"frag submit job.toml --aggregator {url[:-1]}")
        absence = {"name": "<i>laptop</i>", "reason": "it runs on battery", "system": "Plan 9"}
        call(port, "POST", "/v1/absences", absence, token="secret")
        wait_text(tab, "workers", "<i>laptop</i>Plan 9restingit runs on battery")
        tab.value("document.querySelector('#commands button').click()")
        assert tab.value("String(getSelection())") == f"frag worker --aggregator {url[:-1]} --stay"
        for number in (1, 2):
            call(port, "POST", "/v1/jobs", job(nodes=1, rounds=1, quorum=1.0), token="secret")
            call(port, "PUT", f"/v1/jobs/{number}/weights", weights, token="secret")
            wait_job(tab, number, f"job {number}")
            wait_text(tab, "figures", "0 of 1")
            worker = call(port, "POST", "/v1/workers", {"name": "w"}, token="secret")["token"]
            lease = call(port, "POST", "/v1/tasks", {"wait_s": 20}, token=worker)["lease"]
            call(port, "PUT", f"/v1/tasks/{lease['task']}/result", weights, token=worker)
            wait_text(tab, "figures", "1 of 1")
            wait_text(tab, "state", "ended")
            wait_text(tab, "workers", "wleft1")
        tab.value("document.getElementById('jobs').value = '1'")
        tab.value("document.getElementById('jobs').onchange()")
        wait_job(tab, 1, "the earlier job")
        wait_text(tab, "weights", "version 1")
        tab.call("Browser.setDownloadBehavior", behavior="allow", downloadPath=work)
        tab.value("document.querySelector('#weights a').click()")
        path = os.path.join(work, "test-1.safetensors")
        until = time.monotonic() + 60
        while not os.path.exists(path):
            assert time.monotonic() < until, os.listdir(work)
            time.sleep(0.05)
        with open(path, "rb") as file:
            assert file.read() == get_bytes(port, "/v1/weights/1")
        assert "secret" not in tab.value("document.body.textContent")
    finally:
        aggregator.kill()


def get_bytes(port, path):
    headers = {"Authorization": "Bearer secret"}
    request = urllib.request.Request(f"http://127.0.0.1:{port}{path}", headers=headers)
    with urllib.request.urlopen(request) as answer:
        return answer.read()


def main():
    if shutil.which("chromium") is None:
        print("SKIPPED: the page WAS NOT TESTED; ./install-packages installs chromium")
        sys.exit(77)
    folder = os.path.abspath(sys.argv[1]) if len(sys.argv) > 1 else None
    with tempfile.TemporaryDirectory() as work, browser() as address:
        check_real(address, work)
        aggregator = Fragagg(os.path.join(work, "other"))
        try:
            with fake_aggregator(f"http://127.0.0.1:{aggregator.port}") as (url, shown):
                check_live(address, url, shown)
                check_tooltip(address, url, shown)
                check_looks(address, url, shown, folder)
        finally:
            aggregator.kill()


main()
