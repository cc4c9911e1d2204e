#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks that modules include only what the table in docs/explanation/architecture.md allows.

Also checks opening comments and license lines. Reads files only.
"""

import collections
import os
import re
import sys
import tempfile

FOLDERS = ("libfrag", "python", "server", "tools", "trainer")
# Folders of different programs, which must not include each other.
PROGRAMS = ("python", "server/aggregator", "server/mirror", "tools", "trainer")
LICENSE = "// SPDX-License-Identifier: Apache-2.0"

PAGE = "docs/explanation/architecture.md"
PUBLIC = "libfrag/include/"
STANDARD = re.compile(r"[a-z_0-9]+$")
SYSTEM = re.compile(
    r"(sys|net|netinet|arpa|linux|ext)/|"
    r"(dirent|dlfcn|elf|fcntl|grp|iconv|immintrin|malloc|netdb|poll|pwd|sched|spawn|stdio_ext|"
    r"unistd|wordexp)\.h$"
)
# Third-party libraries, by their names in the table, and the headers of each.
LIBRARIES = {
    "CLI11": r"CLI/",
    "CivetWeb": r"civetweb\.h$",
    "GLib": r"glib\.h$",
    "Highway": r"hwy/",
    "LibTorch": r"(ATen|c10|torch)/",
    "OpenCV": r"opencv2/",
    "OpenSSL": r"openssl/",
    "RE2": r"re2/",
    "SQLite": r"sqlite3\.h$",
    "libarchive": r"archive(_entry)?\.h$",
    "libcsv": r"csv\.h$",
    "libcurl": r"curl/",
    "libdeflate": r"libdeflate\.h$",
    "libgfshare": r"libgfshare\.h$",
    "libjpeg-turbo": r"turbojpeg\.h$",
    "libonnx": r"onnx/",
    "libpng": r"png\.h$",
    "libsodium": r"sodium\.h$",
    "libtiff": r"tiffio\.h$",
    "oneDNN": r"dnnl\.hpp",
    "OpenJPEG": r"openjpeg\.h$",
    "libvips": r"vips/",
    "nlohmann-json": r"nlohmann/",
    "oneTBB": r"(oneapi/)?tbb/",
    "pugixml": r"pugixml\.hpp$",
    "pybind11": r"pybind11/",
    "simdjson": r"simdjson\.h$",
    "utf8proc": r"utf8proc\.h$",
    "toml++": r"toml\+\+/",
    "xxHash": r"xxh(ash|_x86dispatch)\.h$",
}


class Module:
    def __init__(self, rank, line, folders, libraries):
        self.rank, self.line, self.folders, self.libraries = rank, line, folders, libraries


def read_modules(root):
    """Returns the rows of the table under "## Modules" by folder, and the problems in the table."""
    modules, problems, inside = {}, [], False
    with open(os.path.join(root, PAGE)) as lines:
        for number, line in enumerate(lines, 1):
            if line.startswith("## "):
                inside = line.strip() == "## Modules"
            cells = [cell.strip() for cell in line.strip().strip("|").split("|")]
            if not inside or not line.startswith("| `") or len(cells) != 3:
                continue
            folders = [folder.rstrip("/") for folder in re.findall(r"`([^`]+/)`", cells[0])]
            libraries = {name.strip() for name in cells[2].split(",")} - {"-", ""}
            for unknown in sorted(libraries - LIBRARIES.keys()):
                problems.append(f"{PAGE}:{number}: unknown library {unknown}: add it to LIBRARIES")
            for folder in folders:
                modules[folder] = Module(len(modules), number, folders, libraries)
    if not modules:
        problems.append(f"{PAGE}:1: no table of modules under '## Modules'")
    return modules, problems


def read_sources(root):
    """{path: lines} of every source and header."""
    sources = {}
    for top in FOLDERS:
        for folder, _, names in os.walk(os.path.join(root, top)):
            for name in names:
                if name.endswith((".h", ".cc")):
                    path = os.path.join(folder, name)
                    with open(path, encoding="utf-8") as lines:
                        sources[os.path.relpath(path, root)] = lines.read().splitlines()
    return dict(sorted(sources.items()))


def includes_of(lines):
    """Yields (line number, opening bracket, name) of each #include."""
    for number, line in enumerate(lines, 1):
        match = re.match(r'\s*#\s*include\s*([<"])([^>"]+)[>"]', line)
        if match:
            yield number, match[1], match[2]


