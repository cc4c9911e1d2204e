# SPDX-License-Identifier: Apache-2.0
"""`fragtrain up` runs a job on one machine. Ctrl-C ends all its programs."""
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import urllib.request

from programs import BIN, program

JOB = """input = 32
nodes = 2
rounds = 2
[sample]
count = 40
[evaluation.sample]
split = "test"
count = 20
"""
TINY = 'model = "mlp"\ninput = 8\nnodes = 1\nsample.count = 3\n'
ENDLESS = TINY + "rounds = 100000\n"


def check_job(folder):
    (folder / "short.toml").write_text(JOB, encoding="utf-8")
    said = program("fragtrain", "up", "short.toml", "--data", "gels.frag", cwd=folder)
    assert "2 of 2 rounds closed" in said, said
    measured = re.findall(r"^(\d) +\d +20 ", said.partition("measured after")[2], re.MULTILINE)
    assert measured == ["1", "2"], said
    assert (folder / "short.safetensors").exists()


def check_quick_rounds(folder):
    """Versions that vanish before they are saved do no harm, and a pipe gets only the last one."""
    job = TINY + "rounds = 40\nkeep_weights = 1\n"
    (folder / "quick.toml").write_text(job, encoding="utf-8")
    words = ["up", "quick.toml", "--data", "gels.frag"]
    program("fragtrain", *words, cwd=folder)
    piped = [os.path.join(BIN, "fragtrain"), *words, "-o", "/dev/stdout", "--quiet"]
    assert subprocess.check_output(piped, cwd=folder) == (folder / "quick.safetensors").read_bytes()


def check_output_first(folder):
    """A file that cannot be written is refused before the job trains."""
    (folder / "endless.toml").write_text(ENDLESS, encoding="utf-8")
    words = ["up", "endless.toml", "--data", "gels.frag", "-o", "absent/w.safetensors"]
    assert "absent" in program("fragtrain", *words, cwd=folder, status=4)


def check_stop(folder):
    (folder / "long.toml").write_text(ENDLESS, encoding="utf-8")
    command = [os.path.join(BIN, "fragtrain"), "up", "long.toml", "--data", "gels.frag"]
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, text=True) as process:
        addresses = []
        for line in process.stdout:
            addresses += re.findall(r"http://\S+", line)
            if line.startswith("round 1:"):
                break
        while not (folder / "long.safetensors").exists():  # a stop must not lose the weights
            assert process.stdout.readline()
        for address in addresses:
            urllib.request.urlopen(address + "/healthz").close()
        process.send_signal(signal.SIGINT)
    assert process.returncode == 130, process.returncode
    assert len(addresses) == 2, addresses
    for address in addresses:
        try:
            urllib.request.urlopen(address + "/healthz").close()
        except OSError:
            continue
        raise AssertionError(f"{address} still answers")


def main():
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        program("frag", "synth", folder / "images", "--size", "200x150", "--per-class", 3)
        words = [folder / "images", folder / "gels.frag", "--tile", 64, "--split", "34/33/33"]
        program("frag", "cut", *words)
        check_job(folder)
        check_quick_rounds(folder)
        check_output_first(folder)
        check_stop(folder)


main()
