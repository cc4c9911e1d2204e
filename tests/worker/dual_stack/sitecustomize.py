# SPDX-License-Identifier: Apache-2.0
"""On PYTHONPATH, it gives localhost both of its addresses, as libcurl does on every machine."""

import socket

find = socket.getaddrinfo


def find_both(host, *others, **keys):
    hosts = ["::1", "127.0.0.1"] if host == "localhost" else [host]
    return [found for one in hosts for found in find(one, *others, **keys)]


socket.getaddrinfo = find_both
