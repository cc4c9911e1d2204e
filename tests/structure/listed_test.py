# SPDX-License-Identifier: Apache-2.0
"""Every file of tests is named by a CMake file or a script, or lies in a folder of frag_test()."""

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TESTS = ROOT / "tests"


def parts_after(key, words):
    found = re.search(rf"\b{key}([a-z_/\s]+)", words)
    return found[1].split() if found else []


def sources_in(folder, parts):
    patterns = (f"{part}.cc" if part.endswith("_test") else f"{part}**/*.cc" for part in parts)
    return {file for pattern in patterns for file in (TESTS / folder).glob(pattern)}


def named_in(file):
    """A CMake file counts only for its own folder or with a path, since names repeat."""
    code = re.sub(r"(?m)^\s*#.*", "", file.read_text())
    for folder, words in re.findall(r"frag_test\(([\w/]+)([^)]*)", code):
        found = sources_in(folder, parts_after("ONLY", words) or [""])
        yield from found - sources_in(folder, parts_after("WITHOUT", words))
    for name in re.findall(r"[\w./-]+_test\.(?:cc|py|sh)\b", code):
        yield (file.parent / name).resolve()
        yield TESTS / name.rpartition("tests/")[2]
        if file.suffix == ".sh":
            yield file.parent / Path(name).name


tests = {file for suffix in ("cc", "py", "sh") for file in TESTS.rglob(f"*_test.{suffix}")}
callers = [ROOT / ".ci/run", ROOT / "scripts/release/stage"]
callers += [*TESTS.rglob("CMakeLists.txt"), *TESTS.rglob("*.sh")]
forgotten = tests - {name for file in callers for name in named_in(file)}
assert tests and not forgotten, f"add these to a CMakeLists.txt: {sorted(map(str, forgotten))}"
