# SPDX-License-Identifier: Apache-2.0
"""A job whose model is a TorchScript module, which the job names by its digest.

A worker trains only a module that its operator gave it. Otherwise it ends with a reason, and frees
its lease for other workers.
"""
import hashlib
import json
import os
import subprocess
import tempfile
import urllib.request
from pathlib import Path

os.environ["OMP_WAIT_POLICY"] = "passive"

import torch
from torch import nn

from programs import BIN, fragd, program, server
from safetensors_file import read_safetensors

JOB = '''mirrors = ["{mirror}"]
model = "net.pt"
input = 32
nodes = 2
rounds = 2
quorum = 1.0
lease_s = 300
[local]
batch = 10
[sample]
count = 20
seed = 1
'''


class Net(nn.Module):
    def __init__(self):
        super().__init__()
        convolution = nn.Conv2d(1, 4, 3, stride=2)
        pool = nn.AdaptiveAvgPool2d(2)
        self.body = nn.Sequential(convolution, nn.BatchNorm2d(4), nn.ReLU(), pool)
        self.head = nn.Linear(16, 3)

    def forward(self, x):
        return self.head(self.body(x).flatten(1))


def save_module(path, seed):
    torch.manual_seed(seed)
    net = torch.jit.script(Net())
    net.save(str(path))
    return net


def worker(folder, url, name, *modules, status=0):
    given = [word for module in modules for word in ("--module", module)]
    words = ["--aggregator", url, "--name", name, "--threads", 1, *given]
    return program("fragtrain", "worker", *words, cwd=folder, status=status)


def check_refusals(folder, url):
    """A problem with the module is reported before the job is submitted."""
    def refused(model, reason, status, output="refused.safetensors"):
        toml = (folder / "job.toml").read_text()
        (folder / "refused.toml").write_text(toml.replace("net.pt", model))
        words = ["refused.toml", "--aggregator", url, "--wait", "-o", output]
        message = program("fragtrain", "submit", *words, cwd=folder, status=status)
        assert reason in message, message

    refused("absent.pt", "absent.pt: this TorchScript file does not exist", 4)
    (folder / "text.pt").write_text("not a module")
    refused("text.pt", "text.pt: this is not a TorchScript module", 3)
    (folder / "taken").mkdir()
    save_module(folder / "taken/module.pt", 9)
    reason = "taken/module.pt is a different module from net.pt"
    refused("net.pt", reason, 2, "taken/final.safetensors")
    message = program("fragtrain", "status", "--aggregator", url, status=4)
    assert "job" in message, message


def check_job(folder, url, net):
    digest = hashlib.sha256((folder / "net.pt").read_bytes()).hexdigest()
    (folder / "result").mkdir()
    words = ["job.toml", "--aggregator", url, "--wait", "-o", "result/final.safetensors"]
    command = [os.path.join(BIN, "fragtrain"), "submit", *words]
    submit = subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, text=True)
    said = submit.stdout.readline() + submit.stdout.readline()
    assert f"--module net.pt, SHA-256 {digest}" in said, said
    with urllib.request.urlopen(url + "/v1/weights/0") as answer:
        (folder / "first.safetensors").write_bytes(answer.read())
    first, card = read_safetensors(folder / "first.safetensors")
    assert card["module_sha256"] == digest and card["input"] == 32, card
    assert all(torch.equal(first[name], tensor) for name, tensor in net.state_dict().items())

    message = worker(folder, url, "without", status=7)
    assert digest in message and "--module allows none" in message, message
    message = worker(folder, url, "another", "other.pt", status=7)
    assert digest in message and "--module allows only other.pt (" in message, message
    message = worker(folder, url, "mistyped", "absent.pt", status=4)
    assert "absent.pt: this TorchScript file does not exist" in message, message
    # Leases outlast this test, so the workers above must have given theirs up.
    said = worker(folder, url, "with", "other.pt", "net.pt")
    assert "4 results taken" in said, said
    rest, _ = submit.communicate()
    assert submit.returncode == 0, rest
    status = json.loads(urllib.request.urlopen(url + "/v1/status").read())
    assert status["state"] == "finished", status
    assert [entry["taken"] for entry in status["history"]] == [2, 2], status


def check_result(folder, net):
    tensors, card = read_safetensors(folder / "result/final.safetensors")
    assert card["model"] == "torchscript"
    assert not torch.equal(tensors["head.weight"], net.state_dict()["head.weight"])
    net.load_state_dict(tensors, strict=True)
    assert (folder / "result/module.pt").read_bytes() == (folder / "net.pt").read_bytes()
    (folder / "net.pt").unlink()  # the result has its own copy
    words = ["result/final.safetensors", "gels.frag", "--count", 15, "--json"]
    answer = json.loads(program("fragtrain", "eval", *words, cwd=folder))
    assert 0 <= answer["accuracy"] <= 1
    words = ["result/final.safetensors", "--to", "torchscript", "-o", "out.pt"]
    program("fragtrain", "export", *words, cwd=folder)


def main():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        program("frag", "synth", "images", "--size", "284x213", "--per-class", 3, cwd=folder)
        recipe = ["--tile", 64, "--angles", "0:330:90", "--split", "34/33/33"]
        program("frag", "cut", "images", "gels.frag", *recipe, cwd=folder)
        net = save_module(folder / "net.pt", 3)
        save_module(folder / "other.pt", 4)
        command = [os.path.join(BIN, "fragagg"), "--state", str(folder / "rounds"), "--port", "0"]
        fragagg = server(*command, said=r"listening on (\S+)", stream="stdout")
        with fragd(str(folder / "gels.frag")) as (_, mirror), fragagg as (_, url):
            (folder / "job.toml").write_text(JOB.format(mirror=mirror))
            check_refusals(folder, url)
            check_job(folder, url, net)
            check_result(folder, net)


main()
