# SPDX-License-Identifier: Apache-2.0
"""Vision transformers compute what timm's do, under the names of each library, and learn.

Needs the folder $FRAG_OTHERS that tests/install-others makes.
"""

import csv
import json
import os
import re
import sys
import tempfile
from pathlib import Path

OTHERS = Path(os.environ.get("FRAG_OTHERS", "/nowhere")) / "python"
if not OTHERS.exists():
    print("SKIPPED: FRAG_OTHERS names no folder with timm", file=sys.stderr)
    sys.exit(77)
sys.path.append(str(OTHERS))

import numpy as np  # noqa: E402
import torch  # noqa: E402
from checked_onnx import session_of  # noqa: E402
from PIL import Image  # noqa: E402
from ports import free_port  # noqa: E402
from safetensors_file import read_safetensors  # noqa: E402
from services import Service  # noqa: E402
from timm.layers import SwiGLUPacked, resample_abs_pos_embed  # noqa: E402
from timm.models.vision_transformer import VisionTransformer  # noqa: E402

from programs import fragd, program  # noqa: E402

EDGE, PATCH, WIDTH, HEADS = 32, 8, 48, 4
MEAN, DEVIATION = [0.7, 0.5, 0.6], [0.2, 0.3, 0.25]
SWIGLU = {"mlp_layer": SwiGLUPacked, "act_layer": torch.nn.SiLU, "mlp_ratio": 5}
METAS = (("reg_token", "register_tokens"), ("fc1", "w12"), ("fc2", "w3"), (r"^blocks", "blocks.0"))
TRANSFORMERS = (
    (r"^patch_embed\.proj", "embeddings.patch_embeddings.projection"),
    ("^pos_embed", "embeddings.position_embeddings"),
    ("^cls_token", "embeddings.cls_token"),
    ("^blocks", "encoder.layer"),
    (r"attn\.proj", "attention.output.dense"),
    (r"attn\.", "attention.attention."),
    (r"mlp\.fc1", "intermediate.dense"),
    (r"mlp\.fc2", "output.dense"),
    ("norm1", "layernorm_before"),
    ("norm2", "layernorm_after"),
    (r"^norm\.", "layernorm."),
)


def random_model(edge=EDGE, heads=HEADS, **options):
    """Every tensor has an effect on the features."""
    model = VisionTransformer(
        edge, PATCH, num_classes=0, embed_dim=WIDTH, depth=2, num_heads=heads, **options
    )
    for parameter in model.parameters():
        parameter.add_(0.2 * torch.randn_like(parameter))
    return model.eval()


def renamed(tensors, changes):
    for ours, theirs in changes:
        tensors = {re.sub(ours, theirs, name): tensor for name, tensor in tensors.items()}
    return tensors


def timm_config(edge=EDGE, **arguments):
    return {
        "architecture": "vit_base_patch16_224",
        "model_args": {"num_heads": HEADS, **arguments},
        "pretrained_cfg": {"input_size": [3, edge, edge], "mean": MEAN, "std": DEVIATION},
    }


def features_of_depths(model, x, depths):
    blocks, parts = [depth - 1 for depth in depths], []
    for patches, leading in model.get_intermediate_layers(
        x, blocks, return_prefix_tokens=True, norm=True
    ):
        parts += [leading[:, 0], patches.mean(1), patches.std(1, unbiased=False)]
    return torch.cat(parts, 1)


