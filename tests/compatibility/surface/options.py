# SPDX-License-Identifier: Apache-2.0
"""Asks the programs' parsers for options, without running a command.

Only recording reads the help, to find candidates. So an option may be hidden or move in the help.
"""

import os
import re
from collections import defaultdict
from unittest import mock

from observer import accepted, command_of, execute

from programs import BIN

PROGRAMS = ("frag", "fragd", "fragagg", "fragtrain", "fragboinc")
# frag passes these commands to fragtrain, so their options are tried only there.
OF_TRAINER = """
    auto fit sweep probe embed eval export predict serve count sort paint models worker task boinc
    simulate submit up lead site status job study
""".split()
UNKNOWN_OPTION = "--no-such-option"
# What a command with flags needs before its parser reports an unknown option.
NEEDED = {
    "frag": "doctor",
    "frag cut": "a b",
    "frag diff": "a b",
    "frag fetch": "a -o b",
    "frag info": "a",
    "frag check": "a",
    "frag laboratory": "--state a --port 1",
    "frag laboratory delete": "a --state b",
    "frag laboratory invite": "a --state b",
    "frag laboratory withdraw": "a --state b",
    "frag mirror": "a b",
    "frag pack": "a -o b",
    "frag sample": "a",
    "frag split": "a",
    "frag update": "a b",
    "frag verify": "a",
    "frag withdraw": "a",
    "fragagg": "--state a --address b",
    "fragagg invite": "a --state b",
    "fragagg token add": "a --state b",
    "fragboinc prepare": "--project a",
    "fragtrain auto": "a -o b",
    "fragtrain count": "a",
    "fragtrain study": "a -o b",
    "fragtrain eval": "a b",
    "fragtrain export": "a --to onnx -o b",
    "fragtrain lead": "a b -o c",
    "fragtrain site": "a b",
    "fragtrain fit": "a -o b",
    "fragtrain paint": "a -o b --labels c",
    "fragtrain predict": "a b",
    "fragtrain report": "a b -o c",
    "fragtrain sort": "a -o b",
    "fragtrain status": "--aggregator a",
    "fragtrain submit": "a --aggregator b",
    "fragtrain simulate": "a",
    "fragtrain sweep": "a -o b",
    "fragtrain worker": "--aggregator a",
}


def parses(line):
    """True if the only complaint about `line` is an unknown option that is added at its end."""
    words = line.split()
    command = command_of(words)
    given = words[len(command.split()) :]
    done = execute([*command.split(), *NEEDED.get(command, "").split(), *given, UNKNOWN_OPTION])
    names = set(re.findall(r"--?[\w-]+", done.stderr))
    return done.returncode == 2 and UNKNOWN_OPTION in names and not names & set(given)


def take_values(command, names):
    """Each name gets --version as its value. A flag or an unknown name lets --version act."""
    words = [word for name in names for word in (name, "--version")]
    return execute([*command.split(), *words, UNKNOWN_OPTION]).returncode > 0


def observe(seen, candidates):
    """Tries the items "option COMMAND NAME" and "flag COMMAND NAME" that no real run has shown."""
    lists = defaultdict(list)
    for item in sorted(set(candidates) - seen.items):
        kind, *command, name = item.split()
        if kind in ("option", "flag") and os.path.exists(os.path.join(BIN, command[0])):
            lists[kind, " ".join(command)].append(name)
    for (kind, command), names in lists.items():

        def accepts(some, kind=kind, command=command):
            if kind == "option":
                return take_values(command, some)
            return parses(" ".join([command, *some]))

        if seen.recording:
            seen.must_refuse(accepts, ["--no-such-name"], command)
        for name in accepted(names, accepts):
            seen.add(f"{kind} {command} {name}")


def listed(command):
    """Yields the items that the help of a command and of its subcommands promises."""
    text = execute([*command.split(), "--help"]).stdout.partition("\nExample")[0]
    for names, value in re.findall(r"^ {2,6}(-[\w-]+(?:, ?-[\w-]+)*)( [^ ]+)?", text, re.MULTILINE):
        is_flag = not value or value.endswith(":")  # as in "--strip Excludes: --in-place"
        for name in re.findall(r"[\w-]+", names):
            if name not in ("-h", "--help", "--version"):
                yield f"{'flag' if is_flag else 'option'} {command} {name}"
    groups = re.findall(r"^(?:Subc|C)ommands.*:\n((?:.+\n)+)", text, re.MULTILINE)
    for name in re.findall(r"^  (\w[\w-]*)", "".join(groups), re.MULTILINE):
        if command != "frag" or name not in OF_TRAINER:
            yield from listed(f"{command} {name}")


def installed():
    return [name for name in PROGRAMS if os.path.exists(os.path.join(BIN, name))]


def observe_programs(seen):
    for program in installed():
        for word in ("-h", "--help", "--version"):
            seen.run(f"{program} {word}")
    for command in "frag help COMMAND=cut", "fragtrain help COMMAND=auto":
        seen.run(f"{command} --json")
    with mock.patch.dict(os.environ, FRAG_TRAINER_PATH="/bin/echo"):
        for command in OF_TRAINER:
            if execute(["frag", command, "word"]).stdout.split() == [command, "word"]:
                seen.add(f"form frag {command}: runs that command of FRAG_TRAINER_PATH")
