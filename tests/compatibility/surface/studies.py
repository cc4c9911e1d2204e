# SPDX-License-Identifier: Apache-2.0
"""Uses regions, parts, results and studies, also in the workbench, on the models of 0.5.0."""

import json
import shutil
from pathlib import Path

from laboratory import bearer, finish, open_model
from models import note_events
from observer import Client, Observer, execute

PREDICT = "fragtrain predict WEIGHTS=latest/models/coloured IMAGES=latest/images/new-steel"
PREDICT += " --threads 1"
STUDY = "fragtrain study RESULTS=a1 RESULTS=a2 RESULTS=b1"
TABLES = "images", "specimens", "conditions", "differences", "measures", "regions", "points"
CORNERS = [[2, 2], [60, 2], [60, 50], [2, 50], [2, 2]]


def regions(seen: Observer) -> None:
    outline = {"type": "Feature", "geometry": {"type": "Polygon", "coordinates": [CORNERS]}}
    Path("chosen").mkdir()
    for image in Path("latest/images/new-steel").iterdir():
        Path(f"chosen/{image.stem}.geojson").write_text(json.dumps(outline))
    for name, options in {
        "--region with a box, and a table as .tsv": "--region 2,2,58,48 -o boxed.tsv",
        "--region with a file, and a table as .xlsx": "--region chosen/0.geojson -o drawn.xlsx",
        "--region with a pattern": "--region chosen/{stem}.geojson",
        "--part": "--part 1/2 -o parts.csv --compute-all",
        "how files are read": "--page 0 --crop bottom=4,left=2 --channels gray --contrast none",
    }.items():
        seen.form(name, f"{PREDICT} {options}")
    line = "fragtrain predict WEIGHTS=latest/models/shortcut IMAGES=latest/images/new-steel"
    seen.run(f"{line} --threads 1 --tile 32 -o tiled.csv --json", name="in tiles")
    seen.file("fragtrain predict in tiles -o", "tiled.csv")


def study(seen: Observer) -> None:
    for name in "a1", "a2", "b1":
        seen.run(f"{PREDICT} --default-pixel-size 0.5 --result {name}")
    seen.file("fragtrain predict result.json", "a1/result.json")
    line = f"{STUDY} -o studied --specimen ^(..)/ --condition ^(.)./ --points 6"
    seen.run(f"{line} --json")
    for table in TABLES:
        seen.file(f"fragtrain study {table}.csv", f"studied/{table}.csv")
    points = Path("studied/points.csv")
    points.write_text(points.read_text().replace(",\n", ",ferrite\n"))
    seen.run(f"{line} --json", name="with named points")
    seen.file("fragtrain study with named points specimens.csv", "studied/specimens.csv")
    for name in "study.json", "study.xlsx", "plot.svg", "figure.png", "methods.txt", "report.html":
        if Path("studied", name).exists():
            seen.add(f"form fragtrain study: writes {name}")


def designs(seen: Observer) -> None:
    Path("ingots.csv").write_text("Ingot,Heat\na1,cast\na2,cast\nb1,aged\n")
    line = f"{STUDY} -o designed --specimen ^(..)/ --table ingots.csv --reference cast"
    line += " --columns specimen=Ingot,condition=Heat --exclude a1/0.png --exclude a2/1.png"
    seen.form("a table of specimens, and --exclude twice", line)
    line = f"{STUDY} -o paired --specimen /(.*) --condition ^(..)/ --paired"
    seen.form("--name for each result", f"{line} --name n1 --name n2 --name n3")
    note_events(seen, execute(["fragtrain", "study", "a1", "-o", "alone", "--events"]).stderr)


def measure(page: Client, token: dict[str, str]) -> int:
    """Returns the number of the result."""
    page.ask("GET /v1/new-images?folder=new", None, token)
    asked = {"do": "classify", "model": open_model(page, token, "coloured"), "folder": "new"}
    asked |= {"name": "march", "default_pixel_size": 0.5, "compute_all": True}
    asked |= {"reading": {"crop": "bottom=4"}, "regions": {"0.png": [CORNERS]}}
    result: int = finish(page, token, "classify regions", asked)
    page.ask(f"POST /v1/results/{{number={result}}}", {"name": "july"}, token)
    page.ask("POST /v1/measured", {"image": "new/0.png"}, token)
    return result


def compare(page: Client, token: dict[str, str], files: str, result: int) -> None:
    upload = page.ask("POST /v1/uploads", {}, token)["upload"]
    dropped = f"/v1/uploads/{{number={upload}}}"
    page.ask(f"PUT {dropped}?name=heats.csv", b"Ingot,Heat\n0,cast\n1,aged\n", token)
    page.ask(f"PUT {dropped}?name=a.png", Path("latest/studied/new/0.png").read_bytes(), token)
    page.ask(f"GET {dropped}/columns?name=heats.csv", None, token)
    page.ask(f"GET /v1/new-images?upload={upload}", None, token)
    asked = {
        "do": "study",
        "results": [{"number": result, "name": "july", "exclude": ["stripes.png"]}],
        "table": {"upload": upload, "name": "heats.csv"},
        "specimen": r"(\d)\.png",
        "columns": "specimen=Ingot,condition=Heat",
        "reference": "cast",
        "paired": False,
        "leave_out": ["pore"],
        "min_diameter": 2,
        "points": 6,
        "margin": 5,
        "title": "Heats",
    }
    number = finish(page, token, "study", asked)
    route = f"/v1/studies/{{number={number}}}"
    point = page.ask(f"GET {route}/points", None, token)[0]
    named = {key: int(point[key]) for key in ("point", "x", "y")} | {"class": "ferrite"}
    page.ask(f"POST {route}/points", named, token)
    finish(page, token, "study again", asked | {"study": number})
    page.ask("GET /v1/project", None, token)
    page.ask(f"GET {files}/work/{{path=studies/{number}/study/report.html}}", name="of a study")
    page.ask(f"DELETE {route}", None, token)


def workbench(seen: Observer) -> None:
    shutil.copytree("latest/images/new-steel", "latest/studied/new")
    shutil.copytree("kit/images/steel", "latest/studied/steel")
    line = "frag workbench FOLDER=latest/studied --port 0 --no-browser"
    with seen.server(line, said=r"(http://\S+)") as page:
        token = bearer(page.url)
        files = f"/files/{{key={page.ask('GET /v1/project', None, token)['files'].split('/')[2]}}}"
        settings = {"folder": "steel", "network": True, "recipe": {"group": r"(\w+)\.png"}}
        page.ask("POST /v1/settings", settings, token, name="network")
        page.ask("GET /v1/masks?pattern=masks/%7Bstem%7D.png", None, token)
        page.ask("POST /v1/all-folders", {}, token)
        result = measure(page, token)
        compare(page, token, files, result)
        page.ask(f"GET {files}/specimens.csv?result={result}")


STEPS = [regions, study, designs, workbench]
