# SPDX-License-Identifier: Apache-2.0
"""The pip worker's command line, invitations, hours and start at login."""

from pip_workers import SOURCES, WINDOWS, PipWorker, python  # noqa: I001

import argparse
import contextlib
import datetime
import json
import os
import plistlib
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from unittest import mock

import psutil
from fragworker import login, machine
from fragworker.courtesy import Courtesy, Times
from fragworker.errors import CrowdedError, UnavailableError
from fragworker.guest import Guest
from fragworker.options import DAYS, Hours, parse_options
from fragworker.web import Invitation, Server, forget_proxies, read_invitation
from ports import free_port
from services import until
from standing_grid import StandingGrid, ask
from web_proxy import Proxy

RULES = json.loads(Path(__file__).with_name("guest_rules.json").read_text())
NOT_TODAY = DAYS[(datetime.date.today().weekday() + 3) % 7]
READ_ENTRY = f"""import winreg as r
print(r.QueryValueEx(r.OpenKey(r.HKEY_CURRENT_USER, r"{login.RUN_KEY}"), "fragworker")[0])"""


def fragworker(line, status=0, **variables):
    return python("-m", "fragworker", *line.split(), status=status, **variables)


def listed(name, state):
    def entry():
        grid = ask("/v1/grid")
        return [one for one in grid["workers"] if (one["name"], one["state"]) == (name, state)]

    return until(entry, f"{name} {state}")[0]


class SharedDesktop:
    """As in courtesy_test.cc: it divides its processors evenly between a worker and the others."""

    def __init__(self, processors, threads, others):
        self.processors, self.threads, self.others = processors, threads, others
        self.now = Times(0, 0)

    def times(self):
        return self.now

    def sleep(self, seconds, wanted=0):
        own = min(wanted, max(self.processors / 2, self.processors - self.others))
        used = min(self.others, self.processors - own) * seconds
        self.now = Times(self.now.wall + seconds, self.now.others + used)

    def share_of_worker(self, courtesy):
        began, computing = self.now.wall, 0
        with contextlib.suppress(CrowdedError):
            while self.now.wall - began < 30:
                self.sleep(0.05, self.threads)
                computing += 0.05
                courtesy.step_aside()
        return computing / (self.now.wall - began)


def check_rules_of_both_workers():
    for row in RULES["hours"]:
        for minute in row["computes"] + row["rests"]:
            moment = datetime.datetime(2023, 1, 1 + row["weekday"], *divmod(minute, 60))
            assert Hours(row["text"]).include(moment) == (minute in row["computes"]), row
    for wrong in RULES["wrong_hours"]:
        with contextlib.suppress(argparse.ArgumentTypeError):
            raise AssertionError(f"{Hours(wrong).text} was accepted")
    for number, row in enumerate(RULES["power"]):
        supplies = Path(f"supplies-{number}")
        for name, text in row["files"].items():
            (supplies / name).parent.mkdir(parents=True, exist_ok=True)
            (supplies / name).write_text(f"{text}\n")
        assert machine.runs_on_battery(supplies) == row["rests"], row
    for row in RULES["load"]:
        desktop = SharedDesktop(row["processors"], row["threads"], row["others"])
        courtesy = Courtesy(row["threads"], desktop)
        share = desktop.share_of_worker(courtesy)
        assert share < 0.02 if row["yields"] else share > 0.85, (row, share)
        assert courtesy.is_crowded() == row["yields"], row
        desktop.others = 0
        assert desktop.share_of_worker(courtesy) > 0.99, row


def check_options():
    hours = Hours("18:00\N{EN DASH}07:30, Sat,")
    moments = {(1, 7, 29): True, (1, 7, 30): False, (1, 18, 0): True, (6, 12, 0): True}
    for moment, is_included in moments.items():
        assert hours.include(datetime.datetime(2024, 1, *moment)) == is_included, moment
    for text, size in {"4GiB": 4 << 30, "1500MB": 1_500_000_000, "0.5g": 1 << 29}.items():
        assert parse_options(["--invitation", "i", "--memory", text]).memory == size
    for wrong in "--hours 9-25", "--hours 9-9", "--memory 4", "--threads -1", "--device gpu":
        assert f"argument {wrong.split()[0]}" in fragworker(f"--invitation desks.json {wrong}", 2)


