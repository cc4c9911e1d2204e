# SPDX-License-Identifier: Apache-2.0
"""The pip worker computes only what it knows, within its limits, and reads damaged input safely."""

import pip_workers  # noqa: F401, I001

import contextlib
import copy
import hashlib
import io
import json
import os
import random
import resource
import tempfile
import time
import zlib
from pathlib import Path
from unittest import mock

import numpy as np
import psutil
import torch
from fragworker import bits, devices, public_tensors, rehearsal
from fragworker.batches import Batch, read_batch
from fragworker.errors import BadInputError, GoneError, RefusedError, UnavailableError
from fragworker.features import compute_features
from fragworker.network import Network
from fragworker.operators import OPERATORS
from fragworker.task import Task
from fragworker.training import Rounder
from fragworker.transfers import Transfers
from fragworker.versions import Versions
from fragworker.weights import Weights, write_result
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
    planes = [zlib.compress(bytes([byte] * 18)) for byte in (255, 0)]
    packing = {"levels": {"differences": [1, 2], "planes": list(map(len, planes))}}
    packed = json.dumps({"rows": 2, "edge": 3, "packed": packing}).encode()
    packed += b"\n" + b"".join(planes)

    def levels_of(content):
        return read_batch(io.BytesIO(content), shape, lambda _: None).levels

    assert levels_of(frame)[0, 0, 1, 0] == 0x0302 and levels_of(packed)[1, 2, 1, 0] == 6 * 255

    def damaged(whole):
        place, digits = draw.randrange(len(whole)), draw.choice([b"", b"-", b"9" * 12, b'"', b"0"])
        return bytearray(whole[:place] + digits + whole[place + draw.randrange(3) :])

    for _ in range(3000):
        with contextlib.suppress(BadInputError):
            weights = Weights(damaged(file))
            assert sum(weights.tensor(name).numel() for name in weights.kinds) == 7
        for whole in frame, packed:
            with contextlib.suppress(ValueError, LookupError, ConnectionError, zlib.error):
                assert levels_of(damaged(whole)).nbytes == 36


def fetched(versions, wanted, steps=None, **keys):
    """The bytes that it takes. Without `steps`, the aggregator no longer keeps them."""
    sizes = []

    def read_weights(into, spans, since=None):
        if since is not None and not steps:
            raise GoneError("planted")
        for first, end in spans:
            into[first:end] = (wanted.file if since is None else steps)[first:end]
            sizes.append(end - first)

    source = mock.Mock(read_weights=read_weights, size_of_weights=lambda: len(wanted.file))
    lease = {"job": 1, "round": 1, "weights": 0, "weights_digest": wanted.digest} | keys
    assert versions.fetch(lease, source).file == wanted.file
    return sum(sizes)


def check_fetching():
    first, second, other = (
        weights_of({"a": torch.full([20_000], a), "b": torch.full([20_000], b)}, b="fixed")
        for a, b in [(1.0, 1.0), (2.0, 1.0), (2.0, 2.0)]
    )
    held, size = Versions(MEMORY), len(first.file)
    assert [fetched(held, one) for one in (first, first, second)] == [size, 0, size - 80_000]
    assert [fetched(held, first, job=2), fetched(held, other)] == [size - 80_000, size]
    with contextlib.suppress(BadInputError):
        raise AssertionError(fetched(held, first, weights_digest=second.digest))
    assert "--memory" in refusal(fetched, Versions(1000), first)


def check_bits():
    """One block by hand, in the order of docs/reference/rounds.md."""
    x = np.array([-3, -1, 0, 3, 1], np.float32)
    for width, start, values in [
        (1, b"\x4d\x40\x1c", 3.203125 * np.array([-0.5, -0.5, 0.5, 0.5, 0.5])),
        (2, b"\x00\x40\xe4\x02", [-3, -1, 1, 3, 1]),
    ]:
        blocks = bits.encode(x, width)
        assert blocks.tobytes() == start.ljust(2 + 8 * width, b"\0"), blocks
        assert np.array_equal(bits.decode(blocks, 5, width), values)
        assert not bits.decode(bits.encode(x * 1e-35, width), 5, width).any()
        for odd in np.array([0x7F800000, 0x7FFFFFFF, 0xFFFFFFFF], np.uint32).view(np.float32):
            assert not np.isfinite(bits.decode(bits.encode(x + odd, width), 5, width)).any()