class Lab:
    def __init__(self, folder):
        self.folder, self.count = folder, 0
        self.run("frag", "synth", "images", "--size", "128x128", "--per-class", 4, "--classes", 2)
        recipe = ["--tile", EDGE, "--angles", 0, "--channels", "rgb", "--split", "train"]
        self.run("frag", "cut", "images", "gels.frag", *recipe)
        self.weights = folder / "probed.safetensors"

    def run(self, *words, status=0):
        return program(*words, status=status, cwd=self.folder)

    def publish(self, tensors, **files):
        self.count += 1
        hub = self.folder / f"hub{self.count}"
        hub.mkdir()
        torch.save(tensors, hub / "pytorch_model.bin")
        for name, content in files.items():
            (hub / f"{name}.json").write_text(json.dumps(content))
        return hub

    def probe(self, hub, *words, status=0):
        words = ["--from", hub, "--count", 40, "--threads", 1, *words, "-o", self.weights]
        return self.run("fragtrain", "probe", "gels.frag", *words, status=status)

    def expect(self, model, hub, *words, scaling=(MEAN, DEVIATION)):
        """Compares the exports and predict with `model` and our last layer."""
        self.probe(hub, *words)
        ours, card = read_safetensors(self.weights)
        edge = model.patch_embed.img_size[0]
        assert card["input"] == edge, card
        pixels = torch.randint(0, 256, (2, 3, edge, edge), dtype=torch.uint8)
        mean, deviation = (torch.tensor(numbers).view(3, 1, 1) for numbers in scaling)
        tokens = model.forward_features((pixels / 255 - mean) / deviation)
        features = tokens[:, 0]
        if ours["head.weight"].shape[1] == 2 * WIDTH:
            features = torch.cat([features, tokens[:, model.num_prefix_tokens :].mean(1)], 1)
        if "depths" in card:
            features = features_of_depths(model, (pixels / 255 - mean) / deviation, card["depths"])
        expected = features @ ours["head.weight"].T + ours["head.bias"]
        for form in ("torchscript", "onnx"):
            self.run("fragtrain", "export", self.weights, "--to", form, "-o", form)
        session = session_of(self.folder / "onnx")
        by_onnx = torch.tensor(session.run(None, {"pixels": pixels.float().numpy()})[0])
        by_script = torch.jit.load(str(self.folder / "torchscript"))(pixels)
        distance = max((found - expected).abs().max() for found in (by_onnx, by_script))
        print(f"{hub.name}: logits differ by {distance:.1e}")
        assert distance < 1e-4, hub
        if edge == EDGE:
            Image.fromarray(pixels[0].permute(1, 2, 0).numpy()).save(self.folder / "one.png")
            answer = self.run("fragtrain", "predict", self.weights, "one.png", "--json")
            found = list(json.loads(answer)["images"][0]["probabilities"].values())
            assert np.allclose(found, expected[0].softmax(0), atol=1e-4), (found, expected)
        return card["transformer"]


def check_options_of_timm(lab):
    for options in (
        {"qkv_bias": False},
        {"init_values": 0.5, "reg_tokens": 4, **SWIGLU},
        {"reg_tokens": 8},  # 25 positions are also those of 5 x 5 patches
        {"reg_tokens": 8, "no_embed_class": True},
    ):
        model = random_model(**options)
        config = timm_config(global_pool="" if "init_values" in options else "token")
        shape = lab.expect(model, lab.publish(model.state_dict(), config=config))
        assert shape["pooling"] == ("class-mean" if "init_values" in options else "class")


def check_depths(lab):
    model = random_model(reg_tokens=4)
    hub = lab.publish(model.state_dict(), config=timm_config())
    lab.expect(model, hub, "--depths", 1)
    exported = torch.jit.load(str(lab.folder / "torchscript")).network.state_dict()
    assert "blocks.0.norm1.weight" in exported and "blocks.1.norm1.weight" not in exported
    shallow = lab.weights.rename(lab.folder / "shallow.safetensors")
    lab.expect(model, shallow, "--depths", "usual")
    assert read_safetensors(lab.weights)[1]["depths"] == [1, 2]
    assert "blocks 1 to 2" in lab.probe(hub, "--depths", "1,3", status=2)
    assert "names no depths" in lab.probe(hub, "--depths", "deep", status=2)
    assert "one of the two" in lab.probe(hub, "--depths", 1, "--pooling", "class", status=2)


def check_resized_positions(lab):
    model = random_model(reg_tokens=4)
    tensors = model.state_dict()
    tensors["pos_embed"] = torch.randn(1, 5 + 7 * 7, WIDTH)
    model.pos_embed.copy_(resample_abs_pos_embed(tensors["pos_embed"], [4, 4], num_prefix_tokens=5))
    hub = lab.publish(tensors, config=timm_config(7 * PATCH))
    lab.expect(model, hub, "--input", EDGE, "--pooling", "class-mean")
    assert "use 32 or 40" in lab.probe(hub, "--input", 36, status=2)


