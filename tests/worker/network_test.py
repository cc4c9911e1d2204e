# SPDX-License-Identifier: Apache-2.0
"""The pip worker computes only what it knows, within its limits, and reads damaged input safely."""

import pip_workers  # noqa: F401, I001

import contextlib
import copy
import io
import json
import random
import resource
import time
from unittest import mock

import numpy as np
import psutil
import torch
from fragworker import devices, rehearsal
from fragworker.batches import Batch, read_batch
from fragworker.errors import BadInputError, RefusedError
from fragworker.features import compute_features
from fragworker.network import Network
from fragworker.operators import OPERATORS
from fragworker.weights import Weights, fetch_weights, write_result
from torch import nn

CPU, MEMORY, MUCH = torch.device("cpu"), 1 << 30, 1 << 20
FLAT = ["flatten.using_ints", "x", 1]
PADDED = ["constant_pad_nd", "x", [0, 2000, 0, 2000], 0]
HOSTILE = [
    ("does not know the operator 'from_file'", [["from_file", "x"]]),
    ("does not know the operator '__class__'", [["__class__"]]),
    ("does not know the operator None", [{"relu": 1}]),
    ("'/etc/passwd', which does not exist", [["relu", "/etc/passwd"]]),
    ("'%0', which does not exist", [["relu", "%0"]]),
    ("beyond its limits", [["mul.Scalar", "x", {"a": 1}]]),
    ("beyond its limits", [["constant_pad_nd", "x", [0, 1 << 40], 0]]),
    ("beyond its limits", [["mul.Scalar", "x", float("nan")]]),
    ("more than 256 arguments", [["cat", ["x"] * 300, 1]]),
    ("1 to 10000 calls", [FLAT] * 10_001),
    ("1 to 10000 calls", []),
    ("exceeds its limit", [["constant_pad_nd", "x", [0, MUCH, 0, MUCH], 0], FLAT]),
    ("exceeds its limit", [["adaptive_avg_pool2d", "x", [MUCH, MUCH]], FLAT]),
    ("exceeds its limit", [["upsample_bicubic2d", "x", [MUCH, MUCH], False], FLAT]),
    ("exceeds its limit", [PADDED, ["reshape", "%0", [1, -1, 3]], ["attention", "%1", 1], FLAT]),
    ("from numbers alone", [["add.Tensor", 1.0, 2.0], ["constant_pad_nd", "%0", [0, MUCH], 1]]),
    ("MiB at once", [PADDED] * 100 + [FLAT]),
    ("do not fit together", [["linear", "x", "x", "x", "x", "x"]]),
    ("a row of numbers", [["relu", "x"]]),
]


def refusal(call, *arguments, kind=RefusedError):
    try:
        call(*arguments)
    except kind as error:
        return str(error)
    raise AssertionError(f"{str(arguments)[:200]} was accepted")


def weights_of(tensors, **kinds):
    return Weights(bytearray(write_result(tensors, dict.fromkeys(tensors, "buffer") | kinds, {})))


def compute(calls):
    network = Network({"format": 1, "lists": {"16": calls}}, CPU, MEMORY)
    statistics = {name: torch.ones(16) for name in ("scale", "mean", "var", "count")}
    network.load(weights_of(devices.test_tensors() | statistics))
    return network(network.tensors["images"])


def check_known_answer():
    given = {name: one.double().requires_grad_() for name, one in devices.test_tensors().items()}
    maps = nn.MaxPool2d(2)(torch.conv2d(given["images"], given["filters"], padding=1))
    tokens = maps.flatten(2).transpose(1, 2)
    variances = 0.1 * tokens.var((0, 1))
    tokens = (tokens - tokens.mean((0, 1))) / (tokens.var((0, 1), unbiased=False) + 1e-5).sqrt()
    tokens = nn.LayerNorm(16, 1e-6, False)(nn.GELU()(tokens + given["shift"]))
    parts = (tokens @ (given["qkv"] + given["up"] @ given["down"]).T).split(8, 2)
    heads = [(parts[h] @ parts[2 + h].mT / 8**0.5).softmax(2) @ parts[4 + h] for h in (0, 1)]
    loss = -(torch.cat(heads, 2).mean(1) @ given["head"].T).log_softmax(1).diagonal().mean()
    loss.backward()
    slopes = [(given[name].grad * given[name].flip(0)).sum() for name in ("filters", "down")]
    answer = [one.item() for one in (loss, variances.sum(), *slopes)]
    assert np.allclose(answer, devices.KNOWN_ANSWER, rtol=1e-6), answer
    assert np.allclose(devices.answer_on(CPU), answer, rtol=devices.TOLERANCE / 10)
    with mock.patch.dict(OPERATORS, gelu=lambda x: nn.GELU()(x).bfloat16().float() + 0.01 * x):
        assert "in a test it computes" in refusal(devices.choose_device, "cpu", 1)


