# SPDX-License-Identifier: Apache-2.0
"""A real mount whose server can stop answering, as a network share does."""

import contextlib
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

from served_laboratory import skip
from services import until


def enter_own_mounts():
    """Starts this script again in a namespace, with which its mounts end."""
    if "FRAG_HAS_OWN_MOUNTS" in os.environ:
        return
    unshare = ["unshare", "-m" if os.geteuid() == 0 else "-rm"]
    if shutil.which("bindfs") is None:
        skip("./install-packages installs bindfs")
    if subprocess.run([*unshare, "sh", "-c", ": <>/dev/fuse"], check=False).returncode != 0:
        skip("a hanging share needs FUSE and a mount namespace")
    os.environ["FRAG_HAS_OWN_MOUNTS"] = "1"
    os.execvp("unshare", [*unshare, sys.executable, *sys.argv])


class Share(contextlib.AbstractContextManager):
    """Shows the folder `disk` at `place`."""

    def __init__(self, disk, place):
        self.place = Path(place).absolute()
        self.place.mkdir(parents=True)
        self.driver = subprocess.Popen(["bindfs", "-f", "--no-allow-other", disk, self.place])
        until(self.place.is_mount, "the mount")

    def hang(self):
        self.driver.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.driver.pid, os.WSTOPPED)

    def answer(self):
        self.driver.send_signal(signal.SIGCONT)

    def __exit__(self, *_):
        self.driver.kill()
        self.driver.wait()
        subprocess.run(["umount", "-lc", self.place], check=True)
