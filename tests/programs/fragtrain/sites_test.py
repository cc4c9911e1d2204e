# SPDX-License-Identifier: Apache-2.0
"""Jobs of sites, with the real programs, nginx and images.

sites_test.py exchange   one exchange; sites that lack a class, differ, or are absent
sites_test.py rounds     rounds, in which a site, the lead and the aggregator are interrupted
"""

import json
import os
import shutil
import signal
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path

import samples
from brakes import WRITES, Brake
from chromium import browser, open_tab
from site_jobs import (
    centre,
    link_images,
    run_study,
    start_lead,
    start_site,
    tensors_of,
    write_study,
)

from programs import program

SITES = ["north", "south", "east"]
RECIPE = '[recipe]\ntile = 48\nangles = "0:270:90"\nchannels = "gray"\n'
FIXED = 'from = "encoder"\npenalty = 0.5\nviews = "both"\ndepths = "usual"\n'
PLAIN, ALLOW = "secure = false\n", "--allow-plain"


def draw_sites():
    """Returns the classes. Each site has ten images of each, but east lacks the last class."""
    program("frag", "synth", "all", "--size", "160x128", "--per-class", 30)
    classes = {one.name: sorted(one.iterdir()) for one in sorted(Path("all").glob("*/"))}
    for i, site in enumerate(SITES):
        own = list(classes)[: 2 if site == "east" else None]
        link_images(site, {name: classes[name][i::3] for name in own})
    for file in classes[list(classes)[-1]][2::3]:
        file.unlink()
    return list(classes)


def status_of(state):
    return json.loads(
        program("fragtrain", "status", "--invitation", f"{state}/lead.json", "--json")
    )


def check_equal_to_pooled(classes):
    made = {}
    for name, key, sites, options in [
        ("secure", "", SITES, []),
        ("plain", PLAIN, SITES, [ALLOW]),
        ("pooled", PLAIN, ["all"], [ALLOW]),
    ]:
        study = write_study(f"{name}.toml", sites, classes, f"{key}{FIXED}{RECIPE}")
        folders = {site: site for site in sites}
        made[name] = run_study(f"{name}-centre", study, name, folders, *options)
        assert made[name]["status"]["secure"] == (name == "secure")
        assert "bit for bit" in program("fragagg", "replay", "--state", f"{name}-centre")
    assert len({tensors_of(one["weights"]) for one in made.values()}) == 1
    assert made["secure"]["verdict"] == made["plain"]["verdict"]
    assert made["secure"] == json.loads(Path("secure/sites.json").read_text())
    assert made["secure"]["verdict"]["items"] == 80
    sites = made["secure"]["sites"]
    assert [(one["name"], one["classes"], one["groups"]) for one in sites] == [
        ("north", 3, 30),
        ("south", 3, 30),
        ("east", 2, 20),
    ]
    assert all(0 <= one["alone"] <= 1 and one["joint"] >= one["accuracy"] for one in sites)
    at_site = Path("secure-centre/invitations/east.site/joint.safetensors")
    assert at_site.read_bytes() == Path(made["secure"]["weights"]).read_bytes()

    program("frag", "synth", "new", "--size", "160x128", "--per-class", 10, "--seed", 9)
    found = json.loads(program("fragtrain", "predict", "secure", "new", "--json"))
    assert any("cannot mark new ones as unfamiliar" in note for note in found["notes"]), found
    images = found["images"]
    assert sum(one["image"].startswith(one["class"] + "/") for one in images) >= 22, images
    program("fragtrain", "export", "secure", "--to", "onnx", "-o", "joint.onnx")


def check_second_total(classes):
    """The same question among fewer sites would reveal the missing one."""
    study = write_study("fewer.toml", SITES[:2], classes, f"{PLAIN}{FIXED}{RECIPE}")
    with centre("secure-centre", SITES), ExitStack() as stack:
        lead = start_lead(stack, "secure-centre", study, "fewer")
        assert "--again" in start_site(stack, "secure-centre", "north", "north", ALLOW).output(7)
        lead.wait_until_it_says("north declines: it has answered this question before")
        for site in SITES[:2]:
            start_site(stack, "secure-centre", site, site, ALLOW, "--again")
        lead.output()


def check_consent(classes):
    """A site sends no plain sum until its operator agrees, and then resumes that job unasked."""
    study = write_study("pair.toml", SITES[:2], classes, f"{FIXED}{RECIPE}")
    with centre("pair-centre", SITES[:2]), ExitStack() as stack:

        def north(*options, **how):
            return start_site(stack, "pair-centre", "north", "north", *options, **how)

        said = start_lead(stack, "pair-centre", study, "pair").output(3)
        assert "three sites" in said and ALLOW in said and not Path("pair").exists(), said
        write_study(study, SITES[:2], classes, f"{PLAIN}{FIXED}{RECIPE}")
        lead = start_lead(stack, "pair-centre", study, "pair")
        assert ALLOW in north("--dry-run").output()
        assert ALLOW in north().output(7)
        lead.wait_until_it_says("north declines: the job has plain sums")
        assert [site["bytes"] for site in status_of("pair-centre")["sites"]] == [0, 0]
        agreed = north(ALLOW, real=True)
        agreed.wait_until_it_says("features: sent")
        agreed.kill()
        assert ALLOW in north("--only-secure").output(7)
        resumed = north()
        start_site(stack, "pair-centre", "south", "south", ALLOW)
        assert not json.loads(lead.output())["status"]["secure"]
        resumed.output()
        start_lead(stack, "pair-centre", study, "next")
        assert ALLOW in north().output(7)


