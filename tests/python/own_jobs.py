# SPDX-License-Identifier: Apache-2.0
"""A mirror and an aggregator for the tests of libfrag.Worker, and a training loop."""

import contextlib
import tempfile
import unittest
from pathlib import Path

import torch
from small_dataset import cut_small

import libfrag
from programs import fragd, server

torch.set_num_threads(1)


def aggregator_in(state):
    command = ("fragagg", "--state", str(state), "--port", "0")
    return server(*command, said=r"listening on (\S+)", stream="stdout")


def step(model, optimizer, images, labels):
    loss = torch.nn.functional.cross_entropy(model(images), labels)
    optimizer.zero_grad()
    loss.backward()
    optimizer.step()
    return loss


def training_of(model, rate=0.01):
    optimizer = torch.optim.SGD(model.parameters(), lr=rate, momentum=0.9)

    def train(weights, loader):
        model.load_state_dict(weights)
        losses = [step(model, optimizer, *batch).item() for batch in loader]
        return model.state_dict(), {"loss": sum(losses) / len(losses), "accuracy": 0.5}

    return train


def largest_difference(one, other):
    assert set(one) == set(other)
    return max((one[name].double() - other[name].double()).abs().max().item() for name in one)


class JobTest(unittest.TestCase):
    """Each test has a new aggregator."""

    @classmethod
    def setUpClass(cls):
        stack = contextlib.ExitStack()
        cls.addClassCleanup(stack.close)
        cls.folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        cls.dataset = cut_small(cls.folder)
        cls.mirror = stack.enter_context(fragd(str(cls.dataset)))[1]

    def setUp(self):
        self.servers = contextlib.ExitStack()
        self.addCleanup(self.servers.close)
        self.state = self.folder / self.id()
        self.url = self.servers.enter_context(aggregator_in(self.state))[1]

    def submit(self, model, **keys):
        keys = {"mirrors": self.mirror, "sample": {"count": 24}, "local": {"batch": 8}, **keys}
        return libfrag.submit(self.url, model, **keys)

    def worker(self, model, **options):
        return libfrag.Worker(self.url, model, quiet=True, **options)

    def plain_loop(self, job, model, rounds, count, batch, as_changes=False):
        """The training of one worker without augmentation, from the dataset's folder.

        as_changes: after each round, round the parameters as a job does, which sends start - end.
        """
        size, channels = job.card["input"], job.card["channels"]
        data = libfrag.Dataset(self.dataset, "train", count=count, size=size, channels=channels)
        optimizer = torch.optim.SGD(model.parameters(), lr=0.01, momentum=0.9)
        for _ in range(rounds):
            starts = [one.detach().clone() for one in model.parameters()]
            for images, labels in libfrag.Loader(data, batch):
                step(model, optimizer, job.normalize(images), torch.from_numpy(labels))
            if as_changes:
                for start, end in zip(starts, model.parameters(), strict=True):
                    end.data.copy_(start - (start - end.data))
        return model.state_dict()
