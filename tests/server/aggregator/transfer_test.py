#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Resumed transfers with curl, changes of tokens, request limits and full disks."""
import json
import pathlib
import re
import resource
import signal
import socket
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
from fragagg_process import BINARY, Fragagg, call, job, request, weights_file
from ports import free_port


def curl(*options):
    """Returns (status, headers, body). The status is 0 if the transfer broke."""
    done = subprocess.run(["curl", "-sS", "-i", *options], capture_output=True)
    while done.stdout.startswith(b"HTTP/1.1 100"):
        done.stdout = done.stdout.partition(b"\r\n\r\n")[2]
    head, _, body = done.stdout.partition(b"\r\n\r\n")
    found = re.match(rb"HTTP/1\.1 (\d+)", head)
    lines = head.decode().split("\r\n")[1:]
    headers = dict(line.lower().split(": ", 1) for line in lines if ": " in line)
    return int(found.group(1)) if found else 0, headers, body


def resume(start, file, bearer, url):
    """Uploads the rest of a file. Newer versions of curl refuse -C for that."""
    rest, size = file.with_name("rest"), file.stat().st_size
    rest.write_bytes(file.read_bytes()[start:])
    place = f"Content-Range: bytes {start}-{size - 1}/{size}"
    return curl("-T", rest, "-H", place, "-H", bearer, url)


def open_job(port, numbers, rounds=1, token=None):
    call(port, "POST", "/v1/jobs", job(1, rounds, 1.0, 30.0), token)
    call(port, "PUT", "/v1/jobs/1/weights", weights_file(numbers), token)


def join(port, name, token=None):
    return call(port, "POST", "/v1/workers", {"name": name}, token)["token"]


def first_task(port, session):
    return call(port, "POST", "/v1/tasks", {"wait_s": 5}, session)["lease"]["task"]


