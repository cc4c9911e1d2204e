# SPDX-License-Identifier: Apache-2.0
"""Compares all measures with numpy, on random predictions.

    measures_test.py PROBE      PROBE is the built program probe

The cases include ties, probabilities of exactly 0 and 1, classes without fragments or predictions,
sources with one fragment or with several classes, and single groups.
"""
import json
import os
import subprocess
import sys

import numpy as np

sys.path.insert(0, os.environ["FRAG_SOURCE_DIR"] + "/tests/trainer/evaluation/metrics")
import measures_reference as reference

CASES = 60


def draw_case(random, number):
    classes = int(random.integers(1, 8))
    count = int(random.integers(1, 120))
    steps = random.choice([1, 4, 10, 1000])  # 1: probabilities are 0 or 1; 4 and 10: many ties
    rows = random.multinomial(steps, random.dirichlet(np.ones(classes)), count) / steps
    if number % 3 == 0 and classes > 1:
        rows[:, -1] = 0  # never predicted
    truth = random.integers(0, max(1, classes - number % 2), count)
    sources = random.integers(0, random.integers(1, 30), count)
    groups = sources // (1000 if number % 5 == 0 else 3)
    return {
        "classes": classes,
        "seed": int(random.integers(0, 1 << 62)),
        "truth": truth.tolist(),
        "sources": sources.tolist(),
        "groups": groups.tolist(),
        "probabilities": np.float32(rows).astype(float).reshape(-1).tolist(),
    }


def main():
    random = np.random.default_rng(20)
    cases = [draw_case(random, number) for number in range(CASES)]
    printed = subprocess.check_output([sys.argv[1], "measures"], input=json.dumps(cases), text=True)
    answers = json.loads(printed)
    without_interval = 0
    for case, answer in zip(cases, answers, strict=True):
        truth, sources, groups = (np.array(case[key]) for key in ("truth", "sources", "groups"))
        rows = np.array(case["probabilities"]).reshape(len(truth), -1)
        labels, seed = (truth, sources, groups), case["seed"]
        reference.check_assessment(answer, *labels, rows, seed)
        predicted = rows.argmax(1)
        reference.check_classes(answer["baseline"], *labels, predicted, case["classes"], seed)
        without_interval += answer["accuracy_interval"] is None
    assert 0 < without_interval < CASES
    print(f"{CASES} cases, {without_interval} of them with a single group")


main()
