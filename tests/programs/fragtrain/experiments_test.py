# SPDX-License-Identifier: Apache-2.0
"""Real experiments: factors, drop-outs, doses, overviews and true effects.

--designs N compares that many random designs with SciPy.
"""

import argparse
import contextlib
import csv
import itertools
import json
import os
import re
import shlex
import tempfile
from pathlib import Path

import numpy as np
from PIL import Image, TiffImagePlugin
from scipy import stats

import libfrag
from programs import BIN, program

RANDOM = np.random.default_rng(1)


def run(line, status=0):
    return program("fragtrain", *shlex.split(line), status=status)


def study(line):
    return json.loads(run(f"study {line} -o study --json"))


def rows(name):
    with open(f"study/{name}.csv", newline="") as text:
        return list(csv.DictReader(text))


def kinds_in(made):
    return {one["kind"] for one in made["notices"]}


def write_shares(shares):
    """A result of a classifier of tiles, whose images have these area fractions."""
    record = {"result_format": 1, "model": "", "unit": "image", "classes": ["a", "b"], "shrink": 1}
    record |= {"leave_out": [], "verdict": None, "options": {}, "methods": [""], "warnings": []}
    image = {"label": 0, "width": 1, "height": 1, "place": [0, 0, 1, 1], "pixel_size": 0}
    record["colours"] = [[0, 0, 0]] * 2
    record["images"] = [
        image | {"image": name, "key": f"{number:032}", "pixels": [share, 1 - share]}
        for number, (name, share) in enumerate(shares.items())
    ]
    Path("shares").mkdir(exist_ok=True)
    Path("shares/result.json").write_text(json.dumps(record))


def expected_of(cells, row, paired_factors):
    """The samples whose means the row adds, each with its sign."""
    sides = (re.findall(r"\w+", row[side]) for side in ("condition", "reference"))
    names = [f"{a}/{b}" for a, *levels in sides for b in levels]
    groups = {}
    for name, sign in zip(names, (1, -1, -1, 1), strict=False):
        key = tuple(one for f, one in enumerate(name.split("/")) if f not in paired_factors)
        groups.setdefault(key, []).append((sign, cells[name]))
    for terms in groups.values():
        complete = set.intersection(*(set(values) for _, values in terms))
        yield np.float64([sum(sign * values[one] for sign, values in terms) for one in complete])


def error_of(row, samples):
    parts = [one.var(ddof=1) / len(one) for one in samples]
    degrees = sum(parts) ** 2 / sum(
        v**2 / (len(x) - 1) for v, x in zip(parts, samples, strict=True)
    )
    mean, error = sum(one.mean() for one in samples), sum(parts) ** 0.5
    p = 2 * stats.t.sf(abs(mean) / error, degrees)
    if len(samples) == 2:
        assert np.isclose(p, stats.ttest_ind(samples[0], -samples[1], equal_var=False).pvalue)
    if len(samples) == 1:
        assert np.isclose(p, stats.ttest_1samp(samples[0], 0).pvalue)
    assert (row["p"] < 0.05) == (row["low"] > 0 or row["high"] < 0), row
    expected = *stats.t.interval(0.95, degrees, mean, error), p
    return np.abs(np.subtract(expected, [row["low"], row["high"], row["p"]])).max()


