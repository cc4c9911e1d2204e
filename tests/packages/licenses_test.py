# SPDX-License-Identifier: Apache-2.0
"""Wheels carry the licences of all that they contain, and name its source and version.

licenses_test.py WHEEL...      of both distributions, on the machine that built them
"""

import csv
import re
import subprocess
import sys
import zipfile
from pathlib import Path
from urllib.parse import unquote

ROOT = Path(__file__).resolve().parents[2]
# Python and torch bring these; the wheels only use them.
NOT_BUNDLED = {"python3-dev", "libtorch-dev", "libdnnl-dev", "libgloo-dev"}
# Words from the terms themselves, which a mere reference to the licence lacks.
TERMS = {
    "Apache-2.0": "grant of patent license",
    "BSD-2-Clause": "redistributions in binary form must reproduce",
    "BSD-3-Clause": "redistributions in binary form must reproduce",
    "ISC": "permission to use, copy, modify",
    "LGPL-2.1": "work that uses the library",
    "LGPL-3.0": "minimal corresponding source",
    "MIT": "permission is hereby granted",
}


def check_part(row, texts):
    assert not row["license"].startswith(("GPL", "AGPL")), row
    assert re.match(r"\d", row["version"]), row
    assert row["source"] in row["url"] and row["version"] in unquote(row["url"]), row
    text = "".join(text for name, text in texts.items() if name.startswith(row["source"] + "/"))
    assert "copyright" in text.lower(), row
    for common in set(re.findall(r"/usr/share/(common-licenses/[\w.-]*\w)", text)):
        text += texts.get(common) or texts[common.removesuffix(".0")]  # Pango's names GPL-2 so
    text += texts.get(f"common-licenses/{row['license']}", "")  # some notices only name it
    assert TERMS.get(row["license"], "") in " ".join(text.lower().split()), row
    if row["form"] == "rebuilt library":
        assert f"build {row['source']} " in texts["build-libraries"], row


def check_wheel(path):
    """Returns the names of the sources."""
    with zipfile.ZipFile(path) as wheel:
        names = [name for name in wheel.namelist() if not name.endswith("/")]
        texts = {
            name.partition("/licenses/")[2]: wheel.read(name).decode(errors="replace")
            for name in names
            if ".dist-info/licenses/" in name
        }
    assert texts["LICENSE"] == (ROOT / "LICENSE").read_text(encoding="utf-8")
    rows = list(csv.DictReader(texts["libraries.csv"].splitlines()))
    for row in rows:
        print("{library:24}{license:16}{form:16}{source} {version}".format(**row))
        check_part(row, texts)
    files = [re.split("-[0-9a-f]{8}", Path(name).name)[0] for name in names if ".libs/" in name]
    listed = [row["library"].partition(".")[0] for row in rows if "library" in row["form"]]
    assert sorted(files) == sorted(listed), set(files) ^ set(listed)
    scripts = " ".join(row["library"] for row in rows if row["form"] == "JavaScript")
    for name in names:
        if name.endswith((".js", ".css")):
            assert Path(name).name.partition(".")[0] in scripts, name
    return {row["source"] for row in rows}


def sources_of_the_build():
    """Also those that leave no file in a wheel, because they have only headers."""
    control = (ROOT / "debian/control").read_text(encoding="utf-8").partition("\n\n")[0]
    packages = set(re.findall(r"\S+-dev\b", control)) - NOT_BUNDLED
    command = ["dpkg-query", "--show", "-f=${source:Package} ", *packages]
    return {"torch", *subprocess.check_output(command, text=True).split()}


def main():
    missing = sources_of_the_build().difference(*map(check_wheel, sys.argv[1:]))
    assert not missing, f"no wheel has the licences of {missing}; see python/wheel/notices.py"


if __name__ == "__main__":
    main()
