# SPDX-License-Identifier: Apache-2.0
"""Other published jobs: CIFAR-100, Tiny ImageNet and Kylberg's textures, from random weights."""

from collections.abc import Callable

from bench import Bench
from published import SPLITS, VIEWS, images_of_task, job_file, stem_of

Cut = Callable[[Bench], str]

# The table that manifests/tiny-imagenet.toml describes; the labelled images of val are the test.
TINY_LABELS = r"""cd $FRAG_TEST_DATA/tiny-imagenet-200 && (echo path,class,split
  printf '%s\n' train/*/images/*.JPEG | awk -F/ '{ print $0 "," $2 ",train" }'
  awk -F'\t' '{ print "val/images/" $1 "," $2 ",test" }' val/val_annotations.txt)"""


def cut(images: str, settings: str) -> Cut:
    def dataset(bench: Bench) -> str:
        bench.make(f"{images}.frag", f"frag cut $FRAG_TEST_DATA/{images} {{}} {settings}")
        return f"{images}.frag"

    return dataset


def tiny_imagenet(bench: Bench) -> str:
    labels = bench.make("tiny-imagenet.csv", f"({TINY_LABELS}) > {{}}")
    return cut("tiny-imagenet-200", f"--fit whole --channels rgb --labels {labels}")(bench)


CIFAR = cut("cifar-100-png", f"--fit whole --channels rgb --labels {SPLITS}")
KYLBERG = cut("kylberg-6", "--tile 128 --angles 0:345:15 --split 50/25/25")


def row(job: str, dataset: Cut, published: str, test: str) -> Callable[[Bench], list[str]]:
    def cells(bench: Bench) -> list[str]:
        name, data = stem_of(job), dataset(bench)
        weights = f"{name}.safetensors"
        train = f"fragtrain simulate {job_file(bench, job)} --data {data} --weights {weights}"
        taken = bench.json(name, f"{train} --keep progress --threads 1 --json")[0]["taken"]
        tested = bench.json(f"{name}-test", f"fragtrain eval {weights} {data} {test} --json")
        accuracy = tested["by_source"]["accuracy"]
        trained = taken * images_of_task(bench, job)
        return [published, f"{accuracy:.3f}", f"{trained:,}", f"`{job}.toml`"]

    return cells


WHOLE = f"--count 10000 --views {VIEWS} --threads 1"
TABLES = {
    "published-sets": (
        ["job", "published", "ours", "fragments trained", "file"],
        {
            "Tiny ImageNet, 10 nodes": row("tiny-imagenet/ten-even", tiny_imagenet, "0.501", WHOLE),
            "Tiny ImageNet, 5 nodes, uneven": row(
                "tiny-imagenet/five-uneven", tiny_imagenet, "0.403", WHOLE
            ),
            "CIFAR-100, 50 nodes": row("cifar-100/fifty-nodes", CIFAR, "-", WHOLE),
            "T-CNN-2, six textures": row(
                "kylberg/t-cnn-2", KYLBERG, "1.000", "--count 3000 --threads 1"
            ),
        },
    )
}
