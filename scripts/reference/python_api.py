# SPDX-License-Identifier: Apache-2.0
"""The page of the Python API: the names that the package exports, with their docstrings.

Reads the sources with `ast`, so it needs no built package, and every Python gives the same page.
"""

import ast
import re
import textwrap
from collections.abc import Iterator

from .markup import ROOT, code, fenced, linked, paragraph, table

OPENING = """\
# Python API

These are all names of the package `libfrag`. [The guide](../scientists/python.md) shows them in
use. In arguments, `Path` is a string or a path, and `Listener` is a function that takes an
[Event](#libfragevent). `Unpack[...]` names a function's further keywords for type checkers.
`libfrag.__version__` is the package's version, as text.
"""
# "rank, ranks: the share of this process."
ARGUMENTS = re.compile(r"^([a-z_]+(?:, [a-z_]+)*): ", re.MULTILINE)
PROTOCOLS = {
    "__len__": "`len()`",
    "__getitem__": "indexing",
    "__iter__": "iteration",
    "__enter__": "`with`",
}


def docstring(node: ast.Module | ast.ClassDef | ast.FunctionDef) -> Iterator[str]:
    # Cleaning would take the indent from the examples of a module.
    whole = ast.get_docstring(node, clean=not isinstance(node, ast.Module)) or ""
    for text in whole.split("\n\n"):
        before, *parts = ARGUMENTS.split(text)
        if before:
            yield paragraph(before, "python")
        if parts:
            names = (", ".join(map(code, part.split(", "))) for part in parts[::2])
            yield table(("name", "meaning"), zip(names, map(linked, parts[1::2]), strict=True))


def has_decorator(function: ast.FunctionDef, *endings: str) -> bool:
    return any(ast.unparse(one).endswith(endings) for one in function.decorator_list)


class Module:
    def __init__(self, name: str) -> None:
        source = (ROOT / f"python/libfrag/{name}.py").read_text("utf-8")
        self.lines, self.tree = source.splitlines(), ast.parse(source)

    def signature(self, function: ast.FunctionDef) -> str:
        first = min((one.lineno for one in function.decorator_list), default=function.lineno)
        text = "\n".join(self.lines[first - 1 : function.body[0].lineno - 1])
        return fenced("python", re.sub(r"\s+# .*", "", textwrap.dedent(text)).rstrip(":\n"))

    def comment(self, node: ast.stmt) -> str:
        """The comments above a statement and at its end."""
        first = node.lineno - 1
        while self.lines[first - 1].lstrip().startswith("#"):
            first -= 1
        return " ".join(line.partition(" # ")[2] for line in self.lines[first : node.end_lineno])

    def attributes(self, body: list[ast.stmt], owner: str = "") -> Iterator[tuple[str, str, str]]:
        """The name, type and meaning of fields, of properties, and of what __init__ sets."""
        for node in body:
            if isinstance(node, ast.FunctionDef) and node.name == "__init__":
                yield from self.attributes(node.body, "self.")
            elif isinstance(node, ast.FunctionDef) and has_decorator(node, "property"):
                kind = ast.unparse(node.returns) if node.returns else ""
                yield node.name, kind, ast.get_docstring(node) or ""
            elif isinstance(node, ast.AnnAssign | ast.Assign):
                kind = ast.unparse(node.annotation) if isinstance(node, ast.AnnAssign) else ""
                target = node.target if isinstance(node, ast.AnnAssign) else node.targets[0]
                for one in target.elts if isinstance(target, ast.Tuple) else [target]:
                    if (name := ast.unparse(one)).startswith(owner):
                        yield name.removeprefix(owner), kind, self.comment(node)

    def members(self, node: ast.ClassDef) -> Iterator[str]:
        functions = [one for one in node.body if isinstance(one, ast.FunctionDef)]
        methods = {
            one.name: one
            for one in functions
            if not has_decorator(one, "property", "setter", "overload")
        }
        if "__init__" in methods:
            yield self.signature(methods["__init__"])
            yield from docstring(methods["__init__"])
        if rows := [
            (code(name), kind and code(kind), linked(meaning))
            for name, kind, meaning in self.attributes(node.body)
            if not name.startswith("_")
        ]:
            yield table(("attribute", "type", "meaning"), rows)
        if uses := [use for name, use in PROTOCOLS.items() if name in methods]:
            yield f"Also supported: {', '.join(uses)}.\n"
        for name, method in methods.items():
            if not name.startswith("_"):
                yield f"### {node.name}.{name}()\n"
                yield self.signature(method)
                yield from docstring(method)

    def parts(self, names: set[str]) -> Iterator[str]:
        """Functions come first, because most classes are their results."""
        for node in self.tree.body:
            if isinstance(node, ast.FunctionDef) and node.name in names:
                yield f"## libfrag.{node.name}()\n"
                yield self.signature(node)
                yield from docstring(node)
        for node in self.tree.body:
            if isinstance(node, ast.ClassDef) and node.name in names:
                yield f"## libfrag.{node.name}\n"
                yield from docstring(node)
                yield from self.members(node)


def page() -> str:
    package = Module("__init__").tree
    _summary, *examples = docstring(package)
    parts = [OPENING, "".join(examples).replace("```\n```python", "")]
    for node in package.body:
        if isinstance(node, ast.ImportFrom) and node.module:
            parts += Module(node.module).parts({one.name for one in node.names})
    return "\n".join(parts)
