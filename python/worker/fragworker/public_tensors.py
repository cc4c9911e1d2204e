# SPDX-License-Identifier: Apache-2.0
"""The tensors of published encoders, which are all that a worker keeps on its disk.

Each file is named by its SHA-256, and fragtrain shares the folder. A disk that fails is no error.
"""

import contextlib
import hashlib
import os
import re
import sys
from pathlib import Path

MOST_BYTES = 2 << 30


def _folder() -> Path:
    usual = {"win32": os.getenv("LOCALAPPDATA"), "darwin": "~/Library/Caches"}.get(sys.platform)
    base = os.getenv("XDG_CACHE_HOME") or usual or "~/.cache"
    return Path(base, "libfrag/public-tensors").expanduser()


def read(digest: str, into: memoryview) -> bool:
    """Returns whether the buffer now has that tensor; otherwise it is unchanged."""
    if not re.fullmatch("[0-9a-f]{64}", digest):
        return False
    with contextlib.suppress(OSError, RuntimeError):  # the latter without a home folder
        file = _folder() / digest
        content = file.read_bytes()
        if len(content) == len(into) and hashlib.sha256(content).hexdigest() == digest:
            into[:] = content
            with contextlib.suppress(OSError):
                os.utime(file)
            return True
    return False


def keep(tensors: dict[str, memoryview]) -> None:
    """Stores those that have their digest, and removes the files that were used least recently."""
    if not tensors:
        return
    with contextlib.suppress(OSError, RuntimeError):
        folder = _folder()
        folder.mkdir(parents=True, exist_ok=True)
        for digest, content in tensors.items():
            if hashlib.sha256(content).hexdigest() == digest:
                (folder / digest).write_bytes(content)  # read() notices half a file
        total, facts = 0, {file: file.stat() for file in folder.glob(64 * "?")}
        for file in sorted(facts, key=lambda one: -facts[one].st_mtime):
            if (total := total + facts[file].st_size) > MOST_BYTES:
                file.unlink()
