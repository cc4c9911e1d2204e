# SPDX-License-Identifier: Apache-2.0
"""What the manual of 0.7.0 shows works with today's build, except as breaks.toml says.

manual_test.py [PAGE...]   default: all that have examples or declarations
"""

import os
import re
import subprocess
import sys
import tempfile
import tomllib
import traceback
from pathlib import Path
from unittest import mock

from documented_api import lost_in_cpp, lost_in_python

from programs import real_starts

with mock.patch.object(sys, "argv", sys.argv[:1]):  # else it would type today's pages at once
    import documents_test

RELEASE, COMMIT = "0.7.0", "0e290fbc"
SOURCE = Path(os.environ["FRAG_SOURCE_DIR"])
BREAKS = Path(__file__).with_name("breaks.toml")
# These tests read their page below FRAG_SOURCE_DIR.
WITH_OWN_TESTS = {
    "docs/reference/cpp.md": [
        ["bash", SOURCE / "tests/public/page_test.sh"],
        ["bash", SOURCE / "tests/public/model_page_test.sh"],
    ],
    "docs/scientists/notebook.ipynb": [[sys.executable, SOURCE / "tests/python/notebook_test.py"]],
}
REFERENCES = {
    "docs/reference/python-api.md": lost_in_python,
    "docs/reference/cpp-api.md": lost_in_cpp,
}
WITH_PYTHON_PROGRAM = "docs/scientists/python.md", "docs/trainers/encoders.md"
WITH_TIMM = "docs/operators/jobs.md"
SKIPS = 77


def git(*words):
    return subprocess.check_output(["git", "-C", SOURCE, *words], encoding="utf-8")


def released_pages():
    names = git("ls-tree", "-r", "--name-only", COMMIT, "README.md", "docs").splitlines()
    pages = [name for name in names if name.endswith((".md", ".ipynb"))]
    return {name: git("show", f"{COMMIT}:{name}") for name in pages}


def upgraded(pages, breaks, changelog):
    """The pages after the upgrade steps. Each must apply, and be named by a later release."""
    later, found, _ = changelog.partition(f"\n## {RELEASE}\n")
    assert found, f"CHANGELOG.md has no section {RELEASE}"
    later = " ".join(later.partition("\n## ")[2].split())
    pages = dict(pages)
    for one in breaks:
        words, page, old = " ".join(one["changelog"].split()), one["page"], one["old"]
        assert words and words in later, (
            f"CHANGELOG.md lacks {words!r} in a release after {RELEASE}"
        )
        assert old and old in pages[page], f"{page} of {RELEASE} lacks {old!r}"
        pages[page] = pages[page].replace(old, one.get("new", ""))
    return pages


def check_planted_breaks():
    pages, changelog = {"a": "cut -x"}, f"all\n## 9.0.0\nuse\n  -y\n## {RELEASE}\nearlier"
    named = {"changelog": "use -y", "page": "a", "old": "-x", "new": "-y"}
    assert upgraded(pages, [named], changelog) == {"a": "cut -y"}
    for fault in {"changelog": "earlier"}, {"changelog": "all"}, {"changelog": ""}, {"old": "-z"}:
        try:
            upgraded(pages, [named | fault], changelog)
        except AssertionError:
            continue
        raise AssertionError(f"{fault} has passed")


def check_reference(page, text):
    """A name that was never there shows that a loss would be noticed."""
    lost = REFERENCES[page](text)
    assert not lost, "\n".join(lost)
    assert REFERENCES[page](text.replace("channels", "never_there"))


def run_own_tests(page, manual):
    environment = real_starts(FRAG_SOURCE_DIR=str(manual))
    for command in WITH_OWN_TESTS[page]:
        status = subprocess.run(command, env=environment).returncode
        assert status in (0, SKIPS), f"{command[-1]} has ended with {status}"


def type_examples(page, manual, folder):
    if page == WITH_TIMM:
        documents_test.need_timm()
    documents_test.check_recipes(manual / page, folder)
    documents_test.run_commands(manual / page, folder)
    if page in WITH_PYTHON_PROGRAM:
        documents_test.run_python(manual / page, folder)


def check_page(page, manual):
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryDirectory() as state:
        # One page withdraws images that the others draw too.
        os.environ["XDG_STATE_HOME"] = documents_test.ENVIRONMENT["XDG_STATE_HOME"] = state
        if page in REFERENCES:
            check_reference(page, (manual / page).read_text("utf-8"))
        elif page in WITH_OWN_TESTS:
            run_own_tests(page, manual)
        else:
            type_examples(page, manual, folder)


def works(page, manual):
    print(f"--- {page} of {RELEASE}", flush=True)
    try:
        check_page(page, manual)
    except SystemExit as end:  # it has printed why it skips the page
        return end.code == SKIPS
    except (AssertionError, subprocess.SubprocessError):
        traceback.print_exc()
        return False
    return True


def main():
    check_planted_breaks()
    if subprocess.run(["git", "-C", SOURCE, "cat-file", "-e", COMMIT]).returncode != 0:
        print(f"SKIPPED: the manual of {RELEASE} needs a clone whose history has {COMMIT}")
        sys.exit(SKIPS)
    breaks = tomllib.loads(BREAKS.read_text("utf-8")).get("break", [])
    pages = upgraded(released_pages(), breaks, (SOURCE / "CHANGELOG.md").read_text("utf-8"))
    typed = {page for page, text in pages.items() if re.search(r"(?m)^```(sh|toml)$", text)}
    known = sorted({*typed, *WITH_OWN_TESTS, *REFERENCES})
    if unknown := set(sys.argv[1:]) - set(known):
        sys.exit(f"{', '.join(sorted(unknown))}: choose among {', '.join(known)}")
    with tempfile.TemporaryDirectory() as temporary:
        manual = Path(temporary)
        (manual / "tests").symlink_to(SOURCE / "tests")
        for page, text in pages.items():
            (manual / page).parent.mkdir(parents=True, exist_ok=True)
            (manual / page).write_text(text, "utf-8")
        failed = [page for page in sys.argv[1:] or known if not works(page, manual)]
    if failed:
        sys.exit(f"repair the code for {', '.join(failed)}, or add the break to {BREAKS.name}")


if __name__ == "__main__":
    main()
