# SPDX-License-Identifier: Apache-2.0
"""Datasets in S3 (MinIO) and HDFS are mirrors, also if their servers fail.

Needs the servers that tests/install-others puts into the folder $FRAG_OTHERS.
"""
import concurrent.futures
import contextlib
import os
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request

from fault_proxy import FAULTS, FaultProxy
from programs import BIN, fragd, program, server

SERVERS = pathlib.Path(os.environ.get("FRAG_OTHERS", "/nowhere"))
KEY, SECRET = "labkey", "labsecret"
RUNS = int(os.environ.get("FRAG_FAULT_RUNS", 25))


@contextlib.contextmanager
def minio(folder):
    """Yields the address of an S3 server."""
    os.environ.update(MINIO_ROOT_USER=KEY, MINIO_ROOT_PASSWORD=SECRET, MINIO_BROWSER="off")
    command = [SERVERS / "minio/bin/minio", "server", "--address", "127.0.0.1:0", folder]
    with server(*command, said=r"API: (http://127\S+)", stream="stderr") as (_, url):
        yield url


@contextlib.contextmanager
def hdfs(folder):
    """Yields the process and the address of a cluster."""
    command = ["java", "--add-opens", "java.base/java.lang=ALL-UNNAMED", "-cp",
               f"{SERVERS}/hadoop/*", pathlib.Path(__file__).with_name("HdfsCluster.java"), folder]
    with server(*command, said=r"^listening on (http://\S+)", stream="stdout",
                stdin=subprocess.PIPE) as (process, url):
        yield process, url


def put_into_s3(url, dataset):
    curl = ["curl", "-sSf", "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", f"{KEY}:{SECRET}"]
    subprocess.run([*curl, "-X", "PUT", f"{url}/images"], check=True)
    for file in files_of(dataset):
        place = f"{url}/images/{dataset.name}/{file.relative_to(dataset)}"
        subprocess.run([*curl, "-T", file, place], check=True)


def put_into_hdfs(url, dataset):
    for file in files_of(dataset):
        place = f"{url}/webhdfs/v1/{dataset.name}/{file.relative_to(dataset)}"
        query = "op=CREATE&user.name=lab&noredirect=true"
        asked = urllib.request.Request(f"{place}?{query}", method="PUT")
        with urllib.request.urlopen(asked) as answer:
            there = answer.read().decode().split('"')[3]
        subprocess.run(["curl", "-sSf", "-T", file, there], check=True)


def in_hdfs(url):
    return url.replace("http", "webhdfs") + "/gels.frag"


def files_of(dataset):
    return [path for path in dataset.rglob("*") if path.is_file()]


class StorageTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.stack = contextlib.ExitStack()
        cls.addClassCleanup(cls.stack.close)
        folder = pathlib.Path(cls.stack.enter_context(tempfile.TemporaryDirectory()))
        cls.folder, cls.gels = folder, folder / "gels.frag"
        os.environ["XDG_CACHE_HOME"] = str(folder / "cache")
        program("frag", "synth", folder / "images", "--size", "320x240", "--per-class", 6)
        program("frag", "cut", folder / "images", cls.gels, "--tile", 64, "--angles", "0:330:30")
        cls.s3 = cls.stack.enter_context(minio(folder / "s3"))
        _, cls.hdfs = cls.stack.enter_context(hdfs(folder / "hdfs"))
        put_into_s3(cls.s3, cls.gels)
        put_into_hdfs(cls.hdfs, cls.gels)
        os.environ.update(AWS_ENDPOINT_URL=cls.s3, AWS_ACCESS_KEY_ID=KEY,
                          AWS_SECRET_ACCESS_KEY=SECRET)
        cls.places = ["s3://images/gels.frag", in_hdfs(cls.hdfs)]
        cls.sample = ["--split", "train", "--count", 90, "--seed", 4]
        program("frag", "sample", cls.gels, *cls.sample, "-o", folder / "wanted.tar")
        cls.wanted = (folder / "wanted.tar").read_bytes()

    def test_samples_copies_and_trainings_are_those_of_the_folder(self):
        fit = ["--epochs", 1, "--count", 64, "--input", 32, "--threads", 1, "--seed", 2]
        program("fragtrain", "fit", self.gels, *fit, "-o", self.folder / "run")
        weights = (self.folder / "run/weights.safetensors").read_bytes()
        for number, place in enumerate(self.places):
            with self.subTest(place=place):
                sample, copy = self.folder / f"{number}.tar", self.folder / f"{number}.frag"
                program("frag", "fetch", place, "--by", "sources", *self.sample, "-o", sample)
                self.assertEqual(sample.read_bytes(), self.wanted)
                program("frag", "mirror", place, copy)
                self.assertIn("intact", program("frag", "verify", "--pixels", copy))
                run = self.folder / f"run{number}"
                program("fragtrain", "fit", place, *fit, "-o", run)
                self.assertEqual((run / "weights.safetensors").read_bytes(), weights)

    def test_a_copy_survives_the_end_of_a_data_node(self):
        copy = self.folder / "survivor.frag"
        rate = sum(file.stat().st_size for file in files_of(self.gels)) // 4
        with hdfs(self.folder / "dying") as (cluster, url):
            put_into_hdfs(url, self.gels)
            command = [f"{BIN}/frag", "mirror", in_hdfs(url), copy, "--limit-rate", str(rate)]
            with subprocess.Popen(command, stdout=subprocess.DEVNULL) as copying:
                while copying.poll() is None and not any(self.folder.glob("survivor*/*/*")):
                    time.sleep(0.02)
                self.assertIsNone(copying.poll(), "the copy is under way")
                for node in (0, 0):  # which renumbers the others
                    print("kill", node, file=cluster.stdin, flush=True)
                    self.assertIn("stopped\n", cluster.stdout)
            # The name node still sends two of three requests to the dead nodes.
            for number in range(10):
                program("frag", "mirror", in_hdfs(url), self.folder / f"later{number}.frag")
        self.assertEqual(copying.returncode, 0)
        self.assertIn("intact", program("frag", "verify", "--pixels", copy))

    def faulty_fetch(self, seed, mirror):
        """Fetches through three faulty connections. Returns what is wrong, or an empty text."""
        draws = random.Random(seed)
        faults = draws.choices(FAULTS, k=3)
        honest = {"none", "busy"} & set(faults)
        if not honest:
            faults = ["gone" if fault == "slow" else fault for fault in faults]
        with contextlib.ExitStack() as stack:
            proxies = [stack.enter_context(FaultProxy(url, fault, draws.randrange(200_000)))
                       for url, fault in zip((mirror, self.s3, self.hdfs), faults)]
            places = [proxies[0].url, self.places[0],
                      in_hdfs(proxies[2].url)]
            folder = self.folder / f"fault{seed}"
            command = [f"{BIN}/frag", "fetch", *places, "--by", "sources", "--stall", "1",
                       "--cache", folder, *map(str, self.sample), "-o", f"{folder}.tar"]
            done = subprocess.run(command, capture_output=True, text=True, timeout=300,
                                  env={**os.environ, "AWS_ENDPOINT_URL": proxies[1].url})
        shutil.rmtree(folder, ignore_errors=True)
        if done.returncode == 0:
            sample = pathlib.Path(f"{folder}.tar").read_bytes()
            return "" if sample == self.wanted else f"{seed} {faults}: wrong fragments"
        clear = done.returncode == 6 and any(place in done.stderr for place in places)
        return "" if clear and not honest else f"{seed} {faults}: {done.returncode} {done.stderr}"

    def test_with_seeded_faults_a_fetch_is_correct_or_names_the_mirrors(self):
        with fragd(self.gels) as (_, mirror), concurrent.futures.ThreadPoolExecutor(8) as pool:
            wrong = pool.map(lambda seed: self.faulty_fetch(seed, mirror), range(RUNS))
            self.assertEqual([text for text in wrong if text], [])


if __name__ == "__main__":
    if not SERVERS.exists() or shutil.which("java") is None:
        print("SKIPPED: FRAG_OTHERS names no folder with servers; see "
              "tests/install-others", file=sys.stderr)
        sys.exit(77)
    unittest.main(warnings="ignore")
