# SPDX-License-Identifier: Apache-2.0
"""libfrag.submit() and libfrag.Worker with a small model, a real mirror and a real aggregator."""

import contextlib
import io
import json
import os
import signal
import subprocess
import sys
import threading
import time
import unittest
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import torch
from own_jobs import JobTest, largest_difference, training_of
from safetensors_file import read_safetensors
from services import until
from torch import nn

import libfrag
from programs import program


def small(classes=3, channels=1):
    torch.manual_seed(1)
    convolution = nn.Conv2d(channels, 4, 3, stride=2)
    layers = (convolution, nn.BatchNorm2d(4), nn.ReLU(), nn.AdaptiveAvgPool2d(4), nn.Flatten())
    return nn.Sequential(*layers, nn.Linear(64, classes))


def unchanged(weights, loader):
    list(loader)
    return weights


class Training(JobTest):
    def work(self, **options):
        model = small()
        self.worker(model, **options).run(training_of(model))

    def test_one_worker_equals_a_plain_loop(self):
        job = self.submit(small(), rounds=3, local={"batch": 10, "augment": "none"})
        self.work()
        plain = self.plain_loop(job, small(), rounds=3, count=24, batch=10, as_changes=True)
        with contextlib.redirect_stdout(io.StringIO()) as said:
            self.assertEqual(largest_difference(job.result(), plain), 0)
        self.assertIn("round 3: 1 node, 1 taken", said.getvalue())
        rounds = list(libfrag.Job(self.url).rounds())
        self.assertEqual(
            [(one.number, one.accuracy) for one in rounds], [(n, 0.5) for n in (1, 2, 3)]
        )
        self.assertTrue(all(0.1 < one.loss < 5 for one in rounds))
        job.save(self.folder / "final.safetensors")
        saved = read_safetensors(self.folder / "final.safetensors")[0]
        self.assertEqual(saved["5.bias"].tolist(), job.weights()["5.bias"].tolist())
        said = program(
            "fragtrain", "eval", self.folder / "final.safetensors", self.dataset, status=3
        )
        self.assertIn("submitted from Python", said)

    def test_each_kind_of_tensor_is_combined_in_its_way(self):
        model = nn.Linear(2, 3, bias=False).to(torch.bfloat16)
        nn.init.zeros_(model.weight)
        model.register_buffer("level", torch.zeros((), dtype=torch.float64))
        model.register_buffer("count", torch.zeros(2, dtype=torch.int32))
        model.register_buffer("mask", torch.tensor([True, False]))
        model.register_buffer("nothing", torch.zeros(0))
        rule = {"name": "fedavgm", "rate": 2, "momentum": 0}
        job = self.submit(model, nodes=2, quorum=1.0, rule=rule)

        def train(weights, loader):
            list(loader)
            rows = torch.arange(6.0).view(2, 3).T * (loader.part + 1)  # not contiguous
            more = {"weight": rows, "level": 10 * loader.part, "count": loader.part + 1}
            return {
                name: old + more[name] if name in more else old for name, old in weights.items()
            }

        self.worker(model).run(train)
        model.load_state_dict(job.result(quiet=True))
        self.assertEqual(model.weight.tolist(), [[0, 9], [3, 12], [6, 15]])
        self.assertEqual((model.level.item(), model.count.tolist()), (5, [2, 2]))
        self.assertEqual(model.mask.tolist(), [True, False])

    def test_compression_sends_less_and_keeps_the_rest(self):
        received = {}
        for wire in ("fp32", "dgc"):
            model = nn.Sequential(nn.Flatten(), nn.Linear(256, 200), nn.Linear(200, 3))
            first = {name: one.clone() for name, one in model.state_dict().items()}
            job = self.submit(model, rounds=2, compression={"wire": wire})
            keep = self.folder / "kept"
            self.worker(model, name=wire, keep=keep).run(training_of(model))
            received[wire] = job.status()["history"][0]["received"]
            self.assertGreater(largest_difference(job.result(quiet=True), first), 0)
        self.assertLess(received["dgc"] * 10, received["fp32"])

    def test_the_loader_gives_the_jobs_input_and_can_be_repeated(self):
        shares = {"mean": (0, 0.5, 0), "std": (1, 0.5, 0.25)}
        local = {"batch": 10, "epochs": 2}
        self.submit(small(channels=3), input=20, channels=3, local=local, **shares)
        loaders = []

        def train(weights, loader):
            self.assertIs(threading.current_thread(), threading.main_thread())
            first, second = list(loader), list(loader)
            self.assertEqual([len(labels) for _, labels in first], [10, 10, 4] * 2)
            self.assertEqual((len(loader), len(second), len(loader.classes)), (6, 6, 3))
            images = first[0][0]
            self.assertEqual(images.shape, (10, 3, 20, 20))
            self.assertTrue(0 < images[:, 0].mean() < 1)
            torch.testing.assert_close(images[:, 1], images[:, 0] * 2 - 1)
            torch.testing.assert_close(images[:, 2], images[:, 0] * 4)
            self.assertFalse(torch.equal(images, second[0][0]))
            loaders.append(loader)
            return weights

        self.worker(small(channels=3)).run(train)
        with self.assertRaisesRegex(libfrag.Error, "task has ended"):
            list(loaders[0])

    def test_a_warm_up_is_no_reason_to_refuse_results(self):
        job = self.submit(small(), rounds=2)
        model = small()

        def train(weights, loader):
            return training_of(model, rate=1e-6 if loader.round == 1 else 0.1)(weights, loader)

        self.worker(model).run(train)
        self.assertEqual([one["refused"] for one in job.status()["history"]], [0, 0])

    def test_threads_can_share_a_job(self):
        job = self.submit(small())
        with ThreadPoolExecutor(4) as pool:
            states = set(pool.map(lambda _: job.status()["state"], range(200)))
        self.assertEqual(states, {"open"})

    def test_a_program_can_end_while_its_daemon_waits_for_a_task(self):
        code = f"""
import sys, threading, torch, libfrag
worker = libfrag.Worker("{self.url}", torch.nn.Linear(1, 1))
threading.Thread(target=worker.run, args=[print], daemon=True).start()
sys.stdin.read()
"""
        job = self.submit(small(), lease_s=3000)
        ends = []

        def hold_the_only_task(weights, loader):
            pipes = {"stdin": subprocess.PIPE, "stderr": subprocess.PIPE}
            with subprocess.Popen([sys.executable, "-c", code], **pipes) as other:
                while len(job.status()["workers"]) < 2 and other.poll() is None:
                    time.sleep(0.05)
                ends.append((other.communicate()[1], other.returncode))
            return unchanged(weights, loader)

        self.worker(small()).run(hold_the_only_task)
        self.assertEqual(ends, [(b"", 0)])

    def test_an_evaluator_measures_versions(self):
        job = self.submit(small(), evaluation={"sample": {"split": "test", "count": 45}})
        model = small().eval()

        def measure(weights, loader):
            model.load_state_dict(weights)
            batches = [(model(images), labels) for images, labels in loader]
            logits, labels = map(torch.cat, zip(*batches, strict=True))
            loss = nn.functional.cross_entropy(logits, labels)
            return {"loss": loss, "accuracy": (logits.argmax(1) == labels).float().mean()}

        with ThreadPoolExecutor() as pool:
            evaluator = pool.submit(self.worker(model).evaluate, measure)
            while not job.status()["workers"] and not evaluator.done():
                time.sleep(0.05)
            self.work()
            evaluator.result()
        test = libfrag.Dataset(self.dataset, "test", count=45, seed=1)
        batches = [(job.normalize(x), torch.from_numpy(y)) for x, y in libfrag.Loader(test)]
        measured = job.status()["measurements"][-1]
        self.assertEqual((measured["round"], measured["fragments"]), (1, 45))
        self.assertAlmostEqual(measured["loss"], measure(job.weights(), batches)["loss"].item(), 5)

    def test_a_task_that_is_too_late_ends_and_the_worker_continues(self):
        job = self.submit(small(), nodes=2, quorum=0.5, lease_s=1)
        began, ended = threading.Event(), []

        def slow(weights, loader):
            began.set()
            try:
                while True:
                    list(loader)
                    time.sleep(0.05)
            except libfrag.Error as error:  # even a function that hides it
                ended.append(str(error))
                return weights

        with ThreadPoolExecutor() as pool:
            late = pool.submit(self.worker(small()).run, slow)
            began.wait()
            self.work()
            late.result()
        self.assertRegex(ended[0], "no longer wanted")
        self.assertEqual([one.results for one in job.rounds()], [1])

    def test_it_takes_part_in_a_job_of_fragtrain(self):
        import torchvision

        job_file = self.folder / "job.toml"
        keys = f'mirrors = ["{self.mirror}"]\nmodel = "resnet18"\ninput = 32\nsample.count = 6\n'
        job_file.write_text(keys)
        program("fragtrain", "submit", job_file, "--aggregator", self.url)
        model = torchvision.models.resnet18(num_classes=3)
        model.conv1 = nn.Conv2d(1, 64, 7, 2, 3, bias=False)
        self.worker(model).run(training_of(model))
        libfrag.Job(self.url).save(self.folder / "both.safetensors")
        evaluate = ("eval", self.folder / "both.safetensors", self.dataset, "--count", 6)
        self.assertIn("accuracy", program("fragtrain", *evaluate))


