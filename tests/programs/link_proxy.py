# SPDX-License-Identifier: Apache-2.0
"""A client's link to its servers, on loopback. It counts what passes, and can be poor or faulty.

It knows no HTTP but this: a client that sends after it has received begins another request. So it
also counts the handshakes of TLS, but can tell requests apart only without TLS.
"""

import contextlib
import queue
import re
import socket
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Literal
from urllib.parse import urlsplit

from ports import free_port

Way = Literal["up", "down"]
WAYS: tuple[Way, Way] = "up", "down"


@dataclass
class Exchange:
    """A request and its answer, or the opening of a connection."""

    server: str  # its own address
    head: str  # the beginning of the request, or "handshake"
    began: float = field(default_factory=time.monotonic)
    ended: float = 0  # when the last byte of the answer reached the client
    passed: dict[Way, int] = field(default_factory=lambda: dict.fromkeys(WAYS, 0))


@dataclass
class Fault:
    """It strikes a request that matches, or its answer, once `at` bytes have passed that way.

    "break" ends the connection, "stall" silences it, and "close idle" ends all others that wait for
    no answer.
    """

    kind: Literal["break", "stall", "close idle"]
    request: str  # a regular expression for the beginning
    way: Way = "down"
    at: int = 0
    times: float = 1
    struck: int = 0


def longest_chain(exchanges: list[Exchange]) -> list[Exchange]:
    """Each begins after the end of the one before. Without a delay, independent ones may do so."""
    chain: list[Exchange] = []
    for one in sorted((one for one in exchanges if one.ended), key=lambda one: one.ended):
        if not chain or one.began >= chain[-1].ended:
            chain.append(one)
    return chain


def _in_thread(work: Callable[..., None], *arguments: object) -> None:
    threading.Thread(target=work, args=arguments, daemon=True).start()


class Link(contextlib.ExitStack):
    """`round_trip` is in seconds, and `rates` are bytes per second over all connections."""

    def __init__(self, round_trip: float = 0, rates: dict[Way, float] | None = None) -> None:
        super().__init__()
        self.round_trip, self.rates = round_trip, rates or {}
        self.faults: list[Fault] = []
        self.exchanges: list[Exchange] = []
        self.open: set[_Connection] = set()
        self.lock = threading.Lock()
        self._free_at = dict.fromkeys(WAYS, 0.0)
        self.callback(lambda: [one.end() for one in self.open.copy()])

    def to(self, server: str, dead: Literal["", "::1", "127.0.0.1"] = "") -> str:
        """The address of that server through this link.

        With `dead`, its host is localhost, and that address never answers. OSError without IPv6.
        """

        def listen(host: str, port: int, backlog: int) -> socket.socket:
            family = socket.AF_INET6 if ":" in host else socket.AF_INET
            listener = socket.create_server((host, port), family=family, backlog=backlog)
            return self.enter_context(listener)

        url, port = urlsplit(server), free_port()
        listener = listen("::1" if dead == "127.0.0.1" else "127.0.0.1", port, 128)
        self.callback(listener.shutdown, socket.SHUT_RDWR)
        if dead:  # the kernel ignores a client while the listener's queue is full
            listen(dead, port, 0)
            self.enter_context(socket.create_connection((dead, port)))
        _in_thread(self._accept, listener, server)
        return f"{url.scheme}://{'localhost' if dead else '127.0.0.1'}:{port}{url.path}"

    def matching(self, request: str = "", server: str = "") -> list[Exchange]:
        """The connections are those that match "handshake"."""
        found = (one for one in self.exchanges if re.match(request, one.head))
        return [one for one in found if server in ("", one.server)]

    def passed(self, way: Way, request: str = "", server: str = "") -> int:
        """Bytes, with those of the headers."""
        return sum(one.passed[way] for one in self.matching(request, server))

    def arrival(self, way: Way, size: int) -> float:
        """Takes the link's time for that many bytes, and returns when they reach the other side."""
        with self.lock:
            seconds = size / self.rates[way] if way in self.rates else 0
            self._free_at[way] = sent = max(self._free_at[way], time.monotonic()) + seconds
        time.sleep(max(0, sent - time.monotonic()))
        return sent + self.round_trip / 2

    def strike(self, exchange: Exchange, way: Way, size: int) -> Fault | None:
        """The fault that strikes within the next bytes."""
        with self.lock:
            for fault in self.faults:
                is_due = fault.way == way and 0 <= fault.at - exchange.passed[way] < size
                if is_due and fault.struck < fault.times and re.match(fault.request, exchange.head):
                    fault.struck += 1
                    return fault
        return None

    def _accept(self, listener: socket.socket, server: str) -> None:
        with contextlib.suppress(OSError):
            while True:
                _in_thread(_Connection(self, listener.accept()[0], server).serve)


class _Connection:
    def __init__(self, link: Link, client: socket.socket, server: str) -> None:
        self._link, self._server, self._ends = link, server, [client]
        self._has_ended = False
        self._begin("handshake")

    def _begin(self, head: str) -> None:
        self._exchange = Exchange(self._server, head)
        self._link.exchanges.append(self._exchange)

    def serve(self) -> None:
        url = urlsplit(self._server)
        with self._ends[0] as client, contextlib.suppress(OSError):
            time.sleep(self._link.round_trip)
            with socket.create_connection((url.hostname, url.port or 80)) as there:
                self._ends.append(there)
                self._exchange.ended = time.monotonic()
                for end in self._ends:
                    end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                self._link.open.add(self)
                _in_thread(self._carry, client, there, "up")
                self._carry(there, client, "down")
        self._link.open.discard(self)

    def end(self) -> None:
        self._has_ended = True
        for end in self._ends:
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)

    def _carry(self, source: socket.socket, sink: socket.socket, way: Way) -> None:
        on_the_way: queue.Queue[tuple[float, Exchange, bytes] | None] = queue.Queue(256)
        _in_thread(self._receive, source, way, on_the_way)
        while parcel := on_the_way.get():
            arrival, exchange, data = parcel
            time.sleep(max(0, arrival - time.monotonic()))
            if way == "down":
                exchange.ended = time.monotonic()
            with contextlib.suppress(OSError):
                sink.sendall(data)
        self.end()

    def _receive(
        self,
        source: socket.socket,
        way: Way,
        on_the_way: queue.Queue[tuple[float, Exchange, bytes] | None],
    ) -> None:
        with contextlib.suppress(OSError):
            # What the kernel still holds of an ended connection passes nowhere.
            while (data := source.recv(16384)) and not self._has_ended:
                if way == "up" and self._exchange.ended:
                    self._begin(data[:1024].decode("latin-1"))
                exchange = self._exchange
                fault = self._link.strike(exchange, way, len(data))
                if fault and fault.kind == "close idle":
                    for other in self._link.open - {self}:
                        if other._exchange.ended:
                            other.end()
                    fault = None
                if fault:
                    data = data[: fault.at - exchange.passed[way]]
                exchange.passed[way] += len(data)
                on_the_way.put((self._link.arrival(way, len(data)), exchange, data))
                if fault:
                    while fault.kind == "stall" and source.recv(16384):
                        pass
                    break
        on_the_way.put(None)