def with_larger_positions(model, **how):
    """The tensors with positions for 7 x 7 patches, from which `model` gets its own."""
    tensors = model.state_dict()
    grid = torch.randn(1, WIDTH, 7, 7)
    tensors["pos_embed"] = torch.cat([model.pos_embed[:, :1], grid.flatten(2).mT], 1)
    grid = torch.nn.functional.interpolate(grid, mode="bicubic", **how)
    model.pos_embed[:, 1:] = grid.flatten(2).mT
    return tensors


def check_names_of_meta(lab):
    imagenet = [0.485, 0.456, 0.406], [0.229, 0.224, 0.225]
    model = random_model(heads=1, init_values=0.5, **SWIGLU)
    tensors = renamed(with_larger_positions(model, scale_factor=4.1 / 7), METAS)
    tensors["mask_token"] = torch.zeros(1, WIDTH)
    hub = lab.publish({"teacher": {f"backbone.{name}": t for name, t in tensors.items()}})
    lab.expect(model, hub, "--input", EDGE, scaling=imagenet)
    # Meta's class token has a position, and its registers have none.
    model = random_model(heads=1, reg_tokens=4, **SWIGLU)
    model.pos_embed[:, 1:5] = 0
    tensors = renamed(model.state_dict(), METAS)
    tensors["pos_embed"] = torch.cat([model.pos_embed[:, :1], model.pos_embed[:, 5:]], 1)
    lab.expect(model, lab.publish(tensors), scaling=imagenet)


def check_names_of_transformers(lab):
    model = random_model(norm_layer=lambda width, **_: torch.nn.LayerNorm(width, eps=0.01))
    tensors = {}
    for name, tensor in renamed(with_larger_positions(model, size=4), TRANSFORMERS).items():
        parts = ("query", "key", "value") if "qkv" in name else ("",)
        for part, numbers in zip(parts, tensor.chunk(len(parts)), strict=True):
            tensors["vit." + name.replace("qkv", part)] = numbers.clone()
    config = {"model_type": "vit", "num_attention_heads": HEADS, "layer_norm_eps": 0.01}
    pixels = {"size": {"height": EDGE, "width": EDGE}, "image_mean": MEAN, "image_std": DEVIATION}
    lab.expect(model, lab.publish(tensors, config=config, preprocessor_config=pixels))
    quick = lab.publish(tensors, config=config | {"hidden_act": "quick_gelu"})
    assert "activation quick_gelu" in lab.probe(quick, status=3)


def check_grey(lab):
    """Grey images give the last layer of three equal colours, which have different means."""
    hub = lab.publish(random_model().state_dict(), config=timm_config())
    lab.run("frag", "cut", "images", "grey.frag", "--tile", EDGE, "--angles", 0, "--split", "train")
    answers = []
    for dataset in ("gels.frag", "grey.frag"):
        lab.run("fragtrain", "probe", dataset, "--from", hub, "--count", 40, "-o", lab.weights)
        answers.append(read_safetensors(lab.weights)[0]["head.weight"])
    assert torch.allclose(*answers, rtol=0.01, atol=1e-3)


def check_other_transformers(lab):
    for options, reason in (
        ({"pre_norm": True}, "layer norm_pre."),
        ({"global_pool": "avg"}, "layer fc_norm."),
        ({"qk_norm": True}, "_norm.bias is unknown"),
    ):
        hub = lab.publish(random_model(**options).state_dict(), config=timm_config())
        assert reason in lab.probe(hub, status=3), options
    ambiguous = lab.publish(random_model(reg_tokens=8).state_dict())
    assert "two input sizes" in lab.probe(ambiguous, status=3)


