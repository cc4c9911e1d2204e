# SPDX-License-Identifier: Apache-2.0
"""The history of `fragtrain fit`: history.csv and TensorBoard's events hold the same numbers.

The learning rates follow the schedule.
"""
import contextlib
import csv
import math
import tempfile
import time
from pathlib import Path

import samples
from event_reader import read_events
from programs import program

EPOCHS = 4
RATE = 0.01


def expected_rate(step, steps):
    """Rises from a tenth over the first quarter, then falls like a cosine."""
    done = step / steps
    if done < 0.25:
        return RATE * (0.1 + 0.9 * done / 0.25)
    return RATE * (1 + math.cos(math.pi * (done - 0.25) / 0.75)) / 2


def main():
    started = time.time() - 1
    with tempfile.TemporaryDirectory() as name, contextlib.chdir(name):
        folder = Path(name)
        samples.gels()
        settings = ["--epochs", EPOCHS, "--count", 48, "--batch", 16, "--lr", RATE]
        settings += ["--warmup", "25%", "--input", 16]
        words = ["gels.frag", *settings, "--threads", 1, "-o", "run"]
        program("fragtrain", "fit", *words, cwd=folder)
        version, events = read_events(folder / "run/events.out.tfevents.fragtrain", started)
        with open(folder / "run/history.csv", encoding="utf-8", newline="") as file:
            history = list(csv.DictReader(file))
    assert version == "brain.Event:2", version
    epochs = list(range(1, EPOCHS + 1))
    assert [step for step, _ in events] == epochs
    assert [int(line["epoch"]) for line in history] == epochs
    names = {
        "loss/train": "loss",
        "accuracy/train": "train_accuracy",
        "loss/validation": "val_loss",
        "accuracy/validation": "val_accuracy",
        "learning_rate": "learning_rate",
        "images_per_second": "images_per_second",
    }
    for (_, values), line in zip(events, history):
        assert set(values) == set(names), values
        for event_name, column in names.items():
            # The table has one decimal for speeds, which is coarse on a slow machine.
            rounding = 0.051 if column == "images_per_second" else 1e-6
            pair = values[event_name], float(line[column])
            assert math.isclose(*pair, rel_tol=1e-6, abs_tol=rounding), (event_name, values, line)
    for epoch, line in enumerate(history):
        # An epoch has 48 / 16 = 3 steps; the table has the rate of the last one.
        rate = expected_rate(3 * epoch + 2, 3 * EPOCHS)
        assert math.isclose(float(line["learning_rate"]), rate, rel_tol=1e-6), (epoch, line)


main()
