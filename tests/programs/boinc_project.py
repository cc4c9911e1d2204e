# SPDX-License-Identifier: Apache-2.0
"""A stand-in for a BOINC project: its programs in bin/, its daemons and its scheduler.

Debian's BOINC client attaches to it as to a real one. It has what fragboinc uses, without accounts,
credit or a web site. A database in the project's folder connects the programs and the scheduler.
"""
import contextlib
import gzip
import hashlib
import os
import re
import shutil
import subprocess
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import boinc_programs
from boinc_programs import PROGRAMS, database

PLATFORM = "x86_64-pc-linux-gnu"
CANCELLED, TOO_MANY_FAILURES = 16, 10
FAILURES = 3


def make_project(project):
    for folder in ("bin", "download", "upload", "templates"):
        (project / folder).mkdir(parents=True)
    (project / "config.xml").write_text("<boinc></boinc>\n")
    programs = Path(boinc_programs.__file__).resolve()
    for function in PROGRAMS:
        script = project / "bin" / function.__name__
        call = f'exec {sys.executable} -S {programs} "{project}" {script.name} "$@"'
        script.write_text(f"#!/bin/sh\n{call}\n")
        script.chmod(0o755)


# The scheduler. Its answers have one element a line, as BOINC's own.


def tag(text, name):
    found = re.search(rf"<{name}>\s*(.*?)\s*</{name}>", text, re.S)
    return found[1] if found else ""


def element(name, *content):
    return f"<{name}>\n" + "".join(content) + f"</{name}>\n"


def line(name, value):
    return f"<{name}>{value}</{name}>\n"


class Keys:
    """Signs programs as BOINC does: RSA of 1,024 bits over the text of an MD5."""

    def __init__(self, folder):
        self.file = folder / "code_sign.pem"
        self.openssl("genrsa", "-out", self.file, "1024")
        modulus = self.openssl("rsa", "-in", self.file, "-noout", "-modulus").split(b"=")[1]
        numbers = int(modulus, 16).to_bytes(128, "big") + (65537).to_bytes(128, "big")
        self.public = "1024\n" + self.text_of(numbers)

    @staticmethod
    def openssl(*words, given=None):
        done = subprocess.run(["openssl", *words], input=given, check=True, capture_output=True)
        return done.stdout

    @staticmethod
    def text_of(numbers):
        digits = numbers.hex()
        return "".join(digits[at:at + 64] + "\n" for at in range(0, len(digits), 64)) + ".\n"

    def sign(self, md5):
        padding = ("-pkeyopt", "rsa_padding_mode:pkcs1")
        words = ("pkeyutl", "-sign", "-inkey", self.file, *padding)
        return self.text_of(self.openssl(*words, given=md5.encode()))