def check_changed_images(classes):
    """An image that is added between two sums would move others from the model into the test."""
    shutil.copytree("north", "growing", symlinks=True)
    study = write_study("growing.toml", SITES[:2], classes, f"{PLAIN}{FIXED}{RECIPE}")
    with centre("growing-centre", SITES[:2]), ExitStack() as stack:
        start_lead(stack, "growing-centre", study, "grown")
        site = start_site(stack, "growing-centre", "north", "growing", ALLOW, real=True)
        site.wait_until_it_says("features: sent")
        site.kill()
        shutil.copy(next(Path("new", classes[0]).iterdir()), f"growing/{classes[0]}/added.png")
        said = start_site(stack, "growing-centre", "north", "growing").output(7)
        assert "have changed during this job" in said, said


def check_dry_run(stack, classes):
    shutil.copytree("north", "few", symlinks=True)
    for file in sorted(Path("few", classes[0]).iterdir())[4:]:
        file.unlink()
    options = "--dry-run", "--json", "--withhold", classes[1]
    listed = json.loads(start_site(stack, "centre", "north", "few", *options).output())
    assert [one["withheld"] for one in listed["classes"]] == [
        "under 10 groups",
        "by --withhold",
        "",
    ]
    assert listed["leaves"][0]["masked"] and listed["leaves"][0]["bytes"] > 1000
    assert any("no other site" in warning for warning in listed["warnings"])
    assert set(status_of("centre")["sums"][0]["sites"].values()) == {"awaited"}
    shutil.copytree("few", "divided/train", symlinks=True)
    shutil.copytree("south", "divided/test", symlinks=True)
    divided = json.loads(start_site(stack, "centre", "north", "divided", *options).output())
    assert divided["classes"] == listed["classes"]


def check_refusals(stack, lead):
    program("frag", "cut", "south", "other.frag", "--tile", 64, "--contrast", "clahe")
    assert "tile is 64, not 48" in start_site(stack, "centre", "odd", "other.frag").output(7)
    lead.wait_until_it_says('contrast is "clahe", not "none"')
    shutil.copytree("east", "typo", symlinks=True)
    next(Path("typo").iterdir()).rename("typo/Mrs Miller")
    assert "Mrs Miller" in start_site(stack, "centre", "east", "typo").output(7)
    lead.wait_until_it_says("east declines: it has a class that the job does not name")
    assert "Miller" not in json.dumps(status_of("centre"))
    program("fragagg", "token", "revoke", "gone", "--state", "centre")
    assert "revoked" in start_site(stack, "centre", "gone", "east").output(7)


def check_page(url, words):
    if shutil.which("chromium") is None:
        print("SKIPPED: the page WAS NOT TESTED; ./install-packages installs chromium")
        return
    with browser() as chromium:
        tab = open_tab(chromium, url)
        tab.wait("document.getElementById('ask')?.hidden === false", "the question for a token")
        token = json.loads(Path("centre/lead.json").read_text())["token"]
        tab.value(f"document.getElementById('token').value = '{token}'")
        tab.value("document.querySelector('#ask button').click()")
        tab.wait("document.getElementById('sites').dataset.loaded", "the sites")
        text = tab.value("document.body.innerText")
        assert all(word in text for word in words), text
        if folder := os.environ.get("FRAG_SCREENSHOTS"):
            for scheme in "light", "dark":
                tab.look(1366, scheme)
                tab.screenshot(f"{folder}/sites-page-{scheme}.png")


def check_odd_sites(classes):
    """Five sites are named, and three give something; each of them once."""
    sites = [*SITES, "odd", "gone"]
    text = f'name = "<b>odd</b>"\nsecure = true\nquorum = 3\nwait_s = 0\n{FIXED}{RECIPE}'
    study = write_study("odd.toml", sites, classes, text)
    with centre("centre", sites) as (_, url), ExitStack() as stack:
        lead = start_lead(stack, "centre", study, "odd")
        check_dry_run(stack, classes)
        check_refusals(stack, lead)
        for site in SITES:
            start_site(stack, "centre", site, site, "--force")
        made = json.loads(lead.output())
        assert tensors_of(made["weights"]) == tensors_of("pooled/weights.safetensors")
        assert [one["counted"] for one in made["status"]["sites"]] == [2, 2, 2, 0, 0]
        words = ["odd declines: its dataset has another recipe", "leaves out gone", "absent"]
        shown = program("fragtrain", "status", "--invitation", "centre/invitations/north.json")
        for text in made["text"], shown, Path(made["report"]).read_text():
            assert all(word in " ".join(text.split()) for word in words), text
        assert "<b>odd" not in Path(made["report"]).read_text()
        check_page(url, [*words, "<b>odd</b>"])


