# SPDX-License-Identifier: Apache-2.0
"""A study has the figures of SciPy and scikit-image, however its design is given."""

import contextlib
import csv
import json
import os
import shutil
import tempfile
import zipfile
from pathlib import Path

import numpy as np
import samples
from PIL import Image
from scipy import ndimage, stats
from skimage import measure

import libfrag
from programs import BIN, program

SHARE = "share_austenite"
TRUTH = {}


def run(line, status=0):
    return program("fragtrain", *line.split(), status=status)


def study(options=""):
    return json.loads(run(f"study march july -o study --json --namesakes same {options}"))


def rows(file, **form):
    with open(file, newline="") as text:
        return list(csv.DictReader(text, **form))


def write_images():
    """One image spans several tiles. Those of July state their pixel size."""
    random = np.random.default_rng(1)
    for condition, level in ("cast", 1.2), ("aged", 0.9):
        for specimen, number in (1, 0), (1, 1), (2, 0), (3, 0):
            noise = ndimage.gaussian_filter(
                random.normal(size=(90, 110) if TRUTH else (530, 560)), 5
            )
            name = f"{condition}/00{specimen}/{condition}{specimen}-{number}.tif"
            TRUTH[name] = noise > level * noise.std()
            late = specimen == 3 or number == 1
            file = Path("late" if late else "early", name)
            file.parent.mkdir(parents=True, exist_ok=True)
            scale = {"resolution": 5000, "resolution_unit": 3, "description": "ImageJ=1\nunit=cm\n"}
            pixels = np.uint8(random.normal(100 + 40 * TRUTH[name], 15))
            Image.fromarray(pixels).save(file, **scale if late else {})
    Path("early/aged/002/broken.tif").write_bytes(b"II*\0broken")
    mapped = {}
    for images, result in ("early", "march"), ("late", "july"):
        options = f"--default-pixel-size 1.5 --skip-bad --json --map maps --result {result}"
        for row in json.loads(run(f"predict mapper {images} {options}"))["images"]:
            mapped[row["image"]] = np.array(Image.open(row["labels"])) > 0
    return mapped


def check_regions(mapped):
    study("--min-diameter 0.1")
    regions = [row for row in rows("study/regions.csv") if row["class"] == "austenite"]
    for image in (row for row in rows("study/images.csv") if row["left_out"] == "0"):
        unit, labels = float(image["pixel_size_um"]), measure.label(mapped[image["image"]])
        assert unit == {"march": 1.5, "july": 2}[image["result"]]
        ours = [row for row in regions if row["image"] == image["image"]]
        assert len(ours) == labels.max() > 0
        for theirs in measure.regionprops(labels):
            centre = np.add(theirs.centroid, 0.5)
            (row,) = (one for one in ours if np.allclose(centre, np.float64([one["y"], one["x"]])))
            assert float(row["area_um2"]) == theirs.area * unit**2
            longest = float(row["largest_diameter_um"]) / unit
            assert np.isclose(longest, theirs.feret_diameter_max)
            most, least = np.add(theirs.inertia_tensor_eigvals, 1 / 12)
            assert np.isclose(float(row["aspect_ratio"]) ** 2, most / least)
            touches = np.equal(theirs.bbox, (0, 0, *labels.shape)).any()
            assert row["touches_edge"] == str(int(touches))


def values_of(table, condition, column=SHARE):
    return np.float64([row[column] for row in table if row["condition"] == condition])


def check_figures(mapped):
    for paired, test in (
        (False, lambda a, b: stats.ttest_ind(a, b, equal_var=False)),
        (True, stats.ttest_rel),
    ):
        made = libfrag.study(
            ["march", "july"], "by-python", reference="cast", paired=paired, namesakes="same"
        )
        assert Path("by-python/plot.svg").read_text().count("#bbbbbb") == 6 * paired
        for one, row in zip(made.measures, made.differences, strict=True):
            aged, cast = (
                values_of(made.specimens, name, one["column"]) for name in ("aged", "cast")
            )
            for end in "low", "high":
                assert np.isclose(test(aged - row[end], cast).pvalue, 0.05, atol=1e-4), row
    assert made.conditions == study("--reference cast")["conditions"]
    assert set(made.specimens[0]) == set(rows("study/specimens.csv")[0])
    a, b = (mapped[f"cast/001/cast1-{number}.tif"] for number in (0, 1))
    pooled = np.average([a.mean(), b.mean()], weights=[a.size * 1.5**2, b.size * 2**2])
    assert np.isclose(made.specimens[0][SHARE], pooled)
    assert [row["left_out"] for row in made.specimens] == [0, 0, 0, 0, 1, 0]
    assert any("differ in how many images are left out" in one for one in made.warnings)
    assert Path("study/plot.svg").read_text().count("<circle") == 12
    alone = json.loads(run("study march -o study --json"))
    assert {row["low"] for row in alone["conditions"] + alone["differences"]} == {None}
    assert any("three specimens" in one for one in alone["notes"])