class Scheduler:
    """Serves the project's clients, and runs its validator and assimilator."""

    def __init__(self, project):
        self.project, self.keys = project, Keys(project)
        self.hosts = 100
        self.sent = []  # the name and size of each download of the application
        self.over = threading.Event()
        # One request at a time: the database gives each unit to one host.
        self.lock = threading.Lock()
        scheduler = self

        class Handler(ProjectHandler):
            owner = scheduler

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.daemon_threads = True
        self.url = f"http://127.0.0.1:{self.server.server_address[1]}"
        self.update_versions()
        self.threads = [threading.Thread(target=self.server.serve_forever),
                        threading.Thread(target=self.assimilate_cancelled)]
        for thread in self.threads:
            thread.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.over.set()
        self.server.shutdown()
        self.server.server_close()
        for thread in self.threads:
            thread.join()

    def rows(self, query, *values):
        with contextlib.closing(database(self.project)) as units:
            return units.execute(query, values).fetchall()

    def script(self, name, *words):
        command = [self.project / "bin" / name, *map(str, words)]
        return subprocess.run(command, cwd=self.project).returncode

    def assimilate_cancelled(self):
        while not self.over.wait(0.2):
            for name, in self.rows("SELECT name FROM units WHERE state = 'cancelled'"):
                self.rows("UPDATE units SET state = 'ended' WHERE name = ?", name)
                self.script("frag_assimilate", "--error", CANCELLED, name, 1, 0)

    def take_result(self, report):
        """Judges a finished instance, as the validator, assimilator and transitioner would."""
        name = tag(report, "name").rsplit("_", 1)[0]
        found = self.rows("SELECT state, failures FROM units WHERE name = ?", name)
        if not found or found[0][0] != "sent":
            return
        file = self.project / "upload" / f"{name}_0_r1_0"
        is_there = tag(report, "exit_status") == "0" and file.exists()
        if is_there and self.script("frag_check", file) == 0:
            self.rows("UPDATE units SET state = 'ended' WHERE name = ?", name)
            self.script("frag_assimilate", 1, file)
            return
        failures = found[0][1] + 1
        ends = failures == FAILURES
        change = "UPDATE units SET state = ?, failures = ?, host = 0 WHERE name = ?"
        self.rows(change, "ended" if ends else "unsent", failures, name)
        if ends:
            self.script("frag_assimilate", "--error", TOO_MANY_FAILURES, name, 1, 0)

    def reply(self, request):
        host = int(tag(request, "hostid") or 0)
        if host == 0:
            self.hosts += 1
            host = self.hosts
        parts = [line("scheduler_version", 720), "<dont_use_dcf/>\n", line("request_delay", 1),
                 line("next_rpc_delay", 2), line("master_url", self.url + "/"),
                 line("project_name", "fragments"), line("user_name", "tester"),
                 line("hostid", host)]
        if not tag(request, "code_sign_key"):
            parts.append(element("code_sign_key", self.keys.public))
        reported = request.split("<other_results>")[0]
        for report in re.findall(r"<result>(.*?)</result>", reported, re.S):
            self.take_result(report)
            parts.append(element("result_ack", line("name", tag(report, "name"))))
        ended = "SELECT name FROM units WHERE host = ? AND state IN ('ended', 'cancelled')"
        held = [name for name, in self.rows(ended, host) if f"{name}_0" in request]
        parts += [element("result_abort", line("name", name + "_0")) for name in held]
        busy = self.rows("SELECT 1 FROM units WHERE host = ? AND state = 'sent'", host)
        wants_work = float(tag(request, "work_req_seconds") or 0) > 0
        free = self.rows("SELECT name, task, weights, template FROM units WHERE state = 'unsent'")
        if wants_work and not busy and free:
            self.rows("UPDATE units SET state = 'sent', host = ? WHERE name = ?", host, free[0][0])
            parts += self.work(*free[0])
        return element("scheduler_reply", *parts)

    def file_info(self, path, folder, *more):
        md5 = hashlib.md5(path.read_bytes()).hexdigest()
        signature = element("file_signature", self.keys.sign(md5)) if more else ""
        url = f"{self.url}/{folder}/{path.name}"
        return element("file_info", line("name", path.name), line("url", url),
                       *more, signature, line("md5_cksum", md5),
                       line("nbytes", path.stat().st_size))

    def stage(self, path, listed):
        """Offers a file of the application, and returns its description."""
        staged = self.project / "staged" / path.name
        if not staged.exists():
            staged.parent.mkdir(exist_ok=True)
            shutil.copy(path, staged)
        assert staged.read_bytes() == path.read_bytes(), "BOINC's files are immutable"
        more = ["<executable/>\n" if os.access(path, os.X_OK) else ""]
        if "<gzip/>" in listed:
            small = Path(f"{staged}.gz")
            if not small.exists():
                small.write_bytes(gzip.compress(path.read_bytes(), 6))  # the level of gzip
            more += [line("gzipped_url", f"{self.url}/staged/{small.name}"),
                     line("gzipped_nbytes", small.stat().st_size)]
        return self.file_info(staged, "staged", *more)

    def update_versions(self):
        """From now on, hosts get the newest version in apps/."""
        versions = self.project.glob(f"apps/fragtrain/[0-9]*.0/{PLATFORM}")
        version = max(versions, key=lambda path: float(path.parent.name))
        number = round(100 * float(version.parent.name))
        described = (version / "version.xml").read_text()
        files = {tag(text, "physical_name"): text
                 for text in re.findall(r"<file>.*?</file>", described, re.S)}
        assert {*files, "version.xml"} == {path.name for path in version.iterdir()}
        assert described.count("<main_program/>") == 1
        references = [element("file_ref", line("file_name", name),
                              *re.findall("<main_program/>\n", text))
                      for name, text in files.items()]
        text = "".join(self.stage(version / name, text) for name, text in files.items())
        text += element("app_version", line("app_name", "fragtrain"), line("version_num", number),
                        line("platform", PLATFORM), line("avg_ncpus", 1), line("flops", 1e9),
                        line("api_version", tag(described, "api_version")), *references)
        assert len(text) < 262144, "more than BOINC's scheduler reads"
        self.version = number, text

    def work(self, name, task, weights, template):
        version, application = self.version
        result = f"{name}_0"
        output = (self.project / template).read_text()
        output = output.replace("<OUTFILE_0/>", f"{result}_r1_0")
        output = output.replace("<UPLOAD_URL/>", f"{self.url}/file_upload_handler")
        signed = element("xml_signature", "0" * 64 + "\n.\n")  # clients only send it back
        uploaded = element("file_info", tag(output, "file_info") + "\n", signed)
        inputs = (self.project / "templates/fragtrain_in").read_text()
        references = re.findall(r"<file_ref>.*?</file_ref>\n", inputs, re.S)
        for number, file in enumerate((task, weights)):
            asked = line("file_number", number)
            references[number] = references[number].replace(asked, line("file_name", file))
        limits = "".join(re.findall(r"<rsc_.*?>\n", inputs))
        download = self.project / "download"
        known = line("wu_name", name) + line("platform", PLATFORM) + line("version_num", version)
        return [
            element("app", line("name", "fragtrain"), line("user_friendly_name", "Fragments")),
            application,
            *(self.file_info(download / file, "download") for file in (task, weights)),
            element("workunit", line("name", name), line("app_name", "fragtrain"), limits,
                    *references),
            uploaded,
            element("result", line("name", result), known,
                    line("report_deadline", int(time.time()) + 86400), "<report_immediately/>\n",
                    element("file_ref", tag(output, "file_ref") + "\n")),
        ]

    def take_upload(self, body):
        head, _, data = body.partition(b"<data>\n")
        head = head.decode()
        upload = self.project / "upload"
        if asked := tag(head, "get_file_size"):
            path = upload / Path(asked).name
            size = line("file_size", path.stat().st_size if path.exists() else 0)
            return element("data_server_reply", line("status", 0), size)
        offset = int(float(tag(head, "offset") or 0))
        with open(upload / Path(tag(head, "name")).name, "r+b" if offset else "wb") as file:
            file.seek(offset)
            file.write(data)
        return element("data_server_reply", line("status", 0))


