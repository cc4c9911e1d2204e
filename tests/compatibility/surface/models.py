# SPDX-License-Identifier: Apache-2.0
"""Uses tuned models, exports, events and models that stay loaded, on the files of 0.5.0."""

import importlib
import io
import json
import shutil
import subprocess
from pathlib import Path

from observer import call_of, execute, unmarked
from python_names import attributes

from programs import BIN

ARCHIVE = Path(__file__).resolve().parent.parent / "0.5.0/stored.tar.xz"


def unpack(_):
    shutil.unpack_archive(ARCHIVE, "latest")


def note_events(seen, text):
    for line in text.splitlines():
        if line.startswith("{"):
            event = json.loads(line)
            seen.json(f"--events {event['event']}", event)


def events(seen):
    """frag runs the command of fragtrain."""
    shutil.copytree("latest/images/new", "eventful")
    Path("eventful/fine/broken.png").write_bytes(b"")
    Path("colours.csv").write_text("class,colour\ncoarse,4\nfine,2\n")
    line = "frag auto eventful --from latest/encoder --threads 1 -o eventful-model --frozen"
    line += " --independent --colours colours.csv --title Gels --verbose --skip-bad --events"
    done = execute(line.split())
    assert done.returncode == 0, done.stderr
    seen.add("call frag auto IMAGES")
    seen.add("form frag auto: --colours with the columns class and colour")
    note_events(seen, done.stderr)
    note_events(seen, execute(["frag", "info", "absent.frag", "--events"]).stderr)
    line = "fragtrain fit gels.frag --model mlp --input 4 --epochs 1 --count 8 --threads 1"
    note_events(seen, execute([*line.split(), "-o", "eventful-run", "--events"]).stderr)


def use(seen):
    line = "frag predict WEIGHTS=latest/models/tuned IMAGES=latest/images/new-tints --threads 1"
    words = f"{line} -o tuned.csv --events".split()
    done = execute(unmarked(words))
    assert done.returncode == 0, done.stderr
    seen.add(call_of(words))
    note_events(seen, done.stderr)
    seen.file("fragtrain predict of a tuned model -o", "tuned.csv")
    line = "fragtrain predict WEIGHTS=latest/models/coloured IMAGES=latest/images/new-steel"
    line += " --threads 1 --pixel-size 0.5 -o familiar.csv --leave-out pore --leave-out ferrite"
    seen.run(f"{line} --json", name="of pixels")
    seen.add("form fragtrain predict: --leave-out twice")
    seen.file("fragtrain predict of pixels -o", "familiar.csv")
    seen.run("fragtrain count TABLE=kit/count/points.csv --leave-out pore -o counted.csv --json")
    seen.file("fragtrain count -o", "counted.csv")


def exports(seen):
    line = "fragtrain export WEIGHTS=latest/models/{} --to {} -o {} --bits {}"
    sample = "--sample latest/images/new/fine/0.png --encoder-licence MIT --pixel-size 0.5"
    sample += " --author Anna --author Ben --licence CC-BY-4.0"
    for form, model, file, bits in (
        ("portable", "tuned", "portable.onnx", 16),
        ("bioimageio", "shortcut", f"package.zip {sample}", 8),
        ("qupath", "coloured", "qupath.json", 8),
    ):
        if seen.run(line.format(model, form, file, bits)) is not None:
            seen.add(f"choice fragtrain export --to {form}")
            seen.add(f"choice fragtrain export --bits {bits}")


def requests():
    """Each has the name of its answer, and the bytes that follow its line."""
    array = {"name": "a", "width": 40, "height": 32, "channels": 3, "bits": 8, "bytes": 3840}
    wanted = {"maps": True, "probability_maps": True, "features": True, "thumbnails": 1}
    new = {"places": ["new"], "folder": str(Path("latest/images").resolve())}
    yield "predict arrays", {"command": "predict", "arrays": [array | {"group": "g"}]} | wanted
    yield "predict", {"command": "predict", "places": ["eventful"], "options": ["--shares"]}
    yield "eval", {"command": "eval"} | new
    yield "report", {"command": "report", "options": ["--output=served.html"]}
    yield "export", {"command": "export", "options": ["--to=safetensors", "--output=served"]}
    yield "failure", {"command": "predict", "places": ["absent"]}


def serve(seen):
    command = [f"{BIN}/fragtrain", "serve", "eventful-model", "--threads", "1"]
    asked = b"".join(
        json.dumps(request).encode() + b"\n" + bytes(3840 * len(request.get("arrays", ())))
        for _, request in requests()
    )
    answers = io.BytesIO(subprocess.run(command, input=asked, capture_output=True).stdout)
    seen.json("fragtrain serve", json.loads(answers.readline()))
    seen.add("call fragtrain serve WEIGHTS")
    for name, request in requests():
        answer = json.loads(answers.readline())
        assert ("error" in answer) == (name == "failure"), answer
        for image in answer.get("images", ()):
            answers.read(sum(image["bytes"]))
        seen.json(f"fragtrain serve {name}", answer)
        for key in request:
            seen.add(f"key fragtrain serve {request['command']}: {key}")


def in_python(seen):
    package = importlib.import_module("libfrag")
    with package.Model("latest/models/shortcut", threads=1, trainer=f"{BIN}/fragtrain") as model:
        attributes(seen, model)


STEPS = [unpack, events, use, exports, serve, in_python]