def check_designs():
    expected = study()["conditions"]
    assert b">001<" in zipfile.ZipFile("study/study.xlsx").read("xl/worksheets/sheet3.xml")
    names = [Path(name) for name in (*TRUTH, "aged/002/broken.tif")]
    lines = [f"{one.stem};{one.parts[1]};{one.parts[0]}\r\n" for one in names]
    Path("images.csv").write_text("File name;Ingot;Treatment\r\n" + "".join(lines), "utf-8-sig")
    lines = [f"{one.parent},{one.parts[0]}\n" for one in names]
    Path("ingots.csv").write_text("specimen,condition\n" + "".join(lines))
    shutil.copytree("july", "again")
    made = study("again --exclude again/cast/001/cast1-1.tif")
    assert made["conditions"] == expected
    assert any("its copy july/cast/001/cast1-1.tif" in one for one in made["warnings"])
    for options in (
        r"--specimen /(\d+)/ --condition ^(\w+)",
        "--table images.csv --columns specimen=Ingot",
        "--table ingots.csv --specimen (.*)/",
        "again",
    ):
        assert study(options)["conditions"] == expected, options
    assert (
        sum(row["left_out"] for row in study("--exclude july/cast/001/cast1-1.tif")["images"]) == 2
    )


def warnings_after(change, options=""):
    shutil.copytree("july", "changed", dirs_exist_ok=True)
    record = json.loads(Path("july/result.json").read_text())
    change(record["images"])
    Path("changed/result.json").write_text(json.dumps(record))
    return str(json.loads(run(f"study changed -o study --json {options}"))["warnings"])


def check_confounders():
    def enlarge_aged(images):
        images[0]["place"][2:] = 0.5, 0.5

    def stack(images):
        for page, image in enumerate(images):
            image["image"] = f"stack.tif#{page}"

    assert "differ in the pixel sizes" in warnings_after(enlarge_aged)
    assert "pages of one file" in warnings_after(stack, "--specimen ([^/]+)$")


def check_unfamiliar():
    """The model's test does not speak for a condition or a result unlike the training images."""
    for strange, verdict in ((), "good"), (("aged/",), "doubtful"), (("3-0", "1-1"), "doubtful"):
        for result in "march", "july":
            shutil.copytree(result, f"strange/{result}", dirs_exist_ok=True)
            record = json.loads(Path(result, "result.json").read_text())
            for image in record["images"]:
                image["unfamiliar"] = 0.5 + any(part in image["image"] for part in strange)
            Path("strange", result, "result.json").write_text(json.dumps(record))
        run("study strange/march strange/july -o study --namesakes same")
        (share,) = (row for row in rows("study/measures.csv") if row["column"] == SHARE)
        assert share["verdict"] == verdict, (strange, share)


def check_data_bar():
    Path("zeiss/cast/004").mkdir(parents=True)
    pixels = Image.fromarray(np.array(Image.open("late/cast/003/cast3-0.tif")))
    pixels.save("zeiss/cast/004/a.tif", tiffinfo={34118: "Image Pixel Size = 1500 nm\r\n"})
    assert "data bar" in run("predict mapper zeiss --json")
    assert "data bar" not in run("predict mapper zeiss --json --crop bottom=10 --result cropped")
    for results, which in (["cropped"], "The"), (["march", "cropped"], "Some"):
        methods = libfrag.study(results, "by-python", namesakes="same").methods
        assert f"{which} images were read with their own settings (crop: bottom=10)" in methods
    assert "own settings" not in libfrag.study("march", "by-python").methods


def name_points():
    """This person calls all of the aged specimens austenite."""
    table, record = rows("counted/points.csv"), Path("counted/points.answers.json")
    for row, point in zip(table, json.loads(record.read_text())["points"], strict=True):
        is_hit = "aged" in point["image"] or TRUTH[point["image"]][point["y"], point["x"]]
        row["class"] = "austenite" if is_hit else "ferrite"
    lines = ["point,x,y,class", *(",".join(row.values()) for row in table)]
    Path("counted/points.csv").write_text("\n".join(lines))
    return table


