# SPDX-License-Identifier: Apache-2.0
"""./release orders, overlaps, resumes and stops its stages, and never ships stale packages.

Runs a copy of it in a small repository, in which a stage only notes its name.
"""

import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Callable
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
PACKAGES = "debs use-debs wheels contents use-wheels"
TESTS = "torch outside windows tsan"
FRONT, BACK = f"{PACKAGES} {TESTS} asan", "analyze asan-build"
# A stage first runs the file NAME.sh of the folder $NOTES, if the test has written one.
STAGE = """#!/usr/bin/env bash
set -eu
await() { for _ in $(seq 1200); do [[ -e $NOTES/$1 ]] && return; sleep 0.05; done; exit 1; }
echo "$1" >>"$NOTES/started"
[[ ! -e $NOTES/$1.sh ]] || source "$NOTES/$1.sh"
mkdir -p build/packages
case $1 in
  debs) cp product build/packages/a.deb ;;
  wheels) cp product build/packages/a.whl ;;
esac
"""


def await_that(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def has_ended(process: str) -> bool:
    try:
        return ") Z " in Path("/proc", process, "stat").read_text()
    except (FileNotFoundError, ProcessLookupError):
        return True


class Release(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.notes = Path(folder.name)
        self.checkout = self.notes / "checkout"
        self.packages = self.checkout / "build/packages"
        self.environment = os.environ | {"NOTES": folder.name, "XDG_CACHE_HOME": folder.name}
        (self.checkout / "scripts/release").mkdir(parents=True)
        for name in ("release", "scripts/release/results.sh"):
            shutil.copy(SOURCE / name, self.checkout / name)
        self.git("init")
        self.commit("scripts/release/stage", STAGE)
        self.commit("scripts/release/prepare", "#!/bin/sh\n")
        self.commit("product", "first")

    def git(self, *words: str) -> None:
        author = ["-c", "user.name=Test", "-c", "user.email=test@example.org"]
        subprocess.run(["git", *author, *words], cwd=self.checkout, capture_output=True, check=True)

    def commit(self, name: str, text: str) -> None:
        file = self.checkout / name
        file.parent.mkdir(exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)
        self.git("add", ".")
        self.git("commit", "--no-gpg-sign", "-m", name)

    def script(self, stage: str, commands: str) -> None:
        (self.notes / f"{stage}.sh").write_text(commands)

    def start(self, options: str) -> subprocess.Popen[str]:
        return subprocess.Popen(
            [self.checkout / "release", *options.split()],
            env=self.environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def release(self, options: str, status: int, front: str = "", back: str = "") -> str:
        """Expects these stages, in this order, in the foreground and in the background."""
        notes = self.notes / "started"
        notes.write_text("")
        process = self.start(options)
        said = process.communicate()[0]
        started = notes.read_text().split()
        self.assertEqual(process.returncode, status, said)
        self.assertEqual([one for one in started if one not in BACK.split()], front.split(), said)
        self.assertEqual([one for one in started if one in BACK.split()], back.split(), said)
        self.assertEqual(self.packages.exists(), "All stages passed" in said, said)
        return said

    def test_a_run_ships_the_last_commit_and_times_each_stage(self) -> None:
        (self.checkout / "product").write_text("not committed")
        busy = "import os\nwhile os.times().user < 1.1: sum(range(100_000))"
        self.script("torch", f"{sys.executable} -c '{busy}'")
        said = self.release("", 0, FRONT, BACK)
        self.assertEqual((self.packages / "a.whl").read_text(), "first")
        subprocess.run(["sha256sum", "--quiet", "-c", "SHA256SUMS"], cwd=self.packages, check=True)
        times = dict(re.findall(r"^(\S+) .* \d+:\d\d +(\d+:\d\d)$", said, re.MULTILINE))
        self.assertEqual(set(times), {*FRONT.split(), *BACK.split(), "all"})
        self.assertNotIn("0:00", (times["torch"], times["all"]))
        self.assertNotRegex(said, "not in one run|Do not publish")

    def test_the_background_overlaps_with_a_low_priority_and_is_awaited(self) -> None:
        self.script("analyze", 'test "$(nice)" = 19; touch "$NOTES/begun"; await last')
        self.script("tsan", f'test "$(nice)" = {os.nice(0)}; await begun; touch "$NOTES/last"')
        self.script("asan-build", 'sleep 0.3; touch "$NOTES/built"')
        self.script("asan", 'test -e "$NOTES/built"')
        self.release("", 0, FRONT, BACK)

    def test_a_failure_stops_only_its_users_and_a_resumed_run_repeats_only_these(self) -> None:
        for stage in ("wheels", "asan-build"):
            self.script(stage, f"echo {stage} is broken >&2; exit 1")
        said = self.release("", 1, f"debs use-debs wheels {TESTS}", BACK)
        for text in ("wheels is broken", "asan-build is broken", "wheels +FAILED", "asan +not run"):
            self.assertRegex(said, text)
        self.script("wheels", "")
        self.release("--resume", 1, "wheels contents use-wheels", "asan-build")
        self.script("asan-build", "")
        self.assertRegex(self.release("--resume", 0, "asan", "asan-build"), "(?s)3 run.*not in one")

    def test_a_failure_in_the_background_alone_prevents_the_release(self) -> None:
        self.script("analyze", "sleep 0.3; exit 1")
        self.release("--only analyze", 1, back="analyze")
        self.release("--resume", 1, FRONT, BACK)

    def test_packages_are_built_again_if_their_sources_change(self) -> None:
        self.script("tsan", "exit 1")
        self.release("", 1, FRONT, BACK)
        self.commit("tests/repair", "")
        self.release("--resume", 1, "tsan")
        self.commit("product", "second")
        self.script("tsan", "")
        self.release("--only tsan", 0, "tsan")
        self.release("--resume", 0, PACKAGES)
        for name in ("a.deb", "a.whl"):
            self.assertEqual((self.packages / name).read_text(), "second")

    def test_named_stages_run_again_and_bring_what_they_need(self) -> None:
        self.release("--only asan,use-debs", 0, "debs use-debs asan", "asan-build")
        self.release("--only use-debs", 0, "use-debs")
        self.release("--only debs", 0, "debs")
        self.script("windows", "exit 1")
        self.release("--resume", 1, f"use-debs wheels contents use-wheels {TESTS}", "analyze")
        self.release("--from tsan", 1, "windows tsan asan", BACK)

    def test_older_libraries_are_named_at_the_end(self) -> None:
        self.script("contents", "echo OUTDATED: tiff 4")
        self.assertRegex(self.release("", 0, FRONT, BACK), "OUTDATED: tiff 4\nDo not publish.*\n$")

    def test_wrong_options_and_an_unfit_machine_start_nothing(self) -> None:
        for options in ("--resume", "--only", "--only tsan,tasn", "--resume --from tsan", "tsan"):
            self.release(options, 2)
        self.commit("scripts/release/prepare", "#!/bin/sh\necho be root; exit 2\n")
        self.assertIn("be root", self.release("", 2))

    def test_a_run_excludes_others_ends_its_stages_and_counts_if_interrupted(self) -> None:
        files = [self.notes / name for name in ("debs", "analyze")]
        for file in files:
            self.script(file.name, f'echo $$ >"{file}.new"; mv "{file}.new" "{file}"; sleep 300')
        with self.start("") as process:
            await_that(lambda: all(file.exists() for file in files))
            self.assertIn("another run", self.release("--resume", 2))
            process.send_signal(signal.SIGTERM)
            await_that(lambda: all(has_ended(file.read_text().strip()) for file in files))
        for file in files:
            self.script(file.name, "")
        self.assertIn("2 run(s)", self.release("--resume", 0, FRONT, BACK))

    def test_the_help_the_stages_and_the_workflow_have_the_same_names(self) -> None:
        def names(pattern: str, file: str) -> set[str]:
            found = re.findall(pattern, (SOURCE / file).read_text(), re.MULTILINE)
            return set(re.findall(r"[a-z-]+", " ".join(found)))

        stages = {*FRONT.split(), *BACK.split()}
        self.assertEqual(names(r"^#   ([a-z][a-z-]+)  ", "release"), stages)
        self.assertEqual(names(r"^stage_(\S+)\(\)", "scripts/release/stage"), stages)
        on_github = names(r'\["ci", (.*?)\]', ".github/workflows/ci.yml")
        self.assertEqual(on_github, stages - {*PACKAGES.split(), "asan-build"})


if __name__ == "__main__":
    unittest.main()