def check_devices():
    assert "cannot compute there" in refusal(devices.choose_device, "cuda:99", 1)
    with mock.patch.object(devices, "gpu_of_torch", lambda: "cuda:99"):
        device, name = devices.choose_device("auto", 1)
        assert device == CPU and name.startswith("cpu, 1 thread, torch") and "GPU fails" in name
    with mock.patch.object(devices, "gpu_of_torch", str), mock.patch("shutil.which", str):
        assert devices.choose_device("auto", 1)[1].endswith("its torch lacks its GPU")


def check_rehearsal():
    assert {call[0] for call in rehearsal.TO_ROWS} == set(OPERATORS)
    used = "torch.from_numpy torch.Tensor.numpy torch.frombuffer torch.optim.AdamW numpy.bincount"
    used += " torch.linalg.multi_dot torch.distributions.Beta xxhash.xxh3_128_hexdigest"
    for name in used.split():
        with mock.patch(name, side_effect=RuntimeError("planted")):
            assert "planted; install the worker" in refusal(devices.choose_device, "cpu", 1), name


def check_hostile_calls():
    assert compute(devices.TEST_CALLS).shape == (4, 4)
    cap = psutil.Process().memory_info().vms + MEMORY // 2
    resource.setrlimit(resource.RLIMIT_AS, (cap, resource.RLIM_INFINITY))
    began = time.process_time()
    for reason, calls in HOSTILE:
        assert reason in (said := refusal(compute, calls)), (reason, said)
    print(f"{len(HOSTILE)} lists were refused in {time.process_time() - began:.2f} s")
    resource.setrlimit(resource.RLIMIT_AS, (resource.RLIM_INFINITY,) * 2)


def check_changed_calls():
    draw, refused = random.Random(1), 0
    odd = [None, True, -1, 3, 0.5, MUCH, [], [3, 3], [[1]], "x", "%0", "share", "@count", {}]
    for _ in range(300):
        calls = copy.deepcopy(devices.TEST_CALLS)
        call = draw.choice(calls)
        place = draw.randrange(len(call))
        call[place] = draw.choice(odd if place else list(OPERATORS))
        try:
            assert len(compute(calls)) == 4
        except (RefusedError, RuntimeError):  # torch checks some arguments only with real numbers
            refused += 1
    assert 200 < refused < 300, refused


def check_damaged_bytes():
    draw = random.Random(2)
    file = weights_of({"a": torch.ones(2, 3), "n": torch.tensor(7)}).file
    frame = json.dumps({"rows": 2, "edge": 3}).encode() + b"\n" + bytes(range(36))
    shape = {"bits": 16, "channels": 1}
    assert read_batch(io.BytesIO(frame), shape).levels[0, 0, 1, 0] == 0x0302

    def damaged(whole):
        place, digits = draw.randrange(len(whole)), draw.choice([b"", b"-", b"9" * 12, b'"', b"0"])
        return bytearray(whole[:place] + digits + whole[place + draw.randrange(3) :])

    for _ in range(3000):
        with contextlib.suppress(BadInputError):
            weights = Weights(damaged(file))
            assert sum(weights.tensor(name).numel() for name in weights.kinds) == 7
        with contextlib.suppress(ValueError, LookupError, ConnectionError):
            assert read_batch(io.BytesIO(damaged(frame)), shape).levels.nbytes == 36


def check_fetching():
    def fetched(wanted, earlier, digest=None, memory=MEMORY):
        sizes = []

        def read(first, into):
            into[:] = wanted.file[first : first + len(into)]
            sizes.append(len(into))
            return len(wanted.file)

        assert fetch_weights(read, digest or wanted.digest, earlier, memory).file == wanted.file
        return sum(sizes)

    first, second, other = (
        weights_of({"a": torch.full([2], a), "b": torch.full([1000], b)}, b="fixed")
        for a, b in [(1.0, 1.0), (2.0, 1.0), (2.0, 2.0)]
    )
    assert fetched(first, first) == 0
    assert fetched(second, first) + 4000 == fetched(other, first) == fetched(first, None)
    assert "digest" in refusal(fetched, first, None, second.digest, kind=BadInputError)
    assert "--memory" in refusal(fetched, first, None, None, 1000)


def check_order_of_features():
    means = [["mean.dim", "x", [2, 3]]]
    calls = {"format": 1, "lists": {"128": means, "256": means}, "input": {"bits": 16}}
    network = Network(calls | {"unit": 257, "mean": [1], "deviation": [2]}, CPU, MEMORY)
    network.load(weights_of({"none": torch.ones(1)}))
    edges = random.Random(3).choices([128, 256], k=50)
    images = [Batch({}, np.full((1, e, e, 1), 257 * i, np.uint16)) for i, e in enumerate(edges)]
    assert np.allclose(compute_features(network, images)[:, 0], (np.arange(50) - 1) / 2)


if __name__ == "__main__":
    check_known_answer()
    check_devices()
    check_rehearsal()
    check_hostile_calls()
    check_changed_calls()
    check_damaged_bytes()
    check_fetching()
    check_order_of_features()
