# SPDX-License-Identifier: Apache-2.0
"""A Brake for the shell: sends a command a signal at a chosen write below the current folder.

    signal_at.py SIGNAL PATH[:LINES] COMMAND...

The signal, such as INT, is sent as soon as the path exists and has that many lines. Ends with the
status of the command as a shell gives it, or fails if the command ends before the signal.
"""

import signal
import sys
from pathlib import Path

from brakes import CREATES, RENAMES, WRITES, Brake, start_stopped

name, moment, *command = sys.argv[1:]
file, _, lines = moment.partition(":")
path = Path(file)


def is_there():
    return path.exists() and (not lines or path.read_bytes().count(b"\n") >= int(lines))


process = start_stopped(command)
with Brake(process, ".", CREATES | RENAMES | (WRITES if lines else 0)) as brake:
    brake.step()
    brake.run_until(is_there)
    process.send_signal(signal.Signals[f"SIG{name}"])
status = process.wait()
sys.exit(status if status >= 0 else 128 - status)
