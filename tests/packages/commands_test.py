# SPDX-License-Identifier: Apache-2.0
"""What the two distributions do differently from Debian's packages. pip_test.sh runs it.

The environment that has both is in $FRAG_BIN_DIR, and not on PATH. At the end, it lacks the
trainer.
"""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
import urllib.request
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1] / "programs"))

from PIL import Image
from safetensors_file import read_safetensors
from served_laboratory import Laboratory

import libfrag
from programs import BIN, fragd, program

FIT = "--input 32 --epochs 1 --count 64 --threads 1".split()


class Commands(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        os.chdir(folder.name)
        program("frag", "synth", "images", "--size", "256x192", "--per-class", 3)
        libfrag.cut("images", "gels.frag", tile=32, angles="0")
        program("fragtrain", "fit", "gels.frag", *FIT, "-o", "run")

    def test_two_ranks_give_the_weights_of_one(self):
        group = {"MASTER_ADDR": "127.0.0.1", "MASTER_PORT": "29517", "WORLD_SIZE": "2"}
        command = [f"{BIN}/fragtrain", "fit", "gels.frag", *FIT, "--distributed", "-o", "two"]
        ranks = [subprocess.Popen(command, env=os.environ | group | {"RANK": n}) for n in "01"]
        self.assertEqual([rank.wait() for rank in ranks], [0, 0])
        one, two = (read_safetensors(Path(run, "weights.safetensors"))[0] for run in ("run", "two"))
        self.assertLess(max(abs(one[name] - two[name]).max() for name in one), 1e-3)

    def test_kernels_are_those_of_torch(self):
        self.assertIn("those of the package torch", program("fragtrain", "doctor"))

    def test_python_finds_the_trainer(self):
        self.assertEqual(len(libfrag.predict("run", "images")), 9)

    def test_exports_need_nothing_else(self):
        for form in ("onnx", "portable", "safetensors"):
            program("fragtrain", "export", "run", "--to", form, "-o", form)
            self.assertGreater(os.path.getsize(form), 10_000)

    def test_pictures_have_text_even_if_the_system_has_no_font(self):
        """The legend of a map is as wide as its letters. Those that no font has are equal boxes."""
        widths = []
        for letter in "iW":
            image = shutil.copy(next(Path("images").glob("*/*")), f"{letter * 200}.png")
            program("fragtrain", "predict", "run", image, "--map", letter)
            with Image.open(next(Path(letter).glob("*.map.png"))) as picture:
                widths.append(picture.width)
        self.assertLess(1.5 * widths[0], widths[1])
        preview = [f"{BIN}/frag", "preview", "gels.frag", "-o", "preview.png"]
        self.assertEqual(subprocess.run(preview, capture_output=True, check=True).stderr, b"")

    def test_a_confined_project_of_a_laboratory_starts_the_trainer(self):
        with Laboratory() as laboratory:
            project = laboratory.open("--encoder run").invite("anna").new_project("Gels")
            project.add("images")
            self.assertEqual(len(project.train()["classes"]), 3)

    def test_pages_have_their_charts(self):
        with (
            fragd("gels.frag") as (_, url),
            urllib.request.urlopen(f"{url}/web/chart.js") as script,
        ):
            self.assertGreater(len(script.read()), 100_000)

    def test_without_the_trainer_messages_say_how_to_add_it(self):  # sorts last
        subprocess.run(
            [sys.executable, "-m", "pip", "uninstall", "-qy", "libfrag-train"], check=True
        )
        with self.assertRaisesRegex(libfrag.Error, "#subdirectory=trainer"):
            libfrag.predict("run", "images")
        doctor = subprocess.run(
            [f"{BIN}/frag", "doctor"], capture_output=True, text=True, check=False
        )
        self.assertIn("#subdirectory=trainer", doctor.stdout)


if __name__ == "__main__":
    unittest.main()
