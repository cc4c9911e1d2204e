# SPDX-License-Identifier: Apache-2.0
"""Starts the worker at each login of this user, in the way of each system. It needs no rights."""

import contextlib
import json
import os
import plistlib
import subprocess
import sys
from pathlib import Path

from . import variables

NAME = "fragworker"
RUN_KEY = r"Software\Microsoft\Windows\CurrentVersion\Run"
LONGEST_RUN_VALUE = 260
AGENT = "Library/LaunchAgents/libfrag.fragworker.plist"
UNIT = """\
[Unit]
Description=libfrag pip worker

[Service]
ExecStart={command}
Environment={variables}
KillMode=mixed
Slice=background.slice
"""


def usual_folder() -> Path:
    """For the options, a copy of the invitation and the log. Only this user can enter it."""
    if sys.platform == "win32":
        base = Path(os.environ["LOCALAPPDATA"])
    elif sys.platform == "darwin":
        base = Path.home() / "Library/Application Support"
    else:
        base = Path(os.getenv("XDG_CONFIG_HOME") or Path.home() / ".config")
    return base / NAME


def saved_words(folder: Path) -> list[str]:
    """The command line that add() has saved; empty if there is none."""
    try:
        return list(json.loads((folder / "options.json").read_bytes()))
    except (FileNotFoundError, ValueError):
        return []


def saved_variables(folder: Path) -> dict[str, str] | None:
    """None if there are none, as after a --start-at-login of 0.5.0."""
    try:
        return dict(json.loads((folder / "variables.json").read_bytes()))
    except (FileNotFoundError, ValueError):
        return None


def _for_systemd(words: list[str]) -> str:
    return " ".join(json.dumps(word, ensure_ascii=False) for word in words).replace("%", "%%")


def _unit_and_link() -> tuple[Path, Path]:
    units = usual_folder().parent / "systemd/user"
    return units / f"{NAME}.service", units / f"default.target.wants/{NAME}.service"


def _write(file: Path, content: bytes) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    draft = file.with_name(f"{file.name}.new")
    draft.write_bytes(content)
    draft.replace(file)


def add(words: list[str], invitation: Path) -> str:
    """Saves that command line with its variables, and returns where the system finds the worker."""
    folder = usual_folder()
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    folder.chmod(0o700)  # it may have existed, and gets tokens and the password of a proxy
    copy = folder / "invitation.json"
    _write(copy, invitation.read_bytes())
    _write(folder / "variables.json", json.dumps(variables.of_worker()).encode())
    _write(folder / "options.json", json.dumps([*words, "--invitation", str(copy)]).encode())
    command = [sys.executable, "-m", NAME, "--saved", str(folder)]
    if sys.platform == "win32":
        import winreg

        windowless = Path(sys.executable).with_name("pythonw.exe")
        line = subprocess.list2cmdline(
            [windowless, *command[1:]] if windowless.exists() else command
        )
        if len(line) > LONGEST_RUN_VALUE:
            raise OSError("the path of this Python is too long for Windows; use a shorter one")
        with winreg.CreateKey(winreg.HKEY_CURRENT_USER, RUN_KEY) as key:
            winreg.SetValueEx(key, NAME, 0, winreg.REG_SZ, line)
        return rf"HKEY_CURRENT_USER\{RUN_KEY}"
    if sys.platform == "darwin":
        agent = {"Label": Path(AGENT).stem, "ProgramArguments": command, "RunAtLoad": True}
        agent["EnvironmentVariables"] = variables.of_python()
        _write(Path.home() / AGENT, plistlib.dumps(agent))
        return str(Path.home() / AGENT)
    unit, link = _unit_and_link()
    # The colon keeps systemd from replacing variables.
    start = _for_systemd([f":{command[0]}", *command[1:]])
    settings = _for_systemd([f"{name}={value}" for name, value in variables.of_python().items()])
    _write(unit, UNIT.format(command=start, variables=settings).encode())
    link.parent.mkdir(exist_ok=True)
    link.unlink(missing_ok=True)
    link.symlink_to(unit)
    return str(unit)


def remove() -> bool:
    """Returns whether there was such a start. The log stays."""
    folder = usual_folder()
    existed = bool(saved_words(folder))
    files = [folder / "options.json", folder / "invitation.json", folder / "variables.json"]
    if sys.platform == "win32":
        import winreg

        key = winreg.CreateKey(winreg.HKEY_CURRENT_USER, RUN_KEY)
        with key, contextlib.suppress(FileNotFoundError):
            winreg.DeleteValue(key, NAME)
    else:
        files += [Path.home() / AGENT] if sys.platform == "darwin" else _unit_and_link()
    for file in files:
        file.unlink(missing_ok=True)
    return existed
