#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""./lint fails on a fault in any new file, and on none in an old file.

Runs a copy of ./lint in a small repository, with the installed linters and an empty cache.
"""

import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

SOURCE = Path(os.environ.get("FRAG_SOURCE_DIR") or Path(__file__).resolve().parents[2])
COPIED = ("lint", "install-packages", ".clang-tidy", ".gitignore", "CMakePresets.json")
COPIED += (".python-version",)


def functions(word, count=20):
    return "".join(f"def {word}_{number}(): return {word}\n" for number in range(count))


# Each source has a fault. The analyzer finds that of share() only from a caller.
OLD = {
    "CMakeLists.txt": "cmake_minimum_required(VERSION 4.4)\nproject(small CXX)\n"
    "file(GLOB sources CONFIGURE_DEPENDS src/*.cc)\nadd_library(small ${sources})\n"
    "target_include_directories(small PRIVATE .)\n"
    "target_compile_options(small PRIVATE -Wshadow)\n",
    "src/old.cc": "int OldSource() { return 1; }\n",
    "src/old.h": "#pragma once\nusing Text = const char*;\n"
    "inline int OldHeader() { return 1; }\ninline int share(int parts) { return 6 / parts; }\n",
    "src/old_module.py": "import os\nCOUNT: int = 'one'\n",
    "src/old_stub.pyi": "NAMES: list\n",
    "src/old.js": "missing();\n",
    "src/old.sh": "#!/bin/sh\necho $1\n",
    "src/moved.py": functions("moved"),
    "src/staged.py": functions("staged"),
    "src/deleted.py": functions("deleted"),
}
CLEAN = {
    "src/new.cc": '#include "src/new.h"\n#include "src/old.h"\n'
    "int use(Text text) { return *text + share(0); }\n",
    "src/new.h": '#pragma once\n#include <cstddef>\n#include "src/old.h"\nint twice(int value);\n',
    "src/new.py": "from old_module import COUNT\nfrom old_stub import NAMES\n\n"
    "TOTAL: int = COUNT + len(NAMES)\n",
    "src/new.js": "document.body?.remove();\n",
    "src/new.sh": '#!/bin/sh\n. src/old.sh\necho "$1"\n',
    "tests/for_bash_test.sh": '[[ $1 ]] || echo "$2"\n',
    "tests/untyped_test.py": "def untyped(value):\n    return value\n",
    "tests/compatibility/0.1.0/stored.py": "import os\n",
    "tests/fuzz/inputs/script": "#!/bin/sh\necho $1\n",
    "build/ignored.py": "import os\n",
}
FAULTY = {
    "clang-tidy": {
        "src/compiled.cc": "int BadName() { return 1; }\n",
        "tests/in_no_target.cc": "int InNoTarget() { return 1; }\n",
        "other/not_included.h": "#pragma once\nint NotIncluded();\n",
        "other/broken.cc": '#include "lost.h"\n',
    },
    "ruff": {
        "tests/unused_test.py": "import os\n",
        "src/unformatted.py": "COUNT=1\n",
        "other/python-script": "#!/usr/bin/env python3\nimport os\n",
    },
    "mypy": {"src/untyped.py": "def untyped(value):\n    return value\n"},
    "ESLint": {"src/undefined.js": "missing();\n", "other/node-script": "#!/bin/node\nlost();\n"},
    "ShellCheck": {
        "tests/unquoted.sh": "#!/bin/sh\necho $1\n",
        "other/shell-script": "#!/usr/bin/env bash\necho $1\n",
    },
}


def write(files):
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)


def git(*arguments):
    author = ["-c", "user.name=Test", "-c", "user.email=test@example.invalid"]
    subprocess.run(["git", *author, *arguments], check=True, capture_output=True)


def commit():
    git("add", "--all")
    git("commit", "--no-gpg-sign", "--message", "change")


def lint(status, *files):
    result = subprocess.run(["./lint", "--base", "base", *files], capture_output=True, text=True)
    output = result.stdout + result.stderr
    assert result.returncode == status, (result.returncode, output)
    return output


def failures(*files):
    """The files that fail, by linter."""
    lines = re.findall(r"^(\S+): .* FAILED: (.*)", lint(1, *files), re.MULTILINE)
    return {linter: set(names.split()) for linter, names in lines}


def share_only_linters(cache):
    installed = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache").absolute()
    (installed / "libfrag/lint-tools").mkdir(parents=True, exist_ok=True)
    (cache / "libfrag").mkdir(parents=True)
    (cache / "libfrag/lint-tools").symlink_to(installed / "libfrag/lint-tools")
    os.environ["XDG_CACHE_HOME"] = str(cache)


def make_base():
    git("init", "--initial-branch=main")
    for name in COPIED:
        shutil.copy(SOURCE / name, name)
    shutil.copytree(SOURCE / "scripts/lint", "scripts/lint")
    write(OLD)
    commit()
    git("tag", "base")


def old_and_moved_files_pass():
    git("switch", "--create", "branch")
    git("mv", "src/moved.py", "src/renamed.py")
    commit()
    write({"src/renamed.py": functions("rewritten")})
    commit()
    git("switch", "main")
    write(CLEAN)
    commit()
    git("merge", "--no-gpg-sign", "--no-edit", "branch")
    git("mv", "src/renamed.py", "tests/renamed.py")
    commit()
    git("mv", "src/staged.py", "tests/staged.py")
    assert "clang-tidy: 2 files, 0 from the cache, passed" in lint(0)
    commit()


def another_clone_uses_the_cache(clone):
    git("clone", ".", clone)
    os.chdir(clone)
    counts = re.findall(r"(\d+) files?, (\d+) from the cache", lint(0))
    assert len(counts) == 5 and all(files == cached for files, cached in counts), counts


def named_old_files_are_checked():
    assert failures("src/old.cc") == {"clang-tidy": {"src/old.cc"}}
    assert "lost.cc is not a file" in lint(2, "lost.cc")


def each_fault_fails_by_name():
    for files in FAULTY.values():
        write(files)
    expected = {linter: set(files) for linter, files in FAULTY.items()}
    found = failures()
    assert found == expected, found
    assert failures("src/undefined.js") == {"ESLint": {"src/undefined.js"}}, "a failure was cached"
    git("clean", "--force", "-d")


def the_cache_hides_no_edit():
    # Edits of the two old files put faults in new files that stay as they are.
    write(
        {
            "src/old.h": OLD["src/old.h"].replace("const char*", "struct Big")
            + "struct Big { Big(const Big&); int operator*() const; };\n",
            "src/old_module.py": "COUNT: str = 'one'\n",
            "src/new.h": "#pragma once\nint Twice(int value);\n",
            "src/new.js": "documemt.body?.remove();\n",
            "src/new.sh": "#!/bin/sh\necho $1\n",
        }
    )
    assert failures() == {
        "clang-tidy": {"src/new.cc", "src/new.h"},
        "mypy": {"src/new.py"},
        "ESLint": {"src/new.js"},
        "ShellCheck": {"src/new.sh"},
    }
    git("restore", "src/new.h")
    assert "performance-unnecessary-value-param" in lint(1, "src/new.cc")
    git("restore", ".")


def local_function(name):
    return f"namespace {{\nint local() {{ return 1; }}\n}}\nint {name}() {{ return local(); }}\n"


def neighbours_in_a_unit_change_no_verdict():
    # These two do not compile as one unit.
    write({"src/a.cc": local_function("a"), "src/b.cc": local_function("b")})
    # In one unit, the parameter would shadow the variable.
    write({"src/c.cc": "int limit = 1;\n", "src/d.cc": "int d(int limit) { return limit; }\n"})
    write({"src/faulty.cc": "int Faulty() { return 1; }\n"})
    assert failures(*Path("src").glob("[a-f]*.cc")) == {"clang-tidy": {"src/faulty.cc"}}
    git("clean", "--force", "-d")


def only_the_analyzer_follows_paths():
    null = "int read() {\n  int* none = nullptr;\n  return *none;\n}\n"
    write({"src/null.cc": null, "src/name.cc": "int BadName() { return 1; }\n"})
    assert failures("src/null.cc", "src/name.cc") == {"clang-tidy": {"src/name.cc"}}
    output = lint(1, "--analyze")
    assert "clang-analyzer-core.NullDereference" in output, output
    assert output.endswith("clang-analyzer: 4 files, 0 from the cache, FAILED: src/null.cc\n")
    git("clean", "--force", "-d")


def a_precompiled_header_hides_no_fault():
    # Sources in no target are units by themselves, and three units get the header.
    write({"cmake/precompiled.h": "#pragma once\nusing Count = int;\n"})
    sources = {f"other/{name}.cc": f"int {name}() {{ return 1; }}\n" for name in ("a", "b", "Bad")}
    write(sources)
    assert failures(*sources) == {"clang-tidy": {"other/Bad.cc"}}
    git("clean", "--force", "-d")


def a_similar_file_is_new():
    git("rm", "src/deleted.py", "src/old.js")
    write({"tests/similar.py": functions("deleted", 13) + functions("similar", 7)})
    commit()
    write({"src/old.js": "another();\n"})
    assert failures() == {"ruff": {"tests/similar.py"}, "ESLint": {"src/old.js"}}


def missing_history_fails(clone):
    git("clone", "--depth=1", Path.cwd().as_uri(), clone)
    os.chdir(clone)
    assert "git fetch --unshallow" in lint(2)
    shutil.rmtree(".git")
    assert "has no .git" in lint(2)


def main():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        share_only_linters(folder / "cache")
        (folder / "first").mkdir()
        os.chdir(folder / "first")
        make_base()
        old_and_moved_files_pass()
        another_clone_uses_the_cache(folder / "cache/libfrag/release/source")
        another_clone_uses_the_cache(folder / "second clone")
        named_old_files_are_checked()
        the_cache_hides_no_edit()
        each_fault_fails_by_name()
        neighbours_in_a_unit_change_no_verdict()
        only_the_analyzer_follows_paths()
        a_precompiled_header_hides_no_fault()
        a_similar_file_is_new()
        missing_history_fails(folder / "shallow")


if __name__ == "__main__":
    main()
