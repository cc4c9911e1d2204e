# SPDX-License-Identifier: Apache-2.0
"""Tests use only those names in the namespace Catch that mean the same in Catch2 2 and 3.

Debian 12 has the first and conda-forge the second, so one build does not show a mistake.
"""

import re
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
HEADER = TESTS / "support/catch2_3/catch2/catch.hpp"

provided = {"Matchers", *re.findall(r"using Matchers::(\w+);", HEADER.read_text())}
used = {
    name: file
    for file in (*TESTS.rglob("*.cc"), *TESTS.rglob("*.h"))
    for name in re.findall(r"\bCatch::(\w+)", file.read_text(encoding="utf-8"))
}
strange = {name: str(file) for name, file in used.items() if name not in provided}
assert used and not strange, f"write Catch::Matchers::NAME, or add it to {HEADER}: {strange}"
