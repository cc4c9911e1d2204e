# SPDX-License-Identifier: Apache-2.0
"""./check and .ci/run choose tests, show progress, and list skips; ./release resumes.

Runs copies of them, with the real CMake and git, in a small project that needs no packages.
"""

import contextlib
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
SKIP = "SKIPPED:"
PROJECT = {
    ".gitignore": "/build/\n__pycache__/\n",
    "install-packages": "#!/bin/sh\n",
    "lint": "#!/bin/sh\necho lint >>build/stages\n",
    "scripts/site/build": "#!/bin/sh\necho site >>build/stages\n",
    "tests/structure/site_test.py": "#!/bin/sh\n",
    "tests/install-others": "#!/bin/sh\n",
    "tests/structure/lint_test.py": "#!/bin/sh\n",
    "docs/page.md": "",
    "docs/read.md": "",
    "libfrag/low/low.h": "",
    "libfrag/low/more/more.cc": "",
    "libfrag/high/high.h": "",
    "libfrag/high/high.cc": '#include "libfrag/low/low.h"\n',
    "server/mirror/main.cc": '#include "libfrag/high/high.h"\n',
    "server/mirror/web/page.js": "",
    "tests/low_test.cc": '#include "libfrag/low/low.h"\n// docs/read.md\n',
    "tests/high_test.cc": '#include "tests/kit.h"\n',
    "tests/kit.h": "",
    "tests/kit.cc": '#include "libfrag/high/high.h"\n',
    "tests/serving.sh": "# fragd\n",
    "tests/mirror.sh": "# serving.sh\n",
    "tests/long.sh": "# fragd\n# import sys, libfrag\n",
    "python/libfrag/loader.py": "",
    "tests/prose.sh": "",
    "CMakeLists.txt": """cmake_minimum_required(VERSION 3.25)
project(small NONE)
enable_testing()
foreach(name low high)
  add_test(${name} true)
  set_property(TEST ${name} PROPERTY REQUIRED_FILES ${CMAKE_SOURCE_DIR}/tests/${name}_test.cc)
endforeach()
foreach(name mirror long prose)
  add_test(${name} bash ${CMAKE_SOURCE_DIR}/tests/${name}.sh)
  set_property(TEST ${name} PROPERTY SKIP_RETURN_CODE 77)
endforeach()
add_test(unknown true)
set_property(TEST long PROPERTY LABELS full)
set_property(TEST prose PROPERTY LABELS sources)
""",
}


def git(*words):
    identity = ["-c", "user.name=test", "-c", "user.email=test@invalid", "-c", "commit.gpgsign=0"]
    subprocess.run(["git", *identity, *words], check=True, capture_output=True)


def make_project():
    for name, text in PROJECT.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)
        if text.startswith("#!"):
            Path(name).chmod(0o755)
    for name in ("check", "quickstart", "release", "CMakePresets.json"):
        shutil.copy(SOURCE / name, name)
    for name in (".ci", "conda", "scripts/check"):
        shutil.copytree(SOURCE / name, name)
    git("init")
    git("add", ".")
    git("commit", "-m", "first")


def run(*command, status=0, cwd=None, **variables):
    own = {name: value for name, value in os.environ.items() if not name.startswith("FRAG_")}
    result = subprocess.run(command, capture_output=True, text=True, env=own | variables, cwd=cwd)
    assert result.returncode == status, result
    return result.stdout + result.stderr


def started(stage):
    """The tests that a stage has run since the last call."""
    log = Path(f"build/{stage}.tests.log")
    tests = set(re.findall(r"Start +\d+: (\w+)", log.read_text())) if log.exists() else set()
    log.unlink(missing_ok=True)
    return tests


def chosen(*words, mode="--changed"):
    run("./check", mode, *words)
    return started("changed")


def change(name):
    with open(name, "a") as file:
        file.write("\n")
    git("add", ".")
    git("commit", "-m", name)