def exchange(classes):
    samples.encoder()
    check_equal_to_pooled(classes)
    check_second_total(classes)
    check_consent(classes)
    check_changed_images(classes)
    check_odd_sites(classes)


def rounds_study(name, sites, classes, top):
    local = "[local]\nbatch = 20\n[sample]\ncount = 60\n"
    return write_study(f"{name}.toml", sites, classes, f"input = 16\n{top}\n{local}{RECIPE}")


def check_interruptions(classes):
    """The lead and the aggregator are killed, which changes no bit of the result."""
    top = 'model = "fast"\nrounds = 4\n'
    plain = rounds_study("plain", SITES, classes, PLAIN + top)
    plain = run_study("plain-centre", plain, "plain", {site: site for site in SITES}, ALLOW)
    print(plain["text"])
    assert plain["verdict"]["balanced_accuracy"] > 0.6
    assert all("alone" in one for one in plain["sites"])
    assert "<h2" in Path(plain["report"]).read_text().split("Each site")[-1].split("Rounds")[0]
    study = rounds_study("secure", SITES, classes, top + "alone = false")
    with ExitStack() as stack:
        with centre("centre", SITES) as (aggregator, _):
            lead = start_lead(stack, "centre", study, "secure", real=True)
            # No round closes without this site, so the job cannot end while it is held.
            held = start_site(stack, "centre", SITES[0], SITES[0], real=True)
            with Brake(held.process, f"/proc/self/fd/{held.log.fileno()}", WRITES) as brake:
                sites = [held, *(start_site(stack, "centre", site, site) for site in SITES[1:])]
                brake.run_until(lambda: "round 1: sent" in held.said())
                lead.wait_until_it_says("round 1: 3 of 3")
                lead.kill()
                assert lead.process.returncode == -signal.SIGKILL
                other = start_lead(stack, "centre", "plain.toml", "secure")
                assert "another job file" in other.output(2)
                lead = start_lead(stack, "centre", study, "secure")
                brake.run_until(lambda: "round 3: sent" in held.said())
                aggregator.kill()
                aggregator.wait()
                assert "round 4: sent" not in held.said()
        with centre("centre", SITES):
            made = json.loads(lead.output())
            assert all("Here the joint model" in site.output() for site in sites)
    assert tensors_of(made["weights"]) == tensors_of(plain["weights"])
    assert "2 sums repeated" in program("fragagg", "replay", "--state", "centre")


def check_second_rounds(classes):
    """Another job, in which one site has another weight, would reveal that site's change."""
    top = 'model = "fast"\nrounds = 1\nsecure = true\nsample.count = 2\nlocal.batch = 2\n'
    study = write_study("second.toml", SITES, classes, f"input = 16\n{top}{RECIPE}")
    with centre("centre", SITES), ExitStack() as stack:
        start_lead(stack, "centre", study, "second")
        assert "--again" in start_site(stack, "centre", "north", "north").output(7)
        said = start_site(stack, "centre", "north", "north", "--again").output(7)
        assert "fewer groups than its floor" in said, said


def check_slow_site(classes):
    study = rounds_study(
        "slow", SITES, classes, PLAIN + "rounds = 3\nquorum = 2\nwait_s = 0\nalone = false"
    )
    with centre("slow-centre", SITES), ExitStack() as stack:
        lead = start_lead(stack, "slow-centre", study, "slow")
        slow = start_site(stack, "slow-centre", "east", "east", ALLOW, real=True)
        slow.wait_until_it_says("round 1: sent")
        slow.process.send_signal(signal.SIGSTOP)
        for site in SITES[:2]:
            start_site(stack, "slow-centre", site, site, ALLOW)
        made = json.loads(lead.output())
        slow.process.send_signal(signal.SIGCONT)
        assert "has ended" in slow.output()
    assert made["status"]["sites"][2]["missed"] == "absent: round 2 to test"
    assert made["sites"][2]["joint_is"] == "has missed the test"
    assert any("leaves out east: it counts in 1 of 4" in one for one in made["warnings"])


def check_fine_tuning(classes):
    """Rounds that learn nothing keep the head of the exchange that they begin with."""
    samples.encoder()
    folders = {site: site for site in SITES}
    study = write_study("head.toml", SITES, classes, f"alone = false\n{FIXED}{RECIPE}")
    run_study("tune-centre", study, "head", folders)
    top = (
        'from = "head"\nrounds = 1\nalone = false\nlocal.learning_rate = 1e-9\nsample.count = 20\n'
    )
    made = run_study(
        "tune-centre", write_study("tune.toml", SITES, classes, top + RECIPE), "tuned", folders
    )
    assert made["verdict"]["balanced_accuracy"] > 0.6, made["text"]
    assert "too high" in " ".join(made["text"].split())


def rounds(classes):
    check_interruptions(classes)
    check_second_rounds(classes)
    check_slow_site(classes)
    check_fine_tuning(classes)


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    {"exchange": exchange, "rounds": rounds}[sys.argv[1]](draw_sites())
