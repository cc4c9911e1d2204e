# SPDX-License-Identifier: Apache-2.0
"""Invitations, and requests to the servers of a grid. A token goes only to its own server."""

from __future__ import annotations

import contextlib
import http.client
import importlib.metadata
import json
import re
import ssl
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from functools import cache
from pathlib import Path
from typing import Any

from .errors import BadInputError, RefusedError, UnavailableError

Json = dict[str, Any]

LONGEST_JSON = 32 << 20
LONGEST_INVITATION = 1 << 17


@cache
def _opener(certificate: str) -> urllib.request.OpenerDirector:
    """It uses the system's proxy, and follows no redirection, which would take the token along."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if certificate:
        context.load_verify_locations(cadata=certificate)
    else:
        context.load_default_certs()
    opener = urllib.request.OpenerDirector()
    with contextlib.suppress(importlib.metadata.PackageNotFoundError):  # it runs from the sources
        version = importlib.metadata.version("libfrag-worker")
        opener.addheaders = [("User-Agent", f"libfrag/{version}")]
    opener.add_handler(urllib.request.ProxyHandler())
    opener.add_handler(urllib.request.HTTPHandler())
    opener.add_handler(urllib.request.HTTPSHandler(context=context))
    opener.add_handler(urllib.request.UnknownHandler())
    return opener


def forget_proxies() -> None:
    """Call it after a change of the environment."""
    _opener.cache_clear()


@dataclass(frozen=True)
class Answer:
    address: str
    status: int
    headers: http.client.HTTPMessage
    json: Json  # empty if the body is no JSON object

    @staticmethod
    def read(address: str, response: http.client.HTTPResponse) -> Answer:
        body = response.read(LONGEST_JSON)
        if response.length and len(body) < LONGEST_JSON:
            raise http.client.IncompleteRead(body)
        try:
            parsed = json.loads(body)
        except (ValueError, RecursionError):
            parsed = None
        fields = parsed if isinstance(parsed, dict) else {}
        return Answer(address, response.status, response.headers, fields)

    @property
    def detail(self) -> str:
        return str(self.json.get("detail", f"it answers with the status {self.status}"))

    def expect_ok(self) -> Json:
        if 200 <= self.status < 300:
            return self.json
        message = f"{self.address}: {self.detail}"
        if self.status == 429 or self.status >= 500:
            wait = self.headers.get("Retry-After", "")
            raise UnavailableError(message, min(int(wait), 120) if wait.isdecimal() else 0)
        raise RefusedError(message)


@dataclass(frozen=True)
class Server:
    address: str  # http:// or https://, without a slash at the end
    token: str = field(default="", repr=False)
    certificate: str = ""  # in PEM, the only one to trust; empty: those of the system
    timeout: float = 120  # seconds without a byte

    @contextlib.contextmanager
    def open(
        self,
        method: str,
        path: str,
        body: Json | bytes | None = None,
        headers: dict[str, str] | None = None,
    ) -> Iterator[http.client.HTTPResponse]:
        """The response, whatever its status. UnavailableError if the connection fails."""
        data = json.dumps(body).encode() if isinstance(body, dict) else body
        request = urllib.request.Request(self.address + path, data, headers or {}, method=method)
        kind = "octet-stream" if isinstance(body, bytes) else "json"
        request.add_header("Content-Type", f"application/{kind}")
        if self.token:
            request.add_header("Authorization", f"Bearer {self.token}")
        try:
            with _opener(self.certificate).open(request, timeout=self.timeout) as response:
                yield response
        except (OSError, http.client.HTTPException) as error:
            cause = error.reason if isinstance(error, urllib.error.URLError) else error
            if isinstance(cause, ssl.SSLCertVerificationError):
                raise RefusedError(
                    f"{self.address} shows a certificate that this worker does not trust "
                    f"({cause.verify_message}); ask its operator for a new invitation"
                ) from error
            is_proxied = request.host != urllib.parse.urlsplit(self.address).netloc
            way = f" through the proxy {request.host} (see NO_PROXY)" if is_proxied else ""
            raise UnavailableError(f"{self.address} does not answer{way}: {cause}") from error

    def ask(
        self,
        method: str,
        path: str,
        body: Json | bytes | None = None,
        headers: dict[str, str] | None = None,
    ) -> Answer:
        with self.open(method, path, body, headers) as response:
            return Answer.read(self.address, response)

    def briefly(self) -> Server:
        return replace(self, timeout=3)


def fill(buffer: memoryview, response: http.client.HTTPResponse) -> None:
    while buffer:
        count = response.readinto(buffer)
        if not count:
            raise ConnectionError("its answer ends early")
        buffer = buffer[count:]


def place_of(address: str) -> str:
    """One spelling of an address, with a slash at the end. ValueError if it is not plain HTTP."""
    url = urllib.parse.urlsplit(address)
    steps = urllib.parse.unquote(url.path).split("/")
    if url.scheme not in ("http", "https") or not url.hostname or url.username or ".." in steps:
        raise ValueError("it is not an address of the form http://HOST:PORT")
    port = url.port or (443 if url.scheme == "https" else 80)
    return f"{url.scheme}://{url.hostname}:{port}{url.path.rstrip('/')}/"


@dataclass(frozen=True)
class Invitation:
    aggregator: Server
    mirrors: tuple[Server, ...] = ()
    is_from_file: bool = False  # its address then also serves the batches of owners' copies

    def mirror(self, address: str) -> Server:
        """With the token of the longest address that it begins with. ValueError as place_of()."""
        place = place_of(address)
        known = [one for one in self.mirrors if place.startswith(place_of(one.address))]
        closest = max(known, key=lambda one: len(place_of(one.address)), default=Server(""))
        return replace(closest, address=address.partition("?")[0].rstrip("/"))


def _server_of(entry: Json) -> Server:
    server = Server(entry["address"].rstrip("/"), entry["token"], entry["certificate"])
    place_of(server.address)
    _opener(server.certificate)
    if not re.fullmatch("[!-~]*", server.token):
        raise ValueError("its token is damaged")
    return server


def read_invitation(file: Path) -> Invitation:
    try:
        with file.open("rb") as stream:
            content = stream.read(LONGEST_INVITATION)
    except OSError as error:
        raise BadInputError(f"cannot read the invitation {file}: {error.strerror}") from error
    try:
        fields = json.loads(content)
        if fields["invitation"] > 2:
            raise BadInputError(f"{file} is from a later release; install the worker again")
        if not fields.get("grid"):
            raise BadInputError(f"{file} invites a site; ask for one from fragagg invite")
        has_trust = fields["certificate"] or fields["invitation"] == 2  # 2: that of the system
        if not fields["address"].startswith("https://") or not has_trust:
            raise ValueError("it lacks TLS")
        mirrors = tuple(map(_server_of, fields.get("mirrors", [])))
        return Invitation(_server_of(fields), mirrors, is_from_file=True)
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError, OSError) as error:
        raise BadInputError(
            f"{file} is not an invitation, or is damaged; give the file that fragagg invite has "
            "written"
        ) from error
