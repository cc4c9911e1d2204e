# SPDX-License-Identifier: Apache-2.0
"""./check and .ci/run run all tests of their tiers, show progress, and list skips.

Runs copies of them, with the real CMake, in a small project that needs no packages.
"""

import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
SKIP = "SKIPPED:"
PROJECT = {
    "install-packages": "#!/bin/sh\n",
    "lint": "#!/bin/sh\necho lint >>build/stages\n",
    "scripts/site/build": "#!/bin/sh\necho site >>build/stages\n",
    "tests/structure/site_test.py": "#!/bin/sh\n",
    "tests/structure/lint_test.py": "#!/bin/sh\n",
    "tests/structure/keywords_test.py": "#!/bin/sh\n",
    "tests/install-others": '#!/bin/sh\nshift; echo others "$@" >>build/stages\n',
    "docs/page.md": "",
    "libfrag/low/low.h": "",
    "tests/libfrag/low/low_test.sh": "",
    "tests/libfrag/lower/lower_test.sh": "",
    "tests/programs/mirror_test.sh": "",
    "tests/programs/long_test.sh": "",
    "tests/programs/outside_test.sh": "",
    "CMakeLists.txt": """cmake_minimum_required(VERSION 4.4)
project(small NONE)
enable_testing()
add_custom_target(product ALL COMMAND ${CMAKE_COMMAND} -E touch product.built)
foreach(target unit_tests tests)
  add_custom_target(${target} COMMAND ${CMAKE_COMMAND} -E touch ${target}.built)
endforeach()
function(add folder name tier)
  set(file tests/${folder}/${name}_test.sh)
  add_test(${name} bash ${CMAKE_SOURCE_DIR}/${file})
  set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77 LABELS "${tier};${file}")
endfunction()
add(libfrag/low low check)
add(libfrag/lower lower check)
add(programs mirror check)
add(programs long ci)
add(programs outside release)
""",
}


def make_project():
    for name, text in PROJECT.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)
        if text.startswith("#!"):
            Path(name).chmod(0o755)
    for name in ("check", "install", "quickstart", "CMakePresets.json"):
        shutil.copy(SOURCE / name, name)
    for name in (".ci", "conda", "scripts/check"):
        shutil.copytree(SOURCE / name, name)


def run(*command, status=0, cwd=None, **variables):
    own = {name: value for name, value in os.environ.items() if not name.startswith("FRAG_")}
    result = subprocess.run(command, capture_output=True, text=True, env=own | variables, cwd=cwd)
    assert result.returncode == status, result
    return result.stdout + result.stderr


def taken(pattern):
    """The files in build/ that match. They are then removed."""
    files = {file.stem: file.read_text() for file in Path("build").glob(pattern)}
    for file in Path("build").glob(pattern):
        file.unlink()
    return files


def started():
    """The tests that have run since the last call."""
    return sorted(re.findall(r"Start +\d+: (\w+)", "".join(taken("*.tests.log").values())))


def test_tiers():
    """All share the folder of ./quickstart, and each builds only what it runs."""
    for line, tests, targets in [
        ("./check", "low lower mirror", "product unit_tests"),
        ("./check libfrag/low", "low", "product tests"),
        ("./check tests/programs/", "long mirror outside", "product tests"),
        ("./check tests/programs/long_test.sh libfrag", "long low lower", "product tests"),
        ("./check -R ^lo.g", "long", "product tests"),
        ("scripts/check/tier ci", "long", "product tests"),
        ("scripts/check/tier release", "outside", "product tests"),
        (".ci/run", "long low lower mirror", "product tests unit_tests"),
    ]:
        run(*line.split())
        assert started() == tests.split(), line
        assert sorted(taken("release/*.built")) == targets.split(), line
    assert "has no tests" in run("./check", "docs", status=2)
    assert "No tests were found" in run("./check", "-R", "misspelt", status=1)
    assert "unknown option" in run("./check", "--changed", status=2)


def test_install():
    """It builds the whole product, and replaces only its own links."""
    taken("release/*.built")
    for _ in range(2):
        assert "export PATH=" in run("../install", "my bin", cwd="docs")
        assert list(taken("release/*.built")) == ["product"]
    link = Path("docs/my bin/frag")
    assert link.readlink() == Path("build/release/bin/frag").resolve()
    link.unlink()
    link.write_text("from pip")
    assert "another installation" in run("./install", link.parent, status=2)
    assert link.read_text() == "from pip" and not taken("release/*.built")


def test_ci():
    """Every part can fail CI, and none stops the others."""
    for failing, part in [
        ("lint", "linters"),
        ("tests/structure/site_test.py", "site"),
        ("tests/programs/mirror_test.sh", "check"),
        ("tests/programs/long_test.sh", "the tier ci"),
    ]:
        taken("stages")
        Path(failing).write_text(PROJECT[failing] + "exit 1\n")
        assert run(".ci/run", status=1).count(f"FAILED: {part}\n") == 1, failing
        assert taken("stages")["stages"] == "lint\nsite\nothers python onnx opencv\n", failing
        assert started() == ["long", "low", "lower", "mirror"], failing
        Path(failing).write_text(PROJECT[failing])


