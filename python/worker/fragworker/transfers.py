# SPDX-License-Identifier: Apache-2.0
"""Large transfers from and to the aggregator. They use several connections, since one is slow on a
link that loses packets, and each continues where it broke.
"""

import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from itertools import pairwise
from typing import TypeVar

import xxhash

from .errors import GoneError, RefusedError, UnavailableError, UnwantedError
from .task import Task
from .web import Answer, Json, Server, Upload, fill

T = TypeVar("T")
Span = tuple[int, int]  # its first byte, and the one after its last

LEAST_SPAN = 64 << 10
MOST_CONNECTIONS, MOST_PIECES = 8, 4
PROBE_CONNECTIONS, PROBE_DOWN, PROBE_UP, PROBE_SECONDS = 4, 1 << 20, 512 << 10, 5


def _side_by_side(connections: int, calls: Iterable[Callable[[], T]]) -> list[T]:
    with ThreadPoolExecutor(connections) as threads:
        return list(threads.map(lambda call: call(), calls))


def _divided(span: Span, most: int) -> list[Span]:
    first, size = span[0], span[1] - span[0]
    count = max(1, min(most, size // LEAST_SPAN))
    return list(pairwise(first + size * at // count for at in range(count + 1)))


def _read(
    server: Server, path: str, first: int, into: memoryview, on_progress: Callable[[int], None]
) -> int:
    """Fills the buffer from that byte on, and returns the size of the whole file."""
    wanted = {"Range": f"bytes={first}-{first + len(into) - 1}"}
    with server.open("GET", path, headers=wanted) as response:
        if response.status != 206:
            answer = Answer.read(server.address, response)
            if answer.status == 410:
                raise GoneError(answer.detail)
            answer.expect_ok()
            raise RefusedError(f"a proxy before {answer.address} drops the header Range")
        fill(into, response, on_progress)
        response.read(1)  # it frees the connection
        return int(response.headers["Content-Range"].rpartition("/")[2])


class Transfers:
    """Those of one task."""

    def __init__(self, session: Server, task: Task) -> None:
        self._session, self._task = session, task
        self._connections = max(1, min(task.lease.get("connections", 1), MOST_CONNECTIONS))
        self._weights = f"/v1/weights/{task.lease['weights']:d}"

    def size_of_weights(self) -> int:
        stated: int | None = self._task.lease.get("weights_bytes")
        return stated or self._read_span(self._weights, memoryview(bytearray(1)), (0, 1))

    def read_weights(self, file: bytearray, spans: list[Span], since: int | None = None) -> None:
        """Fills these spans of the task's weights, or of the steps to them since that version."""
        path = self._weights if since is None else f"{self._weights}?since={since:d}"
        total = sum(end - first for first, end in spans)
        shares = [(one, round(self._connections * (one[1] - one[0]) / total)) for one in spans]
        read = partial(self._read_span, path, memoryview(file))
        calls = [partial(read, part) for share in shares for part in _divided(*share)]
        _side_by_side(self._connections, calls)

    def _read_span(self, path: str, file: memoryview, span: Span) -> int:
        first, end = span

        def advance(count: int) -> None:
            nonlocal first
            first += count
            try:
                self._task.count("download_bytes", count)
            except UnwantedError:  # a slow link needs these weights to catch up by steps
                if "compute" in self._task.lease:
                    raise

        return self._task.persist(
            lambda: _read(self._session, path, first, file[first:end], advance)
        )

    def send_result(self, file: bytes) -> str:
        """Returns "taken", or else why the result does not count."""
        spans = _divided((0, len(file)), min(self._connections, MOST_PIECES))
        pieces, digest = {}, xxhash.xxh3_128_hexdigest(file)
        for number, (first, end) in enumerate(spans):
            query = f"?piece={number}&pieces={len(spans)}&digest={digest}" if len(spans) > 1 else ""
            pieces[f"{self._task.path}/result{query}"] = memoryview(file)[first:end]
        verdicts: list[Answer] = []
        untried = set(pieces)

        def send_rest(path: str, first: int | None = None) -> bool:
            """Returns whether something was missing."""
            piece = pieces[path]
            if verdicts:
                return False
            if path in untried:
                untried.remove(path)
                first = 0
            elif first is None:
                kept = self._ask("HEAD", path)
                if "Upload-Accepted" in kept.headers:  # only the answer was lost
                    verdicts.append(kept)
                    return False
                first = int(kept.headers.get("Upload-Offset", 0))
            if first >= len(piece):
                return False
            body = Upload(piece[first:], partial(self._task.count, "upload_bytes"))
            place = {"Content-Range": f"bytes {first}-{len(piece) - 1}/{len(piece)}"}
            answer = self._ask("PUT", path, body, place)
            if answer.status == 200 or "Upload-Offset" not in answer.headers:
                verdicts.append(answer)
            return True

        def send_all() -> None:
            calls = [partial(self._task.persist, partial(send_rest, path)) for path in pieces]
            if not any(_side_by_side(len(calls), calls)):  # the verdict was lost on its way
                send_rest(list(pieces)[-1], 0)
            if not verdicts:
                raise UnavailableError(f"{self._session.address} lacks a part of the result")

        self._task.persist(send_all)
        verdict = min(verdicts, key=lambda one: (one.status == 409, one.status))
        if verdict.status == 200:
            return "taken"
        return f"{'no longer needed' if verdict.status == 409 else 'refused'} ({verdict.detail})"

    def _ask(
        self, method: str, path: str, body: Upload | None = None, place: Json | None = None
    ) -> Answer:
        answer = self._session.ask(method, path, body, place)
        if answer.status not in (409, 413, 422):
            answer.expect_ok()
        return answer


def measure_link(session: Server) -> Json:
    """Its bytes per second in each direction, and the seconds of a round trip.

    A transfer that runs out of time counts as very slow. WorkerError if one fails.
    """
    session, until = replace(session, timeout=PROBE_SECONDS), 0.0

    def check_time(_: int = 0) -> None:
        if time.monotonic() > until:
            raise UnavailableError("the link is too slow")

    def down(first: int, end: int) -> None:
        _read(session, "/v1/probe", first, memoryview(bytearray(end - first)), check_time)

    def up(first: int, end: int) -> None:
        body = Upload(memoryview(bytes(end - first)), check_time)
        session.ask("PUT", "/v1/probe", body).expect_ok()

    def seconds(move: Callable[[int, int], None], spans: list[Span]) -> float:
        nonlocal until
        until, began = time.monotonic() + PROBE_SECONDS, time.perf_counter()
        try:
            _side_by_side(len(spans), [partial(move, *span) for span in spans])
            check_time()
        except UnavailableError:
            if time.monotonic() < until:
                raise
            return 2 * PROBE_SECONDS
        return time.perf_counter() - began

    seconds(down, [(0, 1)] * PROBE_CONNECTIONS)  # it opens them
    return {
        "round_trip": seconds(down, [(0, 1)]),
        "down": PROBE_DOWN / seconds(down, _divided((0, PROBE_DOWN), PROBE_CONNECTIONS)),
        "up": PROBE_UP / seconds(up, _divided((0, PROBE_UP), PROBE_CONNECTIONS)),
    }