def test_changes():
    assert chosen() == set()
    for name, tests in {
        "libfrag/low/more/more.cc": "low high mirror",
        "libfrag/high/untracked.cc": "high mirror",
        "server/mirror/web/page.js": "mirror",
        "tests/kit.cc": "high",
        "tests/serving.sh": "mirror",
        "tests/long.sh": "long",
        "docs/page.md": "",
        "docs/read.md": "low",
        "server/mirror/CMakeLists.txt": "low high mirror",
        "tests/fixture.bin": "low high mirror",
    }.items():
        Path(name).write_text(PROJECT.get(name, "") + "\n")
        assert chosen() == {"prose", "unknown", *tests.split()}, name
        # The long test starts fragd as the test `mirror` does, but not through serving.sh.
        serves = "mirror" in tests and name != "tests/serving.sh"
        long = {"long"} if serves or tests == "long" else set()
        assert chosen(mode="--long") == long, name
        git("add", ".")
        git("commit", "-m", name)
    change("python/libfrag/loader.py")
    assert chosen("HEAD~", mode="--long") == {"long"}
    git("rm", "libfrag/high/untracked.cc")
    git("commit", "-m", "remove")
    assert chosen("HEAD~") == {"high", "mirror", "prose", "unknown"}
    assert "no-such-commit" in run("./check", "--changed", "no-such-commit", status=1)


def test_ci():
    """In a fresh clone, as CI makes one, and in a branch that is ahead of its upstream."""

    def long_tests(status=0):
        Path("build/stages").unlink(missing_ok=True)
        run(".ci/run", status=status, XDG_CACHE_HOME=cache)
        assert Path("build/stages").read_text() == "lint\nsite\n"
        assert started("tests") == {"low", "high", "mirror", "prose", "unknown"}
        return started("changed")

    def in_fresh_clone(status=0):
        git("clone", ".", "build/clone")
        with contextlib.chdir("build/clone"):
            tests = long_tests(status)
        shutil.rmtree("build/clone")
        return tests

    cache = os.path.abspath("build/cache")
    change("libfrag/high/high.cc")
    assert in_fresh_clone() == {"long"}
    change("docs/page.md")
    assert in_fresh_clone() == set()
    # The change reaches back to the last commit that passed, also over one that failed.
    Path("tests/prose.sh").write_text("exit 1")
    change("libfrag/low/low.h")
    assert in_fresh_clone(status=1) == {"long"}
    Path("tests/prose.sh").write_text("")
    change("docs/page.md")
    assert in_fresh_clone() == {"long"}

    git("clone", ".", "build/branch")
    shutil.rmtree(cache)
    with contextlib.chdir("build/branch"):
        change("docs/page.md")
        assert long_tests() == set()
        change("server/mirror/main.cc")
        assert long_tests() == {"long"}


def test_steps():
    """The output of a step goes to its log. Its progress is shown without a terminal too."""
    apt = ["0 upgraded, 2 newly installed", "Get:1 a", "Get:2 b", "Unpacking a", "E: disk is full"]
    script = "#!/bin/sh\n[ $# = 0 ] || exit 0\n" + "".join(f"echo {line}\n" for line in apt)
    Path("install-packages").write_text(script)
    said = run("./check", FRAG_PROGRESS_SECONDS="0")
    assert "Unpacking" not in said and "  1 of 2, " in said and "  5 of 5, " in said, said
    assert Path("build/packages.log").read_text().splitlines() == apt
    Path("install-packages").write_text(script + "exit 100\n")
    said = run("./check", status=1)
    assert "disk is full" in said and "build/packages.log" in said, said
    assert "Building" not in said, said
    Path("install-packages").write_text(PROJECT["install-packages"])


def test_skips():
    assert "Nothing was skipped" in run("./check")
    # As Catch2 prints it, after more output than ctest keeps by default.
    Path("tests/mirror.sh").write_text(f"seq 9999; printf '  {SKIP} no real\\n  images\\n\\n'")
    Path("tests/prose.sh").write_text("exit 77")
    said = run("./check")
    assert "  no real images\n    mirror\n" in said and "=77\n    prose\n" in said, said
    Path("some").write_text("mirror | no real *\nprose | another reason\n")
    Path("more").write_text("prose | *\n")
    said = run("./check", "--allow-skips", "some", status=1)
    assert "prose | " in said and "mirror | " not in said, said
    run("./check", "--allow-skips", "some", "--allow-skips", "more")
    Path("tests/prose.sh").write_text("echo the cause; exit 1")
    assert ": prose\n  the cause\n" in run("./check", status=1)


