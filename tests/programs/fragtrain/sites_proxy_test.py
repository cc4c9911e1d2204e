# SPDX-License-Identifier: Apache-2.0
"""Sites reach a centre on port 443 through a proxy, and say what to do if it is in the way."""

import base64
import contextlib
import os
import tempfile
from pathlib import Path

import samples
from ports import free_port
from site_jobs import start_lead, start_site, write_study
from web_proxy import Proxy, forget_network_settings, own_authority

from programs import BIN, program, server

SITES = ["north", "south", "east"]
PUBLIC = "centre.invalid:443"
LOGIN = "Basic " + base64.b64encode(b"site:hidden").decode()


def refusal(stack, proxy, *options, login=""):
    os.environ["https_proxy"] = proxy.url.replace("//", "//" + login)
    said = start_site(stack, "centre", "north", "north", *options).output(7)
    assert proxy.asked == [PUBLIC]
    return said


def check_refusals(stack, ports):
    assert f"the proxy refuses to connect to {PUBLIC} (HTTP 403)" in refusal(stack, Proxy({}))
    said = refusal(stack, Proxy(ports, LOGIN), login="site:mistyped@")
    assert "requires a valid login" in said
    assert "mistyped" not in said
    inspecting = Proxy(ports, inspection=own_authority("own.pem", "centre.invalid"))
    said = refusal(stack, inspecting, "--ca-file", "own.pem")
    assert f"inspects TLS, ask its operator to exempt {PUBLIC}" in said
    assert "--ca-file" not in said


def check_job(stack, ports):
    samples.encoder()
    classes = sorted(one.name for one in Path("north").iterdir() if one.is_dir())
    write_study("study.toml", SITES, classes, 'secure = true\nfrom = "encoder"\nrecipe.tile = 48')
    proxy = Proxy(ports, LOGIN, failures=[503])
    os.environ["https_proxy"] = proxy.url.replace("//", "//site:hidden@")
    lead = start_lead(stack, "centre", "study.toml", "model")
    sites = [start_site(stack, "centre", name, name, "--work", f"{name}.site") for name in SITES]
    for one in lead, *sites:
        one.output()
    assert sum(f"the proxy does not reach {PUBLIC}" in one.said() for one in sites) == 1
    assert set(proxy.asked) == {PUBLIC}
    assert len({Path(f"{name}.site/joint.safetensors").read_bytes() for name in SITES}) == 1
    assert sorted(os.listdir("north.site/keys")) == ["identity", "ledger", "peers.json"]


def main(stack):
    os.chdir(stack.enter_context(tempfile.TemporaryDirectory()))
    forget_network_settings()
    for seed, name in enumerate(SITES):
        program("frag", "synth", name, "--size", "160x128", "--per-class", 10, "--seed", seed)
    port = free_port()
    command = f"{BIN}/fragagg", "centre", *SITES, "--state", "centre", "--address", PUBLIC
    options = "--tls-port", str(port), "--port", "0"
    stack.enter_context(server(*command, *options, said="connect to (.*)", stream="stdout"))
    check_refusals(stack, {PUBLIC: port})
    check_job(stack, {PUBLIC: port})


with contextlib.ExitStack() as everything:
    main(everything)
