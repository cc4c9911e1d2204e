#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks that lines fit 100 columns, that links between pages work, and that every page that a file
names exists. Reads files only.

Run it with paths to check only those files or folders.
"""

import os
import re
import sys

MAX_COLUMNS = 100
SKIPPED_FOLDERS = {".git", "build", "quickstart-run", "__pycache__", ".ruff_cache"}
# Written by programs, or copied to the byte.
SKIPPED = re.compile(r"tests/compatibility/\d|tests/fuzz/inputs/|LICENSE$|.*\.(png|jpg|svg|dcm)$")
GENERATED = "<!-- Written by "
NAMED_PAGE = re.compile(r"(?<![\w-])(docs/[\w/-]+\.(?:md|ipynb))\b(?:#([\w-]+))?")
# These tests make up pages.
WITH_MADE_UP_PAGES = {f"tests/structure/{name}_test.py" for name in ("check", "prose", "site")}


def check_columns(path, source):
    """Rows of tables, addresses, notebooks and the code on generated pages cannot be wrapped."""
    if path.endswith(".ipynb"):
        return
    if source.startswith(GENERATED):
        source = without_code(source)
    for number, line in enumerate(source.split("\n"), 1):
        is_table = path.endswith(".md") and line.startswith("|")
        if len(line) > MAX_COLUMNS and not is_table and "://" not in line:
            yield f"{path}:{number}: {len(line)} columns, more than {MAX_COLUMNS}"


def without_code(page):
    """The page with empty lines in place of its fenced blocks."""
    return re.sub(r"(?ms)^```.*?^```", lambda block: "\n" * block[0].count("\n"), page)


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def anchor_of(heading):
    return re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")


def has_heading(page, anchor):
    return anchor in map(anchor_of, re.findall(r"^#+ (.*)$", without_code(page), re.M))


def place_of(path, match):
    line = match.string.count("\n", 0, match.start()) + 1
    return f"{path}:{line}"


def check_links(root, path, source):
    """Files and headings that a page links to exist."""
    for match in re.finditer(r"\]\(([^)#\s]*)#?([^)\s]*)\)", without_code(source)):
        target, anchor = match.groups()
        if "://" in target:
            continue
        file = os.path.join(root, os.path.dirname(path), target)
        if not os.path.exists(file):
            yield f"{place_of(path, match)}: {target} does not exist"
        elif anchor and not has_heading(read(file) if target else source, anchor):
            yield f"{place_of(path, match)}: {target or path} has no heading #{anchor}"


def check_named_pages(root, path, source):
    """Pages and headings that a comment, a message or a script names exist."""
    links = r"://\S+|\]\([^)\s]*\)" if path.endswith(".md") else r"://\S+"
    for match in NAMED_PAGE.finditer(re.sub(links, "", source)):
        page, anchor = match.groups()
        if not os.path.exists(os.path.join(root, page)):
            yield f"{place_of(path, match)}: {page} does not exist"
        elif anchor and not has_heading(read(os.path.join(root, page)), anchor):
            yield f"{place_of(path, match)}: {page} has no heading #{anchor}"


def files_of(root, place):
    if os.path.isfile(os.path.join(root, place)):
        yield place
    for folder, folders, names in os.walk(os.path.join(root, place)):
        folders[:] = sorted(set(folders) - SKIPPED_FOLDERS)
        for name in sorted(names):
            yield os.path.relpath(os.path.join(folder, name), root)


def check(root, places=(".",)):
    """Every problem as "file:line: what"."""
    problems = []
    for path in (path for place in places for path in files_of(root, os.path.normpath(place))):
        if SKIPPED.match(path):
            continue
        source = read(os.path.join(root, path))
        problems += check_columns(path, source)
        if path not in WITH_MADE_UP_PAGES:
            problems += check_named_pages(root, path, source)
        if path.endswith(".md"):
            problems += check_links(root, path, source)
    return problems


def check_planted_faults(root):
    def lines(problems):
        return [int(problem.split(":")[1]) for problem in problems]

    long = "x" * (MAX_COLUMNS + 1)
    page = f"\n{long}\n| {long}\nhttps://{long}\n```\n{long}\n```\n"
    assert lines(check_columns("a.md", page)) == [2, 6]
    assert lines(check_columns("a.md", GENERATED + page)) == [2]
    assert lines(check_columns("a.ipynb", page)) == []
    links = "## `a`, B\n[x](#a-b)\n[x](#b)\n[x](lost.md#a-b)\n[x](https://lost)\n"
    assert lines(check_links(root, "a.md", links + "```\n# b\n[](int)\n```\n")) == [3, 4]
    names = "docs/README.md\n$TOP/docs/lost.md.\ndocs/README.md#lost\nhttps://a/docs/lost.md\n"
    assert lines(check_named_pages(root, "a.cc", names)) == [2, 3]


def main():
    default = os.path.dirname(os.path.abspath(__file__)) + "/../.."
    root = os.environ.get("FRAG_SOURCE_DIR") or default
    check_planted_faults(root)
    problems = check(root, sys.argv[1:] or (".",))
    print("\n".join(problems))
    sys.exit(f"{len(problems)} problems" if problems else 0)


if __name__ == "__main__":
    main()
