# SPDX-License-Identifier: Apache-2.0
"""Ranks meet under torchrun and across machines, and give the weights of one process.

launch_test.py torchrun [PROGRAM]    default: the torchrun on the PATH
launch_test.py machines              two network namespaces; needs root
"""

import contextlib
import json
import os
import shutil
import struct
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import NoReturn

import numpy
import samples
from ports import free_port

from programs import BIN, program

# One step only, because further ones magnify rounding.
STEP = ["fit", "gels.frag", "--input", "32", "--batch", "17", "--epochs", "1"]
FIT = [*STEP, "--count", "17"]
RANK = [os.path.join(BIN, "fragtrain"), *FIT, "--distributed"]
# The first attempt fails when it has trained, so torchrun starts all ranks again.
FAIL_ONCE = '"$@" && [ "$TORCHELASTIC_RESTART_COUNT" = 1 ]'
AS_MACHINE = 'mount --bind "$0.hosts" /etc/hosts && hostname "$0" && exec "$@"'
ADDRESSES = {"first": "10.77.0.1", "second": "10.77.0.2"}


def skip(why: str) -> NoReturn:
    print(f"SKIPPED: {why}")
    sys.exit(77)


def weights_of(run: str) -> list[float]:
    file = Path(run, "weights.safetensors").read_bytes()
    start = 8 + struct.unpack_from("<Q", file)[0]
    numbers: list[float] = []
    for _, tensor in sorted(json.loads(file[8:start]).items()):
        if tensor.get("dtype") == "F32":
            begin, end = tensor["data_offsets"]
            numbers += numpy.frombuffer(file[start + begin : start + end], dtype="<f4").tolist()
    return numbers


def expect_weights_of_one_process(run: str) -> None:
    """The limit is a tenth of what the loss of a single fragment changes."""
    difference, mistake = (
        numpy.linalg.norm(numpy.subtract(weights_of(one), weights_of("alone")))
        for one in (run, "one-fewer")
    )
    print(f"{run}: weights differ by {difference:.2g}, and by {mistake:.2g} without one fragment")
    assert difference < mistake / 10


@samples.shared("images", "gels.frag", "alone", "one-fewer")
def train_alone() -> None:
    program("frag", "synth", "images", "--size", "160x128", "--per-class", 4)
    recipe = "--tile", 64, "--angles", "0:270:90", "--split", "50/25/25"
    program("frag", "cut", "images", "gels.frag", *recipe)
    program("fragtrain", *FIT, "--threads", 1, "-o", "alone")
    program("fragtrain", *STEP, "--count", 16, "--threads", 1, "-o", "one-fewer")


def meeting_of(torchrun: str) -> list[str]:
    """Options for the meeting of torchrun itself. Debian 13's has no libuv for its TCP store."""
    at_port = [f"--master_port={free_port()}"]
    command = [torchrun, *at_port, "--monitor_interval=0.1", "--no_python", "true"]
    trial = subprocess.run(command, check=False, capture_output=True, text=True, timeout=300)
    if "without libuv" not in trial.stderr:
        return at_port
    os.environ["TORCH_DISABLE_SHARE_RDZV_TCP_STORE"] = "1"
    in_file = ["--rdzv_backend=c10d", "--rdzv_conf=store_type=file", "--rdzv_endpoint=meeting"]
    return [*in_file, "--local_addr=127.0.0.1"]


def check_torchrun(torchrun: str) -> None:
    if not shutil.which(torchrun):
        skip(f"{torchrun} is not installed")
    train_alone()
    options = ["--nproc_per_node=2", *meeting_of(torchrun), "--max_restarts=1"]
    options += ["--monitor_interval=0.1", "--no_python"]
    # Under Python 3.11, the torchrun of PyTorch 1.13 fails on its own defaults for these.
    options += ["--redirects=1", "--tee=1", "--log_dir=logs"]
    rank = ["sh", "-c", FAIL_ONCE, "sh", *RANK, "-o", "torchrun", "--force"]
    subprocess.run([torchrun, *options, *rank], check=True, timeout=300)
    expect_weights_of_one_process("torchrun")


def ip(words: str) -> None:
    subprocess.run(["ip", *words.split()], check=True, capture_output=True)


@contextlib.contextmanager
def two_machines() -> Iterator[dict[str, list[str]]]:
    """Yields the words that run a command on each. As on Debian, its own name is 127.0.1.1."""
    spaces = {name: f"frag-{os.getpid()}-{name}" for name in ADDRESSES}
    enter = {
        name: [
            "ip",
            "netns",
            "exec",
            space,
            "unshare",
            "-mu",
            "sh",
            "-c",
            AS_MACHINE,
            name,
        ]
        for name, space in spaces.items()
    }
    with contextlib.ExitStack() as stack:
        try:
            for space in spaces.values():
                ip(f"netns add {space}")
                stack.callback(ip, f"netns delete {space}")
            ip(f"-n {spaces['first']} link add lan type veth peer lan netns {spaces['second']}")
            for name, space in spaces.items():
                ip(f"-n {space} address add {ADDRESSES[name]}/24 dev lan")
                ip(f"-n {space} link set lan up")
                ip(f"-n {space} link set lo up")
                hosts = ADDRESSES | {"localhost": "127.0.0.1", name: "127.0.1.1"}
                lines = [f"{address} {host}\n" for host, address in hosts.items()]
                Path(f"{name}.hosts").write_text("".join(lines), encoding="ascii")
                subprocess.run([*enter[name], "true"], check=True, capture_output=True)
        except (OSError, subprocess.CalledProcessError) as error:
            skip(f"network namespaces cannot be made: {error}")
        yield enter


def train_on(machines: list[list[str]], run: str, variables: dict[str, str]) -> None:
    group = os.environ | variables | {"MASTER_ADDR": "first", "WORLD_SIZE": str(len(machines))}
    ranks = [
        subprocess.Popen([*enter, *RANK, "-o", run], env=group | {"RANK": str(rank)})
        for rank, enter in enumerate(machines)
    ]
    try:
        assert all(rank.wait(120) == 0 for rank in ranks)
    finally:
        for rank in ranks:
            rank.kill()
            rank.wait()
    expect_weights_of_one_process(run)


def check_machines() -> None:
    with two_machines() as enter:
        train_alone()
        train_on([enter["first"], enter["first"], enter["second"]], "by-name", {})
        train_on(
            [enter["first"], enter["second"]],
            "by-interface",
            {"GLOO_SOCKET_IFNAME": "lan"},
        )


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        if sys.argv[1] == "machines":
            check_machines()
        else:
            check_torchrun(sys.argv[2] if sys.argv[2:] else "torchrun")


main()
