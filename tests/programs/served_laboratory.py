# SPDX-License-Identifier: Apache-2.0
"""Starts `frag laboratory` with TLS in the current folder, and acts as its people."""

import base64
import contextlib
import hashlib
import http.client
import os
import shutil
import ssl
import subprocess
import sys
from pathlib import Path
from urllib.parse import urlencode, urlsplit

from chromium import browser
from ports import free_port
from services import Service, until
from standing_grid import is_free
from workbench_page import Workbench

from programs import BIN, program

CHUNK = 8 << 20


def skip(reason):
    print(f"SKIPPED: the laboratory WAS NOT TESTED; {reason}")
    sys.exit(77)


def openssl(line):
    return subprocess.run(["openssl", *line.split()], check=True, capture_output=True).stdout


def digest_of(content):
    chunks = (content[at : at + CHUNK] for at in range(0, len(content), CHUNK))
    digests = "".join(hashlib.sha256(chunk).hexdigest() for chunk in chunks)
    return hashlib.sha256(digests.encode()).hexdigest()


class Person(Workbench):
    """With a `project`, paths that do not begin with /projects/ are those of its workbench."""

    def __init__(self, address, project=None):
        super().__init__(None, address)
        self.project = project

    def connect(self):
        trust = ssl.create_default_context(cafile="certificate.pem")
        return http.client.HTTPSConnection(urlsplit(self.url).netloc, context=trust)

    def request(self, method, path, body=None, **headers):
        if self.project and not path.startswith("/projects/"):
            path = f"/projects/{self.project}/{path.lstrip('/')}"
        return super().request(method, path, body, **headers)

    def within(self, project):
        return Person(self.address, project)

    def new_project(self, name):
        return self.within(self.ask("/v1/projects", {"name": name})["project"])

    def is_answered(self):
        with contextlib.suppress(OSError, http.client.HTTPException):
            return self.request("GET", "/v1/task")[0] == 200
        return False

    def cookie(self):
        """As the page gets it for its images."""
        with contextlib.closing(self.connect()) as line:
            line.request("POST", "/v1/session", headers={"Authorization": f"Bearer {self.token}"})
            return line.getresponse().headers["Set-Cookie"].split(";")[0]

    def put(self, name, content, start=0, end=None):
        """Sends that part of a file. Returns the status and the body."""
        query = {"name": name, "size": len(content), "digest": digest_of(content), "offset": start}
        return self.request("PUT", f"/v1/images?{urlencode(query)}", content[start:end])

    def add(self, folder):
        for file in sorted(filter(Path.is_file, Path(folder).rglob("*"))):
            status, answer = self.put(str(file.relative_to(folder)), file.read_bytes())
            assert status == 200, answer

    def folder(self):
        """Of the project, on the server."""
        return Path("lab/projects", self.project, "files").absolute()


class Laboratory(contextlib.ExitStack):
    """`before` are words in front of the command, such as those that enter a network namespace."""

    def open(self, options="", host="127.0.0.1", before=()):
        if shutil.which("nginx", path=os.environ["PATH"] + ":/usr/sbin") is None:
            skip("./install-packages installs nginx")
        openssl(
            "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=laboratory "
            "-days 90 "
            f"-addext subjectAltName=IP:{host} -keyout key.pem -out certificate.pem"
        )
        self.port = free_port()
        line = f"frag laboratory --state lab --address {host}:{self.port} {options}"
        line += " --certificate certificate.pem --key key.pem"
        if before:
            line = f"{' '.join(before)} {os.path.join(BIN, line)}"
        self.server = self.enter_context(Service("laboratory", line))
        try:
            self.server.says("Make a link")
        except AssertionError:
            if "lacks Landlock" not in self.server.log.read_text():
                raise
            skip("this kernel lacks Landlock")
        return self

    def invite(self, name, *options):
        return Person(self.command("invite", name, *options).strip())

    def command(self, *words, status=0):
        return program("frag", "laboratory", *words, "--state", "lab", status=status)

    def kill_and_start(self, meanwhile=lambda: None):
        self.server.kill()
        until(lambda: is_free(self.port), "the end of nginx")
        meanwhile()
        self.server.start()
        self.server.says("Make a link")

    @contextlib.contextmanager
    def restarted_with(self, options="", without="", **variables):
        """Afterwards, it runs as before."""
        server = self.server
        command, environment = server.command, server.environment
        kept = " ".join(command[1:]).replace(without, "")
        server.command = [command[0], *kept.split(), *options.split()]
        server.environment = environment | variables
        self.kill_and_start()
        yield
        server.command, server.environment = command, environment
        self.kill_and_start()

    def restore(self, backup):
        """After the server has ended. Its projects end a moment later."""
        for lock in Path("lab").glob("projects/*/lock"), Path("lab").rglob("task.lock"):
            for file in list(lock):
                subprocess.run(["flock", file, "true"], check=True)
        shutil.rmtree("lab")
        subprocess.run(["cp", "-a", backup, "lab"], check=True)

    def browser(self):
        """Chromium with a profile of its own, which trusts this one certificate."""
        if shutil.which("chromium") is None:
            skip("./install-packages installs chromium")
        key = openssl("pkey -in key.pem -pubout -outform der")
        pin = base64.b64encode(hashlib.sha256(key).digest()).decode()
        return browser(f"--ignore-certificate-errors-spki-list={pin}")