def check_learning(lab):
    """Alone and in rounds, all stages change but the frozen ones."""
    model = random_model(init_values=0.5)
    hub = lab.publish(model.state_dict(), config=timm_config())
    words = ["--from", hub, "--pooling", "class-mean", "--freeze", 2, "--count", 64]
    words += ["--epochs", 2, "--optimizer", "adamw", "--threads", 1]
    lab.run("fragtrain", "fit", "gels.frag", *words, "-o", "run")
    with fragd(lab.folder / "gels.frag") as (_, mirror):
        job = f'mirrors = ["{mirror}"]\nfrom = "{hub}"\npooling = "class-mean"\nnodes = 2\n'
        job += "rounds = 2\nsample = { count = 32 }\n"
        job += "local = { freeze = 2, adapters = 0, precision = 'auto' }\n"
        (lab.folder / "job.toml").write_text(job)
        lab.run("fragtrain", "up", "job.toml", "-o", "job.safetensors")
    for file in ("run/weights.safetensors", "job.safetensors"):
        tensors = read_safetensors(lab.folder / file)[0]
        assert tensors["head.weight"].shape == (2, 2 * WIDTH)
        for name, tensor in model.state_dict().items():
            learns = name.startswith(("blocks.1.", "norm."))
            if name not in ("cls_token", "pos_embed"):
                assert torch.equal(tensors[name], tensor) != learns, (file, name)
    lab.run("fragtrain", "predict", "run", next(lab.folder.glob("images/*/*")), "--map", "maps")
    assert len(list(lab.folder.glob("maps/*.evidence.png"))) == 1


ADAPTED_JOB = """mirrors = ["{mirror}"]
from = "{hub}"
nodes = 2
rounds = 3
{keys}
sample = {{ count = 16, holdout = 0.25 }}
[local]
batch = 8
optimizer = "adamw"
freeze = 2
adapters = 2
{local}
"""
# Each of these reads or writes a job's tensors in its own way.
WAYS_OF_JOBS = (
    ("", ""),
    ("", "ema = 0.9\nstate = 'mean'"),
    ("compression = { wire = 'fp16' }\nrule = { name = 'median' }", ""),
    ("compression = { wire = 'dgc' }", ""),
    ("rule = { name = 'aeasgd' }", ""),
    ("evaluation = { every = 1 }", ""),
)


def check_adapters(lab):
    """Every job gives an ordinary network, in which only the adapted layers have changed."""
    model = random_model(init_values=0.5)
    hub = lab.publish(model.state_dict(), config=timm_config())
    file = lab.folder / "adapted.safetensors"

    def check_weights():
        tensors = read_safetensors(file)[0]
        assert set(tensors) == {*model.state_dict(), "head.weight", "head.bias"}
        for name, tensor in model.state_dict().items():
            if name in ("cls_token", "pos_embed"):
                continue
            change = tensors[name] - tensor
            adapted = name.startswith("blocks.1.") and tensor.dim() == 2
            assert torch.linalg.matrix_rank(change, atol=1e-6) == 2 if adapted else not change.any()
        file.unlink()

    with fragd(lab.folder / "gels.frag") as (_, mirror):
        for keys, local in reversed(WAYS_OF_JOBS):
            job = ADAPTED_JOB.format(mirror=mirror, hub=hub, keys=keys, local=local)
            (lab.folder / "job.toml").write_text(job)
            lab.run("fragtrain", "simulate", "job.toml", "--weights", file, "--threads", 1)
            check_weights()
        os.chdir(lab.folder)
        port = free_port()
        grid = f"--aggregator http://127.0.0.1:{port}"
        with Service("aggregator", f"fragagg --state adapted --port {port}").says("listening"):
            with Service("worker", f"fragtrain worker {grid} --threads 1").says("waiting"):
                lab.run(*f"fragtrain submit job.toml {grid} --wait -o {file}".split())
    whole = file.stat().st_size
    check_weights()
    rows = list(csv.DictReader(next(lab.folder.glob("adapted/**/rounds.csv")).open()))
    assert max(int(row["received_bytes"]) for row in rows) < whole / 2
    assert sum(int(row["sent_bytes"]) for row in rows) < 2 * whole, "the encoder travels once"


@torch.no_grad()
def main():
    torch.manual_seed(1)
    torch.set_num_threads(1)
    with tempfile.TemporaryDirectory() as name:
        lab = Lab(Path(name))
        check_options_of_timm(lab)
        check_depths(lab)
        check_resized_positions(lab)
        check_names_of_meta(lab)
        check_names_of_transformers(lab)
        check_grey(lab)
        check_other_transformers(lab)
        check_learning(lab)
        check_adapters(lab)


main()
