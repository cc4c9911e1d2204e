# SPDX-License-Identifier: Apache-2.0
"""The program: what each command line does, and what is printed."""

import logging
import logging.handlers
import signal
import sys
from pathlib import Path

from . import login, variables
from .errors import UsageError, WorkerError
from .guest import Guest
from .options import Options, parse_options

log = logging.getLogger(__package__)


class _OneLine(logging.Formatter):
    """Lines quote servers, whose text must not steer a terminal."""

    def format(self, record: logging.LogRecord) -> str:
        return "".join(one if one.isprintable() else " " for one in super().format(record))


def _start_log(folder: Path | None) -> None:
    handler: logging.Handler = logging.StreamHandler()
    if folder and folder.is_dir():
        file = folder / "worker.log"
        handler = logging.handlers.RotatingFileHandler(file, "a", 1 << 20, 1, "utf-8")
    handler.setFormatter(_OneLine("%(asctime)s fragworker: %(message)s", "%Y-%m-%d %H:%M:%S"))
    log.addHandler(handler)
    log.setLevel(logging.INFO)


def _start_at_login(options: Options, words: list[str]) -> None:
    if not options.invitation or options.once:
        raise UsageError("--start-at-login needs --invitation, and does not go with --once")
    options.read_invitation()
    entry = login.add([word for word in words if word != "--start-at-login"], options.invitation)
    log.info("from your next login on, the worker starts by itself, through %s", entry)
    log.info("its copy of the invitation and its log are in %s", login.usual_folder())
    log.info("it keeps these variables of this terminal: %s", ", ".join(variables.of_worker()))
    if sys.platform == "win32" and (lost := ", ".join(variables.of_python())):
        log.info("it cannot keep %s; if Python needs that, set it for your account with setx", lost)
    if sys.platform == "darwin":
        log.info("if macOS asks whether Python may use the local network, allow it")
    log.info("it has not joined yet; to try that, run this command without --start-at-login")


def _stay_as_saved(folder: Path) -> None:
    """Follows later changes of the saved options, until they are removed."""

    def stay_with(words: list[str]) -> None:
        def is_unchanged() -> bool:
            return login.saved_words(folder) == words and login.saved_variables(folder) == saved

        if (saved := login.saved_variables(folder)) is not None:
            variables.restore(saved)
        Guest(parse_options(words), is_unchanged).stay()

    while words := login.saved_words(folder):
        stay_with(words)
    log.info("stopped, since it is no longer set to start at login")


def main() -> None:
    options = parse_options(sys.argv[1:])
    _start_log(options.saved)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        if options.start_at_login:
            _start_at_login(options, sys.argv[1:])
        elif options.remove_from_login:
            existed = login.remove()
            log.info("the worker no longer starts at login" if existed else "nothing to remove")
        elif options.saved:
            _stay_as_saved(options.saved)
        else:
            guest = Guest(options)
            log.info("%s starts, which can take a minute; Ctrl-C ends it", options.name)
            guest.stay()
    except KeyboardInterrupt:
        log.info("stopped")
    except (WorkerError, OSError) as error:
        log.error("%s", error)
        sys.exit(error.status if isinstance(error, WorkerError) else 5)
