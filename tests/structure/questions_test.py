#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Every message that docs/scientists/questions.md quotes is still in the sources."""

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

files = [file for folder in ("libfrag", "trainer") for file in (ROOT / folder).rglob("*.cc")]
sources = re.sub(r'"\s*\n\s*"', "", "".join(file.read_text("utf-8") for file in files))
page = (ROOT / "docs/scientists/questions.md").read_text("utf-8")
quoted = re.findall(r'(?m)^### "(.*)"$', page)
assert len(quoted) == page.count("\n### ") >= 20, quoted
missing = [part for words in quoted for part in words.split(" ... ") if part not in sources]
assert not missing, missing
