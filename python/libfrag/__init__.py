# SPDX-License-Identifier: Apache-2.0
"""Classifiers for micrographs, and datasets of image fragments (tiles, patches) for training.

    import libfrag

    model = libfrag.auto("images", "model").load()
    print(model.verdict, model.predict(array).probabilities)

    libfrag.cut("images", "gels.frag", tile=256, angles="0:345:15")
    train = libfrag.Dataset("gels.frag", "train", count=6000)
    for images, labels in libfrag.Loader(train, batch_size=64):
        ...  # uint8 (64, 256, 256, 1) and int64 (64,)
"""
from . import _native
from .automatic import Auto, Choice, auto
from .dataset import UNLABELLED, Dataset
from .errors import Error
from .events import Event
from .features import Features, embed
from .job import Job, Round, submit
from .loader import Loader
from .measuring import measure
from .model import Model
from .operations import (
    Check, Cut, Leak, Plan, Prediction, Warned, check, cut, plan, predict, split, undo_split,
)
from .results import Result, Results, Score, Verdict
from .studies import Study, study
from .worker import TaskLoader, Worker

__version__: str = _native.version

__all__ = [
    "Auto", "Check", "Choice", "Cut", "Dataset", "Error", "Event", "Features", "Job", "Leak",
    "Loader", "Model", "Plan", "Prediction", "Result", "Results", "Round", "Score", "Study",
    "TaskLoader", "UNLABELLED", "Verdict", "Warned", "Worker", "auto", "check", "cut", "embed",
    "measure", "plan", "predict", "split", "study", "submit", "undo_split",
]