class Refusals(JobTest):
    def refused(self, pattern, code, call, *arguments, **keys):
        with self.assertRaisesRegex(libfrag.Error, pattern) as caught:
            call(*arguments, **keys)
        self.assertEqual(caught.exception.code, code)

    def test_a_failing_worker_frees_its_task_at_once(self):
        job = self.submit(small(), lease_s=3000)
        other = self.worker(small(classes=4).append(nn.Linear(4, 3)))
        names = r'"5.weight" is \[4, 64\], not \[3, 64\].*"6.weight" is not in the job'
        self.refused(names, "refused", other.run, self.fail)
        run = self.worker(small()).run

        def returning(result):
            return lambda weights, loader: result(unchanged(weights, loader))

        self.refused("must return", "usage", run, returning(lambda weights: None))
        self.refused("took no batch", "usage", run, lambda weights, loader: weights)
        self.refused(
            "not a share", "usage", run, returning(lambda w: (w, {"loss": 1, "accuracy": 90}))
        )
        self.refused("figures must be", "usage", run, returning(lambda w: (w, {"loss": 0.9})))
        self.refused(
            '"0.bias" is missing', "refused", run, returning(lambda w: w.pop("0.bias") is None or w)
        )
        with self.assertRaises(ZeroDivisionError):
            run(lambda weights, loader: 1 / 0)
        said = program("fragtrain", "worker", "--aggregator", self.url, status=7)
        self.assertIn("libfrag.Worker", said)
        run(unchanged)
        self.assertEqual(largest_difference(job.result(quiet=True), small().state_dict()), 0)

    def test_weights_that_are_not_finite_never_count(self):
        job = self.submit(small(), lease_s=2)
        tasks = []

        def train(weights, loader):
            tasks.append(unchanged(weights, loader))
            if len(tasks) == 1:
                weights["1.running_var"][2] = torch.inf
            return weights

        self.worker(small()).run(train)
        self.assertEqual(job.status()["history"][0]["refused"], 1)
        self.assertEqual(largest_difference(job.result(quiet=True), small().state_dict()), 0)

    def test_submit_refuses_what_would_have_no_effect_or_cannot_work(self):
        for pattern, code, keys in (
            ('"learning_rate" of local', "bad_input", {"local": {"lr": 0.1}}),
            ("did you mean rounds", "bad_input", {"round": 3}),
            ('"nodes"', "bad_input", {"nodes": "many"}),
            ("adds a term", "refused", {"rule": {"name": "fedprox"}}),
            ("prescribes", "refused", {"rule": {"name": "eamsgd"}}),
            ("divide", "usage", {"mean": [120], "std": [40]}),
            ("one number per channel", "bad_input", {"mean": [0.5] * 3, "std": [0.2] * 3}),
            ("cannot become 5", "usage", {"channels": 5}),
        ):
            self.refused(pattern, code, self.submit, small(), **keys)
        self.refused('"w" is not finite', "bad_input", self.submit, {"w": torch.tensor(torch.nan)})
        self.refused("rename", "bad_input", self.submit, {"optimizer.weight": torch.zeros(1)})
        self.refused("not a named tensor", "bad_input", self.submit, {"epoch": 3})
        self.refused("no job", "not_found", libfrag.Job, self.url)

    def test_a_stopped_job_is_no_result(self):
        job = self.submit(small())
        job.stop()
        self.refused("was stopped", "partial", job.result)

    def test_ctrl_c_ends_a_worker_that_waits_or_trains(self):
        def interrupt(*_):
            os.kill(os.getpid(), signal.SIGINT)
            time.sleep(1)

        def interrupt_once_listed():
            def workers():
                with urllib.request.urlopen(f"{self.url}/v1/grid") as answer:
                    return json.load(answer)["workers"]

            until(lambda: any(one["name"] == "idle" for one in workers()), "the idle worker")
            os.kill(os.getpid(), signal.SIGINT)

        # A shell starts background jobs with SIGINT ignored.
        signal.signal(signal.SIGINT, signal.default_int_handler)
        job = self.submit(small(), lease_s=3000)
        with self.assertRaises(KeyboardInterrupt):
            self.worker(small()).run(interrupt)
        self.worker(small()).run(unchanged)
        self.assertEqual(job.status()["state"], "finished")
        # Last, because the request that it leaves behind could still be given a lease.
        idle = self.worker(small(), name="idle")
        threading.Thread(target=interrupt_once_listed).start()
        with self.assertRaises(KeyboardInterrupt):
            idle.run(self.fail)


if __name__ == "__main__":
    unittest.main()
