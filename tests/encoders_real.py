#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Published encoders give the features of their own libraries.

    encoders_real.py IMAGES [OWNER...]

IMAGES has a subfolder of colour images per class. Needs the hub, frag and fragtrain in PATH, and a
Python with libfrag, torch, and transformers or timm. OWNER limits the models, such as to timm.
"""

import importlib
import sys
import tempfile

import numpy as np
import torch

import libfrag


def by_transformers(name, pixels):
    transformers = importlib.import_module("transformers")
    scaling = transformers.ImageProcessingMixin.get_image_processor_dict(name)[0]
    pixels = normalised(pixels, scaling["image_mean"], scaling["image_std"])
    output = transformers.AutoModel.from_pretrained(name).eval()(pixel_values=pixels)
    if "resnet" in name:
        return output.pooler_output.flatten(1)
    tokens = output.last_hidden_state
    return torch.cat([tokens[:, 0], tokens[:, 1:].mean(1)], 1) if "dino" in name else tokens[:, 0]


def by_timm(name, pixels):
    timm = importlib.import_module("timm")
    model = timm.create_model(f"hf-hub:{name}", pretrained=True, num_classes=0).eval()
    return model(normalised(pixels, model.pretrained_cfg["mean"], model.pretrained_cfg["std"]))


def normalised(pixels, mean, deviation):
    return torch.tensor((pixels / 255 - mean) / deviation).float().permute(0, 3, 1, 2)


@torch.no_grad()
def main():
    for name, edge, reference in (
        ("facebook/dinov2-small", 224, by_transformers),
        ("facebook/dinov2-small", 168, by_transformers),
        ("google/vit-base-patch16-224", 224, by_transformers),
        ("microsoft/resnet-50", 224, by_transformers),
        ("timm/resnet50.a1_in1k", 224, by_timm),
    ):
        if sys.argv[2:] and name.split("/")[0] not in sys.argv[2:]:
            continue
        with tempfile.TemporaryDirectory() as folder:
            dataset = f"{folder}/dataset"
            libfrag.cut(sys.argv[1], dataset, tile=edge, stride=2000, angles="0")
            options = {"input": edge, "precision": "full", "split": "test"}
            features = libfrag.embed(dataset, name, folder=f"{folder}/features", **options)
            ids, fragments = features.ids(), libfrag.Dataset(dataset, "test")
            expected = reference(name, np.stack([fragments.render(one) for one in ids])).numpy()
            distance = np.abs(features[ids] - expected).max()
        print(f"{name} at {edge} px, {len(ids)} fragments: features differ by {distance:.1e}")
        assert distance < 1e-3


if __name__ == "__main__":
    main()
