# SPDX-License-Identifier: Apache-2.0
"""Uses all that a release's reference of Python or C++ declares, with today's code."""

import ast
import functools
import inspect
import os
import re
import subprocess
from pathlib import Path

HEADERS = Path(os.environ["FRAG_SOURCE_DIR"], "libfrag/include")
# In this order, they leave only types and names of the declarations. @ stands for parameters.
SIMPLIFICATIONS = [
    (r'//.*|"[^"\n]*"|^.*\boperator\b.*|\bpublic:', ""),
    (r"^ private:(?s:.*?)^\};", "};"),
    (r"\([^()]*\)", "@"),
    (r"<[^<>;]*>", ""),
    (r"@[ \w]*\{[^{}]*\}", "@;"),
    (r"@[^;]+;", "@;"),
    (r"(?<=\w)\{[^{}]*\}", ""),
    (r"= *\{[^{}]*\}|=[^;,{}]*(?=[;,}])", ""),
]


def check_calls(function, signature):
    """The calls that the documented signature allows: the shortest, by position, and by name."""
    then, now = ast.parse(f"{signature}: ...").body[0].args, inspect.signature(function)
    names = [one.arg for one in then.args if one.arg != "cls"]
    keywords = dict(zip((one.arg for one in then.kwonlyargs), then.kw_defaults, strict=True))
    needed = {name: name for name, default in keywords.items() if default is None}
    lost = {*names, *keywords} - now.parameters.keys()  # which **options would swallow
    assert not lost, f"it lacks the arguments {sorted(lost)}"
    now.bind(*names[: len(names) - len(then.defaults)], **needed)
    now.bind(**dict.fromkeys([*names, *keywords]))
    by_position = now.bind(*names, **needed).arguments
    assert all(by_position.get(name) == name for name in names), f"the order is now {now}"


def check_section(name, text):
    import libfrag  # noqa: PLC0415

    thing = functools.reduce(getattr, name.split("."), libfrag)
    for signature in re.findall(r"(?ms)^```python\n(?:@\w+\n)?(def .*?)\n```", text):
        if not inspect.isclass(thing):
            check_calls(thing, signature)
        elif signature.startswith("def __init__"):
            check_calls(thing.__init__, signature)
    for rows in re.findall(r"(?m)^\| attribute .*\n((?:\|.*\n)+)", text):
        for attribute in re.findall(r"(?m)^\| `(\w+)`", rows):
            is_set = re.search(
                rf"(?m)self\.{attribute}\b|^ +{attribute}:", inspect.getsource(thing)
            )
            assert is_set or hasattr(thing, attribute), f"it lacks the attribute {attribute}"


def lost_in_python(page):
    """One line for each function, method or class that no longer fits the page."""
    _, *parts = re.split(r"(?m)^##+ (?:libfrag\.)?([\w.]+)(?:\(\))?$", page)
    assert parts, "the page declares nothing"
    lost = []
    for name, text in zip(parts[::2], parts[1::2], strict=True):
        try:
            check_section(name, text)
        except (AssertionError, AttributeError, TypeError) as error:
            lost.append(f"libfrag.{name}: {error}")
    return lost


def uses_of(code):
    """A line of C++ for each type, member, enumerator, function and constant."""
    for pattern, replacement in SIMPLIFICATIONS:
        count = 1
        while count:
            code, count = re.subn(pattern, replacement, code, flags=re.MULTILINE)
    scopes = [("namespace", "frag")]
    parts = r"(enum|struct|class)(?: class)? (\w+)[^{;]*\{|(\w+)\s*(?=[@;,}])|\}"
    for kind, opened, name in re.findall(parts, code):
        within, scope = scopes[-1]
        if opened:
            scopes.append((kind, f"{scope}::{opened}"))
            yield f"using Type = {scope}::{opened};"
        elif not name:
            scopes.pop()
        elif within in ("namespace", "enum"):
            yield f"using {scope}::{name};"
        elif not scope.endswith(f"::{name}"):  # else a constructor
            yield f"struct Derived : {scope} {{ using {scope}::{name}; }};"


def lost_in_cpp(page):
    """The compiler's errors for a program that includes each header, and uses each name."""
    lines = [f"#include <{header}>" for header in re.findall(r"(?m)^## (frag/\w+\.h)$", page)]
    blocks = re.findall(r"(?ms)^```cpp\n(.*?)^```", page)
    # The other blocks are parts of examples.
    declarations = [one for one in blocks if "frag::" not in re.sub("//.*", "", one)]
    uses = [use for block in declarations for use in uses_of(block)]
    assert uses, "the page declares nothing"
    lines += [f"namespace use{number} {{ {use} }}" for number, use in enumerate(uses)]
    command = ["c++", "-std=c++20", "-fsyntax-only", "-I", HEADERS, "-x", "c++", "-"]
    done = subprocess.run(command, input="\n".join(lines), capture_output=True, text=True)
    return done.stderr.splitlines() if done.returncode else []