def test_steps():
    """The output of a step goes to its log. Its progress is shown without a terminal too."""
    apt = ["0 upgraded, 2 newly installed", "Get:1 a", "Get:2 b", "Unpacking a", "E: disk is full"]
    script = "#!/bin/sh\n[ $1 != --dry-run ] || exit 0\n" + "".join(f"echo {x}\n" for x in apt)
    Path("install-packages").write_text(script)
    said = run("./check", FRAG_PROGRESS_SECONDS="0")
    assert "Unpacking" not in said and "  1 of 2, " in said and "  3 of 3, " in said, said
    assert Path("build/packages.log").read_text().splitlines() == apt
    Path("install-packages").write_text(script + "exit 100\n")
    said = run("./check", status=1)
    assert "disk is full" in said and "build/packages.log" in said, said
    assert "Building" not in said, said
    Path("install-packages").write_text(PROJECT["install-packages"])


def test_skips():
    assert "Nothing was skipped" in run("./check")
    # As Catch2 prints it, after more output than ctest keeps by default.
    mirror, low = Path("tests/programs/mirror_test.sh"), Path("tests/libfrag/low/low_test.sh")
    mirror.write_text(f"seq 9999; printf '  {SKIP} no real\\n  images\\n\\n'")
    low.write_text("exit 77")
    said = run("./check")
    assert "  no real images\n    mirror\n" in said and "=77\n    low\n" in said, said
    Path(".ci/skips.txt").write_text("mirror | no real *\nlow | another reason\n")
    Path(".ci/skips-without-data.txt").write_text("low | *\n")
    said = run("./check", "--strict", status=1, FRAG_TEST_DATA=".")
    assert "low | " in said and "mirror | " not in said, said
    assert "FAILED: check" in run(".ci/run", status=1, FRAG_TEST_DATA=".")
    run("./check", "--strict", FRAG_TEST_DATA="missing")
    low.write_text("echo the cause; exit 1")
    assert ": low\n  the cause\n" in run("./check", status=1)


def test_older_tools():
    """Debian's packages are of no use without a compiler and a CMake that are new enough."""
    Path("tools").mkdir()
    path = f"{os.path.abspath('tools')}:{os.environ['PATH']}"
    choose = ("bash", "-c", "source scripts/check/building.sh; choose_packages --build")
    for compiler, cmake, chosen in [
        ("16", "4.4.0", "debian"),
        ("17.1.0", "4.10.1", "debian"),
        ("12", "4.4.0", "conda"),
        ("9.4.0", "4.4.0", "conda"),
        ("16", "3.25.1", "conda"),
    ]:
        for name, answer in (("c++", compiler), ("cmake", f"cmake version {cmake}")):
            Path("tools", name).write_text(f"#!/bin/sh\necho {answer}\n")
            Path("tools", name).chmod(0o755)
        assert run(*choose, PATH=path, CXX="").strip() == chosen, (compiler, cmake)


def test_other_systems():
    """Without Debian's packages and without conda, both commands say how to get micromamba."""
    Path("install-packages").write_text("#!/bin/sh\nexit 1\n")
    Path("bin").mkdir()
    for name in "bash cat dirname mkdir nproc realpath sha256sum tail tee uname".split():
        Path("bin", name).symlink_to(shutil.which(name))
    bare = {"PATH": os.path.abspath("bin"), "XDG_CACHE_HOME": os.path.abspath("cache")}
    bare |= {"MAMBA_EXE": "", "CONDA_EXE": ""}
    assert "micromamba-installation" in run("./check", status=1, **bare)
    # The folder `low` exists only relative to the caller.
    assert "micromamba-installation" in run("../quickstart", "low", cwd="libfrag", status=1, **bare)
    assert "no such folder" in run("../quickstart", "docs", cwd="libfrag", status=4, **bare)


def test_missing_programs():
    """./quickstart names them before it compiles, which fails here for lack of CMake."""
    Path("install-packages").write_text(PROJECT["install-packages"])
    Path("bin/env").symlink_to(shutil.which("env"))
    said = run("./quickstart", status=1, PATH=os.path.abspath("bin"), FRAG_PACKAGES="debian")
    said = said.split("Building the")[0]
    assert "util-linux" in said and "Landlock" in said, said
    assert ("nginx-light" in said) != Path("/usr/sbin/nginx").exists(), said


def test_archives():
    configure = ["cmake", "-G", "Ninja", "-S", "conda", "-B", "build/libraries"]
    configure.append(f"-DFRAG_ARCHIVES={Path.cwd()}")
    (name,) = re.findall(r"lacks\s+(civetweb\S+)\.\s", run(*configure, status=1))
    Path(name).write_text("another file")
    assert "SHA-256" in run(*configure, status=1)


with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    make_project()
    test_tiers()
    test_install()
    test_ci()
    test_steps()
    test_skips()
    test_older_tools()
    test_other_systems()
    test_missing_programs()
    test_archives()
