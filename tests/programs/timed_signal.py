# SPDX-License-Identifier: Apache-2.0
"""Linux itself sends these signals, so they are on time on a busy machine too."""

import fcntl
import os
import subprocess

from programs import real_starts


def signal_at_file(command, number, folder, event=fcntl.DN_CREATE):
    """Runs a command, which gets the signal at the first such event there. Returns the status."""
    folder.mkdir(parents=True, exist_ok=True)
    watched = os.open(folder, os.O_RDONLY)

    def watch():
        fcntl.fcntl(watched, fcntl.F_SETSIG, number)
        fcntl.fcntl(watched, fcntl.F_NOTIFY, event)

    done = subprocess.run(
        command, env=real_starts(), preexec_fn=watch, pass_fds=[watched], check=False
    )
    os.close(watched)
    return done.returncode
