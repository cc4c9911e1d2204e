# SPDX-License-Identifier: Apache-2.0
"""Draws images of patients, each of whom has a light, a contrast and a grain of their own."""

import json
from pathlib import Path

import cv2
import numpy as np
from layouts import save

CLASSES = "healthy", "diseased"


def texture(seed, grain=2.0, light=128, contrast=30, edge=128):
    field = cv2.GaussianBlur(np.random.default_rng(seed).normal(size=(edge, edge)), (0, 0), grain)
    return np.clip(light + contrast * field / field.std(), 0, 255).astype("u1")


def field_of(patient, number):
    looks = 0.8 + 0.2 * patient, 70 + 10 * (5 * patient % 12), 10 + 2 * (7 * patient % 12)
    return texture([patient, number], *looks)


def patients(pattern, who=range(12), fields=range(4)):
    """The pattern has {c}lass, {p}atient, {f}ield, or {n}, which tells nothing of the patient.

    Returns the patient of each file.
    """
    files = {}
    for p in who:
        for f in fields:
            name = pattern.format(c=CLASSES[p % 2], p=p, f="abcdef"[f], n=(37 * (6 * p + f)) % 101)
            save(name, field_of(p, f))
            files[name] = p
    return files


def strangers(pattern, count=8, seed=0):
    """Images of two classes that have nothing else in common."""
    for k, name in enumerate(CLASSES):
        for i in range(count):
            save(pattern.format(c=name, i=i), texture([seed, 100 + k, i], 1 + 2 * k))


def sources(dataset):
    """The rows of sources.jsonl by their names."""
    rows = map(json.loads, Path(dataset, "sources.jsonl").read_text().splitlines())
    return {row["name"]: row for row in rows}


def parts(dataset, key="group"):
    """The sets of images that share a group, or a split."""
    found = {}
    for name, row in sources(dataset).items():
        found.setdefault(row[key], set()).add(name)
    return {frozenset(names) for names in found.values()}