def unit_of(path):
    return os.path.splitext(path)[0]


def program_of(folder):
    return next((name for name in PROGRAMS if f"{folder}/".startswith(f"{name}/")), None)


def check_module_order(path, number, included, modules):
    here, there = os.path.dirname(path), os.path.dirname(included)
    if here == there or here not in modules or there not in modules:
        return []
    start = f"{path}:{number}: {here}/ includes {included}"
    if there not in modules[here].folders and modules[there].rank > modules[here].rank:
        return [f"{start}, whose module comes later in the table of modules"]
    shared = program_of(here) == "python" and there.startswith(("trainer/jobs", "trainer/data"))
    if program_of(there) and program_of(here) != program_of(there) and not shared:
        return [f"{start}, which belongs to another program"]
    return []


def check_library(path, number, name, modules):
    if STANDARD.match(name) or SYSTEM.match(name):
        return []
    matches = (library for library, pattern in LIBRARIES.items() if re.match(pattern, name))
    library = next(matches, None)
    if library is None:
        return [f"{path}:{number}: <{name}> is of an unknown library: add it to LIBRARIES"]
    folder = os.path.dirname(path)
    if folder in modules and library not in modules[folder].libraries:
        return [f"{path}:{number}: the table of modules does not list {library} for {folder}/"]
    return []


def find_cycles(graph):
    """Returns the strongly connected sets of two or more nodes (Tarjan, without recursion)."""
    index, low, stack, on_stack, cycles = {}, {}, [], set(), []
    for start in graph:
        if start in index:
            continue
        work = [(start, iter(graph[start]))]
        index[start] = low[start] = len(index)
        stack.append(start)
        on_stack.add(start)
        while work:
            node, following = work[-1]
            step = next((n for n in following if n not in index or n in on_stack), None)
            if step is None:
                work.pop()
                if work:
                    low[work[-1][0]] = min(low[work[-1][0]], low[node])
                if low[node] == index[node]:
                    cycle = set()
                    while node not in cycle:
                        cycle.add(stack.pop())
                    on_stack -= cycle
                    if len(cycle) > 1:
                        cycles.append(cycle)
            elif step in index:
                low[node] = min(low[node], index[step])
            else:
                index[step] = low[step] = len(index)
                stack.append(step)
                on_stack.add(step)
                work.append((step, iter(graph.get(step, ()))))
    return cycles


def is_split_unit(cycle):
    """A unit and a part of it in the same folder, whose header needs the unit's types."""
    return len(cycle) == 2 and len({os.path.dirname(unit) for unit in cycle}) == 1


def check_cycles(edges, allowed):
    """Reports cycles of includes. `edges` is {(from, to): places of the includes}."""
    graph = collections.defaultdict(list)
    for first, second in edges:
        graph[first].append(second)
    problems = []
    for cycle in find_cycles(graph):
        if allowed(cycle):
            continue
        for (first, second), places in sorted(edges.items()):
            if first in cycle and second in cycle:
                message = f"part of a cycle of {len(cycle)}: includes {second}"
                problems += [f"{place}: {message}" for place in places]
    return problems


def check_openings(sources):
    problems = []
    for path, lines in sources.items():
        if not (lines and lines[0] == LICENSE):
            problems.append(f"{path}:1: the first line must be {LICENSE}")
        elif path.endswith(".h") and not (len(lines) > 2 and re.match(r"// \S", lines[2])):
            problems.append(f"{path}:3: a header must begin with a comment on its purpose")
    return problems


def check(root):
    """Returns every problem as "file:line: what"."""
    modules, problems = read_modules(root)
    sources = read_sources(root)
    folders = {os.path.dirname(path) for path in sources}
    for folder in sorted(folders - modules.keys()):
        problems.append(f"{folder}:1: not in the table of modules")
    for folder in sorted(modules.keys() - folders):
        problems.append(f"{PAGE}:{modules[folder].line}: {folder}/ has no sources")
    edges, headers = collections.defaultdict(list), collections.defaultdict(list)
    for path, lines in sources.items():
        for number, bracket, name in includes_of(lines):
            included = PUBLIC + name if PUBLIC + name in sources else name
            if included in sources:
                problems += check_module_order(path, number, included, modules)
                if unit_of(path) != unit_of(included):
                    edges[unit_of(path), unit_of(included)].append(f"{path}:{number}")
                if path.endswith(".h"):
                    headers[path, included].append(f"{path}:{number}")
            elif bracket == '"':
                problems.append(f"{path}:{number}: {name} does not exist")
            else:
                problems += check_library(path, number, name, modules)
    problems += check_cycles(edges, is_split_unit)
    problems += check_cycles(headers, lambda cycle: False)
    return problems + check_openings(sources)