def check_tokens_of_mirrors():
    known = Server("https://lab", "a"), Server("https://lab:443/gels", "b")
    invitation = Invitation(Server("https://grid", "secret"), known)
    tokens = {"https://LAB/": "a", "https://lab/gels?dataset=x": "b", "https://lab/gels2": "a"}
    tokens |= dict.fromkeys(
        ["http://lab", "https://lab:4430", "https://lab.org", "https://grid"], ""
    )
    assert {address: invitation.mirror(address).token for address in tokens} == tokens


def check_invitations():
    file, text = Path("changed.json"), Path("desks.json").read_text()
    for encoding in "utf-8-sig", "utf-16":  # as Notepad and PowerShell save it
        file.write_text(text.replace("\n", "\r\n"), encoding)
        assert read_invitation(file) == read_invitation(Path("desks.json"))
    assert "cannot read" in fragworker("--invitation missing.json", 3)
    os.mkdir("other")
    os.chdir("other")
    with StandingGrid() as other:
        other.open()
    os.chdir("..")
    foreign = json.loads(Path("other/desks.json").read_text())["certificate"]
    for change, status, said in [
        ({"address": "http://127.0.0.1:1"}, 3, "not an invitation"),
        ({"certificate": "none"}, 3, "not an invitation"),
        ({"grid": False}, 3, "invites a site"),
        ({"certificate": foreign}, 7, "does not trust"),
        ({"token": "wrong"}, 7, "token"),
    ]:
        file.write_text(json.dumps(json.loads(text) | change))
        line = f"--invitation {file} --once --on-battery --priority normal"
        assert said in fragworker(line, status), change


def check_web_proxy(grid):
    """Its tunnel stays open. Without TLS, the proxy gets the whole address."""
    tls = read_invitation(Path("anna.json")).aggregator
    port = int(re.findall(r"http://127.0.0.1:(\d+)", grid.aggregator.log.read_text())[-1])
    places = {f"127.0.0.1:{one}": one for one in (grid.tls_port, port)}
    proxy = Proxy(places, login="Basic YW5uYTphQGI=")

    def with_login(login):
        forget_proxies()
        url = proxy.url.replace("//", f"//{login}")
        return mock.patch.dict(os.environ, http_proxy=url, https_proxy=url, no_proxy="")

    with with_login("anna:a%40b@"):
        assert [tls.ask("GET", "/v1/grid").status for _ in range(3)] == [200] * 3
        assert Server(f"http://127.0.0.1:{port}").ask("GET", "/healthz").status == 200
        assert proxy.asked == list(places)
    with with_login(""):
        try:
            raise AssertionError(tls.ask("GET", "/v1/grid"))
        except UnavailableError as error:
            assert "through the proxy" in str(error) and "407" in str(error), error
    forget_proxies()


def check_leaving(grid):
    with PipWorker("modest", "--invitation desks.json --memory 50MB") as worker:
        worker.says("but --memory is 47 MiB")
        assert "--memory" in listed("modest", "failing")["reason"]
    with PipWorker("desk") as worker:
        # A worker is listed once it has joined, and names its system with its next request.
        system = until(lambda: listed("desk", "waiting")["system"], "the system of desk")
        assert ("Windows" if WINDOWS else "Linux") in system
        link = until(lambda: listed("desk", "waiting")["link"], "the link of desk")
        assert link["down"] > 0 and link["up"] > 0 and link["round_trip"] < 10, link
        grid.invite("desks", "--renew")
        worker.says("joined").says("joined").computing().kill()
        worker.says("joined").kill()
        until(lambda: not worker.computing(), "the end of the orphan")


def check_priority():
    if WINDOWS:
        code = "from fragworker.machine import *; yield_to_others(); print(psutil.Process().nice())"
        assert python("-c", code).strip() == "64"  # IDLE_PRIORITY_CLASS
        python("-c", "from fragworker.courtesy import *; Courtesy(1).is_crowded()")
        return
    with PipWorker("idle", "--invitation desks.json --priority idle") as worker:
        pid = until(worker.computing, "its process").pid
        until(lambda: os.sched_getscheduler(pid) == os.SCHED_IDLE, "idle priority")
        assert psutil.Process(pid).ionice().ioclass == psutil.IOPRIO_CLASS_IDLE


