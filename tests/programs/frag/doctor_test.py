# SPDX-License-Identifier: Apache-2.0
"""`frag doctor` says which port is in use and what to do about it, and finds other programs."""

import json
import os
import shutil
import socket
import tempfile
from pathlib import Path

from programs import BIN, program

with socket.socket() as other:
    try:
        other.bind(("127.0.0.1", 8080))
        other.listen()
    except OSError:  # another program listens there
        pass
    findings = {one["about"]: one for one in json.loads(program("frag", "doctor", "--json"))}
    shown = program("frag", "doctor")
assert "--port" in findings["fragd"]["advice"], findings
assert findings["fragd"]["advice"].split(",")[0] in " ".join(shown.split()), shown
assert "JPEG 2000" in findings["images"]["text"] and not findings["images"]["advice"], findings
has_trainer = os.path.exists(os.path.join(BIN, "fragtrain"))
assert ("LibTorch" in findings["training"]["text"]) == has_trainer, findings
assert {"Landlock", "viewer"} <= findings.keys() and not findings["setpriv"]["advice"], findings


def advice(about: str) -> str:
    found = json.loads(program("frag", "doctor", "--json"))
    return next(one["advice"] or "" for one in found if one["about"] == about)


with tempfile.TemporaryDirectory() as bare:
    os.environ |= {"PATH": bare, "FRAG_TRAINER_PATH": shutil.which("true") or ""}
    assert "util-linux" in advice("setpriv")
    assert ("nginx-light" in advice("nginx")) != os.path.exists("/usr/sbin/nginx")
    for name in "setpriv", "nginx":  # as a setpriv without --pdeathsig, they only fail
        Path(bare, name).write_text("#!/bin/sh\nexit 1\n")
        Path(bare, name).chmod(0o755)
    assert "util-linux" in advice("setpriv") and not advice("nginx")