def check_design(number):
    options, paired_factors = [
        ("", ()), ("--within B", (1,)), ("--within A", (0,)), ("--paired", (0, 1))
    ][number % 4]  # fmt: skip
    sizes, cells = RANDOM.integers(2, 4, 2), {}
    for a, b in np.ndindex(*sizes):
        mean, spread = RANDOM.uniform(0.4, 0.5), RANDOM.uniform(0.005, 0.04)
        specimens = RANDOM.permutation(9)[: RANDOM.integers(7 if options else 3, 10)]
        cells[f"a{a}/b{b}"] = {f"s{one}": RANDOM.normal(mean, spread) for one in specimens}
    write_shares({f"{c}/{s}/1.png": v for c, own in cells.items() for s, v in own.items()})
    has_reference = number % 3 == 0
    made = study(f"shares --factor A --factor B {options} {'--reference a1/b1' * has_reference}")
    found = [one for one in made["differences"] if (one["measure"], one["class"]) == ("share", "a")]
    of_a, of_b = (size - 1 if has_reference else size * (size - 1) // 2 for size in sizes)
    assert len(found) == of_a * sizes[1] + of_b * sizes[0] + of_a * of_b
    assert sum(row["interaction"] for row in found) == of_a * of_b
    errors, tested = [0], []
    for row in found:
        samples = list(expected_of(cells, row, paired_factors))
        assert row["specimens"] == sum(map(len, samples)), row
        assert (row["p"] is None) == (min(map(len, samples)) < 3), row
        if row["p"] is not None:
            errors.append(error_of(row, samples))
            tested.append(row)
    tested.sort(key=lambda row: row["p"])
    holm = np.maximum.accumulate([row["p"] * (len(tested) - i) for i, row in enumerate(tested)])
    assert np.allclose([row["p_holm"] for row in tested], np.minimum(1, holm), 1e-12)
    return max(errors)


def order_of(names, options=""):
    write_shares({f"{name}/s{i}/1.png": RANDOM.uniform() for name in names for i in range(3)})
    return [one["name"] for one in study(f"shares {options}")["factors"][0]["levels"]]


def check_orders():
    for names in (
        ["0 uM", "0.125 uM", "0.25 uM", "1 uM", "DMSO"],
        ["0", "500 nM", "1 \u00b5M", "0,5 mM"],
        ["45 min", "2 h", "1 day", "3 days"],
        ["-80 C", "-20 C", "4 C"],
        ["dose-0.5", "dose-0.75", "dose-10"],
        ["1e-6", "1e-3", ".25", "0.5"],
        ["30 min", "2 hr", "2 weeks", "1 month"],
        ["H2O2 500 uM", "H2O2 1 mM"],
    ):
        assert order_of(names) == names
    names = "T=5", "b", "c"
    options = "--order c --order b --rename T=5=T=6 --rename b=c --rename c=b --reference b"
    assert order_of(names, options) == ["b", "c", "T=6"]
    assert {row["reference"] for row in rows("differences")} == {"c"}
    for options, words in (
        ("--order d", "is not one of"),
        ("--rename b=c", "two conditions"),
        ("--rename b", "OLD=NEW"),
        ("--axis log", "b=0"),
        ("--report d50", "is not one of"),
        ("--within time", "is not one of"),
        ("--factor A --condition (.)", "either"),
        ("--factor A --factor B --factor C", "one or two"),
        ("--exclude s1", "several conditions"),
        ("--exclude s9", "no image or specimen"),
    ):
        assert words in run(f"study shares -o study {options}", 2), options
    assert "lacks a folder" in run("study shares -o study --factor A --factor B", 3)
    order_of(["vehicle", "1 nM", "10 nM", "1 uM"], "--axis log --rename vehicle=0 --factor Dose")
    plot = Path("study/plot.svg").read_text()
    x = {text: float(at) for at, text in re.findall(r'<text x="([\d.]+)"[^>]*>([^<]*)<', plot)}
    assert np.isclose(x["1"] - x["0.01"], 2 * (x["0.01"] - x["0.001"]), 0.01) and "Dose (uM)" in x


def check_ways_to_factors():
    cells = list(itertools.product(("wt", "ko"), ("pre", "post"), range(4)))[:-1]
    write_shares({f"{g}_m{i}_{t}.png": RANDOM.uniform() for g, t, i in cells})
    lines = [f"{g}_m{i}_{t}.png,{g},{t},m{i}\n" for g, t, i in cells]
    Path("design.csv").write_text("image,Genotype,Time,mouse\n" + "".join(lines))
    genotype, time, common = ("'Genotype=^(..)'", r"'Time=_(p\w+)'", "shares --within Time")
    made = study(f"{common} --table design.csv --factor Genotype --factor Time")
    for options in (
        f"--factor {genotype} --factor {time} --specimen '_(m.)'",
        f"--table design.csv --factor {genotype} --factor Time",
        "--table design.csv --columns condition=Genotype+Time",
    ):
        assert study(f"{common} {options}")["differences"] == made["differences"], options
    assert {row["test"] for row in made["differences"]} == {"welch", "paired", "mixed"}
    assert "specimen m3 (ko/post)" in made["methods"] and "Holm" in made["methods"]
    assert "complete pairs: m3 (ko/post)" in Path("study/report.html").read_text()
    assert len(rows("specimen-values")) == len(rows("image-values")) == 4 * len(cells)
    by_python = libfrag.study(
        "shares", "by-python", table="design.csv", factor=["Genotype", "Time"], within="Time",
        exclude="wt/m0", rename={"wt": "+/+"}, order=["wt", "pre"], report="share:a",
    )  # fmt: skip
    assert [(row["condition"], row["specimens"]) for row in by_python.conditions[:3]] == [
        ("+/+/pre", 3), ("+/+/post", 3), ("ko/pre", 4)
    ]  # fmt: skip
    assert "no image of the specimens m0 (+/+/pre) and m0 (+/+/post)." in by_python.methods
    for cells, options, words in (
        ("ko/pre wt/pre wt/post", "--factor G --factor T --paired", "across both factors"),
        ("ko/pre wt/post", "--factor G --factor T", "nothing is compared"),
        ("ko/pre wt/pre", "--factor G", "count as one condition"),
    ):
        write_shares({f"{one}/m{i}/1.png": 0.1 * i for one in cells.split() for i in range(3)})
        assert words in str(study(f"shares {options}")["warnings"]), options
    cells = "pre/m", "post/m", "late/M"
    write_shares({f"{one}{i}/1.png": RANDOM.uniform() for one in cells for i in range(3)})
    assert "compared without pairs" in str(study("shares --paired")["warnings"])


def pores(chance, edge=64):
    mask, (y, x) = np.zeros((edge, edge), bool), np.mgrid[:16, :16] + 0.5
    for top, left in itertools.product(range(0, edge, 16), repeat=2):
        if RANDOM.random() < chance:
            centre, radius = RANDOM.uniform(7, 9, 2), RANDOM.uniform(3.5, 5)
            mask[top : top + 16, left : left + 16] = np.hypot(y - centre[0], x - centre[1]) < radius
    return mask


def save(path, mask, size=(0.5, 0.5), ground=170, noise=6, tags=None):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    pixels = np.uint8(np.clip(RANDOM.normal(ground - 110.0 * mask, noise), 0, 255))
    info = TiffImagePlugin.ImageFileDirectory_v2()
    usual = {270: "ImageJ=1\nunit=um\n", 296: 1, 282: 1 / size[0], 283: 1 / size[1]}
    for tag, value in (tags or usual).items():
        info[tag] = value
    Image.fromarray(pixels).save(path, tiffinfo=info)


def train():
    Path("labelled/masks").mkdir(parents=True)
    for i in range(6):
        mask = pores(0.55, 128)
        save(f"labelled/images/{i}.tif", mask)
        Image.fromarray(np.uint8(mask)).save(f"labelled/masks/{i}.png")
    run("auto labelled -o model --values matrix=0,pore=1 --from-scratch --frozen --threads 1")


def measure(folder, options=""):
    return json.loads(run(f"predict model {folder} --result of-{folder} --json {options}"))


def verdicts(made):
    return {one["measure"]: one["verdict"] for one in made["measures"] if one["class"] == "pore"}


def check_true_effects():
    for i in range(3):
        for name, chance in ("dense", 0), ("porous", 1):
            save(f"effect/{name}/{name}{i}/1.tif", pores(chance, 128))
            save(f"changed/{name}-pale{i}.tif", pores(chance, 128), ground=200)
            save(f"changed/{name}-noisy{i}.tif", pores(chance, 128), noise=14)
        lines = np.arange(128) % 16 == 0
        save(f"changed/scratched{i}.tif", pores(0.55, 128) | lines | lines[:, None])
    assert min(one["unfamiliar"] for one in measure("changed")["images"]) > 1
    assert max(one["unfamiliar"] for one in measure("effect")["images"]) <= 1
    made = study("of-effect")
    assert [verdicts(made)[one] for one in ("share", "number", "d50")] == ["good"] * 2 + [
        "doubtful"
    ]
    assert "3 of 6 specimens had no D10, D50" in made[
        "methods"
    ] and "missing_specimens" in kinds_in(made)
    assert [row["count_pore"] for row in rows("specimens")] == ["0"] * 3 + ["64"] * 3
    share = float(rows("specimens")[-1]["share_pore"])
    assert made["count"]["next"] <= made["count"]["needed"] < 2 * 9604 * share * (1 - share)


def check_paper():
    made = study("of-effect --report share:pore --report d50:pore --show-images")
    plots = {"plot.svg", "plot-share.svg", "plot-d50.svg"}
    assert {one for one in made["files"] if one.endswith(".svg")} == plots
    assert {file.name for file in Path("study").glob("*.svg")} == plots
    plot = Path("study/plot.svg").read_text()
    assert all(f">{text}<" in plot for text in ("A", "B", "Condition", "Diameter D50 (\u00b5m)"))
    assert plot.count("<circle") == 2 * (6 + 3) and "matrix" not in plot
    for words in ("were masks", "mean absolute error", "D50 is the median", "Welch's t-test"):
        assert words in made["methods"], words
    assert not re.search("for matrix|D10|chord|aspect|Holm", made["methods"]), made["methods"]
    width, height = Image.open("study/figure.png").size
    assert 0.5 < height / width < 1.3 and ".tif" not in Path("study/captions.txt").read_text()
    methods = study("of-effect --report intercept:matrix")["methods"]
    assert "not a grain size" in methods and not re.search("[Rr]egions|rea fraction", methods)


def check_weights():
    y, x = np.mgrid[:64, :64]
    for i in range(3):
        save(f"organoids/{i}/1.tif", np.hypot(x - 32, y - 32) < 20 + i)
    measure("organoids")
    assert "heavy_weights" in kinds_in(study("of-organoids"))
    assert "heavy_weights" not in kinds_in(study("of-organoids --report share"))
    made = study("of-organoids --unweighted")
    assert "heavy_weights" not in kinds_in(made) and "Miles" not in made["methods"]
    for row in rows("specimens"):
        assert np.isclose(float(row["number_per_mm2_pore"]) * 0.032**2, int(row["count_pore"]))


def check_scales():
    for i in range(3):
        for field in range(5):
            save(f"mixed/{i}/{field}.tif", pores(0.55))
        save(f"mixed/{i}/overview.tif", pores(0.55, 256).reshape(64, 4, 64, 4).mean((1, 3)), (2, 2))
    measure("mixed")
    made = study("of-mixed")
    assert "overviews" in kinds_in(made) and verdicts(made)["share"] == "good"
    excluded = study("of-mixed " + " ".join(f"--exclude {i}/overview.tif" for i in range(3)))
    assert made["conditions"] == excluded["conditions"] and made["conditions"][0]["left_out"] == 3
    for i in range(3):
        save(f"mixed/{i}/overview.tif", pores(0.55, 128).reshape(64, 2, 64, 2).mean((1, 3)), (1, 1))
    measure("mixed")
    made = study("of-mixed")
    assert "mixed_magnifications" in kinds_in(made) and "0.500 to 1.00 \u00b5m" in made["methods"]
    assert "good" not in verdicts(made).values()
    ome = '<OME><Image><Pixels PhysicalSizeX="0.5" PhysicalSizeY="1" SizeX="64" SizeY="64" '
    ome += 'SizeC="1" SizeZ="1" SizeT="1" DimensionOrder="XYCZT" Type="uint8"/></Image></OME>'
    fei = "[Scan]\r\nPixelWidth=5e-7\r\nPixelHeight=1e-6\r\n"
    for i, tags in enumerate((None, {270: ome}, {34682: fei}, {296: 3, 282: 2e4, 283: 1e4})):
        save(f"oblong{i}/1/1.tif", pores(0.55), (0.5, 1), tags=tags)
        said = measure(f"oblong{i}", "--default-pixel-size 0.5")
        assert "oblong_pixels" in kinds_in(said) and "no_pixel_size" not in kinds_in(said), tags
        assert set(verdicts(study(f"of-oblong{i}"))) == {"share"}
    measure("oblong0", "--pixel-size 0.5")
    assert verdicts(study("of-oblong0"))["d50"] == "doubtful"
    cut = "cut", "oblong0", "oblong.frag", "--tile", 32, "--split", "train", "--json"
    assert "not square" in program("frag", *cut)
    save("zeiss/1/1.tif", pores(0.55), tags={34118: "Image Pixel Size = 500 nm\r\n"})
    measure("zeiss")
    assert any("data bar" in one for one in study("of-zeiss")["notes"])


def check_test_of_one_class():
    Path("empty/masks").mkdir(parents=True)
    save("empty/images/0.tif", pores(0))
    Image.fromarray(np.zeros((64, 64), "u1")).save("empty/masks/0.png")
    said = run("eval model empty")
    assert "untested" in said and "chance" not in said and "100.0 %" in said, said


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--designs", type=int, default=12)
    designs = parser.parse_args().designs
    os.environ["FRAG_TRAINER_PATH"] = f"{BIN}/fragtrain"
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        error = max(check_design(number) for number in range(designs))
        print(f"intervals and p-values of {designs} designs differ by at most {error:.1e}")
        assert error < 1e-6
        check_orders()
        check_ways_to_factors()
        train()
        check_true_effects()
        check_paper()
        check_weights()
        check_scales()
        check_test_of_one_class()


if __name__ == "__main__":
    main()