class ProjectHandler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *_):
        pass

    def answer(self, body, status=200):
        body = body.encode() if isinstance(body, str) else body
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        project = self.owner.project
        folders = {name: project / name for name in ("download", "staged")}
        parts = self.path.strip("/").split("/")
        if self.path == "/":
            return self.answer(f"<!-- <scheduler>{self.owner.url}/scheduler</scheduler> -->")
        path = folders.get(parts[0], project / "absent") / parts[-1]
        if parts[0] == "staged":
            self.owner.sent.append((path.name, path.stat().st_size))
        return self.answer(path.read_bytes()) if path.is_file() else self.answer("absent", 404)

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path == "/file_upload_handler":
            return self.answer(self.owner.take_upload(body))
        with self.owner.lock:
            return self.answer(self.owner.reply(body.decode(errors="replace")))


class Client:
    """Debian's BOINC client. Its folder may hold an earlier client's files.

    With `root`, which holds the folder, it is the client of that system and runs as its user boinc.
    """

    settings = """<global_preferences>
<run_on_batteries>1</run_on_batteries>
<run_if_user_active>1</run_if_user_active>
<suspend_cpu_usage>0</suspend_cpu_usage>
<work_buf_min_days>0.0001</work_buf_min_days>
<work_buf_additional_days>0</work_buf_additional_days>
</global_preferences>
"""

    def __init__(self, folder, url, key, port, environment, root=None):
        self.folder, self.port, self.url = folder, port, url
        folder.mkdir(exist_ok=True)
        (folder / "global_prefs_override.xml").write_text(self.settings)
        options = "--allow_multiple_clients --no_info_fetch --skip_cpu_benchmarks".split()
        options.append("--no_priority_change")  # or tasks starve while other tests compute
        inside = Path("/", folder.relative_to(root)) if root else folder
        words = ["--dir", inside, "--gui_rpc_port", port, "--attach_project", url + "/", key]
        command = ["boinc", *options, "--suppress_net_info", *words]
        if root:
            command = [shutil.which("chroot"), "--userspec=boinc", root, *command]
        with open(folder / "log", "ab") as log:
            self.process = subprocess.Popen([*map(str, command)], stdout=log, stderr=log,
                                            env=environment)

    def command(self, *words):
        password = (self.folder / "gui_rpc_auth.cfg").read_text().strip()
        words = ["boinccmd", "--host", f"127.0.0.1:{self.port}", "--passwd", password, *words]
        done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, check=True)
        return done.stdout

    def kill(self):
        self.process.kill()
        self.process.wait()

    def stop(self):
        self.process.terminate()
        try:
            self.process.wait(30)
        except subprocess.TimeoutExpired:
            self.kill()
