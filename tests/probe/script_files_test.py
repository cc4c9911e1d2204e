# SPDX-License-Identifier: Apache-2.0
"""Only the files that FRAG_TORCHSCRIPT=OFF leaves out use TorchScript, also through headers."""

import os
import re
from pathlib import Path

ROOT = Path(os.environ.get("FRAG_SOURCE_DIR") or Path(__file__).parents[2])
TORCHSCRIPT = re.compile(r"torch/csrc/jit|torch/(script|jit|torch|all)\.h|\bjit::|torch::jit")


def left_out() -> set[str]:
    text = (ROOT / "cmake/FragBackend.cmake").read_text(encoding="utf-8")
    branch = text.partition("elseif(FRAG_TORCHSCRIPT)")[2].partition("else()")[2]
    lists = re.findall(r"FRAG_(\w+)_WITHOUT ([^)]+)\)", branch)
    return {f"trainer/{top.lower()}/{name}.cc" for top, names in lists for name in names.split()}


def users() -> set[str]:
    texts = {
        str(path.relative_to(ROOT)): path.read_text(encoding="utf-8")
        for pattern in ("*.h", "*.cc")
        for path in (ROOT / "trainer").rglob(pattern)
    }
    found: set[str] = set()
    new = {name for name, text in texts.items() if TORCHSCRIPT.search(text)}
    while new:
        found |= new
        lines = [f'#include "{name}"' for name in new]
        new = {name for name, text in texts.items() if any(line in text for line in lines)} - found
    return {name for name in found if name.endswith(".cc")}


def main() -> None:
    listed, found = left_out(), users()
    assert listed, "cmake/FragBackend.cmake lists no files for FRAG_TORCHSCRIPT"
    assert not found - listed, f"these need TorchScript, but are always built: {found - listed}"
    assert not listed - found, f"these need no TorchScript, but are left out: {listed - found}"


main()
