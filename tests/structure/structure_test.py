#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks that each folder includes only the folders and libraries that its CMakeLists.txt names.

Also checks that only programs print, that docs/explanation/architecture.md lists the folders, and
opening comments and license lines. Reads files only.
"""

import collections
import glob
import os
import re
import sys
import tempfile
from pathlib import Path

FOLDERS = ("libfrag", "python", "server", "tools", "trainer")
LICENSE = "// SPDX-License-Identifier: Apache-2.0"

PAGE = "docs/explanation/architecture.md"
PUBLIC = "libfrag/include/"
STANDARD = re.compile(r"[a-z_0-9]+$")
SYSTEM = re.compile(
    r"(sys|net|netinet|arpa|linux|ext)/|"
    r"(dirent|dlfcn|elf|fcntl|grp|iconv|immintrin|malloc|netdb|poll|pwd|sched|spawn|stdio_ext|"
    r"unistd|wordexp)\.h$"
)
# The code of programs. All other code tells events (libfrag/base/events.h).
PROGRAMS = re.compile(r"libfrag/cli/|server/|tools/|trainer/commands/|.*/main\.cc$")
PRINTS = re.compile(
    r"\b(w?(cout|cerr|clog)|stdout|stderr|STD(OUT|ERR)_FILENO)\b|"
    r"(?<![\w.>])(v?[df]?printf|puts|putchar|perror)\("
)
MAY_NAME_STREAMS = (
    "libfrag/base/child_process.cc",  # passes them on
    "libfrag/base/file.cc",  # opens standard output for a program
    "trainer/distributed/boinc/absent_library.cc",  # a signal handler, which can only call write()
)
AUTO_FOLDERS = (
    "plan", "prepare", "heads", "encoder", "task", "pixels", "objects", "images", "labelling",
    "job",
)  # fmt: skip
INGEST_FOLDERS = "read", "survey", "store", "groups", "split", "cut", "withdraw"
PAGE_FOLDERS = (
    "common", "viewer", "images", "tasks", "sorting", "models", "painting", "study", "results",
)  # fmt: skip
# The subfolders of these folders include only earlier ones. The folder's own files come last.
ORDERS = {
    "trainer/auto/": AUTO_FOLDERS,
    "libfrag/ingest/": INGEST_FOLDERS,
    "server/workbench/": ("project", "files", "tasks", "viewing", "labels", "results", "actions"),
    "server/workbench/web/": PAGE_FOLDERS,
    "server/laboratory/": ("state", "hosting"),
}
OF_A_TASK = re.compile(
    r"/(pixels|objects|images)/|/map_\w+\.\w+$|pixel_method|predict_pixels|model/classifier"
)
ASKS = re.compile(r'[!=]= (trainer::)?Target::|[!=]= "pixel"|classifies_pixels\(')
MOST_ASKING = 10
# Third-party libraries, by their names in CMake, and the headers of each.
LIBRARIES = {
    "${TORCH_LIBRARIES}": r"(ATen|c10|torch)/",
    "c10": r"c10/|torch/version\.h$",
    "CLI11::CLI11": r"CLI/",
    "CURL::libcurl": r"curl/",
    "frag_civetweb": r"civetweb\.h$",
    "frag_csv": r"csv\.h$",
    "frag_dnnl": r"dnnl\.hpp",
    "hwy::hwy": r"hwy/",
    "nlohmann_json::nlohmann_json": r"nlohmann/",
    "onnx_proto": r"onnx/",
    "opencv_core": r"opencv2/",
    "OpenSSL::Crypto": r"openssl/",
    "PkgConfig::GFSHARE": r"libgfshare\.h$",
    "PkgConfig::GLIB": r"glib\.h$",
    "PkgConfig::LIBARCHIVE": r"archive(_entry)?\.h$",
    "PkgConfig::LIBDEFLATE": r"libdeflate\.h$",
    "PkgConfig::LIBPNG": r"png\.h$",
    "PkgConfig::LIBTIFF": r"tiffio\.h$",
    "PkgConfig::OPENJPEG": r"openjpeg\.h$",
    "PkgConfig::RE2": r"re2/",
    "PkgConfig::SODIUM": r"sodium\.h$",
    "PkgConfig::TURBOJPEG": r"turbojpeg\.h$",
    "PkgConfig::UTF8PROC": r"utf8proc\.h$",
    "PkgConfig::VIPS": r"vips/",
    "PkgConfig::XXHASH": r"xxh(ash|_x86dispatch)\.h$",
    "PkgConfig::ZLIB": r"zlib\.h$",
    "pugixml::pugixml": r"pugixml\.hpp$",
    "pybind11": r"pybind11/",
    "simdjson::simdjson": r"simdjson\.h$",
    "SQLite3::SQLite3": r"sqlite3\.h$",
    "TBB::tbb": r"(oneapi/)?tbb/",
    "tomlplusplus::tomlplusplus": r"toml\+\+/",
}


class Module:
    """A folder with a library or programs. `uses` has all folders that it may include."""

    def __init__(self, *uses, libraries=()):
        self.uses, self.libraries = {*uses, PUBLIC.rstrip("/")}, set(libraries)


def read_modules(root):
    """Returns the modules by folder, from the calls of frag_library() and frag_program()."""
    modules = {
        PUBLIC.rstrip("/"): Module(),
        # pybind11 has its own function for a target.
        "python": Module("libfrag/api", "trainer/distributed", libraries=["pybind11", "TBB::tbb"]),
    }
    for top in FOLDERS:
        for file in glob.glob(f"{glob.escape(root)}/{top}/**/CMakeLists.txt", recursive=True):
            with open(file) as lines:
                text = re.sub(r"#.*", "", lines.read())
            for folder, words in re.findall(r"frag_(?:library\(|program\(\S+ )(\S+)([^)]*)", text):
                module, key = modules.setdefault(folder, Module()), None
                for word in words.split():
                    if re.fullmatch(r"[A-Z0-9]+", word):
                        key = word
                    elif key == "USES":
                        module.uses.add(word)
                    elif key == "LIBRARIES":
                        module.libraries.add(word)
    for _ in modules:
        for folder, module in modules.items():
            module.uses = {folder}.union(*(modules[used].uses for used in module.uses), module.uses)
    return modules


def module_of(path, modules):
    """The folder of the module that has this file. Only server/ has modules within a module."""
    parts = path.split("/")
    for folder in "/".join(parts[:2]), parts[0]:
        if folder in modules and (folder != "server" or len(parts) == 2):
            return folder
    return None


def check_page(root, modules):
    """The page names every folder of libfrag/, server/ and trainer/, and only such as exist."""
    with open(os.path.join(root, PAGE)) as file:
        named = set(re.findall(r"`((?:libfrag|server|trainer)/[\w/.]+?)/?`", file.read()))
    missing = {folder for folder in modules if "/" in folder} - named
    gone = {name for name in named if not os.path.exists(os.path.join(root, name))}
    return [f"{PAGE}:1: does not name {folder}/" for folder in sorted(missing)] + [
        f"{PAGE}:2: {name} does not exist" for name in sorted(gone)
    ]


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


def check_module_order(path, number, included, modules):
    here, there = module_of(path, modules), module_of(included, modules)
    if here is None or there is None or there in modules[here].uses:
        return []
    return [f"{path}:{number}: includes {included}, but {there} is not among the USES of {here}"]


def check_library(path, number, name, modules):
    if STANDARD.match(name) or SYSTEM.match(name):
        return []
    owners = [library for library, pattern in LIBRARIES.items() if re.match(pattern, name)]
    if not owners:
        return [f"{path}:{number}: <{name}> is of an unknown library: add it to LIBRARIES here"]
    folder = module_of(path, modules)
    if folder and not modules[folder].libraries.intersection(owners):
        return [f"{path}:{number}: {owners[0]} is not among the LIBRARIES of {folder}"]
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


def check_scripts(root):
    """The scripts of a page import each other in no circle, and in the order of their folders."""
    edges, problems = collections.defaultdict(list), []
    for file in sorted(Path(root).glob("server/*/web/**/*.js")):
        path = file.relative_to(root)
        for number, line in enumerate(file.read_text(encoding="utf-8").splitlines(), 1):
            if imported := re.search(r'from "(\.[\w./]+\.js)";$', line):
                name = os.path.normpath(path.parent / imported[1])
                edges[str(path), name].append(f"{path}:{number}")
                if Path(root, name).exists():  # the scripts that all pages share lie elsewhere
                    problems += check_order(str(path), number, name)
    return problems + check_cycles(edges, lambda cycle: False)


def check_openings(sources):
    problems = []
    for path, lines in sources.items():
        if not (lines and lines[0] == LICENSE):
            problems.append(f"{path}:1: the first line must be {LICENSE}")
        elif path.endswith(".h") and not (len(lines) > 2 and re.match(r"// \S", lines[2])):
            problems.append(f"{path}:3: a header must begin with a comment on its purpose")
    return problems


def check_named_files(sources):
    """A file that a comment names by a path exists. The path may leave out its first folders."""
    ends = {path.split("/", n)[-1] for path in sources for n in range(path.count("/"))}
    return [
        f"{path}:{number}: names {name}, which does not exist"
        for path, lines in sources.items()
        for number, line in enumerate(lines, 1)
        for name in re.findall(r"(?<![\w/<])\w[\w/]*/\w+\.(?:h|cc)\b", line.partition("//")[2])
        if name not in ends and not name.startswith(("tests/", "torch/"))
    ]


def check_printing(sources):
    return [
        f"{path}:{number}: only programs print; tell an event instead"
        for path, lines in sources.items()
        if not PROGRAMS.match(path) and path not in MAY_NAME_STREAMS
        for number, line in enumerate(lines, 1)
        if PRINTS.search(re.sub(r'"(\\.|[^"\\])*"', "", line).partition("//")[0])
    ]


def check_order(path, number, included):
    folder = max((one for one in ORDERS if path.startswith(one)), key=len, default=None)
    if folder is None or not included.startswith(folder):
        return []
    order = [*ORDERS[folder], ""]
    here, there = (
        order.index(os.path.dirname(one.removeprefix(folder)).split("/")[0])
        for one in (path, included)
    )
    problem = f"{path}:{number}: includes {included}, which comes later in {folder}"
    return [problem] if there > here else []


def check_auto(sources):
    """Few files of the trainer ask which task they have."""
    problems, asking = [], []
    for path, lines in sources.items():
        parts = path.split("/")
        if parts[0] == "trainer" and not OF_A_TASK.search(path):
            asking += [f"{path}:{n}" for n, line in enumerate(lines, 1) if ASKS.search(line)][:1]
    if len(asking) > MOST_ASKING:
        problems += [f"{place}: asks for the task; see data/settings/target.h" for place in asking]
    return problems


def check(root):
    """Returns every problem as "file:line: what"."""
    modules, sources = read_modules(root), read_sources(root)
    problems = check_page(root, modules)
    for folder in sorted({os.path.dirname(p) for p in sources if not module_of(p, modules)}):
        problems.append(f"{folder}:1: in no library: call frag_library() for it")
    edges, headers = collections.defaultdict(list), collections.defaultdict(list)
    for path, lines in sources.items():
        for number, bracket, name in includes_of(lines):
            included = PUBLIC + name if PUBLIC + name in sources else name
            if included in sources:
                problems += check_module_order(path, number, included, modules)
                problems += check_order(path, number, included)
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
    problems += check_openings(sources) + check_scripts(root)
    return problems + check_named_files(sources) + check_printing(sources) + check_auto(sources)


def check_planted_faults():
    """Checks a small project with one fault of each kind: exactly these must be reported."""
    files = {
        PAGE: "`libfrag/include/` `libfrag/base/` `libfrag/api/` `libfrag/top/` `libfrag/gone/`",
        "libfrag/CMakeLists.txt": "frag_library(libfrag/base LIBRARIES PkgConfig::XXHASH)\n"
        "frag_library(libfrag/top USES libfrag/base)  # USES tools\n"
        "frag_library(libfrag/ingest USES libfrag/base)\n"
        "frag_library(libfrag/api USES libfrag/top O3 tools)\n",
        "trainer/CMakeLists.txt": "frag_library(trainer/distributed USES libfrag/base)\n",
        "server/mirror/CMakeLists.txt": "frag_program(fragd server/mirror USES libfrag/top)\n",
        "tools/CMakeLists.txt": "frag_program(frag tools USES libfrag/api)\n",
        "libfrag/api/api.cc": '#include "libfrag/base/unit.h"\n',
        "libfrag/include/frag/public.h": "// Public.\n",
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
        "libfrag/base/loud.cc": 'std::cerr << 1;\nstd::printf("");\nf("stdout");  // stderr\n',
        "libfrag/base/bare.cc": "// No license.\n",
        "libfrag/top/top.h": '// Top.\n#include "libfrag/top/parts/part.h"\n#include <xxhash.h>\n',
        "libfrag/top/parts/part.h": "#pragma once\n",
        "libfrag/top/parts/part.cc": '#include <odd/odd.h>\n#include "libfrag/lost.h"\n'
        '#include "libfrag/top/other.h"\n',
        "libfrag/top/other.h": "// May be included by its parts.\n#include <vector>\n",
        "server/mirror/serve.h": "// Serves, see base/unit.h.\n// And base/lost.h.\n",
        "tools/tool.cc": '#include "server/mirror/serve.h"\nstd::puts("a program");\n',
        "libfrag/unlisted/unit.cc": "",
        "libfrag/ingest/cut/late.h": '// Late.\n#include "libfrag/ingest/read/early.h"\n',
        "libfrag/ingest/read/early.h": "// Early.\n",
        "libfrag/ingest/read/upward.cc": '#include "libfrag/ingest/cut/late.h"\n',
        "server/workbench/web/page.js": 'import { a } from "./common/up.js";\n',
        "server/workbench/web/common/up.js": 'import { b } from "../viewer/late.js";\n',
        "server/workbench/web/viewer/late.js": 'import { c } from "../asking.js";\n',
    }
    expected = {
        f"{PAGE}:1",
        f"{PAGE}:2",
        "libfrag/base/bare.cc:1",
        "libfrag/base/loud.cc:3",
        "libfrag/base/loud.cc:4",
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
        "server/mirror/serve.h:4",
        "tools/tool.cc:3",
        "libfrag/unlisted:1",
        "libfrag/ingest/read/upward.cc:3",
        "server/workbench/web/common/up.js:1",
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
