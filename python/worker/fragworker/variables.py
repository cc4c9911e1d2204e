# SPDX-License-Identifier: Apache-2.0
"""The variables of a terminal that a worker needs again after a login, which has other ones."""

import os
import re
import time

from .web import forget_proxies

# Only these are kept, since others may hold the secrets of other programs.
KEPT = re.compile(
    r"(?i:(https?|no)_proxy)|PATH|TZ|TMPDIR|SSL_CERT_(FILE|DIR)|LD_PRELOAD|(CUDA|DYLD|HIP|HSA|KMP"
    r"|MIOPEN|MKL|OMP|ONEAPI|ONEDNN|OPENBLAS|PYTORCH|ROCM|ROCR|SYCL|TORCH|ZE)_\w+"
)
BEFORE_PYTHON = "LD_LIBRARY_PATH", "PYTHONHOME", "PYTHONPATH", "PYTHONUSERBASE"


def _absolute(paths: str) -> str:
    return os.pathsep.join(map(os.path.abspath, paths.split(os.pathsep)))


def of_worker() -> dict[str, str]:
    """Those that restore() sets."""
    return {
        name: _absolute(value) if value and name.startswith("SSL_") else value
        for name, value in os.environ.items()
        if KEPT.fullmatch(name)
    }


def of_python() -> dict[str, str]:
    """Those that must be set before Python starts."""
    return {name: _absolute(os.environ[name]) for name in BEFORE_PYTHON if os.getenv(name)}


def restore(saved: dict[str, str]) -> None:
    """Also removes those that the terminal did not have."""
    for name in of_worker():
        del os.environ[name]
    os.environ.update(saved)
    forget_proxies()
    if hasattr(time, "tzset"):
        time.tzset()
