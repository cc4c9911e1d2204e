# SPDX-License-Identifier: Apache-2.0
"""A random dataset, and the places from which its fragments can be read."""

import contextlib
import http.server
import re
import threading

import cv2
import numpy as np

import libfrag
from programs import fragd, program


class RangeHandler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        path = self.server.root / self.path.split("?")[0].lstrip("/")
        data = path.read_bytes() if path.is_file() else b""
        part = re.fullmatch(r"bytes=(\d+)-(\d+)", self.headers.get("Range", ""))
        self.send_response(404 if not data else 206 if part else 200)
        if data and part:
            self.send_header("Content-Range", f"bytes {part[1]}-{part[2]}/{len(data)}")
            data = data[int(part[1]) : int(part[2]) + 1]
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def file_server(root):
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), RangeHandler) as server:
        server.root = root
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def draw_images(draws, kind, folder):
    """Writes images of noise and returns a recipe for them.

    Mirrors send small images as they are, and render the fragments of large ones.
    """
    edge, per_class = {"whole": (12, 90), "small": (40, 5), "large": (420, 4)}[kind]
    channels, depth = draws.choice([(1, np.uint8), (3, np.uint8), (1, np.uint16)])
    noise = np.random.default_rng(draws.getrandbits(32))
    for label in range(draws.randint(2, 4)):
        (folder / f"c{label}").mkdir(parents=True)
        for number in range(per_class + draws.randrange(3)):
            shape = edge + draws.randrange(9), edge + draws.randrange(9), channels
            pixels = noise.integers(np.iinfo(depth).max, size=shape, dtype=depth)
            cv2.imwrite(str(folder / f"c{label}/{number}.png"), pixels)
    recipe = {"split": "75/25", "bits": 16, "contrast": draws.choice(["none", "stretch"])}
    if kind == "whole":
        return recipe | {"fit": "whole"}
    return recipe | {
        "tile": draws.choice([8, 12, 16]),
        "stride": draws.choice([6, 8]) if kind == "small" else 48,
        "angles": draws.choice(["0", "0,45", "0:270:90"]),
        "fit": draws.choice(["cover", "inscribed"]),
    }


@contextlib.contextmanager
def random_places(draws, kind, folder):
    """Yields the recipe, and each place by its name."""
    recipe = draw_images(draws, kind, folder / "images")
    dataset, in_place, tars = folder / "d.frag", folder / "here.frag", folder / "tars"
    libfrag.cut(folder / "images", dataset, **recipe)
    libfrag.cut(folder / "images", in_place, storage="in_place", **recipe)
    program("frag", "pack", dataset, "-o", tars, "--split", "train", "--shard-fragments", 700)
    with fragd(str(dataset)) as (_, mirror), file_server(folder) as files:
        places = {"folder": dataset, "in place": in_place, "tars": tars}
        places |= {"mirror": mirror, "file server": files + "/d.frag"}
        yield recipe, {name: str(place) for name, place in places.items()}