def check_planted_faults():
    """Checks a small project with one fault of each kind: exactly these must be reported."""
    table = "## Modules\n| module | owns | libraries |\n| --- | --- | --- |\n"
    table += "| `libfrag/base/` | x | xxHash |\n| `libfrag/top/`, `libfrag/top/parts/` | x | - |\n"
    table += "| `server/mirror/` | x | - |\n| `tools/` | x | - |\n| `libfrag/gone/` | x | - |\n"
    files = {
        PAGE: table,
        "libfrag/base/up.cc": '#include <xxhash.h>\n#include "libfrag/top/top.h"\n',
        "libfrag/base/one.h": '// One.\n#include "libfrag/base/two.h"\n',
        "libfrag/base/two.h": '// Two.\n#include "libfrag/base/three.h"\n',
        "libfrag/base/three.h": "// Three.\n",
        "libfrag/base/three.cc": '#include "libfrag/base/three.h"\n#include <sys/stat.h>\n'
        '#include "libfrag/base/one.h"\n',
        "libfrag/base/unit.cc": '#include "libfrag/base/unit_part.h"\n',
        "libfrag/base/unit.h": "// In two files, which is allowed.\n",
        "libfrag/base/unit_part.h": '// Part.\n#include "libfrag/base/unit.h"\n',
        "libfrag/base/self.h": '// A cycle of headers.\n#include "libfrag/base/other.h"\n',
        "libfrag/base/other.h": '// The other.\n#include "libfrag/base/self.h"\n',
        "libfrag/base/bare.cc": "// No license.\n",
        "libfrag/top/top.h": '// Top.\n#include "libfrag/top/parts/part.h"\n#include <xxhash.h>\n',
        "libfrag/top/parts/part.h": "#pragma once\n",
        "libfrag/top/parts/part.cc": '#include <odd/odd.h>\n#include "libfrag/lost.h"\n'
        '#include "libfrag/top/other.h"\n',
        "libfrag/top/other.h": "// May be included by its parts.\n#include <vector>\n",
        "server/mirror/serve.h": "// Serves.\n",
        "tools/tool.cc": '#include "server/mirror/serve.h"\n',
        "libfrag/unlisted/unit.cc": "",
    }
    expected = {
        f"{PAGE}:8",
        "libfrag/base/bare.cc:1",
        "libfrag/base/up.cc:4",
        "libfrag/base/one.h:4",
        "libfrag/base/two.h:4",
        "libfrag/base/three.cc:5",
        "libfrag/base/self.h:4",
        "libfrag/base/other.h:4",
        "libfrag/top/top.h:5",
        "libfrag/top/parts/part.h:3",
        "libfrag/top/parts/part.cc:3",
        "libfrag/top/parts/part.cc:4",
        "tools/tool.cc:3",
        "libfrag/unlisted:1",
    }
    with tempfile.TemporaryDirectory() as root:
        for path, text in files.items():
            if path.endswith((".h", ".cc")) and path != "libfrag/base/bare.cc":
                text = f"{LICENSE}\n//\n{text}"
            os.makedirs(os.path.dirname(os.path.join(root, path)), exist_ok=True)
            with open(os.path.join(root, path), "w") as file:
                file.write(text)
        found = check(root)
    places = {":".join(problem.split(":")[:2]) for problem in found}
    assert places == expected, f"missing {expected - places}, extra {places - expected}: {found}"


def main():
    check_planted_faults()
    default = os.path.dirname(os.path.abspath(__file__)) + "/../.."
    problems = check(os.environ.get("FRAG_SOURCE_DIR") or default)
    print("\n".join(problems))
    sys.exit(f"{len(problems)} problems" if problems else 0)


if __name__ == "__main__":
    main()