def check_count():
    run("study march -o counted --points 120")
    for shown in "points.csv", "points.html":
        assert ".tif" not in Path("counted", shown).read_text()
    first = name_points()
    assert libfrag.study("march", "counted").count["named"] == 120
    joined = libfrag.study(["march", "july"], "counted", points=180, namesakes="same")
    assert not joined.count["corrects"]
    assert any("not reached" in one for one in joined.warnings)
    assert rows("counted/points.csv")[:120] == first
    assert len(name_points()) < 220
    made = libfrag.study(["march", "july"], "counted", points=180, namesakes="same")
    assert min(row["points"] for row in made.specimens) == 30
    assert np.allclose(values_of(made.specimens, "aged"), 1)
    shifts = values_of(made.specimens, "cast") - values_of(
        made.specimens, "cast", f"uncorrected_{SHARE}"
    )
    assert abs(shifts.mean()) < 0.05
    assert f"{made.count['named']} random points" in made.methods
    finer = libfrag.study(["march", "july"], "counted", margin=1, namesakes="same")
    assert 3.8 < finer.count["needed"] / made.count["needed"] < 4.2
    record = json.loads(Path("counted/points.answers.json").read_text())
    record["classes"].append("pore")
    Path("counted/points.answers.json").write_text(json.dumps(record))
    assert "begin a new study" in run("study march july -o counted --namesakes same", 3)


def check_classes_of_images():
    run("predict encoder gels.frag --result of-dataset")
    assert len(libfrag.study("of-dataset", "shares").images) == 18
    run("predict classifier gels --result sorted -o classes.csv")
    made = libfrag.study("sorted", "shares", specimen=r"(\d)\.", title="<b>")
    called = [row["class"] for row in rows("classes.csv")]
    for row in made.conditions:
        assert row["low"] < row["high"]
        assert np.isclose(row["mean"], called.count(row["class"]) / len(called))
    assert "<h1>&lt;b&gt;" in Path("shares/report.html").read_text()


def check_refusals():
    next(Path("again/measured").glob("*.mask")).write_bytes(b"damaged")
    for line, status, words in (
        ("study march sorted -o study", 3, "different models"),
        ("study again -o study", 3, "damaged"),
        ("study early -o study", 4, "--result"),
        ("study march -o early", 2, "other files"),
        ("study march -o study --reference casts", 2, "did you mean cast"),
        ("study march -o study --specimen (cast)", 3, "finds nothing"),
        ("study march -o study --table ingots.csv", 3, "no row"),
        ("study march -o study --table study/images.csv", 2, "overwrite"),
        ("study march -o study --specimen (.*)/ --condition (.) --paired", 3, "every condition"),
        ("study sorted -o shares --points 50", 2, "--points"),
        ("count counted/points.csv", 2, "belong to a study"),
        ("predict mapper late --result march", 2, "other images"),
        ("predict mapper early --result march -o a.xls", 2, ".xlsx"),
        ("predict mapper late --result early", 2, "other files"),
    ):
        assert words in run(line, status), line
    run("predict mapper late --pixel-size 1 --result again")
    assert any("the file states" in one for one in study("again")["warnings"])


def check_formats():
    run("predict mapper late --points drawn.csv --count 5")
    Path("drawn.csv").write_text(Path("drawn.csv").read_text().replace(",\n", ",ferrite\n"))
    for line in (
        "predict mapper late -o",
        "predict mapper late --group (.) --by-group",
        "predict encoder late --fragments",
        "eval encoder gels.frag --count 9 --predictions",
        "count drawn.csv -o",
    ):
        for ending in "csv", "tsv", "xlsx":
            run(f"{line} table.{ending}")
        assert rows("table.tsv", delimiter="\t") == rows("table.csv"), line
        sheet = zipfile.ZipFile("table.xlsx").read("xl/worksheets/sheet1.xml")
        assert sheet.count(b"<row ") == len(rows("table.csv")) + 1, line
        assert ".xlsx" in run(f"{line} table.xls", 2)


def main():
    os.environ["FRAG_TRAINER_PATH"] = f"{BIN}/fragtrain"
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        for make in samples.mapper, samples.gels, samples.encoder, samples.classifier:
            make()
        mapped = write_images()
        check_regions(mapped)
        check_figures(mapped)
        check_designs()
        check_confounders()
        check_unfamiliar()
        check_data_bar()
        check_count()
        check_classes_of_images()
        check_refusals()
        check_formats()


if __name__ == "__main__":
    main()