def check_rest():
    """What one bit leaves out is sent later, unless its result did not count."""
    change = torch.randn(1030, generator=torch.Generator().manual_seed(1))
    start, rounder = weights_of({"a": change}, a="parameter"), Rounder()

    def sent(task, accepted):
        lease = {"task": task, "accepted": accepted, "compression": {"wire": "bits", "bits": 1}}
        return rounder.rounded(lease, start, {"a": change.clone()})["sparse.bits"].numpy()

    rest = change.numpy() - bits.decode(sent("first", ""), 1030, 1)
    for task in "late", "second":
        assert np.array_equal(sent(task, "first"), bits.encode(change.numpy() + rest, 1))


def check_steps():
    def version(level):
        tensors = {"a": torch.full([1024], level), "b": torch.full([1], level)}
        return weights_of(tensors, a="parameter", b="parameter")

    def step(level):
        """It subtracts 1."""
        return 16 * (b"\x00\x40" + 8 * b"\xff") + np.float32(level).tobytes()

    def fetched_after(count, steps, job=1):
        fetched(held := Versions(MEMORY), version(100.0))
        keys = {"step_bytes": 164, "compression": {"wire": "bits", "bits": 1}}
        return fetched(held, version(100.0 - count), steps, weights=count, job=job, **keys)

    size, right = len(version(0.0).file), step(99) + step(98)
    assert fetched_after(2, right) == 328
    assert fetched_after(2, step(99) + step(7)) == 328 + size
    assert fetched_after(2, None) == fetched_after(2, right, 2) == fetched_after(50, right) == size


def check_public_tensors():
    """The owner also lists a tensor under a wrong digest, and one under a path."""
    tensors = {name: torch.full([30_000], float(at)) for at, name in enumerate("abcde")}
    digests = {name: hashlib.sha256(one.numpy()).hexdigest() for name, one in tensors.items()}
    listed = {"b": digests["b"], "c": digests["c"], "d": 64 * "0", "e": "../other"}
    file = weights_of(tensors, c="fixed").file
    end = 8 + int.from_bytes(file[:8], "little")
    header = json.loads(file[8:end])
    header["__metadata__"]["frag.public"] = json.dumps(listed)
    text = json.dumps(header).encode().ljust(1 << 17)
    weights = Weights(bytearray(len(text).to_bytes(8, "little") + text + file[end:]))

    def saved(**keys):
        return (len(weights.file) - fetched(Versions(MEMORY), weights, **keys)) / 120_000

    with tempfile.TemporaryDirectory() as home, mock.patch.dict(os.environ, XDG_CACHE_HOME=home):
        folder = Path(home, "libfrag/public-tensors")
        assert [saved(round=2), saved(), saved(), saved(round=2)] == [0, 1, 2, 1]
        assert {one.name for one in folder.iterdir()} == {digests["b"], digests["c"]}
        (folder / digests["b"]).write_bytes(bytes(120_000))
        assert [saved(), saved()] == [1, 2]
        os.utime(folder / digests["c"], (0, 0))
        with mock.patch.object(public_tensors, "MOST_BYTES", 250_000):
            public_tensors.keep({digests["a"]: memoryview(bytes(120_000))})
        assert {one.name for one in folder.iterdir()} == {digests["a"], digests["b"]}
        os.environ["XDG_CACHE_HOME"] = str(folder / digests["a"])  # no folder
        assert [saved(), saved()] == [0, 0]


def check_slow_download():
    """Its trouble ends when bytes flow again, and it goes on after its round has closed."""
    task, troubles = Task({"task": "1", "weights": 0, "calls": {}}), []

    def one_byte(_):
        troubles.append(task.heartbeat()["trouble"])
        task.why_over = "round 1 has ended"
        return b"x"

    answer = mock.Mock(status=206, headers={"Content-Range": "bytes 0-2/3"}, read1=one_byte)
    answers = [UnavailableError("planted"), contextlib.nullcontext(answer)]
    session, file = mock.Mock(open=mock.Mock(side_effect=answers)), bytearray(3)
    Transfers(session, task).read_weights(file, [(0, 3)])
    assert file == b"xxx" and troubles == ["planted", "planted", ""], troubles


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
    check_bits()
    check_rest()
    check_steps()
    check_public_tensors()
    check_slow_download()
    check_order_of_features()
