# SPDX-License-Identifier: Apache-2.0
"""Connections that stay open from request to request, with the times of libfrag/http/client/."""

import base64
import contextlib
import http.client
import os
import selectors
import socket
import ssl
import threading
import time
import urllib.parse
import urllib.request

# In seconds.
TIME_TO_CONNECT = 5
HEAD_START = 0.2  # of one address of a name before the next
LONGEST_REST = 120  # after that, a router may have forgotten the connection


def _first_to_answer(place: tuple[str, int], *_: object) -> socket.socket:
    """Tries the addresses of a name side by side, and their families in turn (RFC 8305)."""
    found = socket.getaddrinfo(*place, type=socket.SOCK_STREAM)
    ranks = [sum(other[0] == one[0] for other in found[:at]) for at, one in enumerate(found)]
    untried = [found[at] for at in sorted(range(len(found)), key=ranks.__getitem__)]
    until, failure = time.monotonic() + TIME_TO_CONNECT, OSError("it has no address")
    with selectors.DefaultSelector() as trying, contextlib.ExitStack() as attempts:
        while untried or trying.get_map():
            if (left := until - time.monotonic()) <= 0:
                raise TimeoutError(f"no connection within {TIME_TO_CONNECT} s")
            if untried:
                family, kind, _protocol, _name, address = untried.pop(0)
                try:
                    attempt = attempts.enter_context(socket.socket(family, kind))
                    attempt.setblocking(False)  # noqa: FBT003
                    with contextlib.suppress(BlockingIOError):
                        attempt.connect(address)
                except OSError as error:
                    failure = error
                    continue
                trying.register(attempt, selectors.EVENT_WRITE, attempt)
            for key, _events in trying.select(HEAD_START if untried else left):
                attempt = trying.unregister(key.fileobj).data
                if not (code := attempt.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)):
                    winner = socket.socket(fileno=attempt.detach())
                    winner.settimeout(TIME_TO_CONNECT)
                    return winner
                failure = OSError(code, os.strerror(code))
    raise failure


def _is_quiet(connection: http.client.HTTPConnection) -> bool:
    """Between requests, a server has nothing to say but that it closes the connection."""
    with selectors.DefaultSelector() as selector:
        selector.register(connection.sock, selectors.EVENT_READ)
        return not selector.select(0)


class Route:
    """The way to one server, through the system's proxy if it has one. Any thread may use it."""

    def __init__(self, scheme: str, host: str, trust: ssl.SSLContext) -> None:
        self.proxy = ""  # its host and port
        self.prefix = ""  # of the path in each request
        self.headers: dict[str, str] = {}  # of each request
        self._host, self._trust, self._has_tls = host, trust, scheme == "https"
        self._tunnel: dict[str, str] | None = None  # the headers that ask for it
        self._resting: list[tuple[http.client.HTTPConnection, float]] = []
        self._lock = threading.Lock()
        proxy = urllib.request.getproxies().get(scheme)
        if not proxy or urllib.request.proxy_bypass(host):
            return
        kind, _, rest = proxy.rpartition("://")
        login, _, place = rest.rpartition("@")
        self.proxy, headers = place.partition("/")[0], {}
        if login:
            secret = base64.b64encode(urllib.parse.unquote_to_bytes(login)).decode()
            headers["Proxy-Authorization"] = f"Basic {secret}"
        if self._has_tls:
            self._tunnel = headers
        else:
            self.prefix, self.headers, self._has_tls = f"http://{host}", headers, kind == "https"

    def connect(self) -> http.client.HTTPConnection:
        peer = self.proxy or self._host
        connection = (
            http.client.HTTPSConnection(peer, context=self._trust)
            if self._has_tls
            else http.client.HTTPConnection(peer)
        )
        if self._tunnel is not None:
            connection.set_tunnel(self._host, headers=dict(self._tunnel))
        connection._create_connection = _first_to_answer  # type: ignore[attr-defined]
        try:
            connection.connect()
        except BaseException:
            connection.close()
            raise
        return connection

    def take(self) -> http.client.HTTPConnection | None:
        """The connection that was used last, among those that seem to be alive."""
        with self._lock:
            while self._resting:
                connection, since = self._resting.pop()
                if time.time() - since < LONGEST_REST and _is_quiet(connection):
                    return connection
                connection.close()
        return None

    def keep(self, connection: http.client.HTTPConnection) -> None:
        with self._lock:
            self._resting.append((connection, time.time()))

    def close_resting(self) -> None:
        while connection := self.take():
            connection.close()
