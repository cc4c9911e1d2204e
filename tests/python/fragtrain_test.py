# SPDX-License-Identifier: Apache-2.0
"""The package passes arguments to `fragtrain`, here a stand-in, and reads what it answers."""

import contextlib
import io
import json
import os
import pathlib
import sys
import tempfile
import typing
import unittest
from unittest import mock

import libfrag

MADE = {
    "model": "m",
    "weights": "m/weights.safetensors",
    "dataset": "m/dataset.frag",
    "report": "m/report.html",
    "classes": ["a", "b"],
    "choices": [{"topic": "tile", "chosen": "64 px", "reason": "it fits"}],
    "views": None,
    "verdict": {"chance": 0.5},
    "verdict_text": "more than a pipe holds " * 10_000,
    "skipped": [{"name": "a/torn.png", "reason": "damaged"}],
    "warnings": ["colour gives the class away"],
    "notes": [],
}


class FragtrainTest(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        stack.enter_context(mock.patch.dict(os.environ, PATH=str(self.folder)))
        self.said = stack.enter_context(contextlib.redirect_stderr(io.StringIO()))

    def stand_in(self, output, events, status):
        messages = "".join(
            f"{json.dumps(one) if isinstance(one, dict) else one}\n" for one in events
        )
        program = self.folder / "fragtrain"
        program.write_text(
            f"#!{sys.executable}\nimport pathlib, sys\n"
            f"pathlib.Path({str(self.folder / 'words')!r}).write_text(' '.join(sys.argv[1:]))\n"
            f"sys.stdout.write({output!r})\nsys.stderr.write({messages!r})\nsys.exit({status})\n"
        )
        program.chmod(0o755)

    def test_auto_lists_the_images_that_were_left_out(self):
        events = [
            {"event": "left_out", "text": "left out a/torn.png: \x1b[2J"},
            {"event": "choice", "text": "tile 64 px", "detail": True},
            {"event": "error", "text": "it lacks 1 image", "code": "partial"},
        ]
        self.stand_in(json.dumps(MADE), events, 8)
        with self.assertWarnsRegex(UserWarning, "colour"):
            made = libfrag.auto(
                "in", pathlib.Path("m"), minutes=2, force=True, only_split="train", angles=[0, 90]
            )
        self.assertEqual(
            (self.folder / "words").read_text(),
            "auto --events --json in --output=m --minutes=2 --only-split=train "
            "--angles=0,90 --force",
        )
        self.assertEqual(made.skipped, {"a/torn.png": "damaged"})
        self.assertEqual(made.choices, [libfrag.Choice("tile", "64 px", "it fits")])
        self.assertEqual(made.verdict, MADE["verdict"])
        self.assertEqual(self.said.getvalue(), "left out a/torn.png: \\x1b[2J\n")

    def test_an_error_has_its_message_and_its_code(self):
        error = {"event": "error", "text": "one class;\n  add another", "code": "bad_input"}
        self.stand_in("", [{"event": "note", "text": "first"}, error], 3)
        with self.assertRaises(libfrag.Error) as caught:
            libfrag.auto("in", "m")
        self.assertEqual(str(caught.exception), "one class;\n  add another")
        self.assertEqual(caught.exception.code, "bad_input")

    def test_a_trainer_that_ends_without_an_event_is_quoted(self):
        self.stand_in("", ["fragtrain: serve is no command"], 2)
        with self.assertRaisesRegex(libfrag.Error, "(?s)older than this package.*no command"):
            libfrag.Model("m")

    def test_each_author_is_an_option_of_its_own(self):
        words = libfrag._fragtrain.options({"author": ["Roe, A.", "Doe"], "channels": [0, 2]})
        self.assertEqual(words, ["--author=Roe, A.", "--author=Doe", "--channels=0,2"])

    def test_hints_name_the_real_arguments(self):
        def keywords(function):
            hints = typing.get_type_hints(function)
            if rest := hints.pop("options", None) or hints.pop("keys", None):
                hints |= typing.get_type_hints(*typing.get_args(rest))
            return {key: hints[key] for key in hints.keys() - {"return", "images", "batch"}}

        model = libfrag.Model
        self.assertEqual(keywords(model.load), keywords(model.__init__))
        for overload in typing.get_overloads(model.predict):
            self.assertEqual(keywords(overload), keywords(model.predict))
        for function in libfrag.auto, libfrag.embed, model.evaluate, model.report, model.predict:
            self.assertIn("split", keywords(function))
        for function in libfrag.cut, libfrag.plan:
            self.assertLessEqual({"tile", "min_share"}, keywords(function).keys())

    def test_a_missing_program_is_named(self):
        with self.assertRaisesRegex(libfrag.Error, r"embed\(\) needs the program fragtrain"):
            libfrag.embed("set", "encoder")


if __name__ == "__main__":
    unittest.main()
