# SPDX-License-Identifier: Apache-2.0
"""Starts the programs of a wheel, which lie in this package's folders bin/ and libexec/.

Both wheels have this file, as libfrag_programs and libfrag_train. It imports little, because every
command passes through it.
"""

import os
import signal
import sys


def main() -> None:
    """The entry point of all commands, whose names are those of the programs."""
    command = os.path.realpath(sys.argv[0])
    # Programs of the other wheel are found by their commands, also if the environment is inactive.
    _put_first("PATH", os.path.dirname(command))
    start(os.path.basename(command), sys.argv[1:])


def start(program: str, arguments: list[str]) -> None:
    """Replaces this process."""
    if program == "fragtrain":
        _put_first("LD_LIBRARY_PATH", _libraries_of_torch())
    here = os.path.dirname(__file__)
    fonts = os.path.join(here, "fonts", "fonts.conf")
    if os.path.exists(fonts):
        os.environ.setdefault("FONTCONFIG_FILE", fonts)
    for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(ignored_by_python, signal.SIG_DFL)
    os.execv(os.path.join(here, "bin", program), [program, *arguments])


def _put_first(variable: str, folder: str) -> None:
    others = os.environ.get(variable)
    os.environ[variable] = f"{folder}:{others}" if others else folder


def _libraries_of_torch() -> str:
    """Exits unless torch is the release that fragtrain was compiled for; another would crash it."""
    from importlib import metadata, util

    (pin,) = metadata.requires("libfrag-train") or []
    torch = util.find_spec("torch")
    found = metadata.version("torch") if torch and torch.origin else "none"
    if not torch or not torch.origin or found.partition("+")[0] != pin.partition("==")[2]:
        message = f"needs {pin}, but this environment has {found}; run: pip install {pin}"
        print(f"fragtrain: {message}", file=sys.stderr)
        sys.exit(4)  # not_found
    return os.path.join(os.path.dirname(torch.origin), "lib")


if __name__ == "__main__":
    start(sys.argv[1], sys.argv[2:])
