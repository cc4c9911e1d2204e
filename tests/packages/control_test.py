# SPDX-License-Identifier: Apache-2.0
"""debian/ names the same version and libraries as CMake and install-packages. Reads files only."""
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def names_in(path, pattern):
    (text,) = re.findall(pattern, (ROOT / path).read_text(), re.S | re.M)
    return set(re.split(r"[\s,]+", text.strip()))


installed = names_in("install-packages", r"^build=\((.*?)^\)")
installed |= names_in("install-packages", r"^build_trainer=\((.*?)\)")
needed = names_in("debian/control", r"help2man,\n(.*?)\n\n")
assert needed == installed - {"binutils", "libc6-dev", "ccache"}, needed ^ installed

released = names_in("CMakeLists.txt", r"project\(libfrag VERSION (\S+)")
packaged = names_in("debian/changelog", r"\Alibfrag \((\S+)\)")
assert released == packaged, (released, packaged)
