# SPDX-License-Identifier: Apache-2.0
"""The manual's tables of results. Each stands between two comments with its name."""
import re
import sys

from bench import ROOT


def page_of(table):
    mark = f"<!-- results of {table} -->"
    pages = [one for one in (ROOT / "docs").rglob("*.md") if mark in one.read_text("utf-8")]
    if len(pages) != 1:
        sys.exit(f"results.py: {len(pages)} pages have a place for table {table}, not one")
    return pages[0]


def line(cells):
    return "| " + " | ".join(map(str, cells)) + " |\n"


def head(columns):
    return line(columns) + line(["---"] * len(columns))


def foot(table, processors):
    command = f"tests/results/results.py {table}"
    return f"\nCommand: `{command}`.\n" + "".join(f"Processor: {one}.\n" for one in processors)


def with_rows(page, table, columns, names, rows, processor):
    """Returns `page` with the rows {name: line} added to the table, or in place of older ones.

    `names` has all rows in order; a row begins with its name. Other rows are removed.
    `processor` has measured `rows`. The table keeps its earlier processors while it has older rows.
    """
    marks = rf"(<!-- results of {table} -->\n)(.*?)(<!-- end of {table} -->)"
    found = re.findall(marks, page, flags=re.S)
    if len(found) != 1:
        sys.exit(f"results.py: the page has {len(found)} places for table {table}, not one")
    lines = [old for old in found[0][1].splitlines(keepends=True) if old.startswith("| ")]
    known = {old.split(" | ")[0][2:]: old for old in lines[2:]}
    processors = [processor] if rows else []
    if any(name in known and name not in rows for name in names):
        processors = re.findall(r"^Processor: (.*)\.$", found[0][1], flags=re.M) + processors
    text = "\n" + head(columns) + "".join({**known, **rows}.get(name, "") for name in names)
    text += foot(table, dict.fromkeys(processors))
    return re.sub(marks, lambda match: match[1] + text + match[3], page, flags=re.S)


def write(table, columns, names, rows, processor):
    page = page_of(table)
    changed = with_rows(page.read_text(encoding="utf-8"), table, columns, names, rows, processor)
    part = page.with_suffix(".part")
    part.write_text(changed, encoding="utf-8")
    part.replace(page)
