#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Images per second of `fragtrain embed`, next to PyTorch, OpenVINO and ONNX Runtime.

    inference_benchmark.py [--precision mixed] [--avx2] [--threads N] [--busy] [MODEL...]

Needs frag and fragtrain in PATH, and a Python with torch 2, transformers, openvino, onnxscript and
onnxruntime. All run on the same cores, in turns. Ours includes decoding, rendering and keeping the
features, less the time of a start without work; the others get a ready tensor, in batches of their
better size. Transformers also run in 8 bits: ours, and ONNX Runtime's dynamic quantisation.
"""

import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
parser.add_argument("models", nargs="*", default=["facebook/dinov2-small", "microsoft/resnet-50"])
parser.add_argument("--precision", choices=["full", "mixed"], default="full")
parser.add_argument("--avx2", action="store_true", help="use nothing newer (not for ONNX Runtime)")
parser.add_argument("--threads", type=int, default=1)
parser.add_argument("--turns", type=int, default=3)
parser.add_argument("--busy", action="store_true", help="count processor time; for one thread")
OPTIONS = parser.parse_args()
IMAGES = 96

# The libraries read these when they are loaded.
os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[: OPTIONS.threads])
if OPTIONS.avx2:
    os.environ.update(
        ONEDNN_MAX_CPU_ISA="AVX2", MKL_ENABLE_INSTRUCTIONS="AVX2", ATEN_CPU_CAPABILITY="avx2"
    )

sys.modules["openvino_telemetry"] = None  # OpenVINO then sends no statistics

import onnxruntime.quantization  # noqa: E402
import openvino  # noqa: E402
import torch  # noqa: E402
import transformers  # noqa: E402


class Pooled(torch.nn.Module):
    def __init__(self, name):
        super().__init__()
        self.model = transformers.AutoModel.from_pretrained(name).eval()

    def forward(self, pixels):
        return self.model(pixel_values=pixels).pooler_output


def clock() -> float:
    return sum(os.times()[:4]) if OPTIONS.busy else time.perf_counter()


def ours(name, dataset, precision):
    def seconds(folder):
        command = ["fragtrain", "embed", dataset, "--from", name, "--features", folder, "--json"]
        command += ["--precision", precision, "--threads", str(OPTIONS.threads)]
        began = clock()
        answer = json.loads(subprocess.run(command, check=True, capture_output=True).stdout)
        assert answer["fragments"] == IMAGES
        return clock() - began if OPTIONS.busy else answer["seconds"]

    def rate():
        with tempfile.TemporaryDirectory() as folder:
            return IMAGES / (seconds(folder) - seconds(folder))

    return rate


def timed(network):
    """The rate with batches of 1 or of 8, whichever is faster."""

    def rate(batch, images):
        pixels = torch.randn(batch, 3, 224, 224).contiguous(memory_format=torch.channels_last)
        network(pixels)
        began = clock()
        for _ in range(images // batch):
            network(pixels)
        return images / (clock() - began)

    best = max((1, 8), key=lambda batch: rate(batch, 16))
    return lambda: rate(best, IMAGES)


def eager(model):
    dtype = torch.bfloat16 if OPTIONS.precision == "mixed" else torch.float32
    model = model.to(dtype, memory_format=torch.channels_last)
    return timed(torch.inference_mode()(lambda pixels: model(pixels.to(dtype))))


def compiled(model):
    settings = {
        "INFERENCE_NUM_THREADS": OPTIONS.threads,
        "INFERENCE_PRECISION_HINT": "bf16" if OPTIONS.precision == "mixed" else "f32",
    }
    networks = {}
    for batch in (1, 8):
        program = torch.export.export(model, (torch.randn(batch, 3, 224, 224),))
        graph = openvino.convert_model(program)
        graph.reshape([batch, 3, 224, 224])
        networks[batch] = openvino.compile_model(graph, "CPU", settings)
    return timed(lambda pixels: networks[len(pixels)](pixels.numpy()))


def quantised(model: Pooled, folder: str) -> Callable[[], float]:
    onnxruntime.disable_telemetry_events()
    settings = onnxruntime.SessionOptions()
    settings.intra_op_num_threads = OPTIONS.threads
    sessions = {}
    for batch in (1, 8):
        full, small = f"{folder}/full.onnx", f"{folder}/int8.onnx"
        example = (torch.randn(batch, 3, 224, 224),)
        torch.onnx.export(model.eval(), example, full, input_names=["pixels"], verbose=False)
        onnxruntime.quantization.quantize_dynamic(full, small, ["MatMul"], per_channel=True)
        sessions[batch] = onnxruntime.InferenceSession(small, settings)
    return timed(lambda pixels: sessions[len(pixels)].run(None, {"pixels": pixels.numpy()}))


def main():
    torch.set_num_threads(OPTIONS.threads)
    print(f"PyTorch {torch.__version__}, OpenVINO {openvino.__version__.split('-')[0]}", flush=True)
    print(f"ONNX Runtime {onnxruntime.__version__}", flush=True)
    subprocess.run(["fragtrain", "doctor"], check=True)
    with tempfile.TemporaryDirectory() as folder:
        images, dataset = f"{folder}/images", f"{folder}/dataset"
        synth = ["--size", "896x896", "--classes", "2", "--per-class", "3"]
        cut = ["--tile", "224", "--overlap", "0", "--angles", "0", "--channels", "rgb"]
        for command in (["synth", images, *synth], ["cut", images, dataset, *cut]):
            subprocess.run(["frag", *command], check=True, capture_output=True)
        for name in OPTIONS.models:
            runners = {
                "libfrag": ours(name, dataset, OPTIONS.precision),
                "PyTorch": eager(Pooled(name)),
                "OpenVINO": compiled(Pooled(name)),
            }
            if hasattr(transformers.AutoConfig.from_pretrained(name), "num_attention_heads"):
                runners["libfrag int8"] = ours(name, dataset, "int8")
                runners["ONNX Runtime int8"] = quantised(Pooled(name), folder)
            turns = [[rate() for rate in runners.values()] for _ in range(OPTIONS.turns)]
            rates = [statistics.median(column) for column in zip(*turns, strict=True)]
            for runner, rate in zip(runners, rates, strict=True):
                print(f"{name}  {runner:18}{rate:7.2f} images/s  libfrag: {rates[0] / rate:.2f} x")


if __name__ == "__main__":
    main()
