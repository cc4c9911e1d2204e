# SPDX-License-Identifier: Apache-2.0
"""--from OWNER/NAME downloads a model once, and survives or names every fault."""

import json
import os
import resource
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

from model_hub import COMMIT, Hub, digest_of

from programs import BIN, program

WEIGHTS = "model.safetensors"


class Lab:
    def __init__(self, folder):
        self.folder, self.home = folder, folder / "hf"
        program("frag", "synth", "images", "--size", "128x128", "--per-class", 1, cwd=folder)
        cut = ["images", "gels.frag", "--tile", 128, "--angles", 0, "--split", "train"]
        program("frag", "cut", *cut, cwd=folder)
        program("fragtrain", "fit", "gels.frag", "--epochs", 1, "-o", "run", cwd=folder)
        self.weights = (folder / "run/weights.safetensors").read_bytes()
        self.hub = Hub({WEIGHTS: self.weights, "config.json": b"{}", "model.py": b"exit(1)"})
        self.model = self.home / "hub/models--lab--net"
        self.blob = self.model / "blobs" / digest_of(WEIGHTS, self.weights)

    def embed(self, name="lab/net", status=0, most_bytes=resource.RLIM_INFINITY, **variables):
        def limit_files():
            signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
            resource.setrlimit(resource.RLIMIT_FSIZE, (most_bytes, most_bytes))

        others = {key: value for key, value in os.environ.items() if not key.startswith("HF_")}
        ours = {"HF_ENDPOINT": self.hub.url, "HF_HOME": str(self.home), "no_proxy": "*"}
        done = subprocess.run(
            [f"{BIN}/fragtrain", "embed", "gels.frag", "--from", name, "--features", "features"],
            env=others | ours | variables,
            preexec_fn=limit_files,
            cwd=self.folder,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == status, (done.returncode, done.stderr)
        return done.stderr

    def afresh(self):
        self.hub.reset()
        shutil.rmtree(self.home, ignore_errors=True)
        return self.hub


def check_cache(lab):
    hub = lab.afresh()
    assert "lacks this model" in lab.embed(HF_HUB_OFFLINE="1", status=4)
    assert not hub.requests
    assert "KiB, licence: mit) from " + hub.url in lab.embed()
    assert (lab.model / "refs/main").read_text() == COMMIT
    snapshot = lab.model / "snapshots" / COMMIT
    assert sorted(file.name for file in snapshot.iterdir()) == ["config.json", WEIGHTS]
    assert (snapshot / WEIGHTS).resolve() == lab.blob
    hub.reset()
    assert "downloading" not in lab.embed() + lab.embed(f"lab/net@{COMMIT}")
    assert not hub.requests
    lab.embed("lab/net@main")
    assert hub.requests
    assert hub.sent == 0
    lab.blob.write_bytes(lab.weights[:-1] + b"?")
    lab.embed()
    assert lab.blob.read_bytes() == lab.weights


def check_cut_downloads(lab):
    hub = lab.afresh()
    hub.most, hub.budget = 30_000, 200_000
    assert "try again, which resumes" in lab.embed(status=6)
    assert not lab.blob.exists()
    hub.budget = 1 << 40
    lab.embed()
    assert hub.sent == len(lab.weights)
    for ranges, kept in ((False, lab.weights[:1000]), (True, b"wrong")):
        lab.afresh().ranges = ranges
        lab.blob.parent.mkdir(parents=True)
        lab.blob.with_suffix(".incomplete").write_bytes(kept)
        lab.embed()
        assert lab.blob.read_bytes() == lab.weights


def check_wrong_digest_and_full_disk(lab):
    lab.afresh().damages = True
    assert f"{WEIGHTS} does not have the digest" in lab.embed(status=3)
    assert not list(lab.blob.parent.glob(lab.blob.name + "*"))
    lab.afresh()
    said = lab.embed(most_bytes=100_000, status=5)
    assert lab.blob.name in said
    assert "set HF_HOME" in said
    assert not lab.blob.exists()
    lab.embed()
    assert lab.blob.read_bytes() == lab.weights


def check_access(lab):
    hub = lab.afresh()
    assert "check the name" in lab.embed("lab/nett", status=4)
    hub.token = "secret"
    assert f"gated; ask for access at {hub.url}/lab/net, and set HF_TOKEN" in lab.embed(status=7)
    assert "secret" not in lab.embed(HF_TOKEN="secret")
    assert [token for path, token in hub.requests if path.startswith("/store")] == [None]


def check_shards_and_folders(lab):
    hub = lab.afresh()
    index = {"weight_map": {"a": "part.safetensors"}}
    hub.files = {"part.safetensors": lab.weights, "other.safetensors": b"not wanted"}
    hub.files[f"{WEIGHTS}.index.json"] = json.dumps(index).encode()
    lab.embed()
    assert hub.sent == len(lab.weights)
    lab.afresh().files = {"model.py": b""}
    assert "it has no model.safetensors" in lab.embed(status=3)
    lab.afresh()
    assert "does not exist" in lab.embed("lab/net.pth", status=4)
    shutil.copytree(lab.folder / "run", lab.folder / "lab/net")
    lab.embed()
    assert not hub.requests


def main():
    with tempfile.TemporaryDirectory() as name:
        lab = Lab(Path(name).resolve())
        check_cache(lab)
        check_cut_downloads(lab)
        check_wrong_digest_and_full_disk(lab)
        check_access(lab)
        check_shards_and_folders(lab)
        lab.hub.shutdown()
        lab.hub.server_close()
        assert "copy the model's folder" in lab.embed("lab/other", status=6)


main()
