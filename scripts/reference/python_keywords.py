# SPDX-License-Identifier: Apache-2.0
"""The type hints of the keywords that Python passes on, from the options of the commands."""

import ast

from .commands import Command
from .markup import ROOT
from .python_api import Module

FILE = ROOT / "python/libfrag/_keywords.py"
OPENING = '''\
# SPDX-License-Identifier: Apache-2.0
# Written by scripts/write_reference.py from the code. Do not edit.
"""The keywords that functions pass on, so that type checkers find misspelt ones."""

import typing
'''
OF_MODEL = "device precision threads"
# The module and the command of each function, and the options that it does not pass on.
FUNCTIONS = {
    "auto": ("automatic", "fragtrain auto", "dry_run output"),
    "cut": ("operations", "frag cut", ""),
    "embed": ("features", "fragtrain embed", "features"),
    "evaluate": ("model", "fragtrain eval", OF_MODEL),
    "export": ("model", "fragtrain export", "output"),
    "predict": ("model", "fragtrain predict", f"{OF_MODEL} map skip_bad"),
    "report": ("model", "fragtrain report", f"{OF_MODEL} output"),
    "submit": ("job", "fragtrain submit", ""),
}


def arguments_of(module: str, function: str) -> set[str]:
    return {
        argument.arg
        for node in ast.walk(Module(module).tree)
        if isinstance(node, ast.FunctionDef) and node.name == function
        for argument in node.args.args + node.args.kwonlyargs
    }


def keywords_of(command: Command) -> set[str]:
    if command["name"] == "fragtrain submit":
        return {key["table"] or key["name"] for key in command["keys"]}
    options = command["options"]
    if command["name"] == "frag cut":
        options = [one for one in options if one["group"] == "Recipe"]
    names = (name for option in options for name in option["names"])
    return {name[2:].replace("-", "_") for name in names if name.startswith("--")}


def source(commands: dict[str, Command]) -> str:
    parts = [OPENING]
    for function, (module, command, others) in FUNCTIONS.items():
        keywords = keywords_of(commands[command])
        keywords -= {"from", "json", *others.split(), *arguments_of(module, function)}
        fields = "".join(f"    {name}: object\n" for name in sorted(keywords))
        parts.append(f"class {function.title()}Options(typing.TypedDict, total=False):\n{fields}")
    return "\n\n".join(parts)