def test_other_systems():
    """Without Debian's packages and without conda, both commands say how to get micromamba."""
    Path("install-packages").write_text("#!/bin/sh\nexit 1\n")
    Path("bin").mkdir()
    for name in "bash cat dirname mkdir nproc realpath sha256sum tail tee uname".split():
        Path("bin", name).symlink_to(shutil.which(name))
    bare = {"PATH": os.path.abspath("bin"), "XDG_CACHE_HOME": os.path.abspath("cache")}
    bare |= {"MAMBA_EXE": "", "CONDA_EXE": ""}
    assert "micromamba-installation" in run("./check", status=1, **bare)
    assert "needs Debian's packages" in run("./check", "--full", status=2, **bare)
    # The folder `low` exists only relative to the caller.
    assert "micromamba-installation" in run("../quickstart", "low", cwd="libfrag", status=1, **bare)
    assert "no such folder" in run("../quickstart", "docs", cwd="libfrag", status=4, **bare)


def test_release():
    """Packages leave only after every stage has passed, and the stages that test them after their
    build. Here each stage is a script that notes its name."""
    if os.geteuid() != 0 or "bookworm" not in Path("/etc/os-release").read_text():
        assert "; run it " in run("./release", status=2)
        return
    note = 'echo $stage >>"$NOTES"; ! echo "$FAILING" | grep -qx $stage'
    make = "mkdir -p build/packages; touch build/packages/linux.whl build/packages/a.deb"
    Path("tests/packages").mkdir()
    for name, start in {
        ".ci/run": "stage=$2",
        "package": f"{make}; stage=debs; [ $# = 0 ] || stage=wheels",
        "tests/packages/pip_test.sh": "stage=use-wheels",
        "tests/packages/packages_test.sh": "stage=use-debs",
    }.items():
        Path(name).write_text(f"#!/bin/sh\n{start}; {note}\n")
        Path(name).chmod(0o755)
    change("tests/packages/licenses_test.py")
    change("tests/packages/wheel_test.py")

    notes, sums = Path("build/notes").absolute(), Path("build/packages/SHA256SUMS")
    places = {"NOTES": str(notes), "XDG_CACHE_HOME": os.path.abspath("build/cache")}
    checks = "lint site tests long tsan asan torch windows"
    # A row may end with a file that is changed before its run. A run that forgot the further
    # interpreter would build all packages again.
    for options, failing, status, stages, *files in [
        ("--resume", "", 2, ""),
        ("--only", "", 2, ""),
        ("--only lint,lnit", "", 2, ""),
        ("--only use-debs", "", 1, ""),
        ("--only debs,site", "", 0, "site debs"),
        ("python3", "long\nwheels", 1, f"{checks} wheels debs use-debs"),
        ("--resume", "long", 1, "long wheels use-wheels"),
        ("--resume", "long", 1, "long", "tests/long.sh"),
        ("--resume", "long", 1, "long wheels use-wheels debs use-debs", "libfrag/low/low.h"),
        ("--from debs", "long", 1, "long debs use-debs"),
        ("--from check", "long", 1, f"{checks} wheels use-wheels debs use-debs"),
        ("--only long,wheels", "", 0, "long wheels"),
        ("--resume", "", 0, "use-wheels"),
    ]:
        assert not sums.exists(), options
        notes.write_text("")
        for file in files:
            change(file)
        said = run("./release", *options.split(), status=status, FAILING=failing, **places)
        assert notes.read_text().split() == stages.split(), (options, said)
    assert sums.exists() and "but not in one run" in said, said


def test_archives():
    configure = ["cmake", "-G", "Ninja", "-S", "conda", "-B", "build/libraries"]
    configure.append(f"-DFRAG_ARCHIVES={Path.cwd()}")
    (name,) = re.findall(r"lacks\s+(civetweb\S+)\.\s", run(*configure, status=1))
    Path(name).write_text("another file")
    assert "SHA-256" in run(*configure, status=1)


with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    make_project()
    test_changes()
    test_ci()
    test_steps()
    test_skips()
    test_other_systems()
    test_archives()
    test_release()