def check_upload_resumes(state):
    numbers = [i / 7 for i in range(2_000_000)]
    file = state.parent / "result"
    file.write_bytes(weights_file(numbers))
    size = file.stat().st_size
    aggregator = Fragagg(state)
    try:
        port = aggregator.port
        open_job(port, numbers)
        worker = join(port, "a")
        bearer = "Authorization: Bearer " + worker
        path = f"/v1/tasks/{first_task(port, worker)}/result"
        url = f"http://127.0.0.1:{port}{path}"

        def offset():
            status, headers, _ = curl("--head", "-H", bearer, url)
            assert status == 200, status
            return int(headers["upload-offset"])

        assert offset() == 0
        length = "-H", f"Content-Length: {size}", "-H", "Transfer-Encoding:"
        upload = ["curl", "-s", "-T", "-", *length, "-H", bearer, url]
        sending = subprocess.Popen(upload, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL)
        sending.stdin.write(file.read_bytes()[:size // 2])
        sending.stdin.flush()
        while sum(part.stat().st_size for part in (state / "incoming").iterdir()) == 0:
            time.sleep(0.02)
        sending.kill()
        sending.communicate()
        while offset() == 0:
            time.sleep(0.02)
        kept = offset()
        assert 0 < kept < size, kept
        status, headers, _ = resume(kept + 1, file, bearer, url)
        assert status == 409 and int(headers["upload-offset"]) == kept, (status, headers)
        _, answer = request(port, "GET", path, token=join(port, "b"))
        assert answer == b'{"offset":0}\n', "another worker sees the upload"
        status, _, body = resume(kept, file, bearer, url)
        assert status == 200 and json.loads(body) == {"state": "accepted"}, (status, body)
        assert offset() == 0 and list((state / "incoming").iterdir()) == []
        results = [result.read_bytes() for result in (state / "results").iterdir()]
        assert results == [file.read_bytes()]
    finally:
        aggregator.stop()


def check_silent_upload_is_cut(state):
    """Asking for the kept length cuts a silent upload, which can then be resumed."""
    numbers = [i / 7 for i in range(100_000)]
    file = state.parent / "result"
    file.write_bytes(weights_file(numbers))
    body = file.read_bytes()
    aggregator = Fragagg(state)
    try:
        port = aggregator.port
        open_job(port, numbers)
        worker = join(port, "a")
        bearer = "Authorization: Bearer " + worker
        path = f"/v1/tasks/{first_task(port, worker)}/result"
        url = f"http://127.0.0.1:{port}{path}"
        with socket.create_connection(("127.0.0.1", port)) as silent:
            head = (f"PUT {path} HTTP/1.1\r\nHost: h\r\n{bearer}\r\n"
                    f"Content-Length: {len(body)}\r\n\r\n")
            silent.sendall(head.encode() + body[:200_000])
            while not list((state / "incoming").iterdir()):
                time.sleep(0.02)
            status, headers, _ = curl("--head", "-H", bearer, url)
            kept = int(headers["upload-offset"])
            assert status == 200 and 0 < kept <= 200_000, (status, headers)
            assert b" 503 " in silent.recv(4096)
            status, _, answer = resume(kept, file, bearer, url)
            assert status == 200 and json.loads(answer) == {"state": "accepted"}, (status, answer)
    finally:
        aggregator.stop()


def check_download_resumes(state):
    aggregator = Fragagg(state)
    try:
        open_job(aggregator.port, [0.5] * 1_000_000)
        url = f"http://127.0.0.1:{aggregator.port}/v1/weights/0"
        whole = curl(url)
        part = state.parent / "part"
        part.write_bytes(whole[2][:1_234_567])
        subprocess.run(["curl", "-sS", "-f", "-C", "-", "-o", part, url], check=True)
        assert part.read_bytes() == whole[2]
        tag = whole[1]["etag"]
        status, headers, body = curl("-r", "100-199", "-H", "If-Range: " + tag, url)
        assert status == 206 and body == whole[2][100:200], (status, headers)
        assert headers["content-range"].startswith("bytes 100-199/"), headers
        assert curl("-r", "100-199", "-H", 'If-Range: "other"', url)[0] == 200
        assert curl("-H", "If-None-Match: " + tag, url)[0] == 304
        status, headers, body = curl("--head", url)
        assert status == 200 and body == b"", status
        assert int(headers["content-length"]) == len(whole[2]), headers
    finally:
        aggregator.stop()


def token(state, *arguments, status=0):
    command = [BINARY, "token", *arguments, "--state", str(state)]
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == status, (arguments, done)
    return done.stdout.strip() if status == 0 else done.stderr


def check_tokens(state):
    assert "role" in token(state, "add", "x", "--role", "king", status=2)
    submit = token(state, "add", "anna", "--role", "submit")
    bench = token(state, "add", "bench")
    scorer = token(state, "add", "scorer", "--role", "evaluate,read")
    assert "bench" in token(state, "add", "bench", status=7)
    listed = json.loads(token(state, "list", "--json"))["tokens"]
    assert [(one["name"], one["roles"]) for one in listed] == [
        ("anna", ["submit"]), ("bench", ["worker"]), ("scorer", ["evaluate", "read"]),
    ]
    assert submit not in token(state, "list")
    aggregator = Fragagg(state, "--host", "0.0.0.0", port=free_port())
    try:
        port = aggregator.port
        assert request(port, "GET", "/healthz")[0] == 200
        assert request(port, "POST", "/v1/jobs", job(1, 9, 1.0), bench)[0] == 403
        open_job(port, [1.0, 2.0], 9, submit)
        assert request(port, "GET", "/v1/status")[0] == 401
        assert request(port, "GET", "/v1/status", token=bench)[0] == 200
        assert request(port, "GET", "/v1/weights/0", token=scorer)[0] == 200
        assert request(port, "POST", "/v1/workers", {"name": "x"}, submit)[0] == 403
        session = join(port, "a", bench)
        assert request(port, "POST", "/v1/tasks", {"wait_s": 0}, join(port, "e", scorer))[0] == 403
        assert call(port, "POST", "/v1/tasks", {"wait_s": 0}, session)["state"] == "task"
        aggregator.kill()
        aggregator.start()
        assert call(port, "POST", "/v1/tasks", {"wait_s": 0}, session)["state"] == "task"
        token(state, "revoke", "bench")
        assert request(port, "POST", "/v1/tasks", {"wait_s": 0}, session)[0] == 401
        assert request(port, "GET", "/v1/weights/0", token=session)[0] == 401
        late = token(state, "add", "late")
        session = join(port, "a", late)
        assert call(port, "POST", "/v1/tasks", {"wait_s": 0}, session)["state"] == "task"
    finally:
        aggregator.stop()


def check_rate(state):
    """Behind a proxy, each client address has its own request limit; /healthz has none."""
    proxied = ["--trust-proxy", "127.0.0.1", "--token", "sesame"]
    aggregator = Fragagg(state, "--rate", "1", *proxied)
    try:
        url = f"http://127.0.0.1:{aggregator.port}"
        client = "X-Forwarded-For: 203.0.113.7"
        answers = [curl("-H", client, url + "/v1/status") for _ in range(40)]
        limited = [headers for status, headers, _ in answers if status == 429]
        assert limited and all(int(headers["retry-after"]) >= 1 for headers in limited), answers
        assert curl("-H", "X-Forwarded-For: 203.0.113.8", url + "/v1/status")[0] == 401
        assert curl("-H", client, url + "/healthz")[0] == 200
    finally:
        aggregator.stop()


def check_reserve(state):
    """With a reserve larger than the disk, jobs wait. With a smaller one, they continue."""
    aggregator = Fragagg(state)
    open_job(aggregator.port, [1.0, 2.0])
    worker = join(aggregator.port, "a")
    path = f"/v1/tasks/{first_task(aggregator.port, worker)}/result"
    aggregator.stop()
    aggregator = Fragagg(state, "--min-free", str(1 << 30))
    try:
        status, body = request(aggregator.port, "GET", "/healthz")
        assert status == 503 and "free" in json.loads(body)["detail"], (status, body)
        answer = call(aggregator.port, "POST", "/v1/tasks", {"wait_s": 0}, worker)
        assert answer == {"state": "wait"}, answer
        status, headers, _ = curl("-X", "PUT", "-d", "x", "-H", "Authorization: Bearer " + worker,
                                  f"http://127.0.0.1:{aggregator.port}{path}")
        assert status == 507 and int(headers["retry-after"]) > 0, (status, headers)
    finally:
        aggregator.stop()
    aggregator = Fragagg(state)
    try:
        call(aggregator.port, "PUT", path, weights_file([0.5, 0.5]), worker)
    finally:
        aggregator.stop()


def small_files_only():
    signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    resource.setrlimit(resource.RLIMIT_FSIZE, (1 << 20, 1 << 20))


def check_full_disk(state):
    """A result that does not fit on the disk leaves no file and can be sent again later.

    A limit of 1 MiB per file simulates the full disk.
    """
    numbers = [1.0] * 400_000
    aggregator = Fragagg(state)
    open_job(aggregator.port, numbers)
    worker = join(aggregator.port, "a")
    path = f"/v1/tasks/{first_task(aggregator.port, worker)}/result"
    aggregator.stop()
    aggregator = Fragagg(state, preexec_fn=small_files_only)
    try:
        status, _ = request(aggregator.port, "PUT", path, weights_file(numbers), worker)
        assert status == 507, status
        assert list((state / "incoming").iterdir()) == []
        assert list((state / "results").iterdir()) == []
    finally:
        aggregator.stop()
    aggregator = Fragagg(state)
    call(aggregator.port, "PUT", path, weights_file(numbers), worker)
    aggregator.stop()


def main():
    checks = [
        check_upload_resumes, check_silent_upload_is_cut, check_download_resumes, check_tokens,
        check_rate, check_reserve, check_full_disk,
    ]
    for check in checks:
        with tempfile.TemporaryDirectory() as directory:
            check(pathlib.Path(directory) / "state")
            print("ok:", check.__name__)


if __name__ == "__main__":
    main()