def check_battery():
    options, looks = parse_options(["--invitation", "desks.json", "--name", "laptop"]), iter("12")
    with mock.patch("fragworker.machine.runs_on_battery", lambda: True):
        Guest(options, lambda: next(looks, False)).stay()
    assert listed("laptop", "resting")["reason"] == "the machine runs on battery"


def check_login():
    shutil.copy("desks.json", "sent.json")
    os.makedirs("config/fragworker", 0o755)
    said = fragworker(f"--invitation sent.json --hours {NOT_TODAY} --name night --start-at-login")
    os.remove("sent.json")
    folder = said.partition("its log are in ")[2].split()[0]
    unit = Path("config/systemd/user/fragworker.service")
    if WINDOWS:
        assert f"pythonw.exe -m fragworker --saved {folder}" in python("-c", READ_ENTRY)
    else:
        assert f'"fragworker" "--saved" "{folder}"' in unit.read_text()
        assert os.stat(folder).st_mode & 0o077 == 0
        if shutil.which("systemd-analyze"):
            subprocess.run(["systemd-analyze", "verify", unit], check=True)
    with PipWorker("night", f"--saved {folder}") as worker:
        assert listed("night", "resting")["reason"] == f"it is outside --hours {NOT_TODAY}"
        assert not worker.computing()
        assert "no longer starts" in fragworker("--remove-from-login")
        assert worker.process.wait() == 0
    if WINDOWS:
        assert "FileNotFoundError" in python("-c", READ_ENTRY, status=1)
    else:
        assert [one.name for one in Path("config").rglob("*") if not one.is_dir()] == ["worker.log"]


def check_variables_at_login():
    """The login has a proxy that does not answer, and the terminal had a way around it."""
    proxy = {"https_proxy": f"http://127.0.0.1:{free_port()}"}
    plain = {key: one for key, one in os.environ.items() if not key.lower().endswith("_proxy")}
    for name, terminal in {"excepted": proxy | {"NO_PROXY": "127.0.0.1"}, "unset": {}}.items():
        with mock.patch.dict(os.environ, plain, clear=True):
            line = f"--invitation desks.json --hours {NOT_TODAY} --name {name} --start-at-login"
            said = fragworker(line, **terminal, CUDA_VISIBLE_DEVICES="1", OTHER_SECRET="1")
            assert "CUDA_VISIBLE_DEVICES" in said and "OTHER_SECRET" not in said
            folder = said.partition("its log are in ")[2].split()[0]
            with PipWorker(name, f"--saved {folder}", **proxy):
                listed(name, "resting")
    if WINDOWS:
        assert "cannot keep" in said and "PYTHONPATH" in said
    else:
        assert f"PYTHONPATH={SOURCES}" in Path("config/systemd/user/fragworker.service").read_text()
    fragworker("--remove-from-login")


def check_missing_runtime():
    line = "--invitation desks.json --once --on-battery --priority normal"
    said = fragworker(line, 1, WITHOUT_DLL="msvcp140")
    assert "lacks Microsoft's Visual C++ runtime" in said and "vc_redist.x64.exe" in said, said


def check_files_for_macos():
    with mock.patch.object(sys, "platform", "darwin"), mock.patch.dict(os.environ, HOME="a & b"):
        agent = Path(login.add(["--hours", "sat"], Path("desks.json")))
        folder = Path(plistlib.loads(agent.read_bytes())["ProgramArguments"][-1])
        assert parse_options(login.saved_words(folder)).hours.text == "sat"
        assert login.remove() and not agent.exists() and not login.remove()


def main():
    with tempfile.TemporaryDirectory() as folder, StandingGrid() as grid:
        os.chdir(folder)
        os.environ["XDG_CONFIG_HOME"] = f"{folder}/config"
        grid.open()
        check_rules_of_both_workers()
        check_options()
        check_tokens_of_mirrors()
        check_invitations()
        check_web_proxy(grid)
        check_leaving(grid)
        check_priority()
        check_battery()
        check_login()
        check_variables_at_login()
        if WINDOWS:
            check_missing_runtime()
        check_files_for_macos()


if __name__ == "__main__":
    main()
