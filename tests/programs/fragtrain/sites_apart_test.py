# SPDX-License-Identifier: Apache-2.0
"""Three sites in network namespaces make a model over TLS, and nothing of their images travels.

Needs root. All traffic passes a relay that has the centre's key, and so reads what the aggregator
reads. Run with `relay`, this file is that relay.
"""

import contextlib
import hashlib
import json
import os
import select
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
from pathlib import Path

import samples
from site_jobs import centre, start_lead, start_site, write_study

from programs import program, server

SITES = ["north", "south", "east"]
CENTRE, PORT, RELAY_PORT = "10.78.0.1", 8443, 8444


def relay():
    inward = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    inward.load_cert_chain("centre/tls/certificate.pem", "centre/tls/key.pem")
    onward = ssl.create_default_context(cafile="centre/tls/certificate.pem")

    def carry(accepted, number):
        with contextlib.ExitStack() as stack, contextlib.suppress(OSError):
            site = stack.enter_context(inward.wrap_socket(accepted, server_side=True))
            plain = socket.create_connection((CENTRE, PORT))
            nginx = stack.enter_context(onward.wrap_socket(plain, server_hostname=CENTRE))
            logs = [stack.enter_context(open(f"traffic/{number}{way}", "wb", 0)) for way in "<>"]
            for end in site, nginx:
                end.settimeout(None)
            while True:
                for end in select.select([site, nginx], [], [])[0]:
                    end.setblocking(False)
                    try:
                        some = end.recv(1 << 16)
                    except ssl.SSLWantReadError:
                        continue
                    finally:
                        end.setblocking(True)
                    if not some:
                        return
                    logs[end is site].write(some)
                    (nginx if end is site else site).sendall(some)

    with socket.create_server((CENTRE, RELAY_PORT)) as listener:
        print("relay listens", flush=True)
        for number in range(1000):
            threading.Thread(target=carry, args=(listener.accept()[0], number)).start()


def ip(words):
    subprocess.run(["ip", *words.split()], check=True, capture_output=True)


@contextlib.contextmanager
def machines():
    """Yields the words that run a command on each. A site has a line to the centre alone."""
    spaces = {name: f"frag-{os.getpid()}-{name}" for name in ["centre", *SITES]}
    with contextlib.ExitStack() as stack:
        try:
            for space in spaces.values():
                ip(f"netns add {space}")
                stack.callback(ip, f"netns delete {space}")
                ip(f"-n {space} link set lo up")
            for number, site in enumerate(SITES, 2):
                own, middle = f"10.78.0.{number}", spaces["centre"]
                ip(f"-n {middle} link add {site} type veth peer wan netns {spaces[site]}")
                ip(f"-n {middle} address add {CENTRE} peer {own} dev {site}")
                ip(f"-n {spaces[site]} address add {own} peer {CENTRE} dev wan")
                ip(f"-n {middle} link set {site} up")
                ip(f"-n {spaces[site]} link set wan up")
        except (OSError, subprocess.CalledProcessError) as error:
            print(f"SKIPPED: network namespaces cannot be made: {error}")
            sys.exit(77)
        yield {name: ["ip", "netns", "exec", space] for name, space in spaces.items()}


def draw(site, seed):
    program("frag", "synth", site, "--size", "160x128", "--per-class", 10, "--seed", seed)
    for number, file in enumerate(sorted(Path(site).glob("*/*"))):
        file.rename(file.with_stem(f"patient-{site}-{number}"))
    return sorted(one.name for one in Path(site).glob("*/"))


def secrets_of(site):
    """Names, bytes and digests of its images, and of its dataset."""
    dataset = Path(site + ".site", "dataset.frag")
    rows = [json.loads(line) for line in (dataset / "sources.jsonl").read_text().splitlines()]
    digests = [row[key] for row in rows for key in ("sha256", "pixels")]
    digests.append(hashlib.sha256((dataset / "dataset.json").read_bytes()).hexdigest())
    found = [b"patient-", *(one[:12].encode() for one in digests)]
    found += [bytes.fromhex(one)[:8] for one in digests]
    return found + [file.read_bytes()[2000:2016] for file in Path(site).glob("*/*")]


def check_other_certificate(stack, prefix):
    with centre("other", ["north"], f"{CENTRE}:8445", prefix["centre"]):
        stranger = json.loads(Path("other/invitations/north.json").read_text())
    stranger["address"] = f"https://{CENTRE}:{PORT}"
    Path("other/invitations/north.json").write_text(json.dumps(stranger))
    assert "certificate" in start_site(
        stack, "other", "north", "north", prefix=prefix["north"]
    ).output(7)


def main(prefix, stack):
    samples.encoder()
    classes = [draw(site, seed) for seed, site in enumerate(SITES, 1)][0]
    write_study(
        "study.toml", SITES, classes, 'from = "encoder"\nsecure = true\n[recipe]\ntile = 48'
    )
    stack.enter_context(centre("centre", SITES, f"{CENTRE}:{PORT}", prefix["centre"]))
    lead = start_lead(stack, "centre", "study.toml", "model", prefix=prefix["centre"])

    Path("traffic").mkdir()
    command = [*prefix["centre"], sys.executable, THIS_FILE, "relay"]
    stack.enter_context(server(*command, said="(relay) listens", stream="stdout"))
    sites = []
    for site in SITES:
        invitation = Path(f"centre/invitations/{site}.json")
        invitation.write_text(invitation.read_text().replace(f":{PORT}", f":{RELAY_PORT}"))
        work = "--work", f"{site}.site"
        sites.append(start_site(stack, "centre", site, site, *work, prefix=prefix[site]))
    made = json.loads(lead.output())
    assert all("has ended" in site.output() for site in sites)
    assert [site["counted"] for site in made["status"]["sites"]] == [2, 2, 2]

    sent = sum(file.stat().st_size for file in Path("traffic").glob("*>"))
    assert sent > sum(site["bytes"] for site in made["status"]["sites"]) > 0
    secrets = [one for site in SITES for one in secrets_of(site)]
    for folder in "traffic", "centre", "model":
        for file in filter(Path.is_file, Path(folder).rglob("*")):
            content = file.read_bytes()
            assert not [one for one in secrets if one in content], file
    # Weights store short digests in a code of their own.
    header = Path(made["weights"]).read_bytes()[:100000]
    assert b"trainings" in header and b"code" not in header.replace(b"decoder", b"").replace(
        b"encoder", b""
    )
    check_other_certificate(stack, prefix)


THIS_FILE = os.path.abspath(__file__)
if sys.argv[1:] == ["relay"]:
    relay()
else:
    with tempfile.TemporaryDirectory() as work, machines() as enter, contextlib.ExitStack() as ends:
        os.chdir(work)
        main(enter, ends)
