# SPDX-License-Identifier: Apache-2.0
"""The manual's tables of warnings, findings, grades and notices list the kinds that the code has.

Most kinds are string literals at the place that reports them. If the code reports one in a new
way, add that way to the patterns here. Reads files only.
"""

import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CODE = {
    file.relative_to(ROOT).as_posix(): file.read_text(encoding="utf-8")
    for folder in ("libfrag", "server", "tools", "trainer")
    for suffix in ("cc", "h")
    for file in (ROOT / folder).rglob(f"*.{suffix}")
}
KIND = r'"([a-z][a-z0-9_]*)"'
# The files whose warnings reach only verdicts on pixels, only those on objects, and all.
OF_PIXELS = r"trainer/(auto/(pixels/(?!fragment_)|map_network/)|evaluation/verdict/map_)"
OF_OBJECTS = r"trainer/evaluation/verdict/object_"
OF_ALL = r"trainer/(evaluation/(trials|verdict/verdict)|model/predict/leak_warning)\.cc"


def in_table(page, title):
    """The quoted words in the first column of the table whose first title is `title`."""
    text = (ROOT / "docs" / page).read_text(encoding="utf-8")
    tables = re.findall(rf"(?m)^\| `?{title}`? \|.*\n\|[ :]*-.*\n((?:\|.*\n)+)", text)
    assert len(tables) == 1, f"{page} has {len(tables)} tables with the first column {title!r}"
    cells = " ".join(row.split("|")[1] for row in tables[0].splitlines())
    return set(re.findall(r"`(\w+)`", re.sub(r"\(.*?\)", "", cells)))


def code_of(paths):
    return [text for path, text in CODE.items() if re.match(paths, path)]


def literals(paths, part):
    """The kinds in those parts of the files that match the pattern `part`."""
    parts = [found for text in code_of(paths) for found in re.findall(part, text, re.S)]
    return set(re.findall(KIND, " ".join(parts)))


def constructed(paths, name, takers):
    """The first arguments of the type `name`: after its name, after one of the patterns `takers`,
    or in a function that returns it."""
    opening = re.compile("(?:" + "|".join([rf"\b{name}(?: \w+)?[({{]", *takers]) + r")\s*$")
    function = rf"(?ms)^(?:std::\w+<)?{name}>? [\w:]+\([^;{{]*{{$.*?^}}"
    kinds = set()
    for text in code_of(paths):
        for word in re.finditer(f"{KIND},", text):
            if opening.search(text, max(0, word.start() - 100), word.start()):
                kinds.add(word[1])
        for body in re.findall(function, text) if name in text else []:
            kinds.update(re.findall(rf"(?:return {{|emplace_back\(|push_back\({{)\s*{KIND},", body))
    return kinds


def warnings_of_verdicts(paths):
    takers = [r"warnings\.(?:push_back\(\s*{|emplace_back\()", r"\bwarn(?:_of_error)?\("]
    return constructed(paths, "VerdictWarning", takers)


def confounders():
    return literals(
        "trainer/evaluation/verdict/giveaways.cc", r'(?:\.kind = |push_back\(\s*{{)"\w+"'
    )


def notices():
    takers = [
        r"\btell_(?:fact|note|note_once|warning)\)?\(\s*{",
        r"\btell_remark\(\s*{{",
        r"\b(?:notice|why) = {",
        r"\bMixedScales{[^;{]*{",
        r"\bremarked\([^;{]*{",
        r"\bremarks\.push_back\(\s*{{",
    ]
    in_lists = literals("trainer/(api|prediction)/", r'\bfound\.push_back\(\s*{{"\w+"')
    in_lists |= literals("trainer/study/judging.cc", r'\n +{"\w+",|\), {"\w+",')
    of_json = {"text"}  # a grid sends its remarks as JSON, which looks the same
    return (constructed("", "Notice", takers) | in_lists) - of_json


def of_audit(enum):
    return literals("libfrag/dataset/split/audit.cc", rf"name_of\({enum} kind\) {{.*?\n}}")


def of_studies():
    of_sizes = literals("trainer/evaluation/verdict/size_verdict.cc", r"::grade\(.*?\n}")
    return of_sizes | literals("trainer/study/", r"\bverdict = [^;]*")


def tables():
    """The page, the title of the table's first column, and the kinds in the code."""
    grades = literals("trainer/api/public_verdict.cc", r"kGradeNames{.*?}")
    grades |= literals("trainer/evaluation/verdict/", r'return {"\w+",\s*"[A-Z]')
    of_items = warnings_of_verdicts(f"(?!{OF_PIXELS}|{OF_OBJECTS})trainer/") | confounders()
    of_laboratory = literals("server/laboratory/", r'\bwarnings\["\w+"\] =')
    return [
        ("reference/evaluation.md", "grade", grades),
        ("reference/evaluation.md", "kind", of_items),
        ("reference/pixels.md", "grade", grades),
        ("reference/pixels.md", "warning", warnings_of_verdicts(f"{OF_PIXELS}|{OF_ALL}")),
        ("reference/objects.md", "warning", warnings_of_verdicts(OF_OBJECTS)),
        ("reference/studies.md", "verdict", of_studies()),
        ("reference/events.md", "event", literals("libfrag/base/events.cc", r"kNames{.*?}")),
        ("reference/events.md", "kind", notices()),
        ("scientists/judge.md", "leak", of_audit("FindingKind")),
        ("scientists/judge.md", "warning", of_audit("WarningKind")),
        ("operators/laboratory-care.md", "warning", of_laboratory),
    ]


def problems():
    for page, title, in_code in tables():
        listed = in_table(page, title)
        for kind in sorted(in_code - listed):
            yield f"{page}: the column {title!r} lacks {kind!r}, which the code has"
        for kind in sorted(listed - in_code):
            yield f"{page}: the column {title!r} has {kind!r}, which was not found in the code"


if __name__ == "__main__":
    sys.exit("\n".join(problems()) or 0)
